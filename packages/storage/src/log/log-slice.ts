/** A range of a segment file, read piece by piece as the socket drains. It keeps the file open until it is released. */
import type { Connection } from '@millrace/platform';
import type { ExternalRecords } from '@millrace/protocol';
import type { LogSegment } from '../segment/log-segment.js';
import { isUnreadable } from '../segment/unreadable.js';
import { StorageError } from '../storage-error.js';
import type { LogDamage } from './log-damage.js';
import type { LogTail } from './log-tail.js';
import type { ReadPace } from './read-pace.js';

export class LogSlice implements ExternalRecords {
  readonly kind = 'external';
  readonly byteLength: number;
  readonly #segment: LogSegment;
  readonly #position: number;
  readonly #truncations: number;
  readonly #pace: ReadPace;
  readonly #isCommitted: boolean;
  readonly #damage: LogDamage | undefined;
  readonly #offset: number;
  #tail: LogTail | null = null;
  #firstCopy = 0;
  #isReleased = false;

  /**
   * @param isCommitted whether the range ends at or below the high watermark
   * @param damage learns of a failed read, so that no reader has to report it
   * @param offset an offset of the first batch
   */
  constructor(
    segment: LogSegment,
    position: number,
    byteLength: number,
    pace: ReadPace,
    isCommitted: boolean,
    damage?: LogDamage,
    offset: number = 0,
  ) {
    this.#damage = damage;
    this.#offset = offset;
    this.#segment = segment;
    this.#position = position;
    this.byteLength = byteLength;
    this.#pace = pace;
    this.#isCommitted = isCommitted;
    this.#truncations = segment.truncations;
    segment.held.hold();
    pace.readers++;
  }

  /** @internal The range is read from memory for as long as the tail has its batches. */
  withCopies(tail: LogTail, firstCopy: number): this {
    this.#tail = tail;
    this.#firstCopy = firstCopy;
    return this;
  }

  /**
   * Copies `length` bytes, starting at `from`. Returns their number, or a promise if the bytes are read in the thread pool.
   * Throws or rejects with a `StorageError` if the log was truncated meanwhile, or if the bytes are missing or unreadable.
   */
  readInto(target: Uint8Array, targetOffset: number, from: number, length: number): number | Promise<number> {
    this.#checkRange(from, length);
    const segment = this.#segment;
    const position = this.#position + from;
    if (this.#tail?.copy(this.#firstCopy, target, targetOffset, length, position) === true) return length;
    if (position + length > segment.writtenSize || segment.warm.contains(position, length)) {
      return this.#complete(segment.readSync(target, targetOffset, length, position), length, position);
    }
    if (this.#pace.isQuick(length)) {
      const count = this.#pace.readNow(() => segment.readSync(target, targetOffset, length, position));
      segment.warm.add(position, count);
      return this.#complete(count, length, position);
    }
    return this.#readCold(target, targetOffset, length, position);
  }

  /**
   * Sends bytes without copying them; parameters and result are those of `Connection.sendFile`. Also returns null for bytes that
   * `readInto` would read in the thread pool, and for those above the high watermark: a truncation would change them while they wait in the socket.
   */
  sendTo(connection: Connection, before: readonly Uint8Array[], from: number, length: number): number | null {
    this.#checkRange(from, length);
    const segment = this.#segment;
    const position = this.#position + from;
    if (connection.sendFile === undefined || !this.#isCommitted || position + length > segment.writtenSize) return null;
    if (segment.warm.contains(position, length)) return connection.sendFile(before, segment.held.file, position, length);
    if (!this.#pace.isQuick(length)) return null;
    const count = this.#pace.readNow(() => connection.sendFile!(before, segment.held.file, position, length));
    if (count !== null) segment.warm.add(position, count);
    return count;
  }

  async #readCold(target: Uint8Array, targetOffset: number, length: number, position: number): Promise<number> {
    const inPool = await this.#pace
      .readInPool(this.#segment.held.file.read(target, targetOffset, length, position))
      .catch((error: unknown) => {
        if (isUnreadable(error)) return null;
        throw error;
      });
    this.#check();
    // The second attempt finds out which bytes are unreadable.
    const count = inPool ?? this.#segment.readSync(target, targetOffset, length, position);
    this.#segment.warm.add(position, count);
    return this.#complete(count, length, position);
  }

  #complete(count: number, length: number, position: number): number {
    if (count === length) return count;
    this.#damage?.checkFailedRead(this.#offset, this.byteLength);
    throw this.#segment.corrupt(`read ${count} bytes, expected ${length}`, position);
  }

  #checkRange(from: number, length: number): void {
    if (from < 0 || length < 0 || from + length > this.byteLength)
      throw new RangeError(`bytes ${from} to ${from + length} of a slice of ${this.byteLength}`);
    this.#check();
  }

  #check(): void {
    const segment = this.#segment;
    if (this.#isReleased) throw new StorageError('io', segment.pathOf('.log'), 'the slice was released');
    if (segment.truncations !== this.#truncations && this.#position + this.byteLength > segment.lowestTruncation) {
      throw new StorageError('io', segment.pathOf('.log'), `truncated to ${segment.lowestTruncation} while it was read`);
    }
  }

  /** May be called more than once. */
  release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#segment.held.release();
    this.#pace.readers--;
  }
}
