/** Finds the changes of an input with which a reader still gets the same output. */
import { hasSameMembers, pathKey, suspectsOf, withChanges, type FieldChange } from './field-changes.js';
import { failuresOf, type RecordRules, type Steps } from '../read-back.js';
import type { KeptInput } from './stripped-input.js';

/** Each trial validates the whole value. Usually there are one or two, because one trial settles all fields that a failure names. */
const MAX_TRIALS = 200;
const SLOW_TRIALS = 2_000;
const SLOW_SEARCH = `a value needs over ${SLOW_TRIALS} validations to show what the schema strips, which is slow. Transform the value before you write it, and set writes: 'output'`;

/**
 * Beyond `MAX_TRIALS`, it tries only the changes that may strip a secret or fix a random value. A barred change is not tried, but the
 * removals inside of its field are.
 */
export function* withReadableChanges(
  { kept, varying }: KeptInput,
  wanted: readonly FieldChange[],
  output: unknown,
  rules: RecordRules,
  isBarred: (change: FieldChange) => boolean = () => false,
): Steps<unknown> {
  const accepted: FieldChange[] = [];
  const trials: FieldChange[][] = [];
  const reject = (changes: readonly FieldChange[]): void => {
    if (changes.length > 0) plan(changes.flatMap(({ inner }) => inner()));
  };
  const plan = (changes: readonly FieldChange[]): void => {
    const allowed = changes.filter((change) => !isBarred(change));
    if (allowed.length > 0) trials.push(allowed);
    reject(changes.filter(isBarred));
  };
  plan(wanted);
  let count = 0;
  while (trials.length > 0) {
    const trial = trials.pop()!.filter((change) => count < MAX_TRIALS || !isDispensable(change, kept, varying));
    if (trial.length === 0) continue;
    if (count === SLOW_TRIALS) rules.warn('MLR_SLOW_SEARCH', SLOW_SEARCH);
    count++;
    const record = withChanges(kept, [...accepted, ...trial]);
    const { places, isRejected } = yield* failuresOf(record, output, rules);
    const groups = suspectsOf(trial, places, isRejected ? new Set() : varying);
    if (groups.length === 0) {
      for (const change of trial) accepted.push(change);
      continue;
    }
    reject(groups.filter(({ length }) => length === 1).flat());
    // The groups fail in different places, so one trial can test a change of each.
    const rounds: FieldChange[][] = [];
    for (const group of groups.filter(({ length }) => length > 1)) group.forEach((change, index) => (rounds[index] ??= []).push(change));
    for (const round of rounds) trials.push(round);
    const suspects = new Set(groups.flat());
    plan(trial.filter((change) => !suspects.has(change)));
  }
  return withChanges(kept, accepted);
}

/** A record may hold the input in place of a change that strips no member and fixes no random value. */
function isDispensable({ path, output }: FieldChange, kept: unknown, varying: ReadonlySet<string>): boolean {
  const given = path.reduce<unknown>((parent, step) => Reflect.get(parent as object, step), kept);
  return hasSameMembers(given, output) && !varying.has(pathKey(path));
}
