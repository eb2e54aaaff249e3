/** A registry accepts a new property only in a closed object. An object that strips unknown members can be closed, because no record has any. */
import { hasMembers } from '@millrace/serialization';
import { mapped, memberOf, type SchemaObject } from './stable-schema.js';
import { branchesOf, matchingBranch, outputBranch } from './union-branches.js';

/** A part of `allOf` does not name all members, and a definition may also be used below a transformation. So both stay open. */
const walked = ['items', 'prefixItems', 'additionalProperties'];
const unions = ['anyOf', 'oneOf'];

/**
 * Closes the objects that are closed in `output`, the schema's output side. An object that is open in the `earlier` version stays open,
 * because the records of that version may have any member. A new object follows the one that contains it, and a new branch of a
 * union is also closed if an earlier branch is.
 */
export function closedObjects(schema: unknown, output: unknown, earlier: unknown, describesInput: boolean): unknown {
  // A transformation may store an inner object in a private field, so a record can hold all of one that has only unknown members.
  const staysOpen = (node: SchemaObject): boolean => describesInput && node !== schema && !hasRequired(node);
  return closedPart(staysOpen, schema, output, earlier, earlier === undefined);
}

function hasRequired({ required }: SchemaObject): boolean {
  return Array.isArray(required) && required.length > 0;
}

function closedPart(
  staysOpen: (node: SchemaObject) => boolean,
  schema: unknown,
  output: unknown,
  earlier: unknown,
  mayClose: boolean,
): unknown {
  if (Array.isArray(schema) && Array.isArray(output))
    return schema.map((item, index) =>
      closedPart(staysOpen, item, output[index], Array.isArray(earlier) ? earlier[index] : undefined, mayClose),
    );
  if (!hasMembers(schema) || !hasMembers(output)) return schema;
  const isClosing = hasMembers(earlier) && 'properties' in earlier ? isClosed(earlier) : mayClose;
  const node: SchemaObject = { ...schema };
  for (const keyword of walked)
    if (keyword in node) node[keyword] = closedPart(staysOpen, node[keyword], output[keyword], memberOf(earlier, keyword), isClosing);
  for (const keyword of unions) {
    const branches = node[keyword];
    if (!Array.isArray(branches) || !Array.isArray(output[keyword])) continue;
    const closesNew = isClosing || branchesOf(earlier).some(isClosed);
    node[keyword] = branches.map((one, index) =>
      closedPart(staysOpen, one, outputBranch(one, index, output), matchingBranch(one, index, earlier), closesNew),
    );
  }
  const { properties } = schema;
  const made = output['properties'];
  if (!hasMembers(properties) || !hasMembers(made)) return node;
  const known = memberOf(earlier, 'properties');
  node['properties'] = Object.fromEntries(
    Object.entries(properties).map(([name, one]) => [
      name,
      closedPart(staysOpen, one, memberOf(made, name), memberOf(known, name), isClosing),
    ]),
  );
  const strips = output['additionalProperties'] === false && Object.keys(made).every((name) => Object.hasOwn(properties, name));
  if (isClosing && strips && (isClosed(earlier) || !staysOpen(schema))) node['additionalProperties'] ??= false;
  return node;
}

function isClosed(schema: unknown): boolean {
  return memberOf(schema, 'additionalProperties') === false;
}

export function openObjectCount(text: string): number {
  let count = 0;
  mapped(JSON.parse(text), (node) => {
    if ('properties' in node && !('additionalProperties' in node)) count++;
    return node;
  });
  return count;
}
