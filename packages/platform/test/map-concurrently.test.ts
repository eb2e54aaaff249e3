import { setImmediate as nextTurn } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount, firstSeed } from '@millrace/tests/settings/seeds.js';
import { mapConcurrently } from '../src/map-concurrently.js';

async function turns(count) {
  for (let turn = 0; turn < count; turn++) await nextTurn();
}

test('hands over the results and the error that a loop would, whichever call ends first', async () => {
  const item = fc.record({ turns: fc.nat(4), failsIn: fc.constantFrom(null, null, null, null, null, null, 'work', 'onResult') });
  const property = fc.asyncProperty(fc.array(item), fc.integer({ min: 1, max: 5 }), async (drawn, concurrency) => {
    const items = drawn.map((each, index) => ({ ...each, index }));
    const handed = [];
    let running = 0;
    let hasFailed = false;
    const violations = [];
    const work = async ({ turns: count, failsIn }, index) => {
      if (hasFailed) violations.push(`${index} started after a failure`);
      if (++running > concurrency) violations.push(`${running} calls at once`);
      await turns(count + 1);
      running--;
      if (failsIn !== 'work') return `result ${index}`;
      hasFailed = true;
      throw new Error(`work ${index}`);
    };
    const onResult = async (result, { failsIn, index }) => {
      await turns(index % 2);
      if (failsIn === 'onResult') throw new Error(`onResult ${index}`);
      handed.push(result);
    };

    const outcome = await mapConcurrently(items, work, { concurrency, onResult }).catch((error) => error.message);

    const failing = items.find(({ failsIn }) => failsIn !== null);
    const expected = items.slice(0, failing?.index).map(({ index }) => `result ${index}`);
    expect(handed).toEqual(expected);
    expect(outcome).toEqual(failing === undefined ? expected : `${failing.failsIn} ${failing.index}`);
    expect({ running, violations }).toEqual({ running: 0, violations: [] });
  });
  await fc.assert(property, { seed: firstSeed(), numRuns: caseCount({ short: 300, full: 10_000 }) });
});

test('runs 16 calls at once, and lets the others pass a slow one', async () => {
  const ends = [];
  const all = mapConcurrently(Array.from({ length: 20 }).keys(), (item) => new Promise((resolve) => ends.push(() => resolve(item))));
  expect(ends).toHaveLength(16);
  for (let index = 1; index < 20; index++) {
    ends[index]();
    await nextTurn();
  }
  ends[0]();
  expect(await all).toEqual([...ends.keys()]);
});

test('starts nothing after the handling of a result has failed', async () => {
  const started = [];
  const work = (item) => turns(started.push(item));
  const onResult = () => Promise.reject(new Error('the output is closed'));
  await expect(mapConcurrently([1, 2, 3, 4], work, { concurrency: 1, onResult })).rejects.toThrow('the output is closed');
  expect(started).toEqual([1, 2]);
});

test('rejects if a call throws at once, or if no call may run', async () => {
  await expect(mapConcurrently(['{}', '{'], (text) => JSON.parse(text))).rejects.toThrow(SyntaxError);
  await expect(mapConcurrently([1], turns, { concurrency: 0 })).rejects.toThrow('concurrency=0: expected a number ≥ 1');
});
