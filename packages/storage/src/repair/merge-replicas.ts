/**
 * Merges a compacted log with a replica that was compacted otherwise and cannot supply every batch. What either side has removed is outdated
 * and may go. But a value that only one side could supply needs the later tombstones and markers of that side.
 */
import { batchRecordCount, isControlBatch, RecordReader } from '@millrace/protocol/internal';
import { MAX_STORED_RECORD_BYTES } from '../log/log-config.js';
import type { Log } from '../log/log.js';
import { isLegacy, lastOffsetOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { MissingBatch, type OtherReplica } from './other-replica.js';

/** @param mayBeBehind whether the replica may lack the tombstones that follow the damage */
export async function* mergedBatches(
  log: Log,
  replica: OtherReplica,
  endOffset: number,
  mayBeBehind: boolean,
): AsyncGenerator<Uint8Array, void, void> {
  const { ranges } = log.damage;
  const holes: { firstOffset: number; endOffset: number }[] = [];
  const ownStream = ownBatches(log);
  const otherStream = (async function* () {
    for (let offset = log.localLogStartOffset; offset < endOffset;) {
      try {
        return yield* replica.batches(offset, endOffset);
      } catch (error) {
        if (!(error instanceof MissingBatch) || !(error.isDamaged || mayBeBehind)) throw error;
        offset = await replica.nextReadable(error.offset, endOffset);
        if (replica.isUnreachable || ranges.some((range) => range.firstOffset < offset && error.offset < range.endOffset)) throw error;
        holes.push({ firstOffset: error.offset, endOffset: offset });
      }
    }
  })();
  const take = async (stream: AsyncGenerator<Uint8Array, void, void>): Promise<Uint8Array | null> => (await stream.next()).value ?? null;
  const offsetOf = (batch: Uint8Array | null): number => (batch === null ? Infinity : lastOffsetOf(batch, 0));
  for (let nextOwn = await take(ownStream), nextOther = await take(otherStream); ;) {
    const offset = Math.min(offsetOf(nextOwn), offsetOf(nextOther));
    if (offset >= endOffset) return;
    const own = offsetOf(nextOwn) === offset ? nextOwn : null;
    const other = offsetOf(nextOther) === offset ? nextOther : null;
    const hole = holes.findLast(({ firstOffset }) => firstOffset <= offset);
    const damage = ranges.findLast(({ firstOffset }) => firstOffset <= offset);
    let chosen: Uint8Array | null;
    if (offset < (damage?.endOffset ?? 0)) chosen = other;
    else if (offset < (hole?.endOffset ?? 0)) chosen = own;
    else if (countOf(other) < countOf(own)) chosen = hole !== undefined && hasDeletion(own) ? own : other;
    else chosen = damage !== undefined && countOf(other) > countOf(own) && hasDeletion(other) ? other : own;
    if (chosen !== null) yield chosen;
    if (own !== null) nextOwn = await take(ownStream);
    if (other !== null) nextOther = await take(otherStream);
  }
}

async function* ownBatches(log: Log): AsyncGenerator<Uint8Array, void, void> {
  for (const segment of log.segments.all.slice())
    for await (const item of log.damage.read(segment)) if (item instanceof BatchScan) yield item.buffer.slice(item.at, item.at + item.size);
}

function countOf(batch: Uint8Array | null): number {
  if (batch === null) return -1;
  return isLegacy(batch, 0) ? Infinity : batchRecordCount(batch, 0);
}

function hasDeletion(batch: Uint8Array | null): boolean {
  if (batch === null) return false;
  if (!isLegacy(batch, 0) && isControlBatch(batch, 0)) return true;
  const reader = new RecordReader(batch, { checkCrcs: false, maxDecompressedBytes: MAX_STORED_RECORD_BYTES });
  reader.nextBatch();
  for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) if (record.value === null) return true;
  return false;
}
