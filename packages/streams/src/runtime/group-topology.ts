/**
 * A topology as a streams group knows it (KIP-1071): only its topics. The coordinator refuses a member whose topology differs from that of
 * the group, so everything is in the order in which Java sends it.
 */
import { javaHash } from '@millrace/protocol/internal';
import type { StreamsGroupHeartbeatRequest } from '@millrace/protocol/messages/streams-group-heartbeat';
import { topicName } from '../task/stream-task.js';
import type { Subtopology, Topology } from '../topology/topology.js';
import { changelogTopics, copartitionGroups, repartitionConfigs, sinkTopics, sourceTopics } from './internal-topics.js';

export type GroupTopology = NonNullable<StreamsGroupHeartbeatRequest['topology']>;
type GroupSubtopology = GroupTopology['subtopologies'][number];
type TopicInfo = GroupSubtopology['stateChangelogTopics'][number];

/** @param replicationFactor that of the internal topics; -1 for the default of the broker */
export function groupTopology(topology: Topology, applicationId: string, replicationFactor = -1): GroupTopology {
  const repartitions = new Map([...topology.internalTopics].map(([topic, count]) => [topicName(topology, applicationId, topic), count]));
  const copartitioned = inHashOrder(copartitionGroups(topology, applicationId), (group) =>
    group.reduce((sum, topic) => sum + javaHash(topic), 0),
  );
  const infoOf = (name: string, configs: Readonly<Record<string, string>>): TopicInfo => {
    const topicConfigs = Object.keys(configs)
      .toSorted()
      .map((key) => ({ key, value: configs[key]! }));
    return { name, partitions: repartitions.get(name) ?? 0, replicationFactor, topicConfigs };
  };
  const describe = (subtopology: Subtopology): GroupSubtopology => {
    const read = sourceTopics(topology, applicationId, subtopology).toSorted();
    const inputs = read.filter((topic) => !repartitions.has(topic));
    const repartitioned = read.filter((topic) => repartitions.has(topic));
    return {
      subtopologyId: String(subtopology.id),
      sourceTopics: inputs,
      sourceTopicRegex: [],
      stateChangelogTopics: changelogTopics(topology, applicationId, subtopology)
        .toSorted((left, right) => (left.topic < right.topic ? -1 : 1))
        .map(({ topic, configs }) => infoOf(topic, configs)),
      repartitionSinkTopics: sinkTopics(topology, applicationId, subtopology)
        .filter((topic) => repartitions.has(topic))
        .toSorted(),
      repartitionSourceTopics: repartitioned.map((topic) => infoOf(topic, repartitionConfigs)),
      copartitionGroups: copartitioned
        .filter((group) => group.some((topic) => read.includes(topic)))
        .map((group) => ({
          sourceTopics: indexesOf(group, inputs),
          sourceTopicRegex: [],
          repartitionSourceTopics: indexesOf(group, repartitioned),
        })),
    };
  };
  const subtopologies = topology
    .subtopologies()
    .filter(({ isGlobal }) => !isGlobal)
    .map(describe);
  return { epoch: 0, subtopologies: subtopologies.toSorted((left, right) => (left.subtopologyId < right.subtopologyId ? -1 : 1)) };
}

function indexesOf(group: readonly string[], topics: readonly string[]): number[] {
  return inHashOrder(group, javaHash)
    .map((topic) => topics.indexOf(topic))
    .filter((index) => index >= 0);
}

/** The order of a Java HashSet: by bucket. It has 16 buckets, and twice as many whenever more than three quarters would be used. */
function inHashOrder<Item>(items: readonly Item[], hashOf: (item: Item) => number): Item[] {
  let buckets = 16;
  while (items.length > buckets * 0.75) buckets *= 2;
  const bucketOf = (item: Item): number => (hashOf(item) ^ (hashOf(item) >>> 16)) & (buckets - 1);
  return items.toSorted((left, right) => bucketOf(left) - bucketOf(right));
}
