/** Which dead-letter topic a share group has (KIP-1191), and the creation of that topic. */
import { type BrokerConfig, type GroupSettings, topicConfig } from '@millrace/config';
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import {
  DEAD_LETTER_PREFIX_SETTING as PREFIX,
  DEAD_LETTER_TOPIC_SETTING,
  defaultDeadLetterTopic,
} from '@millrace/protocol/internal/dead-letter-names';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import type { TopicCreationParts } from '../metadata/auto-create-topics.js';
import { withinRoom } from '../metadata/partition-room.js';

export const TOPIC_NAME: string = DEAD_LETTER_TOPIC_SETTING;
export const COPY_RECORD = 'errors.deadletterqueue.copy.record.enable';
const AUTO_CREATE = 'errors.deadletterqueue.auto.create.topics.enable';
const ENABLED = 'errors.deadletterqueue.group.enable';

export interface DeadLetterSettings {
  readonly topic: string;
  /** Whether the key, the value and the headers are copied. Otherwise the added headers only say which record it was. */
  readonly copiesRecords: boolean;
}

/**
 * Returns null if the group has turned dead letters off.
 * @param areNewTopicsPublic everyone may read a topic without ACLs, so a copy could reveal the records of a protected topic
 */
export function deadLetterSettings(
  groupId: string,
  settings: GroupSettings,
  broker: BrokerConfig,
  areNewTopicsPublic: boolean,
): DeadLetterSettings | null {
  const topic = settings.isGiven(TOPIC_NAME) ? settings.string(TOPIC_NAME) : defaultDeadLetterTopic(broker.string(PREFIX), groupId);
  if (topic === '') return null;
  return { topic, copiesRecords: settings.isGiven(COPY_RECORD) ? settings.boolean(COPY_RECORD) : !areNewTopicsPublic };
}

/** Returns the topic's `max.message.bytes`. @throws an error that says why the topic may not be used, and how to change that */
export async function ensureDeadLetterTopic(node: TopicCreationParts, name: string): Promise<number> {
  const { dynamicConfig } = node;
  const prefix = dynamicConfig.broker.string(PREFIX);
  if (name.startsWith('__')) throw new Error(`its name must not begin with __. Change ${TOPIC_NAME} of the group`);
  if (!name.startsWith(prefix)) throw new Error(`its name must begin with ${PREFIX}=${prefix}. Change ${TOPIC_NAME} of the group`);
  if (node.image.topicByName(name) === undefined) await createTopic(node, name);
  if (node.image.topicByName(name) === undefined) throw new Error('the topic is still being created');
  const settings = topicConfig(dynamicConfig.topicOverrides(node.image, name), dynamicConfig.broker);
  if (!settings.boolean(ENABLED))
    throw new Error(`the topic lacks a setting. Run: millrace configs --alter --topic ${name} --add-config ${ENABLED}=true`);
  return settings.int('max.message.bytes');
}

async function createTopic(node: TopicCreationParts, name: string): Promise<void> {
  const { broker } = node.dynamicConfig;
  const remedy = `Run: millrace topics create ${name} --config ${ENABLED}=true --config retention.ms=-1`;
  if (!broker.boolean(AUTO_CREATE)) throw new Error(`the topic does not exist, and ${AUTO_CREATE} is false. ${remedy}`);
  const configs = Object.entries({
    [ENABLED]: 'true',
    'message.timestamp.type': 'CreateTime',
    'cleanup.policy': 'delete',
    'retention.ms': '-1',
    'retention.bytes': '-1',
    // A dead letter is not compressed and has more headers, so it can exceed the limit of its source topic.
    'max.message.bytes': broker.text('socket.request.max.bytes'),
  }).map(([setting, value]) => ({ name: setting, value }));
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs };
  const request = { topics: [topic], timeoutMs: node.settings.requestTimeoutMs, validateOnly: false };
  const { topics } = await withinRoom(node, 'topics', request, (part) => node.controller.send(createTopicsApi, part));
  const errorCode = topics[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  if (errorCode === ErrorCode.NONE) node.platform.logger.info(`created the dead-letter topic ${name}`);
  else if (errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
    throw new Error(`the topic cannot be created (${topics[0]?.errorMessage ?? errorMessage(errorCode)}). ${remedy}`);
}
