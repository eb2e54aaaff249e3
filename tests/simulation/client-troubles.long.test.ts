import { SupportedVersions } from '@millrace/network-client';
import { expect, test } from 'vitest';
import { runTrouble, troubles } from './client-troubles.js';
import { replaced } from './planted-bugs.js';
import { seeds as seedRange } from '../settings/seeds.js';

const OFFSET_FOR_LEADER_EPOCH = 23;
const seedsOf = (trouble: string): number[] =>
  seedRange({ ci: 1, short: 3, full: 50, first: 10, failedOnce: trouble === 'unclean election' ? [17, 20] : [] });

test.each(troubles.flatMap((trouble) => seedsOf(trouble).map((seed) => [trouble, seed] as const)))(
  'the group processes the whole log despite %s: seed %i',
  (trouble, seed) => runTrouble(seed, trouble),
);

test.each(troubles.map((trouble, index) => [trouble, index] as const))(
  'the group processes the whole log despite %s: seed %i',
  (trouble, seed) => runTrouble(seed, trouble),
);

test('the simulation finds clients that keep idle connections', async () => {
  await expect(runTrouble(1, 'dropped connections', { connectionsMaxIdleMs: -1 })).rejects.toThrow('requests timed out');
});

test('the simulation finds a consumer that trusts its position across leader epochs', async () => {
  const { remove } = replaced(
    SupportedVersions.prototype,
    'range',
    (range) =>
      function (this: SupportedVersions, apiKey) {
        return apiKey === OFFSET_FOR_LEADER_EPOCH ? undefined : range.call(this, apiKey);
      },
  );
  await expect(runTrouble(12, 'unclean election').finally(remove)).rejects.toThrow('the group skipped');
});
