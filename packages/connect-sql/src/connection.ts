/** The options that name a database, and the URLs of JDBC. */
import type { OptionRow, OptionsOf } from '@millrace/connect';
import type { Connection, Dialect } from './dialect.js';

const options = {
  'connection.url': { type: 'STRING', importance: 'HIGH', doc: 'The database as a JDBC URL. `jdbc:` can be left out.' },
  'connection.user': { type: 'STRING', default: null, importance: 'HIGH', doc: 'The user to log in as.' },
  'connection.password': { type: 'PASSWORD', default: null, importance: 'HIGH', doc: 'The password of this user.' },
} as const;

export type ConnectionTable = typeof options;

export function connectionOptions(dialect: Dialect): ConnectionTable {
  return { ...options, 'connection.url': checkedBy(options['connection.url'], dialect.locate) };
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

export function connect(dialect: Dialect, given: OptionsOf<ConnectionTable>, isReadOnly: boolean): Promise<Connection> {
  return dialect.connect({
    url: given['connection.url'],
    user: given['connection.user'],
    password: given['connection.password'],
    isReadOnly,
  });
}

/** The parts of a URL. User and password are empty if it has none. */
export interface Server {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  readonly password: string;
  /** `disable`, `require`, `verify-ca` or `verify-full`. */
  readonly sslMode: string;
  /** The path of a PEM file with the trusted certificates. */
  readonly sslRootCert: string | null;
  /** `host:port/database`, for messages. */
  readonly place: string;
}

const knownParameters = ['user', 'password', 'sslmode', 'sslrootcert'];
const sslModes = ['disable', 'require', 'verify-ca', 'verify-full'];
/** The same modes as MySQL names them. */
const sslAliases = ['disabled', 'required', 'verify_ca', 'verify_identity'];

/** Parses `[jdbc:]scheme://[user:password@]host[:port]/database[?parameters]`. @throws Error that says what was expected */
export function parseServerUrl(text: string, schemes: readonly string[], defaultPort: number): Server {
  const plain = text.replace(/^jdbc:/, '');
  const url = URL.canParse(plain) ? new URL(plain) : null;
  if (url === null || !schemes.includes(url.protocol.slice(0, -1)) || !/^[^,]+$/.test(url.hostname) || url.pathname.length < 2)
    throw new Error(`expected jdbc:${schemes[0]}://host:${defaultPort}/database`);
  // An ignored parameter such as useSSL=true would send the data without encryption.
  const unknown = [...url.searchParams.keys()].filter((name) => !knownParameters.includes(name.toLowerCase()));
  // What follows a password may be its rest, behind an & that its author did not escape.
  const names = [...url.searchParams.keys()];
  const password = names.findIndex((name) => name.toLowerCase() === 'password');
  if (password >= 0 && unknown.some((name) => names.indexOf(name) > password))
    throw new Error(`unsupported parameter after the password: expected ${knownParameters.join(', ')}. Write & in a password as %26`);
  if (unknown.length > 0) throw new Error(`unsupported parameter ${unknown.join(', ')}: expected ${knownParameters.join(', ')}`);
  const parameters = new Map(Array.from(url.searchParams, ([name, value]) => [name.toLowerCase(), value]));
  const mode = parameters.get('sslmode')?.toLowerCase() ?? 'disable';
  const sslMode = sslModes[sslAliases.indexOf(mode)] ?? mode;
  if (!sslModes.includes(sslMode)) throw new Error(`sslmode=${mode}: expected ${sslModes.join(', ')}`);
  const port = url.port === '' ? defaultPort : Number(url.port);
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port,
    database: decodeURIComponent(url.pathname.slice(1)),
    user: parameters.get('user') ?? decodeURIComponent(url.username),
    password: parameters.get('password') ?? decodeURIComponent(url.password),
    sslMode,
    sslRootCert: parameters.get('sslrootcert') ?? null,
    place: `${url.hostname}:${port}${url.pathname}`,
  };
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
