import { MAX_PATTERN_LENGTH, PatternCache, patternSize, patternSizeProblem } from '@millrace/config/internal';
import { RE2JS } from 're2js';

const patterns = new PatternCache((pattern) => {
  const problem = patternSizeProblem(pattern);
  const compiled = problem === null ? (tryCompile(pattern) ?? tryCompile(translated(pattern))) : undefined;
  return { compiled, size: problem === null ? patternSize(pattern) : Infinity };
});

/**
 * Whether a pattern matches somewhere in a text, in linear time. Returns undefined for a pattern that RE2 does not support
 * (look-around, back references) or that is too large: a registry stores such patterns, but they are not run here.
 */
export function patternFinds(pattern: string, text: string): boolean | undefined {
  return pattern.length > MAX_PATTERN_LENGTH ? undefined : patterns.get(pattern).compiled?.matcher(text).find();
}

/** The steps that each character of a text can cost. Infinity for a pattern that is too large to run. */
export function patternSteps(pattern: string): number {
  return pattern.length > MAX_PATTERN_LENGTH ? Infinity : patterns.get(pattern).size;
}

/** Runs a pattern that RE2 does not support as RegExp, in exponential time at worst. Invalid patterns return undefined. */
export function patternFindsNatively(pattern: string, text: string): boolean | undefined {
  const isFound = patternFinds(pattern, text);
  if (isFound !== undefined) return isFound;
  try {
    return new RegExp(pattern, 'u').test(text);
  } catch {
    return undefined;
  }
}

/** Rewrites ECMAScript syntax that RE2 spells differently, such as `\\u0041`. */
function translated(pattern: string): string {
  try {
    return RE2JS.translateRegExp(pattern);
  } catch {
    return pattern;
  }
}

function tryCompile(pattern: string): RE2JS | undefined {
  try {
    return patternSizeProblem(pattern, Infinity) === null ? RE2JS.compile(pattern) : undefined;
  } catch {
    return undefined;
  }
}
