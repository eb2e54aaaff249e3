/** ShareFetch (KIP-932): a member of a share group acquires records, and can acknowledge earlier ones in the same request. */
import { sleep } from '@millrace/platform/waiting';
import {
  AclOperation,
  type Decoded,
  ErrorCode,
  errorMessage,
  hasTag,
  recordLocksTag,
  runStateOf,
  tagOfBytes,
} from '@millrace/protocol/internal';
import { shareFetchApi, type ShareFetchRequest, type ShareFetchResponse } from '@millrace/protocol/messages/share-fetch';
import { occurrences, onGroup, split } from '../access/guard.js';
import { nodeEndpoints } from '../metadata/endpoints.js';
import type { BrokerServices } from './services.js';
import { type FetchedPartition, ShareFetch } from '../share-groups/share-fetch.js';
import {
  addPartitions,
  newPartitions,
  FINAL_EPOCH,
  INITIAL_EPOCH,
  removePartitions,
  type ShareSession,
  type TopicPartitionIds,
} from '../share-groups/share-sessions.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import {
  acknowledgeAll,
  type AcknowledgeResult,
  byTopic,
  closeListenerOf,
  endSession,
  leadersOf,
  mayRead,
  noLeader,
  otherLeader,
  refusedInSession,
  refusedMember,
  tagsOfResult,
} from './shared/share-sessions.js';

const STRICT = 1;
const noRecords = new Uint8Array(0);

interface Fetched {
  readonly fetched: readonly FetchedPartition[];
  /** The partitions whose window is full. Empty unless the client has asked for them. */
  readonly full: TopicPartitionIds;
}

export const shareFetch: AnyHandler = handler(shareFetchApi, {
  // The handler checks the topics, because a session has more than the request names.
  permission: onGroup(AclOperation.READ, refusedInSession),
  async handle(node, request, context): Promise<ShareFetchResponse> {
    const refused = refusedMember(node, request.groupId, request.memberId) ?? invalidRenewal(request);
    if (refused !== null) return refusedInSession(refused);
    const session = openSession(node, request, context);
    if (session === ErrorCode.SHARE_SESSION_LIMIT_REACHED) {
      // Otherwise the client would ask again at once.
      await sleep(node.platform.timers, Math.max(0, request.maxWaitMs), { keepAlive: false });
    }
    if (typeof session === 'number') return refusedInSession(session);
    session.runState = runStateOf(request);
    const withAcknowledgements = request.topics
      .map(({ topicId, partitions }) => ({ topicId, partitions: partitions.filter((one) => one.acknowledgementBatches.length > 0) }))
      .filter(({ partitions }) => partitions.length > 0);
    const isFinal = request.shareSessionEpoch === FINAL_EPOCH;
    const [acknowledged, fetched] = await Promise.all([
      acknowledgeAll(node, session, { ...request, topics: withAcknowledgements }, context),
      isFinal || request.isRenewAck ? { fetched: [], full: [] } : fetchRecords(node, session, request, context),
    ]);
    if (isFinal) await endSession(node, session, request, context);
    const response = respond(node, session, fetched, acknowledged, context);
    if (!hasTag(request, 'shareWorker')) return response;
    return { ...response, unknownTags: [recordLocksTag(node.shareGroups.settingsOf(session.groupId).limits.recordLocks)] };
  },
});

/** A request that extends locks fetches nothing. */
function invalidRenewal({ isRenewAck, maxBytes, minBytes, maxRecords, maxWaitMs }: Decoded<ShareFetchRequest>): ErrorCode | null {
  return isRenewAck && (maxBytes !== 0 || minBytes !== 0 || maxRecords !== 0 || maxWaitMs !== 0) ? ErrorCode.INVALID_REQUEST : null;
}

function openSession(node: BrokerServices, request: Decoded<ShareFetchRequest>, { connection }: RequestContext): ShareSession | ErrorCode {
  const { shareGroups } = node;
  const { shareSessionEpoch, topics } = request;
  const [groupId, memberId] = [request.groupId!, request.memberId!];
  const partitions: TopicPartitionIds = topics.flatMap(({ topicId, partitions: named }) =>
    named.map(({ partitionIndex }) => ({ topicId, partition: partitionIndex })),
  );
  if (shareSessionEpoch !== INITIAL_EPOCH) {
    const session = shareGroups.sessions.continue(groupId, memberId, shareSessionEpoch);
    if (typeof session === 'number' || shareSessionEpoch === FINAL_EPOCH) return session;
    if (!shareGroups.sessions.hasRoomFor(newPartitions(session, partitions))) return ErrorCode.SHARE_SESSION_LIMIT_REACHED;
    addPartitions(session, partitions);
    for (const { topicId, partitions: forgotten } of request.forgottenTopicsData)
      removePartitions(
        session,
        forgotten.map((partition) => ({ topicId, partition })),
      );
    return session;
  }
  const hasAcknowledgements = topics.some((topic) => topic.partitions.some((one) => one.acknowledgementBatches.length > 0));
  if (hasAcknowledgements) return ErrorCode.INVALID_REQUEST;
  const session = shareGroups.sessions.begin(groupId, memberId, partitions);
  if (session === null) return ErrorCode.SHARE_SESSION_LIMIT_REACHED;
  connection.closeListeners.set(closeListenerOf(session), () => {
    shareGroups.release(session, node.shareMetrics).catch((error: unknown) => {
      node.platform.logger.error(`cannot release the records of member ${memberId} of group ${groupId}`, { error: String(error) });
    });
  });
  return session;
}

async function fetchRecords(
  node: BrokerServices,
  session: ShareSession,
  request: Decoded<ShareFetchRequest>,
  context: RequestContext,
): Promise<Fetched> {
  const partitions = [...session.partitions.values()];
  // Each fetch checks all topics of the session, because the ACLs may have changed since it began.
  const isReadable = new Map<string, boolean>();
  const references = occurrences(partitions, ({ topicId }) => topicId);
  for (const { topicId } of partitions)
    if (!isReadable.has(topicId))
      isReadable.set(
        topicId,
        mayRead(node, topicId, context, () => references(topicId)),
      );
  const { allowed, denied } = split(partitions, ({ topicId }) => isReadable.get(topicId) === true);
  const options = {
    maxWaitMs: request.maxWaitMs,
    minBytes: request.minBytes,
    maxBytes: Math.min(request.maxBytes, node.settings.fetchMaxBytes),
    maxRecords: request.maxRecords,
    batchSize: request.batchSize,
    isStrict: request.shareAcquireMode === STRICT,
    takesBatchParts: hasTag(request, 'shareWorker'),
    maxDeliveryCount: session.runState?.maxDeliveryCount,
  };
  const fetch = new ShareFetch(node, session, allowed, options);
  const fetched = await fetch.run(context.connection);
  const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const refused = denied.map(({ topicId, partition }) => ({ topicId, partition, errorCode, records: noRecords, acquired: [] }));
  return { fetched: [...fetched, ...refused], full: hasTag(request, 'shareWorker') ? fetch.fullPartitions() : [] };
}

function respond(
  node: BrokerServices,
  session: ShareSession,
  { fetched, full }: Fetched,
  acknowledged: readonly AcknowledgeResult[],
  context: RequestContext,
): ShareFetchResponse {
  for (const { topicId, errorCode } of fetched) {
    const topic = node.image.topicById(topicId)?.name;
    if (topic !== undefined) node.trafficMetrics.shareFetched(topic, errorCode === ErrorCode.NONE);
  }
  const keyOf = ({ topicId, partition }: { topicId: string; partition: number }): string => `${topicId}:${partition}`;
  const results = new Map(fetched.map((one) => [keyOf(one), one]));
  const acknowledgements = new Map(acknowledged.map((one) => [keyOf(one), one]));
  const fullPartitions = new Map(full.map((one) => [keyOf(one), one]));
  const named = new Set([...results.keys(), ...acknowledgements.keys(), ...fullPartitions.keys()]);
  for (const [key, partition] of [...session.partitions]) {
    if (partition.mustRespond) named.add(key);
    const hasFailed = (results.get(key)?.errorCode ?? ErrorCode.NONE) !== ErrorCode.NONE;
    partition.mustRespond = hasFailed;
    if (results.has(key) && !hasFailed) {
      // The next fetch begins with the other partitions.
      session.partitions.delete(key);
      session.partitions.set(key, partition);
    }
  }
  const partitions = [...named].map((key) => {
    const ids = results.get(key) ?? acknowledgements.get(key) ?? fullPartitions.get(key) ?? session.partitions.get(key)!;
    const { errorCode = ErrorCode.NONE, records = noRecords, acquired = [] } = results.get(key) ?? {};
    const leader = otherLeader(node, ids.topicId, ids.partition, errorCode);
    return {
      topicId: ids.topicId,
      partition: ids.partition,
      errorCode,
      records,
      acquired,
      leader,
      acknowledgement: acknowledgements.get(key),
      isFull: fullPartitions.has(key),
    };
  });
  const responses = byTopic(partitions, ({ partition, errorCode, records, acquired, leader, acknowledgement, isFull }) => ({
    partitionIndex: partition,
    errorCode,
    errorMessage: errorCode === ErrorCode.NONE ? null : errorMessage(errorCode),
    acknowledgeErrorCode: acknowledgement?.errorCode ?? ErrorCode.NONE,
    acknowledgeErrorMessage: (acknowledgement?.errorCode ?? ErrorCode.NONE) === ErrorCode.NONE ? null : acknowledgement!.errorMessage,
    currentLeader: leader ?? acknowledgement?.leader ?? noLeader,
    records,
    acquiredRecords: [...acquired],
    unknownTags: [...tagsOfResult(acknowledgement), ...(isFull ? [tagOfBytes('windowFull')] : [])],
  }));
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    acquisitionLockTimeoutMs: node.shareGroups.settingsOf(session.groupId).limits.lockMs,
    responses,
    nodeEndpoints: nodeEndpoints(node.image, context.listenerName, leadersOf([...partitions, ...acknowledged])),
  };
}
