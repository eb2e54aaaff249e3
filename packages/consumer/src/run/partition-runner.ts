/**
 * Processes polled records for `consumer.run`. Each partition has at most one batch here, which is processed in order; `poll`
 * returns no more of a partition until its batch has ended. So polls go on while records are processed, and the member stays
 * in its group however long that takes.
 *
 * A record of a retry topic waits in its batch until it is due. It is unprocessed meanwhile, so no commit goes beyond it.
 */
import type { Timer } from '@millrace/platform';
import type { ConsumerRecord } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import { PartitionCalls } from './partition-calls.js';
import type { RunSettings } from './run-options.js';
import { putBack, waitUntil, type Runner, type RunnerOwner } from './runner.js';

/** The records of one partition that are being processed or wait for it. */
interface Batch {
  readonly state: PartitionState;
  readonly records: readonly ConsumerRecord[];
  readonly calls: PartitionCalls;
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

export class PartitionRunner implements Runner {
  failure: Runner['failure'] = null;
  readonly #settings: RunSettings;
  readonly #owner: RunnerOwner;
  readonly #batches = new Map<PartitionState, Batch>();
  #running = 0;

  constructor(settings: RunSettings, owner: RunnerOwner) {
    this.#settings = settings;
    this.#owner = owner;
  }

  get hasCapacity(): boolean {
    return this.#running < this.#settings.partitionsConcurrentlyProcessed;
  }

  /** Frees the memory of records that wait in retry topics. They are fetched again when they are due. */
  dropDelayed(): void {
    const { clock, timers } = this.#owner.platform;
    for (const batch of [...this.#batches.values()]) {
      if (batch.delay === null) continue;
      const leftMs = batch.calls.dueInMs(batch.records[batch.next]!);
      batch.state.notBeforeMs = clock.monotonic() + leftMs;
      timers.schedule(leftMs, () => this.#owner.onProgress(), { keepAlive: false });
      this.#end(batch);
    }
  }

  add(state: PartitionState, records: readonly ConsumerRecord[]): void {
    state.isProcessing = true;
    const flags = { next: 0, isStopping: false, isOver: false, isStarted: false, isMoved: false };
    const calls = new PartitionCalls(this.#settings, this.#owner, state);
    this.#batches.set(state, { state, records, calls, delay: null, ...flags, abort: new AbortController(), wakers: new Set() });
  }

  unprocessed(state: PartitionState): ConsumerRecord | undefined {
    const batch = this.#batches.get(state);
    return batch?.isMoved === false ? batch.records[batch.next] : undefined;
  }

  async release(states: Iterable<PartitionState> = [...this.#batches.keys()]): Promise<void> {
    const batches = [...states].flatMap((state) => this.#batches.get(state) ?? []);
    for (const batch of batches) this.#stop(batch);
    const inProgress = batches.filter((batch) => !batch.isOver);
    if (inProgress.length === 0) return;
    await waitUntil(this.#owner.platform, this.#settings.stopTimeoutMs, inProgress, () => inProgress.every((batch) => batch.isOver));
    for (const batch of inProgress) this.#abandon(batch);
  }

  abandonUnassigned(): void {
    for (const batch of [...this.#batches.values()]) if (!this.#owner.isAssigned(batch.state)) this.#abandon(batch);
  }

  onSeek(state: PartitionState): void {
    const batch = this.#batches.get(state);
    if (batch === undefined) return;
    batch.isMoved = true;
    this.#stop(batch);
  }

  start(): void {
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
        if (this.#delayUnlessDue(batch)) return;
        await (this.#owner.slice.isOver ? this.#owner.slice.next() : this.#processNext(batch));
      }
    } catch (error) {
      if (!batch.isOver) this.failure ??= { error };
    }
    this.#end(batch);
  }

  /** Returns true if the batch has to wait. */
  #delayUnlessDue(batch: Batch): boolean {
    const { timers } = this.#owner.platform;
    const leftMs = batch.calls.dueInMs(batch.records[batch.next]!);
    if (leftMs <= 0) return false;
    batch.isStarted = false;
    this.#running--;
    batch.delay = timers.schedule(leftMs, () => {
      batch.delay = null;
      this.start();
    });
    this.start();
    return true;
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
        const failed = batch.records[batch.next] ?? record;
        const waitMs = batch.calls.retryInMs(failed, error, failures);
        if (waitMs === null) {
          await batch.calls.giveUp(failed, error, failures);
          batch.next++;
          return;
        }
        await waitUntil(this.#owner.platform, waitMs, [batch], () => batch.isStopping || batch.isOver);
        if (batch.isStopping || batch.isOver || batch.state.isPaused) return;
      }
    }
  }

  async #call(batch: Batch, message: ConsumerRecord, failures: number): Promise<void> {
    const { state, calls, abort, records } = batch;
    if (this.#settings.eachMessage !== undefined) {
      await calls.eachMessage(message, failures, abort.signal);
      batch.next++;
      return;
    }
    const resolveOffset = (offset: number): void => {
      while (batch.next < records.length && records[batch.next]!.offset <= offset) batch.next++;
    };
    await calls.eachBatch(state, records.slice(batch.next), resolveOffset, abort.signal);
    batch.next = records.length;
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
      if (!batch.isMoved) putBack(batch.state, rest);
      batch.abort.abort();
    }
    batch.state.isProcessing = false;
    if (batch.isStarted) this.#running--;
    for (const wake of [...batch.wakers]) wake();
    this.start();
    this.#owner.onProgress();
  }
}
