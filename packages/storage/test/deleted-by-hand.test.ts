/** An operator frees space on one broker. If its log then began later or had a gap, the other replicas and the consumers would follow it. */
import { seededRandom } from '@millrace/platform/simulated';
import { openLog } from '@millrace/storage';
import { repairLog } from '@millrace/storage/internal';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { DiskSpace } from '../src/directory/disk-space.js';
import { asClient, batchOf, logOptions, memoryEnvironment, newLog, recordsFrom } from './world.js';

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

test.fails('a segment that is deleted together with its summary is repaired', async () => {
  expect(await offsetsAfterDeleting((names, [oldest]) => names.filter((name) => name.includes(`${oldest}.`)))).toEqual(OFFSETS);
});

test('an older copy on top of a partition leaves no summary that outlives its segment', async () => {
  const environment = memoryEnvironment();
  const { files } = environment;
  const open = (recoveryPoint) =>
    openLog(environment, logOptions(CONFIG, { wasClosed: true, recoveryPoint, highWatermark: recoveryPoint }));
  const first = await open(0);
  first.append(batchOf(['a']), asClient);
  await first.close();
  const summary = files.list(DIRECTORY).find((name) => name.endsWith('.summary.deleted'));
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

test.fails('a repair leaves the reserve of a full disk alone', async () => {
  const environment = memoryEnvironment();
  const log = await newLog(environment, CONFIG);
  const batches = OFFSETS.map((offset) => batchOf([`value ${offset}`]));
  for (const batch of batches) log.append(batch, asClient);
  await log.flush();
  const path = log.segments.at(0).pathOf('.log');
  log.files.open(path, 'readWrite').truncate(0);
  await log.damage.verify();
  using space = new DiskSpace({ ...environment, files: { freeBytes: () => ({ total: 16_000, usable: 200 }) } }, '/data');
  log.space = space;
  const read = async (offset) => ({ records: batches[offset], committedOffset: batches.length });
  await Promise.allSettled([repairLog(log, { sources: [{ id: 2, read }], maySkip: () => false, mayMerge: false })]);
  log.abandon();
  expect(log.files.stat(path).size).toBe(0);
});
