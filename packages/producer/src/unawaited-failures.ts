/** Reports failed records whose promise nobody looked at: to `onError`, or to the log when there is none. */
import type { Platform } from '@millrace/platform';
import { MAX_WAIT_MS, OnErrorCalls } from './on-error-calls.js';
import type { ProducerBatch } from './producer-batch.js';
import type { Data, ProducerRecord } from './producer-record.js';
import { WaitingRecord, type Appended } from './record-promise.js';

/** Records that failed for the same reason, as `onError` gets them. */
export interface FailedRecords {
  readonly topic: string;
  /** Null if the records failed before a partition was chosen. */
  readonly partition: number | null;
  /** The records as they would have been written. They can be sent again or stored elsewhere. */
  readonly records: readonly (ProducerRecord & { value: Data })[];
}

/** `flush` and `close` wait for a promise that it returns. */
export type OnError = (error: Error, failed: FailedRecords) => unknown;

interface WatchedRecord {
  readonly record: ProducerRecord;
  readonly outcome: WaitingRecord;
}

interface FailedGroup {
  readonly error: Error;
  readonly topic: string;
  readonly partition: number | null;
  readonly watched: WatchedRecord[];
  readonly resends: number;
}

/** A closed producer refuses every record, so an `onError` that always sends its records again would never end. */
const MAX_RESENDS = 100;

export class UnawaitedFailures {
  readonly #platform: Platform;
  readonly #onError: OnError | undefined;
  readonly #calls: OnErrorCalls;
  /** Failures that are not reported yet. */
  readonly #groups: FailedGroup[] = [];
  /** The reports that wait for the end of this turn. */
  #planned = 0;
  #isClosing = false;

  constructor(platform: Platform, onError: OnError | undefined) {
    this.#platform = platform;
    this.#onError = onError;
    this.#calls = new OnErrorCalls(platform);
  }

  /** Resolves when `work` has ended, the failures up to then are reported, and `onError` has finished with them. */
  async afterFlush(work: Promise<void>): Promise<void> {
    const isFromOnError = this.#calls.markCaller();
    await work;
    if (this.#planned > 0) await this.#endOfTurn();
    await this.#calls.ended(this.#calls.running, isFromOnError, this.#platform.clock.monotonic() + MAX_WAIT_MS);
  }

  /** As `afterFlush`, and also for the records that `onError` sends meanwhile, which the closed producer refuses. */
  async afterClose(work: Promise<void>): Promise<void> {
    this.#isClosing = true;
    const isFromOnError = this.#calls.markCaller();
    await work;
    const deadlineMs = this.#platform.clock.monotonic() + MAX_WAIT_MS;
    await this.#endOfTurn();
    let calls = this.#calls.running;
    while (await this.#calls.ended(calls, isFromOnError, deadlineMs)) {
      await this.#endOfTurn();
      calls = this.#calls.running.filter((call) => call.resends > 0 && !(isFromOnError && call.isWaiting));
      if (calls.length === 0 && this.#groups.every((group) => group.resends === 0)) return;
    }
  }

  /** Reports the records of a failed batch that nobody awaits. */
  batchFailed(batch: ProducerBatch, error: Error): void {
    const { topic, partition } = batch.format;
    this.#plan(() => this.#report(error, { topic, partition, records: batch.unawaitedRecords() as FailedRecords['records'] }, 0));
  }

  /** Returns the outcome of a record that is not in a batch yet. Once `appended` has resolved, the batch reports the record. */
  watch(record: ProducerRecord, appended: Promise<Appended>): WaitingRecord {
    const outcome = new WaitingRecord(appended);
    const resends = this.#isClosing ? 1 + (this.#calls.caller?.resends ?? -1) : 0;
    appended.catch((error: Error) => this.#add(error, { record, outcome }, resends));
    return outcome;
  }

  /** Records that fail together share their error, and one report. */
  #add(error: Error, { record, outcome }: WatchedRecord, resends: number): void {
    const { topic, partition = null } = record;
    const same = this.#groups.find((group) => group.error === error && group.topic === topic && group.partition === partition);
    if (same !== undefined) {
      same.watched.push({ record, outcome });
      return;
    }
    const group = { error, topic, partition, resends, watched: [{ record, outcome }] };
    this.#groups.push(group);
    this.#plan(() => {
      this.#groups.splice(this.#groups.indexOf(group), 1);
      const records = group.watched.filter((watched) => !watched.outcome.isAwaited).map((watched) => watched.record);
      this.#report(error, { topic, partition, records: records as FailedRecords['records'] }, resends);
    });
  }

  /** The caller of `send` has until the end of the turn to await a record that failed at once. */
  #plan(report: () => void): void {
    this.#planned++;
    this.#platform.timers.soon(() => {
      this.#planned--;
      report();
    });
  }

  /** Resolves after the reports that are planned now, because `soon` keeps the order. */
  #endOfTurn(): Promise<void> {
    return new Promise((resolve) => this.#platform.timers.soon(resolve));
  }

  #report(error: Error, failed: FailedRecords, resends: number): void {
    const { topic, partition, records } = failed;
    const onError = this.#onError;
    if (records.length === 0) return;
    if (onError !== undefined && resends <= MAX_RESENDS) return this.#calls.run(resends, () => onError(error, failed));
    const fields = { topic, partition, records: records.length, error: error.message };
    this.#platform.logger.error('records were not written, and nobody awaited them', fields);
  }
}
