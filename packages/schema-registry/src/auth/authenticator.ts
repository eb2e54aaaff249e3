/** Finds out who sends a request and what they may do. */
import type { FastifyRequest } from 'fastify';
import { httpError } from '../http/errors.js';
import type { TokenRoles } from './bearer-tokens.js';
import { certificateName, NO_ROLES_HEADER, type InstanceKeys } from './instance-keys.js';
import { allPermissions, permissionsOf, type Grant, type Permissions } from './permissions.js';
import { isAnyRole } from './role-lists.js';
import type { Users } from './users.js';

export interface AuthenticatorOptions {
  /** Null switches basic authentication off. */
  readonly users: Users | null;
  /** Without it, bearer tokens are not accepted. */
  readonly tokens?: TokenRoles;
  /** Whether a client certificate identifies a caller. Its common name is then a role, or the name of a user in the users file. */
  readonly usesCertificates: boolean;
  /** Without them, a forwarded request has no role. */
  readonly instanceKeys?: InstanceKeys;
  /** `authentication.roles`: a user needs one of these roles to log in; `*` accepts any. */
  readonly roles: readonly string[];
  /** If empty, every authenticated user may do everything. */
  readonly grants: readonly Grant[];
  readonly realm: string;
}

export class Authenticator {
  readonly #options: AuthenticatorOptions;

  constructor(options: AuthenticatorOptions) {
    this.#options = options;
  }

  /** Whether everyone may do everything. */
  get isOpen(): boolean {
    return this.isOpenWithoutCertificate && !this.#options.usesCertificates;
  }

  /** Whether a request without a client certificate may do everything, if a listener accepts it. */
  get isOpenWithoutCertificate(): boolean {
    const { users, tokens, grants } = this.#options;
    return users === null && tokens === undefined && grants.length === 0;
  }

  /** Whether a request without a client certificate needs a password or token. */
  get requiresCredentials(): boolean {
    return this.#options.users !== null || this.#options.tokens !== undefined;
  }

  get challenge(): string {
    const { users, tokens, realm } = this.#options;
    const schemes = tokens === undefined ? ['basic'] : users === null ? ['Bearer'] : ['basic', 'Bearer'];
    return schemes.map((scheme) => `${scheme} realm="${realm.replaceAll('"', '')}"`).join(', ');
  }

  /**
   * Returns null if the request needs credentials and has none that are valid. @throws RegistryError 403 if the user has none of the
   * required roles, or 401 with the reason why a token is invalid
   */
  permissions(request: FastifyRequest): Permissions | null | Promise<Permissions | null> {
    const { users, tokens, usesCertificates } = this.#options;
    const { authorization } = request.headers;
    // A password or token is always checked, and decides. It is forwarded, so it means the same on every instance.
    const token = tokens && /^bearer +(.*)$/i.exec(authorization ?? '')?.[1];
    if (tokens !== undefined && token !== undefined) return this.#login(tokens(token));
    const hasPassword = users !== null && /^basic\b/i.test(authorization ?? '');
    const certified = usesCertificates && !hasPassword ? this.#ofCertificate(request) : null;
    if (certified !== null) return certified;
    if (users !== null) return this.#login(users.login(authorization));
    return tokens === undefined ? this.#granted(new Set()) : null;
  }

  /** Returns null if the caller has no certificate. */
  #ofCertificate(request: FastifyRequest): Permissions | null {
    const { users, instanceKeys } = this.#options;
    const forwarded = instanceKeys?.forwardedCaller(request) ?? null;
    const name = forwarded === null ? certificateName(request) : forwarded.name;
    if (name === undefined) return null;
    if (forwarded === null && request.headers[NO_ROLES_HEADER] !== undefined) return this.#granted(new Set());
    return this.#granted(users?.rolesOf(name) ?? new Set([name]));
  }

  async #login(checked: Promise<ReadonlySet<string> | null>): Promise<Permissions | null> {
    const roles = await checked;
    if (roles === null) return null;
    if (!this.#options.roles.some((role) => isAnyRole(role) || roles.has(role))) throw httpError(403);
    return this.#granted(roles);
  }

  #granted(roles: ReadonlySet<string>): Permissions {
    return this.#options.grants.length === 0 ? allPermissions : permissionsOf(roles, this.#options.grants);
  }
}
