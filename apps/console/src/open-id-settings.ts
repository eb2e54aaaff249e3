/** The properties file of `--openid`. */
import { parseProperties } from '@millrace/config';
import { httpSettings, readPrefixedHttpSettings, type HttpSettings } from '@millrace/key-stores/http-settings';
import { nodeClock, nodeFiles } from '@millrace/platform';
import type { Role } from './api.js';
import { isThisMachine, serviceUrl } from './service-address.js';

export interface OpenIdSettings {
  readonly issuer: URL;
  readonly clientId: string;
  /** Null for a public client. */
  readonly clientSecret: string | null;
  /** How the secret is sent. Null: in the Authorization header, unless the provider does not list that method. */
  readonly authMethod: (typeof authMethods)[number] | null;
  /** Where browsers reach the console. Null: where the request came to. */
  readonly consoleUrl: URL | null;
  readonly scope: string;
  /** The first one that the user has is the name. */
  readonly nameClaims: readonly string[];
  readonly rolesClaim: string;
  /** The values of the claim that give each role. `*` stands for everybody whom the provider lets in. */
  readonly members: Readonly<Record<Role, readonly string[]>>;
  readonly http: HttpSettings;
}

const authMethods = ['client_secret_basic', 'client_secret_post'] as const;
const names = [
  'issuer',
  'client.id',
  'client.secret',
  'client.auth.method',
  'console.url',
  'scope',
  'name.claim',
  'roles.claim',
  'role.admin',
  'role.editor',
  'role.viewer',
] as const;

/** @throws TypeError that names the wrong setting */
export function openIdSettings(text: string): OpenIdSettings {
  const given = new Map<(typeof names)[number], string>();
  const http = new Map<string, string>();
  for (const { key, value, line } of parseProperties(text)) {
    if (httpSettings.includes(key)) {
      http.set(key, value);
      continue;
    }
    const name = names.find((known) => known === key);
    // The line may be the rest of a secret, so it is not quoted.
    if (name === undefined) throw wrong(`line ${line} has an unknown setting; expected ${names.join(', ')}`);
    if (value.trim() !== '') given.set(name, value.trim());
  }
  const [issuerText, clientId] = [given.get('issuer'), given.get('client.id')];
  if (issuerText === undefined || clientId === undefined) throw wrong('issuer and client.id are required');
  const issuer = serviceUrl('the OpenID provider', issuerText);
  if (issuer.username + issuer.password !== '') throw wrong('issuer has credentials, which belong in client.id and client.secret');
  if (issuer.protocol !== 'https:' && !isThisMachine(issuer.hostname))
    throw wrong(`issuer=${issuer.href}: expected https, except for a provider on this machine`);
  const consoleText = given.get('console.url');
  const consoleUrl = consoleText === undefined ? null : serviceUrl('the console', consoleText);
  if (consoleUrl !== null && consoleUrl.href !== `${consoleUrl.origin}/`)
    throw wrong('console.url: expected only a scheme, a host and a port');
  const scope = given.get('scope') ?? 'openid profile email';
  if (!scope.split(/\s+/).includes('openid')) throw wrong(`scope=${scope}: expected openid among the names, which spaces separate`);
  const listOf = (role: Role): string[] => (given.get(`role.${role}`) ?? '').split(',').flatMap((member) => member.trim() || []);
  const members = { admin: listOf('admin'), editor: listOf('editor'), viewer: listOf('viewer') };
  if (Object.values(members).flat().length === 0) throw wrong('nobody could log in. Set role.viewer, role.editor or role.admin');
  const methodText = given.get('client.auth.method');
  const authMethod = authMethods.find((method) => method === methodText) ?? null;
  if (methodText !== undefined && authMethod === null)
    throw wrong(`client.auth.method=${methodText}: expected ${authMethods.join(' or ')}`);
  if (authMethod !== null && !given.has('client.secret')) throw wrong('client.auth.method needs client.secret');
  const nameClaim = given.get('name.claim');
  return {
    issuer,
    clientId,
    clientSecret: given.get('client.secret') ?? null,
    authMethod,
    consoleUrl,
    scope,
    nameClaims: nameClaim === undefined ? ['preferred_username', 'email', 'sub'] : [nameClaim],
    rolesClaim: given.get('roles.claim') ?? 'groups',
    members,
    http: httpOf(http),
  };
}

function httpOf(given: ReadonlyMap<string, string>): HttpSettings {
  try {
    return readPrefixedHttpSettings('', (name) => given.get(name), { files: nodeFiles(), clock: nodeClock() });
  } catch (error) {
    throw wrong((error as Error).message);
  }
}

function wrong(problem: string): TypeError {
  return new TypeError(`the settings of OpenID Connect: ${problem}`);
}
