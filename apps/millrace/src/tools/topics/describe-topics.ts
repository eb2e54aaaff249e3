/** `kafka-topics --describe`. */
import type { Admin, ConfigEntry, PartitionDescription, TopicDescription, TopicListing } from '@millrace/admin';
import { bestEffortFactors, type ReplicationFactors } from '@millrace/admin/internal/current-factors';
import { nodeTimers } from '@millrace/platform';
import { describedTopics } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { describeEachConfig } from '../batches.js';
import { requireTopics, selectTopics, type TopicSelection } from './select-topics.js';

export interface DescribeTopicsOptions extends TopicSelection {
  underReplicatedPartitions?: true;
  unavailablePartitions?: true;
  underMinIsrPartitions?: true;
  atMinIsrPartitions?: true;
  topicsWithOverrides?: true;
  json?: true;
}

/** What is shown of one topic. */
interface ShownTopic {
  topic: TopicDescription;
  /** The settings that are not defaults. */
  overrides: readonly ConfigEntry[];
  replicationFactor: number;
  hasTopicLine: boolean;
  partitions: readonly PartitionDescription[];
}

export async function describeTopics(options: DescribeTopicsOptions, admin: Admin, io: ToolIo): Promise<void> {
  if (options.ifExists && options.topic !== undefined && options.topicId !== undefined && !options.json) {
    io.out('Only topic id will be used when both --topic and --topic-id are specified and topicId is not Uuid.ZERO_UUID');
  }
  const topics = await selectTopics(options, admin);
  requireTopics(topics, options);
  const shown = topics.length === 0 ? [] : await shownTopics(topics, options, admin);
  if (options.json)
    return printJson(io, shown.filter(({ hasTopicLine, partitions }) => hasTopicLine || partitions.length > 0).map(topicJson));
  for (const { topic, overrides, replicationFactor, hasTopicLine, partitions } of shown) {
    if (hasTopicLine) io.out(topicLine(topic, replicationFactor, overrides));
    for (const partition of partitions) io.out(partitionLine(topic.topic, partition));
  }
}

async function shownTopics(topics: readonly TopicListing[], options: DescribeTopicsOptions, admin: Admin): Promise<readonly ShownTopic[]> {
  const live = new Set((await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId));
  const described = await describedTopics(
    admin,
    topics.map(({ topic }) => topic),
  );
  const sorted = described.toSorted((a, b) => (a.topic < b.topic ? -1 : 1));
  const names = sorted.map(({ topic }) => topic);
  const settings: (readonly ConfigEntry[])[] = [];
  await describeEachConfig(admin, 'topic', names, ({ configs, error }) => {
    if (error !== null) throw error;
    settings.push(configs);
  });
  const factorsOf = await bestEffortFactors(admin, described, nodeTimers());
  return sorted.map((topic, index) => shownTopic(topic, settings[index]!, factorsOf, live, options));
}

function shownTopic(
  topic: TopicDescription,
  configs: readonly ConfigEntry[],
  factorsOf: ReplicationFactors,
  live: ReadonlySet<number>,
  options: DescribeTopicsOptions,
): ShownTopic {
  const isReport =
    (options.underReplicatedPartitions ?? options.unavailablePartitions ?? options.underMinIsrPartitions ?? options.atMinIsrPartitions) ===
    true;
  const overrides = configs.filter((entry) => entry.source !== 'DEFAULT_CONFIG');
  const minIsr = Number(configs.find((entry) => entry.name === 'min.insync.replicas')?.value ?? 1);
  return {
    topic,
    overrides,
    replicationFactor: topic.partitions[0] === undefined ? 0 : factorsOf(topic.topic, topic.partitions[0]).current,
    hasTopicLine: !isReport && (!options.topicsWithOverrides || overrides.length > 0),
    partitions: options.topicsWithOverrides
      ? []
      : topic.partitions
          .toSorted((a, b) => a.partition - b.partition)
          .filter((partition) => !isReport || isReported(partition, factorsOf(topic.topic, partition).current, options, minIsr, live)),
  };
}

/** With several reports, a partition is shown if any of them includes it. */
function isReported(
  { leader, replicas, inSyncReplicas: isr }: PartitionDescription,
  replicationFactor: number,
  options: DescribeTopicsOptions,
  configuredMinIsr: number,
  live: ReadonlySet<number>,
): boolean {
  // Brokers limit the minimum to the number of replicas.
  const minIsr = Math.min(configuredMinIsr, replicas.length);
  return (
    (options.underReplicatedPartitions === true && isr.length < replicationFactor) ||
    (options.unavailablePartitions === true && (leader === null || !live.has(leader.nodeId))) ||
    (options.underMinIsrPartitions === true && (leader === null || isr.length < minIsr)) ||
    (options.atMinIsrPartitions === true && isr.length === minIsr)
  );
}

function topicJson({ topic, overrides, partitions }: ShownTopic): object {
  const configs = Object.fromEntries(overrides.map(({ name, value }) => [name, value]));
  return { name: topic.topic, topicId: topic.topicId, isInternal: topic.isInternal, configs, partitions: partitions.map(partitionJson) };
}

function partitionJson({ partition, leader, replicas, ...rest }: PartitionDescription): object {
  const { inSyncReplicas: isr, eligibleLeaderReplicas: elr, lastKnownEligibleLeaderReplicas: lastKnownElr } = rest;
  return { partition, leader: leader?.nodeId ?? null, replicas, isr, elr, lastKnownElr };
}

function topicLine(topic: TopicDescription, replicationFactor: number, overrides: readonly ConfigEntry[]): string {
  const configs = overrides.map(({ name, value }) => `${name}=${value}`).join(',');
  return `Topic: ${topic.topic}\tTopicId: ${topic.topicId}\tPartitionCount: ${topic.partitions.length}\tReplicationFactor: ${replicationFactor}\tConfigs: ${configs}`;
}

function partitionLine(topic: string, partition: PartitionDescription): string {
  const elr = (brokers: readonly number[] | null): string => (brokers === null ? 'N/A' : brokers.join(','));
  return [
    `\tTopic: ${topic}`,
    `Partition: ${partition.partition}`,
    `Leader: ${partition.leader?.nodeId ?? 'none'}`,
    `Replicas: ${partition.replicas.join(',')}`,
    `Isr: ${partition.inSyncReplicas.join(',')}`,
    `Elr: ${elr(partition.eligibleLeaderReplicas)}`,
    `LastKnownElr: ${elr(partition.lastKnownEligibleLeaderReplicas)}`,
  ].join('\t');
}
