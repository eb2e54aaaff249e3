/**
 * Keeps a planned change of the leader from losing records that were acknowledged with acks=1. While the gate is closed, such writes wait
 * for every replica that could become the leader. The leadership may move as soon as those also have the earlier writes.
 *
 * For the last moment the gate is also sealed, and the leader refuses new writes. It could not respond to a write that still waits when the
 * leadership moves, and the retry of a producer without idempotence would be a duplicate.
 */
import type { Clock } from '@millrace/platform';

/** The gate opens by itself if the handover is given up. It covers the time until the leader learns of its successor. */
export const HANDOVER_HOLD_MS = 10_000;
/** A handover that has not ended by then is stuck, and must not stop the writes. */
export const HANDOVER_SEAL_MS = 2000;
const MIN_UNSEALED_MS = 5000;

/** With `mayBeFenced` the gate is closed too, because the controller may have moved the leadership already. */
export type GateState = 'open' | 'closed' | 'mayBeFenced';

export class HandoverGate {
  /** The end of the log when the gate was last sealed. */
  sealedOffset = 0;
  readonly #clock: Clock;
  readonly #mayBeFenced: (() => boolean) | undefined;
  /** 0 while it is open, so that an ordinary write does not read the clock. */
  #closedUntilMs = 0;
  /** 0 unless it was sealed recently. */
  #sealedUntilMs = 0;

  constructor(clock: Clock, mayBeFenced?: () => boolean) {
    this.#clock = clock;
    this.#mayBeFenced = mayBeFenced;
  }

  close(forMs: number): void {
    this.#closedUntilMs = Math.max(this.#closedUntilMs, this.#clock.monotonic() + forMs);
  }

  /** @param isUndecided whether the controller may still apply a requested in-sync set, which can complete the handover at any time */
  state(isUndecided: boolean): GateState {
    if (this.#closedUntilMs > 0 && !isUndecided && this.#clock.monotonic() >= this.#closedUntilMs) this.#closedUntilMs = 0;
    if (this.#mayBeFenced?.() === true) return 'mayBeFenced';
    return this.#closedUntilMs > 0 ? 'closed' : 'open';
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

  /** This replica has stopped leading. */
  reset(): void {
    this.#closedUntilMs = this.#sealedUntilMs = 0;
  }
}
