/** `output.schema.infer.value`: the schema of one document, with the names and the order that the Java connector gives it. */
import { decimalSchema, type Schema, schemaOf, type SchemaType, timestampSchema } from '@millrace/connect';
import { Decimal128 } from 'bson';
import { typeOf, type Document, type Value } from '../bson/values.js';
import { decimalOf } from './data-of.js';

const ROOT_NAME = 'default';
const optional = (type: SchemaType): Schema => schemaOf(type, { isOptional: true });
const text = optional('string');
/** For null and for the elements of an empty array. Any other schema replaces it. */
const unknown = optional('string');
const scalars: Readonly<Record<string, Schema>> = {
  null: unknown,
  boolean: optional('boolean'),
  int32: optional('int32'),
  int64: optional('int64'),
  Double: optional('float64'),
  Binary: optional('bytes'),
  date: timestampSchema(true),
  Timestamp: timestampSchema(true),
};

export function inferSchema(document: Document): Schema {
  return { ...schemaFor(document, ROOT_NAME), isOptional: false };
}

function schemaFor(value: Value, path: string): Schema {
  if (value instanceof Map) {
    const pathOf = (name: string): string => (path === ROOT_NAME || name === '_id' ? name : `${path}_${name}`);
    return sortedStruct(
      path,
      Array.from(value, ([name, member]) => [name, schemaFor(member, pathOf(name))]),
    );
  }
  if (Array.isArray(value))
    return schemaOf('array', { name: path, isOptional: true, valueSchema: merged(value.map((element) => schemaFor(element, path))) });
  const decimal = value instanceof Decimal128 ? decimalOf(value) : null;
  return decimal === null ? (scalars[typeOf(value)] ?? text) : decimalSchema(decimal.scale, true);
}

/** Values of different types become text. */
function merged(schemas: readonly Schema[]): Schema {
  const known = schemas.filter((schema) => schema !== unknown);
  const [first = unknown] = known;
  if (
    known.some(
      ({ type, name, parameters }) => type !== first.type || name !== first.name || parameters?.['scale'] !== first.parameters?.['scale'],
    )
  )
    return text;
  if (first.type === 'array') return { ...first, valueSchema: merged(known.map(({ valueSchema }) => valueSchema!)) };
  if (first.type !== 'struct') return first;
  const byName = new Map<string, Schema[]>();
  for (const { name, schema } of known.flatMap(({ fields }) => fields)) {
    if (!byName.has(name)) byName.set(name, []);
    byName.get(name)!.push(schema);
  }
  return sortedStruct(
    first.name,
    Array.from(byName, ([name, all]) => [name, merged(all)]),
  );
}

function sortedStruct(path: string | null, members: readonly (readonly [string, Schema])[]): Schema {
  const sorted = members.toSorted(([left], [right]) => (left === '_id' || (right !== '_id' && left < right) ? -1 : 1));
  return schemaOf('struct', { name: path, isOptional: true, fields: sorted.map(([name, schema]) => ({ name, schema })) });
}
