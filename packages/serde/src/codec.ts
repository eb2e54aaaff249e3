/** The interface of the three formats: a registered schema is compiled into a codec. */
import type { AnySchema, SchemaType } from '@millrace/schema';
import type { FieldVisitor, SchemaRecord } from './rules/field-visitor.js';
import type { Warn } from './warnings.js';

export interface Codec<T> {
  /** Full name of the record or message, or the title; undefined if the schema has none. */
  readonly recordName: string | undefined;
  /** The message indexes of Protobuf; empty for other formats. */
  indexesOf(value: T): Uint8Array;
  /**
   * Returns the value's bytes after `room` bytes that the caller fills in.
   *
   * @throws ValueError
   */
  encode(value: T, room: number): Uint8Array;
  /**
   * Reads the value that extends from `start` to the end of the bytes.
   *
   * @throws ValueError
   */
  decode(bytes: Uint8Array, start: number, indexes: readonly number[]): T;
  /**
   * Returns a function that reads data of `writer` as values of this schema.
   *
   * @throws ValueError if this schema cannot read the writer's data
   */
  readerOf(writer: Codec<T>): Decode<T>;
  /**
   * Lets `change` replace the value as the writer stored it, and then reads the result with `read`. Decryption needs this, because
   * ciphertext cannot be converted to another schema or to a logical type. `reader` is the registered schema that is read with.
   */
  decodeChanged?(
    bytes: Uint8Array,
    indexes: readonly number[],
    change: (value: T) => Promise<T>,
    read: Decode<T>,
    reader?: Codec<T>,
  ): Promise<T>;
  /** @internal Converts a value of `writer` that has more fields than this schema. Avro's encoder ignores those by itself. @throws ValueError */
  project?(value: T, writer: Codec<T>): T;
  /** Converts to plain data for migration rules, and back. `fromPlain` checks the result; `like` is the value before the rule. */
  toPlain(value: T): unknown;
  fromPlain(plain: unknown, like: T): T;
  /** Converts a value to CEL, which distinguishes ints from doubles. */
  toCel(value: T): unknown;
  /** Converts the result of a CEL transformation back. */
  fromCel(result: unknown, before: T): T;
  /** Returns a copy in which `visit` has replaced each primitive value. */
  mapFields(value: T, visit: FieldVisitor): Promise<T>;
}

export type Decode<T> = (bytes: Uint8Array, start: number, indexes: readonly number[]) => T;

export interface SchemaFormat<T> {
  readonly schemaType: SchemaType;
  /** Takes a schema of `schemaType`. @throws SchemaError */
  compile(schema: AnySchema): Codec<T>;
  /** The records, messages or objects that a value can be. */
  recordsOf(schema: AnySchema): readonly SchemaRecord[];
  /** A string that is equal for two schemas if they give the values of `recordName` the same bytes and the same meaning. */
  encodingOf(schema: AnySchema, recordName: string | undefined): string;
  /**
   * Returns a check that throws a ValueError if writing a value of the application's schema with the registered one would drop or
   * change a part of it. Undefined if that cannot happen.
   */
  lossCheck?(registered: AnySchema, own: AnySchema | undefined, policy: LossPolicy): ((value: T) => void) | undefined;
  /** The fields of all records of a schema, in the form of `LossPolicy.earlierFields`. */
  fieldsOf?(this: void, schema: AnySchema): ReadonlySet<string>;
}

export interface LossPolicy {
  /** If false, a dropped field or a rounded float is only a warning. */
  readonly isStrict: boolean;
  /** Fields of earlier versions. The subject's owner has removed them, so dropping one is only a warning. */
  readonly earlierFields: ReadonlySet<string>;
  readonly warn: Warn;
}
