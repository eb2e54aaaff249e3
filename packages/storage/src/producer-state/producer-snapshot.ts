/**
 * The file `<offset>.snapshot`: the state of all producers before that offset.
 *
 *     0 version int16 = 1 · 2 crc uint32, CRC-32C of what follows · 6 count int32 · then 46 bytes each:
 *     producerId int64 · epoch int16 · lastSequence int32 · lastOffset int64 · offsetDelta int32 · timestamp int64
 *     · coordinatorEpoch int32 · currentTxnFirstOffset int64 (-1: none)
 *
 * An entry has room for one batch. Kafka stores only the last batch of each producer, so after a restart it can miss that an earlier
 * one is a duplicate. Here the earlier batches get entries of their own, before the last one. Kafka reads such a file correctly,
 * because each entry replaces the previous one of the same producer.
 *
 * Producers are written in the order in which they would be evicted. Other writers use any order.
 */
import { crc32c, readInt16, readInt32, readInt64 } from '@millrace/protocol/internal';
import { readRawInt64, writeInt16, writeInt32, writeInt64 } from '../raw-int64.js';
import { NO_SEQUENCE } from '../segment/batch-fields.js';
import { StorageError } from '../storage-error.js';
import { RETAINED_BATCHES, type ProducerEntry } from './producer-entry.js';
import { EVICTABLE_QUEUE, NO_ROW, OPEN_QUEUE } from './producer-rows.js';
import {
  BATCH_COUNT,
  batchField,
  COORDINATOR_EPOCH,
  EPOCH,
  LAST_OFFSET,
  LAST_SEQUENCE,
  LAST_TIMESTAMP,
  OFFSET_DELTA,
  PRODUCER_ID,
  TIMESTAMP,
  TRANSACTION_OFFSET,
} from './producer-fields.js';
import { ProducerTable } from './producer-table.js';

const HEADER_BYTES = 10;
const ENTRY_BYTES = 46;
const VERSION = 1;

export function encodeProducerSnapshot(table: ProducerTable = new ProducerTable()): Uint8Array {
  let count = 0;
  for (let row = 0; row < table.size; row++) count += Math.max(1, table.get(row, BATCH_COUNT));
  const bytes = new Uint8Array(HEADER_BYTES + count * ENTRY_BYTES);
  writeInt16(bytes, 0, VERSION);
  writeInt32(bytes, 6, count);
  let at = HEADER_BYTES;
  for (const queue of [EVICTABLE_QUEUE, OPEN_QUEUE])
    for (let row = table.oldestIn(queue); row !== NO_ROW; row = table.newerThan(row)) at = encodeProducer(table, row, bytes, at);
  writeInt32(bytes, 2, crc32c(bytes, 6));
  return bytes;
}

/** Returns the position after the producer's entries. */
function encodeProducer(table: ProducerTable, row: number, bytes: Uint8Array, start: number): number {
  const count = table.get(row, BATCH_COUNT);
  for (let index = 0, at = start; ; index++, at += ENTRY_BYTES) {
    const batch = batchField(index);
    const isLast = index >= count - 1;
    copyInt64(table, row, PRODUCER_ID, bytes, at);
    writeInt16(bytes, at + 8, table.get(row, EPOCH));
    writeInt32(bytes, at + 10, count === 0 ? NO_SEQUENCE : table.get(row, batch + LAST_SEQUENCE));
    writeInt64(bytes, at + 14, count === 0 ? -1 : table.getInt64(row, batch + LAST_OFFSET));
    writeInt32(bytes, at + 22, count === 0 ? 0 : table.get(row, batch + OFFSET_DELTA));
    copyInt64(table, row, isLast ? LAST_TIMESTAMP : batch + TIMESTAMP, bytes, at + 26);
    writeInt32(bytes, at + 34, table.get(row, COORDINATOR_EPOCH));
    writeInt64(bytes, at + 38, isLast ? table.getInt64(row, TRANSACTION_OFFSET) : -1);
    if (isLast) return at + ENTRY_BYTES;
  }
}

function copyInt64(table: ProducerTable, row: number, field: number, bytes: Uint8Array, at: number): void {
  writeInt32(bytes, at, table.get(row, field));
  writeInt32(bytes, at + 4, table.get(row, field + 1));
}

/** Throws a `StorageError` of kind 'corrupt' if the file is invalid. */
export function decodeProducerSnapshot(bytes: Uint8Array, path: string): ProducerEntry[] {
  checkProducerSnapshot(bytes, path);
  return Array.from(producerPositions(bytes), (at) => decodeProducer(bytes, at));
}

/**
 * The producers of a valid snapshot, by the offset of their last batch. They are decoded one at a time, because all of them may not fit
 * into the heap. A producer without a batch has no offset, and stays behind the one before it.
 */
export function* producersInLogOrder(bytes: Uint8Array): Generator<ProducerEntry, void, void> {
  const positions = producerPositions(bytes);
  const offsets = new Float64Array(positions.length);
  for (let index = 0; index < positions.length; index++) {
    const offset = readInt64(bytes, (positions[index + 1] ?? bytes.length) - ENTRY_BYTES + 14);
    offsets[index] = offset >= 0 ? offset : (offsets[index - 1] ?? -1);
  }
  const order = positions.map((_, index) => index);
  const isSorted = offsets.every((offset, index) => index === 0 || offsets[index - 1]! <= offset);
  if (!isSorted) order.sort((left, right) => offsets[left]! - offsets[right]! || left - right);
  for (const index of order) yield decodeProducer(bytes, positions[index]!);
}

/** Throws a `StorageError` of kind 'corrupt' if the file is invalid. */
export function checkProducerSnapshot(bytes: Uint8Array, path: string): void {
  const corrupt = (reason: string): StorageError => new StorageError('corrupt', path, reason);
  if (bytes.length < HEADER_BYTES) throw corrupt(`${bytes.length} bytes, expected at least ${HEADER_BYTES}`);
  const found = readInt16(bytes, 0);
  if (found !== VERSION) throw corrupt(`version ${found}, expected ${VERSION}`);
  const stored = readInt32(bytes, 2) >>> 0;
  const computed = crc32c(bytes, 6);
  if (stored !== computed) throw corrupt(`the stored checksum is ${stored}, the content has ${computed}`);
  const count = readInt32(bytes, 6);
  if (count < 0 || bytes.length !== HEADER_BYTES + count * ENTRY_BYTES)
    throw corrupt(`${bytes.length} bytes for ${count} entries, expected ${HEADER_BYTES + count * ENTRY_BYTES}`);
}

/** The position of the first entry of each producer. */
function producerPositions(bytes: Uint8Array): Uint32Array {
  const positions = new Uint32Array((bytes.length - HEADER_BYTES) / ENTRY_BYTES);
  let count = 0;
  for (let at = HEADER_BYTES; at < bytes.length; at += ENTRY_BYTES)
    if (at === HEADER_BYTES || !continuesProducer(bytes, at)) positions[count++] = at;
  return positions.subarray(0, count);
}

/** Whether this entry has the same producer as the one before it. */
function continuesProducer(bytes: Uint8Array, at: number): boolean {
  const before = at - ENTRY_BYTES;
  return readInt32(bytes, at + 4) === readInt32(bytes, before + 4) && readInt32(bytes, at) === readInt32(bytes, before);
}

function decodeProducer(bytes: Uint8Array, start: number): ProducerEntry {
  let producer = decodeEntry(bytes, start);
  for (let at = start + ENTRY_BYTES; at < bytes.length && continuesProducer(bytes, at); at += ENTRY_BYTES) {
    const entry = decodeEntry(bytes, at);
    if (producer.epoch === entry.epoch) entry.batches = [...producer.batches, ...entry.batches].slice(-RETAINED_BATCHES);
    producer = entry;
  }
  return producer;
}

function decodeEntry(bytes: Uint8Array, at: number): ProducerEntry {
  const lastOffset = readInt64(bytes, at + 14);
  const timestamp = readRawInt64(bytes, at + 26);
  const lastSequence = readInt32(bytes, at + 10);
  return {
    producerId: readRawInt64(bytes, at),
    epoch: readInt16(bytes, at + 8),
    batches: lastOffset < 0 ? [] : [{ lastSequence, lastOffset, offsetDelta: readInt32(bytes, at + 22), timestamp }],
    coordinatorEpoch: readInt32(bytes, at + 34),
    lastTimestamp: timestamp,
    currentTransactionFirstOffset: readInt64(bytes, at + 38),
  };
}
