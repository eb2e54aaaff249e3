/**
 * Knows which handler is calling the consumer. A handler passes the consumer itself to `commit`, `sendOffsets` and `close`, so only its
 * asynchronous context can tell.
 */
import { CallContext } from '@millrace/network-client';
import type { Timers } from '@millrace/platform';

/** How long a handler that ends its own run is given to return, in case that it does not await the end. */
const RETURN_WAIT_MS = 1_000;

/** One for all consumers, because each context has its cost. */
const context = new CallContext();

/** A timer or socket that a handler has opened keeps its token in memory, so that refers to no records. */
interface Token {
  readonly scope: Scope;
}

/** One for each call, which can invoke its handler for many records in a row. */
export class Scope {
  /** That of the latest invocation. Code with an earlier token was started by a handler that has returned, and cannot wait for it. */
  token: Token = { scope: this };

  /** Whether the current code is a part of the latest invocation. */
  get isCurrent(): boolean {
    return currentToken() === this.token;
  }

  invoke<Given>(handler: (given: Given) => unknown, given: Given): unknown {
    this.token = { scope: this };
    return context.within(this.token, handler, given);
  }

  /** Runs `work` as the only invocation, outside of `HandlerCalls`. */
  async follow(work: () => unknown): Promise<void> {
    try {
      await context.begin(this.token, work);
    } finally {
      context.end();
    }
  }
}

export class HandlerCalls<Call extends { readonly isAbandoned: boolean }> {
  readonly #timers: Timers;
  /** It is replaced whenever it is empty, for the same reason as `Runner.lanes`. */
  #running = new Map<Scope | undefined, Call>();
  /** The invocations that have timed out and not returned. One that hangs for ever must not stay in memory. */
  readonly #disowned = new WeakMap<Token, Call>();
  readonly #ending = new WeakSet<Call>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get current(): Call | undefined {
    const token = currentToken();
    return token === undefined ? undefined : (this.#disowned.get(token) ?? this.#running.get(token.scope));
  }

  /** Includes the abandoned calls that have not returned. */
  get running(): Call[] {
    return [...this.#running.values()];
  }

  async run<Result>(call: Call, work: () => Promise<Result>, scope: Scope = new Scope()): Promise<Result> {
    this.#running.set(scope, call);
    try {
      return await context.begin(scope.token, work);
    } finally {
      this.#running.delete(scope);
      if (this.#running.size === 0) this.#running = new Map();
      context.end();
    }
  }

  /** The latest invocation in the scope counts as `call` until it has `returned`, and so do the listeners that `abort` calls. */
  disown({ token }: Scope, call: Call, abort: () => void, returned: Promise<unknown>): void {
    this.#disowned.set(token, call);
    context.begin(token, abort);
    void returned.finally(() => {
      this.#disowned.delete(token);
      context.end();
    });
  }

  /**
   * Resolves with `ended`, the end of the run. That waits for the handlers, so a handler that awaits it would wait for itself: it goes on
   * as soon as only such handlers are left, after `beforeResume`.
   */
  awaitEnd(ended: Promise<void>, beforeResume: () => Promise<unknown>): Promise<void> {
    const call = this.current;
    const token = currentToken();
    if (call === undefined || token !== token?.scope.token) return ended;
    this.#ending.add(call);
    return new Promise((resolve, reject) => {
      ended.then(resolve, reject);
      const check = (): void => {
        const awaited = this.running.filter(({ isAbandoned }) => !isAbandoned);
        if (!awaited.includes(call) || token !== token?.scope.token) return;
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

function currentToken(): Token | undefined {
  return context.token as Token | undefined; // only this file gives tokens to the context
}
