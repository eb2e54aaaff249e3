/** Sleep, timeouts and exponential backoff. They are no members of `Timers`, because programs implement that interface themselves. */
import type { Random } from './random.js';
import type { Timers } from './timers.js';

/** Resolves after `delayMs`, or as soon as the signal is aborted. With `keepAlive: false` it does not keep the process alive. */
export function sleep(timers: Timers, delayMs: number, options?: { signal?: AbortSignal; keepAlive?: boolean }): Promise<void> {
  const signal = options?.signal;
  return new Promise((resolve) => {
    if (signal === undefined) return void timers.schedule(delayMs, resolve, options);
    if (signal.aborted) return resolve();
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = timers.schedule(delayMs, end, options);
    signal.addEventListener('abort', end);
  });
}

/** The outcome of `work`, or that of `onTimeout` if it takes longer. The work itself goes on. */
export function withTimeout<T>(
  timers: Timers,
  timeoutMs: number,
  work: Promise<T>,
  onTimeout: () => T | Promise<T>,
  options?: { keepAlive?: boolean },
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = timers.schedule(timeoutMs, () => resolve(onTimeout()), options);
    work.finally(() => timer.cancel()).then(resolve, reject);
  });
}

/** The wait after this many failures in a row. It is `initialMs` after the first, and doubles up to `maxMs`. */
export function backoffMs(failures: number, initialMs: number, maxMs: number = Infinity): number {
  return Math.min(maxMs, initialMs * 2 ** Math.min(30, Math.max(0, failures - 1)));
}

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
    const plain = backoffMs(failures, this.#initialMs, this.#maxMs);
    return plain * (1 - this.#jitter + 2 * this.#jitter * this.#random.float());
  }
}
