/** How the clients wait for a change, and for a promise with a timeout. */
import type { Timers } from '@millrace/platform';
import { withTimeout } from '@millrace/platform/waiting';
import { runtime } from '#runtime';
import { abortable, onAbort } from './signals.js';

/** Wakes waiting calls when something has changed, such as a `poll` when records have arrived. */
export class ChangeSignal {
  readonly #timers: Timers;
  #waiters = new Map<() => void, () => boolean>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  raise(): void {
    for (const [resume, isDone] of this.#waiters) if (isDone()) resume();
  }

  /** Resolves at the next `raise`, after `timeoutMs`, or when the signal is aborted. */
  wait(timeoutMs: number, signal?: AbortSignal): Promise<void> {
    return signal?.aborted === true ? Promise.resolve() : this.#wait(() => true, timeoutMs, signal);
  }

  /** Resolves when `isDone`, which is checked now and at each `raise`, or after `timeoutMs`. */
  until(isDone: () => boolean, timeoutMs: number): Promise<void> {
    return isDone() ? Promise.resolve() : this.#wait(isDone, timeoutMs);
  }

  #wait(isDone: () => boolean, timeoutMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const resume = (): void => {
        timer?.cancel();
        forget();
        this.#waiters.delete(resume);
        // The dropped tables of a long-lived Map would keep these closures alive until the next full collection.
        if (this.#waiters.size === 0) this.#waiters = new Map();
        resolve();
      };
      const timer = timeoutMs === Infinity ? null : this.#timers.schedule(timeoutMs, resume);
      const forget = onAbort(signal, resume);
      this.#waiters.set(resume, isDone);
    });
  }
}

/** Resolves when `farewell` has ended, after `timeoutMs`, or when the signal is aborted. */
export function waitForFarewell(timers: Timers, farewell: Promise<void>, timeoutMs: number, signal?: AbortSignal): Promise<void> {
  return withTimeout(timers, timeoutMs, abortable(signal, farewell), () => {}).catch((error: unknown) => {
    if (signal?.aborted !== true) throw error;
  });
}

/** Runs `work` if the process has nothing left to do. The result cancels that. */
export function beforeExit(work: () => void): () => void {
  return runtime.beforeExit(work);
}
