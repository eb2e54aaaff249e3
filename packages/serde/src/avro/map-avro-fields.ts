/** Applies field rules to a copy of an Avro value. It fails for a wrong container, because the fields in it would be missed. */
import type { AvroRecord, AvroTypeNode } from '@millrace/schema';
import { hasMembers } from '@millrace/serialization';
import { declaredRecord, type FieldType, type FieldVisitor, type PlacedField, type SchemaRecord } from '../rules/field-visitor.js';
import { mismatch, refusePromise } from '../serde-error.js';
import type { AvroTypeOptions } from './avro-options.js';
import type { AvroBase } from './logical-types/logical-types.js';
import { baseOf, logicalValueOf, losslessValue, StoredValue } from './logical-values.js';
import { memberOf } from './record-functions.js';
import { UnionBranches } from './union-branches.js';
import type { AvroDefaults } from './with-defaults.js';

export interface AvroWalk {
  readonly visit: FieldVisitor;
  readonly options: AvroTypeOptions;
  readonly defaults: AvroDefaults;
}

/** @param enclosing the field that contains the value, also through arrays and maps */
export async function mapAvroFields(type: AvroTypeNode, value: unknown, walk: AvroWalk, enclosing?: PlacedField): Promise<unknown> {
  if (value === null || value === undefined) return value;
  refusePromise(value);
  if (type.kind === 'union') return mapUnion(type.branches, value, walk, enclosing);
  if ((type.kind === 'record' || type.kind === 'map') && !hasMembers(value)) throw mismatch(type.kind, value);
  if (type.kind === 'record') return mapRecord(type, value as Record<string, unknown>, walk, enclosing);
  const field = enclosing && { ...enclosing, nearbyTags: [...(enclosing.nearbyTags ?? []), ...tagsOf(type.props)] };
  if (type.kind === 'array') {
    if (!Array.isArray(value)) throw mismatch('array', value);
    const items: unknown[] = [];
    for (const item of value) items.push(await mapAvroFields(type.items, item, walk, field));
    return items;
  }
  if (type.kind === 'map') {
    const values: [string, unknown][] = [];
    for (const [key, item] of Object.entries(value)) values.push([key, await mapAvroFields(type.values, item, walk, field)]);
    return Object.fromEntries(values);
  }
  return field === undefined ? value : mapPrimitive(type, value, walk, field);
}

async function mapPrimitive(type: AvroTypeNode, value: unknown, { visit, options }: AvroWalk, enclosing: PlacedField): Promise<unknown> {
  const logical = logicalValueOf(type, options);
  const stored = logical && {
    logicalType: logical.name,
    base: () => baseOf(logical, value),
    valueFor: (base: unknown) => losslessValue(logical, base as AvroBase),
  };
  const field: PlacedField = { ...enclosing, type: fieldTypeOf(type), ...(stored && { stored }) };
  const seen = value instanceof StoredValue ? value.base : value;
  const result = await visit(field, seen);
  return result === seen ? value : result;
}

async function mapRecord(
  record: AvroRecord,
  value: Record<string, unknown>,
  walk: AvroWalk,
  enclosing: PlacedField | undefined,
): Promise<unknown> {
  const members: [string, unknown][] = [];
  for (const declared of record.fields) {
    const { name, type, props } = declared;
    const member = memberOf(value, name);
    if (member === undefined) continue;
    const own = { containing: value, fullName: `${record.name.full}.${name}`, name, type: fieldTypeOf(type), tags: tagsOf(props) };
    const isDefault = () => enclosing?.isDefault?.() === true || isSame(member, walk.defaults.of(declared));
    members.push([name, await mapAvroFields(type, member, walk, { ...own, enclosing, isDefault })]);
  }
  return { ...value, ...Object.fromEntries(members) };
}

function isSame(one: unknown, other: unknown): boolean {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return Object.is(one, other);
  const [members, others] = [Object.entries(one), other as Readonly<Record<string, unknown>>];
  return members.length === Object.keys(other).length && members.every(([name, member]) => isSame(member, others[name]));
}

async function mapUnion(
  branches: readonly AvroTypeNode[],
  value: unknown,
  walk: AvroWalk,
  enclosing: PlacedField | undefined,
): Promise<unknown> {
  const union = new UnionBranches(branches, walk.options);
  const { branch, name, inner } = union.branchOf(value);
  if (branch === undefined) throw mismatch(union.expected, value);
  const mapped = await mapAvroFields(branch, inner, walk, enclosing);
  return name === undefined ? mapped : { [name]: mapped };
}

export function avroRecordsOf(type: AvroTypeNode): SchemaRecord[] {
  if (type.kind === 'union') return type.branches.flatMap(avroRecordsOf);
  if (type.kind === 'array' || type.kind === 'map') return avroRecordsOf(type.kind === 'array' ? type.items : type.values);
  if (type.kind !== 'record') return [];
  const fields = type.fields.map(({ name, aliases, props, type: inner }) => ({
    name,
    fullName: `${type.name.full}.${name}`,
    aliases,
    tags: tagsOf(props),
    records: () => avroRecordsOf(inner),
  }));
  return [declaredRecord(type.name.full, type, () => fields)];
}

/** The type of a nullable field is the type of its other branch. */
function fieldTypeOf(type: AvroTypeNode): FieldType {
  if (type.kind === 'union') {
    const others = type.branches.filter((branch) => branch.kind !== 'null');
    const [only] = others;
    return others.length === 1 && only !== undefined ? fieldTypeOf(only) : 'COMBINED';
  }
  return type.kind.toUpperCase() as FieldType;
}

export function tagsOf(props: AvroRecord['props']): readonly string[] {
  const tags = props.get('confluent:tags');
  return Array.isArray(tags) ? tags.filter((tag): tag is string => typeof tag === 'string') : [];
}
