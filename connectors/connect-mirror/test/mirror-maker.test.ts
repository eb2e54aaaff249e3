/** MirrorMaker 2 between two clusters: records, topics with their settings, and a consumer that moves to the copy. */
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { startMirrorMaker, type RunningMirrorMaker } from '../src/internal.js';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';

let clusters: [RunningBroker, RunningBroker];
let running: RunningMirrorMaker | null = null;

const properties = (): string => `
clusters = primary, backup
primary.bootstrap.servers = ${clusters[0].bootstrapServers}
backup.bootstrap.servers = ${clusters[1].bootstrapServers}
primary->backup.enabled = true
primary->backup.topics = orders.*
backup->primary.enabled = true
offset.storage.partitions = 1
offset.flush.interval.ms = 200
refresh.topics.interval.seconds = 1
sync.topic.configs.interval.seconds = 1
emit.checkpoints.interval.seconds = 1
sync.group.offsets.enabled = true
tasks.max = 2
`;

beforeAll(async () => {
  clusters = [await startBroker(), await startBroker()];
});
afterAll(async () => {
  await running?.stop();
  await Promise.all(clusters.map((cluster) => cluster.stop()));
});

/** Reads as a member of a group, and commits. */
async function consume(cluster: RunningBroker, topic: string, groupId: string, count: number): Promise<ConsumerRecord[]> {
  const consumer = new Consumer({
    bootstrapServers: cluster.bootstrapServers,
    groupId,
    autoOffsetReset: 'earliest',
    enableAutoCommit: false,
    maxPollRecords: 10,
  });
  consumer.subscribe(topic);
  const records: ConsumerRecord[] = [];
  while (records.length < count) records.push(...(await consumer.poll()));
  await consumer.commit();
  await consumer.close();
  return records;
}

async function produce(cluster: RunningBroker, topic: string, first: number, count: number): Promise<void> {
  const producer = new Producer({ bootstrapServers: cluster.bootstrapServers });
  await producer.sendBatch(
    topic,
    Array.from({ length: count }, (_, index) => ({
      partition: index % 2,
      key: `key ${first + index}`,
      value: index === 0 ? null : `value ${first + index}`,
      timestamp: 1_700_000_000_000 + index,
      headers: [['trace', `${first + index}`]] as const,
    })),
  );
  await producer.close();
}

const content = ({ partition, keyText, valueText, timestamp, headers }: ConsumerRecord): string =>
  JSON.stringify([partition, keyText, valueText, timestamp, headers.map(({ key, value }) => [key, Buffer.from(value ?? []).toString()])]);

test('a consumer goes on in the copy of its topic', async () => {
  const [primary, backup] = clusters;
  await using source = new Admin({ bootstrapServers: primary.bootstrapServers });
  await using target = new Admin({ bootstrapServers: backup.bootstrapServers });
  await source.createTopics([
    { topic: 'orders', partitions: 2, replicationFactor: 1, configs: { 'retention.ms': '123456789' } },
    { topic: 'secrets', partitions: 1, replicationFactor: 1 },
  ]);
  await produce(primary, 'orders', 0, 60);
  running = await startMirrorMaker({ text: properties() });

  const [original, copy] = [await consume(primary, 'orders', 'reader', 60), await consume(backup, 'primary.orders', 'check', 60)];
  expect(copy.map(content).toSorted()).toEqual(original.map(content).toSorted());

  // The group has read everything so far, and finds only what comes now.
  const positions = async (): Promise<unknown> =>
    (await target.listConsumerGroupOffsets('reader')).map(({ topic, partition, offset }) => `${topic}-${partition} ${offset}`).toSorted();
  await expect.poll(positions).toEqual(['primary.orders-0 30', 'primary.orders-1 30']);
  await running.stop();
  await produce(primary, 'orders', 60, 20);
  // A new start goes on at the stored offsets, and follows partitions and settings.
  await source.createPartitions([{ topic: 'orders', totalCount: 3 }]);
  await source.alterConfigs([
    { type: 'topic', name: 'orders', changes: [{ name: 'retention.ms' }, { name: 'max.message.bytes', value: '5000' }] },
  ]);
  running = await startMirrorMaker({ text: properties() });
  const next = await consume(backup, 'primary.orders', 'reader', 20);
  expect(next.map(({ keyText }) => String(keyText)).toSorted()).toEqual(Array.from({ length: 20 }, (_, index) => `key ${60 + index}`));

  const settings = async (): Promise<unknown> => {
    const [found] = await target.describeConfigs([{ type: 'topic', name: 'primary.orders' }]);
    return found!.configs.filter((config) => config.source === 'DYNAMIC_TOPIC_CONFIG').map(({ name, value }) => [name, value]);
  };
  await expect.poll(settings).toEqual([['max.message.bytes', '5000']]);
  await expect.poll(async () => (await target.describeTopics(['primary.orders']))[0]!.partitions.length).toBe(3);
  // Heartbeats go both ways, but nothing returns to where it came from.
  const topics = async (admin: Admin): Promise<string[]> =>
    (await admin.listTopics()).map(({ topic }) => topic).filter((topic) => !topic.endsWith('internal'));
  await expect.poll(() => topics(source)).toEqual(['backup.heartbeats', 'heartbeats', 'orders', 'secrets']);
  await expect.poll(() => topics(target)).toEqual(['heartbeats', 'primary.heartbeats', 'primary.orders']);
});
