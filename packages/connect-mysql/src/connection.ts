/** Connections with mysql2. Values go through prepared statements, so nothing depends on how the server reads escapes. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import {
  inBatches,
  isNetworkError,
  parseServerUrl,
  type Column,
  type Connection,
  type Login,
  type Result,
  type Row,
  type Server,
} from '@millrace/connect-sql';
import { decodeText } from '@millrace/text/decode-text';
import type { Connection as Client, FieldPacket, SslOptions } from 'mysql2';
import { columnOf } from './columns.js';

/** Without the strict mode, the server cuts values that do not fit. Without the other one, the ID 0 becomes the next free ID. */
const SESSION = "SET time_zone = '+00:00', autocommit = 1, sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO'";
/** An upper limit for the type and the length of a parameter. */
const PARAMETER_HEADER_BYTES = 32;

const temporaryErrors = new Set(
  Object.values({
    diskFull: [1021, 1114],
    tooManyConnections: [1040, 1203, 1226],
    stoppedOrKilled: [1047, 1053, 1317, 1927, 4031],
    network: [1158, 1159, 1160, 1161],
    conflict: [1020, 1205, 1213, 1412, 1615],
    readOnly: [1290, 1836],
    tooManyStatements: [1461],
  }).flat(),
);

export function isTemporary(error: unknown): boolean {
  const { errno = 0, code, fatal, message } = error as NodeJS.ErrnoException & { readonly fatal?: boolean };
  // This code stands for both a refused certificate and a connection that is lost during the handshake.
  if (code === 'HANDSHAKE_SSL_ERROR') return /ECONNRESET|EPIPE|socket disconnected/.test(message);
  // The driver has no code for a statement on a connection that it has lost before.
  return (
    temporaryErrors.has(errno) || isNetworkError(error) || code === 'PROTOCOL_CONNECTION_LOST' || (fatal === true && code === undefined)
  );
}

export function serverOf(url: string): Server {
  const server = parseServerUrl(url, ['mysql', 'mariadb'], 3306);
  // For an address, the driver would compare the certificate with the name localhost.
  if (server.sslMode === 'verify-full' && isIP(server.host) !== 0)
    throw new Error(`sslMode=VERIFY_IDENTITY needs a host name instead of the address ${server.host}`);
  return server;
}

export async function connect({ url, user, password }: Login): Promise<Connection> {
  // Loaded on first use: most workers have no connector for MySQL.
  const { default: mysql } = await import('mysql2');
  const server = serverOf(url);
  const client = mysql.createConnection({
    host: server.host,
    port: server.port,
    database: server.database,
    user: user ?? server.user,
    password: password ?? server.password,
    ...(server.sslMode !== 'disable' && { ssl: tlsOf(server) }),
    connectTimeout: 30_000,
    keepAliveInitialDelay: 30_000,
    // The server has one limit for all of its clients, and each number of rows is another statement.
    maxPreparedStatements: 32,
    rowsAsArray: true,
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
    bigNumberStrings: true,
  });
  // Without a listener, a lost connection would end the process. The next statement reports it.
  client.on('error', () => {});
  try {
    await once(client, 'connect');
    await run(client, SESSION, []);
    const [version, maxBytes] = (await run(client, 'SELECT VERSION(), @@max_allowed_packet', [])).rows[0]!;
    return {
      // With the usual collations, the keys 'a', 'A' and 'a ' would be one row.
      tableOptions: `ENGINE InnoDB COLLATE ${String(version).includes('MariaDB') ? 'utf8mb4_nopad_bin' : 'utf8mb4_0900_bin'}`,
      async query(sql, parameters = []) {
        checkSize(sql, parameters, Number(maxBytes));
        return run(client, sql, parameters);
      },
      stream: (sql, parameters, maxRows) => stream(client, sql, parameters, maxRows),
      close: async () => client.destroy(),
    };
  } catch (error) {
    client.destroy();
    throw error;
  }
}

function tlsOf({ sslMode, sslRootCert }: Server): SslOptions {
  return {
    rejectUnauthorized: sslMode !== 'require',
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
  const readable = client.execute({ sql, values: [...values] }).stream({ highWaterMark: maxRows });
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
