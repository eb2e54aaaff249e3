/** Authenticates OAuth bearer tokens with the validator of the broker, and finds the roles in their claims. */
import { signedTokenRules, type SchemaRegistrySettings } from '@millrace/config';
import { httpSettings } from '@millrace/key-stores/http-settings';
import { KeysUnavailable, signedTokenValidator } from '@millrace/network-client/token-validator';
import type { Platform } from '@millrace/platform';
import { RegistryError } from '../core/registry-error.js';

/** Returns the roles of a token. @throws RegistryError 401, or 503 if the issuer's keys are unavailable */
export type TokenRoles = (token: string) => Promise<ReadonlySet<string>>;

/** Keeps principals apart from groups, so that a user who is called `admins` does not get the grants of that group. */
const PRINCIPAL_PREFIX = '@';

/** @throws Error for a wrong setting */
export function tokenRoles(settings: SchemaRegistrySettings, platform: Platform): TokenRoles {
  const text = (name: string): string | null => settings.text(name as Parameters<typeof settings.text>[0]);
  const http: Record<string, string> = {};
  for (const name of httpSettings) {
    const value = text(`oauthbearer.${name}`);
    if (value !== null) http[name] = value;
  }
  const rules = { ...signedTokenRules(text, 'oauthbearer'), http };
  const groupsClaim = settings.string('oauthbearer.groups.claim.name');
  let validate: ReturnType<typeof signedTokenValidator>;
  try {
    validate = signedTokenValidator(platform, rules);
  } catch (error) {
    throw new TypeError(`oauthbearer.jwks.endpoint.url=${rules.jwksUrl}: ${(error as Error).message}`, { cause: error });
  }
  return async (token) => {
    const { principal, claims } = await validate(token).catch((error: Error) => {
      // Clients retry after a 503, but give up after a 401.
      throw error instanceof KeysUnavailable
        ? new RegistryError(503, 'The keys that verify tokens are not available', { cause: error })
        : new RegistryError(401, `Unauthorized: ${error.message}`);
    });
    return new Set([PRINCIPAL_PREFIX + principal, ...groupsOf(claims, groupsClaim).filter((group) => !group.startsWith(PRINCIPAL_PREFIX))]);
  };
}

/** A name with dots is a claim of its own, such as a URL, or else a path such as `realm_access.roles`. */
function groupsOf(claims: Readonly<Record<string, unknown>>, name: string): string[] {
  const value = claims[name] ?? name.split('.').reduce<unknown>((outer, step) => (outer as typeof claims | undefined)?.[step], claims);
  // Only scopes are separated by spaces. The group "former admins" must not become "admins".
  if (typeof value === 'string') return name === 'scope' || name === 'scp' ? value.split(' ') : [value];
  return Array.isArray(value) ? value.filter((group) => typeof group === 'string') : [];
}
