/**
 * What is committed with the offsets of a task, in Java's format: the time of the partition (-1: unknown), and how far windowed
 * tables are with their final results, by store. The times of operators are further entries of that list.
 * The marks of lanes follow the list, where Java and older releases ignore them: the committed offset in 6 bytes, and for each mark its
 * lane in 1 byte and its distance from that offset in 5.
 */
import { concat, ints, longs } from '../serdes.js';
import { OPERATOR_TIME_PREFIX } from '../task/operator-times.js';
import type { LaneMark } from './lanes.js';
import { MARK_PREFIX } from './short-name.js';

const VERSION = 2;
/** In Base64, this is the default of the broker's `offset.metadata.max.bytes`. */
const MAX_BYTES = 3_072;
const LANE_BYTES = 6;

/**
 * Restore marks only save time, so they are left out first if the broker would refuse the commit. Then times of operators follow: such an
 * operator begins with the time of its next record, as in Java.
 */
export function encodeOffsetMetadata(
  partitionTimeMs: number,
  closedMs: ReadonlyMap<string, number>,
  marks: readonly [string, number][] = [],
  lanes: Uint8Array = new Uint8Array(),
): string {
  let excess = [...closedMs, ...marks].reduce((sum, [name]) => sum + entryBytes(name), 13 + lanes.length) - MAX_BYTES;
  if (excess > 0 && marks.length > 0) return encodeOffsetMetadata(partitionTimeMs, closedMs, [], lanes);
  const fitting = [...closedMs, ...marks].filter(([name]) => {
    if (excess <= 0 || !name.startsWith(OPERATOR_TIME_PREFIX)) return true;
    excess -= entryBytes(name);
    return false;
  });
  const entries = fitting.flatMap(([store, time]) => {
    const name = Buffer.from(store);
    return [ints(name.length), name, longs(time)];
  });
  return concat(Uint8Array.of(VERSION), longs(partitionTimeMs), ints(fitting.length), ...entries, lanes).toString('base64');
}

/**
 * Returns the time of one partition, and adds the rest to `closedMs`. The latest times count there, because only the partitions with new
 * offsets are committed. Restore marks go to `marks`, where the earliest is the safe one.
 */
export function readOffsetMetadata(metadata: string, closedMs: Map<string, number>, marks?: Map<string, number>): number {
  const bytes = Buffer.from(metadata, 'base64');
  if (bytes[0] !== VERSION || bytes.length < 13) return -1;
  let at = 13;
  for (let left = bytes.readInt32BE(9); left > 0; left--) {
    const length = at + 4 > bytes.length ? -1 : bytes.readInt32BE(at);
    const end = at + 4 + length;
    // Offsets that somebody has reset can have any text.
    if (length < 0 || end + 8 > bytes.length) return -1;
    const store = bytes.toString('utf8', at + 4, end);
    const time = Number(bytes.readBigInt64BE(end));
    if (store.startsWith(MARK_PREFIX)) marks?.set(store, Math.min(time, marks.get(store) ?? Infinity));
    else closedMs.set(store, Math.max(time, closedMs.get(store) ?? -1));
    at = end + 8;
  }
  return Number(bytes.readBigInt64BE(1));
}

export function encodeLaneMarks(offset: number, marks: readonly LaneMark[]): Uint8Array {
  if (marks.length === 0) return new Uint8Array();
  const bytes = Buffer.alloc(LANE_BYTES * (1 + marks.length));
  let at = bytes.writeUIntBE(offset, 0, LANE_BYTES);
  for (const [lane, takenTo] of marks) at = bytes.writeUIntBE(takenTo - offset, bytes.writeUInt8(lane, at), LANE_BYTES - 1);
  return bytes;
}

/** A copy of the cluster can have the same metadata with another offset. The marks would then skip the wrong records. */
export function readLaneMarks(metadata: string, offset: number): LaneMark[] {
  const bytes = Buffer.from(metadata, 'base64');
  if (bytes[0] !== VERSION || bytes.length < 13) return [];
  let at = 13;
  for (let left = bytes.readInt32BE(9); left > 0 && at + 4 <= bytes.length; left--) at += 12 + bytes.readUInt32BE(at);
  if (at + LANE_BYTES > bytes.length || bytes.readUIntBE(at, LANE_BYTES) !== offset) return [];
  const marks: LaneMark[] = [];
  for (at += LANE_BYTES; at + LANE_BYTES <= bytes.length; at += LANE_BYTES)
    marks.push([bytes[at]!, offset + bytes.readUIntBE(at + 1, LANE_BYTES - 1)]);
  return marks;
}

function entryBytes(name: string): number {
  return 12 + Buffer.byteLength(name);
}
