/** Logs in on a connection (KIP-43, KIP-152), and again before the session ends (KIP-368). */
import { NetworkError, type Platform } from '@millrace/platform';
import { ErrorCode, KafkaError, toBase64Url } from '@millrace/protocol/internal';
import { saslAuthenticateApi } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeApi } from '@millrace/protocol/messages/sasl-handshake';
import { OAuthBearerClient, PlainClient, type SaslClient, SaslError, ScramClient } from '@millrace/protocol/internal/sasl-clients';
import type { BrokerConnection } from './broker-connection.js';
import { type OAuthLogin, type Token, TokenSource, type UnsecuredLogin } from './oauth-tokens.js';
import type { SaslOptions, TokenLogin } from './sasl-options.js';

/** Sends the bytes of one step of a mechanism, and returns those of the broker. */
export type SaslExchange = (bytes: Uint8Array) => Promise<Uint8Array>;

/** The client's side of a mechanism. */
export interface Authenticator {
  readonly mechanism: string;
  /** Authenticates again this long before the session ends. Default: after about nine tenths of it. */
  readonly thresholdMs?: number;
  /** The first step also sends the handshake. */
  authenticate(exchange: SaslExchange, connection: BrokerConnection): Promise<void>;
}

const NONCE_BYTES = 24;
/** Clients log in again after this part of the session, and a random part of the rest, so that they do not all do it at once. */
const RENEW_AFTER = 0.85;
const RENEW_SPREAD = 0.1;
/** Brokers refuse a renewal within the first second of a session. */
const MIN_SESSION_MS = 1200;

/**
 * Logs in, and keeps the connection logged in.
 * @throws KafkaError SASL_AUTHENTICATION_FAILED, UNSUPPORTED_SASL_MECHANISM or ILLEGAL_SASL_STATE, none of which is worth a retry
 */
export async function keepLoggedIn(connection: BrokerConnection, sasl: Authenticator, platform: Platform): Promise<void> {
  const measured = (isRenewal: boolean): Promise<number> => connection.measureLogin(isRenewal, () => logIn(connection, sasl, platform));
  let cancel = (): void => {};
  const renewIn = (lifetimeMs: number): void => {
    if (lifetimeMs <= 0 || !connection.isOpen) return;
    const renew = (): void => {
      cancel();
      // After a failure the connection is closed, and the next one reports the reason.
      connection.holdWhile(() => measured(true)).then(renewIn, () => {});
    };
    // A renewal that is due at once would never let a request through.
    const delayMs =
      sasl.thresholdMs === undefined
        ? lifetimeMs * (RENEW_AFTER + RENEW_SPREAD * platform.random.float())
        : Math.max(lifetimeMs - sasl.thresholdMs, lifetimeMs / 4, MIN_SESSION_MS * RENEW_AFTER);
    connection.renewAt(platform.clock.monotonic() + delayMs, renew);
    const timer = platform.timers.schedule(delayMs, () => connection.renewIfDue(Infinity), { keepAlive: false });
    cancel = () => timer.cancel();
  };
  renewIn(await measured(false));
  connection.onClose(() => cancel());
}

/** Returns after how many milliseconds the session ends; 0 for never. */
async function logIn(connection: BrokerConnection, sasl: Authenticator, { clock }: Platform): Promise<number> {
  const { where } = connection;
  let lifetimeMs: number | undefined;
  const exchange: SaslExchange = async (authBytes) => {
    if (lifetimeMs === undefined) await shakeHands(connection, sasl.mechanism);
    const sentMs = clock.monotonic();
    const response = await connection.send(saslAuthenticateApi, { authBytes }, { isLogin: true });
    if (response.errorCode !== ErrorCode.NONE)
      throw new KafkaError(response.errorCode, `authentication to ${where}: ${response.errorMessage}`);
    lifetimeMs = remainingMs(response.sessionLifetimeMs, clock.monotonic() - sentMs);
    return response.authBytes;
  };
  try {
    await sasl.authenticate(exchange, connection);
    return lifetimeMs ?? 0;
  } catch (error) {
    if (!(error instanceof SaslError)) throw error;
    throw new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, `authentication to ${where}: ${error.message}`, { cause: error });
  }
}

async function shakeHands(connection: BrokerConnection, mechanism: string): Promise<void> {
  const { where } = connection;
  const { errorCode, mechanisms } = await connection.send(saslHandshakeApi, { mechanism }, { isLogin: true });
  if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
    throw new KafkaError(errorCode, `${where} does not support the SASL mechanism ${mechanism}, only ${mechanisms.join(', ')}`);
  }
  if (errorCode === ErrorCode.ILLEGAL_SASL_STATE) {
    throw new KafkaError(errorCode, `${where} does not use SASL. Use the address of a SASL listener, or remove the option 'sasl'`);
  }
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, `SaslHandshake to ${where}`);
}

export function authenticatorOf(sasl: SaslOptions, platform: Platform): Authenticator {
  return {
    mechanism: sasl.mechanism,
    async authenticate(exchange) {
      const client = await saslClient(sasl, platform);
      for (let next: Uint8Array | null = client.start(); next !== null;) next = await client.respond(await exchange(next));
    },
  };
}

const provenProviders = new WeakSet<object>();

/**
 * Calls the application for credentials. A provider that has never worked is probably misconfigured, so its error reaches the caller.
 * Later failures are outages, and are retried like a lost connection.
 */
export async function callProvider<T>(provider: object, call: () => Promise<T>): Promise<T> {
  try {
    const result = await call();
    provenProviders.add(provider);
    return result;
  } catch (error) {
    if (!provenProviders.has(provider) || error instanceof KafkaError || error instanceof NetworkError) throw error;
    throw new NetworkError('EAGAIN', `the provider in the option sasl failed: ${(error as Error | undefined)?.message}`, error);
  }
}

/** The session began when the broker got the last message, which may be long before this process read the response. */
function remainingMs(lifetimeMs: number, sinceSentMs: number): number {
  return Math.max(lifetimeMs - sinceSentMs, Math.min(lifetimeMs, MIN_SESSION_MS));
}

/** The tokens of logins, so that all connections with the same options share one. */
const tokenSources = new WeakMap<SaslOptions, TokenSource>();

async function saslClient(sasl: SaslOptions, platform: Platform): Promise<SaslClient> {
  if (sasl.mechanism === 'OAUTHBEARER') {
    const { value, extensions } = await tokenOf(sasl, platform);
    return new OAuthBearerClient({ token: value, extensions: extensions ?? {} });
  }
  const { mechanism, username, password, tokenAuth = false } = sasl;
  if (mechanism === 'PLAIN') return new PlainClient(username, password);
  const nonce = toBase64Url(platform.random.bytes(NONCE_BYTES));
  return new ScramClient({ mechanism, username, password, isToken: tokenAuth, nonce });
}

/** The libraries of providers return other shapes. The error does not show the result, because that has the token. */
async function providedToken(sasl: TokenLogin): Promise<Token> {
  const token = (await callProvider(sasl.oauthBearerProvider, () => sasl.oauthBearerProvider())) as Token | undefined;
  if (token?.value === undefined) throw new SaslError('sasl.oauthBearerProvider: expected { value: token } as its result');
  return token;
}

function tokenOf(sasl: TokenLogin | OAuthLogin | UnsecuredLogin, platform: Platform): Promise<Token> {
  if ('oauthBearerProvider' in sasl) return providedToken(sasl);
  const source = tokenSources.get(sasl) ?? new TokenSource(sasl, platform);
  tokenSources.set(sasl, source);
  return source.token();
}
