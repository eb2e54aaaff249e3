import { expect, test } from 'vitest';
import { countShortRuns, decideStay, type StayFacts } from '../src/run/stay-rules.js';

/** A member with manual commits has stopped some seconds ago, beside other members, and has committed everything. */
const usual: StayFacts = {
  hasFailed: false,
  durationMs: 1_000,
  stopTimeoutMs: 15_000,
  commitWaitMs: null,
  isTransactional: false,
  shortRuns: 0,
  hasOwnOffsets: false,
  enableAutoCommit: false,
  isStatic: false,
  maxPollIntervalMs: 300_000,
  hasJustEnded: false,
  isLost: false,
  isAlone: false,
  isBehind: false,
  hasGroupOffsets: false,
  hasCommitted: false,
  awaitedAfterMs: Infinity,
};

test.each<[Partial<StayFacts>, string]>([
  [{}, 'leaves'],
  [{ hasJustEnded: true, isTransactional: true }, 'leaves'],
  [{ hasJustEnded: true, isTransactional: true, shortRuns: 2, hasFailed: true }, 'leaves'],
  [{ hasJustEnded: true, isTransactional: true, shortRuns: 2 }, 'delay 5000'],
  [{ hasJustEnded: true, isLost: true }, 'delay 5000'],
  [{ hasJustEnded: true, enableAutoCommit: true }, 'delay 1000'],
  [{ hasJustEnded: true, enableAutoCommit: true, isStatic: true }, 'delay 5000'],
  [{ hasJustEnded: true, commitWaitMs: 200 }, 'delay 200'],
  [{ hasJustEnded: true, maxPollIntervalMs: 200 }, 'delay 5000'],
  [{ shortRuns: 1 }, 'leaves'],
  [{ shortRuns: 2, isLost: true, isBehind: true }, 'short runs 300000'],
  [{ shortRuns: 2, isTransactional: true }, 'short runs 300000'],
  [{ shortRuns: 2, commitWaitMs: 8_000 }, 'short runs 8000'],
  [{ shortRuns: 2, awaitedAfterMs: 1_000 }, 'short runs 16000'],
  [{ isLost: true, isBehind: true, hasFailed: true }, 'leaves'],
  [{ isBehind: true }, 'uncommitted 300000'],
  [{ isBehind: true, hasFailed: true, hasCommitted: true }, 'uncommitted 300000'],
  [{ isBehind: true, commitWaitMs: 600_000 }, 'uncommitted 600000'],
  [{ isBehind: true, awaitedAfterMs: 7_000 }, 'uncommitted 22000'],
  [{ isBehind: true, enableAutoCommit: true }, 'leaves'],
  [{ isBehind: true, hasOwnOffsets: true }, 'leaves'],
  [{ isBehind: true, hasOwnOffsets: true, hasGroupOffsets: true }, 'uncommitted 300000'],
  [{ isBehind: true, hasOwnOffsets: true, isAlone: true }, 'uncommitted 300000'],
  [{ isBehind: true, hasOwnOffsets: true, commitWaitMs: 60_000 }, 'uncommitted 60000'],
  [{ hasFailed: true, awaitedAfterMs: 1_000 }, 'failure 16000'],
  [{ hasFailed: true, awaitedAfterMs: 1_000, shortRuns: 2, commitWaitMs: 8_000 }, 'failure 8000'],
  [{ hasFailed: true, hasCommitted: true }, 'leaves'],
  [{ hasFailed: true, isAlone: true }, 'leaves'],
])('after a run with %j: %s', (facts, expected) => {
  const decision = decideStay({ ...usual, ...facts });
  expect(decision === null ? 'leaves' : `${decision.reason} ${decision.limitMs}`).toBe(expected);
});

test.each([
  { before: 0, hasJoined: false, after: 1 },
  { before: 1, hasJoined: false, after: 2 },
  { before: 1, hasJoined: true, after: 0 },
  { before: 1, hasJoined: false, hasFailed: true, after: 0 },
  { before: 2, hasJoined: true, after: 2 },
  { before: 2, hasJoined: false, durationMs: 60_000, after: 2 },
  { before: 2, hasJoined: true, durationMs: 5_000, after: 0 },
])('counts short runs: %j', ({ before, hasJoined, after, ...end }) => {
  expect(countShortRuns(before, { ...usual, ...end }, hasJoined)).toBe(after);
});
