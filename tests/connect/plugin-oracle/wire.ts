/** Data on its way to Java and back. No converter takes part: all but strings, booleans and null are `[kind, content]`, with numbers as text. */
import { logicalNames, memberOf } from '@millrace/connect/internal';

export function recordWire({ keySchema, key, valueSchema, value, headers, ...rest }) {
  return {
    ...rest,
    key: dataWire({ schema: keySchema, value: key }),
    value: dataWire({ schema: valueSchema, value }),
    headers: headers.map((header) => [header.key, dataWire(header)]),
  };
}

export const dataWire = ({ schema, value }) => ({ schema: schemaWire(schema), value: valueWire(schema, value) });

function schemaWire(schema) {
  if (schema === null) return null;
  return {
    ...schema,
    defaultValue: valueWire(schema, schema.defaultValue),
    fields: schema.fields.map((field) => ({ name: field.name, schema: schemaWire(field.schema) })),
    keySchema: schemaWire(schema.keySchema),
    valueSchema: schemaWire(schema.valueSchema),
  };
}

const floatText = (value) => (Object.is(value, -0) ? '-0' : String(value));

function valueWire(schema, value) {
  if (value === null || typeof value === 'boolean') return value;
  if (typeof value === 'string') return schema?.name === logicalNames.decimal ? ['decimal', value] : value;
  if (value instanceof Date || schema?.name === logicalNames.timestamp) return ['date', String(value.valueOf())];
  if (schema?.type === 'float32') return ['float', floatText(Math.fround(value))];
  if (typeof value === 'bigint') return ['integer', String(value)];
  if (typeof value === 'number')
    return [schema?.type !== 'float64' && Number.isSafeInteger(value) && !Object.is(value, -0) ? 'integer' : 'float', floatText(value)];
  if (value instanceof Uint8Array) return ['bytes', Buffer.from(value).toString('base64')];
  if (Array.isArray(value)) return ['array', value.map((element) => valueWire(schema?.valueSchema, element))];
  if (schema?.type === 'struct')
    return ['struct', schema.fields.map((field) => [field.name, valueWire(field.schema, memberOf(value, field.name))])];
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return ['map', entries.map(([key, member]) => [valueWire(schema?.keySchema, key), valueWire(schema?.valueSchema, member)])];
}

/** Leaves out what Connect's data has only in Java: the class of a number, and the order of a hash map. */
export function comparable(result) {
  return JSON.parse(JSON.stringify(result), (name, json) => {
    if (name === 'bytes' && json !== null) return Buffer.from(json, 'base64').toString('latin1');
    if (!Array.isArray(json)) return json;
    const [kind, content] = json;
    if (kind === 'integer' || kind === 'float') return `number ${kind === 'float' ? floatText(Number(content)) : content}`;
    if (kind === 'decimal' || kind === 'date' || kind === 'bytes') return `${kind} ${content}`;
    return kind === 'map' || kind === 'struct' ? { [kind]: Object.fromEntries(content) } : json;
  });
}

/** The places at which two results differ. */
export function differences(ours, java, path = '') {
  if (typeof ours !== 'object' || typeof java !== 'object' || ours === null || java === null)
    return ours === java ? [] : [{ path, ours, java }];
  return Object.keys({ ...ours, ...java }).flatMap((name) => differences(ours[name], java[name], `${path}/${name}`));
}
