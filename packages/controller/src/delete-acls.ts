/** DeleteAcls: deletes the ACLs that match filters. */
import { metadataRecord } from '@millrace/metadata';
import { type AclFilter, matchesAcl } from '@millrace/metadata/authorizer';
import { aclName, AclOperation, AclPatternType, AclPermission, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import type {
  DeleteAclsRequest,
  DeleteAclsResponse,
  DeleteAclsResponseDeleteAclsFilterResult,
} from '@millrace/protocol/messages/delete-acls';
import type { ControllerState } from './controller-state.js';
import type { Decision } from './decision.js';

const MAX_RECORDS = 10_000;

export function deleteAcls(state: ControllerState, request: DeleteAclsRequest): Decision<DeleteAclsResponse> {
  const ids = new Set<string>();
  const filterResults = request.filters.map((given): DeleteAclsResponseDeleteAclsFilterResult => {
    const filter = { ...given, patternTypeFilter: given.patternTypeFilter ?? AclPatternType.LITERAL };
    const problem = aclFilterProblem(filter);
    if (problem !== null) return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: problem, matchingAcls: [] };
    const matching = [...state.image.acls.values()].filter((entry) => matchesAcl(filter, entry));
    if (ids.size + matching.length > MAX_RECORDS) {
      const errorMessage = `Cannot remove more than ${MAX_RECORDS} acls in a single delete operation.`;
      return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage, matchingAcls: [] };
    }
    for (const { id } of matching) ids.add(id);
    const matchingAcls = matching.map(({ id: _, ...entry }) => ({ errorCode: ErrorCode.NONE, errorMessage: null, ...entry }));
    return { errorCode: ErrorCode.NONE, errorMessage: null, matchingAcls };
  });
  const records = Array.from(ids, (id) => metadataRecord('RemoveAccessControlEntryRecord', 0, { id }));
  return { records, events: [], response: { throttleTimeMs: 0, filterResults } };
}

/** A filter with an unknown code matches nothing, which would look like a cluster without such ACLs. */
export function aclFilterProblem({ resourceTypeFilter, patternTypeFilter, operation, permissionType }: AclFilter): string | null {
  const isUnknown = (codes: Readonly<Record<string, number>>, code: number): boolean => aclName(codes, code) === 'UNKNOWN';
  if (isUnknown(AclResourceType, resourceTypeFilter) || isUnknown(AclPatternType, patternTypeFilter)) return 'Unknown patternFilter.';
  return isUnknown(AclOperation, operation) || isUnknown(AclPermission, permissionType) ? 'Unknown entryFilter.' : null;
}
