import { ProtocolError } from './protocol-error.js';
import { readInt16, readInt32, readInt64 } from './records/batch-header.js';
import type { UnknownTag } from './unknown-tag.js';
import { uuidFromBytes } from './uuid.js';

/** The default of bytes fields. */
export const noBytes: Uint8Array = new Uint8Array(0);

/**
 * A broker's limit on the elements of all arrays of a request together. An element may take two bytes and becomes an object: without the
 * limit a frame of 20 MB creates 2 GB of objects and blocks the node for a minute. Kafka's largest clusters have fewer partitions.
 */
export const MAX_REQUEST_ELEMENTS = 250_000;

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
// For shorter strings a loop is faster than TextDecoder.
const SHORT_STRING = 32;
/** Short texts that were read lately, by a hash of their bytes. Each request repeats its client ID and the names of its topics. */
const recentTexts: string[] = Array.from({ length: 1024 }, () => '');
/** Their bytes, which are compared in a third of the time of characters. */
const recentBytes = new Uint8Array(recentTexts.length * SHORT_STRING);
// An unknown tag of two bytes becomes a whole object. No real peer sends this many in one frame.
const MAX_UNKNOWN_TAGS = 10_000;

/**
 * Reads Kafka's types from bytes (big-endian). Returned bytes are views of the buffer, not copies, so keeping them keeps the
 * whole buffer in memory. Every failure is a {@link ProtocolError} with the offset. Lengths are checked against the remaining
 * bytes before anything is allocated.
 */
export class Reader {
  readonly buffer: Uint8Array;
  offset: number;
  readonly limit: number;
  #unknownTags = 0;
  #elementCount = 0;
  #longestText = 0;
  readonly #maxElements: number;

  /** Reads `buffer` from `offset` to `limit`. `maxElements` limits the elements of all arrays together, because each becomes an object. */
  constructor(buffer: Uint8Array, offset = 0, limit: number = buffer.length, maxElements: number = Infinity) {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = limit;
    this.#maxElements = maxElements;
  }

  get remaining(): number {
    return this.limit - this.offset;
  }

  /** The elements of all arrays so far. */
  get elements(): number {
    return this.#elementCount;
  }

  /** The bytes of the longest string so far. Strings of up to 32 bytes do not count. */
  get longestText(): number {
    return this.#longestText;
  }

  readBoolean(): boolean {
    return this.readInt8() !== 0;
  }

  readInt8(): number {
    return (this.buffer[this.#take(1)]! << 24) >> 24;
  }

  readInt16(): number {
    return readInt16(this.buffer, this.#take(2));
  }

  readUint16(): number {
    return this.readInt16() & 0xffff;
  }

  readInt32(): number {
    return readInt32(this.buffer, this.#take(4));
  }

  readUint32(): number {
    return this.readInt32() >>> 0;
  }

  /** Returns the nearest double. Long.MAX_VALUE becomes 2^63. */
  readInt64(): number {
    return readInt64(this.buffer, this.#take(8));
  }

  readInt64Exact(): bigint {
    return this.#takeView(8).getBigInt64(0);
  }

  readFloat64(): number {
    return this.#takeView(8).getFloat64(0);
  }

  readUuid(): string {
    return uuidFromBytes(this.buffer, this.#take(16));
  }

  /** Reads an unsigned varint of at most 5 bytes and 32 bits. */
  readUnsignedVarint(): number {
    const first = this.buffer[this.#take(1)] ?? 0;
    return first < 0x80 ? first : this.#longVarint(first & 0x7f);
  }

  readString(): string {
    const length = this.readInt16();
    return this.#text(length < 0 ? this.#refuseNull() : length);
  }

  readNullableString(): string | null {
    const length = this.readInt16();
    return length < 0 ? null : this.#text(length);
  }

  readCompactString(): string {
    const length = this.readUnsignedVarint();
    return this.#text(length === 0 ? this.#refuseNull() : length - 1);
  }

  readCompactNullableString(): string | null {
    const length = this.readUnsignedVarint();
    return length === 0 ? null : this.#text(length - 1);
  }

  readBytes(): Uint8Array {
    const length = this.readInt32();
    return this.readRaw(length < 0 ? this.#refuseNull() : length);
  }

  readNullableBytes(): Uint8Array | null {
    const length = this.readInt32();
    return length < 0 ? null : this.readRaw(length);
  }

  readCompactBytes(): Uint8Array {
    const length = this.readUnsignedVarint();
    return this.readRaw(length === 0 ? this.#refuseNull() : length - 1);
  }

  readCompactNullableBytes(): Uint8Array | null {
    const length = this.readUnsignedVarint();
    return length === 0 ? null : this.readRaw(length - 1);
  }

  /** Returns a view of the next `length` bytes. */
  readRaw(length: number): Uint8Array {
    const start = this.#take(length);
    return this.buffer.subarray(start, start + length);
  }

  /** Reads the number of elements. Each takes at least `elementSize` bytes. */
  readArrayLength(elementSize: number): number {
    const length = this.readInt32();
    return this.#elements(length < 0 ? this.#refuseNull() : length, elementSize);
  }

  /** The same as {@link readArrayLength}, but returns -1 for null. */
  readNullableArrayLength(elementSize: number): number {
    const length = this.readInt32();
    return length < 0 ? -1 : this.#elements(length, elementSize);
  }

  readCompactArrayLength(elementSize: number): number {
    const length = this.readUnsignedVarint();
    return this.#elements(length === 0 ? this.#refuseNull() : length - 1, elementSize);
  }

  readCompactNullableArrayLength(elementSize: number): number {
    const length = this.readUnsignedVarint();
    return length === 0 ? -1 : this.#elements(length - 1, elementSize);
  }

  /** Reads the byte before a nullable struct. True if the struct follows. */
  readPresence(): boolean {
    return this.readInt8() >= 0;
  }

  /** The same inside a tagged field, where it is a varint. */
  readTaggedPresence(): boolean {
    return this.readUnsignedVarint() !== 0;
  }

  /** Reads the size of a tagged field and returns the offset of its end. */
  readTagEnd(): number {
    const size = this.readUnsignedVarint();
    if (size > this.limit - this.offset) this.#tooShort(size);
    return this.offset + size;
  }

  /** Checks that a tagged field has the declared size. */
  endTag(tag: number, end: number): void {
    if (this.offset !== end) {
      throw new ProtocolError('malformed', `tagged field ${tag} must end at byte ${end}`, this.offset);
    }
  }

  /** Keeps an unknown tagged field. One frame may have 10,000 of them. */
  readUnknownTag(tags: UnknownTag[] | undefined, tag: number, end: number): UnknownTag[] {
    if (++this.#unknownTags > MAX_UNKNOWN_TAGS) {
      throw new ProtocolError('malformed', `more than ${MAX_UNKNOWN_TAGS} unknown tags`, this.offset);
    }
    // A client reuses the buffer of a response whose known fields have no bytes, so a view would change after the decoding.
    const unknown = { tag, data: new Uint8Array(this.readRaw(end - this.offset)) };
    if (tags === undefined) return [unknown];
    tags.push(unknown);
    return tags;
  }

  /** Reads the tagged fields of a struct that defines none. */
  readUnknownTags(): UnknownTag[] | undefined {
    let tags: UnknownTag[] | undefined;
    for (let count = this.readUnsignedVarint(); count > 0; count--) {
      const tag = this.readUnsignedVarint();
      tags = this.readUnknownTag(tags, tag, this.readTagEnd());
    }
    return tags;
  }

  /** For generated code: the tag exists only in other versions. Kafka refuses it too. */
  refuseTag(tag: number, version: number): never {
    throw new ProtocolError('malformed', `tag ${tag} is not valid in version ${version}`, this.offset);
  }

  #take(size: number): number {
    const start = this.offset;
    if (size > this.limit - start) this.#tooShort(size);
    this.offset = start + size;
    return start;
  }

  /** Only for rare types: creating a view takes longer than reading a small request. */
  #takeView(size: number): DataView {
    return new DataView(this.buffer.buffer, this.buffer.byteOffset + this.#take(size), size);
  }

  #longVarint(low: number): number {
    let value = low;
    for (let shift = 7; shift <= 28; shift += 7) {
      const byte = this.buffer[this.#take(1)] ?? 0;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value >>> 0;
    }
    throw new ProtocolError('malformed', 'varint is longer than 5 bytes', this.offset);
  }

  #text(length: number): string {
    const start = this.#take(length);
    const end = start + length;
    if (length <= SHORT_STRING) return shortText(this.buffer, start, end);
    this.#longestText = Math.max(this.#longestText, length);
    return utf8.decode(this.buffer.subarray(start, end));
  }

  #elements(length: number, elementSize: number): number {
    if (length * elementSize > this.limit - this.offset) {
      throw new ProtocolError('malformed', `${length} elements cannot fit into the ${this.remaining} remaining bytes`, this.offset);
    }
    this.#elementCount += length;
    if (this.#elementCount > this.#maxElements) throw new ProtocolError('malformed', 'too many array elements in one message', this.offset);
    return length;
  }

  #refuseNull(): never {
    throw new ProtocolError('malformed', 'must not be null', this.offset);
  }

  #tooShort(size: number): never {
    throw new ProtocolError('malformed', `needs ${size} bytes, but only ${this.limit - this.offset} are left`, this.offset);
  }
}

/** A text that is found again needs no memory, and maps already know its hash. */
function shortText(buffer: Uint8Array, start: number, end: number): string {
  let hash = 0;
  let bits = 0;
  for (let at = start; at < end; at++) {
    hash = (Math.imul(hash, 31) + buffer[at]!) | 0;
    bits |= buffer[at]!;
  }
  if (bits >= 0x80) return utf8.decode(buffer.subarray(start, end));
  const slot = hash & (recentTexts.length - 1);
  const recent = recentTexts[slot]!;
  if (recent.length === end - start) {
    let at = start;
    for (let known = slot * SHORT_STRING; at < end && recentBytes[known] === buffer[at]; known++) at++;
    if (at === end) return recent;
  }
  let text = '';
  for (let at = start; at < end; at++) {
    recentBytes[slot * SHORT_STRING + at - start] = buffer[at]!;
    text += String.fromCharCode(buffer[at]!);
  }
  return (recentTexts[slot] = text);
}
