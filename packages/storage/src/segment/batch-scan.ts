/**
 * Reads the batches of a segment one by one, starting at a position: only their headers, or all their bytes. After `next` returns true,
 * the batch is in `buffer` at `at`. An invalid or incomplete batch ends the scan: then `damage` has the reason, and `position` the place.
 * Damage that the segment knows already is skipped.
 */
import { BATCH_HEADER_BYTES, batchMagic, batchSizeInBytes, ProtocolError } from '@millrace/protocol/internal';
import { MAGIC_END_BYTES, SMALLEST_BATCH_BYTES } from './batch-fields.js';
import { LOG_SUFFIX } from './file-names.js';
import type { DamagedBytes, LogSegment } from './log-segment.js';

export class BatchScan {
  buffer: Uint8Array;
  /** Where the batch begins in `buffer`. */
  at = 0;
  /** Where the batch begins in the segment. */
  position: number;
  /** The size of the batch in bytes; 0 before the first and after the last batch. */
  size = 0;
  /** Why the scan ended early; empty if it did not. */
  damage = '';
  /** The scan ended at a batch whose format this version does not know. */
  hasUnknownFormat = false;
  /** The last known damage that the scan has passed. */
  skipped: DamagedBytes | null = null;
  readonly #segment: LogSegment;
  readonly #limit: number;
  readonly #whole: boolean;
  /** The range of the segment that is in the buffer. */
  #start = 0;
  #length = 0;

  /** Pass a `buffer` to use it instead of new memory. */
  constructor(
    segment: LogSegment,
    position: number,
    options: { whole: boolean; chunkBytes?: number; buffer?: Uint8Array; limit?: number },
  ) {
    this.#segment = segment;
    this.position = position;
    this.#whole = options.whole;
    this.#limit = options.limit ?? segment.size;
    this.buffer = options.buffer ?? new Uint8Array(options.chunkBytes ?? 65_536);
  }

  next(): boolean {
    this.position += this.size;
    this.size = 0;
    for (let known = this.#segment.damageAt(this.position); known !== undefined; known = this.#segment.damageAt(this.position)) {
      this.skipped = known;
      this.position = known.endPosition;
    }
    const left = this.#limit - this.position;
    if (left <= 0) return false;
    if (left < MAGIC_END_BYTES) return this.#fail(`only ${left} bytes are left`);
    if (!this.#fill(Math.min(left, BATCH_HEADER_BYTES))) return this.#fail('the file is too short');
    const size = batchSizeInBytes(this.buffer, this.at);
    const magic = batchMagic(this.buffer, this.at);
    if (size < SMALLEST_BATCH_BYTES) return this.#fail(`the header gives a size of ${size} bytes`);
    this.hasUnknownFormat = magic > 2;
    if (magic < 0 || magic > 2) return this.#fail(`message format ${magic} is unknown`);
    if (magic === 2 && size < BATCH_HEADER_BYTES) return this.#fail(`the header gives a size of ${size} bytes, less than its own`);
    if (size > left) return this.#fail(`the batch has ${size} bytes, but only ${left} are left`);
    if (this.#whole && !this.#fill(Math.min(left, size + MAGIC_END_BYTES)) && !this.#fill(size)) return this.#fail('the file is too short');
    this.size = size;
    return true;
  }

  /** In a scan of whole batches, where `buffer` has the next header up to its magic; -1 after the last batch. */
  get nextAt(): number {
    return this.at + this.size + MAGIC_END_BYTES <= this.#length ? this.at + this.size : -1;
  }

  continueAt(position: number): void {
    this.position = position;
    this.size = 0;
    this.damage = '';
  }

  /** Throws a `ProtocolError` if the scan ended before the end of the segment, or has skipped damage from this offset on. */
  mustHaveEnded(fromOffset: number = 0): void {
    const skipped = this.skipped !== null && this.skipped.endOffset > fromOffset ? this.skipped : null;
    if (skipped === null && this.damage === '') return;
    const { position, reason } = skipped ?? { position: this.position, reason: this.damage };
    throw new ProtocolError('malformed', `${this.#segment.pathOf(LOG_SUFFIX)} at position ${position}: ${reason}`);
  }

  #fail(damage: string): false {
    this.damage = damage;
    return false;
  }

  /** Reads until the buffer has `wanted` bytes from `position` on. Returns false if the file does not have them. */
  #fill(wanted: number): boolean {
    this.at = this.position - this.#start;
    if (this.at >= 0 && this.at + wanted <= this.#length) return true;
    if (wanted > this.buffer.length) this.buffer = new Uint8Array(Math.max(wanted, this.buffer.length * 2));
    const length = Math.min(this.buffer.length, this.#limit - this.position);
    this.#start = this.position;
    this.at = 0;
    this.#length = this.#segment.readSync(this.buffer, 0, length, this.position);
    return this.#length >= wanted;
  }
}
