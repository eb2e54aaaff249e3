/** Calls `onError`, and lets `flush` and `close` wait for the promises that it returns, also if it calls them itself. */
import { asyncContext, ChangeSignal } from '@millrace/network-client/internal';
import type { Platform } from '@millrace/platform';
import { isPromise } from '@millrace/platform/internal/value-kinds';

export interface OnErrorCall {
  /** How many calls in a row have sent these records to the closed producer. */
  readonly resends: number;
  /** It has called `flush` or `close`. Two such calls that waited for each other would never end. */
  isWaiting: boolean;
}

/** `onError` can wait for the caller of `flush` in ways that are not visible here, such as a lock. */
export const MAX_WAIT_MS = 30_000;

export class OnErrorCalls {
  readonly #platform: Platform;
  readonly #running = new Set<OnErrorCall>();
  readonly #context = asyncContext<OnErrorCall>();
  readonly #changed: ChangeSignal;

  constructor(platform: Platform) {
    this.#platform = platform;
    this.#changed = new ChangeSignal(platform.timers);
  }

  get running(): OnErrorCall[] {
    return [...this.#running];
  }

  /** The call that the current code is part of. */
  get caller(): OnErrorCall | null {
    const call = this.#context.getStore();
    return call !== undefined && this.#running.has(call) ? call : null;
  }

  /** An error of `onError` goes on to the process. It is also logged, because a program can exit as soon as `close` resolves. */
  run(resends: number, onError: () => unknown): void {
    const call = { resends, isWaiting: false };
    const fail = (error: unknown): never => {
      this.#platform.logger.error('onError has failed', { error });
      throw error;
    };
    this.#running.add(call);
    let result: unknown;
    try {
      result = this.#context.run(call, onError);
    } catch (error) {
      this.#end(call);
      fail(error);
    }
    if (!isPromise(result)) return this.#end(call);
    void Promise.resolve(result)
      .catch(fail)
      .finally(() => this.#end(call));
  }

  /** Call it at the start of `flush` and `close`. Returns whether they were called from `onError`. */
  markCaller(): boolean {
    const { caller } = this;
    if (caller === null) return false;
    caller.isWaiting = true;
    this.#changed.raise();
    return true;
  }

  /** Resolves with true when these calls have ended, or with false at the deadline. */
  async ended(calls: readonly OnErrorCall[], isFromOnError: boolean, deadlineMs: number): Promise<boolean> {
    const { clock, logger } = this.#platform;
    for (const call of calls) {
      while (this.#running.has(call) && !(isFromOnError && call.isWaiting)) {
        const leftMs = deadlineMs - clock.monotonic();
        if (leftMs < 1) {
          logger.warn(`onError has not finished within ${MAX_WAIT_MS} ms, so flush or close resolves without it`);
          return false;
        }
        await this.#changed.wait(leftMs);
      }
    }
    return true;
  }

  #end(call: OnErrorCall): void {
    this.#running.delete(call);
    // In Node.js 20, an enabled context slows down every promise of the process.
    if (this.#running.size === 0) this.#context.disable();
    this.#changed.raise();
  }
}
