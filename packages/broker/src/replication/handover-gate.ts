/**
 * Keeps a planned change of the leader from losing records that were acknowledged with acks=1. While the gate is closed, such writes wait
 * for every replica that could become the leader. The leadership may move as soon as those also have the earlier writes.
 *
 * For the last moment the gate is also sealed, and the leader refuses new writes. It could not respond to a write that still waits when the
 * leadership moves, and the retry of a producer without idempotence would be a duplicate.
 */
import type { Clock } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { OffsetWaiters } from '@millrace/storage';

/** The gate opens by itself if the handover is given up. It covers the time until the leader learns of its successor. */
export const HANDOVER_HOLD_MS = 10_000;
/** A handover that has not ended by then is stuck, and must not stop the writes. */
export const HANDOVER_SEAL_MS = 2000;
const MIN_UNSEALED_MS = 5000;

export class HandoverGate {
  /** The end of the writes that were acknowledged with acks=1, or that wait only for the leader's disk. */
  acknowledgedOffset = 0;
  /** The end of the log when the gate was last sealed. */
  sealedOffset = 0;
  readonly #clock: Clock;
  readonly #mayBeFenced: (() => boolean) | undefined;
  readonly #waiters = new OffsetWaiters<number>(ErrorCode.NONE);
  /** 0 while it is open, so that an ordinary write does not read the clock. */
  #closedUntilMs = 0;
  /** 0 unless it was sealed recently. */
  #sealedUntilMs = 0;

  /** @param mayBeFenced keeps the gate closed, because the controller may have moved the leadership already */
  constructor(clock: Clock, mayBeFenced?: () => boolean) {
    this.#clock = clock;
    this.#mayBeFenced = mayBeFenced;
  }

  get hasWaiters(): boolean {
    return !this.#waiters.isEmpty;
  }

  close(forMs: number): void {
    this.#closedUntilMs = Math.max(this.#closedUntilMs, this.#clock.monotonic() + forMs);
  }

  /** @param isUndecided whether the controller may still apply a requested in-sync set, which can complete the handover at any time */
  isClosed(isUndecided: boolean): boolean {
    if (this.#closedUntilMs > 0 && !isUndecided && this.#clock.monotonic() >= this.#closedUntilMs) this.#closedUntilMs = 0;
    return this.#closedUntilMs > 0 || this.#mayBeFenced?.() === true;
  }

  /** Another call neither extends a seal nor renews it at once, unless it seals the gate for good. */
  seal(forMs: number, endOffset: number): void {
    if (!this.isSealed() && (this.#sealedUntilMs === 0 || forMs === Infinity)) this.sealedOffset = endOffset;
    if (this.#sealedUntilMs === 0 || forMs === Infinity) this.#sealedUntilMs = this.#clock.monotonic() + forMs;
  }

  isSealed(): boolean {
    if (this.#sealedUntilMs === 0) return false;
    const leftMs = this.#sealedUntilMs - this.#clock.monotonic();
    if (leftMs < -MIN_UNSEALED_MS) this.#sealedUntilMs = 0;
    return leftMs > 0;
  }

  pass(offset: number): void {
    if (offset > this.acknowledgedOffset) this.acknowledgedOffset = offset;
  }

  wait(offset: number, run: (errorCode: number) => void): void {
    this.#waiters.add(offset, run);
  }

  release(offset: number): void {
    this.pass(offset);
    this.#waiters.reached(offset);
  }

  fail(beyond: number, errorCode: number): void {
    this.#waiters.fail(beyond, errorCode);
  }

  /** This replica has stopped leading. */
  reset(): void {
    this.acknowledgedOffset = this.#closedUntilMs = this.#sealedUntilMs = 0;
    this.fail(-1, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }
}
