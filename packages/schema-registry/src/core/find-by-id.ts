/** Finds schemas by ID or GUID. IDs belong to a context, which the request names through a subject or which is searched for. */
import { DEFAULT_CONTEXT, parseSubject } from './qualified-subject.js';
import type { Registry } from './registry.js';
import { schemaNotFound, schemaOfIdNotFound } from './registry-error.js';
import type { ContextIndex } from './context-index.js';
import { anything, type MayRead } from './find-version.js';
import type { RegistryState } from './registry-state.js';
import type { StoredVersion } from './stored-version.js';

export interface ContextId {
  readonly context: string;
  readonly id: number;
}

/** Soft-deleted versions are found too, because data written with them may still exist. @throws RegistryError 40403 */
export function findById({ state }: Registry, id: number, subject: string): StoredVersion {
  const found = contextWithId(state, id, subject)?.withId(id);
  if (found === undefined) throw schemaOfIdNotFound(id);
  return inSubject(state, found, subject);
}

/** @throws RegistryError 40403 */
export function findByGuid({ state }: Registry, guid: string): StoredVersion {
  const wanted = guid.toLowerCase();
  const contexts = [DEFAULT_CONTEXT, ...state.contexts];
  const found = contexts.map((context) => state.context(context)?.withGuid(wanted)).find((stored) => stored !== undefined);
  if (found === undefined) throw schemaOfIdNotFound(guid);
  return found;
}

/** Returns the ID of the schema in each context that has it; may be empty. */
export function idsOfGuid({ state }: Registry, guid: string, mayRead: MayRead = anything): ContextId[] {
  const wanted = guid.toLowerCase();
  return state.contexts.flatMap((context): ContextId[] => {
    const stored = state.context(context)?.withGuid(wanted);
    const isReadable =
      stored !== undefined &&
      state
        .context(context)!
        .versionsOf(stored.content)
        .some(({ subject }) => mayRead(subject));
    return !isReadable ? [] : [{ context, id: stored.id }];
  });
}

/** Returns all versions that have the schema with this ID. @throws RegistryError 40403 */
export function versionsWithId({ state }: Registry, id: number, subject: string, deleted: boolean): StoredVersion[] {
  const context = contextWithId(state, id, subject);
  if (context === undefined) throw schemaNotFound();
  const { name } = parseSubject(subject);
  const own = context
    .versionsOfId(id)
    .filter((stored) => (deleted || !stored.deleted) && (name === '' || parseSubject(stored.subject).name === name));
  return own.toSorted((a, b) => (a.subject < b.subject ? -1 : a.subject > b.subject ? 1 : a.version - b.version));
}

export function maxIdOf({ state }: Registry, subject: string): number {
  return state.context(parseSubject(subject).context)?.maxId ?? 0;
}

/**
 * A qualified subject selects its context. Otherwise the default context comes first, then one where the subject has the ID, then
 * any.
 */
function contextWithId(state: RegistryState, id: number, subject: string): ContextIndex | undefined {
  const { context, name } = parseSubject(subject);
  const own = state.context(context);
  if (own?.withId(id) !== undefined) return own;
  if (context !== DEFAULT_CONTEXT) return undefined;
  const holders = state.contexts.map((other) => state.context(other)).filter((other) => other?.withId(id) !== undefined);
  return (
    holders.find((other) => name !== '' && other?.versionsOfId(id).some((stored) => parseSubject(stored.subject).name === name)) ??
    holders[0]
  );
}

/** Prefers the version of the named subject, if it has the schema. */
function inSubject(state: RegistryState, found: StoredVersion, subject: string): StoredVersion {
  const { name } = parseSubject(subject);
  if (name === '') return found;
  return state.versions(subject).findLast((stored) => stored.id === found.id) ?? found;
}
