/** Checks whether the topics of the cluster fit a topology, and decides how many partitions its internal topics get. */
import { ErrorCode } from '@millrace/protocol/internal';
import type { CreateTopicsRequestCreatableTopic } from '@millrace/protocol/messages/create-topics';
import type { GroupTopics } from '../group-environment.js';
import { GroupError } from '../group-error.js';
import { metadataHash } from '../modern/metadata-hash.js';
import type { Topology } from './streams-group.js';

type Subtopology = Topology['subtopologies'][number];

/** What a member should know about its group. */
export interface Status {
  readonly statusCode: number;
  readonly statusDetail: string;
}

export const StatusCode = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const;

export interface ConfiguredSubtopology {
  /** One for each partition of the source topic that has most. */
  readonly taskCount: number;
  readonly isStateful: boolean;
  /** The topics that its tasks read, including those that other subtopologies write. */
  readonly sourceTopics: readonly string[];
}

/** A topology with the topics of the cluster. */
export interface ConfiguredTopology {
  /** The hash over all topics that the topology uses. */
  readonly metadataHash: bigint;
  /** Why the group cannot have tasks; null if it can. */
  readonly problem: Status | null;
  /** By subtopology ID. Empty if the topics do not fit. */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology>;
  /** The partition counts of internal topics, by name. */
  readonly internalTopics: ReadonlyMap<string, number>;
  readonly topicsToCreate: readonly CreateTopicsRequestCreatableTopic[];
}

/** @throws GroupError if the topology can never work */
export function configureTopology(topology: Topology, topics: GroupTopics): ConfiguredTopology {
  const { subtopologies } = topology;
  check(subtopologies);
  const hash = metadataHash(new Set(subtopologies.flatMap((one) => [...sourcesOf(one), ...changelogsOf(one)])), topics);
  const misfit = (statusCode: number, statusDetail: string): ConfiguredTopology => ({
    metadataHash: hash,
    problem: { statusCode, statusDetail },
    subtopologies: new Map(),
    internalTopics: new Map(),
    topicsToCreate: [],
  });
  const missing = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics).filter((name) => topics.byName(name) === undefined));
  if (missing.size > 0) return misfit(StatusCode.MISSING_SOURCE_TOPICS, `Source topics ${summary(missing)} are missing.`);

  const counts = new PartitionCounts(topics, repartitionCounts(subtopologies, topics));
  const conflict = alignCopartitioned(subtopologies, counts);
  if (conflict !== null) return misfit(StatusCode.INCORRECTLY_PARTITIONED_TOPICS, conflict);

  const configured = new Map<string, ConfiguredSubtopology>();
  const internalTopics = new Map<string, number>();
  const topicsToCreate: CreateTopicsRequestCreatableTopic[] = [];
  for (const subtopology of subtopologies.toSorted((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1))) {
    const sourceTopics = sourcesOf(subtopology);
    const taskCount = Math.max(...sourceTopics.map((name) => counts.of(name)));
    configured.set(subtopology.subtopologyId, { taskCount, isStateful: subtopology.stateChangelogTopics.length > 0, sourceTopics });
    for (const topic of [...subtopology.repartitionSourceTopics, ...subtopology.stateChangelogTopics]) {
      const { name, replicationFactor, topicConfigs } = topic;
      const decided = subtopology.stateChangelogTopics.includes(topic) ? taskCount : counts.decided(name);
      const numPartitions = topic.partitions === 0 ? decided : topic.partitions;
      const found = topics.byName(name)?.partitionCount;
      if (found !== undefined && found !== numPartitions) {
        const detail = `Existing topic ${name} has ${found} partitions: expected ${numPartitions}.`;
        return misfit(StatusCode.INCORRECTLY_PARTITIONED_TOPICS, detail);
      }
      const isNew = found === undefined && !internalTopics.has(name);
      internalTopics.set(name, numPartitions);
      const configs = topicConfigs.map(({ key, value }) => ({ name: key, value }));
      if (isNew) topicsToCreate.push({ name, numPartitions, replicationFactor: replicationFactor || -1, assignments: [], configs });
    }
  }
  const absent = topicsToCreate.map(({ name }) => name);
  const statusDetail = `Internal topics are missing: ${summary(absent)}`;
  const problem = absent.length === 0 ? null : { statusCode: StatusCode.MISSING_INTERNAL_TOPICS, statusDetail };
  return { metadataHash: hash, problem, subtopologies: configured, internalTopics, topicsToCreate };
}

/** Subtopologies and their topics. Some steps take time with the square of their number, and a node has one thread for all requests. */
const MAX_SIZE = 5_000;

/** Checks what does not depend on the topics of the cluster. */
function check(subtopologies: readonly Subtopology[]): void {
  const size = subtopologies.reduce((sum, one) => sum + 1 + sizeOf(one), 0);
  if (size > MAX_SIZE) refuse(`The topology has ${size} subtopologies and topics: expected at most ${MAX_SIZE}.`);
  const ids = new Set<string>();
  for (const subtopology of subtopologies) {
    const { subtopologyId: id, sourceTopics, repartitionSourceTopics, stateChangelogTopics, copartitionGroups } = subtopology;
    if (ids.has(id)) refuse(`Subtopology ${id} occurs twice.`);
    ids.add(id);
    if (sourcesOf(subtopology).length === 0) refuse(`Subtopology ${id} has no source topics.`);
    const changelog = stateChangelogTopics.find(({ partitions }) => partitions !== 0);
    if (changelog !== undefined)
      refuse(`Changelog topic ${changelog.name} has ${changelog.partitions} partitions: expected 0, because the broker decides.`);
    const areKnown = copartitionGroups.every(
      (group) =>
        group.sourceTopics.every((index) => sourceTopics[index] !== undefined) &&
        group.repartitionSourceTopics.every((index) => repartitionSourceTopics[index] !== undefined),
    );
    if (!areKnown) refuse(`A copartition group of subtopology ${id} names a topic that the subtopology does not have.`);
  }
}

function sizeOf(one: Subtopology): number {
  const lists = [one.sourceTopics, one.repartitionSourceTopics, one.repartitionSinkTopics, one.stateChangelogTopics, one.copartitionGroups];
  return lists.reduce((sum, { length }) => sum + length, 0);
}

function refuse(message: string): never {
  throw new GroupError(ErrorCode.STREAMS_INVALID_TOPOLOGY, message);
}

function sourcesOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)];
}

function changelogsOf({ stateChangelogTopics }: Subtopology): string[] {
  return stateChangelogTopics.map(({ name }) => name);
}

/** The partition counts of topics that exist, and of those that will be created. */
class PartitionCounts {
  readonly #topics: GroupTopics;
  readonly #decided: Map<string, number>;

  constructor(topics: GroupTopics, decided: Map<string, number>) {
    this.#topics = topics;
    this.#decided = decided;
  }

  of(name: string): number {
    return this.#topics.byName(name)?.partitionCount ?? this.decided(name);
  }

  decided(name: string): number {
    return this.#decided.get(name) ?? 0;
  }

  decide(name: string, count: number): void {
    this.#decided.set(name, count);
  }
}

/** A repartition topic gets as many partitions as the largest source of the subtopology that writes it. */
function repartitionCounts(subtopologies: readonly Subtopology[], topics: GroupTopics): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { name, partitions } of subtopologies.flatMap((one) => one.repartitionSourceTopics))
    if (partitions !== 0) counts.set(name, partitions);
  for (let isComplete = false; !isComplete;) {
    isComplete = true;
    let hasProgress = false;
    for (const subtopology of subtopologies) {
      const known = [
        ...subtopology.sourceTopics.map((name) => topics.byName(name)?.partitionCount ?? 0),
        ...subtopology.repartitionSourceTopics.flatMap(({ name }) => counts.get(name) ?? []),
      ];
      for (const sink of subtopology.repartitionSinkTopics) {
        if (counts.has(sink)) continue;
        if (known.length === 0) {
          isComplete = false;
          continue;
        }
        counts.set(sink, Math.max(...known));
        hasProgress = true;
      }
    }
    if (!isComplete && !hasProgress)
      refuse('The number of partitions of repartition topics cannot be computed. The topology may have a loop.');
  }
  const unwritten = subtopologies.flatMap((one) => one.repartitionSourceTopics).find(({ name }) => !counts.has(name));
  if (unwritten !== undefined) refuse(`No subtopology writes the repartition topic ${unwritten.name}.`);
  return counts;
}

/**
 * Gives the repartition topics of each copartition group the same number of partitions. Returns why that is impossible, or null. Apache Kafka
 * compares all repartition topics of the topology that have a given number, not only those of the group. With another rule the coordinators of
 * both would expect different internal topics.
 */
function alignCopartitioned(subtopologies: readonly Subtopology[], counts: PartitionCounts): string | null {
  const repartitionTopics = subtopologies.flatMap((one) => one.repartitionSourceTopics);
  const given = new Set(repartitionTopics.filter(({ partitions }) => partitions !== 0).map(({ name }) => name));
  for (const { sourceTopics, repartitionSourceTopics, copartitionGroups } of subtopologies) {
    for (const group of copartitionGroups) {
      const sources = group.sourceTopics.map((index) => sourceTopics[index]!);
      const repartitioned = group.repartitionSourceTopics.map((index) => repartitionSourceTopics[index]!.name);
      if (sources.length === 0 && repartitioned.length === 0) continue;
      const mustAgree = sources.length > 0 ? sources : [...given];
      const wanted = Math.max(0, ...(mustAgree.length > 0 ? mustAgree : repartitioned).map((name) => counts.of(name)));
      const fixed = [...mustAgree, ...repartitioned.filter((name) => given.has(name))];
      if (fixed.some((name) => counts.of(name) !== wanted)) {
        const found = [...new Set(fixed)].toSorted().map((name) => `${name}=${counts.of(name)}`);
        return `These topics must have the same number of partitions: ${found.join(', ')}.`;
      }
      for (const name of repartitioned) counts.decide(name, wanted);
    }
  }
  return null;
}

const NAMED_TOPICS = 3;

function summary(names: Iterable<string>): string {
  const sorted = [...names].toSorted();
  const others = sorted.length - NAMED_TOPICS;
  return sorted.slice(0, NAMED_TOPICS).join(', ') + (others > 0 ? ` and ${others} additional topics` : '');
}
