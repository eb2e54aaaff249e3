/** The interface of file formats, and the two that write one record after the other. */
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { DataError, jsonText, type Schema, type SinkRecord } from '@millrace/connect';
import { JsonData } from '@millrace/connect/internal';
import type { Options } from './options.js';

/** A record as a format stores it. */
export interface Row {
  /** The size before compression. */
  readonly byteLength: number;
}

export interface Format<OwnRow extends Row = Row> {
  /** Such as `.json.gz`. */
  readonly extension: string;
  /** Whether one file begins with all rows of another. */
  beginsWith(longer: Uint8Array, shorter: Uint8Array): boolean | Promise<boolean>;
  /** Makes all checks, so that a bad record cannot damage a file. @throws DataError */
  encode(record: SinkRecord): OwnRow;
  /** Begins a file in memory for rows with this schema. */
  create(schema: Schema | null): FileWriter<OwnRow>;
}

export interface FileWriter<OwnRow extends Row = Row> {
  append(row: OwnRow): void;
  /** Returns the content. Call it once. */
  finish(): Uint8Array | Promise<Uint8Array>;
}

/** Rows are joined in groups, because the object for a short row is larger than its bytes. */
const ROWS_PER_CHUNK = 1_000;

export function jsonFormat(options: Options): Format<Uint8Array> {
  const data = new JsonData({ isNumeric: options['json.decimal.format'].toUpperCase() === 'NUMERIC', usesDefaults: false });
  return linesFormat(options, '.json', ({ valueSchema, value }) => Buffer.from(`${jsonText(data.toJson(valueSchema, value))}\n`));
}

export function byteArrayFormat(options: Options): Format<Uint8Array> {
  const separator = Buffer.from(
    options['format.bytearray.separator'].replaceAll('\\n', '\n').replaceAll('\\r', '\r').replaceAll('\\t', '\t'),
  );
  return linesFormat(options, options['format.bytearray.extension'], ({ value }) => {
    if (typeof value !== 'string' && !(value instanceof Uint8Array))
      throw new DataError('ByteArrayFormat needs bytes or a string as value. Set value.converter=ByteArrayConverter');
    return Buffer.concat([Buffer.from(value), separator]);
  });
}

export function hasPrefix(bytes: Uint8Array, prefix: Uint8Array): boolean {
  return Buffer.compare(bytes.subarray(0, prefix.length), prefix) === 0;
}

function linesFormat(options: Options, extension: string, encode: (record: SinkRecord) => Uint8Array): Format<Uint8Array> {
  const isCompressed = options['s3.compression.type'] === 'gzip';
  const linesOf = async (file: Uint8Array): Promise<Uint8Array> => (isCompressed ? await promisify(gunzip)(file) : file);
  return {
    extension: isCompressed ? `${extension}.gz` : extension,
    beginsWith: async (longer, shorter) => hasPrefix(await linesOf(longer), await linesOf(shorter)),
    encode,
    create() {
      const chunks: Uint8Array[] = [];
      const rows: Uint8Array[] = [];
      return {
        append(row) {
          if (rows.push(row) === ROWS_PER_CHUNK) chunks.push(Buffer.concat(rows.splice(0)));
        },
        finish() {
          const content = Buffer.concat([...chunks, ...rows]);
          return isCompressed ? promisify(gzip)(content, { level: options['s3.compression.level'] }) : content;
        },
      };
    },
  };
}
