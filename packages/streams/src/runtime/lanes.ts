/**
 * The waiting records of one partition of a repartition topic, with a lane for each upstream partition. The topic itself is the buffer:
 * records that do not fit into memory are dropped and read again, and a commit has the offset of the first record that waits.
 */
import type { RecordHeader } from '@millrace/protocol';
import { copyOf, sizeOf } from '../failures/held-bytes.js';
import type { RawRecord } from '../task/record-queues.js';
import type { OutputRecord } from '../task/task-options.js';

/** The last header of a record. Its one byte is the lane. */
const LANE_HEADER = '__millrace.lane';
/** The lane of records without the header. Fewer lanes than this keep the marks within the metadata of an offset. */
const UNKNOWN_LANE = 255;
const MAX_BYTES = 4 * 1024 * 1024;
/** An estimate of what a waiting record takes apart from its key, value and headers. */
const RECORD_OVERHEAD_BYTES = 256;

/** The lane's records below the offset are processed. */
export type LaneMark = readonly [lane: number, offset: number];

export interface Lane {
  readonly id: number;
  readonly records: RawRecord[];
  bytes: number;
  /** Its records below this offset are taken, or in `records`. */
  readTo: number;
  /** Whether it has missed no record between `readTo` and the consumer's position. */
  isFollowing: boolean;
  takenTo: number;
}

/** Returns the function that marks the output of a task with this partition. */
export function inLane(partition: number): (record: OutputRecord) => OutputRecord {
  const header: RecordHeader = { key: LANE_HEADER, value: Uint8Array.of(partition % UNKNOWN_LANE) };
  return (record) => ({ ...record, headers: [...record.headers, header] });
}

export class Lanes {
  size = 0;
  readonly #lanes = new Map<number, Lane>();
  readonly #maxRecords: number;
  #bytes = 0;
  #position = 0;
  /** The highest position so far. Only records from here on can begin a new lane. */
  #frontier = 0;

  constructor(maxRecords: number) {
    this.#maxRecords = maxRecords;
  }

  get frontier(): number {
    return this.#frontier;
  }

  /** The offset from which an empty lane can have records. */
  get unreadFrom(): number {
    let offset = this.#frontier;
    for (const lane of this.#lanes.values()) if (lane.records.length === 0) offset = Math.min(offset, this.#readTo(lane));
    return offset;
  }

  /** No record below this offset waits. Null if that is the consumer's position. */
  get nextOffset(): number | null {
    let offset = this.unreadFrom;
    for (const { records } of this.#lanes.values()) offset = Math.min(offset, records[0]?.offset ?? Infinity);
    return offset === this.#position ? null : offset;
  }

  /** The lanes whose first record may be taken. A record without a lane can have the key of any other, so it keeps its place among all. */
  ready(): Lane[] {
    const unknown = this.#lanes.get(UNKNOWN_LANE);
    const limit = unknown?.records[0]?.offset ?? Infinity;
    const ready: Lane[] = [];
    for (const lane of this.#lanes.values()) if (lane.records.length > 0 && lane.records[0]!.offset < limit) ready.push(lane);
    return ready.length === 0 && limit < Infinity ? [unknown!] : ready;
  }

  restore(marks: readonly LaneMark[]): void {
    for (const [id, offset] of marks) Object.assign(this.#lane(id), { readTo: offset, takenTo: offset });
  }

  /** What to commit with this offset. `pendingOffset` is that of a record that has left its lane, and is not processed yet. */
  marks(offset: number, pendingOffset: number | null): LaneMark[] {
    const marks = [...this.#lanes.values()].map(({ id, takenTo }): LaneMark => [
      id,
      takenTo - 1 === pendingOffset ? pendingOffset : takenTo,
    ]);
    return marks.filter(([, takenTo]) => takenTo > offset);
  }

  /** For a task that keeps no order: returns the record without its lane, or null if an earlier owner of the task has processed it. */
  pass(record: RawRecord): RawRecord | null {
    const id = laneOf(record);
    if (record.offset < (this.#lanes.get(id)?.takenTo ?? 0)) return null;
    return id === UNKNOWN_LANE ? record : withoutLane(record, id);
  }

  add(record: RawRecord): void {
    const lane = this.#lane(laneOf(record));
    this.moveTo(record.offset + 1);
    if (!lane.isFollowing || record.offset < lane.readTo) return;
    const copy = copyOf(withoutLane(record, lane.id));
    lane.records.push(copy);
    lane.readTo = record.offset + 1;
    this.#count(lane, copy, 1);
    if (this.#bytes > MAX_BYTES || this.size > this.#maxRecords) this.#trim();
  }

  take(lane: Lane): RawRecord {
    const record = lane.records.shift()!;
    lane.takenTo = record.offset + 1;
    this.#count(lane, record, -1);
    return record;
  }

  /** Transaction markers move the consumer's position without a record. */
  moveTo(position: number): void {
    this.#position = position;
    this.#frontier = Math.max(this.#frontier, position);
  }

  /** Returns the offset to which the consumer must seek, or null. It skips ahead only for records below `neededTo`. */
  seek(neededTo: number): number | null {
    const offset = this.unreadFrom;
    if (offset === this.#position || (offset > this.#position && offset >= neededTo)) return null;
    for (const lane of this.#lanes.values()) {
      lane.readTo = this.#readTo(lane);
      lane.isFollowing = lane.readTo >= offset;
    }
    this.#position = offset;
    return offset;
  }

  #readTo({ readTo, isFollowing }: Lane): number {
    return isFollowing ? Math.max(readTo, this.#position) : readTo;
  }

  #lane(id: number): Lane {
    if (!this.#lanes.has(id)) this.#lanes.set(id, { id, records: [], bytes: 0, readTo: 0, isFollowing: true, takenTo: 0 });
    return this.#lanes.get(id)!;
  }

  #count(lane: Lane, record: RawRecord, sign: 1 | -1): void {
    const bytes = sign * (RECORD_OVERHEAD_BYTES + sizeOf(record));
    lane.bytes += bytes;
    this.#bytes += bytes;
    this.size += sign;
  }

  /** Halves the largest lanes. Each keeps its first record, because the task must compare all of those. */
  #trim(): void {
    while (this.#bytes > MAX_BYTES || this.size > this.#maxRecords) {
      const [lane] = [...this.#lanes.values()].filter(({ records }) => records.length > 1).sort((left, right) => right.bytes - left.bytes);
      if (lane === undefined) return;
      const dropped = lane.records.splice(Math.ceil(lane.records.length / 2));
      for (const record of dropped) this.#count(lane, record, -1);
      lane.readTo = dropped[0]!.offset;
      lane.isFollowing = false;
    }
  }
}

function laneOf({ headers }: RawRecord): number {
  const last = headers.at(-1);
  return (last?.key === LANE_HEADER ? last.value?.[0] : undefined) ?? UNKNOWN_LANE;
}

function withoutLane({ topic, partition, offset, key, value, timestamp, headers }: RawRecord, lane: number): RawRecord {
  return { topic, partition, offset, key, value, timestamp, headers: lane === UNKNOWN_LANE ? headers : headers.slice(0, -1) };
}
