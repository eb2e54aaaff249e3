/** JoinGroup (KIP-394, KIP-345, KIP-814): the response comes when all members have joined. */
import { AclOperation } from '@millrace/protocol/internal';
import { joinGroupApi, type JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import { onGroup } from '../access/guard.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';
import { atMost } from './shared/request-limits.js';

/** Each protocol is compared with those of all members. */
const MAX_PROTOCOLS = 100;

export const joinGroup: AnyHandler = handler(joinGroupApi, {
  permission: onGroup(AclOperation.READ, (errorCode, _, apiVersion) => refuse(errorCode, '', apiVersion)),
  handle(node, request, context): Promise<JoinGroupResponse> {
    return node.groups.handleFromMember<JoinGroupResponse>(
      request,
      context.connection,
      (core, given) => core.joinGroup(request, groupContext(context, given)),
      (errorCode) => refuse(errorCode, request.memberId, context.apiVersion),
    );
  },
  problem: atMost('protocols', MAX_PROTOCOLS),
});

function refuse(errorCode: number, memberId: string, apiVersion: number): JoinGroupResponse {
  return { errorCode, protocolName: apiVersion >= 7 ? null : '', leader: '', memberId, members: [] };
}
