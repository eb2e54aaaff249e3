/** Reads records that have a schema, for people and for searches. */
import { type DescField, type DescMessage, type Message, type Registry, ScalarType, toJson } from '@bufbuild/protobuf';
import { isWrapperDesc } from '@bufbuild/protobuf/wkt';
import type { ConsumerRecord } from '@millrace/client';
import { registryOf } from '@millrace/schema';
import { avroDeserializer, type AvroLogicalType, type Part, protobufDeserializer, type SchemaRegistryClient } from '@millrace/serde';
import { avroLogicalTypes, JsonTextDecoder, parseRegistered } from '@millrace/serde/internal';
import { TypedLeaf } from './trees.js';

/** JSON Schema has its text, and the others a tree; see trees.ts. */
export type SchemaContent =
  | { readonly format: 'json'; readonly text: string }
  | { readonly format: 'avro' | 'protobuf'; readonly tree: unknown };

export type SchemaRead = (topic: string, bytes: Uint8Array, headers: ConsumerRecord['headers']) => Promise<SchemaContent>;

const logicalTypes = {
  decimal: withLeaves(avroLogicalTypes.decimal, (text) => TypedLeaf.decimal(text as string)),
  'big-decimal': withLeaves(avroLogicalTypes['big-decimal'], (text) => TypedLeaf.decimal(text as string)),
  'timestamp-micros': withLeaves(avroLogicalTypes['timestamp-micros'], (time) => instant(time as bigint, 1_000n)),
  'timestamp-nanos': withLeaves(avroLogicalTypes['timestamp-nanos'], (time) => instant(time as bigint, 1_000_000n)),
};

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
    const values = avroDeserializer<unknown>({ registry, part, long: 'auto', logicalTypes });
    return async (...record) => ({ format: 'avro', tree: await values.deserialize(...record) });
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

function instant(time: bigint, unitsPerMs: bigint): TypedLeaf {
  return new TypedLeaf(time, new Date(Number(time / unitsPerMs)));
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
  return type === ScalarType.DOUBLE || type === ScalarType.FLOAT ? Number(json) : json;
}
