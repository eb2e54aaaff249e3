/**
 * Reports failed records whose promise nobody looked at. They go to `onError`. Without it, they are logged, and the next `flush` or `close`
 * rejects. An unhandled rejection would be too much, because it would end a web server for one lost record. What the program has not been
 * told when the process exits fails its exit code.
 */
import { abortable } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { LostRecords } from './lost-records.js';
import { MAX_WAIT_MS, OnErrorCalls } from './on-error-calls.js';
import type { ProducerBatch } from './producer-batch.js';
import type { Data, ProducerRecord } from './producer-record.js';
import type { RecordAccumulator } from './record-accumulator.js';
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
  readonly #planned = new Set<() => void>();
  readonly #lost = new LostRecords();
  /** The running calls of `flush` and `close`. */
  readonly #waiters = new Set<{ failure: Error | null }>();
  readonly #accumulator: () => RecordAccumulator;
  /** The number of records that are neither in a batch nor in `#groups`. */
  #unplaced = 0;
  #endExitCheck: (() => void) | undefined;
  #isClosing = false;

  constructor(platform: Platform, onError: OnError | undefined, accumulator: () => RecordAccumulator) {
    this.#platform = platform;
    this.#onError = onError;
    this.#accumulator = accumulator;
    this.#calls = new OnErrorCalls(platform);
  }

  /** Settles when `work` has ended, the failures up to then are reported, and `onError` has finished with them. */
  afterFlush(work: Promise<void>, signal: AbortSignal | undefined): Promise<void> {
    return this.#rejectIfLost(abortable(signal, this.#reportedAtFlush(work)));
  }

  /** As `afterFlush`, and also for the records that `onError` sends meanwhile, which the closed producer refuses. */
  afterClose(work: Promise<void>): Promise<void> {
    return this.#rejectIfLost(this.#reportedAtClose(work));
  }

  /**
   * Call it when a batch begins or ends. The exit is checked only while something can be lost, because the check keeps the producer from
   * being collected.
   */
  updateExitCheck(): void {
    if (this.#accumulator().active.size > 0 || this.#unplaced > 0 || this.#planned.size > 0 || !this.#lost.isEmpty) {
      this.#endExitCheck ??= this.#platform.exit?.check(this.#hasFailedAtExit);
    } else {
      this.#endExitCheck?.();
      this.#endExitCheck = undefined;
    }
  }

  readonly #hasFailedAtExit = (): boolean => {
    for (const report of [...this.#planned]) report();
    const { logger } = this.#platform;
    const records = this.#unplaced + this.#accumulator().unsettledRecords;
    if (records > 0) logger.error('the process exits before its records are written: await producer.close() first', { records });
    const lost = this.#lost.take();
    if (lost !== null) logger.error('the process exits after records were lost', { records: lost.count, error: lost.message });
    return records > 0 || lost !== null;
  };

  /** Concurrent calls all reject, because each of them may be waiting for the lost records. One that its signal has ended takes none. */
  async #rejectIfLost(reported: Promise<void>): Promise<void> {
    const waiter: { failure: Error | null } = { failure: null };
    this.#waiters.add(waiter);
    try {
      await reported;
      const lost = this.#lost.take();
      for (const each of this.#waiters) each.failure = lost ?? each.failure;
    } finally {
      this.#waiters.delete(waiter);
      this.updateExitCheck();
    }
    if (waiter.failure !== null) throw waiter.failure;
  }

  async #reportedAtFlush(work: Promise<void>): Promise<void> {
    const isFromOnError = this.#calls.markCaller();
    await work;
    if (this.#planned.size > 0) await this.#endOfTurn();
    await this.#calls.ended(this.#calls.running, isFromOnError, this.#platform.clock.monotonic() + MAX_WAIT_MS);
  }

  async #reportedAtClose(work: Promise<void>): Promise<void> {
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
    this.#plan(() => {
      const records = batch.unawaitedRecords() as FailedRecords['records'];
      const onAwaited = this.#report(error, { topic, partition, records }, 0, !batch.format.isTransactional);
      if (onAwaited !== null) batch.whenAwaited(onAwaited);
    });
  }

  /**
   * Returns the outcome of a record that is not in a batch yet. Once `appended` has resolved, the batch reports the record.
   * @param isLoss false for a record of a transaction that has failed or was aborted, because the program knows that none of it is written
   */
  watch(record: ProducerRecord, appended: Promise<Appended>, isLoss: boolean): WaitingRecord {
    const outcome = new WaitingRecord(appended);
    const resends = this.#isClosing ? 1 + (this.#calls.caller?.resends ?? -1) : 0;
    this.#unplaced++;
    this.updateExitCheck();
    appended.then(this.#leave, (error: Error) => {
      this.#add(error, { record, outcome }, resends, isLoss);
      this.#leave();
    });
    return outcome;
  }

  readonly #leave = (): void => {
    if (--this.#unplaced === 0) this.updateExitCheck();
  };

  /** Records that fail together share their error, and one report. */
  #add(error: Error, { record, outcome }: WatchedRecord, resends: number, isLoss: boolean): void {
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
      const unawaited = group.watched.filter((watched) => !watched.outcome.isAwaited);
      const records = unawaited.map((watched) => watched.record) as FailedRecords['records'];
      const onAwaited = this.#report(error, { topic, partition, records }, resends, isLoss);
      for (const watched of unawaited) watched.outcome.onAwaited = onAwaited;
    });
  }

  /** The caller of `send` has until the end of the turn to await a record that failed at once. */
  #plan(report: () => void): void {
    const once = (): void => {
      if (!this.#planned.delete(once)) return;
      report();
      this.updateExitCheck();
    };
    this.#planned.add(once);
    this.#platform.timers.soon(once);
  }

  /** Resolves after the reports that are planned now, because `soon` keeps the order. */
  #endOfTurn(): Promise<void> {
    return new Promise((resolve) => this.#platform.timers.soon(resolve));
  }

  /** If the records count as lost, returns the function to call for each of them that is awaited later. */
  #report(error: Error, failed: FailedRecords, resends: number, isLoss: boolean): (() => void) | null {
    const { topic, partition, records } = failed;
    const onError = this.#onError;
    if (records.length === 0) return null;
    if (onError !== undefined && resends <= MAX_RESENDS) this.#calls.run(resends, () => onError(error, failed));
    else {
      const fields = { topic, partition, records: records.length, error: error?.message };
      this.#platform.logger.error('records were not written, and nobody awaited them', fields);
    }
    return isLoss && onError === undefined ? this.#lost.add(error, records.length) : null;
  }
}
