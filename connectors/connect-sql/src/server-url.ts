/** The URLs of JDBC. A parameter works, is known to have no meaning here, or is an error. */
import { withoutBrackets } from '@millrace/text/address';

/** The parts of a URL. Database, user and password are empty if it has none. */
export interface Server {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  readonly password: string;
  /** `disable`, `allow`, `prefer`, `require`, `verify-ca` or `verify-full`. */
  readonly sslMode: string;
  /** The path of a PEM file with the trusted certificates. */
  readonly sslRootCert: string | null;
  /** `host:port/database`, for messages. */
  readonly place: string;
}

export interface ServerUrl extends Server {
  /** By name in lower case. */
  readonly parameters: ReadonlyMap<string, string>;
}

/** The parameters of one JDBC driver. */
export interface DriverParameters {
  /** Those that the dialect reads, with a pattern for their values. */
  readonly used: Readonly<Record<string, RegExp>>;
  /** Those that only tune the Java driver. */
  readonly unused: readonly string[];
}

const commonParameters = ['user', 'password', 'sslmode', 'sslrootcert'];
const sslModes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'];
/** The same modes as the drivers of MySQL and MariaDB name them. */
const sslAliases = new Map(
  Object.entries({
    disabled: 'disable',
    preferred: 'prefer',
    required: 'require',
    trust: 'require',
    verify_ca: 'verify-ca',
    verify_identity: 'verify-full',
  }),
);

/** Parses `[jdbc:]scheme://[user:password@]host[:port][/database][?parameters]`. @throws Error that says what was expected */
export function parseServerUrl(
  text: string,
  schemes: readonly string[],
  defaultPort: number,
  driver: DriverParameters = { used: {}, unused: [] },
): ServerUrl {
  // JDBC has no fragments. A # in a password must not hide the parameters after it.
  const plain = text.replace(/^jdbc:/, '').replaceAll('#', '%23');
  const url = URL.canParse(plain) ? new URL(plain) : null;
  if (url === null || !schemes.includes(url.protocol.slice(0, -1)) || !/^[^,]+$/.test(url.hostname))
    throw new Error(`expected jdbc:${schemes[0]}://host:${defaultPort}/database`);
  const parameters = parametersOf(url, driver);
  const mode = parameters.get('sslmode')?.toLowerCase() ?? 'prefer';
  const sslMode = sslAliases.get(mode) ?? mode;
  if (!sslModes.includes(sslMode)) throw new Error(`sslmode=${mode}: expected ${sslModes.join(', ')}`);
  const port = url.port === '' ? defaultPort : Number(url.port);
  return {
    host: withoutBrackets(url.hostname),
    port,
    database: decodeURIComponent(url.pathname.slice(1)),
    user: parameters.get('user') ?? decodeURIComponent(url.username),
    password: parameters.get('password') ?? decodeURIComponent(url.password),
    sslMode,
    sslRootCert: parameters.get('sslrootcert') ?? null,
    place: `${url.hostname}:${port}${url.pathname}`,
    parameters,
  };
}

function parametersOf({ searchParams }: URL, { used, unused }: DriverParameters): Map<string, string> {
  const expected = [...commonParameters, ...Object.keys(used)];
  const known = new Set([...expected, ...unused].map((name) => name.toLowerCase()));
  const names = [...searchParams.keys()];
  // An ignored parameter could send the data without encryption.
  const unknown = names.filter((name) => !known.has(name.toLowerCase()));
  // What follows a password may be its rest, behind an & that its author did not escape.
  const password = names.findIndex((name) => name.toLowerCase().endsWith('password'));
  if (password >= 0 && unknown.some((name) => names.indexOf(name) > password))
    throw new Error(`unsupported parameter after the password: expected ${expected.join(', ')}. Write & in a password as %26`);
  if (unknown.length > 0) throw new Error(`unsupported parameter ${unknown.join(', ')}: expected ${expected.join(', ')}`);
  const parameters = new Map(Array.from(searchParams, ([name, value]) => [name.toLowerCase(), value]));
  for (const [name, { source }] of Object.entries(used)) {
    const value = parameters.get(name.toLowerCase());
    if (value !== undefined && !new RegExp(`^(?:${source})$`, 'is').test(value))
      throw new Error(`${name}=${value} is not supported. Remove it, or use a value that matches ${source}`);
  }
  return parameters;
}
