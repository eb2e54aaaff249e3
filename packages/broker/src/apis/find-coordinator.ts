/** FindCoordinator (KIP-699): the coordinator of a group, of a transactional ID, or of a share partition (KIP-932). */
import { AclOperation, AclResourceType, ErrorCode, errorMessage } from '@millrace/protocol/internal';
import {
  findCoordinatorApi,
  type FindCoordinatorResponse,
  type FindCoordinatorResponseCoordinator,
} from '@millrace/protocol/messages/find-coordinator';
import { denied, deniedCode, split } from '../access/guard.js';
import { ensureGroupMetadataTopic, ensureShareGroupStateTopic, ensureTransactionStateTopic } from '../metadata/auto-create-topics.js';
import type { BrokerServices } from './services.js';
import { endpointOf } from '../metadata/endpoints.js';
import { GROUP_METADATA_TOPIC, SHARE_GROUP_STATE_TOPIC, TRANSACTION_STATE_TOPIC } from '../internal-topics.js';
import { isShareCoordinatorKey } from '../coordinators/share-coordinators.js';
import { findPartition } from '../replication/find-partition.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

/** The resource that a client needs for each type of coordinator. */
const coordinated: readonly number[] = [AclResourceType.GROUP, AclResourceType.TRANSACTIONAL_ID, AclResourceType.CLUSTER];
const GROUP = 0;
const TRANSACTION = 1;
const SHARE = 2;
const FIRST_VERSION_WITH_SHARE = 6;

export const findCoordinator: AnyHandler = handler(findCoordinatorApi, {
  permission(access, request, { apiVersion }) {
    const keyType = apiVersion === 0 ? GROUP : request.keyType;
    const type = coordinated[keyType];
    // The handler refuses these types.
    if (type === undefined || (keyType === SHARE && apiVersion < FIRST_VERSION_WITH_SHARE)) return null;
    const isAllowed = (key: string): boolean =>
      type === AclResourceType.CLUSTER
        ? access.allowsOnCluster(AclOperation.CLUSTER_ACTION)
        : access.allows(AclOperation.DESCRIBE, type, key);
    const errorCode = deniedCode(type);
    const nowhere = { errorCode, errorMessage: errorMessage(errorCode), nodeId: -1, host: '', port: -1 };
    if (apiVersion < 4) return isAllowed(request.key) ? null : denied({ throttleTimeMs: 0, ...nowhere });
    const { allowed, denied: refused } = split(request.coordinatorKeys, isAllowed);
    if (refused.length === 0) return null;
    return {
      request: allowed.length === 0 ? null : { ...request, coordinatorKeys: allowed },
      complete: (response) => ({
        throttleTimeMs: 0,
        coordinators: [...(response?.coordinators ?? []), ...refused.map((key) => ({ key, ...nowhere }))],
      }),
    };
  },
  async handle(node, request, context): Promise<FindCoordinatorResponse> {
    const keys = context.apiVersion >= 4 ? request.coordinatorKeys : [request.key];
    const keyType = context.apiVersion === 0 ? GROUP : request.keyType;
    const isKnown = coordinatorsOf(node, keyType, context.apiVersion) !== null;
    const ready = isKnown && keys.length > 0 && (await ensureTopicOf(node, keyType));
    const coordinators = keys.map((key) => coordinatorOf(node, key, keyType, ready, context));
    if (context.apiVersion >= 4) return { throttleTimeMs: 0, coordinators };
    const { errorCode, errorMessage, nodeId, host, port } = coordinators[0]!;
    // Without an error Kafka sends the name of the code.
    return { throttleTimeMs: 0, errorCode, errorMessage: errorCode === ErrorCode.NONE ? 'NONE' : errorMessage, nodeId, host, port };
  },
});

async function ensureTopicOf(node: BrokerServices, keyType: number): Promise<boolean> {
  if (keyType === GROUP) return ensureGroupMetadataTopic(node);
  if (keyType === TRANSACTION) return ensureTransactionStateTopic(node);
  return ensureShareGroupStateTopic(node);
}

/** The internal topic of a type of coordinator, and the coordinators themselves. Null for an unknown type. */
function coordinatorsOf(node: BrokerServices, keyType: number, apiVersion: number) {
  if (keyType === GROUP) return { topic: GROUP_METADATA_TOPIC, coordinators: node.groups };
  if (keyType === TRANSACTION) return { topic: TRANSACTION_STATE_TOPIC, coordinators: node.transactions };
  if (keyType === SHARE && apiVersion >= FIRST_VERSION_WITH_SHARE)
    return { topic: SHARE_GROUP_STATE_TOPIC, coordinators: node.shareStates };
  return null;
}

function coordinatorOf(
  node: BrokerServices,
  key: string,
  keyType: number,
  ready: boolean,
  context: RequestContext,
): FindCoordinatorResponseCoordinator {
  const found = coordinatorsOf(node, keyType, context.apiVersion);
  if (found === null) return noCoordinator(key, ErrorCode.INVALID_REQUEST, `This broker does not support coordinator type ${keyType}.`);
  if (!ready) return noCoordinator(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
  const { topic, coordinators } = found;
  if (keyType === SHARE && !isShareCoordinatorKey(key))
    return noCoordinator(key, ErrorCode.INVALID_REQUEST, `Share coordinator key ${key}: expected <group>:<topic ID>:<partition>.`);
  const index = coordinators.partitionFor(key);
  const leader = node.image.topicByName(topic)?.partitions[index]?.leader ?? -1;
  if (leader === node.nodeId && isOffline(node, topic, index)) return noCoordinator(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
  const broker = node.image.brokers.get(leader);
  const endpoint = broker === undefined || broker.fenced ? undefined : endpointOf(broker, context.listenerName);
  if (endpoint === undefined) return noCoordinator(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
  return { key, nodeId: endpoint.nodeId, host: endpoint.host, port: endpoint.port, errorCode: ErrorCode.NONE, errorMessage: '' };
}

/**
 * The groups and transactions of an offline partition are not available. If this node were named, clients would keep switching between
 * FindCoordinator and its errors.
 */
function isOffline(node: BrokerServices, topic: string, index: number): boolean {
  const partition = findPartition(node, topic, index);
  return typeof partition === 'number' || partition.isOffline;
}

function noCoordinator(key: string, errorCode: number, errorMessage: string | null): FindCoordinatorResponseCoordinator {
  return { key, nodeId: -1, host: '', port: -1, errorCode, errorMessage };
}
