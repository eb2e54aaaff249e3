/** Translates the option `sasl` into a mechanism for our connections. */
import type { BrokerAddress, TokenLogin } from '@millrace/network-client';
import { type Authenticator, authenticatorOf, callProvider, type SaslExchange, withTimeout } from '@millrace/network-client';
import { NetworkError, type Platform } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { SaslError } from '@millrace/protocol/internal/sasl-clients';
import { amount } from './arguments.js';
import { KafkaJSSASLAuthenticationError } from './errors.js';
import { translateAs, translateError } from './translate-error.js';
import type { AuthenticationProviderArgs, KafkaConfig, Logger, Mechanism } from './types/client.js';

const LENGTH_BYTES = 4;

export function authenticatorFor(config: KafkaConfig, platform: Platform, logger: Logger): Authenticator | null {
  const { sasl } = config;
  const timeoutMs = amount('authenticationTimeout', config.authenticationTimeout ?? 10_000, 1);
  const thresholdMs = amount('reauthenticationThreshold', config.reauthenticationThreshold ?? 10_000);
  if (!sasl) return null;
  const mechanism = String(sasl.mechanism).toUpperCase();
  const steps: Authenticator['authenticate'] = async (exchange, connection) => {
    if ('authenticationProvider' in sasl && Boolean(sasl.authenticationProvider))
      return custom(sasl, exchange, connection.address, logger.namespace(`SaslAuthenticator-${mechanism}`));
    try {
      await builtIn(mechanism, sasl, platform).authenticate(exchange, connection);
    } catch (error) {
      const isRefused = error instanceof SaslError || (error instanceof KafkaError && error.code === ErrorCode.SASL_AUTHENTICATION_FAILED);
      throw isRefused ? refusal(new KafkaJSSASLAuthenticationError(`${mechanism}: ${error.message}`)) : error;
    }
  };
  const authenticate: Authenticator['authenticate'] = (exchange, connection) => {
    const late = `authentication to ${connection.where}: not done within authenticationTimeout=${timeoutMs}`;
    return withTimeout(platform.timers, timeoutMs, steps(exchange, connection), () => Promise.reject(new NetworkError('ETIMEDOUT', late)));
  };
  return { mechanism, thresholdMs, authenticate };
}

/** Our clients do not retry this, and the program gets `reason`. */
function refusal(reason: Error): KafkaError {
  return translateAs(new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, reason?.message), reason);
}

/** Only the steps show whether the broker, the network or the program's source of credentials has failed. */
function custom(sasl: Mechanism, exchange: SaslExchange, { host, port }: BrokerAddress, logger: Logger): Promise<void> {
  let failure: unknown = null;
  const saslAuthenticate = withLengths((bytes) => exchange(bytes).catch((error) => Promise.reject(translateError((failure = error)))));
  return callProvider(sasl.authenticationProvider, async () => {
    try {
      await sasl.authenticationProvider({ host, port, logger, saslAuthenticate }).authenticate();
    } catch (error) {
      throw failure instanceof KafkaError ? refusal(error as Error) : (failure ?? error);
    }
  });
}

/** A custom mechanism writes and reads its bytes with their length in front. */
function withLengths(exchange: SaslExchange): AuthenticationProviderArgs['saslAuthenticate'] {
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

function builtIn(mechanism: string, sasl: object, platform: Platform): Authenticator {
  const given = sasl as Readonly<Record<string, unknown>>;
  const text = (name: string): string => {
    // The message leaves out the value, which can be a secret.
    if (typeof given[name] !== 'string') throw new SaslError(`sasl.${name}: expected a string`);
    return given[name];
  };
  const oneStep = (fields: string[]): Authenticator => ({
    mechanism,
    authenticate: async (exchange) => void (await exchange(Buffer.from(fields.join('\0')))),
  });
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
      return authenticatorOf({ mechanism, username: text('username'), password: text('password') }, platform);
    case 'OAUTHBEARER': {
      const { oauthBearerProvider, authorizationIdentity } = given;
      if (authorizationIdentity)
        throw new SaslError('sasl.authorizationIdentity is not supported with this mechanism: the token names the user');
      if (typeof oauthBearerProvider !== 'function') throw new SaslError('sasl.oauthBearerProvider: expected a function');
      return authenticatorOf({ mechanism, oauthBearerProvider } as TokenLogin, platform);
    }
    default:
      throw new SaslError('sasl.authenticationProvider: expected a function, because this mechanism is not built in');
  }
}
