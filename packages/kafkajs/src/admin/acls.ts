/** The admin calls for ACLs. The constants of kafkajs are the numbers of the protocol. */
import { createAclsApi } from '@millrace/protocol/messages/create-acls';
import { deleteAclsApi } from '@millrace/protocol/messages/delete-acls';
import { describeAclsApi } from '@millrace/protocol/messages/describe-acls';
import { checkConstant, checkFilledList, checkText } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from '../constants.js';
import { throwIfRefused } from '../translate-error.js';
import type { AclEntry, AclFilter, DeleteAclResponse, DescribeAclResponse } from '../types/admin.js';
import { toController } from './requests.js';

export async function createAcls(link: ClusterLink, { acl }: { acl: AclEntry[] }): Promise<boolean> {
  checkFilledList('createAcls: acl', acl);
  for (const entry of acl) checkAcl('createAcls', entry, false);
  const { results } = await toController(link, createAclsApi, { creations: acl }, (response) => response.results);
  for (const [index, { errorCode, errorMessage }] of results.entries())
    throwIfRefused(errorCode, `createAcls: acl[${index}]`, errorMessage);
  return true;
}

export async function describeAcls(link: ClusterLink, filter: AclFilter): Promise<Pick<DescribeAclResponse, 'resources'>> {
  const { errorCode, errorMessage, resources } = await toController(link, describeAclsApi, filterOf('describeAcls', filter), (response) => [
    response,
  ]);
  throwIfRefused(errorCode, 'describeAcls', errorMessage);
  return {
    resources: resources.map(({ resourceType, resourceName, patternType, acls }) => ({
      resourceType,
      resourceName,
      resourcePatternType: patternType,
      acls: acls.map(({ principal, host, operation, permissionType }) => ({ principal, host, operation, permissionType })),
    })),
  };
}

export async function deleteAcls(
  link: ClusterLink,
  { filters }: { filters: AclFilter[] },
): Promise<Pick<DeleteAclResponse, 'filterResponses'>> {
  checkFilledList('deleteAcls: filters', filters);
  const request = { filters: filters.map((filter) => filterOf('deleteAcls', filter)) };
  const { filterResults } = await toController(link, deleteAclsApi, request, (response) => response.filterResults);
  const outcome = (index: number, { errorCode, errorMessage }: { errorCode: number; errorMessage: string | null }) => {
    throwIfRefused(errorCode, `deleteAcls: filters[${index}]`, errorMessage);
    return { errorCode, errorMessage: errorMessage! };
  };
  return {
    filterResponses: filterResults.map((result, index) => ({
      ...outcome(index, result),
      matchingAcls: result.matchingAcls.map((acl) => {
        const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = acl;
        return {
          ...outcome(index, acl),
          resourceType,
          resourceName,
          resourcePatternType: patternType,
          principal,
          host,
          operation,
          permissionType,
        };
      }),
    })),
  };
}

function filterOf(call: string, filter: AclFilter) {
  checkAcl(call, filter, true);
  const { resourceType, resourceName = null, resourcePatternType, principal = null, host = null, operation, permissionType } = filter;
  return {
    resourceTypeFilter: resourceType,
    resourceNameFilter: resourceName,
    patternTypeFilter: resourcePatternType,
    principalFilter: principal,
    hostFilter: host,
    operation,
    permissionType,
  };
}

function checkAcl(call: string, acl: AclFilter, isFilter: boolean): void {
  for (const name of ['principal', 'host', 'resourceName'] as const)
    if (!isFilter || acl[name] !== undefined) checkText(`${call}: ${name}`, acl[name]);
  checkConstant(`${call}: operation`, acl.operation, AclOperationTypes);
  checkConstant(`${call}: resourcePatternType`, acl.resourcePatternType, ResourcePatternTypes);
  checkConstant(`${call}: permissionType`, acl.permissionType, AclPermissionTypes);
  checkConstant(`${call}: resourceType`, acl.resourceType, AclResourceTypes);
}
