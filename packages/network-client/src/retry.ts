/** Which failures are worth a retry, and the one loop that retries requests. */
import { NetworkError, type Platform, TLS_FAILED } from '@millrace/platform';
import { isRetriable, KafkaError } from '@millrace/protocol/internal';
import { ChangeSignal } from './waits.js';

/** True for a broken or refused connection, unless TLS refused it, and for the errors that Kafka calls retriable. */
export function isRetriableFailure(error: unknown): boolean {
  if (error instanceof NetworkError) return error.code !== 'ECONNABORTED' && error.code !== TLS_FAILED;
  return error instanceof KafkaError && isRetriable(error.code);
}

export interface RetryRule {
  /** The limit for one call. Undefined: only the call's timeout limits it. */
  readonly retries?: number;
  /** The wait after this many failures in a row. */
  afterFailures(failures: number): number;
  /** Whether this failure of a call of this age does not count against `retries`. */
  isExcused?(failure: Error, ageMs: number): boolean;
}

/** All retries of one client follow its policy, so that closing the client reaches each of them. */
export class RetryPolicy {
  readonly rule: RetryRule;
  readonly #platform: Platform;
  readonly #ended: ChangeSignal;
  #ending: { readonly sinceMs: number; readonly graceMs: number } | null = null;

  constructor(platform: Platform, rule: RetryRule) {
    this.#platform = platform;
    this.rule = rule;
    this.#ended = new ChangeSignal(platform.timers);
  }

  get isEnding(): boolean {
    return this.#ending !== null;
  }

  /** From now on, each call retries for at most `graceMs`. When one has used that up, the others give up too, or their waits would add up. */
  end(graceMs: number = 0): void {
    if (graceMs < (this.#ending?.graceMs ?? Infinity)) this.#ending = { sinceMs: this.#platform.clock.monotonic(), graceMs };
    this.#ended.raise();
  }

  /** Repeats `attempt` until it succeeds. `beforeWait` gives up by throwing. @throws the last failure, or the reason of the signal */
  async run<T>(
    attempt: (retryCount: number) => Promise<T>,
    beforeWait?: (error: Error, waitMs: number) => void | Promise<void>,
    signal?: AbortSignal,
    rule: RetryRule = this.rule,
  ): Promise<T> {
    const { clock } = this.#platform;
    const begunMs = clock.monotonic();
    const isOverIn = (waitMs: number): boolean =>
      this.#ending !== null && clock.monotonic() + waitMs >= Math.max(begunMs, this.#ending.sinceMs) + this.#ending.graceMs;
    for (let retryCount = 0; ;) {
      try {
        signal?.throwIfAborted();
        return await attempt(retryCount);
      } catch (error) {
        signal?.throwIfAborted();
        const waitMs = rule.afterFailures(retryCount + 1);
        if (isOverIn(waitMs)) this.end();
        const counts = rule.isExcused?.(error as Error, clock.monotonic() - begunMs) !== true;
        if ((counts && retryCount >= (rule.retries ?? Infinity)) || isOverIn(0)) throw error;
        if (counts) retryCount++;
        await beforeWait?.(error as Error, waitMs);
        if (!isOverIn(waitMs)) await this.#ended.wait(waitMs, signal);
        if (isOverIn(0)) throw error;
      }
    }
  }
}
