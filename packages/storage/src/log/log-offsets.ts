/**
 * The offsets of a log, and every way in which they change. Each change first checks that it keeps this order:
 *
 *     flushed ≤ durable ≤ written ≤ end        recoveryPoint ≤ end        highWatermark ≤ end        cleaned ≤ end
 *
 * A failed check is a bug. It throws, because a log with wrong offsets would acknowledge or delete the wrong records.
 */

/** The key of a log's `LogOffsets`. The package does not export it, so other packages can only read the offsets. */
export const ownOffsets: unique symbol = Symbol('offsets');

export interface LoadedOffsets {
  logStartOffset: number;
  /** The start in the checkpoint. */
  requestedStart?: number;
  logEndOffset: number;
  recoveryPoint: number;
  flushedOffset: number;
  highWatermark: number;
}

export class LogOffsets {
  readonly #name: string;
  #start: number;
  #requestedStart: number;
  #end: number;
  #written: number;
  #flushed: number;
  #durable: number;
  #recoveryPoint: number;
  #highWatermark: number;
  #cleaned = 0;
  #copied = 0;
  #isChecked = true;

  constructor(name: string, loaded: LoadedOffsets) {
    this.#name = name;
    this.#start = loaded.logStartOffset;
    this.#requestedStart = loaded.requestedStart ?? 0;
    this.#end = this.#written = loaded.logEndOffset;
    this.#flushed = this.#durable = loaded.flushedOffset;
    this.#recoveryPoint = loaded.recoveryPoint;
    this.#highWatermark = loaded.highWatermark;
    this.#assertWithin('the high watermark', this.#highWatermark, this.#start, this.#end);
    this.#assertWithin('the recovery point', this.#recoveryPoint, this.#flushed, this.#end);
  }

  get start(): number {
    return this.#start;
  }

  /** The records before this offset were deleted on request, and not merely by retention. It is at most `start`. */
  get requestedStart(): number {
    return this.#requestedStart;
  }

  get end(): number {
    return this.#end;
  }

  get written(): number {
    return this.#written;
  }

  get flushed(): number {
    return this.#flushed;
  }

  get durable(): number {
    return this.#durable;
  }

  get recoveryPoint(): number {
    return this.#recoveryPoint;
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  get cleaned(): number {
    return this.#cleaned;
  }

  get copied(): number {
    return this.#copied;
  }

  noteAppended(end: number): void {
    this.#assertWithin('the end after an append', end, this.#end, Infinity);
    this.#end = end;
  }

  noteWritten(offset: number): void {
    this.#assertWithin('the written offset', offset, this.#written, this.#end);
    this.#written = offset;
  }

  /** A sync of an older segment can end after that of a newer one, so a lower offset is allowed, and changes nothing. */
  noteFlushed(offset: number): void {
    this.#assertWithin('the flushed offset', offset, -Infinity, this.#written);
    this.#flushed = Math.max(this.#flushed, offset);
    this.#recoveryPoint = Math.max(this.#recoveryPoint, offset);
    this.noteDurable(offset);
  }

  /** A flush can overtake the journal, so a lower offset changes nothing. */
  noteDurable(offset: number): void {
    this.#assertWithin('the durable offset', offset, -Infinity, this.#written);
    this.#durable = Math.max(this.#durable, offset);
  }

  /** The records from this offset on need another sync. */
  lowerFlushed(offset: number): void {
    this.#flushed = Math.min(this.#flushed, offset);
    this.#durable = Math.min(this.#durable, offset);
  }

  /** A truncation may come before the cleaner reports its result. */
  noteCleaned(offset: number): void {
    this.#cleaned = Math.min(offset, this.#end);
  }

  /** Retention deletes local records up to this offset, so it must not cover records that come later. */
  noteCopied(offset: number): void {
    this.#assertWithin('the copied offset', offset, 0, Math.max(this.#start, this.#end));
    this.#copied = offset;
  }

  raiseHighWatermark(offset: number): void {
    this.#assertWithin('the high watermark', offset, this.#highWatermark, this.#end);
    this.#highWatermark = offset;
  }

  lowerHighWatermark(offset: number): void {
    this.#highWatermark = Math.min(this.#highWatermark, offset);
  }

  /** Only committed records may be deleted. */
  deleteBefore(start: number): void {
    this.#assertWithin('the start after a deletion', start, this.#start, this.#highWatermark);
    this.#start = start;
  }

  noteRequestedStart(offset: number): void {
    this.#assertWithin('the requested start', offset, -Infinity, this.#start);
    this.#requestedStart = Math.max(this.#requestedStart, offset);
  }

  /** The first segment of a follower can begin after a gap that its high watermark has not passed yet. */
  forgetRemote(localStart: number): void {
    this.#assertWithin('the start without remote storage', localStart, this.#start, this.#end);
    this.#start = localStart;
  }

  /** @param isWritten whether the files have all records that remain */
  truncate(end: number, isWritten: boolean): void {
    this.#assertWithin('the end after a truncation', end, isWritten ? this.#start : Math.max(this.#start, this.#written), this.#end);
    if (isWritten) this.#written = end;
    this.lowerHighWatermark(end);
    this.#endAt(end);
  }

  /** The log is empty. If its start is within the batch that comes next, start and high watermark are beyond the end until that is appended. */
  restart(start: number, end: number): void {
    this.#assertWithin('the end of an emptied log', end, 0, start);
    this.#start = this.#highWatermark = start;
    this.#requestedStart = Math.min(this.#requestedStart, start);
    this.#written = end;
    this.#endAt(end);
  }

  /** The records of an emptied log before `end` are in remote storage, and so they are committed. */
  skipRemote(end: number): void {
    this.#assertWithin('the end after the remote records', end, this.#end, Infinity);
    this.#end = this.#written = this.#highWatermark = end;
  }

  /** A failure can interrupt a truncation at any point, and a write that was under way can end after it. No order holds then. */
  endChecks(): void {
    this.#isChecked = false;
  }

  #endAt(end: number): void {
    this.#end = end;
    this.#recoveryPoint = Math.min(this.#recoveryPoint, end);
    this.lowerFlushed(end);
  }

  #assertWithin(what: string, offset: number, least: number, most: number): void {
    if ((offset >= least && offset <= most) || !this.#isChecked) return;
    throw new Error(`${this.#name}: ${what} cannot be ${offset}, expected ${least} to ${most}. This is a bug in Millrace.`);
  }
}
