/** A restore keeps its records under the defaults of the target, or fails before it creates a topic. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { afterAll, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { retentionOverrides } from '../src/tools/backup/retention.js';
import { ownSettings } from '../src/tools/backup/transfer.js';
import { fakeIo } from './fake-io.js';

const DAY_MS = 86_400_000;
const root = mkdtempSync(join(tmpdir(), 'millrace-restore-'));
// Retention must not delete the old records while a test looks at them.
const properties = { 'log.initial.task.delay.ms': 3_600_000, 'offsets.topic.num.partitions': 1 };
const source = await startBroker({ properties: { ...properties, 'log.retention.ms': -1 } });
const target = await startBroker({ properties });
const from = new Admin({ bootstrapServers: source.bootstrapServers });
const to = new Admin({ bootstrapServers: target.bootstrapServers });
const producer = new Producer({ bootstrapServers: source.bootstrapServers });
afterAll(async () => {
  await Promise.all([from.close(), to.close(), producer.close()]);
  await Promise.all([source.stop(), target.stop()]);
  rmSync(root, { recursive: true });
});

async function run(args: string[], { bootstrapServers } = target): Promise<string> {
  const io = fakeIo();
  return `${await runTool([...args, '--bootstrap-server', bootstrapServers], io)} ${io.complaints.join('\n')}`;
}

interface Original {
  ageDays: number[];
  retentionDays?: number;
  /** Each record then has a value of 1,000 bytes. */
  retentionBytes?: number;
  position?: number;
  /** Whether the backup lacks the effective retention, as those of 0.9 do. */
  isOld?: boolean;
}

/** Returns the command that restores the topic. */
async function saved(topic: string, { ageDays, retentionDays, retentionBytes, position, isOld }: Original): Promise<string[]> {
  const configs: Record<string, string> = {};
  if (retentionDays !== undefined) configs['retention.ms'] = String(retentionDays * DAY_MS);
  if (retentionBytes !== undefined) configs['retention.bytes'] = String(retentionBytes);
  await from.createTopics([{ topic, configs }]);
  const value = 'v'.repeat(retentionBytes === undefined ? 1 : 1000);
  for (const days of ageDays) await producer.send({ topic, value, timestamp: Date.now() - days * DAY_MS });
  if (position !== undefined) await from.alterConsumerGroupOffsets('billing', [{ topic, partition: 0, offset: position }]);
  const flags = ['--directory', join(root, topic), '--include', topic];
  expect(await run(['backup', ...flags], source)).toBe('0 ');
  const path = join(root, topic, 'backup.json');
  if (isOld) writeFileSync(path, readFileSync(path, 'utf8').replace(/,\s*"retention": \{[^}]*\}/, ''));
  return ['restore', ...flags];
}

const overridesOf = async (name: string, admin = to) => ownSettings((await admin.describeConfigs([{ type: 'topic', name }]))[0].configs);

test.each<[string, Original, object]>([
  ['kept-by-brokers', { ageDays: [30] }, { 'retention.ms': '-1' }],
  ['busy', { ageDays: [3, 0], retentionDays: 1, position: 1 }, { 'retention.ms': '86400000' }],
  ['empty', { ageDays: [], retentionDays: 1 }, { 'retention.ms': '86400000' }],
  ['old-and-fresh', { ageDays: [1], isOld: true }, {}],
  ['full', { ageDays: [0, 0, 0, 0], retentionBytes: 1500, position: 2 }, { 'retention.ms': '-1', 'retention.bytes': '1500' }],
  ['roomy', { ageDays: [0, 0, 0], retentionBytes: 4000, isOld: true }, { 'retention.bytes': '4000' }],
])('restores the topic %s without a flag', async (topic, original, overrides) => {
  expect(await run(await saved(topic, original))).toBe('0 ');
  expect(await overridesOf(topic)).toEqual(overrides);
});

test.each<[string, Original, string]>([
  ['expired', { ageDays: [3, 2], retentionDays: 1 }, 'all its records'],
  ['unread', { ageDays: [3, 2, 0], retentionDays: 1, position: 1 }, 'records that group billing has not read'],
  ['old-format', { ageDays: [0, 30, 0], isOld: true }, 'records from '],
])('refuses the topic %s, and restores it with either remedy', async (topic, original, reason) => {
  const restore = await saved(topic, original);
  const refusal = await run(restore);
  expect(refusal).toMatch(new RegExp(`^1 ${topic} has retention.ms=\\d+, which would delete ${reason}`));
  expect((await to.listTopics()).map((one) => one.topic)).not.toContain(topic);
  expect(await run([...restore, .../add (--config) (\S+)\./.exec(refusal)!.slice(1)])).toBe('0 ');
  expect(await overridesOf(topic)).toEqual({ 'retention.ms': '-1' });
  expect(await run([...restore, '--prefix', 'expiring.', '--config', /retention.ms=\d+/.exec(refusal)![0]])).toBe('0 ');
});

test.each<[string, Original, string]>([
  ['no-room', { ageDays: [0], retentionBytes: 0 }, 'all its records'],
  ['outgrown', { ageDays: [0, 0, 0, 0], retentionBytes: 1500, position: 1 }, 'records that group billing has not read'],
  ['old-and-large', { ageDays: [0, 0, 0], retentionBytes: 1500, isOld: true }, 'records from '],
])('refuses the topic %s for its size, and restores it with either remedy', async (topic, original, reason) => {
  const restore = await saved(topic, original);
  const refusal = await run(restore);
  expect(refusal).toMatch(new RegExp(`^1 ${topic} has retention.bytes=\\d+, which could delete ${reason}`));
  expect((await to.listTopics()).map((one) => one.topic)).not.toContain(topic);
  expect(await run([...restore, .../add (--config) (\S+)\./.exec(refusal)!.slice(1)])).toBe('0 ');
  expect(await overridesOf(topic)).toMatchObject({ 'retention.bytes': '-1' });
  expect(await run([...restore, '--prefix', 'expiring.', '--config', /retention.bytes=\d+/.exec(refusal)![0]])).toBe('0 ');
});

test('names both limits of an existing topic that is smaller and keeps records for less time than the original', async () => {
  const restore = await saved('cramped', { ageDays: [30, 0, 0], retentionBytes: -1 });
  await to.createTopics([{ topic: 'cramped', configs: { 'retention.bytes': '1500' } }]);
  const refusal = await run([...restore, '--config', 'retention.bytes=-1']);
  expect(await run(/`millrace (.*)`/.exec(refusal)![1].split(' '))).toMatch(/^0 /);
  await expect.poll(() => overridesOf('cramped')).toEqual({ 'retention.ms': '-1', 'retention.bytes': '-1' });
  expect(await run(restore)).toBe('0 ');
});

test('ignores the unread records of a group that is not restored', async () => {
  const restore = await saved('abandoned', { ageDays: [3, 0], retentionDays: 1, position: 0 });
  expect(await run([...restore, '--groups', ''])).toBe('0 ');
});

test('refuses an existing topic that keeps less than the original, until it is changed or the loss is accepted', async () => {
  const restore = await saved('prepared', { ageDays: [30, 0] });
  await to.createTopics([{ topic: 'prepared' }, { topic: 'expiring.prepared' }]);
  const refusal = await run([...restore, '--config', 'retention.ms=-1']);
  expect(refusal).toMatch(/^1 prepared has retention.ms=604800000/);
  expect(await overridesOf('prepared')).toEqual({});
  expect(await run(/`millrace (.*)`/.exec(refusal)![1].split(' '))).toMatch(/^0 /);
  await expect.poll(() => overridesOf('prepared')).toEqual({ 'retention.ms': '-1' });
  expect(await run(restore)).toBe('0 ');
  expect(await run([...restore, '--prefix', 'expiring.', '--config', 'retention.ms=604800000'])).toBe('0 ');
});

test('names the flag for brokers that replace timestamps, and for a setting that they refuse', async () => {
  const restore = await saved('stamped', { ageDays: [1] });
  await using other = await startBroker({ properties: { 'log.message.timestamp.type': 'LogAppendTime' } });
  const flag = /Add (--config) (\S+),/.exec(await run(restore, other))!.slice(1);
  expect(await run([...restore, ...flag, '--replication-factor', '2'], other)).toMatch(/^1 Cannot create stamped.*--replication-factor/);
  expect(await run([...restore, ...flag], other)).toBe('0 ');
});

test.each([
  ['retention.ms', '-1', '5', true],
  ['retention.ms', '10', '9', true],
  ['retention.ms', '5', '5', false],
  ['retention.ms', '5', '-1', false],
  ['retention.bytes', '-1', '5', true],
  ['retention.bytes', '5', undefined, true],
  ['cleanup.policy', 'compact', 'delete', true],
  ['cleanup.policy', 'delete', 'compact', true],
  ['cleanup.policy', 'compact,delete', 'compact', false],
])('%s=%s needs an override under the default %s: %s', (name, value, byDefault, isNeeded) => {
  expect(retentionOverrides({ [name]: value }, { [name]: byDefault })).toEqual(isNeeded ? { [name]: value } : {});
});
