/** How keys and values become bytes; see README.md. */
export { bytes, json, text, type JsonOptions } from './ready-made.js';
export type { RecordHeaders } from './record-headers.js';
export { SerdeError, type Part, type SerdeErrorPlace, type SerdeErrorReason } from './serde-error.js';
export type { Deserializer, HeadersToRead, HeadersToWrite, Serde, Serializer } from './serializer.js';
