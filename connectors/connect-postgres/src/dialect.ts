/** PostgreSQL for the polling source and the sink. Parameters are sent as text, which the server converts to the type of their column. */
import type { SinkConnector, SourceConnector } from '@millrace/connect';
import { defineSqlSink, defineSqlSource, type Connection, type Dialect, type Login } from '@millrace/connect-sql';
import { onConflict, quoted } from '@millrace/connect-sql/internal';
import type { QueryArrayResult } from 'pg';
import { columnOf, columnType, DURATION } from './columns.js';
import { connect, isTemporary, literal } from './connection.js';
import { evolution } from './evolution.js';
import { clientConfigOf, serverOf, settingsOf } from './jdbc-url.js';
import { openWrites, POLLER_NAME } from './open-writes.js';
import { isOrigin } from './origin.js';
import { scan } from './scan.js';
import { identify, limitLocks } from './server-session.js';
import { applySettings, valueFormats } from './session-settings.js';

/** The server cuts longer names. */
const MAX_NAME_BYTES = 63;
/** The types of extensions have no fixed OID. The parameters are arrays with the type, the table and the number of each column. */
const COLUMN_DETAILS = `SELECT typname, attnotnull AND NOT EXISTS (SELECT FROM pg_constraint
    WHERE conrelid = attrelid AND contype = 'n' AND conkey[1] = attnum AND NOT convalidated)
  FROM unnest($1::oid[], $2::oid[], $3::int2[]) WITH ORDINALITY c (type, relation, number, place)
  LEFT JOIN pg_type t ON t.oid = c.type LEFT JOIN pg_attribute ON attrelid = c.relation AND attnum = c.number ORDER BY place`;

/** For URLs such as `jdbc:postgresql://localhost:5432/shop`. */
export const postgresDialect: Dialect = {
  schemes: ['postgresql', 'postgres'],
  locate: (url) => serverOf(url).place,
  connect: open,
  isTemporary,
  isSystemFailure,
  isMissingTable: (error) => (error as { readonly code?: unknown }).code === '42P01',
  forbidsTransactions: (error) => (error as Error).message === 'transaction blocks not allowed in statement pooling mode',
  quoted,
  unquoted: (name) => name.replace(/[A-Z]/g, (letter) => letter.toLowerCase()),
  literal: (text, { schema }) => `E${literal(schema?.name === DURATION ? `${text} microseconds` : text.replaceAll('\\', '\\\\'))}`,
  folded: (name) =>
    Buffer.byteLength(name) <= MAX_NAME_BYTES
      ? name
      : Buffer.from(name)
          .toString('utf8', 0, MAX_NAME_BYTES)
          .replace(/\uFFFD$/, ''),
  placeholder: (position) => `$${position}`,
  hasSchemas: true,
  catalog: 'current_database()',
  now: 'extract(epoch FROM now())',
  tables: `SELECT n.nspname AS table_schema, c.relname, CASE WHEN c.relkind IN ('v', 'm') THEN 'VIEW' END
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relkind IN ('r', 'p', 'f', 'v', 'm') AND NOT c.relispartition AND n.nspname !~ '^(pg_|information_schema$)'
      AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')`,
  primaryKey: `SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])
    WHERE indisprimary AND indrelid = to_regclass(format('%I.%I', $2::text, $1::text)) ORDER BY array_position(indkey, attnum)`,
  lateEffects: `SELECT 1 FROM pg_trigger WHERE tgrelid = to_regclass($1) AND NOT tgisinternal
    UNION ALL SELECT 1 FROM pg_constraint WHERE conrelid = to_regclass($1) AND confrelid = conrelid AND confupdtype IN ('c', 'n', 'd')`,
  openWrites,
  isOrigin,
  columnType,
  onConflict,
  evolution,
};

/** Polls tables or a query. It needs only the right to read them, but sees no deletions. */
export const postgresSource: SourceConnector = defineSqlSource('millrace.postgres.PostgresSourceConnector', postgresDialect);
/** Writes records as rows. */
export const postgresSink: SinkConnector = defineSqlSink('millrace.postgres.PostgresSinkConnector', postgresDialect);

/** Missing rights, missing files and damaged data. A policy for rows has the code of a missing right, but refuses only some records. */
function isSystemFailure(error: unknown): boolean {
  const { code, routine } = error as { readonly code?: unknown; readonly routine?: unknown };
  return /^(?:42501|55000|58|F0|XX00[12])/.test(String(code)) && routine !== 'ExecWithCheckOptions';
}

async function open({ url, user, password, isReadOnly, createSocket }: Login): Promise<Connection> {
  const server = serverOf(url);
  const client = await connect(
    {
      'database.hostname': server.host,
      'database.port': server.port,
      'database.dbname': server.database || (user ?? server.user),
      'database.user': user ?? server.user,
      'database.password': password ?? server.password,
      'database.sslmode': server.sslMode,
      'database.sslrootcert': server.sslRootCert,
      'database.sslcert': server.parameters.get('sslcert') ?? null,
      'database.sslkey': server.parameters.get('sslkey') ?? null,
      'database.sslpassword': server.parameters.get('sslpassword') ?? null,
    },
    {
      ...(isReadOnly && { application_name: POLLER_NAME }),
      ...clientConfigOf(server),
      pipeline: !isReadOnly,
      ...(createSocket !== undefined && { stream: createSocket }),
    },
  );
  const close = (): Promise<void> => client.end().catch(() => {});
  const closeAndThrow = async (error: Error): Promise<never> => {
    await close();
    throw error;
  };
  const send = await applySettings(client, [...settingsOf(server), ...valueFormats]).catch(closeAndThrow);
  const run = (text: string, values: readonly unknown[] = []): Promise<QueryArrayResult<(string | null)[]>> =>
    new Promise((resolve, reject) => {
      send({ text, values: [...values], rowMode: 'array' }, (error, result) => (error === null ? resolve(result) : reject(error)));
    });
  const query: Connection['query'] = async (text, values) => {
    const { fields, rows } = await run(text, values);
    return { columns: fields.map((field) => columnOf(field)), rows };
  };
  const limitTransaction = isReadOnly ? null : await limitLocks(client, query).catch(closeAndThrow);
  return {
    isPipelined: !isReadOnly,
    ...(limitTransaction !== null && { limitTransaction }),
    identify: () => identify(client, query),
    query,
    async describe(text) {
      const { fields } = await run(text);
      const { rows } = await query(
        COLUMN_DETAILS,
        (['dataTypeID', 'tableID', 'columnID'] as const).map((part) => fields.map((field) => field[part])),
      );
      return fields.map((field, index) => ({ ...columnOf(field, String(rows[index]![0])), isRequired: rows[index]![1] === 't' }));
    },
    scan: (sql, parameters, maxRows) => scan(client, send, sql, parameters, maxRows),
    async *stream(sql, parameters, maxRows) {
      await query('BEGIN READ ONLY');
      await query(`DECLARE millrace_rows NO SCROLL CURSOR FOR ${sql}`, parameters);
      for (let hasRows = true; hasRows;) {
        hasRows = false;
        for await (const part of scan(client, send, `FETCH ${maxRows} FROM millrace_rows`, [], maxRows)) {
          hasRows = true;
          yield part;
        }
      }
      await query('COMMIT');
    },
    close,
  };
}
