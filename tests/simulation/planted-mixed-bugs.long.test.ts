/** Bugs that show only when the features of storage meet. */
import { expect, test, vi } from 'vitest';
import { apiTable } from '@millrace/broker/internal';
import { runMixed } from './mixed/mixed.js';
import { features as allFeatures } from './mixed/plan.js';
import { firstFailure } from './planted-bugs.js';
import { inPartitions } from './planted-cluster-bugs.js';

/** Other faults would only make the outages rarer. */
const features = { ...Object.fromEntries(allFeatures.map((name) => [name, false])), compaction: true, 'long outages': true };

test('the simulation finds a follower that has missed purged tombstones and does not start over', { timeout: 600_000 }, async () => {
  const plant = () =>
    inPartitions((partition) => {
      const admitCopy = partition.admitCopy.bind(partition);
      partition.admitCopy = (follower, from) => {
        // The call still keeps the tombstones that running followers need.
        admitCopy(follower, from);
        return 'continue';
      };
    });
  const bug = { name: 'a follower does not start over', found: /revives key/, plant };
  expect(await firstFailure(bug, (seed, options) => runMixed(seed, { ...options, features, system: 'linux' }), 30)).toMatch(bug.found);
});

test('the simulation finds a handler that throws once, although its client retries', async () => {
  const fetch = await apiTable.find(({ name, on }) => name === 'Fetch' && on.includes('broker')).load();
  const plant = () => {
    const spy = vi.spyOn(fetch, 'handle').mockImplementationOnce(() => {
      throw new TypeError('planted');
    });
    return { remove: () => spy.mockRestore() };
  };
  const bug = { name: 'a handler throws once', found: /FetchRequest failed .*TypeError: planted/, plant };
  expect(await firstFailure(bug, runMixed, 1)).toMatch(bug.found);
});

test('the simulation finds a follower that throws once, although it fetches again', async () => {
  const plant = () => {
    let hasThrown = false;
    return inPartitions((partition) => {
      const appendAsFollower = partition.appendAsFollower.bind(partition);
      partition.appendAsFollower = (...args) => {
        if (hasThrown) return appendAsFollower(...args);
        hasThrown = true;
        throw new TypeError('planted');
      };
    });
  };
  const bug = { name: 'a follower throws once', found: /cannot fetch from broker \d+ .*TypeError: planted/, plant };
  // Some seeds have only one broker.
  expect(await firstFailure(bug, runMixed, 5)).toMatch(bug.found);
});
