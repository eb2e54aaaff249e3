/** The view of a field that rules have. */

export type FieldType =
  | 'RECORD'
  | 'ENUM'
  | 'ARRAY'
  | 'MAP'
  | 'COMBINED'
  | 'FIXED'
  | 'STRING'
  | 'BYTES'
  | 'INT'
  | 'LONG'
  | 'FLOAT'
  | 'DOUBLE'
  | 'BOOLEAN'
  | 'NULL';

export interface Field {
  /** The record that contains the field. */
  readonly containing: unknown;
  /** For example `com.acme.Order.card`, or `$.card` in JSON. */
  readonly fullName: string;
  readonly name: string;
  /** The type of the value; for a nullable field, the type other than null. */
  readonly type: FieldType;
  /** The field's tags in the schema. */
  readonly tags: readonly string[];
}

/** What the formats tell encryption about a field. */
export interface PlacedField extends Field {
  /** The field whose record contains this one. */
  readonly enclosing?: PlacedField | undefined;
  /** Tags that no rule applies, because they are on the type of the value or on the items of an array instead of on the field. */
  readonly nearbyTags?: readonly string[];
  /** The value is a whole JSON document, or an item of one, and not in a field. */
  readonly isWhole?: boolean;
  /** Whether the field has its default. */
  readonly isDefault?: () => boolean;
  /** Set if Avro stores something other than the value. `valueFor` is the inverse of `base`. */
  readonly stored?: { readonly logicalType: string; base(): unknown; valueFor(base: unknown): unknown };
}

/** Called for each primitive value of a field, including the elements of arrays and maps. Not called for null. */
export type FieldVisitor = (field: Field, value: unknown) => Promise<unknown>;

export function isPrimitive(type: FieldType): boolean {
  return (
    type === 'STRING' ||
    type === 'BYTES' ||
    type === 'INT' ||
    type === 'LONG' ||
    type === 'FLOAT' ||
    type === 'DOUBLE' ||
    type === 'BOOLEAN' ||
    type === 'NULL'
  );
}
