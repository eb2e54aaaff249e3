/** DeleteAcls (KIP-140): deletes the ACLs that match filters. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { deleteAclsApi, type DeleteAclsRequest, type DeleteAclsResponse } from '@millrace/protocol/messages/delete-acls';
import { onCluster } from '../access/guard.js';
import { aclFields, change } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler, NO_AUTHORIZER, unchanged } from './shared/controller.js';
import { atMost } from './shared/request-limits.js';

/** Each filter is compared with all ACLs. */
const MAX_ACL_FILTERS = 10_000;

export const deleteAcls: ControllerHandler = controllerHandler(deleteAclsApi, {
  permission: onCluster(AclOperation.ALTER, refuse),
  decide: (controller, request, { hasAuthorizer }) =>
    hasAuthorizer ? controller.deleteAcls(request) : unchanged(refuse(ErrorCode.SECURITY_DISABLED, request)),
  refuse,
  problem: atMost('filters', MAX_ACL_FILTERS),
  changes: ({ filters }, { filterResults }) =>
    filterResults.flatMap((result, index) =>
      result.errorCode === ErrorCode.NONE
        ? result.matchingAcls.map((acl) => change('delete ACL', acl, aclFields(acl, acl.patternType)))
        : change('delete ACL', result, { resourceName: filters[index]?.resourceNameFilter, aclPrincipal: filters[index]?.principalFilter }),
    ),
});

function refuse(errorCode: number, { filters }: DeleteAclsRequest): DeleteAclsResponse {
  const errorMessage = errorCode === ErrorCode.SECURITY_DISABLED ? NO_AUTHORIZER : null;
  return { throttleTimeMs: 0, filterResults: filters.map(() => ({ errorCode, errorMessage, matchingAcls: [] })) };
}
