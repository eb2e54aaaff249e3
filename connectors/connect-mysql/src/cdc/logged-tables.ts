/** Follows the definitions of tables along the log, and knows how to read the rows of each. */
import type { SourcePosition } from '@millrace/connect';
import { fullName, guardTruncate, type TableName } from '@millrace/connect-sql/internal';
import type { TableMap } from '../binlog/events.js';
import { layoutOf } from '../binlog/layout.js';
import { mismatchOf } from '../binlog/logged-definition.js';
import { RowReader } from '../binlog/row-reader.js';
import type { Effect } from '../ddl/statements.js';
import { RECOVER } from '../ddl/table.js';
import { describe, type Described } from './definitions.js';
import { NO_DDL, writeHistory, type Entry } from './history.js';
import { trackMigration, withStableBooleans } from './migrations.js';
import { originalsOf, originChanges } from './origins.js';
import type { Position } from './progress.js';
import { checkReadable } from './rows.js';
import type { Session } from './session.js';
import { Mismatch, Verifier, type Sighting } from './verification.js';

export interface LoggedTable extends Described {
  readonly fullName: string;
  readonly reader: RowReader;
  readonly isCaptured: boolean;
  readonly hasSignals: boolean;
}

interface State {
  readonly name: TableName;
  readonly isWanted: boolean;
  /** The server gives a table a new ID whenever it loads its definition, also after DDL that it does not log. */
  id: number | null;
  layout: Buffer | null;
  lastSecond: number;
  table: LoggedTable | null;
}

const MAX_CACHED_TABLES = 10_000;
const ALTERED = -1;

export class LoggedTables {
  readonly #session: Session;
  readonly #verifier: Verifier;
  readonly #states = new Map<string, State>();

  constructor(session: Session) {
    this.#session = session;
    this.#verifier = new Verifier(session);
  }

  wants(name: TableName): boolean {
    return this.#stateOf(name).isWanted;
  }

  /** Null if its rows are not needed, and undefined if it must be opened. */
  opened(map: TableMap, seconds: number): LoggedTable | null | undefined {
    const { isWanted, id, layout, lastSecond, table } = this.#stateOf(map);
    return !isWanted || (id === map.id && seconds <= lastSecond && layout?.equals(map.layout) === true) ? table : undefined;
  }

  /** @param end the end of the transaction */
  async open(map: TableMap, seconds: number, end: Position): Promise<LoggedTable | null> {
    const [{ setup, charsets, server }, state] = [this.#session, this.#stateOf(map)];
    const layout = await layoutOf(map.layout, charsets, server.isMariadb);
    try {
      state.table = await this.#open(state, { layout, seconds, end, hasChanged: state.id !== null });
    } catch (error) {
      if (!(error instanceof Mismatch)) throw error;
      setup.handle(
        'inconsistent.schema.handling.mode',
        `cannot read the changes of ${fullName(state.name)}: ${error.message}. ${RECOVER} The server's binlog_row_metadata=FULL prevents this.`,
      );
      [state.table, state.lastSecond] = [null, error.lastSecond];
    }
    [state.id, state.layout] = [map.id, Buffer.from(map.layout)];
    return state.table;
  }

  /** Stores a change before it counts. Returns what was stored, or null if the history leaves it out. */
  async change(
    parsed: Effect & { readonly kind: 'schema' },
    databaseName: string,
    ddl: string,
    position: SourcePosition,
  ): Promise<Entry | null> {
    const { setup, catalog, progress, undescribed } = this.#session;
    const isStable = setup.options['column.optional'];
    const effect = isStable ? { ...parsed, tables: parsed.tables.map((change) => withStableBooleans(catalog, change)) } : parsed;
    for (const { type, name, previous = name, table } of effect.tables) {
      progress.incremental.discard(fullName(name));
      progress.incremental.discard(fullName(previous));
      this.#stateOf(name).id = ALTERED;
      undescribed.delete(fullName(previous));
      if (!setup.captures(name)) continue;
      if (table === null && type !== 'DROP') undescribed.set(fullName(name), name);
      if (!setup.captures(previous) && originalsOf(previous).length === 0)
        setup.warn(
          `${fullName(previous)} was not captured, but is under its new name ${fullName(name)}. Exclude it, or take a snapshot of it.`,
        );
      if (effect.problem !== undefined)
        setup.warn(`cannot follow a change of the definition of ${fullName(name)}: ${effect.problem}. The server's definition is used.`);
    }
    trackMigration(this.#session, effect);
    const tables = effect.tables.flatMap((change) => {
      if (setup.stores(change.name)) return [change];
      return change.previous !== undefined && setup.stores(change.previous)
        ? [{ type: 'DROP', name: change.previous, table: null } as const]
        : [];
    });
    const { database } = effect;
    const isStored = database === undefined ? tables.length > 0 : setup.storesDatabase(database.name);
    const origins = setup.hidesColumns ? originChanges(catalog, effect.tables, setup.hides) : [];
    const entry = { databaseName: database?.name ?? databaseName, ddl, tables, origins, ...(database && { database }) };
    if (isStored || origins.length > 0) await writeHistory(this.#session, [isStored ? entry : { ...entry, ddl: NO_DDL }], position, false);
    catalog.apply({ ...effect, origins });
    return isStored ? entry : null;
  }

  #stateOf({ schema, table }: TableName): State {
    const { catalog, setup } = this.#session;
    const key = catalog.folded(`${schema}\0${table}`);
    let state = this.#states.get(key);
    if (state !== undefined) return state;
    const name = { schema: catalog.folded(schema), table: catalog.folded(table) };
    state = { name, isWanted: setup.captures(name) || setup.hasSignals(name), id: null, layout: null, lastSecond: Infinity, table: null };
    if (this.#states.size === MAX_CACHED_TABLES) this.#states.clear();
    this.#states.set(key, state);
    return state;
  }

  /** @throws Mismatch */
  async #open(state: State, sighting: Sighting): Promise<LoggedTable | null> {
    const [session, { name, table: last }] = [this.#session, state];
    const { setup, catalog, charsets, server } = session;
    if (catalog.tableOf(name)?.columns.length === 0) return null;
    state.lastSecond = await this.#verifier.verify(name, sighting);
    const definition = catalog.tableOf(name);
    if (definition === null) throw new Mismatch('the history lacks its definition');
    const described = last?.definition === definition && state.id !== ALTERED ? last : describe(session, name, definition);
    const mismatch = mismatchOf(definition, sighting.layout, server.isMariadb);
    if (mismatch !== null) throw new Mismatch(mismatch);
    await guardTruncate(session, fullName(name), () => checkReadable(session.client, described));
    const reader = await RowReader.of(definition, sighting.layout, charsets);
    return { ...described, fullName: fullName(name), reader, isCaptured: setup.captures(name), hasSignals: setup.hasSignals(name) };
  }
}
