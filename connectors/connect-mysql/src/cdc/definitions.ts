/** The definitions that the server has now, and what records make of a definition. */
import type { TableName } from '@millrace/connect-sql';
import { CapturedTable, fullName } from '@millrace/connect-sql/internal';
import { Catalog } from '../ddl/catalog.js';
import { effectOf } from '../ddl/statements.js';
import { attributeOf, type Table } from '../ddl/table.js';
import { quoted, type Client } from '../wire/client.js';
import { ServerError } from '../wire/packets.js';
import type { Moment } from './envelope.js';
import type { Entry } from './history.js';
import { withStoredLabels } from './labels.js';
import type { Session } from './session.js';
import type { Setup } from './setup.js';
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

const NO_SUCH_TABLE = 1146;
const DENIED = 1142;

export function describe({ setup, envelope }: Session, name: TableName, definition: Table): Described {
  const { options, filters, masks } = setup;
  if (attributeOf(definition, 'versioned') !== null)
    throw new Error(`${fullName(name)} has system versioning, so the log shows its deletes as updates. Put it in table.exclude.list.`);
  const columns = definition.columns.map((column) => capturedColumn(column, options));
  const key =
    filters.keyOf(
      name,
      columns.map((column) => column.name),
    ) ?? definition.primaryKeyColumnNames;
  const rules = { options, filters, masks, envelope, hasKeylessTombstones: true, warn: (message: string) => setup.warn(message) };
  return { name, definition, key, table: new CapturedTable({ name, aliases: [], columns, key }, rules) };
}

export async function readDefinitions({ setup }: Session, client: Client): Promise<Definitions> {
  const databases = new Map<string, string>();
  const tables = new Map<string, { name: TableName; ddl: string }>();
  const query = 'SELECT schema_name, default_character_set_name, default_collation_name FROM information_schema.schemata ORDER BY 1';
  for (const [name, charset, collation] of await client.query(query))
    if (setup.storesDatabase(name!)) databases.set(name!, `CREATE DATABASE ${quoted(name!)} CHARSET ${charset} COLLATE ${collation}`);
  for (const [schema, table, type] of await client.query(
    "SELECT table_schema, table_name, table_type FROM information_schema.tables WHERE table_type NOT LIKE '%VIEW' ORDER BY 1, 2",
  )) {
    const name = { schema: schema!, table: table! };
    if (!setup.stores(name)) continue;
    const id = quoted(schema!, table!);
    const ddl = type === 'SEQUENCE' ? `CREATE SEQUENCE ${id}` : await showCreate(setup, client, name, setup.captures(name));
    if (ddl !== null) tables.set(id, { name, ddl });
  }
  return { databases, tables };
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

/** The definition of today. Null if the table does not exist. */
export async function lookUp(session: Session, client: Client, name: TableName): Promise<Entry | null> {
  const ddl = await showCreate(session.setup, client, name, true);
  return ddl === null ? null : entryOf(session, name.schema, ddl, new Catalog(session.server.foldsNames));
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

async function showCreate(setup: Setup, client: Client, name: TableName, isNeeded: boolean): Promise<string | null> {
  try {
    const ddl = (await client.query(`SHOW CREATE TABLE ${quoted(name.schema, name.table)}`))[0]![1]!;
    return await withStoredLabels(client, name, ddl, (column) => {
      if (isNeeded)
        setup.warn(
          `the server shows "?" in a label of the column ${column} of ${fullName(name)}. If that hides a character such as an emoji, changes have "?" too until you repeat the definition with ALTER TABLE … MODIFY.`,
        );
    });
  } catch (error) {
    if (error instanceof ServerError && (error.errno === NO_SUCH_TABLE || (error.errno === DENIED && !isNeeded))) return null;
    throw error;
  }
}
