/** Dead-letter topics of share groups (KIP-1191): they get the records that a group has rejected, or could not process. */
import { type BrokerConfig, topicConfig } from '@millrace/config';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { ErrorCode, errorMessage, isRetriable, KafkaError, RecordBatchBuilder, RecordReader } from '@millrace/protocol/internal';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { produceApi } from '@millrace/protocol/messages/produce';
import { readBatches } from '../log-records.js';
import type { TopicCreationParts } from '../metadata/auto-create-topics.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import type { Partition } from '../replication/partition.js';

const ENABLED = 'errors.deadletterqueue.group.enable';
const ATTEMPTS = 5;
const RETRY_MS = 1_000;
const encoder = new TextEncoder();

export interface DeadLetterSettings {
  readonly topic: string;
  /** Whether the key and the value are copied. Otherwise the headers only say which record it was. */
  readonly copiesRecords: boolean;
}

export interface DeadLetters {
  readonly groupId: string;
  readonly source: Partition;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryCount: number;
  readonly reason: string;
}

interface Copy {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
}

interface DeadLetterParts extends TopicCreationParts {
  readonly peers: BrokerPeers;
}

/** Writes the records to the dead-letter topic. @throws an error that says why that is impossible */
export async function writeDeadLetters(node: DeadLetterParts, settings: DeadLetterSettings, letters: DeadLetters): Promise<void> {
  await ensureTopic(node, settings.topic);
  const copies = settings.copiesRecords ? await readCopies(node, letters) : new Map<number, Copy>();
  const maxBytes = topicSettings(node, settings.topic).int('max.message.bytes');
  const now = node.platform.clock.now();
  let builder = new RecordBatchBuilder({ maxBytes });
  for (let offset = letters.firstOffset; offset <= letters.lastOffset; offset++) {
    const { key = null, value = null } = copies.get(offset) ?? {};
    const headers = headersOf(letters, offset);
    if (builder.append(now, key, value, headers) >= 0) continue;
    await send(node, settings.topic, letters.source.index, builder.build());
    builder = new RecordBatchBuilder({ maxBytes });
    builder.append(now, key, value, headers);
  }
  await send(node, settings.topic, letters.source.index, builder.build());
}

async function ensureTopic(node: DeadLetterParts, name: string): Promise<void> {
  const broker: BrokerConfig = node.dynamicConfig.broker;
  const prefix = broker.string('errors.deadletterqueue.topic.name.prefix');
  if (name.startsWith('__')) throw new Error('its name must not begin with __');
  if (!name.startsWith(prefix)) throw new Error(`its name must begin with errors.deadletterqueue.topic.name.prefix=${prefix}`);
  if (node.image.topicByName(name) !== undefined) {
    if (!topicSettings(node, name).boolean(ENABLED)) throw new Error(`the topic needs the setting ${ENABLED}=true`);
    return;
  }
  if (!broker.boolean('errors.deadletterqueue.auto.create.topics.enable'))
    throw new Error('the topic does not exist, and errors.deadletterqueue.auto.create.topics.enable is false');
  const configs = [
    { name: ENABLED, value: 'true' },
    { name: 'message.timestamp.type', value: 'CreateTime' },
  ];
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs };
  const { topics } = await node.controller.send(createTopicsApi, {
    topics: [topic],
    timeoutMs: node.settings.requestTimeoutMs,
    validateOnly: false,
  });
  const errorCode = topics[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) throw new KafkaError(errorCode);
}

function topicSettings({ dynamicConfig, image }: DeadLetterParts, topic: string): ReturnType<typeof topicConfig> {
  return topicConfig(dynamicConfig.topicOverrides(image, topic), dynamicConfig.broker);
}

async function readCopies(node: DeadLetterParts, { source, firstOffset, lastOffset }: DeadLetters): Promise<Map<number, Copy>> {
  const copies = new Map<number, Copy>();
  const take = (batch: RecordReader): void => {
    for (let record = batch.nextRecord(); record !== undefined; record = batch.nextRecord()) {
      if (record.offset >= firstOffset && record.offset <= lastOffset) copies.set(record.offset, { key: record.key, value: record.value });
    }
  };
  let offset = Math.max(firstOffset, source.log.logStartOffset);
  // The local start can move during each wait.
  while (offset < Math.min(lastOffset + 1, source.log.localLogStartOffset)) {
    const records = await readRemote(node, source, offset);
    if (records === null) break;
    for (const reader = new RecordReader(records); offset <= lastOffset && reader.nextBatch(); offset = reader.lastOffset + 1) take(reader);
  }
  const from = Math.max(offset, source.log.localLogStartOffset);
  for await (const batch of readBatches(node.platform.timers, source, from, lastOffset + 1)) take(batch);
  return copies;
}

/** Returns null if the store stays unreadable. A dead letter that only names its record is better than none. */
async function readRemote({ platform }: DeadLetterParts, source: Partition, offset: number): Promise<Uint8Array | null> {
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    const read = (await source.log.environment.remoteReads?.copiesOf?.(source.log)(offset)) ?? 'absent';
    if (typeof read !== 'string') return read.records;
    if (read !== 'unreachable') break;
    await sleep(platform.timers, backoffMs(attempt, RETRY_MS));
  }
  platform.logger.error(`cannot read offset ${offset} of ${source.name} from remote storage; its dead letter has no key and value`);
  return null;
}

function headersOf({ source, groupId, deliveryCount, reason }: DeadLetters, offset: number) {
  return [
    ['topic', source.topic],
    ['partition', source.index],
    ['offset', offset],
    ['group', groupId],
    ['delivery.count', deliveryCount],
    ['message', reason],
  ].map(([name, value]) => ({ key: `__dlq.errors.${name}`, value: encoder.encode(String(value)) }));
}

/** Writes a batch to the partition that belongs to the source, and tries again while that has no leader. */
async function send(node: DeadLetterParts, topic: string, sourceIndex: number, records: Uint8Array): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const errorCode = await attemptSend(node, topic, sourceIndex, records);
    if (errorCode === ErrorCode.NONE) return;
    if (attempt === ATTEMPTS || !isRetriable(errorCode)) throw new KafkaError(errorCode, errorMessage(errorCode));
    await sleep(node.platform.timers, backoffMs(attempt, RETRY_MS));
  }
}

async function attemptSend(node: DeadLetterParts, topic: string, sourceIndex: number, records: Uint8Array): Promise<number> {
  const found = node.image.topicByName(topic);
  if (found === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const index = sourceIndex % found.partitions.length;
  const topicData = [{ topicId: found.id, partitionData: [{ index, records }] }];
  const request = { transactionalId: null, acks: -1, timeoutMs: node.settings.requestTimeoutMs, topicData };
  try {
    const { responses } = await node.peers.send(found.partitions[index]!.leader, produceApi, request);
    return responses[0]?.partitionResponses[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  } catch (error) {
    return error instanceof KafkaError ? error.code : ErrorCode.NETWORK_EXCEPTION;
  }
}
