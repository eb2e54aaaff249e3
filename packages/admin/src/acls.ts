/** ACLs: which users may do what. Brokers obey them if they have an authorizer. */
import { aclName, AclOperation, AclPatternType, AclPermission, AclResourceType } from '@millrace/protocol/internal';
import { createAclsApi } from '@millrace/protocol/messages/create-acls';
import { deleteAclsApi } from '@millrace/protocol/messages/delete-acls';
import { describeAclsApi, type DescribeAclsRequest } from '@millrace/protocol/messages/describe-acls';
import { itemError, sendToAny, sendToController, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';

export const aclResourceTypes = ['topic', 'group', 'cluster', 'transactional-id', 'delegation-token', 'user'] as const;
export const aclOperations = [
  'all',
  'read',
  'write',
  'create',
  'delete',
  'alter',
  'describe',
  'cluster-action',
  'describe-configs',
  'alter-configs',
  'idempotent-write',
  'create-tokens',
  'describe-tokens',
  'two-phase-commit',
] as const;

export type AclResource = (typeof aclResourceTypes)[number];
export type AclAction = (typeof aclOperations)[number];

export interface Acl {
  readonly resourceType: AclResource;
  /** `*` stands for all resources of the type. The only cluster is `kafka-cluster`. */
  readonly resourceName: string;
  /** `prefixed` applies to all names that begin with `resourceName`. */
  readonly patternType: 'literal' | 'prefixed';
  /** `User:alice`, or `User:*` for everybody. */
  readonly principal: string;
  /** An IP address, a range such as `10.0.0.0/8`, or `*`. */
  readonly host: string;
  readonly operation: AclAction;
  readonly permission: 'allow' | 'deny';
}

/** Members that are left out match everything. */
export interface AclFilter extends Partial<Omit<Acl, 'patternType'>> {
  /** `match` finds every ACL that applies to the resource `resourceName`. Default: `any`. */
  readonly patternType?: Acl['patternType'] | 'any' | 'match';
}

export interface DeletedAcls extends ItemResult {
  readonly filter: AclFilter;
  readonly deleted: readonly Acl[];
}

type Codes = Readonly<Record<string, number>>;

const codeOf = (codes: Codes, name: string): number => codes[name.toUpperCase().replaceAll('-', '_')] ?? 0;
const nameOf = (codes: Codes, code: number): string => aclName(codes, code).toLowerCase().replaceAll('_', '-');

export async function createAcls(context: AdminContext, acls: readonly Acl[]): Promise<(Acl & ItemResult)[]> {
  const creations = acls.map(aclCreation);
  const codes = ({ results }: { results: readonly { errorCode: number }[] }): number[] => results.map(({ errorCode }) => errorCode);
  const { results } = await sendToController(context, createAclsApi, { creations }, codes);
  return results.map(({ errorCode, errorMessage }, index) => {
    const acl = acls[index]!;
    return { ...acl, error: itemError(errorCode, `ACL of ${acl.principal} for ${acl.resourceType} '${acl.resourceName}'`, errorMessage) };
  });
}

export async function describeAcls(context: AdminContext, filter: AclFilter = {}): Promise<Acl[]> {
  const response = await sendToAny(context, describeAclsApi, filterMessage(filter));
  throwIfError(response.errorCode, 'DescribeAcls', response.errorMessage);
  return response.resources.flatMap(({ acls, ...resource }) => acls.map((entry) => aclOf({ ...resource, ...entry })));
}

export async function deleteAcls(context: AdminContext, filters: readonly AclFilter[]): Promise<DeletedAcls[]> {
  const codes = ({ filterResults }: { filterResults: readonly { errorCode: number }[] }): number[] =>
    filterResults.map(({ errorCode }) => errorCode);
  const { filterResults } = await sendToController(context, deleteAclsApi, { filters: filters.map(filterMessage) }, codes);
  return filterResults.map(({ errorCode, errorMessage, matchingAcls }, index) => {
    const failed = matchingAcls.find((acl) => acl.errorCode !== 0);
    return {
      filter: filters[index]!,
      error:
        itemError(errorCode, 'deleting ACLs', errorMessage) ?? itemError(failed?.errorCode ?? 0, 'deleting ACLs', failed?.errorMessage),
      deleted: matchingAcls.filter((acl) => acl.errorCode === 0).map(aclOf),
    };
  });
}

export function aclCreation({
  resourceType,
  resourceName,
  patternType,
  principal,
  host,
  operation,
  permission,
}: Acl): AclMessage & { resourcePatternType: number } {
  return {
    resourceType: codeOf(AclResourceType, resourceType),
    resourceName,
    resourcePatternType: codeOf(AclPatternType, patternType),
    principal,
    host,
    operation: codeOf(AclOperation, operation),
    permissionType: codeOf(AclPermission, permission),
  };
}

function filterMessage(filter: AclFilter): DescribeAclsRequest {
  return {
    resourceTypeFilter: codeOf(AclResourceType, filter.resourceType ?? 'any'),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: codeOf(AclPatternType, filter.patternType ?? 'any'),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: codeOf(AclOperation, filter.operation ?? 'any'),
    permissionType: codeOf(AclPermission, filter.permission ?? 'any'),
  };
}

interface AclMessage {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType?: number | undefined;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

export function aclOf({ resourceType, resourceName, patternType, principal, host, operation, permissionType }: AclMessage): Acl {
  return {
    resourceType: nameOf(AclResourceType, resourceType) as AclResource,
    resourceName,
    patternType: nameOf(AclPatternType, patternType ?? AclPatternType.LITERAL) as Acl['patternType'],
    principal,
    host,
    operation: nameOf(AclOperation, operation) as AclAction,
    permission: nameOf(AclPermission, permissionType) as Acl['permission'],
  };
}
