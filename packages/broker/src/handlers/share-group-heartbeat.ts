/** ShareGroupHeartbeat (KIP-932): a member joins a share group, gets its partitions, and leaves. */
import type { ShareGroupHeartbeatResult } from '@millrace/coordinator';
import { type Decoded, ErrorCode, errorMessage } from '@millrace/protocol';
import {
  shareGroupHeartbeatRequest,
  type ShareGroupHeartbeatRequest,
  shareGroupHeartbeatResponse,
  type ShareGroupHeartbeatResponse,
} from '@millrace/protocol/messages/share-group-heartbeat';
import type { BrokerServices } from '../node/broker-services.js';
import { beginShareStates } from '../share-groups/share-group-states.js';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const shareGroupHeartbeat: AnyHandler = handler({
  request: shareGroupHeartbeatRequest,
  response: shareGroupHeartbeatResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<ShareGroupHeartbeatRequest>,
    context: RequestContext,
  ): Promise<ShareGroupHeartbeatResponse> {
    if (!supportsShareGroups(node)) return failure(ErrorCode.UNSUPPORTED_VERSION).response;
    const { response, initialize } = await node.groups.handle<ShareGroupHeartbeatResult>(
      request.groupId,
      (core, given) => core.shareGroupHeartbeat(request, groupContext(context, given)),
      failure,
    );
    // The member gets these partitions with a later heartbeat.
    if (initialize.length > 0) {
      beginShareStates(node, request.groupId, initialize).catch((error: unknown) => {
        node.platform.logger.error(`cannot begin the state of share group ${request.groupId}`, { error: String(error) });
      });
    }
    return response;
  },
});

function failure(errorCode: number): ShareGroupHeartbeatResult {
  const response = { throttleTimeMs: 0, errorCode, errorMessage: errorMessage(errorCode), memberEpoch: 0, heartbeatIntervalMs: 0 };
  return { response, initialize: [] };
}
