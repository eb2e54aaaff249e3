/** Values as documents, and schemas as the mappings of those documents. */
import { textOf, type Data, type Schema } from '@millrace/connect';
import { isDataObject, JsonData, logicalNames, memberOf } from '@millrace/connect/internal';

export interface Mapping {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Mapping>>;
  readonly fields?: object;
  readonly dynamic?: string;
  readonly dynamic_templates?: readonly unknown[];
}

const fieldTypes = {
  int8: 'byte',
  int16: 'short',
  int32: 'integer',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  bytes: 'binary',
};
const numbers = new JsonData({ isNumeric: true, usesDefaults: false });
const dateNames = new Set<string | null>([logicalNames.date, logicalNames.time, logicalNames.timestamp]);

/**
 * Returns JSON in which dates are milliseconds since the epoch, decimals are numbers and bytes are base64.
 * @param isCompact `compact.map.entries`
 */
export function documentOf(schema: Schema | null, value: Data, isCompact: boolean): unknown {
  if (value === null) return null;
  if (schema?.name === logicalNames.decimal) return numbers.toJson(schema, value);
  // JSON would turn them into null.
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (typeof value !== 'object') return value;
  if (value instanceof Date) return value.getTime();
  if (value instanceof Uint8Array) return textOf(value);
  const convert = (member: Data, of: Schema | null | undefined): unknown => documentOf(of ?? null, member, isCompact);
  if (Array.isArray(value)) return value.map((element: Data) => convert(element, schema?.valueSchema));
  if (schema?.type === 'struct' && isDataObject(value))
    return Object.fromEntries(schema.fields.map((field) => [field.name, convert(memberOf(value, field.name), field.schema)]));
  const entries: (readonly [Data, Data])[] = value instanceof Map ? [...value] : Object.entries(value);
  return (schema === null ? isDataObject(value) : isObjectMap(schema, isCompact))
    ? Object.fromEntries(entries.map(([key, member]) => [key, convert(member, schema?.valueSchema)]))
    : entries.map(([key, member]) => ({ key: convert(key, schema?.keySchema), value: convert(member, schema?.valueSchema) }));
}

export function mappingOf(schema: Schema, isCompact: boolean): Mapping {
  if (schema.name === logicalNames.decimal) return { type: 'double' };
  if (dateNames.has(schema.name)) return { type: 'date' };
  switch (schema.type) {
    case 'string':
      // The server maps strings in the same way, so queries do not depend on schema.ignore.
      return { type: 'text', fields: { keyword: { type: 'keyword', ignore_above: 256 } } };
    case 'array':
      return mappingOf(schema.valueSchema!, isCompact);
    case 'map':
      if (isObjectMap(schema, isCompact)) return { type: 'object' };
      return { properties: { key: mappingOf(schema.keySchema!, isCompact), value: mappingOf(schema.valueSchema!, isCompact) } };
    case 'struct':
      return { properties: Object.fromEntries(schema.fields.map((field) => [field.name, mappingOf(field.schema, isCompact)])) };
    default:
      return { type: fieldTypes[schema.type] };
  }
}

function isObjectMap(schema: Schema, isCompact: boolean): boolean {
  return isCompact && schema.keySchema?.type === 'string';
}
