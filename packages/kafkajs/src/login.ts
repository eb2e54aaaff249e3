/** Logs a connection in with the option `sasl`, and again before its session ends (KIP-368). */
import type { BrokerConnection } from '@millrace/network-client';
import { NetworkError, type Platform } from '@millrace/platform';
import { ErrorCode, KafkaError, toBase64Url } from '@millrace/protocol';
import { saslAuthenticateApi } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeApi } from '@millrace/protocol/messages/sasl-handshake';
import { OAuthBearerClient, type SaslClient, SaslError, ScramClient } from '@millrace/protocol/sasl-clients';
import { KafkaJSProtocolError, KafkaJSSASLAuthenticationError } from './errors.js';
import { throwIfRefused, translateAs } from './translate-error.js';
import type { AuthenticationProviderArgs, Logger, Mechanism, OauthbearerProviderResponse, SASLOptions } from './types/client.js';

export interface LoginSettings {
  readonly sasl: SASLOptions | Mechanism;
  readonly timeoutMs: number;
  /** The next login is due this long before the session ends. */
  readonly thresholdMs: number;
  readonly platform: Platform;
  readonly logger: Logger;
}

/** Sends the bytes of one step, and returns those of the broker. */
type Exchange = (bytes: Uint8Array) => Promise<Uint8Array>;

type Steps = Pick<SaslClient, 'start' | 'respond'>;

const NONCE_BYTES = 24;
const LENGTH_BYTES = 4;
/** Brokers refuse a login within a second of the last one. */
const MIN_RENEWAL_MS = 1_100;

/** @throws NetworkError, or a KafkaError that is translated to the reason */
export async function logIn(connection: BrokerConnection, settings: LoginSettings): Promise<void> {
  const { platform, timeoutMs, thresholdMs } = settings;
  const begunMs = platform.clock.monotonic();
  const lifetimeMs = await new Promise<number>((resolve, reject) => {
    const late = new NetworkError('ETIMEDOUT', `login to ${connection.where}: not done within authenticationTimeout=${timeoutMs}`);
    const timer = platform.timers.schedule(timeoutMs, () => reject(late));
    authenticate(connection, settings)
      .then(resolve, reject)
      .finally(() => timer.cancel());
  }).catch((error: Error) => {
    throw error instanceof NetworkError ? error : translateAs(new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, error?.message), error);
  });
  if (lifetimeMs <= 0) return;
  // After a failure the connection is closed, and the next one reports the reason.
  const renew = (): void => void connection.holdWhile(() => logIn(connection, settings)).catch(() => {});
  // A login that is due at once would never let a request through.
  const earliestMs = platform.clock.monotonic() + Math.max(lifetimeMs / 4, MIN_RENEWAL_MS);
  connection.renewAt(Math.max(begunMs + lifetimeMs - thresholdMs, earliestMs), renew);
}

/** Returns the lifetime of the session; 0 if it has no end. */
async function authenticate(connection: BrokerConnection, { sasl, platform, logger }: LoginSettings): Promise<number> {
  const mechanism = String(sasl.mechanism).toUpperCase();
  const what = `login to ${connection.where} with ${mechanism}`;
  const { errorCode, mechanisms } = await connection.send(saslHandshakeApi, { mechanism }, { isLogin: true });
  throwIfRefused(errorCode, what, mechanisms.length === 0 ? null : `the broker supports only ${mechanisms.join(', ')}`);
  let lifetimeMs = 0;
  const exchange: Exchange = async (authBytes) => {
    const response = await connection.send(saslAuthenticateApi, { authBytes }, { isLogin: true });
    throwIfRefused(response.errorCode, what, response.errorMessage);
    lifetimeMs = response.sessionLifetimeMs;
    return response.authBytes;
  };
  if ('authenticationProvider' in sasl && sasl.authenticationProvider) {
    const { host, port } = connection.address;
    await sasl
      .authenticationProvider({
        host,
        port,
        logger: logger.namespace(`SaslAuthenticator-${mechanism}`),
        saslAuthenticate: withLengths(exchange),
      })
      .authenticate();
    return lifetimeMs;
  }
  try {
    const client = await builtInClient(mechanism, sasl, platform);
    for (let next: Uint8Array | null = client.start(); next !== null;) next = await client.respond(await exchange(next));
    return lifetimeMs;
  } catch (error) {
    if (error instanceof SaslError) throw new KafkaJSSASLAuthenticationError(`${what}: ${error.message}`);
    throw error instanceof KafkaJSProtocolError ? new KafkaJSSASLAuthenticationError(error.message) : error;
  }
}

/** A custom mechanism writes and reads its bytes with their length in front. */
function withLengths(exchange: Exchange): AuthenticationProviderArgs['saslAuthenticate'] {
  return async ({ request, response }) => {
    const bytes = await request.encode();
    if (bytes.length < LENGTH_BYTES || bytes.readInt32BE(0) !== bytes.length - LENGTH_BYTES)
      throw new KafkaJSSASLAuthenticationError(
        'saslAuthenticate: request.encode() must return the length as int32, followed by that many bytes',
      );
    const received = await exchange(bytes.subarray(LENGTH_BYTES));
    if (!response) return undefined;
    const framed = Buffer.concat([Buffer.alloc(LENGTH_BYTES), received]);
    framed.writeInt32BE(received.length);
    return response.parse(await response.decode(framed));
  };
}

async function builtInClient(mechanism: string, sasl: object, { random }: Platform): Promise<Steps> {
  const given = sasl as Readonly<Record<string, unknown>>;
  const text = (name: string): string => {
    // The message leaves out the value, which can be a secret.
    if (typeof given[name] !== 'string') throw new SaslError(`sasl.${name}: expected a string`);
    return given[name];
  };
  switch (mechanism) {
    case 'PLAIN':
      return oneStep([given['authorizationIdentity'] ? text('authorizationIdentity') : '', text('username'), text('password')]);
    case 'AWS':
      return oneStep([
        text('authorizationIdentity'),
        text('accessKeyId'),
        text('secretAccessKey'),
        given['sessionToken'] ? text('sessionToken') : '',
      ]);
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512':
      return new ScramClient({
        mechanism,
        username: text('username'),
        password: text('password'),
        isToken: false,
        nonce: toBase64Url(random.bytes(NONCE_BYTES)),
      });
    case 'OAUTHBEARER': {
      const { oauthBearerProvider, authorizationIdentity } = given;
      if (authorizationIdentity)
        throw new SaslError('sasl.authorizationIdentity is not supported with this mechanism: the token names the user');
      if (typeof oauthBearerProvider !== 'function') throw new SaslError('sasl.oauthBearerProvider: expected a function');
      const token = (await oauthBearerProvider()) as OauthbearerProviderResponse | undefined;
      if (typeof token?.value !== 'string') throw new SaslError('sasl.oauthBearerProvider: expected { value: token } as its result');
      return new OAuthBearerClient({ token: token.value, extensions: token.extensions ?? {} });
    }
    default:
      throw new SaslError('sasl.authenticationProvider: expected a function, because this mechanism is not built in');
  }
}

function oneStep(fields: readonly string[]): Steps {
  return { start: () => Buffer.from(fields.join('\0')), respond: () => Promise.resolve(null) };
}
