/** PostgreSQL for the polling source and the sink. Parameters are sent as text, which the server converts to the type of their column. */
import type { Data, SinkConnector, SourceConnector } from '@millrace/connect';
import {
  defineSqlSink,
  defineSqlSource,
  documentOf,
  JSON_SCHEMA,
  onConflict,
  parseServerUrl,
  quoted,
  scalarOf,
  standardType,
  type Cell,
  type Column,
  type Connection,
  type Dialect,
  type Login,
  type Server,
} from '@millrace/connect-sql';
import type { FieldDef } from 'pg';
import { connect, isTemporary } from './connection.js';
import { TYPE_MOD_HEADER, typeOf } from './values.js';

/** The server cuts longer names. */
const MAX_NAME_BYTES = 63;
/** The OIDs of `text`, `char` and `varchar`. */
const textTypes = new Set([25, 1042, 1043]);

/** For URLs such as `jdbc:postgresql://localhost:5432/shop`. */
export const postgresDialect: Dialect = {
  locate: (url) => serverOf(url).place,
  connect: open,
  isTemporary,
  isMissingTable: (error) => (error as { readonly code?: unknown }).code === '42P01',
  quoted,
  folded: (name) =>
    Buffer.byteLength(name) <= MAX_NAME_BYTES
      ? name
      : Buffer.from(name)
          .toString('utf8', 0, MAX_NAME_BYTES)
          .replace(/\uFFFD$/, ''),
  placeholder: (position) => `$${position}`,
  hasSchemas: true,
  now: 'extract(epoch FROM now())',
  tables: `SELECT n.nspname AS table_schema, c.relname, CASE WHEN c.relkind IN ('v', 'm') THEN 'VIEW' END
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relkind IN ('r', 'p', 'f', 'v', 'm') AND NOT c.relispartition AND n.nspname !~ '^(pg_|information_schema$)'
      AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')`,
  primaryKey: `SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])
    WHERE indisprimary AND indrelid = to_regclass(format('%I.%I', $2::text, $1::text)) ORDER BY array_position(indkey, attnum)`,
  columnType,
  onConflict,
};

/** Polls tables or a query. It needs only the right to read them, but sees no deletions. */
export const postgresSource: SourceConnector = defineSqlSource('millrace.postgres.PostgresSourceConnector', postgresDialect);
/** Writes records as rows. */
export const postgresSink: SinkConnector = defineSqlSink('millrace.postgres.PostgresSinkConnector', postgresDialect);

function serverOf(url: string): Server {
  return parseServerUrl(url, ['postgresql', 'postgres'], 5432);
}

async function open({ url, user, password }: Login): Promise<Connection> {
  const server = serverOf(url);
  const client = await connect({
    'database.hostname': server.host,
    'database.port': server.port,
    'database.dbname': server.database,
    'database.user': user ?? server.user,
    'database.password': password ?? server.password,
    'database.sslmode': server.sslMode,
    'database.sslrootcert': server.sslRootCert,
    'database.sslcert': null,
    'database.sslkey': null,
    'database.sslpassword': null,
  });
  const query: Connection['query'] = async (text, values = []) => {
    const { fields, rows } = await client.query<(string | null)[]>({ text, values: [...values], rowMode: 'array' });
    return { columns: fields.map(columnOf), rows };
  };
  return {
    query,
    async *stream(sql, parameters, maxRows) {
      await query('BEGIN READ ONLY');
      await query(`DECLARE millrace_rows NO SCROLL CURSOR FOR ${sql}`, parameters);
      const fetch = `FETCH ${maxRows} FROM millrace_rows`;
      for (let part = await query(fetch); part.rows.length > 0; part = await query(fetch)) yield part;
      await query('COMMIT');
    },
    close: () => client.end().catch(() => {}),
  };
}

function columnOf({ name, dataTypeID: typeOid, dataTypeModifier: typeMod }: FieldDef): Column {
  const { schema, read } = typeOf({ typeOid, typeMod }, true, 'precise');
  const write = schema.name === JSON_SCHEMA ? documentOf : textTypes.has(typeOid) ? scalarOf : parameterOf;
  return { name, schema, precision: (typeMod - TYPE_MOD_HEADER) >> 16, read: (text) => read(String(text)), write };
}

/** The driver writes arrays in the notation of PostgreSQL. */
function parameterOf({ schema, value }: Cell): unknown {
  if (!Array.isArray(value)) return scalarOf({ schema, value });
  return value.map((element: Data) => parameterOf({ schema: schema?.valueSchema ?? null, value: element }));
}

function columnType(cell: Cell): string {
  const element = cell.schema?.type === 'array' ? cell.schema.valueSchema : null;
  if (element !== null && !['array', 'map', 'struct'].includes(element.type)) return `${columnType({ schema: element, value: null })}[]`;
  const type = standardType(cell);
  return type === 'json' ? 'jsonb' : type === 'blob' ? 'bytea' : type;
}
