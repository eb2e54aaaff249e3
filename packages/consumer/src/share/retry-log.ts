/** Logs the failures that are retried. In an outage, thousands of waiting jobs fail twice a minute each, so most are only counted. */
import type { Platform } from '@millrace/platform';
import { failureFields } from '../run/dead-letter.js';
import type { Job } from './share-fetcher.js';

const PERIOD_MS = 10_000;
const LINES_PER_PERIOD = 10;

export class RetryLog {
  readonly #platform: Platform;
  #periodEndsMs = 0;
  #lines = 0;
  /** The failures since the last line. */
  #unlogged = 0;

  constructor(platform: Platform) {
    this.#platform = platform;
  }

  add({ record, failures }: Job, error: unknown): void {
    const nowMs = this.#platform.clock.monotonic();
    if (nowMs >= this.#periodEndsMs) {
      this.#periodEndsMs = nowMs + PERIOD_MS;
      this.#lines = 0;
    }
    if (this.#lines++ >= LINES_PER_PERIOD) {
      this.#unlogged++;
      return;
    }
    const fields = { ...failureFields(record, error, failures), ...(this.#unlogged > 0 && { unloggedFailures: this.#unlogged }) };
    this.#unlogged = 0;
    this.#platform.logger.warn('processing a record failed, trying again', fields);
  }
}
