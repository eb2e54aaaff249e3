/** The options that name a database, and the connection to it. */
import type { OptionRow, OptionsOf, OptionTable } from '@millrace/connect';
import type { Dialect } from './dialect.js';
import { connectWatched, type WatchedConnection, type WatchOptions } from './watched-connection.js';

const options = {
  'connection.url': { type: 'STRING', importance: 'HIGH', doc: 'The database as a JDBC URL. `jdbc:` can be left out.' },
  'connection.user': { type: 'STRING', default: null, importance: 'HIGH', doc: 'The user name for authentication.' },
  'connection.password': { type: 'PASSWORD', default: null, importance: 'HIGH', doc: 'The password of this user.' },
} as const;

export type ConnectionTable = typeof options;

export function connectionOptions(dialects: readonly Dialect[]): ConnectionTable {
  return { ...options, 'connection.url': checkedBy(options['connection.url'], (url) => dialectOf(dialects, url).locate(url)) };
}

/** @throws Error if none of several dialects has the scheme of the URL */
export function dialectOf(dialects: readonly Dialect[], url: string): Dialect {
  const [scheme = ''] = url.replace(/^jdbc:/, '').split(':');
  const found = dialects.length === 1 ? dialects[0] : dialects.find(({ schemes }) => schemes?.includes(scheme));
  if (found !== undefined) return found;
  const known = dialects.flatMap(({ schemes = [] }) => schemes.map((one) => `jdbc:${one}`));
  throw new Error(`expected a URL for ${known.join(', ')}. For other databases, run the Java connector on Apache's worker`);
}

export function withDefaults<Table extends OptionTable>(
  table: Table,
  defaults: { readonly [Name in keyof Table]?: string | boolean },
): Table {
  return {
    ...table,
    ...Object.fromEntries(Object.entries(defaults).map(([name, value]) => [name, { ...table[name], default: value, hasAuto: false }])),
  };
}

/** Returns an option whose value, or each value of whose list, is invalid if `parse` throws. */
export function checkedBy<Option extends OptionRow>(option: Option, parse: (text: string) => unknown): Option {
  const validate: OptionRow['validate'] = (value) => {
    try {
      for (const one of [value].flat()) parse(String(one));
      return null;
    } catch (error) {
      return (error as Error).message;
    }
  };
  return { ...option, validate };
}

export function connect(
  dialect: Dialect,
  given: OptionsOf<ConnectionTable>,
  isReadOnly: boolean,
  watch: WatchOptions,
): Promise<WatchedConnection> {
  const login = { url: given['connection.url'], user: given['connection.user'], password: given['connection.password'], isReadOnly };
  return connectWatched(dialect, login, watch);
}

/** Whether the system could not reach a server, or lost the connection. */
export function isNetworkError(error: unknown): boolean {
  return /^(?:ECONN|EPIPE|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN)/.test(String((error as NodeJS.ErrnoException).code));
}

/** The error of a host with several addresses has only a code. */
export function reasonOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  return message === '' ? String(code) : message;
}
