/**
 * Puts a cleaned segment in the place of the segments that it was made from. The order of the renames makes it safe against a crash:
 *
 *     .cleaned → .swap     while one file is still .cleaned, the next start removes the new segment
 *     old → .deleted       from here on the next start removes the old segments
 *     .swap → final name   and finishes the renames (recovery/tidy-names.ts)
 */
import type { Log } from '../log/log.js';
import { SWAP_SUFFIX } from '../segment/file-names.js';
import type { LogSegment } from '../segment/log-segment.js';

/** All renames are in one turn of the event loop, so that no read, truncation or deletion sees half of them. Resolves when they are durable. */
export async function replaceSegments(log: Log, sources: readonly LogSegment[], cleaned: LogSegment): Promise<void> {
  cleaned.renameWithSuffix(SWAP_SUFFIX);
  for (const source of sources) log.removals.remove(source, log.config.fileDeleteDelayMs);
  cleaned.renameWithSuffix('');
  log.segments.replace(sources, cleaned);
  for (const source of sources.slice(1)) log.producerState.snapshots.remove(source.baseOffset);
  await log.files.syncDirectoryAsync(log.directory);
  cleaned.hasNewName = false;
}
