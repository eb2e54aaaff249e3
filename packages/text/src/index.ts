export { decodeText, TextFileError, type TextKind } from './decode-text.js';
export {
  formatJson,
  JsonNumber,
  jsonText,
  parseJson,
  parseJsonFile,
  parseJsonKeepingDigits,
  plainJson,
  readJson,
  writeJson,
  type Json,
} from './exact-json.js';
export { shellWord } from './shell-word.js';
export { hasMoreJsonValues, MAX_SCHEMA_PARTS, schemaPartsOf } from './json-values.js';
