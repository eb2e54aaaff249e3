import { loadBrokerConfig } from '@millrace/config';
import { ImmutableMap } from '@millrace/metadata';
import type { Logger } from '@millrace/platform';
import { AclOperation, AclPatternType, AclPermission, AclResourceType, ZERO_UUID } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import type { GuardContext } from '../../src/access/guard.js';
import { Access, nodeAuthorizer } from '../../src/access/node-authorizer.js';
import { produce } from '../../src/apis/produce.js';
import { embeddedDefaults } from '../../src/start-broker.js';

function authorizerWith(properties: Readonly<Record<string, string>>) {
  const lines: string[] = [];
  const write = (message: string): void => void lines.push(message);
  const logger: Logger = { level: 'debug', debug: write, info: write, warn: write, error: write, child: () => logger };
  const authorizer = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
  const { config } = loadBrokerConfig({ defaults: embeddedDefaults({}), properties: { ...authorizer, ...properties } });
  return { authorizer: nodeAuthorizer(config, logger)!, lines };
}

test('writes denials as Kafka does', () => {
  const { authorizer, lines } = authorizerWith({ 'super.users': 'User:ANONYMOUS' });
  const entry = {
    id: 'x',
    resourceType: AclResourceType.TOPIC,
    resourceName: 'orders',
    patternType: AclPatternType.LITERAL,
    principal: 'User:alice',
    host: '*',
    operation: AclOperation.READ,
    permissionType: AclPermission.DENY,
  };
  authorizer.load(ImmutableMap.empty<string, typeof entry>().with(new Map([['x', entry]])));
  authorizer.ready();
  const alice = { user: 'alice', host: '10.0.0.7', api: 'Fetch' };
  expect(authorizer.allows(alice, AclOperation.READ, AclResourceType.TOPIC, 'orders', () => 3)).toBe(false);
  expect(authorizer.allows(alice, AclOperation.DESCRIBE, AclResourceType.TRANSACTIONAL_ID, 'pay', () => 1)).toBe(false);
  expect(authorizer.allows(alice, AclOperation.READ, AclResourceType.TOPIC, 'orders', null)).toBe(false);
  expect(authorizer.allows({ ...alice, user: 'ANONYMOUS' }, AclOperation.READ, AclResourceType.TOPIC, 'orders', () => 1)).toBe(true);
  expect(lines).toEqual([
    'Principal = User:alice is Denied operation = READ from host = 10.0.0.7 on resource = Topic:LITERAL:orders for request = Fetch ' +
      'with resourceRefCount = 3 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=orders, patternType=LITERAL, ' +
      'principal=User:alice, host=*, operation=READ, permissionType=DENY))',
    'Principal = User:alice is Denied operation = DESCRIBE from host = 10.0.0.7 on resource = TransactionalId:LITERAL:pay ' +
      'for request = Fetch with resourceRefCount = 1 based on rule DefaultDeny',
  ]);
});

test('warns once of each host that matches no client, in stored and in new ACLs', () => {
  const { authorizer, lines } = authorizerWith({ 'super.users': 'User:ANONYMOUS' });
  const denial = (id, host) => [
    id,
    {
      id,
      resourceType: AclResourceType.TOPIC,
      resourceName: id,
      patternType: AclPatternType.LITERAL,
      principal: 'User:alice',
      host,
      operation: AclOperation.READ,
      permissionType: AclPermission.DENY,
    },
  ];
  const stored = ImmutableMap.empty().with(new Map([denial('a', '::1'), denial('b', '::1'), denial('c', '10.0.0.7')]));
  authorizer.load(stored);
  authorizer.publish({ image: { acls: stored.with(new Map([denial('d', 'app.example')])) }, changes: { acls: new Set(['d']) } });
  expect(lines).toEqual([
    'ACLs for the host ::1 have no effect: this address matches only if it is written as 0:0:0:0:0:0:0:1',
    'ACLs for the host app.example have no effect: a host matches only as an IP address',
  ]);
});

test('logs a denied topic once, with the number of its partitions in the request', () => {
  const { authorizer, lines } = authorizerWith({ 'super.users': 'User:ANONYMOUS' });
  authorizer.ready();
  const access = new Access(authorizer, { user: 'alice', host: '10.0.0.7', api: 'Produce' });
  const topic = (name: string, ...indexes: number[]) => ({
    name,
    topicId: ZERO_UUID,
    partitionData: indexes.map((index) => ({ index, records: null })),
  });
  const request = { transactionalId: null, acks: -1, topicData: [topic('orders', 0, 1), topic('other', 0), topic('orders', 2)] };
  produce.permission(access, request as never, {} as GuardContext);
  const counts = lines.map((line) => /Topic:LITERAL:(\w+) .* resourceRefCount = (\d+)/.exec(line)!.slice(1));
  expect(counts).toEqual([['orders', '3'], ['other', '1']]); // prettier-ignore
});

test('counts the partitions of many denied topics in one pass', () => {
  const { authorizer, lines } = authorizerWith({ 'super.users': 'User:ANONYMOUS' });
  authorizer.ready();
  let reads = 0;
  const topicData = Array.from({ length: 1_000 }, (_, index) => ({
    get name() {
      reads++;
      return `topic-${index}`;
    },
    topicId: ZERO_UUID,
    partitionData: [{ index: 0, records: null }],
  }));
  const access = new Access(authorizer, { user: 'alice', host: '10.0.0.7', api: 'Produce' });
  produce.permission(access, { transactionalId: null, acks: -1, topicData } as never, {} as GuardContext);
  expect(lines).toHaveLength(topicData.length);
  expect(reads).toBeLessThan(10 * topicData.length);
});

test('warns if the ACLs could keep the nodes from working together', () => {
  const { lines } = authorizerWith({ 'super.users': 'User:admin' });
  expect(lines).toEqual(
    ['CONTROLLER', 'PLAINTEXT'].map((name) => expect.stringContaining(`on listener ${name} the other nodes are User:ANONYMOUS`) as string),
  );
  const ssl = { 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL', 'listener.name.controller.ssl.client.auth': 'required' };
  expect(authorizerWith({ 'super.users': 'User:admin', ...ssl }).lines).toEqual([expect.stringContaining('on listener PLAINTEXT')]);
  expect(authorizerWith({ 'super.users': 'User:admin;User:ANONYMOUS' }).lines).toEqual([]);
});

test('names the user that it refuses before it has loaded the ACLs', () => {
  const { authorizer } = authorizerWith({ 'super.users': 'User:ANONYMOUS' });
  expect(() =>
    authorizer.allowsOnAny({ user: 'CN=kafka-2', host: '10.0.0.2', api: 'Vote' }, AclOperation.READ, AclResourceType.TOPIC),
  ).toThrow('User:CN=kafka-2 is not in super.users');
});
