/** What a caller may do under each combination of the registry's security settings. It does not depend on the instance that is called. */

export interface AccessSetup {
  readonly clientAuthentication: 'NONE' | 'REQUESTED' | 'REQUIRED';
  readonly method: 'NONE' | 'BASIC' | 'BEARER';
  readonly hasTokens: boolean;
  /** Whether `authentication.roles` leaves out the role `guests`. */
  readonly hasRoles: boolean;
  readonly hasGrants: boolean;
  /** `millrace.authentication.certificate.identity`; null if it is not set. */
  readonly certificateIdentity: boolean | null;
  readonly interInstanceProtocol: 'http' | 'https';
}

/** Each role has a certificate, a user and a token. With grants, `team` may write its own subjects, and `guests` nothing. */
export type Role = 'admins' | 'team' | 'guests';

export interface Caller {
  readonly certificate: Role | null;
  readonly login: { readonly kind: 'password' | 'token'; readonly role: Role; readonly isValid: boolean } | null;
}

export type Access = 'no connection' | 'unauthorized' | 'nothing' | 'own subjects' | 'everything';

const roles: readonly Role[] = ['admins', 'team', 'guests'];
const granted: Readonly<Record<Role, Access>> = { admins: 'everything', team: 'own subjects', guests: 'nothing' };

export function accessOf(setup: AccessSetup, { certificate, login }: Caller): Access {
  if (setup.clientAuthentication === 'REQUIRED' && certificate === null) return 'no connection';
  const accessOfRole = (role: Role): Access => (setup.hasGrants ? granted[role] : 'everything');
  if (login !== null && (login.kind === 'password' ? setup.method === 'BASIC' : setup.hasTokens)) {
    if (!login.isValid) return 'unauthorized';
    return setup.hasRoles && login.role === 'guests' ? 'nothing' : accessOfRole(login.role);
  }
  if (certificate !== null && isCertificateIdentity(setup)) return accessOfRole(certificate);
  return hasLogins(setup) ? 'unauthorized' : accessOfRole('guests');
}

export function isCertificateIdentity({ clientAuthentication, method, certificateIdentity }: AccessSetup): boolean {
  return clientAuthentication !== 'NONE' && (certificateIdentity ?? method === 'NONE');
}

function hasLogins({ method, hasTokens }: Pick<AccessSetup, 'method' | 'hasTokens'>): boolean {
  return method === 'BASIC' || hasTokens;
}

const logins: readonly Caller['login'][] = [
  null,
  ...(['password', 'token'] as const).flatMap((kind) => [
    ...roles.map((role) => ({ kind, role, isValid: true })),
    { kind, role: 'admins' as const, isValid: false },
  ]),
];

export const callers: readonly Caller[] = [null, ...roles].flatMap((certificate) => logins.map((login) => ({ certificate, login })));

/** Yields every combination, except those that only vary a setting which has nothing to act on. */
export function* allSetups(): Generator<AccessSetup> {
  const methods = [
    { method: 'NONE', hasTokens: false },
    { method: 'NONE', hasTokens: true },
    { method: 'BASIC', hasTokens: false },
    { method: 'BASIC', hasTokens: true },
    { method: 'BEARER', hasTokens: true },
  ] as const;
  for (const clientAuthentication of ['NONE', 'REQUESTED', 'REQUIRED'] as const)
    for (const login of methods)
      for (const hasRoles of hasLogins(login) ? [false, true] : [false])
        for (const hasGrants of [false, true])
          for (const certificateIdentity of clientAuthentication === 'NONE' ? [null] : [null, true, false])
            for (const interInstanceProtocol of ['http', 'https'] as const)
              yield { clientAuthentication, ...login, hasRoles, hasGrants, certificateIdentity, interInstanceProtocol };
}
