import { nodePlatform } from '@millrace/platform';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { expect, test, vi } from 'vitest';
import { outsideHandler } from '../src/run/handler-calls.js';
import { HandlerOffsets } from '../src/run/handler-offsets.js';

/** The handler commits twice without its context, as it does in a browser after an await. */
async function commitWithoutContext(isAssigned: boolean, committed: object = {}) {
  const warn = vi.fn();
  const commit = vi.fn(async () => {});
  const client = { platform: { ...nodePlatform(), logger: { warn } } };
  const offsets = new HandlerOffsets({ client, assigned: new Map(), commits: { commit }, membership: () => null } as never);
  const at = { topic: 't', partition: 0 };
  await offsets.calls.run({ state: { ...at, isAssigned }, isAbandoned: false } as never, async () => {
    for (const offset of [1, 2])
      await outsideHandler(() => offsets.commit(offsets.calls.current, [{ ...at, ...committed, offset }])).catch(() => {});
  });
  return { warnings: warn.mock.calls.flat(), commits: commit.mock.calls.length };
}

test('warns once of commits that may come from a handler that has lost its partition', async () => {
  expect(await commitWithoutContext(true)).toEqual({ warnings: [], commits: 2 });
  expect((await commitWithoutContext(false)).warnings).toEqual([
    expect.stringContaining('t-0 is not fenced'),
    { code: 'MLR_UNFENCED_COMMIT' },
  ]);
});

test.each([{ partition: 1 }, { topic: 'u' }])('does not warn of a commit for %j, which the handler has not lost', async (committed) => {
  expect(await commitWithoutContext(false, committed)).toEqual({ warnings: [], commits: 2 });
});

knownBug('fences the commit of a handler without its context', 'expected 2 to be +0', async () => {
  expect((await commitWithoutContext(false)).commits).toBe(0);
});
