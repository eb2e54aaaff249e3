/** Compares a schema with the versions of a subject. A registry also responds "compatible" if it had nothing to compare. */
import { checkCompatibility, type AnySchema, type CompatibilityResult } from '@millrace/schema';
import { compatibilityLevel } from '@millrace/schema/internal';
import { formatChanges, parseRegistered } from '@millrace/serde/internal';
import { RegistryError, type SchemaToRegister, type SubjectVersion } from '@millrace/serde/registry';
import { ToolError } from '../../cli/tool.js';
import { nested, readConcurrently } from './read-concurrently.js';
import { versionOf, type SchemaCall } from './schema-call.js';

export interface Verdict {
  /** As in the registry's API: nothing speaks against registering the schema. */
  readonly isCompatible: boolean;
  readonly isCompared: boolean;
  readonly messages: readonly string[];
}

export function compared({ isCompatible, differences }: CompatibilityResult): Verdict {
  return { isCompatible, isCompared: true, messages: differences.map(({ text }) => text) };
}

export function uncompared(reason: string): Verdict {
  return { isCompatible: true, isCompared: false, messages: [reason] };
}

/** A registry accepts these changes, and not every reader checks formats. So only `--strict-formats` fails for them. */
export function withFormatChanges(
  { flags, io }: Pick<SchemaCall, 'flags' | 'io'>,
  name: string,
  verdict: Verdict,
  changes: readonly string[],
): Verdict {
  if (changes.length === 0 || !verdict.isCompatible) return verdict;
  if (flags.strictFormats) return { ...verdict, isCompatible: false, messages: changes };
  for (const change of changes) io.err(`Warning: ${name}: ${change}. With --strict-formats, the check fails for this.`);
  return verdict;
}

/** @param local the schema with the imports from its directory, if they were found */
export async function checkSubject(
  { client, flags, io }: SchemaCall,
  subject: string,
  given: SchemaToRegister,
  local: AnySchema | undefined,
): Promise<Verdict> {
  const version = flags.version === undefined || flags.version === 'all' ? 'all' : versionOf(flags.version);
  // A registry cannot see files, and the registered versions of the imports may be older than they are.
  const isCheckedHere = local !== undefined && local.references.length > 0;
  if (!isCheckedHere) {
    const schema = local?.schemaType === 'AVRO' ? { ...given, schema: local.canonicalString } : given;
    const response = await client.checkCompatibility(subject, schema, version, { normalize: flags.normalize === true });
    if (!response.is_compatible) return { isCompatible: false, isCompared: true, messages: response.messages ?? [] };
  }
  const all = await client.versions(subject).catch(unless(404));
  if (all === null || all.length === 0) return uncompared('the subject does not exist');
  // An account for CI may be allowed to check schemas, but not to read settings.
  const own = await client.config(subject, { defaultToGlobal: true }).catch(unless(403, 404));
  const config = own?.compatibilityLevel === undefined ? { ...(await client.config().catch(unless(403))), ...own } : own;
  const level = compatibilityLevel(config.compatibilityLevel ?? '');
  if (level === 'NONE') return uncompared('the compatibility level is NONE');
  const group = config.compatibilityGroup;
  const accepted = { isCompatible: true, isCompared: true, messages: [] };
  const needsVersions = isCheckedHere || group !== undefined;
  if (!needsVersions && given.schemaType !== 'JSON') return accepted;
  const previous = [];
  const numbers = version === 'all' ? all.toReversed() : [version === 'latest' ? all.at(-1)! : version];
  const read = (number: number): Promise<SubjectVersion | null> =>
    client.version(subject, number).catch(needsVersions ? undefined : unless(403));
  const isTransitive = level?.endsWith('_TRANSITIVE') === true;
  const readAhead = isTransitive ? await readConcurrently(numbers, read, nested) : undefined;
  for (const [index, number] of numbers.entries()) {
    const stored = readAhead === undefined ? await read(number) : readAhead[index]!;
    if (stored === null) return accepted;
    if (group !== undefined && stored.metadata?.properties?.[group] !== undefined) continue;
    previous.unshift({ schema: await parseRegistered(client, stored), version: number });
    if (!isTransitive) break;
  }
  if (previous.length === 0) return uncompared(`all versions belong to a compatibility group (${group}), and a file does not`);
  const json =
    given.schemaType === 'JSON' ? (local ?? (await parseRegistered(client, { ...given, schemaType: 'JSON', subject }))) : undefined;
  // The subject's owner has accepted the formats in which the latest version differs from older ones.
  const changes = [...new Set(json && formatChanges(json, previous.at(-1)!.schema, level ?? 'BACKWARD'))];
  if (!isCheckedHere) return withFormatChanges({ flags, io }, subject, accepted, changes);
  if (level === undefined)
    throw new ToolError(`${subject}: checking a schema with imports needs permission to read the compatibility level`);
  const policy = config.compatibilityPolicy === 'LENIENT' ? 'LENIENT' : 'STRICT';
  return withFormatChanges({ flags, io }, subject, compared(checkCompatibility(local, previous, level, { policy })), changes);
}

export function unless(...statuses: number[]): (error: unknown) => null {
  return (error) => {
    if (error instanceof RegistryError && statuses.includes(error.status)) return null;
    throw error;
  };
}
