/** Rows and columns, as the connector of a database hands them over. */
import type { Data, Schema } from '@millrace/connect';

/** Values as text by column, without inherited members. Undefined: the database did not log the value. */
export type Row = Readonly<Record<string, string | null | undefined>>;

export interface CapturedColumn {
  readonly name: string;
  readonly schema: Schema;
  /** @throws UnfitValue */
  read(text: string): Data;
  /** What NULL becomes, if not null. */
  readonly forNull?: Data;
  /** The value in an old row of which the database logged only the key. */
  readonly forUnlogged: Data;
  /** The type in the database. */
  readonly typeName: string;
  readonly length: number | null;
  readonly scale: number | null;
}

/** A legal value of the database that the schema of its column cannot hold. */
export class UnfitValue extends Error {
  readonly substitute: Data;

  constructor(message: string, substitute: Data = null) {
    super(message);
    this.substitute = substitute;
  }
}

/** V8 keeps an object without any prototype as a slow dictionary. */
const nothing = Object.create(null) as object;

export function emptyRow(): Record<string, string | null | undefined> {
  return Object.create(nothing) as Record<string, undefined>;
}

/** Takes the values that `row` lacks from `other`. */
export function completed(row: Row, other: Row): Row {
  const result = Object.assign(emptyRow(), other);
  for (const name in row) if (row[name] !== undefined || !(name in result)) result[name] = row[name];
  return result;
}

export function withParameters(schema: Schema, parameters: Readonly<Record<string, string>>): Schema {
  return { ...schema, parameters: { ...schema.parameters, ...parameters } };
}

export function sizeOf(row: Row): number {
  let bytes = 0;
  for (const name in row) bytes += 4 + Buffer.byteLength(row[name] ?? '');
  return bytes;
}
