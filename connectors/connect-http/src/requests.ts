/** Requests as both connectors send them: the URL, the login, the headers, and which failures are worth another attempt. */
import { ConfigError, RetriableError, type OptionsOf, type TaskContext } from '@millrace/connect';
import { isAuto } from '@millrace/connect/internal';
import { KeyStoreError } from '@millrace/key-stores';
import { readHttpSettings } from '@millrace/key-stores/http-settings';
import { httpClient, type HttpClient } from '@millrace/platform';
import { requestLimitMs } from '@millrace/platform/request-limit';
import { textOfBody, type Body } from './body.js';

/** Returns what is wrong with `http.url`. */
export function urlProblem(value: unknown): string | null {
  if (typeof value !== 'string' || !/^https?:\/\//.test(value) || !URL.canParse(value)) return 'expected a URL with http or https';
  const { username, password } = new URL(value);
  return username + password === '' ? null : 'expected a URL without credentials, which belong in http.headers.authorization';
}

/** How a URL appears in logs, states and offsets: the query often has the key of an API. */
export function withoutQuery(url: string): string {
  return url.replace(/[?#].*$/s, '');
}

export const requestOptions = {
  'http.authorization.type': {
    type: 'STRING',
    default: 'none',
    check: '[none, static, oauth2]',
    importance: 'HIGH',
    doc: 'The authentication method: none, the header `http.headers.authorization`, or a token of `oauth2.access.token.url`.',
  },
  'http.headers.authorization': { type: 'PASSWORD', default: null, doc: 'The header `Authorization`, such as `Bearer …`.' },
  'http.headers.additional': { type: 'LIST', default: '', importance: 'LOW', doc: 'More headers: `name:value,name:value`.' },
  'oauth2.access.token.url': {
    type: 'STRING',
    default: null,
    validate: (value: unknown): string | null => (value === null ? null : urlProblem(value)),
    doc: 'The OAuth token endpoint for the client credentials grant.',
  },
  'oauth2.client.id': { type: 'STRING', default: null, doc: 'The OAuth client ID.' },
  'oauth2.client.secret': { type: 'PASSWORD', default: null, doc: 'The OAuth client secret.' },
  'oauth2.client.scope': { type: 'STRING', default: null, importance: 'LOW', doc: 'The scope of the token.' },
  'oauth2.client.audience': { type: 'STRING', default: null, importance: 'LOW', doc: 'The audience of the token, which Auth0 needs.' },
  'http.timeout': {
    type: 'INT',
    default: 30,
    hasAuto: true,
    check: '[1,...]',
    importance: 'LOW',
    doc: 'The limit for a whole request, in seconds. `auto` is 30, plus the timeouts that you set for connecting and reading.',
  },
  'http.max.response.bytes': {
    type: 'INT',
    default: 67_108_864,
    check: '[1,...,500000000]',
    importance: 'LOW',
    doc: 'A larger response fails the source. The sink ignores the rest of it.',
  },
  'retry.backoff.ms': {
    type: 'INT',
    default: 3_000,
    check: '[1,...]',
    doc: 'The wait after a failure, unless the response has `Retry-After`. Both are limited to 60 seconds.',
  },
} as const;

/** The target refuses the content of this request, and may accept others. */
export class RefusedError extends Error {
  override readonly name = 'RefusedError';
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}

class LoginError extends Error {}

export interface Request {
  readonly url: string;
  readonly method: string;
  readonly body?: Uint8Array;
  readonly contentType?: string | null;
}

export interface Received extends Body {
  /** The header `Link`. */
  readonly link: string | null;
}

type Context = Pick<TaskContext<typeof requestOptions>, 'config' | 'signal' | 'sleep' | 'platform'> & {
  readonly options: OptionsOf<typeof requestOptions>;
};

/** The longest text of a response in an error. */
const MAX_SHOWN = 200;
const LONGEST_WAIT_MS = 60_000;
/** Tokens are replaced before they expire. */
const TOKEN_MARGIN_MS = 30_000;

export class Requests {
  readonly #context: Context;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #http: HttpClient;
  #token: { readonly value: string; readonly goodUntilMs: number } | null = null;

  /** @throws ConfigError */
  constructor(context: Context) {
    this.#context = context;
    this.#headers = headersOf(context.options);
    this.#http = clientOf(context);
  }

  /** Returns the body of the response. @throws RetriableError after a wait, RefusedError, or an Error if no request can succeed */
  async send(request: Request): Promise<Received> {
    if (this.#context.options['http.authorization.type'] !== 'oauth2') return this.#fetch(request, {});
    const isNew = this.#token === null;
    try {
      return await this.#fetch(request, { authorization: `Bearer ${await this.#currentToken()}` });
    } catch (error) {
      if (isNew || !(error instanceof LoginError)) throw error;
      // The token was revoked before its time.
      this.#token = null;
      return this.#fetch(request, { authorization: `Bearer ${await this.#currentToken()}` });
    }
  }

  async #currentToken(): Promise<string> {
    const { options, platform } = this.#context;
    const nowMs = platform.clock.monotonic();
    if (this.#token !== null && nowMs < this.#token.goodUntilMs) return this.#token.value;
    const login = Buffer.from(`${options['oauth2.client.id']}:${options['oauth2.client.secret']}`).toString('base64');
    const scope = options['oauth2.client.scope'];
    const url = options['oauth2.access.token.url']!;
    const form = new URLSearchParams({ grant_type: 'client_credentials', ...(scope !== null && { scope }) });
    if (options['oauth2.client.audience']) form.set('audience', options['oauth2.client.audience']);
    const body = await this.#fetch(
      { url, method: 'POST', body: Buffer.from(form.toString()), contentType: 'application/x-www-form-urlencoded' },
      { authorization: `Basic ${login}` },
    ).catch((error: Error) => {
      // Many servers refuse a wrong secret with 400. No record is to blame for it.
      throw error instanceof RefusedError ? new LoginError(error.message) : error;
    });
    const { access_token: value, expires_in: seconds = 0 } = tokenOf(body);
    if (value === undefined) throw new LoginError(`${withoutQuery(url)} returned no access_token`);
    this.#token = { value, goodUntilMs: nowMs + seconds * 1_000 - TOKEN_MARGIN_MS };
    return value;
  }

  async #fetch({ url, method, body, contentType = null }: Request, login: Readonly<Record<string, string>>): Promise<Received> {
    const { options, signal } = this.#context;
    const headers = { ...this.#headers, ...login, ...(contentType !== null && { 'content-type': contentType }) };
    const what = `${method} ${withoutQuery(url)}`;
    let response: Response;
    try {
      response = await this.#http.fetch(url, {
        method,
        headers,
        // After a redirect, a POST could become a GET without its body.
        redirect: method === 'GET' ? 'follow' : 'manual',
        signal,
        ...(body !== undefined && { body }),
      });
    } catch (error) {
      const { message } = error as Error;
      const isLate = message.startsWith(`no response within ${options['http.timeout'] * 1_000} ms`);
      const reason = isLate ? `no response within http.timeout=${options['http.timeout']} seconds` : message;
      return this.#later(`${what}: ${reason}`, null);
    }
    const bytes = Buffer.from(await response.arrayBuffer());
    if (response.ok || (response.status === 304 && method === 'GET')) {
      const isCut = bytes.length > options['http.max.response.bytes'];
      return { bytes, isCut, contentType: response.headers.get('content-type'), link: response.headers.get('link') };
    }
    const problem = `${what} returned ${response.status}: ${bytes.toString('utf8', 0, MAX_SHOWN)}`;
    const isTemporary = response.status >= 500 || [408, 421, 423, 425, 429].includes(response.status);
    const retryAfter = response.headers.get('retry-after');
    // GitHub reports a rate limit with 403 and one of these headers.
    if (isTemporary || (response.status === 403 && retryAfter !== null)) return this.#later(problem, retryAfter);
    if (response.status === 403 && response.headers.get('x-ratelimit-remaining') === '0')
      return this.#later(problem, String(LONGEST_WAIT_MS / 1_000));
    if ([401, 402, 403, 407].includes(response.status)) throw new LoginError(problem);
    // Skipping would drop all records.
    if (response.status < 400) throw new Error(`${problem.trim()} Redirects are not followed: change the URL`);
    throw new RefusedError(problem, response.status);
  }

  async #later(message: string, retryAfter: string | null): Promise<never> {
    const { options, sleep } = this.#context;
    const given = retryAfter ?? '';
    const askedMs = /^\d+$/.test(given) ? Number(given) * 1_000 : Date.parse(given) - this.#context.platform.clock.now();
    const waitMs = askedMs >= 0 ? askedMs : options['retry.backoff.ms'];
    await sleep(Math.min(waitMs, LONGEST_WAIT_MS));
    throw new RetriableError(message);
  }
}

/** @throws ConfigError */
function clientOf({ config, options, platform }: Context): HttpClient {
  // The prefix is not doubled for the timeouts.
  const setting = (name: string): string | null => config[name.startsWith('http.') ? name : `http.${name}`] ?? null;
  try {
    const http = readHttpSettings(setting, (path) => platform.files.readAll(path), platform.clock.now());
    const timeoutMs = options['http.timeout'] * 1_000;
    return httpClient({
      ...http,
      timeoutMs: isAuto(config['http.timeout']) ? requestLimitMs(timeoutMs, http) : timeoutMs,
      maxResponseBytes: options['http.max.response.bytes'],
      cutsLongResponses: true,
      timers: platform.timers,
    });
  } catch (error) {
    if (!(error instanceof KeyStoreError)) throw error;
    throw new ConfigError(error.message.replaceAll(/(?<=^| )(?=(?:ssl|proxy)\.[a-z])/g, 'http.'), { cause: error });
  }
}

/** The headers of each request. @throws ConfigError */
export function headersOf(options: Context['options']): Readonly<Record<string, string>> {
  const needs = {
    none: [],
    static: ['http.headers.authorization'],
    oauth2: ['oauth2.access.token.url', 'oauth2.client.id', 'oauth2.client.secret'],
  };
  const type = options['http.authorization.type'] as keyof typeof needs;
  for (const name of needs[type] as (keyof typeof options)[])
    if (options[name] === null) throw new ConfigError(`${name} is not set, but http.authorization.type=${type} needs it`);
  if (type === 'none' && (options['http.headers.authorization'] || options['oauth2.access.token.url']))
    throw new ConfigError('Credentials are set, but http.authorization.type=none would not send them: expected static or oauth2');
  const additional = options['http.headers.additional'].map((header) => /^([^:\s]+):\s*(.*)$/.exec(header) ?? [header]);
  const wrong = additional.findIndex(([, name]) => name === undefined);
  // The item is not quoted, because it is usually the rest of a secret that has a comma.
  if (wrong >= 0) throw new ConfigError(`http.headers.additional: item ${wrong + 1} is not name:value. A value cannot contain a comma`);
  const headers: Record<string, string> = {
    ...Object.fromEntries(additional.map(([, name, value]) => [name!, value!])),
    ...(type === 'static' && { authorization: options['http.headers.authorization']! }),
  };
  // fetch would fail for ever, with the value in its message.
  const badName = additional.findIndex(([, name]) => !/^[\w!#$%&'*+.^`|~-]+$/.test(name!));
  if (badName >= 0)
    throw new ConfigError(`http.headers.additional: the name of item ${badName + 1} has a character that HTTP does not allow`);
  const invalid = Object.entries(headers).find(([, value]) => /[^\t -~\x80-\xff]/.test(value));
  if (invalid !== undefined) throw new ConfigError(`The header ${invalid[0]} has a character that HTTP does not allow`);
  return headers;
}

interface Token {
  readonly access_token?: string;
  readonly expires_in?: number;
}

function tokenOf(body: Body): Token {
  try {
    return (JSON.parse(textOfBody(body)) as Token | null) ?? {};
  } catch {
    return {};
  }
}
