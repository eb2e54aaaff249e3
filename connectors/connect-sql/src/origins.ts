/** Finds the tables that a source reads, or its query. */
import type { SourcePosition } from '@millrace/connect';
import type { Connection, Dialect } from './dialect.js';
import type { SourceSettings } from './source-options.js';
import { namePattern, type TableName } from './table-filter.js';

export interface Origin {
  /** Unique, and made for messages. */
  readonly label: string;
  /** The SQL after FROM. */
  readonly from: string;
  /** Null for a query. */
  readonly name: TableName | null;
  readonly topic: string;
  readonly partition: SourcePosition;
  /** The partitions under which versions of Confluent's source and its drivers store the offset, newest first. */
  readonly knownAs: readonly SourcePosition[];
  /** The names that patterns must match. */
  readonly fullNames: readonly string[];
}

interface Table extends TableName {
  readonly fullNames: readonly string[];
}

/** `problem` is null unless tables are missing. */
export async function findOrigins(
  dialect: Dialect,
  connection: Connection,
  options: SourceSettings,
): Promise<{ origins: Origin[]; problem: string | null }> {
  const { query, 'topic.prefix': prefix, 'table.whitelist': wanted } = options;
  if (query !== '') {
    // The line break ends a comment.
    const from = `(${query.replace(/;$/, '')}\n)`;
    return {
      origins: [{ label: 'the query', from, name: null, topic: prefix, partition: { query: 'query' }, knownAs: [], fullNames: [] }],
      problem: null,
    };
  }
  const all = await listTables(dialect, connection, options);
  const compile = (patterns: readonly string[]): ((name: string) => boolean)[] =>
    patterns.filter((one) => one !== '').map((one) => namePattern(one, !options.isJdbc));
  const [included, excluded] = [compile(options['table.include.list']), compile(options['table.exclude.list'])];
  const origins = all
    .filter((name) => (wanted.length === 0 || isListed(name, wanted)) && !isListed(name, options['table.blacklist']))
    .filter(
      ({ fullNames }) =>
        (included.length === 0 || included.some((one) => fullNames.some(one))) && !excluded.some((one) => fullNames.some(one)),
    )
    .map(({ schema, table, fullNames }) => ({
      label: `the table ${schema}.${table}`,
      from: dialect.quoted(schema, table),
      name: { schema, table },
      topic: prefix + table.replace(/[^\w.-]/g, '_'),
      partition: { ...(options.isJdbc && { protocol: '1' }), table: fullNames.at(-1)! },
      knownAs: options.isJdbc ? [...fullNames.map((name) => ({ protocol: '1', table: name })), { table }] : [],
      fullNames,
    }));
  const missing = wanted.filter((one) => !all.some((name) => isListed(name, [one])));
  const advice = 'Check the names, table.types and the permissions of the user';
  if (missing.length > 0) return { origins, problem: `table.whitelist: the database has no table ${missing.join(', ')}. ${advice}` };
  return { origins, problem: origins.length === 0 ? `The database has no table to read. ${advice}` : null };
}

async function listTables(dialect: Dialect, connection: Connection, options: SourceSettings): Promise<Table[]> {
  const { tables, otherTables, catalog, placeholder } = dialect;
  const { 'catalog.pattern': catalogs, 'table.whitelist': wanted, isJdbc } = options;
  const types = options['table.types'].map((type) => type.toUpperCase().split(' ').at(-1));
  const list = async (query: string): Promise<Table[]> => {
    const { rows } = await connection.query(
      `SELECT t.*, ${catalog ?? 'NULL'} FROM (${query}) t WHERE table_schema LIKE ${placeholder(1)} AND ${catalog ?? 'table_schema'} LIKE ${placeholder(2)} ORDER BY 1, 2`,
      [options['schema.pattern'] || '%', catalogs || '%'],
    );
    return rows
      .filter(([, , type]) => types.includes(type === 'VIEW' ? type : 'TABLE'))
      .map((row) => {
        const [schema = '', table = '', , database] = row.map(String);
        const fullNames = [`${schema}.${table}`];
        if (isJdbc && catalog !== undefined) fullNames.unshift(`${database}.${schema}.${table}`);
        // For JDBC, SQLite has neither catalogs nor schemas.
        if (isJdbc && !dialect.hasSchemas && otherTables === undefined) fullNames.push(table);
        return { schema, table, fullNames };
      });
  };
  const own = await list(tables);
  if (otherTables === undefined || (catalogs === '' && !wanted.some((name) => name.includes('.')))) return own;
  return [...own, ...(await list(otherTables)).filter(({ fullNames }) => catalogs !== '' || wanted.includes(fullNames[0]!))];
}

function isListed({ table, fullNames }: Table, names: readonly string[]): boolean {
  return names.some((name) => [name, name.replace(/["`]/g, '')].some((one) => one === table || fullNames.includes(one)));
}
