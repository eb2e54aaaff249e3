/** Collects records in batches per partition, within `bufferMemory`. A record is encoded only once, into the bytes that are sent. */
import type { Clock, Random } from '@millrace/platform';
import { BATCH_HEADER_BYTES, encodeRecordSize, type RecordHeader } from '@millrace/protocol/internal';
import { BatchSizes, type SizeSettings } from './batch-sizes.js';
import { PartitionQueue } from './partition-queue.js';
import { StickyPartition } from './partitioner.js';
import { ProducerBatch, type BatchFormat, type Bulk } from './producer-batch.js';
import type { ProducerIdentity } from './producer-identity.js';

export interface AccumulatorSettings extends SizeSettings {
  codec: number;
  compressionLevel: number | undefined;
}

/** Freed buffers are kept for later batches up to this size, and within `bufferMemory`. New ones cost page faults and full collections. */
const MAX_SPARE_BYTES = 16 * 1024 * 1024;

/** A few concurrent callers that each await their record must not count as collecting. */
const MIN_COLLECTED_PROMISES = 4;

/** The partitions of a topic. */
export interface TopicQueues {
  readonly name: string;
  /** By partition. A topic that was deleted and created with fewer partitions keeps the queues of the others until their batches time out. */
  readonly queues: PartitionQueue[];
  /** 0 after the topic was unused for `metadataMaxIdleMs`: its metadata must be fetched again before the next record. */
  partitionCount: number;
  /** When the last batch was opened. */
  lastUsedMs: number;
  readonly sticky: StickyPartition;
}

export class RecordAccumulator {
  readonly #settings: AccumulatorSettings;
  readonly #identity: ProducerIdentity | null;
  readonly #random: Random;
  readonly #clock: Clock;
  readonly #topics = new Map<string, TopicQueues>();
  /** By the sizes that batches have had, of which there are at most six. */
  readonly #spare = new Map<number, Uint8Array[]>();
  #spareBytes = 0;
  readonly sizes: BatchSizes;
  /** Partitions that have batches. Those sent to least recently come first. */
  readonly active: Set<PartitionQueue> = new Set();
  /** The application keeps the promises of its records and awaits them together, so native ones are cheaper than lazy ones. */
  collectsPromises = false;
  /** When the last record arrived. It is the time of day, because a record's timestamp needs that clock anyway. */
  lastRecordMs = 0;
  #usedBytes = 0;
  #order = 0;

  constructor(settings: AccumulatorSettings, identity: ProducerIdentity | null, random: Random, clock: Clock) {
    this.#settings = settings;
    this.#identity = identity;
    this.#random = random;
    this.#clock = clock;
    this.sizes = new BatchSizes(settings, clock);
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** The number of records in batches that have no outcome yet. */
  get unsettledRecords(): number {
    const batches = [...this.active].flatMap((queue) => [...queue.inFlight, ...queue.waiting]);
    return batches.reduce((sum, batch) => sum + (batch.isExpired ? 0 : batch.recordCount), 0);
  }

  get topics(): Iterable<TopicQueues> {
    return this.#topics.values();
  }

  topic(name: string): TopicQueues | undefined {
    return this.#topics.get(name);
  }

  /** Adds queues for partitions that have none yet. */
  setPartitionCount(name: string, count: number): TopicQueues {
    let topic = this.#topics.get(name);
    if (topic === undefined) {
      topic = {
        name,
        queues: [],
        partitionCount: count,
        lastUsedMs: -Infinity,
        sticky: new StickyPartition(this.#random, this.#settings.batchSize),
      };
      this.#topics.set(name, topic);
    }
    topic.partitionCount = count;
    for (let partition = topic.queues.length; partition < count; partition++) {
      topic.queues.push(new PartitionQueue(name, partition, this.#identity));
    }
    return topic;
  }

  /** Adds a record to the open batch of its partition, or to a new one. Returns that batch, or null while memory is short. */
  append(
    queue: PartitionQueue,
    timestamp: number,
    key: Uint8Array | null,
    value: Uint8Array | null,
    headers: readonly RecordHeader[],
    bulk: Bulk | null,
  ): ProducerBatch | null {
    const open = queue.open;
    if (open !== undefined && open.append(timestamp, key, value, headers, bulk) >= 0) {
      queue.countRecord(bulk);
      return open;
    }
    const maxBytes = this.sizes.of(queue, bulk);
    const size = Math.max(maxBytes, BATCH_HEADER_BYTES + encodeRecordSize(key, value, headers));
    // One batch is always allowed, or a record larger than `bufferMemory` could never be sent.
    if (this.#usedBytes > 0 && this.#usedBytes + size > this.#settings.bufferMemory) return null;
    const batch = this.#newBatch(queue, size === maxBytes ? this.#buffer(size) : new Uint8Array(size), maxBytes);
    batch.append(timestamp, key, value, headers, bulk);
    queue.countRecord(bulk);
    return batch;
  }

  /** The batches of a partition must be added in the order of their creation. */
  create(format: BatchFormat, buffer: Uint8Array): ProducerBatch {
    return new ProducerBatch(format, this.#order++, this.#clock.monotonic(), buffer);
  }

  add(queue: PartitionQueue, batch: ProducerBatch): void {
    this.reserve(batch);
    queue.waiting.push(batch);
    this.active.add(queue);
  }

  /** Frees the memory of a batch that is done. `isBufferFree`: nothing can still read its buffer, so another batch may use it. */
  release(batch: ProducerBatch, isBufferFree: boolean): void {
    this.#usedBytes -= batch.reservedBytes;
    this.collectsPromises ||= batch.collectedPromises >= Math.max(MIN_COLLECTED_PROMISES, batch.recordCount / 2);
    const { buffer } = batch;
    const spare = this.#spare.get(buffer.length);
    if (!isBufferFree || spare === undefined || !this.#hasRoomForSpare(buffer.length)) return;
    spare.push(buffer);
    this.#spareBytes += buffer.length;
  }

  /** Counts the memory of one half of a batch that was split. */
  reserve(batch: ProducerBatch): void {
    this.#usedBytes += batch.reservedBytes;
  }

  #hasRoomForSpare(bytes: number): boolean {
    return this.#spareBytes + bytes <= Math.min(MAX_SPARE_BYTES, this.#settings.bufferMemory - this.#usedBytes);
  }

  #buffer(size: number): Uint8Array {
    const spare = this.#spare.get(size)?.pop();
    if (spare !== undefined) {
      this.#spareBytes -= size;
      return spare;
    }
    // Buffers of other sizes must not take the room of the one that is needed now.
    if (!this.#hasRoomForSpare(size)) {
      for (const buffers of this.#spare.values()) buffers.length = 0;
      this.#spareBytes = 0;
    }
    if (!this.#spare.has(size)) this.#spare.set(size, []);
    return new Uint8Array(size);
  }

  #newBatch(queue: PartitionQueue, buffer: Uint8Array, maxBytes: number): ProducerBatch {
    const { codec, compressionLevel } = this.#settings;
    const format = {
      topic: queue.topic,
      partition: queue.partition,
      codec,
      compressionLevel,
      maxBytes,
      recordLimit: this.sizes.recordLimit,
      isTransactional: this.#identity?.isTransactional === true,
    };
    const batch = this.create(format, buffer);
    this.add(queue, batch);
    return batch;
  }
}
