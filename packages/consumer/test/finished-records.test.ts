import { Simulation } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { FinishedRecords, MAX_SCATTERED, MAX_SPAN } from '../src/run/finished-records.js';
import { TOPIC_ID } from './group-world.js';

const at = { topic: 't', partition: 0 };

test('writes the documented format, which holds only for its offset and epoch', () => {
  const commit = new FinishedRecords('id', 3, 10, 80, [10, 12, 71]).addTo({ ...at, offset: 10 });
  expect(commit.metadata).toBe('millrace-finished-1:10:id:3:10:80:F(9)C');
  const read = FinishedRecords.of(commit);
  expect([9, 10, 11, 12, 70, 71, 79, 80].filter((offset) => read.has({ offset, leaderEpoch: 3 }))).toEqual([11, 70, 79]);
  expect(read.has({ offset: 11, leaderEpoch: 4 })).toBe(false);
  expect(FinishedRecords.of({ ...commit, offset: 1 })).toBeNull();
  expect(FinishedRecords.of({ ...commit, metadata: `${commit.metadata}(` })).toBeNull();
});

test.each([
  [9, undefined],
  [10, 'millrace-finished-1:10:id:3:10:80:F'],
  [79, 'millrace-finished-1:79:id:3:10:80:F'],
  [80, undefined],
])('adds the offsets 10 to 79 only to a commit among them: offset %i', (offset, metadata) => {
  expect(new FinishedRecords('id', 3, 10, 80, [10, 12]).addTo({ ...at, offset })).toEqual({ ...at, offset, metadata });
});

test.each(seeds({ short: 12, full: 300 }))('fits into a commit, and never calls an unprocessed record finished: seed %i', (seed) => {
  const { random } = new Simulation(seed);
  const [start, length, rarity] = [2 ** 52, [50, MAX_SPAN, 60_000][seed % 3], [2, 20, 200, 5_000][seed % 4]];
  const offsets = Array.from({ length }, (_, index) => start + index);
  const unprocessed = offsets.filter((offset) => offset === start || random.below(rarity) === 0);
  const commit = new FinishedRecords(TOPIC_ID, 2 ** 31 - 1, start, start + length, unprocessed).addTo({ ...at, offset: start });
  const read = FinishedRecords.of(commit);
  expect(commit.metadata.length).toBeLessThanOrEqual(4_096);
  expect([...read.unprocessed].join()).toBe(unprocessed.filter((offset) => offset < read.end).join());
  expect(read.end === start + length || (length > MAX_SPAN && unprocessed.length > MAX_SCATTERED)).toBe(true);
});
