import { appendFileSync, mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo, type FakeIo } from './fake-io.js';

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

  await tool('acls', '--add', '--cluster', '--operation', 'describe', '--deny-principal', 'User:*');
  await expect.poll(() => tool('backup', ...directory)).toMatch(/^0 .*This user may not describe the cluster/s);
});
