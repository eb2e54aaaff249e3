/** Seeds that fail because of a bug that is not fixed yet. Each needs an entry in docs/limitations.md, and a line in tests/known-bugs.md. */
import type { Job } from './seed-process.js';

export interface FailingSeed {
  readonly job: Job;
  readonly seed: number;
  /** A part of the failure's message, so that the entry cannot excuse another bug. */
  readonly failure: string;
}

export const failingSeeds: readonly FailingSeed[] = [];
