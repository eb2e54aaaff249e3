import { startCluster } from '@millrace/broker';
import { expect, onTestFinished, test } from 'vitest';
import { checkHealth } from '../src/tools/health.js';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

test('follows the quorum and the in-sync replicas of a cluster, as its pages do', async () => {
  const cluster = await startCluster({ logLevel: 'silent', properties: { 'metrics.port': 0, 'metrics.host': '127.0.0.1' } });
  onTestFinished(() => cluster.stop());
  const [first, second, third] = cluster.nodes;
  const address = `127.0.0.1:${first!.port}`;
  const tool = async (name: string, ...args: string[]) => {
    const lines: string[] = [];
    const io = { ...fakeIo(), out: (line: string) => lines.push(line), err: (line: string) => lines.push(line) };
    return `${await runTool([name, '--bootstrap-server', address, ...args], io)} ${lines.at(-1)}`;
  };
  const ofController = (node: typeof first) =>
    runTool(
      ['health', '--bootstrap-controller', `127.0.0.1:${node!.running!.controllerListeners[0]!.port}`, '--timeout', '2000'],
      fakeIo(),
    );
  const page = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${first!.running!.metricsPort}${path}`);
    return `${response.status} ${(await response.text()).trim()}`;
  };
  const eventually = (read: () => Promise<string>) => expect.poll(read);
  await tool('topics', '--create', '--topic', 'orders', '--partitions', '1', '--replication-factor', '3');
  await eventually(() => tool('health')).toMatch(/^0 healthy: /);
  await eventually(() => tool('health', '--can-stop')).toBe('0 node 1 can stop');
  for (const node of cluster.nodes) await expect.poll(() => ofController(node)).toBe(0);
  await eventually(() => page('/can-stop')).toBe('200 can stop');
  await eventually(() => tool('health', '--can-stop', '9')).toBe(`1 do not stop: ${address}: the cluster has no running node 9`);

  await third!.stop();
  const below = 'partitions would have fewer in-sync replicas than min.insync.replicas: orders-0';
  await eventually(() => tool('health', '--can-stop', '2')).toMatch(new RegExp(`^1 do not stop: .*without node 2, .*${below}$`));
  await eventually(() => page('/can-stop')).toMatch(new RegExp(`^503 do not stop: .*${below}$`));
  await eventually(() => page('/ready')).toBe('200 ready');

  second!.kill();
  await eventually(() => page('/ready')).toBe('503 not ready: the node has no contact with a leader of the quorum');
  await eventually(() => tool('health', '--timeout', '500')).toMatch(/^1 unhealthy: .*the broker reaches no leader of the quorum/);
  await expect.poll(() => ofController(first)).toBe(1);
  expect(await page('/health')).toBe('200 healthy');
  first!.kill();
});

test('passes without the permission to describe the quorum', async () => {
  const io = fakeIo();
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  };
  const acl = { resourceType: 'cluster', resourceName: 'kafka-cluster', patternType: 'literal', principal: 'User:*', host: '*' };
  const admin = await brokerWith({ properties });
  await admin.createAcls([{ ...acl, operation: 'cluster-action', permission: 'allow' }]);
  await expect.poll(() => admin.describeMetadataQuorum().catch(({ name }) => name)).toBe('CLUSTER_AUTHORIZATION_FAILED');
  await checkHealth(admin, io);
  expect(io.printed()).toMatch(/^healthy: /);
});

test('names the leader of the quorum, and fails for a fenced broker while others are live', async () => {
  const nodes = [1, 2].map((id) => ({ nodeId: id, host: `kafka-${id}`, port: 9092, isFenced: id === 2 }));
  const admin = {
    describeCluster: async (options) => ({ clusterId: 'c', controllerId: 1, brokers: options?.includeFencedBrokers ? nodes : [nodes[0]] }),
    describeMetadataQuorum: async () => ({ leaderId: 7 }),
  };
  const io = fakeIo();
  await checkHealth(admin as never, io, false, 'kafka-1:9092');
  expect(io.printed()).toContain('healthy: cluster c, controller 7, one broker');
  await expect(checkHealth(admin as never, io, false, 'kafka-2:9092')).rejects.toThrow('the broker is fenced');
});
