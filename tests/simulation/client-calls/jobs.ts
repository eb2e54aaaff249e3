/** Jobs that run with `stopAtEnd` while records keep coming. Together, the jobs of a round must process all that was written before it. */
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { scenePartitions, type Scene, sceneTopics } from './scene.js';

interface Written {
  readonly key: string;
  readonly value: number;
  isAborted: boolean;
}

export async function jobs(scene: Scene): Promise<number> {
  const protocol = scene.choose('protocol', ['eager', 'cooperative', 'consumer', 'no group']);
  const isolationLevel = scene.choose('isolation', ['read_committed', 'read_uncommitted']);
  const way = scene.choose('way', ['each message', 'each batch', 'concurrent']);
  const partitions = scenePartitions.slice(scene.choose('empty partitions', [0, 1]));
  const producer = new Producer({ ...scene.observer, transactionalId: 'writer' });
  const log: Written[] = [];
  const processed: Written[] = [];

  const write = async (count: number): Promise<void> => {
    const transaction = await producer.beginTransaction();
    const isAborted = scene.below(4) === 0;
    const sent = Array.from({ length: count }, () => {
      const { topic, partition } = scene.oneOf(partitions);
      const record = { key: `${topic}-${partition}/${scene.below(5)}`, value: log.length, isAborted };
      log.push(record);
      return transaction.send({ topic, partition, key: record.key, value: String(record.value) });
    });
    await Promise.all(sent);
    await (isAborted ? transaction.abort() : transaction.commit());
  };
  const handle = async ({ valueText }: { valueText: string | null }): Promise<void> => {
    await scene.wait(scene.below(60));
    processed.push(log[Number(valueText)]!);
    scene.disturb(60);
  };
  const newConsumer = (): Consumer => {
    const classic = { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 400 };
    const consumer = new Consumer({
      ...scene.options,
      ...(protocol !== 'no group' && { groupId: 'g', maxPollIntervalMs: 8_000 }),
      ...(protocol === 'eager' && { ...classic, partitionAssignors: ['range'] }),
      ...(protocol === 'cooperative' && { ...classic, partitionAssignors: ['cooperative-sticky'] }),
      ...(protocol === 'consumer' && { groupProtocol: 'consumer' }),
      isolationLevel,
      autoOffsetReset: 'earliest',
      maxPollRecords: scene.oneOf([7, 500]),
    });
    if (protocol === 'no group') consumer.assign(scenePartitions);
    else consumer.subscribe(scene.oneOf([sceneTopics, { pattern: /a|b/ }]));
    return consumer;
  };
  const runJob = async (consumer: Consumer, delayMs: number): Promise<void> => {
    await scene.wait(delayMs);
    scene.note('run');
    scene.disturb(3);
    await consumer.run({
      stopAtEnd: true,
      ...(way === 'concurrent' && { recordsConcurrentlyProcessed: 6 }),
      ...(way === 'each batch'
        ? {
            async eachBatch({ messages }) {
              for (const message of messages) await handle(message);
            },
          }
        : { eachMessage: ({ message }) => handle(message) }),
    });
    scene.note('ended');
  };

  const consumers = Array.from({ length: protocol === 'no group' ? 1 : scene.choose('members', [1, 2, 2]) }, newConsumer);
  for (let round = 0; round < 2; round++) {
    for (let left = scene.below(4); left > 0; left--) await write(1 + scene.below(25));
    // The last stable offset moves when the markers are written.
    await scene.wait(200);
    const due = log.filter(({ isAborted }) => !isAborted || isolationLevel === 'read_uncommitted');
    let failure: Error | null | undefined;
    const running = Promise.all(consumers.map((consumer, index) => runJob(consumer, index * scene.below(1_000))));
    void scene.track('run', running).then((error) => (failure = error));
    const hasEnded = (): boolean => failure !== undefined;
    for (const endMs = scene.simulation.timeMs + 60_000; !hasEnded(); await scene.wait(300)) {
      scene.demand(scene.simulation.timeMs < endMs, 'hang: expected that the runs end although records keep coming');
      await write(1);
    }
    scene.demand(failure === null, `rejected: run: ${failure?.message}`);
    const missing = due.filter((record) => !processed.includes(record)).map(({ key, value }) => `${key}=${value}`);
    scene.demand(missing.length === 0, `stopAtEnd: the runs have ended without ${missing.join(' ')}`);
    await scene.wait(scene.oneOf([0, 2_000]));
  }
  for (const consumer of consumers) await scene.close(() => consumer.close({ timeoutMs: 8_000 }));
  if (isolationLevel === 'read_committed') scene.demand(!processed.some(({ isAborted }) => isAborted), 'an aborted record is processed');
  scene.demandOrder(processed);
  if (scene.isCalm) scene.demandNoDuplicates(processed);
  return processed.length;
}
