/**
 * Decides how long a member stays in its group after its run. Only a member can commit to a group that has others, but nobody reads its
 * partitions meanwhile. The first row that applies counts:
 *
 * | facts                                                      | reason        | the application may still            |
 * | ---------------------------------------------------------- | ------------- | ------------------------------------ |
 * | transactions, and no short runs                            | leaves        |                                      |
 * | the run has just ended                                     | `delay`       | commit, seek, read or close          |
 * | short runs                                                 | `short runs`  | run again, too briefly for a join    |
 * | the group went on without the member                       | leaves        |                                      |
 * | handled records await a manual commit                      | `uncommitted` | flush and commit them                |
 * | a failure, no commit since, and there may be other members | `failure`     | commit past the failed record        |
 * | otherwise                                                  | leaves        |                                      |
 *
 * All reasons but the delay last for `commitWaitMs`, and for `stopTimeoutMs` once the group waits.
 */

/** Time for a commit of any offsets, and for the `close` that says whether a static member leaves for good. */
export const LEAVE_DELAY_MS = 5_000;
/** With automatic commits, it only saves a rebalance if the next call follows at once. */
const SHORT_LEAVE_DELAY_MS = 1_000;
/** One run that ends before it has joined is an early shutdown. This many in a row belong to a program that reads in short runs. */
const SHORT_RUNS = 2;
/** A run of this length outlasts the 3 seconds for which Kafka delays the first rebalance of a group. */
const LONG_RUN_MS = 5_000;

export type StayReason = 'delay' | 'short runs' | 'uncommitted' | 'failure';

export interface RunEnd {
  readonly hasFailed: boolean;
  readonly durationMs: number;
  readonly stopTimeoutMs: number;
  readonly commitWaitMs: number | null;
}

/** What is known at the end of the run. */
export interface RunFacts extends RunEnd {
  readonly isTransactional: boolean;
  /** The result of `countShortRuns`. */
  readonly shortRuns: number;
  /** The application has chosen its start with a seek, and has never called `commit`. */
  readonly hasOwnOffsets: boolean;
}

export interface StayFacts extends RunFacts {
  readonly enableAutoCommit: boolean;
  readonly isStatic: boolean;
  readonly maxPollIntervalMs: number;
  readonly hasJustEnded: boolean;
  readonly isLost: boolean;
  readonly isAlone: boolean;
  /** The handler has processed a record that the group's offsets do not cover. */
  readonly isBehind: boolean;
  readonly hasGroupOffsets: boolean;
  /** The application has committed since the run. */
  readonly hasCommitted: boolean;
  /** The time from the end of the run until the group began to wait for this member; Infinity if it does not. */
  readonly awaitedAfterMs: number;
}

export interface StayDecision {
  readonly reason: StayReason;
  /** Counts from the end of the run. */
  readonly limitMs: number;
}

/** Returns null if the member leaves. */
export function decideStay(facts: StayFacts): StayDecision | null {
  const { enableAutoCommit, commitWaitMs, hasFailed, isAlone } = facts;
  const delayMs = enableAutoCommit && !facts.isStatic ? SHORT_LEAVE_DELAY_MS : LEAVE_DELAY_MS;
  const limitMs = Math.min(commitWaitMs ?? facts.maxPollIntervalMs, facts.awaitedAfterMs + facts.stopTimeoutMs);
  // Other members need not wait for an application that neither reads nor writes the group's offsets.
  const neverCommits = facts.hasOwnOffsets && !facts.hasGroupOffsets && !isAlone && commitWaitMs === null;

  if (facts.isTransactional && !runsAgain(facts)) return null;
  if (facts.hasJustEnded) return { reason: 'delay', limitMs: Math.min(delayMs, commitWaitMs ?? Infinity) };
  if (runsAgain(facts)) return { reason: 'short runs', limitMs };
  if (facts.isLost) return null;
  if (facts.isBehind && !enableAutoCommit && !neverCommits) return { reason: 'uncommitted', limitMs };
  if (hasFailed && !facts.hasCommitted && !isAlone) return { reason: 'failure', limitMs };
  return null;
}

export function runsAgain({ shortRuns, hasFailed }: RunFacts): boolean {
  return shortRuns === SHORT_RUNS && !hasFailed;
}

/** Counts the runs in a row that have ended before the join. A member that stays for them has joined, so only a long run ends that. */
export function countShortRuns(before: number, { hasFailed, durationMs }: RunEnd, hasJoined: boolean): number {
  if (before === SHORT_RUNS) return hasJoined && durationMs >= LONG_RUN_MS ? 0 : before;
  return hasJoined || hasFailed ? 0 : before + 1;
}
