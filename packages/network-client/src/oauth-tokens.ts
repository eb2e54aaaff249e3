/** The tokens of OAUTHBEARER logins: fetches them from an OAuth provider (KIP-768, KIP-1139, KIP-1258), or makes unsigned ones for tests. */
import { httpClient, NetworkError, type HttpClient, type HttpOptions, type Platform } from '@millrace/platform';
import { requestLimitMs } from '@millrace/platform/request-limit';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { fromBase64, toBase64, toBase64Url } from '@millrace/protocol/internal';
import { SaslError } from '@millrace/protocol/internal/sasl-clients';
import { decodeText } from '@millrace/text/decode-text';
import type { SignJWT } from 'jose';
import { runtime } from '#runtime';
import { readStores, type SslOptions } from './ssl-options.js';

/** A login with a token of an OAuth provider, which the client fetches and renews. */
export interface OAuthLogin extends HttpOptions {
  /** `'OAUTHBEARER'` authenticates with a token. Required. */
  readonly mechanism: 'OAUTHBEARER';
  /** The URL at which the provider issues tokens, or the `file:` URL of a token. Required. */
  readonly tokenEndpointUrl: string;
  /** The client's ID at the provider. Required, except with `assertion` or a `file:` URL. */
  readonly clientId?: string | undefined;
  /** The client's secret. Required, except with `assertion` or a `file:` URL. */
  readonly clientSecret?: string | undefined;
  /** The scope to request. Default: none. */
  readonly scope?: string | undefined;
  /** The API that the token is for. Some providers, such as Auth0, need it. Default: none. */
  readonly audience?: string | undefined;
  /** The OAuth grant: `'client_credentials'` or `'jwt-bearer'`. Default: `'client_credentials'`. */
  readonly grantType?: 'client_credentials' | 'jwt-bearer';
  /** URL-encodes the ID and the secret in the request's header. Default: false. */
  readonly headerUrlencode?: boolean;
  /** A signed statement that identifies the client, in place of a secret. Default: none. */
  readonly assertion?: OAuthAssertion | undefined;
  /** SASL extensions for the broker, such as `{ logicalCluster: 'lkc-1' }`. Default: none. */
  readonly extensions?: Readonly<Record<string, string>>;
  /** Key stores for the provider, in place of `tls`. The client's own `ssl` applies only to brokers. Default: none. */
  readonly ssl?: SslOptions | undefined;
  /** The timeout of one request to the provider. Default: 20000 ms plus `connectTimeoutMs` and `readTimeoutMs`. */
  readonly timeoutMs?: number;
  /** The wait before a failed request is retried. It doubles with each failure. Default: 100 ms. */
  readonly retryBackoffMs?: number;
  /** The total time for which failed requests are retried. Default: 10000 ms. */
  readonly retryBackoffMaxMs?: number;
}

/** A signed statement about the client, of a file or made with a private key. */
export interface OAuthAssertion {
  /** A file with the complete assertion. The other options then have no effect. Default: none. */
  readonly file?: string | undefined;
  /** The PEM file (PKCS #8) with the key that signs the assertion. Required without `file`. */
  readonly privateKeyFile?: string | undefined;
  /** The passphrase of the private key. Default: none. */
  readonly privateKeyPassphrase?: string | undefined;
  /** The signature algorithm: `'RS256'` or `'ES256'`. Default: `'RS256'`. */
  readonly algorithm?: 'RS256' | 'ES256';
  /** A JSON file with the assertion's `header` and `payload`. Default: none. */
  readonly templateFile?: string | undefined;
  /** The assertion's claims, usually `aud`, `iss` and `sub`. Default: none. */
  readonly claims?: Readonly<Record<string, string>>;
  /** How long an assertion is valid. Default: 300 seconds. */
  readonly expSeconds?: number;
  /** How long before its creation an assertion becomes valid. Default: 60 seconds. */
  readonly nbfSeconds?: number;
  /** Gives each assertion a unique ID. Default: false. */
  readonly jtiInclude?: boolean;
}

/** A login with a token that nobody has signed. Brokers accept it only without `sasl.oauthbearer.jwks.endpoint.url`. */
export interface UnsecuredLogin {
  /** `'OAUTHBEARER'` authenticates with a token. Required. */
  readonly mechanism: 'OAUTHBEARER';
  /** The token's claims, such as `{ sub: 'alice' }`. Required. */
  readonly unsecuredClaims: Readonly<Record<string, unknown>>;
  /** How long the token is valid. Default: 3600 seconds. */
  readonly lifetimeSeconds?: number;
  /** SASL extensions for the broker. Default: none. */
  readonly extensions?: Readonly<Record<string, string>>;
}

export interface Token {
  readonly value: string;
  readonly extensions?: Readonly<Record<string, string>>;
}

interface IssuedToken {
  readonly value: string;
  /** From `expires_in`, which is the only lifetime of a token that is not a JWT. */
  readonly lifetimeMs?: number;
}

interface CachedToken {
  readonly value: string;
  readonly renewAtMs: number;
  readonly expiresAtMs: number;
}

/** A token is fetched again after this part of its lifetime, as in Kafka. */
const RENEW_AFTER = 0.8;
const MAX_SHOWN = 200;
const MAX_RESPONSE_BYTES = 1024 * 1024;
const utf8 = new TextEncoder();
/** Responses that a repeated request would get again, except for these. */
const temporary: ReadonlySet<number> = new Set([408, 425, 429]);

/** The token of one login. All connections of a client share it. */
export class TokenSource {
  readonly #login: OAuthLogin | UnsecuredLogin;
  readonly #platform: Pick<Platform, 'clock' | 'files' | 'random' | 'timers'>;
  #cached: CachedToken | null = null;
  #fetching: Promise<CachedToken> | null = null;

  constructor(login: OAuthLogin | UnsecuredLogin, platform: Pick<Platform, 'clock' | 'files' | 'random' | 'timers'>) {
    this.#login = login;
    this.#platform = platform;
  }

  /** @throws SaslError if the provider refuses the client, NetworkError if the provider cannot be reached */
  async token(): Promise<Token> {
    const extensions = this.#login.extensions ?? {};
    const now = this.#platform.clock.now();
    const cached = this.#cached;
    if (cached !== null && now < cached.renewAtMs) return { value: cached.value, extensions };
    this.#fetching ??= this.#renew().finally(() => {
      this.#fetching = null;
    });
    const { value } = await this.#fetching.catch((error: unknown) => {
      // The provider may be back before the token expires.
      if (cached !== null && now < cached.expiresAtMs) return cached;
      throw error;
    });
    return { value, extensions };
  }

  async #renew(): Promise<CachedToken> {
    const login = this.#login;
    const issued: IssuedToken = 'unsecuredClaims' in login ? { value: this.#unsecured(login) } : await this.#issued(login);
    const { value, lifetimeMs = 0 } = issued;
    const now = this.#platform.clock.now();
    const expiresAtMs = expiryOf(value) ?? now + lifetimeMs;
    this.#cached = { value, expiresAtMs, renewAtMs: now + (expiresAtMs - now) * RENEW_AFTER };
    return this.#cached;
  }

  #unsecured({ unsecuredClaims, lifetimeSeconds = 3600 }: UnsecuredLogin): string {
    const now = this.#platform.clock.now() / 1000;
    const parts = [{ alg: 'none' }, { ...unsecuredClaims, iat: now, exp: now + lifetimeSeconds }];
    return `${parts.map((part) => toBase64Url(utf8.encode(JSON.stringify(part)))).join('.')}.`;
  }

  async #issued(login: OAuthLogin): Promise<IssuedToken> {
    const { tokenEndpointUrl: url, timeoutMs = requestLimitMs(20_000, login), retryBackoffMs = 100, retryBackoffMaxMs = 10_000 } = login;
    if (url.startsWith('file:')) return { value: this.#readText(runtime.pathOfUrl(url)) };
    const { clock, timers } = this.#platform;
    const tls = login.ssl === undefined ? login.tls : await readStores(this.#platform, login.ssl);
    const { proxy, connectTimeoutMs, readTimeoutMs } = login;
    const http = httpClient({ tls, proxy, connectTimeoutMs, readTimeoutMs, timeoutMs, maxResponseBytes: MAX_RESPONSE_BYTES });
    const beganMs = clock.monotonic();
    for (let attempt = 1; ; attempt++) {
      const waitMs = backoffMs(attempt, retryBackoffMs);
      // A provider may accept an assertion only once, even if its response was lost.
      const request = await this.#request(login);
      try {
        return await post(http, url, request);
      } catch (error) {
        if (!(error instanceof NetworkError) || clock.monotonic() + waitMs > beganMs + retryBackoffMaxMs) throw error;
      }
      await sleep(timers, waitMs);
    }
  }

  async #request(login: OAuthLogin): Promise<TokenRequest> {
    const { clientId = '', clientSecret = '', scope, audience, grantType, headerUrlencode, assertion } = login;
    const body = new URLSearchParams();
    if (assertion !== undefined && grantType === 'jwt-bearer') {
      body.set('grant_type', 'urn:ietf:params:oauth:grant-type:jwt-bearer');
      body.set('assertion', await this.#assertion(assertion));
    } else if (assertion !== undefined) {
      body.set('grant_type', 'client_credentials');
      body.set('client_assertion_type', 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer');
      body.set('client_assertion', await this.#assertion(assertion));
      if (clientId !== '') body.set('client_id', clientId);
    } else body.set('grant_type', 'client_credentials');
    if (scope !== undefined) body.set('scope', scope);
    if (audience !== undefined) body.set('audience', audience);
    if (assertion !== undefined) return { body };
    const encode = headerUrlencode === true ? encodeURIComponent : (text: string) => text;
    return { body, authorization: `Basic ${toBase64(utf8.encode(`${encode(clientId)}:${encode(clientSecret)}`))}` };
  }

  async #assertion(options: OAuthAssertion): Promise<string> {
    if (options.file !== undefined) return this.#readText(options.file);
    const { privateKeyFile = '', privateKeyPassphrase: passphrase = '', algorithm: alg = 'RS256', templateFile } = options;
    const template = (templateFile === undefined ? {} : JSON.parse(this.#readText(templateFile))) as { header?: object; payload?: object };
    const now = Math.floor(this.#platform.clock.now() / 1000);
    const describe = (jwt: SignJWT): void => {
      jwt
        .setProtectedHeader({ ...template.header, alg, typ: 'JWT' })
        .setIssuedAt(now)
        .setExpirationTime(now + (options.expSeconds ?? 300))
        .setNotBefore(now - (options.nbfSeconds ?? 60));
      if (options.jtiInclude === true) jwt.setJti(this.#platform.random.uuid());
    };
    return runtime.signJwt({ ...options.claims, ...template.payload }, describe, { key: this.#readText(privateKeyFile), passphrase });
  }

  #readText(path: string): string {
    const bytes = this.#platform.files.readAll(path);
    try {
      return decodeText(bytes, path, 'properties').trim();
    } catch (error) {
      throw new SaslError((error as Error).message);
    }
  }
}

interface TokenRequest {
  readonly body: URLSearchParams;
  readonly authorization?: string;
}

/** @throws SaslError if another attempt would fail too, otherwise NetworkError */
async function post(http: HttpClient, url: string, { body, authorization }: TokenRequest): Promise<IssuedToken> {
  const headers = { accept: 'application/json', 'cache-control': 'no-cache', ...(authorization !== undefined && { authorization }) };
  const failed = (reason: string, cause?: unknown) => new NetworkError('ECONNREFUSED', `no token from ${url}: ${reason}`, cause);
  let response: Response;
  let text: string;
  try {
    // A redirect must not take the secret to another host.
    response = await http.fetch(url, { method: 'POST', headers, body, redirect: 'error' });
    text = await response.text();
  } catch (error) {
    throw failed((error as Error).message, error);
  }
  const json = parseObject(text);
  if (response.ok) {
    const token = json?.['access_token'] ?? json?.['id_token'];
    // Some providers send the number as a string.
    const seconds = Number(json?.['expires_in']);
    if (typeof token === 'string' && token !== '') return { value: token, lifetimeMs: Number.isFinite(seconds) ? seconds * 1000 : 0 };
    throw new SaslError(`no token from ${url}: the response has no access_token`);
  }
  const described = [json?.['error'], json?.['error_description']].filter((part) => typeof part === 'string').join(': ') || text;
  const reason = `status ${response.status} ${described.slice(0, MAX_SHOWN)}`.trimEnd();
  if (response.status < 500 && !temporary.has(response.status)) throw new SaslError(`no token from ${url}: ${reason}`);
  throw failed(reason);
}

/** When a token expires, in milliseconds since 1970; null for one that is not a JWT. */
function expiryOf(token: string): number | null {
  const exp = parseObject(new TextDecoder().decode(fromBase64(token.split('.')[1] ?? '')))?.['exp'];
  return typeof exp === 'number' ? exp * 1000 : null;
}

function parseObject(text: string): Record<string, unknown> | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : null;
  } catch {
    return null;
  }
}
