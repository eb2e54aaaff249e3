/** Serializers for topics, with and without a schema registry; see README.md. */
export {
  type Association,
  type CompatibilityResponse,
  type Dek,
  type DekAlgorithm,
  type DekName,
  DekRegistry,
  type Fetch,
  type FetchInit,
  type FetchResponse,
  type Kek,
  type LookupOptions,
  type RegisteredSchema,
  type RegisterOptions,
  type RegistryAuth,
  RegistryError,
  type SchemaInContext,
  type SchemaRegistry,
  SchemaRegistryClient,
  type SchemaRegistryOptions,
  type SchemaToRegister,
  type SubjectConfig,
  type SubjectVersion,
} from './registry/index.js';
export { avroDeserializer, avroSerializer, type AvroDeserializerOptions, type AvroSerializerOptions } from './avro/avro-serde.js';
export type { AvroLong, AvroValueOptions } from './avro/avro-options.js';
export type {
  AvroBase,
  AvroDuration,
  AvroLogicalType,
  AvroLogicalTypeName,
  LogicalTypePlace,
  ValueKind,
} from './avro/logical-types/logical-types.js';
export { jsonDeserializer, jsonSerializer, type JsonDeserializerOptions, type JsonSerializerOptions } from './json/json-serde.js';
export type { JsonValueOptions } from './json/json-codec.js';
export type { JsonSchemaDraft } from './json/converted-schema.js';
export type { StandardInput, StandardOptions, StandardOutput, StandardSchema, StandardSerializer } from './json/standard-schema.js';
export type { AvscType } from './avro/avsc-type.js';
export { JsonNumber } from '@millrace/text';
export {
  protobufDeserializer,
  protobufSerializer,
  type ProtobufDeserializerOptions,
  type ProtobufSerializerOptions,
} from './protobuf/protobuf-serde.js';
export {
  bytes,
  json,
  SerdeError,
  text,
  type Deserializer,
  type HeadersToRead,
  type HeadersToWrite,
  type JsonOptions,
  type Part,
  type RecordHeaders,
  type Serde,
  type SerdeErrorReason,
  type Serializer,
} from '@millrace/serialization';
export {
  defineTopic,
  Topic,
  type AsRead,
  type DecodedRecord,
  type EncodedTopicRecord,
  type RecordOf,
  type RecordToDecode,
  type RecordToEncode,
} from './topic.js';
export type { DeserializerOptions, SchemaChoiceOptions, SchemaContract, SerdeOptions, SerializerOptions } from './serde-options.js';
export {
  associatedNameStrategy,
  qualifiedReferenceNameStrategy,
  recordNameStrategy,
  referenceNameStrategy,
  topicNameStrategy,
  topicRecordNameStrategy,
  type ReferenceNameStrategy,
  type SubjectContext,
  type SubjectNameStrategy,
} from './subject-name.js';
export type { AvroSchemaLiteral, AvroType } from './types/avro-type.js';
export type { JsonSchemaLiteral, JsonType } from './types/json-type.js';
export { RuleError, type RuleAction, type RuleContext, type RuleExecutor, type RuleMode, type RuleOptions } from './rules/rule-context.js';
export type { Field, FieldType, FieldVisitor } from './rules/field-visitor.js';
export { fieldEncryption } from './encryption/field-encryption.js';
export type { DekStoreOptions } from './encryption/dek-store.js';
export { localKms, type Kms, type LocalKmsOptions } from './encryption/kms.js';
export { silenceWarnings, type WarningCode } from '@millrace/platform/warnings';
