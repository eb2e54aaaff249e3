import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { AppendClock, AppendTimes } from '../src/producer-state/append-times.js';
import { START_MS } from './world.js';

test.each(seeds({ short: 3, full: 50 }))('returns no time before the append, and at least a third of the age, seed %i', (seed) => {
  const random = seededRandom(seed);
  let now = START_MS;
  const times = new AppendTimes(new AppendClock({ now: () => now, monotonic: () => 0 }));
  const appended: number[] = [];
  for (let offset = 0; offset < 3000; offset++) {
    appended.push((now += random.below(random.below(100) === 0 ? 600_000 : 700)));
    times.noteAppend(offset);
  }
  const isWrong = (appendedMs: number, offset: number): boolean =>
    times.of(offset) < appendedMs || now - times.of(offset) < (now - appendedMs) / 3 - 1000;
  expect(appended.filter(isWrong)).toEqual([]);
});
