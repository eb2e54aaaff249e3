/** An operator frees space on one broker. If its log then began later or had a gap, the other replicas and the consumers would follow it. */
import { seededRandom } from '@millrace/platform/simulated';
import { openLog } from '@millrace/storage';
import { repairLog } from '@millrace/storage/internal';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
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
