/**
 * Decides what a record of a Standard Schema holds. It holds the output. A reader validates the record again, so a field whose output
 * would be rejected or transformed a second time holds its input. Members that the schema strips are never written.
 *
 * Standard Schema does not describe transformations, so each candidate is read back as a reader would. The functions are generators
 * that yield what the library returns, because a schema may be synchronous or not.
 */
import { isPromise } from '@millrace/config/internal/options';
import { ValueError } from '../serde-error.js';
import { fieldChanges, hasJsonOutput, hasSameMembers, pathKey, suspectsOf, withChanges, type FieldChange } from './field-changes.js';
import { differences, isSameJson, mayHideData, partsOf, type Path } from './output-differences.js';
import { outputOf, pathOf, type StandardResult } from './standard-result.js';
import { WatchedInput, watchedObjects } from './watched-input.js';

export interface RecordRules {
  readonly validate: (value: unknown) => StandardResult | Promise<StandardResult>;
  /** Returns what a reader parses from the JSON of a value. @throws ValueError */
  readonly throughJson: (value: unknown) => unknown;
  /** Checks a record against the registered schema, if that describes the input. A Date or another instance is then never written. */
  readonly fitsInput: ((record: unknown) => boolean) | undefined;
  /** Called with the first field that cannot hold its output. It may throw. */
  readonly onInput: (path: Path) => void;
}

type Steps<T> = Generator<StandardResult | Promise<StandardResult>, T, StandardResult>;

interface Start {
  /** The input without the members that the schema strips. */
  readonly kept: unknown;
  /** The keys of the places at which `kept` does not read back as the output, such as that of a random ID. */
  readonly varying: ReadonlySet<string>;
  /** Whether the output may hold data that no comparison sees. */
  readonly isOpaque: boolean;
}

interface Failures {
  readonly places: readonly Path[];
  readonly isRejected: boolean;
}

/** Each trial validates the whole value. Usually there are one or two, because one trial settles all fields that a failure names. */
const MAX_TRIALS = 200;
const NOT_AS_JSON = 'the schema would reject the JSON of the value: ';

/** Returns a promise only if the schema does. */
export function recordOf(input: unknown, output: unknown, rules: RecordRules): unknown {
  if (isSameJson(input, output)) return input;
  const steps = chosenRecord(input, output, rules);
  return finished(steps, steps.next());
}

function* chosenRecord(input: unknown, output: unknown, rules: RecordRules): Steps<unknown> {
  const { fitsInput } = rules;
  // A record of null would delete the key.
  const isWritable =
    output !== null && output !== undefined && (fitsInput === undefined || (isSameJson(output, output) && fitsInput(output)));
  const ofOutput = isWritable ? yield* failuresOf(output, output, rules) : undefined;
  if (ofOutput?.places.length === 0) return output;
  const isAligned = hasSameMembers(input, output);
  const start = isAligned ? yield* startingFrom(input, output, rules) : yield* strippedInput(input, output, rules);
  const { record, unchanged } = yield* withOutputs(start, output, isAligned ? ofOutput : undefined, rules);
  rules.onInput(unchanged ?? ofOutput?.places[0] ?? []);
  return record;
}

function* startingFrom(kept: unknown, output: unknown, rules: RecordRules, isOpaque: boolean = false): Steps<Start> {
  const read = outputOf(yield rules.validate(rules.throughJson(kept)), NOT_AS_JSON);
  return { kept, isOpaque, varying: new Set(differences(read, output).map(pathKey)) };
}

/** Removes the members that the schema never reads. */
function* strippedInput(input: unknown, output: unknown, rules: RecordRules): Steps<Start> {
  const isOpaque = [...partsOf(output)].some(mayHideData);
  const watched = new WatchedInput(input);
  const again = outputOf(yield rules.validate(watched.copy), NOT_AS_JSON);
  const passedOn = partsOf(again, watchedObjects);
  const expected = new Set(differences(again, output).map(pathKey));
  const keptWith = (keepsUnread: boolean): unknown => watched.kept((copy, isUnread) => passedOn.has(copy) || (keepsUnread && isUnread));
  if (!isOpaque) {
    const kept = keptWith(false);
    const { value, issues } = yield rules.validate(rules.throughJson(kept));
    const varying = differences(value, output).map(pathKey);
    if (!issues && varying.every((key) => expected.has(key))) return { kept, isOpaque, varying: new Set(varying) };
  }
  // An object of which no member was read may still be in use: a transformation can take its keys, or store it in a private field.
  return yield* startingFrom(keptWith(true), output, rules, isOpaque);
}

/**
 * Gives each field its output if the record still reads back. `unchanged` is the first field for which it does not. `ofAll` saves the
 * trial of all changes, if that is known to give the output.
 */
function* withOutputs(
  { kept, varying, isOpaque }: Start,
  output: unknown,
  ofAll: Failures | undefined,
  rules: RecordRules,
): Steps<{ record: unknown; unchanged: Path | undefined }> {
  // If the input does not fit either, a later change may still make it fit.
  const fits = (record: unknown): boolean => rules.fitsInput === undefined || rules.fitsInput(record) || !rules.fitsInput(kept);
  const accepted: FieldChange[] = [];
  const trials: FieldChange[][] = [];
  let unchanged: Path | undefined;
  const isBarred = (change: FieldChange): boolean =>
    change.output === undefined ? isOpaque : rules.fitsInput !== undefined && !hasJsonOutput(change);
  const reject = (changes: readonly FieldChange[]): void => {
    unchanged ??= changes[0]?.path;
    if (changes.length > 0) plan(changes.flatMap(({ inner }) => inner()));
  };
  const plan = (changes: readonly FieldChange[]): void => {
    const allowed = changes.filter((change) => !isBarred(change));
    if (allowed.length > 0) trials.push(allowed);
    reject(changes.filter(isBarred));
  };
  plan(fieldChanges(kept, output, varying));
  for (let count = 0; trials.length > 0 && count < MAX_TRIALS; count++) {
    const trial = trials.pop()!;
    const known = count === 0 ? ofAll : undefined;
    const record = known === undefined ? withChanges(kept, [...accepted, ...trial]) : output;
    const { places, isRejected } = known ?? (yield* failuresOf(record, output, rules));
    const groups = suspectsOf(trial, places, isRejected ? new Set() : varying);
    if (groups.length === 0 && fits(record)) {
      for (const change of trial) accepted.push(change);
      continue;
    }
    if (groups.length === 0) groups.push(trial);
    reject(groups.filter(({ length }) => length === 1).flat());
    // The groups fail in different places, so one trial can test a change of each.
    const rounds: FieldChange[][] = [];
    for (const group of groups.filter(({ length }) => length > 1)) group.forEach((change, index) => (rounds[index] ??= []).push(change));
    for (const round of rounds) trials.push(round);
    const suspects = new Set(groups.flat());
    plan(trial.filter((change) => !suspects.has(change)));
  }
  return { record: withChanges(kept, accepted), unchanged };
}

/** The places at which a reader would reject the record, or not get the output. */
function* failuresOf(record: unknown, output: unknown, { validate, throughJson }: RecordRules): Steps<Failures> {
  try {
    const { value, issues } = yield validate(throughJson(record));
    if (!issues) return { places: differences(value, output), isRejected: false };
    return { places: issues.length === 0 ? [[]] : issues.map(pathOf), isRejected: true };
  } catch (error) {
    // A transformation may throw for its own output.
    return { places: [error instanceof ValueError ? error.path : []], isRejected: true };
  }
}

function finished(steps: Steps<unknown>, first: ReturnType<Steps<unknown>['next']>): unknown {
  let step = first;
  while (step.done !== true) {
    if (isPromise(step.value)) {
      return Promise.resolve(step.value).then(
        (result) => finished(steps, steps.next(result)),
        (error: unknown) => finished(steps, steps.throw(error)),
      );
    }
    step = steps.next(step.value as StandardResult);
  }
  return step.value;
}
