/**
 * Keeps permanent deletions in the log until each exporter has sent them. The tombstones of the versions cannot do that, because compaction
 * removes them. Nor can a comparison with the destination, because a version that is only there may not be a copy.
 */
import { isExported } from './exported-subjects.js';
import type { Exporter } from './exporter.js';
import { qualifiedWithin } from './qualified-subject.js';
import type { Decision, ExporterDeletionRecord, RegistryRecord } from './registry-record.js';
import type { RegistryState } from './registry-state.js';
import type { StoredVersion } from './stored-version.js';

/** The exporter `name` must remove its copy of this version once the version is gone. */
export interface ExporterDeletion {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** An ID can be assigned again after its schema was deleted. */
  readonly guid: string;
}

export function deletionKeyText({ name, subject, version, id, guid }: ExporterDeletion): string {
  return `${name} ${version} ${id} ${guid} ${subject}`;
}

/**
 * Returns the records that must precede `records`. They include the versions that a removed version refers to: those were exported for
 * its sake, which nothing shows once it is gone.
 */
export function deletionRecords(state: RegistryState, records: readonly RegistryRecord[]): RegistryRecord[] {
  const removed = records.flatMap((record) =>
    record.keytype === 'SCHEMA' && record.value === null ? (state.version(record.subject, record.version) ?? []) : [],
  );
  return [...state.exporters].flatMap(([name, exporter]) =>
    [...copiedVersions(state, exporter, removed)].map(({ subject, version, id, content }) =>
      deletionRecord({ name, subject, version, id, guid: content.guid }, {}),
    ),
  );
}

export function deletionsOf(state: RegistryState, name: string): ExporterDeletion[] {
  return [...state.exporterDeletions.values()].filter((deletion) => deletion.name === name);
}

/**
 * Returns the deletions whose versions are gone. A version can be back unchanged while one that it refers to was replaced. Its copy must
 * go too, because the destination keeps a version as long as another refers to it.
 */
export function dueDeletions(state: RegistryState, name: string): ExporterDeletion[] {
  const due: ExporterDeletion[] = [];
  const present = new Map<StoredVersion, ExporterDeletion>();
  for (const deletion of deletionsOf(state, name)) {
    const stored = state.version(deletion.subject, deletion.version);
    if (stored?.id === deletion.id && stored.content.guid === deletion.guid) present.set(stored, deletion);
    else due.push(deletion);
  }
  // The loop also visits the deletions that it adds.
  for (const { subject, version } of due) {
    for (const referrer of state.referrersOf(subject, version)) {
      const deletion = present.get(referrer);
      present.delete(referrer);
      if (deletion !== undefined) due.push(deletion);
    }
  }
  return due;
}

/** Removes deletions that were sent. One that was written again meanwhile is another object, and stays. */
export function completeDeletions(state: RegistryState, sent: readonly ExporterDeletion[]): Decision<null> {
  const unchanged = sent.filter((deletion) => state.exporterDeletions.get(deletionKeyText(deletion)) === deletion);
  return { records: unchanged.map((deletion) => deletionRecord(deletion, null)), response: null };
}

export function deletionRecord(deletion: ExporterDeletion, value: ExporterDeletionRecord['value']): ExporterDeletionRecord {
  return { keytype: 'MILLRACE_EXPORTER_DELETION', ...deletion, value };
}

function copiedVersions(state: RegistryState, exporter: Exporter, removed: readonly StoredVersion[]): Set<StoredVersion> {
  const copied = new Set(removed.filter(({ subject }) => isExported(exporter, subject)));
  // The loop also visits the versions that it adds.
  for (const stored of copied) {
    for (const reference of stored.content.references) {
      const target = state.version(qualifiedWithin(stored.subject, reference.subject), reference.version);
      if (target !== undefined) copied.add(target);
    }
  }
  return copied;
}
