import { Admin } from '@millrace/admin';
import { type RunningCluster, startCluster } from '@millrace/broker';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { balanceSuite, suiteSettings } from './balance-suite.js';
import { fakeIo } from './fake-io.js';

describe('on a cluster of Millrace', () => {
  let cluster: RunningCluster;
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3, controllers: 1, properties: suiteSettings });
  });
  afterAll(() => cluster?.stop());
  balanceSuite(
    () => cluster.bootstrapServers,
    () => cluster.nodes[2]!.stop(),
  );
});

test('a drain fails if its broker keeps replicas of a topic that the user may not describe', async () => {
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  };
  await using cluster = await startCluster({ nodes: 2, controllers: 1, properties });
  const { bootstrapServers } = cluster;
  await using admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  await admin.createTopics([{ topic: 'secret', assignments: [[2]] }]);
  const acl = { resourceType: 'topic', resourceName: 'secret', patternType: 'literal', principal: 'User:alice', host: '*' };
  await admin.createAcls([{ ...acl, operation: 'all', permission: 'allow' }]);
  await expect.poll(() => cluster.nodes.map(({ running }) => running!.node.image.acls.size)).toEqual([1, 1]);
  const io = fakeIo();
  expect(await runTool(['cluster', 'drain', '--id', '2', '--bootstrap-server', bootstrapServers], io)).toBe(1);
  expect(io.complaints.join()).toContain('Everything has moved except topic secret');
});

test.each([
  ['cluster drain', "required option '-i, --id"],
  ['cluster drain --id 3,x', 'x is not a whole number'],
  ['cluster drain --id 3 4', 'too many arguments'],
  ['cluster balance --throttle 0', 'Expected a whole number ≥ 1'],
  ['cluster balance --cancel --dry-run', 'cannot be used with'],
  ['cluster balance --cancel --id 3', 'cannot be used with'],
  ['topics --delete --topic a --dry-run', '--dry-run needs --alter and --replication-factor'],
  ['topics --alter --topic a --partitions 3 --dry-run', '--dry-run needs --alter and --replication-factor'],
  ['topics --alter --topic a --replication-factor 0', 'expected a whole number ≥ 1'],
  ['topics --alter --topic a --replication-factor 2 --partitions 3', "can't be used with"],
])('refuses %s', async (line, text) => {
  const io = fakeIo();
  expect(await runTool(line.split(' '), io)).toBe(1);
  expect(io.complaints.join()).toContain(text);
});
