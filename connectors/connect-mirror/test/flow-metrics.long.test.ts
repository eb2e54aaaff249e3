import { startBroker } from '@millrace/broker';
import { nodePlatform } from '@millrace/platform';
import { expect, test } from 'vitest';
import { startMirrorMaker } from '../src/internal.js';

test("the first flow that copies topics has Kafka's names of metrics, and the others have a label", async () => {
  const properties = { 'group.initial.rebalance.delay.ms': 0 };
  await using a = await startBroker({ properties });
  await using b = await startBroker({ properties });
  const platform = nodePlatform({ log: { level: 'error' } });
  const text = [
    'clusters=a,b',
    `a.bootstrap.servers=${a.bootstrapServers}`,
    `b.bootstrap.servers=${b.bootstrapServers}`,
    'b->a.enabled=true',
    ...['', 'config.storage.', 'offset.storage.', 'status.storage.'].map((prefix) => `${prefix}replication.factor=1`),
    ...['heartbeats', 'checkpoints', 'offset-syncs'].map((topic) => `${topic}.topic.replication.factor=1`),
  ].join('\n');
  const mirror = await startMirrorMaker({ text, platform });
  const names = platform.metrics.snapshot().map(({ name }) => name);
  await mirror.stop();
  const ofWorkers = names.filter((name) => /type=connect-worker-metrics(,flow=.*)?$/.test(name));
  expect(new Set(ofWorkers.map((name) => name.split(',')[1]))).toEqual(new Set([undefined, 'flow="a->b"']));
});
