/** The number of records that fit into one transaction. A batch that has timed out would time out again at the same size. */
import { hasTimeoutCode } from './failure-policy.js';

export class BatchLimit {
  maxRecords: number = Infinity;

  /** One slow call must not keep the batches small for the rest of the run. */
  onCommitted(records: number, tookMs: number, timeoutMs: number): void {
    if (records >= this.maxRecords && tookMs < timeoutMs / 4) this.maxRecords *= 2;
  }

  /** The broker reports a timeout as a stale producer epoch, so this adds the cause and the remedy to the error. */
  onFailed(error: unknown, records: number, tookMs: number, timeoutMs: number): void {
    if (tookMs < timeoutMs || !hasTimeoutCode(error)) return;
    this.maxRecords = Math.max(1, Math.floor((records * timeoutMs) / (2 * tookMs)));
    const remedy = records > 1 ? `raise it, or lower maxPollRecords to ${this.maxRecords}` : 'raise it';
    error.message += `. The call took ${Math.round(tookMs)} ms, longer than transactionTimeoutMs=${timeoutMs}: ${remedy}`;
  }
}
