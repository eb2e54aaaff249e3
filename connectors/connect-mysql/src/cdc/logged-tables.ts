/** Follows the definitions of tables along the log, and knows how to read the rows of each. */
import type { SourcePosition } from '@millrace/connect';
import type { TableName } from '@millrace/connect-sql';
import { fullName } from '@millrace/connect-sql/internal';
import type { TableMap } from '../binlog/events.js';
import { Mismatch, RowReader } from '../binlog/row-reader.js';
import type { Effect } from '../ddl/statements.js';
import { attributeOf, RECOVER, type Table } from '../ddl/table.js';
import { describe, lookUp, type Described } from './definitions.js';
import { writeHistory, type Entry } from './history.js';
import { positionOf } from './progress.js';
import type { Session } from './session.js';

export interface LoggedTable extends Described {
  readonly fullName: string;
  readonly reader: RowReader;
  readonly isCaptured: boolean;
  readonly hasSignals: boolean;
}

const MAX_CACHED_TABLES = 10_000;

export class LoggedTables {
  readonly #session: Session;
  readonly #cache = new Map<string, { readonly layout: Buffer; readonly table: LoggedTable | null }>();

  constructor(session: Session) {
    this.#session = session;
  }

  /** Null if its rows are not needed. */
  async open({ schema, table, layout }: TableMap): Promise<LoggedTable | null> {
    const key = `${schema}\0${table}`;
    const cached = this.#cache.get(key);
    if (cached?.layout.equals(layout) === true) return cached.table;
    const { catalog } = this.#session;
    const opened = await this.#open({ schema: catalog.folded(schema), table: catalog.folded(table) }, layout);
    if (this.#cache.size === MAX_CACHED_TABLES) this.#cache.clear();
    this.#cache.set(key, { layout: Buffer.from(layout), table: opened });
    return opened;
  }

  /** Stores a change before it counts. Returns what was stored, or null if the history leaves it out. */
  async change(
    effect: Effect & { readonly kind: 'schema' },
    databaseName: string,
    ddl: string,
    position: SourcePosition,
  ): Promise<Entry | null> {
    const { setup, catalog, progress } = this.#session;
    for (const { name, previous = name } of effect.tables) {
      progress.incremental.discard(fullName(name));
      progress.incremental.discard(fullName(previous));
      if (!setup.captures(name)) continue;
      if (effect.problem !== undefined && !setup.options['schema.history.internal.skip.unparseable.ddl'])
        throw new Error(
          `cannot follow a change of the definition of ${fullName(name)}: ${effect.problem}. Delete the offsets to take a new snapshot, or put the table in table.exclude.list.`,
        );
      if (effect.movesRows === true)
        setup.warn(`a statement has added or removed rows of ${fullName(name)} without logging them, so no record shows that.`);
    }
    const tables = effect.tables.flatMap((change) => {
      if (setup.stores(change.name)) return [change];
      return change.previous !== undefined && setup.stores(change.previous)
        ? [{ type: 'DROP', name: change.previous, table: null } as const]
        : [];
    });
    const { database } = effect;
    const isStored = database === undefined ? tables.length > 0 : setup.storesDatabase(database.name);
    const entry = { databaseName: database?.name ?? databaseName, ddl, tables, ...(database && { database }) };
    if (isStored) await writeHistory(this.#session, [entry], position, false);
    catalog.apply(effect);
    this.#cache.clear();
    return isStored ? entry : null;
  }

  async #open(name: TableName, layout: Buffer): Promise<LoggedTable | null> {
    const session = this.#session;
    const { setup, catalog, charsets, server } = session;
    const [isCaptured, hasSignals] = [setup.captures(name), setup.hasSignals(name)];
    if (!isCaptured && !hasSignals) return null;
    try {
      const definition = catalog.tableOf(name) ?? (await this.#lookUp(name));
      if (definition.columns.length === 0) return null;
      const described = describe(session, name, definition);
      const reader = await RowReader.of(definition, layout, charsets, server.isMariadb && attributeOf(definition, 'unique') !== null);
      return { ...described, fullName: fullName(name), reader, isCaptured, hasSignals };
    } catch (error) {
      if (!(error instanceof Mismatch)) throw error;
      setup.handle('inconsistent.schema.handling.mode', `cannot read the changes of ${fullName(name)}: ${error.message}. ${RECOVER}`);
      return null;
    }
  }

  /** A history that leaves out other tables does not know one that has joined the capture. */
  async #lookUp(name: TableName): Promise<Table> {
    const session = this.#session;
    const entry = session.setup.storesOnlyCaptured ? await lookUp(session, session.client, name) : null;
    if (entry === null) throw new Mismatch('the history lacks its definition');
    session.setup.warn(`the history lacks ${fullName(name)}, so its changes are read with the definition that it has now.`);
    await writeHistory(session, [entry], positionOf(session.progress.place), false);
    session.catalog.apply(entry);
    return entry.tables[0]!.table!;
  }
}
