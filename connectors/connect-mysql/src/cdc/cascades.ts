/**
 * MariaDB, and MySQL before 9.6, do not log the rows that the action of a foreign key changes. They do log the change of the parent, which
 * tells when an action may have run, and on which tables.
 */
import { fullName, type Row, type TableName } from '@millrace/connect-sql/internal';
import { inflated, type Rows, type TableMap } from '../binlog/events.js';
import { layoutOf } from '../binlog/layout.js';
import { mismatchOf } from '../binlog/logged-definition.js';
import { RowReader } from '../binlog/row-reader.js';
import type { TableChange } from '../ddl/catalog.js';
import { foreignKeyChangesOf } from '../ddl/foreign-key-changes.js';
import type { Statement } from '../ddl/statements.js';
import { attributeOf, isSameName } from '../ddl/table.js';
import { Cursor } from '../wire/cursor.js';
import { lookUp } from './definitions.js';
import { byParent, readForeignKeys, type ForeignKey, type Trigger } from './foreign-keys.js';
import { originalsOf } from './origins.js';
import type { Place } from './progress.js';
import { endOfLog } from './server.js';
import type { Session } from './session.js';
import { StaleTables } from './stale-tables.js';

/** A table that foreign keys with actions refer to. */
export interface Parent {
  readonly name: TableName;
  /** Only a table that is not captured needs one. Without it, each update may have changed a key. */
  readonly reader: RowReader | null;
}

export class Cascades {
  readonly #session: Session;
  readonly #stale: StaleTables;
  #keys: Map<string, ForeignKey[]> = new Map();
  #isOutdated = true;
  /** The end of the log when the keys were read. They show all DDL up to there, which may be ahead of the task. */
  #readAt: Place | null = null;
  readonly #parents = new Map<string, Parent & { readonly id: number }>();

  constructor(session: Session) {
    this.#session = session;
    this.#stale = new StaleTables(session);
  }

  get #isAhead(): boolean {
    return this.#readAt !== null && !this.#session.progress.hasReached(this.#readAt);
  }

  /** Reads the foreign keys, unless they are known. */
  async load(): Promise<void> {
    const { client, server } = this.#session;
    if (this.#isOutdated && !server.logsCascades) {
      this.#setKeys(await readForeignKeys(this.#session));
      this.#readAt = await endOfLog(client, server);
    }
    this.#isOutdated = false;
  }

  /** @throws Error if a foreign key can change captured rows without logging them */
  async refuse(): Promise<void> {
    await this.load();
    this.#stale.refuse();
  }

  /** Call it between transactions. */
  async repair(): Promise<void> {
    // Until then, the catalog may lack the names that the keys have.
    if (!this.#isAhead) await this.#stale.refresh();
  }

  wants(name: TableName): boolean {
    return this.#isOutdated || this.#keysTo(name).length > 0;
  }

  /** Null if the table is not a parent, and undefined if it must be opened. */
  opened(map: TableMap): Parent | null | undefined {
    if (!this.wants(map)) return null;
    const parent = this.#parents.get(fullName(map));
    return !this.#isOutdated && parent?.id === map.id ? parent : undefined;
  }

  async open(map: TableMap): Promise<Parent | null> {
    await this.load();
    const name = this.#keysTo(map)[0]?.parent;
    if (name === undefined) return null;
    const parent = { id: map.id, name, reader: this.#session.setup.captures(name) ? null : await this.#readerOf(name, map) };
    this.#parents.set(fullName(map), parent);
    return parent;
  }

  /** @param isRead whether the caller reads the rows, and passes those of an update to `onUpdate` */
  onRows({ name, reader }: Parent, { op, present, isCompressed, body }: Rows, isRead: boolean): void {
    if (op === 'd') this.#fire(this.#keysTo(name), 'DELETE');
    if (op !== 'u' || isRead) return;
    if (reader === null) return this.onUnknownWrite(name);
    const cursor = isCompressed ? new Cursor(inflated(body)) : body;
    while (cursor.remaining > 0) {
      const images = imagesAt(cursor, reader, present);
      if (images === null) return this.onUnknownWrite(name);
      this.onUpdate(name, ...images);
    }
  }

  onUpdate(name: TableName, before: Row, after: Row): void {
    // A column that the row lacks may be there under an earlier name.
    const isChanged = (column: string): boolean => !(column in before) || before[column] !== after[column];
    for (const key of this.#keysTo(name)) if (key.parentColumns.some(isChanged)) this.#fire([key], 'UPDATE');
  }

  /** The keys must be loaded. */
  onUnknownWrite(name: TableName): void {
    this.#fire(this.#keysTo(name), 'DELETE');
    this.#fire(this.#keysTo(name), 'UPDATE');
  }

  /** Call it when the catalog has the change. */
  async onDdl(statement: Statement, tables: readonly TableChange[]): Promise<void> {
    if (this.#session.server.logsCascades) return;
    const { dropped, mayAdd } = foreignKeyChangesOf(statement);
    for (const change of this.#session.setup.repairsCascades ? tables : []) {
      if (this.#isAhead) this.#doubt(change, dropped);
      // The keys show the new name of a parent a moment before the log has it. Otherwise no key refers to that name yet.
      else if (isRename(change)) this.onUnknownWrite(change.name);
    }
    const isDropped = (key: ForeignKey): boolean =>
      tables.some(
        ({ type, name }) => fullName(name) === fullName(key.child) && (type === 'DROP' || dropped.some((one) => isSameName(one, key.name))),
      );
    this.#setKeys([...this.#keys.values()].flat().filter((key) => !isDropped(key)));
    this.#isOutdated ||= mayAdd;
    // The next write reads the keys, so a migration needs one query for all its statements. Only a warning must not wait for that.
    if (!this.#session.setup.repairsCascades) await this.load();
  }

  /** The keys were read after this DDL, so the changes in front of it were compared with keys that lacked what it drops or renames. */
  #doubt(change: TableChange, dropped: readonly string[]): void {
    if (dropped.length === 0 && change.type !== 'DROP' && !isRename(change)) return;
    for (const table of [change.name, ...originalsOf(change.name)]) {
      if (dropped.length > 0) this.#stale.onDroppedKey(table, dropped[0]!);
      this.onUnknownWrite(table);
    }
  }

  /** @param seen ends the cycles of tables that refer to each other */
  #fire(keys: readonly ForeignKey[], trigger: Trigger, seen: Set<string> = new Set()): void {
    for (const key of keys) {
      const action = key.actions[trigger];
      const id = `${fullName(key.child)} ${key.name} ${trigger}`;
      if (action === undefined || seen.has(id)) continue;
      seen.add(id);
      this.#stale.onAction(key, action);
      const next = this.#keysTo(key.child);
      const isMoved = ({ parentColumns }: ForeignKey): boolean =>
        parentColumns.some((column) => key.columns.some((one) => isSameName(one, column)));
      if (action === 'ON DELETE CASCADE') this.#fire(next, 'DELETE', seen);
      else this.#fire(next.filter(isMoved), 'UPDATE', seen);
    }
  }

  #keysTo(name: TableName): readonly ForeignKey[] {
    return this.#keys.size === 0 ? [] : (this.#keys.get(this.#session.catalog.folded(fullName(name))) ?? []);
  }

  #setKeys(keys: readonly ForeignKey[]): void {
    this.#keys = byParent(keys);
    this.#parents.clear();
    this.#stale.onKeys(keys);
  }

  /** A table that is not captured must never stop the task, so a definition that does not fit is no error. */
  async #readerOf(name: TableName, map: TableMap): Promise<RowReader | null> {
    const { catalog, charsets, server } = this.#session;
    const layout = await layoutOf(map.layout, charsets, server.isMariadb);
    const table = catalog.tableOf(name) ?? (await lookUp(this.#session, name, false))?.table;
    // With system versioning, the log shows deletes as updates.
    if (table === undefined || attributeOf(table, 'versioned') !== null) return null;
    return mismatchOf(table, layout, server.isMariadb) === null ? RowReader.of(table, layout, charsets) : null;
  }
}

function isRename({ name, previous = name }: TableChange): boolean {
  return fullName(previous) !== fullName(name);
}

/** Null if a value does not fit the definition. */
function imagesAt(cursor: Cursor, reader: RowReader, present: Rows['present']): [before: Row, after: Row] | null {
  try {
    const before = reader.read(cursor, present[0]);
    return [before, reader.read(cursor, present[1], before)];
  } catch {
    return null;
  }
}
