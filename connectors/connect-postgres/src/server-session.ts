/** The backend process of a connection: how another connection finds it, and how the server ends it if the worker is gone. */
import type { Result, Row } from '@millrace/connect-sql';
import type { Client } from 'pg';
import { isTemporary, literal } from './connection.js';
import { announcedPid } from './session-settings.js';

const IDLE_TIMEOUT = 'idle_in_transaction_session_timeout';
const DEFAULT_IDLE_TIMEOUT = '90s';
/** The source tells a 0 that somebody has chosen from the default. */
const TRY_UNLESS_SET = "SELECT set_config(name, $2, true) FROM pg_settings WHERE name = $1 AND source = 'default'";
/** That timeout does not apply while the server receives a statement. A pooler would keep these settings for its other clients. */
const KEEP_ALIVE = `SELECT set_config(name, value, false) FROM pg_settings
  JOIN (VALUES ('tcp_keepalives_idle', '60'), ('tcp_keepalives_interval', '10'), ('tcp_keepalives_count', '3')) v (name, value) USING (name)
  WHERE source = 'default' AND pg_backend_pid() = $1`;

/** A process ID alone could belong to a later session, or to one on another server behind the same address. */
const SERVER_START = 'extract(epoch FROM pg_postmaster_start_time())::text';
const SESSION_START = 'extract(epoch FROM backend_start)::text';
const IDENTITY = `SELECT pid, ${SESSION_START}, ${SERVER_START} FROM pg_stat_activity
  WHERE pid = pg_backend_pid() AND backend_start IS NOT NULL`;
const SESSION = `FROM pg_stat_activity WHERE pid = $1 AND ${SESSION_START} = $2`;
const IS_IDLE = `SELECT 1 WHERE ${SERVER_START} = $3 AND NOT EXISTS (SELECT ${SESSION} AND wait_event IS DISTINCT FROM 'ClientRead')`;

type Query = (sql: string, parameters?: readonly unknown[]) => Promise<Pick<Result, 'rows'>>;

/** A `ServerSession` that needs nothing but queries from the other connection. */
export interface Backend {
  isIdle(other: { readonly query: Query }): Promise<boolean>;
  end(other: { readonly query: Query }): Promise<void>;
}

/** Null behind a pooler, where each transaction can have another backend. */
export async function identify(client: Client, query: Query): Promise<Backend | null> {
  // A connection for replication takes no parameters.
  const [identity] = await optionalRows(query, `${IDENTITY} AND pid = ${announcedPid(client)}`, []);
  if (identity === undefined) return null;
  return {
    isIdle: async (other) => (await other.query(IS_IDLE, identity)).rows.length > 0,
    end: async (other) => {
      await other.query(`SELECT pg_terminate_backend(pid) ${SESSION}`, identity.slice(0, 2));
    },
  };
}

/**
 * Makes the server free the locks of a worker that has become unreachable, and returns `Connection.limitTransaction`. The timeout is set
 * for each transaction, because a pooler would pass a setting of the session on to other clients.
 */
export async function limitLocks(client: Client, query: Query): Promise<string | null> {
  await optionalRows(query, KEEP_ALIVE, [announcedPid(client)]);
  const accepted = await optionalRows(query, TRY_UNLESS_SET, [IDLE_TIMEOUT, DEFAULT_IDLE_TIMEOUT]);
  return accepted.length === 0 ? null : `SET LOCAL ${IDLE_TIMEOUT} = ${literal(DEFAULT_IDLE_TIMEOUT)}`;
}

/** Access to these views can be revoked, and other servers with this protocol may lack them. */
async function optionalRows(query: Query, sql: string, parameters: readonly unknown[]): Promise<readonly Row[]> {
  try {
    return (await query(sql, parameters)).rows;
  } catch (error) {
    if (isTemporary(error)) throw error;
    return [];
  }
}
