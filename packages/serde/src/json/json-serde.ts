/** Serializers for JSON Schema. If the schema is a literal with `as const`, the type of the values follows from it. */
import { checkOptionNames, type OptionNames } from '@millrace/config/options';
import type { Deserializer, Serializer } from '@millrace/serialization';
import type { JsonSchema, SchemaReference } from '@millrace/schema';
import { RegistryDeserializer } from '../deserializer.js';
import { ownText } from '../own-schema.js';
import { writesOwnSchema } from '../schema-choice.js';
import {
  deserializerOptionNames,
  serializerOptionNames,
  warnOf,
  type DeserializerOptions,
  type SchemaContract,
  type SerializerOptions,
} from '../serde-options.js';
import { RegistrySerializer } from '../serializer.js';
import type { JsonSchemaLiteral, JsonType } from '../types/json-type.js';
import { checkDraft, convertedSchema, type ConvertedSchema, type JsonSchemaDraft } from './converted-schema.js';
import { checkWritten, parsedJson, writtenJson } from './exact-numbers.js';
import { jsonConversion, jsonFormat, type JsonValueOptions } from './json-codec.js';
import { jsonSchemaText } from './schema-text.js';
import { inputCheckOf, ownConverted } from './standard-contract.js';
import {
  isStandardSchema,
  standardDeserializer,
  standardSerializer,
  type StandardOptions,
  type StandardOutput,
  type StandardSchema,
  type StandardSerializer,
} from './standard-schema.js';

export interface JsonSerializerOptions extends SerializerOptions, SchemaContract, JsonValueOptions, StandardOptions {
  /** The schema of the values: a JSON Schema as an object or as text, or a Standard Schema such as one of zod. */
  schema?: JsonSchemaLiteral | string | StandardSchema;
  /** The draft of JSON Schema that a Standard Schema is registered in. Default: 2020-12, or 7 if the library has only that. */
  draft?: JsonSchemaDraft;
}

export interface JsonDeserializerOptions extends DeserializerOptions, JsonValueOptions {
  /**
   * Gives the type of the values, and the defaults of required properties that a record lacks. Values are checked against the schema
   * that they were written with. A Standard Schema, such as one of zod, also validates them itself.
   */
  schema?: JsonSchemaLiteral | string | StandardSchema;
  /** The references of `schema`. */
  references?: readonly SchemaReference[];
}

const valueNames: OptionNames<JsonValueOptions> = { validate: {}, patterns: {}, inexactNumbers: {} };
const serializerNames: OptionNames<JsonSerializerOptions> = {
  ...serializerOptionNames,
  ...valueNames,
  schema: {},
  draft: {},
  writes: {},
};
const deserializerNames: OptionNames<JsonDeserializerOptions> = { ...deserializerOptionNames, ...valueNames, schema: {}, references: {} };

export function jsonSerializer<S extends StandardSchema>(
  options: Omit<JsonSerializerOptions, 'schema'> & { schema: S },
): StandardSerializer<S>;
export function jsonSerializer<const O extends JsonSerializerOptions & { schema: JsonSchemaLiteral }>(
  options: O,
): Serializer<JsonType<O['schema']>>;
export function jsonSerializer<T = unknown>(options: JsonSerializerOptions): Serializer<T>;
export function jsonSerializer(options: JsonSerializerOptions): Serializer<unknown> {
  checkOptionNames('jsonSerializer()', options, serializerNames, '{ registry, schema }');
  const { schema } = options;
  for (const name of ['draft', 'writes'] as const)
    if (options[name] !== undefined && !isStandardSchema(schema))
      throw new TypeError(`${name}: it needs a Standard Schema, such as one of zod, in the option schema`);
  const serializer = isStandardSchema(schema)
    ? serializerOfStandard(schema, options)
    : new RegistrySerializer(options, jsonFormat(options, warnOf(options)), ownText('JSON', jsonSchemaText(schema), options));
  return Object.assign(serializer, { schema });
}

function serializerOfStandard(schema: StandardSchema, options: JsonSerializerOptions): Serializer<unknown> {
  const { part = 'value', inexactNumbers = 'refuse', draft, writes } = options;
  checkDraft(draft);
  const isOwn = writesOwnSchema(options);
  let converted: ConvertedSchema | undefined;
  try {
    converted = convertedSchema(schema, draft, writes);
  } catch (error) {
    // With a schema from the registry, the library only has to validate.
    if (isOwn) throw error;
  }
  // The library checks all patterns of its own schema, so none is skipped.
  const format = jsonFormat(options, isOwn ? undefined : warnOf(options));
  const serializer = new RegistrySerializer(options, format, ownConverted(converted, options));
  const throughJson = (value: unknown): unknown => {
    checkWritten(value, inexactNumbers);
    return parsedJson(writtenJson(value, inexactNumbers), inexactNumbers);
  };
  const misfitOf = converted?.describesInput === true ? inputCheckOf(converted) : undefined;
  // A serializer with its own subject name strategy is accepted for keys without the option `part`.
  const mayWriteKeys = (options.part ?? serializer.part) !== 'value';
  return standardSerializer(schema, serializer, part, { writes, warn: warnOf(options), throughJson, misfitOf, mayWriteKeys });
}

export function jsonDeserializer<S extends StandardSchema>(
  options: Omit<JsonDeserializerOptions, 'schema'> & { schema: S },
): Deserializer<StandardOutput<S>>;
export function jsonDeserializer<const O extends JsonDeserializerOptions & { schema: JsonSchemaLiteral }>(
  options: O,
): Deserializer<JsonType<O['schema']>>;
export function jsonDeserializer<T = unknown>(options: JsonDeserializerOptions): Deserializer<T>;
export function jsonDeserializer(options: JsonDeserializerOptions): Deserializer<unknown> {
  checkOptionNames('jsonDeserializer()', options, deserializerNames, '{ registry }');
  const { schema, references, part = 'value' } = options;
  const text = isStandardSchema(schema) ? undefined : jsonSchemaText(schema);
  if (text === undefined && references !== undefined) throw new TypeError('references: they need a JSON Schema in the option schema');
  // The library always runs, because only its output has the promised type, with defaults and transformations.
  if (isStandardSchema(schema))
    return standardDeserializer(schema, new RegistryDeserializer(options, jsonFormat(options, undefined)), part);
  const compile = (own: JsonSchema) => jsonConversion(own, options);
  return new RegistryDeserializer(
    options,
    jsonFormat(options, warnOf(options)),
    text === undefined ? undefined : { text, references, compile },
  );
}
