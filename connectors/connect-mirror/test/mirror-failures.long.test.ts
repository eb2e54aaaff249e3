/** MirrorMaker when a task stops, and when a cluster refuses single topics or groups. */
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { startMirrorMaker } from '../src/internal.js';
import { Consumer } from '@millrace/consumer';
import { nodePlatform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test, vi } from 'vitest';
import { valuesUntil } from '@millrace/tests/connect/requests.js';

async function cluster() {
  const broker = await startBroker({
    logLevel: 'error',
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': true,
      'offsets.topic.num.partitions': 1,
    },
  });
  const { bootstrapServers } = broker;
  const [admin, producer] = [new Admin({ bootstrapServers }), new Producer({ bootstrapServers })];
  onTestFinished(() => Promise.all([admin.close(), producer.close()]).then(() => broker.stop()));
  const deny = async (resourceType, resourceName, operation) => {
    const acl = { resourceType, resourceName, patternType: 'literal', principal: 'User:ANONYMOUS', host: '*' };
    await admin.createAcls([
      { ...acl, permission: 'allow', operation: 'all' },
      { ...acl, permission: 'deny', operation },
    ]);
    await expect.poll(() => admin.describeAcls({ resourceName })).toHaveLength(2);
  };
  const positionOf = async (group) => (await admin.listConsumerGroupOffsets(group))[0]?.offset;
  return { bootstrapServers, admin, producer, deny, positionOf };
}

async function mirror(a, b, ...more: string[]) {
  const lines: string[] = [];
  const text = `
clusters = a, b
a.bootstrap.servers = ${a.bootstrapServers}
b.bootstrap.servers = ${b.bootstrapServers}
a->b.enabled = true
emit.heartbeats.enabled = false
sync.topic.acls.enabled = false
sync.group.offsets.enabled = true
sync.group.offsets.interval.seconds = 1
offset.storage.partitions = 1
task.shutdown.graceful.timeout.ms = 120000
${more.join('\n')}`;
  const running = await startMirrorMaker({ text, platform: nodePlatform({ log: { write: (line) => void lines.push(line) } }) });
  onTestFinished(() => running.stop());
  return { stop: () => running.stop(), log: () => lines.join('\n') };
}

test('translates the offsets of records that are acknowledged while the task stops', async () => {
  const [a, b] = [await cluster(), await cluster()];
  await a.producer.sendBatch(
    'orders',
    Array.from({ length: 250 }, () => ({ value: 'x' })),
  );
  await a.admin.alterConsumerGroupOffsets('reader', [{ topic: 'orders', partition: 0, offset: 250 }]);
  const send = vi.spyOn(Producer.prototype, 'send');
  onTestFinished(() => send.mockRestore());
  // The records stay in the producer until the stop flushes it.
  const first = await mirror(a, b, 'b.producer.linger.ms = 3600000');
  await expect.poll(() => send.mock.calls.filter(([{ topic }]) => topic === 'a.orders').length).toBe(250);
  await first.stop();
  expect(first.log()).not.toContain('cannot write the offsets');
  await mirror(a, b);
  await expect.poll(() => b.positionOf('reader')).toBe(250);
});

test('warns of each topic that gets fewer replicas than configured', async () => {
  const [a, b] = [await cluster(), await cluster()];
  await a.producer.send({ topic: 'orders', value: 'x' });
  await a.admin.alterConsumerGroupOffsets('reader', [{ topic: 'orders', partition: 0, offset: 1 }]);
  const factors = ['', 'checkpoints.topic.', 'offset-syncs.topic.'].map((prefix) => `${prefix}replication.factor = 3`);
  const { log } = await mirror(a, b, ...factors);
  await expect.poll(() => b.positionOf('reader')).toBe(1);
  for (const topic of ['a.orders', 'a.checkpoints.internal', 'mm2-offset-syncs.b.internal'])
    expect(log()).toMatch(new RegExp(`fewer replicas than configured.*topic=${topic} `));
});

test('translates offsets although the producer resolves later records first', async () => {
  const [a, b] = [await cluster(), await cluster()];
  await a.producer.sendBatch(
    'orders',
    Array.from({ length: 250 }, () => ({ value: 'x' })),
  );
  await a.admin.alterConsumerGroupOffsets('reader', [{ topic: 'orders', partition: 0, offset: 250 }]);
  const send = Reflect.get(Producer.prototype, 'send');
  let [count, release] = [0, () => {}];
  const released = new Promise<void>((resolve) => (release = resolve));
  const spy = vi.spyOn(Producer.prototype, 'send').mockImplementation(function (record) {
    const sent = send.call(this, record);
    if (record.topic !== 'a.orders') return sent;
    if (++count === 250) void sent.then(release);
    return count <= 150 ? released.then(() => sent) : sent;
  });
  onTestFinished(() => spy.mockRestore());
  await mirror(a, b);
  await expect.poll(() => b.positionOf('reader')).toBe(250);
});

test('goes on with the other topics and groups if a cluster refuses some, and catches up later', async () => {
  const [a, b] = [await cluster(), await cluster()];
  const [copied, tooLong] = [['orders', 'pay-internal', 'bill.internal', 'grown'], 'x'.repeat(249)];
  await a.admin.createTopics([{ topic: 'grown', partitions: 2 }]);
  await b.admin.createTopics([{ topic: 'a.grown', partitions: 1 }]);
  await a.producer.send({ topic: 'grown', partition: 1, value: 'has no place' });
  for (const topic of [tooLong, 'hidden', 'unreadable', ...copied]) await a.producer.send({ topic, partition: 0, value: 'one' });
  for (const group of ['g1', 'g2', 'g3', 'g4'])
    await a.admin.alterConsumerGroupOffsets(group, [{ topic: 'orders', partition: 0, offset: 1 }]);
  await a.deny('topic', 'unreadable', 'read');
  await a.deny('group', 'g1', 'describe');
  await b.deny('topic', 'a.hidden', 'all');
  await b.deny('topic', 'a.grown', 'alter');
  await b.deny('group', 'g3', 'read');
  const { log } = await mirror(a, b);
  for (const topic of copied) expect(await valuesUntil(b, `a.${topic}`, 'one')).toEqual(['one']);
  for (const group of ['g2', 'g4']) await expect.poll(() => b.positionOf(group)).toBe(1);
  for (const name of [tooLong, 'hidden', 'unreadable', 'grown', 'g1', 'g3']) await expect.poll(log).toMatch(new RegExp(`WARN.*${name}`));
  expect(log()).not.toContain('is unknown');
  await b.admin.deleteAcls([{ resourceName: 'a.hidden' }]);
  await expect.poll(async () => (await b.admin.describeTopics(['a.hidden']))[0].error).toBeNull();
  expect(await valuesUntil(b, 'a.hidden', 'one')).toEqual(['one']);
});

test('keeps names with empty aliases, and ends a flow that the file no longer enables', async () => {
  const [a, b] = [await cluster(), await cluster()];
  await a.producer.send({ topic: 'orders', value: 'one' });
  const first = await mirror(a, b, 'replication.policy.separator=', 'source.cluster.alias=', 'target.cluster.alias=');
  expect(await valuesUntil(b, 'orders', 'one')).toEqual(['one']);
  await first.stop();
  await mirror(a, b, 'a->b.enabled=false', 'a->b.emit.heartbeats.enabled=true');
  await using consumer = new Consumer({ bootstrapServers: b.bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic: 'mm2-configs.a.internal', partition: 0 }]);
  const stored = async () => Array.from(await consumer.poll({ timeoutMs: 100 }), ({ keyText, valueText }) => `${keyText} ${valueText}`);
  await expect.poll(stored).toContain('commit-MirrorSourceConnector {"tasks":0}');
});

test.each([
  ['topics.blacklist=secrets', 'topics.exclude'],
  ['topic.filter.class=example.Filter', 'topic.filter.class is not supported'],
  ['groups=(', 'groups'],
  ['replication.policy.class=example.Policy', 'expected DefaultReplicationPolicy'],
])('refuses %s', async (line, advice) => {
  const a = await cluster();
  await expect(mirror(a, a, line)).rejects.toThrow(advice);
});
