/** Appends the new records of partitions to their files. */
import { partitionKey } from '@millrace/network-client';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { ToolError } from '../../cli/tool.js';
import type { Manifest } from './manifest.js';
import { PartitionWriter, type PartitionFile } from './partition-file.js';
import { readRanges, type Range } from './read-ranges.js';
import { offsetsAt, progressOf, sum, type Transfer } from './transfer.js';

interface FileRange extends Range {
  readonly file: PartitionFile;
  /** Earlier offsets are no loss. Undefined unless an application deletes what it has processed of this partition. */
  readonly firstNeeded: number | undefined;
}

/**
 * @param needed the result of `neededOffsets`
 * @param store notes how far the files have come, for the next run
 */
export async function saveRecords(
  transfer: Transfer,
  partitions: readonly PartitionFile[],
  ends: readonly number[],
  needed: ReadonlyMap<string, number>,
  last: Manifest | null,
  codec: number,
  store: () => void,
): Promise<void> {
  const firsts = await offsetsAt(transfer, partitions, 'earliest');
  // The manifest of an unfinished first run lists topics that no run has reached, so their starts are no loss.
  const known = new Set(last?.completeAsOf === '' ? [] : last?.topics.map(({ topic }) => topic));
  const ranges = partitions.map((file, index): FileRange => {
    const { topic, partition, saved } = file;
    const end = ends[index]!;
    if (end < saved.nextOffset)
      throw new ToolError(`${topic}-${partition} ends at offset ${end}, but its backup at ${saved.nextOffset}. Use a new directory.`);
    const start = Math.max(Math.min(firsts[index]!, end), saved.nextOffset);
    return { file, topic, partition, start, end, firstNeeded: needed.get(partitionKey(topic, partition)) };
  });
  // A partition moves to its start only when its turn comes. Otherwise a resumed first run would take later retention for a loss.
  const begin = ({ file: { saved }, topic, partition, start, firstNeeded }: FileRange): void => {
    const from = Math.max(saved.nextOffset, firstNeeded ?? 0);
    if ((from > 0 || known.has(topic) || firstNeeded !== undefined) && start > from) {
      // A later cut makes up for the records that an application has deleted.
      if (firstNeeded === undefined)
        transfer.io.err(`Offsets ${from} to ${start - 1} of ${topic}-${partition} were deleted before they could be saved.`);
      saved.lostOffsets = (saved.lostOffsets ?? 0) + start - from;
    }
    saved.nextOffset = start;
  };
  const progress = progressOf(transfer, 'Saving', sum(ranges.map(({ start, end }) => end - start)));
  const writers = new Map<FileRange, PartitionWriter>();
  try {
    for await (const { range, records, from, next, isDeleted } of readRanges(transfer, ranges)) {
      if (!writers.has(range)) {
        begin(range);
        writers.set(range, new PartitionWriter(range.file, codec));
      }
      const writer = writers.get(range)!;
      const lost = isDeleted ? next - Math.max(from, range.firstNeeded ?? 0) : 0;
      if (lost > 0) writer.countLost(lost);
      for (const record of records) writer.append(record);
      writer.advance(next);
      if (progress(next - from, range)) {
        await mapConcurrently(writers.values(), (one) => one.sync());
        store();
      }
      if (next < range.end) continue;
      await writer.sync();
      writers.delete(range);
      writer.close();
    }
  } finally {
    for (const writer of writers.values()) writer.close();
  }
  for (const range of ranges) if (range.start >= range.end) begin(range);
}
