import { appendFileSync, chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { cp, mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { scheduleTopicOf } from '@millrace/producer/internal';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo, type FakeIo } from './fake-io.js';
import { anyRecords } from './random-records.js';
import { startPatientCluster } from './test-cluster.js';

const root = mkdtempSync(join(tmpdir(), 'millrace-backup-'));
let broker: RunningBroker;
let admin: Admin;
let producer: Producer;

beforeAll(async () => {
  broker = await startBroker();
  admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  producer = new Producer({ bootstrapServers: broker.bootstrapServers });
});
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await broker.stop();
  rmSync(root, { recursive: true });
});

/** Returns the exit code and all output. Each topic has its own backup, and is restored as `copy.<topic>`. */
async function run(tool: 'backup' | 'restore', topic: string, more: string[] = [], io = fakeIo()): Promise<string> {
  const flags = ['--bootstrap-server', broker.bootstrapServers, '--directory', join(root, topic), '--include', topic];
  const code = await runTool([tool, ...flags, ...(tool === 'restore' ? ['--prefix', 'copy.'] : []), ...more], io);
  return `${code} ${io.complaints.join('\n')}${io.printed()}`;
}

/** A terminal that shows progress at every step, and whose user presses Ctrl-C at the first one. */
function impatient(): FakeIo {
  let nowMs = 0;
  const io = fakeIo({ nowMs: () => (nowMs += 60_000) });
  return { ...io, err: (line) => (io.err(line), io.interrupt()) };
}

async function read(topic: string, partition = 0) {
  await using consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition }]);
  const [end] = await consumer.endOffsets([{ topic, partition }]);
  const text = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString('latin1');
  const found = [];
  while ((await consumer.position({ topic, partition })) < end!.offset)
    for (const { offset, timestamp, key, value, headers } of await consumer.poll())
      found.push({ offset, timestamp, key: text(key), value: text(value), headers: headers.map((one) => [one.key, text(one.value)]) });
  return found;
}

const send = (topic: string, ...values: string[]) =>
  producer.sendBatch(
    topic,
    values.map((value) => ({ value })),
  );
const fileOf = (topic: string): string => join(root, topic, `${topic}-0`, '00000000000000000000.log');
const positionOf = async (group: string, topic: string) => (await admin.listConsumerGroupOffsets(group)).find((one) => one.topic === topic);

test('restores records, offsets, settings and positions', async () => {
  const configs = { 'message.timestamp.type': 'LogAppendTime', 'retention.ms': '123456789' };
  await admin.createTopics([{ topic: 'orders', partitions: 3, replicationFactor: 1, configs }]);
  await producer.sendBatch('orders', [
    {
      partition: 1,
      key: Uint8Array.of(0, 255),
      value: null,
      headers: [
        ['a', null],
        ['a', ''],
      ],
    },
    { partition: 1, value: '' },
    { partition: 0, key: '', value: 'x' },
  ]);
  await admin.alterConsumerGroupOffsets('billing', [{ topic: 'orders', partition: 1, offset: 1, metadata: 'note' }]);
  expect(await run('backup', 'orders')).toMatch(/^0 .*is intact. Topics: 1, records: 3, groups: 1/);
  expect(await run('restore', 'orders')).toBe(
    '0 Restored and compared. Topics: 1, records: 3, groups: 1.\nAll records have their former offsets.\n',
  );
  for (const partition of [0, 1, 2]) expect(await read('copy.orders', partition)).toEqual(await read('orders', partition));
  expect(await positionOf('billing', 'copy.orders')).toMatchObject({ partition: 1, offset: 1, metadata: 'note' });
  const [copy] = await admin.describeConfigs([{ type: 'topic', name: 'copy.orders' }]);
  expect(Object.fromEntries(copy!.configs.map(({ name, value }) => [name, value]))).toMatchObject(configs);

  await admin.alterConsumerGroupOffsets('billing', [{ topic: 'copy.orders', partition: 1, offset: 2 }]);
  expect(await run('restore', 'orders')).toMatch(/^0 /);
  expect(await positionOf('billing', 'copy.orders')).toMatchObject({ offset: 2 });
});

test('saves the results and the position of a transaction that commits while the backup begins', async () => {
  await admin.createTopics([{ topic: 'busy', partitions: 2 }]);
  await producer.sendBatch('busy', [{ partition: 0, value: 'input' }]);
  await admin.alterConsumerGroupOffsets('copier', [{ topic: 'busy', partition: 0, offset: 0 }]);
  await using writer = new Producer({ bootstrapServers: broker.bootstrapServers, transactionalId: 'copier' });
  await using consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, groupId: 'copier' });
  const transaction = await writer.beginTransaction();
  await transaction.send({ topic: 'busy', partition: 1, value: 'output' });
  const listed = vi.spyOn(Admin.prototype, 'listOffsets').mockImplementationOnce(async (...query) => {
    await transaction.sendOffsets(consumer, [{ topic: 'busy', partition: 0, offset: 1 }]);
    await transaction.commit();
    return admin.listOffsets(...query);
  });
  const output = await run('backup', 'busy', ['--groups', 'copier', '--max-wait-ms', '300000']);
  listed.mockRestore();
  expect(output).toMatch(/^0 The backup .* records: 2,/);
  await run('restore', 'busy');
  expect(await positionOf('copier', 'copy.busy')).toMatchObject({ offset: 1 });
});

/** Runs `between` after the first request for offsets of a backup has its response. */
function afterFirstOffsets(between: () => Promise<unknown>): void {
  const listed = vi.spyOn(Admin.prototype, 'listOffsets').mockImplementationOnce(async (...query) => {
    const offsets = await admin.listOffsets(...query);
    await between();
    return offsets;
  });
  onTestFinished(() => listed.mockRestore());
}

test.each([
  ['an old', 2],
  ['a new', 1],
])('saves all of a transaction that writes to %s partition and commits between two requests', async (_, partitions) => {
  const topic = `torn-${partitions}`;
  await admin.createTopics([{ topic, partitions }]);
  await using writer = new Producer({ bootstrapServers: broker.bootstrapServers, transactionalId: topic });
  const transaction = await writer.beginTransaction();
  await transaction.send({ topic, partition: 0, value: 'debit' });
  afterFirstOffsets(async () => {
    if (partitions === 1) await admin.createPartitions([{ topic, totalCount: 2 }]);
    await transaction.send({ topic, partition: 1, value: 'credit' });
    await transaction.commit();
  });
  expect(await run('backup', topic, ['--max-wait-ms', '300000'])).toMatch(/^0 The backup .* records: 2,/);
});

test('has no doubt about records outside transactions that arrive while it begins', async () => {
  await send('plain', 'a');
  afterFirstOffsets(() => send('plain', 'b'));
  expect(await run('backup', 'plain', ['--max-wait-ms', '0', '--require-consistent'])).toMatch(/^0 The backup .* records: 1,/);
});

test('says so if the cluster deletes records before they are read', async () => {
  await send('expiring', 'a', 'b', 'c');
  const polled = vi.spyOn(Consumer.prototype, 'poll').mockImplementationOnce(async function (this: Consumer, options) {
    await admin.deleteRecords([{ topic: 'expiring', partition: 0, beforeOffset: 2 }]);
    return this.poll(options);
  });
  onTestFinished(() => polled.mockRestore());
  expect(await run('backup', 'expiring')).toMatch(/^1 Topic expiring has gaps: the cluster deleted 2 of its offsets.* records: 1,/s);
  expect(await run('backup', 'expiring', ['--fail-if-incomplete'])).toMatch(/^1 .*may be incomplete.*has gaps/s);
});

test('the run that finds a gap saves the rest and fails, and so does every check', async () => {
  await send('overtaken', 'a');
  await run('backup', 'overtaken');
  await send('overtaken', 'b', 'c');
  await admin.deleteRecords([{ topic: 'overtaken', partition: 0, beforeOffset: 2 }]);
  expect(await run('backup', 'overtaken')).toMatch(/^1 Offsets 1 to 1 of overtaken-0 were .* has gaps. Topics: 1, records: 2,/s);
  expect(await run('backup', 'overtaken')).toMatch(/^0 .* has gaps. Topics/s);
  expect(await run('backup', 'overtaken', ['--check'])).toMatch(/^1 .*deleted records or tombstones of overtaken/s);
  expect(await run('restore', 'overtaken')).toMatch(/^0 .*records: 2,/s);
  await send('overtaken', 'd');
  await admin.deleteRecords([{ topic: 'overtaken', partition: 0, beforeOffset: 4 }]);
  expect(await run('backup', 'overtaken')).toMatch(/^1 Offsets 3 to 3 /);
  expect(await run('backup', 'overtaken', ['--fail-if-incomplete'])).toMatch(/^1 .*may be incomplete/s);
});

/** Does what Streams does after it has processed the records before this offset. */
async function purge(group: string, topic: string, offset: number): Promise<void> {
  await admin.alterConsumerGroupOffsets(group, [{ topic, partition: 0, offset }]);
  await admin.deleteRecords([{ topic, partition: 0, beforeOffset: offset }]);
}

test.each([
  ['counts', 'counts-by-city-repartition'],
  ['joins', 'joins-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic'],
  [scheduleTopicOf('reminders'), scheduleTopicOf('reminders')],
])('has no gap where the application %s has deleted the records that it had processed', async (group, topic) => {
  await admin.createTopics([{ topic, partitions: 1 }]);
  await send(topic, 'a');
  await run('backup', topic);
  await send(topic, 'b', 'c', 'd');
  await purge(group, topic, 3);
  expect(await run('backup', topic, ['--require-consistent'])).toMatch(/^0 The backup .* is intact. Topics: 1, records: 2,/);
  expect(await run('backup', topic, ['--check'])).toMatch(/^0 The backup/);
  await run('restore', topic);
  expect((await read(`copy.${topic}`))[(await positionOf(group, `copy.${topic}`))!.offset]).toMatchObject({ value: 'd' });
});

test('continues to a later cut if an application deletes records that it had not processed at the first', async () => {
  const topic = 'fast-by-city-repartition';
  await send(topic, 'a', 'b', 'c');
  await purge('fast', topic, 1);
  const polled = vi.spyOn(Consumer.prototype, 'poll').mockImplementationOnce(async function (this: Consumer, options) {
    await send(topic, 'd');
    await purge('fast', topic, 3);
    return this.poll(options);
  });
  onTestFinished(() => polled.mockRestore());
  expect(await run('backup', topic)).toMatch(/^0 The backup .* is intact. Topics: 1, records: 1,/);
  expect(JSON.parse(readFileSync(join(root, topic, 'backup.json'), 'utf8'))).toMatchObject({ positions: [{ group: 'fast', offset: 3 }] });
});

test('a repartition topic has a gap until the backup has the position of its own application', async () => {
  const topic = 'owner-by-city-repartition';
  await send(topic, 'a');
  await run('backup', topic);
  await send(topic, 'b', 'c');
  await purge('stranger', topic, 2);
  expect(await run('backup', topic)).toMatch(/^1 Offsets 1 to 1 /);
  await purge('owner', topic, 2);
  expect(await run('backup', topic, ['--require-consistent'])).toMatch(/^0 The backup .* is intact/);
});

test('says so if topics are from different runs, and keeps the last backup with --require-consistent', async () => {
  await Promise.all([send('left', 'a'), send('right', 'a')]);
  const save = async (include: string, ...more: string[]): Promise<string> => {
    const io = fakeIo();
    const flags = ['--bootstrap-server', broker.bootstrapServers, '--directory', join(root, 'sides'), '--include', include];
    return `${await runTool(['backup', ...flags, ...more], io)} ${io.complaints.join()}${io.printed()}`;
  };
  const first = await save('left|right');
  expect(await save('left', '--check', '--fail-if-incomplete')).toBe(first);
  await send('left', 'b');
  expect(await save('left', '--require-consistent')).toMatch(/^1 --require-consistent: Topic right is from an earlier run/);
  expect(await save('left', '--check', '--require-consistent')).toBe(first);
  expect(await save('left')).toMatch(/^0 Topic right is from an earlier run.* records: 3,.*\nIt may not be a consistent cut/);
  expect(await save('left', '--check', '--require-consistent')).toMatch(/^1 .*may not be a consistent cut/);
});

test('restores any record with the same bytes', async () => {
  const records = fc.sample(anyRecords, { seed: 3, numRuns: 300 });
  await producer.sendBatch('random', records);
  await run('backup', 'random');
  expect(await run('restore', 'random')).toMatch(/^0 .*records: 300/);
  expect(await read('copy.random')).toEqual(await read('random'));
});

test('uses a directory that the Finder of macOS has shown, but none with other files', async () => {
  await send('shown', 'a');
  await mkdir(join(root, 'shown'));
  for (const name of ['.DS_Store', 'notes.txt']) writeFileSync(join(root, 'shown', name), '');
  expect(await run('backup', 'shown')).toMatch(/^1 .*contains notes.txt, but no backup/);
  rmSync(join(root, 'shown', 'notes.txt'));
  expect(await run('backup', 'shown')).toMatch(/^0 The backup .* records: 1,/);
});

function openToOthers(directory: string): string[] {
  const paths = ['', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })];
  return paths.filter((path) => (statSync(join(directory, path)).mode & 0o077) !== 0);
}

test.skipIf(process.platform === 'win32')('lets only the owner read a backup (needs file modes)', async () => {
  await send('private', 'password');
  await run('backup', 'private');
  expect(openToOthers(join(root, 'private'))).toEqual([]);
});

test('restores and continues a backup of the first format, which has no doubts', async () => {
  const directory = join(root, 'released');
  await cp(join(import.meta.dirname, 'released-backup'), directory, { recursive: true });
  chmodSync(directory, 0o755);
  expect(await run('restore', 'released')).toMatch(
    /^0 This backup does not record whether.*\n.*lacks .* share groups.*records: 2, groups: 1/,
  );
  expect(await positionOf('readers', 'copy.released')).toMatchObject({ offset: 1 });

  // The topic of this broker takes the place of the one that was saved.
  await send('released', 'a', 'b', 'c');
  const [described] = await admin.describeTopics(['released']);
  const manifest = join(directory, 'backup.json');
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace(/(?<="topicId": ")[^"]+/, described!.topicId));
  expect(await run('backup', 'released')).toMatch(/^0 The backup .* records: 3,/);
  if (process.platform !== 'win32') expect(openToOthers(directory)).toEqual([]);
  await run('restore', 'released');
  expect((await read('copy.released')).map(({ value }) => value)).toEqual(['a', 'b', 'c']);
});

test('names the groups and topics that did not come to rest in time', async () => {
  await send('restless', 'a', 'b');
  const commit = (offset: number) => admin.alterConsumerGroupOffsets('running', [{ topic: 'restless', partition: 0, offset }]);
  await commit(1);
  const earlier = await admin.listConsumerGroupOffsets('running');
  await commit(2);
  await using writer = new Producer({ bootstrapServers: broker.bootstrapServers, transactionalId: 'restless' });
  await using transaction = await writer.beginTransaction();
  await transaction.send({ topic: 'restless', value: 'open' });
  const listed = vi.spyOn(Admin.prototype, 'listConsumerGroupOffsets').mockResolvedValueOnce(earlier);
  const output = await run('backup', 'restless', ['--groups', 'running', '--max-wait-ms', '0']);
  listed.mockRestore();
  expect(output).toMatch(/^0 Group running went on.*\nTopic restless had open transactions.*records: 2,/s);
  const later = /^0 Group running went on.*\nTopic restless had open transactions.*may not be a consistent cut/s;
  expect(await run('backup', 'restless', ['--check'])).toMatch(later);
  expect(await run('restore', 'restless', ['--groups', ''])).toMatch(later);
});

test('continues an interrupted backup and an interrupted restore, and adds new records', async () => {
  await send('large', ...Array.from({ length: 1_500 }, (_, index) => String(index).padEnd(1_000)));
  expect(await run('backup', 'large', [], impatient())).toMatch(/^1 Saving large-0: \d+ of 1500 offsets \(\d+ %\)\nInterrupted/);
  expect(await run('restore', 'large')).toMatch(/^1 .*is not complete/);
  appendFileSync(fileOf('large'), 'half a batch');
  expect(await run('backup', 'large')).toContain('records: 1500');
  await send('large', 'later');
  expect(await run('backup', 'large', ['--compression', 'gzip'])).toContain('records: 1501');
  expect(statSync(fileOf('large')).size).toBeLessThan(150_000);
  expect(await run('restore', 'large', [], impatient())).toMatch(/^1 Restoring copy.large-0.*\nInterrupted/);
  expect(await run('restore', 'large')).toMatch(/^0 /);
  expect(await read('copy.large')).toEqual(await read('large'));
});

test('restores the last complete run after a later one was interrupted', async () => {
  await send('nightly', 'a');
  await run('backup', 'nightly');
  await send('nightly', ...Array.from({ length: 1_500 }, (_, index) => String(index).padEnd(1_000)));
  expect(await run('backup', 'nightly', [], impatient())).toMatch(/^1 Saving.*Interrupted/s);
  expect(await run('restore', 'nightly')).toMatch(/^0 A later run has not finished.* records: 1,/);
  expect(await run('backup', 'nightly')).toMatch(/^0 The backup .* records: 1501,/);
});

test('leaves out aborted records, and moves positions to the same record', async () => {
  await using writer = new Producer({ bootstrapServers: broker.bootstrapServers, transactionalId: 'writer' });
  for (const value of ['a', 'aborted', 'b']) {
    const transaction = await writer.beginTransaction();
    await transaction.send({ topic: 'gaps', value });
    await (value === 'aborted' ? transaction.abort() : transaction.commit());
  }
  await expect
    .poll(() => admin.listOffsets([{ topic: 'gaps', partition: 0, at: 'latest' }], { readCommitted: true }))
    .toMatchObject([{ offset: 6 }]);
  for (const offset of [0, 2, 4, 6]) await admin.alterConsumerGroupOffsets(`at-${offset}`, [{ topic: 'gaps', partition: 0, offset }]);
  await run('backup', 'gaps');
  expect(await run('restore', 'gaps', ['--keep-offsets'])).toMatch(/^1 --keep-offsets: gaps-0 has gaps/);
  expect(await run('restore', 'gaps', ['--offset-header', 'was'])).toMatch(/^0 .*new offsets.*copy.gaps/s);
  expect(await read('copy.gaps')).toMatchObject([
    { offset: 0, value: 'a', headers: [['was', '0']] },
    { offset: 1, value: 'b', headers: [['was', '4']] },
  ]);
  const positions = await Promise.all([0, 2, 4, 6].map((offset) => positionOf(`at-${offset}`, 'copy.gaps')));
  expect(positions.map((position) => position?.offset)).toEqual([0, 1, 1, 2]);
});

test('keeps the offsets of a partition that does not begin at 0', async () => {
  await send('trimmed', 'a', 'b', 'c', 'd');
  await admin.deleteRecords([{ topic: 'trimmed', partition: 0, beforeOffset: 2 }]);
  await run('backup', 'trimmed');
  expect(await run('restore', 'trimmed', ['--keep-offsets'])).toContain('All records have their former offsets.');
  expect(await read('copy.trimmed')).toMatchObject([
    { offset: 2, value: 'c' },
    { offset: 3, value: 'd' },
  ]);
});

test('never mixes the records of two topics', async () => {
  await Promise.all([send('taken', 'a', 'b'), send('copy.taken', 'other')]);
  await run('backup', 'taken');
  expect(await run('restore', 'taken')).toMatch(/^1 Offset 0 of copy.taken-0 does not have the record of the backup/);
  expect(await read('copy.taken')).toHaveLength(1);
  await admin.deleteRecords([{ topic: 'copy.taken', partition: 0, beforeOffset: 1 }]);
  expect(await run('restore', 'taken')).toMatch(/^1 Offset 0 of copy.taken-0/);
  await admin.deleteTopics(['taken']);
  await admin.createTopics([{ topic: 'taken', partitions: 1, replicationFactor: 1 }]);
  expect(await run('backup', 'taken')).toMatch(/^1 The backup has another topic with the name taken/);
});

test('names a damaged file, and restores nothing from it', async () => {
  await send('damaged', 'a');
  await run('backup', 'damaged');
  // The CRC of the batch does not cover its offset.
  writeFileSync(fileOf('damaged'), readFileSync(fileOf('damaged')).fill(1, 7, 8));
  expect(await run('restore', 'damaged')).toContain(`1 ${fileOf('damaged')} is damaged: its checksum`);
  expect(await run('restore', 'damaged')).toContain('name them with --include');
  expect((await admin.listTopics()).map(({ topic }) => topic)).not.toContain('copy.damaged');
  truncateSync(fileOf('damaged'), 5);
  expect(await run('backup', 'damaged', ['--check'])).toMatch(/^1 .*expected \d+ bytes, found 5/);
  const manifest = join(root, 'damaged', 'backup.json');
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('"records"', '"rows"'));
  expect(await run('restore', 'damaged')).toContain('backup.json: $.topics[0].partitions[0].records: expected the type number');
  rmSync(manifest);
  expect(await run('backup', 'damaged')).toMatch(/^1 .*contains damaged-0, but no backup/);
  expect(await run('restore', 'absent')).toMatch(/^1 .*is not a backup/);
});

test('saves the ACLs, and says what a user without the permission for them misses', async () => {
  const secured = await startBroker({
    logLevel: 'silent',
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  });
  onTestFinished(() => secured.stop());
  const tool = async (name: string, ...flags: string[]): Promise<string> => {
    const io = { ...fakeIo(), readText: (path: string) => readFileSync(path, 'utf8') };
    return `${await runTool([name, '--bootstrap-server', secured.bootstrapServers, ...flags], io)} ${io.complaints.join()}${io.printed()}`;
  };
  const directory = ['--directory', join(root, 'acls')];
  await tool('topics', '--create', '--topic', 'orders');
  await tool('acls', '--add', '--group', 'billing', '--allow-principal', 'User:alice');
  await expect.poll(() => tool('acls', '--list')).toContain('User:alice');
  expect(await tool('backup', ...directory, '--include', 'ord*')).toContain('a regular expression for the whole name');
  expect(await tool('backup', ...directory)).toMatch(/^0 .*The backup/s);
  await tool('acls', '--remove', '--group', 'billing', '--force');
  await expect.poll(() => tool('acls', '--list')).toBe('0 ');
  const [, file] = /millrace acls --add --file (.*?\.json)/.exec(await tool('restore', ...directory)) ?? [];
  await tool('acls', '--add', '--file', file!);
  await expect.poll(() => tool('acls', '--list')).toContain('User:alice');

  await using owner = new Admin({ bootstrapServers: secured.bootstrapServers });
  await owner.alterConsumerGroupOffsets('reports', [{ topic: 'orders', partition: 0, offset: 0 }]);
  await tool('backup', ...directory);
  await tool('acls', '--add', '--group', 'reports', '--operation', 'describe', '--allow-principal', 'User:*');
  await expect.poll(() => tool('acls', '--list')).toContain('name=reports');
  expect(await tool('restore', ...directory, '--prefix', 'copy.')).toMatch(/^1 .*group reports.*Allow this user Read for the group/s);

  // The first ACL on the cluster also takes ClusterAction from the broker, which has no user here.
  await tool('acls', '--add', '--cluster', '--operation', 'describe', '--deny-principal', 'User:*', '--allow-lockout');
  await expect.poll(() => tool('backup', ...directory)).toMatch(/^0 .*This user may not describe the cluster/s);
});

test('restores the metadata of tiered storage only on its own', async () => {
  const topics = ['tiered', '__remote_log_metadata'];
  await admin.createTopics(topics.map((topic) => ({ topic })));
  for (const topic of topics) await send(topic, 'a');
  const directory = ['--directory', join(root, 'tiered')];
  const source = ['--bootstrap-server', broker.bootstrapServers, '--include', topics.join('|')];
  expect(await runTool(['backup', ...source, ...directory], fakeIo())).toBe(0);
  await using other = await startBroker();
  await using otherAdmin = new Admin({ bootstrapServers: other.bootstrapServers });
  const restored = async (...more: string[]): Promise<string[]> => {
    expect(await runTool(['restore', '--bootstrap-server', other.bootstrapServers, ...directory, ...more], fakeIo())).toBe(0);
    return (await otherAdmin.listTopics()).map(({ topic }) => topic).toSorted();
  };
  expect(await restored()).toEqual(['tiered']);
  expect(await restored('--include', '__remote_log_metadata')).toEqual(topics.toSorted());
});

test('restores timestamps that the topic allows and the defaults of the brokers do not', async () => {
  const DAY_MS = 86_400_000;
  const configs = { 'message.timestamp.type': 'CreateTime', 'message.timestamp.after.max.ms': String(2 * DAY_MS) };
  await admin.createTopics([{ topic: 'scheduled', configs }]);
  await producer.sendBatch('scheduled', [{ value: 'a', timestamp: Date.now() + DAY_MS }]);
  expect(await run('backup', 'scheduled')).toMatch(/^0 /);
  expect(await run('restore', 'scheduled')).toMatch(/^0 Restored and compared/);
  const [copy] = await admin.describeConfigs([{ type: 'topic', name: 'copy.scheduled' }]);
  expect(Object.fromEntries(copy!.configs.map(({ name, value }) => [name, value]))).toMatchObject(configs);

  await using other = await startBroker({ properties: { 'log.message.timestamp.type': 'LogAppendTime' } });
  expect(await runTool(['restore', '--bootstrap-server', other.bootstrapServers, '--directory', join(root, 'scheduled')], fakeIo())).toBe(
    0,
  );
});

test('restore gives the topic of a single node the default factor of the target, unless the flag names one', async () => {
  await admin.ensureTopics([{ topic: 'single' }]);
  await producer.send({ topic: 'single', value: 'v' });
  expect(await run('backup', 'single')).toMatch(/^0 /);
  await using cluster = await startPatientCluster(3);
  await using target = new Admin({ bootstrapServers: cluster.bootstrapServers });
  for (const [prefix, more, replicas] of [
    ['a.', [], 3],
    ['b.', ['--replication-factor', '1'], 1],
  ] as const) {
    const flags = ['--bootstrap-server', cluster.bootstrapServers, '--directory', join(root, 'single'), '--prefix', prefix];
    expect(await runTool(['restore', ...flags, ...more], fakeIo())).toBe(0);
    await expect.poll(async () => (await target.describeTopics([`${prefix}single`]))[0].partitions[0]?.replicas.length).toBe(replicas);
  }
});
