import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { runMachines } from './machines.js';

test.for(seeds({ ci: 1, short: 3, full: 300 }))(
  'several processes behave like one, and planned moves lose nothing with acks=1: seed %i',
  { timeout: 600_000 },
  async (seed) => {
    expect(await runMachines(seed)).toBeGreaterThan(0);
  },
);
