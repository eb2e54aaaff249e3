/**
 * One member of the application's group: its consumer, its producer and its tasks. One loop polls, processes and commits, so that nothing
 * is processed while a commit is under way. After an error the worker is over, and another one begins from what was committed.
 */
import { Admin } from '@millrace/admin';
import { Consumer, ErrorCode, KafkaError, type ConsumerOptions, type TopicPartition } from '@millrace/consumer';
import { partitionKey, type ClientOptions, type OffsetToCommit } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { ProducerOptions } from '@millrace/producer';
import type { StateDirectory } from '../state/disk-state.js';
import { RecordCache } from '../state/record-cache.js';
import type { StateStore } from '../state/state-store.js';
import { StreamsError, TasksLost } from '../streams-error.js';
import type { InputRecord } from '../task/record-queues.js';
import { changelogName, topicName } from '../task/stream-task.js';
import type { SourceNode, Subtopology, Topology } from '../topology/topology.js';
import { sourceTopics } from './internal-topics.js';
import { encodeOffsetMetadata } from './offset-metadata.js';
import { readRecord } from './read-record.js';
import { RecordFailures } from './record-failures.js';
import { resetOffsets } from './reset-offsets.js';
import type { ChangelogPosition } from './restore.js';
import { StreamsGroup } from './streams-group.js';
import type { WorkerMetrics } from './streams-metrics.js';
import type { RestoreProgress, StreamsSettings } from './streams-options.js';
import { parseTaskId, taskAssignor, type InstanceData, type TaskGroup, type TaskPlan } from './task-assignor.js';
import { TaskInstance, type TaskSurroundings } from './task-instance.js';
import { TaskOutput } from './task-output.js';
import { watchTopics } from './topic-watch.js';

export interface WorkerOptions {
  readonly topology: Topology;
  readonly settings: StreamsSettings;
  readonly client: ClientOptions;
  readonly consumer: Partial<ConsumerOptions>;
  readonly producer: Partial<ProducerOptions>;
  readonly platform: Platform;
  readonly processId: string;
  /** The number of partitions of each input topic and internal topic. */
  readonly partitionCounts: ReadonlyMap<string, number>;
  readonly globalStores: ReadonlyMap<string, StateStore>;
  /** Null: all state is in memory. */
  readonly stateDirectory: StateDirectory | null;
  readonly metrics: WorkerMetrics;
  readonly onRestore: (progress: RestoreProgress) => void;
  readonly isPaused: () => boolean;
  readonly onState: (state: 'REBALANCING' | 'RUNNING') => void;
}

const LONGEST_POLL_MS = 100;
/** The most records that a task processes before the others have their turn. */
const RECORDS_PER_TURN = 250;
const PURGE_INTERVAL_MS = 30_000;
/** Changes of stores on disk wait in memory for a commit. With more than this, it comes early. */
const MAX_UNCOMMITTED_BYTES = 64 * 1024 * 1024;

export class StreamsWorker {
  readonly #options: WorkerOptions;
  readonly #consumer: Consumer;
  readonly #admin: Admin;
  readonly #output: TaskOutput;
  readonly #failures: RecordFailures;
  readonly #subtopologies: readonly Subtopology[];
  readonly #sources = new Map<string, SourceNode>();
  readonly #subtopologyOf = new Map<string, Subtopology>();
  readonly #tasks = new Map<string, TaskInstance>();
  readonly #standbys = new Map<string, TaskInstance>();
  readonly #partitionCounts: Map<string, number>;
  readonly #committed = new Map<string, number>();
  readonly #surroundings: TaskSurroundings;
  #plan: TaskPlan = { standby: [], instances: [], taskCounts: {} };
  #committedAtMs: number;
  #purgedAtMs: number;
  #hasProcessed = false;
  #isStopping = false;
  #failure: Error | null = null;

  constructor(options: WorkerOptions) {
    this.#options = options;
    this.#partitionCounts = new Map(options.partitionCounts);
    const { topology, settings, client, platform } = options;
    const { applicationId, isExactlyOnce, autoOffsetReset } = settings;
    this.#subtopologies = topology.subtopologies().filter(({ isGlobal }) => !isGlobal);
    const groups = this.#subtopologies.map((subtopology): TaskGroup => {
      const topics = sourceTopics(topology, applicationId, subtopology);
      for (const topic of topics) this.#subtopologyOf.set(topic, subtopology);
      return { id: subtopology.id, topics, hasState: subtopology.nodes.some((node) => node.kind === 'processor' && node.stores.size > 0) };
    });
    for (const source of topology.sources())
      for (const topic of source.topics) this.#sources.set(topicName(topology, applicationId, topic), source);
    this.#consumer = new Consumer({
      ...client,
      ...options.consumer,
      groupId: applicationId,
      enableAutoCommit: false,
      // An input topic that is deleted must not come back empty.
      allowAutoCreateTopics: false,
      autoOffsetReset,
      isolationLevel: isExactlyOnce ? 'read_committed' : 'read_uncommitted',
      ...this.#groupOptions(groups),
      rebalanceListener: {
        onAssigned: (partitions) => this.#onAssigned(partitions),
        onRevoked: (partitions) => this.#onRevoked(partitions),
        onLost: () => {
          throw new TasksLost('the group has gone on without this instance');
        },
      },
    });
    this.#admin = new Admin(client);
    const transactionalId = isExactlyOnce ? `${applicationId}-${options.processId}-1` : null;
    this.#failures = new RecordFailures(settings, platform.logger, (record) => void this.#output.send(record));
    const onFailed = this.#failures.areUnwrittenSkipped.bind(this.#failures);
    this.#output = new TaskOutput({ client, producer: options.producer, transactionalId, platform, onFailed });
    this.#surroundings = {
      ...options,
      cache: new RecordCache(settings.cacheMaxBytes),
      collector: { send: (record) => this.#output.send(record), partitionCount: (topic) => this.#partitionCount(topic) },
      failures: this.#failures,
      admin: this.#admin,
      committed: (partitions) => this.#consumer.committed(partitions),
    };
    this.#committedAtMs = platform.clock.monotonic();
    this.#purgedAtMs = this.#committedAtMs;
  }

  /** The stores with this name by partition. Those of standby tasks are some changes behind. */
  stores(name: string, includesStandbys: boolean): Map<number, StateStore> {
    const tasks = [...(includesStandbys ? this.#standbys.values() : []), ...this.#running()];
    return new Map(tasks.flatMap(({ task, partition }) => (task.stores.has(name) ? [[partition, task.stores.get(name)!]] : [])));
  }

  /** Which instance has which tasks since the last rebalance. */
  get plan(): TaskPlan {
    return this.#plan;
  }

  /** Ends `run` after a last commit. */
  stop(): void {
    this.#isStopping = true;
    this.#consumer.wakeup();
  }

  /** Runs until `stop`. @throws what ends the worker */
  async run(): Promise<void> {
    const endWatch = watchTopics(this.#surroundings, { onOtherTopics: () => this.stop(), onFailure: (error) => this.#fail(error) });
    try {
      await this.#countPartitions();
      const topics = [...this.#sources.keys()].filter((topic) => this.#subtopologyOf.has(topic));
      if (topics.length > 0) this.#consumer.subscribe(topics);
      else {
        // An application with only global tables needs no group.
        this.#consumer.assign([]);
        this.#reportState();
      }
      while (!this.#isStopping) await this.#turn();
    } catch (error) {
      this.#failure ??= error as Error;
    }
    endWatch();
    try {
      // Without a failure, the last commit happens when the consumer gives up its partitions.
      if (this.#failure !== null) await this.#output.close();
      await this.#consumer.close();
      await this.#output.close();
      await this.#admin.close();
    } finally {
      for (const standby of this.#standbys.values()) await standby.close(true);
      // After a failure, the tasks are still here.
      for (const assigned of this.#tasks.values()) await assigned.close(false);
    }
    if (this.#failure !== null) throw this.#failure;
  }

  async #turn(): Promise<void> {
    const { metrics, platform } = this.#options;
    const startMs = platform.clock.monotonic();
    const records = await this.#consumer.poll({ timeoutMs: this.#waitMs() });
    if (this.#failure !== null) throw this.#failure;
    metrics.pollMs.record(platform.clock.monotonic() - startMs);
    metrics.polled.record(records.count);
    let [task, source, topic, partition] = [undefined as TaskInstance | undefined, undefined as SourceNode | undefined, '', -1];
    for (const record of records) {
      // The records of a partition follow each other.
      if (record.topic !== topic || record.partition !== partition) {
        ({ topic, partition } = record);
        task = this.#taskOf(record);
        source = this.#sources.get(topic);
      }
      if (task === undefined || source === undefined) continue;
      task.metrics.nodes.get(source.name)?.transferred(record);
      let input: InputRecord;
      try {
        const read = readRecord(source, record, this.#failures.canSkip);
        input = read instanceof Promise ? await read : read;
      } catch (error) {
        await this.#output.begin();
        this.#failures.skipUnreadable(task.id, record, error as Error);
        task.metrics.dropped.record(1);
        this.#hasProcessed = true;
        continue;
      }
      task.task.queues.add(input);
    }
    const running = this.#running();
    if (!this.#options.isPaused() && running.some((task) => this.#isReady(task) || this.#isPunctuationDue(task))) {
      await this.#output.begin();
      for (const task of running) this.#process(task);
      // Timers and the network have their turn, also while there is always something to process.
      await new Promise<void>((resolve) => this.#options.platform.timers.soon(resolve));
    }
    this.#pauseFull();
    const isFull = running.some(({ state }) => state !== null && state.unwrittenBytes > MAX_UNCOMMITTED_BYTES);
    if (this.#toCommitMs() <= 0 || isFull || running.some(({ task }) => task.isCommitRequested)) await this.#commit();
  }

  #process({ task, metrics, partitions, idling }: TaskInstance): void {
    const processed = metrics.process(() => {
      let count = 0;
      for (; count < RECORDS_PER_TURN; count++) {
        const readiness = idling.check(task.queues, partitions, this.#consumer);
        if (readiness === 'waiting') break;
        if (readiness === 'enforced') metrics.enforced?.record(1);
        task.process();
        task.punctuateStreamTime();
      }
      return count;
    });
    if (task.punctuateSystemTime() || processed > 0) this.#hasProcessed = true;
  }

  #running(): TaskInstance[] {
    return [...this.#tasks.values()].filter(({ isRunning }) => isRunning);
  }

  #isReady({ task, partitions, idling }: TaskInstance): boolean {
    return idling.check(task.queues, partitions, this.#consumer) !== 'waiting';
  }

  #isPunctuationDue({ task }: TaskInstance): boolean {
    return task.nextSystemPunctuation !== null && task.nextSystemPunctuation <= this.#options.platform.clock.now();
  }

  #waitMs(): number {
    const running = this.#options.isPaused() ? [] : this.#running();
    if (running.some((task) => this.#isReady(task) || this.#isPunctuationDue(task))) return 0;
    const { clock } = this.#options.platform;
    const toCommitMs = this.#hasProcessed ? this.#toCommitMs() : LONGEST_POLL_MS;
    const punctuations = running.flatMap(({ task }) =>
      task.nextSystemPunctuation === null ? [] : [task.nextSystemPunctuation - clock.now()],
    );
    return Math.max(0, Math.min(LONGEST_POLL_MS, toCommitMs, ...punctuations));
  }

  #toCommitMs(): number {
    return this.#committedAtMs + this.#options.settings.commitIntervalMs - this.#options.platform.clock.monotonic();
  }

  /** Partitions with many waiting records are not read until the others have caught up. */
  #pauseFull(): void {
    const { bufferedRecordsPerPartition } = this.#options.settings;
    const paused = new Set(this.#consumer.paused().map(({ topic, partition }) => partitionKey(topic, partition)));
    for (const { task, partitions } of this.#running()) {
      for (const place of partitions) {
        const isFull = task.queues.sizeOf(place.topic) >= bufferedRecordsPerPartition;
        if (isFull === paused.has(partitionKey(place.topic, place.partition))) continue;
        if (isFull) this.#consumer.pause([place]);
        else this.#consumer.resume([place]);
      }
    }
  }

  async #commit(): Promise<void> {
    const { clock } = this.#options.platform;
    const startMs = clock.monotonic();
    this.#committedAtMs = startMs;
    if (!this.#hasProcessed) return;
    for (const { task, metrics } of this.#running()) {
      task.flush();
      metrics.countNodes();
      task.isCommitRequested = false;
    }
    const offsets = this.#offsets();
    try {
      await this.#output.commit(this.#consumer, offsets);
    } catch (error) {
      // The next commit takes these offsets along, unless the partitions go to another member.
      if (!this.#options.settings.isExactlyOnce && error instanceof KafkaError && error.code === ErrorCode.REBALANCE_IN_PROGRESS) return;
      throw error;
    }
    this.#hasProcessed = false;
    this.#committedAtMs = clock.monotonic();
    for (const { topic, partition, offset } of offsets) this.#committed.set(partitionKey(topic, partition), offset);
    for (const assigned of this.#running()) await this.#advanceState(assigned);
    this.#options.metrics.commitMs.record(clock.monotonic() - startMs);
    if (this.#committedAtMs - this.#purgedAtMs >= PURGE_INTERVAL_MS) await this.#purge();
  }

  /** After a commit: the state has all changes up to the ends of its changelogs. */
  async #advanceState({ task, state, partitions }: TaskInstance): Promise<void> {
    if (state === null) return;
    const { topology, settings } = this.#options;
    state.advance(await task.changelogOffsets());
    for (const store of task.stores.keys()) {
      if (!topology.sourceChangelogs.has(store)) continue;
      const offset = this.#committed.get(partitionKey(changelogName(topology, settings.applicationId, store), partitions[0]!.partition));
      if (offset !== undefined) state.advance([[store, offset]]);
    }
    if (state.isWriteDue) await state.write();
  }

  /** The offsets after the processed records that are not committed yet. */
  #offsets(): OffsetToCommit[] {
    const positions = new Map(
      this.#consumer.consumedOffsets().map((position) => [partitionKey(position.topic, position.partition), position]),
    );
    return this.#running().flatMap(({ task, partitions }) => {
      return partitions.flatMap(({ topic, partition }): OffsetToCommit[] => {
        const key = partitionKey(topic, partition);
        const metadata = encodeOffsetMetadata(task.queues.timeOf(topic), task.closedMs);
        const next = task.queues.nextOffset(topic);
        const offset = next === null ? positions.get(key) : { topic, partition, offset: next };
        // Final results can come after the last record, and must not be repeated.
        const isSame = offset?.offset === this.#committed.get(key) && task.closedMs.size === 0;
        return offset === undefined || isSame ? [] : [{ ...offset, metadata }];
      });
    });
  }

  /** Deletes the records of repartition topics that were processed: nobody else reads them. */
  async #purge(): Promise<void> {
    this.#purgedAtMs = this.#committedAtMs;
    const { topology, settings } = this.#options;
    const internal = new Set([...topology.internalTopics.keys()].map((topic) => topicName(topology, settings.applicationId, topic)));
    const processed = this.#running().flatMap(({ partitions }) =>
      partitions.flatMap((place) => {
        const beforeOffset = this.#committed.get(partitionKey(place.topic, place.partition));
        return internal.has(place.topic) && beforeOffset !== undefined ? [{ ...place, beforeOffset }] : [];
      }),
    );
    if (processed.length > 0) await this.#admin.deleteRecords(processed);
  }

  async #onAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    this.#consumer.pause(partitions);
    if (partitions.some(({ topic }) => !this.#subtopologyOf.has(topic))) {
      // The leader of the group has found another topic that matches a pattern. The next worker finds it too.
      this.#isStopping = true;
      return;
    }
    const byTask = new Map<string, TopicPartition[]>();
    for (const place of partitions) {
      const id = this.#taskId(place);
      byTask.set(id, [...(byTask.get(id) ?? []), place]);
    }
    await resetOffsets(this.#surroundings, this.#consumer, this.#sources, partitions);
    for (const [id, places] of byTask) {
      const present = this.#tasks.get(id);
      if (present !== undefined) {
        // This instance has found another topic before the leader did. The task is the same.
        present.partitions = [...present.partitions, ...places];
        if (present.isRunning) this.#consumer.resume(places);
        continue;
      }
      const { topic, partition } = places[0]!;
      const assigned = this.#standbys.get(id) ?? new TaskInstance(this.#surroundings, this.#subtopologyOf.get(topic)!, partition);
      this.#standbys.delete(id);
      this.#tasks.set(id, assigned);
      assigned.activate(places, (error) => {
        if (error !== null) return this.#fail(error);
        this.#consumer.resume(assigned.partitions);
        this.#reportState();
        this.#consumer.wakeup();
      });
    }
    await this.#changeStandbys();
    this.#reportState();
  }

  async #changeStandbys(): Promise<void> {
    const planned = new Set(this.#plan.standby.filter((id) => !this.#tasks.has(id)));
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
      standby.standBy((error) => this.#fail(error));
    }
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#consumer.wakeup();
  }

  #groupOptions(groups: readonly TaskGroup[]): Partial<ConsumerOptions> {
    const { settings, platform } = this.#options;
    const onPlan = (plan: TaskPlan): void => {
      this.#plan = plan;
    };
    if (settings.groupProtocol === 'classic') {
      const instance = (): InstanceData => ({ server: settings.applicationServer, states: [...this.#positions().keys()] });
      return { partitionAssignors: [taskAssignor({ groups, standbyReplicas: settings.numStandbyReplicas, instance, onPlan })] };
    }
    const callbacks = { onPlan, positions: () => this.#positions(), onFailure: (error: Error) => this.#fail(error) };
    return { streamsGroup: new StreamsGroup({ ...this.#options, groups, logger: platform.logger, ...callbacks }) };
  }

  /** The tasks that can begin here without reading their whole changelogs. State on disk is not opened for this, and counts as offset 0. */
  #positions(): Map<string, ChangelogPosition> {
    const positions = new Map<string, ChangelogPosition>();
    for (const id of this.#options.stateDirectory?.taskIds() ?? []) positions.set(id, { offset: 0, endOffset: null });
    for (const [id, standby] of this.#standbys) positions.set(id, standby.position);
    return positions;
  }

  async #onRevoked(partitions: readonly TopicPartition[]): Promise<void> {
    if (this.#failure === null) await this.#commit();
    const revoked = new Set(partitions.map(({ topic, partition }) => partitionKey(topic, partition)));
    for (const assigned of new Set(partitions.map((place) => this.#taskOf(place)))) {
      if (assigned === undefined) continue;
      // A leader that has not found all topics of a pattern leaves a part of the task here: the next worker begins with that.
      if (assigned.partitions.some(({ topic, partition }) => !revoked.has(partitionKey(topic, partition)))) this.#isStopping = true;
      await assigned.close(this.#failure === null);
      this.#tasks.delete(assigned.id);
      for (const { topic, partition } of assigned.partitions) this.#committed.delete(partitionKey(topic, partition));
    }
  }

  #taskId({ topic, partition }: TopicPartition): string {
    return `${this.#subtopologyOf.get(topic)!.id}_${partition}`;
  }

  #taskOf(place: TopicPartition): TaskInstance | undefined {
    return this.#subtopologyOf.has(place.topic) ? this.#tasks.get(this.#taskId(place)) : undefined;
  }

  #reportState(): void {
    this.#options.onState([...this.#tasks.values()].every(({ isRunning }) => isRunning) ? 'RUNNING' : 'REBALANCING');
  }

  /** Partitioners need the number of partitions at once. */
  async #countPartitions(): Promise<void> {
    const { topology, settings, client } = this.#options;
    for (const node of topology.nodes.values()) {
      if (node.kind !== 'sink' || node.partitioner === undefined || typeof node.topic !== 'string') continue;
      const topic = topicName(topology, settings.applicationId, node.topic);
      if (this.#partitionCounts.has(topic)) continue;
      // Unlike the consumer of the tasks, this one lets the broker create the topic, as the producer would.
      const consumer = new Consumer({ ...client, clientId: `${client.clientId}-sinks` });
      try {
        this.#partitionCounts.set(topic, (await consumer.partitionsFor(topic)).length);
      } finally {
        await consumer.close();
      }
    }
  }

  #partitionCount(topic: string): number {
    const count = this.#partitionCounts.get(topic);
    if (count === undefined)
      throw new StreamsError(
        `topic '${topic}': a partitioner and windowed keys need a topic that to() names, not one that a function returns`,
      );
    return count;
  }
}
