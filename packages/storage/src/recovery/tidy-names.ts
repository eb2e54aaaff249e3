/**
 * Finishes a deletion or compaction that a crash interrupted: removes incomplete files, and puts complete ones in the place of the
 * segments that they replace.
 */
import type { Files } from '@millrace/platform';
import { lastOffsetOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  EPOCHS_SUFFIX,
  LOG_SUFFIX,
  MARK_SUFFIX,
  offsetOfFileName,
  PURGED_SUFFIX,
  segmentSuffixes,
  SNAPSHOT_SUFFIX,
  SUMMARY_SUFFIX,
  SWAP_SUFFIX,
} from '../segment/file-names.js';
import { LogSegment } from '../segment/log-segment.js';

/** Returns the names that are in the directory afterwards. */
export function tidyNames(files: Files, directory: string): string[] {
  const names = files.list(directory);
  const cleaned = names.filter((name) => name.endsWith(CLEANED_SUFFIX));
  const firstCleaned = Math.min(Infinity, ...cleaned.map(offsetOf));
  const isIncomplete = (name: string): boolean => name.endsWith(SWAP_SUFFIX) && offsetOf(name) >= firstCleaned;
  const isDeleted = (name: string): boolean =>
    name.endsWith(DELETED_SUFFIX) && ![MARK_SUFFIX, PURGED_SUFFIX, SUMMARY_SUFFIX, EPOCHS_SUFFIX].some((suffix) => name.endsWith(suffix));
  const surplus = names.filter((name) => isDeleted(name) || name.endsWith(CLEANED_SUFFIX) || isIncomplete(name));
  // A process may have been killed before it synced a truncation. The removed segments must not come back behind new records.
  if (names.findLast((name) => /\.log(\.deleted)?$/.test(name))?.endsWith(DELETED_SUFFIX) === true) files.syncDirectory(directory);
  // Without the `.cleaned` files, the start after another crash would take the incomplete swap for a complete one.
  surplus.sort((left, right) => Number(isIncomplete(right)) - Number(isIncomplete(left)));
  for (const name of surplus) files.removeSync(`${directory}/${name}`);
  const swaps = names.filter((name) => name.endsWith(SWAP_SUFFIX) && !isIncomplete(name));
  if (swaps.length > 0) finishSwap(files, directory, swaps);
  // Listing the directory again takes a tenth of the time in which an empty log is created or opened.
  return surplus.length + swaps.length === 0 ? names : files.list(directory);
}

/** All swap files are complete and replace the segments in their range. */
function finishSwap(files: Files, directory: string, swaps: readonly string[]): void {
  let first = Infinity;
  let end = -Infinity;
  for (const name of swaps.filter((candidate) => candidate.endsWith(LOG_SUFFIX + SWAP_SUFFIX))) {
    first = Math.min(first, offsetOf(name));
    end = Math.max(end, endOfSwap(files, directory, name));
  }
  for (const name of files.list(directory)) {
    if (name.endsWith(SWAP_SUFFIX) || name.endsWith(SNAPSHOT_SUFFIX)) continue;
    const offset = offsetOf(name);
    if (offset >= first && offset < end) files.removeSync(`${directory}/${name}`);
  }
  for (const name of swaps) files.rename(`${directory}/${name}`, `${directory}/${name.slice(0, -SWAP_SUFFIX.length)}`);
}

function endOfSwap(files: Files, directory: string, name: string): number {
  const baseOffset = offsetOf(name);
  const segment = new LogSegment({ files, directory, baseOffset, isNew: false, createdMs: 0, rollJitterMs: 0, nameSuffix: SWAP_SUFFIX });
  try {
    let end = baseOffset;
    const scan = new BatchScan(segment, 0, { whole: false });
    while (scan.next()) end = lastOffsetOf(scan.buffer, scan.at) + 1;
    if (segment.unreadable.error !== null) throw segment.unreadable.error;
    return end;
  } finally {
    segment.close();
  }
}

/** The offset in the name of a log's file; -1 for other names. */
function offsetOf(name: string): number {
  const plain = name.replace(/\.(swap|cleaned|deleted)$/, '');
  for (const suffix of [...segmentSuffixes, SNAPSHOT_SUFFIX]) {
    const offset = offsetOfFileName(plain, suffix);
    if (offset >= 0) return offset;
  }
  return -1;
}
