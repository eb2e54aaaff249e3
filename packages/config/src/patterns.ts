/** The entry for patterns. It loads no table of settings, so a tool can import it and still print its help at once. */
export { type PatternGroups, type TranslatedPattern, translateJavaPattern, wholeJavaPattern } from './patterns/java-pattern.js';
export { type Groups, JavaReplacement } from './patterns/java-replacement.js';
export { PatternCache } from './patterns/pattern-cache.js';
export { MAX_PATTERN_LENGTH, MAX_PATTERN_SIZE, MAX_PATTERN_WORK, patternSize, patternSizeProblem } from './patterns/pattern-size.js';
