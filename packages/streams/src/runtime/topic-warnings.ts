/** Warns about topics that an earlier topology has left behind, and about a dead-letter topic that is missing or an input. */
import type { Admin } from '@millrace/admin';
import { ErrorCode, partitionKey, type TopicPartition } from '@millrace/network-client';
import type { Logger } from '@millrace/platform';
import { warn } from '@millrace/platform/warnings';
import { changelogName } from '../task/stream-task.js';
import type { Topology } from '../topology/topology.js';
import { sinkTopics, sourceTopics } from './internal-topics.js';

export interface TopicCheck {
  readonly admin: Admin;
  readonly topology: Topology;
  readonly applicationId: string;
  readonly logger: Logger;
}

const changelogSuffix = /-changelog$/;
const repartitionSuffix = /-repartition$|-subscription-(registration|response)(-\d+)?-topic$/i;

/** A store that has got another name begins empty, and nothing else shows that. */
export async function warnOfUnusedChangelogs(check: TopicCheck): Promise<void> {
  const unused = await unusedTopics(check, changelogSuffix);
  for (const topic of (await recordsLeft(check.admin, unused, new Map())).keys())
    warn(
      check.logger,
      'MLR_UNUSED_CHANGELOG',
      'the topology does not use a changelog of this application, so its store was removed or begins empty under another name. To keep the state, give the store this name. Otherwise delete the topic when you need no rollback',
      { fields: { topic, store: topic.slice(check.applicationId.length + 1).replace(changelogSuffix, '') } },
    );
}

/** Call it when no instance of another topology runs any more. */
export async function warnOfUnreadRepartitions(check: TopicCheck): Promise<void> {
  const { admin, applicationId, logger } = check;
  const unused = await unusedTopics(check, repartitionSuffix);
  if (unused.length === 0) return;
  const offsets = await admin.listConsumerGroupOffsets(applicationId);
  const committed = new Map(offsets.map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
  for (const [topic, lag] of await recordsLeft(admin, unused, committed))
    warn(
      logger,
      'MLR_UNREAD_REPARTITION',
      'the topology does not read a repartition topic of this application that has unprocessed records. To process them, run the topology that wrote them until its lag is 0',
      { fields: { topic, lag } },
    );
}

/** It is no error, because a topology can report its own dead letters, or try them again. */
export function warnOfDeadLetterInput({ topology, applicationId, logger }: TopicCheck, topic: string): void {
  const inputs = topology.subtopologies().flatMap((subtopology) => sourceTopics(topology, applicationId, subtopology));
  if (!inputs.includes(topic)) return;
  warn(
    logger,
    'MLR_DEAD_LETTER_INPUT',
    'the deadLetterTopic is an input of the topology, so a record that always fails there comes back for ever. Choose another topic',
    { fields: { topic } },
  );
}

/** It is no error, because the application works until a record fails. */
export async function warnOfMissingDeadLetterTopic({ admin, logger }: TopicCheck, topic: string): Promise<void> {
  const { error } = (await admin.describeTopics([topic]))[0]!;
  if (error === null) return;
  if (error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && (await createsTopics(admin))) return;
  warn(
    logger,
    'MLR_DEAD_LETTER_MISSING',
    'the deadLetterTopic is missing or not accessible, so the first failed record will block all commits. Create the topic',
    { fields: { topic, error: error.message } },
  );
}

/** False also if the application may not read the settings of brokers. */
async function createsTopics(admin: Admin): Promise<boolean> {
  const { brokers } = await admin.describeCluster();
  const { configs } = (await admin.describeConfigs([{ type: 'broker', name: String(brokers[0]!.nodeId) }]))[0]!;
  return configs.some(({ name, value }) => name === 'auto.create.topics.enable' && value === 'true');
}

async function unusedTopics({ admin, topology, applicationId }: TopicCheck, suffix: RegExp): Promise<string[]> {
  const used = new Set([...topology.stores.keys()].map((store) => changelogName(topology, applicationId, store)));
  for (const subtopology of topology.subtopologies()) {
    for (const topic of sourceTopics(topology, applicationId, subtopology)) used.add(topic);
    for (const topic of sinkTopics(topology, applicationId, subtopology)) used.add(topic);
  }
  const prefix = `${applicationId}-`;
  const present = (await admin.listTopics()).map(({ topic }) => topic);
  const unused = present.filter((topic) => topic.startsWith(prefix) && suffix.test(topic) && !used.has(topic));
  if (unused.length === 0) return [];
  // The topics of the application 'orders-eu' also begin with 'orders-'.
  const others = (await admin.listGroups()).map(({ groupId }) => groupId).filter((groupId) => groupId.startsWith(prefix));
  return unused.filter((topic) => !others.some((other) => topic.startsWith(`${other}-`)));
}

/** The number of offsets after the committed ones, for each topic that has any. */
export async function recordsLeft(
  admin: Admin,
  topics: readonly string[],
  committed: ReadonlyMap<string, number>,
): Promise<Map<string, number>> {
  const counts = [...(await recordCounts(admin, topics, committed))];
  return new Map(counts.flatMap(([topic, { left }]) => (left > 0 ? [[topic, left]] : [])));
}

/** By topic, the number of all offsets, and of those after the committed ones. */
export async function recordCounts(
  admin: Admin,
  topics: readonly string[],
  committed: ReadonlyMap<string, number>,
): Promise<Map<string, { all: number; left: number }>> {
  const counts = new Map(topics.map((topic) => [topic, { all: 0, left: 0 }]));
  if (topics.length === 0) return counts;
  const places = (await admin.describeTopics(topics)).flatMap(({ topic, partitions }) =>
    partitions.map((_, partition): TopicPartition => ({ topic, partition })),
  );
  const earliest = await admin.listOffsets(places.map((place) => ({ ...place, at: 'earliest' })));
  const starts = new Map(earliest.map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
  for (const { topic, partition, offset } of await admin.listOffsets(places.map((place) => ({ ...place, at: 'latest' })))) {
    const key = partitionKey(topic, partition);
    const count = counts.get(topic)!;
    count.all += offset - starts.get(key)!;
    count.left += Math.max(0, offset - Math.max(starts.get(key)!, committed.get(key) ?? 0));
  }
  return counts;
}
