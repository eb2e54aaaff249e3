/** Reads the tables that wait for a snapshot. Rows come in the order of their primary keys, so that an interrupted snapshot can continue. */
import { completed, fullName, snapshotMark, type Change, type Row } from '@millrace/connect-sql/internal';
import type { Client } from 'pg';
import { select, type Table } from './catalog.js';
import type { Described } from './describe.js';
import type { Moment } from './envelope.js';
import { describeLocked, lockTable } from './locked-table.js';
import { trackMigrations } from './migrations.js';
import { isOutage, readRows, selectRows } from './rows.js';
import { StartAgain, type Batches, type Session } from './session.js';
import type { Snapshot } from './slot.js';

interface Read {
  readonly oid: number;
  readonly table: Described['table'];
  readonly order: readonly string[];
  readonly row: Row;
}

export async function* readSnapshot(session: Session, { client, lsn }: Snapshot, planned: readonly Table[]): Batches {
  const { progress, setup, context } = session;
  if (planned.length === 0) return await client.end();
  const tables = planned.toSorted(
    (left, right) => Number(right.oid === progress.snapshot.last?.oid) - Number(left.oid === progress.snapshot.last?.oid),
  );
  context.logger.info('reading all rows', { tables: tables.length });
  // Sorting a large table would fill the disk of the server.
  await client.query('SET LOCAL enable_sort = off');
  if (setup.options['snapshot.locking.mode'] === 'shared') for (const table of tables) await lock(session, client, table);
  const [next] = await select<{ xid: number }>(client, 'SELECT txid_snapshot_xmax(txid_current_snapshot()) AS xid');
  progress.committedMicros = session.nowMicros;
  const moment = {
    lsn,
    lastCommit: progress.lastCommit,
    xid: setup.isDebezium ? next!.xid : null,
    committedMicros: progress.committedMicros,
    snapshot: 'first' as Moment['snapshot'],
    origin: null,
    counts: null,
  };
  /** One row is kept back, because its record says whether it is the last one. */
  let held: Read | null = null;
  let written: Read | null = null;
  const finished: Table[] = [];
  const replaceHeld = (read: Read | null): Change[] => {
    if (held !== null) moment.snapshot = snapshotMark(written?.oid, held.oid, read?.oid);
    const changes = held?.table.changes('r', null, held.row, moment) ?? [];
    [written, held] = [held, read];
    return changes;
  };
  const advance = (): void => {
    const queries = { ...progress.snapshot.queries };
    for (const table of finished.splice(0)) {
      progress.tables.set(table.oid, session.selection.isPublished(table) ? 'followed' : 'ignored');
      progress.tables.noteName(table.oid, fullName(table));
      delete queries[table.oid];
    }
    const last = written !== null && written.oid === held?.oid && written.order.length > 0 ? written : undefined;
    progress.snapshot = {
      queries,
      last: last && {
        oid: last.oid,
        columns: last.order.join(),
        shape: shapeOf(last.table, last.order),
        key: last.order.map((name) => last.row[name]!),
      },
    };
  };
  for (const table of tables) {
    for await (const reads of readTable(session, client, table)) {
      const changes = reads.flatMap(replaceHeld);
      if (changes.length > 0) yield session.records(changes, advance);
    }
    finished.push(table);
  }
  await client.end();
  yield [...session.records(replaceHeld(null), advance), session.checkpoint()];
  context.logger.info('all rows are read');
}

async function* readTable(session: Session, client: Client, source: Table): AsyncGenerator<Read[], void> {
  const { setup, progress } = session;
  const { oid } = source;
  const { last, queries } = progress.snapshot;
  await lock(session, client, source);
  if (setup.truncatesTopics) await trackMigrations(session, [source]);
  const { table, keys, key, condition } = await describeLocked(session, client, source);
  const own = queries?.[oid] ?? setup.queries.get(fullName(source));
  // Offsets hold the last key, so it must be one that records show anyway.
  const order = own === undefined && keys.primary.every((column) => key.includes(column)) ? keys.primary : [];
  const after =
    last?.oid === oid && last.columns === order.join() && (last.shape === undefined || last.shape === shapeOf(table, order))
      ? last.key
      : null;
  const statement =
    own === undefined ? selectRows(source, table.columns, { conditions: [condition], order, after }) : { text: own, values: [] };
  const nulls = Object.fromEntries(table.columns.map((name) => [name, null]));
  const isSignalled = queries?.[oid] !== undefined;
  if (isSignalled) await client.query('SAVEPOINT signal');
  try {
    for await (const rows of readRows(client, setup.options, statement))
      yield rows.map((row) => ({ oid, table, order, row: own === undefined ? row : completed(row, nulls) }));
  } catch (error) {
    // Nobody can correct the query of a signal, so it must not fail the task.
    if (!isSignalled || isOutage(error)) throw error;
    session.context.logger.error('giving up a blocking snapshot', { table: fullName(source), error: (error as Error).message });
  }
  if (isSignalled) await client.query('ROLLBACK TO signal');
}

/** A snapshot can continue after its last key only in the same topic and in the same sort order. */
function shapeOf(table: Described['table'], order: readonly string[]): string {
  return `${fullName(table.name)} ${table.typesOf(order)}`;
}

/** A table that was rewritten after the start of the snapshot looks empty in it, and queries know only the columns of today. */
async function lock(session: Session, client: Client, table: Table): Promise<void> {
  await lockTable(client, table);
  const query = `SELECT relname, relnamespace, relfilenode, array(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum) AS columns,
      (SELECT indkey::text FROM pg_index WHERE indrelid = c.oid AND indisprimary) AS key
    FROM pg_class c WHERE oid = ANY ($1) ORDER BY oid`;
  const oids = [table, ...session.selection.leavesOf(table)].map(({ oid }) => oid);
  if (JSON.stringify(await select(client, query, [oids])) !== JSON.stringify(await select(session.client, query, [oids])))
    throw new StartAgain(`${fullName(table)} was altered during the snapshot`);
}
