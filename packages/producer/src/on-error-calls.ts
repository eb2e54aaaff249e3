/** Calls `onError`, and lets `flush` and `close` wait for the promises that it returns, also if it calls them itself. */
import { CallContext, ChangeSignal, RunningCalls } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { isPromise } from '@millrace/platform/value-kinds';
import { warn } from '@millrace/platform/warnings';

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
  /** A call holds no records, so it is its own token. The context is not shared, because `onError` can use another producer. */
  readonly #running = new RunningCalls<OnErrorCall>(new CallContext());
  readonly #changed: ChangeSignal;

  constructor(platform: Platform) {
    this.#platform = platform;
    this.#changed = new ChangeSignal(platform.timers);
  }

  get running(): OnErrorCall[] {
    return this.#running.all;
  }

  /** The call that the current code is part of. */
  get caller(): OnErrorCall | null {
    return this.#running.current ?? null;
  }

  /** An error of `onError` goes on to the process. It is also logged, because a program can exit as soon as `close` resolves. */
  run(resends: number, onError: () => unknown): void {
    const call = { resends, isWaiting: false };
    const fail = (error: unknown): never => {
      this.#platform.logger.error('onError has failed', { error });
      throw error;
    };
    let result: unknown;
    try {
      result = this.#running.begin(call, call, onError);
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
          warn(logger, 'MLR_SLOW_ON_ERROR', `onError has not finished within ${MAX_WAIT_MS} ms, so flush or close resolves without it`);
          return false;
        }
        await this.#changed.wait(leftMs);
      }
    }
    return true;
  }

  #end(call: OnErrorCall): void {
    this.#running.end(call);
    this.#changed.raise();
  }
}
