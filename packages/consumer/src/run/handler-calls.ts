/**
 * Knows which handler is calling the consumer. A handler passes the consumer itself to `commit`, `sendOffsets` and `close`, so only its
 * asynchronous context can tell.
 */
import { CallContext, RunningCalls } from '@millrace/network-client/internal';
import type { Timers } from '@millrace/platform';

/** How long a handler that ends its own run is given to return, in case that it does not await the end. */
const RETURN_WAIT_MS = 1_000;

/** One for all consumers, because each context has its cost. */
const context = new CallContext();

export class HandlerCalls<Call extends { readonly isAbandoned: boolean }> {
  readonly #timers: Timers;
  readonly #running = new RunningCalls<Call>(context);
  readonly #ending = new WeakSet<Call>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get current(): Call | undefined {
    return this.#running.current;
  }

  /** Includes the abandoned calls that have not returned. */
  get running(): Call[] {
    return this.#running.all;
  }

  async run<Result>(call: Call, work: () => Promise<Result>): Promise<Result> {
    const token = {};
    try {
      return await this.#running.begin(token, call, work);
    } finally {
      this.#running.end(token);
    }
  }

  /**
   * Resolves with `ended`, the end of the run. That waits for the handlers, so a handler that awaits it would wait for itself: it goes on
   * as soon as only such handlers are left, after `beforeResume`.
   */
  awaitEnd(ended: Promise<void>, beforeResume: () => Promise<unknown>): Promise<void> {
    const call = this.current;
    if (call === undefined) return ended;
    this.#ending.add(call);
    return new Promise((resolve, reject) => {
      ended.then(resolve, reject);
      const check = (): void => {
        const awaited = this.running.filter(({ isAbandoned }) => !isAbandoned);
        if (!awaited.includes(call)) return;
        if (awaited.every((one) => this.#ending.has(one))) beforeResume().then(() => resolve(), reject);
        else this.#timers.schedule(RETURN_WAIT_MS, check, { keepAlive: false });
      };
      this.#timers.schedule(RETURN_WAIT_MS, check, { keepAlive: false });
    });
  }
}

/** For work that a handler only triggers. A rebalance listener in `close` must not count as the handler that has called `close`. */
export function outsideHandler<Result>(work: () => Result): Result {
  return context.outside(work);
}
