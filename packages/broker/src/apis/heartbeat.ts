/** Heartbeat of a classic member. */
import { AclOperation, nextHeartbeatTag } from '@millrace/protocol/internal';
import { heartbeatApi, type HeartbeatResponse } from '@millrace/protocol/messages/heartbeat';
import { onGroup } from '../access/guard.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

export const heartbeat: AnyHandler = handler(heartbeatApi, {
  permission: onGroup(AclOperation.READ, refuse),
  async handle(node, request, context): Promise<HeartbeatResponse> {
    const response = await node.groups.handleFromMember<HeartbeatResponse>(
      request,
      context.connection,
      (core, given) => core.heartbeat(request, groupContext(context, given)),
      refuse,
    );
    const nextMs = node.groups.nextHeartbeatMs(request);
    return nextMs === Infinity ? response : { ...response, unknownTags: [nextHeartbeatTag(nextMs)] };
  },
});

function refuse(errorCode: number): HeartbeatResponse {
  return { throttleTimeMs: 0, errorCode };
}
