/** Serializers for JSON Schema. If the schema is a literal with `as const`, the type of the values follows from it. */
import { checkOptionNames, type OptionNames } from '@millrace/config/options';
import { KeyOrder, SerdeError, type Deserializer, type KeySerializer, type Serializer } from '@millrace/serialization';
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
import { jsonConversion, jsonFormat, jsonWritingFormat, type JsonValueOptions } from './json-codec.js';
import { jsonSchemaText } from './schema-text.js';
import { inputCheckOf, ownConverted } from './standard-contract.js';
import {
  AS_STORED,
  isStandardSchema,
  standardDeserializer,
  standardSerializer,
  type StandardOptions,
  type StandardOutput,
  type StandardSchema,
  type StandardSerializer,
} from './standard-schema.js';

export interface JsonSerializerOptions extends SerializerOptions, SchemaContract, JsonValueOptions, StandardOptions {
  /** A JSON Schema as an object or text, or a Standard Schema such as one of zod. Required, unless you choose a registered schema. */
  schema?: JsonSchemaLiteral | string | StandardSchema;
  /** The draft of JSON Schema in which a Standard Schema is registered. Default: 2020-12, or 7 if the library has only that. */
  draft?: JsonSchemaDraft;
  /** For keys: the order in which the members of each object are written. Other members keep their places. Default: none. */
  keyOrder?: readonly string[];
}

export interface JsonDeserializerOptions extends DeserializerOptions, JsonValueOptions {
  /**
   * Gives the values' type, and the defaults of missing required properties. Values are checked against the writer's schema, and also by a
   * Standard Schema. Default: none.
   */
  schema?: JsonSchemaLiteral | string | StandardSchema;
  /** The schemas of other subjects that `schema` uses. Default: none. */
  references?: readonly SchemaReference[];
}

const KEY_RECIPE = `To keep the keys of an existing topic, replace the options schema and writes with useSchemaId and the ID that those keys have, ${AS_STORED}`;

const valueNames: OptionNames<JsonValueOptions> = { validate: {}, patterns: {}, inexactNumbers: {} };
const serializerNames: OptionNames<JsonSerializerOptions> = {
  ...serializerOptionNames,
  ...valueNames,
  schema: {},
  draft: {},
  writes: {},
  keyOrder: {},
};
const deserializerNames: OptionNames<JsonDeserializerOptions> = { ...deserializerOptionNames, ...valueNames, schema: {}, references: {} };

// Each overload names the type of the options whole, or an editor would show no tooltips for them.
export function jsonSerializer<S extends StandardSchema>(options: JsonSerializerOptions & { schema: S }): StandardSerializer<S>;
export function jsonSerializer<const O extends JsonSerializerOptions & { schema: JsonSchemaLiteral }>(
  options: O & JsonSerializerOptions,
): Serializer<JsonType<O['schema']>>;
export function jsonSerializer<T = unknown>(options: JsonSerializerOptions): Serializer<T>;
export function jsonSerializer(options: JsonSerializerOptions): Serializer<unknown> {
  checkOptionNames('jsonSerializer()', options, serializerNames, '{ registry, schema }');
  const { schema } = options;
  for (const name of ['draft', 'writes'] as const)
    if (options[name] !== undefined && !isStandardSchema(schema))
      throw new TypeError(`${name}: it needs a Standard Schema, such as one of zod, in the option schema`);
  if (options.keyOrder !== undefined && (options.part !== 'key' || isStandardSchema(schema)))
    throw new TypeError("keyOrder: it needs part: 'key' and no Standard Schema, whose keys are sorted by the option writes");
  const serializer = isStandardSchema(schema) ? serializerOfStandard(schema, options) : serializerOfText(jsonSchemaText(schema), options);
  return Object.assign(serializer, { schema });
}

function serializerOfText(text: string | undefined, options: JsonSerializerOptions): KeySerializer<unknown> {
  return new RegistrySerializer(options, jsonWritingFormat(options), ownText('JSON', text, options), new KeyOrder(options.keyOrder));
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
  const format = isOwn ? jsonFormat(options) : jsonWritingFormat(options);
  const serializer = new RegistrySerializer(options, format, ownConverted(converted, options));
  const throughJson = (value: unknown): unknown => {
    checkWritten(value, inexactNumbers);
    return parsedJson(writtenJson(value, inexactNumbers), inexactNumbers);
  };
  const misfitOf = converted?.describesInput === true ? inputCheckOf(converted) : undefined;
  // A serializer with its own subject name strategy is accepted for keys without the option `part`.
  const ifForValues = options.part === undefined ? "If this serializer writes values, set part: 'value'. " : '';
  const keyRecipe = (options.part ?? serializer.part) === 'value' ? undefined : ifForValues + KEY_RECIPE;
  const optionText = (side: string): string => `writes: '${side}'`;
  const standard = standardSerializer(schema, serializer, part, {
    writes,
    warn: warnOf(options),
    throughJson,
    misfitOf,
    keyRecipe,
    optionText,
  });
  // A producer accepts any serializer for its keys, but the default of `writes` is only for values.
  const checkKey = (topic: string): never => {
    const detail = `a serializer of keys needs part: 'key'. ${KEY_RECIPE}`;
    throw new SerdeError('SCHEMA', detail, { topic, part: 'key' });
  };
  return keyRecipe === undefined && writes === undefined ? Object.assign(standard, { checkKey }) : standard;
}

export function jsonDeserializer<S extends StandardSchema>(
  options: JsonDeserializerOptions & { schema: S },
): Deserializer<StandardOutput<S>>;
export function jsonDeserializer<const O extends JsonDeserializerOptions & { schema: JsonSchemaLiteral }>(
  options: O & JsonDeserializerOptions,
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
