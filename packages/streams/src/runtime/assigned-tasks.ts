/** The active and standby tasks of a worker, and which partitions go to which of them. */
import type { Consumer, ConsumerRecords, TopicPartition } from '@millrace/consumer';
import { partitionKey } from '@millrace/network-client';
import { partitionForKey } from '@millrace/protocol/internal';
import type { StateStore } from '../state/state-store.js';
import { topicName } from '../task/stream-task.js';
import type { SourceNode, Subtopology } from '../topology/topology.js';
import type { ChangelogPosition } from './restore.js';
import { parseTaskId } from './task-assignor.js';
import { TaskInstance, type TaskSurroundings } from './task-instance.js';
import type { TaskLayout } from './task-layout.js';
import type { TaskOffsets } from './task-offsets.js';
import type { WorkerOptions } from './worker-options.js';

/** One partitioner usually places all records, so the first ones of each partition in a poll are enough to check a join. */
const CHECKED_RECORDS = 20;

export interface TaskListener {
  /** A task has restored its stores. */
  onRunning(): void;
  onFailure(error: Error): void;
}

export interface AssignedTasksOptions {
  readonly layout: TaskLayout;
  readonly consumer: Consumer;
  readonly offsets: TaskOffsets;
  readonly surroundings: TaskSurroundings;
  readonly listener: TaskListener;
}

export class AssignedTasks {
  /** By the name of the topic on the brokers. */
  readonly sources: Map<string, SourceNode> = new Map();
  readonly #options: WorkerOptions;
  readonly #layout: TaskLayout;
  readonly #consumer: Consumer;
  readonly #offsets: TaskOffsets;
  readonly #surroundings: TaskSurroundings;
  readonly #listener: TaskListener;
  readonly #subtopologies: readonly Subtopology[];
  readonly #subtopologyOf = new Map<string, Subtopology>();
  readonly #tasks = new Map<string, TaskInstance>();
  readonly #standbys = new Map<string, TaskInstance>();

  constructor(options: WorkerOptions, { layout, consumer, offsets, surroundings, listener }: AssignedTasksOptions) {
    const { topology } = options;
    const { applicationId } = options.settings;
    this.#options = options;
    this.#layout = layout;
    this.#consumer = consumer;
    this.#offsets = offsets;
    this.#surroundings = surroundings;
    this.#listener = listener;
    this.#subtopologies = topology.subtopologies().filter(({ isGlobal }) => !isGlobal);
    for (const [index, { topics }] of layout.groups.entries())
      for (const topic of topics) this.#subtopologyOf.set(topic, this.#subtopologies[index]!);
    for (const source of topology.sources())
      for (const topic of source.topics) this.sources.set(topicName(topology, applicationId, topic), source);
  }

  /** Whether a task reads this topic. Global tables have no tasks. */
  reads(topic: string): boolean {
    return this.#subtopologyOf.has(topic);
  }

  /** The active tasks, also those that still restore their stores. */
  active(): TaskInstance[] {
    return [...this.#tasks.values()];
  }

  /** Active tasks are only left after a failure, so their state is not saved. */
  async close(): Promise<void> {
    for (const standby of this.#standbys.values()) await standby.close(true);
    for (const assigned of this.#tasks.values()) await assigned.close(false);
  }

  /** The stores with this name by partition. Those of standby tasks are some changes behind. */
  stores(name: string, includesStandbys: boolean): Map<number, StateStore> {
    const tasks = [...(includesStandbys ? this.#standbys.values() : []), ...this.running()];
    return new Map(tasks.flatMap(({ task, partition }) => (task.stores.has(name) ? [[partition, task.stores.get(name)!]] : [])));
  }

  /** The partitions of this store that the instance has, but cannot read yet. */
  restoring(name: string): number[] {
    return [...this.#tasks.values()].flatMap(({ task, partition, isRunning }) => (!isRunning && task.stores.has(name) ? [partition] : []));
  }

  running(): TaskInstance[] {
    return [...this.#tasks.values()].filter(({ isRunning }) => isRunning);
  }

  /** @throws StreamsError if a join would miss rows */
  enqueue(records: ConsumerRecords): void {
    const { joinedKeys, otherwisePartitioned } = this.#options;
    let toCheck = 0;
    let task: TaskInstance | undefined;
    let source: SourceNode | undefined;
    let topic = '';
    let partition = -1;
    for (const record of records) {
      // The records of a partition follow each other.
      if (record.topic !== topic || record.partition !== partition) {
        ({ topic, partition } = record);
        task = this.taskOf(record);
        source = this.sources.get(topic);
        this.#offsets.onPolled(record, record.offset);
        const count = this.#options.partitionCounts.get(topic);
        if (task !== undefined && count !== undefined && record.key !== null && partitionForKey(record.key, count) !== partition)
          otherwisePartitioned.add(this.#subtopologyOf.get(topic)!.id);
        toCheck = joinedKeys.watches(topic) ? CHECKED_RECORDS : 0;
      }
      if (task === undefined || source === undefined) continue;
      if (toCheck-- > 0) joinedKeys.check(record);
      task.metrics.nodes.get(source.name)?.transferred(record);
      task.input.add(record);
    }
    if (![...this.#tasks.values()].some(({ input }) => input.keepsOrder)) return;
    for (const position of this.#consumer.consumedOffsets()) {
      const owner = this.taskOf(position);
      if (owner?.isRunning === true) owner.input.moveTo(position.topic, position.offset);
    }
  }

  /** Partitions with many waiting records are not read until the others have caught up. */
  pauseFull(): void {
    const paused = new Set(this.#consumer.paused().map(({ topic, partition }) => partitionKey(topic, partition)));
    for (const { input, partitions } of this.running()) {
      for (const place of partitions) {
        const isFull = !input.prepareRead(place, partitions, this.#consumer);
        if (isFull === paused.has(partitionKey(place.topic, place.partition))) continue;
        if (isFull) this.#consumer.pause([place]);
        else this.#consumer.resume([place]);
      }
    }
  }

  isNewMatch(topic: string): boolean {
    if (this.#subtopologyOf.has(topic)) return false;
    const sources = this.#options.topology.withTopics([topic]).sources();
    return sources.some(({ pattern, topics }) => pattern !== null && topics.length > 0);
  }

  /** Gives each assigned partition to its task. */
  begin(): void {
    const byTask = new Map<string, TopicPartition[]>();
    for (const place of this.#consumer.assignment()) {
      if (this.taskOf(place)?.partitions.some(({ topic }) => topic === place.topic) === true) continue;
      const id = this.#taskId(place);
      byTask.set(id, [...(byTask.get(id) ?? []), place]);
    }
    for (const [id, places] of byTask) {
      const present = this.#tasks.get(id);
      if (present !== undefined) {
        // One of the task's topics has got more partitions.
        present.partitions = [...present.partitions, ...places];
        if (present.isRunning) this.#consumer.resume(places);
        continue;
      }
      this.activate(places);
    }
  }

  /** `places` are the paused partitions of one task. */
  activate(places: readonly TopicPartition[]): void {
    const { topic, partition } = places[0]!;
    const id = this.#taskId(places[0]!);
    const assigned = this.#standbys.get(id) ?? new TaskInstance(this.#surroundings, this.#subtopologyOf.get(topic)!, partition);
    this.#standbys.delete(id);
    this.#tasks.set(id, assigned);
    assigned.activate(places, (error) => {
      if (error !== null) return this.#listener.onFailure(error);
      this.#consumer.resume(assigned.partitions);
      this.#listener.onRunning();
      this.#consumer.wakeup();
    });
  }

  async changeStandbys(taskIds: readonly string[]): Promise<void> {
    const planned = new Set(taskIds.filter((id) => !this.#tasks.has(id) && this.#isStateful(id)));
    for (const [id, standby] of this.#standbys) {
      if (planned.has(id)) continue;
      this.#standbys.delete(id);
      await standby.close(true);
    }
    for (const id of planned) {
      if (this.#standbys.has(id)) continue;
      const { subtopology, partition } = parseTaskId(id);
      const standby = new TaskInstance(
        this.#surroundings,
        this.#subtopologies.find((one) => one.id === subtopology)!,
        partition,
      );
      this.#standbys.set(id, standby);
      standby.standBy((error) => this.#listener.onFailure(error));
    }
  }

  /** The tasks that can begin here without reading their whole changelogs. State on disk is not opened for this, and counts as offset 0. */
  positions(): Map<string, ChangelogPosition> {
    const positions = new Map<string, ChangelogPosition>();
    for (const id of this.#options.stateDirectory?.taskIds() ?? [])
      if (this.#isStateful(id)) positions.set(id, { offset: 0, endOffset: null });
    for (const [id, standby] of this.#standbys) positions.set(id, standby.position);
    return positions;
  }

  async remove(task: TaskInstance, isCommitted: boolean): Promise<void> {
    await task.close(isCommitted);
    this.#tasks.delete(task.id);
    this.#offsets.forget(task);
  }

  taskOf(place: TopicPartition): TaskInstance | undefined {
    return this.#subtopologyOf.has(place.topic) ? this.#tasks.get(this.#taskId(place)) : undefined;
  }

  /** Whether this topology has such a task with stores. IDs from the disk can be of another one. */
  #isStateful(taskId: string): boolean {
    const { subtopology, partition } = parseTaskId(taskId);
    const group = this.#layout.groups.find(({ id }) => id === subtopology);
    return group?.hasState === true && group.topics.some((topic) => partition < this.#options.partitionCounts.get(topic)!);
  }

  #taskId({ topic, partition }: TopicPartition): string {
    return `${this.#subtopologyOf.get(topic)!.id}_${partition}`;
  }
}
