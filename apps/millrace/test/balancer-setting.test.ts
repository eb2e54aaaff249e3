/** `millrace.balancer.enable` as an operator uses it. `tests/simulation/balancing.ts` runs the balancer under faults. */
import { Admin } from '@millrace/admin';
import { type RunningCluster, startCluster } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { suiteSettings } from './balance-suite.js';
import { fakeIo } from './fake-io.js';

const properties = { ...suiteSettings, 'millrace.balancer.interval.ms': 100, 'log.segment.delete.delay.ms': 0 };

async function setDefaults({ bootstrapServers }: RunningCluster, settings: string): Promise<void> {
  const io = fakeIo();
  const code = await runTool(
    ['configs', '--alter', '--broker-defaults', '--add-config', settings, '--bootstrap-server', bootstrapServers],
    io,
  );
  expect(code, io.complaints.join()).toBe(0);
}

const placesOf = async (admin: Admin) =>
  (await admin.describeTopics(['orders']))[0]!.partitions.map(({ replicas }) => replicas.join()).sort();

test('is turned on and off at run time, and the next controller removes the throttles although it is off', async () => {
  await using cluster = await startCluster({ nodes: 2, controllers: 1, properties });
  const client = { bootstrapServers: cluster.bootstrapServers, logLevel: 'silent' as const };
  await using admin = new Admin(client);
  await using producer = new Producer({ ...client, batchSize: 16_384 });
  const [controller] = cluster.controllers;
  const names = () => [...controller!.running!.node.image.configs.values()].flatMap(({ values }) => [...values.keys()]);
  const throttles = () => names().filter((name) => /throttled|io\.max/.test(name));
  const hasRun = () =>
    controller!.running!.node.platform.metrics.snapshot().some((sample) => JSON.stringify(sample).includes('balancer-channel'));
  await admin.createTopics([{ topic: 'orders', assignments: [[1], [1]] }]);
  await Promise.all(
    Array.from({ length: 400 }, (_, index) => producer.send({ topic: 'orders', partition: index % 2, value: 'x'.repeat(5_000) })),
  );
  expect(hasRun()).toBe(false);

  await setDefaults(cluster, 'millrace.balancer.enable=true,millrace.balancer.throttle.bytes.per.second=1');
  await expect.poll(() => admin.listPartitionReassignments()).toHaveLength(1);
  expect([hasRun(), throttles().length]).toEqual([true, 5]);

  await setDefaults(cluster, 'millrace.balancer.enable=false');
  await controller!.stop();
  await controller!.start();
  await setDefaults(cluster, 'millrace.balancer.throttle.bytes.per.second=100000000');
  await expect.poll(throttles).toEqual([]);
  await expect.poll(() => placesOf(admin)).toEqual(['1', '2']);
});

test('a node that is only a controller logs in to the brokers', async () => {
  const login = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" user_node="secret";',
  };
  await using cluster = await startCluster({
    nodes: 2,
    controllers: 1,
    properties: { ...properties, ...login, 'millrace.balancer.enable': true },
  });
  const sasl = { mechanism: 'PLAIN', username: 'node', password: 'secret' } as const;
  await using admin = new Admin({
    bootstrapServers: cluster.bootstrapServers,
    logLevel: 'silent',
    securityProtocol: 'SASL_PLAINTEXT',
    sasl,
  });
  await admin.createTopics([{ topic: 'orders', assignments: [[1], [1]] }]);
  await expect.poll(() => placesOf(admin)).toEqual(['1', '2']);
});
