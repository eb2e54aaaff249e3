/**
 * Decides which definition belongs to logged rows. Names in the log count most. Next comes the server's catalog, unless the table has been
 * altered since. What was parsed from DDL is the fallback.
 */
import { fullName, type TableName } from '@millrace/connect-sql/internal';
import { eventTypes } from '../binlog/events.js';
import { controlOf } from '../binlog/groups.js';
import type { Layout } from '../binlog/layout.js';
import { endedEarly } from '../binlog/log-stream.js';
import { definitionOf, fits } from '../binlog/logged-definition.js';
import { effectOf } from '../ddl/statements.js';
import { attributeOf, type Table } from '../ddl/table.js';
import { textLiteral } from '../wire/client.js';
import { adopt, lookUp, statementOf } from './definitions.js';
import { scanLog } from './log-scan.js';
import { comparePlaces, type Position } from './progress.js';
import { endOfLog } from './server.js';
import type { Session } from './session.js';

/** No definition is known to belong to the rows. */
export class Mismatch extends Error {
  /** The last second of the log for which that holds. */
  lastSecond: number = Infinity;
}

export interface Sighting {
  readonly layout: Layout;
  readonly seconds: number;
  /** The end of the transaction with the rows. */
  readonly end: Position;
  /** Whether the log has shown DDL or a new ID for the table since the task connected. */
  readonly hasChanged: boolean;
}

const MAX_REMEMBERED_TABLES = 10_000;

export class Verifier {
  readonly #session: Session;
  /** The last DDL for each table and database, as far as the log has been scanned ahead of the task. */
  readonly #altered = new Map<string, Position>();
  #scanned: Position | null = null;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Corrects the catalog. Returns the last second of the log for which the result holds. @throws Mismatch */
  async verify(name: TableName, sighting: Sighting): Promise<number> {
    const [session, { layout }] = [this.#session, sighting];
    const { catalog, setup, server } = session;
    const known = catalog.tableOf(name);
    const isFitting = (table: Table | null | undefined): table is Table => Boolean(table && fits(table, layout, server.isMariadb));
    const isKnownFitting: boolean = isFitting(known);
    if (isKnownFitting && layout.key !== null && (layout.key.length > 0 || attributeOf(known!, 'unique') === null)) return Infinity;
    const current = await lookUp(session, name, false);
    if (layout.key !== null && !isKnownFitting) {
      const table = definitionOf(layout, [known ?? [], current?.table ?? []].flat());
      await adopt(session, name, isFitting(current?.table) ? current : { table, ddl: null });
    } else if (current?.table === known) return Infinity;
    else if (isFitting(current?.table) && !(await this.#isAlteredAfter(name, sighting.end))) {
      const second = isKnownFitting ? await this.#lastUncertainSecond(name, known!, current.table, sighting) : null;
      if (second !== null) return second;
      await adopt(session, name, current);
    } else if (known === null && current !== null && setup.storesOnlyCaptured) {
      // A history that leaves out other tables does not know one that has joined the capture.
      setup.warn(`the history lacks ${fullName(name)}, so its changes are read with the definition that it has now.`);
      await adopt(session, name, current);
    }
    return Infinity;
  }

  /** Both definitions fit and no DDL in the log explains their difference, so only time can tell. Null: the server's one holds. */
  async #lastUncertainSecond(name: TableName, known: Table, current: Table, { seconds, hasChanged }: Sighting): Promise<number | null> {
    const { client, setup } = this.#session;
    const altered = Number(
      await client.value(
        `SELECT UNIX_TIMESTAMP(COALESCE(MAX(create_time), NOW())) FROM information_schema.tables
         WHERE table_schema = ${textLiteral(name.schema)} AND table_name = ${textLiteral(name.table)}`,
      ),
    );
    if (seconds > altered || (seconds === altered && hasChanged)) return null;
    const problem = 'its definition on the server has changed without DDL in the log, and some rows may be older than that change';
    if (known.columns.some((column, index) => ![-1, index].includes(current.columns.findIndex((one) => one.name === column.name))))
      throw Object.assign(new Mismatch(problem), { lastSecond: altered });
    setup.warn(`${fullName(name)}: ${problem}. They are read with the definition from the history. Set binlog_row_metadata=FULL.`);
    return altered;
  }

  async #isAlteredAfter(name: TableName, position: Position): Promise<boolean> {
    const session = this.#session;
    const isFound = (): boolean =>
      [fullName(name), name.schema].some((id) => comparePlaces(this.#altered.get(id) ?? position, position) > 0);
    if (isFound()) return true;
    if (this.#scanned === null || comparePlaces(this.#scanned, position) < 0 || this.#altered.size >= MAX_REMEMBERED_TABLES) {
      this.#altered.clear();
      this.#scanned = position;
    }
    const end = await endOfLog(session.client, session.server);
    if (comparePlaces(this.#scanned, end) >= 0) return false;
    for await (const { file, events } of scanLog(session, this.#scanned)) {
      for (const event of events) {
        if (event.end > 0) this.#scanned = { file, pos: event.end };
        if ((event.type !== eventTypes.query && event.type !== eventTypes.compressedQuery) || controlOf(event)[0] !== '') continue;
        const effect = effectOf(await statementOf(session, event), session.catalog);
        if (effect.kind !== 'schema') continue;
        const ids = effect.tables.flatMap((change) => [change.name, change.previous ?? change.name].map(fullName));
        for (const id of effect.database?.charset === null ? [session.catalog.folded(effect.database.name)] : ids)
          if (this.#altered.size < MAX_REMEMBERED_TABLES || id === fullName(name) || id === name.schema)
            this.#altered.set(id, this.#scanned);
      }
      if (isFound() || comparePlaces(this.#scanned, end) >= 0) return isFound();
    }
    throw endedEarly();
  }
}
