/** Permissions: a role may read, write or administer all subjects that start with a prefix. */
import { QUOTED, unquoted } from './role-lists.js';

export type GrantedOperation = 'read' | 'write' | 'admin';

export interface Grant {
  readonly role: string;
  readonly operation: GrantedOperation;
  /** Compared with the qualified subject; empty matches all. */
  readonly prefix: string;
}

export interface Permissions {
  mayRead(subject: string): boolean;
  mayWrite(subject: string): boolean;
  /** Needed for global config and mode, and for contexts. */
  readonly mayAdminister: boolean;
}

export const allPermissions: Permissions = { mayRead: () => true, mayWrite: () => true, mayAdminister: true };

/** Permission to write includes reading, and permission to administer includes both. */
export function permissionsOf(roles: ReadonlySet<string>, grants: readonly Grant[]): Permissions {
  const own = grants.filter((grant) => grant.role === '*' || roles.has(grant.role));
  const covers = (subject: string, operations: ReadonlySet<GrantedOperation>): boolean =>
    own.some((grant) => operations.has(grant.operation) && subject.startsWith(grant.prefix));
  return {
    mayRead: (subject) => covers(subject, reading),
    mayWrite: (subject) => covers(subject, writing),
    mayAdminister: own.some((grant) => grant.operation === 'admin' && grant.prefix === ''),
  };
}

const reading: ReadonlySet<GrantedOperation> = new Set(['read', 'write', 'admin']);
const writing: ReadonlySet<GrantedOperation> = new Set(['write', 'admin']);
const operations: readonly GrantedOperation[] = ['read', 'write', 'admin'];
const grantForm = new RegExp(`^(${QUOTED}|[^:]+):([a-z]+)(?::(.*))?$`, 's');

/**
 * Parses `role:operation:prefix`, for example `developers:read:*` or `"schemas:write":write:orders-`. A final star is optional.
 * @throws TypeError
 */
export function parseGrant(text: string): Grant {
  const match = grantForm.exec(text.trim());
  const operation = operations.find((candidate) => candidate === match?.[2]);
  if (match === null || operation === undefined)
    throw new TypeError(
      `millrace.authorization.grants: '${text}' must have the form role:read|write|admin:prefix. Put a role that contains a colon or a comma in double quotes`,
    );
  return { role: unquoted(match[1] ?? ''), operation, prefix: (match[3] ?? '').replace(/\*$/, '') };
}
