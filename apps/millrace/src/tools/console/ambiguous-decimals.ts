/** What `console-producer` does without `--logical-types` if a string for a decimal could be a number or the bytes of another number. */
import type { AmbiguousDecimal, LogicalForm } from '@millrace/serde/internal';

const ADVICE = "Give --logical-types text for numbers, or --logical-types avro for Avro's JSON encoding";
const UNDECIDED = 'it could be a number, or the bytes of';

/** Whether a line failed only because nothing shows yet which form the input has. */
export function isUndecided(error: unknown): boolean {
  return error instanceof Error && error.message.includes(UNDECIDED);
}

/**
 * Input that a program printed has bytes. Bytes often look like "7" but hardly ever like "12.30", so in other input the second is a number,
 * and the first is an error, because a wrong amount cannot be taken back.
 *
 * @returns a function whose `isPrinted` says that the line comes from a consumer, or is meant for Confluent's reader
 */
export function decimalChooser(warn: (line: string) => void): (decimal: AmbiguousDecimal, isPrinted: boolean) => LogicalForm {
  const warned = new Set<LogicalForm>();
  return ({ text, asBytes }, isPrinted) => {
    if (!isPrinted && !/^[+-]?\d+\.\d+(?:e[+-]?\d+)?$/i.test(text))
      throw new RangeError(`${UNDECIDED} ${asBytes}. ${ADVICE}, or write a number without quotes`);
    const form = isPrinted ? 'avro' : 'text';
    const chosen = form === 'text' ? `a number, not as the bytes of ${asBytes}` : `the bytes of ${asBytes}, not as a number`;
    if (!warned.has(form)) warn(`The decimal "${text}" is read as ${chosen}. ${ADVICE}.`);
    warned.add(form);
    return form;
  };
}
