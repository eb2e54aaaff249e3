/**
 * Measures how long the records of a run with `transaction` have waited since the last of them was committed, for `health`. The run keeps
 * retrying during any outage, so nothing else shows a supervisor that it is stuck. The time of handlers does not count.
 */
import type { Clock } from '@millrace/platform';

const STUCK_AFTER_MS = 60_000;

export class CommitWait {
  readonly #clock: Clock;
  /** The number of waits in progress. The commit of an abandoned call can go on while the next call waits for its turn. */
  #waits = 0;
  #handler: object | null = null;
  /** The sum until `#changedMs`. */
  #waitedMs = 0;
  #changedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The time without a commit if that is a minute or more, and otherwise null. */
  get stuckMs(): number | null {
    const waitedMs = this.#waitedUntil(this.#clock.monotonic());
    return waitedMs >= STUCK_AFTER_MS ? waitedMs : null;
  }

  /** Counts the time until the promise settles. */
  count<T>(waiting: Promise<T>): Promise<T> {
    this.#update();
    this.#waits++;
    return waiting.finally(() => {
      this.#update();
      this.#waits--;
    });
  }

  /** Stops counting while the handler runs, but at most until its transaction ends: an abandoned handler may never return. */
  async exclude(handler: () => unknown): Promise<void> {
    this.#update();
    const own = (this.#handler = {});
    try {
      await handler();
    } finally {
      if (this.#handler === own) this.endExclusion();
    }
  }

  endExclusion(): void {
    this.#update();
    this.#handler = null;
  }

  onCommitted(): void {
    this.#update();
    this.#waitedMs = 0;
  }

  #update(): void {
    const nowMs = this.#clock.monotonic();
    this.#waitedMs = this.#waitedUntil(nowMs);
    this.#changedMs = nowMs;
  }

  #waitedUntil(nowMs: number): number {
    const elapsedMs = nowMs - this.#changedMs;
    // The records may have gone to another consumer. Their wait says nothing about those that arrive much later.
    if (this.#waits === 0) return elapsedMs < STUCK_AFTER_MS ? this.#waitedMs : 0;
    return this.#handler === null ? this.#waitedMs + elapsedMs : this.#waitedMs;
  }
}
