/** The record of `writes: 'output'`. */
import { pathText } from '@millrace/serialization';
import { hasToJson, mayHideData, partsOf, type Path } from './output-differences.js';
import { asJson, failuresOf, type RecordRules, type Steps } from './read-back.js';

/** Gets the place at which a reader would not get the output back. It throws, or returns another record. */
export type OnUnreadable = (place: string) => Steps<unknown>;

/** `spelling` is written in place of the output, and must read back as the output. */
export function* outputRecord(
  input: unknown,
  output: unknown,
  rules: RecordRules,
  onUnreadable: OnUnreadable,
  spelling: unknown = output,
): Steps<unknown> {
  // A record of null would delete the key.
  if (output === null || output === undefined) return yield* onUnreadable(pathText([]));
  const { places } = yield* failuresOf(spelling, output, rules);
  if (places[0] !== undefined) return yield* onUnreadable(pathText(places[0]));
  const record = asJson(spelling, rules);
  const hidden = record === spelling ? undefined : hiddenPlace(output, partsOf(input), []);
  if (hidden !== undefined) return yield* onUnreadable(pathText(hidden));
  const misfit = rules.misfitOf?.(record);
  return misfit === undefined ? record : yield* onUnreadable(misfit);
}

/** The place of an instance that the schema made. Its JSON lacks its private fields, and no comparison shows that. */
function hiddenPlace(output: unknown, given: ReadonlySet<unknown>, path: Path): Path | undefined {
  if (typeof output !== 'object' || output === null || given.has(output) || hasToJson(output)) return undefined;
  if (mayHideData(output)) return path;
  for (const [name, member] of Object.entries(output)) {
    const place = hiddenPlace(member, given, [...path, Array.isArray(output) ? Number(name) : name]);
    if (place !== undefined) return place;
  }
  return undefined;
}
