/** What only other packages of Millrace use. Any release may change it. */
export { type PatternGroups, type TranslatedPattern, translateJavaPattern, wholeJavaPattern } from './patterns/java-pattern.js';
export { type Groups, JavaReplacement } from './patterns/java-replacement.js';
export { PatternCache } from './patterns/pattern-cache.js';
export { MAX_PATTERN_LENGTH, MAX_PATTERN_WORK, patternSize, patternSizeProblem } from './patterns/pattern-size.js';
export { isOfBitnami } from './environment.js';
export { parseInitialVoters, type InitialVoter } from './initial-voters.js';
export { jaasText, parseJaasFile } from './jaas.js';
