/** Bugs that show only when the features of storage meet. */
import { expect, test } from 'vitest';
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
