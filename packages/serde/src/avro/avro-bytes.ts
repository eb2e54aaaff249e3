/** The bytes of one Avro value while it is read or written. */
import { MAX_DATA_DEPTH } from '@millrace/schema/internal';
import { isWellFormed } from '@millrace/serialization';
import { illFormedString, ValueError } from '../serde-error.js';

/** Items that take no bytes, such as nulls, that one value may have: a damaged count of them could otherwise fill the memory. */
const MAX_EMPTY_ITEMS = 1_000_000;

/** Beyond 2^52 a number cannot be doubled exactly, as zigzag needs. */
const DOUBLED_EXACTLY = 2 ** 52;

/** What `toString` calls after checking its arguments, which takes longer than reading a short text. */
interface FastSlice {
  utf8Slice(start: number, end: number): string;
}

export class AvroInput {
  readonly #bytes: Buffer;
  position: number;
  #depth = 0;
  #emptyItems = 0;

  constructor(bytes: Buffer, position: number) {
    this.#bytes = bytes;
    this.position = position;
  }

  get remaining(): number {
    return this.#bytes.length - this.position;
  }

  /** Passes `length` bytes and returns where they begin. Each length is checked here before anything is allocated for it. */
  skip(length: number): number {
    if (length < 0 || length > this.#bytes.length - this.position)
      throw new RangeError(`the length is ${length}, but ${this.remaining} bytes are left`);
    const start = this.position;
    this.position += length;
    return start;
  }

  byte(): number {
    return this.#bytes[this.skip(1)] as number;
  }

  int(): number {
    const value = this.long();
    if (value !== (value | 0)) throw new RangeError(`${value} does not fit into an int of 32 bits`);
    return value;
  }

  /** The number, or the nearest one beyond 2^53. */
  long(): number {
    const bytes = this.#bytes;
    let { position } = this;
    let byte = bytes[position++];
    let bits = 0;
    for (let shift = 0; byte !== undefined && shift < 28; shift += 7) {
      bits |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.position = position;
        return (bits >>> 1) ^ -(bits & 1);
      }
      byte = bytes[position++];
    }
    return this.#longerLong();
  }

  #longerLong(): number {
    const start = this.position;
    let value = 0;
    for (let factor = 1; factor < DOUBLED_EXACTLY / 8; factor *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    }
    this.position = start;
    return Number(this.bigLong());
  }

  bigLong(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.byte();
      value |= BigInt(byte & 0x7f) << shift;
      if (byte >= 0x80) continue;
      if (value >= 1n << 64n) break;
      return (value >> 1n) ^ -(value & 1n);
    }
    throw new RangeError('a long has more than 64 bits');
  }

  float(): number {
    return this.#bytes.readFloatLE(this.skip(4));
  }

  double(): number {
    return this.#bytes.readDoubleLE(this.skip(8));
  }

  text(): string {
    const length = this.long();
    const start = this.skip(length);
    return (this.#bytes as unknown as FastSlice).utf8Slice(start, start + length);
  }

  /** A view: the bytes are not copied. */
  view(length: number): Buffer {
    const start = this.skip(length);
    return this.#bytes.subarray(start, start + length);
  }

  /**
   * The number of items in the next block of an array or map; 0 ends it. The count never exceeds the bytes that are left, so a
   * damaged one ends at once.
   */
  blockCount(hasEmptyItems: boolean): number {
    let count = this.long();
    if (count < 0) {
      count = -count;
      // The size of the block in bytes follows, for readers that skip it.
      this.long();
    }
    if (hasEmptyItems) {
      this.#emptyItems += count;
      if (this.#emptyItems > MAX_EMPTY_ITEMS)
        throw new RangeError(`an array has ${this.#emptyItems} items without content; at most ${MAX_EMPTY_ITEMS} are read`);
    } else if (count > this.remaining) throw new RangeError(`a block has ${count} items, but ${this.remaining} bytes are left`);
    return count;
  }

  enterRecord(): void {
    if (++this.#depth > MAX_DATA_DEPTH) throw new RangeError(`records are nested more than ${MAX_DATA_DEPTH} deep`);
  }

  leaveRecord(): void {
    this.#depth--;
  }
}

/** A buffer larger than this is not kept for the next value. */
const MAX_KEPT = 1024 * 1024;

export class AvroOutput {
  #bytes: Buffer;
  #position = 0;
  #depth = 0;
  #emptyItems = 0;

  constructor(capacity: number) {
    this.#bytes = Buffer.allocUnsafeSlow(capacity);
  }

  start(position: number): void {
    this.#position = position;
    this.#depth = 0;
    this.#emptyItems = 0;
    this.#reserve(0);
  }

  /** A copy of what was written since `start`. The first `room` bytes of the copy are left for the caller. */
  finish(room: number, start: number = room): Buffer {
    const copy = Buffer.allocUnsafe(room + this.#position - start);
    this.#bytes.copy(copy, room, start, this.#position);
    if (this.#bytes.length > MAX_KEPT) this.#bytes = Buffer.allocUnsafeSlow(MAX_KEPT);
    return copy;
  }

  /** The position after the length that was written at `position`. */
  afterLength(position: number): number {
    const input = new AvroInput(this.#bytes, position);
    input.long();
    return input.position;
  }

  #reserve(length: number): void {
    const end = this.#position + length;
    if (end <= this.#bytes.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(2 * this.#bytes.length, end));
    this.#bytes.copy(grown, 0, 0, this.#position);
    this.#bytes = grown;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#position++] = value;
  }

  long(value: number): void {
    this.#reserve(10);
    const bytes = this.#bytes;
    if (value < 2 ** 30 && value >= -(2 ** 30)) {
      let bits = (value << 1) ^ (value >> 31);
      for (; bits > 0x7f; bits >>>= 7) bytes[this.#position++] = (bits & 0x7f) | 0x80;
      bytes[this.#position++] = bits;
      return;
    }
    if (value >= DOUBLED_EXACTLY || value <= -DOUBLED_EXACTLY) return this.bigLong(BigInt(value));
    let rest = value >= 0 ? 2 * value : -2 * value - 1;
    for (; rest > 0x7f; rest = Math.floor(rest / 128)) bytes[this.#position++] = (rest % 128) | 0x80;
    bytes[this.#position++] = rest;
  }

  bigLong(value: bigint): void {
    this.#reserve(10);
    let rest = BigInt.asUintN(64, (value << 1n) ^ (value >> 63n));
    for (; rest > 0x7fn; rest >>= 7n) this.#bytes[this.#position++] = Number(rest & 0x7fn) | 0x80;
    this.#bytes[this.#position++] = Number(rest);
  }

  float(value: number): void {
    this.#reserve(4);
    this.#position = this.#bytes.writeFloatLE(value, this.#position);
  }

  double(value: number): void {
    this.#reserve(8);
    this.#position = this.#bytes.writeDoubleLE(value, this.#position);
  }

  text(value: string): void {
    if (value.length < 64 && this.#shortAscii(value)) return;
    const length = Buffer.byteLength(value);
    if (length !== value.length && !isWellFormed(value)) throw illFormedString();
    this.long(length);
    this.#reserve(length);
    this.#position += this.#bytes.write(value, this.#position, length, 'utf8');
  }

  /** Most strings are short ASCII, for which a loop is faster than a call into the buffer. */
  #shortAscii(value: string): boolean {
    const { length } = value;
    this.#reserve(length + 1);
    const bytes = this.#bytes;
    const start = this.#position;
    bytes[start] = 2 * length;
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index);
      if (code > 0x7f) return false;
      bytes[start + 1 + index] = code;
    }
    this.#position = start + 1 + length;
    return true;
  }

  /** A value with more of them could not be read. */
  countEmptyItems(count: number): void {
    this.#emptyItems += count;
    if (this.#emptyItems > MAX_EMPTY_ITEMS) throw new ValueError([], `arrays have more than ${MAX_EMPTY_ITEMS} items without content`);
  }

  bytes(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.#position);
    this.#position += value.length;
  }

  enterRecord(): void {
    if (++this.#depth > MAX_DATA_DEPTH) throw new RangeError(`records are nested more than ${MAX_DATA_DEPTH} deep`);
  }

  leaveRecord(): void {
    this.#depth--;
  }
}
