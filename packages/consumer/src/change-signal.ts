/** Wakes a waiting `poll` when something has changed: fetched records, a rebalance, a failure. */
import { onAbort } from '@millrace/network-client/internal';
import type { Timers } from '@millrace/platform';

export class ChangeSignal {
  readonly #timers: Timers;
  #waiters = new Set<() => void>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Wakes all waiters. */
  raise(): void {
    const waiters = this.#waiters;
    if (waiters.size === 0) return;
    this.#waiters = new Set();
    for (const resume of waiters) resume();
  }

  /** Resolves at the next `raise`, after `timeoutMs`, or when the signal is aborted. */
  wait(timeoutMs: number, signal?: AbortSignal): Promise<void> {
    if (signal?.aborted === true) return Promise.resolve();
    return new Promise((resolve) => {
      const resume = (): void => {
        timer.cancel();
        forget();
        this.#waiters.delete(resume);
        resolve();
      };
      const timer = this.#timers.schedule(timeoutMs, resume);
      const forget = onAbort(signal, resume);
      this.#waiters.add(resume);
    });
  }
}
