/** The settings of a session. A pooler refuses or drops them at the login, and would pass those of a `SET` on to its other clients. */
import { addressText } from '@millrace/text/address';
import type { Client, Query, QueryArrayConfig, QueryArrayResult } from 'pg';

export type Setting = readonly [name: string, value: string];
type TextRow = (string | null)[];

/** Starts a statement that runs with the settings. */
export type Send = (config: QueryArrayConfig, onEnd: (error: Error | null, result: QueryArrayResult<TextRow>) => void) => Query<TextRow>;

/** Values as text are always in the same form, whatever the settings of the server are. */
export const valueFormats: readonly Setting[] = [
  ['datestyle', 'ISO,YMD'],
  ['timezone', 'UTC'],
  ['bytea_output', 'hex'],
  ['extra_float_digits', '3'],
  ['intervalstyle', 'iso_8601'],
];

/** The server reads these before a transaction begins, so a transaction cannot set them for itself. */
const outsideTransactions = /^(?:default_transaction_|idle_session_timeout$)/i;
/** These need no settings. No query may precede the choice of an isolation level, or the end of a failed transaction. */
const transactionControl = /^(?:BEGIN|COMMIT|ROLLBACK)\b/;

/**
 * Applies the settings to the session if the connection has its own. Behind a pooler, each transaction can have another session, so
 * they are sent with each statement and end with its transaction.
 * @throws Error if a setting is invalid, or cannot take effect
 */
export async function applySettings(client: Client, settings: readonly Setting[]): Promise<Send> {
  const { default: pg } = await import('pg');
  const isPooled = `pg_backend_pid() <> ${announcedPid(client)}`;
  const calls = settings.map((setting) => setConfig(client, setting, isPooled));
  const { rows } = await client.query<{ pooled: string }>(`SELECT ${isPooled} AS pooled, ${calls.join()}`);
  const sendAlone: Send = (config, onEnd) =>
    client.query(new pg.Query<TextRow>(config, (error, result) => onEnd(error ?? null, result as QueryArrayResult<TextRow>)));
  if (rows[0]!.pooled === 'f') return sendAlone;

  const [lost] = settings.find(([name]) => outsideTransactions.test(name)) ?? [];
  if (lost !== undefined)
    throw new Error(`connection.url sets ${lost}, which cannot take effect through a pooler. Remove it, and use ALTER ROLE … SET ${lost}`);
  // It returns no row, so the rows of the response are those of the statement.
  const text = `SELECT WHERE ${settings.map((setting) => `${setConfig(client, setting, 'true')} IS NULL`).join(' OR ')}`;
  return (config, onEnd) => {
    if (transactionControl.test(config.text)) return sendAlone(config, onEnd);
    // In the extended protocol, all statements up to the driver's Sync message share one transaction and one round trip.
    const extended = { ...config, queryMode: 'extended' };
    const query = new pg.Query<TextRow>(extended, (error, results) =>
      onEnd(error ?? null, [results].flat().at(-1) as QueryArrayResult<TextRow>),
    );
    const submit = query.submit.bind(query);
    query.submit = (connection) => {
      connection.stream.cork();
      connection.parse({ name: '', text, types: [] }, true);
      connection.bind({}, true);
      connection.execute({}, true);
      submit(connection);
      connection.stream.uncork();
    };
    return client.query(query);
  };
}

/** For a connection that has sent its settings at the login. @throws Error if a pooler has dropped one */
export async function checkSettings(client: Client, settings: readonly Setting[]): Promise<void> {
  // `set_config` returns the value in the form that the server displays, such as `10min` for 600000.
  const tests = settings.map((setting) => `current_setting('${setting[0]}') = ${setConfig(client, setting, 'true')}`);
  const { rows } = await client.query<TextRow>({ text: `SELECT ${tests.join()}`, rowMode: 'array' });
  const lost = settings.filter((_setting, index) => rows[0]![index] !== 't').map(([name]) => name);
  if (lost.length > 0)
    throw new Error(`a pooler at ${addressText(client)} has dropped the settings ${lost.join(', ')}. Connect to PostgreSQL directly`);
}

/** The process ID from the login. A pooler makes one up. The types of the driver lack it. */
export function announcedPid(client: Client): number {
  return (client as { readonly processID?: number | null }).processID ?? 0;
}

function setConfig(client: Client, [name, value]: Setting, isLocal: string): string {
  return `set_config(${client.escapeLiteral(name)}, ${client.escapeLiteral(value)}, ${isLocal})`;
}
