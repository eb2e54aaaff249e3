/** ListGroups: all groups, or those in some states and of some types. The filters ignore case. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { ListGroupsRequest, ListGroupsResponse } from '@millrace/protocol/messages/list-groups';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import type { LoggedGroup } from '../logged-group.js';
import type { Groups } from '../groups.js';
import type { ClassicGroup } from './classic-group.js';

interface Listed {
  readonly groupId: string;
  readonly protocolType: string;
  readonly groupState: string;
  readonly groupType: string;
}

export function listGroups(groups: Groups, request: Decoded<ListGroupsRequest>, context: GroupContext): Decision {
  // Kafka's filter for streams groups that lack topics is `not_ready`, and their state is NotReady.
  const states = new Set(request.statesFilter.map((state) => state.trim().toLowerCase().replace('_', '')));
  const types = new Set(request.typesFilter.map((type) => type.trim().toLowerCase()));
  const all = [...groups.classicGroups().map(listed), ...[...groups.loggedGroups()].map(listedOther)];
  const wanted = all.filter(
    (group) =>
      (states.size === 0 || states.has(group.groupState.toLowerCase())) && (types.size === 0 || types.has(group.groupType.toLowerCase())),
  );
  const body: ListGroupsResponse = { throttleTimeMs: 0, errorCode: ErrorCode.NONE, groups: wanted };
  return respondOnly(context, body);
}

function listed(group: ClassicGroup): Listed {
  return { groupId: group.groupId, protocolType: group.protocolType ?? '', groupState: group.state, groupType: 'classic' };
}

function listedOther(group: LoggedGroup): Listed {
  return { groupId: group.groupId, protocolType: group.type, groupState: group.state, groupType: group.type };
}
