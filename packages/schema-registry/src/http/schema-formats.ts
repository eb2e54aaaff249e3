/** The forms in which a request can ask for a schema: `format`, `referenceFormat` and `findTags`. */
import { taggedEntities, type EntityTags } from '@millrace/schema/internal';
import { contextOf, DEFAULT_CONTEXT, qualifiedWithin } from '../core/qualified-subject.js';
import type { Registry } from '../core/registry.js';
import type { StoredVersion } from '../core/stored-version.js';
import type { Call } from './call.js';

/** Returns the schema text as `format` wants it, for example `resolved` or `serialized`. Other values give the text as stored. */
export function formattedSchema(registry: Registry, stored: StoredVersion, format: string | undefined): string {
  if (format === undefined || format.trim() === '') return stored.content.schema;
  return registry.parsed.ofStored(stored).formattedString(format);
}

/** Adds the context to references, so that they still hold when the schema is copied to another context. */
export function withQualifiedReferences(stored: StoredVersion): StoredVersion {
  if (contextOf(stored.subject) === DEFAULT_CONTEXT) return stored;
  const references = stored.content.references.map((reference) => ({
    ...reference,
    subject: qualifiedWithin(stored.subject, reference.subject),
  }));
  return { ...stored, content: { ...stored.content, references } };
}

/** Returns the tagged records and fields that have any of the tags in `findTags`; `*` stands for all tags. */
export function foundTags(call: Call, stored: StoredVersion): { readonly schemaTags?: readonly EntityTags[] } {
  const wanted = call
    .texts('findTags')
    .flatMap((text) => text.split(','))
    .filter((tag) => tag !== '');
  if (wanted.length === 0) return {};
  const found = taggedEntities(call.registry.parsed.ofStored(stored)).filter(
    ({ tags }) => wanted.includes('*') || tags.some((tag) => wanted.includes(tag)),
  );
  return found.length === 0 ? {} : { schemaTags: found };
}
