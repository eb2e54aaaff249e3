/** Fetches all schemas that a schema refers to, because compiling it cannot wait for the registry. */
import { parseSchema, type AnySchema, type ResolveReference, type SchemaReference } from '@millrace/schema';
import { contextPrefix, MAX_REFERENCED_SCHEMAS, referencesWithin, resolverWithin } from '@millrace/schema/internal';
import type { SchemaInContext, SchemaRegistry, SubjectVersion } from './registry/registry-api.js';

type Versions = Pick<SchemaRegistry, 'version' | 'latestVersion'>;

/** References are resolved in the context of the schema. Each is fetched once, so a cycle ends. */
export async function fetchReferences(registry: Versions, schema: SchemaInContext): Promise<ResolveReference> {
  const found = new Map<string, SubjectVersion>();
  const resolve = resolverWithin(placeOf(schema), (subject, version) => found.get(keyOf(subject, version)));
  let waiting = qualifiedReferences(schema);
  while (waiting.length > 0) {
    const distinct = new Map(waiting.map((reference) => [keyOf(reference.subject, reference.version), reference]));
    const next = [...distinct].filter(([key]) => !found.has(key));
    if (found.size + next.length > MAX_REFERENCED_SCHEMAS)
      throw new RangeError(`the schema refers to more than ${MAX_REFERENCED_SCHEMAS} schemas`);
    await Promise.all(
      next.map(async ([key, { subject, version }]) =>
        found.set(key, await (version === -1 ? registry.latestVersion(subject) : registry.version(subject, version))),
      ),
    );
    waiting = next.flatMap(([, reference]) => resolve(reference)?.references ?? []);
  }
  return resolve;
}

/** Parses a schema with everything that it references. `isNew` applies the stricter rules for a schema that is being registered. */
export async function parseRegistered(registry: Versions, schema: SchemaInContext, isNew: boolean = false): Promise<AnySchema> {
  const resolve = await fetchReferences(registry, schema);
  return parseSchema(schema.schemaType, { schema: schema.schema, references: schema.references, resolve, isNew });
}

/** The key of a schema in a cache. The same text and references mean something else in another context. */
export function schemaKey(schema: SchemaInContext): string {
  return JSON.stringify([schema.schema, qualifiedReferences(schema)]);
}

/** What a schema counts for in a cache. The memory of its compiled form grows with these texts. */
export function schemaBytes({ schema }: { readonly schema: string }, { referenced }: AnySchema): number {
  return [...referenced.values()].reduce((sum, text) => sum + text.length, schema.length);
}

export function qualifiedReferences(schema: SchemaInContext): SchemaReference[] {
  return referencesWithin(placeOf(schema), schema.references);
}

function placeOf({ context, subject = '' }: SchemaInContext): string {
  return context === undefined ? subject : contextPrefix(context);
}

function keyOf(subject: string, version: number): string {
  return `${version} ${subject}`;
}
