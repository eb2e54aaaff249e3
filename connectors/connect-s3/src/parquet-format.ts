/** Parquet files with a column for each field of the value. */
import { isDeepStrictEqual } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import { DataError, type Schema } from '@millrace/connect';
import { parquetMetadata, parquetReadObjects, type FileMetaData, type ParquetReadOptions } from 'hyparquet';
import { ByteWriter, ParquetWriter } from 'hyparquet-writer';
import type { FileWriter, Format, Row } from './format.js';
import type { Options } from './options.js';
import { columnOf, type Column } from './parquet-column.js';

interface ParquetRow extends Row {
  readonly cells: Readonly<Record<string, unknown>>;
}

/** The rows of a group are objects on the heap until the group is encoded, in one step of the event loop. */
const ROW_GROUP_BYTES = 4 * 1024 * 1024;
const codecs = { none: 'UNCOMPRESSED', snappy: 'SNAPPY', gzip: 'GZIP' } as const;

export function parquetFormat(options: Options): Format<ParquetRow> {
  const codec = codecs[options['parquet.codec'] as keyof typeof codecs];
  const roots = new WeakMap<Schema, Column>();
  const rootOf = (schema: Schema | null): Column => {
    if (schema?.type !== 'struct')
      throw new DataError(
        'Parquet needs a struct with a schema as value. Use Avro, Protobuf, JSON Schema, or JSON with schemas.enable=true',
      );
    if (!roots.has(schema)) roots.set(schema, columnOf({ ...schema, isOptional: false }, ['value']));
    return roots.get(schema)!;
  };
  return {
    extension: { UNCOMPRESSED: '.parquet', SNAPPY: '.snappy.parquet', GZIP: '.gz.parquet' }[codec],
    beginsWith,
    encode({ valueSchema, value }) {
      const size = { bytes: 0 };
      const cells = rootOf(valueSchema).convert(value, size) as ParquetRow['cells'];
      return { cells, byteLength: size.bytes };
    },
    create(schema) {
      const writer = new ByteWriter();
      const parquet = new ParquetWriter({
        writer,
        schema: rootOf(schema).elements,
        codec,
        compressors: { GZIP: (bytes) => gzipSync(bytes) },
      });
      return fileOf(parquet, writer, schema!);
    },
  };
}

/** The calls of `parquet` return no promise, because `output` is in memory. */
function fileOf(parquet: ParquetWriter, output: ByteWriter, { fields }: Schema): FileWriter<ParquetRow> {
  let rows: ParquetRow[] = [];
  let bytes = 0;
  const writeGroup = (): void => {
    const columnData = fields.map(({ name }) => ({ name, data: rows.map(({ cells }) => cells[name]) }));
    void parquet.write({ columnData, rowGroupSize: rows.length });
    rows = [];
    bytes = 0;
  };
  return {
    append(row) {
      if (bytes >= ROW_GROUP_BYTES) writeGroup();
      rows.push(row);
      bytes += row.byteLength;
    },
    finish() {
      writeGroup();
      void parquet.finish();
      return new Uint8Array(output.getBuffer());
    },
  };
}

/** Reads one row group at a time, because its rows become objects. */
async function beginsWith(longer: Uint8Array, shorter: Uint8Array): Promise<boolean> {
  const stored = readOptionsOf(longer);
  const wanted = readOptionsOf(shorter);
  let rowStart = 0;
  for (const group of wanted.metadata.row_groups) {
    const range = { rowStart, rowEnd: rowStart + Number(group.num_rows) };
    const storedRows = await parquetReadObjects({ ...stored, ...range });
    if (!isDeepStrictEqual(storedRows, await parquetReadObjects({ ...wanted, ...range }))) return false;
    rowStart = range.rowEnd;
  }
  return true;
}

function readOptionsOf(content: Uint8Array): ParquetReadOptions & { metadata: FileMetaData } {
  const file = new Uint8Array(content).buffer;
  const metadata = parquetMetadata(file);
  // With their logical types, the reader would round decimals and times.
  for (const column of metadata.schema.filter(({ type }) => type !== undefined)) {
    delete column.converted_type;
    delete column.logical_type;
  }
  return { file, metadata, utf8: false, compressors: { GZIP: (bytes) => new Uint8Array(gunzipSync(bytes)) } };
}
