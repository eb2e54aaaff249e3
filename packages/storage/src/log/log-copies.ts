/**
 * Keeps the copies of a compacted log from missing a tombstone or a transaction marker. To purge one is to remove it after delete.retention.ms.
 * A copy that has the value but never gets its tombstone would bring the key back. So the cleaner purges nothing that a live copy still has to
 * read, and any other copy must start over if something was purged beyond its position.
 */
import { offsetFileName, offsetOfFileName, PURGED_SUFFIX } from '../segment/file-names.js';
import { isDiskFull } from '../storage-error.js';
import type { Log } from './log.js';

/** A copy that makes no progress for this long holds nothing back. */
const MAX_STALL_MS = 3_600_000;

/** A follower, a move to another directory, or another reader that needs every tombstone. */
export interface LogCopy {
  /** Reports the next offset that the copy reads. Returns false if it may have missed something. It must then be emptied. */
  advance(offset: number, isEmpty: boolean): boolean;
  close(): void;
}

interface Progress {
  offset: number;
  advancedMs: number;
  /** The end of what was purged since the copy was last empty. */
  purgedOffset: number;
  readonly isAlive: () => boolean;
}

export class LogCopies {
  readonly #log: Log;
  readonly #copies = new Set<Progress>();
  #purgedOffset: number;
  /** The offset in the name of the file; -1 without a file. It never decreases, because too high an offset is safe. */
  #stored: number;

  /** @param names of the files in the directory of the log */
  constructor(log: Log, names: readonly string[]) {
    this.#log = log;
    this.#stored = names.reduce((highest, name) => Math.max(highest, offsetOfFileName(name, PURGED_SUFFIX)), -1);
    this.#purgedOffset = Math.max(0, Math.min(this.#stored, log.logEndOffset));
  }

  /** From this offset on, the log has every tombstone and marker that matters. */
  get purgedOffset(): number {
    return this.#purgedOffset;
  }

  /** The cleaner may purge before this offset. */
  get purgeableOffset(): number {
    const now = this.#log.environment.clock.monotonic();
    let lowest = Infinity;
    for (const { offset, advancedMs, isAlive } of this.#copies)
      if (now - advancedMs <= MAX_STALL_MS && isAlive()) lowest = Math.min(lowest, offset);
    return lowest;
  }

  /** Nothing is known of the past of a new copy, so it may have missed everything that was ever purged. */
  open(isAlive: () => boolean = () => true): LogCopy {
    const progress: Progress = { offset: Infinity, advancedMs: 0, purgedOffset: this.#purgedOffset, isAlive };
    this.#copies.add(progress);
    return {
      advance: (offset, isEmpty) => {
        if (isEmpty) progress.purgedOffset = 0;
        if (offset !== progress.offset) progress.advancedMs = this.#log.environment.clock.monotonic();
        progress.offset = offset;
        return offset >= progress.purgedOffset;
      },
      close: () => void this.#copies.delete(progress),
    };
  }

  /** Call it before the segments are renamed: the file system keeps the changes of a directory in order. Throws a `FileError`. */
  notePurged(endOffset: number): void {
    this.#purgedOffset = Math.max(this.#purgedOffset, endOffset);
    for (const copy of this.#copies) copy.purgedOffset = Math.max(copy.purgedOffset, endOffset);
    if (this.#purgedOffset <= this.#stored) return;
    const { files, directory } = this.#log;
    const pathOf = (offset: number): string => `${directory}/${offsetFileName(offset, PURGED_SUFFIX)}`;
    if (this.#stored >= 0 && files.exists(pathOf(this.#stored))) files.rename(pathOf(this.#stored), pathOf(this.#purgedOffset));
    else files.open(pathOf(this.#purgedOffset), 'create').close();
    this.#stored = this.#purgedOffset;
    this.#log.durability.noteNewNames();
  }

  /** This log has copied compacted batches up to here, and cannot know what they lack. */
  noteGap(endOffset: number): void {
    try {
      this.notePurged(endOffset);
    } catch (error) {
      // The next gap or cleaning stores the offset.
      if (!isDiskFull(error)) throw error;
    }
  }

  /** Apache Kafka does not record what it purges, so that may be anything in the part that it has cleaned. */
  noteLoaded(cleanedOffset: number): void {
    if (this.#stored < 0) this.#purgedOffset = Math.max(this.#purgedOffset, cleanedOffset);
  }

  noteTruncated(endOffset: number): void {
    this.#purgedOffset = Math.min(this.#purgedOffset, endOffset);
  }
}
