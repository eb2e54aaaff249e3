/** How keys and values become bytes; see README.md. */
export { bytes, hasJsonDate, isPlainJson, json, text, type JsonOptions } from './ready-made.js';
export type { RecordHeaders } from './record-headers.js';
export { SerdeError, type Part, type SerdeErrorPlace, type SerdeErrorReason } from './serde-error.js';
export type { Deserializer, HeadersToRead, HeadersToWrite, Serde, Serializer } from './serializer.js';
export { inexactNumber, mayHaveInexactNumber } from './inexact-numbers.js';
export { jsonProblem } from './json-problem.js';
export { KeyOrder, markedAsRead, markedLike, type KeySerializer } from './key-order.js';
export { headerEntries, isHeaderMap } from './record-headers.js';
export { memberProblem } from './record-members.js';
export type { InputDeserializer, InputSerializer } from './stored-input.js';
export { className, hasMembers, isWellFormed, pathText, type ValueProblem } from './values.js';
