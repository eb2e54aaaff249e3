/** A registry ignores `format`, the keys of maps, and a new `enum` in a union. A reader with zod, Valibot or ArkType enforces them. */
import { checkCompatibility, parseSchema, type AnySchema, type CompatibilityLevel } from '@millrace/schema';
import { mapped, type SchemaObject } from './stable-schema.js';

/** The name of a made-up property that stands for the keys of a map. */
const KEYS = 'keys-of-the-map';

/** The reasons why a reader would reject records for their formats or keys. Empty if the registry's own check finds a difference. */
export function formatChanges(schema: AnySchema, earlier: AnySchema, level: CompatibilityLevel): string[] {
  const hasMaps = [schema, earlier].some(({ canonicalString }) => canonicalString.includes('"propertyNames"'));
  const ofKeys = hasMaps ? hiddenChanges(schema, earlier, level, keysAsProperty) : [];
  return [
    ...hiddenChanges(schema, earlier, level, formatAsPattern),
    ...ofKeys.map((text) => text.replace(`properties/${KEYS}`, 'propertyNames')),
  ];
}

type Rewrite = (node: SchemaObject) => SchemaObject;

/** `rewrite` turns a constraint that the registry's check ignores into one that it compares. */
function hiddenChanges(schema: AnySchema, earlier: AnySchema, level: CompatibilityLevel, rewrite: Rewrite): string[] {
  const pair = [schema, earlier];
  const texts = pair.flatMap(({ canonicalString, referenced }) => [canonicalString, ...referenced.values()]);
  if (pair.some(({ schemaType }) => schemaType !== 'JSON') || !texts.some((text) => /"(?:format|enum|const)"/.test(text))) return [];
  if (!checkCompatibility(schema, [{ schema: earlier, version: 0 }], level).isCompatible) return [];
  const { differences } = checkCompatibility(
    rewrittenSchema(schema, rewrite),
    [{ schema: rewrittenSchema(earlier, rewrite), version: 0 }],
    level,
  );
  return differences.map(({ path, direction }) => {
    const [reader, writer] = direction === 'BACKWARD' ? ['new', 'old'] : ['old', 'new'];
    return `the ${reader} schema requires a format or value at ${path.replace(/\/pattern$/, '')} that ${writer} records may not have`;
  });
}

function rewrittenSchema({ canonicalString, referenced }: AnySchema, rewrite: Rewrite): AnySchema {
  const rewritten = (text: string): string => JSON.stringify(mapped(JSON.parse(text), rewrite));
  return parseSchema('JSON', {
    schema: rewritten(canonicalString),
    references: [...referenced.keys()].map((name) => ({ name, subject: name, version: 1 })),
    resolve: ({ name }) => ({ schema: rewritten(referenced.get(name)!), references: [], version: 1 }),
  });
}

/** Every object gets the property. Otherwise a map that becomes an object would seem to lose it. */
function keysAsProperty(node: SchemaObject): SchemaObject {
  if (node['type'] !== 'object') return node;
  const properties = node['properties'] as SchemaObject | undefined;
  const names = Object.keys(properties ?? {});
  const isClosed = node['additionalProperties'] === false && !('patternProperties' in node);
  if (isClosed && names.length === 0) return node;
  const keys = { ...(isClosed ? { enum: names } : (node['propertyNames'] as SchemaObject | undefined)), type: 'string' };
  return { ...node, properties: { ...properties, [KEYS]: formatAsPattern(keys) } };
}

/** The check compares patterns by their text, through unions and references. So it can compare the names of formats in their place. */
function formatAsPattern({ pattern, ...node }: SchemaObject): SchemaObject {
  const { type } = node;
  // OpenAPI's `password`, and a format of another type such as `double`, only describe a value.
  const isAnnotation = node['format'] === 'password' || (type !== undefined && ![type].flat().includes('string'));
  const format = isAnnotation ? undefined : node['format'];
  if (format === undefined && ('enum' in node || 'const' in node)) {
    // In a union, a registry takes the type of an enum for a branch that accepts any value. A made-up constraint prevents that.
    if (type === 'string') return { ...node, pattern: 'listed' };
    if (type === 'number' || type === 'integer') return { multipleOf: 1, ...node };
  }
  // Only some versions of zod give these patterns a name.
  if (typeof format !== 'string' || (pattern !== undefined && /^(?:starts_with|ends_with|includes|time)$/.test(format))) return node;
  return { ...node, pattern: format.replaceAll(/\W/g, '-') };
}
