/** Selects ACLs, for the requests that describe and delete them. */
import { ACL_WILDCARD, AclOperation, AclPatternType, AclPermission, AclResourceType } from '@millrace/protocol/internal';
import type { AccessControlEntry } from '../security-images.js';

/** Names that are null match everything, and so does the code of ANY. */
export interface AclFilter {
  readonly resourceTypeFilter: number;
  readonly resourceNameFilter: string | null;
  /** MATCH selects every pattern that includes the name, the others only patterns with exactly this name. */
  readonly patternTypeFilter: number;
  readonly principalFilter: string | null;
  readonly hostFilter: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

export function matchesAcl(filter: AclFilter, entry: AccessControlEntry): boolean {
  return (
    (filter.resourceTypeFilter === AclResourceType.ANY || filter.resourceTypeFilter === entry.resourceType) &&
    matchesPattern(filter, entry) &&
    (filter.principalFilter ?? entry.principal) === entry.principal &&
    (filter.hostFilter ?? entry.host) === entry.host &&
    (filter.operation === AclOperation.ANY || filter.operation === entry.operation) &&
    (filter.permissionType === AclPermission.ANY || filter.permissionType === entry.permissionType)
  );
}

function matchesPattern({ resourceNameFilter: name, patternTypeFilter: type }: AclFilter, entry: AccessControlEntry): boolean {
  if (type !== AclPatternType.ANY && type !== AclPatternType.MATCH && type !== entry.patternType) return false;
  if (name === null || name === entry.resourceName) return true;
  if (type !== AclPatternType.MATCH) return false;
  return entry.patternType === AclPatternType.PREFIXED ? name.startsWith(entry.resourceName) : entry.resourceName === ACL_WILDCARD;
}
