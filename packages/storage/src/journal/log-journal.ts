/**
 * Makes each write of a log durable, through the journal of its directory or with a flush. It owns one rule: a write in the journal counts as
 * durable only when all earlier writes do, because a replay cannot continue behind a hole.
 *
 * A replay applies an entry only to the segment that has its tag, an empty file with a random number in its name. So whoever changes a
 * segment in place, other than by an append, removes the tag first. Apache Kafka and earlier releases do that too, because the name ends in
 * `.deleted`.
 */
import { syncLogFile } from '../log/log-flusher.js';
import type { Log } from '../log/log.js';
import { trySetModified } from '../segment/file-time.js';
import type { LogSegment } from '../segment/log-segment.js';
import { asStorageError } from '../storage-error.js';
import { EntryHeader } from './journal-format.js';
import type { Journal, JournaledWrite, JournalUser } from './journal.js';

/** For a larger write, the copy costs more than a sync of its own segment. */
const MAX_JOURNALED_BYTES = 131_072;

interface Write extends JournaledWrite {
  readonly endOffset: number;
  /** The write is durable when the log is flushed up to here, and the journal has synced it. */
  flushedOffset: number;
  isCommitted: boolean;
}

export class LogJournal implements JournalUser {
  /** Null if the log has no log directory, or is not yet the log of its partition. Each write then needs a flush. */
  journal: Journal | null = null;
  /** The writes before this offset become durable without a further call. */
  requestedOffset = 0;
  readonly #log: Log;
  #header: EntryHeader | null = null;
  /** Where the last write that this class has seen ends. */
  #segment: LogSegment | null = null;
  #position = 0;
  /** The end of the last write that is not in the journal. */
  #unjournaledOffset = 0;
  #writes: Write[] = [];

  constructor(log: Log) {
    this.#log = log;
  }

  /** Call it when the first `count` pending batches are in the file. Returns false if they need a flush. */
  add(segment: LogSegment, count: number): boolean {
    const { position } = segment.pending[0]!;
    const last = segment.pending[count - 1]!;
    const bytes = last.position + last.bytes.length - position;
    const isAdded = this.journal !== null && this.#tryToAdd(this.journal, segment, count, bytes);
    if (!isAdded) this.#unjournaledOffset = last.endOffset;
    this.requestedOffset = last.endOffset;
    this.#segment = segment;
    this.#position = position + bytes;
    if (this.journal !== null) (this.#header ??= new EntryHeader(this.#log.topicId)).setPrevious(last.bytes);
    return isAdded;
  }

  #tryToAdd(journal: Journal, segment: LogSegment, count: number, bytes: number): boolean {
    if (bytes > MAX_JOURNALED_BYTES || segment.isSealed || this.#log.barrier.isUp || !journal.prepare()) return false;
    if (segment.journalTag === null) {
      // The flush of this write makes the tag durable.
      this.#tag(segment);
      return false;
    }
    const { pending } = segment;
    if (segment !== this.#segment || pending[0]!.position !== this.#position || this.#header === null) return false;
    const write = { user: this, endOffset: pending[count - 1]!.endOffset, flushedOffset: this.#unjournaledOffset, isCommitted: false };
    this.#header.setWrite(segment.journalTag, this.#position, bytes);
    if (!journal.add(write, this.#header.bytes, pending, count, bytes)) return false;
    this.#writes.push(write);
    return true;
  }

  #tag(segment: LogSegment): void {
    const log = this.#log;
    try {
      segment.tag(Buffer.from(log.environment.random.bytes(6)).readUIntBE(0, 6));
      log.durability.noteNewNames();
    } catch (error) {
      // The log works without a tag. If its disk has failed, the flush of this write finds that out.
      log.environment.logger.debug('cannot tag a segment for the journal', { error: asStorageError(error, log.directory) });
    }
  }

  onCommitted(write: Write, isSynced: boolean): void {
    write.isCommitted = true;
    if (isSynced) return this.#log.durability.onDurable();
    write.flushedOffset = write.endOffset;
    this.#log.flush().catch(() => {});
  }

  /** Returns the offset up to which the journal has made further writes durable; -1 if it has not. */
  takeDurable(): number {
    const writes = this.#writes;
    const { flushedOffset } = this.#log;
    let offset = -1;
    while (writes.length > 0 && writes[0]!.isCommitted && writes[0]!.flushedOffset <= flushedOffset) offset = writes.shift()!.endOffset;
    return offset;
  }

  async syncSegments(): Promise<void> {
    const log = this.#log;
    // A log that fails takes its directory and the journal with it. A closed one is synced or deleted.
    if (!log.isClosed && log.flushedOffset < log.writtenOffset) await log.flush().catch(() => {});
  }

  /** Removes the tags of the full segments that are synced, and so need no replay. */
  untagSynced(segments: readonly LogSegment[]): void {
    for (const segment of segments) {
      if (segment.journalTag === null || !segment.isSealed || !segment.isSynced || segment.isClosed) continue;
      segment.untag();
      this.#log.durability.noteNewNames();
    }
  }

  /** Call it before a segment is shortened. The barrier defers that until no replay can bring the removed batches back. */
  beforeCut(segment: LogSegment): void {
    if (!segment.wasTagged) return;
    const log = this.#log;
    log.barrier.add(async () => {
      // The batches that stay may be durable only through the tag.
      if (segment.journalTag !== null) await syncLogFile(segment);
      if (log.failure !== null || log.isClosed) return;
      segment.untag();
      await log.files.syncDirectoryAsync(log.directory);
      segment.wasTagged = false;
    });
  }

  /** Forgets the waiting writes, because their offsets may get other records. Returns whether those that stay need a flush instead. */
  onTruncated(): boolean {
    const hadWrites = this.#writes.length > 0;
    this.#writes = [];
    this.#segment = null;
    this.requestedOffset = 0;
    return hadWrites;
  }

  /** Makes the tag young, so that a script that deletes old files spares it. */
  renew(): void {
    const { environment, segments } = this.#log;
    const path = segments.active.tagPath;
    if (path !== null) trySetModified(environment, path, environment.clock.now());
  }
}
