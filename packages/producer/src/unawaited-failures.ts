/** Reports failed records whose promise nobody looked at: to `onError`, or to the log when there is none. */
import type { Platform } from '@millrace/platform';
import type { ProducerBatch } from './producer-batch.js';
import type { Data, ProducerRecord, RecordMetadata } from './producer-record.js';
import { PromiseOnDemand } from './record-promise.js';

/** Records that failed for the same reason, as `onError` gets them. */
export interface FailedRecords {
  readonly topic: string;
  /** Null if the records failed before a partition was chosen. */
  readonly partition: number | null;
  /** The records as they would have been written. They can be sent again or stored elsewhere. */
  readonly records: readonly (ProducerRecord & { value: Data })[];
}

export type OnError = (error: Error, failed: FailedRecords) => void;

interface WatchedRecord {
  readonly record: ProducerRecord;
  readonly outcome: PromiseOnDemand<RecordMetadata>;
}

interface FailedGroup {
  readonly error: Error;
  readonly topic: string;
  readonly partition: number | null;
  readonly watched: WatchedRecord[];
}

export class UnawaitedFailures {
  readonly #platform: Platform;
  readonly #onError: OnError;
  /** The flush that is under way, if any. */
  readonly #flushing: () => Promise<void> | null;
  /** Failures that are not reported yet. */
  readonly #groups: FailedGroup[] = [];

  constructor(platform: Platform, onError: OnError | undefined, flushing: () => Promise<void> | null) {
    this.#platform = platform;
    this.#flushing = flushing;
    this.#onError =
      onError ??
      ((error, { topic, partition, records }) =>
        platform.logger.error('records were not written, and nobody awaited them', {
          topic,
          partition,
          records: records.length,
          error: error.message,
        }));
  }

  /** Reports the records of a failed batch that nobody awaits. */
  batchFailed(batch: ProducerBatch, error: Error): void {
    this.#afterCallers(() => {
      const records = batch.unawaitedRecords();
      if (records.length > 0)
        this.#onError(error, {
          topic: batch.format.topic,
          partition: batch.format.partition,
          records: records as FailedRecords['records'],
        });
    });
  }

  /**
   * Returns the outcome of a record that is not in a batch yet. `appended` resolves with its outcome in the batch, in an array because a
   * promise within a promise would be awaited; from then on the batch reports the record.
   */
  watch(record: ProducerRecord, appended: Promise<readonly [Promise<RecordMetadata>]>): Promise<RecordMetadata> {
    const outcome = new PromiseOnDemand(() => appended.then(([pending]) => pending));
    appended.catch((error: Error) => this.#add(error, { record, outcome }));
    return outcome;
  }

  /** Records that fail together share their error, and one report. */
  #add(error: Error, { record, outcome }: WatchedRecord): void {
    const { topic, partition = null } = record;
    const same = this.#groups.find((group) => group.error === error && group.topic === topic && group.partition === partition);
    if (same !== undefined) {
      same.watched.push({ record, outcome });
      return;
    }
    const group = { error, topic, partition, watched: [{ record, outcome }] };
    this.#groups.push(group);
    this.#afterCallers(() => {
      this.#groups.splice(this.#groups.indexOf(group), 1);
      const records = group.watched.filter((watched) => !watched.outcome.isAwaited).map((watched) => watched.record);
      if (records.length > 0) this.#onError(error, { topic, partition, records: records as FailedRecords['records'] });
    });
  }

  /** Callers may first flush and then look at the promises that they kept. */
  #afterCallers(report: () => void): void {
    const atEndOfTurn = (): void => this.#platform.timers.soon(report);
    const flushing = this.#flushing();
    if (flushing === null) atEndOfTurn();
    else void flushing.finally(atEndOfTurn);
  }
}
