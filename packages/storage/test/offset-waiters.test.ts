import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { OffsetWaiters } from '../src/index.js';

test.each(seeds({ short: 3, full: 100 }))('calls each waiter once, in the order of a sorted list, seed %i', (seed) => {
  const random = seededRandom(seed);
  const waiters = new OffsetWaiters('reached');
  let model: { id: number; offset: number; run: (outcome: string) => void }[] = [];
  const [calls, expected]: [string[], string[]] = [[], []];
  const take = (isTaken: (offset: number) => boolean, outcome: string): void => {
    expected.push(...model.filter(({ offset }) => isTaken(offset)).map(({ id }) => `${id} ${outcome}`));
    model = model.filter(({ offset }) => !isTaken(offset));
  };
  for (let id = 0; id < 1000; id++) {
    const [choice, offset] = [random.below(10), random.below(12)];
    if (choice < 7) {
      const run = (outcome: string): void => void calls.push(`${id} ${outcome}`);
      waiters.add(offset, run);
      model = [...model, { id, offset, run }].sort((left, right) => left.offset - right.offset);
    } else if (choice === 7) {
      waiters.reached(offset);
      take((other) => other <= offset, 'reached');
    } else if (choice === 8) {
      waiters.fail(offset - 1, 'failed');
      take((other) => other >= offset, 'failed');
    } else waiters.remove(model.splice(offset, 1)[0]?.run ?? (() => {}));
    calls.push(`empty: ${waiters.isEmpty}`);
    expected.push(`empty: ${model.length === 0}`);
  }
  expect(calls).toEqual(expected);
});

test('a callback can add and fail waiters without changing those that were reached with it', () => {
  const waiters = new OffsetWaiters('reached');
  const calls: string[] = [];
  const add = (offset: number): void => waiters.add(offset, (outcome) => calls.push(`${offset} ${outcome}`));
  waiters.add(1, () => {
    add(0);
    waiters.fail(-1, 'failed');
  });
  for (const offset of [2, 3]) add(offset);
  waiters.reached(2);
  expect(calls).toEqual(['0 failed', '3 failed', '2 reached']);
});
