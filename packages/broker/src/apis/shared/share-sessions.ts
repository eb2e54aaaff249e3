/** What ShareFetch and ShareAcknowledge share: the member, its session, and its acknowledgements. */
import {
  type AcknowledgementDetails,
  acknowledgementDetailsOf,
  AclOperation,
  AclResourceType,
  ErrorCode,
  errorMessage,
  hasTag,
  ProtocolError,
  refusedRecordsTag,
  type Tagged,
  type UnknownTag,
} from '@millrace/protocol/internal';
import type { ShareAcknowledgeRequestAcknowledgementBatch, ShareAcknowledgeResponse } from '@millrace/protocol/messages/share-acknowledge';
import type { ShareFetchResponse } from '@millrace/protocol/messages/share-fetch';
import { currentLeader } from '../../metadata/endpoints.js';
import type { AcknowledgeOutcome } from '../../share-groups/led-share-partition.js';
import { supportsShareGroups } from '../../share-groups/share-groups.js';
import type { ShareSession } from '../../share-groups/share-sessions.js';
import type { RequestContext } from '../handler.js';
import type { BrokerServices } from '../services.js';

const MAX_MEMBER_ID_LENGTH = 36;
const REJECT = 3;
const RENEW = 4;

export function refusedInSession(errorCode: number): ShareAcknowledgeResponse & ShareFetchResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage: errorMessage(errorCode),
    acquisitionLockTimeoutMs: 0,
    responses: [],
    nodeEndpoints: [],
  };
}

/** A session ends with its connection, unless the member ends it first. */
export function closeListenerOf({ groupId, memberId }: ShareSession): string {
  return `share session ${memberId} of ${groupId}`;
}

export async function endSession(
  node: BrokerServices,
  session: ShareSession,
  request: Tagged,
  { connection }: RequestContext,
): Promise<void> {
  connection.closeListeners.delete(closeListenerOf(session));
  await node.shareGroups.release(session, node.shareMetrics, hasTag(request, 'uncountedClose'));
}

export interface Leader {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

export const noLeader: Leader = { leaderId: 0, leaderEpoch: 0 };

export interface AcknowledgeResult extends AcknowledgeOutcome {
  readonly topicId: string;
  readonly partition: number;
  /** The leader, if the client must go there. */
  readonly leader: Leader | null;
}

/** Returns an error code for the whole request, or null. */
export function refusedMember(node: BrokerServices, groupId: string | null, memberId: string | null): ErrorCode | null {
  if (!supportsShareGroups(node)) return ErrorCode.UNSUPPORTED_VERSION;
  const isValid = groupId !== null && memberId !== null && memberId !== '' && memberId.length <= MAX_MEMBER_ID_LENGTH;
  return isValid ? null : ErrorCode.INVALID_REQUEST;
}

/**
 * Whether the client may read a topic. An unknown topic gets another error.
 * @param partitions returns the number of its partitions, for the audit log
 */
export function mayRead({ image }: BrokerServices, topicId: string, { access }: RequestContext, partitions: () => number): boolean {
  const name = image.topicById(topicId)?.name;
  return name === undefined || access.allows(AclOperation.READ, AclResourceType.TOPIC, name, true, partitions);
}

interface AcknowledgedPartition extends Tagged {
  readonly partitionIndex: number;
  readonly acknowledgementBatches: ShareAcknowledgeRequestAcknowledgementBatch[];
}

interface AcknowledgingRequest extends Tagged {
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly AcknowledgedPartition[] }[];
  readonly isRenewAck: boolean;
}

/** Passes on the acknowledgements of a ShareAcknowledge or ShareFetch request. */
export function acknowledgeAll(
  node: BrokerServices,
  session: ShareSession,
  request: AcknowledgingRequest,
  context: RequestContext,
): Promise<AcknowledgeResult[]> {
  const mostType = context.apiVersion >= 2 && request.isRenewAck ? RENEW : REJECT;
  const isOfWorker = hasTag(request, 'shareWorker');
  const results = request.topics.flatMap(({ topicId, partitions }) => {
    const topic = node.image.topicById(topicId)?.name;
    const isAllowed = mayRead(node, topicId, context, () => partitions.length);
    return partitions.map(async (acknowledged): Promise<AcknowledgeResult> => {
      const { partitionIndex: partition, acknowledgementBatches: batches } = acknowledged;
      const details = isOfWorker ? detailsOf(acknowledged) : null;
      const result =
        details === 'invalid' || !areValid(batches, mostType)
          ? refusal(ErrorCode.INVALID_REQUEST)
          : isAllowed
            ? await node.shareGroups.acknowledge(node, session, topicId, partition, batches, details)
            : refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      if (topic !== undefined) node.trafficMetrics.shareAcknowledged(topic, result.errorCode === ErrorCode.NONE);
      if (result.errorCode === ErrorCode.NONE) countRecords(node, batches);
      return { topicId, partition, ...result, leader: otherLeader(node, topicId, partition, result.errorCode) };
    });
  });
  return Promise.all(results);
}

/** For the partition of a response. */
export function tagsOfResult(result: AcknowledgeResult | undefined): UnknownTag[] {
  return result?.refused === undefined ? [] : [refusedRecordsTag(result.refused)];
}

function detailsOf(partition: Tagged): AcknowledgementDetails | 'invalid' {
  try {
    return acknowledgementDetailsOf(partition);
  } catch (error) {
    if (error instanceof ProtocolError) return 'invalid';
    throw error;
  }
}

function refusal(errorCode: ErrorCode): AcknowledgeOutcome {
  return { errorCode, errorMessage: errorMessage(errorCode) };
}

function countRecords({ shareMetrics }: BrokerServices, batches: readonly ShareAcknowledgeRequestAcknowledgementBatch[]): void {
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    const [first = 0] = acknowledgeTypes;
    if (acknowledgeTypes.length === 1) shareMetrics.acknowledged(first, lastOffset - firstOffset + 1);
    else for (const type of acknowledgeTypes) shareMetrics.acknowledged(type, 1);
  }
}

/** The ranges must be in order, and have a type for each record or one for all. */
function areValid(batches: readonly ShareAcknowledgeRequestAcknowledgementBatch[], mostType: number): boolean {
  let end = -1;
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    const hasTypes = acknowledgeTypes.length === 1 || acknowledgeTypes.length === lastOffset - firstOffset + 1;
    if (firstOffset > lastOffset || firstOffset < end || !hasTypes) return false;
    if (acknowledgeTypes.some((type) => type < 0 || type > mostType)) return false;
    end = lastOffset;
  }
  return true;
}

export function otherLeader({ image }: BrokerServices, topicId: string, partition: number, errorCode: number): Leader | null {
  const hasMoved = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH;
  return hasMoved ? currentLeader(image.topicById(topicId), partition) : null;
}

export function leadersOf(results: readonly { readonly leader: Leader | null }[]): number[] {
  return results.flatMap(({ leader }) => (leader === null ? [] : [leader.leaderId]));
}

export function byTopic<One extends { readonly topicId: string }, Result>(
  items: readonly One[],
  resultOf: (item: One) => Result,
): { topicId: string; partitions: Result[] }[] {
  const topics = new Map<string, { topicId: string; partitions: Result[] }>();
  for (const item of items) {
    const topic = topics.get(item.topicId) ?? { topicId: item.topicId, partitions: [] };
    topics.set(item.topicId, topic);
    topic.partitions.push(resultOf(item));
  }
  return [...topics.values()];
}
