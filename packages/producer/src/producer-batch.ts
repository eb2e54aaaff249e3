/** Records of one partition that are sent together. They are encoded as they are added; afterwards the batch keeps their outcome. */
import {
  type compressInSteps,
  incrementSequence,
  PlainBatchBuilder,
  updateCrc,
  writeInt64,
  type RecordBatchOptions,
  type RecordHeader,
} from '@millrace/protocol/internal';
import { NativePromises } from './native-promises.js';
import type { ProducerRecord, RecordMetadata } from './producer-record.js';

export interface BatchFormat {
  readonly topic: string;
  readonly partition: number;
  /** Codec id. */
  readonly codec: number;
  readonly compressionLevel: number | undefined;
  readonly isTransactional: boolean;
  /** Records are added up to this size. The first record is always accepted. */
  readonly maxBytes: number;
  /** A batch that is larger than `aboveBytes` has at most this many records, unless all are from one `Bulk`. */
  readonly recordLimit?: { readonly records: number; readonly aboveBytes: number } | undefined;
  /** Set if the batch is one call's share of a partition: it is never split, and its request has these fields. */
  readonly call?: { readonly acks: number; readonly timeoutMs: number };
}

/** Stands for one call of `sendBatch`. */
export interface Bulk {
  /** For all partitions together. */
  readonly records: number;
}

/** One half of a batch that was too large for the broker. */
export interface BatchPart {
  /** The index of the half's first record in the whole batch. */
  readonly firstIndex: number;
  readonly batch: ProducerBatch;
}

// Positions in the header of a record batch.
const PRODUCER_ID_POSITION = 43;
const PRODUCER_EPOCH_POSITION = 51;
const BASE_SEQUENCE_POSITION = 53;

export class ProducerBatch {
  readonly format: BatchFormat;
  /** Increases with each batch of the producer. The halves of a batch lie between its order and the next. */
  readonly order: number;
  readonly createdMs: number;
  /** Bytes of `bufferMemory` that the batch uses. */
  readonly reservedBytes: number;
  /** Resolves when the outcome is known, also if it is a failure. A batch that was split is done when its halves are. */
  readonly done: Promise<void>;
  attempts = 0;
  /** Attempts that call for a backoff. Those at a new leader that did not know of its election do not. */
  failures = 0;
  /** The leader epoch that the batch was last sent in. A later leader is tried at once, without waiting for the backoff. */
  sentLeaderEpoch = -1;
  /** The connection of the attempt that awaits its response. */
  connection: { readonly lastUploadMs: number } | null = null;
  /** Why the last attempt failed. */
  lastFailure: Error | null = null;
  /** When the first attempt failed. */
  failedMs: number = Infinity;
  baseSequence = -1;
  /** An attempt with this sequence has failed in a way that leaves open whether the broker has the batch. */
  mayBeWritten = false;
  logStartOffset = -1;
  /** Its records have failed after `deliveryTimeoutMs`, while the response is still awaited. */
  isExpired = false;
  /** Bytes of the largest record, before compression. */
  largestRecordBytes = 0;
  /** The timestamp of the record that was added last. */
  lastTimestamp = -1;
  /** How many promises were looked at only after further records were added, as `Promise.all` does. */
  collectedPromises = 0;
  /** It takes no more records. */
  isClosed = false;
  readonly #builder: PlainBatchBuilder;
  /** The builder reads `maxBytes` for each record, so lowering it applies to the next one. */
  readonly #builderOptions: RecordBatchOptions & { maxBytes: number };
  readonly #buffer: Uint8Array;
  #bytes: Uint8Array | null = null;
  /** The call that all records so far are from. */
  #bulk: Bulk | null = null;
  /** How often it was split. It keeps the orders of halves apart. */
  #depth = 0;
  #producerId = -1;
  #epoch = -1;
  /** The producer id that the encoded bytes contain. */
  #encodedProducerId = -1;
  #hasCrc = false;
  #resolve: (outcome?: Promise<void>) => void = () => {};
  #parts: readonly BatchPart[] | null = null;
  /** The batch that this one is a half of. */
  #whole: { readonly batch: ProducerBatch; readonly firstIndex: number } | null = null;
  #failure: Error | null = null;
  #recordFailures: ReadonlyMap<number, Error> | null = null;
  #baseOffset = -1;
  #logAppendTimeMs = -1;
  /** Somebody waits for the outcome of each record before this index. Most programs await in order, and so need no list. */
  #awaitedUntil = 0;
  /** The same for later records, by index. */
  readonly #isAwaited: boolean[] = [];
  #promises: NativePromises | null = null;
  /** By index, for failed records that the program has not seen. */
  #onAwaited: Map<number, () => void> | null = null;

  constructor(format: BatchFormat, order: number, createdMs: number, buffer: Uint8Array) {
    this.format = format;
    this.order = order;
    this.createdMs = createdMs;
    this.reservedBytes = buffer.length;
    this.#buffer = buffer;
    this.done = new Promise<void>((resolve) => {
      this.#resolve = resolve;
    });
    const { codec, compressionLevel, maxBytes, isTransactional: transactional } = format;
    this.#builderOptions = { codec, maxBytes, transactional, ...(compressionLevel === undefined ? {} : { compressionLevel }) };
    this.#builder = new PlainBatchBuilder(this.#builderOptions, buffer);
  }

  get recordCount(): number {
    return this.#builder.recordCount;
  }

  /** Bytes before compression. */
  get sizeInBytes(): number {
    return this.#builder.estimatedSize;
  }

  get needsCompression(): boolean {
    return this.#bytes === null && this.format.codec !== 0;
  }

  /** Bytes after compression, once that is done. */
  get encodedBytes(): number {
    return this.#bytes?.length ?? this.sizeInBytes;
  }

  /** The memory of the batch. Another batch may use it when this one is done and was sent only once. */
  get buffer(): Uint8Array {
    return this.#buffer;
  }

  /** Returns the record's index, or -1 when the batch is full or closed. */
  append(
    timestamp: number,
    key: Uint8Array | null,
    value: Uint8Array | null,
    headers: readonly RecordHeader[],
    bulk: Bulk | null = null,
  ): number {
    if (this.isClosed) return -1;
    const index = this.#builder.recordCount;
    const { recordLimit } = this.format;
    if (bulk !== this.#bulk) this.#bulk = index === 0 ? bulk : null;
    if (recordLimit !== undefined && index >= recordLimit.records && this.#bulk === null)
      this.#builderOptions.maxBytes = recordLimit.aboveBytes;
    const before = this.#builder.estimatedSize;
    if (this.#builder.append(timestamp, key, value, headers) < 0) return -1;
    const bytes = this.#builder.estimatedSize - before;
    if (bytes > this.largestRecordBytes) this.largestRecordBytes = bytes;
    this.lastTimestamp = timestamp;
    return index;
  }

  /** Closes the batch with other bytes for the same records, such as those from an application's codec. */
  closeWith(bytes: Uint8Array): void {
    this.isClosed = true;
    this.#bytes = bytes;
  }

  /** The batch must be closed. */
  *compress(inSteps: typeof compressInSteps): Generator<void, void, void> {
    this.#bytes = yield* this.#builder.buildWith(inSteps, false);
  }

  setSequence(producerId: number, epoch: number, baseSequence: number): void {
    this.#producerId = producerId;
    this.#epoch = epoch;
    this.baseSequence = baseSequence;
  }

  clearSequence(): void {
    this.baseSequence = -1;
    this.mayBeWritten = false;
  }

  /** Returns the record batch with the current sequence. */
  encode(): Uint8Array {
    // The checksum is only computed once the sequence is known.
    this.#bytes ??= this.#builder.build(false);
    const bytes = this.#bytes;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const isCurrent =
      this.#producerId < 0 ||
      (view.getInt32(BASE_SEQUENCE_POSITION) === this.baseSequence &&
        view.getInt16(PRODUCER_EPOCH_POSITION) === this.#epoch &&
        this.#encodedProducerId === this.#producerId);
    if (isCurrent && this.#hasCrc) return bytes;
    if (!isCurrent) {
      this.#encodedProducerId = this.#producerId;
      writeInt64(bytes, PRODUCER_ID_POSITION, this.#producerId);
      view.setInt16(PRODUCER_EPOCH_POSITION, this.#epoch);
      view.setInt32(BASE_SEQUENCE_POSITION, this.baseSequence);
    }
    updateCrc(bytes, 0);
    this.#hasCrc = true;
    return bytes;
  }

  /** Settles every record as written. `baseOffset` is -1 if the broker did not return it. */
  succeed(baseOffset: number, logAppendTimeMs: number): void {
    this.#baseOffset = baseOffset;
    this.#logAppendTimeMs = logAppendTimeMs;
    this.#resolve();
  }

  /** Settles every record as failed. `records` has the errors of records that the broker named, by index. */
  fail(failure: Error, records: ReadonlyMap<number, Error> | null = null): void {
    // A consumer's `run` must not give up on a record for the flaws of others. The records of a transaction belong together.
    if (records !== null && records.size > 0 && !this.format.isTransactional) Object.assign(failure, { isBadRecord: false });
    this.#failure = failure;
    this.#recordFailures = records;
    this.#resolve();
  }

  /** Returns why a record failed, or null when it did not. Call it after `done`. */
  failureOf(index: number): Error | null {
    const part = this.#partOf(index);
    return part === undefined ? (this.#recordFailures?.get(index) ?? this.#failure) : part.batch.failureOf(index - part.firstIndex);
  }

  /** @internal Whether the broker has named this record as a cause of the failure. */
  isNamed(index: number): boolean {
    const part = this.#partOf(index);
    return part === undefined ? this.#recordFailures?.has(index) === true : part.batch.isNamed(index - part.firstIndex);
  }

  /** Returns where a record was written. Call it after `done`, for a record that did not fail. */
  metadataOf(index: number, timestamp: number): RecordMetadata {
    const part = this.#partOf(index);
    if (part !== undefined) return part.batch.metadataOf(index - part.firstIndex, timestamp);
    return {
      topic: this.format.topic,
      partition: this.format.partition,
      offset: this.#baseOffset < 0 ? -1 : this.#baseOffset + index,
      timestamp: this.#logAppendTimeMs >= 0 ? this.#logAppendTimeMs : timestamp,
    };
  }

  #partOf(index: number): BatchPart | undefined {
    if (this.#parts === null) return undefined;
    const second = this.#parts[1];
    return second !== undefined && second.firstIndex <= index ? second : this.#parts[0];
  }

  /** Notes that the caller handles the outcome of this record. */
  markAwaited(index: number): void {
    if (index === this.#awaitedUntil) this.#awaitedUntil++;
    else this.#isAwaited[index] = true;
    if (this.#onAwaited === null) return;
    this.#onAwaited.get(index)?.();
    this.#onAwaited.delete(index);
  }

  /** Calls `listener` once for each record that nobody awaits so far, when somebody does. */
  whenAwaited(listener: () => void): void {
    for (let index = 0; index < this.recordCount; index++) if (!this.isAwaited(index)) this.#listen(index, listener);
  }

  /** Promises refer to the batch that their records were added to, and not to its halves. */
  #listen(index: number, listener: () => void): void {
    if (this.#whole === null) (this.#onAwaited ??= new Map()).set(index, listener);
    else this.#whole.batch.#listen(this.#whole.firstIndex + index, listener);
  }

  isAwaited(index: number): boolean {
    if (this.#whole !== null) return this.#whole.batch.isAwaited(this.#whole.firstIndex + index);
    return index < this.#awaitedUntil || this.#isAwaited[index] === true || this.#promises?.isAwaited(index) === true;
  }

  /** Call it before the next record is added. */
  nativePromise(index: number, timestamp: number): Promise<RecordMetadata> {
    return (this.#promises ??= new NativePromises(this)).add(index, timestamp);
  }

  /** Reads back the records that nobody awaits. Their keys, values and headers are views of the batch. */
  unawaitedRecords(): ProducerRecord<Uint8Array, Uint8Array>[] {
    const { topic, partition } = this.format;
    const unawaited = this.#builder.records().filter((_, index) => !this.isAwaited(index));
    return unawaited.map(({ key, value, headers, timestamp }) => ({ topic, partition, key, value, headers, timestamp }));
  }

  /** Moves the records into two batches with the same sequences, after MESSAGE_TOO_LARGE. This batch is done when both are. */
  split(): BatchPart[] {
    const records = this.#builder.records();
    const half = Math.ceil(this.recordCount / 2);
    const parts: BatchPart[] = [];
    for (let firstIndex = 0; firstIndex < this.recordCount; firstIndex += half) {
      const order = this.order + (parts.length === 0 ? 0 : 0.5 ** (this.#depth + 1));
      // The halves together reserve what the whole has reserved. One that needs more gets it from its builder.
      const buffer = new Uint8Array(this.#buffer.length >> 1);
      const batch = new ProducerBatch({ ...this.format, maxBytes: Infinity, recordLimit: undefined }, order, this.createdMs, buffer);
      batch.#depth = this.#depth + 1;
      batch.#whole = { batch: this, firstIndex };
      batch.attempts = this.attempts;
      for (const { timestamp, key, value, headers } of records.slice(firstIndex, firstIndex + half))
        batch.append(timestamp, key, value, headers);
      if (this.baseSequence >= 0) batch.setSequence(this.#producerId, this.#epoch, incrementSequence(this.baseSequence, firstIndex));
      // Closes it: a record added now would overtake those in later batches.
      batch.isClosed = true;
      parts.push({ firstIndex, batch });
    }
    this.#parts = parts;
    this.#resolve(Promise.all(parts.map((part) => part.batch.done)).then(() => {}));
    return parts;
  }
}
