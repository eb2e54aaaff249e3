/** Removes from a converted JSON Schema what varies between versions of the library, or between starts of a program. */
import { hasMembers } from '@millrace/serialization';

export type SchemaObject = Record<string, unknown>;
/** Whether the application wrote a pattern. The others are the library's spelling of a format, such as that of an e-mail address. */
export type IsOwnPattern = (pattern: string, node: SchemaObject) => boolean;

const holdsSchemas: ReadonlySet<string> = new Set(
  `items prefixItems additionalItems unevaluatedItems contains additionalProperties unevaluatedProperties propertyNames
  allOf anyOf oneOf not if then else`.split(/\s+/),
);
const namesSchemas: ReadonlySet<string> = new Set(['properties', 'patternProperties', 'dependentSchemas', '$defs', 'definitions']);

/** A schema that has nothing to remove keeps its text. */
export function stableSchema(schema: unknown, isOwnPattern: IsOwnPattern): unknown {
  return withoutLibraryPatterns(withoutDefaults(schema), isOwnPattern);
}

/**
 * Like `withoutDefaults`, for the version after `registered`. A property stays required if it is there, because its readers may have no
 * default. A format keeps the pattern that it has there, which another version of the library may have printed, and a tuple
 * stays without a length.
 */
export function withoutDefaultsAfter(schema: unknown, registered: unknown, isOwnPattern: IsOwnPattern): unknown {
  const hasLibraryPattern = (node: SchemaObject): boolean => typeof node['pattern'] === 'string' && !isOwnPattern(node['pattern'], node);
  const aligned = (stripped: unknown, original: unknown, earlier: unknown): unknown => {
    if (Array.isArray(stripped)) return stripped.map((item, index) => aligned(item, listOf(original)[index], listOf(earlier)[index]));
    if (!hasMembers(stripped) || !hasMembers(earlier)) return stripped;
    const node = Object.fromEntries(
      Object.entries(stripped).map(([name, member]) => [name, aligned(member, memberOf(original, name), memberOf(earlier, name))]),
    );
    const wanted = new Set([...listOf(stripped['required']), ...listOf(earlier['required'])]);
    const required = listOf(memberOf(original, 'required')).filter((name) => wanted.has(name));
    if (required.length > 0) node['required'] = required;
    const hasSameFormat = node['format'] !== undefined && node['format'] === earlier['format'];
    if (hasSameFormat && hasLibraryPattern(node) && hasLibraryPattern(earlier)) node['pattern'] = earlier['pattern'];
    if (isTuple(node) && isTuple(earlier) && !Object.keys(earlier).some((name) => isTupleLength(earlier, name)))
      for (const name of Object.keys(node)) if (isTupleLength(node, name)) delete node[name];
    return node;
  };
  return aligned(withoutDefaults(mapped(schema, withDefaultOfBranch)), schema, registered);
}

/**
 * A string that is equal for all conversions of one schema, whatever the version of the library and the values of the defaults. A
 * property with a default counts as optional.
 */
export function looseKey(schema: unknown, isOwnPattern: IsOwnPattern): string {
  const loose = mapped(withoutDefaults(schema), (node) => {
    const copy = inOneSpelling(withPatterns(node, isOwnPattern, '*'));
    if (isTuple(copy)) for (const name of Object.keys(copy)) if (isTupleLength(copy, name)) delete copy[name];
    // Where there is a pattern, versions of zod differ in whether they also name a format.
    if (/^(?:starts_with|ends_with|includes|time)$/.test(String(copy['format']))) delete copy['format'];
    if (copy['format'] === 'date-time' && 'pattern' in copy) delete copy['format'];
    // They also differ in what they say about the keys of a record.
    const keys = copy['propertyNames'];
    if (hasMembers(keys) && !('properties' in copy)) delete copy['required'];
    if (hasMembers(keys) && (keys['type'] === 'number' || (keys['pattern'] === '*' && !('format' in keys))))
      copy['propertyNames'] = { type: 'string' };
    if (Array.isArray(copy['required'])) copy['required'] = (copy['required'] as string[]).toSorted();
    return copy;
  });
  return JSON.stringify(loose, sorted);
}

/** The text of a schema without the keywords that only describe it, and with sorted members. */
export function withoutAnnotations(text: string): string {
  const isKept = ([keyword]: [string, unknown]): boolean => !/^(?:title|description|\$comment|examples|deprecated)$/.test(keyword);
  return JSON.stringify(
    mapped(JSON.parse(text), (node) => Object.fromEntries(Object.entries(node).filter(isKept))),
    sorted,
  );
}

function sorted(_name: string, part: unknown): unknown {
  return hasMembers(part) ? Object.fromEntries(Object.entries(part).toSorted(([one], [other]) => (one < other ? -1 : 1))) : part;
}

export function withoutLibraryPatterns(schema: unknown, isOwnPattern: IsOwnPattern): unknown {
  return mapped(schema, (node) => inOneSpelling(withPatterns(node, isOwnPattern)));
}

/** zod and ArkType put further patterns of a string into `allOf`. */
export function patternsOf(node: SchemaObject): string[] {
  return [node, ...listOf(node['allOf']).filter(isBarePattern)]
    .map((part) => memberOf(part, 'pattern'))
    .filter((one) => typeof one === 'string');
}

/** Calls `change` for each schema object, inner ones first. */
export function mapped(schema: unknown, change: (node: SchemaObject) => SchemaObject): unknown {
  if (Array.isArray(schema)) return schema.map((item) => mapped(item, change));
  if (!hasMembers(schema)) return schema;
  const members = Object.entries(schema).map(([keyword, member]): [string, unknown] => {
    // The patterns of a string belong to the string's own object.
    if (keyword === 'allOf' && schema['type'] === 'string' && listOf(member).every(isBarePattern)) return [keyword, member];
    if (holdsSchemas.has(keyword)) return [keyword, mapped(member, change)];
    if (!namesSchemas.has(keyword) || !hasMembers(member)) return [keyword, member];
    return [keyword, Object.fromEntries(Object.entries(member).map(([name, one]) => [name, mapped(one, change)]))];
  });
  return change(Object.fromEntries(members));
}

/**
 * Nothing shows whether a default is a constant or was computed at the start, like a host name, so none is registered. Its property becomes
 * optional, because a registry accepts a new required property only with a default.
 */
function withoutDefaults(schema: unknown): unknown {
  const stripped = new Set<unknown>();
  return mapped(schema, (node) => {
    const required = listOf(node['required']);
    const remaining = required.filter((name) => !stripped.has(memberOf(node['properties'], String(name))));
    if (remaining.length < required.length) node['required'] = remaining;
    if (remaining.length === 0 && required.length > 0) delete node['required'];
    if (!('default' in node)) return node;
    delete node['default'];
    stripped.add(node);
    return node;
  });
}

/** zod prints the default of `.default('x').nullable()` inside of the union, although the whole property may be missing. */
export function withDefaultOfBranch(node: SchemaObject): SchemaObject {
  return listOf(node['anyOf']).some((branch) => memberOf(branch, 'default') !== undefined) ? { default: null, ...node } : node;
}

/** Drops the library's patterns, or puts `standIn` in their place. */
function withPatterns(node: SchemaObject, isOwnPattern: IsOwnPattern, standIn?: string): SchemaObject {
  const replaced = (part: SchemaObject): SchemaObject => {
    const { pattern, ...rest } = part;
    if (typeof pattern !== 'string' || isOwnPattern(pattern, node)) return part;
    return standIn === undefined ? rest : { ...part, pattern: standIn };
  };
  const copy = { ...replaced(node) };
  const parts = listOf(node['allOf']);
  if (node['type'] !== 'string' || parts.length === 0 || !parts.every(isBarePattern)) return copy;
  copy['allOf'] = parts.map(replaced).filter((part) => 'pattern' in part);
  if (listOf(copy['allOf']).length === 0) delete copy['allOf'];
  return copy;
}

/** zod prints a union of bare types as a list of types, and an intersection of objects as one object, since 4.5. */
function inOneSpelling(node: SchemaObject): SchemaObject {
  const options = listOf(node['anyOf']);
  if (!('type' in node) && options.length > 0 && options.every((option) => hasOnly(option, ['type']) && 'type' in option)) {
    const { anyOf: _anyOf, ...rest } = node;
    return { ...rest, type: [...new Set(options.flatMap((option) => memberOf(option, 'type')))] };
  }
  const parts = listOf(node['allOf']);
  const isObject = (part: unknown): boolean =>
    hasOnly(part, ['type', 'properties', 'required', 'additionalProperties']) && part['type'] === 'object' && !part['additionalProperties'];
  if ('type' in node || parts.length < 2 || !parts.every(isObject)) return node;
  const properties = parts.flatMap((part) => Object.entries(memberOf(part, 'properties') ?? {}));
  if (new Set(properties.map(([name]) => name)).size < properties.length) return node;
  const required = parts.flatMap((part) => listOf(memberOf(part, 'required')));
  const isClosed = parts.every((part) => memberOf(part, 'additionalProperties') === false);
  const { allOf: _allOf, ...rest } = node;
  return {
    ...rest,
    type: 'object',
    properties: Object.fromEntries(properties),
    ...(required.length > 0 && { required }),
    ...(isClosed && { additionalProperties: false }),
  };
}

function isTuple(node: SchemaObject): boolean {
  return 'prefixItems' in node || Array.isArray(node['items']);
}

/** zod prints these keywords since 4.5. */
function isTupleLength(tuple: SchemaObject, keyword: string): boolean {
  return ['items', 'additionalItems', 'minItems', 'maxItems'].includes(keyword) && typeof tuple[keyword] !== 'object';
}

function isBarePattern(part: unknown): part is SchemaObject {
  return hasOnly(part, ['type', 'pattern']) && 'pattern' in part;
}

function hasOnly(part: unknown, names: readonly string[]): part is SchemaObject {
  return hasMembers(part) && Object.keys(part).every((name) => names.includes(name));
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function memberOf(value: unknown, name: string): unknown {
  return hasMembers(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}
