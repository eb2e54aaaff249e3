/**
 * One segment of a log: its file, its indexes, and appended bytes that are not written yet. `size` includes those bytes, `writtenSize`
 * does not.
 */
import { batchSizeInBytes, crc32c } from '@millrace/protocol/internal';
import type { Files } from '@millrace/platform';
import { OffsetIndex, OFFSET_ENTRY_BYTES } from '../index/offset-index.js';
import { type TimeEntry, TimeIndex, TIME_ENTRY_BYTES } from '../index/time-index.js';
import { TransactionIndex } from '../index/transaction-index.js';
import { compareInt64, numberOfRaw, type RawInt64 } from '../raw-int64.js';
import { isDiskFull, StorageError } from '../storage-error.js';
import { lastOffsetOf, maxTimestampOf, NO_TIMESTAMP, rawMaxTimestampOf } from './batch-fields.js';
import { BatchScan } from './batch-scan.js';
import {
  INDEX_SUFFIX,
  LOG_SUFFIX,
  MARK_SUFFIX,
  offsetFileName,
  segmentSuffixes,
  tagName,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from './file-names.js';
import { HeldFile } from './held-file.js';
import { type SegmentSummary, summaryName } from './segment-summary.js';
import { UnreadableBytes } from './unreadable.js';
import { WarmRange } from './warm-range.js';

export interface PendingWrite {
  bytes: Uint8Array;
  position: number;
  /** The end offset of the log after this write. */
  endOffset: number;
  onStored: (() => void) | undefined;
}

/** The bytes between two intact batches, and the offsets that they may have had. */
export interface DamagedBytes {
  readonly position: number;
  readonly endPosition: number;
  readonly firstOffset: number;
  readonly endOffset: number;
  readonly reason: string;
  /** The bytes begin with a batch of which only the leader epoch is wrong. */
  readonly isOnlyEpoch?: boolean;
  /** The disk cannot read some of the bytes. They may still be intact. */
  readonly isUnreadable?: boolean;
  /** The first offset of the transactions that were open when a replay skipped these bytes. */
  unstableOffset?: number;
  isReported?: boolean;
}

export interface SegmentOptions {
  files: Files;
  directory: string;
  baseOffset: number;
  /** Create an empty segment, and replace existing files. */
  isNew: boolean;
  createdMs: number;
  /** Subtracted from `segmentMs`, so that many partitions do not roll at the same time. */
  rollJitterMs: number;
  /** `.swap` for the result of a compaction that is not in use yet. */
  nameSuffix?: string;
  /** If the file is shorter than this says, the segment has the size of the summary, and the missing bytes are damage. */
  summary?: SegmentSummary | undefined;
}

export interface RollLimits {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentIndexBytes: number;
}

export const MAX_RELATIVE_OFFSET = 0x7fff_ffff;
/** High halves of the largest timestamp: the segment has none, or the time index has not been read yet. */
const NO_MAX = -1;
const UNKNOWN_MAX = -2;

export class LogSegment {
  readonly baseOffset: number;
  readonly held: HeldFile;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly transactionIndex: TransactionIndex;
  readonly warm: WarmRange = new WarmRange();
  readonly unreadable: UnreadableBytes = new UnreadableBytes();
  /** Whether the file was shorter than its summary says when it was opened. */
  readonly hasLostBytes: boolean;
  /** Whether it had lost all its bytes then. */
  readonly wasMissing: boolean;
  readonly createdMs: number;
  readonly rollJitterMs: number;
  /** Whether this process has created the segment. */
  readonly isNew: boolean;
  size: number;
  writtenSize: number;
  pending: PendingWrite[] = [];
  pendingBytes = 0;
  /** Whether the segment has bytes that are not synced. */
  isDirty: boolean;
  /** The file was created, and the directory was not synced since. */
  hasNewName: boolean;
  isSealed = false;
  isClosed = false;
  /**
   * The previous segment, until it is durable. Only then, or if it has a mark, is the file of this segment created. Otherwise a loss of power
   * could keep this segment and remove the end of the previous one, and the hole would look like a gap from compaction.
   */
  predecessor: LogSegment | null = null;
  /** The offset after the last batch; -1 if it is not known. */
  endOffset = -1;
  /** Whether the file of the mark exists. */
  hasMark = false;
  /** The number of truncations that were durable with the mark. After another one, a loss of power could bring back removed batches. */
  markedTruncations = -1;
  /** The number by which entries of the journal name this segment; null while it has no tag file. See `LogJournal`. */
  journalTag: number | null = null;
  /** Whether a tag file exists, or a loss of power could bring one back. */
  wasTagged = false;
  /** While a sync is under way, a synchronous write could block the event loop. */
  syncsInFlight = 0;
  /** Reads and writes compare this count to notice a truncation. */
  truncations = 0;
  /** The number of truncations that the writer has synced. It writes nothing while there are others. */
  syncedTruncations = 0;
  /** Truncations that wait behind the log's barrier. The file still has their batches after `writtenSize`, and must not be shortened yet. */
  deferredCuts = 0;
  lowestTruncation: number = Infinity;
  /** Sorted by position. */
  damage: readonly DamagedBytes[] = [];
  readonly #files: Files;
  #directory: string;
  #nameSuffix = '';
  #summary: SegmentSummary | null;
  #bytesSinceIndexEntry = 0;
  /** The halves of the largest timestamp, both signed. Each batch would replace an object, which lives long enough to be copied. */
  #maxHigh: number;
  #maxLow = 0;
  #maxTimestampOffset: number;
  #firstBatchTimestamp: number | undefined;

  constructor(options: SegmentOptions) {
    const { files, directory, baseOffset, isNew } = options;
    this.#files = files;
    this.#directory = directory;
    this.#nameSuffix = options.nameSuffix ?? '';
    this.baseOffset = baseOffset;
    this.createdMs = options.createdMs;
    this.rollJitterMs = options.rollJitterMs;
    this.held = new HeldFile(() => files.open(this.pathOf(LOG_SUFFIX), isNew ? 'truncate' : 'readWrite'));
    this.offsetIndex = new OffsetIndex(files, this.pathOf(INDEX_SUFFIX), baseOffset, isNew);
    this.timeIndex = new TimeIndex(files, this.pathOf(TIME_INDEX_SUFFIX), baseOffset, isNew);
    this.transactionIndex = new TransactionIndex(files, this.pathOf(TRANSACTION_INDEX_SUFFIX), isNew);
    const fileSize = isNew ? 0 : this.held.file.size();
    this.#summary = options.summary ?? null;
    this.size = Math.max(fileSize, this.#summary?.size ?? 0);
    this.hasLostBytes = fileSize < this.size;
    this.wasMissing = this.hasLostBytes && fileSize === 0;
    this.writtenSize = this.size;
    this.isNew = isNew;
    this.isDirty = isNew;
    this.hasNewName = isNew;
    this.#maxHigh = isNew ? NO_MAX : UNKNOWN_MAX;
    this.#maxTimestampOffset = baseOffset;
  }

  pathOf(suffix: string): string {
    return `${this.#directory}/${offsetFileName(this.baseOffset, suffix)}${this.#nameSuffix}`;
  }

  get summary(): SegmentSummary | null {
    return this.#summary;
  }

  /** Returns whether a name has changed. On a full disk the segment goes without a summary. */
  setSummary(summary: SegmentSummary | null): boolean {
    const from = this.#summary === null ? null : `${this.#directory}/${summaryName(this.#summary)}`;
    const to = summary === null ? null : `${this.#directory}/${summaryName(summary)}`;
    if (from === to) return false;
    try {
      if (to === null) this.#files.removeSync(from!);
      else if (from !== null && this.#files.exists(from)) this.#files.rename(from, to);
      else this.#files.open(to, 'create').close();
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      return this.setSummary(null);
    }
    this.#summary = summary;
    return true;
  }

  /** Covers what retention and `read_committed` take from the indexes. Reads confirm an entry of the offset index themselves. */
  get indexChecksum(): number {
    return indexChecksumOf(this, this.transactionIndex.encoded());
  }

  damageAt(position: number): DamagedBytes | undefined {
    for (const bytes of this.damage) if (bytes.position <= position && position < bytes.endPosition) return bytes;
    return undefined;
  }

  /** Returns false if the damage is known already. */
  addDamage(damage: DamagedBytes): boolean {
    if (this.damageAt(damage.position) !== undefined) return false;
    this.damage = [...this.damage, damage].sort((left, right) => left.position - right.position);
    return true;
  }

  /** The largest timestamp in the segment; null if there is none. */
  get maxTimestamp(): RawInt64 | null {
    if (this.#maxHigh === UNKNOWN_MAX) this.#takeMaxFromIndex();
    return this.#maxHigh === NO_MAX ? null : { high: this.#maxHigh, low: this.#maxLow >>> 0 };
  }

  #takeMaxFromIndex(): TimeEntry | undefined {
    const last = this.timeIndex.last();
    this.#setMax(last?.timestamp ?? null, last?.offset ?? this.baseOffset);
    return last;
  }

  #setMax(timestamp: RawInt64 | null, offset: number): void {
    this.#maxHigh = Math.max(NO_MAX, timestamp?.high ?? NO_MAX);
    this.#maxLow = (timestamp?.low ?? 0) | 0;
    this.#maxTimestampOffset = offset;
  }

  /** The last offset of the batch with the largest timestamp. */
  get maxTimestampOffset(): number {
    void this.maxTimestamp;
    return this.#maxTimestampOffset;
  }

  /** The age of the segment for retention: its largest timestamp, or else the time of the last write to the file. */
  largestTimestampMs(): number {
    const max = this.maxTimestamp;
    if (max !== null && this.damage.length === 0) return numberOfRaw(max);
    const modifiedMs = this.#files.stat(this.pathOf(LOG_SUFFIX))?.modifiedMs ?? this.createdMs;
    // The index may have been rebuilt without the damaged batches, and those may be the youngest.
    return max === null ? modifiedMs : Math.max(modifiedMs, numberOfRaw(max));
  }

  /** Notes a batch at `position`, and adds an index entry per `intervalBytes`. */
  noteBatch(bytes: Uint8Array, at: number, position: number, intervalBytes: number): void {
    this.#noteTimestamp(bytes, at);
    if (position === 0) this.#firstBatchTimestamp = maxTimestampOf(bytes, at);
    if (this.#bytesSinceIndexEntry > intervalBytes) {
      this.offsetIndex.append(lastOffsetOf(bytes, at), position);
      this.#indexTime();
      this.#bytesSinceIndexEntry = 0;
    }
    this.#bytesSinceIndexEntry += batchSizeInBytes(bytes, at);
  }

  #noteTimestamp(bytes: Uint8Array, at: number): void {
    if (this.#maxHigh === UNKNOWN_MAX) this.#takeMaxFromIndex();
    const raw = rawMaxTimestampOf(bytes, at);
    if (raw.high >= 0 && compareInt64(raw.high, raw.low, this.#maxHigh, this.#maxLow >>> 0) > 0) this.#setMax(raw, lastOffsetOf(bytes, at));
  }

  #indexTime(): void {
    const max = this.maxTimestamp;
    if (max !== null) this.timeIndex.append(max, this.#maxTimestampOffset);
  }

  /** Whether the indexes can store this offset. */
  takesOffset(offset: number): boolean {
    return offset >= this.baseOffset && offset - this.baseOffset <= MAX_RELATIVE_OFFSET;
  }

  /** Whether the next batch needs a new segment. */
  shouldRoll(batchBytes: number, batchMaxTimestampMs: number, lastOffset: number, now: number, limits: RollLimits): boolean {
    if (this.size === 0) return !this.takesOffset(lastOffset);
    if (this.size > limits.segmentBytes - batchBytes || !this.takesOffset(lastOffset)) return true;
    if (this.offsetIndex.count >= Math.floor(limits.segmentIndexBytes / OFFSET_ENTRY_BYTES)) return true;
    if (this.timeIndex.count >= Math.floor(limits.segmentIndexBytes / TIME_ENTRY_BYTES) - 1) return true;
    return this.#waitedMs(batchMaxTimestampMs, now) > limits.segmentMs - this.rollJitterMs;
  }

  #waitedMs(batchMaxTimestampMs: number, now: number): number {
    const first = this.firstBatchTimestamp();
    return first >= 0 ? batchMaxTimestampMs - first : now - this.createdMs;
  }

  /** The largest timestamp of the first batch; -1 if it has none. */
  firstBatchTimestamp(): number {
    if (this.#firstBatchTimestamp === undefined) {
      const scan = new BatchScan(this, 0, { whole: false, chunkBytes: 64 });
      if (!scan.next()) return NO_TIMESTAMP;
      this.#firstBatchTimestamp = maxTimestampOf(scan.buffer, scan.at);
    }
    return this.#firstBatchTimestamp;
  }

  /** Adds bytes that still have to be written. The writer calls `takeWritten` afterwards. */
  append(bytes: Uint8Array, endOffset: number, onStored?: () => void): void {
    this.pending.push({ bytes, position: this.size, endOffset, onStored });
    this.pendingBytes += bytes.length;
    this.size += bytes.length;
    this.endOffset = endOffset;
    this.isDirty = true;
  }

  /** Creates the file and syncs its name. Call it only if the previous segment is durable or about to be removed. */
  makeNameDurable(): void {
    this.#createFile();
    this.#files.syncDirectory(this.#directory);
    this.hasNewName = false;
  }

  /** The same with the sync in the thread pool. Does nothing if the segment was removed, because its name may belong to another one. */
  async makeNameDurableAsync(): Promise<void> {
    if (this.isClosed) return;
    this.#createFile();
    await this.#files.syncDirectoryAsync(this.#directory);
    this.hasNewName = false;
  }

  #createFile(): void {
    const { predecessor } = this;
    // A power failure can undo the removal of the previous segment. Without a mark, its torn end would then count as damage.
    if (predecessor !== null && !predecessor.isClosed && !predecessor.isSynced && !predecessor.hasMark) predecessor.mark();
    void this.held.file;
  }

  /**
   * Creates an empty file which says that the next segment, if there is one, begins exactly where this one ends. Recovery can then tell a hole
   * from a gap, so the next segment need not wait until this one is synced. The caller syncs the directory.
   */
  mark(): void {
    this.#files.open(this.#markPath, 'create').close();
    this.hasMark = true;
  }

  unmark(): void {
    if (!this.hasMark) return;
    this.#files.removeSync(this.#markPath);
    this.hasMark = false;
    this.markedTruncations = -1;
  }

  get #markPath(): string {
    return `${this.#directory}/${offsetFileName(this.baseOffset, MARK_SUFFIX)}`;
  }

  /** The caller syncs the directory. */
  tag(tag: number): void {
    this.#files.open(`${this.#directory}/${tagName(this.baseOffset, tag)}`, 'create').close();
    this.journalTag = tag;
    this.wasTagged = true;
  }

  untag(): void {
    if (this.tagPath !== null) this.#files.removeSync(this.tagPath);
    this.journalTag = null;
  }

  get tagPath(): string | null {
    return this.journalTag === null ? null : `${this.#directory}/${tagName(this.baseOffset, this.journalTag)}`;
  }

  /** Whether recovery would find out what a loss of power has done to this segment. */
  get isCoveredByMark(): boolean {
    return this.markedTruncations === this.truncations;
  }

  get isSynced(): boolean {
    return !this.isDirty && this.pending.length === 0 && this.syncsInFlight === 0;
  }

  /** Whether the whole segment survives a loss of power, and may be followed by a gap. */
  get isDurable(): boolean {
    return this.isClosed || (this.isSynced && !this.hasNewName && !this.hasMark);
  }

  forgetDurablePredecessor(): void {
    if (this.predecessor?.isDurable === true) this.predecessor = null;
  }

  get mayBeWritten(): boolean {
    this.forgetDurablePredecessor();
    return this.predecessor === null || (this.predecessor.isCoveredByMark && this.predecessor.endOffset === this.baseOffset);
  }

  /** The first `count` pending writes are in the file. */
  takeWritten(count: number): number {
    let endOffset = -1;
    // A sync that is under way may not include these bytes.
    this.isDirty = true;
    for (let index = 0; index < count; index++) {
      const write = this.pending[index]!;
      this.writtenSize = write.position + write.bytes.length;
      this.pendingBytes -= write.bytes.length;
      endOffset = write.endOffset;
      this.warm.add(write.position, write.bytes.length);
      write.onStored?.();
    }
    // After `splice` has emptied the array, the next append must allocate its room again.
    if (count === 1) this.pending.shift();
    else this.pending.splice(0, count);
    return endOffset;
  }

  /** Reads from the file and from the bytes that are not written yet. Returns fewer bytes at the end of the segment, and before missing or unreadable ones. */
  readSync(target: Uint8Array, targetOffset: number, length: number, position: number): number {
    const wanted = Math.max(0, Math.min(length, this.size - position));
    const stored = Math.max(0, Math.min(wanted, this.writtenSize - position));
    let done = stored === 0 ? 0 : this.unreadable.readSync(this.held.file, target, targetOffset, stored, position, this.writtenSize);
    if (done < stored) return done;
    if (done < wanted) done += this.readPending(target, targetOffset + done, wanted - done, position + done);
    return done;
  }

  readPending(target: Uint8Array, targetOffset: number, length: number, position: number): number {
    let done = 0;
    for (const write of this.pending) {
      const skip = position + done - write.position;
      if (skip < 0 || skip >= write.bytes.length) continue;
      const count = Math.min(length - done, write.bytes.length - skip);
      target.set(write.bytes.subarray(skip, skip + count), targetOffset + done);
      done += count;
      if (done === length) break;
    }
    return done;
  }

  /**
   * Removes the batches from `position` on; the log then ends at `offset`. Pass `mayTouchFile` false while a write to this segment is
   * under way: the writer shortens the file when that write ends.
   */
  truncateTo(position: number, offset: number, mayTouchFile: boolean): void {
    if (position >= this.size) return;
    this.truncations++;
    this.lowestTruncation = Math.min(this.lowestTruncation, position);
    this.damage = this.damage.filter((bytes) => bytes.position < position);
    this.unreadable.truncateTo(position);
    this.pending = this.pending.filter((write) => write.position < position);
    const last = this.pending.at(-1);
    if (last !== undefined && last.position + last.bytes.length > position) {
      last.bytes = last.bytes.subarray(0, position - last.position);
      last.endOffset = offset;
    }
    this.pendingBytes = this.pending.reduce((sum, write) => sum + write.bytes.length, 0);
    this.size = position;
    this.endOffset = -1;
    this.isDirty = true;
    if (this.writtenSize > position) this.writtenSize = position;
    if (mayTouchFile && this.held.isOpen) this.held.file.truncate(this.writtenSize);
    this.offsetIndex.truncateTo(offset);
    this.timeIndex.truncateTo(offset);
    this.transactionIndex.truncateTo(offset);
    this.#bytesSinceIndexEntry = 0;
    if (position === 0) this.#firstBatchTimestamp = undefined;
    this.#findMaxTimestamp();
  }

  /** The time index has only some of the batches, so this reads the headers after its last entry. */
  #findMaxTimestamp(): void {
    const last = this.#takeMaxFromIndex();
    const scan = new BatchScan(this, last === undefined ? 0 : this.offsetIndex.positionFor(last.offset), { whole: false });
    while (scan.next()) this.#noteTimestamp(scan.buffer, scan.at);
  }

  /** A truncation removes the whole segment: reads that are under way must fail. */
  discard(): void {
    this.truncations++;
    this.lowestTruncation = 0;
  }

  /** Empties the indexes. The caller rebuilds them with `noteBatch`. */
  resetIndexes(): void {
    this.offsetIndex.reset();
    this.timeIndex.reset();
    this.transactionIndex.reset();
    this.#setMax(null, this.baseOffset);
    this.#bytesSinceIndexEntry = 0;
    this.isDirty = true;
    // An earlier process may have crashed before it synced the directory.
    this.hasNewName = true;
  }

  /** An empty segment with the same offsets and no files. `noteBatch` builds indexes in it for `adoptIndexes`. */
  scratch(): LogSegment {
    const { baseOffset, createdMs, rollJitterMs } = this;
    return new LogSegment({ files: this.#files, directory: this.#directory, baseOffset, isNew: true, createdMs, rollJitterMs });
  }

  /** Takes the offset index and the time index. The next flush of a sealed segment writes them. */
  adoptIndexes(scratch: LogSegment): void {
    if (this.isSealed) scratch.finish();
    this.offsetIndex.entries.adopt(scratch.offsetIndex.entries);
    this.timeIndex.entries.adopt(scratch.timeIndex.entries);
    this.#setMax(scratch.maxTimestamp, scratch.maxTimestampOffset);
    this.isDirty = true;
  }

  /** Seals the segment. As in Kafka, the last entry of the time index is the largest timestamp. */
  finish(): void {
    this.#indexTime();
    this.isSealed = true;
    if (this.offsetIndex.isDirty || this.timeIndex.isDirty || this.transactionIndex.isDirty) this.isDirty = true;
  }

  /** Must be called after the directory was renamed. */
  moveTo(directory: string): void {
    this.#directory = directory;
    this.#takeNames();
  }

  renameWithSuffix(suffix: string): void {
    this.setSummary(null);
    const from = segmentSuffixes.map((name) => this.pathOf(name));
    this.#nameSuffix = suffix;
    for (const [index, name] of segmentSuffixes.entries()) {
      if (this.#files.exists(from[index]!)) this.#files.rename(from[index]!, this.pathOf(name));
    }
    // A power failure that undoes the renames must find the tag and the mark. Another segment that gets this name must not.
    this.untag();
    this.unmark();
    this.#takeNames();
  }

  #takeNames(): void {
    this.offsetIndex.path = this.pathOf(INDEX_SUFFIX);
    this.timeIndex.path = this.pathOf(TIME_INDEX_SUFFIX);
    this.transactionIndex.path = this.pathOf(TRANSACTION_INDEX_SUFFIX);
  }

  async removeFiles(): Promise<void> {
    this.close();
    for (const suffix of segmentSuffixes) await this.#files.remove(this.pathOf(suffix));
  }

  /** The file stays open while slices use it. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.held.release();
  }

  corrupt(reason: string, position: number): StorageError {
    return new StorageError('corrupt', this.pathOf(LOG_SUFFIX), `${reason} at position ${position}`);
  }
}

export function indexChecksumOf(segment: LogSegment, transactionIndex: Uint8Array): number {
  const { offsetIndex, timeIndex, maxTimestamp } = segment;
  const fields = [offsetIndex.count, timeIndex.count, maxTimestamp?.high, maxTimestamp?.low, segment.maxTimestampOffset];
  return crc32c(new TextEncoder().encode([...fields, crc32c(transactionIndex)].join()));
}
