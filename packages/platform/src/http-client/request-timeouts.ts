/** Limits how long a request waits for its connection, and for each further part of the exchange. The timers of undici can be a second off. */
import { NetworkError } from '../network.js';
import type { Timer, Timers } from '../timers.js';

export interface RequestTimeouts {
  readonly timers: Timers;
  readonly connectTimeoutMs: number | undefined;
  readonly readTimeoutMs: number | undefined;
}

export class RequestWaits {
  readonly #ending = new AbortController();
  /** Aborts with a NetworkError if a wait takes too long. */
  readonly signal: AbortSignal = this.#ending.signal;
  readonly #timeouts: RequestTimeouts;
  #timer: Timer | null = null;
  #hasEnded = false;

  constructor(timeouts: RequestTimeouts) {
    this.#timeouts = timeouts;
  }

  awaitConnection(): void {
    this.#await('connection', this.#timeouts.connectTimeoutMs);
  }

  awaitResponse(): void {
    this.#await('response', this.#timeouts.readTimeoutMs);
  }

  abort(reason: unknown): void {
    this.end();
    this.#ending.abort(reason);
  }

  end(): void {
    this.#hasEnded = true;
    this.#timer?.cancel();
  }

  #await(what: string, timeoutMs: number | undefined): void {
    this.#timer?.cancel();
    if (this.#hasEnded || timeoutMs === undefined) return;
    const giveUp = (): void => this.abort(new NetworkError('ETIMEDOUT', `no ${what} within ${timeoutMs} ms`));
    this.#timer = this.#timeouts.timers.schedule(timeoutMs, giveUp, { keepAlive: false });
  }
}
