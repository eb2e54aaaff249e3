/** Parses, prints, compares and checks schemas; see README.md. */
export { type AnySchema, checkFields, parseSchema, type SchemaInput } from './parse-schema.js';
export type { ParsedSchema, SchemaType } from './parsed-schema.js';
export { SchemaError, type SchemaErrorCode } from './schema-error.js';
export type { Metadata, Rule, RuleSet } from './data-contract.js';
export type { ReferencedSchema, ResolveReference, SchemaReference } from './schema-reference.js';
export { hashedBytes, md5, type Md5, type SchemaContent, schemaGuid } from './schema-guid.js';

export {
  checkCompatibility,
  type CompatibilityOptions,
  type CompatibilityResult,
  type PreviousSchema,
  type SidedIncompatibility,
} from './compatibility/check-compatibility.js';
export type { CompatibilityLevel, CompatibilityPolicy } from './compatibility/compatibility-level.js';
export type { Incompatibility } from './compatibility/difference.js';
export { compatibilityMessages } from './compatibility/messages.js';
export { type SchemaDifference, schemaDifferences } from './compatibility/incompatibilities.js';

export type { AvroSchema } from './avro/avro-schema.js';
export type { AvroEnum, AvroField, AvroFixed, AvroName, AvroNamedType, AvroRecord, AvroType as AvroTypeNode } from './avro/avro-type.js';

export type { JsonSchema } from './json-schema/json-schema.js';
export type { Dialect } from './json-schema/dialect.js';
export { JsonNumber, type JsonObject, type JsonValue } from './json/json-value.js';

export type { ProtobufSchema } from './protobuf/protobuf-schema.js';
export type { ProtoFile } from './protobuf/proto-file.js';
export { messageAt, messageIndexes, messageNames } from './protobuf/message-indexes.js';
export { descriptorSetOf, registryOf } from './protobuf/descriptor-set.js';

export { dataCheck, type DataCheckOptions } from './data/data-check.js';
export type { DataCheck, DataProblem } from './data/data-problem.js';
export { avroDataCheck } from './avro/avro-data.js';
export { jsonDataCheck, jsonValueCheck, type JsonCheck, type JsonCheckOptions } from './json-schema/validate/json-data.js';
export { protobufDataCheck } from './protobuf/protobuf-data.js';

export { type NamedSchema, typesOf, type TypesOptions } from './types/types-of.js';
export type { LongType } from './types/avro-types.js';
