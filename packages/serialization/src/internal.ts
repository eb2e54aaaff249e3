/** What `@millrace/serde` shares with the ready-made serdes. It may change in any release. */
export { inexactNumber, mayHaveInexactNumber } from './inexact-numbers.js';
export { jsonProblem } from './json-problem.js';
export { className, hasMembers, isWellFormed, pathText, type ValueProblem } from './values.js';
