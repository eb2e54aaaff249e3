/** Reports a worker whose slots stay idle because a job must run alone, or several such jobs in a row. */
import { partitionText, type HealthProblem } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';
import type { Job } from './share-fetcher.js';

const REPORT_AFTER_MS = 10_000;
/** Between two such jobs, the worker fetches the next one. That does not end the wait of the others. */
const LONGEST_GAP_MS = 2_000;

export class LoneWait {
  readonly #platform: Platform;
  readonly #loneJob: () => Job | undefined;
  readonly #warnings: WarningLimit;
  #sinceMs = 0;
  #lastSeenMs = -Infinity;

  /** @param loneJob the job that keeps a slot idle, if any */
  constructor(platform: Platform, loneJob: () => Job | undefined) {
    this.#platform = platform;
    this.#loneJob = loneJob;
    this.#warnings = new WarningLimit(platform.clock);
  }

  get problem(): HealthProblem | null {
    const record = this.#loneJob()?.record;
    if (record === undefined || this.#lastSeenMs - this.#sinceMs < REPORT_AFTER_MS) return null;
    const cause = `offset ${record.offset} of ${partitionText(record)} must run alone at its delivery ${record.deliveryCount}`;
    return { code: 'RECORD_STUCK', text: `the worker begins no other records, because ${cause}. It may have crashed earlier workers` };
  }

  /** Call it at least once a second while the worker runs. */
  check(): void {
    if (this.#loneJob() === undefined) return;
    const nowMs = this.#platform.clock.monotonic();
    if (nowMs - this.#lastSeenMs > LONGEST_GAP_MS) this.#sinceMs = nowMs;
    this.#lastSeenMs = nowMs;
    const { problem } = this;
    if (problem !== null && this.#warnings.allows()) this.#platform.logger.warn(problem.text);
  }

  /** Call it when a job begins that does not run alone. */
  end(): void {
    this.#sinceMs = 0;
    this.#lastSeenMs = -Infinity;
  }
}
