/** DescribeAcls: the ACLs that match a filter. */
import type { AccessControlEntry } from '@millrace/metadata';
import { matchesAcl } from '@millrace/metadata/authorizer';
import { ErrorCode } from '@millrace/protocol';
import {
  describeAclsRequest,
  describeAclsResponse,
  type DescribeAclsResponse,
  type DescribeAclsResponseDescribeAclsResource,
} from '@millrace/protocol/messages/describe-acls';
import { type AnyHandler, handler } from './handler.js';

export const describeAcls: AnyHandler = handler({
  request: describeAclsRequest,
  response: describeAclsResponse,
  next: 'after-response',
  handle({ authorizer, image }, filter): DescribeAclsResponse {
    if (authorizer === null) {
      const errorMessage = 'No Authorizer is configured on the broker';
      return { throttleTimeMs: 0, errorCode: ErrorCode.SECURITY_DISABLED, errorMessage, resources: [] };
    }
    const entries = [...image.acls.values()].filter((entry) => matchesAcl(filter, entry));
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, resources: byResource(entries) };
  },
});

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
