/** ShareAcknowledge (KIP-932): a member of a share group has processed records, or gives them back. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { shareAcknowledgeApi, type ShareAcknowledgeResponse } from '@millrace/protocol/messages/share-acknowledge';
import { onGroup } from '../access/guard.js';
import { nodeEndpoints } from '../metadata/endpoints.js';
import { FINAL_EPOCH, INITIAL_EPOCH } from '../share-groups/share-sessions.js';
import { type AnyHandler, handler } from './handler.js';
import {
  acknowledgeAll,
  byTopic,
  endSession,
  leadersOf,
  noLeader,
  refusedInSession,
  refusedMember,
  tagsOfResult,
} from './shared/share-sessions.js';

export const shareAcknowledge: AnyHandler = handler(shareAcknowledgeApi, {
  // The handler checks the topics, because a session has more than the request names.
  permission: onGroup(AclOperation.READ, refusedInSession),
  async handle(node, request, context): Promise<ShareAcknowledgeResponse> {
    const { groupId, memberId, shareSessionEpoch } = request;
    const refused = refusedMember(node, groupId, memberId);
    if (refused !== null) return refusedInSession(refused);
    const session =
      shareSessionEpoch === INITIAL_EPOCH
        ? ErrorCode.INVALID_SHARE_SESSION_EPOCH
        : node.shareGroups.sessions.continue(groupId!, memberId!, shareSessionEpoch);
    if (typeof session === 'number') return refusedInSession(session);
    const results = await acknowledgeAll(node, session, request, context);
    if (shareSessionEpoch === FINAL_EPOCH) await endSession(node, session, request, context);
    const responses = byTopic(results, (result) => ({
      partitionIndex: result.partition,
      errorCode: result.errorCode,
      errorMessage: result.errorCode === ErrorCode.NONE ? null : result.errorMessage,
      currentLeader: result.leader ?? noLeader,
      unknownTags: tagsOfResult(result),
    }));
    return {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      acquisitionLockTimeoutMs: node.shareGroups.settingsOf(session.groupId).limits.lockMs,
      responses,
      nodeEndpoints: nodeEndpoints(node.image, context.listenerName, leadersOf(results)),
    };
  },
});
