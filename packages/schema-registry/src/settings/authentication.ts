/** Builds the authenticator from the settings, and warns of settings that protect less than they seem to. */
import { readFileSync } from 'node:fs';
import type { SchemaRegistrySettings } from '@millrace/config';
import type { Logger, Platform } from '@millrace/platform';
import { decodeText } from '@millrace/text/decode-text';
import { Authenticator } from '../auth/authenticator.js';
import type { TokenRoles } from '../auth/bearer-tokens.js';
import { InstanceKeys } from '../auth/instance-keys.js';
import { parseGrant, type Grant } from '../auth/permissions.js';
import { isAnyRole, listItems, parseRoles } from '../auth/role-lists.js';
import { Users } from '../auth/users.js';
import type { HttpListener, LoadedSettings } from './load-settings.js';
import { clientAuthentication } from './tls-files.js';

export interface Authentication {
  readonly authenticator: Authenticator;
  /** Undefined unless certificates identify callers. Passwords and tokens are forwarded as they are. */
  readonly instanceKeys: InstanceKeys | undefined;
}

const CERTIFICATE_IDENTITY = 'millrace.authentication.certificate.identity';

/** @throws Error that names the wrong setting */
export async function authenticationOf(
  { settings, roleLists }: LoadedSettings,
  listeners: readonly HttpListener[],
  platform: Platform,
): Promise<Authentication> {
  const { logger } = platform;
  const usersFile = settings.stringOrNull('millrace.authentication.users.file');
  const users = settings.string('authentication.method') === 'BASIC' && usersFile !== null ? usersOf(usersFile, logger) : null;
  if (usersFile && users === null)
    logger.warn(
      'millrace.authentication.users.file has no effect, so no request needs a password. Set authentication.method=BASIC to require one.',
    );
  const tokens = await tokensOf(settings, listeners, platform);
  const usesCertificates = isCertificateIdentity(settings);
  const instanceKeys = usesCertificates ? new InstanceKeys() : undefined;
  const roles = parseRoles(roleLists.roles);
  const authenticator = new Authenticator({
    users,
    ...(tokens && { tokens }),
    usesCertificates,
    ...(instanceKeys && { instanceKeys }),
    roles,
    grants: grantsOf(roleLists.grants, logger),
    realm: settings.string('authentication.realm'),
  });
  if (authenticator.isOpenWithoutCertificate) warnIfCertificatesAreOptional(settings, listeners, logger);
  if (users !== null || tokens !== undefined) warnIfCertificatesReplaceLogins(settings, logger);
  else if (!roles.some(isAnyRole)) logger.warn('authentication.roles has no effect, because it applies only to passwords and tokens.');
  return { authenticator, instanceKeys };
}

function isCertificateIdentity(settings: SchemaRegistrySettings): boolean {
  if (clientAuthentication(settings) === 'NONE') return false;
  if (settings.isGiven(CERTIFICATE_IDENTITY)) return settings.boolean(CERTIFICATE_IDENTITY);
  return settings.string('authentication.method') === 'NONE';
}

function warnIfCertificatesReplaceLogins(settings: SchemaRegistrySettings, logger: Logger): void {
  if (settings.isGiven(CERTIFICATE_IDENTITY) || !isCertificateIdentity(settings)) return;
  logger.warn(
    `A client with a trusted certificate needs no password or token, and authentication.roles does not apply to it. Set ${CERTIFICATE_IDENTITY}=false to require a password or token from every client, or true to confirm this.`,
  );
}

function warnIfCertificatesAreOptional(settings: SchemaRegistrySettings, listeners: readonly HttpListener[], logger: Logger): void {
  const mode = clientAuthentication(settings);
  if (mode === 'NONE' || needsCertificates(settings, listeners)) return;
  const cause = mode === 'REQUESTED' ? 'ssl.client.authentication=REQUESTED' : 'an http listener';
  logger.warn(
    `Requests without a client certificate have full access, because ${cause} accepts them. Use ssl.client.authentication=REQUIRED with only https listeners, or set millrace.authorization.grants or authentication.method.`,
  );
}

function needsCertificates(settings: SchemaRegistrySettings, listeners: readonly HttpListener[]): boolean {
  return clientAuthentication(settings) === 'REQUIRED' && listeners.every(({ scheme }) => scheme === 'https');
}

function grantsOf(text: string, logger: Logger): Grant[] {
  const items = listItems(text);
  // Without any grant, every caller could do everything.
  if (items.length === 0 && text.trim() !== '') return [parseGrant(text)];
  return items.map((item) => {
    const grant = parseGrant(item);
    const { role, operation, prefix } = grant;
    if (!item.startsWith('"') && /^(?:read|write|admin)(?::|$)/.test(prefix))
      logger.warn(
        `millrace.authorization.grants: '${item}' is for the role ${role} and subjects that start with ${prefix}. For the role ${role}:${operation}, write "${role}:${operation}":${prefix}. To confirm the role ${role}, write "${role}":${operation}:${prefix}.`,
      );
    return grant;
  });
}

/** Settings from Confluent's registry may lack the audience. They stop the start only if nothing else protects every listener. */
async function tokensOf(
  settings: SchemaRegistrySettings,
  listeners: readonly HttpListener[],
  platform: Platform,
): Promise<TokenRoles | undefined> {
  if (!settings.text('oauthbearer.jwks.endpoint.url')) return undefined;
  const { tokenRoles } = await import('../auth/bearer-tokens.js');
  try {
    return tokenRoles(settings, platform);
  } catch (error) {
    const method = settings.string('authentication.method');
    const certificatesSuffice = method === 'NONE' && needsCertificates(settings, listeners) && isCertificateIdentity(settings);
    if (method !== 'BASIC' && !certificatesSuffice) throw error;
    platform.logger.warn(`Bearer tokens are not accepted: ${(error as Error).message}`);
    return undefined;
  }
}

function usersOf(file: string, logger: Logger): Users {
  try {
    return Users.parse(decodeText(readFileSync(file), file, 'properties'), (message) => logger.warn(`${file}, ${message}`));
  } catch (error) {
    throw new TypeError(`millrace.authentication.users.file: ${file}: ${(error as Error).message}`, { cause: error });
  }
}
