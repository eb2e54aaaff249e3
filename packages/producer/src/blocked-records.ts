/**
 * Records that cannot be put into a batch yet, because their topic or partition is not known or because memory is short.
 * They wait in queues, so that records of a partition keep their order.
 */
import { partitionKey, partitionText, type NetworkClient } from '@millrace/network-client';
import { onAbort, TimeSlice } from '@millrace/network-client';
import { ErrorCode, errorMessage, isRetriable, KafkaError } from '@millrace/protocol/internal';
import type { ProducerBatch } from './producer-batch.js';
import type { ProducerMetrics } from './producer-metrics.js';
import type { ProducerRecord } from './producer-record.js';
import type { Appended } from './record-promise.js';

/** Returns the batch of the record, or null while memory is short. */
type TryAppend = (record: ProducerRecord) => ProducerBatch | null;

interface BlockedRecord {
  readonly topic: string;
  readonly partition: number | undefined;
  /** Puts it into a batch when its turn has come and its topic is known. Returns null if it did not have to wait. */
  readonly append: (blocked: BlockedRecord) => Promise<void> | null;
  /** Metadata from before this time is too old for it. */
  readonly freshMs: number;
  readonly deadlineMs: number;
  readonly reject: (failure: Error) => void;
  /** The record is in a batch or has failed. */
  isServed: boolean;
  /** Null while nobody waits for that. */
  onServed: (() => void)[] | null;
  /** Why the record is no longer wanted. It stays in its queue, which only goes on after a wait for metadata. */
  dropped: Error | null;
}

/** The failure that a queue's wait for metadata ended with. It also holds for the records whose deadline has passed by `untilMs`. */
interface FailedWait {
  readonly failure: Error;
  readonly untilMs: number;
}

/** Served records that a queue may still hold before they are dropped from it. */
const MAX_SERVED_RECORDS = 1024;
/** The first attempts fail for every topic that the broker is just creating, so only a longer wait is worth a warning. */
const FAILURES_BEFORE_WARNING = 3;

/** What the queues need of their producer. */
export interface RecordSink {
  /** Whether the record's topic is known, and with it the partition that the record names. */
  isKnown(topic: string, partition: number | undefined): boolean;
  /** Nothing is appended before this resolves. */
  readonly ready: Promise<void>;
  /** Appending runs code of the application. */
  readonly hasPartitioner: boolean;
  readonly metrics: Pick<ProducerMetrics, 'waitedForMemory' | 'waitedForMetadata'> | null;
}

export class BlockedRecords {
  readonly #client: NetworkClient;
  readonly #maxBlockMs: number;
  readonly #sink: RecordSink;
  /** One queue per topic, and one for each partition that a record names and the topic does not have yet. */
  readonly #queues = new Map<string, BlockedRecord[]>();
  readonly #slice: TimeSlice;
  #roomWaiters: (() => void)[] = [];

  constructor(client: NetworkClient, maxBlockMs: number, sink: RecordSink) {
    this.#client = client;
    this.#maxBlockMs = maxBlockMs;
    this.#sink = sink;
    this.#slice = new TimeSlice(client.platform);
  }

  /** Whether records wait that this one must not overtake. */
  hasBefore({ topic, partition }: Pick<ProducerRecord, 'topic' | 'partition'>): boolean {
    if (this.#queues.size === 0) return false;
    return this.#queues.has(topic) || (partition !== undefined && this.#queues.has(partitionKey(topic, partition)));
  }

  /** The number of records that wait for memory. */
  get waitingForMemory(): number {
    return this.#roomWaiters.length;
  }

  /** Whether any record of this topic waits. One that was aborted does not count. */
  hasTopic(topic: string): boolean {
    for (const queue of this.#queues.values()) if (queue[0]?.topic === topic && queue.some(({ isServed }) => !isServed)) return true;
    return false;
  }

  /** Queues a record until it can be appended, for at most `maxBlockMs`. */
  add(
    { topic, partition }: Pick<ProducerRecord, 'topic' | 'partition'>,
    record: ProducerRecord | Promise<ProducerRecord>,
    tryAppend: TryAppend,
    signal?: AbortSignal,
  ): Promise<Appended> {
    if (record instanceof Promise) record.catch(() => {}); // `append` awaits it later
    return new Promise<Appended>((resolve, reject) => {
      const append = (blocked: BlockedRecord): Promise<void> | null => {
        if (blocked.dropped !== null) throw blocked.dropped;
        const batch = record instanceof Promise ? null : tryAppend(record);
        if (batch === null) return this.#appendLater(blocked, record, tryAppend).then(resolve);
        resolve(lastOf(batch));
        return null;
      };
      const blocked = this.#block({ topic, partition, append, reject, freshMs: -Infinity });
      if (signal !== undefined) void whenServed(blocked).then(onAbort(signal, () => this.#drop(blocked, signal.reason as Error)));
    });
  }

  /**
   * Queues a call in each of its topics. `append` runs when it is first in all of them and their metadata is fresh. Calls enter all queues
   * in the same order, so they cannot wait for each other.
   */
  addCall<T>(topics: readonly string[], append: (ensureWanted: () => void) => Promise<T>): Promise<T> {
    const { platform, settings } = this.#client;
    const freshMs = platform.clock.monotonic() - settings.metadataMaxAgeMs;
    const outcome = new Promise<T>((resolve, reject) => {
      let missing = topics.length;
      const ensureWanted = (): void => {
        for (const { dropped } of places) if (dropped !== null) throw dropped;
      };
      const arrive = async (): Promise<void> => {
        if (--missing === 0) resolve(await append(ensureWanted));
        await outcome;
      };
      const places = topics.map((topic) => this.#block({ topic, partition: undefined, append: arrive, reject, freshMs }));
    });
    return outcome;
  }

  #block({
    topic,
    partition,
    append,
    reject,
    freshMs,
  }: Omit<BlockedRecord, 'deadlineMs' | 'isServed' | 'onServed' | 'dropped'>): BlockedRecord {
    const deadlineMs = this.#client.platform.clock.monotonic() + this.#maxBlockMs;
    const blocked = { topic, partition, append, freshMs, deadlineMs, reject, isServed: false, onServed: null, dropped: null };
    this.#enqueue(topic, blocked);
    return blocked;
  }

  /** Call this when memory was freed. */
  onRoom(): void {
    if (this.#roomWaiters.length === 0) return;
    const waiters = this.#roomWaiters;
    this.#roomWaiters = [];
    for (const resume of waiters) resume();
  }

  /** Resolves when every record that waits now is in a batch or has failed. */
  async served(): Promise<void> {
    // A queue serves its records in order, so after a wait for its last one there is rarely another.
    for (const blocked of [...this.#queues.values()].flat().toReversed()) if (!blocked.isServed) await whenServed(blocked);
  }

  /** Fails every record that waits, or those of one topic. */
  drop(failure: Error, topic?: string): void {
    for (const blocked of [...this.#queues.values()].flat())
      if (topic === undefined || blocked.topic === topic) this.#drop(blocked, failure);
  }

  #drop(blocked: BlockedRecord, failure: Error): void {
    blocked.dropped ??= failure ?? new Error('the record was aborted');
    blocked.reject(failure);
    markServed(blocked);
    this.onRoom();
  }

  #enqueue(key: string, blocked: BlockedRecord): void {
    const waiting = this.#queues.get(key);
    if (waiting !== undefined) {
      waiting.push(blocked);
      return;
    }
    const queue = [blocked];
    this.#queues.set(key, queue);
    void this.#serveQueue(key, queue);
  }

  async #serveQueue(key: string, queue: BlockedRecord[]): Promise<void> {
    const { platform, metadata } = this.#client;
    let failedWait: FailedWait | null = null;
    let isReady = false;
    for (let next = 0; next < queue.length; next++) {
      const blocked = queue[next]!;
      const { topic, partition } = blocked;
      try {
        if (!isReady) await this.#sink.ready;
        isReady = true;
        while (this.#sink.hasPartitioner && this.#slice.isOver) await this.#slice.next();
        if (blocked.dropped !== null) throw blocked.dropped;
        const isStale = blocked.freshMs > -Infinity && platform.clock.monotonic() - metadata.ageMs < blocked.freshMs;
        if (!this.#sink.isKnown(topic, undefined) || isStale) {
          failedWait = await this.#waitForMetadata(blocked, undefined, failedWait);
          if (failedWait !== null) throw failedWait.failure;
        }
        if (!this.#sink.isKnown(topic, partition)) {
          const ownKey = partitionKey(topic, partition!);
          if (key !== ownKey) {
            // Records of the topic's other partitions must not wait for a partition that may never exist.
            this.#enqueue(ownKey, blocked);
            continue;
          }
          failedWait = await this.#waitForMetadata(blocked, partition, failedWait);
          if (failedWait !== null) throw failedWait.failure;
        }
        // A program can send thousands of records before the first metadata, so there is no `await` for one that need not wait.
        const appending = blocked.append(blocked);
        if (appending !== null) await appending;
      } catch (error) {
        blocked.reject(error as Error);
      }
      markServed(blocked);
      if (next === MAX_SERVED_RECORDS) {
        queue.splice(0, next + 1);
        next = -1;
      }
    }
    this.#queues.delete(key);
  }

  /** For a record that is still being serialized, or for which memory was short just now. */
  async #appendLater(blocked: BlockedRecord, record: ProducerRecord | Promise<ProducerRecord>, tryAppend: TryAppend): Promise<Appended> {
    if (!(record instanceof Promise)) await this.#waitForRoom(blocked.deadlineMs);
    const written = await record;
    for (;;) {
      if (blocked.dropped !== null) throw blocked.dropped;
      const batch = tryAppend(written);
      if (batch !== null) return lastOf(batch);
      await this.#waitForRoom(blocked.deadlineMs);
    }
  }

  /** Resolves when some memory was freed. @throws KafkaError REQUEST_TIMED_OUT at the deadline. */
  #waitForRoom(deadlineMs: number): Promise<void> {
    const { clock, timers } = this.#client.platform;
    const begunMs = clock.monotonic();
    return new Promise((resolve, reject) => {
      const timer = timers.schedule(deadlineMs - begunMs, () => {
        this.#sink.metrics?.waitedForMemory(clock.monotonic() - begunMs, true);
        const message = `send: bufferMemory is used up and no memory was freed within ${this.#maxBlockMs} ms (maxBlockMs)`;
        reject(new KafkaError(ErrorCode.REQUEST_TIMED_OUT, message));
      });
      this.#roomWaiters.push(() => {
        timer.cancel();
        this.#sink.metrics?.waitedForMemory(clock.monotonic() - begunMs, false);
        resolve();
      });
    });
  }

  /** Refreshes metadata until the topic has partitions, or has this one. Returns null then, and otherwise why it did not happen in time. */
  async #waitForMetadata(blocked: BlockedRecord, partition: number | undefined, last: FailedWait | null): Promise<FailedWait | null> {
    const { deadlineMs, topic } = blocked;
    if (last !== null && deadlineMs <= last.untilMs) return last;
    const { metadata, platform, settings, retryPolicy } = this.#client;
    const begunMs = platform.clock.monotonic();
    const leftMs = Math.max(0, Math.ceil(deadlineMs - begunMs));
    const what = partition === undefined ? `metadata of topic '${topic}'` : `metadata of partition ${partitionText({ topic, partition })}`;
    let failures = 0;
    const attempt = async (): Promise<void> => {
      metadata.watch(topic);
      const view = (await metadata.refresh()).topics.get(topic);
      const count = view?.partitions.length ?? 0;
      if (count > (partition ?? 0)) return;
      if (partition !== undefined && count > 0) throw missingPartition(topic, partition, count);
      const code = view?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      const reason = code === ErrorCode.NONE ? ErrorCode.LEADER_NOT_AVAILABLE : code;
      throw new KafkaError(reason, `topic '${topic}': ${whyNoPartitions(reason)}`);
    };
    const warnOnce = (error: Error): void => {
      if (++failures === FAILURES_BEFORE_WARNING)
        platform.logger.warn(`send waits for ${what}`, { maxBlockMs: this.#maxBlockMs, error: error.message });
    };
    try {
      await this.#client.retry(what, leftMs, attempt, warnOnce, true);
      return null;
    } catch (error) {
      // Where attempts are counted, all that were queued before the first one have used up theirs too.
      const untilMs = retryPolicy.rule.retries === undefined ? deadlineMs + settings.retryBackoffMs : begunMs + this.#maxBlockMs;
      return { failure: error as Error, untilMs: retryPolicy.isEnding ? Infinity : untilMs };
    } finally {
      this.#sink.metrics?.waitedForMetadata(platform.clock.monotonic() - begunMs);
    }
  }
}

function whyNoPartitions(errorCode: number): string {
  // A broker returns this code also while it creates the topic.
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return 'it does not exist, or it has no partitions yet';
  return isRetriable(errorCode) ? 'it has no partitions yet' : errorMessage(errorCode);
}

function lastOf(batch: ProducerBatch): Appended {
  return { batch, index: batch.recordCount - 1, timestamp: batch.lastTimestamp };
}

function whenServed(blocked: BlockedRecord): Promise<void> {
  if (blocked.isServed) return Promise.resolve();
  return new Promise((resolve) => {
    blocked.onServed ??= [];
    blocked.onServed.push(resolve);
  });
}

function markServed(blocked: BlockedRecord): void {
  blocked.isServed = true;
  if (blocked.onServed === null) return;
  for (const resolve of blocked.onServed) resolve();
}

export function missingPartition(topic: string, partition: number, partitionCount: number): KafkaError {
  return new KafkaError(
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    `topic '${topic}' has no partition ${partition}, only 0 to ${partitionCount - 1}`,
  );
}
