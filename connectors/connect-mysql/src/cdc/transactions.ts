/**
 * Turns a transaction into records once the log has shown that it is committed. A restart reads the open transaction again from its start,
 * and leaves out what the offset counts as done.
 */
import type { SourceRecord } from '@millrace/connect';
import {
  type Batches,
  type Change,
  fullName,
  maxBytesOf,
  reportSkippedTruncate,
  type TableName,
  TransactionCounts,
} from '@millrace/connect-sql/internal';
import { eventTypes, inflated, rewound, rotationOf, rowsOf, tableMapOf, type Event, type Rows, type TableMap } from '../binlog/events.js';
import { controlOf, Groups, type Group } from '../binlog/groups.js';
import { GtidSet } from '../binlog/gtids.js';
import { effectOf, emptyTable } from '../ddl/statements.js';
import { Cursor } from '../wire/cursor.js';
import { bodyOf, undoneIn, type Range } from './bodies.js';
import type { Parent } from './cascades.js';
import { describe, statementOf } from './definitions.js';
import { snapshotMoment, type Moment } from './envelope.js';
import { capturedTarget, withoutTemporary } from './logged-statements.js';
import { LoggedTables, type LoggedTable } from './logged-tables.js';
import { Prepared } from './prepared.js';
import { Gap, positionOf, type Position } from './progress.js';
import type { Session } from './session.js';
import type { MysqlSnapshots } from './signalled-snapshots.js';

class Transaction {
  readonly group: Group;
  readonly id: string;
  /** The number of the current event. BEGIN has the number 0. */
  events: number = 0;
  rowsEvents: number = 0;
  /** The events that are rolled back, with the next ones at the end. */
  undone: Range[] = [];
  thread: number | null = null;
  query: string | null = null;
  metadata: Moment['transaction'] = null;
  /** The records of a statement without BEGIN, which get the offset of its end. */
  last: readonly Change[] = [];
  readonly tables: Map<number, LoggedTable | null> = new Map();
  readonly parents: Map<number, Parent | null> = new Map();

  constructor(group: Group) {
    this.group = group;
    this.id = group.gtid?.id ?? `file=${group.file},pos=${group.begin ?? group.start}`;
  }
}

const PROBLEM = 'event.processing.failure.handling.mode';
/** An event with this flag may be skipped by a reader that does not know its type. */
const IGNORABLE = 0x80;
const THREAD_SPECIFIC = 4;
/** Stop, the values of variables and the file for a logged statement, GTID lists, group replication, checkpoints, encryption. */
const harmlessTypes = new Set([3, 5, 9, 11, 13, 14, 17, 28, 35, 36, 37, 161, 163, 164]);

export class Transactions {
  /** The caller adds its own, and takes them. */
  readonly records: SourceRecord[] = [];
  readonly #session: Session;
  readonly #snapshots: MysqlSnapshots;
  readonly #tables: LoggedTables;
  readonly #groups: Groups;
  readonly #prepared: Prepared;
  /** The transaction that `publish` works on. */
  #open!: Transaction;
  /** The size of the events behind `records`. */
  #bytes = 0;
  #file = '';
  #fileSeconds: number | null = null;

  constructor(session: Session, snapshots: MysqlSnapshots) {
    this.#session = session;
    this.#snapshots = snapshots;
    this.#tables = new LoggedTables(session);
    this.#groups = new Groups(maxBytesOf(session.setup.options), (event) => this.#isNeeded(event));
    this.#prepared = new Prepared(session);
  }

  /** Whether events wait for the end of their transaction. */
  get isOpen(): boolean {
    return this.#groups.isOpen;
  }

  takeBatch(): SourceRecord[] {
    this.#bytes = 0;
    return this.#session.takeBatch(this.records);
  }

  /** Returns the transaction that this event ends, which must be published before the next event is read. */
  read(event: Event): Group | null {
    const { progress } = this.#session;
    const group = this.#groups.add(event, this.#file);
    if (group !== null || this.#groups.isOpen) return group;
    if (event.type === eventTypes.rotate) return (this.#onRotate(rotationOf(event)), null);
    if (event.type === eventTypes.format) this.#onFormat(event);
    else if (event.type === eventTypes.tableMap || event.type === eventTypes.xid || rowsOf(event) !== null)
      throw new Error(`${this.#file}:${event.start} is inside a transaction. Set the offset to the start of one.`);
    else if (event.type !== eventTypes.annotateRows) this.#onUnknown(event);
    if (progress.place.server !== null && event.end > progress.place.pos) progress.place = { ...progress.place, pos: event.end };
    return null;
  }

  /** Yields full batches, and leaves the rest in `records`. */
  async *publish(group: Group): Batches {
    const [session, { records }, open] = [this.#session, this, this.#begin(group)];
    const [{ progress }, { options }] = [session, session.setup];
    const source = group.outcome === 'commit' || group.outcome === 'rollback' ? group : await this.#onXa(group);
    if (source !== null) {
      open.thread = source.thread;
      if (source.outcome === 'rollback' || source.savepoints !== null) open.undone = (await undoneIn(session, source)).toReversed();
      for await (const events of source.body === null ? bodyOf(session, source) : [source.body])
        for (const event of events) {
          open.events++;
          // The rows of an XA transaction get the place and the time of its commit.
          const waiting = this.#onEvent(source === group ? event : { ...event, start: group.start, seconds: group.seconds });
          if (waiting !== undefined) await waiting;
          this.#bytes += event.body.bytes.length;
          while (records.length >= options['max.batch.size'] || (this.#bytes >= maxBytesOf(options) && records.length > 0))
            yield this.takeBatch();
        }
    }
    const end = open.metadata?.counts.record(options, 'END', open.id, Math.floor(this.#microsOf(group) / 1_000));
    this.#add(end === undefined ? open.last : [end], () => progress.commit(group.end, group.gtid?.id ?? null));
  }

  #isNeeded(event: Event): boolean {
    if (event.type === eventTypes.tableMap) {
      const map = tableMapOf(event);
      return this.#tables.wants(map) || this.#session.cascades.wants(map);
    }
    return event.type !== eventTypes.rowsQuery && event.type !== eventTypes.annotateRows && rowsOf(event) === null;
  }

  #onRotate({ file, pos }: Position): void {
    const { progress } = this.#session;
    this.#file = file;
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

  #begin(group: Group): Transaction {
    const { progress, server } = this.#session;
    const { place } = progress;
    if (place.server === null) {
      // After a request by GTIDs, the counts in the offset hold only if this is the transaction that was open.
      if (place.file !== group.file || (place.pos !== group.begin && place.pos !== group.start)) progress.rewind();
      [progress.place, progress.fileSeconds] = [
        { ...place, server: server.identity, file: group.file, pos: group.start },
        this.#fileSeconds,
      ];
    }
    return (this.#open = new Transaction(group));
  }

  /** Returns the group whose rows take effect now. */
  async #onXa(group: Group): Promise<Group | null> {
    const [{ progress }, { outcome, xid }] = [this.#session, group];
    if (outcome === 'xaCommit') this.#snapshots.onXaCommit(xid);
    if (outcome === 'prepare') this.#prepared.add(group);
    else if (progress.work.prepared?.includes(xid) === true) {
      if (outcome === 'xaRollback')
        this.#report(group, 'the log takes back changes whose records are written. Correct their rows with a blocking snapshot.');
      progress.setWork({ prepared: progress.work.prepared.filter((one) => one !== xid) });
    } else if (outcome === 'xaRollback') this.#prepared.remove(xid);
    else {
      const found = await this.#prepared.take(group);
      if (found?.outcome === 'prepare') return found;
      if (found === null)
        this.#report(
          group,
          `the XA transaction ${xid} is committed, but the server has purged the log with its rows. Take a snapshot of its tables.`,
        );
    }
    return null;
  }

  /** Returns a promise only if it needs the server or the history, which most events do not. */
  #onEvent(event: Event): Promise<unknown> | void {
    const [rows, open] = [rowsOf(event), this.#open];
    if (rows !== null) return this.#onRows(event, rows);
    const body = rewound(event);
    switch (event.type) {
      case eventTypes.tableMap: {
        const map = tableMapOf(event);
        const table = this.#tables.opened(map, event.seconds);
        const parent = this.#session.cascades.opened(map);
        if (table === undefined || parent === undefined) return this.#openTable(map, event.seconds, table);
        open.tables.set(map.id, table);
        open.parents.set(map.id, parent);
        return;
      }
      case eventTypes.query:
      case eventTypes.compressedQuery:
      case eventTypes.loadData:
        return controlOf(event)[0] === '' && open.group.gtid?.isTentative !== true ? this.#onStatement(event) : undefined;
      case eventTypes.rowsQuery:
      case eventTypes.annotateRows:
        if (event.type === eventTypes.rowsQuery) body.skip(1);
        if (this.#session.setup.options['include.query']) open.query = body.text();
        return;
      case eventTypes.partialUpdate: {
        const id = body.uint(6);
        const table = open.tables.get(id);
        const parent = open.parents.get(id);
        if (parent) this.#session.cascades.onUnknownWrite(parent.name);
        if (table)
          this.#report(
            event,
            `an update of ${table.fullName} shows only a part of a JSON value. Set binlog_row_value_options='' in the server.`,
          );
        return;
      }
      case eventTypes.incident:
        return this.#report(event, 'the server says that it has not logged some changes. Take a new snapshot.');
      default:
        return this.#onUnknown(event);
    }
  }

  async #openTable(map: TableMap, seconds: number, opened: LoggedTable | null | undefined): Promise<void> {
    const open = this.#open;
    const end = { file: this.#file, pos: open.group.end };
    open.tables.set(map.id, opened === undefined ? await this.#tables.open(map, seconds, end) : opened);
    open.parents.set(map.id, await this.#session.cascades.open(map));
  }

  #onUnknown(event: Event): void {
    if (!harmlessTypes.has(event.type) && (event.flags & IGNORABLE) === 0)
      this.#report(event, `an event has the unknown type ${event.type}.`);
  }

  /** A rollback undoes neither DDL nor a write to a table without transactions, so statements always count. */
  async #onStatement(event: Event): Promise<void> {
    const [session, open] = [this.#session, this.#open];
    const { setup, catalog, progress, envelope } = session;
    const statement = await statementOf(session, event);
    const effect = withoutTemporary(session, effectOf(statement, catalog), statement.thread, (event.flags & THREAD_SPECIFIC) !== 0);
    // Debezium gives statements whole milliseconds.
    const moment = { ...this.#momentOf(event, 0), micros: Math.floor(this.#microsOf(event) / 1_000) * 1_000 };
    const reportWrite = (name: TableName | null | undefined): void => {
      if (name) this.#report(event, `a session has logged a change of ${fullName(name)} as a statement. All need binlog_format=ROW.`);
    };
    let changes: Change[] = [];
    if (effect.kind === 'schema') {
      if (effect.selectsRows === true) reportWrite(effect.tables.find(({ name }) => setup.captures(name))?.name);
      const gtids =
        progress.place.gtids === null || moment.gtid === null ? null : new GtidSet(`${progress.place.gtids},${moment.gtid}`).toString();
      const position = positionOf({ ...progress.place, pos: event.end, gtids });
      const entry = await this.#tables.change(effect, statement.database, statement.sql, position);
      await session.cascades.onDdl(statement, effect.tables);
      if (entry !== null) changes = envelope.schemaChanges(entry, moment);
    } else if (effect.kind === 'truncate' && setup.captures(effect.name)) {
      const definition = catalog.tableOf(effect.name) ?? emptyTable;
      progress.incremental.discard(fullName(effect.name));
      if (definition !== emptyTable || (event.flags & THREAD_SPECIFIC) === 0) {
        changes = describe(session, effect.name, definition).table.changes('t', null, null, moment);
        if (changes.length === 0) reportSkippedTruncate(session, fullName(effect.name));
      }
    } else if (effect.kind === 'rows') {
      reportWrite(await capturedTarget(session, effect.names));
      await session.cascades.load();
      for (const name of effect.names) session.cascades.onUnknownWrite(name);
    } else if (effect.kind === 'other' && effect.problem !== undefined)
      setup.warn(`${this.#file}:${event.start}: skipping a statement that cannot be parsed: ${effect.problem}.`);
    if (open.group.begin === null) open.last = changes;
    else if (changes.length > 0 && progress.event <= open.events) this.#add(changes, () => void (progress.event = open.events + 1));
  }

  #onRows(event: Event, rows: Rows): void {
    const { tableId, op, present, isCompressed, body } = rows;
    const { progress, setup, cascades } = this.#session;
    const open = this.#open;
    const [index, logged, { undone }] = [open.rowsEvents++, open.tables.get(tableId), open];
    if (logged === undefined && body.remaining > 0) throw new Error(`the rows at ${this.#file}:${event.start} have no table`);
    while (undone.length > 0 && undone.at(-1)![1] < open.events) undone.pop();
    if (undone.length > 0 && undone.at(-1)![0] <= open.events) return;
    const parent = open.parents.get(tableId);
    if (parent) cascades.onRows(parent, rows, Boolean(logged));
    if (!logged) return;
    const { reader, table } = logged;
    if (reader.isPartial(present[0]))
      return this.#report(event, `a session has logged only some columns of ${logged.fullName}. All need binlog_row_image=FULL.`);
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
      if (parent && op === 'u') cascades.onUpdate(parent.name, before!, after!);
      if (progress.incremental.onChange(logged.fullName, before, after, changes.length > 0))
        changes.push(...table.changes('r', null, after, snapshotMoment(progress.place, this.#session.nowMicros, 'incremental')));
      this.#add(row === 0 && begin !== null ? [begin, ...changes] : changes, () => {
        if (logged.hasSignals && op === 'c') this.#snapshots.onSignal(logged.definition.columns.map(({ name }) => first[name]));
        progress.event = open.events;
        progress.rowsEvent = index;
        progress.row = row + 1;
      });
    }
  }

  #report({ start }: Event | Group, problem: string): void {
    this.#session.setup.handle(PROBLEM, `${this.#file}:${start}: ${problem}`);
  }

  #add(changes: readonly Change[], advance: () => void): void {
    for (const record of this.#session.joinedRecords(changes, advance)) this.records.push(record);
  }

  #microsOf({ seconds }: Event | Group): number {
    return this.#open.group.gtid?.committedMicros ?? seconds * 1_000_000;
  }

  #momentOf(event: Event, row: number): Moment {
    const {
      group: { gtid },
      thread,
      query,
      metadata,
    } = this.#open;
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
