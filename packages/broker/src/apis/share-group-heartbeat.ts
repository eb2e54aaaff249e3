/** ShareGroupHeartbeat (KIP-932): a member joins a share group, gets its partitions, and leaves. */
import type { ShareGroupHeartbeatResult } from '@millrace/coordinator';
import { ErrorCode, errorMessage, requestsShareRules, shareRulesTag } from '@millrace/protocol/internal';
import { shareGroupHeartbeatApi, type ShareGroupHeartbeatResponse } from '@millrace/protocol/messages/share-group-heartbeat';
import { beginShareStates } from '../share-groups/share-group-states.js';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { maySubscribe, refusedGroupHeartbeat } from './shared/consumer-groups.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

export const shareGroupHeartbeat: AnyHandler = handler(shareGroupHeartbeatApi, {
  permission: maySubscribe,
  async handle(node, request, context): Promise<ShareGroupHeartbeatResponse> {
    if (!supportsShareGroups(node)) return failure(ErrorCode.UNSUPPORTED_VERSION).response;
    const { response, initialize } = await node.groups.handleFromMember<ShareGroupHeartbeatResult>(
      request,
      context.connection,
      (core, given) => core.shareGroupHeartbeat(request, groupContext(context, given)),
      failure,
    );
    // The member gets these partitions with a later heartbeat.
    if (initialize.length > 0) {
      beginShareStates(node, request.groupId, initialize).catch((error: unknown) => {
        node.platform.logger.error(`cannot begin the state of share group ${request.groupId}`, { error: String(error) });
      });
    }
    const timed = node.groups.withNextHeartbeat('share', request, response);
    if (response.errorCode !== ErrorCode.NONE || !requestsShareRules(request)) return timed;
    return { ...timed, unknownTags: [...(response.unknownTags ?? []), shareRulesTag(node.shareGroups.rulesOf(request.groupId))] };
  },
});

function failure(errorCode: number): ShareGroupHeartbeatResult {
  return { response: { ...refusedGroupHeartbeat(errorCode), errorMessage: errorMessage(errorCode) }, initialize: [] };
}
