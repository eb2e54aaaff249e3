/** Removes from an input the members that its schema never reads. */
import { hasSameMembers, pathKey } from './field-changes.js';
import { differences, mayHideData, partsOf } from '../output-differences.js';
import type { RecordRules, Steps } from '../read-back.js';
import { outputOf } from '../standard-result.js';
import { WatchedInput, watchedObjects } from './watched-input.js';

export interface KeptInput {
  /** The input without the members that the schema strips. */
  readonly kept: unknown;
  /** The keys of the places at which `kept` does not read back as the output, such as that of a random ID. */
  readonly varying: ReadonlySet<string>;
  /** Whether the output may hold data that no comparison sees. */
  readonly isOpaque: boolean;
}

const NOT_AS_JSON = 'the schema would reject the JSON of the value: ';

function* startingFrom(kept: unknown, output: unknown, rules: RecordRules, isOpaque: boolean = false): Steps<KeptInput> {
  const read = outputOf(yield rules.validate(rules.throughJson(kept)), NOT_AS_JSON);
  return { kept, isOpaque, varying: new Set(differences(read, output).map(pathKey)) };
}

export function* strippedInput(input: unknown, output: unknown, rules: RecordRules): Steps<KeptInput> {
  if (hasSameMembers(input, output)) return yield* startingFrom(input, output, rules);
  const isOpaque = [...partsOf(output)].some(mayHideData);
  const watched = new WatchedInput(input, () => checkPrivate(rules));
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

/** Topics have such keys with all that `toJSON` returns, so fewer members would move a key to another partition. */
function checkPrivate({ keyRecipe }: RecordRules): void {
  if (keyRecipe === undefined) return;
  throw new TypeError(
    `the key has an instance with only private fields, so it would hold members that the schema strips. ${keyRecipe}. For a new topic, pass a plain object`,
  );
}
