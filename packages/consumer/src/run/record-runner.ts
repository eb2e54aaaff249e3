/**
 * Processes polled records for `consumer.run`. Each partition has at most one batch here, which is processed in order; `poll`
 * returns no more of a partition until its batch has ended. So polls go on while records are processed, and the member stays
 * in its group however long that takes.
 *
 * A record of a retry topic waits in its batch until it is due. It is unprocessed meanwhile, so no commit goes beyond it.
 */
import { Backoff, type Instrumentation } from '@millrace/network-client';
import type { TimeSlice } from '@millrace/network-client/internal';
import type { LogFields, Platform, Timer } from '@millrace/platform';
import type { ConsumerRecord } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import { sendWhatFits } from '../send-what-fits.js';
import { errorText, failureContext, historyOf, HEADER_PREFIX, type DeadLetterRecord } from './dead-letter.js';
import type { Processing, RunSettings } from './run-options.js';

/** The records of one partition that are being processed or wait for it. */
interface Batch {
  readonly state: PartitionState;
  readonly records: readonly ConsumerRecord[];
  /** The index of the topic in `retryTopics`; -1 for other topics. */
  readonly stage: number;
  /** Runs until the next record is due. Meanwhile the batch is not started, and other partitions are processed in its place. */
  delay: Timer | null;
  /** Index of the first record that is not processed. */
  next: number;
  /** No further record begins. */
  isStopping: boolean;
  /** Abandoned or complete: a call that is still running no longer counts. */
  isOver: boolean;
  isStarted: boolean;
  /** The partition was moved by a seek: its position no longer depends on this batch. */
  isMoved: boolean;
  readonly abort: AbortController;
  /** Called when the batch stops or is over. */
  readonly wakers: Set<() => void>;
}

export interface RunnerOwner {
  readonly platform: Platform;
  readonly slice: TimeSlice;
  readonly groupId: string | null;
  readonly clientId: string;
  readonly instrumentation: Instrumentation | null;
  pause(state: PartitionState): void;
  resume(state: PartitionState): void;
  /** A batch is over, or the run has failed. */
  onProgress(): void;
}

export class RecordRunner {
  readonly #settings: RunSettings;
  readonly #owner: RunnerOwner;
  readonly #backoff: Backoff;
  readonly #batches = new Map<PartitionState, Batch>();
  #running = 0;
  #failure: { readonly error: unknown } | null = null;

  constructor(settings: RunSettings, owner: RunnerOwner) {
    this.#settings = settings;
    this.#owner = owner;
    this.#backoff = new Backoff(owner.platform.random, settings.retryBackoffMs, settings.retryBackoffMaxMs);
  }

  get hasFailed(): boolean {
    return this.#failure !== null;
  }

  get hasCapacity(): boolean {
    return this.#running < this.#settings.partitionsConcurrentlyProcessed;
  }

  /** Frees the memory of records that wait in retry topics. They are fetched again when they are due. */
  dropDelayed(): void {
    const { clock, timers } = this.#owner.platform;
    for (const batch of [...this.#batches.values()]) {
      if (batch.delay === null) continue;
      const leftMs = this.#dueInMs(batch);
      batch.state.notBeforeMs = clock.monotonic() + leftMs;
      timers.schedule(leftMs, () => this.#owner.onProgress(), { keepAlive: false });
      this.#end(batch);
    }
  }

  /** @throws the error that processing failed with after its last retry */
  throwFailure(): void {
    if (this.#failure !== null) throw this.#failure.error;
  }

  /** Takes polled records of one partition. */
  add(state: PartitionState, records: readonly ConsumerRecord[]): void {
    state.isProcessing = true;
    const flags = { next: 0, isStopping: false, isOver: false, isStarted: false, isMoved: false };
    const stage = this.#settings.retryTopics.findIndex(({ topic }) => topic === state.topic);
    this.#batches.set(state, { state, records, stage, delay: null, ...flags, abort: new AbortController(), wakers: new Set() });
    this.#startWaiting();
  }

  /** The first record of a partition that is polled and not processed: commits must not go beyond it. */
  unprocessed(state: PartitionState): ConsumerRecord | undefined {
    const batch = this.#batches.get(state);
    return batch?.isMoved === false ? batch.records[batch.next] : undefined;
  }

  /**
   * Ends the processing of these partitions, or of all: waits for the calls in progress, at most `stopTimeoutMs`, and then
   * abandons them. The positions move back to the first record that was not processed.
   */
  async release(states: Iterable<PartitionState> = [...this.#batches.keys()]): Promise<void> {
    const batches = [...states].flatMap((state) => this.#batches.get(state) ?? []);
    for (const batch of batches) this.#stop(batch);
    const inProgress = batches.filter((batch) => !batch.isOver);
    if (inProgress.length === 0) return;
    await this.#wait(this.#settings.stopTimeoutMs, inProgress, () => inProgress.every((batch) => batch.isOver));
    for (const batch of inProgress) this.#abandon(batch);
  }

  /** Abandons partitions that are no longer assigned, without waiting: they may belong to another consumer already. */
  abandonUnless(isAssigned: (state: PartitionState) => boolean): void {
    for (const batch of [...this.#batches.values()]) if (!isAssigned(batch.state)) this.#abandon(batch);
  }

  /** After a seek: drops the records that have not begun. The next ones wait for the call in progress, to keep the order. */
  onSeek(state: PartitionState): void {
    const batch = this.#batches.get(state);
    if (batch === undefined) return;
    batch.isMoved = true;
    this.#stop(batch);
  }

  #startWaiting(): void {
    for (const batch of this.#batches.values()) {
      if (this.#running >= this.#settings.partitionsConcurrentlyProcessed) return;
      if (batch.isStarted || batch.delay !== null) continue;
      batch.isStarted = true;
      this.#running++;
      void this.#process(batch);
    }
  }

  async #process(batch: Batch): Promise<void> {
    try {
      while (batch.next < batch.records.length && !batch.isStopping && !batch.state.isPaused) {
        if (batch.stage >= 0 && this.#delayUnlessDue(batch)) return;
        await (this.#owner.slice.isOver ? this.#owner.slice.next() : this.#processNext(batch));
      }
    } catch (error) {
      // The first failure ends the run; the others are in the log.
      if (!batch.isOver) this.#failure ??= { error };
    }
    this.#end(batch);
  }

  /** Returns true if the batch has to wait. The records of a retry topic have one delay, so those after the next are not due either. */
  #delayUnlessDue(batch: Batch): boolean {
    const { timers } = this.#owner.platform;
    const leftMs = this.#dueInMs(batch);
    if (leftMs <= 0) return false;
    batch.isStarted = false;
    this.#running--;
    batch.delay = timers.schedule(leftMs, () => {
      batch.delay = null;
      this.#startWaiting();
    });
    this.#startWaiting();
    return true;
  }

  #dueInMs({ records, next, stage }: Batch): number {
    return records[next]!.timestamp + this.#settings.retryTopics[stage]!.delayMs - this.#owner.platform.clock.now();
  }

  /** Processes the next record, or all with `eachBatch`. Repeats a failed call. @throws the error of the last call */
  async #processNext(batch: Batch): Promise<void> {
    for (let failures = 0; ;) {
      const record = batch.records[batch.next]!;
      try {
        await this.#call(batch, record, failures);
        return;
      } catch (error) {
        // The failed record stays unprocessed: the next owner of the partition begins with it.
        if (batch.isStopping || batch.isOver) return;
        // With resolveOffset the call got further than before: its failure is the first one of another record.
        failures = batch.records[batch.next] === record ? failures + 1 : 1;
        const { topic, partition, offset } = batch.records[batch.next] ?? record;
        const fields = { topic, partition, offset, failures, error: errorText(error) };
        if (failures > this.#settings.retries || isFinal(error)) {
          return this.#giveUp(batch, record, error, fields);
        }
        this.#owner.platform.logger.warn('processing a record failed, trying again', fields);
        await this.#wait(this.#backoff.afterFailures(failures), [batch], () => batch.isStopping || batch.isOver);
        if (batch.isStopping || batch.isOver || batch.state.isPaused) return;
      }
    }
  }

  async #call(batch: Batch, message: ConsumerRecord, failures: number): Promise<void> {
    const { state, abort, records } = batch;
    const processing: Processing = {
      topic: state.topic,
      partition: state.partition,
      signal: abort.signal,
      pause: () => {
        this.#owner.pause(state);
        return () => this.#owner.resume(state);
      },
    };
    const { eachMessage, eachBatch } = this.#settings;
    if (eachMessage !== undefined) {
      // A spread followed by more fields takes several microseconds.
      const { topic, partition, signal, pause } = processing;
      const history = batch.stage < 0 ? null : historyOf(message);
      const attempt = (history?.attempts ?? 0) + failures + 1;
      await this.#traced([message], () =>
        eachMessage({ topic, partition, signal, pause, message, attempt, origin: history?.origin ?? message }),
      );
      batch.next++;
      return;
    }
    const resolveOffset = (offset: number): void => {
      while (batch.next < records.length && records[batch.next]!.offset <= offset) batch.next++;
    };
    const messages = records.slice(batch.next);
    await this.#traced(messages, () => eachBatch!({ ...processing, messages, resolveOffset }));
    batch.next = records.length;
  }

  async #traced(records: readonly ConsumerRecord[], run: () => unknown): Promise<void> {
    const { instrumentation } = this.#owner;
    if (instrumentation === null) await run();
    else await instrumentation.process(records, this.#owner, async () => await run());
  }

  /** Moves the record to the next retry topic, or to the dead-letter topic. It counts as processed only when it is written there. */
  async #giveUp(batch: Batch, record: ConsumerRecord, error: unknown, fields: LogFields & { failures: number }): Promise<void> {
    const { deadLetter, retryTopics } = this.#settings;
    const { logger, clock } = this.#owner.platform;
    // A dead letter that is written to its own topic would come back without end.
    if (deadLetter === undefined || deadLetter.topic === record.topic) {
      logger.error('a record could not be processed', fields);
      throw error;
    }
    const retry = isFinal(error) ? undefined : retryTopics[batch.stage + 1];
    const history = batch.stage < 0 ? { origin: record, attempts: 0, headers: record.headers } : historyOf(record);
    const context = failureContext({ ...history, attempts: history.attempts + fields.failures }, this.#owner.groupId, error);
    const letter = { key: record.key, value: record.value, headers: history.headers, prefix: HEADER_PREFIX, ...context };
    const sendTo = (topic: string) => (parts: Omit<DeadLetterRecord, 'topic' | 'timestamp'>) => {
      // The delay of a retry and the retention count from now. With the time of its original, an old record would be deleted at once.
      const copy = { topic, ...parts, timestamp: clock.now() };
      return typeof deadLetter.producer === 'function' ? deadLetter.producer(copy) : deadLetter.producer.send(copy);
    };
    if (retry !== undefined) logger.warn('processing a record failed, writing it to a retry topic', { ...fields, retryTopic: retry.topic });
    // A retry needs the whole record.
    if (retry === undefined || (await sendWhatFits(letter, sendTo(retry.topic), true)) === null) {
      const where = { ...fields, deadLetterTopic: deadLetter.topic };
      logger.error('a record could not be processed, writing it to the dead-letter topic', where);
      const omitted = await sendWhatFits(letter, sendTo(deadLetter.topic));
      if (omitted !== '') logger.error('a dead letter was too large, and is written in part', { ...where, omitted });
    }
    batch.next++;
  }

  /** Resolves when `isDone`, or after `timeoutMs`. */
  #wait(timeoutMs: number, batches: readonly Batch[], isDone: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const finish = (): void => {
        timer.cancel();
        for (const { wakers } of batches) wakers.delete(check);
        resolve();
      };
      const check = (): void => {
        if (isDone()) finish();
      };
      const timer = this.#owner.platform.timers.schedule(timeoutMs, finish);
      for (const { wakers } of batches) wakers.add(check);
      check();
    });
  }

  #stop(batch: Batch): void {
    batch.isStopping = true;
    for (const wake of [...batch.wakers]) wake();
    if (!batch.isStarted) this.#end(batch);
  }

  #abandon(batch: Batch): void {
    if (batch.isOver) return;
    const { topic, partition } = batch.state;
    this.#owner.platform.logger.warn('gave up a partition while a record was being processed', { topic, partition });
    this.#end(batch);
  }

  /** Moves the position back to the first unprocessed record, so that it is fetched again. */
  #end(batch: Batch): void {
    if (batch.isOver) return;
    batch.isOver = true;
    batch.delay?.cancel();
    this.#batches.delete(batch.state);
    const rest = batch.records[batch.next];
    if (rest !== undefined) {
      if (!batch.isMoved) batch.state.seek(rest.offset, rest.leaderEpoch);
      batch.abort.abort();
    }
    batch.state.isProcessing = false;
    if (batch.isStarted) this.#running--;
    for (const wake of [...batch.wakers]) wake();
    this.#startWaiting();
    this.#owner.onProgress();
  }
}

/** A repetition cannot help if the error says so. `KafkaError`, `SerdeError` and the errors of kafkajs have `retriable`. */
function isFinal(error: unknown): boolean {
  return typeof error === 'object' && error !== null && 'retriable' in error && error.retriable === false;
}
