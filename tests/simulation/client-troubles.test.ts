import { expect, test } from 'vitest';
import { runTrouble, troubles } from './client-troubles.js';

test.each(troubles.map((trouble, index) => [trouble, index] as const))(
  'the group processes the whole log despite %s: seed %i',
  (trouble, seed) => runTrouble(seed, trouble),
);

test('the simulation finds clients that keep idle connections', async () => {
  await expect(runTrouble(1, 'dropped connections', { connectionsMaxIdleMs: -1 })).rejects.toThrow('requests timed out');
});
