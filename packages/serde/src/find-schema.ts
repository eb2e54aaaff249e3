/** Registers or looks up the application's schema. A registry compares texts, so other spellings of the schema are searched here. */
import { SchemaError, type AnySchema } from '@millrace/schema';
import { equivalenceKey } from '@millrace/schema/internal';
import type { FindOptions, OwnSchema } from './own-schema.js';
import { parseRegistered } from './references.js';
import type { RegisteredSchema, SchemaRegistry, SchemaToRegister, SubjectVersion } from './registry/registry-api.js';
import type { ListingRegistry } from './registry/registry-client.js';
import { RegistryError, undefinedIfNotFound } from './registry/registry-error.js';
import { contentOf } from './registry/schema-content.js';

/** Each version costs a request. An older one is found only by its exact text. */
export const MAX_SEARCHED_VERSIONS = 100;
export const INCOMPATIBLE = 409;
const SUBJECT_NOT_FOUND = 40401;

export async function findSchema(
  registry: SchemaRegistry,
  subject: string,
  own: OwnSchema,
  options: FindOptions,
): Promise<RegisteredSchema> {
  const { isRegistering, normalize } = options;
  const respelled = own.isPrinted ? await inOtherSpelling(registry, subject, own, options) : undefined;
  if (respelled !== undefined) return respelled;
  const schema = await own.toRegister(subject);
  const send = (content: SchemaToRegister): Promise<RegisteredSchema> =>
    isRegistering ? register(registry, subject, content, options) : registry.lookup(subject, content, { normalize });
  const has = async (content: SchemaToRegister): Promise<boolean> =>
    (await registry.lookup(subject, content, { normalize }).catch(undefinedIfUnusable)) !== undefined;
  // Reading a subject may find it in another context, but registering never does.
  for (const text of own.earlierTexts ?? []) if (await has({ ...schema, schema: text })) return send({ ...schema, schema: text });
  const kept = options.keepsSpelling === true && !(await has(schema)) ? await inOtherSpelling(registry, subject, own, options) : undefined;
  if (kept !== undefined) return kept;
  try {
    return await send(schema);
  } catch (error) {
    if (own.isPrinted || !(error instanceof RegistryError)) throw error;
    const mayHaveSpelling = isRegistering ? error.status === INCOMPATIBLE && own.isSameAs !== undefined : error.isNotFound;
    const found = mayHaveSpelling ? await inOtherSpelling(registry, subject, own, options) : undefined;
    if (found === undefined) throw error;
    return found;
  }
}

export async function register(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaToRegister,
  { checkNew, normalize }: Pick<FindOptions, 'checkNew' | 'normalize'>,
): Promise<RegisteredSchema> {
  await checkNew?.(content);
  return registry.register(subject, content, { normalize });
}

async function inOtherSpelling(
  registry: SchemaRegistry,
  subject: string,
  own: OwnSchema,
  options: FindOptions,
): Promise<RegisteredSchema | undefined> {
  let key: string | undefined;
  const { isSameAs = async (other: AnySchema) => equivalenceKey(other) === (key ??= equivalenceKey(own.parsed)) } = own;
  // A normalized text would be another spelling again.
  const asItIs = { ...options, normalize: false };
  let newestSpelling: SchemaToRegister | undefined;
  const ifSame = async (candidate: SubjectVersion): Promise<RegisteredSchema | undefined> => {
    const { schema, schemaType, references } = candidate;
    if (schemaType !== own.parsed.schemaType) return undefined;
    // Reading a subject may find it in another context, but registering never does.
    if (!(await isSameAs(await parseRegistered(registry, options.isRegistering ? { ...candidate, subject } : candidate)))) return undefined;
    // The registry still decides about metadata, rules and deleted versions.
    const spelling = contentOf({ ...options, schema, schemaType, ...(references && { references }) });
    newestSpelling ??= spelling;
    const found = await registry.lookup(subject, spelling);
    return options.isRegistering ? register(registry, subject, spelling, asItIs) : found;
  };
  const latest = await newestVersion(registry, subject).catch(undefinedIfUnusable);
  if (latest === undefined) return undefined;
  for (let version = latest.version; version > Math.max(0, latest.version - MAX_SEARCHED_VERSIONS); version--) {
    const candidate = version === latest.version ? Promise.resolve(latest) : registry.version(subject, version);
    const found = await candidate.then(ifSame).catch(undefinedIfUnusable);
    if (found !== undefined) return found;
  }
  if (!options.isRegistering || newestSpelling === undefined) return undefined;
  // Only the metadata or the rules are new. The registered text has tags that the printed one may lack.
  return register(registry, subject, newestSpelling, asItIs).catch(undefinedIfUnusable);
}

/** The latest version may come from a cache, so later ones count too. */
async function newestVersion(registry: SchemaRegistry, subject: string): Promise<SubjectVersion> {
  let newest = await registry.latestVersion(subject);
  for (let count = 0; count < MAX_SEARCHED_VERSIONS; count++) {
    const next = await registry.version(subject, newest.version + 1).catch(undefinedIfNotFound);
    if (next === undefined) break;
    newest = next;
  }
  return newest;
}

/** The versions that are not deleted, never from a cache. Undefined if the registry cannot list them. */
export async function liveVersions(registry: ListingRegistry, subject: string): Promise<number[] | undefined> {
  const versions = await registry.versions?.(subject).catch((error: unknown) => {
    // The client may come from another copy of this package.
    if ((error as Partial<RegistryError> | undefined)?.errorCode === SUBJECT_NOT_FOUND) return [];
    throw error;
  });
  return Array.isArray(versions) ? versions : undefined;
}

/** The latest version that is not deleted; undefined if the subject has none. */
export async function currentVersion(registry: ListingRegistry, subject: string): Promise<SubjectVersion | undefined> {
  const versions = await liveVersions(registry, subject);
  if (versions !== undefined) return versions.length === 0 ? undefined : registry.version(subject, versions.at(-1)!);
  // An application's own registry can report an unknown subject with any error.
  return registry
    .latestVersion(subject)
    .catch((error: unknown) => (error instanceof RegistryError ? undefinedIfNotFound(error) : undefined));
}

/** A client may be allowed to register but not to read, and an old version may be invalid. The exact text can still work then. */
export function undefinedIfUnusable(error: unknown): undefined {
  if (error instanceof SchemaError || (error instanceof RegistryError && !error.isUnavailable)) return undefined;
  throw error;
}
