/**
 * Writes segments that take the place of others, for the cleaner and for repairs. The order of the renames makes it safe against a crash:
 *
 *     .cleaned → .swap     the first segment last: while one of its files is still .cleaned, the next start removes all new segments
 *     old → .deleted       from here on the next start removes the old segments
 *     .swap → final name   and finishes the renames (recovery/tidy-names.ts)
 */
import { syncSegment } from '../log/log-flusher.js';
import type { Claim } from '../log/log-removals.js';
import { summarize } from '../log/log-summaries.js';
import type { Log } from '../log/log.js';
import { CLEANED_SUFFIX, LOG_SUFFIX, SWAP_SUFFIX } from '../segment/file-names.js';
import { trySetModified } from '../segment/file-time.js';
import { LogSegment } from '../segment/log-segment.js';

export class Replacement {
  readonly sources: readonly LogSegment[];
  readonly segment: LogSegment;
  readonly #log: Log;

  /** @param sources adjacent segments */
  constructor(log: Log, sources: readonly LogSegment[]) {
    const { baseOffset, createdMs, rollJitterMs } = sources[0]!;
    const { files, directory } = log;
    this.#log = log;
    this.sources = sources;
    this.segment = new LogSegment({ files, directory, baseOffset, isNew: true, createdMs, rollJitterMs, nameSuffix: CLEANED_SUFFIX });
    // The file must exist even if no batch stays.
    void this.segment.held.file;
  }

  /** Returns the number of bytes. */
  async append(batches: readonly Uint8Array[]): Promise<number> {
    const bytes = new Uint8Array(batches.reduce((sum, batch) => sum + batch.length, 0));
    let length = 0;
    for (const batch of batches) {
      bytes.set(batch, length);
      this.segment.noteBatch(batch, 0, this.segment.size + length, this.#log.config.indexIntervalBytes);
      length += batch.length;
    }
    await this.appendUnindexed(bytes);
    return length;
  }

  async appendUnindexed(bytes: Uint8Array): Promise<void> {
    const { segment } = this;
    const start = segment.size;
    for (let done = 0; done < bytes.length;) done += await segment.held.file.write(bytes, done, bytes.length - done, start + done);
    segment.size += bytes.length;
    segment.writtenSize = segment.size;
    segment.warm.add(start, bytes.length);
  }

  async finish(claim: Claim): Promise<void> {
    const { files, clock } = this.#log.environment;
    claim.check();
    this.segment.finish();
    await syncSegment(this.segment);
    claim.check();
    // Retention uses this time for segments without timestamps. If it cannot be set, they only stay longer.
    const modifiedMs = files.stat(this.sources.at(-1)!.pathOf(LOG_SUFFIX))?.modifiedMs ?? clock.now();
    trySetModified(this.#log.environment, this.segment.pathOf(LOG_SUFFIX), modifiedMs);
  }

  async discard(): Promise<void> {
    this.segment.close();
    // The directory of such a log may belong to another log by now. The next start removes the files.
    if (!this.#log.removals.isRetired) await this.segment.removeFiles();
  }
}

/**
 * All renames are in one turn of the event loop, so that no read, truncation or deletion sees half of them. Resolves when they are durable.
 * The replacements must be adjacent, because the next start removes every segment between the first and the last one. An error fails the log.
 */
export async function replaceSegments(log: Log, claim: Claim, replacements: readonly Replacement[]): Promise<void> {
  try {
    // After a crash, the new segments must not be compared with these.
    for (const source of replacements.flatMap(({ sources }) => sources)) source.setSummary(null);
    for (const { segment } of replacements.toReversed()) segment.renameWithSuffix(SWAP_SUFFIX);
    for (const { sources, segment } of replacements) {
      for (const source of sources) claim.remove(source);
      segment.renameWithSuffix('');
      log.segments.replace(sources, segment);
      for (const source of sources.slice(1)) log.producerState.snapshots.remove(source.baseOffset);
    }
    for (const { segment } of replacements) summarize(log, segment);
    await log.files.syncDirectoryAsync(log.directory);
  } catch (error) {
    throw log.fail(error);
  }
  for (const { segment } of replacements) segment.hasNewName = false;
}
