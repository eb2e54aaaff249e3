/** Connections to a database, with the options of Debezium. */
import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { ConnectionOptions as TlsOptions } from 'node:tls';
import type { OptionsOf } from '@millrace/connect';
import { isNetworkError } from '@millrace/connect-sql/internal';
import { addressText } from '@millrace/text/address';
import { decodeText } from '@millrace/text/decode-text';
import type { Client, ClientConfig } from 'pg';

export const connectionOptions = {
  'database.hostname': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The host of the database server.' },
  'database.port': { type: 'INT', default: 5432, check: '[1,...,65535]', importance: 'HIGH', doc: 'Its port.' },
  'database.user': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The user name for authentication.' },
  'database.password': { type: 'PASSWORD', default: '', importance: 'HIGH', doc: 'The password of this user.' },
  'database.dbname': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The name of the database.' },
  'database.sslmode': {
    type: 'STRING',
    default: 'prefer',
    check: '[disable, allow, prefer, require, verify-ca, verify-full]',
    doc: 'Whether connections use TLS, and what is checked of the certificate of the server. `prefer` uses TLS if the server offers it.',
  },
  'database.sslrootcert': {
    type: 'STRING',
    default: null,
    doc: 'A PEM file with the trusted certificates, used only with the SSL modes `verify-ca` and `verify-full`. Default: those of Node.js.',
  },
  'database.sslcert': { type: 'STRING', default: null, doc: 'A PEM file with the certificate of the client.' },
  'database.sslkey': { type: 'STRING', default: null, doc: 'A file with the key of the client: PEM, PKCS #8 or PKCS #12.' },
  'database.sslpassword': { type: 'PASSWORD', default: null, doc: 'The password of this key.' },
} as const;

export type ConnectionOptions = OptionsOf<typeof connectionOptions>;

/** pg_hba.conf can allow a login only with TLS, or only without it. */
const NO_RULE_FOR_LOGIN = '28000';

/** @param more `replication: 'database'` opens a connection for the replication protocol */
export async function connect(
  options: ConnectionOptions,
  more: ClientConfig & { readonly replication?: 'database'; readonly pipeline?: boolean } = {},
): Promise<Client> {
  const mode = options['database.sslmode'];
  const tls = mode === 'disable' ? false : tlsOf(options);
  try {
    return await open(options, { ssl: mode === 'allow' ? false : tls, ...more });
  } catch (error) {
    // As with the JDBC driver, a failed handshake or a wrong password never leads to a second attempt in clear text.
    const isRuledOut = (error as { readonly code?: unknown }).code === NO_RULE_FOR_LOGIN;
    if ((mode !== 'prefer' && mode !== 'allow') || !(isRuledOut || lacksTls(error))) throw error;
    return open(options, { ssl: mode === 'allow' ? tls : false, ...more }).catch((second: unknown) => {
      throw lacksTls(second) ? error : second;
    });
  }
}

function lacksTls(error: unknown): boolean {
  return (error as Error).message === 'The server does not support SSL connections';
}

async function open(options: ConnectionOptions, more: ClientConfig): Promise<Client> {
  // Loaded on first use: most workers have no connector for PostgreSQL.
  const { default: pg } = await import('pg');
  const client = new pg.Client({
    host: options['database.hostname'],
    port: options['database.port'],
    user: options['database.user'],
    password: options['database.password'],
    database: options['database.dbname'],
    application_name: 'millrace-connect',
    keepAlive: true,
    keepAliveInitialDelayMillis: 30_000,
    connectionTimeoutMillis: 30_000,
    types: { getTypeParser: () => (text: unknown) => text },
    ...more,
  });
  // Without a listener, a lost connection would end the process. The next query reports it.
  client.on('error', () => {});
  await client.connect().catch((error: Error) => {
    // PgBouncer gives this refusal the code of its outages, but a later attempt cannot succeed.
    if (!/^unsupported (?:options )?startup parameter/.test(error.message)) throw error;
    throw new Error(`a pooler at ${addressText(client)} refuses the connection: ${error.message}. Connect to PostgreSQL directly`);
  });
  return client;
}

function tlsOf(options: ConnectionOptions): TlsOptions {
  const { 'database.sslmode': mode, 'database.sslrootcert': trusted } = options;
  if (!mode.startsWith('verify')) return { rejectUnauthorized: false, ...identityOf(options) };
  return {
    ...identityOf(options),
    ...(trusted !== null && { ca: readPem(trusted) }),
    ...(mode === 'verify-ca' && { checkServerIdentity: () => undefined }),
  };
}

function identityOf(options: ConnectionOptions): TlsOptions {
  const { 'database.sslcert': certificate, 'database.sslkey': path, 'database.sslpassword': passphrase } = options;
  if (!path && !certificate) return {};
  if (!path) throw new Error(`sslcert=${certificate} needs sslkey, the file with its key`);
  const secret = passphrase === null ? {} : { passphrase };
  const bytes = readFileSync(path);
  if (/\.(?:p12|pfx)$/.test(path)) return { pfx: bytes, ...secret };
  if (!certificate) throw new Error(`sslkey=${path} needs sslcert, the file with its certificate`);
  const key = createPrivateKey({ key: bytes, format: bytes.includes('-----BEGIN') ? 'pem' : 'der', type: 'pkcs8', ...secret });
  return { cert: readPem(certificate), key: key.export({ format: 'pem', type: 'pkcs8' }) };
}

function readPem(path: string): string {
  return decodeText(readFileSync(path), path, 'properties');
}

/**
 * Errors of PostgreSQL that end by themselves, from the appendix "Error Codes" of its manual: lost connections, a standby, conflicts,
 * missing resources, locks, time-outs and cancelled statements, a server that stops or starts, and failed input or output.
 */
const temporaryStates = /^(?:08|25006|25P0[34]|40(?!002)|53|55006|55P03|57|58000|58030|72000)/;
const PROTOCOL_VIOLATION = '08P01';
const WRONG_STATE = '55000';

/** Whether the same call may succeed later. */
export function isTemporary(error: unknown): boolean {
  const { code, message, routine } = error as { readonly code?: unknown; readonly message?: unknown; readonly routine?: unknown };
  // The server refuses the same message every time. PgBouncer uses this code for outages, and names no routine.
  if (code === PROTOCOL_VIOLATION) return routine === undefined;
  // The database is closed with ALLOW_CONNECTIONS false. Other errors with this code are permanent.
  if (code === WRONG_STATE) return routine === 'CheckMyDatabase';
  if (typeof code === 'string') return temporaryStates.test(code) || isNetworkError(error);
  // The driver has no codes for connections that it lost itself. Only the start counts, because other messages can quote a record.
  return /^(?:connection (?:terminated|error|is closed|timeout)|client .* not queryable|timeout expired|query read timeout|there was an error establishing)/i.test(
    String(message),
  );
}

export function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
