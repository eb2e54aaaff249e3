/** Registers or looks up the application's schema. A registry compares texts, so other spellings of the schema are searched here. */
import { SchemaError, type AnySchema } from '@millrace/schema';
import { equivalenceKey } from '@millrace/schema/internal';
import type { FindOptions, OwnSchema } from './own-schema.js';
import { parseRegistered } from './references.js';
import type { RegisteredSchema, SchemaRegistry, SchemaToRegister, SubjectVersion } from './registry/registry-api.js';
import { RegistryError, undefinedIfNotFound } from './registry/registry-error.js';
import { contentOf } from './registry/schema-content.js';

/** Each version costs a request. An older one is found only by its exact text. */
export const MAX_SEARCHED_VERSIONS = 100;
export const INCOMPATIBLE = 409;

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
  const alternative = await own.alternative?.toRegister(subject);
  const known = alternative && (await registry.lookup(subject, alternative, { normalize }).catch(undefinedIfUnusable));
  // Reading a subject may find it in another context, but registering never does.
  if (alternative !== undefined && known !== undefined)
    return isRegistering ? registry.register(subject, alternative, { normalize }) : known;
  if (isRegistering && own.keepsSpellingIn?.(subject) === true) {
    const exact = await registry.lookup(subject, schema, { normalize }).catch(undefinedIfUnusable);
    const kept = exact === undefined ? await inOtherSpelling(registry, subject, own, options) : undefined;
    if (kept !== undefined) return kept;
  }
  const warn = isRegistering ? own.spellingWarningIn?.(subject) : undefined;
  const isNew = warn !== undefined && (await registry.lookup(subject, schema, { normalize }).catch(undefinedIfUnusable)) === undefined;
  const replaced = isNew ? await inOtherSpelling(registry, subject, own, { ...options, isRegistering: false }) : undefined;
  try {
    const found = await (isRegistering
      ? registry.register(subject, schema, { normalize })
      : registry.lookup(subject, schema, { normalize }));
    if (replaced !== undefined) warn!(replaced.version);
    return found;
  } catch (error) {
    if (own.isPrinted || !(error instanceof RegistryError)) throw error;
    const mayHaveSpelling = isRegistering ? error.status === INCOMPATIBLE && own.isSameAs !== undefined : error.isNotFound;
    if (!mayHaveSpelling) throw error;
    let found = await inOtherSpelling(registry, subject, own, options);
    if (isRegistering) found ??= await registerAfterLatest(registry, subject, own, options);
    if (found === undefined) throw error;
    return found;
  }
}

async function registerAfterLatest(
  registry: SchemaRegistry,
  subject: string,
  own: OwnSchema,
  { normalize }: FindOptions,
): Promise<RegisteredSchema | undefined> {
  if (own.textsAfter === undefined) return undefined;
  const latest = await newestVersion(registry, subject).catch(undefinedIfUnusable);
  const rejected = await own.toRegister(subject);
  // A client that may not read the subject has only its own text to go by.
  const texts = own.textsAfter(latest?.schemaType === own.parsed.schemaType ? latest.schema : rejected.schema);
  for (const schema of new Set(texts)) {
    const registered = await registry.register(subject, { ...rejected, schema }, { normalize }).catch(undefinedIfUnusable);
    if (registered !== undefined) return registered;
  }
  return undefined;
}

async function inOtherSpelling(
  registry: SchemaRegistry,
  subject: string,
  own: OwnSchema,
  options: FindOptions,
): Promise<RegisteredSchema | undefined> {
  let key: string | undefined;
  const { isSameAs = async (other: AnySchema) => equivalenceKey(other) === (key ??= equivalenceKey(own.parsed)) } = own;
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
    return options.isRegistering ? registry.register(subject, spelling) : found;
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
  return registry.register(subject, newestSpelling).catch(undefinedIfUnusable);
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

/** A client may be allowed to register but not to read, and an old version may be invalid. The exact text can still work then. */
export function undefinedIfUnusable(error: unknown): undefined {
  if (error instanceof SchemaError || (error instanceof RegistryError && !error.isUnavailable)) return undefined;
  throw error;
}
