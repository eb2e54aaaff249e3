/** Serializers for random schemas, on a registry in this process. */
import type { RuleSet, SchemaType } from '@millrace/schema';
import * as serde from '@millrace/serde';
import type { RandomSchema } from './draws.js';

const factories = {
  AVRO: [serde.avroSerializer, serde.avroDeserializer],
  JSON: [serde.jsonSerializer, serde.jsonDeserializer],
  PROTOBUF: [serde.protobufSerializer, serde.protobufDeserializer],
} as const;

let topics = 0;

export interface SerdeUnderTest {
  write(value: unknown): Promise<Buffer>;
  read(bytes: Uint8Array): Promise<unknown>;
  /** Registers a later version, and returns a function that reads all data as values of it. */
  latest(schema: string): Promise<(bytes: Uint8Array) => Promise<unknown>>;
}

export async function serdeUnderTest(
  url: string,
  schemaType: SchemaType,
  { schema, imported, options }: Pick<RandomSchema, 'schema' | 'imported' | 'options'>,
  ruleSet?: RuleSet,
): Promise<SerdeUnderTest> {
  const topic = `topic-${topics++}`;
  const registry = new serde.SchemaRegistryClient({ urls: url });
  const references = imported === undefined ? [] : [{ name: imported.name, subject: `${topic}-import`, version: 1 }];
  if (imported !== undefined) await registry.register(`${topic}-import`, { schemaType, schema: imported.schema });
  const rules = { executors: serde.fieldEncryption({ registry: registry.deks, kms: [serde.localKms({ secret: 'only-for-tests' })] }) };
  const [makeSerializer, makeDeserializer] = factories[schemaType] as unknown as [
    (options: object) => serde.Serializer<unknown>,
    (options: object) => serde.Deserializer<unknown>,
  ];
  const serializer = makeSerializer({ registry, rules, schema, references, ...options, ...(ruleSet && { ruleSet }) });
  const reader = (more: object) => {
    const deserializer = makeDeserializer({ registry, rules, ...options, ...more });
    return async (bytes: Uint8Array) => deserializer.deserialize(topic, bytes);
  };
  return {
    write: async (value) => Buffer.from(await serializer.serialize(topic, value)),
    read: reader({}),
    latest: async (later) => {
      const headers = { 'content-type': 'application/json' };
      await (await fetch(`${url}/config/${topic}-value`, { method: 'PUT', headers, body: '{"compatibility":"NONE"}' })).text();
      await registry.register(`${topic}-value`, { schemaType, schema: later, references });
      return reader({ useLatestVersion: true, registry: new serde.SchemaRegistryClient({ urls: url }) });
    },
  };
}

/** A copy in which `change` has replaced each string and all bytes. It lacks the members that are undefined or in `without`. */
export function mapped(value: unknown, change: (leaf: string | Uint8Array) => unknown, without: readonly string[] = []): unknown {
  if (typeof value === 'string' || value instanceof Uint8Array) return change(value);
  if (Array.isArray(value)) return value.map((item) => mapped(item, change, without));
  if (typeof value !== 'object' || value === null || value instanceof Date || value instanceof serde.JsonNumber) return value;
  const members = Object.entries(value).filter(([name, member]) => member !== undefined && !without.includes(name));
  return Object.fromEntries(members.map(([name, member]) => [name, mapped(member, change, without)]));
}
