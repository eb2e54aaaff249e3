/** Reads the numbers and strings of MySQL's protocol and log. Numbers have their lowest byte first. */

export class Cursor {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at: number = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  get remaining(): number {
    return this.bytes.length - this.at;
  }

  /** Returns where the skipped bytes begin. @throws RangeError */
  skip(size: number): number {
    if (size < 0 || size > this.remaining) throw new RangeError(`expected ${size} more bytes from the server, but found ${this.remaining}`);
    return (this.at += size) - size;
  }

  /** Up to six bytes. */
  uint(size: number): number {
    return this.bytes.readUIntLE(this.skip(size), size);
  }

  uint64(): bigint {
    return this.bytes.readBigUInt64LE(this.skip(8));
  }

  /** A number whose first byte gives its size. */
  packed(): number {
    const first = this.uint(1);
    if (first < 0xfc) return first;
    return first === 0xfe ? Number(this.uint64()) : this.uint(first - 0xfa);
  }

  /** A number of MySQL's newer formats: the trailing ones of the first byte count the further bytes. */
  varint(): bigint {
    const first = this.uint(1);
    const more = 31 - Math.clz32(~first & (first + 1));
    const rest = this.take(more).reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
    return more === 8 ? rest : ((rest << 8n) | BigInt(first)) >> BigInt(more + 1);
  }

  take(size: number = this.remaining): Buffer {
    return this.bytes.subarray(this.skip(size), this.at);
  }

  text(size: number = this.remaining, encoding: BufferEncoding = 'utf8'): string {
    return this.bytes.toString(encoding, this.skip(size), this.at);
  }

  textUntilZero(): string {
    const end = this.bytes.indexOf(0, this.at);
    return end < 0 ? this.text() : this.text(end + 1 - this.at).slice(0, -1);
  }
}

export function uintBytes(value: number | bigint, size: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes.subarray(0, size);
}
