/**
 * Knows which handler is calling the consumer. A handler passes the consumer itself to `commit`, `sendOffsets` and `close`, so only its
 * asynchronous context can tell. In a browser it ends at the handler's first await, and later calls count as from outside.
 */
import { asyncContext } from '@millrace/network-client/internal';
import type { Timers } from '@millrace/platform';

/** How long a handler that ends its own run is given to return, in case that it does not await the end. */
const RETURN_WAIT_MS = 1_000;

/** One for all consumers, because each instance has its cost. It holds a token that keeps no records in memory. */
const context = asyncContext<object | undefined>();
let callsInProcess = 0;

export class HandlerCalls<Call extends { readonly isAbandoned: boolean }> {
  readonly #timers: Timers;
  /** By their tokens. A timer that a handler has started keeps the token, but stops counting as the handler when that has returned. */
  readonly #running = new Map<object | undefined, Call>();
  readonly #ending = new WeakSet<Call>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get current(): Call | undefined {
    return this.#running.size === 0 ? undefined : this.#running.get(context.getStore());
  }

  /** Includes the abandoned calls that have not returned. */
  get running(): Call[] {
    return [...this.#running.values()];
  }

  async run<Result>(call: Call, work: () => Promise<Result>): Promise<Result> {
    const token = {};
    this.#running.set(token, call);
    callsInProcess++;
    try {
      return await context.run(token, work);
    } finally {
      this.#running.delete(token);
      callsInProcess--;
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

/** Call when a run has ended. Before Node.js 24, the context slows down all promises until it is disabled. The next handler enables it again. */
export function releaseHandlerContext(): void {
  if (callsInProcess === 0) context.disable();
}

/** For work that a handler only triggers. A rebalance listener in `close` must not count as the handler that has called `close`. */
export function outsideHandler<Result>(work: () => Result): Result {
  return context.getStore() === undefined ? work() : context.run(undefined, work);
}
