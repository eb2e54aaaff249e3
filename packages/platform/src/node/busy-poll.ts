/**
 * Keeps the event loop awake between a response and the next request of a client that waits for nothing but that response. For a client on the
 * same machine, putting the core to sleep and waking it takes as long as the request. Slower clients never cause a poll.
 */

/** A request that follows a response within this time is quick. It is also the longest time of polling. */
const QUICK_MS = 0.2;
/** Any client is quick now and then by chance. */
const QUICK_IN_A_ROW = 8;

export interface PollEnvironment {
  /** Monotonic, in milliseconds. */
  now(): number;
  /** Runs after the event loop has looked for input once more, without sleeping. */
  soon(run: () => void): void;
}

/** One for each accepted connection. */
export class BusyPoll {
  readonly #environment: PollEnvironment;
  /** The time of the last response; null if bytes have arrived since. */
  #sentMs: number | null = null;
  #quickRequests = 0;
  #isPolling = false;

  constructor(environment: PollEnvironment) {
    this.#environment = environment;
  }

  received(): void {
    if (this.#sentMs === null) return;
    this.#quickRequests = this.#isDue() ? this.#quickRequests + 1 : 0;
    this.#sentMs = null;
  }

  sent(): void {
    this.#sentMs = this.#environment.now();
    if (this.#quickRequests >= QUICK_IN_A_ROW && !this.#isPolling) this.#poll();
  }

  readonly #poll = (): void => {
    this.#isPolling = this.#isDue();
    if (this.#isPolling) this.#environment.soon(this.#poll);
  };

  #isDue(): boolean {
    return this.#sentMs !== null && this.#environment.now() - this.#sentMs < QUICK_MS;
  }
}
