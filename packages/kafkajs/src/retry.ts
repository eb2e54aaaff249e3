/** The option `retry`: a number of attempts with growing waits between them. */
import type { RetryRule } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { MAX_INT32, refuse } from './arguments.js';
import { KafkaJSNumberOfRetriesExceeded } from './errors.js';
import type { SilentOutage } from './silent-outage.js';
import type { RetryOptions } from './types/client.js';

type Numbers = Required<Omit<RetryOptions, 'restartOnFailure'>>;

const usual: Numbers = { retries: 5, initialRetryTime: 300, multiplier: 2, maxRetryTime: 30_000, factor: 0.2 };
/** kafkajs has these defaults with NODE_ENV=test, and the time-outs of tests rely on them. */
const inTests: Numbers = { retries: 15, initialRetryTime: 50, multiplier: 1.5, maxRetryTime: 1_000, factor: 0.02 };

/** After this many retries, the waits are taken to grow no more. */
const GROWING_WAITS = 64;

export class Retry implements RetryRule {
  readonly numbers: Numbers;
  /** Set for a producer that has connected. */
  outage: SilentOutage | null = null;
  readonly #platform: Platform;

  constructor(platform: Platform, options: RetryOptions) {
    this.#platform = platform;
    this.numbers = { ...(process.env['NODE_ENV'] === 'test' ? inTests : usual) };
    for (const name of Object.keys(usual) as (keyof Numbers)[]) {
      this.numbers[name] = Number(options[name] ?? this.numbers[name]);
      if (!(this.numbers[name] >= 0)) refuse(`retry.${name}`, options[name], 'a number of at least 0');
    }
  }

  get retries(): number {
    return this.numbers.retries;
  }

  /** The sum of all waits. A consumer crashes after an outage of this length. */
  get totalMs(): number {
    const { retries } = this.numbers;
    let totalMs = retries > GROWING_WAITS ? (retries - GROWING_WAITS) * this.#plainMs(GROWING_WAITS) : 0;
    for (let count = 0; count < Math.min(retries, GROWING_WAITS); count++) totalMs += this.#plainMs(count);
    return Math.min(Math.ceil(totalMs) || 1, MAX_INT32);
  }

  afterFailures(failures: number): number {
    const { factor, maxRetryTime } = this.numbers;
    return Math.ceil(Math.min(maxRetryTime, this.#plainMs(failures - 1) * (1 + factor * (2 * this.#platform.random.float() - 1))));
  }

  isExcused(failure: Error, ageMs: number): boolean {
    return this.outage?.isExcused(failure, ageMs) === true;
  }

  exceeded(last: Error): KafkaJSNumberOfRetriesExceeded {
    const { retries } = this.numbers;
    return new KafkaJSNumberOfRetriesExceeded(last, { retryCount: retries, retryTime: this.afterFailures(retries + 1) });
  }

  #plainMs(retryCount: number): number {
    const { initialRetryTime, multiplier, maxRetryTime } = this.numbers;
    return Math.min(maxRetryTime, initialRetryTime * multiplier ** Math.min(retryCount, GROWING_WAITS));
  }
}

export function isMarkedRetriable(error: unknown): boolean {
  return (error as { retriable?: unknown } | null)?.retriable === true;
}

/** Kafka calls an unknown topic retriable, but an admin call reports it at once. */
export function isRetriedByAdmin(error: Error): boolean {
  return isMarkedRetriable(error) && (error as { type?: unknown }).type !== 'UNKNOWN_TOPIC_OR_PARTITION';
}
