/**
 * Avro's object container files, with the schemas that `AvroConverter` registers.
 *
 *     "Obj" 1 | map of metadata | marker | (number of rows | number of bytes | compressed rows | marker)…
 *
 * avsc encodes the header and the blocks. Its file stream needs the marker before the rows and cannot take encoded rows. Rows use the
 * codec of the converter, so that the sink accepts and rejects the same values as a topic.
 */
import { createHash } from 'node:crypto';
import { crc32, deflateRawSync, inflateRawSync } from 'node:zlib';
import { DataError, jsonText, type Data, type Schema } from '@millrace/connect';
import { avroWriterOf } from '@millrace/connect-schema-registry/internal';
import { parseSchema } from '@millrace/schema';
import { AvroOutput, avroTypeOptions, avroWriter } from '@millrace/serde/internal';
import avsc from 'avsc';
import { snappyUncompress } from 'hyparquet';
import { snappyCompress } from 'hyparquet-writer/src/snappy.js';
import { hasPrefix, type FileWriter, type Format } from './format.js';
import type { Options } from './options.js';

interface Encoder {
  readonly schemaText: string;
  encode(value: Data): Uint8Array;
}

const BLOCK_BYTES = 64 * 1024;
const MARKER_BYTES = 16;
const CHECKSUM_BYTES = 4;
const typeOptions = avroTypeOptions({ long: 'auto', logicalTypes: 'none', unions: 'named' });
const output = new AvroOutput(BLOCK_BYTES);
const headerType = avsc.Type.forSchema({
  type: 'record',
  name: 'Header',
  fields: [
    { name: 'magic', type: { type: 'fixed', name: 'Magic', size: 4 } },
    { name: 'metadata', type: { type: 'map', values: 'string' } },
  ],
});
const blockType = avsc.Type.forSchema({
  type: 'record',
  name: 'Block',
  fields: [
    { name: 'count', type: 'long' },
    { name: 'rows', type: 'bytes' },
  ],
});

export function avroFormat(options: Options): Format<Uint8Array> {
  const encoders = new WeakMap<Schema, Encoder>();
  const encoderOf = (schema: Schema | null): Encoder => {
    if (schema === null) throw new DataError('It has no schema. Use Avro, Protobuf, JSON Schema, or JSON with schemas.enable=true');
    if (!encoders.has(schema)) encoders.set(schema, compile(schema, options['connect.meta.data']));
    return encoders.get(schema)!;
  };
  return {
    extension: '.avro',
    beginsWith: (longer, shorter) => hasPrefix(rowsOf(longer), rowsOf(shorter)),
    encode({ valueSchema, value }) {
      try {
        return encoderOf(valueSchema).encode(value);
      } catch (error) {
        throw new DataError(`The value cannot be written as Avro: ${(error as Error).message}`, { cause: error });
      }
    },
    create: (schema) => containerOf(encoderOf(schema).schemaText, options['avro.codec']),
  };
}

function compile(schema: Schema, hasMetadata: boolean): Encoder {
  // Files have no records without a value, and query engines expect a record at the top, not a union.
  const writer = avroWriterOf({ ...schema, isOptional: false }, { hasMetadata, keepsNull: true });
  const schemaText = jsonText(writer.avro);
  const write = avroWriter(parseSchema('AVRO', { schema: schemaText }).type, typeOptions);
  return {
    schemaText,
    encode: (value) => {
      output.start(0);
      write(output, writer.write(value));
      return output.finish(0);
    },
  };
}

function containerOf(schemaText: string, codec: string): FileWriter<Uint8Array> {
  const header = headerType.toBuffer({ magic: Buffer.from('Obj\u0001'), metadata: { 'avro.schema': schemaText, 'avro.codec': codec } });
  const parts = [header];
  const rows: Uint8Array[] = [];
  let bytes = 0;
  const endBlock = (): void => {
    parts.push(blockType.toBuffer({ count: rows.length, rows: compress(Buffer.concat(rows), codec) }));
    rows.length = 0;
    bytes = 0;
  };
  return {
    append(row) {
      if (bytes >= BLOCK_BYTES) endBlock();
      rows.push(row);
      bytes += row.length;
    },
    finish() {
      endBlock();
      // Like a random marker, a digest does not occur in the rows. Unlike it, it gives repeated records the same file.
      const marker = parts.reduce((hash, part) => hash.update(part), createHash('md5')).digest();
      return Buffer.concat(parts.flatMap((part) => [part, marker]));
    },
  };
}

function compress(rows: Buffer, codec: string): Buffer {
  if (codec === 'null') return rows;
  if (codec === 'deflate') return deflateRawSync(rows);
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32BE(crc32(rows));
  return Buffer.concat([snappyCompress(rows), checksum]);
}

function rowsOf(file: Uint8Array): Uint8Array {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.length);
  const header = headerType.decode(bytes);
  const { metadata } = header.value as { metadata: Record<string, string> };
  const parts: Uint8Array[] = [];
  for (let at = header.offset + MARKER_BYTES; at < bytes.length;) {
    const block = blockType.decode(bytes, at);
    parts.push(decompress((block.value as { rows: Buffer }).rows, metadata['avro.codec']!));
    at = block.offset + MARKER_BYTES;
  }
  return Buffer.concat(parts);
}

function decompress(block: Buffer, codec: string): Uint8Array {
  if (codec === 'null') return block;
  if (codec === 'deflate') return inflateRawSync(block);
  // Snappy begins with the length of the rows, in groups of seven bits.
  const groups = block.subarray(0, block.findIndex((byte) => byte < 0x80) + 1);
  const rows = new Uint8Array(groups.reduceRight((length, byte) => length * 0x80 + (byte & 0x7f), 0));
  snappyUncompress(block.subarray(0, -CHECKSUM_BYTES), rows);
  return rows;
}
