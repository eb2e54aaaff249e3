/** The topics of the registry and of Connect get three replicas, also if they are created while two of three brokers are down. */
import { Admin } from '@millrace/admin';
import { startCluster } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { startRegistry } from '@millrace/schema-registry';
import { expect, onTestFinished, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';

test('the registry and Connect count fenced brokers', async () => {
  const properties = { 'broker.session.timeout.ms': 60_000, 'min.insync.replicas': 1, 'offsets.topic.num.partitions': 1 };
  const cluster = await startCluster({ nodes: 3, controllers: 1, logLevel: 'silent', properties });
  onTestFinished(() => cluster.stop());
  const [first, ...others] = cluster.nodes;
  for (const node of others) await node.stop();
  const bootstrapServers = `${first.host}:${first.port}`;
  const worker = Object.entries(workerProperties(bootstrapServers)).filter(([name]) => !name.endsWith('replication.factor'));
  const registry = await startRegistry({ bootstrapServers });
  onTestFinished(() => registry.stop());
  const connect = await startWorker({ properties: Object.fromEntries(worker), connectors: [] });
  onTestFinished(() => connect.stop());
  await using admin = new Admin({ bootstrapServers });
  const topics = ['_schemas', ...worker.filter(([name]) => name.endsWith('storage.topic')).map(([, topic]) => topic)];
  expect((await admin.describeTopics(topics)).map(({ partitions }) => partitions[0].replicas.length)).toEqual([3, 3, 3, 3]);
});
