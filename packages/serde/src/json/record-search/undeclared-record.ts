/**
 * Keeps programs of Millrace 0.4 working, which do not set `writes` and write values whose output a reader would not get back. Each
 * field holds its output if the record still reads back, and otherwise its input.
 * @compat 0.4
 */
import { hasWarned } from '@millrace/platform/warnings';
import { hasMembers, pathText } from '@millrace/serialization';
import { withReadableChanges } from './change-trials.js';
import { fieldChanges, hasJsonOutput, withChanges, type FieldChange } from './field-changes.js';
import { hasToJson, isPlainObject, isSameJson, MAX_DEPTH, type Path } from '../output-differences.js';
import { outputRecord } from '../output-record.js';
import type { RecordRules, Steps } from '../read-back.js';
import { strippedInput } from './stripped-input.js';

export function undeclaredRecords(rules: RecordRules): (input: unknown, output: unknown) => Steps<unknown> {
  const warnOnce = (code: keyof typeof warnings, place: string): void => rules.warn(code, warnings[code](place), { oncePer: rules });
  // Another text would move a key to another partition.
  const isKeptDate = (one: ReplacedValue): boolean => !rules.mayWriteKeys && isParsedDate(one);
  const warnOfReplaced = (replaced: readonly ReplacedValue[]): void => {
    for (const one of replaced) {
      const code = isKeptDate(one) ? 'MLR_DATE_AS_GIVEN' : 'MLR_WRITES_OUTPUT';
      if (!hasWarned(rules, code) && one.given !== (hasToJson(one.made) ? one.made.toJSON() : one.made)) warnOnce(code, pathText(one.path));
    }
  };
  const mixed = (input: unknown, output: unknown, place: string): Steps<unknown> => {
    warnOnce('MLR_WRITES_INPUT', place);
    // With a registered input side, a mixed record holds no Date anyway.
    const dates = rules.misfitOf === undefined && hasDate(output) ? replacedValues(input, output, [], []).filter(isKeptDate) : [];
    warnOfReplaced(dates);
    return mixedRecord(input, output, rules, new Set(dates.map(({ made }) => made)));
  };
  function* compared(input: unknown, output: unknown): Steps<unknown> {
    const replaced = replacedValues(input, output, [], []);
    const dates = replaced.filter(isKeptDate).map(({ path, given }) => ({ path, output: given, inner: () => [] }));
    const spelling = withChanges(output, dates);
    let isMixed = false;
    const onUnreadable = (place: string): Steps<unknown> => {
      isMixed = true;
      return mixed(input, output, place);
    };
    const isAsGiven = dates.length > 0 && isSameJson(input, spelling) && rules.misfitOf?.(spelling) === undefined;
    const record = isAsGiven ? spelling : yield* outputRecord(input, output, rules, onUnreadable, spelling);
    if (!isMixed) warnOfReplaced(replaced);
    return record;
  }
  return (input, output) => {
    // Releases write different texts for a readable output only if the input side is registered. After a warning, only dates matter.
    const isKnown = hasWarned(rules, 'MLR_WRITES_OUTPUT') || hasWarned(rules, 'MLR_WRITES_INPUT');
    const isCompared = rules.misfitOf !== undefined && (!isKnown || hasDate(output));
    return isCompared ? compared(input, output) : outputRecord(input, output, rules, (place) => mixed(input, output, place));
  };
}

const warnings = {
  MLR_WRITES_INPUT: (place: string) =>
    `a reader would not get the output of the schema back at ${place}, so records hold the input there. ` +
    "Set writes: 'input' to write the input of all fields, or writes: 'output' to reject such values",
  MLR_DATE_AS_GIVEN: (place: string) =>
    `the schema turns the string at ${place} into a Date, and records hold the string as it was given. ` +
    "Set writes: 'input' to write the input of all fields, or writes: 'output' to write the Date in UTC if the schema accepts a time",
  MLR_WRITES_OUTPUT: (place: string) =>
    `the schema changes the value at ${place}, and records hold the changed value. ` +
    "Set writes: 'output' to confirm this, or writes: 'input' to write values as they were given",
};

interface ReplacedValue {
  readonly path: Path;
  readonly given: unknown;
  readonly made: unknown;
}

/** Adds the values of the input that the output has replaced to `found`. Defaults and stripped members do not count. */
function replacedValues(given: unknown, made: unknown, path: (string | number)[], found: ReplacedValue[]): ReplacedValue[] {
  if (given === made || given === undefined || made === undefined) return found;
  const areLists = Array.isArray(given) && Array.isArray(made) && given.length === made.length;
  if (path.length > MAX_DEPTH || !(areLists || (hasMembers(given) && isPlainObject(made)))) {
    found.push({ path: [...path], given, made });
    return found;
  }
  for (const step of areLists ? made.keys() : Object.keys(made)) {
    path.push(step);
    replacedValues(Reflect.get(given, step), Reflect.get(made, step), path, found);
    path.pop();
    // A walk through all cycles of a value would not end.
    if ((found.at(-1)?.path.length ?? 0) > MAX_DEPTH) break;
  }
  return found;
}

/** Also true at the limit of depth, which ends the walk through a value that contains itself. */
function hasDate(value: unknown, depth: number = 0): boolean {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false;
  if (value instanceof Date || depth > MAX_DEPTH) return true;
  for (const member of Array.isArray(value) ? value : Object.values(value)) if (hasDate(member, depth + 1)) return true;
  return false;
}

/** The JSON of such a Date lacks the string's offset and microseconds. A Date that the schema has moved may be a mask, and is written. */
function isParsedDate({ given, made }: ReplacedValue): boolean {
  return made instanceof Date && typeof given === 'string' && Date.parse(given) === made.getTime();
}

function* mixedRecord(input: unknown, output: unknown, rules: RecordRules, parsedDates: ReadonlySet<unknown>): Steps<unknown> {
  const { misfitOf } = rules;
  const start = yield* strippedInput(input, output, rules);
  const { kept, varying, isOpaque } = start;
  // If the input does not fit either, a later change may still make it fit.
  const fits = (record: unknown): boolean => misfitOf?.(record) === undefined || misfitOf(kept) !== undefined;
  const isBarred = (change: FieldChange): boolean =>
    change.output === undefined
      ? isOpaque
      : (isOpaque || misfitOf !== undefined || parsedDates.has(change.output)) && !hasJsonOutput(change);
  return yield* withReadableChanges(start, fieldChanges(kept, output, varying), output, rules, { isBarred, fits });
}
