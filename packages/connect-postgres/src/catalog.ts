/** What the catalog of a database says about its tables, and the publication that selects their changes. */
import { quoted, type TableFilter, type TableName } from '@millrace/connect-sql';
import type { Client } from 'pg';
import type { Column } from './values.js';

export interface Table extends TableName {
  readonly oid: string;
}

/** The partitions of a table are read through it. */
export async function findTables(client: Client, filter: TableFilter): Promise<Table[]> {
  const { rows } = await client.query<Table>(
    `SELECT c.oid, n.nspname AS schema, c.relname AS "table" FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
     WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND c.relpersistence = 'p'
       AND n.nspname <> 'information_schema' AND n.nspname NOT LIKE 'pg\\_%'
     ORDER BY 2, 3`,
  );
  return rows.filter(filter);
}

export async function findColumns(client: Client, oid: string): Promise<Column[]> {
  const { rows } = await client.query<{ name: string; type: string; mod: string }>(
    `SELECT attname AS name, atttypid AS type, atttypmod AS mod FROM pg_attribute
     WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum`,
    [oid],
  );
  return rows.map(({ name, type, mod }) => ({ name, typeOid: Number(type), typeMod: Number(mod) }));
}

/** The primary key, or the index that REPLICA IDENTITY names. */
export async function findKeyColumns(client: Client, oid: string): Promise<string[]> {
  const { rows } = await client.query<{ name: string }>(
    `SELECT a.attname AS name FROM pg_class c
     JOIN pg_index i ON i.indrelid = c.oid AND CASE c.relreplident WHEN 'i' THEN i.indisreplident ELSE i.indisprimary END
     JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY (i.indkey::int2[])
     WHERE c.oid = $1 ORDER BY a.attnum`,
    [oid],
  );
  return rows.map(({ name }) => name);
}

export interface Slot {
  /** Null for the slot of a standby. */
  readonly database: string | null;
  /** The `application_name` of the connection that reads the slot now. */
  readonly reader: string | null;
}

export async function findSlot(client: Client, name: string): Promise<Slot | null> {
  const { rows } = await client.query<Slot>(
    `SELECT s.database, a.application_name AS reader FROM pg_replication_slots s LEFT JOIN pg_stat_activity a ON a.pid = s.active_pid
     WHERE s.slot_name = $1`,
    [name],
  );
  return rows[0] ?? null;
}

/** Creates the publication, or adds tables that it does not have yet. It never removes one, because other connectors may use it too. */
export async function preparePublication(client: Client, name: string, tables: readonly Table[]): Promise<void> {
  await client.query('BEGIN');
  // Connectors that start together would both create the publication, and one would fail.
  await client.query('SELECT pg_advisory_xact_lock(hashtext($1))', [`millrace publication ${name}`]);
  const { rows } = await client.query<{ all: string }>('SELECT puballtables AS all FROM pg_publication WHERE pubname = $1', [name]);
  const published = await client.query<TableName>(
    'SELECT schemaname AS schema, tablename AS "table" FROM pg_publication_tables WHERE pubname = $1',
    [name],
  );
  const isPublished = new Set(published.rows.map(({ schema, table }) => quoted(schema, table)));
  // Without publish_via_partition_root, the view above has the partitions of a table in its place.
  const named = await client.query<{ oid: string }>(
    'SELECT prrelid AS oid FROM pg_publication_rel r JOIN pg_publication p ON p.oid = r.prpubid WHERE p.pubname = $1',
    [name],
  );
  const isNamed = new Set(named.rows.map(({ oid }) => oid));
  const missing = tables
    .filter(({ oid }) => !isNamed.has(oid))
    .map(({ schema, table }) => quoted(schema, table))
    .filter((table) => !isPublished.has(table))
    .join(', ');
  if (rows.length === 0)
    await client.query(`CREATE PUBLICATION ${quoted(name)} FOR TABLE ${missing} WITH (publish_via_partition_root = true)`);
  else if (rows[0]?.all !== 't' && missing !== '') await client.query(`ALTER PUBLICATION ${quoted(name)} ADD TABLE ${missing}`);
  await client.query('COMMIT');
}
