/** The option `sasl`. The code that authenticates is in sasl-login.ts, which only clients with this option load. */
import { valueText } from '@millrace/config/options';
import { checkHttpOptions } from '@millrace/config/http-options';
import { httpClient } from '@millrace/platform';
import type { pbkdf2 } from '@millrace/protocol/internal/sasl-clients';
import { runtime } from '#runtime';
import type { OAuthLogin, Token, UnsecuredLogin } from './oauth-tokens.js';
import { checkSslOptions } from './ssl-options.js';

/** How a client logs in. */
export type SaslOptions = PasswordLogin | TokenLogin | OAuthLogin | UnsecuredLogin;

export interface PasswordLogin {
  /** `'SCRAM-SHA-256'`, `'SCRAM-SHA-512'` or `'PLAIN'`. PLAIN sends the password itself, so use it only with TLS. Required. */
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
  /** The user's name. Required. */
  readonly username: string;
  /** The user's password. Required. */
  readonly password: string;
  /** Treats `username` and `password` as the ID and HMAC of a delegation token. Only for SCRAM. Default: false. */
  readonly tokenAuth?: boolean;
}

/** A login with a token that the application gets itself. */
export interface TokenLogin {
  /** `'OAUTHBEARER'` authenticates with a token. Required. */
  readonly mechanism: 'OAUTHBEARER';
  /** Called for each authentication, and returns the token as `{ value, extensions }`. Required. */
  readonly oauthBearerProvider: () => Promise<Token>;
}

const saslMechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;

/** The salted password of a SCRAM credential (RFC 5802). */
export const saltPassword: typeof pbkdf2 = runtime.pbkdf2;

/** Checks the option `sasl`, whose mechanism may be in small letters. @throws TypeError that never has the password */
export function checkedSasl(sasl: SaslOptions): SaslOptions {
  // JavaScript callers have no types.
  const given = Object.fromEntries(Object.entries(Object(sasl) as object).filter(([, value]) => value !== undefined)) as Partial<
    Omit<PasswordLogin, 'mechanism'>
  > &
    GivenTokenLogin & { readonly mechanism?: unknown };
  const mechanism = saslMechanisms.find((name) => name === String(given.mechanism).toUpperCase());
  if (mechanism === undefined) throw new TypeError(`sasl.mechanism=${valueText(given.mechanism)}: expected ${saslMechanisms.join(', ')}`);
  if (mechanism === 'OAUTHBEARER') return checkedTokenLogin({ ...given, mechanism });
  const { username, password, tokenAuth = false } = given;
  if (typeof username !== 'string' || username === '') throw new TypeError('sasl.username: expected a name');
  if (typeof password !== 'string' || password === '') throw new TypeError('sasl.password: expected a password');
  if (tokenAuth && mechanism === 'PLAIN') throw new TypeError('sasl.tokenAuth: delegation tokens need a SCRAM mechanism');
  return { mechanism, username, password, tokenAuth };
}

type GivenTokenLogin = Partial<Omit<TokenLogin & OAuthLogin & UnsecuredLogin, 'mechanism'>>;

function checkedTokenLogin(given: GivenTokenLogin & { readonly mechanism: 'OAUTHBEARER' }): TokenLogin | OAuthLogin | UnsecuredLogin {
  const { oauthBearerProvider, tokenEndpointUrl, unsecuredClaims } = given;
  if (oauthBearerProvider !== undefined && typeof oauthBearerProvider !== 'function')
    throw new TypeError('sasl.oauthBearerProvider: expected a function that returns a token');
  if ([oauthBearerProvider, tokenEndpointUrl, unsecuredClaims].filter((option) => option !== undefined).length !== 1)
    throw new TypeError('sasl: OAUTHBEARER needs tokenEndpointUrl with clientId and clientSecret, or oauthBearerProvider');
  if (tokenEndpointUrl === undefined) return given as TokenLogin | UnsecuredLogin;
  if (!URL.canParse(tokenEndpointUrl)) throw new TypeError(`sasl.tokenEndpointUrl=${valueText(tokenEndpointUrl)}: expected a URL`);
  if (new URL(tokenEndpointUrl).password !== '')
    throw new TypeError('sasl.tokenEndpointUrl: expected a URL without a password. Use clientSecret');
  // As for brokers, true stands for the certificate authorities that the runtime knows.
  const ssl = typeof given.ssl === 'boolean' || given.ssl === null ? undefined : given.ssl;
  if (ssl !== undefined) checkSslOptions(ssl, 'sasl.ssl');
  if (ssl !== undefined && given.tls !== undefined) throw new TypeError('sasl: expected either tls or ssl');
  checkHttpOptions(given, 'sasl.');
  // This throws for an invalid proxy now, and not at the first connection.
  httpClient({ proxy: given.proxy });
  const needsSecret = !tokenEndpointUrl.startsWith('file:') && given.assertion === undefined;
  for (const name of ['clientId', 'clientSecret'] as const)
    if (needsSecret && typeof given[name] !== 'string') throw new TypeError(`sasl.${name}: expected a string`);
  return { ...given, ...('ssl' in given && { ssl }) } as OAuthLogin;
}
