/**
 * A copy of a PostgreSQL database. The source is migrated while its sinks are stopped, so only their stored notes show that a field has
 * changed. Without them, they would round the new price, and keep the deleted tag.
 */
import { execFileSync } from 'node:child_process';
import type { PostgresServer } from '../connect/postgres-server.js';

export const copiedStatements = {
  beforeStart: `
    CREATE TABLE items (id int PRIMARY KEY, price int, name text);
    CREATE TABLE tags (tag text NOT NULL);
    ALTER TABLE tags REPLICA IDENTITY FULL;
    INSERT INTO items VALUES (1, 1, 'eins');
    INSERT INTO tags VALUES ('klein')`,
  whileSinkRuns: "TRUNCATE items; INSERT INTO items VALUES (2, 2, 'zwei')",
  whileSinkIsStopped: `
    ALTER TABLE items ALTER price TYPE numeric(10, 4);
    ALTER TABLE tags ADD id serial PRIMARY KEY;
    COMMIT;
    DELETE FROM tags;
    INSERT INTO tags VALUES ('groß');
    INSERT INTO items VALUES (3, 3.1234, 'drei')`,
};

/** Each has a source, and a sink of its name. */
export const copiedTables = ['items', 'tags'] as const;
type CopiedTable = (typeof copiedTables)[number];

const converters = { 'key.converter': 'JsonConverter', 'value.converter': 'JsonConverter' };

export function sourceConfig(server: PostgresServer, table: CopiedTable): Record<string, string> {
  const { 'connection.url': _ofSink, ...database } = server.options('postgres');
  return {
    ...converters,
    ...database,
    'connector.class': 'PostgresCdcSource',
    'topic.prefix': 'shop',
    'skipped.operations': 'none',
    'snapshot.altered.tables': 'false',
    'slot.name': table,
    'publication.name': table,
    'table.include.list': `public.${table}`,
    'ordered.partitions': 'true',
  };
}

/** A sink that began under 0.5 applies the deletes of a table without a key by its notes alone. Later ones need the option. */
export function sinkConfig(server: PostgresServer, table: CopiedTable, release: string): Record<string, string> {
  return {
    ...converters,
    'connector.class': 'PostgresSink',
    'connection.url': server.options('copy')['connection.url']!,
    topics: `shop.public.${table}`,
    'table.name.format': '${source.table}',
    ...(table === 'items' ? { 'truncate.enabled': 'true', 'merge.enabled': 'false' } : { 'pk.mode': 'record_value', 'pk.fields': 'tag' }),
    ...(table === 'tags' && release !== '0.5' && { 'delete.enabled': 'true' }),
  };
}

export async function query(server: PostgresServer, database: string, statements: string): Promise<Record<string, unknown>[]> {
  const client = await server.connect(database);
  try {
    return [await client.query(statements)].flat().at(-1)!.rows;
  } finally {
    await client.end();
  }
}

export async function copiedRows(server: PostgresServer): Promise<{ items: object[]; tags: object[] }> {
  return {
    items: await query(server, 'copy', 'SELECT id, price::float8, name FROM items ORDER BY id'),
    tags: await query(server, 'copy', 'SELECT tag FROM tags ORDER BY tag'),
  };
}

/** Plain statements, which every version of PostgreSQL takes. */
export function dumpOfCopy({ port }: PostgresServer): string {
  const dump = execFileSync('pg_dump', ['--inserts', `postgresql://postgres@127.0.0.1:${port}/copy`], { encoding: 'utf8' });
  return dump.replaceAll(/^(--|\\|SET ).*\n/gm, '');
}
