/** Topics, partitions, offsets and sizes of the cluster, as one picture. */
import { isInternalTopic } from '@millrace/admin/internal';
import { bestEffortFactors, type ReplicationFactors } from '@millrace/admin/internal/current-factors';
import { setTimeout } from 'node:timers/promises';
import type { Admin, ClusterDescription, LogDirDescription, TopicDescription } from '@millrace/client';
import { type Clock, nodeTimers } from '@millrace/platform';
import type { BrokerRow, PartitionRow, TopicRow } from './api.js';
import type { BrokerWatch } from './broker-watch.js';
import { Measurements } from './measurements.js';
import { SharedRead } from './shared-read.js';

export interface WatchedTopic {
  readonly description: TopicDescription;
  readonly partitionRows: readonly PartitionRow[];
  readonly row: TopicRow;
}

export interface ClusterPicture {
  readonly cluster: ClusterDescription;
  readonly topics: ReadonlyMap<string, WatchedTopic>;
  readonly brokers: readonly Omit<BrokerRow, 'problems'>[];
  /** False if a broker that leads partitions did not give their offsets. */
  readonly isComplete: boolean;
}

/** The first page shows the names of topics after this time, even if their offsets and sizes take longer. */
const FIRST_WAIT_MS = 1_000;

const MAX_WAIT_IN_OUTAGE_MS = 500;

interface TopicMeasurements {
  readonly topicId: string;
  readonly appended: Measurements;
  readonly bytes: Measurements;
}

export interface DatedPicture {
  readonly picture: ClusterPicture;
  readonly ageMs: number;
  /** A newer reading has failed, or is overdue. */
  readonly isLate: boolean;
}

type ByPartition = ReadonlyMap<string, number>;

export class ClusterWatch {
  readonly #admin: Admin;
  readonly #reassignments: Admin;
  readonly #brokers: BrokerWatch;
  readonly #clock: Clock;
  readonly #shared: SharedRead<ClusterPicture>;
  #topics = new Map<string, TopicMeasurements>();
  readonly #appended = new Measurements();
  #hasRead = false;
  #last: { readonly picture: ClusterPicture; readonly startMs: number } | null = null;
  /** Brokers may list a deleted topic for a moment. Requests for its offsets would be retried until they time out. */
  readonly #deleted = new Set<string>();

  /** @param reassignments is a separate client, because its requests block their connections while there is no controller. */
  constructor(admin: Admin, reassignments: Admin, brokers: BrokerWatch, clock: Clock) {
    this.#brokers = brokers;
    this.#admin = admin;
    this.#reassignments = reassignments;
    this.#clock = clock;
    this.#shared = new SharedRead(
      clock,
      () => this.#take(),
      ({ isComplete }) => !isComplete,
    );
  }

  read(): Promise<ClusterPicture> {
    return this.#shared.get();
  }

  get ageMs(): number {
    return this.#shared.ageMs;
  }

  /** A reading can wait for a frozen broker, and then fail. If the caller knows of such a broker, the last picture will do. */
  async readDated(isBrokerDown: Promise<boolean>): Promise<DatedPicture> {
    const reading = this.read().then((picture) => ({ picture, ageMs: this.#shared.ageMs, isLate: false }));
    const unlessFailed = reading.catch(() => null);
    const last = (await isBrokerDown) ? this.#last : null;
    if (last === null) return reading;
    const inTime = await unlessSlow(unlessFailed);
    return inTime ?? { picture: last.picture, ageMs: this.#clock.monotonic() - last.startMs, isLate: true };
  }

  /** Something was changed. */
  refresh(deletedTopicId?: string): void {
    if (deletedTopicId !== undefined) this.#deleted.add(deletedTopicId);
    this.#shared.forget();
  }

  /** Records written to all topics. */
  get appended(): Measurements {
    return this.#appended;
  }

  measurementsOf(topic: string): TopicMeasurements | undefined {
    return this.#topics.get(topic);
  }

  async #take(): Promise<ClusterPicture> {
    const startMs = this.#clock.monotonic();
    const [cluster, described] = await Promise.all([
      this.#admin.describeCluster({ includeFencedBrokers: true }),
      this.#admin.describeTopics(null),
    ]);
    const known = new Set(described.map(({ topicId }) => topicId));
    for (const topicId of this.#deleted) if (!known.has(topicId)) this.#deleted.delete(topicId);
    const topics = described.filter(({ error, topicId }) => error === null && !this.#deleted.has(topicId));
    const inTime = <T>(response: Promise<T>): Promise<T | null> =>
      this.#hasRead ? response : Promise.race([response, setTimeout(FIRST_WAIT_MS, null, { ref: false })]);
    // Each broker is asked on its own, so that a dead one does not hide the figures of the others.
    const ofEach = <T>(ask: (nodeId: number, signal: AbortSignal) => Promise<T[]>): Promise<(T[] | null)[]> =>
      Promise.all(
        cluster.brokers
          .filter(({ isFenced }) => !isFenced)
          .map((broker) => inTime(this.#brokers.unlessDown(broker.nodeId, (signal) => ask(broker.nodeId, signal)).catch(() => null))),
      );
    const [factors, endLists, startLists, directoryLists] = await Promise.all([
      this.#factors(topics),
      ofEach((nodeId, signal) => this.#offsets(topics, nodeId, 'latest', signal)),
      ofEach((nodeId, signal) => this.#offsets(topics, nodeId, 'earliest', signal)),
      ofEach((nodeId, signal) => this.#admin.describeLogDirs([nodeId], undefined, { signal })),
    ]);
    this.#hasRead = true;
    const isComplete = !endLists.includes(null);
    const ends = new Map(endLists.flatMap((list) => list ?? []));
    const starts = new Map(startLists.flatMap((list) => list ?? []));
    const directories = directoryLists.flatMap((list) => list ?? []);
    const reporting = new Set(directories.map(({ nodeId }) => nodeId));
    const sizes = replicaSizes(directories);
    const nowMs = this.#clock.now();
    const measured = new Map<string, TopicMeasurements>();
    const watched = new Map<string, WatchedTopic>();
    let allAppended = 0;
    for (const description of topics.toSorted((left, right) => (left.topic < right.topic ? -1 : 1))) {
      const partitionRows = description.partitions.map((partition): PartitionRow => {
        const key = `${description.topic}-${partition.partition}`;
        const leader = partition.leader?.nodeId ?? null;
        return {
          partition: partition.partition,
          leader,
          replicas: partition.replicas,
          inSyncReplicas: partition.inSyncReplicas,
          startOffset: starts.get(key) ?? null,
          endOffset: ends.get(key) ?? null,
          bytes: sizes.get(`${key} ${leader}`) ?? null,
        };
      });
      const before = this.#topics.get(description.topic);
      const measurements =
        before?.topicId === description.topicId
          ? before
          : { topicId: description.topicId, appended: new Measurements(), bytes: new Measurements() };
      measured.set(description.topic, measurements);
      const appended = sum(partitionRows.map(({ endOffset }) => endOffset));
      const sizeOf = (partition: number, nodeId: number): number | null =>
        reporting.has(nodeId) ? (sizes.get(`${description.topic}-${partition} ${nodeId}`) ?? 0) : null;
      const bytes = sum(description.partitions.flatMap(({ partition, replicas }) => replicas.map((nodeId) => sizeOf(partition, nodeId))));
      if (appended !== null) measurements.appended.add(nowMs, appended);
      if (bytes !== null) measurements.bytes.add(nowMs, bytes);
      if (!isInternalTopic(description)) allAppended += appended ?? 0;
      watched.set(description.topic, {
        description,
        partitionRows,
        row: topicRow(description, partitionRows, bytes, measurements, factors),
      });
    }
    this.#topics = measured;
    if (isComplete) this.#appended.add(nowMs, allAppended);
    const picture = { cluster, topics: watched, brokers: brokerRows(cluster, topics, directories), isComplete };
    this.#last = { picture, startMs };
    return picture;
  }

  /** Counts all replicas if an outage keeps the controller from listing the reassignments. */
  async #factors(topics: readonly TopicDescription[]): Promise<ReplicationFactors> {
    const listed = await this.#brokers.unlessStuck(bestEffortFactors(this.#reassignments, topics, nodeTimers()), MAX_WAIT_IN_OUTAGE_MS);
    return listed?.value ?? bestEffortFactors(this.#reassignments, [], nodeTimers());
  }

  /** The offsets of the partitions that one broker leads, by their names. */
  async #offsets(
    topics: readonly TopicDescription[],
    nodeId: number,
    at: 'latest' | 'earliest',
    signal: AbortSignal,
  ): Promise<[string, number][]> {
    const questions = topics.flatMap(({ topic, partitions }) =>
      partitions.filter(({ leader }) => leader?.nodeId === nodeId).map(({ partition }) => ({ topic, partition, at })),
    );
    const offsets = questions.length === 0 ? [] : await this.#admin.listOffsets(questions, { signal });
    return offsets.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]);
  }
}

/** For a reading that may be waiting for a frozen broker. Returns null unless it ends soon. */
export function unlessSlow<T>(reading: Promise<T>): Promise<T | null> {
  return Promise.race([reading, setTimeout(MAX_WAIT_IN_OUTAGE_MS, null, { ref: false })]);
}

function topicRow(
  description: TopicDescription,
  rows: readonly PartitionRow[],
  bytes: number | null,
  { appended }: TopicMeasurements,
  factors: ReplicationFactors,
): TopicRow {
  const { topic, partitions } = description;
  return {
    name: topic,
    isInternal: isInternalTopic(description),
    partitions: partitions.length,
    replicationFactor: partitions[0] === undefined ? 0 : factors(topic, partitions[0]).target,
    withoutLeader: partitions.filter(({ leader }) => leader === null).length,
    underReplicated: partitions.filter((one) => one.inSyncReplicas.length < factors(topic, one).current).length,
    records: sum(rows.map(({ startOffset, endOffset }) => (startOffset === null || endOffset === null ? null : endOffset - startOffset))),
    bytes,
    rate: rows.some(({ endOffset }) => endOffset === null) ? null : appended.rate,
  };
}

function brokerRows(
  { brokers }: ClusterDescription,
  topics: readonly TopicDescription[],
  directories: readonly LogDirDescription[],
): ClusterPicture['brokers'] {
  const leaders = new Map<number, number>();
  const replicas = new Map<number, number>();
  const count = (counts: Map<number, number>, nodeId: number): unknown => counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);
  for (const { partitions } of topics) {
    for (const partition of partitions) {
      if (partition.leader !== null) count(leaders, partition.leader.nodeId);
      for (const nodeId of partition.replicas) count(replicas, nodeId);
    }
  }
  return brokers.map(({ nodeId, host, port, rack }) => {
    const own = directories.filter((directory) => directory.nodeId === nodeId);
    const space = (of: 'totalBytes' | 'usableBytes'): number | null =>
      own.length === 0 || own.some((directory) => directory[of] < 0) ? null : sum(own.map((directory) => directory[of]));
    return {
      nodeId,
      host,
      port,
      rack,
      leaders: leaders.get(nodeId) ?? 0,
      replicas: replicas.get(nodeId) ?? 0,
      bytes: own.length === 0 ? null : sum(own.flatMap((directory) => directory.replicas.map(({ sizeInBytes }) => sizeInBytes))),
      totalBytes: space('totalBytes'),
      usableBytes: space('usableBytes'),
    };
  });
}

/** By partition and node, such as `orders-0 1`. */
function replicaSizes(directories: readonly LogDirDescription[]): ByPartition {
  const sizes = new Map<string, number>();
  for (const { nodeId, replicas } of directories)
    for (const { topic, partition, sizeInBytes, isFuture } of replicas)
      if (!isFuture) sizes.set(`${topic}-${partition} ${nodeId}`, sizeInBytes);
  return sizes;
}

/** Null if one of the values is unknown. */
export function sum(values: readonly (number | null)[]): number | null {
  let total = 0;
  for (const value of values) {
    if (value === null) return null;
    total += value;
  }
  return total;
}
