/** Reads what `schema export` copies: all versions, and the settings of subjects and contexts. */
import { unescape } from 'node:querystring';
import { contextNamed, contextOf, contextPrefix, qualifiedWithin } from '@millrace/schema/internal';
import { httpOf } from '@millrace/serde/internal';
import type { SchemaRegistryClient, SubjectVersion } from '@millrace/serde/registry';
import { progressPace, shareText } from '../../cli/progress.js';
import { unless } from './check-subject.js';
import { readConcurrently } from './read-concurrently.js';
import type { SchemaCall } from './schema-call.js';

export type CopiedVersion = SubjectVersion & { readonly deleted?: boolean };

export interface ScopeSettings {
  /** A subject, a context such as `:.shop:`, or '' for the default context. */
  readonly scope: string;
  readonly config?: Readonly<Record<string, unknown>> | undefined;
  readonly mode?: string | undefined;
  /** The highest ID that a context has ever assigned. */
  readonly maxId?: number | undefined;
}

export const ALL_CONTEXTS = ':.__GLOBAL:';

export function contextScopeOf(subject: string): string {
  return contextPrefix(contextOf(subject));
}

export function scopePath(kind: 'config' | 'mode', scope: string): string {
  return scope === '' ? `/${kind}` : `/${kind}/${encodeURIComponent(scope)}`;
}

export function versionKey({ subject, version }: Pick<SubjectVersion, 'subject' | 'version'>): string {
  return `${subject} version ${version}`;
}

export function allSubjects(client: SchemaRegistryClient, subjectPrefix?: string): Promise<string[]> {
  return wholeList(client, '/subjects', { subjectPrefix, deleted: true });
}

/** A URL that ends in `/contexts/.shop` makes `orders` stand for `:.shop:orders`, which is the name that the registry returns. */
export function qualifiedByUrl(client: SchemaRegistryClient, subject: string): string {
  const name = /\/contexts\/([^/]+)$/.exec(httpOf(client).urls[0]!)?.[1];
  const context = name && contextNamed(unescape(name));
  return context ? qualifiedWithin(contextPrefix(context), subject) : subject;
}

/** The subjects without the context of the URL. Those of other contexts keep theirs. */
export async function subjectsOfUrl(client: SchemaRegistryClient): Promise<Set<string>> {
  const prefix = qualifiedByUrl(client, '');
  const subjects = await wholeList<string>(client, '/subjects', {});
  return new Set(subjects.map((subject) => (subject.startsWith(prefix) ? subject.slice(prefix.length) : subject)));
}

export async function versionsOf({ client, io }: SchemaCall, subjects: readonly string[]): Promise<CopiedVersion[]> {
  const isDue = progressPace(io);
  const progress = (total: number, unit: string): ((subject: string) => void) => {
    let done = 0;
    return (subject) => {
      if (isDue()) io.progress(`Reading ${subject}: ${shareText(done, total, unit)}`);
      done++;
    };
  };
  const onSubject = progress(subjects.length, 'subjects');
  const lists = await readConcurrently(subjects, (subject) => listedVersions(client, subject), {
    onResult(listed, subject) {
      onSubject(subject);
      if (listed.length === 0)
        io.err(`Warning: the versions of ${subject} are left out, because an alias hides them, or they were just removed.`);
    },
  });
  // One subject may have most of the versions, so they are not read subject by subject.
  const all = lists.flat();
  const onVersion = progress(all.length, 'versions');
  const versions = await readConcurrently(all, async (one) => one.copied ?? copiedVersion(client, one), {
    onResult: (_, { subject }) => onVersion(subject),
  });
  return versions.filter((one) => one !== undefined);
}

interface ListedVersion {
  readonly subject: string;
  readonly version: number;
  readonly isLive: boolean;
  readonly copied?: CopiedVersion;
}

/** Reads the first version too, because it shows whether an alias hides the subject. */
async function listedVersions(client: SchemaRegistryClient, subject: string): Promise<ListedVersion[]> {
  const path = `/subjects/${encodeURIComponent(subject)}/versions`;
  // In this order, a version that is registered meanwhile does not look deleted.
  const all = (await wholeList<number>(client, path, { deleted: true }).catch(unless(404))) ?? [];
  const live = new Set(await wholeList<number>(client, path, {}).catch(unless(404)));
  const [first, ...later] = all.map((version) => ({ subject, version, isLive: live.has(version) }));
  const copied = first && (await copiedVersion(client, first));
  return first && copied ? [{ ...first, copied }, ...later] : [];
}

/** Undefined if the registry responds with a version of another subject. */
async function copiedVersion(
  client: SchemaRegistryClient,
  { subject, version, isLive }: ListedVersion,
): Promise<CopiedVersion | undefined> {
  const { subject: owner, id, schemaType, references, metadata, ruleSet, schema } = await client.version(subject, version);
  if (owner !== subject && owner !== contextScopeOf(owner) + subject) return undefined;
  const contract = { ...(references && { references }), ...(metadata && { metadata }), ...(ruleSet && { ruleSet }) };
  return { subject: owner, version, id, schemaType, ...contract, schema, ...(!isLive && { deleted: true }) };
}

/** Has an entry for each of `scopes` that the caller may read. `isComplete` says that it also has all others with a setting. */
export async function settingsOf(
  { client, io }: SchemaCall,
  scopes: readonly string[],
  versions: readonly CopiedVersion[],
): Promise<{ settings: Map<string, ScopeSettings>; isComplete: boolean }> {
  const get = async <T>(path: string, query = {}): Promise<T | undefined> =>
    ((await httpOf(client).call({ method: 'GET', path, query }).catch(unless(404, 405))) ?? undefined) as T | undefined;
  const listed = await get<ScopeSettings[]>('/millrace/scopes').catch(unless(0, 400, 401, 403));
  if (Array.isArray(listed))
    return { settings: new Map([...scopes.map((scope) => ({ scope })), ...listed].map((one) => [one.scope, one])), isComplete: true };
  const read = async (scope: string): Promise<ScopeSettings> => {
    const isContext = scope === contextScopeOf(scope);
    // Releases of Confluent's registry differ in what a context inherits.
    const config = await get<Record<string, unknown>>(scopePath('config', scope), isContext ? { defaultToGlobal: true } : {});
    const { mode } = (await get<{ mode: string }>(scopePath('mode', scope), isContext ? { defaultToGlobal: true } : {})) ?? {};
    const one = isContext ? versions.find(({ subject }) => contextScopeOf(subject) === scope) : undefined;
    const { maxId } = (one && (await get<{ maxId?: number }>(`/schemas/ids/${one.id}`, { subject: one.subject, fetchMaxId: true }))) ?? {};
    return { scope, config, mode, maxId };
  };
  const settings = new Map<string, ScopeSettings>();
  await readConcurrently(new Set(scopes), (scope) => read(scope).catch(unless(401, 403, 422)), {
    onResult(one, scope) {
      if (one === null)
        io.err(`Warning: the config and mode of ${scopeName(scope)} are not copied, because the registry refuses to show them.`);
      else settings.set(scope, one);
    },
  });
  return { settings, isComplete: false };
}

export function scopeName(scope: string): string {
  return scope === '' ? 'the default context' : scope;
}

/** A registry cuts a long list without saying so. One that ignores `offset` repeats its items. */
export async function wholeList<T>(
  client: SchemaRegistryClient,
  path: string,
  query: Record<string, string | boolean | undefined>,
): Promise<T[]> {
  const items = new Set<T>();
  for (;;) {
    const offset = items.size;
    for (const item of (await httpOf(client).call({ method: 'GET', path, query: { ...query, offset } })) as T[]) items.add(item);
    if (items.size === offset) return [...items];
  }
}
