/** Adds tags to the text of a schema, from the request or from the previous version. */
import { SchemaError } from '@millrace/schema';
import { taggedEntities, withTags, type EntityTags, type TagChange } from '@millrace/schema/internal';
import type { Registry } from './registry.js';
import { invalidSchema } from './registry-error.js';
import type { SchemaDraft, SchemaRequest } from './schema-request.js';
import type { StoredVersion } from './stored-version.js';

export function hasTags({ schemaTagsToAdd = [], schemaTagsToRemove = [] }: SchemaRequest): boolean {
  return schemaTagsToAdd.length > 0 || schemaTagsToRemove.length > 0;
}

/** @throws RegistryError 42201 if a path does not exist in the schema */
export function withRequestedTags(registry: Registry, subject: string, draft: SchemaDraft, request: SchemaRequest): SchemaDraft {
  if (!hasTags(request) || draft.schema.trim() === '') return draft;
  return withDraftTags(registry, subject, draft, { add: request.schemaTagsToAdd ?? [], remove: request.schemaTagsToRemove ?? [] });
}

/** @throws RegistryError 42201 */
export function withDraftTags(registry: Registry, subject: string, draft: SchemaDraft, change: TagChange): SchemaDraft {
  const parsed = registry.parsed.ofDraft(draft, { subject, isNew: false });
  try {
    return { ...draft, schema: withTags(parsed, change) };
  } catch (error) {
    if (error instanceof SchemaError) throw invalidSchema(error.message, error);
    throw error;
  }
}

/** Copies all tags of the previous version. Tags of records and fields that no longer exist are dropped. */
export function withPropagatedTags(
  registry: Registry,
  subject: string,
  draft: SchemaDraft,
  previous: StoredVersion | undefined,
): SchemaDraft {
  if (previous === undefined) return draft;
  return withExistingTags(registry, subject, draft, taggedEntities(registry.parsed.ofStored(previous)));
}

/** Each attempt parses and writes the whole schema. So all tags are tried at once, and then by halves to find those that have no place. */
function withExistingTags(registry: Registry, subject: string, draft: SchemaDraft, entities: readonly EntityTags[]): SchemaDraft {
  if (entities.length === 0) return draft;
  const parsed = registry.parsed.ofDraft(draft, { subject, isNew: false });
  try {
    return { ...draft, schema: withTags(parsed, { add: entities, remove: [] }) };
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
  }
  if (entities.length === 1) return draft;
  const half = entities.length >> 1;
  return withExistingTags(registry, subject, withExistingTags(registry, subject, draft, entities.slice(0, half)), entities.slice(half));
}
