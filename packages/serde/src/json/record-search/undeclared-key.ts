/**
 * The key of a program that does not set `writes`. Its bytes decide the partition, so they are those of Millrace 0.4, down to the order
 * of the members. Only the members that the schema strips are left out.
 */
import { hasWarned } from '@millrace/platform/warnings';
import { hasMembers, pathText } from '@millrace/serialization';
import { fieldChanges, pathKey, withChanges, type FieldChange } from './field-changes.js';
import { neededInput } from './input-record.js';
import { differences, hasToJson, isPlainObject, MAX_DEPTH, partsOf } from '../output-differences.js';
import { outputRecord } from '../output-record.js';
import { failuresOf, type RecordRules, type Steps } from '../read-back.js';
import { strippedInput } from './stripped-input.js';

/** A value that hardly any declared field accepts. */
const misfit = [[{}]];

export function undeclaredKeys(rules: RecordRules): (input: unknown, output: unknown) => Steps<unknown> {
  function* fromInput(input: unknown, output: unknown): Steps<unknown> {
    const key = yield* inputKey(input, output, rules);
    const [place] = hasWarned(rules, 'MLR_KEY_HOLDS_INPUT') ? [] : differences(key, output);
    if (place === undefined) return key;
    rules.warn(
      'MLR_KEY_HOLDS_INPUT',
      `keys hold the input of their schema at ${pathText(place)}, and not its output. ` +
        "Set writes: 'input' or writes: 'output' to choose. Either can change the bytes of a key, and move it to another partition",
      { oncePer: rules },
    );
    return key;
  }
  const isInputRegistered = rules.misfitOf !== undefined;
  return (input, output) =>
    isInputRegistered ? fromInput(input, output) : outputRecord(input, output, rules, () => fromInput(input, output));
}

function* inputKey(input: unknown, output: unknown, rules: RecordRules): Steps<unknown> {
  const kept = yield* declaredInput(input, output, rules);
  if ([...partsOf(output)].some(lacksJson)) return kept;
  const shaped = shapedLike(kept, output, 0);
  const { places } = yield* failuresOf(shaped, output, rules);
  return places.length === 0 ? shaped : kept;
}

/** The output may not need a member that the schema declares. It stays in the key, unless the schema ignores any value in its place. */
function* declaredInput(input: unknown, output: unknown, rules: RecordRules): Steps<unknown> {
  const start = yield* strippedInput(input, output, rules);
  const needed = yield* neededInput(start, output, rules);
  const removals: FieldChange[] = [];
  for (const change of fieldChanges(start.kept, needed, start.varying)) {
    if (change.output !== undefined) continue;
    const { places, isRejected } = yield* failuresOf(withChanges(start.kept, [{ ...change, output: misfit }]), output, rules);
    if (!isRejected && places.every((place) => start.varying.has(pathKey(place)))) removals.push(change);
  }
  return withChanges(start.kept, removals);
}

/** Such as a Set or a Map. */
function lacksJson(part: unknown): boolean {
  return typeof part === 'object' && part !== null && !Array.isArray(part) && !hasMembers(part) && !hasToJson(part);
}

/** The values of the input in the members of the output: with defaults, but not transformed. */
function shapedLike(input: unknown, output: unknown, depth: number): unknown {
  if (input === undefined) return output;
  if (depth > MAX_DEPTH) return input;
  if (Array.isArray(input) && Array.isArray(output)) return input.map((item, index) => shapedLike(item, output[index], depth + 1));
  if (!hasMembers(input) || !hasMembers(output)) return input;
  const members = Object.entries(output).map(([name, member]) => [name, shapedLike(input[name], member, depth + 1)] as const);
  // An instance may keep the other members in private fields, where no comparison misses them.
  const others = isPlainObject(output) ? [] : Object.entries(input).filter(([name]) => !Object.hasOwn(output, name));
  return Object.fromEntries([...members, ...others]);
}
