/** Backups and forks of a compacted topic, whose cleaner runs between the cut and the reads. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startNode } from '@millrace/broker';
import { embeddedDefaults, formatIfNew } from '@millrace/broker/internal';
import { loadBrokerConfig } from '@millrace/config';
import { Consumer } from '@millrace/consumer';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

async function compactedTopic() {
  const platform = { ...nodePlatform({ log: { level: 'error' } }), files: memoryFiles() };
  const { config } = loadBrokerConfig({ properties: embeddedDefaults({ directory: '/data', host: '127.0.0.1', port: 0 }) });
  formatIfNew(platform, config);
  const broker = await startNode(platform, config);
  const bootstrapServers = `127.0.0.1:${broker.listeners[0]!.port}`;
  const directory = mkdtempSync(join(tmpdir(), 'millrace-compacted-'));
  const [admin, producer] = [new Admin({ bootstrapServers }), new Producer({ bootstrapServers })];
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await Promise.all([admin.close(), producer.close()]);
    await broker.stop();
    rmSync(directory, { recursive: true });
  });
  const configs = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '0' };
  await admin.createTopics([{ topic: 'users', partitions: 1, configs }]);
  const run = async (...args: string[]): Promise<string> => {
    const io = fakeIo();
    return `${await runTool([...args, '--bootstrap-server', bootstrapServers], io)} ${io.complaints.join('\n')}`;
  };
  return {
    bootstrapServers,
    run,
    backUp: () => run('backup', '--directory', directory, '--include', 'users', '--require-consistent'),
    backUpAnyway: (...flags: string[]) => run('backup', '--directory', directory, '--include', 'users', ...flags),
    restore: () => run('restore', '--directory', directory, '--prefix', 'copy.'),
    writeAndClean: async (table: Record<string, string | null>) => {
      for (const [key, value] of Object.entries(table)) await producer.send({ topic: 'users', key, value });
      const { logs } = broker.node;
      const log = logs.get('users', 0)!;
      log.roll();
      await log.flush();
      await expect.poll(() => logs.cleaner.cleanNow().then(() => log.cleanedOffset)).toBe(log.logEndOffset);
    },
    tableOfCopy: async () => {
      const place = { topic: 'copy.users', partition: 0 };
      await using consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest' });
      consumer.assign([place]);
      const [table, [end]] = [new Map(), await consumer.endOffsets([place])];
      while ((await consumer.position(place)) < end!.offset)
        for (const { keyText, valueText } of await consumer.poll()) table.set(keyText, valueText);
      return Object.fromEntries(table);
    },
  };
}

function beforePolls(count: number, run: () => Promise<unknown>): void {
  const poll = Reflect.get(Consumer.prototype, 'poll');
  vi.spyOn(Consumer.prototype, 'poll').mockImplementation(async function (this: Consumer, options) {
    if (count-- > 0) await run();
    return poll.call(this, options);
  });
}

test.each(['backup', 'fork'])('a %s continues to a later cut if the cleaner overtakes it', async (tool) => {
  const { run, backUp, restore, writeAndClean, tableOfCopy } = await compactedTopic();
  await writeAndClean({ a: 'old', b: 'old', c: 'old' });
  beforePolls(1, () => writeAndClean({ a: 'new', c: 'new' }));
  if (tool === 'backup') expect([await backUp(), await restore()]).toEqual(['0 ', '0 ']);
  else expect(await run('topics', '--fork', '--topic', 'users', '--to', 'copy.users')).toMatch(/^0 .*longer than delete.retention.ms=0/);
  expect(await tableOfCopy()).toEqual({ a: 'new', b: 'old', c: 'new' });
});

test('a backup is refused if the cleaner overtakes it in every round', async () => {
  const { backUp, writeAndClean } = await compactedTopic();
  await writeAndClean({ a: 'old' });
  beforePolls(Infinity, () => writeAndClean({ a: 'new' }));
  expect(await backUp()).toMatch(/^1 .*Topic users was compacted faster than it was saved/);
});

test('a later run accepts replaced values, and reports keys whose tombstones it has missed', async () => {
  const { backUp, writeAndClean } = await compactedTopic();
  await writeAndClean({ a: '1', b: '1' });
  expect(await backUp()).toBe('0 ');
  for (const a of ['2', '3']) await writeAndClean({ a });
  expect(await backUp()).toBe('0 ');
  for (const table of [{ b: null }, { c: '1' }, { c: '2' }]) await writeAndClean(table);
  for (let run = 0; run < 2; run++) expect(await backUp()).toMatch(/^1 .*may bring back 1 deleted keys of topic users/);
  await writeAndClean({ b: '2' });
  expect(await backUp()).toBe('0 ');
});

test('the run that has missed a tombstone fails, and so does a check', async () => {
  const { backUpAnyway, writeAndClean } = await compactedTopic();
  await writeAndClean({ a: '1', b: '1' });
  expect(await backUpAnyway()).toBe('0 ');
  for (const table of [{ b: null }, { c: '1' }, { c: '2' }]) await writeAndClean(table);
  expect([await backUpAnyway(), await backUpAnyway(), await backUpAnyway('--check')].map((output) => output[0])).toEqual(['1', '0', '1']);
});

test('a backup does not take the gaps of transactions for compaction', async () => {
  const { backUp, bootstrapServers } = await compactedTopic();
  await using producer = new Producer({ bootstrapServers, transactionalId: 'writer' });
  const transact = async (): Promise<void> => {
    for (const end of ['abort', 'commit'] as const) {
      const transaction = await producer.beginTransaction();
      await transaction.send({ topic: 'users', key: 'a', value: end });
      await transaction[end]();
    }
  };
  await transact();
  beforePolls(Infinity, transact);
  expect(await backUp()).toBe('0 ');
});
