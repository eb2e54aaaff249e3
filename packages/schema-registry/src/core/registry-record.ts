/** The records of the `_schemas` topic as values. A null value is a tombstone. Folder records/ has their JSON form. */
import type { Metadata, RuleSet, SchemaReference, SchemaType } from '@millrace/schema';
import type { Association, AssociationKey } from './association.js';
import type { Dek, DekKey, Kek } from './encryption-key.js';
import type { Exporter, ExporterStatus } from './exporter.js';
import type { ExporterDeletion } from './exporter-deletions.js';
import type { Mode } from './mode.js';
import type { SubjectConfig } from './subject-config.js';

export interface SchemaValue {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly schemaType: SchemaType;
  readonly references: readonly SchemaReference[];
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
  readonly schema: string;
  readonly deleted: boolean;
}

export interface SchemaRecord {
  readonly keytype: 'SCHEMA';
  readonly subject: string;
  readonly version: number;
  readonly value: SchemaValue | null;
}

/** `subject` is a scope; empty is the global one. */
export interface ConfigRecord {
  readonly keytype: 'CONFIG';
  readonly subject: string;
  readonly value: SubjectConfig | null;
}

export interface ModeRecord {
  readonly keytype: 'MODE';
  readonly subject: string;
  readonly value: Mode | null;
}

/** Soft-deletes all versions up to this one. */
export interface DeleteSubjectRecord {
  readonly keytype: 'DELETE_SUBJECT';
  readonly subject: string;
  readonly value: { readonly version: number } | null;
}

/** Removes all soft-deleted versions in a scope. */
export interface ClearSubjectRecord {
  readonly keytype: 'CLEAR_SUBJECT';
  readonly subject: string;
  readonly value: Record<never, never> | null;
}

export interface ContextRecord {
  readonly keytype: 'CONTEXT';
  readonly tenant: string;
  readonly context: string;
  readonly value: Record<never, never> | null;
}

/** Marks an offset to wait for. With a writer's signature it claims the log for that leader. */
export interface NoopRecord {
  readonly keytype: 'NOOP';
}

export interface AssociationRecord extends AssociationKey {
  readonly keytype: 'ASSOC';
  readonly value: Association | null;
}

/** Only Millrace writes this record. Confluent's registry keeps exporters in topics of their own. */
export interface ExporterRecord {
  readonly keytype: 'MILLRACE_EXPORTER';
  readonly name: string;
  readonly value: Exporter | null;
}

export interface ExporterStatusRecord {
  readonly keytype: 'MILLRACE_EXPORTER_STATUS';
  readonly name: string;
  readonly value: ExporterStatus | null;
}

export interface ExporterDeletionRecord extends ExporterDeletion {
  readonly keytype: 'MILLRACE_EXPORTER_DELETION';
  readonly value: Record<never, never> | null;
}

/** Only Millrace writes this record. Confluent's registry keeps encryption keys in a topic of their own. */
export interface KekRecord {
  readonly keytype: 'MILLRACE_KEK';
  readonly name: string;
  readonly value: Kek | null;
}

export interface DekRecord extends DekKey {
  readonly keytype: 'MILLRACE_DEK';
  readonly value: Dek | null;
}

export type RegistryRecord =
  | SchemaRecord
  | ConfigRecord
  | ModeRecord
  | DeleteSubjectRecord
  | ClearSubjectRecord
  | ContextRecord
  | NoopRecord
  | AssociationRecord
  | ExporterRecord
  | ExporterStatusRecord
  | ExporterDeletionRecord
  | KekRecord
  | DekRecord;

/** The result of a decision: the records to write, and the response to send once they are committed. */
export interface Decision<Response> {
  readonly records: readonly RegistryRecord[];
  readonly response: Response;
}
