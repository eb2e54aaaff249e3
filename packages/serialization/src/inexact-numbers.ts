/** Finds the numbers of a JSON text that `JSON.parse` rounds. Before Node.js 22, a reviver does not get the text of a number. */
import { parseExactJson, type JsonPath } from '@millrace/text/json-parser';
import { isExactNumber, isRounded } from '@millrace/text/number-text';
import type { ValueProblem } from './values.js';

/** A double keeps every number with at most 15 digits and an exponent below 100. Matches may lie inside of strings. */
const longNumber = /(?:^|[:,[])\s*(-?\d(?:[\d.]{15}|[\d.]*[eE][+-]?\d{3})[\d.eE+-]*)/;
const longNumbers = new RegExp(longNumber, 'g');

/** If false, `JSON.parse` returns all numbers exactly, and all integers are safe. */
export function mayHaveInexactNumber(json: string): boolean {
  return longNumber.test(json);
}

/** The first number of a valid JSON text that would be rounded. */
export function inexactNumber(json: string): ValueProblem | undefined {
  if (!hasCandidate(json, isRounded)) return undefined;
  let problem: ValueProblem | undefined;
  const numberOf = (text: string, path: JsonPath): void => {
    if (problem !== undefined || !isRounded(text)) return;
    const shown = text.length > 100 ? `${text.slice(0, 100)}…` : text;
    problem = { detail: `the number ${shown} would be rounded to ${Number(text)}`, path: [...path] };
  };
  parseExactJson(json, { numberOf, maxDepth: Infinity });
  return problem;
}

/** Like `JSON.parse`, but a number that would be rounded becomes a string. @throws SyntaxError */
export function parseWithInexactStrings(json: string): unknown {
  // A long decimal can look like a printed double, and the caller has asked for its digits.
  const isInexact = (text: string): boolean => !isExactNumber(text);
  if (!hasCandidate(json, isInexact)) return JSON.parse(json);
  return parseExactJson(json, { numberOf: (text) => (isInexact(text) ? text : Number(text)), maxDepth: Infinity });
}

/** Most long numbers are doubles, which are exact. They do not need the slower search that knows strings and paths. */
function hasCandidate(json: string, isInexact: (text: string) => boolean): boolean {
  longNumbers.lastIndex = 0;
  for (let match = longNumbers.exec(json); match !== null; match = longNumbers.exec(json)) if (isInexact(match[1] ?? '')) return true;
  return false;
}
