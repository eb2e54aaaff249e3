/** Serializers for JSON Schema. If the schema is a literal with `as const`, the type of the values follows from it. */
import { checkOptionNames, type OptionNames } from '@millrace/config/internal/options';
import type { Deserializer, Serializer } from '@millrace/serialization';
import { ownSchema } from '../avro/avro-serde.js';
import { RegistryDeserializer } from '../deserializer.js';
import {
  deserializerOptionNames,
  serializerOptionNames,
  type DeserializerOptions,
  type SchemaContract,
  type SerializerOptions,
} from '../serde-options.js';
import { RegistrySerializer } from '../serializer.js';
import type { JsonSchemaLiteral, JsonType } from '../types/json-type.js';
import { jsonFormat, type JsonValueOptions } from './json-codec.js';

export interface JsonSerializerOptions extends SerializerOptions, SchemaContract, JsonValueOptions {
  /** The schema of the values, as an object or as JSON text. */
  schema?: JsonSchemaLiteral | string;
}

export interface JsonDeserializerOptions extends DeserializerOptions, JsonValueOptions {
  /** Determines only the type of the values. They are checked against the schema that they were written with. */
  schema?: JsonSchemaLiteral | string;
}

const valueNames: OptionNames<JsonValueOptions> = { validate: {}, patterns: {}, inexactNumbers: {} };
const serializerNames: OptionNames<JsonSerializerOptions> = { ...serializerOptionNames, ...valueNames, schema: {} };
const deserializerNames: OptionNames<JsonDeserializerOptions> = { ...deserializerOptionNames, ...valueNames, schema: {} };

export function jsonSerializer<const O extends JsonSerializerOptions & { schema: JsonSchemaLiteral }>(
  options: O,
): Serializer<JsonType<O['schema']>>;
export function jsonSerializer<T = unknown>(options: JsonSerializerOptions): Serializer<T>;
export function jsonSerializer(options: JsonSerializerOptions): Serializer<unknown> {
  checkOptionNames('jsonSerializer()', options, serializerNames, '{ registry, schema }');
  return new RegistrySerializer(options, jsonFormat(options), ownSchema('JSON', options));
}

export function jsonDeserializer<const O extends JsonDeserializerOptions & { schema: JsonSchemaLiteral }>(
  options: O,
): Deserializer<JsonType<O['schema']>>;
export function jsonDeserializer<T = unknown>(options: JsonDeserializerOptions): Deserializer<T>;
export function jsonDeserializer(options: JsonDeserializerOptions): Deserializer<unknown> {
  checkOptionNames('jsonDeserializer()', options, deserializerNames, '{ registry }');
  return new RegistryDeserializer(options, jsonFormat(options));
}
