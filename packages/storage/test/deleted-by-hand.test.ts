/** An operator frees space on one broker. If its log then began later or had a gap, the other replicas and the consumers would follow it. */
import { seededRandom } from '@millrace/platform/simulated';
import { buildEndTransactionMarker } from '@millrace/protocol/internal';
import { openLog } from '@millrace/storage';
import { repairLog } from '@millrace/storage';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { DiskSpace } from '../src/directory/disk-space.js';
import { asClient, asCoordinator, batchOf, logOptions, memoryEnvironment, newLog, recordsFrom } from './world.js';

const DIRECTORY = '/data/orders-0';
const CONFIG = { segmentBytes: 200 };
const OFFSETS = Array.from({ length: 12 }, (_, offset) => offset);

/** Deletes the files that `choose` returns, and returns the offsets that the log has after a repair from an intact replica. */
async function offsetsAfterDeleting(choose, wasClosed = true) {
  const environment = memoryEnvironment();
  const { files } = environment;
  const first = await newLog(environment, CONFIG);
  const batches = OFFSETS.map((offset) => batchOf([`value ${offset}`]));
  for (const batch of batches) first.append(batch, asClient);
  await first.flush();
  const rolled = first.segments.all.slice(0, -1).map(({ baseOffset }) => String(baseOffset).padStart(20, '0'));
  if (wasClosed) await first.close();
  else first.abandon();
  for (const name of choose(files.list(DIRECTORY), rolled)) files.removeSync(`${DIRECTORY}/${name}`);
  const log = await openLog(environment, logOptions(CONFIG, { wasClosed, recoveryPoint: OFFSETS.length, highWatermark: OFFSETS.length }));
  const read = async (offset) => ({ records: batches[offset], committedOffset: batches.length });
  const options = { sources: [{ id: 2, read }], maySkip: () => false, mayMerge: false };
  for (let calls = 0; log.damage.needsRepair && calls < 30; calls++) await repairLog(log, options);
  const records = await recordsFrom(log, log.logStartOffset);
  log.abandon();
  for (const { size } of log.segments.all) expect(size).toBeLessThanOrEqual(CONFIG.segmentBytes);
  return records.map(({ offset }) => offset);
}

test('segments that a pattern such as 00000000000000000042.* has deleted are repaired', async () => {
  for (const seed of seeds({ short: 30, full: 1000 })) {
    const random = seededRandom(seed);
    const choose = (names, rolled) => {
      const ending = ['.', '.log'][random.below(2)];
      const prefixes = rolled.filter(() => random.below(2) === 0).map((offset) => offset + ending);
      return names.filter((name) => prefixes.some((prefix) => name.startsWith(prefix)));
    };
    expect(await offsetsAfterDeleting(choose, random.below(2) === 0), `seed ${seed}`).toEqual(OFFSETS);
  }
});

test('segments that are deleted together with their summaries are repaired', async () => {
  for (const seed of seeds({ short: 30, full: 1000 })) {
    const random = seededRandom(seed);
    const choose = (names, rolled) => {
      const offsets = rolled.filter(() => random.below(4) > 0);
      return names.filter((name) => offsets.some((offset) => name.includes(`${offset}.`)));
    };
    expect(await offsetsAfterDeleting(choose, random.below(2) === 0), `seed ${seed}`).toEqual(OFFSETS);
  }
});

test.each(['closed', 'killed'])('neither retention nor a gap from compaction looks like a missing segment in a %s log', async (end) => {
  const environment = memoryEnvironment();
  const open = (wasClosed, recoveryPoint) => openLog(environment, logOptions(CONFIG, { wasClosed, recoveryPoint }));
  const first = await open(true, 0);
  for (const value of 'abcd') first.append(batchOf([value]), asClient);
  await first.close();
  const second = await open(true, 4);
  second.appendAsFollower(batchOf(['e'], { baseOffset: 9, partitionLeaderEpoch: 0 }), 0);
  await second.flush();
  second.updateHighWatermark(10);
  second.deleteRecordsBefore(2);
  expect(second.applyRetention(0)).toBe(1);
  if (end === 'closed') await second.close();
  else second.abandon();
  const third = await open(end === 'closed', 10);
  expect([third.segments.all.map(({ baseOffset }) => baseOffset), third.damage.needsRepair]).toEqual([[2, 9], false]);
  third.abandon();
});

test('the summary of a log stays as young as its records, and comes back if it is deleted', async () => {
  const environment = memoryEnvironment();
  const { files } = environment;
  const log = await newLog(environment, CONFIG);
  log.append(batchOf(['a']), asClient);
  await log.flush();
  const path = `${DIRECTORY}/log-${log.topicId}-from-0.summary.deleted`;
  files.setModified(path, 0);
  log.summary.renew();
  expect(files.stat(path).modifiedMs).toBeGreaterThan(0);
  files.removeSync(path);
  await log.close();
  expect(files.exists(path)).toBe(true);
});

test('a copy that ends within skipped offsets starts over', async () => {
  const log = await newLog(memoryEnvironment(), CONFIG);
  for (const offset of OFFSETS) log.append(batchOf([`value ${offset}`]), asClient);
  await log.flush();
  const copy = log.removals.copies.open();
  expect(copy.advance(3, false)).toBe(true);
  log.files.open(log.segments.at(1).pathOf('.log'), 'readWrite').truncate(0);
  await log.damage.verify();
  const { skipped } = await repairLog(log, { sources: [], maySkip: () => true, mayMerge: false });
  expect(skipped).toEqual([{ firstOffset: 2, endOffset: 4 }]);
  expect([copy.advance(3, false), copy.advance(4, false)]).toEqual([false, true]);
  log.abandon();
});

/** Aborts a transaction whose record is only in remote storage, and returns the aborted transactions after a crash. */
async function abortedAfterCrash(before) {
  const environment = memoryEnvironment();
  const tiering = { localRetentionMs: -1, localRetentionBytes: 1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };
  const config = { ...CONFIG, tiering };
  const producer = { producerId: 7, producerEpoch: 0 };
  const first = await newLog(environment, config);
  first.append(batchOf(['a'], { ...producer, baseSequence: 0, transactional: true }), asClient);
  first.roll();
  first.append(buildEndTransactionMarker({ ...producer, type: 'ABORT', coordinatorEpoch: 0, timestamp: asClient.now }), asCoordinator);
  first.append(batchOf(['b']), asClient);
  await first.flush();
  first.updateHighWatermark(3);
  first.updateCopiedOffset(1);
  expect(first.applyRetention(0)).toBe(1);
  before(first);
  first.abandon();
  const second = await openLog(environment, logOptions(config, { recoveryPoint: 3, highWatermark: 3 }));
  const aborted = second.collectAborted(1, 3);
  second.abandon();
  return aborted;
}

test('a skip and a crash keep a transaction aborted that began in remote storage', async () => {
  expect(await abortedAfterCrash((log) => log.removals.copies.notePurged(3))).toEqual([{ producerId: 7, firstOffset: 0 }]);
});

test('an older copy on top of a partition leaves no summary that outlives its segment', async () => {
  const environment = memoryEnvironment();
  const { files } = environment;
  const open = (recoveryPoint) =>
    openLog(environment, logOptions(CONFIG, { wasClosed: true, recoveryPoint, highWatermark: recoveryPoint }));
  const first = await open(0);
  first.append(batchOf(['a']), asClient);
  await first.close();
  const summary = files.list(DIRECTORY).find((name) => name.startsWith('segment-'));
  const second = await open(1);
  for (const value of 'bcd') second.append(batchOf([value]), asClient);
  await second.close();
  files.open(`${DIRECTORY}/${summary}`, 'create').close();
  const third = await open(4);
  third.updateConfig({ ...third.config, retentionBytes: third.segments.active.size, retentionMs: -1 });
  expect(third.applyRetention(0)).toBe(1);
  await third.close();
  const fourth = await open(4);
  expect([fourth.logStartOffset, fourth.damage.needsRepair]).toEqual([2, false]);
  fourth.abandon();
});

test('a repair leaves the reserve of a full disk alone, and goes on when there is room', async () => {
  const RESERVE = 1_000;
  for (const seed of seeds({ short: 20, full: 500 })) {
    const random = seededRandom(seed);
    const environment = memoryEnvironment();
    const { files } = environment;
    const first = await newLog(environment, CONFIG);
    const batches = OFFSETS.map((offset) => batchOf([`value ${offset}`]));
    for (const batch of batches) first.append(batch, asClient);
    await first.close();
    const lost = String(2 * random.below(5)).padStart(20, '0');
    const pattern = [`${lost}.log`, `${lost}.`][random.below(2)];
    for (const name of files.list(DIRECTORY)) if (name.includes(pattern)) files.removeSync(`${DIRECTORY}/${name}`);
    const log = await openLog(environment, logOptions(CONFIG, { wasClosed: true, recoveryPoint: OFFSETS.length }));
    const used = () =>
      files.list(DIRECTORY).reduce((sum, name) => sum + (name.includes('.log') ? files.stat(`${DIRECTORY}/${name}`).size : 0), 0);
    let capacity = used() + RESERVE + random.below(300);
    const freeBytes = () => ({ total: 16 * RESERVE, usable: capacity - used() });
    using space = new DiskSpace({ ...environment, files: { freeBytes } }, '/data');
    log.space = space;
    const read = async (offset) => ({ records: batches[offset], committedOffset: batches.length });
    const repair = () => repairLog(log, { sources: [{ id: 2, read }], maySkip: () => false, mayMerge: false });
    await repair().catch((error) => expect(error.message).toContain('has no room for the repaired segments'));
    expect(freeBytes().usable, `seed ${seed}`).toBeGreaterThanOrEqual(RESERVE);
    expect(space.isFull).toBe(false);
    capacity += RESERVE;
    await repair();
    expect((await recordsFrom(log, 0)).map(({ offset }) => offset)).toEqual(OFFSETS);
    log.abandon();
  }
});
