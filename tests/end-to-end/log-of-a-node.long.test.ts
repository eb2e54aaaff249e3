/** What the default log and the audit log say about the work of real clients. */
import { resultsOf } from '@millrace/admin/internal';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { expect, onTestFinished, test } from 'vitest';

type Line = Record<string, unknown>;
const soon = { timeout: 60_000 };
const who = { principal: 'User:admin', clientId: 'deploy', address: expect.stringMatching(/^127\.0\.0\.1:\d+$/) };

async function world(level: 'info' | 'warn' = 'info') {
  const log: Line[] = [];
  const platform = {
    ...nodePlatform({ log: { level, format: 'json', write: (text) => log.push(JSON.parse(text)) } }),
    files: memoryFiles(),
  };
  const broker = await startBroker({
    platform,
    properties: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=secret user_admin=secret user_bob=secret;',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
      'millrace.audit.log.file': '/audit/log',
      'offsets.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': 50,
      'log.retention.check.interval.ms': 50,
      'log.initial.task.delay.ms': 0,
      'connection.failed.authentication.delay.ms': 0,
    },
  });
  onTestFinished(() => broker.stop());
  const kafkaOf = (username: string, password = 'secret') =>
    new Kafka({
      bootstrapServers: broker.bootstrapServers,
      clientId: 'deploy',
      logLevel: 'silent',
      sasl: { mechanism: 'PLAIN', username, password },
    });
  const linesOf = (message: string) =>
    log.filter(({ msg }) => msg === message).map(({ msg: _msg, level: _level, time: _time, ...fields }) => fields);
  const audited = (): Line[] =>
    Buffer.from(platform.files.readAll('/audit/log'))
      .toString()
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  return { broker, log, linesOf, audited, kafkaOf, kafka: kafkaOf('admin') };
}

test('names who created, changed and deleted what, and no password', async () => {
  const { kafka, log, linesOf, audited } = await world();
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  const first = { topic: 'orders', partition: 0 };
  const acl = {
    resourceType: 'topic',
    resourceName: 'orders',
    patternType: 'literal',
    principal: 'User:bob',
    host: '*',
    operation: 'read',
    permission: 'allow',
  } as const;
  await admin.createTopics([{ topic: 'tried' }], { validateOnly: true });
  await admin.createTopics([{ topic: 'orders', partitions: 2, configs: { 'segment.ms': '60000' } }]);
  await admin.createPartitions([{ topic: 'orders', totalCount: 3 }]);
  for (const value of ['one', 'two']) await producer.send({ ...first, value });
  await producer.send({ topic: 'typo', value: 'one' });
  await admin.deleteRecords([{ ...first, beforeOffset: 1 }]);
  await admin.alterConfigs([{ type: 'topic', name: 'orders', changes: [{ name: 'retention.ms', value: '1' }] }]);
  await expect
    .poll(() => linesOf('segments deleted'), soon)
    .toEqual([{ ...first, segments: 1, fromOffset: 0, beforeOffset: 2, bytes: 142, reason: 'retention.ms=1' }]);
  await admin.alterConfigs([
    { type: 'broker', name: '1', changes: [{ name: 'listener.name.plaintext.ssl.key.password', value: 'swordfish' }] },
  ]);
  await admin.alterUserScramCredentials([{ user: 'carol', mechanism: 'SCRAM-SHA-256', password: 'swordfish' }]);
  await admin.alterClientQuotas([{ entity: { user: 'bob' }, quotas: { producer_byte_rate: 1000 } }]);
  await admin.createAcls([acl]);
  await admin.deleteAcls([acl]);
  await admin.alterPartitionReassignments([{ ...first, replicas: [1] }]);
  await admin.alterConsumerGroupOffsets('billing', [
    { ...first, offset: 2 },
    { ...first, partition: 1, offset: 0 },
  ]);
  await admin.deleteConsumerGroupOffsets('billing', [first]);
  await admin.deleteConsumerGroups(['billing']);
  await resultsOf(admin.deleteTopics(['orders', 'none']));
  await Promise.all([admin.close(), producer.close()]);

  const aclFields = { resource: 'TOPIC:LITERAL:orders', permission: 'ALLOW', operation: 'READ', aclPrincipal: 'User:bob', aclHost: '*' };
  const expected: [string, Line][] = [
    ['create topic', { topic: 'orders', partitionCount: 2, replicationFactor: 1, set: { 'segment.ms': '60000' } }],
    ['add partitions', { topic: 'orders', partitionCount: 3 }],
    ['create topic', { topic: 'typo', partitionCount: 1, replicationFactor: 1, isAutomatic: true }],
    ['delete records', { topic: 'orders', beforeOffsets: { 0: 1 } }],
    ['change settings', { resource: 'topic:orders', set: { 'retention.ms': '1' } }],
    ['change settings', { resource: 'broker:1', set: { 'listener.name.plaintext.ssl.key.password': '[hidden]' } }],
    ['set credential', { user: 'carol', mechanism: 'SCRAM-SHA-256' }],
    ['change quotas', { entity: 'user:bob', quotas: { producer_byte_rate: 1000 } }],
    ['create ACL', aclFields],
    ['delete ACL', aclFields],
    ['reassign partitions', { topic: 'orders', replicas: { 0: [1] } }],
    ['set offsets', { groupId: 'billing', topic: 'orders', offsets: { 0: 2, 1: 0 } }],
    ['delete offsets', { groupId: 'billing', topic: 'orders', partitions: [0] }],
    ['delete group', { groupId: 'billing' }],
    ['delete topic', { topic: 'orders' }],
  ];
  const changes = log.filter(({ principal, errorName }) => principal !== undefined && errorName === undefined);
  expect(changes.map(({ msg, level: _level, time: _time, ...fields }) => [msg, fields])).toEqual(
    expected.map(([msg, fields]) => [msg, { ...fields, ...who }]),
  );
  expect(linesOf('refused: delete topic')).toMatchObject([{ topic: 'none', errorName: 'UNKNOWN_TOPIC_OR_PARTITION', ...who }]);
  expect(linesOf('replica deleted').map(({ partition, logEndOffset }) => [partition, logEndOffset])).toEqual([
    [0, 2],
    [1, 0],
    [2, 0],
  ]);
  expect(audited().map(({ event }) => event)).toEqual(log.filter(({ principal }) => principal !== undefined).map(({ msg }) => msg));
  expect(JSON.stringify([log, audited()])).not.toContain('swordfish');
});

test('the audit log has refusals, counted, while the log of an embedded broker stays empty', async () => {
  const { broker, kafkaOf, log, audited } = await world('warn');
  const [bob, stranger] = [kafkaOf('bob').admin(), kafkaOf('bob', 'guess').admin()];
  for (let count = 0; count < 10; count++) await resultsOf(bob.createTopics([{ topic: 'orders' }]));
  await expect(stranger.describeCluster()).rejects.toMatchObject({ name: 'SASL_AUTHENTICATION_FAILED' });
  await Promise.all([bob.close(), stranger.close()]);
  await broker.stop();
  const eventsOf = (name: string) => audited().filter(({ event }) => event === name);
  const denial = {
    nodeId: 1,
    principal: 'User:bob',
    address: '127.0.0.1',
    api: 'CreateTopics',
    operation: 'CREATE',
    resource: 'TOPIC:orders',
  };
  expect(eventsOf('refused: access')).toMatchObject([denial, denial, denial, { ...denial, repeated: 7 }]);
  expect(eventsOf('refused: create topic').at(-1)).toMatchObject({
    errorName: 'TOPIC_AUTHORIZATION_FAILED',
    clientId: 'deploy',
    repeated: 7,
  });
  expect(eventsOf('refused: login')[0]).toMatchObject({ address: '127.0.0.1', listener: 'PLAINTEXT' });
  expect(log).toEqual([]);
});

test.each(['classic', 'consumer'] as const)(
  'gives the reason of each rebalance of a %s group, and leaves its commits out',
  async (groupProtocol) => {
    const { kafka, linesOf } = await world();
    const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'billing', groupProtocol, autoOffsetReset: 'earliest' })];
    await producer.send({ topic: 'orders', value: 'one' });
    consumer.subscribe('orders');
    expect([...(await consumer.poll({ timeoutMs: 60_000 }))]).toHaveLength(1);
    await consumer.commit();
    await Promise.all([producer.close(), consumer.close()]);
    const member = { groupId: 'billing', clientId: 'deploy', address: '127.0.0.1' };
    expect(linesOf('group rebalance began')).toMatchObject([
      { ...member, protocol: groupProtocol, reason: 'a member joined' },
      { groupId: 'billing', protocol: groupProtocol, reason: 'a member left' },
    ]);
    expect(linesOf('group member removed')).toMatchObject([{ ...member, reason: 'a member left' }]);
    expect([linesOf('set offsets'), linesOf('remove member')]).toEqual([[], []]);
  },
);

test('names a transaction that timed out', async () => {
  const { kafka, linesOf } = await world();
  const producer = kafka.producer({ transactionalId: 'payouts', transactionTimeoutMs: 500 });
  const open = await producer.beginTransaction();
  await open.send({ topic: 'orders', value: 'one' }).catch(() => {});
  await expect
    .poll(() => linesOf('transaction aborted'), soon)
    .toMatchObject([{ transactionalId: 'payouts', reason: 'it timed out', timeoutMs: 500 }]);
  await producer.close().catch(() => {});
});

test('names who removed a member, and who aborted a transaction by hand', async () => {
  const { kafka, linesOf } = await world();
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  const consumer = kafka.consumer({ groupId: 'billing', groupProtocol: 'classic', autoOffsetReset: 'earliest' });
  await producer.send({ topic: 'orders', value: 'one' });
  consumer.subscribe('orders');
  await consumer.poll({ timeoutMs: 60_000 });
  await admin.removeMembersFromConsumerGroup('billing', 'all');
  await admin.abortTransaction({ topic: 'orders', partition: 0, producerId: 77, producerEpoch: 0, coordinatorEpoch: 0 });
  await Promise.allSettled([admin.close(), producer.close(), consumer.close()]);
  expect(linesOf('remove member')).toEqual([{ groupId: 'billing', memberId: expect.stringMatching(/^deploy-/), ...who }]);
  expect(linesOf('abort transaction')).toEqual([{ producerId: 77, topic: 'orders', partitions: [0], ...who }]);
});

test.each(['broker-2', 'broker-2-txn-marker-sender'])('logs the abort of a client that calls itself %s', async (clientId) => {
  const { kafka, linesOf, audited } = await world();
  const admin = kafka.admin({ clientId });
  await admin.createTopics([{ topic: 'orders', partitions: 1 }]);
  await admin.abortTransaction({ topic: 'orders', partition: 0, producerId: 77, producerEpoch: 0, coordinatorEpoch: 0 });
  await admin.close();
  const line = { producerId: 77, topic: 'orders', partitions: [0], ...who, clientId };
  expect(linesOf('abort transaction')).toEqual([line]);
  await expect.poll(audited, soon).toContainEqual(expect.objectContaining(line));
});

test('logs 1,000 denials of one request, and says that there are more', async () => {
  const { kafkaOf, log } = await world();
  const admin = kafkaOf('bob').admin();
  await Promise.allSettled([admin.describeTopics(Array.from({ length: 1100 }, (_, index) => `secret-${index}`))]);
  await admin.close();
  const count = (pattern: RegExp): number => log.filter(({ msg }) => pattern.test(String(msg))).length;
  expect([count(/is Denied.*secret-/), count(/^1000 denials of/)]).toEqual([1000, 1]);
});
