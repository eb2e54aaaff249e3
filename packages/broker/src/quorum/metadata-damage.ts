/** Checks at the start that the snapshots and the log of the metadata still have every committed record. */
import { FileError, type Platform } from '@millrace/platform';
import { batchPartitionLeaderEpoch } from '@millrace/protocol/internal';
import type { SnapshotId } from '@millrace/raft';
import type { Log } from '@millrace/storage';
import { readBatches } from '../log-records.js';
import type { CommittedOffset } from './committed-offset.js';
import type { MetadataStore } from './metadata-store.js';

/** Returns what is missing, with its file. Returns null if the rest makes up for all damage, which is then out of use. */
export async function missingMetadata(
  platform: Platform,
  log: Log,
  store: MetadataStore,
  committed: CommittedOffset,
): Promise<string | null> {
  const damaged = new Map<SnapshotId, string>();
  const intact = store.snapshots().findLast((id) => {
    const damage = store.snapshotDamage(id);
    if (damage !== null) damaged.set(id, damage);
    return damage === null;
  });
  const from = intact?.endOffset ?? 0;
  const { logStartOffset, logEndOffset } = log;
  for (const [{ endOffset }, damage] of damaged) if (logStartOffset > from || logEndOffset < Math.max(1, endOffset)) return damage;
  if (logStartOffset > from) return `${log.directory} has neither a snapshot nor a segment for offsets ${from} to ${logStartOffset - 1}`;
  const maxEpoch = store.readQuorumState().leaderEpoch || Infinity;
  const damage = await logDamage(platform, log, from, logEndOffset, maxEpoch);
  if (damage !== null) return damage;
  if (Math.max(from, logEndOffset) < committed.offset)
    return `${pathAt(log, logEndOffset)} ends at offset ${logEndOffset}, but ${committed.path} says that ${committed.offset} records were committed`;
  if (Math.max(from, logEndOffset) < committed.acknowledgedOffset)
    return `${pathAt(log, logEndOffset)} ends at offset ${logEndOffset}, but ${committed.path} says that ${committed.acknowledgedOffset} records may be committed`;

  for (const [id, reason] of damaged) platform.logger.warn(`${reason}. The log has its records; moved it to ${store.setSnapshotAside(id)}`);
  const covered = from > logEndOffset ? null : await logDamage(platform, log, logStartOffset, from, maxEpoch);
  // Nothing repairs this log, and every start checks it.
  log.damage.unmark();
  if (covered === null) return null;
  platform.logger.warn(`${covered}. A snapshot has these records, so the log starts at offset ${from}`);
  log.updateHighWatermark(from);
  log.deleteRecordsBefore(from);
  // Recovery may have taken a raised epoch from the damaged part, and then ignored the lower ones that follow.
  log.leaderEpochs.assign(intact!.epoch, from);
  for await (const { buffer, position, baseOffset } of readBatches(platform.timers, { log }, from))
    log.leaderEpochs.assign(batchPartitionLeaderEpoch(buffer, position), baseOffset);
  return null;
}

/** No checksum covers offsets and epochs. But this log has no gaps, and each epoch begins with a control batch. */
async function logDamage({ timers }: Platform, log: Log, from: number, to: number, maxEpoch: number): Promise<string | null> {
  let [offset, lastEpoch] = [from, -1];
  const at = (reason: string): string => `${pathAt(log, offset)} is damaged at offset ${offset}: ${reason}`;
  try {
    for await (const batch of readBatches(timers, { log }, from, to)) {
      const epoch = batchPartitionLeaderEpoch(batch.buffer, batch.position);
      if (batch.baseOffset > offset) return at(`the next batch has offset ${batch.baseOffset}`);
      const mayFollow = lastEpoch < 0 || epoch === lastEpoch || (batch.isControl && epoch > lastEpoch);
      // No later batch confirms the epoch of the last one.
      const isTooHigh = epoch > maxEpoch && epoch !== lastEpoch && batch.lastOffset + 1 === log.logEndOffset;
      if (!mayFollow || epoch < 0 || isTooHigh) return at(`the leader epoch ${epoch} does not fit the batches around it`);
      [offset, lastEpoch] = [batch.lastOffset + 1, epoch];
    }
  } catch (error) {
    if (error instanceof FileError || log.failure !== null) throw error;
    const range = log.damage.ranges.find(({ endOffset }) => endOffset > offset);
    return at(range === undefined ? (error as Error).message : `${range.reason} (byte ${range.position})`);
  }
  return offset < to ? at('no batch follows') : null;
}

function pathAt({ segments }: Log, offset: number): string {
  return segments.at(Math.max(0, segments.floorIndex(offset)))!.pathOf('.log');
}
