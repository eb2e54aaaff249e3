/** The schema ID is a part of a key's bytes, so a version that only changes a comment would move keys for nothing. */
import { SchemaError, type AnySchema } from '@millrace/schema';
import { withoutAnnotations } from './json/stable-schema.js';
import { parseRegistered } from './references.js';
import type { SchemaToRegister, SubjectVersion } from './registry/registry-api.js';
import type { SchemaRegistryClient } from './registry/registry-client.js';
import { RegistryError, undefinedIfNotFound } from './registry/registry-error.js';

export interface KeySchemaOptions {
  readonly normalize?: boolean;
  /** For a schema that refers to versions which are only planned. */
  readonly parsed?: AnySchema;
}

/** The registration needs no permission to read, and has the better message for an invalid schema. */
const statusesLeftToRegistration: ReadonlySet<number> = new Set([401, 403, 404, 422]);

/** Returns the reason not to register a schema if a subject of keys lacks it, but has it with other comments. */
export async function keyCommentsRefusal(
  client: SchemaRegistryClient,
  subject: string,
  schema: SchemaToRegister,
  options: KeySchemaOptions = {},
): Promise<string | null> {
  if (!subject.endsWith('-key')) return null;
  const same = await versionWithOtherComments(client, subject, schema, options).catch((error: unknown) => {
    if (error instanceof SchemaError || (error instanceof RegistryError && statusesLeftToRegistration.has(error.status))) return null;
    throw error;
  });
  if (same === null) return null;
  return (
    `The schema differs from version ${same.version} of subject ${subject} only in comments or spelling, but a new ID would move keys to other partitions. ` +
    'Restore the text of that version and of its imports. To move the keys, use `millrace schema register --move-keys`, and give their serializers the new ID as useSchemaId.'
  );
}

async function versionWithOtherComments(
  client: SchemaRegistryClient,
  subject: string,
  schema: SchemaToRegister,
  { normalize = false, parsed }: KeySchemaOptions,
): Promise<SubjectVersion | null> {
  const numbers = await client.versions(subject);
  const own = withoutComments(parsed ?? (await parseRegistered(client, { schemaType: 'AVRO', ...schema, subject })));
  let same: SubjectVersion | null = null;
  for (const number of numbers) {
    const version = await client.version(subject, number);
    if (withoutComments(await parseRegistered(client, version)) !== own) continue;
    // A file does not have the metadata and rules of its version.
    const { metadata, ruleSet } = version;
    const content = { ...(metadata && { metadata }), ...(ruleSet && { ruleSet }), ...schema };
    if (parsed === undefined && (await client.lookup(subject, content, { normalize }).catch(undefinedIfNotFound)) !== undefined)
      return null;
    same = version;
  }
  return same;
}

/** The canonical text of a Protobuf file has no comments. */
export function withoutComments({ schemaType, canonicalString, referenced }: AnySchema): string {
  const bare = (text: string): unknown => {
    if (schemaType === 'AVRO') return JSON.parse(text, (name, value: unknown) => (name === 'doc' ? undefined : value));
    return schemaType === 'JSON' ? withoutAnnotations(text) : text;
  };
  return JSON.stringify([schemaType, ...[canonicalString, ...referenced.values()].map(bare)]);
}
