/** Retries: which failures are worth one, and how long to wait before it. */
import { NetworkError, TLS_FAILED, type Random, type Timers } from '@millrace/platform';
import { isRetriable, KafkaError } from '@millrace/protocol';

/** Kafka's clients vary each wait by up to a fifth, so that they do not all return at once (KIP-144, KIP-580). */
const JITTER = 0.2;

export class Backoff {
  readonly #initialMs: number;
  readonly #maxMs: number;
  readonly #random: Random;
  readonly #jitter: number;

  /** @param jitter the fraction by which each wait can be shorter or longer */
  constructor(random: Random, initialMs: number, maxMs: number, jitter: number = JITTER) {
    this.#jitter = jitter;
    this.#random = random;
    this.#initialMs = initialMs;
    this.#maxMs = Math.max(initialMs, maxMs);
  }

  /** Milliseconds to wait after this many failures in a row. The wait doubles with each. */
  afterFailures(failures: number): number {
    const plain = Math.min(this.#maxMs, this.#initialMs * 2 ** Math.min(30, Math.max(0, failures - 1)));
    return plain * (1 - this.#jitter + 2 * this.#jitter * this.#random.float());
  }
}

/** Resolves after `delayMs`. */
export function pause(timers: Timers, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    timers.schedule(delayMs, resolve);
  });
}

/** True for a broken or refused connection, unless TLS refused it, and for the errors that Kafka calls retriable. */
export function isRetriableFailure(error: unknown): boolean {
  if (error instanceof NetworkError) return error.code !== 'ECONNABORTED' && error.code !== TLS_FAILED;
  return error instanceof KafkaError && isRetriable(error.code);
}
