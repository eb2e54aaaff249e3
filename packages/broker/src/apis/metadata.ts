/** Metadata (KIP-4, KIP-516, KIP-526): brokers, topics and leaders. Creates missing topics if client and broker allow it. */
import { AclOperation, AclResourceType, ErrorCode, ZERO_UUID, type Decoded } from '@millrace/protocol/internal';
import type { TopicImage } from '@millrace/metadata';
import {
  metadataApi,
  type MetadataRequest,
  type MetadataResponse,
  type MetadataResponseMetadataResponsePartition,
  type MetadataResponseMetadataResponseTopic,
} from '@millrace/protocol/messages/metadata';
import { checkedByHandler, split } from '../access/guard.js';
import type { Access } from '../access/node-authorizer.js';
import { autoCreateTopics } from '../metadata/auto-create-topics.js';
import type { BrokerServices } from './services.js';
import { aliveBrokers } from '../metadata/endpoints.js';
import { isInternalTopic } from '../internal-topics.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import { offlineReplicas } from './shared/offline-replicas.js';

const OPERATIONS_NOT_REQUESTED = -2147483648;
/** Errors of topics whose operations are not returned. An invalid name has some, as in Kafka. */
const withoutOperations: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);

export const metadata: AnyHandler = handler(metadataApi, {
  permission: checkedByHandler,
  async handle(node, request, context): Promise<MetadataResponse> {
    if (context.apiVersion < 12 && request.topics?.some((topic) => topic.name === null || topic.topicId !== ZERO_UUID) === true)
      return byIdTooEarly(request);
    const topics = await requestedTopics(node, request, context);
    const brokers = aliveBrokers(node.image, context.listenerName);
    return {
      throttleTimeMs: 0,
      brokers: brokers.map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack })),
      clusterId: node.clusterId,
      controllerId: brokers.length === 0 ? -1 : brokers[node.platform.random.below(brokers.length)]!.nodeId,
      topics: topics.map((topic) => withOperations(context.access, topic, request.includeTopicAuthorizedOperations)),
      clusterAuthorizedOperations: context.access.operationsOnCluster(request.includeClusterAuthorizedOperations),
      errorCode: ErrorCode.NONE,
    };
  },
});

async function requestedTopics(
  node: BrokerServices,
  request: Decoded<MetadataRequest>,
  context: RequestContext,
): Promise<MetadataResponseMetadataResponseTopic[]> {
  const { access } = context;
  const mayDescribe = (name: string, logsDenial = true): boolean =>
    access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, name, logsDenial);
  // Version 0 requests all topics with an empty list, later versions with null.
  if (request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)) {
    // Others are left out, because the client did not ask for them by name.
    const visible = [...node.image.topics.byId.values()].filter(({ name }) => mayDescribe(name, false));
    return visible.map((topic) => describe(node, topic));
  }
  const absent = request.topics.flatMap(({ name, topicId }) =>
    topicId === ZERO_UUID && name !== null && node.image.topicByName(name) === undefined && mayDescribe(name, false) ? [name] : [],
  );
  const mayCreate = (context.apiVersion < 4 || request.allowAutoTopicCreation) && node.settings.autoCreateTopics;
  const mayCreateAll = !mayCreate || access.allowsOnCluster(AclOperation.CREATE, false);
  const { allowed, denied } = split(
    [...new Set(absent)],
    (name) => mayCreateAll || access.allows(AclOperation.CREATE, AclResourceType.TOPIC, name),
  );
  const errors = allowed.length === 0 ? new Map<string, number>() : new Map(await autoCreateTopics(node, allowed, mayCreate, context));
  for (const name of denied) errors.set(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  return distinct(request.topics).map(({ name, topicId }) => {
    const topic = topicId === ZERO_UUID ? (name === null ? undefined : node.image.topicByName(name)) : node.image.topicById(topicId);
    const known = topic?.name ?? name;
    // Whether a topic exists is visible only to those who may describe it.
    if (known !== null && !mayDescribe(known))
      return { ...missing(name, topicId, ErrorCode.TOPIC_AUTHORIZATION_FAILED), isInternal: false };
    if (topic !== undefined) return describe(node, topic);
    if (topicId !== ZERO_UUID) return missing(null, topicId, ErrorCode.UNKNOWN_TOPIC_ID);
    return missing(name, ZERO_UUID, errors.get(name ?? '') ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });
}

// Versions 10 and 11 have a field for the topic ID but do not support it (KIP-516). Their response cannot have a null name.
function byIdTooEarly(request: Decoded<MetadataRequest>): MetadataResponse {
  const topics = (request.topics ?? []).map(({ name, topicId }) => missing(name ?? '', topicId, ErrorCode.INVALID_REQUEST));
  return {
    throttleTimeMs: 0,
    brokers: [],
    clusterId: null,
    controllerId: -1,
    topics,
    clusterAuthorizedOperations: OPERATIONS_NOT_REQUESTED,
  };
}

// A topic that is requested twice is returned once. The name does not count beside an ID.
function distinct<T extends { name: string | null; topicId: string }>(topics: readonly T[]): T[] {
  return [...new Map(topics.map((topic) => [topic.topicId === ZERO_UUID ? `/${topic.name ?? ''}` : topic.topicId, topic])).values()];
}

function describe(node: BrokerServices, topic: TopicImage): MetadataResponseMetadataResponseTopic {
  const isAlive = (id: number) => node.image.brokers.get(id)?.fenced === false;
  const partitions = topic.partitions.map((partition, partitionIndex): MetadataResponseMetadataResponsePartition => {
    const hasLeader = partition.leader >= 0 && isAlive(partition.leader);
    return {
      errorCode: hasLeader ? ErrorCode.NONE : ErrorCode.LEADER_NOT_AVAILABLE,
      partitionIndex,
      leaderId: hasLeader ? partition.leader : -1,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: [...partition.replicas],
      isrNodes: [...partition.isr],
      offlineReplicas: offlineReplicas(node.image, partition),
    };
  });
  return { errorCode: ErrorCode.NONE, name: topic.name, topicId: topic.id, isInternal: isInternalTopic(topic.name), partitions };
}

function missing(name: string | null, topicId: string, errorCode: number): MetadataResponseMetadataResponseTopic {
  return { errorCode, name, topicId, isInternal: name !== null && isInternalTopic(name), partitions: [] };
}

function withOperations(
  access: Access,
  topic: MetadataResponseMetadataResponseTopic,
  requested: boolean,
): MetadataResponseMetadataResponseTopic {
  const isIncluded = requested && !withoutOperations.has(topic.errorCode);
  topic.topicAuthorizedOperations = access.operationsOn(AclResourceType.TOPIC, topic.name ?? '', isIncluded);
  return topic;
}
