/** Writes a batch again with some of its records. */
import {
  BATCH_HEADER_BYTES,
  BATCH_LOG_OVERHEAD,
  batchBaseTimestamp,
  batchCodec,
  batchMaxTimestamp,
  codecById,
  RecordCursor,
  timestampType,
  updateCrc,
  varintSize,
  varlongSize,
  writeInt64,
  writeVarint,
  writeVarlong,
} from '@millrace/protocol/internal';
import { writeInt32 } from '../raw-int64.js';
import { MAX_TIMESTAMP_AT, NO_TIMESTAMP } from '../segment/batch-fields.js';

const ATTRIBUTES_AT = 22;
const BASE_TIMESTAMP_AT = 27;
const RECORD_COUNT_AT = 57;
const CODEC_BITS = 0x07;
const DELETE_HORIZON_BIT = 0x40;
/** A new base timestamp can make the length and the timestamp of a record longer by this much together. */
const MAX_GROWTH_BYTES = 12;

/** `ranges` has pairs of start and end in `records`. With `horizonMs` the batch gets a delete horizon, which is its new base timestamp. */
export function rewriteBatch(
  buffer: Uint8Array,
  at: number,
  records: Uint8Array,
  ranges: readonly number[],
  count: number,
  horizonMs: number | null,
): Uint8Array {
  const base = batchBaseTimestamp(buffer, at);
  const bytes = new Uint8Array(BATCH_HEADER_BYTES + records.length + (horizonMs === null ? 0 : count * MAX_GROWTH_BYTES));
  bytes.set(buffer.subarray(at, at + BATCH_HEADER_BYTES));
  const copy = new RecordCopy(bytes, records, base - (horizonMs ?? base));
  for (let index = 0; index < ranges.length; index += 2) copy.add(ranges[index]!, ranges[index + 1]!);
  writeInt32(bytes, RECORD_COUNT_AT, count);
  if (horizonMs !== null) {
    bytes[ATTRIBUTES_AT] = bytes[ATTRIBUTES_AT]! | DELETE_HORIZON_BIT;
    writeInt64(bytes, BASE_TIMESTAMP_AT, horizonMs);
  }
  // With LogAppendTime the field is the time of the append, whatever the records have.
  const maxTimestamp = base + copy.maxTimestampDelta;
  if (timestampType(buffer, at) === 'CreateTime' && maxTimestamp !== batchMaxTimestamp(buffer, at))
    writeInt64(bytes, MAX_TIMESTAMP_AT, maxTimestamp);
  return finished(bytes.subarray(0, copy.end));
}

/** Copies records, and changes their timestamp deltas if the base timestamp changes. */
class RecordCopy {
  end = BATCH_HEADER_BYTES;
  /** Relative to the old base timestamp. */
  maxTimestampDelta = -Infinity;
  readonly #target: Uint8Array;
  readonly #records: Uint8Array;
  readonly #shift: number;
  readonly #cursor: RecordCursor = new RecordCursor();

  constructor(target: Uint8Array, records: Uint8Array, shift: number) {
    this.#target = target;
    this.#records = records;
    this.#shift = shift;
  }

  add(start: number, end: number): void {
    const cursor = this.#cursor;
    cursor.reset(this.#records, start, end);
    for (let at = start; at < end; at = cursor.position) {
      cursor.next();
      this.maxTimestampDelta = Math.max(this.maxTimestampDelta, cursor.timestampDelta);
      if (this.#shift !== 0) this.#addShifted(at, cursor.position, cursor.timestampDelta);
    }
    if (this.#shift !== 0) return;
    this.#target.set(this.#records.subarray(start, end), this.end);
    this.end += end - start;
  }

  #addShifted(start: number, end: number, timestampDelta: number): void {
    const target = this.#target;
    const attributes = afterVarint(this.#records, start);
    const rest = this.#records.subarray(afterVarint(this.#records, attributes + 1), end);
    const delta = timestampDelta + this.#shift;
    const length = 1 + varlongSize(delta) + rest.length;
    const body = writeVarint(target, this.end, length);
    target[body] = this.#records[attributes]!;
    target.set(rest, writeVarlong(target, body + 1, delta));
    this.end += varintSize(length) + length;
  }
}

function afterVarint(bytes: Uint8Array, at: number): number {
  let next = at;
  while (bytes[next]! >= 0x80) next++;
  return next + 1;
}

/** Compresses the records as before, and completes the header. */
function finished(plain: Uint8Array): Uint8Array {
  const codec = batchCodec(plain, 0);
  let batch = plain;
  if (codec !== 0) {
    const payload = codecById(codec).compress(plain.subarray(BATCH_HEADER_BYTES));
    batch = new Uint8Array(BATCH_HEADER_BYTES + payload.length);
    batch.set(plain.subarray(0, BATCH_HEADER_BYTES));
    batch.set(payload, BATCH_HEADER_BYTES);
  }
  writeInt32(batch, 8, batch.length - BATCH_LOG_OVERHEAD);
  updateCrc(batch, 0);
  return batch;
}

/** The header alone: it has the last offset, and the last sequence number of the producer. */
export function emptyBatch(buffer: Uint8Array, at: number): Uint8Array {
  const batch = buffer.slice(at, at + BATCH_HEADER_BYTES);
  batch[ATTRIBUTES_AT] = batch[ATTRIBUTES_AT]! & ~(CODEC_BITS | DELETE_HORIZON_BIT);
  writeInt32(batch, 8, BATCH_HEADER_BYTES - BATCH_LOG_OVERHEAD);
  writeInt64(batch, BASE_TIMESTAMP_AT, NO_TIMESTAMP);
  writeInt32(batch, RECORD_COUNT_AT, 0);
  updateCrc(batch, 0);
  return batch;
}
