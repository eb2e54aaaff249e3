/** The definition of a table for a query. It is read under the lock of that query, because any earlier one may be out of date. */
import type { Client } from 'pg';
import { fullName, quoted } from '@millrace/connect-sql/internal';
import { select, type Table } from './catalog.js';
import { describeTable, type Described } from './describe.js';
import { checkReadable } from './row-security.js';
import { sourceOf } from './rows.js';
import { Selection } from './selection.js';
import { StartAgain, type Session } from './session.js';

export interface LockedTable extends Described {
  /** The rows that the publication lets out. */
  readonly condition: string | null;
}

const NO_SUCH_TABLE = '42P01';

/** The lock lasts until the transaction of `client` ends. @throws StartAgain if the table has lost its name */
export async function lockTable(client: Client, table: Table): Promise<void> {
  const renamed = new StartAgain(`${fullName(table)} was altered during the snapshot`);
  await client.query(`SELECT FROM ${sourceOf(table)} LIMIT 0`).catch((error: Error & { readonly code?: string }) => {
    throw error.code === NO_SUCH_TABLE ? renamed : error;
  });
  const [found] = await select<{ oid: number }>(client, 'SELECT $1::regclass::oid::int8 AS oid', [quoted(table.schema, table.table)]);
  if (found!.oid !== table.oid) throw renamed;
}

export async function describeLocked(session: Session, client: Client, table: Table): Promise<LockedTable> {
  await checkReadable(session, table, session.progress.incremental.awaitsTruncate(fullName(table)));
  const { condition, hasColumn } = (await mayBeLimited(client, table))
    ? (await Selection.read(client, session.setup, table.oid)).limitsOf(table)
    : { condition: null, hasColumn: () => true };
  return { ...(await describeTable(session, client, table, hasColumn)), condition };
}

/** Listing a publication takes time for each of its tables. Servers before PostgreSQL 15 lack the last two columns. */
async function mayBeLimited(client: Client, { oid }: Table): Promise<boolean> {
  const query = `SELECT 1 FROM pg_class WHERE oid = $1 AND (relispartition OR relkind = 'p') UNION ALL
    SELECT 1 FROM pg_publication_rel r WHERE prrelid = $1 AND coalesce(to_json(r)->>'prqual', to_json(r)->>'prattrs') IS NOT NULL`;
  return (await client.query(query, [oid])).rows.length > 0;
}
