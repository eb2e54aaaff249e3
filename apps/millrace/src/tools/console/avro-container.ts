/**
 * Reads an Avro object container file from a stream. avsc's decoder ends without an error if the file is truncated, and trusts the
 * lengths in it, so records could be lost unnoticed.
 *
 *     "Obj" 1 | map of metadata | marker | (number of records | number of bytes | compressed records | marker)…
 */
import { crc32, inflateRawSync } from 'node:zlib';
import { codecById, ensureCodec, ZSTD } from '@millrace/protocol/internal';
import { parseSchema } from '@millrace/schema';
import { AvroInput, avroReader, avroTypeOptions } from '@millrace/serde/internal';
import { ToolError } from '../../cli/tool.js';

export interface AvroContainer {
  readonly schema: string;
  /** In the form of `storedValues`. */
  readonly values: AsyncIterable<unknown>;
}

/** The options with which a value is written again as it was read. */
export const storedValues = { logicalTypes: 'none', long: 'auto', unions: 'named' } as const;

/** For the header, and for a block before and after decompression. Writers end a block at about 64 KiB. */
const MAX_BLOCK_BYTES = 256 * 1024 * 1024;
const MARKER_BYTES = 16;
const SNAPPY = 2;

const codecs: Readonly<Record<string, (block: Buffer) => Uint8Array>> = {
  null: (block) => block,
  deflate: (block) => inflateRawSync(block, { maxOutputLength: MAX_BLOCK_BYTES }),
  snappy: (block) => {
    const bytes = codecById(SNAPPY).decompress(block.subarray(0, -4), MAX_BLOCK_BYTES);
    if (crc32(bytes) !== block.readUInt32BE(block.length - 4)) throw new RangeError('the checksum is wrong');
    return bytes;
  },
  zstandard: (block) => codecById(ZSTD).decompress(block, MAX_BLOCK_BYTES),
};

export async function openContainer(input: AsyncIterable<Uint8Array>): Promise<AvroContainer> {
  const stream = new ByteStream(input);
  try {
    if ((await stream.take(4)).toString('latin1') !== 'Obj\u0001') throw new TypeError('it does not begin with "Obj" and the byte 1');
    const { 'avro.schema': schema, 'avro.codec': codec = 'null' } = await metadataOf(stream);
    if (schema === undefined) throw new TypeError('the header has no schema');
    if (!Object.hasOwn(codecs, codec))
      throw new TypeError(`the codec ${JSON.stringify(codec)} is not one of ${Object.keys(codecs).join(', ')}`);
    if (codec === 'zstandard') await ensureCodec(ZSTD);
    const { type } = parseSchema('AVRO', { schema });
    const read = avroReader(type, type, avroTypeOptions(storedValues));
    return { schema, values: valuesOf(stream, await stream.take(MARKER_BYTES), codecs[codec]!, read) };
  } catch (error) {
    throw new ToolError(`cannot read standard input as an Avro container file: ${(error as Error).message}`);
  }
}

async function metadataOf(stream: ByteStream): Promise<Record<string, string>> {
  const metadata: Record<string, string> = {};
  for (let count = await stream.long(); count !== 0; count = await stream.long()) {
    // A negative count is followed by the size of the entries.
    if (count < 0) await stream.long();
    for (let entry = 0; entry < Math.abs(count); entry++) {
      const [name, value] = [String(await stream.sized()), await stream.sized()];
      if (name === 'avro.schema' || name === 'avro.codec') metadata[name] = String(value);
    }
  }
  return metadata;
}

async function* valuesOf(
  stream: ByteStream,
  marker: Buffer,
  decompress: (block: Buffer) => Uint8Array,
  read: (input: AvroInput) => unknown,
): AsyncGenerator {
  let records = 0;
  try {
    while (await stream.has(1)) {
      const [count, block] = [await stream.long(), await stream.sized()];
      if (!marker.equals(await stream.take(MARKER_BYTES))) throw new RangeError('a block does not end with the sync marker');
      const bytes = Buffer.from(decompress(block));
      if (count < 0 || count > MAX_BLOCK_BYTES) throw new RangeError(`a block claims ${count} records`);
      let position = 0;
      for (let index = 0; index < count; index++, records++) {
        const input = new AvroInput(bytes, position);
        yield read(input);
        position = input.position;
      }
      if (position < bytes.length) throw new RangeError(`a block has more than its ${count} records`);
    }
  } catch (error) {
    throw new ToolError(`the Avro container file is corrupt after ${records} records: ${(error as Error).message}`);
  }
}

class ByteStream {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(input: AsyncIterable<Uint8Array>) {
    this.#chunks = input[Symbol.asyncIterator]();
  }

  /** Waits for this many bytes. False if the stream ends first. */
  async has(length: number): Promise<boolean> {
    const parts: Uint8Array[] = [this.#rest];
    for (let size = this.#rest.length; size < length; size += parts.at(-1)!.length) {
      const next = await this.#chunks.next();
      if (next.done) break;
      parts.push(next.value);
    }
    if (parts.length > 1) this.#rest = Buffer.concat(parts);
    return this.#rest.length >= length;
  }

  async take(length: number): Promise<Buffer> {
    if (length < 0 || length > MAX_BLOCK_BYTES) throw new RangeError(`a length is ${length}; expected 0 to ${MAX_BLOCK_BYTES} bytes`);
    if (!(await this.has(length))) throw new RangeError('the file is truncated');
    const taken = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return taken;
  }

  async sized(): Promise<Buffer> {
    return this.take(await this.long());
  }

  async long(): Promise<number> {
    // A marker follows every number sooner or later, and is longer than the longest one.
    if (!(await this.has(MARKER_BYTES))) throw new RangeError('the file is truncated');
    const input = new AvroInput(this.#rest, 0);
    const value = input.long();
    this.#rest = this.#rest.subarray(input.position);
    return value;
  }
}
