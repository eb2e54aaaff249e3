/** The journal through which the logs of a directory share a sync. `journal-crash.long.test.ts` combines these cases at random. */
import { memoryFiles } from '@millrace/platform/memory';
import { formatDirectory, type Log, LogManager } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';
import { expect, test } from 'vitest';
import { JournalFile } from '../src/journal/journal-file.js';
import { BLOCK_HEADER_BYTES, SECTOR_BYTES } from '../src/journal/journal-format.js';
import { contentOf, lasting, type Logs, overwrite, parseBatch, segmentPath, TOPIC_ID, withLogs, wordsOf } from './simulated-logs.js';
import { environmentOver } from './world.js';

const JOURNAL = '/a/sync-journal';
/** The records before this offset are synced in their segment, because the journal and the tag come with the first writes. */
const WARM = 14;
const words = (from: number, to: number, value = 'v'): string =>
  Array.from({ length: to - from }, (_, at) => `${from + at}:k=${value}`).join(' ');

async function write(log: Log, batches: string, epoch = 0): Promise<void> {
  for (const word of wordsOf(batches)) {
    log.appendAsFollower(parseBatch(word, epoch), epoch);
    await log.durability.whenDurable(log.logEndOffset);
  }
}

/** The last three records are durable only through the journal. */
async function journaled({ create }: Logs, topic = 't'): Promise<Log> {
  const log = await create('', { flushMessages: 1 }, topic);
  await write(log, words(0, WARM));
  await log.flush();
  await write(log, words(WARM, WARM + 3));
  expect([log.flushedOffset, log.durableOffset]).toEqual([WARM, WARM + 3]);
  return log;
}

/** Loses everything that was not synced. `change` then works on the files, before the logs are opened again. */
async function afterPowerFailure({ node, open }: Logs, change: (files: Logs['files']) => void = () => {}): Promise<LogManager> {
  node.disk.faults.lossRate = 1;
  node.crash({ powerLost: true });
  change(node.restart().files);
  return open();
}

const contentIn = (manager: LogManager, topic = 't'): Promise<string> => contentOf(manager.get(topic, 0)!);
const tagsIn = (files: Logs['files'], directory = '/a/t-0'): string[] => files.list(directory).filter((name) => name.includes('.journal.'));

function cut(files: Logs['files'], path: string, size: number): void {
  const file = files.open(path, 'readWrite');
  file.truncate(size);
  file.close();
}

test('one sync makes the writes of many logs durable, and a power failure loses none of them', () =>
  withLogs(async (logs) => {
    const topics = ['a', 'b', 'c', 'd', 'e'];
    const all: Log[] = [];
    for (const topic of topics) all.push(await journaled(logs, topic));
    const { calls } = logs.node.disk;
    await Promise.all(all.map((log) => write(log, words(WARM + 3, WARM + 4))));
    // A write for each segment, and a write and a sync of the journal.
    expect(logs.node.disk.calls - calls).toBe(topics.length + 2);
    const manager = await afterPowerFailure(logs);
    for (const topic of topics) expect(await contentIn(manager, topic)).toBe(words(0, WARM + 4));
    expect([logs.node.platform.files.exists(JOURNAL), tagsIn(logs.node.platform.files, '/a/a-0')]).toEqual([false, []]);
  }));

test('a clean shutdown leaves no journal and no tag', () =>
  withLogs(async (logs) => {
    await journaled(logs);
    expect([logs.files.exists(JOURNAL), tagsIn(logs.files).length]).toEqual([true, 1]);
    await logs.manager.shutdown(1);
    expect([logs.files.exists(JOURNAL), tagsIn(logs.files)]).toEqual([false, []]);
    expect(await contentIn(await afterPowerFailure(logs))).toBe(words(0, WARM + 3));
  }));

test('logs that do not sync their writes create no journal', () =>
  withLogs(async ({ create, files }) => {
    await create(words(0, 30));
    expect([files.exists(JOURNAL), tagsIn(files)]).toEqual([false, []]);
  }));

test('logs in memory create no journal', async () => {
  const files = memoryFiles();
  const owner = { clusterId: 'cluster', nodeId: 1 };
  formatDirectory(files, '/a', { version: 1, ...owner, directoryId: TOPIC_ID });
  const manager = await LogManager.open({ platform: environmentOver(files), directories: ['/a'], ...owner });
  await write(manager.create({ topic: 't', partition: 0, topicId: TOPIC_ID, config: { ...lasting, flushMessages: 1 } }), words(0, 30));
  expect([files.exists(JOURNAL), tagsIn(files)]).toEqual([false, []]);
  await manager.shutdown(1);
});

test('syncs the segments after 30 seconds, and then makes no further calls', () =>
  withLogs(
    async (logs) => {
      const log = await journaled(logs);
      await logs.wait(31_000);
      const { calls } = logs.node.disk;
      await logs.wait(100_000);
      expect([log.flushedOffset, logs.node.disk.calls]).toEqual([WARM + 3, calls]);
    },
    { initialTaskDelayMs: 500_000 },
  ));

test('stays within its size, and uses the space again', () =>
  withLogs(async (logs) => {
    logs.manager.directories[0].journal.maxBytes = 16_384;
    const log = await journaled(logs);
    await write(log, words(WARM + 3, 300));
    expect(logs.files.stat(JOURNAL)!.size).toBe(16_384);
    expect(log.flushedOffset).toBeGreaterThan(260);
    expect(await contentIn(await afterPowerFailure(logs))).toBe(words(0, 300));
  }));

test('a small write is not durable before the large one that precedes it', () =>
  withLogs(async (logs) => {
    const log = await journaled(logs);
    log.appendAsFollower(parseBatch(words(WARM + 3, WARM + 4, 'x'.repeat(200_000))), 0);
    await log.whenWritten(WARM + 4);
    await write(log, words(WARM + 4, WARM + 5));
    expect(log.flushedOffset).toBeGreaterThanOrEqual(WARM + 4);
  }));

test('does not bring back truncated records, and keeps those before them', () =>
  withLogs(async (logs) => {
    const log = await journaled(logs);
    log.truncateTo(WARM + 1);
    await log.flush();
    expect(await contentIn(await afterPowerFailure(logs))).toBe(words(0, WARM + 1));
  }));

test('does not bring back compacted records', () =>
  withLogs(
    async (logs) => {
      const log = await journaled(logs);
      log.roll();
      await write(log, words(WARM + 3, WARM + 4));
      log.updateHighWatermark(log.logEndOffset);
      log.updateConfig({ ...log.config, cleanupCompact: true });
      await logs.wait(20_000);
      expect(await contentOf(log)).toBe(words(WARM + 2, WARM + 4));
      expect(await contentIn(await afterPowerFailure(logs))).toBe(words(WARM + 2, WARM + 4));
    },
    { initialTaskDelayMs: 1_000 },
  ));

test('gives nothing to a partition that was created again with the same ID and the same first records', () =>
  withLogs(async (logs) => {
    await logs.manager.delete(await journaled(logs));
    await logs.create(words(0, WARM));
    expect(await contentIn(await afterPowerFailure(logs))).toBe(words(0, WARM));
  }));

test('keeps the records of a log that has moved to another directory', () =>
  withLogs(async (logs) => {
    const current = await journaled(logs);
    const future = logs.manager.directories[1].createFuture(current);
    await write(future, words(0, WARM + 3));
    await logs.manager.replace(current, future);
    await write(future, words(WARM + 3, 40));
    expect(future.flushedOffset).toBeLessThan(40);
    const manager = await afterPowerFailure(logs);
    expect([manager.logs().map(({ directory }) => directory), await contentIn(manager)]).toEqual([['/b/t-0'], words(0, 40)]);
  }));

const size = (records: number): number => records * parseBatch('0:k=v').length;
const SEGMENT = '/a/t-0/00000000000000000000.log';

test.for<[string, (files: Logs['files']) => void, string]>([
  ['zeros in the place of a batch', (files) => overwrite(files, SEGMENT, size(WARM), new Uint8Array(size(2) - 5)), words(0, WARM + 3)],
  ['no tag, as after a start of another release', (files) => files.removeSync(`/a/t-0/${tagsIn(files)[0]}`), words(0, WARM)],
  [
    'another batch at its end',
    (files) => overwrite(files, SEGMENT, size(WARM), parseBatch(`${WARM}:k=w`)),
    `${words(0, WARM)} ${WARM}:k=w`,
  ],
  ['the same batch in another epoch', (files) => overwrite(files, SEGMENT, size(WARM), parseBatch(`${WARM}:k=v`, 1)), words(0, WARM + 1)],
  [
    'another last batch',
    (files) => overwrite(files, SEGMENT, size(WARM - 1), parseBatch(`${WARM - 1}:k=w`)),
    `${words(0, WARM - 1)} ${WARM - 1}:k=w`,
  ],
  ['fewer batches', (files) => cut(files, SEGMENT, size(3)), words(0, 3)],
  [
    'another topic ID',
    (files) => files.replace('/a/t-0/partition.metadata', Buffer.from(`version: 0\ntopic_id: ${'B'.repeat(21)}Q`)),
    words(0, WARM),
  ],
])('a replay extends only the log that its entries continue: a segment with %s', ([, change, expected]) =>
  withLogs(async (logs) => {
    await journaled(logs);
    const manager = await afterPowerFailure(logs, (files) => {
      cut(files, SEGMENT, size(WARM));
      change(files);
    });
    expect(await contentIn(manager)).toBe(expected);
  }),
);

const RECOVERY_POINTS = '/a/recovery-point-offset-checkpoint';

/** Writes a batch that is too large for the journal, and a small one behind it. Returns the position between them. */
async function behindLargeWrite(logs: Logs): Promise<number> {
  const large = words(WARM + 3, WARM + 4, 'x'.repeat(200_000));
  await write(await journaled(logs), `${large} ${words(WARM + 4, WARM + 5)}`);
  await logs.manager.directories[0].checkpointAll();
  return size(WARM + 3) + parseBatch(large).length;
}

test.for<[string, (files: Logs['files'], lastSector: number) => void]>([
  ['is missing', (files, lastSector) => cut(files, SEGMENT, lastSector)],
  ['is incomplete', (files, lastSector) => cut(files, SEGMENT, lastSector + 1)],
  ['has zeros', (files, lastSector) => overwrite(files, SEGMENT, lastSector, new Uint8Array(SECTOR_BYTES))],
])('a torn write whose last sector %s does not look like damage after a replay, even without a recovery point', ([, tear]) =>
  withLogs(async (logs) => {
    const end = await behindLargeWrite(logs);
    const manager = await afterPowerFailure(logs, (files) => {
      tear(files, end - (end % SECTOR_BYTES));
      files.removeSync(RECOVERY_POINTS);
    });
    expect([manager.get('t', 0)!.damage.ranges, await contentIn(manager)]).toEqual([[], words(0, WARM + 3)]);
  }),
);

test('a replay restores the records behind a damaged batch', () =>
  withLogs(async (logs) => {
    expectLoggedErrors('found damaged records');
    const end = await behindLargeWrite(logs);
    const manager = await afterPowerFailure(logs, (files) => {
      cut(files, SEGMENT, end);
      overwrite(files, SEGMENT, end - 2, Uint8Array.of(0));
    });
    const { damage, logEndOffset } = manager.get('t', 0)!;
    expect([damage.ranges, logEndOffset]).toMatchObject([[{ firstOffset: WARM + 3, endOffset: WARM + 4 }], WARM + 5]);
  }));

/** The position of the block with the record at this offset. */
function blockOf(files: Logs['files'], offset: number): number {
  const at = Buffer.from(files.readAll(JOURNAL)).indexOf(parseBatch(`${offset}:k=v`));
  return at - (at % 512);
}

test.for<[string, (files: Logs['files']) => void, number]>([
  ['a flipped bit in its last block', (files) => overwrite(files, JOURNAL, blockOf(files, WARM + 2) + 500, Uint8Array.of(1)), WARM + 2],
  ['zeros in the place of its last block', (files) => overwrite(files, JOURNAL, blockOf(files, WARM + 2), new Uint8Array(512)), WARM + 2],
  ['zeros in the middle', (files) => overwrite(files, JOURNAL, blockOf(files, WARM + 1), new Uint8Array(512)), WARM + 1],
  ['its end cut off', (files) => cut(files, JOURNAL, blockOf(files, WARM + 2)), WARM + 2],
  ['only its first block', (files) => cut(files, JOURNAL, SECTOR_BYTES), WARM],
  ['no content', (files) => cut(files, JOURNAL, 0), WARM],
  ['no file', (files) => files.removeSync(JOURNAL), WARM],
])('reports a journal with %s as damaged, and restores what it can', ([what, change, end]) =>
  withLogs(async (logs) => {
    expectLoggedErrors('the sync journal is damaged');
    await journaled(logs);
    const manager = await afterPowerFailure(logs, (files) => {
      cut(files, SEGMENT, size(WARM));
      change(files);
    });
    expect(await contentIn(manager)).toBe(words(0, end));
    expect(
      logs.node.logger.lines.filter((line) =>
        /journal is damaged.*transactions can be incomplete and committed offsets older.*\/a\/t-0/.test(line),
      ),
    ).toHaveLength(1);
    expect(logs.node.platform.files.exists(`${JOURNAL}.damaged`)).toBe(what !== 'no file');
  }),
);

test('reports a sector that the disk cannot read as damage, and starts', () =>
  withLogs(async (logs) => {
    expectLoggedErrors('the sync journal is damaged');
    await journaled(logs);
    const manager = await afterPowerFailure(logs, (files) =>
      logs.node.disk.makeUnreadable(JOURNAL, 4096 * 4, files.exists(JOURNAL) ? 512 : 0),
    );
    expect(await contentIn(manager)).toBe(words(0, WARM + 3));
  }));

test('syncs the segment if the journal finds no room', () =>
  withLogs(async (logs) => {
    const log = await journaled(logs);
    logs.node.disk.failNext('write', 'ENOSPC', JOURNAL);
    await write(log, words(WARM + 3, WARM + 4));
    expect(log.flushedOffset).toBe(WARM + 4);
    await write(log, words(WARM + 4, WARM + 6));
    expect(await contentIn(await afterPowerFailure(logs))).toBe(words(0, WARM + 6));
  }));

test.for([JOURNAL, SEGMENT])('a failed sync of %s takes the directory offline, and the next start has all durable records', (path) =>
  withLogs(async (logs) => {
    expectLoggedErrors(...ofFailedDisks);
    const log = await journaled(logs);
    logs.node.disk.failNext('sync', 'EIO', path);
    if (path === JOURNAL) await expect(write(log, words(WARM + 3, WARM + 4))).rejects.toThrow('EIO');
    else await logs.wait(31_000);
    expect([logs.manager.directories[0].error?.message, log.durableOffset]).toEqual([expect.stringContaining('EIO'), WARM + 3]);
    await logs.manager.shutdown(1);
    expect(await contentIn(await afterPowerFailure(logs))).toContain(words(0, WARM + 3));
  }),
);

test('a replay that finds no room takes the directory offline, and the next start completes it', () =>
  withLogs(async (logs) => {
    expectLoggedErrors(...ofFailedDisks);
    const log = await journaled(logs);
    const manager = await afterPowerFailure(logs, (files) => {
      cut(files, segmentPath(log, 0), size(WARM));
      logs.node.disk.failNext('write', 'ENOSPC', SEGMENT);
    });
    expect(manager.directories[0].error?.message).toMatch(/^\/a\/sync-journal: .*Free other space.*Do not delete the journal.*ENOSPC/);
    await manager.shutdown(1);
    expect(await contentIn(await logs.open())).toBe(words(0, WARM + 3));
  }));

test('grows if it was busy during a round, also if it is empty when a block reaches its end', async () => {
  const environment = environmentOver(memoryFiles());
  const file = new JournalFile(environment, { hasRoomFor: () => true }, '/sync-journal', 1_048_576);
  const commit = () => file.commit(Buffer.alloc(SECTOR_BYTES), BLOCK_HEADER_BYTES);
  const sectors = () => environment.files.stat('/sync-journal').size / SECTOR_BYTES;
  // The first round is quiet, and the second one has 64 sectors in use at once.
  for (const [firstRelease, expected] of [
    [8, 128],
    [64, 256],
  ]) {
    for (let count = 1; count <= 128; count++) {
      await commit();
      if (count >= firstRelease) file.release(file.prefix());
    }
    await commit();
    file.release(file.prefix());
    expect(sectors()).toBe(expected);
  }
});
