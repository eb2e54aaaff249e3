/** Turns what was fetched for a partition into the `batch` of a handler. Keys, values and headers are views of the response. */
import type { FetchedRecords } from '@millrace/consumer/internal';
import {
  batchBaseOffset,
  batchBaseSequence,
  batchLastOffsetDelta,
  batchMagic,
  batchPartitionLeaderEpoch,
  batchProducerEpoch,
  batchProducerId,
  ErrorCode,
  isTransactional,
  readInt64,
  type RecordHeader,
  timestampType,
} from '@millrace/protocol/internal';
import { asBuffer } from '../codecs.js';
import { protocolError } from '../translate-error.js';
import type { Batch, KafkaMessage } from '../types/consumer.js';
import type { IHeaders } from '../types/producer.js';

const BASE_TIMESTAMP_POSITION = 27;
const MAX_TIMESTAMP_POSITION = 35;

export class FetchedBatch implements Batch {
  readonly topic: string;
  readonly partition: number;
  readonly highWatermark: string;
  readonly fetchedOffset: string;
  readonly messages: KafkaMessage[];
  readonly #first: number;
  readonly #last: number;

  /** Reads all of `fetched`, or the records before a damaged batch. @throws if the first batch is damaged */
  constructor({ topic, partition, highWatermark }: { topic: string; partition: number; highWatermark: number }, fetched: FetchedRecords) {
    const { nextOffset: from, bytes } = fetched;
    this.topic = topic;
    this.partition = partition;
    this.highWatermark = String(highWatermark);
    this.fetchedOffset = String(from);
    this.messages = [];
    try {
      readMessages(fetched, this.messages);
    } catch (error) {
      if (fetched.nextOffset === from)
        throw protocolError(ErrorCode.CORRUPT_MESSAGE, `records of ${topic}-${partition} from offset ${from}`, (error as Error).message);
    }
    // The first and the last offset include markers and aborted records.
    const mayBeginUnseen = this.messages.length === 0 || (batchMagic(bytes, 0) === 2 && isTransactional(bytes, 0));
    this.#first = mayBeginUnseen ? Math.max(from, batchBaseOffset(bytes, 0) || 0) : Number(this.messages[0]!.offset);
    this.#last = fetched.nextOffset - 1;
  }

  isEmpty(): boolean {
    return this.messages.length === 0;
  }

  firstOffset(): string {
    return String(this.#first);
  }

  lastOffset(): string {
    return String(this.#last);
  }

  offsetLag(): string {
    return String(Number(this.highWatermark) - 1 - Number(this.lastOffset()));
  }

  offsetLagLow(): string {
    return String(Number(this.highWatermark) - 1 - Number(this.firstOffset()));
  }
}

function readMessages(fetched: FetchedRecords, messages: KafkaMessage[]): void {
  let timestampMs = Number.NaN;
  let timestamp = '';
  for (let taken = fetched.take(Infinity); taken !== undefined; taken = fetched.take(Infinity)) {
    const { run } = taken;
    const batchContext = contextOf(fetched.batch);
    const hasSafeBase = Number.isSafeInteger(Number(batchContext.firstTimestamp));
    for (let at = run.start, left = run.count; left > 0; left--, at = run.after(at)) {
      // Neighbours mostly have the same timestamp, and its text takes longer than the rest of a message.
      const ownMs = run.timestampAt(at);
      if (ownMs !== timestampMs) timestamp = String((timestampMs = ownMs));
      const message = {
        magicByte: 2,
        attributes: 0,
        timestamp: hasSafeBase && Number.isSafeInteger(ownMs) ? timestamp : String(run.exactTimestampAt(at)),
        offset: String(run.offsetAt(at)),
        key: run.keyAt(at) as Buffer | null,
        value: run.valueAt(at) as Buffer | null,
        headers: headersOf(run.headersAt(at)),
        isControlRecord: false,
        batchContext,
      };
      messages.push(message);
    }
  }
}

function int64Text(buffer: Uint8Array, at: number): string {
  const rounded = readInt64(buffer, at);
  return String(Number.isSafeInteger(rounded) ? rounded : asBuffer(buffer).readBigInt64BE(at));
}

function headersOf(list: readonly RecordHeader[]): IHeaders {
  const headers: IHeaders = {};
  for (const { key, value: bytes } of list) {
    const value = Object.hasOwn(headers, key) ? [headers[key] as Buffer, bytes as Buffer].flat() : (bytes as Buffer);
    // An assignment to `__proto__` would change the prototype.
    if (key === '__proto__') Object.defineProperty(headers, key, { value, enumerable: true, writable: true, configurable: true });
    else headers[key] = value;
  }
  return headers;
}

function contextOf({ buffer, position }: FetchedRecords['batch']) {
  return {
    firstOffset: String(batchBaseOffset(buffer, position)),
    firstTimestamp: int64Text(buffer, position + BASE_TIMESTAMP_POSITION),
    partitionLeaderEpoch: batchPartitionLeaderEpoch(buffer, position),
    inTransaction: isTransactional(buffer, position),
    isControlBatch: false,
    lastOffsetDelta: batchLastOffsetDelta(buffer, position),
    producerId: String(batchProducerId(buffer, position)),
    producerEpoch: batchProducerEpoch(buffer, position),
    firstSequence: batchBaseSequence(buffer, position),
    maxTimestamp: int64Text(buffer, position + MAX_TIMESTAMP_POSITION),
    timestampType: timestampType(buffer, position) === 'LogAppendTime' ? 1 : 0,
    magicByte: 2,
  };
}
