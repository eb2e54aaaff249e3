/** Reads records that have a schema, for people and for searches. */
import { type DescField, type DescMessage, type Message, type Registry, ScalarType, toJson } from '@bufbuild/protobuf';
import { isWrapperDesc } from '@bufbuild/protobuf/wkt';
import type { ConsumerRecord } from '@millrace/client';
import { type AvroTypeNode, registryOf } from '@millrace/schema';
import { avroDeserializer, type AvroLogicalType, type Part, protobufDeserializer, type SchemaRegistryClient } from '@millrace/serde';
import { avroLogicalTypes, avroTypeOptions, JsonTextDecoder, localText, parseRegistered, UnionBranches } from '@millrace/serde/internal';
import { TypedLeaf } from './trees.js';

/** JSON Schema has its text, and the others a tree; see trees.ts. */
export type SchemaContent =
  | { readonly format: 'json'; readonly text: string }
  | { readonly format: 'avro' | 'protobuf'; readonly tree: unknown };

export type SchemaRead = (topic: string, bytes: Uint8Array, headers: ConsumerRecord['headers']) => Promise<SchemaContent>;

const logicalTypes = {
  decimal: withLeaves(avroLogicalTypes.decimal, (text) => TypedLeaf.decimal(text as string)),
  'big-decimal': withLeaves(avroLogicalTypes['big-decimal'], (text) => TypedLeaf.decimal(text as string)),
  'timestamp-micros': withLeaves(avroLogicalTypes['timestamp-micros'], (time) => instant(time as bigint, 6)),
  'timestamp-nanos': withLeaves(avroLogicalTypes['timestamp-nanos'], (time) => instant(time as bigint, 9)),
};
const avroOptions = { long: 'auto', logicalTypes } as const;
const unions = new WeakMap<AvroTypeNode, UnionBranches>();

const longs: ReadonlySet<ScalarType | undefined> = new Set([
  ScalarType.INT64,
  ScalarType.UINT64,
  ScalarType.SINT64,
  ScalarType.FIXED64,
  ScalarType.SFIXED64,
]);

export async function schemaReader(
  registry: SchemaRegistryClient,
  topic: string,
  part: Part,
  schemaId: number | string,
): Promise<SchemaRead> {
  const schema =
    typeof schemaId === 'number'
      ? await registry.schemaById(schemaId, `${topic}-${part}`)
      : await registry.schemaByGuid(schemaId, `${topic}-${part}`);
  const parsed = await parseRegistered(registry, schema);
  if (parsed.schemaType === 'JSON') {
    const texts = new JsonTextDecoder({ registry, part });
    return async (...record) => ({ format: 'json', text: (await texts.decode(...record))?.text ?? 'null' });
  }
  if (parsed.schemaType === 'AVRO') {
    const values = avroDeserializer<unknown>({ registry, part, ...avroOptions });
    return async (...record) => ({ format: 'avro', tree: withFloats(parsed.type, await values.deserialize(...record)) });
  }
  const [messages, types] = [protobufDeserializer<object>({ registry, part }), registryOf(parsed)];
  return async (...record) => {
    const message = (await messages.deserialize(...record)) as Message;
    const desc = types.getMessage(message.$typeName)!;
    return { format: 'protobuf', tree: messageTree(types, desc, toJson(desc, message, { registry: types, alwaysEmitImplicit: true })) };
  };
}

function withLeaves(type: AvroLogicalType, leafOf: (value: unknown) => TypedLeaf): AvroLogicalType {
  return { ...type, fromAvro: (base, place) => leafOf(type.fromAvro(base, place)) };
}

function instant(time: bigint, digits: 6 | 9): TypedLeaf {
  return new TypedLeaf(`${localText(time, digits)}Z`, new Date(Number(time / 10n ** BigInt(digits - 3))), time);
}

/** The deserializer returns a float as a double, so only the schema says which numbers are floats. Changes `value` in place. */
function withFloats(type: AvroTypeNode, value: unknown): unknown {
  if (type.kind === 'float' && typeof value === 'number') return TypedLeaf.float(value);
  if (type.kind === 'union') {
    if (!unions.has(type)) unions.set(type, new UnionBranches(type.branches, avroTypeOptions(avroOptions)));
    const { branch, name, inner } = unions.get(type)!.branchOf(value);
    if (branch === undefined) return value;
    return name === undefined ? withFloats(branch, inner) : { [name]: withFloats(branch, inner) };
  }
  if (typeof value !== 'object' || value === null) return value;
  const members = value as Record<string, unknown>;
  if (type.kind === 'record')
    for (const field of type.fields)
      if (Object.hasOwn(members, field.name)) members[field.name] = withFloats(field.type, members[field.name]);
  if (type.kind === 'array' || type.kind === 'map')
    for (const name of Object.keys(members)) members[name] = withFloats(type.kind === 'map' ? type.values : type.items, members[name]);
  return value;
}

/** Protobuf's JSON has 64-bit integers, times and NaN in quotes. */
function messageTree(types: Registry, desc: DescMessage, json: unknown): unknown {
  if (desc.typeName === 'google.protobuf.Timestamp') return new TypedLeaf(json, new Date(json as string));
  if (isWrapperDesc(desc)) return scalarTree(desc.fields[0].scalar, json);
  const members = json as Record<string, unknown>;
  const url = desc.typeName === 'google.protobuf.Any' ? members['@type'] : undefined;
  const own = typeof url === 'string' ? types.getMessage(url.slice(url.lastIndexOf('/') + 1)) : desc;
  if (own === undefined || own.typeName.startsWith('google.protobuf.')) return json;
  for (const field of own.fields)
    if (Object.hasOwn(members, field.jsonName)) members[field.jsonName] = fieldTree(types, field, members[field.jsonName]);
  return members;
}

function fieldTree(types: Registry, field: DescField, json: unknown): unknown {
  const single = (item: unknown): unknown =>
    field.message === undefined ? scalarTree(field.scalar, item) : messageTree(types, field.message, item);
  if (field.fieldKind === 'list') return (json as unknown[]).map(single);
  return field.fieldKind === 'map' ? new Map(Object.entries(json as object).map(([name, item]) => [name, single(item)])) : single(json);
}

function scalarTree(type: ScalarType | undefined, json: unknown): unknown {
  if (longs.has(type)) return BigInt(json as string);
  if (type === ScalarType.FLOAT) return TypedLeaf.float(Number(json));
  return type === ScalarType.DOUBLE ? Number(json) : json;
}
