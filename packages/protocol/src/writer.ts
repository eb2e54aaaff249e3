import { isExternalRecords, type ExternalRecords, type Records } from './external-records.js';
import { ProtocolError } from './protocol-error.js';
import { writeInt64 } from './records/batch-header-writes.js';
import type { UnknownTag } from './unknown-tag.js';
import { uuidIntoBytes } from './uuid.js';

const utf8 = new TextEncoder();
const TWO_63 = 2 ** 63;
// Longer records become a piece of their own instead of being copied.
const LARGE_RECORDS = 4096;

/** A part of a frame: bytes, or records that are stored elsewhere. */
export type Piece = Uint8Array | ExternalRecords;

/**
 * Writes Kafka's types (big-endian) into a growing buffer. Large and external records are not copied but split the output
 * into pieces. Reuse a writer by calling `reset`, which does not touch pieces that were returned before.
 */
export class Writer {
  /** A view of this costs half as much as `subarray`. */
  #memory: ArrayBuffer;
  #buffer: Uint8Array;
  #view: DataView;
  /** Start of the current piece, and position of the next byte. */
  #start = 0;
  #offset = 0;
  #pieces: Piece[] = [];
  #piecesLength = 0;
  #handedOut = false;

  constructor(capacity = 1024) {
    this.#memory = new ArrayBuffer(capacity);
    this.#buffer = new Uint8Array(this.#memory);
    this.#view = new DataView(this.#memory);
  }

  /** Number of bytes so far, including external records. */
  get byteLength(): number {
    return this.#piecesLength + this.#offset - this.#start;
  }

  /** Size of the present buffer. The pieces that are returned next keep all of it in memory. */
  get capacity(): number {
    return this.#buffer.length;
  }

  /** Starts a new frame. Pieces that were returned before stay valid. */
  reset(): void {
    if (!this.#handedOut) this.#offset = 0;
    this.#start = this.#offset;
    this.#pieces = [];
    this.#piecesLength = 0;
  }

  /** Returns a copy of everything written. Throws if there are external records. */
  finish(): Uint8Array {
    if (this.#pieces.length === 0) return this.#buffer.slice(this.#start, this.#offset);
    const whole = new Uint8Array(this.byteLength);
    let at = 0;
    for (const piece of this.#pieces) {
      if (isExternalRecords(piece)) throw new ProtocolError('invalid-value', 'external records cannot be copied into one array', at);
      whole.set(piece, at);
      at += piece.length;
    }
    whole.set(this.#buffer.subarray(this.#start, this.#offset), at);
    return whole;
  }

  /** Returns everything written without copying. The caller owns the pieces. */
  pieces(): Piece[] {
    this.#cut();
    this.#handedOut = true;
    return this.#pieces;
  }

  writeBoolean(value: boolean): void {
    const at = this.#take(1);
    this.#buffer[at] = value ? 1 : 0;
  }

  writeInt8(value: number): void {
    if ((value << 24) >> 24 !== value) refuse(value, 'int8');
    const at = this.#take(1);
    this.#buffer[at] = value;
  }

  writeInt16(value: number): void {
    if ((value << 16) >> 16 !== value) refuse(value, 'int16');
    const at = this.#take(2);
    this.#view.setInt16(at, value);
  }

  writeUint16(value: number): void {
    if ((value & 0xffff) !== value) refuse(value, 'uint16');
    const at = this.#take(2);
    this.#view.setUint16(at, value);
  }

  writeInt32(value: number): void {
    if ((value | 0) !== value) refuse(value, 'int32');
    const at = this.#take(4);
    this.#view.setInt32(at, value);
  }

  writeUint32(value: number): void {
    if (value >>> 0 !== value) refuse(value, 'uint32');
    const at = this.#take(4);
    this.#view.setUint32(at, value);
  }

  /** Writes a whole number within ±2^63. 2^63 itself is written as Long.MAX_VALUE. */
  writeInt64(value: number): void {
    if (!Number.isInteger(value) || value > TWO_63 || value < -TWO_63) refuse(value, 'int64');
    const at = this.#take(8);
    writeInt64(this.#buffer, at, value);
  }

  writeInt64Exact(value: bigint): void {
    if (BigInt.asIntN(64, value) !== value) refuse(value, 'int64');
    const at = this.#take(8);
    this.#view.setBigInt64(at, value);
  }

  writeFloat64(value: number): void {
    const at = this.#take(8);
    this.#view.setFloat64(at, value);
  }

  writeUuid(value: string): void {
    const at = this.#take(16);
    if (!uuidIntoBytes(value, this.#buffer, at)) refuse(value, 'uuid of 22 base64url characters');
  }

  writeUnsignedVarint(value: number): void {
    if (value < 0x80 && value >= 0) {
      const at = this.#take(1);
      this.#buffer[at] = value;
      return;
    }
    if (value >>> 0 !== value) refuse(value, 'uint32');
    this.#reserve(5);
    let rest = value;
    for (; rest > 0x7f; rest >>>= 7) this.#buffer[this.#offset++] = (rest & 0x7f) | 0x80;
    this.#buffer[this.#offset++] = rest;
  }

  writeString(value: string): void {
    // Reserve space for the whole text first: growing moves the bytes, and the length is filled in afterwards.
    this.#reserve(2 + 3 * value.length);
    const start = this.#take(2);
    this.#writeText(value);
    const length = this.#offset - start - 2;
    if (length > 0x7fff) throw new ProtocolError('invalid-value', `string has ${length} bytes, but at most 32767 are allowed`);
    this.#view.setInt16(start, length);
  }

  writeNullableString(value: string | null): void {
    if (value === null) this.writeInt16(-1);
    else this.writeString(value);
  }

  writeCompactString(value: string): void {
    // 42 characters take at most 126 bytes, so the length always fits into one byte.
    if (value.length > 42) return this.#writeLongCompactString(value);
    this.#reserve(1 + 3 * value.length);
    const start = this.#take(1);
    this.#writeText(value);
    this.#buffer[start] = this.#offset - start;
  }

  writeCompactNullableString(value: string | null): void {
    if (value === null) this.writeUnsignedVarint(0);
    else this.writeCompactString(value);
  }

  writeBytes(value: Uint8Array): void {
    this.writeInt32(value.length);
    this.writeRaw(value);
  }

  writeNullableBytes(value: Uint8Array | null): void {
    if (value === null) this.writeInt32(-1);
    else this.writeBytes(value);
  }

  writeCompactBytes(value: Uint8Array): void {
    this.writeUnsignedVarint(value.length + 1);
    this.writeRaw(value);
  }

  writeCompactNullableBytes(value: Uint8Array | null): void {
    if (value === null) this.writeUnsignedVarint(0);
    else this.writeCompactBytes(value);
  }

  writeRecords(value: Records): void {
    this.writeInt32(value.byteLength);
    this.#writePiece(value);
  }

  writeNullableRecords(value: Records | null): void {
    if (value === null) this.writeInt32(-1);
    else this.writeRecords(value);
  }

  writeCompactRecords(value: Records): void {
    this.writeUnsignedVarint(value.byteLength + 1);
    this.#writePiece(value);
  }

  writeCompactNullableRecords(value: Records | null): void {
    if (value === null) this.writeUnsignedVarint(0);
    else this.writeCompactRecords(value);
  }

  /** Copies the bytes. */
  writeRaw(value: Uint8Array): void {
    const at = this.#take(value.length);
    this.#buffer.set(value, at);
  }

  /** Reserves one byte for the size of a tagged field. Pass the result to {@link endTag}. */
  beginTag(tag: number): number {
    this.writeUnsignedVarint(tag);
    return this.#take(1) - this.#start;
  }

  /** Fills in the size of a tagged field. Moves the field if the size needs more than one byte. */
  endTag(mark: number): void {
    const size = this.#offset - this.#start - mark - 1;
    if (size < 0x80) {
      this.#buffer[this.#start + mark] = size;
      return;
    }
    const extra = size < 0x4000 ? 1 : size < 0x20_0000 ? 2 : size < 0x1000_0000 ? 3 : 4;
    this.#reserve(extra);
    const start = this.#start + mark;
    const end = this.#offset;
    this.#buffer.copyWithin(start + 1 + extra, start + 1, end);
    this.#offset = start;
    this.writeUnsignedVarint(size);
    this.#offset = end + extra;
  }

  /** Writes the tagged fields of a struct that defines none. */
  writeUnknownTags(tags: readonly UnknownTag[]): void {
    this.writeUnsignedVarint(tags.length);
    this.writeUnknownTagsBelow(tags, 0, Infinity);
  }

  /** Writes unknown tags from index `next` that are less than `tag`. Returns the index of the next one. */
  writeUnknownTagsBelow(tags: readonly UnknownTag[], next: number, tag: number): number {
    let index = next;
    for (; index < tags.length; index++) {
      const unknown = tags[index];
      if (unknown === undefined || unknown.tag > tag) break;
      if (unknown.tag === tag) throw new ProtocolError('invalid-value', `tag ${tag} has a definition, so it cannot be an unknown tag`);
      this.writeUnsignedVarint(unknown.tag);
      this.writeCompactSize(unknown.data);
    }
    return index;
  }

  /** Writes bytes with a plain length, as tagged fields have it. */
  writeCompactSize(value: Uint8Array): void {
    this.writeUnsignedVarint(value.length);
    this.writeRaw(value);
  }

  #writePiece(value: Records): void {
    if (!isExternalRecords(value) && value.length <= LARGE_RECORDS) {
      this.writeRaw(value);
      return;
    }
    this.#cut();
    this.#pieces.push(value);
    this.#piecesLength += value.byteLength;
  }

  #cut(): void {
    if (this.#offset === this.#start) return;
    const piece = new Uint8Array(this.#memory, this.#start, this.#offset - this.#start);
    // Most frames have one piece, and `push` would allocate room for 17.
    if (this.#pieces.length === 0) this.#pieces = [piece];
    else this.#pieces.push(piece);
    this.#piecesLength += this.#offset - this.#start;
    this.#start = this.#offset;
  }

  #writeLongCompactString(value: string): void {
    const bytes = utf8.encode(value);
    this.writeUnsignedVarint(bytes.length + 1);
    this.writeRaw(bytes);
  }

  #writeText(value: string): void {
    const length = value.length;
    this.#reserve(length * 3);
    const buffer = this.#buffer;
    let offset = this.#offset;
    for (let i = 0; i < length; i++) {
      const code = value.charCodeAt(i);
      if (code >= 0x80) {
        this.#offset += utf8.encodeInto(value, buffer.subarray(this.#offset)).written;
        return;
      }
      buffer[offset++] = code;
    }
    this.#offset = offset;
  }

  #take(size: number): number {
    this.#reserve(size);
    const start = this.#offset;
    this.#offset = start + size;
    return start;
  }

  #reserve(size: number): void {
    if (this.#offset + size <= this.#buffer.length) return;
    const written = this.#offset - this.#start;
    const grown = new Uint8Array(Math.max(4096, 2 * (written + size)));
    grown.set(this.#buffer.subarray(this.#start, this.#offset));
    this.#memory = grown.buffer;
    this.#buffer = grown;
    this.#view = new DataView(this.#memory);
    this.#start = 0;
    this.#offset = written;
  }
}

function refuse(value: unknown, type: string): never {
  throw new ProtocolError('invalid-value', `${String(value)} does not fit ${type}`);
}
