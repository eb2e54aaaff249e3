/**
 * Runs requests only for clients that have logged in (KIP-43, KIP-152), and whose session has not ended (KIP-368). Before its login, a
 * connection can ask for the supported versions and choose a mechanism, and nothing else is decoded.
 */
import type { ListenerSasl, SaslMechanismName } from '@millrace/config';
import { type DelegationToken, type MetadataImage, scramKey } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { encodeResponseFrame, ErrorCode, type MessageCodec, Reader } from '@millrace/protocol/internal';
import { decodeRequestHeader } from '@millrace/protocol/internal/apis';
import {
  saslAuthenticateRequest,
  saslAuthenticateResponse,
  type SaslAuthenticateResponse,
} from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeRequest, saslHandshakeResponse } from '@millrace/protocol/messages/sasl-handshake';
import {
  delegationTokenHmac,
  MIN_SCRAM_ITERATIONS,
  OAuthBearerServer,
  PlainServer,
  saltedPassword,
  type ScramAccount,
  scramCredentialKeys,
  type ScramCredentialKeys,
  type ScramMechanism,
  SaslError,
  type SaslIdentity,
  type SaslServer,
  ScramServer,
  scramMechanisms,
  TokenRefused,
} from '@millrace/protocol/internal/sasl';
import type { ChangeLog } from '../events/change-log.js';
import { type ClientConnection, CloseConnection, type RequestRunner, type Respond } from './client-connection.js';
import type { FrameMemory } from './frame-pool.js';
import { PendingLogins } from './pending-logins.js';
import type { Piece } from './response-writer.js';
import type { TokenValidator } from '@millrace/network-client/token-validator';

const SASL_HANDSHAKE = 17;
const API_VERSIONS = 18;
const SASL_AUTHENTICATE = 36;
const NONCE_BYTES = 24;
/** A client may log in again at most once in this time. */
const MIN_RENEWAL_MS = 1000;
/** How long a client may take to close the connection after a failed authentication. */
const LINGER_MS = 1000;
/** A reason can contain a name that the client chose, of half a megabyte. */
const MAX_REASON_LENGTH = 500;

export interface LoginRules extends ListenerSasl {
  /** Null without OAUTHBEARER. */
  readonly validateToken: TokenValidator | null;
}

export interface SaslGateOptions {
  readonly listenerName: string;
  /** With the current dynamic settings. */
  rules(): LoginRules;
  /** `delegation.token.secret.key`; null without delegation tokens. */
  readonly tokenSecretKey: string | null;
  /** connection.failed.authentication.delay.ms */
  readonly failureDelayMs: number;
  /** socket.request.max.bytes */
  readonly maxRequestBytes: number;
}

/** A connection that is not logged in yet, or logs in again. */
interface LoggingIn {
  readonly kind: 'logging-in';
  /** Null until the client has chosen a mechanism. */
  readonly server: SaslServer | null;
  /** Whether messages come in SaslAuthenticate requests, which clients before Kafka 1.0 do not use. */
  readonly hasFrames: boolean;
  /** The session that this login renews. */
  readonly before: Session | null;
  /** When the client chose the mechanism. */
  readonly sinceMs: number;
}

interface Session {
  readonly kind: 'session';
  readonly user: string;
  readonly mechanism: string;
  readonly beganMs: number;
  readonly endsMs: number;
}

type State = LoggingIn | Session | { readonly kind: 'failed' };

const begin: State = { kind: 'logging-in', server: null, hasFrames: false, before: null, sinceMs: 0 };

/** How to respond to one message of a login. */
type RespondToLogin = (
  errorCode: number,
  errorMessage: string | null,
  authBytes: Uint8Array,
  sessionLifetimeMs: number,
) => readonly Piece[] | null;

interface LoginParts {
  readonly platform: Platform;
  readonly image: MetadataImage;
  readonly changes: ChangeLog;
}

export class SaslGate implements RequestRunner {
  readonly #next: RequestRunner;
  readonly #node: LoginParts;
  readonly #options: SaslGateOptions;
  readonly #states = new WeakMap<ClientConnection, State>();
  readonly #pending: PendingLogins;
  /** Deriving the keys takes milliseconds, so each is derived once. */
  readonly #tokenKeys = new WeakMap<DelegationToken, Map<ScramMechanism, Promise<ScramCredentialKeys>>>();

  constructor(next: RequestRunner, node: LoginParts, options: SaslGateOptions) {
    this.#next = next;
    this.#node = node;
    this.#options = options;
    this.#pending = new PendingLogins(node.platform);
  }

  opened(connection: ClientConnection): void {
    connection.awaitLogin();
    this.#pending.opened(connection);
  }

  run(connection: ClientConnection, frame: Uint8Array, respond: Respond, memory: FrameMemory | null): 'at-once' | 'after-response' {
    const state = this.#states.get(connection) ?? begin;
    if (state.kind === 'session') {
      const now = this.#node.platform.clock.monotonic();
      const isRenewal = apiKeyOf(frame) === SASL_HANDSHAKE && now >= state.beganMs + MIN_RENEWAL_MS;
      if (isRenewal) return this.#handshake(connection, frame, respond, state);
      if (now > state.endsMs) {
        connection.traffic.sessionExpired();
        throw new CloseConnection('the session has ended, and the client has not re-authenticated');
      }
      return this.#next.run(connection, frame, respond, memory);
    }
    if (state.kind === 'failed') {
      respond(null);
      return 'at-once';
    }
    if (state.server !== null) return this.#message(connection, frame, respond, state, state.server);
    const apiKey = apiKeyOf(frame);
    if (apiKey === API_VERSIONS) return this.#next.run(connection, frame, respond, memory);
    if (apiKey !== SASL_HANDSHAKE) throw new CloseConnection(`expected SASL authentication, but got a request with API key ${apiKey}`);
    return this.#handshake(connection, frame, respond, null);
  }

  #handshake(connection: ClientConnection, frame: Uint8Array, respond: Respond, before: Session | null): 'after-response' {
    const { request, apiVersion, encode } = decode(frame, SASL_HANDSHAKE, saslHandshakeRequest, saslHandshakeResponse);
    const mechanisms = [...this.#options.rules().mechanisms];
    const mechanism = mechanisms.find((name) => name === request.mechanism);
    if (mechanism === undefined) {
      const response = encode({ errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms });
      this.#logFailure(connection, `the SASL mechanism ${JSON.stringify(request.mechanism)} is not enabled`);
      this.#fail(connection, respond, response);
      return 'after-response';
    }
    this.#pending.begun(connection);
    const sinceMs = this.#node.platform.clock.monotonic();
    this.#states.set(connection, {
      kind: 'logging-in',
      server: this.#server(connection, mechanism),
      hasFrames: apiVersion > 0,
      before,
      sinceMs,
    });
    respond(encode({ errorCode: ErrorCode.NONE, mechanisms }));
    return 'after-response';
  }

  #message(connection: ClientConnection, frame: Uint8Array, respond: Respond, state: LoggingIn, server: SaslServer): 'after-response' {
    let message = frame;
    let answer: RespondToLogin = (errorCode, _, authBytes) => (errorCode === ErrorCode.NONE ? withSize(authBytes) : null);
    if (state.hasFrames) {
      const { request, encode } = decode(frame, SASL_AUTHENTICATE, saslAuthenticateRequest, saslAuthenticateResponse);
      message = request.authBytes;
      answer = (errorCode, errorMessage, authBytes, sessionLifetimeMs) =>
        encode({ errorCode, errorMessage, authBytes, sessionLifetimeMs } satisfies SaslAuthenticateResponse);
    }
    void this.#evaluate(connection, respond, state, server, message, answer);
    return 'after-response';
  }

  async #evaluate(
    connection: ClientConnection,
    respond: Respond,
    state: LoggingIn,
    server: SaslServer,
    message: Uint8Array,
    answer: RespondToLogin,
  ): Promise<void> {
    const { before } = state;
    try {
      if (before !== null && before.mechanism !== server.mechanism) {
        const reason = `SASL mechanism '${server.mechanism}' requested by client is not supported for re-authentication of mechanism '${before.mechanism}'`;
        throw new SaslError(reason, { isPublic: true });
      }
      const { challenge, identity } = await server.respond(message);
      const lifetimeMs = identity === null ? 0 : this.#begin(connection, identity, server.mechanism as SaslMechanismName, state);
      respond(answer(ErrorCode.NONE, null, challenge, lifetimeMs));
    } catch (error) {
      const isPublic = error instanceof SaslError && error.isPublic;
      // Other reasons could tell who has an account.
      const reason = isPublic
        ? error.message
        : `Authentication failed during ${before === null ? 'authentication' : 're-authentication'} due to invalid credentials with SASL mechanism ${server.mechanism}`;
      const response = answer(ErrorCode.SASL_AUTHENTICATION_FAILED, reason, new Uint8Array(0), 0);
      connection.traffic.loginFailed(before !== null);
      const { cause = error } = error as Error;
      if (!(cause instanceof TokenRefused)) this.#logFailure(connection, cause instanceof Error ? cause.message : String(cause));
      this.#fail(connection, respond, response);
    }
  }

  /** Returns after how many milliseconds the client must log in again; 0 for never. */
  #begin(connection: ClientConnection, identity: SaslIdentity, mechanism: SaslMechanismName, { before, sinceMs }: LoggingIn): number {
    const { user, expiresAtMs, isToken } = identity;
    if (before !== null && before.user !== user) {
      const reason = `Cannot change principals during re-authentication from User.${before.user}: User.${user}`;
      throw new SaslError(reason, { isPublic: true });
    }
    const { clock } = this.#node.platform;
    const limitMs = this.#options.rules().maxSessionMs.get(mechanism);
    if (limitMs === undefined) throw new SaslError(`The SASL mechanism ${mechanism} is no longer enabled`, { isPublic: true });
    const lifetimeMs = Math.min(limitMs > 0 ? limitMs : Infinity, expiresAtMs === null ? Infinity : Math.max(0, expiresAtMs - clock.now()));
    // The allowed clock skew lets such a token pass, but its session would end before the first request.
    if (lifetimeMs === 0) {
      const reason = `The token has expired by the clock of the broker, which shows ${new Date(clock.now()).toISOString()}`;
      throw new SaslError(reason, { isPublic: true });
    }
    const beganMs = clock.monotonic();
    this.#states.set(connection, { kind: 'session', user, mechanism, beganMs, endsMs: beganMs + lifetimeMs });
    this.#pending.remove(connection);
    connection.loggedIn(user, isToken, this.#options.maxRequestBytes);
    connection.traffic.loggedIn(beganMs - sinceMs, before !== null);
    return lifetimeMs === Infinity ? 0 : lifetimeMs;
  }

  /** Responds late, so that guessing passwords takes time, and ends the connection. */
  #fail(connection: ClientConnection, respond: Respond, response: readonly Piece[] | null): void {
    const { timers } = this.#node.platform;
    this.#states.set(connection, { kind: 'failed' });
    timers.schedule(
      this.#options.failureDelayMs,
      () => {
        respond(response);
        if (connection.isClosed) return;
        connection.end();
        timers.schedule(LINGER_MS, () => connection.socket.destroy(), { keepAlive: false });
      },
      { keepAlive: false },
    );
  }

  #logFailure({ socket }: ClientConnection, reason: string): void {
    const shown = reason.length > MAX_REASON_LENGTH ? `${reason.slice(0, MAX_REASON_LENGTH)}…` : reason;
    this.#node.platform.logger.info(`authentication from ${socket.remoteHost} failed: ${shown}`, { listener: this.#options.listenerName });
    this.#node.changes.refused('login', { address: socket.remoteHost, listener: this.#options.listenerName, reason: shown });
  }

  /** Logs a refusal at once, because some clients, such as kafkajs, never send the message that makes the login fail. */
  #validateToken(connection: ClientConnection, token: string): ReturnType<TokenValidator> {
    const { validateToken } = this.#options.rules();
    if (validateToken === null)
      return Promise.reject(new SaslError('The SASL mechanism OAUTHBEARER is no longer enabled', { isPublic: true }));
    return validateToken(token).catch((error: unknown) => {
      if (error instanceof TokenRefused) this.#logFailure(connection, error.message);
      throw error;
    });
  }

  #server(connection: ClientConnection, mechanism: SaslMechanismName): SaslServer {
    if (mechanism === 'PLAIN') return new PlainServer((user) => this.#options.rules().passwords.get(user) ?? null);
    if (mechanism === 'OAUTHBEARER') return new OAuthBearerServer((token) => this.#validateToken(connection, token));
    const nonce = Buffer.from(this.#node.platform.random.bytes(NONCE_BYTES)).toString('base64url');
    const accountOf = (name: string, isToken: boolean): ScramAccount | null | Promise<ScramAccount | null> => {
      if (isToken) return this.#tokenAccount(mechanism, name);
      const keys = this.#node.image.scram.get(scramKey(scramMechanisms[mechanism].code, name));
      return keys === undefined ? null : { keys, user: name, expiresAtMs: null };
    };
    return new ScramServer({ mechanism, accountOf, nonce });
  }

  /** The password of a delegation token is its HMAC in base64 (KIP-48). */
  async #tokenAccount(mechanism: ScramMechanism, tokenId: string): Promise<ScramAccount | null> {
    const { image, platform } = this.#node;
    const token = image.delegationTokens.get(tokenId);
    const { tokenSecretKey } = this.#options;
    if (token === undefined || tokenSecretKey === null || token.expirationTimestamp < platform.clock.now()) return null;
    const known = this.#tokenKeys.get(token) ?? new Map<ScramMechanism, Promise<ScramCredentialKeys>>();
    this.#tokenKeys.set(token, known);
    const derive = async (): Promise<ScramCredentialKeys> => {
      const salt = platform.random.bytes(NONCE_BYTES);
      const password = Buffer.from(delegationTokenHmac(tokenSecretKey, tokenId)).toString('base64');
      const salted = await saltedPassword(mechanism, password, salt, MIN_SCRAM_ITERATIONS);
      return scramCredentialKeys(mechanism, salted, salt, MIN_SCRAM_ITERATIONS);
    };
    const keys = known.get(mechanism) ?? derive();
    known.set(mechanism, keys);
    return { keys: await keys, user: token.owner.replace(/^User:/, ''), expiresAtMs: token.expirationTimestamp };
  }
}

function apiKeyOf(frame: Uint8Array): number {
  return frame.length < 2 ? -1 : (frame[0]! << 8) | frame[1]!;
}

/** @throws CloseConnection for another API or version */
function decode<Req, Res>(frame: Uint8Array, apiKey: number, request: MessageCodec<Req>, response: MessageCodec<Res>) {
  if (apiKeyOf(frame) !== apiKey) throw new CloseConnection(`expected ${request.name}, but got a request with API key ${apiKeyOf(frame)}`);
  const reader = new Reader(frame);
  const { requestApiVersion: apiVersion, correlationId } = decodeRequestHeader(reader);
  if (apiVersion < request.minVersion || apiVersion > request.maxVersion)
    throw new CloseConnection(`${request.name} v${apiVersion} is not supported`);
  const encode = (message: Res): readonly Piece[] => encodeResponseFrame(correlationId, response, message, apiVersion) as readonly Piece[];
  return { request: request.decode(reader, apiVersion), apiVersion, encode };
}

function withSize(bytes: Uint8Array): readonly Piece[] {
  const size = new Uint8Array(4);
  new DataView(size.buffer).setInt32(0, bytes.length);
  return [size, bytes];
}
