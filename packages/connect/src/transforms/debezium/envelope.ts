/** What Debezium's transformations share: the envelope of a change event, and the rules for names. */
import type { ConnectRecord } from '../../connector.js';
import { fieldOf, isDataObject, memberOf, type Data, type Schema, type SchemaAndValue } from '../../data/schema.js';
import { DataError } from '../../errors.js';
import type { OptionRow } from '../../options/option.js';

export const DEBEZIUM = 'io.debezium.transforms.';

export interface Typed {
  readonly schema: Schema;
  readonly value: Data;
}

/** Null for heartbeats, transaction markers and all other records that are not change events. */
export function envelopeOf({ valueSchema: schema, value }: ConnectRecord): Typed | null {
  return schema?.name?.endsWith('.Envelope') === true && value !== null ? { schema, value } : null;
}

/** A field without its default. Its value is null if the struct is. Null if there is no such field. */
export function findMember({ schema, value }: Typed, name: string): Typed | null {
  const field = fieldOf(schema, name);
  return field === undefined ? null : { schema: field.schema, value: isDataObject(value) ? memberOf(value, name) : null };
}

/** A field, or its default if it is required. @param origin the option that has the name. @throws DataError */
export function requireMember(struct: Typed, name: string, origin: string = 'a change event'): Typed {
  const member = findMember(struct, name);
  if (member !== null)
    return { schema: member.schema, value: member.value ?? (member.schema.isOptional ? null : member.schema.defaultValue) };
  const names = struct.schema.fields.map((field) => field.name).join(', ');
  throw new DataError(`The field ${name} is needed for ${origin}, but ${struct.schema.name ?? 'the record'} has only: ${names}`);
}

/** A field without its default. @throws DataError if it is missing or has another type */
export function typedMember(struct: Typed, name: string, origin: string, type: 'string'): string | null;
export function typedMember(struct: Typed, name: string, origin: string, type: 'int32'): number | null;
export function typedMember(struct: Typed, name: string, origin: string, type: 'string' | 'int32'): Data {
  const { schema, value } = findMember(struct, name) ?? requireMember(struct, name, origin);
  if (schema.type === type && !(value instanceof Date)) return value;
  throw new DataError(`The field ${name} is ${schema.name ?? schema.type}, but ${origin} needs ${type}`);
}

export function withValue(record: ConnectRecord, { schema, value }: SchemaAndValue): ConnectRecord {
  return { ...record, valueSchema: schema, value };
}

export const adjustmentMode: OptionRow & { readonly type: 'STRING'; readonly default: string } = {
  type: 'STRING',
  default: 'none',
  check: '(case insensitive) [none, avro, avro_unicode]',
  doc: 'What characters that Avro forbids in names become: `_` with `avro`, and their code, such as `_u002d`, with `avro_unicode`.',
};

export function adjustedName(name: string, mode: string, kind: 'schema' | 'field'): string {
  if (mode.toLowerCase() === 'none') return name;
  const isUnicode = mode.toLowerCase() === 'avro_unicode';
  return name.replace(kind === 'schema' ? /^[^A-Za-z]|[^A-Za-z\d.]/g : /^\d|[^A-Za-z\d]/g, (character) => {
    if (isUnicode) return `_u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
    return /\d/.test(character) ? `_${character}` : '_';
  });
}
