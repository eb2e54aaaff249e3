/** The source connector of MirrorMaker between two clusters with ACLs. */
import { Admin, ErrorCode, KafkaError, NetworkError, type Acl } from '@millrace/admin';
import { startBroker, startCluster, type RunningBroker } from '@millrace/broker';
import { mirrorHeartbeat, mirrorSource } from '../src/index.js';
import { testSource } from '@millrace/connect/testing';
import { serveMetrics } from '@millrace/metrics';
import { nodePlatform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';

const secured = {
  properties: { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS' },
};
const acl = (resourceName: string, user: string, permission: Acl['permission'], operation: Acl['operation']): Acl => {
  return { resourceType: 'topic', resourceName, patternType: 'literal', principal: `User:${user}`, host: '*', permission, operation };
};

let primary: RunningBroker;
beforeAll(async () => {
  primary = await startBroker(secured);
  await using admin = new Admin({ bootstrapServers: primary.bootstrapServers });
  await using producer = new Producer({ bootstrapServers: primary.bootstrapServers });
  await admin.createAcls([
    acl('orders', 'a', 'allow', 'all'),
    acl('orders', 'b', 'allow', 'write'),
    acl('orders', 'c', 'deny', 'all'),
    acl('other', 'd', 'allow', 'read'),
  ]);
  await producer.send({ topic: 'orders', value: 'three', timestamp: Date.now() - 60_000 });
});
afterAll(() => primary.stop());

/** Copies the record to a new cluster. */
async function mirrorTo(backup: RunningBroker, more = {}) {
  onTestFinished(() => backup.stop());
  await using admin = new Admin({ bootstrapServers: primary.bootstrapServers });
  await expect.poll(() => admin.describeAcls()).toHaveLength(4);
  const lines: string[] = [];
  const platform = nodePlatform({ log: { write: (line) => void lines.push(line) } });
  const config = {
    'source.cluster.alias': 'primary',
    'source.cluster.bootstrap.servers': primary.bootstrapServers,
    'target.cluster.bootstrap.servers': backup.bootstrapServers,
    'value.converter': 'ByteArrayConverter',
    topics: 'orders',
    ...more,
  };
  const source = await testSource(mirrorSource, config, { platform });
  onTestFinished(() => source.stop());
  await source.take(1);
  return { source, platform, lines };
}

test.each([
  [undefined, {}, 3],
  [1, {}, 2],
  [undefined, { 'replication.factor': '1' }, 1],
])('on three brokers with the default factor %s and the options %j, a copy gets %i replicas', async (factor, more, expected) => {
  const properties = { 'broker.session.timeout.ms': 60_000, ...(factor && { 'default.replication.factor': factor }) };
  const backup = await startCluster({ nodes: 3, controllers: 1, logLevel: 'silent', properties });
  await mirrorTo(backup, { 'sync.topic.acls.enabled': 'false', ...more });
  await using admin = new Admin({ bootstrapServers: backup.bootstrapServers });
  await expect.poll(async () => (await admin.describeTopics(['primary.orders']))[0].partitions[0]?.replicas.length).toBe(expected);
});

test('copies the ACLs of its topics, but lets nobody write to the copy', async () => {
  const backup = await startBroker(secured);
  await mirrorTo(backup);
  await using admin = new Admin({ bootstrapServers: backup.bootstrapServers });
  await expect
    .poll(async () => new Set(await admin.describeAcls()))
    .toEqual(new Set([acl('primary.orders', 'a', 'allow', 'read'), acl('primary.orders', 'c', 'deny', 'all')]));
});

test('leaves the settings of a copy alone if those of its source cannot be read', async () => {
  const backup = await startBroker();
  await using admin = new Admin({ bootstrapServers: backup.bootstrapServers });
  await admin.createTopics([{ topic: 'primary.orders', configs: { 'retention.ms': '-1' } }]);
  const ofCopy = () => admin.describeConfigs([{ type: 'topic', name: 'primary.orders' }]);
  await expect.poll(async () => (await ofCopy())[0]?.error).toBeNull();
  const copy = await ofCopy();
  const error = new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'DescribeConfigs');
  vi.spyOn(Admin.prototype, 'describeConfigs').mockImplementation(async ([resource]) =>
    resource?.name === 'orders' ? [{ ...resource, configs: [], error }] : copy,
  );
  const altered = vi.spyOn(Admin.prototype, 'alterConfigs');
  onTestFinished(() => void vi.restoreAllMocks());
  await mirrorTo(backup);
  expect(altered).not.toHaveBeenCalled();
});

test('warns if the target refuses the ACLs', async () => {
  const { lines } = await mirrorTo(await startBroker());
  expect(lines.join()).toContain('cannot copy ACLs');
});

test('has metrics for each partition until it stops', async () => {
  const { source, platform } = await mirrorTo(await startBroker());
  const server = await serveMetrics(platform, { setting: 'metrics.port', host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  const text = await (await fetch(`http://127.0.0.1:${server.port}/metrics`)).text();
  const valueOf = (name: string): number =>
    parseFloat(text.split(`kafka_connect_mirror_${name}{partition="0",source="primary",target="target",topic="primary.orders"}`)[1] ?? '');
  expect([valueOf('record_count'), valueOf('byte_count')]).toEqual([1, 5]);
  expect(valueOf('replication_latency_ms_max')).toBeGreaterThan(50_000);
  await source.stop();
  expect(platform.metrics.snapshot().filter(({ name }) => name.startsWith('kafka.connect.mirror'))).toEqual([]);
});

test.each([
  ['primary.orders', mirrorSource],
  ['heartbeats', mirrorHeartbeat],
])('the task for %s retries an outage at startup, but fails on an authorization error', async (topic, connector) => {
  const backup = await startBroker();
  onTestFinished(() => backup.stop());
  const describeTopics = vi.spyOn(Admin.prototype, 'describeTopics');
  onTestFinished(() => describeTopics.mockRestore());
  const lines: string[] = [];
  const platform = nodePlatform({ log: { write: (line) => void lines.push(line) } });
  const config = {
    'source.cluster.alias': 'primary',
    'source.cluster.bootstrap.servers': primary.bootstrapServers,
    'target.cluster.bootstrap.servers': backup.bootstrapServers,
    'key.converter': 'ByteArrayConverter',
    'value.converter': 'ByteArrayConverter',
    topics: 'orders',
  };
  await using source = await testSource(connector, config, { platform });

  describeTopics.mockRejectedValueOnce(new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'denied'));
  await expect(source.take(1)).rejects.toThrow('denied');
  await source.stop();

  describeTopics
    .mockRejectedValueOnce(new NetworkError('ETIMEDOUT', 'no broker responds'))
    .mockRejectedValueOnce(new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'no controller'));
  expect(await source.take(1)).toMatchObject([{ topic }]);
  expect(lines.join('')).toMatch(/cannot create topic .*no broker responds/);
});
