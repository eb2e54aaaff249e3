import { expect, test } from 'vitest';
import { type GroupPosition, resetCount, resetEffects, resetOffsets, type ResetSource, type ResetTarget } from '../src/reset-plan.js';

const place = { topic: 'jobs', partition: 0 };

/** @param ends one for each lookup, of which the last one stays */
function sourceOf(position: Pick<GroupPosition, 'offset' | 'lag'> | null, start: number, ...ends: number[]): ResetSource {
  return {
    offsetsAt: async (_, at) => [at === 'earliest' ? start : at !== 'latest' ? -1 : ends.length > 1 ? ends.shift()! : ends[0]!],
    positions: async () => (position === null ? [] : [{ ...place, ...position }]),
  };
}

test.each<[string, Pick<GroupPosition, 'offset' | 'lag'> | null, number, string, string]>([
  ['a share group between its start and the end', { offset: 10, lag: 5 }, 50, 'at most 5', 'at most 50'],
  ['a share group at its start', { offset: 10, lag: 5 }, 10, '0', '85'],
  ['a share group at the end', { offset: 10, lag: 5 }, 100, '5', '0'],
  ['a share group that has finished nothing after its start', { offset: 10, lag: 90 }, 50, '40', '0'],
  ['a share group without a lag', { offset: 10, lag: 0 }, 50, '0', '50'],
  ['a share group with an unknown lag', { offset: 10, lag: null }, 50, 'at most 40', 'at most 50'],
  ['a consumer group', { offset: 10 }, 4, '0', '6'],
  ['a consumer group beyond the end', { offset: 500 }, 90, '0', '10'],
  ['a group without a position', null, 100, '100', '0'],
])('counts the skipped and repeated records of %s', async (_, position, offset, skipped, repeated) => {
  const effects = await resetEffects(sourceOf(position, 0, 100), [{ ...place, offset }]);
  expect([resetCount(effects, 'skipped'), resetCount(effects, 'repeated')]).toEqual([skipped, repeated]);
});

test('never counts too few jobs, and is right where it is exact, for every state of six jobs', async () => {
  const END = 6;
  const wrong: object[] = [];
  for (let finished = 0; finished < 2 ** END; finished++) {
    const countOf = (from: number, to: number, isFinished: boolean): number =>
      Array.from({ length: to - from }, (_, index) => ((finished >> (from + index)) & 1) === 1).filter((is) => is === isFinished).length;
    // A broker may report any start before the first unfinished job. Retention has deleted some jobs, and one may arrive meanwhile.
    for (let offset = 0; offset <= END && countOf(0, offset, false) === 0; offset++)
      for (const [start, arrived, counted] of [
        [0, 0, 0],
        [2, 0, 0],
        [0, 1, 0],
        [0, 1, 1],
      ] as const)
        for (let to: number = start; to <= END; to++) {
          const source = sourceOf({ offset, lag: countOf(0, END, false) + counted }, start, END, END + arrived);
          const effect = (await resetEffects(source, [{ ...place, offset: to }]))[0]!;
          const excess = [effect.skipped - countOf(start, to, false), effect.repeated - countOf(to, END, true)];
          if (excess.some((one) => one < 0 || (effect.isExact && one > 0))) wrong.push({ finished, offset, start, arrived, effect });
        }
  }
  expect(wrong).toEqual([]);
});

test.each<[ResetTarget, object[]]>([
  [{ to: 'time', value: 7 }, [{ offset: 100, wanted: null }]],
  [{ to: 'offset', value: 2 }, [{ offset: 5, wanted: 2 }]],
  [{ to: 'offset', value: [50] }, [{ offset: 50 }]],
  [{ to: 'current' }, [{ offset: 100 }]],
  [{ to: 'shift', value: 1 }, []],
])('keeps the target %j of a group without a position within the log', async (target, expected) => {
  expect(await resetOffsets(sourceOf(null, 5, 100), [place], target)).toEqual(expected.map((one) => ({ ...place, ...one })));
});

test('shifts a share group without a lag from the end', async () => {
  const offsets = await resetOffsets(sourceOf({ offset: 10, lag: 0 }, 0, 100), [place], { to: 'shift', value: -1 });
  expect(offsets).toEqual([{ ...place, offset: 99 }]);
});
