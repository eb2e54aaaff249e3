/** SyncGroup (KIP-345, KIP-559): the response comes when the leader's assignment is in the log. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { syncGroupApi, type SyncGroupResponse } from '@millrace/protocol/messages/sync-group';
import { onGroup } from '../access/guard.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

/** From this version on a member must name its protocol (KIP-559). */
const FIRST_VERSION_WITH_PROTOCOL = 5;
const noAssignment = new Uint8Array(0);

export const syncGroup: AnyHandler = handler(syncGroupApi, {
  permission: onGroup(AclOperation.READ, refuse),
  handle(node, request, context): SyncGroupResponse | Promise<SyncGroupResponse> {
    const saysProtocol = request.protocolType !== null && request.protocolName !== null;
    if (context.apiVersion >= FIRST_VERSION_WITH_PROTOCOL && !saysProtocol) return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    return node.groups.handleFromMember<SyncGroupResponse>(
      request,
      context.connection,
      (core, given) => core.syncGroup(request, groupContext(context, given)),
      refuse,
    );
  },
});

function refuse(errorCode: number): SyncGroupResponse {
  return { errorCode, assignment: noAssignment };
}
