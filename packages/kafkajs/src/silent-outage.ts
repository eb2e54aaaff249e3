/**
 * Lets a producer's calls outlast a silent broker for as long as in kafkajs. That keeps its connection after a timeout, so each retry waits a
 * whole `requestTimeout`. We close the connection, and the attempts to open another one would use up the retries within seconds.
 */
import type { NetworkClient } from '@millrace/network-client';
import { NetworkError } from '@millrace/platform';
import { causesOf } from './translate-error.js';

/** After a refusal, kafkajs has lost its connection too. */
const silenceCodes: ReadonlySet<string> = new Set(['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH', 'ENETDOWN', 'ENOTFOUND', 'EAI_AGAIN']);

export class SilentOutage {
  /** Addresses without a connection since a request timed out. */
  readonly #silent = new Set<string>();
  readonly #failures = new WeakSet<Error>();
  readonly #longestMs: number;

  constructor({ events, settings }: NetworkClient, retries: number) {
    this.#longestMs = (retries + 1) * settings.requestTimeoutMs;
    events.on('disconnect', ({ broker, error }) => {
      if (error instanceof NetworkError && error.code === 'ETIMEDOUT') this.#silent.add(broker);
    });
    events.on('connect', ({ broker }) => this.#silent.delete(broker));
    events.on('connectFailed', ({ error }) => {
      if (this.#silent.size > 0 && error instanceof NetworkError && silenceCodes.has(error.code)) this.#failures.add(error);
    });
  }

  /** Only a failure to connect is excused. A request that was sent may have been written, so it counts. */
  isExcused(failure: Error, ageMs: number): boolean {
    return ageMs < this.#longestMs && causesOf(failure).some((cause) => this.#failures.has(cause));
  }
}
