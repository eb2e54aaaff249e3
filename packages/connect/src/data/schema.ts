/**
 * Connect's data model. A value comes with its schema, or with null where there is none.
 *
 * | schema                         | value                                                                   |
 * | ------------------------------ | ----------------------------------------------------------------------- |
 * | int8 … int32, float32, float64 | number                                                                  |
 * | int64                          | number, or bigint beyond ±2^53                                          |
 * | boolean, string, bytes         | boolean, string, Uint8Array                                             |
 * | array                          | array                                                                   |
 * | map                            | object if the keys are strings, otherwise Map                           |
 * | struct                         | object with a member for each field                                     |
 * | Decimal                        | string, such as `12.50`                                                 |
 * | Date, Time, Timestamp          | Date, or the primitive value if it is beyond the range of a Date        |
 */
import { JsonNumber } from '@millrace/text';

export type SchemaType =
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float32'
  | 'float64'
  | 'boolean'
  | 'string'
  | 'bytes'
  | 'array'
  | 'map'
  | 'struct';

export type Data = null | boolean | number | bigint | string | Uint8Array | Date | readonly Data[] | DataObject | ReadonlyMap<Data, Data>;

/** A struct, or a map with strings as keys. */
export interface DataObject {
  readonly [name: string]: Data;
}

export interface Schema {
  readonly type: SchemaType;
  /** Whether null is allowed. */
  readonly isOptional: boolean;
  readonly name: string | null;
  readonly version: number | null;
  readonly doc: string | null;
  readonly parameters: Readonly<Record<string, string>> | null;
  /** Null if there is none. */
  readonly defaultValue: Data;
  /** Of a struct. */
  readonly fields: readonly Field[];
  /** Of the keys of a map. */
  readonly keySchema: Schema | null;
  /** Of the values of a map and the elements of an array. */
  readonly valueSchema: Schema | null;
}

export interface Field {
  readonly name: string;
  readonly schema: Schema;
}

export interface SchemaAndValue {
  readonly schema: Schema | null;
  readonly value: Data;
}

/** A schema with the given properties. It is required, unless `isOptional` is set. */
export function schemaOf(type: SchemaType, properties: Partial<Omit<Schema, 'type'>> = {}): Schema {
  return {
    type,
    isOptional: false,
    name: null,
    version: null,
    doc: null,
    parameters: null,
    defaultValue: null,
    fields: [],
    keySchema: null,
    valueSchema: null,
    ...properties,
  };
}

export function structOf(fields: Readonly<Record<string, Schema>>, properties: Partial<Omit<Schema, 'type' | 'fields'>> = {}): Schema {
  return schemaOf('struct', { ...properties, fields: Object.entries(fields).map(([name, schema]) => ({ name, schema })) });
}

export const logicalNames = {
  decimal: 'org.apache.kafka.connect.data.Decimal',
  date: 'org.apache.kafka.connect.data.Date',
  time: 'org.apache.kafka.connect.data.Time',
  timestamp: 'org.apache.kafka.connect.data.Timestamp',
} as const;

export function decimalSchema(scale: number, isOptional: boolean = false): Schema {
  return schemaOf('bytes', { name: logicalNames.decimal, version: 1, parameters: { scale: String(scale) }, isOptional });
}

export function timestampSchema(isOptional: boolean = false): Schema {
  return schemaOf('int64', { name: logicalNames.timestamp, version: 1, isOptional });
}

export function dateSchema(isOptional: boolean = false): Schema {
  return schemaOf('int32', { name: logicalNames.date, version: 1, isOptional });
}

export function timeSchema(isOptional: boolean = false): Schema {
  return schemaOf('int32', { name: logicalNames.time, version: 1, isOptional });
}

export function fieldOf(schema: Schema, name: string): Field | undefined {
  return schema.fields.find((field) => field.name === name);
}

/** Whether the value is a struct or a map with strings as keys. */
export function isDataObject(value: Data | undefined): value is DataObject {
  return (
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    !(value instanceof Uint8Array) &&
    !(value instanceof Date) &&
    !(value instanceof Map) &&
    !(value instanceof JsonNumber)
  );
}

/** Builds an object whose names may be anything, `__proto__` included. */
export function dataObject(entries: Iterable<readonly [string, Data]>): DataObject {
  return Object.fromEntries(entries);
}

/** The value of a member, and not what objects inherit. */
export function memberOf(value: DataObject, name: string): Data {
  return Object.hasOwn(value, name) ? (value[name] ?? null) : null;
}

export function entriesOf(map: DataObject | ReadonlyMap<Data, Data>): [Data, Data][] {
  return map instanceof Map ? [...(map as ReadonlyMap<Data, Data>)] : Object.entries(map);
}
