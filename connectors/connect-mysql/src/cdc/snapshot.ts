/** A snapshot is a transaction that sees the tables at one known place in the log. Writers go on while its rows are read. */
import { type Batches, type Change, fullName, type Row, snapshotMark, StartAgain, type TableName } from '@millrace/connect-sql/internal';
import { GtidSet } from '../binlog/gtids.js';
import { isTemporary } from '../connection.js';
import { textLiteral, type Client } from '../wire/client.js';
import { ServerError } from '../wire/packets.js';
import { adopt, describe, parsed, readDefinitions, type Definitions, type Described } from './definitions.js';
import { snapshotMoment } from './envelope.js';
import type { Place } from './progress.js';
import { readRows } from './rows.js';
import { endOfLog, visiblePlace } from './server.js';
import type { Session } from './session.js';
import { awaitRunningWrites, awaitXaCommits } from './visibility.js';

export interface Snapshot {
  readonly client: Client;
  readonly place: Place;
  readonly definitions: Definitions;
}

const BEGIN = 'START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY';
const denied = [1045, 1227];
const DATABASE_DENIED = 1044;
const NO_SUCH_TABLE = 1146;

/** The definitions are read before and after the place is noted. If they are the same, they belong to it, and no lock had to cover them. */
export async function beginSnapshot(session: Session): Promise<Snapshot> {
  const { setup } = session;
  const client = await session.connect(0);
  await client.query(session.server.isMariadb ? 'SET max_statement_time = 0' : 'SET max_execution_time = 0');
  const before = await readDefinitions(session, session.client);
  const captured = [...before.tables].flatMap(([id, { name }]) => (setup.captures(name) ? [id] : []));
  const place = await (session.server.isMariadb ? beginInMariadb(session, client) : beginInMysql(session, client, captured));
  // The first query of a table keeps its definition as it is until the transaction ends.
  for (const id of captured)
    await client.query(`SELECT 1 FROM ${id} LIMIT 0`).catch((error: ServerError) => {
      if (error.errno !== NO_SUCH_TABLE) throw error;
    });
  const after = await readDefinitions(session, session.client);
  const tables = new Map(after.tables);
  const lasting = (ddl?: string): string | undefined => ddl?.replace(/ AUTO_INCREMENT=\d+/, '');
  for (const [id, { name }] of [...before.tables, ...after.tables]) {
    if (lasting(before.tables.get(id)?.ddl) === lasting(after.tables.get(id)?.ddl)) continue;
    if (setup.captures(name) || setup.hasSignals(name)) throw new StartAgain(`${fullName(name)} was altered at the start of the snapshot`);
    tables.delete(id);
  }
  return { client, place, definitions: { databases: after.databases, tables } };
}

/** An XA COMMIT during the start may be in front of the snapshot's position and still invisible. The log is then read from before it. */
async function beginInMariadb(session: Session, client: Client): Promise<Place> {
  const { server } = session;
  const xaCommits = async (): Promise<string> => String(await client.query("SHOW GLOBAL STATUS LIKE 'Com_xa_commit'"));
  const [commits, earlier] = [await xaCommits(), await visiblePlace(client)];
  await awaitXaCommits(session, () => true);
  await client.query(BEGIN);
  const { file, pos } = commits === (await xaCommits()) ? await visiblePlace(client) : earlier;
  const gtids = await client.value(`SELECT BINLOG_GTID_POS(${textLiteral(file)}, ${pos})`);
  return { server: server.identity, file, pos, gtids: gtids === null ? null : new GtidSet(gtids).toString() };
}

/** Only the global lock makes file, position and GTIDs agree. Without it, the GTIDs count: the server adds them after a commit. */
async function beginInMysql(session: Session, client: Client, tables: readonly string[]): Promise<Place> {
  const { server, setup, client: locker } = session;
  const isLocking = setup.options['snapshot.locking.mode'] !== 'none';
  let isExact = isLocking;
  if (isLocking)
    await locker.query('FLUSH TABLES WITH READ LOCK').catch(async (error: ServerError) => {
      if (!denied.includes(error.errno) || setup.options['snapshot.locking.mode'].endsWith('no_table_locks')) throw error;
      isExact = false;
      if (tables.length > 0) await lockTables(locker, tables);
    });
  const place = await endOfLog(client, server);
  if (!isLocking && !server.hasGtids) await awaitRunningWrites(session);
  await client.query(BEGIN);
  await locker.query('UNLOCK TABLES');
  return isExact || !server.hasGtids ? place : { ...place, server: null };
}

async function lockTables(client: Client, tables: readonly string[]): Promise<void> {
  await client.query(`LOCK TABLES ${tables.join(' READ, ')} READ`).catch((error: ServerError) => {
    if (error.errno !== DATABASE_DENIED) throw error;
    throw new Error(`${error.message}. Grant RELOAD or LOCK TABLES for the snapshot, or set snapshot.locking.mode=none.`, { cause: error });
  });
}

/** Reads the tables that wait. The catalog and the progress of the session must be at the place of the snapshot. */
export async function* readSnapshot(session: Session, { client, place, definitions }: Snapshot): Batches {
  const { progress, setup, context } = session;
  const signalled = new Map(progress.work.tables);
  const isInAll = (name: TableName): boolean => progress.work.all === true && setup.isInSnapshots(fullName(name));
  const tables = [...definitions.tables.values()].filter(
    ({ name }) => setup.captures(name) && (isInAll(name) || signalled.has(fullName(name))),
  );
  if (tables.length > 0) context.logger.info('reading all rows', { tables: tables.length });
  const micros = session.nowMicros;
  /** One row is kept back, because its record says whether it is the last one. */
  let held: { readonly described: Described; readonly row: Row } | undefined;
  let previous: Described | undefined;
  const replaceHeld = (next: typeof held): Change[] => {
    const mark = held && snapshotMark(previous, held.described, next?.described);
    const changes = held?.described.table.changes('r', null, held.row, snapshotMoment(place, micros, mark!)) ?? [];
    [previous, held] = [held?.described, next];
    return changes;
  };
  for (const { name, ddl } of tables) {
    await adopt(session, name, parsed(session, name, ddl)!);
    const definition = session.catalog.tableOf(name)!;
    if (definition.columns.length === 0) continue;
    const described = describe(session, name, definition);
    const query = isInAll(name) ? null : (signalled.get(fullName(name)) ?? null);
    try {
      const range = { source: query ?? setup.queries.get(fullName(name)) ?? null };
      for await (const rows of readRows(client, described, range, setup.options['max.batch.size'])) {
        const changes = rows.flatMap((row) => replaceHeld({ described, row }));
        if (changes.length > 0) yield session.records(changes);
      }
    } catch (error) {
      // Nobody can correct the query of a signal, so it must not fail the task.
      if (query === null || !(error instanceof ServerError) || isOutage(error)) throw error;
      context.logger.error('giving up a blocking snapshot', { table: fullName(name), error: error.message });
    }
  }
  session.disconnect(client);
  yield [...session.records(replaceHeld(undefined), () => progress.setWork({ all: false, tables: [] })), session.checkpoint()];
  if (tables.length > 0) context.logger.info('all rows are read');
}

/** The query of a signal that tries to write gets the same code as a write to a replica, but it never succeeds. */
export function isOutage(error: unknown): boolean {
  return isTemporary(error) && (error as ServerError).errno !== 1792;
}
