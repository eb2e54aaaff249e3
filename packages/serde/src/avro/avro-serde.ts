/** Serializers for Avro. If the schema is a literal with `as const`, the type of the values follows from it. */
import { checkOptionNames, type OptionNames } from '@millrace/config/options';
import type { Deserializer, Serializer } from '@millrace/serialization';
import type { AvroSchema, SchemaReference } from '@millrace/schema';
import { RegistryDeserializer } from '../deserializer.js';
import { isStandardSchema } from '../json/standard-schema.js';
import { ownText } from '../own-schema.js';
import {
  deserializerOptionNames,
  serializerOptionNames,
  warnOf,
  type DeserializerOptions,
  type SchemaContract,
  type SerializerOptions,
} from '../serde-options.js';
import { RegistrySerializer } from '../serializer.js';
import type { AvroSchemaLiteral, AvroType, AvroTypeLong } from '../types/avro-type.js';
import { AvroCodec, avroConversion, avroFormat } from './avro-codec.js';
import { avroTypeOptions, avroValueOptionNames, type AvroValueOptions } from './avro-options.js';
import { avscDeserializer, avscSerializer } from './avsc-serde.js';
import { isAvscType, type AvscType } from './avsc-type.js';

export interface AvroSerializerOptions extends SerializerOptions, SchemaContract, AvroValueOptions {
  /**
   * The schema, as an object, as JSON text, or as an avsc `Type`, which then encodes the values. Required, unless you choose a registered
   * schema.
   */
  schema?: AvroSchemaLiteral | string | AvscType;
}

export interface AvroDeserializerOptions extends DeserializerOptions, AvroValueOptions {
  /** The schema to which values are converted by Avro's schema resolution. Default: the writer's schema. */
  schema?: AvroSchemaLiteral | string | AvscType;
  /** The schemas of other subjects that `schema` uses. Default: none. */
  references?: readonly SchemaReference[];
}

const serializerNames: OptionNames<AvroSerializerOptions> = { ...serializerOptionNames, ...avroValueOptionNames, schema: {} };
const deserializerNames: OptionNames<AvroDeserializerOptions> = {
  ...deserializerOptionNames,
  ...avroValueOptionNames,
  schema: {},
  references: {},
};

// `O` alone is the type of the caller's literal, so an editor would show no tooltips for the options.
export function avroSerializer<const O extends AvroSerializerOptions & { schema: Exclude<AvroSchemaLiteral, string> }>(
  options: O & AvroSerializerOptions,
): Serializer<AvroType<O['schema'], AvroTypeLong<O['long']>>>;
export function avroSerializer<T = unknown>(options: AvroSerializerOptions): Serializer<T>;
export function avroSerializer(options: AvroSerializerOptions): Serializer<unknown> {
  checkOptionNames('avroSerializer()', options, serializerNames, '{ registry, schema }');
  const type = avscTypeOf(options);
  if (type !== undefined) return avscSerializer(type, options);
  return new RegistrySerializer(options, avroFormat(options), ownText('AVRO', textOf(options.schema), options));
}

export function avroDeserializer<const O extends AvroDeserializerOptions & { schema: Exclude<AvroSchemaLiteral, string> }>(
  options: O & AvroDeserializerOptions,
): Deserializer<AvroType<O['schema'], AvroTypeLong<O['long']>>>;
export function avroDeserializer<T = unknown>(options: AvroDeserializerOptions): Deserializer<T>;
export function avroDeserializer(options: AvroDeserializerOptions): Deserializer<unknown> {
  checkOptionNames('avroDeserializer()', options, deserializerNames, '{ registry }');
  const type = avscTypeOf(options);
  if (type !== undefined && options.references !== undefined)
    throw new TypeError('references: an avsc type contains the types that it uses, so leave this option out');
  if (type !== undefined) return avscDeserializer(type, options);
  const [text, references] = [textOf(options.schema), options.references];
  if (text === undefined && references !== undefined) throw new TypeError('references: they belong to the option schema, which is missing');
  const compile = (schema: AvroSchema) => avroConversion(new AvroCodec(schema, avroTypeOptions(options)));
  return new RegistryDeserializer(options, avroFormat(options), text === undefined ? undefined : { text, references, compile });
}

/** The options for values belong to our codec. With one of them, a type of avsc only supplies the schema. */
function avscTypeOf(options: AvroSerializerOptions | AvroDeserializerOptions): AvscType | undefined {
  if (!isAvscType(options.schema)) return undefined;
  const name = Object.keys(avroValueOptionNames).find((option) => Reflect.get(options, option) !== undefined);
  if (name === undefined) return options.schema;
  warnOf(options)(
    'MLR_AVSC_SCHEMA_ONLY',
    `with the option ${name}, only the schema of the avsc type is used, and not its logical types, long type or unions`,
  );
  return undefined;
}

function textOf(schema: unknown): string | undefined {
  if (isStandardSchema(schema))
    throw new TypeError(
      `schema: expected an Avro schema, got one of ${schema['~standard'].vendor}; use jsonSerializer and jsonDeserializer`,
    );
  return schema === undefined || typeof schema === 'string' ? schema : JSON.stringify(schema);
}
