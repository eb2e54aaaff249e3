/** Serializers for Avro. If the schema is a literal with `as const`, the type of the values follows from it. */
import { checkOptionNames, type OptionNames } from '@millrace/config/internal/options';
import type { Deserializer, Serializer } from '@millrace/serialization';
import { parseSchema } from '@millrace/schema';
import { RegistryDeserializer } from '../deserializer.js';
import { fetchReferences } from '../references.js';
import type { SchemaToRegister } from '../registry/registry-api.js';
import {
  deserializerOptionNames,
  serializerOptionNames,
  type DeserializerOptions,
  type SchemaContract,
  type SerializerOptions,
} from '../serde-options.js';
import { RegistrySerializer, type OwnSchemas } from '../serializer.js';
import type { AvroSchemaLiteral, AvroType, AvroTypeLong } from '../types/avro-type.js';
import { avroFormat } from './avro-codec.js';
import { avroValueOptionNames, type AvroValueOptions } from './avro-options.js';

export interface AvroSerializerOptions extends SerializerOptions, SchemaContract, AvroValueOptions {
  /** The schema of the values, as an object or as JSON text. */
  schema?: AvroSchemaLiteral | string;
}

export interface AvroDeserializerOptions extends DeserializerOptions, AvroValueOptions {
  /** The schema of the returned values. Data that was written with another version is converted by Avro's schema resolution. */
  schema?: AvroSchemaLiteral | string;
}

const serializerNames: OptionNames<AvroSerializerOptions> = { ...serializerOptionNames, ...avroValueOptionNames, schema: {} };
const deserializerNames: OptionNames<AvroDeserializerOptions> = { ...deserializerOptionNames, ...avroValueOptionNames, schema: {} };

export function avroSerializer<const O extends AvroSerializerOptions & { schema: Exclude<AvroSchemaLiteral, string> }>(
  options: O,
): Serializer<AvroType<O['schema'], AvroTypeLong<O['long']>>>;
export function avroSerializer<T = unknown>(options: AvroSerializerOptions): Serializer<T>;
export function avroSerializer(options: AvroSerializerOptions): Serializer<unknown> {
  checkOptionNames('avroSerializer()', options, serializerNames, '{ registry, schema }');
  return new RegistrySerializer(options, avroFormat(options), ownSchema('AVRO', options));
}

export function avroDeserializer<const O extends AvroDeserializerOptions & { schema: Exclude<AvroSchemaLiteral, string> }>(
  options: O,
): Deserializer<AvroType<O['schema'], AvroTypeLong<O['long']>>>;
export function avroDeserializer<T = unknown>(options: AvroDeserializerOptions): Deserializer<T>;
export function avroDeserializer(options: AvroDeserializerOptions): Deserializer<unknown> {
  checkOptionNames('avroDeserializer()', options, deserializerNames, '{ registry }');
  const { schema } = options;
  const text = schema === undefined || typeof schema === 'string' ? schema : JSON.stringify(schema);
  return new RegistryDeserializer(options, avroFormat(options), text);
}

/** For Avro and JSON, where all values have one schema. */
export function ownSchema(
  schemaType: 'AVRO' | 'JSON',
  options: SerializerOptions & SchemaContract & { schema?: unknown },
): OwnSchemas<unknown> {
  const { registry, schema, references, metadata, ruleSet } = options;
  if (schema === undefined) return { kindOf: () => '', schemaFor: async () => undefined };
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema);
  const toRegister: SchemaToRegister = {
    schema: text,
    schemaType,
    ...(references && { references }),
    ...(metadata && { metadata }),
    ...(ruleSet && { ruleSet }),
  };
  let parsed: Promise<{ toRegister: SchemaToRegister; recordName: string | undefined }> | undefined;
  const parse = async () => {
    const resolve = await fetchReferences(registry, toRegister);
    return { toRegister, recordName: parseSchema(schemaType, { schema: text, references, resolve, isNew: true }).name };
  };
  return {
    kindOf: () => '',
    schemaFor: () => {
      parsed ??= parse();
      parsed.catch(() => (parsed = undefined));
      return parsed;
    },
  };
}
