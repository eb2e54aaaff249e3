/** What Millrace's own programs need. It may change in any release. */
export {
  JsonTextDecoder,
  jsonTextEncoder,
  schemaIdOf,
  type DecodedText,
  type JsonTextEncoder,
  type JsonTextOptions,
} from './json-text/json-text.js';
export { parseRegistered } from './json-text/parse-registered.js';
