/**
 * What is committed with the offsets of a task, in Java's format: the time of the partition (-1: unknown), and how far windowed
 * tables are with their final results, by store. The times of operators are further entries of that list.
 */
import { concat, ints, longs } from '../serdes.js';
import { OPERATOR_TIME_PREFIX } from '../task/operator-times.js';
import { MARK_PREFIX } from './short-name.js';

const VERSION = 2;
/** In Base64, this is the default of the broker's `offset.metadata.max.bytes`. */
const MAX_BYTES = 3_072;

/**
 * Restore marks only save time, so they are left out first if the broker would refuse the commit. Then times of operators follow: such an
 * operator begins with the time of its next record, as in Java.
 */
export function encodeOffsetMetadata(
  partitionTimeMs: number,
  closedMs: ReadonlyMap<string, number>,
  marks: readonly [string, number][] = [],
): string {
  let excess = [...closedMs, ...marks].reduce((sum, [name]) => sum + entryBytes(name), 13) - MAX_BYTES;
  if (excess > 0 && marks.length > 0) return encodeOffsetMetadata(partitionTimeMs, closedMs);
  const fitting = [...closedMs, ...marks].filter(([name]) => {
    if (excess <= 0 || !name.startsWith(OPERATOR_TIME_PREFIX)) return true;
    excess -= entryBytes(name);
    return false;
  });
  const entries = fitting.flatMap(([store, time]) => {
    const name = Buffer.from(store);
    return [ints(name.length), name, longs(time)];
  });
  return concat(Uint8Array.of(VERSION), longs(partitionTimeMs), ints(fitting.length), ...entries).toString('base64');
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

function entryBytes(name: string): number {
  return 12 + Buffer.byteLength(name);
}
