/** Checks the options of the registry client and fills in defaults. */
import { checkHttpOptions } from '@millrace/config/http-options';
import { checkOptionNames, valueText, type OptionNames } from '@millrace/config/options';
import { httpClient, nodeClock, nodeRandom, nodeTimers, type Clock, type HttpOptions, type Random, type Timers } from '@millrace/platform';
import { requestLimitMs } from '@millrace/platform/request-limit';

export type RegistryAuth =
  | { readonly username: string; readonly password: string }
  /** A bearer token, or a function that returns the current one before each request. */
  | { readonly token: string | (() => string | Promise<string>) };

/** The part of `fetch` that the client uses. Pass your own for tests, for example. */
export type Fetch = (url: string, init: FetchInit) => Promise<FetchResponse>;

export interface FetchInit {
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body?: string;
  readonly signal: AbortSignal;
}

export interface FetchResponse {
  readonly status: number;
  readonly headers: { get(name: string): string | null };
  text(): Promise<string>;
}

export interface SchemaRegistryOptions extends HttpOptions {
  /** The URLs of the registry's nodes, which are tried in turn. A URL may contain a user name and password. Required. */
  urls: string | readonly string[];
  /**
   * The credentials: `{ username, password }`, or `{ token }` with a bearer token or a function that returns one. Default: those in a URL.
   */
  auth?: RegistryAuth;
  /** HTTP headers for every request. Default: none. */
  headers?: Readonly<Record<string, string>>;
  /** The timeout of a whole request. Default: 60000 ms plus `connectTimeoutMs` and `readTimeoutMs`. */
  requestTimeoutMs?: number;
  /**
   * How often all URLs are tried again after a temporary error or a failed connection. Default: automatic, 3, and 5 while the leader
   * changes.
   */
  maxRetries?: number;
  /** The wait before the first retry. It doubles with each failure, with some randomness. Default: 1000 ms. */
  retryWaitMs?: number;
  /** The longest wait before a retry. Default: 20000 ms. */
  retryMaxWaitMs?: number;
  /** The maximum number of entries in each cache. Default: 1000. */
  cacheSize?: number;
  /** How many milliseconds the latest version of a subject is cached. Default: forever. */
  latestTtlMs?: number;
  /** Gets the warning that a URL is slow to respond. Default: `process.emitWarning`. */
  onWarning?: (message: string) => void;
  /** Your own `fetch`. It cannot be combined with `tls`, `proxy`, `connectTimeoutMs` or `readTimeoutMs`. Default: none. */
  fetch?: Fetch;
  /** Replaces the clock, for tests. Default: none. */
  clock?: Clock;
  /** Replaces the timers, for tests. Default: none. */
  timers?: Timers;
  /** Replaces the randomness, for tests. Default: none. */
  random?: Random;
}

export interface RegistrySettings {
  readonly urls: readonly string[];
  readonly auth: RegistryAuth | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly requestTimeoutMs: number;
  readonly maxRetries: number;
  readonly maxElectionRetries?: number;
  readonly retryWaitMs: number;
  readonly retryMaxWaitMs: number;
  readonly cacheSize: number;
  readonly latestTtlMs: number | undefined;
  readonly onWarning?: ((message: string) => void) | undefined;
  readonly fetch: Fetch;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
}

const optionNames: OptionNames<SchemaRegistryOptions> = {
  urls: { kafka: 'schema.registry.url' },
  auth: {},
  headers: {},
  tls: {},
  proxy: {},
  connectTimeoutMs: {},
  readTimeoutMs: {},
  requestTimeoutMs: {},
  maxRetries: {},
  retryWaitMs: {},
  retryMaxWaitMs: {},
  cacheSize: {},
  latestTtlMs: {},
  onWarning: {},
  fetch: {},
  clock: {},
  timers: {},
  random: {},
};

/** About the longest string of Node.js. One response may have all schemas of a registry. */
const MAX_RESPONSE_BYTES = 512 * 1024 * 1024;

const httpNames = ['tls', 'proxy', 'connectTimeoutMs', 'readTimeoutMs'] as const;

/** @throws TypeError naming the option that is wrong */
export function registrySettings(options: SchemaRegistryOptions): RegistrySettings {
  checkOptionNames('new SchemaRegistryClient()', options, optionNames, "{ urls: 'http://localhost:8081' }");
  const given = typeof options.urls === 'string' ? options.urls.split(',') : options.urls;
  if (!Array.isArray(given) || given.some((url) => typeof url !== 'string'))
    throw new TypeError(`urls: expected a URL such as http://localhost:8081, or a list of them, got ${valueText(given)}`);
  // The other errors would repeat the start of the password.
  if (typeof options.urls === 'string' && /:\/\/[^/@]*,(?!\s*https?:)[^/@]*@/i.test(options.urls))
    throw new TypeError('urls: a comma separates URLs, so write one in a user name or a password as %2C');
  const parsed = given.map((url) => registryUrl(url.trim()));
  if (parsed.length === 0) throw new TypeError('urls: expected at least one URL of a schema registry');
  if (options.tls !== undefined && parsed.every(({ base }) => base.startsWith('http:')))
    throw new TypeError(`tls: it needs a URL with https, got ${parsed[0]!.base}`);
  checkHttpOptions(options, '');
  if (options.onWarning !== undefined && typeof options.onWarning !== 'function')
    throw new TypeError(`onWarning: expected a function, got ${valueText(options.onWarning)}`);
  const auth = options.auth ?? parsed.find((url) => url.auth !== undefined)?.auth;
  return {
    urls: parsed.map((url) => url.base),
    auth,
    headers: options.headers ?? {},
    requestTimeoutMs: atLeast('requestTimeoutMs', options.requestTimeoutMs ?? requestLimitMs(60_000, options), 1),
    maxRetries: atLeast('maxRetries', options.maxRetries ?? 3, 0),
    // Five pauses take at least 15 seconds. The session of a dead leader lasts 10, and the others notice its end within 3.
    maxElectionRetries: options.maxRetries ?? 5,
    retryWaitMs: atLeast('retryWaitMs', options.retryWaitMs ?? 1_000, 0),
    retryMaxWaitMs: atLeast('retryMaxWaitMs', options.retryMaxWaitMs ?? 20_000, 0),
    cacheSize: atLeast('cacheSize', options.cacheSize ?? 1_000, 1),
    latestTtlMs: options.latestTtlMs === undefined ? undefined : atLeast('latestTtlMs', options.latestTtlMs, 0),
    onWarning: options.onWarning,
    fetch: fetchOf(options),
    clock: options.clock ?? nodeClock(),
    timers: options.timers ?? nodeTimers(),
    random: options.random ?? nodeRandom(),
  };
}

function fetchOf(options: SchemaRegistryOptions): Fetch {
  const { fetch, tls, proxy, connectTimeoutMs, readTimeoutMs } = options;
  const given = httpNames.find((name) => options[name] !== undefined);
  if (fetch !== undefined && given !== undefined)
    throw new TypeError(`${given}: it cannot be used with your own fetch, which makes the connections`);
  if (fetch !== undefined) return fetch;
  // Each request has a signal for requestTimeoutMs.
  return httpClient({ tls, proxy, connectTimeoutMs, readTimeoutMs, timeoutMs: Infinity, maxResponseBytes: MAX_RESPONSE_BYTES }).fetch;
}

function registryUrl(text: string): { base: string; auth: RegistryAuth | undefined } {
  const shown = valueText(text.replace(/^(\w+:\/\/)?.*@/s, '$1…@'));
  let url: URL;
  try {
    url = new URL(text);
  } catch {
    throw new TypeError(`urls: expected a URL such as http://localhost:8081, got ${shown}`);
  }
  if (url.protocol !== 'http:' && url.protocol !== 'https:') throw new TypeError(`urls: expected http or https, got ${shown}`);
  const auth = url.username === '' ? undefined : { username: percentDecoded(url.username), password: percentDecoded(url.password) };
  return { base: `${url.origin}${url.pathname.replace(/\/+$/, '')}`, auth };
}

function percentDecoded(credential: string): string {
  try {
    return decodeURIComponent(credential);
  } catch {
    throw new TypeError('urls: the user name or password in the URL has a % that starts no escape; write it as %25');
  }
}

function atLeast(name: string, value: number, minimum: number): number {
  if (!Number.isFinite(value) || value < minimum) throw new TypeError(`${name}: expected a number >= ${minimum}, got ${value}`);
  return value;
}
