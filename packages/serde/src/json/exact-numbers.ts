/** Reads and writes JSON text without rounding a number. */
import { JsonNumber as CheckedNumber } from '@millrace/schema';
import { inexactNumber, jsonProblem, mayHaveInexactNumber } from '@millrace/serialization';
import { JsonNumber, jsonText, plainJson, readJson } from '@millrace/text';
import { isExactNumber } from '@millrace/text/number-text';
import { messageOf, mismatch, ValueError } from '../serde-error.js';

export type InexactNumbers = 'refuse' | 'keep' | 'round';

/** @throws SyntaxError, or ValueError for a number that is refused */
export function parsedJson(text: string, inexactNumbers: InexactNumbers): unknown {
  if (inexactNumbers === 'keep' && mayHaveInexactNumber(text)) return plainJson(readJson(text), keptNumber);
  const value: unknown = JSON.parse(text);
  const problem = inexactNumbers === 'refuse' ? inexactNumber(text) : undefined;
  if (problem === undefined) return value;
  throw new ValueError(problem.path, `${problem.detail} (set inexactNumbers to 'keep' or 'round')`);
}

/** The value of a text for the validator, which compares numbers by their digits where a double would not do. */
export function valueToValidate(text: string): unknown {
  if (!mayHaveInexactNumber(text)) return JSON.parse(text);
  return plainJson(readJson(text), (number) =>
    number.text.length < 16 && isExactNumber(number.text) ? number.value : new CheckedNumber(number.text),
  );
}

function keptNumber(number: JsonNumber): unknown {
  return number.isInteger || isExactNumber(number.text) ? number.value : number;
}

/** The text may still lack parts of the value: see `checkWritten`. @throws ValueError */
export function writtenJson(value: unknown, inexactNumbers: InexactNumbers): string {
  let text: string | undefined;
  try {
    text = inexactNumbers === 'keep' ? keptText(value) : JSON.stringify(value);
  } catch (error) {
    if (error instanceof ValueError) throw error;
    checkWritten(value, 'keep');
    const problem = jsonProblem(value);
    const reason = problem === undefined ? messageOf(error) : "a bigint or a JsonNumber needs inexactNumbers: 'keep'";
    throw new ValueError(problem?.path ?? [], `JSON cannot represent the value: ${reason}`, error);
  }
  if (text === undefined) throw mismatch('a value that JSON can represent', value);
  return text;
}

function keptText(value: unknown): string {
  // The writer would not end for a value that contains itself.
  checkWritten(value, 'keep');
  return jsonText(value);
}

/** @throws ValueError if the text of the value has dropped or changed something */
export function checkWritten(value: unknown, inexactNumbers: InexactNumbers): void {
  const problem = jsonProblem(value, inexactNumbers === 'keep' ? isKept : undefined);
  if (problem !== undefined) throw new ValueError(problem.path, problem.detail);
}

export function isKept(value: unknown): value is bigint | JsonNumber {
  return typeof value === 'bigint' || value instanceof JsonNumber;
}
