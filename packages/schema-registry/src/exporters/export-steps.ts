/** Compares the registry with a destination and plans what to copy and delete. Pure functions. */
import type { Metadata, RuleSet, SchemaReference } from '@millrace/schema';
import { destinationReference, destinationSubject, isExported } from '../core/exported-subjects.js';
import type { Exporter } from '../core/exporter.js';
import type { ExporterDeletion } from '../core/exporter-deletions.js';
import { contextOf, contextPrefix, DEFAULT_CONTEXT, qualifiedWithin } from '../core/qualified-subject.js';
import type { ForgottenVersion, RegistryState } from '../core/registry-state.js';
import type { StoredVersion } from '../core/stored-version.js';

/** A version at the destination. */
export interface CopiedVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly deleted: boolean;
}

/** The versions at the destination, by `copyKey`. */
export type Copies = ReadonlyMap<string, CopiedVersion>;

export interface CopyBody {
  readonly schemaType: string;
  readonly schema: string;
  readonly references: readonly SchemaReference[];
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
  readonly id: number;
  readonly version: number;
}

export type ExportStep =
  | { readonly kind: 'register'; readonly copy: CopiedVersion; readonly body: CopyBody }
  /** Soft-deletes a copy. */
  | { readonly kind: 'delete'; readonly copy: CopiedVersion }
  /** Removes a soft-deleted copy. */
  | { readonly kind: 'forget'; readonly copy: CopiedVersion };

export function copyKey({ subject, version }: Pick<CopiedVersion, 'subject' | 'version'>): string {
  return `${version} ${subject}`;
}

/** A version to export, and what its copy must be. */
export interface WantedCopy {
  readonly stored: StoredVersion;
  readonly copy: CopiedVersion;
}

/**
 * Yields everything to export, one subject at a time so that the caller can pause, and referenced schemas before those that refer to
 * them.
 */
export function* wantedCopies(state: RegistryState, exporter: Exporter): Generator<readonly WantedCopy[]> {
  const wanted = new Set<StoredVersion>();
  // This ends because a schema can only refer to older ones.
  const visit = (stored: StoredVersion, found: WantedCopy[]): void => {
    if (wanted.has(stored)) return;
    wanted.add(stored);
    for (const reference of stored.content.references) {
      const target = state.version(qualifiedWithin(stored.subject, reference.subject), reference.version);
      if (target !== undefined) visit(target, found);
    }
    found.push({
      stored,
      copy: { subject: destinationSubject(exporter, stored.subject), version: stored.version, id: stored.id, deleted: stored.deleted },
    });
  };
  for (const subject of state.subjects) {
    const found: WantedCopy[] = [];
    if (isExported(exporter, subject)) for (const stored of state.versions(subject)) visit(stored, found);
    yield found;
  }
}

/** Returns copies whose originals were removed. */
export function unwantedCopies(state: RegistryState, exporter: Exporter): CopiedVersion[] {
  return [...state.forgotten.values()]
    .filter(({ subject, version }) => isExported(exporter, subject) && state.version(subject, version) === undefined)
    .map((forgotten) => deletedCopy(exporter, forgotten));
}

export function deletedCopy(exporter: Exporter, { subject, version, id }: ForgottenVersion): CopiedVersion {
  return { subject: destinationSubject(exporter, subject), version, id, deleted: true };
}

/**
 * Sorts deletions. Most copies are removed before anything is registered, because a new version can have their number or
 * ID. A schema that is still wanted under the same subject is removed last, so that its ID is never missing at the destination, unless it
 * refers to a deleted version.
 */
export function sortedDeletions(
  exporter: Exporter,
  deletions: readonly ExporterDeletion[],
  wanted: readonly WantedCopy[],
): { readonly first: ExporterDeletion[]; readonly last: ExporterDeletion[] } {
  const first: ExporterDeletion[] = [];
  const last: ExporterDeletion[] = [];
  if (deletions.length === 0) return { first, last };
  const deleted = new Set(deletions.map(copyKey));
  const refersToDeleted = ({ subject, content }: StoredVersion): boolean =>
    content.references.some((reference) => deleted.has(copyKey({ ...reference, subject: qualifiedWithin(subject, reference.subject) })));
  const kept = new Set(
    wanted.filter(({ stored }) => !refersToDeleted(stored)).map(({ stored, copy }) => `${copy.id} ${stored.content.guid} ${copy.subject}`),
  );
  const wantedIds = new Map(wanted.map(({ copy }) => [copyKey(copy), copy.id]));
  for (const deletion of deletions) {
    const copy = deletedCopy(exporter, deletion);
    const isInTheWay = (wantedIds.get(copyKey(copy)) ?? copy.id) !== copy.id;
    if (kept.has(`${copy.id} ${deletion.guid} ${copy.subject}`) && !isInTheWay) last.push(deletion);
    else first.push(deletion);
  }
  return { first, last };
}

/** Returns the scope to switch to IMPORT mode: the copy's context, or the subject alone in the default context. */
export function importScope(subject: string): string {
  const context = contextOf(subject);
  return context === DEFAULT_CONTEXT ? subject : contextPrefix(context);
}

/** Plans the steps in an order that works: referenced schemas are registered before those that refer to them, and deleted after them. */
export class ExportPlan {
  readonly #exporter: Exporter;
  readonly #copies: Copies;
  readonly #wanted = new Set<string>();
  readonly #registered: ExportStep[] = [];
  readonly #deleted: ExportStep[] = [];
  readonly #forgotten: ExportStep[] = [];

  constructor(exporter: Exporter, copies: Copies) {
    this.#exporter = exporter;
    this.#copies = copies;
  }

  want({ stored, copy }: WantedCopy): void {
    const key = copyKey(copy);
    this.#wanted.add(key);
    const there = this.#copies.get(key);
    const isThere = there?.id === copy.id && (copy.deleted || !there.deleted);
    if (!isThere) this.#registered.push({ kind: 'register', copy: { ...copy, deleted: false }, body: bodyOf(this.#exporter, stored) });
    if (copy.deleted && !(isThere && there.deleted)) this.#deleted.push({ kind: 'delete', copy });
  }

  /** Call only after `want` was called for everything to export. */
  forget(copy: CopiedVersion): void {
    const key = copyKey(copy);
    const there = this.#copies.get(key);
    // A different ID means that the version is not our copy. The name may also belong to the copy of another subject.
    if (there?.id !== copy.id || this.#wanted.has(key)) return;
    if (!there.deleted) this.#forgotten.push({ kind: 'delete', copy });
    this.#forgotten.push({ kind: 'forget', copy });
  }

  get steps(): ExportStep[] {
    return [...this.#registered, ...this.#deleted.toReversed(), ...this.#forgotten];
  }
}

function bodyOf(exporter: Exporter, { subject, id, version, content }: StoredVersion): CopyBody {
  const { schemaType, schema, references, metadata, ruleSet } = content;
  return {
    schemaType,
    schema,
    references: references.map((reference) => destinationReference(exporter, subject, reference)),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    id,
    version,
  };
}
