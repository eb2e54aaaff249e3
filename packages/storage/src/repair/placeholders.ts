/** The batches that stand for skipped offsets. They have no records, so consumers and followers move past them as after compaction. */
import { buildEndTransactionMarker, RecordBatchBuilder, updateCrc } from '@millrace/protocol/internal';
import { emptyBatch } from '../cleaner/rewrite-batch.js';
import type { Log } from '../log/log.js';
import { writeInt32, writeInt64 } from '../raw-int64.js';
import { MAX_TIMESTAMP_AT, NO_TIMESTAMP } from '../segment/batch-fields.js';
import type { Marker } from './lost-markers.js';
import type { OffsetRange } from './patch-log.js';

const LAST_OFFSET_DELTA_AT = 23;

/** @param markers by offset */
export function placeholders(log: Log, { firstOffset, endOffset }: OffsetRange, markers: ReadonlyMap<number, Marker>): Uint8Array[] {
  const cuts = [
    firstOffset,
    ...log.leaderEpochs.entries.map(({ startOffset }) => startOffset),
    ...[...markers.keys()].flatMap((at) => [at, at + 1]),
  ];
  const starts = [...new Set(cuts)].filter((offset) => offset >= firstOffset && offset < endOffset).sort((left, right) => left - right);
  return starts.map((baseOffset, index) => {
    const leaderEpoch = log.leaderEpochs.epochAt(Math.max(baseOffset, log.logStartOffset));
    const marker = markers.get(baseOffset);
    if (marker !== undefined)
      return buildEndTransactionMarker({ ...marker, baseOffset, leaderEpoch, coordinatorEpoch: 0, timestamp: log.environment.clock.now() });
    const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: leaderEpoch });
    builder.append(0, null, null);
    const batch = emptyBatch(builder.build(), 0);
    writeInt32(batch, LAST_OFFSET_DELTA_AT, (starts[index + 1] ?? endOffset) - baseOffset - 1);
    writeInt64(batch, MAX_TIMESTAMP_AT, NO_TIMESTAMP);
    updateCrc(batch, 0);
    return batch;
  });
}
