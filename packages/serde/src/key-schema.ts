/** The schema ID is a part of a key's bytes. So keys get a new version only if the program or the subject's owner asks for one. */
import type { SchemaFormat } from './codec.js';
import { currentVersion, findSchema, MAX_SEARCHED_VERSIONS, undefinedIfUnusable } from './find-schema.js';
import { withoutComments } from './key-comments.js';
import type { FindOptions, OwnSchema } from './own-schema.js';
import { parseRegistered } from './references.js';
import type { RegisteredSchema, SchemaRegistry, SubjectVersion } from './registry/registry-api.js';
import { RegistryError, undefinedIfNotFound } from './registry/registry-error.js';
import { contentOf } from './registry/schema-content.js';

class NewVersion extends Error {}

/** In the options of a serializer that treats keys like values, as Confluent's converters do. */
export const registersEveryChange: unique symbol = Symbol('registersEveryChange');

/**
 * The existing version that keys are written with; undefined if the subject has no version yet, or if `mayMove` and the encoding is new.
 *
 * @throws TypeError if no version has the encoding of the serializer's schema, or several have it and none is that schema
 */
export async function existingKeySchema(
  registry: SchemaRegistry,
  subject: string,
  own: OwnSchema,
  format: SchemaFormat<unknown>,
  options: FindOptions,
  mayMove: boolean,
): Promise<RegisteredSchema | undefined> {
  const latest = await currentVersion(registry, subject).catch(explainDenied);
  if (latest === undefined) return undefined;
  // A serializer that does not register has already looked for its own version.
  const exact = options.isRegistering ? await ownVersion(registry, subject, own, options) : undefined;
  if (exact !== undefined) return exact;
  const same = await withSameEncoding(registry, latest, own, format, options);
  if (same.length > 1)
    throw new TypeError(`subject ${subject} lacks the schema of the keys, but several versions have its encoding: ` + choiceAdvice(same));
  if (same.length === 1 || mayMove) return same[0];
  throw new TypeError(
    `the schema of the keys differs from every version of subject ${subject}, and a new schema ID would move keys to other partitions. ` +
      `To keep the existing keys, restore their schema, or set useSchemaId to their ID, which is ${latest.id} for the latest version. ` +
      'To move them, register the new version yourself, or set autoRegister: true',
  );
}

/**
 * Nothing shows which of two versions that differ only in comments the topic's keys have, not even the program's own text.
 * @throws TypeError if `chosen` is one of such versions
 */
export async function refuseCommentedVersions(registry: SchemaRegistry, subject: string, chosen: RegisteredSchema): Promise<void> {
  const latest = await currentVersion(registry, subject).catch(explainDenied);
  if (latest === undefined || latest.version === 1) return;
  const versions: SubjectVersion[] = [latest];
  for (let version = latest.version - 1; version > Math.max(0, latest.version - MAX_SEARCHED_VERSIONS); version--) {
    const found = await registry.version(subject, version).catch(undefinedIfUnusable);
    if (found !== undefined) versions.unshift(found);
  }
  const meaningOf = async (schema: RegisteredSchema): Promise<string> =>
    JSON.stringify([withoutComments(await parseRegistered(registry, schema)), schema.metadata, schema.ruleSet]);
  const own = await meaningOf(versions.find(({ id }) => id === chosen.id) ?? { subject, ...chosen });
  const same: SubjectVersion[] = [];
  for (const version of versions) if ((await meaningOf(version).catch(undefinedIfUnusable)) === own) same.push(version);
  if (same.every(({ id }) => id === chosen.id)) return;
  throw new TypeError(
    `subject ${subject} has versions of the keys' schema that differ only in comments or spelling: ${choiceAdvice(same)}. Or permanently delete the version that no key has, and give the program the text of the other`,
  );
}

function choiceAdvice(versions: readonly RegisteredSchema[]): string {
  return (
    `${versions.map(({ version, id }) => `version ${version} (ID ${id})`).join(', ')}. The wrong one would move keys to other partitions. ` +
    "Leave out autoRegister, and set useSchemaId to the ID that the topic's keys have. It is in the four bytes after a key's first byte"
  );
}

function explainDenied(error: unknown): never {
  if (!(error instanceof RegistryError) || error.status !== 403) throw error;
  const { message, status, errorCode, url } = error;
  const advice = 'A serializer of keys reads its subject to keep their schema ID. Give it that permission';
  throw new RegistryError(`${message.replace(/\.$/, '')}. ${advice}`, { status, errorCode, url, cause: error });
}

/** Runs the usual search, which decides between several versions of one schema, and stops it before it adds a version. */
async function ownVersion(
  registry: SchemaRegistry,
  subject: string,
  own: OwnSchema,
  options: FindOptions,
): Promise<RegisteredSchema | undefined> {
  const checkNew: FindOptions['checkNew'] = async (content) => {
    // A deleted version gets its ID back when it is registered again.
    const lookup = (normalize: boolean) => registry.lookup(subject, content, { normalize, deleted: true }).catch(undefinedIfNotFound);
    if (((await lookup(false)) ?? (options.normalize ? await lookup(true) : undefined)) === undefined) throw new NewVersion();
    await options.checkNew?.(content);
  };
  try {
    return await findSchema(registry, subject, own, { ...options, checkNew, keepsSpelling: own.isSameAs !== undefined && !own.isPrinted });
  } catch (error) {
    if (error instanceof NewVersion) return undefined;
    throw error;
  }
}

/** Oldest first, and one for each ID. */
async function withSameEncoding(
  registry: SchemaRegistry,
  latest: SubjectVersion,
  own: OwnSchema,
  format: SchemaFormat<unknown>,
  { metadata, ruleSet }: FindOptions,
): Promise<RegisteredSchema[]> {
  const { subject } = latest;
  const encoding = format.encodingOf(own.parsed, own.recordName);
  const ifSame = async (candidate: SubjectVersion): Promise<RegisteredSchema | undefined> => {
    if (candidate.schemaType !== format.schemaType) return undefined;
    const parsed = await parseRegistered(registry, candidate);
    if (!(own.hasEncodingOf?.(parsed) ?? format.encodingOf(parsed, own.recordName) === encoding)) return undefined;
    // Rules and their tags can change the bytes, so the version must have those of the program. The lookup also skips a deleted version.
    const found = await registry.lookup(
      subject,
      contentOf({ ...candidate, ...(metadata?.tags && { metadata }), ...(ruleSet && { ruleSet }) }),
    );
    if (format.schemaType !== 'AVRO') return found;
    // The program's defaults fill in the fields that a key lacks.
    const { schema, references = [] } = await own.toRegister(subject);
    return { ...found, schema, references };
  };
  const byId = new Map<number, RegisteredSchema>();
  for (let version = latest.version; version > Math.max(0, latest.version - MAX_SEARCHED_VERSIONS); version--) {
    const found = await registry.version(subject, version).then(ifSame).catch(undefinedIfUnusable);
    if (found !== undefined) byId.set(found.id, found);
  }
  return [...byId.values()].toReversed();
}
