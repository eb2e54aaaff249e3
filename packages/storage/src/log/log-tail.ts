/**
 * Copies of the last small batches of the active segment. Followers and consumers at the end of the log get them without a system call.
 * All other readers use the file, and so find any damage there.
 */
import type { LogEnvironment } from './log-config.js';
import { LogSlice } from './log-slice.js';
import type { Log } from './log.js';

/** For all logs of a node. New copies overwrite the oldest ones. */
export const MAX_TAIL_BYTES: number = 8 * 1024 * 1024;
/** For a larger batch, the further copy costs more than the reads of two followers. */
export const MAX_COPIED_BATCH_BYTES = 16_384;
/** From this size on, a consumer's range goes from the file to the socket without a copy. */
const LARGE_RANGE_BYTES = 32_768;
/** This bounds the time of a search. */
const MAX_BATCHES = 64;
/** The numbers that describe a copy: its base offset, its position in the segment, its address in the ring, and its size. */
const OFFSET = 0;
const POSITION = 1;
const ADDRESS = 2;
const SIZE = 3;
const FIELDS = 4;

const rings = new WeakMap<LogEnvironment, Ring>();

/** Addresses only grow, so an address tells whether its bytes are overwritten. */
class Ring {
  readonly #memory = new ArrayBuffer(MAX_TAIL_BYTES);
  readonly #bytes = new Uint8Array(this.#memory);
  #end = 0;

  static of(environment: LogEnvironment): Ring {
    const ring = rings.get(environment) ?? new Ring();
    rings.set(environment, ring);
    return ring;
  }

  /** Returns the address of the copy. */
  add(batch: Uint8Array): number {
    const room = MAX_TAIL_BYTES - placeOf(this.#end);
    const address = batch.length > room ? this.#end + room : this.#end;
    this.#bytes.set(batch, placeOf(address));
    this.#end = address + batch.length;
    return address;
  }

  has(address: number): boolean {
    return address >= this.#end - MAX_TAIL_BYTES;
  }

  view(address: number, length: number): Uint8Array {
    return new Uint8Array(this.#memory, placeOf(address), length);
  }
}

/** The size of the ring is a power of two. */
function placeOf(address: number): number {
  return address & (MAX_TAIL_BYTES - 1);
}

export class LogTail {
  readonly #log: Log;
  /** Both are null until the first copy. */
  #ring: Ring | null = null;
  #fields: Float64Array | null = null;
  /** Copies are numbered. Those from `#first` to before `#next` are consecutive batches, and end where the log ends. */
  #first = 0;
  #next = 0;
  /** Consumers have followed the log since this offset; Infinity if none does. */
  #followedOffset = Infinity;
  #unconsumedBatches = 0;

  constructor(log: Log) {
    this.#log = log;
  }

  /** Call it for each appended batch. It is copied only if somebody is about to fetch it. */
  add(batch: Uint8Array, baseOffset: number, position: number, isReplicated: boolean): void {
    if (++this.#unconsumedBatches > MAX_BATCHES) this.#followedOffset = Infinity;
    const isWanted = isReplicated || baseOffset >= this.#followedOffset;
    if (!isWanted || batch.length > MAX_COPIED_BATCH_BYTES || this.#log.damage.needsRepair) return this.clear();
    this.#ring ??= Ring.of(this.#log.environment);
    this.#fields ??= new Float64Array(MAX_BATCHES * FIELDS);
    const at = (this.#next++ % MAX_BATCHES) * FIELDS;
    this.#first = Math.max(this.#first, this.#next - MAX_BATCHES);
    this.#fields[at + OFFSET] = baseOffset;
    this.#fields[at + POSITION] = position;
    this.#fields[at + ADDRESS] = this.#ring.add(batch);
    this.#fields[at + SIZE] = batch.length;
  }

  /** Call it when the active segment is replaced, truncated or damaged. */
  clear(): void {
    this.#first = this.#next;
  }

  /** A consumer has got all records before `bound`, with a read of this size. */
  noteCaughtUp(bound: number, bytes: number): void {
    if (bytes >= LARGE_RANGE_BYTES) return;
    if (bound < this.#followedOffset) this.#followedOffset = bound;
    this.#unconsumedBatches = 0;
  }

  readForFollower(offset: number, maxBytes: number): LogSlice | null {
    return offset < this.#log.highWatermark ? null : this.#read(offset, this.#log.logEndOffset, maxBytes);
  }

  readForConsumer(offset: number, bound: number, maxBytes: number): LogSlice | null {
    const slice = offset < this.#followedOffset ? null : this.#read(offset, bound, Math.min(maxBytes, LARGE_RANGE_BYTES - 1));
    if (slice !== null) this.#unconsumedBatches = 0;
    return slice;
  }

  /** Copies a range of the segment that begins in or after the copy `first`. Returns false if that copy is gone. */
  copy(first: number, target: Uint8Array, targetOffset: number, length: number, position: number): boolean {
    if (!this.#has(first)) return false;
    for (let copy = first, done = 0; done < length; copy++) {
      const skipped = position + done - this.#field(copy, POSITION);
      const count = Math.min(length - done, this.#field(copy, SIZE) - skipped);
      if (count <= 0) continue;
      target.set(this.#ring!.view(this.#field(copy, ADDRESS) + skipped, count), targetOffset + done);
      done += count;
    }
    return true;
  }

  /** Null unless both offsets are between batches, all those batches have copies, and they fit into `maxBytes`. */
  #read(offset: number, bound: number, maxBytes: number): LogSlice | null {
    const log = this.#log;
    const first = this.#find(offset);
    const end = bound === log.logEndOffset ? this.#next : this.#find(bound);
    if (!this.#has(first) || end < 0) return null;
    const position = this.#field(first, POSITION);
    // V8 would keep a number from a Float64Array on the heap, and then every sum of bytes that it is added to.
    const length = (this.#field(end - 1, POSITION) + this.#field(end - 1, SIZE) - position) | 0;
    if (length > maxBytes) return null;
    return new LogSlice(log.segments.active, position, length, log.readPace, false, log.damage, offset).withCopies(this, first);
  }

  /** The number of the copy that begins at this offset, or -1. */
  #find(offset: number): number {
    for (let copy = this.#next - 1; copy >= this.#first; copy--) if (this.#field(copy, OFFSET) === offset) return copy;
    return -1;
  }

  #has(copy: number): boolean {
    return copy >= this.#first && this.#ring!.has(this.#field(copy, ADDRESS));
  }

  #field(copy: number, field: number): number {
    return this.#fields![(copy % MAX_BATCHES) * FIELDS + field]!;
  }
}
