/** The time that the caller of a check still waits. Each node passes what is left of it on to the nodes that it asks. */
import type { Platform } from '@millrace/platform';
import { sleep, withTimeout } from '@millrace/platform/waiting';

const MARGIN_SHARE = 0.1;
const POLL_MS = 50;

export class Deadline {
  readonly #platform: Platform;
  readonly #endMs: number;

  constructor(platform: Platform, timeoutMs: number) {
    this.#platform = platform;
    this.#endMs = platform.clock.monotonic() + timeoutMs;
  }

  get leftMs(): number {
    return Math.max(0, Math.floor(this.#endMs - this.#platform.clock.monotonic()));
  }

  /** An earlier deadline, which leaves time to deliver the result. */
  withMargin(): Deadline {
    return new Deadline(this.#platform, this.leftMs * (1 - MARGIN_SHARE));
  }

  /** The result of the work, or `late`. */
  race<T>(work: Promise<T>, late: T): Promise<T> {
    return withTimeout(this.#platform.timers, this.leftMs, work, () => late, { keepAlive: false });
  }

  async until(isDone: () => boolean): Promise<void> {
    while (!isDone() && this.leftMs > 0) await sleep(this.#platform.timers, Math.min(POLL_MS, this.leftMs), { keepAlive: false });
  }
}
