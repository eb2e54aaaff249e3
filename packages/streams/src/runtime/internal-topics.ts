/** The topics of an application: how many partitions the internal ones need, and which partitions a task reads. */
import type { Admin, NewTopic } from '@millrace/admin';
import { PROPAGATION_MS, resultsOf } from '@millrace/admin/internal';
import { deadLetterConfigs } from '@millrace/consumer/internal';
import { ErrorCode, isRetriableFailure } from '@millrace/network-client';
import type { Logger } from '@millrace/platform';
import { DAY_MS } from '@millrace/text/time-units';
import type { StoreBuilder } from '../state/state-store.js';
import { StreamsError, TopologyError } from '../streams-error.js';
import { changelogName, topicName } from '../task/stream-task.js';
import { storesOf, type Subtopology, type Topology } from '../topology/topology.js';
import { updateSettings } from './topic-settings.js';

const LONGEST_RETENTION = '9223372036854775807';

export const repartitionConfigs: Readonly<Record<string, string>> = {
  'cleanup.policy': 'delete',
  'segment.bytes': '52428800',
  'retention.ms': '-1',
  'message.timestamp.type': 'CreateTime',
};

/** The topics that a subtopology reads, by their names on the brokers. */
export function sourceTopics(topology: Topology, applicationId: string, { nodes }: Subtopology): string[] {
  return nodes.flatMap((node) => (node.kind === 'source' ? node.topics.map((topic) => topicName(topology, applicationId, topic)) : []));
}

/** The topics that a subtopology writes, without those that a function chooses. */
export function sinkTopics(topology: Topology, applicationId: string, { nodes }: Subtopology): string[] {
  const named = nodes.flatMap((node) => (node.kind === 'sink' && typeof node.topic === 'string' ? [node.topic] : []));
  return [...new Set(named)].map((topic) => topicName(topology, applicationId, topic));
}

/** The changelogs of the stores of a subtopology, with their settings. That of a table can be the topic that it reads. */
export function changelogTopics(
  topology: Topology,
  applicationId: string,
  { nodes }: Subtopology,
): { topic: string; configs: Record<string, string> }[] {
  const stores = storesOf(nodes);
  return stores.flatMap((store) => {
    const builder = topology.stores.get(store)!;
    if (!builder.logging && !topology.sourceChangelogs.has(store)) return [];
    const configs = { ...cleanupConfigs(builder), 'message.timestamp.type': 'CreateTime', ...builder.logConfig };
    return [{ topic: changelogName(topology, applicationId, store), configs }];
  });
}

/** The topics that must have the same number of partitions. Joins that share a topic form one group. */
export function copartitionGroups(topology: Topology, applicationId: string): string[][] {
  let groups: string[][] = [];
  for (const sources of topology.copartitioned) {
    const topics = sources.flatMap((name) => {
      const source = topology.nodes.get(name);
      return source?.kind === 'source' ? source.topics.map((topic) => topicName(topology, applicationId, topic)) : [];
    });
    const joined = groups.filter((group) => group.some((topic) => topics.includes(topic)));
    groups = [...groups.filter((group) => !joined.includes(group)), [...new Set([...joined.flat(), ...topics])]];
  }
  return groups;
}

/** The input topics that are joined with an internal topic, in which Kafka's partitioner places the keys. */
export function joinedWithInternal(topology: Topology, applicationId: string): Set<string> {
  const nameOf = (topic: string): string => topicName(topology, applicationId, topic);
  const internal = [...topology.internalTopics.keys()];
  const sinks = [...topology.nodes.values()].filter((node) => node.kind === 'sink');
  const hashed = internal.filter((name) => sinks.some(({ topic, partitioner }) => topic === name && partitioner === undefined)).map(nameOf);
  const joined = new Set(
    copartitionGroups(topology, applicationId)
      .filter((group) => group.some((topic) => hashed.includes(topic)))
      .flat(),
  );
  for (const topic of internal) joined.delete(nameOf(topic));
  return joined;
}

type Wait = (delayMs: number) => Promise<void>;

/** The program may have created a topic just now, and the broker may not know it yet, so what is missing counts only at the second look. */
async function lookForTopics<Found, Missing>(
  look: () => Promise<Found>,
  missingIn: (found: Found) => Missing | undefined,
  wait: Wait,
): Promise<[Found, Missing | undefined]> {
  let found = await look();
  if (missingIn(found) !== undefined) found = await wait(PROPAGATION_MS).then(look);
  return [found, missingIn(found)];
}

/** Looks for the topics that the patterns of the topology match now. @throws StreamsError if there is none for a pattern */
export async function findTopics(admin: Admin, topology: Topology, applicationId: string, wait: Wait): Promise<Topology> {
  if (!topology.hasPatterns) return topology;
  const own = new Set([
    ...[...topology.internalTopics.keys()].map((topic) => topicName(topology, applicationId, topic)),
    ...[...topology.stores.keys()].map((store) => changelogName(topology, applicationId, store)),
  ]);
  const match = async (): Promise<Topology> =>
    topology.withTopics((await admin.listTopics()).map(({ topic }) => topic).filter((topic) => !own.has(topic)));
  const [found, empty] = await lookForTopics(match, (matched) => matched.sources().find(({ topics }) => topics.length === 0), wait);
  if (empty !== undefined)
    throw new StreamsError(`no topic matches the pattern ${String(empty.pattern)}: create one before the application starts`);
  return found;
}

/**
 * Plans the internal topics. `counts` has the number of partitions of each topic that exists.
 * @throws TopologyError if topics that are joined have different numbers of partitions
 */
export function planInternalTopics(topology: Topology, applicationId: string, counts: ReadonlyMap<string, number>): NewTopic[] {
  const nameOf = (topic: string): string => topicName(topology, applicationId, topic);
  const subtopologies = topology.subtopologies();
  const partitions = new Map(counts);
  const planned = new Map<string, number | undefined>([...topology.internalTopics].map(([topic, count]) => [nameOf(topic), count]));
  for (const [topic, count] of planned) {
    if (count === undefined) partitions.delete(topic);
    else partitions.set(topic, count);
  }
  // A repartition topic has as many partitions as the topics that it gets its records from. Those can be repartition topics too.
  for (let missing = planned.size; missing > 0; missing--) {
    for (const subtopology of subtopologies) {
      // One known source suffices, as in Kafka: the two subtopologies of a foreign-key join read from each other.
      const known = sourceTopics(topology, applicationId, subtopology).flatMap((topic) => partitions.get(topic) ?? []);
      if (known.length === 0) continue;
      for (const topic of sinkTopics(topology, applicationId, subtopology))
        if (planned.has(topic) && !partitions.has(topic)) partitions.set(topic, Math.max(...known));
    }
  }
  const unknown = [...planned.keys()].find((topic) => !partitions.has(topic));
  if (unknown !== undefined) throw new TopologyError(`the number of partitions of ${unknown} depends on itself: pass it to repartition()`);
  for (const group of copartitionGroups(topology, applicationId)) copartition(group, planned, partitions);

  const repartitions = [...planned.keys()].map((topic) => ({
    topic,
    partitions: partitions.get(topic)!,
    configs: repartitionConfigs,
  }));
  const changelogs = subtopologies.flatMap((subtopology) => {
    const read = sourceTopics(topology, applicationId, subtopology);
    const count = Math.max(...read.map((topic) => partitions.get(topic) ?? 0));
    return changelogTopics(topology, applicationId, subtopology)
      .filter(({ topic }) => !read.includes(topic))
      .map((changelog) => ({ ...changelog, partitions: count }));
  });
  return [...repartitions, ...changelogs];
}

/** Old windows are deleted, and replaced values are compacted, but a versioned store needs them for some time. */
function cleanupConfigs({ retentionMs, historyRetentionMs, isFinal, isSession }: StoreBuilder): Record<string, string> {
  if (retentionMs !== null) {
    // The store of final windows keeps them 1 ms longer than Java's, but the settings of its changelog must be the same.
    const deletedMs = retentionMs + DAY_MS - (isFinal === true && isSession !== true ? 1 : 0);
    return { 'cleanup.policy': 'compact,delete', 'retention.ms': durationText(deletedMs) };
  }
  const compact = { 'cleanup.policy': 'compact' };
  return historyRetentionMs === undefined ? compact : { ...compact, 'min.compaction.lag.ms': durationText(historyRetentionMs + DAY_MS) };
}

function durationText(ms: number): string {
  return Number.isSafeInteger(ms) ? String(ms) : LONGEST_RETENTION;
}

/** Gives the repartition topics of a group the number of partitions of its other topics. */
function copartition(topics: readonly string[], planned: ReadonlyMap<string, number | undefined>, partitions: Map<string, number>): void {
  const isFixed = (topic: string): boolean => !planned.has(topic) || planned.get(topic) !== undefined;
  const fixed = topics.filter(isFixed);
  const counts = new Set(fixed.map((topic) => partitions.get(topic)!));
  if (counts.size > 1) {
    const text = fixed.toSorted().map((topic) => `${topic}=${partitions.get(topic)}`);
    throw new TopologyError(
      `Following topics do not have the same number of partitions: [{${text.join(', ')}}]. Joins need the same number: read one of them with repartition()`,
    );
  }
  const count = [...counts][0] ?? Math.max(...topics.map((topic) => partitions.get(topic)!));
  for (const topic of topics) if (!isFixed(topic)) partitions.set(topic, count);
}

/**
 * Creates the internal topics that are missing, updates the others, and returns the numbers of partitions of input topics and internal ones.
 * `beforeChanges` gets the missing ones, and can refuse them.
 * @throws StreamsError if an input topic is missing, or an internal one has another number of partitions
 */
export async function prepareTopics(
  admin: Admin,
  topology: Topology,
  applicationId: string,
  replicationFactor: number | undefined,
  logger: Logger,
  resetAdvice: string,
  beforeChanges: (missing: readonly string[]) => Promise<void>,
  wait: Wait,
): Promise<Map<string, number>> {
  const inputs = topology.subtopologies().flatMap((subtopology) => sourceTopics(topology, applicationId, subtopology));
  const countsOf = async (topics: readonly string[]): Promise<Map<string, number>> => {
    const found = await admin.describeTopics([...new Set(topics)]);
    for (const { error } of found) if (error !== null && error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
    return new Map(found.flatMap(({ topic, partitions, error }) => (error === null ? [[topic, partitions.length] as const] : [])));
  };
  const internal = new Set([...topology.internalTopics.keys()].map((topic) => topicName(topology, applicationId, topic)));
  const missingInput = (known: ReadonlyMap<string, number>): string | undefined =>
    inputs.find((topic) => !known.has(topic) && !internal.has(topic));
  const [counts, absent] = await lookForTopics(() => countsOf(inputs), missingInput, wait);
  if (absent !== undefined)
    throw new StreamsError(`Missing source topics: input topic '${absent}' does not exist. Create it, then start the application`);
  const planned = planInternalTopics(topology, applicationId, counts);
  for (const { topic, partitions } of planned) counts.set(topic, partitions!);
  const present = planned.length === 0 ? new Map<string, number>() : await countsOf(planned.map(({ topic }) => topic));
  for (const { topic, partitions } of planned) {
    const count = present.get(topic);
    if (count !== undefined && count !== partitions)
      throw new StreamsError(
        `internal topic '${topic}' has ${count} partitions, and the topology needs ${partitions}. If an input has got more partitions, its keys have moved, but its earlier records have not, and a reset alone gives wrong joins and totals. First copy its records by key to a new topic, and read that one. ${resetAdvice}`,
      );
  }
  const missing = planned.filter(({ topic }) => !present.has(topic)).map((topic) => ({ ...topic, replicationFactor }));
  await beforeChanges(missing.map(({ topic }) => topic));
  await updateSettings(
    admin,
    planned.filter(({ topic }) => present.has(topic)),
    logger,
  );
  if (missing.length > 0) await createTopics(admin, missing, logger);
  return counts;
}

/**
 * Managed services can protect `segment.bytes`, and refuse it with various errors. It only lets a purge free the disk sooner, so a refused
 * repartition topic gets a second try without it. Every other setting protects records.
 */
async function createTopics(admin: Admin, topics: readonly NewTopic[], logger: Logger): Promise<void> {
  const { 'segment.bytes': _segmentBytes, ...needed } = repartitionConfigs;
  const again: NewTopic[] = [];
  for (const { topic, error } of await resultsOf(admin.createTopics(topics))) {
    // Another instance may have been faster.
    if (error === null || error.code === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
    const refused = topics.find((one) => one.topic === topic)!;
    if (refused.configs !== repartitionConfigs) throw error;
    logger.info('the cluster has refused a repartition topic, trying again without segment.bytes', { topic, error: error.message });
    again.push({ ...refused, configs: needed });
  }
  if (again.length > 0) await createTopics(admin, again, logger);
}

/** Without the topic, the first failed record would block all commits. An existing topic stays as it is. @throws StreamsError */
export async function createDeadLetterTopic(admin: Admin, topic: string, replicationFactor: number | undefined): Promise<void> {
  let { error } = (await admin.describeTopics([topic]))[0]!;
  if (error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    ({ error } = (await resultsOf(admin.createTopics([{ topic, replicationFactor, configs: deadLetterConfigs }])))[0]!);
  if (error === null || error.code === ErrorCode.TOPIC_ALREADY_EXISTS) return;
  if (isRetriableFailure(error)) throw error;
  throw new StreamsError(
    `the deadLetterTopic ${topic} is missing or not accessible. Create it with retention.ms=-1, and allow Write on it. The cause was: ${error.message}`,
    { cause: error },
  );
}
