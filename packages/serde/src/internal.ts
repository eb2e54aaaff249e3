/** What Millrace's own programs need. It may change in any release. */
export {
  JsonTextDecoder,
  jsonTextEncoder,
  schemaIdOf,
  type DecodedText,
  type JsonTextEncoder,
  type JsonTextOptions,
} from './json-text/json-text.js';
export { fetchReferences, parseRegistered } from './references.js';
export { AvroOutput } from './avro/avro-bytes.js';
export { avroTypeOptions } from './avro/avro-options.js';
export { avroWriter } from './avro/write-avro.js';
export { AvroInput } from './avro/avro-bytes.js';
export { avroReader } from './avro/read-avro.js';
export { branchName } from './json-text/avro-json.js';
export type { AmbiguousDecimal, LogicalForm } from './json-text/logical-json.js';
export { convertedSchema, type ConvertedSchema } from './json/converted-schema.js';
export { looseKey, withoutAnnotations, withoutLibraryPatterns } from './json/stable-schema.js';
export { plannedSchema } from './json/planned-schema.js';
export { isStandardSchema } from './json/standard-schema.js';
export { formatChanges } from './json/format-changes.js';
export { httpOf } from './registry/client-http.js';
export { avroLogicalTypes } from './avro/logical-types/logical-types.js';
export { keyCommentsRefusal } from './key-comments.js';
export { registersEveryChange } from './key-schema.js';
export { localText } from './avro/logical-types/calendar.js';
export { UnionBranches } from './avro/union-branches.js';
export { contentOf } from './registry/schema-content.js';
