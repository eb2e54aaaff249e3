/**
 * Knows which call of the application's code, such as a handler or `onError`, the current code is part of. It follows a call through its
 * awaits. In a browser that ends at the first await, and later code counts as outside.
 */
import { runtime } from '#runtime';

/** Before Node.js 24, each context that is enabled slows down every promise of the process. So it is enabled only while calls run. */
export class CallContext {
  /** It holds a token, because a timer or socket that a call has opened keeps that in memory. */
  readonly #storage = runtime.asyncContext<object | undefined>();
  #calls = 0;
  #isReleasing = false;

  get token(): object | undefined {
    return this.#storage.getStore();
  }

  /** Call `end` once for each `begin`. */
  begin<Result>(token: object, work: () => Result): Result {
    this.#calls++;
    return this.#storage.run(token, work);
  }

  /** Gives a part of a call that has begun its own token. */
  within<Given>(token: object, work: (given: Given) => unknown, given: Given): unknown {
    return this.#storage.run(token, work, given);
  }

  end(): void {
    this.#calls--;
    if (this.#calls > 0 || this.#isReleasing) return;
    // The next call often follows at once, and switching off and on costs more than a short call.
    this.#isReleasing = true;
    runtime.afterTurn(() => {
      this.#isReleasing = false;
      if (this.#calls === 0) this.#storage.disable();
    });
  }

  /** For work that a call only triggers, and that must not count as part of it. */
  outside<Result>(work: () => Result): Result {
    return this.token === undefined ? work() : this.#storage.run(undefined, work);
  }
}

export class RunningCalls<Call> {
  readonly #context: CallContext;
  /** By their tokens. A timer that a call has started keeps the token, but stops counting as that call when it has ended. */
  readonly #calls = new Map<object | undefined, Call>();

  /** If calls that share a context are nested, only the inner one is current. */
  constructor(context: CallContext) {
    this.#context = context;
  }

  get current(): Call | undefined {
    return this.#calls.size === 0 ? undefined : this.#calls.get(this.#context.token);
  }

  get all(): Call[] {
    return [...this.#calls.values()];
  }

  /** The call runs until `end` gets the same token, also if `work` throws. */
  begin<Result>(token: object, call: Call, work: () => Result): Result {
    this.#calls.set(token, call);
    return this.#context.begin(token, work);
  }

  end(token: object): void {
    this.#calls.delete(token);
    this.#context.end();
  }

  has(token: object): boolean {
    return this.#calls.has(token);
  }
}
