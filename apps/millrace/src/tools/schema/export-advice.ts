/** Nothing in a file shows that `schema export` wrote it, so the advice is conditional, and the verdict stays. */
import { isDeepStrictEqual } from 'node:util';
import { looseKey, withoutLibraryPatterns } from '@millrace/serde/internal';
import type { SchemaRegistryClient, SchemaToRegister } from '@millrace/serde/registry';

/** What a registry reports if an export lacks the library's patterns, or has made a property with a default optional. */
const lostInExport: RegExp = /\b(?:PATTERN_ADDED|REQUIRED_ATTRIBUTE_ADDED)\b/;

export function exportAdvice(subject: string, reasons: readonly string[]): string | undefined {
  if (!reasons.some((reason) => lostInExport.test(reason))) return undefined;
  return `If \`schema export\` wrote the file and the schema is unchanged, export it with --subject ${subject}, to get the version that the subject has.`;
}

/** The schema ID is a part of a key's bytes, so a version that only respells the previous one can move keys to other partitions. */
export async function respellingWarning(
  client: SchemaRegistryClient,
  subject: string,
  version: number,
  { schemaType, schema, references }: SchemaToRegister,
): Promise<string | undefined> {
  if (schemaType !== 'JSON' || version <= 1 || subject.endsWith('-value')) return undefined;
  try {
    const previous = await client.version(subject, version - 1);
    if (!isDeepStrictEqual(previous.references ?? [], references ?? [])) return undefined;
    if (previous.schemaType !== 'JSON' || keyOf(previous.schema) !== keyOf(schema)) return undefined;
  } catch {
    // The schema is registered, so a previous version that is deleted or unreadable must not fail the command.
    return undefined;
  }
  return (
    `Warning: version ${version} differs from version ${version - 1} only in patterns, defaults or spelling. If subject ${subject} is ` +
    'for keys and `schema export` wrote the file, serializers can move them to other partitions: delete this version.'
  );
}

/** A file does not show which patterns the application wrote, so none counts. */
function keyOf(text: string): string {
  const isOwnPattern = (): boolean => false;
  return looseKey(withoutLibraryPatterns(JSON.parse(text), isOwnPattern), isOwnPattern);
}
