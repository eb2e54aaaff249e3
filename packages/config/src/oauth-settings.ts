/** The settings of OAUTHBEARER: which tokens a listener accepts, and where a client gets its token. */
import { readProxyAndTimeouts, type ProxyAndTimeouts } from './proxy-and-timeouts.js';
import { httpSettingNames } from './tables/http.js';

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer.';
const JWKS_URL = 'sasl.oauthbearer.jwks.endpoint.url';
const TOKEN_URL = 'sasl.oauthbearer.token.endpoint.url';
const UNSECURED_HANDLER = `${PACKAGE}internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`;
const LOGIN_TIMEOUT_MS = 10_000;

/** The classes of Apache Kafka whose work is done here, by setting. Other classes stop the start. */
export const supportedClasses: Readonly<Record<string, readonly string[]>> = {
  'authorizer.class.name': ['org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
  'sasl.server.callback.handler.class': [`${PACKAGE}OAuthBearerValidatorCallbackHandler`, UNSECURED_HANDLER],
  'sasl.login.callback.handler.class': [`${PACKAGE}OAuthBearerLoginCallbackHandler`],
  'sasl.oauthbearer.jwt.validator.class': [`${PACKAGE}DefaultJwtValidator`, `${PACKAGE}BrokerJwtValidator`],
  'sasl.oauthbearer.jwt.retriever.class': [
    'DefaultJwtRetriever',
    'ClientCredentialsJwtRetriever',
    'FileJwtRetriever',
    'JwtBearerJwtRetriever',
  ].map((name) => PACKAGE + name),
};

/** Returns the text of a setting for one listener and mechanism, or its default. */
export type SettingText = (name: string) => string | null;

/** Which tokens a listener accepts. */
export type TokenRules = SignedTokenRules | UnsecuredTokenRules;

export interface SignedTokenRules {
  readonly kind: 'signed';
  /** The public keys of the issuer: a URL of http, https or file. */
  readonly jwksUrl: string;
  /** The age at which the keys are fetched again. */
  readonly refreshMs: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
  /** Empty accepts every audience. */
  readonly audience: readonly string[];
  /** Null accepts every issuer. */
  readonly issuer: string | null;
  readonly clockSkewSeconds: number;
  /** The claim with the name of the user. */
  readonly subClaimName: string;
  /** The HTTP settings for `jwksUrl`, such as `ssl.truststore.location`. */
  readonly http?: Readonly<Record<string, string>>;
}

/** Tokens without a signature, for development: whoever reaches the listener can log in as anybody. */
export interface UnsecuredTokenRules {
  readonly kind: 'unsecured';
  readonly principalClaimName: string;
  readonly scopeClaimName: string;
  readonly requiredScope: readonly string[];
  readonly clockSkewMs: number;
}

/** A login with a token that the client gets from an OAuth provider. */
export interface OAuthLogin extends ProxyAndTimeouts {
  readonly mechanism: 'OAUTHBEARER';
  readonly tokenEndpointUrl: string;
  readonly grantType: 'client_credentials' | 'jwt-bearer';
  readonly clientId?: string | undefined;
  readonly clientSecret?: string | undefined;
  readonly scope?: string | undefined;
  readonly audience?: string | undefined;
  readonly headerUrlencode: boolean;
  readonly assertion?: OAuthAssertion | undefined;
  readonly extensions: Readonly<Record<string, string>>;
  /** TLS for the provider, with the names of the client option `ssl`. */
  readonly ssl?: Readonly<Record<string, string>>;
  /** How long one request to the provider may take. */
  readonly timeoutMs: number;
  readonly retryBackoffMs: number;
  /** How long failed requests are repeated. */
  readonly retryBackoffMaxMs: number;
}

/** Proves to the provider who the client is, instead of a secret (KIP-1139, KIP-1258). */
export interface OAuthAssertion {
  /** A file with the complete assertion. The other options then have no effect. */
  readonly file?: string | undefined;
  readonly algorithm: 'RS256' | 'ES256';
  readonly privateKeyFile?: string | undefined;
  readonly privateKeyPassphrase?: string | undefined;
  /** A JSON file with the members `header` and `payload`. */
  readonly templateFile?: string | undefined;
  readonly claims: Readonly<Record<string, string>>;
  readonly expSeconds: number;
  readonly nbfSeconds: number;
  readonly jtiInclude: boolean;
}

/** A login with a token that the client makes itself and nobody signs. */
export interface UnsecuredLogin {
  readonly mechanism: 'OAUTHBEARER';
  readonly unsecuredClaims: Readonly<Record<string, string | number | readonly string[]>>;
  readonly lifetimeSeconds: number;
  readonly extensions: Readonly<Record<string, string>>;
}

type Options = ReadonlyMap<string, string>;

/** @param options of the login module @throws Error */
export function tokenRules(text: SettingText, options: Options): TokenRules {
  if (given(text, JWKS_URL) !== undefined) return { ...signedTokenRules(text, 'sasl.oauthbearer'), ...httpOf(options) };
  const handler = given(text, 'sasl.server.callback.handler.class');
  const expected = `expected ${JWKS_URL}, to verify the signatures of tokens`;
  if (handler !== undefined && handler !== UNSECURED_HANDLER) throw new Error(expected);
  // Apache Kafka accepts unsigned tokens here, so a forgotten URL would let everybody in.
  if (handler === undefined && ![...options.keys()].some((name) => name.startsWith('unsecured')))
    throw new Error(`${expected}. To accept unsigned tokens in a test, add the option unsecuredLoginStringClaim_sub="…"`);
  const option = (name: string, standard: string): string => options.get(`unsecuredValidator${name}`)?.trim() || standard;
  return {
    kind: 'unsecured',
    principalClaimName: option('PrincipalClaimName', 'sub'),
    scopeClaimName: option('ScopeClaimName', 'scope'),
    requiredScope: option('RequiredScope', '').split(' ').filter(Boolean),
    clockSkewMs: wholeNumber('unsecuredValidatorAllowableClockSkewMs', option('AllowableClockSkewMs', '0')),
  };
}

/** As in Apache Kafka, the options of the login module have the TLS settings for the provider. */
function httpOf(options: Options): Pick<SignedTokenRules, 'http'> {
  const entries = [...options].filter(([name]) => httpSettingNames.includes(name));
  return entries.length === 0 ? {} : { http: Object.fromEntries(entries) };
}

/** The client reads the stores when it needs a token. */
function sslOf(options: Options): Pick<OAuthLogin, 'ssl'> {
  const ssl: Record<string, string> = {};
  for (const [name, value] of options) {
    if (!name.startsWith('ssl.') || name === 'ssl.protocol') continue;
    if (!httpSettingNames.includes(name)) throw new Error(`${name} is not supported here. Remove it`);
    const option = name.slice('ssl.'.length).replaceAll(/\.(.)/g, (_match, letter: string) => letter.toUpperCase());
    ssl[option] = value;
  }
  return Object.keys(ssl).length === 0 ? {} : { ssl };
}

/** The registry has the settings of the broker under another prefix. @throws Error */
export function signedTokenRules(text: SettingText, prefix: 'sasl.oauthbearer' | 'oauthbearer'): SignedTokenRules {
  const jwksUrl = url(`${prefix}.jwks.endpoint.url`, given(text, `${prefix}.jwks.endpoint.url`) ?? '');
  const audience = (text(`${prefix}.expected.audience`) ?? '').split(',').flatMap((name) => name.trim() || []);
  const issuer = given(text, `${prefix}.expected.issuer`) ?? null;
  if (audience.length === 0) requireUnverified(text, prefix, 'audience');
  if (issuer === null) requireUnverified(text, prefix, 'issuer');
  return {
    kind: 'signed',
    jwksUrl,
    refreshMs: number(text, `${prefix}.jwks.endpoint.refresh.ms`, '3600000'),
    retryBackoffMs: number(text, `${prefix}.jwks.endpoint.retry.backoff.ms`, '100'),
    retryBackoffMaxMs: number(text, `${prefix}.jwks.endpoint.retry.backoff.max.ms`, '10000'),
    audience,
    issuer,
    clockSkewSeconds: number(text, `${prefix}.clock.skew.seconds`, '30'),
    subClaimName: given(text, `${prefix}.sub.claim.name`) ?? 'sub',
  };
}

/** Tokens for another service of the same provider must not open this cluster by mistake. */
function requireUnverified(text: SettingText, prefix: string, claim: 'audience' | 'issuer'): void {
  const allow = `${prefix}.allow.unverified.${claim}`;
  if (text(allow)?.trim().toLowerCase() === 'true') return;
  throw new Error(`expected ${prefix}.expected.${claim}. To accept tokens of every ${claim}, set ${allow}=true`);
}

/** @param options of the login module @throws Error */
export function tokenLogin(text: SettingText, options: Options): OAuthLogin | UnsecuredLogin {
  const endpoint = given(text, TOKEN_URL);
  if (endpoint === undefined && given(text, 'sasl.login.callback.handler.class') === undefined) return unsecuredLogin(options);
  const tokenEndpointUrl = url(TOKEN_URL, endpoint ?? '');
  const isJwtBearer = text('sasl.oauthbearer.jwt.retriever.class')?.endsWith('.JwtBearerJwtRetriever') === true;
  const clientId = given(text, 'sasl.oauthbearer.client.credentials.client.id') ?? options.get('clientId');
  const clientSecret = given(text, 'sasl.oauthbearer.client.credentials.client.secret') ?? options.get('clientSecret');
  const hasAssertion =
    isJwtBearer ||
    ['sasl.oauthbearer.assertion.file', 'sasl.oauthbearer.assertion.claim.iss'].some((name) => given(text, name) !== undefined);
  const isFile = tokenEndpointUrl.startsWith('file:');
  if (!isFile && !hasAssertion && (clientId === undefined || clientSecret === undefined)) {
    throw new Error('expected sasl.oauthbearer.client.credentials.client.id and sasl.oauthbearer.client.credentials.client.secret');
  }
  const http = readProxyAndTimeouts((name) => options.get(name) ?? null);
  // The defaults grow, so that they do not end a request before the timeouts of the login module.
  const connectMs = number(text, 'sasl.login.connect.timeout.ms', String(LOGIN_TIMEOUT_MS + (http.connectTimeoutMs ?? 0)));
  const readMs = number(text, 'sasl.login.read.timeout.ms', String(LOGIN_TIMEOUT_MS + (http.readTimeoutMs ?? 0)));
  return {
    mechanism: 'OAUTHBEARER',
    tokenEndpointUrl,
    grantType: isJwtBearer ? 'jwt-bearer' : 'client_credentials',
    clientId,
    clientSecret,
    scope: given(text, 'sasl.oauthbearer.scope') ?? options.get('scope'),
    audience: options.get('audience'),
    headerUrlencode: text('sasl.oauthbearer.header.urlencode') === 'true',
    assertion: hasAssertion && !isFile ? oauthAssertion(text) : undefined,
    extensions: withPrefix(options, 'extension_'),
    ...sslOf(options),
    ...http,
    timeoutMs: connectMs + readMs,
    retryBackoffMs: number(text, 'sasl.login.retry.backoff.ms', '100'),
    retryBackoffMaxMs: number(text, 'sasl.login.retry.backoff.max.ms', '10000'),
  };
}

function oauthAssertion(text: SettingText): OAuthAssertion {
  const setting = (name: string): string | undefined => given(text, `sasl.oauthbearer.assertion.${name}`);
  const [file, privateKeyFile] = [setting('file'), setting('private.key.file')];
  if (file === undefined && privateKeyFile === undefined) {
    throw new Error('expected sasl.oauthbearer.assertion.private.key.file or sasl.oauthbearer.assertion.file');
  }
  const claims = ['aud', 'iss', 'sub'].flatMap((name) => {
    const value = setting(`claim.${name}`);
    return value === undefined ? [] : [[name, value]];
  });
  return {
    file,
    algorithm: setting('algorithm')?.toUpperCase() === 'ES256' ? 'ES256' : 'RS256',
    privateKeyFile,
    privateKeyPassphrase: setting('private.key.passphrase'),
    templateFile: setting('template.file'),
    claims: Object.fromEntries(claims) as Record<string, string>,
    expSeconds: number(text, 'sasl.oauthbearer.assertion.claim.exp.seconds', '300'),
    nbfSeconds: number(text, 'sasl.oauthbearer.assertion.claim.nbf.seconds', '60'),
    jtiInclude: setting('claim.jti.include') === 'true',
  };
}

function unsecuredLogin(options: Options): UnsecuredLogin {
  const claims: Record<string, string | number | readonly string[]> = withPrefix(options, 'unsecuredLoginStringClaim_');
  for (const [name, text] of Object.entries(withPrefix(options, 'unsecuredLoginNumberClaim_'))) claims[name] = Number(text);
  // The first character of a list separates its elements.
  for (const [name, text] of Object.entries(withPrefix(options, 'unsecuredLoginListClaim_')))
    claims[name] = text.slice(1).split(text.charAt(0));
  const principal = options.get('unsecuredLoginPrincipalClaimName')?.trim() || 'sub';
  if (typeof claims[principal] !== 'string' || claims[principal].trim() === '') {
    throw new Error(`expected ${TOKEN_URL}, or for tests without a provider the option unsecuredLoginStringClaim_${principal}="…"`);
  }
  return {
    mechanism: 'OAUTHBEARER',
    unsecuredClaims: claims,
    lifetimeSeconds: wholeNumber('unsecuredLoginLifetimeSeconds', options.get('unsecuredLoginLifetimeSeconds') ?? '3600'),
    extensions: withPrefix(options, 'unsecuredLoginExtension_'),
  };
}

function withPrefix(options: Options, prefix: string): Record<string, string> {
  return Object.fromEntries([...options].flatMap(([name, value]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [])));
}

function given(text: SettingText, name: string): string | undefined {
  return text(name)?.trim() || undefined;
}

function number(text: SettingText, name: string, standard: string): number {
  return wholeNumber(name, given(text, name) ?? standard);
}

function url(name: string, value: string): string {
  // fetch() refuses such a URL, and its error would bring the password into the log.
  if (/:\/\/[^/]*@/.test(value)) throw new Error(`${name}: expected a URL without a user and password`);
  if (!/^(?:https?:\/\/|file:\/)\S+$/i.test(value))
    throw new Error(`${name}=${value}: expected a URL that begins with https:, http: or file:`);
  return value;
}

function wholeNumber(name: string, text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new Error(`${name}=${text}: expected a whole number ≥ 0`);
  return Number(text);
}
