/**
 * Turns events into records as they arrive, so the size of a transaction does not matter. A restart reads the open transaction again from
 * its start, and leaves out what the offset counts as done.
 */
import type { SourceRecord } from '@millrace/connect';
import { fullName, TransactionCounts, type Change } from '@millrace/connect-sql/internal';
import { asUtf8 } from '../binlog/charsets.js';
import {
  eventTypes,
  gtidOf,
  inflated,
  queryOf,
  rowsOf,
  tableMapOf,
  type Event,
  type Gtid,
  type Query,
  type Rows,
} from '../binlog/events.js';
import { GtidSet } from '../binlog/gtids.js';
import { effectOf } from '../ddl/statements.js';
import { Cursor } from '../wire/cursor.js';
import { describe } from './definitions.js';
import type { Moment } from './envelope.js';
import { LoggedTables, type LoggedTable } from './logged-tables.js';
import { Gap, positionOf } from './progress.js';
import type { Session } from './session.js';
import type { SignalledSnapshots } from './signalled-snapshots.js';

class Transaction {
  readonly start: number;
  readonly gtid: Gtid | null;
  /** Without BEGIN, the first statement is the whole transaction. */
  hasBegun: boolean = false;
  events: number = 0;
  rowsEvents: number = 0;
  /** The events with captured rows, in all and up to the latest savepoint of each name. */
  captured: number = 0;
  savepoints: Map<string, number> | null = null;
  xid: string | null;
  thread: number | null = null;
  query: string | null = null;
  metadata: Moment['transaction'] = null;
  id: string;
  readonly tables: Map<number, LoggedTable | null> = new Map();

  constructor(start: number, gtid: Gtid | null) {
    this.start = start;
    this.gtid = gtid;
    this.xid = gtid?.xid ?? null;
    this.id = gtid?.id ?? '';
  }
}

const PROBLEM = 'event.processing.failure.handling.mode';
const MAX_SAVEPOINTS = 10_000;
/** An event with this flag may be skipped by a reader that does not know its type. */
const IGNORABLE = 0x80;
/** Stop, the values of variables and the file for a logged statement, GTID lists, group replication, heartbeats, checkpoints, encryption. */
const harmlessTypes = new Set([3, 5, 9, 11, 13, 14, 17, 28, 35, 36, 37, 41, 161, 163, 164]);

export class Transactions {
  /** The caller takes them. */
  readonly records: SourceRecord[] = [];
  readonly #session: Session;
  readonly #snapshots: SignalledSnapshots;
  readonly #tables: LoggedTables;
  #open: Transaction | null = null;
  #file = '';
  #fileSeconds: number | null = null;
  /** After a request by GTIDs: the place in the offset, until the first transaction shows whether it is the one that was open. */
  #resumed: { readonly file: string; readonly pos: number } | null;

  constructor(session: Session, snapshots: SignalledSnapshots) {
    this.#session = session;
    this.#snapshots = snapshots;
    this.#tables = new LoggedTables(session);
    this.#resumed = session.progress.place.server === null ? session.progress.place : null;
  }

  get isOpen(): boolean {
    return this.#open !== null;
  }

  async read(event: Event): Promise<void> {
    const { type, body } = event;
    const rows = rowsOf(event);
    if (rows !== null) this.#onRows(event, rows);
    else
      switch (type) {
        case eventTypes.rotate:
          return this.#onRotate(Number(body.uint64()), body.text());
        case eventTypes.format:
          this.#onFormat(event);
          break;
        case eventTypes.heartbeat:
          return;
        case eventTypes.gtid:
        case eventTypes.anonymousGtid:
        case eventTypes.taggedGtid:
        case eventTypes.mariadbGtid:
          if (this.#start(event, gtidOf(event)).gtid!.begins) this.#begin(event, null);
          break;
        case eventTypes.query:
        case eventTypes.compressedQuery:
        case eventTypes.loadData:
          await this.#onQuery(event, queryOf(event));
          break;
        case eventTypes.tableMap: {
          const map = tableMapOf(event);
          this.#current(event).tables.set(map.id, await this.#tables.open(map));
          break;
        }
        case eventTypes.rowsQuery:
        case eventTypes.annotateRows:
          if (type === eventTypes.rowsQuery) body.skip(1);
          if (this.#session.setup.options['include.query']) this.#current(event).query = body.text();
          break;
        case eventTypes.xaPrepare:
        case eventTypes.xid:
          this.#commit(event, type === eventTypes.xaPrepare && body.uint(1) === 0);
          break;
        case eventTypes.partialUpdate: {
          const table = this.#current(event).tables.get(body.uint(6));
          if (table)
            this.#report(
              event,
              `an update of ${table.fullName} shows only a part of a JSON value. Set binlog_row_value_options='' in the server.`,
            );
          break;
        }
        case eventTypes.incident:
          this.#report(event, 'the server says that it has not logged some changes. Take a new snapshot.');
          break;
        default:
          if (!harmlessTypes.has(type) && (event.flags & IGNORABLE) === 0) this.#report(event, `an event has the unknown type ${type}.`);
      }
    const { progress } = this.#session;
    if (this.#open !== null) this.#open.events++;
    else if (progress.place.server !== null && event.end > progress.place.pos) progress.place = { ...progress.place, pos: event.end };
  }

  #onRotate(pos: number, file: string): void {
    const { progress } = this.#session;
    // A crash of the server can end a file inside a transaction, which has then never been committed.
    if (this.#open !== null) this.#takeBack(null, this.#open.captured);
    [this.#file, this.#open] = [file, null];
    if (progress.place.server === null || progress.place.file === file) return;
    [progress.place, progress.fileSeconds] = [{ ...progress.place, file, pos }, null];
    progress.rewind();
  }

  #onFormat({ seconds }: Event): void {
    const { progress } = this.#session;
    this.#fileSeconds = seconds;
    if (progress.place.server === null) return;
    if ((progress.fileSeconds ??= seconds) !== seconds)
      throw new Gap(`${this.#file} is another file than the one that was read: this is another server, or its log has been reset`);
  }

  #start(event: Event, gtid: Gtid | null): Transaction {
    const { progress, server } = this.#session;
    if (progress.place.server === null)
      [progress.place, progress.fileSeconds] = [
        { ...progress.place, server: server.identity, file: this.#file, pos: event.start },
        this.#fileSeconds,
      ];
    return (this.#open = new Transaction(event.start, gtid));
  }

  #current(event: Event): Transaction {
    if (this.#open === null) throw new Error(`${this.#file}:${event.start} is inside a transaction. Set the offset to the start of one.`);
    return this.#open;
  }

  #begin(event: Event, thread: number | null): Transaction {
    const open = this.#open ?? this.#start(event, null);
    [open.hasBegun, open.events, open.thread] = [true, 0, thread];
    open.id ||= `file=${this.#file},pos=${event.start}`;
    const resumed = this.#resumed;
    if (resumed !== null && (resumed.file !== this.#file || (resumed.pos !== event.start && resumed.pos !== open.start)))
      this.#session.progress.rewind();
    this.#resumed = null;
    return open;
  }

  /** @param changes the last records of the transaction */
  #commit(event: Event, isPrepared: boolean, changes: readonly Change[] = []): void {
    const session = this.#session;
    const [{ progress, setup }, open] = [session, this.#current(event)];
    const end = open.metadata?.counts.record(setup.options, 'END', open.id, Math.floor(this.#microsOf(event) / 1_000));
    this.#add(end === undefined ? changes : [...changes, end], () => {
      if (isPrepared && open.captured > 0) progress.setWork({ prepared: [...(progress.work.prepared ?? []), open.xid ?? ''] });
      progress.commit(event.end, open.gtid?.id ?? null);
    });
    [this.#open, this.#resumed] = [null, null];
  }

  async #onQuery(event: Event, query: Query): Promise<void> {
    const { charsets, progress } = this.#session;
    const { statement } = query;
    const charset = statement.every((byte) => byte < 0x80) ? null : await charsets.nameOf(query.clientCollation);
    const decode = charset === null || charset === 'binary' ? asUtf8 : await charsets.decoderOf(charset);
    const sql = decode(statement, 0, statement.length).trim();
    const [, control, name = ''] = /^(BEGIN$|COMMIT$|ROLLBACK$|SAVEPOINT |ROLLBACK TO |XA \w+ )(.*)/is.exec(sql) ?? [];
    if (control === 'BEGIN') return void this.#begin(event, query.thread);
    if (control === 'XA START ') return void (this.#begin(event, query.thread).xid = name);
    const open = this.#open ?? this.#start(event, null);
    if (control === undefined) return this.#onStatement(event, query, sql, open);
    if (control === 'SAVEPOINT ') {
      if ((open.savepoints ??= new Map()).size === MAX_SAVEPOINTS) open.savepoints.clear();
      open.savepoints.set(name.toLowerCase(), open.captured);
    } else if (control.startsWith('ROLLBACK')) this.#takeBack(event, open.captured - (open.savepoints?.get(name.toLowerCase()) ?? 0));
    else if (progress.work.prepared?.includes(name) === true && !open.hasBegun) {
      if (control === 'XA ROLLBACK ') this.#takeBack(event, 1);
      progress.setWork({ prepared: progress.work.prepared.filter((xid) => xid !== name) });
    }
    if (name === '' || control === 'XA COMMIT ' || control === 'XA ROLLBACK ') this.#commit(event, false);
  }

  async #onStatement(event: Event, query: Query, sql: string, open: Transaction): Promise<void> {
    const session = this.#session;
    const { server, setup, catalog, progress, charsets, envelope } = session;
    const serverCharset = (await charsets.nameOf(query.serverCollation)) ?? server.charset;
    const statement = { sql, database: query.database, sqlMode: query.sqlMode, serverCharset, isMariadb: server.isMariadb };
    const effect = open.gtid?.isTentative === true ? null : effectOf(statement, catalog);
    // Debezium gives statements whole milliseconds.
    const moment = { ...this.#momentOf(event, 0), micros: Math.floor(this.#microsOf(event) / 1_000) * 1_000 };
    let changes: Change[] = [];
    if (effect?.kind === 'schema') {
      const gtids =
        progress.place.gtids === null || moment.gtid === null ? null : new GtidSet(`${progress.place.gtids},${moment.gtid}`).toString();
      const entry = await this.#tables.change(effect, query.database, sql, positionOf({ ...progress.place, pos: event.end, gtids }));
      if (entry !== null && !(open.hasBegun && progress.event > open.events)) changes = envelope.schemaChanges(entry, moment);
    } else if (effect?.kind === 'truncate' && setup.captures(effect.name)) {
      const definition = catalog.tableOf(effect.name);
      progress.incremental.discard(fullName(effect.name));
      if (definition !== null) changes = describe(session, effect.name, definition).table.changes('t', null, null, moment);
    } else if (effect?.kind === 'rows') {
      const name = effect.names.find((one) => catalog.tableOf(one) !== null && setup.captures(one));
      if (name !== undefined)
        this.#report(event, `a session has logged a change of ${fullName(name)} as a statement. All need binlog_format=ROW.`);
    }
    if (!open.hasBegun) this.#commit(event, false, changes);
    else if (changes.length > 0) this.#add(changes, () => void (progress.event = open.events + 1));
  }

  #onRows(event: Event, { tableId, op, present, isCompressed, body }: Rows): void {
    const [{ progress, setup }, open] = [this.#session, this.#current(event)];
    const [index, logged] = [open.rowsEvents++, open.tables.get(tableId)];
    if (logged === undefined && body.remaining > 0) throw new Error(`the rows at ${this.#file}:${event.start} have no table`);
    if (!logged) return;
    const { reader, table } = logged;
    if (reader.isPartial(present[0]))
      return this.#report(event, `a session has logged only some columns of ${logged.fullName}. All need binlog_row_image=FULL.`);
    if (logged.isCaptured) open.captured++;
    const ahead = progress.rowsEvent === null ? open.events - progress.event : index - progress.rowsEvent;
    const done = ahead < 0 ? Infinity : ahead === 0 ? progress.row : 0;
    const isCounted = setup.options['provide.transaction.metadata'] && logged.isCaptured;
    let begin: Change | null = null;
    if (isCounted && open.metadata === null) {
      open.metadata = { id: open.id, counts: new TransactionCounts() };
      if (done === 0) begin = open.metadata.counts.record(setup.options, 'BEGIN', open.id, Math.floor(this.#microsOf(event) / 1_000));
    }
    // Rows that are done are built once more if later ones need their numbers.
    if (done === Infinity && !isCounted) return;
    const cursor = isCompressed ? new Cursor(inflated(body)) : body;
    for (let row = 0; cursor.remaining > 0; row++) {
      const first = reader.read(cursor, present[0]);
      const [before, after] = op === 'c' ? [null, first] : [first, op === 'u' ? reader.read(cursor, present[1], first) : null];
      const changes = logged.isCaptured ? table.changes(op, before, after, this.#momentOf(event, row)) : [];
      if (row < done) continue;
      progress.incremental.onChange(logged.fullName, before, after, changes.length > 0);
      this.#add(row === 0 && begin !== null ? [begin, ...changes] : changes, () => {
        if (logged.hasSignals && op === 'c') this.#snapshots.onSignal(first, logged.definition.columns);
        progress.event = open.events;
        progress.rowsEvent = index;
        progress.row = row + 1;
      });
    }
  }

  #takeBack(event: Event | null, captured: number): void {
    if (captured > 0)
      this.#report(event, 'the log takes back changes whose records are written. Correct their rows with a blocking snapshot.');
  }

  #report(event: Event | null, problem: string): void {
    this.#session.setup.handle(PROBLEM, `${this.#file}:${event?.start ?? this.#open!.start}: ${problem}`);
  }

  #add(changes: readonly Change[], advance: () => void): void {
    for (const record of this.#session.joinedRecords(changes, advance)) this.records.push(record);
  }

  #microsOf({ seconds }: Event): number {
    return this.#open!.gtid?.committedMicros ?? seconds * 1_000_000;
  }

  #momentOf(event: Event, row: number): Moment {
    const { gtid, thread, query, metadata } = this.#open!;
    return {
      micros: this.#microsOf(event),
      snapshot: 'false',
      serverId: event.serverId,
      gtid: gtid?.id ?? null,
      file: this.#file,
      pos: event.start,
      row,
      thread,
      query,
      transaction: metadata,
    };
  }
}
