/** Connections to a database, with the options of Debezium. */
import { readFileSync } from 'node:fs';
import type { OptionsOf } from '@millrace/connect';
import { isNetworkError } from '@millrace/connect-sql';
import { decodeText } from '@millrace/text/decode-text';
import type { Client, ClientConfig } from 'pg';

export const connectionOptions = {
  'database.hostname': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The host of the database server.' },
  'database.port': { type: 'INT', default: 5432, check: '[1,...,65535]', importance: 'HIGH', doc: 'Its port.' },
  'database.user': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The user to log in as.' },
  'database.password': { type: 'PASSWORD', default: '', importance: 'HIGH', doc: 'The password of this user.' },
  'database.dbname': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The name of the database.' },
  'database.sslmode': {
    type: 'STRING',
    default: 'disable',
    check: '[disable, require, verify-ca, verify-full]',
    doc: 'Whether connections use TLS, and what is checked of the certificate of the server.',
  },
  'database.sslrootcert': { type: 'STRING', default: null, doc: 'A PEM file with the trusted certificates. Default: those of Node.js.' },
} as const;

export type ConnectionOptions = OptionsOf<typeof connectionOptions>;

/** Values as text are always in the same form, whatever the settings of the server are. */
const SESSION = '-c datestyle=ISO,YMD -c timezone=UTC -c bytea_output=hex -c extra_float_digits=3 -c intervalstyle=iso_8601';

/** @param more `replication: 'database'` opens a connection for the replication protocol */
export async function connect(
  options: ConnectionOptions,
  more: ClientConfig & { readonly replication?: 'database' } = {},
): Promise<Client> {
  // Loaded on first use: most workers have no connector for PostgreSQL.
  const { default: pg } = await import('pg');
  const client = new pg.Client({
    host: options['database.hostname'],
    port: options['database.port'],
    user: options['database.user'],
    password: options['database.password'],
    database: options['database.dbname'],
    ssl: tlsOf(options),
    options: SESSION,
    application_name: 'millrace-connect',
    keepAlive: true,
    keepAliveInitialDelayMillis: 30_000,
    connectionTimeoutMillis: 30_000,
    types: { getTypeParser: () => (text: unknown) => text },
    ...more,
  });
  // Without a listener, a lost connection would end the process. The next query reports it.
  client.on('error', () => {});
  await client.connect();
  return client;
}

function tlsOf(options: ConnectionOptions): ClientConfig['ssl'] {
  const mode = options['database.sslmode'];
  if (mode === 'disable') return false;
  if (mode === 'require') return { rejectUnauthorized: false };
  const path = options['database.sslrootcert'];
  return {
    ...(path !== null && { ca: decodeText(readFileSync(path), path, 'properties') }),
    ...(mode === 'verify-ca' && { checkServerIdentity: () => undefined }),
  };
}

/** Errors of PostgreSQL that end by themselves: lost connections, a server that stops, starts or is a standby, conflicts, missing resources. */
const temporaryStates = /^(?:08|25006|40|53|55006|55P03|57P0)/;

/** Whether the same call may succeed later. */
export function isTemporary(error: unknown): boolean {
  const { code, message } = error as { readonly code?: unknown; readonly message?: unknown };
  if (typeof code === 'string') return temporaryStates.test(code) || isNetworkError(error);
  // The driver has no codes for connections that it lost itself.
  return /connection (?:terminated|error|is closed|timeout)|not queryable|timeout expired/i.test(String(message));
}

export function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
