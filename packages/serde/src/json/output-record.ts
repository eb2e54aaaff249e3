/** The record of `writes: 'output'`. */
import { pathText } from '@millrace/serialization';
import { hasToJson, mayHideData, partsOf, type Path } from './output-differences.js';
import { asJson, failuresOf, type RecordRules, type Steps } from './read-back.js';

/** `reject` gets the place at which a reader would not get the output back. */
export function* outputRecord(input: unknown, output: unknown, rules: RecordRules, reject: (place: string) => never): Steps<unknown> {
  // A record of null would delete the key.
  if (output === null || output === undefined) return reject(pathText([]));
  const { places } = yield* failuresOf(output, output, rules);
  if (places[0] !== undefined) return reject(pathText(places[0]));
  const record = asJson(output, rules);
  const hidden = record === output ? undefined : hiddenPlace(output, partsOf(input), []);
  if (hidden !== undefined) return reject(pathText(hidden));
  const misfit = rules.misfitOf?.(record);
  return misfit === undefined ? record : reject(misfit);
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
