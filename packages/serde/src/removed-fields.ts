/** Tells a serializer that is behind its subject from one that is ahead of it. Only the first may drop a field that the subject lacks. */
import type { AnySchema } from '@millrace/schema';
import { MAX_SEARCHED_VERSIONS, undefinedIfUnusable } from './find-schema.js';
import type { OwnSchema } from './own-schema.js';
import { parseRegistered } from './references.js';
import type { RegisteredSchema, SchemaRegistry } from './registry/registry-api.js';
import { contentOf } from './registry/schema-content.js';

/** The fields of the versions before `chosen`, as far as needed to find those that the serializer has and `chosen` lacks. */
export async function earlierFields(
  registry: SchemaRegistry,
  own: OwnSchema,
  chosen: RegisteredSchema & { readonly subject: string },
  parsed: AnySchema,
  fieldsOf: (schema: AnySchema) => ReadonlySet<string>,
): Promise<ReadonlySet<string>> {
  const { subject } = chosen;
  const present = fieldsOf(parsed);
  const missing = [...fieldsOf(own.parsed)].filter((field) => !present.has(field));
  const fields = new Set<string>();
  if (missing.length === 0) return fields;
  const version = chosen.version ?? (await registry.lookup(subject, contentOf(chosen)).catch(undefinedIfUnusable))?.version ?? 0;
  // A lookup also finds a version that is very old or soft-deleted.
  const registered = await registry.lookup(subject, await own.toRegister(subject), { deleted: true }).catch(undefinedIfUnusable);
  if (registered !== undefined && registered.version < version) return fieldsOf(own.parsed);
  for (let earlier = version - 1; earlier > Math.max(0, version - MAX_SEARCHED_VERSIONS); earlier--) {
    const schema = await registry
      .version(subject, earlier)
      .then((found) => parseRegistered(registry, found))
      .catch(undefinedIfUnusable);
    if (schema?.schemaType === parsed.schemaType) for (const field of fieldsOf(schema)) fields.add(field);
    if (missing.every((field) => fields.has(field))) break;
  }
  return fields;
}
