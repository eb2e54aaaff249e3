/** Checks tokens for the broker and the registry: signed ones with the public keys of their issuer (KIP-768), or unsigned ones for development. */
import { fileURLToPath } from 'node:url';
import type { SignedTokenRules, TokenRules, UnsecuredTokenRules } from '@millrace/config';
import { readPrefixedHttpSettings, type HttpSettings } from '@millrace/key-stores/http-settings';
import { httpClient, type HttpClient, type Platform } from '@millrace/platform';
import { fetchAfterLookup } from '@millrace/platform/node';
import { logFailure } from '@millrace/platform/log-failure';
import { requestLimitMs } from '@millrace/platform/request-limit';
import { backoffMs } from '@millrace/platform/waiting';
import { type AcceptedToken, TokenRefused } from '@millrace/protocol/internal/sasl';
import { decodeText } from '@millrace/text/decode-text';
import { createLocalJWKSet, errors, type JSONWebKeySet, type JWTPayload, jwtVerify, type JWTVerifyGetKey, UnsecuredJWT } from 'jose';

/** Rejects with TokenRefused. */
export type TokenValidator = (token: string) => Promise<AcceptedToken>;

export type VerifiedToken = AcceptedToken & { readonly claims: Readonly<Record<string, unknown>> };

/** The token may be valid, but that cannot be checked now. */
export class KeysUnavailable extends TokenRefused {}

const FETCH_TIMEOUT_MS = 10_000;
const MAX_KEY_SET_BYTES = 8 * 1024 * 1024;
const NO_KEYS = 'the keys that verify tokens are not available';

export function tokenValidator(platform: Platform, rules: TokenRules): TokenValidator {
  if (rules.kind === 'unsecured') return async (token) => acceptUnsecured(platform.clock.now(), rules, token);
  const validate = signedTokenValidator(platform, rules);
  // A connection keeps the result, and needs no claims.
  return (token) => validate(token).then(({ principal, expiresAtMs }) => ({ principal, expiresAtMs }));
}

export function signedTokenValidator(platform: Platform, rules: SignedTokenRules): (token: string) => Promise<VerifiedToken> {
  const keys = rules.jwksUrl.startsWith('file:') ? new FileKeys(platform, rules) : new RemoteKeys(platform, rules);
  return (token) => acceptSigned(platform.clock.now(), rules, keys, token);
}

/** The public keys of the issuer. */
interface IssuerKeys {
  current(): Promise<JWTVerifyGetKey>;
  /** Returns newer keys after a token with an unknown one; null if there are none. */
  newer(): Promise<JWTVerifyGetKey | null>;
}

async function acceptSigned(now: number, rules: SignedTokenRules, keys: IssuerKeys, token: string): Promise<VerifiedToken> {
  const verify = async (key: JWTVerifyGetKey): Promise<JWTPayload> => {
    const { payload } = await jwtVerify(token, key, {
      ...(rules.audience.length > 0 && { audience: [...rules.audience] }),
      ...(rules.issuer !== null && { issuer: rules.issuer }),
      clockTolerance: rules.clockSkewSeconds,
      currentDate: new Date(now),
      requiredClaims: ['exp', 'iat'],
    });
    return payload;
  };
  try {
    const claims = await verify(await keys.current()).catch(async (error: unknown) => {
      const newer = error instanceof errors.JWKSNoMatchingKey ? await keys.newer() : null;
      if (newer === null) throw error;
      return verify(newer);
    });
    return { ...acceptedToken(claims, rules.subClaimName), claims };
  } catch (error) {
    throw error instanceof TokenRefused ? error : refusal(error, now);
  }
}

function acceptUnsecured(now: number, rules: UnsecuredTokenRules, token: string): AcceptedToken {
  let claims: JWTPayload;
  try {
    const options = { clockTolerance: rules.clockSkewMs / 1000, currentDate: new Date(now), requiredClaims: ['exp'] };
    claims = UnsecuredJWT.decode(token, options).payload;
  } catch (error) {
    throw refusal(error, now);
  }
  const { iat = 0, exp = 0 } = claims;
  if (iat * 1000 > now + rules.clockSkewMs || exp <= iat) throw new TokenRefused('"iat" is in the future, or after "exp"');
  const accepted = acceptedToken(claims, rules.principalClaimName);
  const given = [claims[rules.scopeClaimName]].flat().map((scope) => (typeof scope === 'string' ? scope.trim() : ''));
  const { requiredScope } = rules;
  if (!requiredScope.every((scope) => given.includes(scope))) throw new TokenRefused('the scope is insufficient', { requiredScope });
  return accepted;
}

/** Adds the times to an error about them, so that the log shows a clock that is off. */
function refusal(error: unknown, now: number): TokenRefused {
  const isOfClaim = error instanceof errors.JWTExpired || error instanceof errors.JWTClaimValidationFailed;
  if (!isOfClaim || error.reason !== 'check_failed' || !['exp', 'nbf'].includes(error.claim))
    return new TokenRefused((error as Error).message, { cause: error });
  const seconds = Math.round(Math.abs(now / 1000 - Number(error.payload[error.claim])));
  const problem = error.claim === 'exp' ? `expired ${seconds} seconds ago` : `is not valid for another ${seconds} seconds`;
  return new TokenRefused(`the token ${problem} by the clock of this node, which shows ${new Date(now).toISOString()}`, { cause: error });
}

function acceptedToken(claims: JWTPayload, userClaim: string): AcceptedToken {
  const user = claims[userClaim];
  if (typeof user !== 'string' || user.trim() === '') throw new TokenRefused(`the claim "${userClaim}" is missing or has no text`);
  return { principal: user.trim(), expiresAtMs: Math.round(claims.exp! * 1000) };
}

/** Reads the file for each login, so that a changed one applies at once. */
class FileKeys implements IssuerKeys {
  readonly #platform: Platform;
  readonly #path: string;
  #text = '';
  #keys: JWTVerifyGetKey | null = null;

  /** @throws Error if the file cannot be used */
  constructor(platform: Platform, { jwksUrl }: SignedTokenRules) {
    this.#platform = platform;
    this.#path = fileURLToPath(jwksUrl);
    this.#read();
  }

  async current(): Promise<JWTVerifyGetKey> {
    try {
      return this.#read();
    } catch (error) {
      throw new KeysUnavailable(`${NO_KEYS}: ${(error as Error).message}`, { cause: error });
    }
  }

  async newer(): Promise<null> {
    return null;
  }

  #read(): JWTVerifyGetKey {
    const text = decodeText(this.#platform.files.readAll(this.#path), this.#path);
    if (this.#keys === null || text !== this.#text) {
      this.#keys = createLocalJWKSet(JSON.parse(text) as JSONWebKeySet);
      this.#text = text;
    }
    return this.#keys;
  }
}

/** A configuration may name a store that it does not need, because the runtime trusts the provider. Such a node must still start. */
function httpSettingsOf(platform: Platform, { http = {}, jwksUrl }: SignedTokenRules): HttpSettings {
  try {
    return readPrefixedHttpSettings('', (name) => http[name], platform);
  } catch (error) {
    platform.logger.warn(`ignoring the HTTP settings for ${jwksUrl}: ${(error as Error).message}`);
    return {};
  }
}

/** Keeps the last keys while their URL cannot be read, so that logins go on. */
class RemoteKeys implements IssuerKeys {
  readonly #platform: Platform;
  readonly #rules: SignedTokenRules;
  readonly #http: HttpClient;
  #keys: JWTVerifyGetKey | null = null;
  #fetching: Promise<JWTVerifyGetKey> | null = null;
  #fetchedMs = 0;
  #triedMs = 0;
  /** How long to wait after a failure. */
  #failures = 0;
  #backoffMs = 0;

  /** Fetches the keys at once, so that the log shows early if that fails. */
  constructor(platform: Platform, rules: SignedTokenRules) {
    this.#platform = platform;
    this.#rules = rules;
    const settings = httpSettingsOf(platform, rules);
    const timeoutMs = requestLimitMs(FETCH_TIMEOUT_MS, settings);
    this.#http = httpClient({ ...settings, fetch: fetchAfterLookup, timeoutMs, maxResponseBytes: MAX_KEY_SET_BYTES });
    this.#fetch().catch(() => {});
  }

  async current(): Promise<JWTVerifyGetKey> {
    const now = this.#platform.clock.monotonic();
    const mayFetch = this.#fetching !== null || now >= this.#triedMs + this.#backoffMs;
    if (this.#keys === null) {
      if (mayFetch) return this.#fetch();
      throw new KeysUnavailable(NO_KEYS);
    }
    if (mayFetch && now >= this.#fetchedMs + this.#rules.refreshMs) this.#fetch().catch(() => {});
    return this.#keys;
  }

  /** Clients can invent key IDs, so this fetches the keys only once in a while. */
  async newer(): Promise<JWTVerifyGetKey | null> {
    if (this.#fetching === null && this.#platform.clock.monotonic() < this.#triedMs + this.#rules.retryBackoffMaxMs) return null;
    return this.#fetch();
  }

  /** Joins a request that is under way. */
  #fetch(): Promise<JWTVerifyGetKey> {
    this.#fetching ??= this.#request().finally(() => {
      this.#fetching = null;
    });
    return this.#fetching;
  }

  async #request(): Promise<JWTVerifyGetKey> {
    const { clock, logger } = this.#platform;
    const { jwksUrl, retryBackoffMs, retryBackoffMaxMs } = this.#rules;
    this.#triedMs = clock.monotonic();
    try {
      const response = await this.#http.fetch(jwksUrl);
      if (!response.ok) throw new Error(`status ${response.status}`);
      this.#keys = createLocalJWKSet((await response.json()) as JSONWebKeySet);
      this.#fetchedMs = clock.monotonic();
      this.#failures = this.#backoffMs = 0;
      return this.#keys;
    } catch (error) {
      this.#backoffMs = backoffMs(++this.#failures, retryBackoffMs, retryBackoffMaxMs);
      logFailure(logger, 'silent', 'cannot fetch the keys that verify tokens', error);
      logger.warn(`cannot fetch the keys that verify tokens from ${jwksUrl}: ${(error as Error).message}`);
      throw new KeysUnavailable(NO_KEYS, { cause: error });
    }
  }
}
