/** DeleteGroups: deletes empty groups and all their offsets. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { DeleteGroupsRequest, DeleteGroupsResponse } from '@millrace/protocol/messages/delete-groups';
import type { CoordinatorRecord } from '../../records.js';
import type { Decision, GroupContext, GroupEvent } from '../decision.js';
import type { Groups } from '../groups.js';
import { offsetTombstones } from '../offsets/offset-records.js';
import { groupTombstone } from './group-metadata.js';

type Result = DeleteGroupsResponse['results'][number];

export function deleteGroups(groups: Groups, request: Decoded<DeleteGroupsRequest>, context: GroupContext): Decision {
  const records: CoordinatorRecord[] = [];
  const events: GroupEvent[] = [];
  const results: Result[] = [];
  for (const groupId of new Set(request.groupsNames)) {
    const errorCode = validate(groups, groupId);
    results.push({ groupId, errorCode, errorMessage: errorCode === ErrorCode.GROUP_ID_NOT_FOUND ? `Group ${groupId} not found.` : null });
    if (errorCode !== ErrorCode.NONE) continue;
    for (const record of [...offsetTombstones(groups.offsets, groupId), ...groupTombstones(groups, groupId)]) records.push(record);
    events.push({ type: 'classic-group-removed', groupId });
  }
  const body: DeleteGroupsResponse = { throttleTimeMs: 0, results };
  return { records, events, responses: [{ token: context.token, body }], deadlines: [] };
}

function validate(groups: Groups, groupId: string): ErrorCode {
  const other = groups.logged(groupId);
  if (other !== null) return other.hasMembers ? ErrorCode.NON_EMPTY_GROUP : ErrorCode.NONE;
  const group = groups.classic(groupId);
  if (group === null) return ErrorCode.GROUP_ID_NOT_FOUND;
  return group.state === 'Empty' ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
}

function groupTombstones(groups: Groups, groupId: string): CoordinatorRecord[] {
  return groups.logged(groupId)?.tombstones() ?? [groupTombstone(groupId)];
}
