/** CreateAcls (KIP-140): adds ACLs. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { createAclsApi, type CreateAclsRequest, type CreateAclsResponse } from '@millrace/protocol/messages/create-acls';
import { onCluster } from '../access/guard.js';
import { aclFields, change } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler, NO_AUTHORIZER, unchanged } from './shared/controller.js';

export const createAcls: ControllerHandler = controllerHandler(createAclsApi, {
  permission: onCluster(AclOperation.ALTER, refuse),
  decide: (controller, request, details) =>
    details.hasAuthorizer ? controller.createAcls(request, details) : unchanged(refuse(ErrorCode.SECURITY_DISABLED, request)),
  refuse,
  changes: ({ creations }, { results }) =>
    creations.map((acl, index) => change('create ACL', results[index] ?? {}, aclFields(acl, acl.resourcePatternType))),
});

function refuse(errorCode: number, { creations }: CreateAclsRequest): CreateAclsResponse {
  const errorMessage = errorCode === ErrorCode.SECURITY_DISABLED ? NO_AUTHORIZER : null;
  return { throttleTimeMs: 0, results: creations.map(() => ({ errorCode, errorMessage })) };
}
