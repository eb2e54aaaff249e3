/** DescribeAcls: the ACLs that match a filter. */
import { aclFilterProblem } from '@millrace/controller';
import type { AccessControlEntry } from '@millrace/metadata';
import { matchesAcl } from '@millrace/metadata/authorizer';
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import {
  describeAclsApi,
  type DescribeAclsResponse,
  type DescribeAclsResponseDescribeAclsResource,
} from '@millrace/protocol/messages/describe-acls';
import { onCluster } from '../access/guard.js';
import { type NodeHandler, nodeHandler } from './handler.js';

export const describeAcls: NodeHandler = nodeHandler(describeAclsApi, {
  permission: onCluster(AclOperation.DESCRIBE, (errorCode) => refuse(errorCode, null)),
  handle({ authorizer, image }, filter): DescribeAclsResponse {
    if (authorizer === null) return refuse(ErrorCode.SECURITY_DISABLED, 'No Authorizer is configured on the broker');
    const problem = aclFilterProblem(filter);
    if (problem !== null) return refuse(ErrorCode.INVALID_REQUEST, problem);
    const entries = [...image.acls.values()].filter((entry) => matchesAcl(filter, entry));
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, resources: byResource(entries) };
  },
});

function refuse(errorCode: number, errorMessage: string | null): DescribeAclsResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage, resources: [] };
}

function byResource(entries: readonly AccessControlEntry[]): DescribeAclsResponseDescribeAclsResource[] {
  const resources = new Map<string, DescribeAclsResponseDescribeAclsResource>();
  for (const { resourceType, resourceName, patternType, principal, host, operation, permissionType } of entries) {
    const key = `${resourceType} ${patternType} ${resourceName}`;
    const resource = resources.get(key) ?? { resourceType, resourceName, patternType, acls: [] };
    resources.set(key, resource);
    resource.acls.push({ principal, host, operation, permissionType });
  }
  return [...resources.values()];
}
