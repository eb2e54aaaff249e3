/**
 * How far a task has come, and its form as an offset. The offset has Debezium's members, so that either connector can take over from the
 * other. It points to the start of the open transaction, and counts what has been read of it.
 */
import type { SourcePosition } from '@millrace/connect';
import { IncrementalSnapshot, type TableName, type VacatedName } from '@millrace/connect-sql/internal';
import { GtidSet } from '../binlog/gtids.js';

export interface Place {
  /** The server to whose log `file` and `pos` refer. Null if that is unknown. */
  readonly server: string | null;
  readonly file: string;
  readonly pos: number;
  /** Null if the server does not number its transactions. */
  readonly gtids: string | null;
}

export type Position = Pick<Place, 'file' | 'pos'>;

/** A table whose rows a foreign key may have changed. */
export interface StaleTable {
  readonly name: TableName;
  readonly cause: string;
  readonly truncates: boolean;
  /** Whether a migration is the cause, so that the table is not read again and again. */
  readonly isOnce?: boolean;
  /** Whether a snapshot has been planned since the last such change. */
  readonly isPlanned: boolean;
}

/** What no place in the log can show. It is stored as JSON. */
interface Work {
  /** Whether all tables wait for a snapshot. */
  readonly all?: boolean;
  /** Further tables that wait, each with its query or null. */
  readonly tables?: readonly (readonly [table: string, query: string | null])[];
  /** XA transactions whose changes Millrace 0.3 has published at XA PREPARE, and which may still be rolled back. */
  readonly prepared?: readonly string[];
  /** Temporary tables that hide a real one, each with the ID of its session. */
  readonly temporary?: readonly string[];
  readonly stale?: readonly StaleTable[];
  /** Tables that have left the capture. Their topics lack the later deletes. */
  readonly removed?: readonly VacatedName[];
}

const MAX_WORK_BYTES = 256 << 10;

/** The changes after the stored offset cannot be read. */
export class Gap extends Error {}

/** @throws Error */
export function placeOf(offset: SourcePosition): Place {
  const { file, pos, gtids = null, server_identity: server = null } = offset;
  if (typeof file !== 'string' || !/^\d+$/.test(String(pos)))
    throw new Error('expected an offset with the name of a binary log as "file" and a number as "pos"');
  return {
    server: server === null ? null : String(server),
    file,
    pos: Number(pos),
    gtids: gtids === null ? null : new GtidSet(String(gtids)).toString(),
  };
}

/** The number at the end of the name of a file can get more digits. */
export function comparePlaces(left: Position, right: Position): number {
  const numberOf = (file: string): number => Number(file.slice(file.lastIndexOf('.') + 1));
  return (left.file === right.file ? 0 : numberOf(left.file) - numberOf(right.file)) || left.pos - right.pos;
}

export function positionOf({ server, file, pos, gtids }: Place): Record<string, string | number | boolean> {
  const position: Record<string, string | number> = { file, pos };
  if (gtids !== null) position['gtids'] = gtids;
  if (server !== null) position['server_identity'] = server;
  return position;
}

/** Debezium has stopped during its first snapshot. That snapshot has no position from which it could go on. */
export function isUnfinished(offset: SourcePosition): boolean {
  const { snapshot, snapshot_completed: isCompleted, work } = offset;
  return work === undefined && ['true', 'INITIAL'].includes(String(snapshot)) && isCompleted !== true;
}

export class Progress {
  place: Place;
  /** When the server began the file. Another time shows that the log has been reset. */
  fileSeconds: number | null;
  /** The events of the open transaction that are done, counted as Debezium does, and the rows that are done of the next one. */
  event: number;
  row: number;
  /** The same, counting only events with rows, whose number does not depend on settings. Debezium does not store it. */
  rowsEvent: number | null;
  readonly incremental: IncrementalSnapshot;
  /** The position in the signal topic. */
  signals: string | null;
  #gtids: GtidSet | null;
  #work: Work;
  #workText: string | null;

  /** @throws Error */
  constructor(offset: SourcePosition) {
    const count = (name: string): number | null => {
      const value = offset[name] ?? null;
      if (value !== null && !/^\d+$/.test(String(value))) throw new Error(`expected a whole number as "${name}" in the offset`);
      return value === null ? null : Number(value);
    };
    const text = (name: string): string | null => (offset[name] ? String(offset[name]) : null);
    this.place = placeOf(offset);
    this.#gtids = this.place.gtids === null ? null : new GtidSet(this.place.gtids);
    [this.fileSeconds, this.event, this.row, this.rowsEvent] = [
      count('file_ts_sec'),
      count('event') ?? 0,
      count('row') ?? 0,
      count('rows_event'),
    ];
    this.incremental = new IncrementalSnapshot(text('incremental'));
    this.signals = text('signals');
    this.#workText = text('work');
    this.#work = JSON.parse(this.#workText ?? '{}') as Work;
  }

  get work(): Work {
    return this.#work;
  }

  get needsSnapshot(): boolean {
    return this.#work.all === true || this.#work.tables !== undefined;
  }

  /** @throws Error if the offset would become too large */
  setWork(change: Work): void {
    const { all, tables = [], prepared = [], temporary = [], stale = [], removed = [] } = { ...this.#work, ...change };
    const work = {
      ...(all === true && { all }),
      ...(tables.length > 0 && { tables }),
      ...(prepared.length > 0 && { prepared }),
      ...(temporary.length > 0 && { temporary }),
      ...(stale.length > 0 && { stale }),
      ...(removed.length > 0 && { removed }),
    };
    const text = JSON.stringify(work);
    if (Buffer.byteLength(text) > MAX_WORK_BYTES) throw new Error('too many snapshots wait: an offset holds at most 256 KiB of them');
    [this.#work, this.#workText] = [work, text === '{}' ? null : text];
  }

  hasReached(other: Place): boolean {
    if (other.server !== null && other.server === this.place.server) return comparePlaces(this.place, other) >= 0;
    return other.gtids !== null && this.#gtids !== null && this.#gtids.contains(new GtidSet(other.gtids));
  }

  /** Ends the open transaction. A transaction without a GTID makes the set useless. */
  commit(pos: number, gtid: string | null): void {
    if (gtid === null) this.#gtids = null;
    else this.#gtids?.add(gtid);
    this.place = { server: this.place.server, file: this.place.file, pos, gtids: this.#gtids?.toString() ?? null };
    this.rewind();
  }

  /** The whole open transaction is still to be read. */
  rewind(): void {
    [this.event, this.row, this.rowsEvent] = [0, 0, null];
  }

  readonly offset = (): SourcePosition => {
    const offset = positionOf(this.place);
    if (this.fileSeconds !== null) offset['file_ts_sec'] = this.fileSeconds;
    if (this.event > 0) offset['event'] = this.event;
    if (this.row > 0) offset['row'] = this.row;
    if (this.rowsEvent !== null) offset['rows_event'] = this.rowsEvent;
    if (this.incremental.stored !== null) offset['incremental'] = this.incremental.stored;
    if (this.signals !== null) offset['signals'] = this.signals;
    if (this.#workText !== null) offset['work'] = this.#workText;
    if (this.#work.all === true) offset['snapshot'] = 'INITIAL';
    return offset;
  };
}
