/** The records of one partition that a run has taken and not finished. A subclass decides in which order they reach which handler. */
import { partitionText } from '@millrace/network-client';
import type { HealthProblem, RetryRule } from '@millrace/network-client';
import type { Random, Timer } from '@millrace/platform';
import { Backoff } from '@millrace/platform/waiting';
import type { ConsumerRecord } from '../consumer-record.js';
import type { WorkPermit } from '../group/work-permit.js';
import type { Place } from '../handed-out.js';
import type { PartitionState } from '../partition-state.js';
import type { Runner } from './runner.js';

/** `health` reports a record that has outlasted the default retries. */
export const STUCK_AFTER_FAILURES = 5;

/** Nothing wakes a lane when its member is removed while the run stops. */
const PERMIT_CHECK_MS = 1_000;

/** Calls a handler for some records, one after the other. A rejection ends the run. */
export type Task = () => Promise<void>;

export abstract class Lane {
  readonly runner: Runner;
  readonly state: PartitionState;
  /** The number of its tasks in progress. */
  running = 0;
  /** Runs while the lane is postponed. */
  delay: Timer | null = null;
  /** A stop first fills the gaps before this offset. It stays -1 in a lane that leaves no gaps. */
  highestBegun = -1;
  /** No record begins from this offset on. Infinity until the lane stops. */
  stopOffset: number = Infinity;
  /** Abandoned or complete: a call that is still running no longer counts. */
  isOver = false;
  /** It has ended without waiting for its calls, so their records are processed again. */
  isAbandoned = false;
  readonly #seeks: number;

  constructor(runner: Runner, state: PartitionState) {
    this.runner = runner;
    this.state = state;
    this.#seeks = state.seeks;
  }

  /** Commits must not go beyond this record. */
  abstract get firstUnprocessed(): Place | undefined;

  /** The lane has no further task, and ends after those in progress. */
  abstract get isDone(): boolean;

  /** Returns null if no task can begin now. */
  abstract nextTask(): Task | null;

  /** How long the lane has no use for its records, so that their memory can be freed. Null if it needs them. */
  idleMs?(): number | null;

  /** Why the lane makes no progress, for `health`. */
  problem?(): HealthProblem | null;

  /** Whether a poll can have something to do once this lane has ended. */
  get needsPoll(): boolean {
    return true;
  }

  get isStopping(): boolean {
    return this.stopOffset < Infinity;
  }

  /** The application has moved the partition by a seek: its position no longer depends on these records. */
  get isMoved(): boolean {
    return this.state.seeks !== this.#seeks;
  }

  /** Drops the records that have not begun. The next ones wait for the calls in progress, to keep the order. */
  onSeek(): void {
    this.runner.stop(this, 0);
  }

  /** Moves the position back to the first unprocessed record, so that it is fetched again. */
  onEnd(): void {
    if (!this.isMoved && this.firstUnprocessed !== undefined) this.putBack(this.firstUnprocessed);
  }

  /** Waits until the permit is held, or the lane has no use for it any more. If the member was removed, the lane stops. */
  protected async awaitPermit(permit: WorkPermit, isEnding: () => boolean): Promise<void> {
    const isDecided = (): boolean => permit.isHeld || permit.isLost || isEnding();
    while (!isDecided()) await this.runner.stopped.until(isDecided, PERMIT_CHECK_MS);
    if (permit.isLost) this.runner.stop(this, 0);
  }

  /** After a truncation of the log the position can be before the record, and a seek would skip new ones. */
  protected putBack({ offset, leaderEpoch }: Place): void {
    if (!this.state.hasPosition || this.state.position > offset) this.state.seek(offset, leaderEpoch);
  }
}

/** Counts the failures of a handler at one record. A handler that gets further has all its retries again. */
export class HandlerRetries {
  readonly #rule: RetryRule & { readonly retries: number };
  #offset = -1;
  #failures = 0;

  constructor(rule: RetryRule & { readonly retries: number }) {
    this.#rule = rule;
  }

  failuresAt(offset: number): number {
    return offset === this.#offset ? this.#failures : 0;
  }

  /** Counts a failure. Returns the wait before the next attempt, or null if the retries are used up. */
  fail(offset: number): number | null {
    const earlier = this.failuresAt(offset);
    this.#offset = offset;
    this.#failures = earlier + 1;
    return earlier < this.#rule.retries ? this.#rule.afterFailures(this.#failures) : null;
  }
}

export interface RetrySettings {
  readonly retries: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
}

export function handlerRetries(random: Random, { retries, retryBackoffMs, retryBackoffMaxMs }: RetrySettings): HandlerRetries {
  const backoff = new Backoff(random, retryBackoffMs, retryBackoffMaxMs);
  return new HandlerRetries({ retries, afterFailures: (failures) => backoff.afterFailures(failures) });
}

export function stuckProblem(record: ConsumerRecord, failures: number): HealthProblem | null {
  if (failures <= STUCK_AFTER_FAILURES) return null;
  return { code: 'RECORD_STUCK', text: `${partitionText(record)} is stuck at offset ${record.offset}, which has failed ${failures} times` };
}
