/** The definitions that the server has now, and what records make of a definition. */
import { CapturedTable, fullName, type TableName } from '@millrace/connect-sql/internal';
import { queryOf, type Event } from '../binlog/events.js';
import { Catalog } from '../ddl/catalog.js';
import { effectOf, type Statement } from '../ddl/statements.js';
import { attributeOf, kindOf, merged, type Column, type Table } from '../ddl/table.js';
import { quoted, type Client } from '../wire/client.js';
import { ServerError } from '../wire/packets.js';
import type { Moment } from './envelope.js';
import { NO_DDL, writeHistory, type Entry } from './history.js';
import { withStoredLabels } from './labels.js';
import { formerNamesOf, formerTablesOf, originChanges } from './origins.js';
import { positionOf } from './progress.js';
import type { Session } from './session.js';
import { capturedColumn } from './types.js';

export interface Described {
  readonly name: TableName;
  readonly definition: Table;
  readonly table: CapturedTable<Moment>;
  /** The columns in the keys of records. */
  readonly key: readonly string[];
}

export interface Definitions {
  /** The CREATE DATABASE statements by name. */
  readonly databases: ReadonlyMap<string, string>;
  /** By quoted name. */
  readonly tables: ReadonlyMap<string, { readonly name: TableName; readonly ddl: string }>;
}

export interface Found {
  readonly table: Table;
  /** Null if the definition comes from the metadata in the log. */
  readonly ddl: string | null;
}

/** For a database and for a table. */
const missing = [1049, 1146];
const denied = [1044, 1142];

export function describe(session: Session, name: TableName, definition: Table): Described {
  const { setup, catalog } = session;
  const { options, filters } = setup;
  if (attributeOf(definition, 'versioned') !== null)
    throw new Error(`${fullName(name)} has system versioning, so the log shows its deletes as updates. Put it in table.exclude.list.`);
  const [names, recorded] = [definition.columns.map((column) => column.name), formerNamesOf(catalog, name)];
  // The definition of a chunk can be ahead of the catalog.
  const renames = possibleRenames(catalog.tableOf(name), definition);
  const formerNames = (column: string): string[] => [
    ...recorded(column),
    ...renames.flatMap(([current, former]) => (current === column ? [`${fullName(name)}.${former}`, ...recorded(former)] : [])),
  ];
  // Another key is the way to keep a hidden column out of keys, so it follows the table too.
  const keyed = definition.primaryKeyColumnNames.some((column) => formerNames(column).some(setup.hides))
    ? formerTablesOf(catalog, name)
    : [];
  const key = [name, ...keyed].map((one) => filters.keyOf(one, names)).find(Boolean) ?? definition.primaryKeyColumnNames;
  const columns = definition.columns.map((column) => capturedColumn(column, options, key.includes(column.name)));
  return { name, definition, key, table: new CapturedTable({ name, aliases: [], formerNames, columns, key }, session) };
}

export async function readDefinitions(session: Session, client: Client): Promise<Definitions> {
  const { setup } = session;
  const databases = new Map<string, string>();
  const tables = new Map<string, { name: TableName; ddl: string }>();
  const query = 'SELECT schema_name, default_character_set_name, default_collation_name FROM information_schema.schemata ORDER BY 1';
  for (const [name, charset, collation] of await client.query(query))
    if (setup.storesDatabase(name!)) databases.set(name!, `CREATE DATABASE ${quoted(name!)} CHARSET ${charset} COLLATE ${collation}`);
  for (const { name, isSequence } of await listTables(client)) {
    if (!setup.stores(name)) continue;
    const id = quoted(name.schema, name.table);
    const ddl = isSequence ? `CREATE SEQUENCE ${id}` : await showCreate(session, client, name, setup.captures(name));
    if (ddl !== null) tables.set(id, { name, ddl });
  }
  return { databases, tables };
}

export async function listTables(client: Client): Promise<{ readonly name: TableName; readonly isSequence: boolean }[]> {
  const query =
    "SELECT table_schema, table_name, table_type FROM information_schema.tables WHERE table_type NOT LIKE '%VIEW' ORDER BY 1, 2";
  return (await client.query(query)).map(([schema, table, type]) => ({
    name: { schema: schema!, table: table! },
    isSequence: type === 'SEQUENCE',
  }));
}

/** The statements that build a catalog from nothing, in the order in which Debezium reports them. Each is applied to the catalog. */
export function baselineOf(session: Session, { databases, tables }: Definitions, catalog: Catalog): Entry[] {
  const byDatabase = new Map<string, string[]>(Array.from(databases.keys(), (name) => [name, []]));
  for (const { name, ddl } of tables.values()) {
    if (!byDatabase.has(name.schema)) byDatabase.set(name.schema, []);
    byDatabase.get(name.schema)!.push(ddl);
  }
  const statements = [
    ['', `SET character_set_server=${session.server.charset}, collation_server=${session.server.collation}`],
    ...Array.from(tables, ([id, { name }]) => [name.schema, `DROP TABLE IF EXISTS ${id}`]),
    ...[...byDatabase].flatMap(([name, ddls]) =>
      [
        `DROP DATABASE IF EXISTS ${quoted(name)}`,
        databases.get(name) ?? `CREATE DATABASE ${quoted(name)}`,
        `USE ${quoted(name)}`,
        ...ddls,
      ].map((ddl) => [name, ddl]),
    ),
  ];
  return statements.map(([databaseName, ddl]) => {
    const entry = entryOf(session, databaseName!, ddl!, catalog);
    catalog.apply(entry);
    return entry;
  });
}

/** The definition of today, which is the very object in the catalog if both say the same. Null if the table does not exist. */
export async function lookUp(session: Session, name: TableName, isNeeded: boolean): Promise<Found | null> {
  const ddl = await showCreate(session, session.client, name, isNeeded);
  return ddl === null ? null : parsed(session, name, ddl);
}

/** Like `lookUp`, for the result of SHOW CREATE TABLE. */
export function parsed(session: Session, name: TableName, ddl: string): Found | null {
  const table = entryOf(session, name.schema, ddl, new Catalog(session.server.foldsNames)).tables[0]?.table;
  return table ? { table: merged(table, session.catalog.tableOf(name)), ddl } : null;
}

/** Replaces the definition in the catalog from the current place in the log on. */
export async function adopt(session: Session, name: TableName, { table, ddl }: Found): Promise<void> {
  const { catalog, setup, progress } = session;
  const known = catalog.tableOf(name);
  if (table === known) return;
  if (known !== null)
    setup.warn(`the server defines ${fullName(name)} differently than the history does. The server's definition is used.`);
  const tables = [{ type: 'CREATE', name, table, renamed: possibleRenames(known, table) } as const];
  const origins = setup.hidesColumns ? originChanges(catalog, tables, setup.hides) : [];
  const entry = { databaseName: name.schema, ddl: ddl ?? NO_DDL, tables, origins };
  await writeHistory(session, [entry], positionOf(progress.place), false);
  catalog.apply(entry);
  progress.incremental.discard(fullName(name));
}

/** Without a statement, any new column may be one that has vanished. */
function possibleRenames(known: Table | null, table: Table): [current: string, former: string][] {
  const onlyIn = (one: Table, other: Table): Column[] =>
    one.columns.filter(({ name }) => !other.columns.some((column) => column.name === name));
  if (known === null || known === table) return [];
  const vanished = onlyIn(known, table);
  return onlyIn(table, known).flatMap((added) =>
    vanished.filter((gone) => kindOf(gone) === kindOf(added)).map((gone): [string, string] => [added.name, gone.name]),
  );
}

export async function statementOf({ charsets, server }: Session, event: Event): Promise<Statement & { readonly thread: number }> {
  const { statement, database, sqlMode, thread, clientCollation, serverCollation } = queryOf(event);
  const charset = statement.every((byte) => byte < 0x80) ? null : await charsets.nameOf(clientCollation);
  const sql = (await charsets.decoderOf(charset ?? 'utf8mb4'))(statement, 0, statement.length).trim();
  const serverCharset = (await charsets.nameOf(serverCollation)) ?? server.charset;
  return { sql, database, sqlMode, thread, serverCharset, isMariadb: server.isMariadb };
}

function entryOf({ server, setup }: Session, databaseName: string, ddl: string, catalog: Catalog): Entry {
  const effect = effectOf(
    { sql: ddl, database: databaseName, sqlMode: 0, serverCharset: server.charset, isMariadb: server.isMariadb },
    catalog,
  );
  if (effect.kind !== 'schema') return { databaseName, ddl, tables: [] };
  const name = effect.tables[0]?.name;
  if (effect.problem !== undefined && setup.captures(name!))
    throw new Error(`cannot read the definition of ${fullName(name!)}: ${effect.problem}. Put it in table.exclude.list.`);
  return { ...effect, databaseName, ddl };
}

export async function showCreate(session: Session, client: Client, name: TableName, isNeeded: boolean): Promise<string | null> {
  const { setup } = session;
  try {
    const ddl = (await client.query(`SHOW CREATE TABLE ${quoted(name.schema, name.table)}`))[0]![1]!;
    return await withStoredLabels(client, name, ddl, (column) => {
      if (isNeeded)
        setup.warn(
          `the server shows "?" in a label of the column ${column} of ${fullName(name)}. If that hides a character such as an emoji, changes have "?" too until you repeat the definition with ALTER TABLE … MODIFY.`,
        );
    });
  } catch (error) {
    if (error instanceof ServerError && (missing.includes(error.errno) || (denied.includes(error.errno) && !isNeeded))) return null;
    throw error;
  }
}
