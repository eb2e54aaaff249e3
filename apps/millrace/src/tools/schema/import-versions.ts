/** Plans the versions that `schema import` writes. It only reads the registry. */
import { isDeepStrictEqual } from 'node:util';
import { httpOf } from '@millrace/serde/internal';
import { RegistryError, type SubjectVersion } from '@millrace/serde/registry';
import type { Change } from '../apply/section.js';
import { unless } from './check-subject.js';
import { nested, readConcurrently } from './read-concurrently.js';
import { contextScopeOf, versionKey, type CopiedVersion } from './registry-contents.js';
import type { SchemaCall } from './schema-call.js';

export interface VersionPlan {
  /** Soft-deleted subjects whose versions are in the way. As in Confluent's registry, an import removes them. */
  readonly replaced: ReadonlySet<string>;
  /** In the order in which they must be written. */
  readonly writes: readonly { readonly version: CopiedVersion; readonly change: Change }[];
  readonly conflicts: readonly string[];
}

/** @param present the registry's versions of the subjects in the file */
export async function planVersions(
  call: SchemaCall,
  versions: readonly CopiedVersion[],
  present: readonly CopiedVersion[],
  isEmpty: boolean,
): Promise<VersionPlan> {
  const kept = new Map(present.map((one) => [versionKey(one), one]));
  const live = new Set(present.filter(({ deleted }) => !deleted).map(({ subject }) => subject));
  const differs = (one: CopiedVersion): boolean => !isSameSchema(one, kept.get(versionKey(one)) ?? one);
  const replaced = new Set(versions.filter((one) => differs(one) && !live.has(one.subject) && !one.deleted).map(({ subject }) => subject));
  for (const old of present) if (replaced.has(old.subject)) kept.delete(versionKey(old));
  const conflictsOf = async (one: CopiedVersion): Promise<string[]> => {
    const old = kept.get(versionKey(one));
    // Mode IMPORT lets a version overwrite another one, whose records would become unreadable.
    if (old !== undefined && old.id !== one.id)
      return [`${versionKey(one)} has the ID ${old.id} in the registry, and ${one.id} in the file`];
    const holders = old === undefined ? await holdersOfId(call, one, replaced) : [old];
    if (holders[0] === undefined || !(await isOtherSchema(call, one, holders[0]))) return [];
    return [`${versionKey(one)} needs the ID ${one.id}, which has another schema in ${holders.map(versionKey).join(', ')}`];
  };
  const conflicts = (await readConcurrently(isEmpty ? [] : versions, conflictsOf)).flat();
  // A version cannot be deleted while a live one refers to it, so referrers go first here, and new versions are deleted at once.
  const known = versions.toReversed().filter((one) => kept.has(versionKey(one)));
  const missing = versions.filter((one) => !kept.has(versionKey(one)));
  const writes = [...superseded(call, versions, kept), ...known, ...newestTwinsFirst(missing)].flatMap((version) => {
    const change = changeOf(version, kept.get(versionKey(version)));
    return change === undefined ? [] : [{ version, change }];
  });
  return { replaced, writes, conflicts };
}

/** An account that may not read them gets the registry's refusal when it writes. */
async function holdersOfId(
  { client }: SchemaCall,
  { id, subject }: CopiedVersion,
  replaced: ReadonlySet<string>,
): Promise<SubjectVersion[]> {
  const context = contextScopeOf(subject);
  const request = { method: 'GET', path: `/schemas/ids/${id}/versions`, query: { subject: context || undefined, deleted: true } } as const;
  const listed = ((await httpOf(client)
    .call(request)
    .catch(unless(401, 403, 404, 405))) ?? []) as SubjectVersion[];
  // A registry searches other contexts for an ID too, and follows the alias of a subject.
  const own = listed.filter(({ subject: owner }) => contextScopeOf(owner) === context && !replaced.has(owner));
  const holders = await readConcurrently(own, (one) => client.version(one.subject, one.version).catch(unless(401, 403, 404)), nested);
  return holders.filter((holder): holder is SubjectVersion => holder?.id === id);
}

/** The registry accepts another spelling of the schema that has an ID, and only a lookup shows what it takes for one. */
async function isOtherSchema({ client }: SchemaCall, one: CopiedVersion, holder: SubjectVersion): Promise<boolean> {
  if (isSameSchema(one, holder)) return false;
  const { subject: _subject, version: _version, deleted: _deleted, id, ...content } = one;
  try {
    const found = await client.lookup(holder.subject, content, { deleted: true });
    return found.id !== id && found.schema !== holder.schema;
  } catch (error) {
    if (!(error instanceof RegistryError) || error.isUnavailable) throw error;
    return error.status === 404 || error.status === 422;
  }
}

/** Versions that were soft-deleted and registered again under a new number, which removes the old one. */
function superseded({ io }: SchemaCall, versions: readonly CopiedVersion[], kept: ReadonlyMap<string, CopiedVersion>): CopiedVersion[] {
  const inFile = new Set(versions.map(versionKey));
  const found: CopiedVersion[] = [];
  for (const [key, old] of kept) {
    if (inFile.has(key)) continue;
    const successor = versions.findLast(({ subject, id, version }) => id === old.id && subject === old.subject && version > old.version);
    if (successor !== undefined && !kept.has(versionKey(successor))) found.push({ ...old, deleted: true });
    else io.err(`Warning: ${key} is in the registry, but not in the file.`);
  }
  return found;
}

/** A new version removes earlier soft-deleted ones with its ID, so it goes before them. */
function newestTwinsFirst(versions: readonly CopiedVersion[]): CopiedVersion[] {
  const twins = new Map<string, CopiedVersion[]>();
  for (const one of versions) {
    const key = `${one.id} ${one.subject}`;
    twins.set(key, [...(twins.get(key) ?? []), one]);
  }
  return [...twins.values()].flatMap((group) => group.toSorted((one, other) => other.version - one.version));
}

function changeOf(one: CopiedVersion, old: CopiedVersion | undefined): Change | undefined {
  const resource = versionKey(one);
  if (old === undefined) return { action: 'create', resource, detail: `ID ${one.id}${one.deleted ? ', soft-deleted' : ''}` };
  if (one.id !== old.id) return { action: 'update', resource, detail: `ID ${old.id} in this registry, and ID ${one.id} in the file` };
  if (one.deleted && !old.deleted) return { action: 'delete', resource, detail: 'soft-deleted, as in the file' };
  if (old.deleted && !one.deleted)
    return { action: 'update', resource, detail: 'restored', warning: 'it was deleted in this registry, and producers may use it again' };
  return isSameSchema(old, one)
    ? undefined
    : { action: 'update', resource, detail: 'written again, because the file spells it differently' };
}

function isSameSchema(one: CopiedVersion, other: CopiedVersion): boolean {
  return (['id', 'schema', 'references', 'metadata', 'ruleSet'] as const).every((name) => isDeepStrictEqual(one[name], other[name]));
}
