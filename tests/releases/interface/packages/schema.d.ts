import { FileDescriptorSet } from '@bufbuild/protobuf/wkt';
import { FileRegistry } from '@bufbuild/protobuf';
type AnySchema = AvroSchema | JsonSchema | ProtobufSchema;
interface ArrayNode extends NodeBase {
  readonly kind: 'array';
  allItems?: SchemaNode;
  tuple: SchemaNode[];
  permitsAdditional: boolean;
  additional?: SchemaNode;
  unevaluated?: SchemaNode;
  minItems?: number;
  maxItems?: number;
  minContains?: number;
  maxContains?: number;
  uniqueItems: boolean;
}
interface AvroArray {
  readonly kind: 'array';
  items: AvroType;
  readonly props: AvroProps;
}
interface AvroEnum {
  readonly kind: 'enum';
  readonly name: AvroName;
  readonly doc: string | undefined;
  readonly aliases: readonly AvroName[];
  readonly symbols: readonly string[];
  readonly defaultSymbol: string | undefined;
  readonly props: AvroProps;
}
interface AvroField {
  readonly name: string;
  type: AvroType;
  readonly doc: string | undefined;
  readonly defaultValue: JsonValue | undefined;
  readonly order: 'ascending' | 'descending' | 'ignore';
  readonly aliases: readonly string[];
  readonly props: AvroProps;
}
interface AvroFixed {
  readonly kind: 'fixed';
  readonly name: AvroName;
  readonly doc: string | undefined;
  readonly aliases: readonly AvroName[];
  readonly size: number;
  readonly props: AvroProps;
}
interface AvroMap {
  readonly kind: 'map';
  values: AvroType;
  readonly props: AvroProps;
}
interface AvroName {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly full: string;
}
type AvroNamedType = AvroRecord | AvroEnum | AvroFixed;
interface AvroPrimitive {
  readonly kind: AvroPrimitiveKind;
  readonly props: AvroProps;
}
type AvroPrimitiveKind = 'null' | 'boolean' | 'int' | 'long' | 'float' | 'double' | 'bytes' | 'string';
type AvroProps = JsonObject;
interface AvroRecord {
  readonly kind: 'record';
  readonly isError: boolean;
  readonly name: AvroName;
  readonly doc: string | undefined;
  readonly aliases: readonly AvroName[];
  readonly fields: AvroField[];
  readonly props: AvroProps;
}
interface AvroSchema extends ParsedSchema {
  readonly schemaType: 'AVRO';
  readonly type: AvroType;
}
type AvroType = AvroPrimitive | AvroArray | AvroMap | AvroUnion | AvroNamedType;
interface AvroUnion {
  readonly kind: 'union';
  readonly branches: AvroType[];
}
declare const BUILT_IN_IMPORTS: typeof builtInImports;
declare const COMPATIBILITY_LEVELS: typeof compatibilityLevels;
interface CombinedNode extends NodeBase {
  readonly kind: 'combined';
  readonly criterion: Criterion;
  readonly subschemas: readonly SchemaNode[];
  readonly isGenerated: boolean;
}
type CompatibilityLevel = 'NONE' | 'BACKWARD' | 'BACKWARD_TRANSITIVE' | 'FORWARD' | 'FORWARD_TRANSITIVE' | 'FULL' | 'FULL_TRANSITIVE';
interface CompatibilityOptions {
  readonly policy?: CompatibilityPolicy | undefined;
  readonly validateFields?: boolean | undefined;
  readonly compatibilityGroup?: string | undefined;
}
type CompatibilityPolicy = 'STRICT' | 'LENIENT';
interface CompatibilityResult {
  readonly isCompatible: boolean;
  readonly reservedFieldProblems: readonly string[];
  readonly differences: readonly SidedIncompatibility[];
  readonly against?: PreviousSchema;
}
type Criterion = 'allOf' | 'anyOf' | 'oneOf';
type DataCheck = (bytes: Uint8Array) => DataProblem | undefined;
interface DataCheckOptions {
  readonly messageIndexes?: readonly number[] | undefined;
  readonly onSkippedPattern?: ((pattern: string) => void) | undefined;
}
interface DataProblem {
  readonly detail: string;
  readonly place: string;
}
type Dialect = 'draft-04' | 'draft-06' | 'draft-07' | '2019-09' | '2020-12';
interface EntityTags {
  readonly schemaEntity: SchemaEntity;
  readonly tags: readonly string[];
}
type EntityType = 'sr_record' | 'sr_field';
interface ExtensionEntry {
  readonly fullName: string;
  readonly field: ProtoField;
  readonly scope: string;
}
interface Incompatibility {
  readonly type: string;
  readonly path: string;
  readonly message: string;
}
type JsonCheck = (value: unknown) => DataProblem | undefined;
interface JsonCheckOptions {
  readonly patterns?: 'linear' | 'native' | undefined;
  readonly onSkippedPattern?: ((pattern: string) => void) | undefined;
}
declare class JsonNumber {
  readonly text: string;
  constructor(text: string);
  get isInteger(): boolean;
  get value(): number;
}
type JsonObject = ReadonlyMap<string, JsonValue>;
interface JsonSchema extends ParsedSchema {
  readonly schemaType: 'JSON';
  readonly root: JsonValue;
  readonly node: SchemaNode;
}
type JsonValue = null | boolean | string | JsonNumber | readonly JsonValue[] | JsonObject;
type LongType = 'number' | 'bigint' | 'auto';
declare const MAX_COMPARED_PATTERN_SIZE = 40000;
declare const MAX_COMPARISON_DEPTH = 300;
declare const MAX_COMPARISON_STEPS = 200000;
declare const MAX_DATA_DEPTH = 500;
declare const MAX_MESSAGE_NESTING = 200;
declare const MAX_NAME_LENGTH = 16384;
declare const MAX_NESTING_DEPTH = 500;
declare const MAX_PATTERN_MATCHING = 25000000;
declare const MAX_REFERENCED_SCHEMAS = 1000;
declare const MAX_SCHEMA_LENGTH = 8388608;
declare const MAX_URI_LENGTH = 8192;
type Md5 = (bytes: Uint8Array) => Uint8Array;
interface Metadata {
  readonly tags?: Readonly<Record<string, readonly string[]>>;
  readonly properties?: Readonly<Record<string, string>>;
  readonly sensitive?: readonly string[];
}
interface NamedSchema {
  readonly schema: AnySchema;
  readonly name: string;
}
interface NodeBase {
  id?: string;
  title?: string;
  description?: string;
  defaultValue?: JsonValue;
  connectType?: string;
  readonly source: JsonValue;
}
interface NotNode extends NodeBase {
  readonly kind: 'not';
  readonly not: SchemaNode;
}
interface NumberNode extends NodeBase {
  readonly kind: 'number';
  isInteger: boolean;
  minimum?: number;
  maximum?: number;
  exclusiveMinimum?: number;
  exclusiveMaximum?: number;
  multipleOf?: string;
}
interface ObjectNode extends NodeBase {
  readonly kind: 'object';
  readonly properties: Map<string, SchemaNode>;
  readonly patternProperties: Map<string, SchemaNode>;
  readonly required: Set<string>;
  permitsAdditional: boolean;
  additional?: SchemaNode;
  unevaluated?: SchemaNode;
  minProperties?: number;
  maxProperties?: number;
  readonly propertyDependencies: Map<string, Set<string>>;
  readonly schemaDependencies: Map<string, SchemaNode>;
}
interface ParsedSchema {
  readonly schemaType: SchemaType;
  readonly name: string | undefined;
  readonly canonicalString: string;
  readonly references: readonly SchemaReference[];
  readonly referenced: ReadonlyMap<string, string>;
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
  normalize(): ParsedSchema;
  formattedString(format: string): string;
}
interface PlainNode extends NodeBase {
  readonly kind: 'empty' | 'false' | 'boolean' | 'null' | 'conditional';
}
interface PreviousSchema {
  readonly schema: ParsedSchema;
  readonly version: number;
}
interface ProtoConstant {
  readonly name: string;
  readonly tag: number;
  readonly place: string;
  readonly options: readonly ProtoOption[];
}
interface ProtoEnum {
  readonly kind: 'enum';
  readonly name: string;
  readonly place: string;
  readonly options: readonly ProtoOption[];
  readonly reserved: readonly ProtoReserved[];
  readonly constants: readonly ProtoConstant[];
}
interface ProtoExtend {
  readonly name: string;
  readonly place: string;
  readonly fields: readonly ProtoField[];
}
interface ProtoExtensions {
  readonly values: readonly (number | TagRange)[];
  readonly options: readonly ProtoOption[];
}
interface ProtoField {
  readonly label: ProtoLabel | undefined;
  readonly type: string;
  readonly name: string;
  readonly tag: number;
  readonly place: string;
  readonly defaultValue: string | undefined;
  readonly jsonName: string | undefined;
  readonly options: readonly ProtoOption[];
}
interface ProtoFile {
  readonly syntax: 'proto2' | 'proto3' | undefined;
  readonly edition: string | undefined;
  readonly packageName: string | undefined;
  readonly imports: readonly string[];
  readonly publicImports: readonly string[];
  readonly weakImports: readonly string[];
  readonly importPlaces: ReadonlyMap<string, string>;
  readonly options: readonly ProtoOption[];
  readonly types: readonly ProtoType[];
  readonly extends: readonly ProtoExtend[];
  readonly services: readonly ProtoService[];
}
interface ProtoGroup {
  readonly label: ProtoLabel | undefined;
  readonly name: string;
  readonly tag: number;
  readonly place: string;
  readonly fields: readonly ProtoField[];
}
type ProtoLabel = 'optional' | 'required' | 'repeated';
interface ProtoMessage {
  readonly kind: 'message';
  readonly name: string;
  readonly place: string;
  readonly options: readonly ProtoOption[];
  readonly reserved: readonly ProtoReserved[];
  readonly fields: readonly ProtoField[];
  readonly oneofs: readonly ProtoOneof[];
  readonly groups: readonly ProtoGroup[];
  readonly extensions: readonly ProtoExtensions[];
  readonly extends: readonly ProtoExtend[];
  readonly types: readonly ProtoType[];
}
interface ProtoOneof {
  readonly name: string;
  readonly place: string;
  readonly options: readonly ProtoOption[];
  readonly fields: readonly ProtoField[];
  readonly groups: readonly ProtoGroup[];
}
interface ProtoOption {
  readonly name: string;
  readonly isParenthesized: boolean;
  readonly value: ProtoOptionValue;
}
type ProtoOptionValue = {
  readonly kind: 'string' | 'boolean' | 'number' | 'enum';
  readonly text: string;
} | {
  readonly kind: 'list';
  readonly values: readonly ProtoOptionValue[];
} | {
  readonly kind: 'map';
  readonly entries: ReadonlyMap<string, ProtoOptionValue>;
} | {
  readonly kind: 'option';
  readonly option: ProtoOption;
};
interface ProtoReserved {
  readonly values: readonly (string | number | TagRange)[];
  readonly isBare?: boolean;
}
interface ProtoRpc {
  readonly name: string;
  readonly place: string;
  readonly requestType: string;
  readonly responseType: string;
  readonly requestStreaming: boolean;
  readonly responseStreaming: boolean;
  readonly options: readonly ProtoOption[];
}
interface ProtoService {
  readonly name: string;
  readonly place: string;
  readonly options: readonly ProtoOption[];
  readonly rpcs: readonly ProtoRpc[];
}
type ProtoType = ProtoMessage | ProtoEnum;
interface ProtobufSchema extends ParsedSchema {
  readonly schemaType: 'PROTOBUF';
  readonly file: ProtoFile;
  readonly imported: ReadonlyMap<string, ProtoFile>;
  readonly table: TypeTable;
  readonly messageFile?: ProtoFile;
}
interface ReferenceNode extends NodeBase {
  readonly kind: 'reference';
  readonly ref: string;
  target?: SchemaNode;
}
interface ReferencedSchema {
  readonly schema: string;
  readonly references?: readonly SchemaReference[];
  readonly version?: number;
}
type ResolveReference = (reference: SchemaReference) => ReferencedSchema | undefined;
interface Rule {
  readonly name: string;
  readonly doc?: string;
  readonly kind?: 'TRANSFORM' | 'CONDITION';
  readonly mode?: 'UPGRADE' | 'DOWNGRADE' | 'UPDOWN' | 'READ' | 'WRITE' | 'WRITEREAD';
  readonly type?: string;
  readonly tags?: readonly string[];
  readonly params?: Readonly<Record<string, string>>;
  readonly expr?: string;
  readonly onSuccess?: string;
  readonly onFailure?: string;
  readonly disabled?: boolean;
}
interface RuleSet {
  readonly migrationRules?: readonly Rule[];
  readonly domainRules?: readonly Rule[];
  readonly encodingRules?: readonly Rule[];
  readonly enableAt?: string;
}
declare const SCHEMA_FILE_NAME = "default";
declare const SCHEMA_TYPES: typeof allSchemaTypes;
interface SchemaContent {
  readonly schema: string;
  readonly references?: readonly SchemaReference[] | undefined;
  readonly metadata?: Metadata | undefined;
  readonly ruleSet?: RuleSet | undefined;
}
interface SchemaDifference {
  readonly type: string;
  readonly path: string;
  readonly isCompatible: boolean;
}
interface SchemaDocument {
  readonly root: JsonValue;
  readonly dialect: Dialect;
  readonly base: string;
}
declare class SchemaDocuments {
  add(root: JsonValue, names: readonly string[], baseOfNames: string): SchemaDocument;
  baseOf(json: JsonValue, document: SchemaDocument): string;
  find(ref: string, from: Target, place: string): Target;
}
interface SchemaEntity {
  readonly entityPath: string;
  readonly entityType: EntityType;
}
declare class SchemaError extends Error {
  readonly name = "SchemaError";
  readonly code: SchemaErrorCode;
  readonly detail: string;
  readonly place: string;
  constructor(code: SchemaErrorCode, place: string, detail: string);
}
type SchemaErrorCode = 'INVALID_SCHEMA' | 'INVALID_REFERENCE' | 'INVALID_SCHEMA_TYPE' | 'LIMIT_EXCEEDED';
interface SchemaInput {
  readonly schema: string;
  readonly references?: readonly SchemaReference[] | undefined;
  readonly resolve?: ResolveReference | undefined;
  readonly isNew?: boolean;
  readonly metadata?: Metadata | undefined;
  readonly ruleSet?: RuleSet | undefined;
}
type SchemaNode = PlainNode | StringNode | NumberNode | ArrayNode | ObjectNode | ValuesNode | NotNode | CombinedNode | ReferenceNode;
interface SchemaReference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}
type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF';
interface SidedIncompatibility extends Incompatibility {
  readonly direction: 'BACKWARD' | 'FORWARD';
  readonly text: string;
}
interface StringNode extends NodeBase {
  readonly kind: 'string';
  minLength?: number;
  maxLength?: number;
  pattern?: string;
}
interface TagChange {
  readonly add: readonly EntityTags[];
  readonly remove: readonly EntityTags[];
}
interface TagRange {
  readonly start: number;
  readonly end: number;
}
interface Target {
  readonly json: JsonValue;
  readonly document: SchemaDocument;
}
interface TypeEntry {
  readonly type: ProtoType;
  readonly fullName: string;
  readonly packageName: string;
  readonly origin: string | undefined;
}
interface TypeSource {
  readonly file: ProtoFile;
  readonly origin: string | undefined;
}
declare class TypeTable {
  constructor(sources: Iterable<TypeSource>);
  get(fullName: string): TypeEntry | undefined;
  find(name: string, scope: string): TypeEntry | undefined;
  findExtension(name: string, scope: string): ExtensionEntry | undefined;
  extensionOf(messageName: string, tag: number): ExtensionEntry | undefined;
}
interface TypesOptions {
  readonly long?: LongType | undefined;
}
interface ValuesNode extends NodeBase {
  readonly kind: 'enum' | 'const';
  readonly values: readonly JsonValue[];
}
declare const allSchemaTypes: readonly SchemaType[];
declare function avroDataCheck(type: AvroType): DataCheck;
declare const builtInImports: readonly string[];
declare function checkCompatibility(schema: ParsedSchema, previous: readonly PreviousSchema[], level: CompatibilityLevel, options?: CompatibilityOptions): CompatibilityResult;
declare function checkFields(schema: AnySchema): void;
declare function compatibilityLevel(word: string): CompatibilityLevel | undefined;
declare const compatibilityLevels: readonly CompatibilityLevel[];
declare function compatibilityMessages(result: CompatibilityResult, level: CompatibilityLevel, options: {
  readonly validateFields: boolean;
}): string[];
declare function dataCheck(schema: AnySchema, options?: DataCheckOptions): DataCheck;
declare function descriptorSetOf(schema: ProtobufSchema): FileDescriptorSet;
declare function dialectOf(schema: JsonValue): Dialect;
declare function hashedBytes(content: SchemaContent): Uint8Array;
declare function isValidDefault(type: AvroType, value: JsonValue | undefined, depth?: number): boolean;
declare function jsonDataCheck(schema: JsonSchema, options?: JsonCheckOptions): DataCheck;
declare function jsonValueCheck(schema: JsonSchema, options?: JsonCheckOptions): JsonCheck;
declare function logicalTypeOf(type: AvroType): string | undefined;
declare function md5(bytes: Uint8Array): Uint8Array;
declare function messageAt(file: ProtoFile, indexes: readonly number[]): string;
declare function messageIndexes(file: ProtoFile, fullName: string): readonly number[];
declare function messageNames(file: ProtoFile): string[];
declare function normalizedReferences(references: readonly SchemaReference[]): SchemaReference[];
declare function parseSchema(type: 'AVRO' | undefined, input: SchemaInput): AvroSchema;
declare function parseSchema(type: 'JSON', input: SchemaInput): JsonSchema;
declare function parseSchema(type: 'PROTOBUF', input: SchemaInput): ProtobufSchema;
declare function parseSchema(type: string | undefined, input: SchemaInput): AnySchema;
declare function patternFinds(pattern: string, text: string): boolean | undefined;
declare function protobufDataCheck(schema: ProtobufSchema, fullName: string): DataCheck;
declare function readMessageIndexes(bytes: Uint8Array, start?: number): {
  readonly indexes: readonly number[];
  readonly end: number;
} | undefined;
declare function referenceText({ name, subject, version }: Partial<SchemaReference>): string;
declare function registryOf(schema: ProtobufSchema): FileRegistry;
declare function schemaDifferences(from: AnySchema, to: AnySchema, policy?: CompatibilityPolicy): SchemaDifference[];
declare function schemaDocuments(root: JsonValue, texts: ReadonlyMap<string, string>): {
  readonly documents: SchemaDocuments;
  readonly main: SchemaDocument;
};
declare function schemaGuid(content: SchemaContent, hash?: Md5): string;
declare function taggedEntities(schema: AnySchema): EntityTags[];
declare function takesNoBytes(type: AvroType, known: Map<AvroType, boolean>): boolean;
declare function toPlainValue(value: JsonValue): unknown;
declare function typesOf(schemas: readonly NamedSchema[], options?: TypesOptions): string;
declare function withTags(schema: AnySchema, change: TagChange): string;
declare function writtenMessageIndexes(indexes: readonly number[]): Uint8Array;
export type { AnySchema };
export type { AvroEnum };
export type { AvroField };
export type { AvroFixed };
export type { AvroName };
export type { AvroNamedType };
export type { AvroRecord };
export type { AvroSchema };
export type { AvroType as AvroTypeNode };
export { BUILT_IN_IMPORTS };
export { COMPATIBILITY_LEVELS };
export type { CompatibilityLevel };
export type { CompatibilityOptions };
export type { CompatibilityPolicy };
export type { CompatibilityResult };
export type { DataCheck };
export type { DataCheckOptions };
export type { DataProblem };
export type { Dialect };
export type { EntityTags };
export type { EntityType };
export type { Incompatibility };
export type { JsonCheck };
export type { JsonCheckOptions };
export { JsonNumber };
export type { JsonObject };
export type { JsonSchema };
export type { JsonValue };
export type { LongType };
export { MAX_COMPARED_PATTERN_SIZE };
export { MAX_COMPARISON_DEPTH };
export { MAX_COMPARISON_STEPS };
export { MAX_DATA_DEPTH };
export { MAX_MESSAGE_NESTING };
export { MAX_NAME_LENGTH };
export { MAX_NESTING_DEPTH };
export { MAX_PATTERN_MATCHING };
export { MAX_REFERENCED_SCHEMAS };
export { MAX_SCHEMA_LENGTH };
export { MAX_URI_LENGTH };
export type { Md5 };
export type { Metadata };
export type { NamedSchema };
export type { ParsedSchema };
export type { PreviousSchema };
export type { ProtoFile };
export type { ProtobufSchema };
export type { ReferencedSchema };
export type { ResolveReference };
export type { Rule };
export type { RuleSet };
export { SCHEMA_FILE_NAME };
export { SCHEMA_TYPES };
export type { SchemaContent };
export type { SchemaDifference };
export type { SchemaDocument };
export type { SchemaDocuments };
export type { SchemaEntity };
export { SchemaError };
export type { SchemaErrorCode };
export type { SchemaInput };
export type { SchemaReference };
export type { SchemaType };
export type { SidedIncompatibility };
export type { TagChange };
export type { TypesOptions };
export { allSchemaTypes };
export { avroDataCheck };
export { builtInImports };
export { checkCompatibility };
export { checkFields };
export { compatibilityLevel };
export { compatibilityLevels };
export { compatibilityMessages };
export { dataCheck };
export { descriptorSetOf };
export { dialectOf };
export { hashedBytes };
export { isValidDefault };
export { jsonDataCheck };
export { jsonValueCheck };
export { logicalTypeOf };
export { md5 };
export { messageAt };
export { messageIndexes };
export { messageNames };
export { normalizedReferences };
export { parseSchema };
export { patternFinds };
export { protobufDataCheck };
export { readMessageIndexes };
export { referenceText };
export { registryOf };
export { schemaDifferences };
export { schemaDocuments };
export { schemaGuid };
export { taggedEntities };
export { takesNoBytes };
export { toPlainValue };
export { typesOf };
export { withTags };
export { writtenMessageIndexes };
