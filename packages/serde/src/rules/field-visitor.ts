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

/** A record, message or object as a schema declares it. */
export interface SchemaRecord {
  readonly name: string;
  /** Equal for all uses of one type, which ends the walk through a type that contains itself. */
  readonly id: unknown;
  fields(): readonly SchemaField[];
  /** The field that holds the data of another version's field; undefined if this record cannot hold it. */
  fieldLike(other: SchemaField): SchemaField | undefined;
}

export interface SchemaField extends Pick<Field, 'fullName' | 'name' | 'tags'> {
  /** What identifies it after a renaming: its aliases in Avro, or its number in Protobuf. */
  readonly aliases: readonly (string | number)[];
  /** The records in it, also through unions, arrays and maps. */
  records(): readonly SchemaRecord[];
}

export function declaredRecord(name: string, id: unknown, fields: () => readonly SchemaField[]): SchemaRecord {
  const namesOf = (field: SchemaField): (string | number)[] => [field.name, ...field.aliases];
  const fieldLike = (other: SchemaField): SchemaField | undefined =>
    fields().find((field) => field.name === other.name) ??
    fields().find((field) => namesOf(field).some((one) => namesOf(other).includes(one)));
  return { name, id, fields, fieldLike };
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
