/** The side of an instance in a streams group (KIP-1071): it turns the coordinator's tasks into partitions and into a `TaskPlan`. */
import type { StreamsGroupMember, StreamsGroupTasks, TopicPartition } from '@millrace/consumer';
import { ErrorCode, KafkaError } from '@millrace/network-client';
import type { Logger } from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import { StreamsError, TasksLost } from '../streams-error.js';
import type { Topology } from '../topology/topology.js';
import { groupTopology } from './group-topology.js';
import type { ChangelogPosition } from './restore.js';
import { endpointOf, type StreamsSettings } from './streams-options.js';
import { parseTaskId, type InstanceMetadata, type TaskPlan } from './task-assignor.js';
import { layoutId, type TaskLayout } from './task-layout.js';

type Response = Parameters<StreamsGroupMember['onResponse']>[0];
type Endpoint = NonNullable<Response['partitionsByUserEndpoint']>[number];

const STALE_TOPOLOGY = 0;
const MISSING_SOURCE_TOPICS = 1;
const INCORRECTLY_PARTITIONED_TOPICS = 2;
const MISSING_INTERNAL_TOPICS = 3;
const SHUTDOWN_APPLICATION = 4;
const ASSIGNMENT_DELAYED = 5;
/** With these, the coordinator assigns no tasks to a new member. */
const withoutTasks: ReadonlySet<number> = new Set([
  MISSING_SOURCE_TOPICS,
  INCORRECTLY_PARTITIONED_TOPICS,
  MISSING_INTERNAL_TOPICS,
  ASSIGNMENT_DELAYED,
]);

export interface StreamsGroupOptions {
  readonly topology: Topology;
  readonly settings: StreamsSettings;
  readonly processId: string;
  readonly layout: TaskLayout;
  /** The number of partitions of each topic that the tasks read. */
  readonly partitionCounts: ReadonlyMap<string, number>;
  readonly logger: Logger;
  /** The copies of state that this instance has, by task ID. */
  positions(): ReadonlyMap<string, ChangelogPosition>;
  onPlan(plan: TaskPlan): void;
  onFailure(error: Error): void;
}

export class StreamsGroup implements StreamsGroupMember {
  readonly description: StreamsGroupMember['description'];
  isGroupReady = false;
  readonly #options: StreamsGroupOptions;
  #own: InstanceMetadata | null = null;
  #others: InstanceMetadata[] = [];
  #statusCodes: number[] = [];

  constructor(options: StreamsGroupOptions) {
    this.#options = options;
    const { applicationId, replicationFactor, applicationServer } = options.settings;
    this.description = {
      topology: groupTopology(options.topology, applicationId, replicationFactor),
      processId: options.processId,
      userEndpoint: applicationServer === null ? null : endpointOf(applicationServer),
    };
  }

  /** A warm-up task is a standby task that the coordinator means to make active. */
  onTasks({ active, standby, warmup }: StreamsGroupTasks): TopicPartition[] {
    const partitions = active.flatMap((task) => this.#partitionsOf(task));
    this.#own = { server: this.#options.settings.applicationServer, active, standby: [...standby, ...warmup] };
    this.#publishPlan();
    return partitions;
  }

  onResponse({ status, partitionsByUserEndpoint }: Response): void {
    if (status !== null) this.#onStatus(status);
    if (partitionsByUserEndpoint === null) return;
    const others = new Map<string, InstanceMetadata>();
    for (const { userEndpoint, activePartitions, standbyPartitions } of partitionsByUserEndpoint) {
      const server = addressText(userEndpoint);
      if (server === this.#options.settings.applicationServer) continue;
      // Each thread of a Java instance is a member.
      const { active = [], standby = [] } = others.get(server) ?? {};
      others.set(server, {
        server,
        active: [...active, ...this.#tasksOf(activePartitions)],
        standby: [...standby, ...this.#tasksOf(standbyPartitions)],
      });
    }
    this.#others = [...others.values()];
    this.#publishPlan();
  }

  offsets(): ReturnType<StreamsGroupMember['offsets']> {
    const positions = [...this.#options.positions()].filter(([task]) => this.#own?.active.includes(task) !== true);
    const listOf = (field: keyof ChangelogPosition) =>
      positions.flatMap(([task, { [field]: offset }]) => {
        const { subtopology, partition } = parseTaskId(task);
        return offset === null ? [] : [{ subtopologyId: String(subtopology), partition, offset }];
      });
    return { taskOffsets: listOf('offset'), taskEndOffsets: listOf('endOffset') };
  }

  #onStatus(status: NonNullable<Response['status']>): void {
    const { settings, logger } = this.#options;
    for (const { statusCode, statusDetail } of status) {
      if (this.#statusCodes.includes(statusCode)) continue;
      const message = `streams group '${settings.applicationId}': ${statusDetail}`;
      // The next worker checks the topics, and says what to do. The coordinator may also be behind with its metadata.
      if (statusCode === MISSING_SOURCE_TOPICS || statusCode === INCORRECTLY_PARTITIONED_TOPICS)
        this.#options.onFailure(new TasksLost(message));
      else if (statusCode === STALE_TOPOLOGY) this.#options.onFailure(new KafkaError(ErrorCode.STREAMS_TOPOLOGY_FENCED, message));
      else if (statusCode === SHUTDOWN_APPLICATION) this.#options.onFailure(new StreamsError(message));
      else if (statusCode !== ASSIGNMENT_DELAYED) logger.warn(message);
    }
    this.#statusCodes = status.map(({ statusCode }) => statusCode);
    this.isGroupReady = !this.#statusCodes.some((code) => withoutTasks.has(code));
  }

  #partitionsOf(task: string): TopicPartition[] {
    const { layout, partitionCounts } = this.#options;
    const { groups } = layout;
    const { subtopology, partition } = parseTaskId(task);
    const topics = groups.find(({ id }) => id === subtopology)?.topics.filter((topic) => partition < partitionCounts.get(topic)!) ?? [];
    if (topics.length === 0) throw new TasksLost(`task ${task} reads partitions that were added after this instance joined its group`);
    return topics.map((topic) => ({ topic, partition }));
  }

  #tasksOf(places: Endpoint['activePartitions']): Set<string> {
    return new Set(
      this.#options.layout.groups.flatMap(({ id, topics }) =>
        places.flatMap(({ topic, partitions }) => (topics.includes(topic) ? partitions.map((partition) => `${id}_${partition}`) : [])),
      ),
    );
  }

  #publishPlan(): void {
    if (this.#own === null) return;
    const { layout, partitionCounts } = this.#options;
    const { groups } = layout;
    const counts = groups.map(({ id, topics }) => [id, Math.max(...topics.map((topic) => partitionCounts.get(topic)!))] as const);
    this.#options.onPlan({
      standby: this.#own.standby,
      instances: [this.#own, ...this.#others],
      taskCounts: Object.fromEntries(counts),
      layoutId: layoutId(layout),
    });
  }
}
