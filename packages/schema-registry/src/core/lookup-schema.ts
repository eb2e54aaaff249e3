/** Finds the version of a subject that has a given schema. */
import type { AnySchema } from '@millrace/schema';
import { textWithoutDefaultJsonNames } from '@millrace/schema/internal';
import { canonicalSchema, knownGuid, type CanonicalSchema } from './canonical-schema.js';
import { populatedContract } from './populated-draft.js';
import { confluentVersionOf, isSameContract, withoutConfluentVersion } from './data-contract.js';
import { contextOf, contextPrefix, DEFAULT_CONTEXT } from './qualified-subject.js';
import { anything, type MayRead } from './find-version.js';
import { configOf, type Registry } from './registry.js';
import { isRegistryError } from './parsed-schemas.js';
import { schemaNotFound, subjectNotFound } from './registry-error.js';
import { draftOf, type SchemaDraft, type SchemaRequest } from './schema-request.js';
import type { StoredVersion } from './stored-version.js';
import { withRequestedTags } from './tagged-draft.js';

export interface LookupOptions {
  readonly normalize?: boolean;
  readonly deleted?: boolean;
  /** Compares with the latest version only. */
  readonly latestOnly?: boolean;
  readonly mayRead?: MayRead;
  /** Only for a second search, because a version with exactly the requested text must win over any other. */
  readonly ignoresDefaultJsonNames?: boolean;
}

/**
 * A subject without a context is searched in all contexts that the caller may read, the default one first. @throws RegistryError
 * 40401, 40403, 42201
 */
export function lookupSchema(registry: Registry, subject: string, request: SchemaRequest, options: LookupOptions = {}): StoredVersion {
  const search = (how: LookupOptions): StoredVersion | undefined =>
    lookupInSubject(registry, subject, request, how) ?? lookupInOtherContexts(registry, subject, request, how);
  const found = search(options) ?? (request.schemaType === 'PROTOBUF' ? search({ ...options, ignoresDefaultJsonNames: true }) : undefined);
  if (found !== undefined) return found;
  if (!registry.state.versions(subject).some((stored) => options.deleted === true || !stored.deleted)) throw subjectNotFound(subject);
  throw schemaNotFound();
}

/** Tries the schema as sent, then with the metadata and rules that registering would add. */
export function lookupInSubject(
  registry: Registry,
  subject: string,
  request: SchemaRequest,
  options: LookupOptions,
): StoredVersion | undefined {
  if ((request.schema ?? '').trim() === '') return undefined;
  const draft = withRequestedTags(registry, subject, draftOf(request), request);
  const found = lookupDraft(registry, subject, draft, options);
  const latest = registry.state.latest(subject);
  if (found !== undefined || latest === undefined) return found;
  const populated = populatedContract(configOf(registry, subject), draft, latest, null);
  if (isSameContract(populated.metadata, draft.metadata) && isSameContract(populated.ruleSet, draft.ruleSet)) return undefined;
  return lookupDraft(registry, subject, populated, options);
}

export function lookupDraft(
  registry: Registry,
  subject: string,
  draft: SchemaDraft,
  { normalize = false, deleted = false, latestOnly = false, ignoresDefaultJsonNames = false }: LookupOptions,
): StoredVersion | undefined {
  const normalizes = normalize || configOf(registry, subject).normalize === true;
  const visible = registry.state.versions(subject).filter((stored) => deleted || !stored.deleted);
  const versions = latestOnly ? visible.slice(-1) : visible;
  const withGuid = (guid: string): StoredVersion | undefined => versions.findLast((stored) => stored.content.guid === guid);
  const guid = knownGuid(registry, subject, draft, normalizes);
  const known = guid === undefined ? undefined : withGuid(guid);
  if (known !== undefined) return known;
  const canonical = canonicalSchema(registry, subject, draft, { isNew: false, normalize: normalizes });
  if (ignoresDefaultJsonNames) return withOtherJsonNames(registry, canonical, versions);
  return withGuid(canonical.content.guid) ?? versions.findLast((stored) => meansTheSame(registry, canonical, stored));
}

/**
 * Whether two schemas are equal apart from `confluent:version`, which the registry sets itself, and apart from references, if the
 * request contains the full text of the referenced types.
 */
export function meansTheSame(registry: Registry, { parsed, content }: CanonicalSchema, stored: StoredVersion): boolean {
  if (!hasSameTypeAndContract(content, stored)) return false;
  if (hasSameReferences(parsed, stored)) {
    return stored.content.schema === content.schema || registry.parsed.canonicalTextOf(stored) === content.schema;
  }
  return parsed.references.length === 0 && stored.content.references.length > 0 && isResolved(parsed, registry.parsed.ofStored(stored));
}

/** The latest of `versions` that differs from a Protobuf schema at most in JSON names that are the default. */
export function withOtherJsonNames(
  registry: Registry,
  { parsed, content }: CanonicalSchema,
  versions: readonly StoredVersion[],
): StoredVersion | undefined {
  if (parsed.schemaType !== 'PROTOBUF') return undefined;
  const text = textWithoutDefaultJsonNames(parsed.file);
  return versions.findLast((stored) => {
    if (![content, stored.content].some(({ schema }) => schema.includes('json_name'))) return false;
    if (!hasSameTypeAndContract(content, stored) || !hasSameReferences(parsed, stored)) return false;
    const other = registry.parsed.ofStored(stored);
    return other.schemaType === 'PROTOBUF' && textWithoutDefaultJsonNames(other.file) === text;
  });
}

function hasSameTypeAndContract({ schemaType, ruleSet, metadata }: CanonicalSchema['content'], stored: StoredVersion): boolean {
  return stored.content.schemaType === schemaType && isSameContract(stored.content.ruleSet, ruleSet) && isSameMetadata(metadata, stored);
}

function hasSameReferences({ references }: AnySchema, stored: StoredVersion): boolean {
  return JSON.stringify(stored.content.references) === JSON.stringify(references);
}

/** If only one side has `confluent:version`, it is ignored, but must match the actual version of the other. */
function isSameMetadata(requested: CanonicalSchema['content']['metadata'], { content: { metadata }, version }: StoredVersion): boolean {
  const [requestedVersion, storedVersion] = [confluentVersionOf(requested), confluentVersionOf(metadata)];
  if (requestedVersion === undefined && storedVersion !== undefined) return isSameContract(requested, withoutConfluentVersion(metadata));
  if (requestedVersion !== undefined && storedVersion === undefined)
    return Number(requestedVersion) === version && isSameContract(withoutConfluentVersion(requested), metadata);
  return isSameContract(requested, metadata);
}

function isResolved(parsed: AnySchema, stored: AnySchema): boolean {
  return parsed.formattedString('resolved') === stored.formattedString('resolved');
}

function lookupInOtherContexts(
  registry: Registry,
  subject: string,
  request: SchemaRequest,
  options: LookupOptions,
): StoredVersion | undefined {
  if (contextOf(subject) !== DEFAULT_CONTEXT) return undefined;
  const { mayRead = anything } = options;
  for (const context of registry.state.contexts) {
    if (context === DEFAULT_CONTEXT || !mayRead(contextPrefix(context) + subject)) continue;
    try {
      const found = lookupInSubject(registry, contextPrefix(context) + subject, request, options);
      if (found !== undefined) return found;
    } catch (error) {
      // A reference may not exist in that context.
      if (!isRegistryError(error)) throw error;
    }
  }
  return undefined;
}
