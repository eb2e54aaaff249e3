/** Connections with mysql2. Values go through prepared statements, so nothing depends on how the server reads escapes. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { Column, Connection, Login, Result, Row } from '@millrace/connect-sql';
import { inBatches, isNetworkError, type Server, type ServerUrl } from '@millrace/connect-sql/internal';
import { decodeText } from '@millrace/text/decode-text';
import type { Connection as Client, FieldPacket, SslOptions } from 'mysql2';
import { columnOf } from './columns.js';
import { serverOf } from './jdbc-url.js';
import { identify } from './server-session.js';

/** Without the strict mode, the server cuts values that do not fit. Without the other one, the ID 0 becomes the next free ID. */
const SESSION = "SET time_zone = '+00:00', autocommit = 1, sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO'";
/** An upper limit for the type and the length of a parameter. */
const PARAMETER_HEADER_BYTES = 32;
const KEEP_ALIVE_MS = 30_000;

const temporaryErrors = new Set(
  Object.values({
    diskFull: [1021, 1114],
    tooManyConnections: [1040, 1203, 1226],
    stoppedOrKilled: [1047, 1053, 1317, 1927, 4031],
    network: [1152, 1154, 1155, 1156, 1157, 1158, 1159, 1160, 1161],
    conflict: [1020, 1205, 1213, 1412, 1615, 1637, 1689, 3058, 3101, 3572],
    timeOut: [1969, 3024],
    outOfResources: [1037, 1041, 1135, 1206],
    readOnly: [1223, 1290, 1792, 1836, 1874],
    tooManyStatements: [1461],
  }).flat(),
);

const systemErrors = new Set(
  Object.values({
    denied: [1044, 1142, 1143, 1227, 1370, 1449, 1820],
    damagedOrReadOnlyTable: [1016, 1017, 1024, 1026, 1030, 1033, 1034, 1036, 1194, 1195, 1712, 1812, 1814, 1877, 1932],
    commit: [1180, 1598],
    noDatabase: [1046],
  }).flat(),
);
/** An upsert provokes the error "Subquery returns more than 1 row" with it. SQL has no other way to fail in an expression. */
export const FAILURE = '(SELECT 1 UNION ALL SELECT 2)';

export function isSystemFailure(error: unknown): boolean {
  return systemErrors.has((error as NodeJS.ErrnoException).errno ?? 0);
}

export function isTemporary(error: unknown): boolean {
  const { errno = 0, code, fatal, message } = error as NodeJS.ErrnoException & { readonly fatal?: boolean };
  // This code stands for both a refused certificate and a connection that is lost during the handshake.
  if (code === 'HANDSHAKE_SSL_ERROR') return /ECONNRESET|EPIPE|socket disconnected/.test(message);
  // The driver has no code for a statement on a connection that it has lost before.
  return (
    temporaryErrors.has(errno) ||
    isNetworkError(error) ||
    code === 'PROTOCOL_CONNECTION_LOST' ||
    (fatal === true && code === undefined && /closed state|socket/.test(message))
  );
}

export async function connect(login: Login): Promise<Connection> {
  const server = serverOf(login.url);
  try {
    return await open(server, login);
  } catch (error) {
    if (server.sslMode !== 'prefer' || (error as NodeJS.ErrnoException).code !== 'HANDSHAKE_NO_SSL_SUPPORT') throw error;
    return open({ ...server, sslMode: 'disable' }, login);
  }
}

async function open(server: ServerUrl, { user, password, createSocket }: Login): Promise<Connection> {
  // Loaded on first use: most workers have no connector for MySQL.
  const { default: mysql } = await import('mysql2');
  const client = mysql.createConnection({
    host: server.host,
    port: server.port,
    database: server.database,
    user: user ?? server.user,
    password: password ?? server.password,
    ...(server.sslMode !== 'disable' && { ssl: tlsOf(server) }),
    allowPublicKeyRetrieval: server.parameters.get('allowpublickeyretrieval')?.toLowerCase() === 'true',
    connectTimeout: Number(server.parameters.get('connecttimeout') ?? 30_000),
    keepAliveInitialDelay: KEEP_ALIVE_MS,
    // The driver sets its options for TCP only on a socket of its own.
    ...(createSocket !== undefined && {
      stream: createSocket().setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS).connect(server.port, server.host),
    }),
    // The server has one limit for all of its clients, and each number of rows is another statement.
    maxPreparedStatements: 32,
    rowsAsArray: true,
    // The generated parsers end the connection at a column with a name such as __proto__.
    disableEval: true,
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
    bigNumberStrings: true,
  });
  // Without a listener, a lost connection would end the process. The next statement reports it.
  client.on('error', () => {});
  try {
    await once(client, 'connect');
    if (server.parameters.has('sessionvariables')) await run(client, `SET ${server.parameters.get('sessionvariables')}`, []);
    await run(client, SESSION, []);
    const [version, maxBytes] = (await run(client, 'SELECT VERSION(), @@max_allowed_packet', [])).rows[0]!;
    const isMariadb = String(version).includes('MariaDB');
    // MySQL converts a parameter to the type that its column had when the statement was prepared, even after ALTER TABLE. Only the locks
    // of a transaction rule that out, so no statement outlives one.
    const prepared = new Set<string>();
    let isInTransaction = false;
    const beforeStatement = (sql: string): void => {
      if (isMariadb) return;
      if (!isInTransaction) {
        for (const earlier of prepared) client.unprepare(earlier);
        prepared.clear();
      }
      if (['BEGIN', 'COMMIT', 'ROLLBACK'].includes(sql)) isInTransaction = sql === 'BEGIN';
      prepared.add(sql);
    };
    return {
      // With the usual collations, the keys 'a', 'A' and 'a ' would be one row.
      tableOptions: `ENGINE InnoDB COLLATE ${isMariadb ? 'utf8mb4_nopad_bin' : 'utf8mb4_0900_bin'}`,
      async query(sql, parameters = []) {
        checkSize(sql, parameters, Number(maxBytes));
        beforeStatement(sql);
        return run(client, sql, parameters).catch((error: NodeJS.ErrnoException) => {
          throw error.code === 'ER_SUBQUERY_NO_1_ROW' && sql.includes(FAILURE)
            ? new Error('a row with another key has the same values in a unique index')
            : error;
        });
      },
      stream(sql, parameters, maxRows) {
        beforeStatement(sql);
        return stream(client, sql, parameters, maxRows);
      },
      // Other servers with this protocol may lack the list of threads.
      identify: () =>
        identify((sql, parameters = []) => run(client, sql, parameters), client.threadId).catch((error: Error) =>
          isTemporary(error) ? Promise.reject(error) : null,
        ),
      close: async () => client.destroy(),
    };
  } catch (error) {
    client.destroy();
    throw error;
  }
}

function tlsOf({ sslMode, sslRootCert }: Server): SslOptions {
  return {
    rejectUnauthorized: sslMode.startsWith('verify'),
    verifyIdentity: sslMode === 'verify-full',
    ...(sslRootCert !== null && { ca: decodeText(readFileSync(sslRootCert), sslRootCert, 'properties') }),
  };
}

/** The server closes the connection after a packet that is too large. That looks like an outage, so the sink would repeat it forever. */
function checkSize(sql: string, parameters: readonly unknown[], maxBytes: number): void {
  let bytes = Buffer.byteLength(sql);
  for (const value of parameters)
    bytes += PARAMETER_HEADER_BYTES + (typeof value === 'string' || value instanceof Uint8Array ? Buffer.byteLength(value) : 0);
  if (bytes > maxBytes) throw new Error(`the statement has about ${bytes} bytes, but the server has max_allowed_packet=${maxBytes}`);
}

async function run(client: Client, sql: string, parameters: readonly unknown[]): Promise<Result> {
  // MySQL cannot prepare BEGIN. A SELECT is always prepared, because results as text have only six digits of a FLOAT.
  const isPrepared = parameters.length > 0 || sql.startsWith('SELECT');
  const [rows, fields] = await (isPrepared ? client.promise().execute({ sql, values: [...parameters] }) : client.promise().query(sql));
  // The types of the driver do not know about rowsAsArray.
  return Array.isArray(rows) ? { columns: fields.map(columnOf), rows: rows as unknown as Row[] } : { columns: [], rows: [] };
}

async function* stream(client: Client, sql: string, values: readonly unknown[], maxRows: number): AsyncGenerator<Result> {
  let columns: Column[] = [];
  // The stream counts rows of any size, so it must not read ahead.
  const readable = client.execute({ sql, values: [...values] }).stream({ highWaterMark: 1 });
  readable.on('fields', (fields: FieldPacket[]) => (columns = fields.map(columnOf)));
  // The driver reports a lost connection only to the client, and the stream would wait forever.
  const fail = (error: Error): void => void readable.destroy(error);
  client.on('error', fail);
  try {
    for await (const rows of inBatches(readable, maxRows)) yield { columns, rows };
  } finally {
    client.off('error', fail);
  }
}
