/** What `console-producer` does without `--logical-types` if a string for a decimal could be a number or the bytes of another number. */
import type { AmbiguousDecimal, LogicalForm } from '@millrace/serde/internal';

const ADVICE = "Give --logical-types text for numbers, or --logical-types avro for Avro's JSON encoding";

/** A wrong amount cannot be taken back. `consume` prints such bytes as escapes, so its output never comes here. */
export function refuseDecimal({ asBytes }: AmbiguousDecimal): never {
  throw new RangeError(`it could be a number, or the bytes of ${asBytes}. ${ADVICE}, or write a number without quotes`);
}

/** Confluent's reader takes only Avro's JSON encoding, so its scripts mean bytes. */
export function confluentDecimals(warn: (line: string) => void): (decimal: AmbiguousDecimal) => LogicalForm {
  let hasWarned = false;
  return ({ text, asBytes }) => {
    if (!hasWarned) warn(`The decimal "${text}" is read as the bytes of ${asBytes}, not as a number. ${ADVICE}.`);
    hasWarned = true;
    return 'avro';
  };
}
