/** Writes the copies of restore and fork: each record once and in order, whatever the properties say. */
import { producerTable } from '@millrace/config';
import type { TopicPartition } from '@millrace/network-client';
import { Producer } from '@millrace/producer';
import { ErrorCode, type RecordView } from '@millrace/protocol/internal';
import { clientSettings } from '../../cli/client-settings.js';
import { ToolError } from '../../cli/tool.js';
import { producerOptions } from '../console/connect-producer.js';
import type { Transfer } from './transfer.js';

export type Content = Pick<RecordView, 'key' | 'value' | 'headers' | 'timestamp'>;

type Properties = Readonly<Record<string, string>>;

/** The limits are high, so that only the topic decides how large a record may be. */
const producerDefaults = { 'batch.size': '262144', 'max.request.size': '104857600', 'buffer.memory': '134217728' };

/** The first is the fastest. The others are for a record that fitted its topic only with the codec of its producer, which is unknown. */
const compressions: readonly Properties[] = [
  { 'compression.type': 'lz4' },
  { 'compression.type': 'gzip', 'compression.gzip.level': '9' },
  { 'compression.type': 'zstd' },
  { 'compression.type': 'zstd', 'compression.zstd.level': '19' },
  { 'compression.type': 'none' },
];

/** Kafka's default of `max.message.bytes`, for a user who may not read the settings of the topic. */
const DEFAULT_MAX_MESSAGE_BYTES = 1_048_588;
/** The most that a batch and the frame of a codec add to one record, and that the lengths add to a header. */
const BATCH_OVERHEAD_BYTES = 128;
const HEADER_OVERHEAD_BYTES = 10;
/** Stands for the objects of a record, which outweigh the bytes of a small one. */
const RECORD_OVERHEAD_BYTES = 256;
/** For the lengths, offset and timestamp of a record in a log, and for the digits and lengths of an offset header. */
const STORED_OVERHEAD_BYTES = 32;
/** Bytes that do not compress grow by less than this factor. */
const MAX_GROWTH = 1.01;
/** Enough to fill a fast link at a distance, and a narrow one still carries it within the timeouts of a producer. */
const MAX_PENDING_BYTES = 4 * 1_048_576;

export class RecordWriter {
  readonly #transfer: Transfer;
  readonly #compressions: readonly Properties[];
  readonly #producers = new Map<Properties, Producer>();
  readonly #maxBytes = new Map<string, Promise<number>>();
  /** The size of the batches that `writeNext` has taken and not written yet. */
  #pendingBytes = 0;
  readonly #waiting: (() => void)[] = [];
  /** Resolves when a producer has got all records so far. */
  #queued: Promise<unknown> = Promise.resolve();
  /** Resolves when the brokers have them. */
  #written: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(transfer: Transfer) {
    this.#transfer = transfer;
    this.#compressions = transfer.properties['compression.type'] === undefined ? compressions : [{}];
  }

  /** The next call need not wait for this one. @throws ToolError */
  async write(target: TopicPartition, records: readonly Content[]): Promise<void> {
    // The lookup begins now, because in the queue each topic would cost a round trip.
    const maxBytes = this.#maxBytesOf(target.topic);
    const queued = this.#queued.then(async () => this.#queue(target, records, await maxBytes));
    this.#queued = queued;
    const { written } = await queued;
    await written;
  }

  /** Takes a batch only when the other calls leave room for it, and writes it. Returns the number of its records. @throws ToolError */
  async writeNext(target: TopicPartition, takeBatch: () => readonly Content[]): Promise<number> {
    while (this.#pendingBytes >= MAX_PENDING_BYTES) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.#transfer.signal.throwIfAborted();
    const records = takeBatch();
    if (records.length === 0) return 0;
    const bytes = records.reduce((total, record) => total + contentSizeOf(record) + RECORD_OVERHEAD_BYTES, 0);
    this.#pendingBytes += bytes;
    try {
      await this.write(target, records);
      return records.length;
    } finally {
      this.#pendingBytes -= bytes;
      for (const resume of this.#waiting.splice(0)) resume();
    }
  }

  async close(options?: { readonly timeoutMs: number }): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#producers.values(), (producer) => producer.close(options)));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** A record that the broker may refuse is sent alone, or later records would overtake it. */
  async #queue(target: TopicPartition, records: readonly Content[], maxBytes: number): Promise<{ readonly written: Promise<unknown> }> {
    let start = 0;
    for (const [index, record] of records.entries()) {
      if (largestSizeOf(record) <= maxBytes) continue;
      await this.#writeTogether(target, records.slice(start, index));
      await this.#writeAlone(target, record);
      start = index + 1;
    }
    return { written: this.#writeTogether(target, records.slice(start)) };
  }

  #writeTogether(target: TopicPartition, records: readonly Content[]): Promise<unknown> {
    if (records.length === 0) return this.#written;
    const sent = this.#send(this.#compressions[0]!, target, records).catch((error: Error) => {
      throw writeError(target, error);
    });
    this.#written = this.#written.then(() => sent);
    // `write` reports the first failure, and may get to it only later.
    for (const promise of [sent, this.#written]) promise.catch(() => {});
    return this.#written;
  }

  async #writeAlone(target: TopicPartition, record: Content): Promise<void> {
    for (const compression of this.#compressions) {
      try {
        return await this.#send(compression, target, [record]);
      } catch (error) {
        if (!isTooLarge(error as Error) || compression === this.#compressions.at(-1)) throw writeError(target, error as Error);
      }
    }
  }

  async #send(compression: Properties, { topic, partition }: TopicPartition, records: readonly Content[]): Promise<void> {
    const copies = records.map(({ key, value, headers, timestamp }) => {
      return { partition, key, value, headers, timestamp: timestamp < 0 ? undefined : timestamp };
    });
    await this.#producerOf(compression).sendBatch(topic, copies);
  }

  #producerOf(compression: Properties): Producer {
    if (this.#isClosed) throw new Error('the tool has stopped');
    let producer = this.#producers.get(compression);
    if (producer !== undefined) return producer;
    const { platform, properties } = this.#transfer;
    // Each record names its partition.
    const { 'partitioner.class': _, ...used } = properties;
    const all = { ...producerDefaults, ...compression, ...used, acks: 'all', 'enable.idempotence': 'true' };
    producer = new Producer({ ...producerOptions(clientSettings(producerTable, all)), platform });
    this.#producers.set(compression, producer);
    return producer;
  }

  #maxBytesOf(topic: string): Promise<number> {
    const known = this.#maxBytes.get(topic);
    if (known !== undefined) return known;
    const maxBytes = this.#transfer.admin
      .describeConfigs([{ type: 'topic', name: topic }])
      .then(([found]) => Number(found?.configs.find(({ name }) => name === 'max.message.bytes')?.value ?? DEFAULT_MAX_MESSAGE_BYTES));
    // The queue reports a failure, and may get to it only later.
    maxBytes.catch(() => {});
    this.#maxBytes.set(topic, maxBytes);
    return maxBytes;
  }
}

/** The size of a record in a log without compression. */
export function storedSizeOf(record: Content): number {
  return contentSizeOf(record) + STORED_OVERHEAD_BYTES;
}

function contentSizeOf({ key, value, headers }: Content): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += Buffer.byteLength(header.key) + (header.value?.length ?? 0) + HEADER_OVERHEAD_BYTES;
  return bytes;
}

/** The most bytes that a batch with only this record has. */
function largestSizeOf(record: Content): number {
  return contentSizeOf(record) * MAX_GROWTH + BATCH_OVERHEAD_BYTES;
}

function isTooLarge({ code }: Error & { code?: unknown }): boolean {
  return code === ErrorCode.MESSAGE_TOO_LARGE;
}

function writeError({ topic, partition }: TopicPartition, error: Error): ToolError {
  const text = `Cannot write to ${topic}-${partition}: ${error.message}`;
  return new ToolError(isTooLarge(error) ? `${text.replace(/\.$/, '')}. Raise max.message.bytes of the topic.` : text);
}
