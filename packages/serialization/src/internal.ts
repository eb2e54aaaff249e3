/** What the producer and `@millrace/serde` share with this package. It may change in any release. */
export { inexactNumber, mayHaveInexactNumber } from './inexact-numbers.js';
export { jsonProblem } from './json-problem.js';
export { headerEntries, isHeaderMap } from './record-headers.js';
export type { InputDeserializer, InputSerializer } from './stored-input.js';
export { className, hasMembers, isWellFormed, pathText, type ValueProblem } from './values.js';
