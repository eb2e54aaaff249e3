import { expect, onTestFinished, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { SeedProcesses } from './seed-processes.js';

test('overlapping calls of both client APIs keep their guarantees', { timeout: 3_600_000 }, async () => {
  const processes = await SeedProcesses.start();
  onTestFinished(() => processes.stop());
  const outcomes = await Promise.allSettled(seeds({ ci: 48, short: 140, full: 5_000 }).map((seed) => processes.run('client-calls', seed)));
  expect(outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? outcome.reason.message : []))).toEqual([]);
});
