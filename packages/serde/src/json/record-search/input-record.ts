/**
 * The record of `writes: 'input'`: the input without the members that the schema strips, and with its defaults, because a reader may
 * compute others. No member of the input is replaced.
 */
import { ValueError } from '../../serde-error.js';
import { withReadableChanges } from './change-trials.js';
import type { DeclaredDefaults } from './declared-defaults.js';
import { fieldChanges, hasSameMembers, type FieldChange } from './field-changes.js';
import { isPlainObject, MAX_DEPTH, type Path } from '../output-differences.js';
import { asJson, failuresOf, type RecordRules, type Steps } from '../read-back.js';
import { strippedInput, type KeptInput } from './stripped-input.js';

const UNKNOWN_DEFAULTS =
  'the schema computes or renames members and offers no JSON Schema, so a default among them is left to each reader. If one comes from the clock or the process, pass its value, or wrap a Valibot schema in toStandardJsonSchema()';

export function inputRecords(rules: RecordRules, declared: DeclaredDefaults): (input: unknown, output: unknown) => Steps<unknown> {
  return (input, output) => inputRecord(input, output, rules, declared);
}

/** @throws ValueError if a reader would get another output */
function* inputRecord(input: unknown, output: unknown, rules: RecordRules, declared: DeclaredDefaults): Steps<unknown> {
  const start = yield* strippedInput(input, output, rules);
  const withDefaults = (kept: unknown, defaults: FieldChange[]): Steps<unknown> =>
    withReadableChanges({ ...start, kept }, defaults, output, rules);
  const kept = yield* neededInput(start, output, rules);
  const defaults = yield* defaultsOf(kept, output, rules);
  let record = yield* withDefaults(kept, defaults);
  if (!hasSameMembers(output, record)) {
    if (!declared.areKnown) rules.warn('MLR_UNKNOWN_DEFAULTS', UNKNOWN_DEFAULTS, { oncePer: rules });
    record = yield* withDefaults(record, declared.missingIn(record));
    if (declared.missingIn(record).length > 0) {
      declared.refresh();
      record = yield* withDefaults(record, declared.missingIn(record));
    }
  }
  const { places } = yield* failuresOf(record, output, rules);
  if (places[0] === undefined) return asJson(record, rules);
  throw new ValueError(
    [...places[0]],
    'a reader would get another output; pass a random or time-dependent value in the input, instead of computing it in the schema',
  );
}

/** A union also reads members for the branches that do not match. Only a trial shows that the output does not need them. */
function neededInput(start: KeptInput, output: unknown, rules: RecordRules): Steps<unknown> {
  const isBarred = (change: FieldChange): boolean => change.output !== undefined || start.isOpaque;
  return withReadableChanges(start, fieldChanges(start.kept, output, start.varying), output, rules, isBarred);
}

/** The members that only the output has, and that the schema looks for in the input. It does not look for those that it computes. */
function* defaultsOf(kept: unknown, output: unknown, { validate }: RecordRules): Steps<FieldChange[]> {
  const offered = new Map<FieldChange, boolean>();
  const probe = withOffers(kept, output, [], offered);
  if (offered.size === 0) return [];
  try {
    yield validate(probe);
  } catch {
    // A transformation may throw for its own output. The trials leave such a default out.
  }
  return [...offered].filter(([, isRead]) => isRead).map(([change]) => change);
}

/** Copies the input, and adds the other members of the output as getters. They are not enumerable, so a strict object accepts them. */
function withOffers(input: unknown, output: unknown, path: Path, offered: Map<FieldChange, boolean>): unknown {
  if (path.length > MAX_DEPTH || input === output) return input;
  if (Array.isArray(input) && Array.isArray(output) && input.length === output.length)
    return input.map((item, index) => withOffers(item, output[index], [...path, index], offered));
  if (!isPlainObject(input) || !isPlainObject(output)) return input;
  const given = Object.entries(input).filter(([, member]) => member !== undefined);
  const copy = Object.fromEntries(given.map(([name, member]) => [name, withOffers(member, output[name], [...path, name], offered)]));
  for (const [name, member] of Object.entries(output)) {
    if (member === undefined || Object.hasOwn(copy, name)) continue;
    const change: FieldChange = { path: [...path, name], output: member, inner: () => [] };
    offered.set(change, false);
    const get = (): unknown => {
      offered.set(change, true);
      return member;
    };
    Object.defineProperty(copy, name, { get, set: () => {}, configurable: true });
  }
  return copy;
}
