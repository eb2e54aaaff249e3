/** Creates topics on demand: for Metadata requests, and those of the coordinators for their first client. */
import { isRetriableFailure } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol/internal';
import { createTopicsApi, type CreateTopicsRequestCreatableTopic } from '@millrace/protocol/messages/create-topics';
import { checkTopicName } from '@millrace/controller';
import type { NodeSettings } from '../dynamic-config/node-settings.js';
import type { ChangeLog, ChangingClient } from '../events/change-log.js';
import { createdTopics } from '../events/requested-changes.js';
import type { ControllerChannel } from './controller-channel.js';
import { type RoomParts, withinRoom } from './partition-room.js';
import { GROUP_METADATA_TOPIC, isInternalTopic, SHARE_GROUP_STATE_TOPIC, TRANSACTION_STATE_TOPIC } from '../internal-topics.js';

const CONTROLLER_DEFAULT = -1;
const logged = { key: createTopicsApi.key, changes: createdTopics };
const factorSettings = new Map([
  [GROUP_METADATA_TOPIC, 'offsets.topic.replication.factor'],
  [TRANSACTION_STATE_TOPIC, 'transaction.state.log.replication.factor'],
  [SHARE_GROUP_STATE_TOPIC, 'share.coordinator.state.topic.replication.factor'],
]);

export interface TopicCreationParts extends RoomParts {
  readonly settings: NodeSettings;
  readonly controller: ControllerChannel;
  readonly changes: ChangeLog;
}

/**
 * Creates missing topics. Returns an error code for each topic that does not exist afterwards. With `mayCreate` false, that is
 * every one.
 */
export async function autoCreateTopics(
  node: TopicCreationParts,
  names: readonly string[],
  mayCreate: boolean,
  client?: ChangingClient,
): Promise<Map<string, number>> {
  const errors = new Map<string, number>();
  const wanted: CreateTopicsRequestCreatableTopic[] = [];
  for (const name of names) {
    if (checkTopicName(name) !== null) errors.set(name, ErrorCode.INVALID_TOPIC_EXCEPTION);
    else if (!mayCreate) errors.set(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    else wanted.push(isInternalTopic(name) ? internalTopic(node, name) : plainTopic(node, name));
  }
  if (wanted.length === 0) return errors;
  const timeoutMs = node.controller.clientTimeoutMs;
  const request = { topics: wanted, timeoutMs, validateOnly: false };
  const send = (part: typeof request) => node.controller.send(createTopicsApi, part, timeoutMs);
  const response = await withinRoom(node, 'topics', request, send).catch((error: unknown) => {
    if (isRetriableFailure(error)) return null;
    throw error;
  });
  if (response !== null && client !== undefined && node.changes.wants(logged, request, client))
    node.changes.record(logged, request, response, client, { isAutomatic: true });
  // The cluster has no controller at the moment. The client will try again.
  if (response === null) for (const { name } of wanted) errors.set(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  for (const topic of response?.topics ?? []) {
    if (topic.errorCode === ErrorCode.INVALID_REPLICATION_FACTOR) warnOfFactor(node, topic.name, topic.errorMessage);
    if (topic.errorCode === ErrorCode.LEADER_NOT_AVAILABLE)
      node.platform.logger.warn(`cannot create ${topic.name} yet, so its clients wait`, { error: topic.errorMessage ?? '' });
    if (topic.errorCode !== ErrorCode.NONE && topic.errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) errors.set(topic.name, topic.errorCode);
    // The image of this node lags far behind. Every client asks again after this error, but kafkajs gives up on an unknown topic.
    else if (node.image.topicByName(topic.name) === undefined) errors.set(topic.name, ErrorCode.LEADER_NOT_AVAILABLE);
  }
  return errors;
}

/** The client only learns that no coordinator is available, and waits in silence. */
function warnOfFactor({ platform: { logger } }: TopicCreationParts, topic: string, reason: string | null): void {
  const setting = factorSettings.get(topic);
  if (setting === undefined) return;
  logger.warn(`cannot create ${topic}, so its clients wait: start more brokers, or lower ${setting}`, { error: reason ?? '' });
}

/** Returns false if `__consumer_offsets` does not exist and cannot be created now. */
export function ensureGroupMetadataTopic(node: TopicCreationParts): Promise<boolean> {
  return ensureTopic(node, GROUP_METADATA_TOPIC);
}

/** Returns false if `__transaction_state` does not exist and cannot be created now. */
export function ensureTransactionStateTopic(node: TopicCreationParts): Promise<boolean> {
  return ensureTopic(node, TRANSACTION_STATE_TOPIC);
}

/** Returns false if `__share_group_state` does not exist and cannot be created now. */
export function ensureShareGroupStateTopic(node: TopicCreationParts): Promise<boolean> {
  return ensureTopic(node, SHARE_GROUP_STATE_TOPIC);
}

async function ensureTopic(node: TopicCreationParts, name: string): Promise<boolean> {
  if (node.image.topicByName(name) !== undefined) return true;
  const errors = await autoCreateTopics(node, [name], true);
  return errors.size === 0 && node.image.topicByName(name) !== undefined;
}

/** As in Kafka, a value that this broker sets takes precedence over the controller's. */
function plainTopic({ dynamicConfig: { broker } }: TopicCreationParts, name: string): CreateTopicsRequestCreatableTopic {
  const own = (setting: 'num.partitions' | 'default.replication.factor'): number =>
    broker.isGiven(setting) ? broker.int(setting) : CONTROLLER_DEFAULT;
  return { name, numPartitions: own('num.partitions'), replicationFactor: own('default.replication.factor'), assignments: [], configs: [] };
}

function internalTopic(node: TopicCreationParts, name: string): CreateTopicsRequestCreatableTopic {
  if (name === TRANSACTION_STATE_TOPIC) return transactionStateTopic(node);
  if (name === SHARE_GROUP_STATE_TOPIC) return shareGroupStateTopic(node);
  const { partitions, replicationFactor, segmentBytes } = node.settings.offsetsTopic;
  return {
    name,
    numPartitions: partitions,
    replicationFactor,
    assignments: [],
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'producer' },
      { name: 'segment.bytes', value: String(segmentBytes) },
    ],
  };
}

function shareGroupStateTopic(node: TopicCreationParts): CreateTopicsRequestCreatableTopic {
  const { partitions, replicationFactor, segmentBytes, minInSyncReplicas } = node.settings.shareStateTopic;
  return {
    name: SHARE_GROUP_STATE_TOPIC,
    numPartitions: partitions,
    replicationFactor,
    assignments: [],
    configs: [
      // The share coordinator deletes records that it does not need any more.
      { name: 'cleanup.policy', value: 'delete' },
      { name: 'retention.ms', value: '-1' },
      { name: 'compression.type', value: 'producer' },
      { name: 'min.insync.replicas', value: String(minInSyncReplicas) },
      { name: 'segment.bytes', value: String(segmentBytes) },
    ],
  };
}

function transactionStateTopic(node: TopicCreationParts): CreateTopicsRequestCreatableTopic {
  const { partitions, replicationFactor, segmentBytes, minInSyncReplicas } = node.settings.transactionsTopic;
  return {
    name: TRANSACTION_STATE_TOPIC,
    numPartitions: partitions,
    replicationFactor,
    assignments: [],
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'uncompressed' },
      { name: 'unclean.leader.election.enable', value: 'false' },
      { name: 'min.insync.replicas', value: String(minInSyncReplicas) },
      { name: 'segment.bytes', value: String(segmentBytes) },
    ],
  };
}
