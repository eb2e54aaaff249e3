/** What a backup does for queues and schemas, besides their records. backup-queues.long.test.ts has seeded histories. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { Admin, Kafka } from '@millrace/client';
import { startRegistry } from '@millrace/schema-registry';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

const root = mkdtempSync(join(tmpdir(), 'millrace-backup-'));
const LOCK = 'share.record.lock.duration.ms';
let old, fresh;

async function startCluster(more: object) {
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    'group.initial.rebalance.delay.ms': 0,
    ...more,
  };
  const broker = await startBroker({ logLevel: 'silent', properties });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent', retryBackoffMs: 5 });
  return { broker, kafka, admin: kafka.admin(), producer: kafka.producer() };
}

beforeAll(async () => {
  [old, fresh] = await Promise.all([startCluster({ 'group.share.max.record.lock.duration.ms': 120_000 }), startCluster({})]);
});
afterAll(async () => {
  for (const { admin, producer, broker } of [old, fresh]) await Promise.all([admin.close(), producer.close()]).then(() => broker.stop());
  rmSync(root, { recursive: true });
});

/** Returns the exit code and all output. Backups are made of the old cluster, and restored to the fresh one. */
async function run(tool: 'backup' | 'restore', directory: string, ...flags: string[]): Promise<string> {
  const io = fakeIo();
  const { bootstrapServers } = (tool === 'backup' ? old : fresh).broker;
  const code = await runTool([tool, '--bootstrap-server', bootstrapServers, '--directory', join(root, directory), ...flags], io);
  return `${code} ${io.complaints.join('\n')}\n${io.printed()}`;
}

/** A topic with five jobs, of which the group with the same name has finished two. */
async function createQueue(name: string, settings: Record<string, string> = {}): Promise<void> {
  await old.producer.sendBatch(
    name,
    ['a', 'b', 'c', 'd', 'e'].map((value) => ({ value })),
  );
  await old.admin.alterShareGroupOffsets(name, [{ topic: name, partition: 0, offset: 2 }]);
  await setOn(old, name, settings);
}

async function setOn(cluster, group: string, settings: Record<string, string>): Promise<void> {
  const changes = Object.entries(settings).map(([name, value]) => ({ name, value }));
  await cluster.admin.alterConfigs([{ type: 'group', name: group, changes }]);
  await expect.poll(() => settingsOf(cluster, group)).toMatchObject(settings);
}

async function settingsOf({ admin }, group: string) {
  const [{ configs }] = await admin.describeConfigs([{ type: 'group', name: group }]);
  return Object.fromEntries(configs.filter(({ source }) => source === 'DYNAMIC_GROUP_CONFIG').map(({ name, value }) => [name, value]));
}

const startsOf = async (group: string) => (await fresh.admin.listShareGroupOffsets(group)).map(({ startOffset }) => startOffset);

/** Lets everybody do only this with the group. */
async function allow({ admin }, group: string, operation: string): Promise<void> {
  const acl = { resourceType: 'group', resourceName: group, patternType: 'literal', principal: 'User:*', host: '*', permission: 'allow' };
  await admin.createAcls([{ ...acl, operation }]);
  await expect.poll(() => admin.describeAcls({ resourceName: group, operation })).toHaveLength(1);
}

test('restores the position and the settings of a share group, and keeps newer ones', async () => {
  await createQueue('mails', { [LOCK]: '45000', 'errors.deadletterqueue.topic.name': '' });
  expect(await run('backup', 'mails', '--include', 'mails')).toMatch(/^0 \n.*groups: 1.*\nShare group mails: a restore repeats none/);
  expect(await run('restore', 'mails', '--groups', '')).toContain('groups: 0');
  expect(await run('restore', 'mails')).toMatch(/^0 [^]*groups: 1[^]*Share group mails: a restore repeats none/);
  expect(await startsOf('mails')).toEqual([2]);
  await expect.poll(() => settingsOf(fresh, 'mails')).toEqual(await settingsOf(old, 'mails'));

  await fresh.admin.alterShareGroupOffsets('mails', [{ topic: 'mails', partition: 0, offset: 4 }]);
  await setOn(fresh, 'mails', { [LOCK]: '50000' });
  expect(await run('restore', 'mails')).toMatch(/^0 /);
  expect([await startsOf('mails'), (await settingsOf(fresh, 'mails'))[LOCK]]).toEqual([[4], '50000']);
});

test.each([
  ['stale', { startOffset: 1, lag: 0 }, 5, 'none'],
  ['holes', { startOffset: 1, lag: 1 }, 1, 'at most 3'],
  ['uncounted', { startOffset: 1, lag: null }, 1, 'at most 4'],
  ['unread', { startOffset: null, lag: null }, 0, 'none'],
])('saves the queue %s, for which a broker reports %j', async (name, reported, start, repeats) => {
  await createQueue(name);
  const listed = vi.spyOn(Admin.prototype, 'listShareGroupOffsets').mockResolvedValue([{ topic: name, partition: 0, ...reported }]);
  onTestFinished(() => listed.mockRestore());
  await run('backup', name, '--include', name, '--groups', name);
  listed.mockRestore();
  expect(await run('restore', name)).toContain(`a restore repeats ${repeats} of the jobs`);
  expect(await startsOf(name)).toEqual([start]);
});

test('does not take a job for finished that arrives after a lag of 0', async () => {
  await createQueue('late');
  const listed = vi.spyOn(Admin.prototype, 'listShareGroupOffsets').mockImplementationOnce(async () => {
    await old.producer.send({ topic: 'late', value: 'f' });
    return [{ topic: 'late', partition: 0, startOffset: 1, leaderEpoch: 0, lag: 0 }];
  });
  onTestFinished(() => listed.mockRestore());
  expect(await run('backup', 'late', '--include', 'late', '--groups', 'late')).toContain('records: 6');
  await run('restore', 'late');
  expect(await startsOf('late')).toEqual([5]);
});

test('keeps the position in a topic that a later run leaves out', async () => {
  await Promise.all([createQueue('first'), createQueue('second')]);
  for (const topic of ['first', 'second']) await run('backup', 'runs', '--include', topic);
  await run('restore', 'runs');
  expect([await startsOf('first'), await startsOf('second')]).toEqual([[2], [2]]);
});

test('names the permission that the settings of a group need', async () => {
  await createQueue('guarded', { [LOCK]: '45000' });
  await Promise.all([allow(old, 'guarded', 'describe'), allow(fresh, 'guarded', 'read')]);
  const lack = 'The backup lacks the settings of share group guarded. To save them, allow its user DescribeConfigs';
  expect(await run('backup', 'guarded', '--include', 'guarded')).toContain(`0 ${lack}`);
  expect(await run('restore', 'guarded')).toContain(`0 ${lack}`);
  expect(await startsOf('guarded')).toEqual([2]);

  await allow(old, 'guarded', 'describe-configs');
  expect(await run('backup', 'guarded', '--include', 'guarded')).not.toContain(lack);
  expect(await run('restore', 'guarded')).toMatch(/^1 .*not the settings of share group guarded.*Allow this user AlterConfigs/);
  await allow(fresh, 'guarded', 'alter-configs');
  expect(await run('restore', 'guarded')).toMatch(/^0 /);
  await expect.poll(() => settingsOf(fresh, 'guarded')).toEqual({ [LOCK]: '45000' });
});

test('goes on after the user has replaced a setting that the cluster refuses', async () => {
  await createQueue('slow', { [LOCK]: '100000' });
  await run('backup', 'slow', '--include', 'slow');
  expect(await run('restore', 'slow')).toMatch(/^1 .*duration.ms=100000.*millrace configs --alter --group slow/);
  await setOn(fresh, 'slow', { [LOCK]: '60000' });
  expect(await run('restore', 'slow')).toMatch(/^0 /);
});

test('moves no share group that has workers', async () => {
  await createQueue('running');
  await run('backup', 'running', '--include', 'running');
  await fresh.admin.createTopics([{ topic: 'elsewhere', partitions: 1 }]);
  const worker = fresh.kafka.shareConsumer({ groupId: 'running' });
  onTestFinished(() => worker.close());
  worker.subscribe('elsewhere');
  await expect
    .poll(() => worker.poll({ timeoutMs: 20 }).then(() => fresh.admin.describeShareGroups(['running'])))
    .toMatchObject([{ members: [{}] }]);
  expect(await run('restore', 'running')).toMatch(/^1 These groups have members.*: running\. Stop the members.*--groups/);
  expect(await fresh.broker.readRecords({ topic: 'running' })).toEqual([]);
  expect(await run('restore', 'running', '--groups', '')).toMatch(/^0 /);
  const refusal = await run('restore', 'running');
  expect(refusal).toMatch(/^1 .*positions of group running.*Stop its members or leave it out with --groups/);
  expect(refusal).toContain('The restore is incomplete: groups can lack their positions');
  await worker.close();
  expect(await run('restore', 'running')).toMatch(/^0 /);
});

test('refuses a retention that would delete waiting jobs', async () => {
  const jobs = [Date.now() - 7_200_000, Date.now()].map((timestamp) => ({ value: 'job', timestamp }));
  await old.admin.createTopics([{ topic: 'aged', partitions: 1, configs: { 'retention.ms': '3600000' } }]);
  await old.producer.sendBatch('aged', jobs);
  await old.admin.alterShareGroupOffsets('aged', [{ topic: 'aged', partition: 0, offset: 0 }]);
  await run('backup', 'aged', '--include', 'aged');
  expect(await run('restore', 'aged')).toMatch(/^1 .*records that group aged has not read/);
});

test('says that --include leaves out dead letters, and brings the progress of replays with them', async () => {
  await createQueue('refunds');
  const failure = (offset: number) => Object.entries({ topic: 'refunds', partition: 0, offset, group: 'refunds' });
  const fail = (offset: number) =>
    old.producer.send({
      topic: 'dlq.refunds',
      value: null,
      headers: failure(offset).map(([name, value]) => [`__dlq.errors.${name}`, String(value)]),
    });
  await fail(1);
  await old.kafka.replayDeadLetters('dlq.refunds');
  await fail(3);
  await fail(0);
  await old.admin.deleteRecords([{ topic: 'refunds', partition: 0, beforeOffset: 2 }]);
  await old.producer.send({ topic: 'refunds.replayed', value: 'of a user' });
  expect(await run('backup', 'refunds', '--include', 'refunds')).toMatch(
    /^0 .*lacks the dead letters.*add dlq.refunds to --include[^]*Topics: 1/,
  );
  expect(await run('backup', 'refunds', '--include', 'refunds|dlq.refunds')).toMatch(/^0 \n.*Topics: 3/);
  expect(await run('restore', 'refunds', '--include', 'refunds|dlq.refunds')).toContain('offsets of their originals: dlq.refunds');

  const offsets = [];
  for await (const { origin } of fresh.kafka.listDeadLetters({ groupId: 'refunds' })) offsets.push(origin.offset);
  expect(offsets).toEqual([1, -1]);
  await expect(fresh.kafka.replayDeadLetters({ groupId: 'refunds' })).rejects.toThrow(
    /0:2 .* has been deleted.* 1 dead letters were replayed/,
  );
  expect((await fresh.broker.readRecords({ topic: 'refunds' })).map(({ valueText }) => valueText)).toEqual(['c', 'd', 'e', 'b', 'd']);
});

test('says that --include leaves out schemas, and restores them under a running registry', async () => {
  const start = async ({ broker }) => {
    const properties = { 'kafkastore.bootstrap.servers': broker.bootstrapServers, 'kafkastore.timeout.ms': '30000' };
    const registry = await startRegistry({
      properties: { ...properties, listeners: 'http://127.0.0.1:0', 'millrace.log.level': 'silent' },
    });
    onTestFinished(() => registry.stop());
    return registry;
  };
  const get = async ({ url }, path: string) => (await fetch(url + path)).json();
  const register = async ({ url }, subject: string, type: string) => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema: `"${type}"` }) };
    return (await fetch(`${url}/subjects/${subject}/versions`, request)).json();
  };
  const [source, target] = await Promise.all([start(old), start(fresh)]);
  expect(await register(source, 'typed-value', 'string')).toMatchObject({ id: 1 });
  await old.producer.send({ topic: 'typed', value: Uint8Array.of(0, 0, 0, 0, 1, 0) });
  await old.producer.send({ topic: 'untyped', value: '{"plain":true}' });
  expect(await run('backup', 'untyped', '--include', 'untyped')).not.toContain('schemas');
  const lack = '0 The backup lacks the schemas for the records of typed. To save them, add _schemas to --include.';
  expect(await run('backup', 'typed', '--include', 'typed')).toContain(lack);
  expect(await run('restore', 'typed')).toContain(lack);
  expect(await run('backup', 'typed', '--include', 'typed|_schemas')).toMatch(/^0 \n/);

  await expect.poll(() => fresh.broker.readRecords({ topic: '_schemas' })).toHaveLength(1);
  for (let runs = 0; runs < 2; runs++) expect(await run('restore', 'typed')).toMatch(/^0 /);
  await expect.poll(() => get(target, '/schemas/ids/1')).toMatchObject({ schema: '"string"' });
  expect(await register(target, 'next-value', 'int')).toMatchObject({ id: 2 });
  await target.stop();
  expect(await run('restore', 'typed')).toMatch(/^0 /);
  expect(await get(await start(fresh), '/subjects')).toEqual(['next-value', 'typed-value']);
});
