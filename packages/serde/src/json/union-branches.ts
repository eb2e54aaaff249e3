/** Finds a branch of a union in another form of its schema. Positions change when a branch is added, so the content decides. */
import { memberOf } from './stable-schema.js';

/** The branches of a union, and of the unions in it. Any other schema is its own only branch. */
export function branchesOf(schema: unknown): unknown[] {
  return unionOf(schema)?.flatMap(branchesOf) ?? [schema];
}

/** Undefined for a new branch. A schema that is compared with itself gets the same branch, so that a registered version is found again. */
export function matchingBranch(branch: unknown, index: number, schema: unknown): unknown {
  const inPlace = unionOf(schema)?.[index];
  const all = [...(inPlace === undefined ? [] : branchesOf(inPlace)), ...branchesOf(schema)];
  if (unionOf(branch) !== undefined) return { anyOf: all };
  const names = namesOf(branch);
  const distance = (other: unknown): number => 2 * new Set([...names, ...namesOf(other)]).size - names.length - namesOf(other).length;
  const candidates = all.filter((other) => memberOf(other, 'type') === memberOf(branch, 'type') && !hasOtherTag(branch, other));
  return candidates.toSorted((one, other) => distance(one) - distance(other))[0];
}

/** ArkType sorts the branches of each side by their content. The other libraries keep their positions. */
export function outputBranch(branch: unknown, index: number, output: unknown): unknown {
  const inPlace = unionOf(output)?.[index];
  return hasOtherTag(branch, inPlace) ? matchingBranch(branch, index, output) : inPlace;
}

function unionOf(schema: unknown): unknown[] | undefined {
  const branches = memberOf(schema, 'anyOf') ?? memberOf(schema, 'oneOf');
  return Array.isArray(branches) ? branches : undefined;
}

function namesOf(branch: unknown): string[] {
  return Object.keys(memberOf(branch, 'properties') ?? {});
}

/** Whether both list the values of a property, and have none in common. */
function hasOtherTag(branch: unknown, other: unknown): boolean {
  return namesOf(branch).some((name) => {
    const own = listedValues(branch, name);
    const others = listedValues(other, name);
    return own.length > 0 && others.length > 0 && !own.some((value) => others.includes(value));
  });
}

function listedValues(branch: unknown, name: string): unknown[] {
  const property = memberOf(memberOf(branch, 'properties'), name);
  return [memberOf(property, 'const') ?? memberOf(property, 'enum') ?? []].flat();
}
