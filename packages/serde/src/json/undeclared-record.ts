/**
 * Keeps programs of Millrace 0.4 working, which do not set `writes` and write values whose output a reader would not get back. Each
 * field holds its output if the record still reads back, and otherwise its input.
 */
import type { Warn } from '../warnings.js';
import { withReadableChanges } from './change-trials.js';
import { fieldChanges, hasJsonOutput, type FieldChange } from './field-changes.js';
import { outputRecord } from './output-record.js';
import type { RecordRules, Steps } from './read-back.js';
import { strippedInput } from './stripped-input.js';

export function undeclaredRecords(rules: RecordRules, warn: Warn): (input: unknown, output: unknown) => Steps<unknown> {
  let hasWarned = false;
  return (input, output) =>
    outputRecord(input, output, rules, (place) => {
      if (!hasWarned)
        warn(
          `a reader would not get the output of the schema back at ${place}, so records hold the input there. ` +
            "Set writes: 'input' to write the input of all fields, or writes: 'output' to reject such values",
        );
      hasWarned = true;
      return mixedRecord(input, output, rules);
    });
}

function* mixedRecord(input: unknown, output: unknown, rules: RecordRules): Steps<unknown> {
  const { misfitOf } = rules;
  const start = yield* strippedInput(input, output, rules);
  const { kept, varying, isOpaque } = start;
  // If the input does not fit either, a later change may still make it fit.
  const fits = (record: unknown): boolean => misfitOf?.(record) === undefined || misfitOf(kept) !== undefined;
  const isBarred = (change: FieldChange): boolean =>
    change.output === undefined ? isOpaque : (isOpaque || misfitOf !== undefined) && !hasJsonOutput(change);
  return yield* withReadableChanges(start, fieldChanges(kept, output, varying), output, rules, { isBarred, fits });
}
