/** Logs in at an OpenID provider, by the authorization code flow with PKCE. The tokens are checked and then dropped. */
import { httpClient, type HttpRequest } from '@millrace/platform';
import { requestLimitMs } from '@millrace/platform/request-limit';
import * as client from 'openid-client';
import { roles, type Role } from './api.js';
import { ConsoleError } from './errors.js';
import type { OpenIdSettings } from './open-id-settings.js';
import { fetchFailure } from './service-address.js';

/** What the browser keeps while it is at the provider. The console keeps nothing, so strangers cannot fill its memory. */
export interface StartedLogin {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

type Claims = Readonly<Record<string, unknown>>;

const TIMEOUT_S = 15;

export class OpenIdProvider {
  readonly settings: OpenIdSettings;
  #discovery: Promise<client.Configuration> | null = null;

  constructor(settings: OpenIdSettings) {
    this.settings = settings;
  }

  /** Returns the address of the provider's login page. @throws ConsoleError */
  async start(callback: URL): Promise<{ readonly address: URL; readonly started: StartedLogin }> {
    const started = { state: client.randomState(), nonce: client.randomNonce(), verifier: client.randomPKCECodeVerifier() };
    const address = client.buildAuthorizationUrl(await this.#configuration(), {
      redirect_uri: callback.href,
      scope: this.settings.scope,
      state: started.state,
      nonce: started.nonce,
      code_challenge: await client.calculatePKCECodeChallenge(started.verifier),
      code_challenge_method: 'S256',
    });
    return { address, started };
  }

  /** `callback` has the parameters that the provider added. @throws ConsoleError */
  async finish(callback: URL, started: StartedLogin): Promise<{ readonly name: string; readonly role: Role }> {
    const { nameClaims, rolesClaim, members } = this.settings;
    const claims = await this.#claims(await this.#configuration(), callback, started).catch((error: unknown) => {
      throw new ConsoleError(401, 'OPENID', `The login at the OpenID provider failed: ${failure(error)}.`);
    });
    const name = nameClaims.map((claim) => claimOf(claims, claim)).find((value) => typeof value === 'string');
    if (name === undefined) throw new ConsoleError(403, 'OPENID', `The OpenID provider sent no claim ${nameClaims.join(', ')}.`);
    // Some providers let users type any address.
    const own = rolesClaim === 'email' && String(claims['email_verified']) !== 'true' ? [] : [claimOf(claims, rolesClaim)].flat();
    const role = roles.find((one) => members[one].some((member) => member === '*' || own.includes(member)));
    if (role === undefined)
      throw new ConsoleError(403, 'NO_ROLE', `User ${name} has no role in the console: ${whyNoRole(claims, rolesClaim)}.`);
    return { name, role };
  }

  async #claims(configuration: client.Configuration, callback: URL, { state, nonce, verifier }: StartedLogin): Promise<Claims> {
    const tokens = await client.authorizationCodeGrant(configuration, callback, {
      expectedState: state,
      expectedNonce: nonce,
      pkceCodeVerifier: verifier,
      idTokenExpected: true,
    });
    const claims = tokens.claims()!;
    const isComplete = [this.settings.rolesClaim, this.settings.nameClaims[0]!].every((name) => claimOf(claims, name) !== undefined);
    if (isComplete || configuration.serverMetadata().userinfo_endpoint === undefined) return claims;
    return { ...(await client.fetchUserInfo(configuration, tokens.access_token, claims.sub)), ...claims };
  }

  /** The provider is called for the first login, so the console also starts while it is away. */
  #configuration(): Promise<client.Configuration> {
    const { issuer, clientId, clientSecret, authMethod } = this.settings;
    const authenticate: client.ClientAuth = (server, ...request) => {
      if (clientSecret === null) return client.None()(server, ...request);
      const hasBasic = server.token_endpoint_auth_methods_supported?.includes('client_secret_basic') ?? true;
      const usesBasic = authMethod === null ? hasBasic : authMethod === 'client_secret_basic';
      return (usesBasic ? basicAuthentication : client.ClientSecretPost)(clientSecret)(server, ...request);
    };
    // The settings allow HTTP only for a provider on this machine.
    const execute = [client.enableNonRepudiationChecks, ...(issuer.protocol === 'http:' ? [client.allowInsecureRequests] : [])];
    const { http } = this.settings;
    // The library's signal ends a request.
    const { fetch } = httpClient({ ...http, timeoutMs: Infinity });
    const options: client.DiscoveryRequestOptions = {
      execute,
      timeout: Math.ceil(requestLimitMs(TIMEOUT_S * 1000, http) / 1000),
      [client.customFetch]: (url, { body, ...request }) => fetch(url, { ...request, body: body ?? undefined } as HttpRequest),
    };
    this.#discovery ??= client.discovery(issuer, clientId, {}, authenticate, options).catch((error: unknown) => {
      this.#discovery = null;
      throw new ConsoleError(503, 'OPENID', `The OpenID provider at ${issuer.href} cannot be used: ${failure(error)}.`);
    });
    return this.#discovery;
  }
}

/**
 * RFC 6749 has both parts escaped, but some providers do not decode them. The library also escapes `-`, `_`, `.` and `~`, which most IDs
 * and secrets contain. Left as they are, they mean the same to both kinds of provider.
 */
function basicAuthentication(secret: string): client.ClientAuth {
  return (_server, { client_id: id }, _body, headers) => {
    headers.set('authorization', `Basic ${btoa(`${encodeURIComponent(id)}:${encodeURIComponent(secret)}`)}`);
  };
}

/** A name can contain dots itself, as in `https://shop.example/roles`, or be a path, as in `realm_access.roles`. */
function claimOf(claims: Claims, name: string): unknown {
  if (Object.hasOwn(claims, name)) return claims[name];
  let value: unknown = claims;
  for (const step of name.split('.')) value = typeof value === 'object' && value !== null ? (value as Claims)[step] : undefined;
  return value;
}

function whyNoRole(claims: Claims, rolesClaim: string): string {
  if (claimOf(claims, rolesClaim) !== undefined) return `no value of the claim ${rolesClaim} gives one`;
  const missing = `the OpenID provider sent no claim ${rolesClaim}`;
  if (rolesClaim !== 'groups') return missing;
  return `${missing}. Microsoft Entra ID omits it above 200 groups: let it send only the application's groups, or use app roles with roles.claim=roles`;
}

function failure(error: unknown): string {
  if (error instanceof client.WWWAuthenticateChallengeError)
    return `it responded with status ${error.status}. Check client.id and client.secret, or try client.auth.method=client_secret_post`;
  if (!(error instanceof client.ResponseBodyError || error instanceof client.AuthorizationResponseError)) return fetchFailure(error);
  return error.error_description === undefined ? error.error : `${error.error} (${error.error_description})`;
}
