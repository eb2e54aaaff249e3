import { MAX_PATTERN_LENGTH, PatternCache, patternSize, patternSizeProblem } from '@millrace/config/patterns';
import { RE2JS } from 're2js';
import { matchesGreedily, type CharacterRuns } from './character-runs.js';
import { translatedPattern } from './translate-pattern.js';

interface Prepared {
  readonly compiled: RE2JS | undefined;
  readonly size: number;
  readonly runs?: CharacterRuns | undefined;
}

const patterns = new PatternCache((pattern): Prepared => {
  // The estimate knows RE2's syntax, in which `\u{2000}` would be a count.
  const estimated = pattern.replaceAll(/\\(?:u\{[\da-fA-F]+\}|.)/gs, (escape) => escape.slice(0, 2));
  if (patternSizeProblem(estimated) !== null) return { compiled: undefined, size: Infinity };
  const translated = translatedPattern(pattern);
  if (translated !== undefined)
    return { compiled: compile(translated.source), size: Math.max(translated.size, patternSize(estimated)), runs: translated.runs };
  // RE2 would read a back reference as another escape.
  if (pattern.match(/\\./gs)?.some((escape) => /[1-9k]/.test(escape)) === true)
    return { compiled: undefined, size: patternSize(estimated) };
  // Schemas from Java and Go use syntax that ECMAScript lacks, such as `(?i)`.
  return { compiled: compileForeign(pattern) ?? compileForeign(respelled(pattern)), size: patternSize(estimated) };
});

/**
 * Whether a pattern matches somewhere in a text, in linear time. Returns undefined for a pattern that RE2 does not support
 * (look-around, back references) or that is too large: a registry stores such patterns, but they are not run here.
 */
export function patternFinds(pattern: string, text: string): boolean | undefined {
  if (pattern.length > MAX_PATTERN_LENGTH) return undefined;
  const { compiled, runs } = patterns.get(pattern);
  return compiled && ((runs !== undefined && matchesGreedily(runs, text)) || compiled.matcher(text).find());
}

/** The steps that each character of a text can cost. Infinity for a pattern that is too large to run. */
export function patternSteps(pattern: string): number {
  return pattern.length > MAX_PATTERN_LENGTH ? Infinity : patterns.get(pattern).size;
}

/** Runs a pattern that RE2 does not support as RegExp, in exponential time at worst. Invalid patterns return undefined. */
export function patternFindsNatively(pattern: string, text: string): boolean | undefined {
  const isFound = patternFinds(pattern, text);
  if (isFound !== undefined) return isFound;
  for (const flags of ['u', '']) {
    try {
      return new RegExp(pattern, flags).test(text);
    } catch {
      // Without the flag u, `\p` would stand for the letter.
      if (/\\p/i.test(pattern)) break;
    }
  }
  return undefined;
}

const untranslatedPatterns = new PatternCache((pattern) =>
  patternSizeProblem(pattern) === null
    ? { compiled: compileForeign(pattern) ?? compileForeign(respelled(pattern)), size: patternSize(pattern) }
    : { compiled: undefined, size: Infinity },
);

/** Like `patternFinds`, but the pattern means what RE2 makes of its text. */
export function untranslatedPatternFinds(pattern: string, text: string): boolean | undefined {
  return pattern.length > MAX_PATTERN_LENGTH ? undefined : untranslatedPatterns.get(pattern).compiled?.matcher(text).find();
}

/** Rewrites ECMAScript syntax that RE2 spells differently, such as `\\u0041`. */
function respelled(pattern: string): string {
  try {
    return RE2JS.translateRegExp(pattern);
  } catch {
    return pattern;
  }
}

function compileForeign(pattern: string): RE2JS | undefined {
  return patternSizeProblem(pattern, Infinity) === null ? compile(pattern) : undefined;
}

function compile(pattern: string): RE2JS | undefined {
  try {
    return RE2JS.compile(pattern);
  } catch {
    return undefined;
  }
}
