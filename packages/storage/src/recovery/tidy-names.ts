/**
 * Decides how to finish a deletion or compaction that a crash interrupted. Incomplete files are removed, and complete ones take the place
 * of the segments that they replace.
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
import { type FileChange, removal } from './file-changes.js';

/** These files end in `.deleted` only so that Apache Kafka removes them. */
const liveSuffixes = [MARK_SUFFIX, PURGED_SUFFIX, SUMMARY_SUFFIX, EPOCHS_SUFFIX];

/** The offsets that the complete `.swap` files have. */
export interface SwappedRange {
  readonly firstOffset: number;
  readonly endOffset: number;
}

export function readSwappedRange(files: Files, directory: string, names: readonly string[]): SwappedRange {
  const segments = completeSwaps(names).filter((name) => name.endsWith(LOG_SUFFIX + SWAP_SUFFIX));
  return {
    firstOffset: Math.min(...segments.map(offsetOf)),
    endOffset: Math.max(...segments.map((name) => endOfSwap(files, directory, name))),
  };
}

export function interruptedChanges(names: readonly string[], { firstOffset, endOffset }: SwappedRange): FileChange[] {
  const complete = completeSwaps(names);
  const isIncomplete = (name: string): boolean => name.endsWith(SWAP_SUFFIX) && !complete.includes(name);
  const isDeleted = (name: string): boolean => name.endsWith(DELETED_SUFFIX) && !liveSuffixes.some((suffix) => name.endsWith(suffix));
  const isReplaced = (name: string): boolean =>
    segmentSuffixes.some((suffix) => name.endsWith(suffix)) && offsetOf(name) >= firstOffset && offsetOf(name) < endOffset;
  const wasTruncated = names.findLast((name) => /\.log(\.deleted)?$/.test(name))?.endsWith(DELETED_SUFFIX) === true;
  return [
    // A process may have been killed before it synced a truncation. The removed segments must not come back behind new records.
    ...(wasTruncated ? [{ type: 'sync' } as const] : []),
    // These go before the `.cleaned` files. Otherwise the start after another crash would take the swap for a complete one.
    ...names.filter(isIncomplete).map(removal),
    ...names.filter((name) => isDeleted(name) || name.endsWith(CLEANED_SUFFIX)).map(removal),
    ...names.filter(isReplaced).map(removal),
    ...complete.map((name): FileChange => ({ type: 'rename', name, to: name.slice(0, -SWAP_SUFFIX.length) })),
  ];
}

function completeSwaps(names: readonly string[]): string[] {
  const firstCleaned = Math.min(...names.filter((name) => name.endsWith(CLEANED_SUFFIX)).map(offsetOf));
  return names.filter((name) => name.endsWith(SWAP_SUFFIX) && offsetOf(name) < firstCleaned);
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
