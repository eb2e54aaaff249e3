/**
 * Approves every removal from a log. Each segment leaves through `remove`, and each tombstone and transaction marker through `copies`.
 * A job that rewrites segments must have the log's claim. Retention waits for that job, unless the disk is full. Whatever cannot wait revokes
 * the claim, and the job ends at its next check, before it touches another segment.
 */
import type { LogSegment } from '../segment/log-segment.js';
import { LogCopies } from './log-copies.js';
import type { Log } from './log.js';
import { RemovalQueue } from './removal-queue.js';

/** The log has changed under a job. Nothing is wrong with it, and the job can begin again. */
export class JobAborted extends Error {
  override readonly name: string = 'JobAborted';
}

export interface Claim {
  /** Throws `JobAborted` if the claim was revoked, or the error of a failed log. Call it after every `await`. */
  check(): void;
  /** Removes a segment that the job has replaced. */
  remove(segment: LogSegment): void;
  release(): void;
}

/** Deleting a segment renames four files. */
export const SEGMENTS_PER_STEP = 8;

export class LogRemovals extends RemovalQueue {
  readonly copies: LogCopies;
  /** Writes the log start offset to its checkpoint, and resolves with false if that fails. Null for a log without a log directory. */
  checkpointStart: (() => Promise<boolean>) | null = null;
  readonly #log: Log;
  #savedStart = { offset: 0, truncations: 0 };
  #isSavingStart = false;
  #claim: { revokedBecause: string | null } | null = null;
  #isRetentionDue = false;
  #isRetired = false;

  constructor(log: Log, names: readonly string[]) {
    super(log.environment);
    this.#log = log;
    this.copies = new LogCopies(log, names);
  }

  /** Whether the log is closed, or another one has taken its place. No job may begin on it. */
  get isRetired(): boolean {
    return this.#isRetired;
  }

  /** Throws `JobAborted` if another job has the claim, or if retention comes first. */
  claim(): Claim {
    if (this.#isRetired || this.#claim !== null || this.#isRetentionDue) throw new JobAborted('the log is closed or in use');
    const state: { revokedBecause: string | null } = (this.#claim = { revokedBecause: null });
    return {
      check: () => {
        if (this.#log.failure !== null) throw this.#log.failure;
        if (state.revokedBecause !== null) throw new JobAborted(state.revokedBecause);
      },
      remove: (segment) => super.remove(segment, this.#log.config.fileDeleteDelayMs),
      release: () => {
        this.#claim = null;
        if (this.#isRetentionDue) this.#catchUpRetention();
      },
    };
  }

  revoke(reason: string): void {
    if (this.#claim !== null) this.#claim.revokedBecause ??= reason;
  }

  retire(): void {
    this.#isRetired = true;
    this.revoke('the log was closed or moved');
  }

  /** If this returns false, retention runs as soon as the claim is released. */
  approvesRetention(): boolean {
    if (this.#claim === null || this.#log.space?.isFull === true) return true;
    this.#isRetentionDue = true;
    return false;
  }

  /**
   * Whether the records before `offset`, which is at most the log start offset, may go. Only the checkpoint says where a tiered log starts.
   * Without it, a crash would bring back the remote segments, with a gap behind them. If this returns false, retention runs again later.
   */
  approvesStart(offset: number): boolean {
    const { config, logStartOffset, truncations, space } = this.#log;
    if (config.tiering === null || this.checkpointStart === null) return true;
    if (truncations === this.#savedStart.truncations && offset <= this.#savedStart.offset) return true;
    if (this.#isSavingStart) return false;
    this.#isSavingStart = true;
    void this.checkpointStart().then((isSaved) => {
      this.#isSavingStart = false;
      // Only the deletion can make room for the checkpoint.
      if (!isSaved && space?.isFull !== true) return;
      this.#savedStart = { offset: logStartOffset, truncations };
      this.#catchUpRetention();
    });
    return false;
  }

  override remove(segment: LogSegment, delayMs: number): void {
    this.revoke('a segment was removed');
    this.#log.summary.release(segment.baseOffset);
    super.remove(segment, delayMs);
  }

  /** Otherwise a log that is cleaned again and again would never be free when retention looks at it. */
  #catchUpRetention(): void {
    const { clock, timers } = this.#log.environment;
    this.#isRetentionDue = false;
    try {
      this.#isRetentionDue = !this.#isRetired && this.#log.startRetention(clock.now(), SEGMENTS_PER_STEP) === SEGMENTS_PER_STEP;
    } catch (error) {
      this.#log.fail(error);
    }
    if (this.#isRetentionDue) timers.soon(() => this.#catchUpRetention());
  }
}
