/**
 * The records that wait for their time, in one state store. The first byte of a key says what its entry is:
 *
 *     0                                  the summary, as JSON
 *     1 | time (8) | sequence (8)        a waiting record, under the time when it is due
 *     2 | time (8) | sequence (8)        a record that its topic has refused, under the time of the next attempt
 *     3 | ID                             the key of the record with this ID
 *
 * A record is its partition, followed by its ID, key, value, and the name and value of each header. Each of these has its length first.
 * Partitions and lengths are stored plus one, so that 0 means none: in one byte, or in four more after the byte 255. Times are big-endian
 * doubles, whose bytes sort as the numbers do.
 */
import type { RecordHeader } from '@millrace/protocol';
import type { KeyValueStore } from '../state/key-value-store.js';

export const WAITING = 1;
export const REFUSED = 2;
const BY_ID = 3;
const summaryKey = Buffer.of(0);
const LONG_NUMBER = 255;
/** The limits of one delivery. The objects of a larger one would outlive the heap's young generation, and pile up in the old one. */
const MAX_DUE_RECORDS = 250;
const MAX_DUE_BYTES = 4 * 1024 * 1024;

export type Queue = typeof WAITING | typeof REFUSED;

export interface PendingRecord {
  readonly id: string;
  readonly partition: number | undefined;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
}

export interface QueuedRecord extends PendingRecord {
  /** Its key in the store, which is also its place in the order of delivery. */
  readonly place: Buffer;
  /** The time in `place`. */
  readonly dueMs: number;
}

interface Summary {
  /** The offset of the last request, and the latest timestamp of any. */
  offset: number;
  timestamp: number;
  /** Keeps records with the same time in the order of their requests. */
  sequence: number;
  pending: number;
  refused: number;
}

export class PendingRecords {
  readonly #store: KeyValueStore<Uint8Array, Uint8Array>;
  readonly summary: Summary;

  constructor(store: KeyValueStore<Uint8Array, Uint8Array>) {
    this.#store = store;
    const saved = store.get(summaryKey);
    const empty = { offset: -1, timestamp: -1, sequence: 0, pending: 0, refused: 0 };
    this.summary = saved === null ? empty : (JSON.parse(bufferOf(saved).toString()) as Summary);
  }

  /** Call it after each request, so that the summary is committed with the changes that it counts. */
  saveSummary(): void {
    this.#store.put(summaryKey, Buffer.from(JSON.stringify(this.summary)));
  }

  /** Replaces the record that has the same ID. */
  put(record: PendingRecord, queue: Queue, timeMs: number): void {
    this.delete(record.id);
    const place = placeOf(queue, timeMs, this.summary.sequence++);
    this.#store.put(place, encode(record));
    this.#store.put(idKey(record.id), place);
    this.#count(place, 1);
  }

  delete(id: string): void {
    const key = idKey(id);
    const place = this.#store.get(key);
    if (place === null) return;
    this.#store.put(key, null);
    this.#store.put(place, null);
    this.#count(place, -1);
  }

  /** The earliest time in the queue, or Infinity. */
  firstMs(queue: Queue): number {
    for (const [place] of this.#store.range(Buffer.of(queue), Buffer.of(queue + 1))) return bufferOf(place).readDoubleBE(1);
    return Infinity;
  }

  /** The first records of the queue whose time is at most `untilMs`. */
  due(queue: Queue, untilMs: number): QueuedRecord[] {
    const records: QueuedRecord[] = [];
    let bytes = 0;
    for (const [place, stored] of this.#store.range(Buffer.of(queue), placeOf(queue, untilMs, Infinity))) {
      bytes += stored.length;
      if (records.push(decode(bufferOf(place), bufferOf(stored))) === MAX_DUE_RECORDS || bytes >= MAX_DUE_BYTES) break;
    }
    return records;
  }

  #count(place: Uint8Array, change: number): void {
    this.summary.pending += change;
    if (place[0] === REFUSED) this.summary.refused += change;
  }
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

function idKey(id: string): Buffer {
  return Buffer.from(String.fromCharCode(BY_ID) + id);
}

function placeOf(queue: Queue, timeMs: number, sequence: number): Buffer {
  const place = Buffer.allocUnsafe(17);
  place[0] = queue;
  place.writeDoubleBE(timeMs, 1);
  place.writeDoubleBE(sequence, 9);
  return place;
}

function encode({ id, partition = -1, key, value, headers }: PendingRecord): Buffer {
  const fields = [Buffer.from(id), key, value, ...headers.flatMap((header) => [Buffer.from(header.key), header.value])];
  const bytesOf = (number: number): number => (number + 1 < LONG_NUMBER ? 1 : 5);
  const bytes = Buffer.allocUnsafe(
    fields.reduce((sum, field) => sum + bytesOf(field?.length ?? -1) + (field?.length ?? 0), bytesOf(partition)),
  );
  let at = 0;
  const writeNumber = (number: number): void => {
    bytes[at++] = Math.min(number + 1, LONG_NUMBER);
    if (number + 1 >= LONG_NUMBER) at = bytes.writeUInt32BE(number + 1, at);
  };
  writeNumber(partition);
  for (const field of fields) {
    writeNumber(field?.length ?? -1);
    if (field === null) continue;
    bytes.set(field, at);
    at += field.length;
  }
  return bytes;
}

function decode(place: Buffer, bytes: Buffer): QueuedRecord {
  let at = 0;
  const nextNumber = (): number => {
    const first = bytes[at++]!;
    if (first < LONG_NUMBER) return first - 1;
    at += 4;
    return bytes.readUInt32BE(at - 4) - 1;
  };
  const next = (): Buffer | null => {
    const length = nextNumber();
    return length < 0 ? null : bytes.subarray(at, (at += length));
  };
  const [partition, id, key, value] = [nextNumber(), next()!.toString(), next(), next()];
  const headers: RecordHeader[] = [];
  while (at < bytes.length) headers.push({ key: next()!.toString(), value: next() });
  return { place, id, dueMs: place.readDoubleBE(1), partition: partition < 0 ? undefined : partition, key, value, headers };
}
