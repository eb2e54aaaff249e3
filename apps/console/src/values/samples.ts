/** A value to begin with when somebody writes a record with a schema. It has every field, so that nobody needs to look up their names. */
import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { isWrapperDesc } from '@bufbuild/protobuf/wkt';
import { type AvroTypeNode, JsonNumber as SchemaNumber, type JsonSchema, type JsonValue } from '@millrace/schema';
import { logicalTypeOf, schemaDocuments } from '@millrace/schema/internal';
import { branchName } from '@millrace/serde/internal';
import { type Json, JsonNumber } from '@millrace/text';

/** A few types that contain each other several times have billions of fields. */
const MAX_VALUES = 2_000;
const MAX_LENGTH = 100;

const UUID = '00000000-0000-4000-8000-000000000000';
const zero = new JsonNumber('0');

/** Logical types have the form that people write. */
export function avroSample(root: AvroTypeNode, now: Date): Json {
  const time = now.toISOString();
  const logical = {
    decimal: '0',
    'big-decimal': '0',
    uuid: UUID,
    date: time.slice(0, 10),
    'time-': time.slice(11, 23),
    'local-': time.slice(0, 23),
    timestamp: time,
  };
  let count = 0;
  const sample = (type: AvroTypeNode, outer: readonly AvroTypeNode[]): Json => {
    const isEnd = (inner: AvroTypeNode): boolean => outer.includes(inner) || count > MAX_VALUES;
    const text = Object.entries(logical).find(([start]) => logicalTypeOf(type)?.startsWith(start))?.[1];
    count++;
    if (text !== undefined) return text;
    switch (type.kind) {
      case 'record':
        return isEnd(type) && outer.filter((one) => one === type).length + count / MAX_VALUES > 2
          ? null
          : new Map(type.fields.map((field) => [field.name, sample(field.type, [...outer, type])]));
      case 'union': {
        const branch =
          type.branches.find((one) => one.kind !== 'null' && !isEnd(one)) ??
          type.branches.find(({ kind }) => kind === 'null') ??
          type.branches[0];
        return branch === undefined || branch.kind === 'null' ? null : new Map([[branchName(branch), sample(branch, outer)]]);
      }
      case 'array':
        return isEnd(type.items) ? [] : [sample(type.items, outer)];
      case 'map':
        return new Map(isEnd(type.values) ? [] : [['key', sample(type.values, outer)]]);
      case 'enum':
        return type.symbols[0] ?? '';
      case 'fixed':
        return '\0'.repeat(Math.min(type.size, MAX_VALUES));
      default:
        return { null: null, boolean: false, string: '', bytes: '', int: zero, long: zero, float: zero, double: zero }[type.kind];
    }
  };
  return sample(root, []);
}

export function protobufSample(root: DescMessage, now: Date): Json {
  const known: Readonly<Record<string, Json>> = { Timestamp: now.toISOString(), Duration: '0s', FieldMask: '', Value: '', ListValue: [] };
  const scalar = (type: ScalarType): Json =>
    type === ScalarType.BOOL ? false : type === ScalarType.STRING || type === ScalarType.BYTES ? '' : zero;
  let count = 0;
  const message = (desc: DescMessage, outer: readonly DescMessage[]): Json => {
    if (isWrapperDesc(desc)) return scalar(desc.fields[0].scalar);
    if (desc.typeName.startsWith('google.protobuf.')) return known[desc.name] ?? new Map();
    const inner = [...outer, desc];
    const fields = desc.fields.filter(
      (field) => (field.oneof?.fields[0] ?? field) === field && !inner.includes(field.message!) && count++ < MAX_VALUES,
    );
    return new Map(fields.map((field) => [field.jsonName, member(field, inner)]));
  };
  const member = (field: DescField, outer: readonly DescMessage[]): Json => {
    const one = field.message === undefined ? (field.enum?.values[0]?.name ?? scalar(field.scalar!)) : message(field.message, outer);
    if (field.fieldKind !== 'map') return field.fieldKind === 'list' ? [one] : one;
    return new Map([[field.mapKey === ScalarType.STRING ? 'key' : field.mapKey === ScalarType.BOOL ? 'true' : '0', one]]);
  };
  return message(root, []);
}

/** It follows the usual keywords. A `pattern` is left to the person who edits it. */
export function jsonSample(schema: JsonSchema, now: Date): Json {
  const { documents, main } = schemaDocuments(schema.root, schema.referenced);
  const time = now.toISOString();
  const formats: Readonly<Record<string, string>> = {
    'date-time': time,
    date: time.slice(0, 10),
    time: time.slice(11),
    uuid: UUID,
    email: 'name@example.com',
    uri: 'https://example.com/',
    hostname: 'example.com',
    ipv4: '127.0.0.1',
    ipv6: '::1',
  };
  let count = 0;
  /** Undefined where a schema contains itself. */
  const sample = (json: JsonValue | undefined, document: typeof main, outer: readonly JsonValue[]): Json | undefined => {
    if (!(json instanceof Map)) return json === false ? undefined : '';
    if (outer.includes(json) || count++ > MAX_VALUES) return undefined;
    const node = json as ReadonlyMap<string, JsonValue>;
    const inner = (child: JsonValue | undefined): Json | undefined => sample(child, document, [...outer, node]);
    const list = (name: string): readonly JsonValue[] => (Array.isArray(node.get(name)) ? (node.get(name) as JsonValue[]) : []);
    const number = (name: string): number | undefined =>
      node.get(name) instanceof SchemaNumber ? (node.get(name) as SchemaNumber).value : undefined;
    const given = [node.get('const'), list('examples')[0], node.get('default') ?? undefined, list('enum')[0]].find(
      (value) => value !== undefined,
    );
    if (given !== undefined) return exact(given);
    const ref = node.get('$ref');
    const target = typeof ref === 'string' ? documents.find(ref, { json: node, document }, '#') : undefined;
    const properties = node.get('properties') instanceof Map ? (node.get('properties') as ReadonlyMap<string, JsonValue>) : undefined;
    const choices = [...list('oneOf'), ...list('anyOf')].map(inner);
    const parts = [
      target && sample(target.json, target.document, [...outer, node]),
      ...list('allOf').map(inner),
      choices.find((choice) => choice !== null && choice !== undefined) ?? (choices.includes(null) ? null : undefined),
      properties &&
        new Map(
          [...properties].flatMap(([name, child]) =>
            [inner(child)].flatMap((value) => (value === undefined ? [] : [[name, value] as const])),
          ),
        ),
    ].filter((part) => part !== undefined);
    const objects = parts.filter((part) => part instanceof Map);
    if (objects.length > 0) return new Map(objects.flatMap((part) => [...part]));
    if (parts.length > 0 || target !== undefined) return parts[0];
    const types = [node.get('type')].flat();
    switch (types.find((type) => type !== 'null') ?? types[0]) {
      case 'null':
        return null;
      case 'boolean':
        return false;
      case 'object':
        return new Map();
      case 'array': {
        const tuple = [...list('prefixItems'), ...list('items')];
        const length = Math.min(Math.max(number('minItems') ?? 1, 1), number('maxItems') ?? MAX_LENGTH, MAX_LENGTH);
        return (tuple.length > 0 ? tuple : Array.from({ length }, () => node.get('items'))).map(inner).filter((item) => item !== undefined);
      }
      case 'integer':
      case 'number': {
        const least = number('minimum') ?? (number('exclusiveMinimum') ?? -Infinity) + 1;
        const most = number('maximum') ?? (number('exclusiveMaximum') ?? Infinity) - 1;
        const value = Math.min(Math.max(0, least), most);
        return Number.isFinite(value) ? new JsonNumber(String(value)) : zero;
      }
      default:
        return formats[node.get('format') as string] ?? 'x'.repeat(Math.min(number('minLength') ?? 0, MAX_LENGTH));
    }
  };
  return sample(schema.root, main, []) ?? null;
}

function exact(value: JsonValue): Json {
  if (value instanceof SchemaNumber) return new JsonNumber(value.text);
  if (value instanceof Map) return new Map(Array.from(value as ReadonlyMap<string, JsonValue>, ([name, member]) => [name, exact(member)]));
  return Array.isArray(value) ? value.map(exact) : (value as Json);
}
