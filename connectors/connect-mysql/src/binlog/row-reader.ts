/**
 * The rows of an event, with the same text for each value that the query of a snapshot returns. The log has the sizes of the columns. Their
 * names, signs, labels and character sets come from the definition of the table.
 */
import { emptyRow, type Row } from '@millrace/connect-sql/internal';
import { isUnsigned, kindOf, labelsOf, RECOVER, type Column, type Kind, type Table } from '../ddl/table.js';
import { Cursor } from '../wire/cursor.js';
import { asBytes, asUtf8, type Charsets, type Decoder } from './charsets.js';
import { inflated } from './events.js';
import { jsonOf } from './json.js';
import { clockText, dateText, readDateTime, readDecimal, readFraction, readTime, timestampText } from './scalars.js';

type Read = (cursor: Cursor) => string;

interface Cell {
  /** Null for a column that the server hides. */
  readonly name: string | null;
  readonly read: Read;
  readonly isLarge: boolean;
}

/** The log describes a table differently than its definition does. */
export class Mismatch extends Error {}

const STRING = 254;
const BIGINT = 8;
const BLOB = 252;
const strings = [15, 140, 141, BLOB, STRING];
const loggedTypes: Readonly<Record<Kind, readonly number[]>> = {
  boolean: [1],
  tinyint: [1],
  smallint: [2],
  mediumint: [9],
  int: [3],
  bigint: [BIGINT],
  float: [4],
  double: [5],
  decimal: [246],
  bit: [16],
  year: [13],
  date: [10, 14],
  time: [11, 19],
  datetime: [12, 18],
  timestamp: [7, 17],
  text: strings,
  bytes: strings,
  json: [245, BLOB],
  enum: [247],
  set: [248],
  point: [255],
  geometry: [255],
  vector: [242, 15],
  uuid: [STRING],
  inet: [STRING],
};
const integerBytes = new Map([1, 2, 9, 3].map((type, index) => [type, index + 1]));
const withOneByte = new Set([4, 5, 17, 18, 19, 140, 242, 245, BLOB, 255]);
const withTwoBytes = new Set([15, 16, 141, 246, STRING]);

export class RowReader {
  readonly #cells: readonly Cell[];

  /** @param hasHashes whether the server may add hidden columns, as MariaDB does for unique indexes of long values @throws Mismatch */
  static async of({ columns }: Table, layout: Buffer, charsets: Charsets, hasHashes: boolean): Promise<RowReader> {
    const cursor = new Cursor(layout);
    const types = cursor.take(cursor.packed());
    const sizes = new Cursor(cursor.take(cursor.packed()));
    if (types.length < columns.length || types.subarray(columns.length).some((type) => type !== BIGINT || !hasHashes))
      throw new Mismatch(`it has ${types.length} columns in the log and ${columns.length} in the history`);
    const cells: Cell[] = [];
    for (const [index, stored] of types.entries()) {
      let [type, size] = [stored, withOneByte.has(stored) ? sizes.uint(1) : withTwoBytes.has(stored) ? sizes.uint(2) : 0];
      // The first byte is the real type, in which two bits belong to the length.
      if (type === STRING) [type, size] = [(size & 0xff) | 0x30, (size >> 8) | ((~size & 0x30) << 4)];
      const column = columns[index];
      if (column === undefined) {
        cells.push({ name: null, read: (from) => String(from.uint64()), isLarge: true });
        continue;
      }
      const kind = kindOf(column);
      const isOldFraction = [7, 11, 12].includes(type) && (column.length ?? 0) > 0;
      if (!loggedTypes[kind].includes(type) || isOldFraction || (kind === 'decimal' && size >> 8 !== column.scale))
        throw new Mismatch(`its column ${column.name} is ${column.typeName} in the history, but has the type ${type} in the log`);
      const decode = kind === 'text' ? await charsets.decoderOf(column.charsetName ?? 'utf8mb4') : kind === 'json' ? asUtf8 : asBytes;
      cells.push({ name: column.name, read: readerOf(column, type, size, decode), isLarge: [140, 245, BLOB].includes(type) });
    }
    return new RowReader(cells);
  }

  private constructor(cells: readonly Cell[]) {
    this.#cells = cells;
  }

  /** Whether an image lacks more than `binlog_row_image=NOBLOB` leaves out. */
  isPartial(present: Buffer): boolean {
    return this.#cells.some(({ isLarge }, index) => !isLarge && !hasBit(present, 0, index));
  }

  /** An image has a bit for each column that is NULL, and then the other values. @param before has those that an update has left out */
  read(cursor: Cursor, present: Buffer, before?: Row): Row {
    const cells = this.#cells;
    let count = 0;
    for (let index = 0; index < cells.length; index++) if (hasBit(present, 0, index)) count++;
    const nulls = cursor.skip((count + 7) >> 3);
    const row = emptyRow();
    for (let index = 0, place = 0; index < cells.length; index++) {
      const { name, read } = cells[index]!;
      const value = hasBit(present, 0, index) ? (hasBit(cursor.bytes, nulls, place++) ? null : read(cursor)) : undefined;
      if (name !== null) row[name] = value === undefined ? before?.[name] : value;
    }
    return row;
  }
}

function hasBit(bytes: Buffer, start: number, index: number): boolean {
  return (bytes[start + (index >> 3)]! & (1 << (index & 7))) !== 0;
}

function readerOf(column: Column, type: number, size: number, decode: Decoder): Read {
  const width = integerBytes.get(type);
  if (width !== undefined)
    return isUnsigned(column) ? (from) => String(from.uint(width)) : (from) => String(from.bytes.readIntLE(from.skip(width), width));
  switch (type) {
    case BIGINT:
      return isUnsigned(column) ? (from) => String(from.uint64()) : (from) => String(from.bytes.readBigInt64LE(from.skip(8)));
    case 4:
      return (from) => String(from.bytes.readFloatLE(from.skip(4)));
    case 5:
      return (from) => String(from.bytes.readDoubleLE(from.skip(8)));
    case 246:
      return (from) => readDecimal(from, size & 0xff, size >> 8);
    case 16:
      return (from) => String(BigInt(`0x${from.text((size >> 8) + ((size & 0xff) > 0 ? 1 : 0), 'hex')}`));
    case 247: {
      const labels = ['', ...labelsOf(column)];
      return (from) => labels[from.uint(size)] ?? unknownLabel(column);
    }
    case 248: {
      const labels = labelsOf(column);
      return (from) => {
        const bits = from.take(size);
        for (let index = labels.length; index < size * 8; index++) if (hasBit(bits, 0, index)) unknownLabel(column);
        // The server writes no comma after an empty first label.
        return labels
          .filter((_label, index) => hasBit(bits, 0, index))
          .join(',')
          .replace(/^,/, '');
      };
    }
    case 245:
      return (from) => jsonOf(from.take(from.uint(size)));
    default:
      return timeReader(type, size) ?? stringReader(type, size, decode);
  }
}

function unknownLabel({ name }: Column): never {
  throw new Error(`the column ${name} has a value that its definition in the history lacks. ${RECOVER}`);
}

function timeReader(type: number, digits: number): Read | null {
  const decimalClock = (value: number): string => clockText(Math.floor(value / 10_000), Math.floor(value / 100) % 100, value % 100);
  switch (type) {
    case 13:
      return (from) => String((from.uint(1) || -1900) + 1900);
    case 10:
    case 14:
      return (from) => {
        const date = from.uint(3);
        return dateText(date >> 9, (date >> 5) & 15, date & 31);
      };
    case 17:
      return (from) => timestampText(from.bytes.readUInt32BE(from.skip(4)), readFraction(from, digits));
    case 18:
      return (from) => readDateTime(from, digits);
    case 19:
      return (from) => readTime(from, digits);
    // Tables from before MySQL 5.6 have the next three.
    case 7:
      return (from) => timestampText(from.uint(4), '');
    case 11:
      return (from) => {
        const time = from.bytes.readIntLE(from.skip(3), 3);
        return (time < 0 ? '-' : '') + decimalClock(Math.abs(time));
      };
    case 12:
      return (from) =>
        String(from.uint64())
          .padStart(14, '0')
          .replace(/(....)(..)(..)(..)(..)/, '$1-$2-$3 $4:$5:');
    default:
      return null;
  }
}

function stringReader(type: number, size: number, decode: Decoder): Read {
  const prefix = withOneByte.has(type) ? size : size > 255 ? 2 : 1;
  if (type === 140 || type === 141)
    return (from) => {
      const bytes = uncompressed(from.take(from.uint(prefix)));
      return decode(bytes, 0, bytes.length);
    };
  const read: Read = (from) => decode(from.bytes, from.skip(from.uint(prefix)), from.at);
  // The log leaves out the zeros at the end of BINARY.
  return type === STRING && decode === asBytes ? (from) => read(from).padEnd(size, '\0') : read;
}

/** A value of MariaDB's COMPRESSED columns. Its first byte says how it is stored. */
function uncompressed(bytes: Buffer): Buffer {
  return (bytes[0] ?? 0) < 0x80 ? bytes.subarray(1) : inflated(new Cursor(bytes));
}
