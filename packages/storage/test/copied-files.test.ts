/** Files that a copy or a restore has put on top of others. */
import { openLog } from '@millrace/storage';
import { repairLog } from '@millrace/storage';
import { expect, test } from 'vitest';
import { asClient, batchOf, logOptions, memoryEnvironment, newLog, recordsFrom, START_MS } from './world.js';

const DIRECTORY = '/data/orders-0';
const tiering = { localRetentionMs: -1, localRetentionBytes: -1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };
const batchAt = (baseOffset) => batchOf(['a'], { baseOffset, partitionLeaderEpoch: 0, timestamp: START_MS + baseOffset });
const pathOf = (offset, suffix) => `${DIRECTORY}/${String(offset).padStart(20, '0')}${suffix}`;
const offsetsIn = async (log) => (await recordsFrom(log, log.logStartOffset)).map(({ offset }) => offset);
const withoutSummaries = (files) => files.filter(([path]) => !path.endsWith('.summary.deleted'));

/** The files of a closed log, from the offsets of each segment. */
async function filesOf(segments, config = {}) {
  const log = await newLog(memoryEnvironment(), config);
  for (const offsets of segments) {
    log.roll(offsets[0]);
    for (const offset of offsets) log.appendAsFollower(batchAt(offset), 0);
  }
  await log.close();
  return log.files.list(DIRECTORY).map((name) => [`${DIRECTORY}/${name}`, log.files.readAll(`${DIRECTORY}/${name}`)]);
}

function open(layers, recoveryPoint, config = {}) {
  const environment = memoryEnvironment();
  environment.files.makeDirectory(DIRECTORY);
  for (const [path, bytes] of layers.flat()) environment.files.replace(path, bytes);
  return openLog(environment, logOptions(config, { wasClosed: true, recoveryPoint, highWatermark: recoveryPoint }));
}

test('sets a segment aside that the cleaner has merged, and keeps its bytes', async () => {
  await using log = await open([await filesOf([[0], [1]]), await filesOf([[0, 1, 2], [3]])], 4);
  expect(await offsetsIn(log)).toEqual([0, 1, 2, 3]);
  expect(log.files.readAll(pathOf(1, '.leftover'))).toEqual(batchAt(1));
  expect(log.environment.logger.lines.filter((line) => /WARN|ERROR/.test(line))).toEqual([
    expect.stringContaining('overlaps an earlier one'),
  ]);
});

test('keeps all offsets if a segment from another replica ends within the next one', async () => {
  await using log = await open([await filesOf([[0], [1, 2, 3], [4]]), await filesOf([[0, 1, 2]])], 5);
  await log.damage.verify();
  expect([await offsetsIn(log), log.damage.ranges]).toEqual([[0, 1, 2, 3, 4], []]);
});

test('a damaged base offset displaces no segment', async () => {
  const files = new Map(withoutSummaries(await filesOf([[0, 1], [2], [3], [4]])));
  files.get(pathOf(0, '.log'))[batchAt(0).length + 7] = 3;
  await using log = await open([[...files]], 5);
  await log.damage.verify();
  expect(log.segments.all.map(({ baseOffset }) => baseOffset)).toEqual([0, 2, 3, 4]);
  expect(log.damage.ranges).toMatchObject([{ firstOffset: 1, endOffset: 2 }]);
});

test('a repair does not remove the only copy of a valid batch', async () => {
  const merged = withoutSummaries(await filesOf([[0, 2], [3]])).filter(([path]) => !/index$|purged/.test(path));
  await using log = await open([withoutSummaries(await filesOf([[0], [1]])), merged], 4);
  await log.damage.verify();
  await expect(repairLog(log, { sources: [], maySkip: () => false, mayMerge: false })).rejects.toThrow('lack its valid batch at offset 2');
  expect(log.files.stat(pathOf(0, '.log')).size).toBe(2 * batchAt(0).length);
});

test('older segments on top of a merged one leave damage and no gap', async () => {
  const running = (await filesOf([[0], [1]])).filter(([path]) => !path.includes('segment-00000000000000000001'));
  await using log = await open([await filesOf([[0, 1, 2], [3]]), running], 4);
  expect(log.damage.ranges).toMatchObject([{ firstOffset: 2, endOffset: 3 }]);
});

test('segments that retention had deleted are readable again, with a warning', async () => {
  await using log = await open([await filesOf([[0], [1]]), await filesOf([[5], [6]])], 7);
  expect(await offsetsIn(log)).toEqual([0, 1, 5, 6]);
  expect(log.environment.logger.lines.join()).toContain('had deleted are back');
});

test('in a tiered log, the gap behind such segments does not hide remote records', async () => {
  const running = (await filesOf([[0], [1]], { tiering })).filter(([path]) => !path.includes('segment-00000000000000000001'));
  await using log = await open([running, await filesOf([[5], [6]], { tiering })], 7, { tiering });
  expect(log.damage.ranges).toMatchObject([{ firstOffset: 2, endOffset: 5 }]);
});

test('an older checksum does not discard the leader epochs of a tiered log', async () => {
  const stale = pathOf(0, '.epochs.deleted');
  await using log = await open([[[stale, new Uint8Array(0)]], await filesOf([[0]], { tiering })], 1, { tiering });
  expect([log.environment.logger.lines, log.files.exists(stale)]).toEqual([[], false]);
});

test('an older mark before a gap from compaction does not hold up writes', async () => {
  await using log = await open([[[pathOf(0, '.unsynced.deleted'), new Uint8Array(0)]], await filesOf([[0], [3]])], 3);
  log.append(batchOf(['b']), asClient);
  await log.whenWritten(log.logEndOffset);
  expect(await offsetsIn(log)).toEqual([0, 3, 4]);
});

test('an older mark deletes no segment of a log that was closed', async () => {
  const mark = [pathOf(0, '.unsynced.deleted'), new Uint8Array(0)];
  await using log = await open([withoutSummaries(await filesOf([[0], [3]])), [mark]], 0);
  expect([await offsetsIn(log), log.files.readAll(pathOf(3, '.leftover'))]).toEqual([[0], batchAt(3)]);
});
