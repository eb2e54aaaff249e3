/** Reads BSON. The driver's reader reorders numeric names, rewrites documents that look like references, and loses far dates. */
import { DataError } from '@millrace/connect';
import { Binary, BSONRegExp, BSONSymbol, BSONType, Code, Decimal128, Double, MaxKey, MinKey, ObjectId, serialize, Timestamp } from 'bson';
import { dateOf, Deprecated, documentOf, MAX_DEPTH, type Document, type Value } from './values.js';

const originals = new WeakMap<Document, Uint8Array>();

/** @param keepsBytes whether `bytesOf` returns the original bytes of this document and of those inside it @throws DataError */
export function readBson(bytes: Uint8Array, keepsBytes: boolean = false): Document {
  const reader = new Reader(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), keepsBytes);
  try {
    const document = reader.document(0);
    if (reader.at !== bytes.length) throw new Error('more bytes follow the document');
    return document;
  } catch (error) {
    throw new DataError(`Invalid BSON at byte ${reader.at}: ${(error as Error).message}`);
  }
}

export function bytesOf(document: Document): Uint8Array {
  return originals.get(document) ?? serialize(document);
}

export class Reader {
  at = 0;
  readonly #bytes: Buffer;
  /** Most texts are ASCII, and cutting them from one string is several times faster than decoding each. */
  readonly #latin1: string;
  readonly #keepsBytes: boolean;

  constructor(bytes: Buffer, keepsBytes: boolean) {
    this.#bytes = bytes;
    this.#latin1 = bytes.toString('latin1');
    this.#keepsBytes = keepsBytes;
  }

  document(depth: number): Document {
    if (depth > MAX_DEPTH) throw new Error(`more than ${MAX_DEPTH} levels`);
    const start = this.at;
    const end = start + this.#int32();
    const document: Document = new Map();
    for (let type = this.#int8(); type !== 0; type = this.#int8()) document.set(this.name(), this.value(type, depth + 1));
    if (this.at !== end) throw new Error('a document has the wrong length');
    if (this.#keepsBytes) originals.set(document, this.#bytes.subarray(start, end));
    return document;
  }

  value(type: number, depth: number): Value {
    switch (type) {
      case BSONType.string:
        return this.#string();
      case BSONType.object:
        return this.document(depth);
      case BSONType.int:
        return this.#int32();
      case BSONType.double:
        return new Double(this.#bytes.readDoubleLE(this.#skip(8)));
      case BSONType.long:
        return this.#bytes.readBigInt64LE(this.#skip(8));
      case BSONType.date:
        return this.#date();
      case BSONType.array:
        return [...this.document(depth).values()];
      case BSONType.objectId:
        return new ObjectId(this.#take(12));
      case BSONType.bool:
        return this.#int8() !== 0;
      case BSONType.null:
        return null;
      case BSONType.timestamp:
        return new Timestamp({ i: this.#int32() >>> 0, t: this.#int32() >>> 0 });
      case BSONType.binData:
        return this.#binary();
      case BSONType.decimal:
        return new Decimal128(this.#take(16));
      case BSONType.regex:
        return new BSONRegExp(this.name(), this.name());
      case BSONType.symbol:
        return new BSONSymbol(this.#string());
      case BSONType.javascript:
        return new Code(this.#string());
      case BSONType.javascriptWithScope:
        this.#skip(4);
        return new Code(this.#string(), this.document(depth));
      case BSONType.minKey:
        return new MinKey();
      case BSONType.maxKey:
        return new MaxKey();
      case BSONType.undefined:
        return new Deprecated(null);
      case BSONType.dbPointer:
        return new Deprecated(documentOf({ $ref: this.#string(), $id: new ObjectId(this.#take(12)) }));
      default:
        throw new Error(`unknown type ${type}`);
    }
  }

  #date(): Date {
    const date = new Date((this.#int32() >>> 0) + this.#int32() * 2 ** 32);
    return Number.isNaN(date.getTime()) ? dateOf(this.#bytes.readBigInt64LE(this.at - 8)) : date;
  }

  #binary(): Binary {
    const length = this.#int32();
    const subtype = this.#int8() & 0xff;
    const content = this.#take(length);
    // The old subtype 2 repeats the length.
    return new Binary(subtype === 2 ? content.subarray(4) : content, subtype);
  }

  name(): string {
    return this.#text(this.#latin1.indexOf('\0', this.at) + 1 - this.at);
  }

  #string(): string {
    return this.#text(this.#int32());
  }

  /** The length includes the closing zero. */
  #text(length: number): string {
    const bytes = this.#bytes;
    const start = this.#skip(length);
    const end = this.at - 1;
    if (length === 0 || bytes[end] !== 0) throw new Error('a string has no terminator');
    for (let at = start; at < end; at++) if (bytes[at]! > 0x7f) return bytes.toString('utf8', start, end);
    return this.#latin1.slice(start, end);
  }

  #int8(): number {
    return this.#bytes.readInt8(this.#skip(1));
  }

  #int32(): number {
    return this.#bytes.readInt32LE(this.#skip(4));
  }

  #take(length: number): Buffer {
    return this.#bytes.subarray(this.#skip(length), this.at);
  }

  /** Returns where the skipped bytes begin. */
  #skip(length: number): number {
    if (length < 0 || this.at + length > this.#bytes.length) throw new Error('a value ends outside the document');
    this.at += length;
    return this.at - length;
  }
}
