/** Keeps the current size of each partition's batches, and what brokers have refused. `batch-growth.ts` has the rule. */
import type { Clock } from '@millrace/platform';
import { batchSizeAfterResponse, type GrowthLimits } from './batch-growth.js';
import type { PartitionQueue } from './partition-queue.js';
import { REQUEST_OVERHEAD_BYTES } from './produce-request.js';
import type { BatchFormat, Bulk, ProducerBatch } from './producer-batch.js';
import type { ProducerSettings } from './producer-options.js';

export type SizeSettings = Pick<ProducerSettings, 'batchSize' | 'growsBatches' | 'bufferMemory' | 'maxRequestSize' | 'requestTimeoutMs'>;

export interface ResponseTimes {
  /** With the time for which the response throttles the client. */
  readonly responseMs: number;
  readonly roundTripMs: number;
}

/** A quarter of what brokers accept by default. Five of them in flight give 40 MB/s at a round trip of 30 ms. */
const MAX_BATCH_BYTES = 256 * 1024;
/**
 * The default of `max.poll.records`. A broker never divides a batch, so it is also the least that a reader gets or locks at once.
 * With more records, the locks of a share consumer expire, and the handler of a kafkajs consumer takes longer than its session.
 * Only the application can exceed it, with the size of one `sendBatch`.
 */
const MAX_BATCH_RECORDS = 500;
/** Even if the link drops to 500 kbit/s, such requests to three brokers arrive within the default timeout. */
const MAX_REQUEST_BYTES = 512 * 1024;
/** At 500 kbit/s, a batch of twice the default size takes longer. */
const MAX_TRANSFER_MS = 500;
/** The part of `bufferMemory` that a batch, and of `requestTimeoutMs` that a transfer may take. */
const MAX_SHARE = 1 / 16;
/** A backlog goes on after the commit of a transaction, which takes a few round trips. After a longer pause, a new burst begins. */
const PAUSE_ROUND_TRIPS = 8;
const MAX_PAUSE_MS = 1_000;

export class BatchSizes {
  /** The limit that every batch gets. It has no effect on one that has not grown. */
  readonly recordLimit: BatchFormat['recordLimit'];
  readonly #limits: GrowthLimits;
  readonly #clock: Clock;
  readonly #growsBatches: boolean;
  /** A size ends if its partition is idle after `untilMs`. */
  readonly #grown = new WeakMap<PartitionQueue, { readonly bytes: number; readonly untilMs: number }>();
  /** By topic, after a broker has refused a grown batch. It never rises, or the splits would recur. */
  readonly #ceilings = new Map<string, number>();

  constructor({ batchSize, growsBatches, bufferMemory, maxRequestSize, requestTimeoutMs }: SizeSettings, clock: Clock) {
    this.#clock = clock;
    this.#growsBatches = growsBatches;
    this.recordLimit = { records: MAX_BATCH_RECORDS, aboveBytes: batchSize };
    const ceilingBytes = Math.min(bufferMemory * MAX_SHARE, maxRequestSize - 2 * REQUEST_OVERHEAD_BYTES);
    this.#limits = {
      minBatchBytes: batchSize,
      maxBatchBytes: Math.min(MAX_BATCH_BYTES, ceilingBytes),
      maxBulkBytes: Math.min(MAX_REQUEST_BYTES, ceilingBytes),
      maxBatchRecords: MAX_BATCH_RECORDS,
      maxRequestBytes: Math.min(MAX_REQUEST_BYTES, maxRequestSize),
      maxTransferMs: Math.min(MAX_TRANSFER_MS, requestTimeoutMs * MAX_SHARE),
    };
  }

  /** The size of the partition's next batch, whose first record is from `bulk`. */
  of(queue: PartitionQueue, bulk: Bulk | null): number {
    const grown = this.#grown.get(queue);
    if (grown !== undefined && queue.isIdle && this.#clock.monotonic() > grown.untilMs) this.#grown.delete(queue);
    const bytes = this.#current(queue);
    return this.#growsBatches && (bulk?.records ?? 0) <= MAX_BATCH_RECORDS ? Math.min(bytes, MAX_BATCH_BYTES) : bytes;
  }

  onAcknowledged(queue: PartitionQueue, batch: ProducerBatch, requestBytes: number, { responseMs, roundTripMs }: ResponseTimes): void {
    if (!this.#growsBatches) return;
    const transferMs = responseMs - roundTripMs;
    const { sizeInBytes: batchBytes, recordCount: batchRecords } = batch;
    const response = {
      batchBytes,
      batchRecords,
      requestBytes,
      transferMs,
      waitingBatches: queue.waiting.length,
      bulkShare: queue.bulkShare,
    };
    const bytes = batchSizeAfterResponse(this.#current(queue), response, this.#limits);
    const untilMs = this.#clock.monotonic() + Math.min(PAUSE_ROUND_TRIPS * roundTripMs, MAX_PAUSE_MS);
    if (bytes > this.#limits.minBatchBytes) this.#grown.set(queue, { bytes, untilMs });
    else this.#grown.delete(queue);
  }

  /** Whether the batch is as large as it is only because batches have grown. */
  isGrown(batch: ProducerBatch): boolean {
    return this.#growsBatches && batch.sizeInBytes > this.#limits.minBatchBytes && batch.recordCount > 1;
  }

  /** Call it for a grown batch that a broker has refused for its size. */
  onRefused(batch: ProducerBatch): void {
    const { topic } = batch.format;
    let bytes = this.#limits.minBatchBytes;
    while (2 * bytes < batch.sizeInBytes) bytes *= 2;
    this.#ceilings.set(topic, Math.min(bytes, this.#ceilings.get(topic) ?? Infinity));
  }

  /** Whether the batch has grown to a size that a broker has refused since. */
  isTooLarge(batch: ProducerBatch): boolean {
    return this.isGrown(batch) && batch.sizeInBytes > (this.#ceilings.get(batch.format.topic) ?? Infinity);
  }

  #current(queue: PartitionQueue): number {
    const grown = this.#grown.get(queue);
    return grown === undefined ? this.#limits.minBatchBytes : Math.min(grown.bytes, this.#ceilings.get(queue.topic) ?? Infinity);
  }
}
