/** The story of a group with default options that meets its topic at any time: before it exists, with a backlog, or after records were deleted. */
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import type { Scene } from './scene.js';

const TOPIC = 'events';

interface Member {
  close(): Promise<void>;
  /** Resolves when every record that is sent from then on must arrive. */
  started(): Promise<void>;
}

async function join(scene: Scene, groupProtocol: 'classic' | 'consumer', isLatest: boolean, processed: Set<string>): Promise<Member> {
  const eachMessage = async ({ message }) => void processed.add(String(message.value));
  scene.note('join');
  if (scene.api === 'kafkajs') {
    const { kafka, options } = scene.kafkajs();
    const session = groupProtocol === 'classic' && { sessionTimeout: 3_000, heartbeatInterval: 400 };
    const consumer = kafka.consumer({ ...options, ...session, groupId: 'g', groupProtocol, maxWaitTimeInMs: 500 });
    while (await scene.track('subscribe', consumer.subscribe({ topics: [TOPIC] }))) await scene.recover();
    void scene.track('run', consumer.run({ eachMessage }));
    return { close: () => consumer.disconnect(), started: async () => {} };
  }
  const consumer = new Consumer({
    ...scene.options,
    ...(groupProtocol === 'classic' && { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 400 }),
    ...(isLatest && { autoOffsetReset: 'latest' }),
    groupId: 'g',
    groupProtocol,
  });
  consumer.subscribe(TOPIC);
  void scene.track('run', consumer.run({ eachMessage })).then((error) => error && scene.note(`run rejected: ${error.message}`));
  return {
    close: () => consumer.close({ timeoutMs: 8_000 }),
    async started() {
      while (isLatest && !(await consumer.health()).isHealthy) await scene.wait(scene.below(10));
    },
  };
}

export async function starts(scene: Scene): Promise<number> {
  const producer = new Producer(scene.observer);
  const bank = new Producer({ ...scene.observer, transactionalId: 'bank' });
  const processed = new Set<string>();
  /** The records that must arrive, and those that must not. */
  const owed = new Set<string>();
  const barred = new Set<string>();
  let partitions = 1;
  const valueFor = (set: Set<string>): string => {
    const value = String(owed.size + barred.size);
    set.add(value);
    return value;
  };
  const write = async (into: Set<string>): Promise<void> => {
    if (scene.below(2) === 0) {
      const transaction = await bank.beginTransaction();
      await transaction.send({ topic: TOPIC, partition: scene.below(partitions), value: valueFor(barred) });
      await transaction.abort();
    }
    const records = Array.from({ length: 3 * partitions }, (_, index) => ({ partition: index % partitions, value: valueFor(into) }));
    await producer.sendBatch(TOPIC, records);
  };
  const catchUp = (): Promise<void> =>
    scene.until('the group gets every record', () => [...owed].every((value) => processed.has(value)), 30_000);
  const create = () => scene.admin.createTopics([{ topic: TOPIC, assignments: [[1]] }]);

  const groupProtocol = scene.choose('protocol', ['classic', 'consumer']);
  const isOwn = scene.api === 'millrace';
  const isLatest = !isOwn || scene.choose('latest', [true, false, false]);
  const isTopicLate = isOwn && scene.choose('late topic', [true, false]);
  if (!isTopicLate) {
    await create();
    // The kafkajs package starts a new group at the end, as kafkajs does.
    if (!isOwn) await scene.admin.alterConsumerGroupOffsets('g', [{ topic: TOPIC, partition: 0, offset: 0 }]);
    await write(isOwn && isLatest ? barred : owed);
    // The end of a partition lies before a transaction whose marker is still on its way.
    await scene.wait(200);
  }
  let member = await join(scene, groupProtocol, isLatest, processed);
  await member.started();
  if (isTopicLate) {
    await scene.wait(1_000 + scene.below(3_000));
    scene.demand(!(await scene.admin.listTopics()).some(({ topic }) => topic === TOPIC), 'the consumer has created its topic');
    await create();
  }
  await write(owed);
  await catchUp();
  for (let round = 0; round < 2; round++) {
    await member.close();
    if (scene.choose('deletes records', [true, false])) {
      const { offset } = await producer.send({ topic: TOPIC, partition: 0, value: valueFor(barred) });
      await scene.admin.deleteRecords([{ topic: TOPIC, partition: 0, beforeOffset: offset + 1 }]);
    }
    if (!isLatest && scene.choose('adds a partition', [true, false])) {
      await scene.admin.createPartitions([{ topic: TOPIC, totalCount: ++partitions }]);
      await scene.wait(500);
    }
    await write(owed);
    member = await join(scene, groupProtocol, isLatest, processed);
    scene.disturb(2);
    await catchUp();
    await scene.recover();
  }
  await scene.close(member.close);
  const wrong = [...barred].filter((value) => processed.has(value));
  scene.demand(wrong.length === 0, `records that are aborted, or older than the group, were processed: ${wrong.join()}`);
  return processed.size;
}
