/**
 * How far the capture is, and its form as an offset. The slot is never advanced beyond a stored offset, so a slot that is ahead of one
 * has a gap. Offsets of Debezium's class have the members that Debezium reads, so that each can take over from the other.
 */
import type { SourcePosition } from '@millrace/connect';
import { IncrementalSnapshot } from '@millrace/connect-sql/internal';
import type { Format } from './options.js';
import { ProtectedColumns } from './protected-columns.js';
import { TableShapes } from './table-shapes.js';
import { TableStates } from './table-states.js';

/** Everything that commits before `lsn` is captured. Of a transaction that commits there, `event` changed rows and `extra` other messages are. */
export interface Position {
  readonly lsn: bigint;
  readonly event: number;
  readonly extra: number;
}

/** A place inside a transaction as Debezium notes it: the `count`th message at `lsn`. */
export interface Place {
  readonly xid: number;
  readonly lsn: bigint;
  readonly count: number;
  readonly type: string;
}

export interface Identity {
  readonly system: string;
  readonly timeline: number;
}

/** What an unfinished snapshot needs to continue. */
export interface SnapshotState {
  /** The last key that was read from a table. */
  readonly last?: { readonly oid: number; readonly columns: string; readonly shape?: string; readonly key: readonly string[] } | undefined;
  /** The queries of signals, by the OID of their table. */
  readonly queries?: Readonly<Record<number, string>>;
}

/** The names of hidden columns, and the server whose OIDs they have. Without them, a reset would publish a column that was renamed. */
export const keptMembers: readonly string[] = ['protected_columns', 'system'];

export class Progress {
  readonly format: Format;
  readonly tables: TableStates;
  readonly shapes: TableShapes;
  readonly incremental: IncrementalSnapshot;
  /** Whether the first snapshot is still to be planned. */
  readonly isNew: boolean;
  /** False for offsets of Debezium, of users and of record format 1, until they are stored again. */
  readonly knowsTables: boolean;
  /** The highest place that an offset of Debezium names. */
  readonly foreignLsn: bigint | null = null;
  /** Where Debezium stopped inside a transaction. */
  takenOver: Place | null = null;
  /** The end of the log when the session began. Debezium's transaction cannot commit later. */
  logEnd = 0n;
  epoch: number | null = null;
  identity: Identity | null;
  position: Position;
  place: Place | null = null;
  /** The end of the last transaction. */
  lastCommit: bigint | null;
  committedMicros: number;
  snapshot: SnapshotState;
  /** The position in the signal topic. */
  signals: string | null;
  protectedColumns: ProtectedColumns;

  /** @throws Error if the offset is invalid */
  constructor(stored: SourcePosition | null, format: Format | null) {
    const offset = stored ?? {};
    const { system, timeline, lsn, messageType: type, incremental, snapshot_state: snapshot } = offset;
    this.identity = typeof system === 'string' ? { system, timeline: Number(timeline) } : null;
    const isFirstFormat = offset['format'] === 1 || (this.identity === null && stored !== null && (lsn === undefined || isLsnText(lsn)));
    this.format = format ?? (isFirstFormat ? 1 : 2);
    this.tables = new TableStates(offset);
    this.shapes = new TableShapes(offset['table_shapes']?.toString() ?? null);
    this.knowsTables = 'tables_followed' in offset;
    this.incremental = new IncrementalSnapshot(typeof incremental === 'string' ? incremental : null);
    this.snapshot = typeof snapshot === 'string' ? (JSON.parse(snapshot) as SnapshotState) : {};
    this.signals = offset['signals']?.toString() ?? null;
    this.protectedColumns = new ProtectedColumns(offset['protected_columns']?.toString() ?? null);
    this.isNew = stored === null || (!this.knowsTables && isInSnapshot(offset));
    this.position = this.isNew ? at(0n) : positionOf(offset);
    this.lastCommit = numberOf(offset['lsn_commit']);
    this.committedMicros = Number(offset['ts_usec'] ?? 0);
    if (this.isNew || this.identity !== null || isLsnText(lsn)) return;
    this.foreignLsn = later(numberOf(lsn)!, this.position.lsn);
    if (type === 'INSERT' || type === 'UPDATE' || type === 'DELETE' || type === 'TRUNCATE')
      this.takenOver = { xid: Number(offset['txId']) >>> 0, lsn: numberOf(lsn)!, count: Number(offset['lsn_events_processed'] ?? 1), type };
    this.#adoptSnapshots(offset['incremental_snapshot_collections']);
  }

  /** A new start that repeats no signal and reveals no column. */
  afterGap({ system }: Identity): Progress {
    const next = new Progress(null, this.format);
    next.signals = this.signals;
    next.protectedColumns = this.protectedColumns;
    if (system !== this.identity?.system) next.protectedColumns.forgetOids();
    return next;
  }

  /** Takes the names of hidden columns from an offset that a user has deleted or altered, until the source has stored one again. */
  inherit(kept: SourcePosition | null, { system }: Identity): void {
    if (kept === null || this.identity !== null || this.protectedColumns.stored !== null) return;
    this.protectedColumns = new ProtectedColumns(kept['protected_columns']?.toString() ?? null);
    if (system !== kept['system']) this.protectedColumns.forgetOids();
  }

  /** Moves to a place between transactions, unless it is there already. */
  advanceTo(lsn: bigint): void {
    if (lsn >= this.logEnd) this.takenOver = null;
    if (lsn <= this.position.lsn) return;
    this.position = at(lsn);
    this.place = null;
  }

  offset(): SourcePosition {
    const { position, tables, incremental } = this;
    const offset: Record<string, unknown> =
      this.format === 'debezium' ? this.#debeziumMembers() : { lsn: lsnText(position.lsn), event: position.event };
    if (position.extra > 0) offset['extra'] = position.extra;
    if (this.epoch !== null) offset['epoch'] = this.epoch;
    if (this.format === 1) offset['format'] = 1;
    if (tables.hasPending) offset['snapshot_state'] = JSON.stringify(this.snapshot);
    if (incremental.stored !== null) offset['incremental'] = incremental.stored;
    if (this.signals !== null) offset['signals'] = this.signals;
    if (this.protectedColumns.stored !== null) offset['protected_columns'] = this.protectedColumns.stored;
    offset['table_shapes'] = this.shapes.stored;
    // The store of offsets also keeps bigint, which places beyond 8 PiB need.
    return Object.assign(offset, this.identity, tables.stored);
  }

  #debeziumMembers(): Record<string, unknown> {
    const { position, place, lastCommit } = this;
    const isBetween = position.event === 0 && position.extra === 0;
    const lsn = long(place?.lsn ?? position.lsn);
    const members: Record<string, unknown> = { lsn, lsn_proc: lsn, messageType: place?.type ?? 'COMMIT', ts_usec: this.committedMicros };
    if (place === null) members['lsn_commit'] = lsn;
    else
      Object.assign(
        members,
        { txId: place.xid, lsn_events_processed: place.count },
        lastCommit !== null && { lsn_commit: long(lastCommit) },
      );
    if (!isBetween) Object.assign(members, { lsn_transaction: long(position.lsn), event: position.event });
    return this.tables.hasPending ? { ...members, snapshot: 'INITIAL', snapshot_completed: false } : members;
  }

  /** Debezium stores its last key as a Java object, so its unfinished tables start again. */
  #adoptSnapshots(collections: unknown): void {
    if (typeof collections !== 'string') return;
    const prefix = 'incremental_snapshot_collections_';
    this.incremental.add(
      (JSON.parse(collections) as Record<string, string | null>[]).map((one) => ({
        table: one[`${prefix}id`]!.replaceAll('"', ''),
        filter: one[`${prefix}additional_condition`] || null,
        surrogateKey: one[`${prefix}surrogate_key`] || null,
      })),
    );
  }
}

/** Null if the offset does not show it. Those of Debezium and of releases without the copy mode have no shapes. */
export function wasCopyMode(offset: SourcePosition): boolean | null {
  if (!('table_shapes' in offset)) return 'tables_followed' in offset || 'ts_usec' in offset ? false : null;
  const shapes = new TableShapes(String(offset['table_shapes']));
  const plain = shapes.oids.map((oid) => shapes.of(oid)!).find(({ key, columns }) => key && !columns.some((one) => one.isGenerated));
  return plain === undefined ? null : plain.readsGenerated === true;
}

function isInSnapshot(offset: SourcePosition): boolean {
  return (
    /^(?:true|initial|blocking)$/i.test(String(offset['snapshot'])) &&
    offset['snapshot_completed'] !== true &&
    offset['last_snapshot_record'] !== true
  );
}

/** @throws Error if the offset is invalid */
export function positionOf(offset: SourcePosition): Position {
  const [lsn, event, extra] = [offset['lsn'], Number(offset['event'] ?? 0), Number(offset['extra'] ?? 0)];
  if ((!isLsnText(lsn) && numberOf(lsn) === null) || numberOf(event) === null || numberOf(extra) === null)
    throw new Error("Offsets of PostgreSQL are { lsn: '16/B374D848', event: 0 }, those of Debezium, or null for a new snapshot");
  if (isLsnText(lsn)) return { lsn: parseLsn(lsn), event, extra };
  // Before its first commit, Debezium continues where the slot is.
  const start = numberOf(offset['lsn_transaction'] ?? offset['lsn_commit'] ?? ('txId' in offset ? 0 : lsn));
  return { lsn: start ?? 0n, event, extra };
}

export function at(lsn: bigint): Position {
  return { lsn, event: 0, extra: 0 };
}

export function isAfter(one: Position, other: Position): boolean {
  return one.lsn === other.lsn ? (one.event - other.event || one.extra - other.extra) > 0 : one.lsn > other.lsn;
}

export function later(one: bigint, other: bigint): bigint {
  return one > other ? one : other;
}

/** An int64 of Connect. */
export function long(value: bigint): number | bigint {
  return value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
}

/** `16/B374D848`, as PostgreSQL prints it. */
export function lsnText(lsn: bigint): string {
  return `${(lsn >> 32n).toString(16)}/${(lsn & 0xffff_ffffn).toString(16)}`.toUpperCase();
}

/** @throws SyntaxError */
export function parseLsn(text: string): bigint {
  const [high = '', low = ''] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}

function isLsnText(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9A-F]+\/[0-9A-F]+$/i.test(value);
}

function numberOf(value: SourcePosition[string] | undefined): bigint | null {
  return /^\d+$/.test(String(value)) ? BigInt(value!) : null;
}
