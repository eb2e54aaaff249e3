/** The story of a script that moves its group to an offset, to the start or to the end, and then ends at once. */
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { scenePartitions, type Scene, sceneTopics } from './scene.js';

const COMMITTED = 2;
const targets = { start: 0, offset: 3, end: 5 } as const;

type Target = keyof typeof targets;
type GroupProtocol = 'classic' | 'consumer';

/** Returns whether a commit has resolved, which must hold even in an outage. */
async function seekWithOwnApi(scene: Scene, groupProtocol: GroupProtocol, target: Target): Promise<boolean> {
  const moment = scene.choose('moment', ['assign', 'poll', 'running', 'staying', 'left']);
  const ending = scene.choose('ending', ['commit', 'unawaited commit', 'close', 'close']);
  const consumer: Consumer = new Consumer({
    ...scene.options,
    groupId: 'g',
    groupProtocol,
    enableAutoCommit: ending === 'close',
    defaultApiTimeoutMs: 5_000,
    rebalanceListener: { onAssigned: (partitions) => consumer.pause(partitions) },
  });
  const isAssigned = (): boolean => consumer.assignment().length === scenePartitions.length;
  if (moment === 'assign') consumer.assign(scenePartitions);
  else consumer.subscribe(sceneTopics);
  if (moment === 'poll') while (!isAssigned()) await consumer.poll({ timeoutMs: 100 });
  else if (moment !== 'assign') void scene.track('run', consumer.run({ eachMessage() {} }));
  await scene.until('the consumer gets its partitions', isAssigned);
  if (moment === 'staying' || moment === 'left') await consumer.stop();
  if (moment === 'left') await scene.wait(8_000);

  if (target === 'start') consumer.seekToBeginning();
  else if (target === 'end') consumer.seekToEnd();
  else for (const partition of scenePartitions) consumer.seek(partition, targets.offset);
  scene.disturb(2);
  const committed = ending === 'close' ? null : scene.track('commit', consumer.commit());
  // Only a member's `close` waits for its commits.
  if (ending === 'commit' || moment === 'left') await committed;
  await scene.close(() => consumer.close({ timeoutMs: 15_000 }));
  return committed !== null && (await committed) === null;
}

async function seekWithKafkajs(scene: Scene, groupProtocol: GroupProtocol, target: Target): Promise<boolean> {
  const { kafka, options } = scene.kafkajs();
  const consumer = kafka.consumer({ ...options, groupId: 'g', groupProtocol, maxWaitTimeInMs: 500 });
  await consumer.subscribe({ topics: sceneTopics });
  void scene.track('run', consumer.run({ async eachMessage() {} }));
  consumer.pause(sceneTopics.map((topic) => ({ topic })));
  const count = (): number => consumer.paused().flatMap(({ partitions }) => partitions).length;
  await scene.until('the consumer gets its partitions', () => count() === scenePartitions.length);
  const offset = { start: '-2', offset: String(targets.offset), end: '-1' }[target];
  for (const partition of scenePartitions) consumer.seek({ ...partition, offset });
  scene.disturb(2);
  await scene.close(() => consumer.disconnect());
  return false;
}

export async function seeks(scene: Scene): Promise<number> {
  const producer = new Producer(scene.observer);
  for (const { topic, partition } of scenePartitions)
    await producer.sendBatch(
      topic,
      Array.from({ length: targets.end }, () => ({ partition, value: 'a' })),
    );
  await scene.admin.alterConsumerGroupOffsets(
    'g',
    scenePartitions.map((partition) => ({ ...partition, offset: COMMITTED })),
  );
  const groupProtocol = scene.choose('protocol', ['classic', 'consumer']);
  const target = scene.choose('target', ['start', 'offset', 'end']);
  const isConfirmed = await (scene.api === 'millrace' ? seekWithOwnApi : seekWithKafkajs)(scene, groupProtocol, target);
  await scene.settled(15_000);
  const offsets = await scene.admin.listConsumerGroupOffsets('g');
  for (const { topic, partition, offset } of offsets) {
    const isRight = offset === targets[target] || (offset === COMMITTED && !scene.isCalm && !isConfirmed);
    scene.demand(isRight, `commits: ${topic}-${partition} has the offset ${offset} after a seek to ${targets[target]}`);
  }
  return offsets.length;
}
