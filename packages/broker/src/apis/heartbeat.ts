/** Heartbeat of a classic member. */
import { AclOperation } from '@millrace/protocol/internal';
import { heartbeatApi, type HeartbeatResponse } from '@millrace/protocol/messages/heartbeat';
import { onGroup } from '../access/guard.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

export const heartbeat: AnyHandler = handler(heartbeatApi, {
  permission: onGroup(AclOperation.READ, refuse),
  handle(node, request, context): Promise<HeartbeatResponse> {
    return node.groups.handle<HeartbeatResponse>(
      request.groupId,
      (core, given) => core.heartbeat(request, groupContext(context, given)),
      refuse,
    );
  },
});

function refuse(errorCode: number): HeartbeatResponse {
  return { throttleTimeMs: 0, errorCode };
}
