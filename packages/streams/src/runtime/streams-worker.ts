/**
 * One member of the application's group: its consumer, its producer and its tasks. One loop polls, processes and commits, so that nothing
 * is processed while a commit is under way. Before a commit, the tasks take no records until all pending calls are done. After an error the worker is over, and another one begins from what was committed.
 */
import { Admin } from '@millrace/admin';
import { Consumer, ErrorCode, KafkaError, type ConsumerOptions, type ConsumerRecords, type TopicPartition } from '@millrace/consumer';
import { partitionKey, type ClientOptions, type OffsetToCommit } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { partitionForKey } from '@millrace/protocol';
import type { StateDirectory } from '../state/disk-state.js';
import { RecordCache } from '../state/record-cache.js';
import type { StateStore } from '../state/state-store.js';
import { TasksLost } from '../streams-error.js';
import { changelogName, topicName } from '../task/stream-task.js';
import type { SourceNode, Subtopology, Topology } from '../topology/topology.js';
import { reasonToWait } from './assignment-check.js';
import { encodeOffsetMetadata } from './offset-metadata.js';
import { PartitionCounts } from './partition-counts.js';
import { RecordFailures } from './record-failures.js';
import { resetOffsets } from './reset-offsets.js';
import type { ChangelogPosition } from './restore.js';
import type { InstanceData } from './running-layout.js';
import { StreamsGroup } from './streams-group.js';
import type { WorkerMetrics } from './streams-metrics.js';
import type { RestoreProgress, StreamsSettings } from './streams-options.js';
import { parseTaskId, taskAssignor, type TaskPlan } from './task-assignor.js';
import { TaskInstance, type TaskSurroundings } from './task-instance.js';
import { layoutId, taskLayout, type TaskLayout } from './task-layout.js';
import { TaskOutput } from './task-output.js';
import { TaskTurns, type TurnMode } from './task-turns.js';
import { watchTopics } from './topic-watch.js';

export interface WorkerOptions {
  readonly topology: Topology;
  readonly settings: StreamsSettings;
  readonly client: ClientOptions;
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
  /** The subtopologies with a record that is not in the partition that Kafka gives its key. The worker adds those that it notices. */
  readonly otherwisePartitioned: Set<number>;
  readonly onState: (state: 'REBALANCING' | 'RUNNING') => void;
  /** Called after each assignment: why the instance begins no tasks, or null. */
  readonly onWait: (reason: string | null) => void;
  /** Called when the group has given its tasks to this topology, so that no other one runs. */
  readonly onTakeover: () => void;
}

const LONGEST_POLL_MS = 100;
/** How long calls can clean up after their signal is aborted. */
const ABORT_WAIT_MS = 1_000;
const SLOW_COMMIT_MS = 30_000;
const CLOSE_TIMEOUT_MS = 30_000;
/** An eviction passes on this many other changes, so that it takes about the same time with any size of the cache. */
const EVICTED_CHANGES = 16;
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
  readonly #layout: TaskLayout;
  readonly #sources = new Map<string, SourceNode>();
  readonly #subtopologyOf = new Map<string, Subtopology>();
  readonly #tasks = new Map<string, TaskInstance>();
  readonly #standbys = new Map<string, TaskInstance>();
  readonly #partitionCounts: PartitionCounts;
  readonly #turns: TaskTurns;
  readonly #committed = new Map<string, number>();
  /** Where the tasks began, for those that must begin again before their first commit. */
  readonly #firstOffsets = new Map<string, number>();
  readonly #surroundings: TaskSurroundings;
  #plan: TaskPlan = { standby: [], instances: [], taskCounts: {} };
  #committedAtMs: number;
  #purgedAtMs: number;
  #hasProcessed = false;
  /** Since when a commit waits for calls and caches; null if none is due. */
  #commitDueMs: number | null = null;
  #hasWarned = false;
  #hasAssignment = false;
  /** Why the instance has not begun the tasks of its last assignment. Their partitions are paused. */
  #waitReason: string | null = null;
  #hasTakenOver = false;
  #isStopping = false;
  #stopDeadlineMs: number = Infinity;
  #hasAbandoned = false;
  #wake: (() => void) | null = null;
  #failure: Error | null = null;

  constructor(options: WorkerOptions) {
    this.#options = options;
    this.#partitionCounts = new PartitionCounts(options.client, options.partitionCounts);
    const { topology, settings, client, platform } = options;
    const { applicationId, isExactlyOnce } = settings;
    this.#subtopologies = topology.subtopologies().filter(({ isGlobal }) => !isGlobal);
    this.#layout = taskLayout(topology, applicationId);
    for (const [index, { topics }] of this.#layout.groups.entries())
      for (const topic of topics) this.#subtopologyOf.set(topic, this.#subtopologies[index]!);
    for (const source of topology.sources())
      for (const topic of source.topics) this.#sources.set(topicName(topology, applicationId, topic), source);
    const listener = settings.consumer.rebalanceListener;
    this.#consumer = new Consumer({
      ...client,
      ...settings.consumer,
      groupId: applicationId,
      ...this.#groupOptions(),
      rebalanceListener: {
        onAssigned: async (partitions) => {
          await this.#onAssigned(partitions);
          await listener?.onAssigned?.(partitions);
        },
        onRevoked: async (partitions) => {
          await this.#onRevoked(partitions);
          await listener?.onRevoked?.(partitions);
        },
        onLost: async (partitions) => {
          await (listener?.onLost === undefined ? listener?.onRevoked?.(partitions) : listener.onLost(partitions));
          throw new TasksLost('the group has gone on without this instance');
        },
      },
    });
    this.#admin = new Admin(client);
    const transactionalId = isExactlyOnce ? `${applicationId}-${options.processId}-1` : null;
    const onProgress = (): void => this.#onProgress();
    this.#output = new TaskOutput({ client, settings, topology, admin: this.#admin, transactionalId, platform, onChange: onProgress });
    const send = this.#output.send.bind(this.#output);
    this.#failures = new RecordFailures(settings, platform, send);
    this.#turns = new TaskTurns(platform.clock, this.#output, this.#consumer);
    this.#surroundings = {
      ...options,
      cache: new RecordCache(settings.cacheMaxBytes, EVICTED_CHANGES),
      collector: {
        send,
        checkRecord: (record) => this.#output.rules.checkRecord(record),
        checkTime: (topic, timestamp) => this.#output.rules.checkTime(topic, timestamp),
        partitionCount: (topic) => this.#partitionCounts.of(topic),
      },
      failures: this.#failures,
      onProgress,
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

  /** Whether the group has given this worker its tasks, and they have not ended. */
  get hasAssignment(): boolean {
    return this.#hasAssignment && !this.#isStopping && this.#failure === null;
  }

  /** The partitions of this store that the instance has, but cannot read yet. */
  restoring(name: string): number[] {
    return [...this.#tasks.values()].flatMap(({ task, partition, isRunning }) => (!isRunning && task.stores.has(name) ? [partition] : []));
  }

  /** After `run`: whether all records that were taken are committed. */
  get isCommitted(): boolean {
    return !this.#hasProcessed && !this.#hasAbandoned;
  }

  /** Ends `run` after a last commit. `deadlineMs` is the monotonic time at which `giveUp` follows. */
  stop(deadlineMs: number = Infinity): void {
    this.#isStopping = true;
    this.#stopDeadlineMs = Math.min(this.#stopDeadlineMs, deadlineMs);
    this.#onProgress();
  }

  /** Ends `run` without waiting for brokers or calls. */
  giveUp(reason: Error): void {
    this.#fail(reason);
    for (const { task } of this.#tasks.values()) task.abort();
    void this.#output.close(0);
    void this.#consumer.close({ timeoutMs: 0 });
    void this.#admin.close();
    void this.#partitionCounts.close();
  }

  /** Runs until `stop`. @throws what ends the worker */
  async run(): Promise<void> {
    const endWatch = watchTopics(this.#surroundings, { onOtherTopics: () => this.stop(), onFailure: (error) => this.#fail(error) });
    try {
      const topics = [...this.#sources.keys()].filter((topic) => this.#subtopologyOf.has(topic));
      if (topics.length > 0) this.#consumer.subscribe(topics);
      else {
        // An application with only global tables needs no group.
        this.#consumer.assign([]);
        this.#reportState();
      }
      while (!this.#isStopping) await this.#turn();
      await this.#release([...this.#tasks.values()]);
    } catch (error) {
      this.#failure ??= error as Error;
    }
    endWatch();
    try {
      await this.#abortCalls(this.#running());
      // Others wait for an open transaction, so it ends before the partitions go to them.
      await this.#output.close(this.#leftMs(CLOSE_TIMEOUT_MS));
      await this.#consumer.close({ timeoutMs: this.#leftMs(CLOSE_TIMEOUT_MS) });
      await this.#admin.close();
      await this.#partitionCounts.close();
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
    this.#throwFailure();
    metrics.pollMs.record(platform.clock.monotonic() - startMs);
    metrics.polled.record(records.count);
    this.#enqueue(records);
    if (!this.#isStopping) await this.#work(this.#running(), this.#mode);
    this.#pauseFull();
    const running = this.#running();
    if (this.#commitDueMs === null && this.#isCommitDue(running)) this.#commitDueMs = platform.clock.monotonic();
    if (this.#commitDueMs === null) return;
    if (running.every(isSettled)) await this.#commit(running);
    else await this.#watchSlowCommit(running, platform.clock.monotonic() - this.#commitDueMs);
  }

  #enqueue(records: ConsumerRecords): void {
    let [task, source, topic, partition] = [undefined as TaskInstance | undefined, undefined as SourceNode | undefined, '', -1];
    for (const record of records) {
      // The records of a partition follow each other.
      if (record.topic !== topic || record.partition !== partition) {
        ({ topic, partition } = record);
        task = this.#taskOf(record);
        source = this.#sources.get(topic);
        const place = partitionKey(topic, partition);
        if (!this.#firstOffsets.has(place)) this.#firstOffsets.set(place, record.offset);
        const count = this.#options.partitionCounts.get(topic);
        if (task !== undefined && count !== undefined && record.key !== null && partitionForKey(record.key, count) !== partition)
          this.#options.otherwisePartitioned.add(this.#subtopologyOf.get(topic)!.id);
      }
      if (task === undefined || source === undefined) continue;
      task.metrics.nodes.get(source.name)?.transferred(record);
      task.task.queues.add(record);
    }
  }

  get #mode(): TurnMode {
    return this.#commitDueMs !== null ? 'flush' : this.#options.isPaused() ? 'finish' : 'process';
  }

  /** Gives the tasks one turn. Returns false if they have nothing to do now. */
  async #work(tasks: readonly TaskInstance[], mode: TurnMode): Promise<boolean> {
    if (!this.#turns.hasWork(tasks, mode)) return false;
    await this.#output.begin();
    this.#throwFailure();
    this.#hasProcessed = true;
    this.#turns.run(tasks, mode);
    // Timers and the network have their turn, also while there is always something to process.
    await new Promise<void>((resolve) => this.#options.platform.timers.soon(resolve));
    return true;
  }

  #running(): TaskInstance[] {
    return [...this.#tasks.values()].filter(({ isRunning }) => isRunning);
  }

  #waitMs(): number {
    const [running, mode] = [this.#running(), this.#mode];
    if (this.#turns.hasWork(running, mode)) return 0;
    // Whatever the tasks wait for ends the poll.
    if (mode === 'flush') return LONGEST_POLL_MS;
    const { clock } = this.#options.platform;
    const toCommitMs = this.#hasProcessed ? this.#toCommitMs() : LONGEST_POLL_MS;
    const punctuating = mode === 'process' && !this.#output.isFull ? running.filter(({ task }) => task.isIdle) : [];
    const punctuations = punctuating.map(({ task }) => (task.nextSystemPunctuation ?? Infinity) - clock.now());
    return Math.max(0, Math.min(LONGEST_POLL_MS, toCommitMs, ...punctuations));
  }

  #toCommitMs(): number {
    return this.#committedAtMs + this.#options.settings.commitIntervalMs - this.#options.platform.clock.monotonic();
  }

  #isCommitDue(running: readonly TaskInstance[]): boolean {
    if (this.#toCommitMs() <= 0 || this.#turns.taken >= this.#turns.maxTaken) return true;
    return running.some(({ task, state }) => task.isCommitRequested || (state !== null && state.unwrittenBytes > MAX_UNCOMMITTED_BYTES));
  }

  /** A transaction that cannot end in time would fail again with the same records. So the next one gets fewer. */
  async #watchSlowCommit(running: readonly TaskInstance[], waitedMs: number): Promise<void> {
    const { settings, platform } = this.#options;
    const { transactionTimeoutMs, commitIntervalMs } = settings;
    const operators = [...new Set(running.flatMap(({ task }) => task.awaitedNodes))].join();
    if (operators === '' && !this.#output.isFull) return;
    if (settings.isExactlyOnce && this.#output.transactionAgeMs > transactionTimeoutMs - (transactionTimeoutMs - commitIntervalMs) / 5) {
      this.#turns.maxTaken = Math.max(1, Math.floor(this.#turns.taken / 8));
      const fields = { operators, transactionTimeoutMs, records: this.#turns.maxTaken };
      platform.logger.warn('a transaction cannot end within producer.transactionTimeoutMs, and is retried with fewer records', fields);
      await this.#abandon(running, []);
    } else if (waitedMs >= SLOW_COMMIT_MS && !this.#hasWarned) {
      this.#hasWarned = true;
      platform.logger.warn('the commit waits for promises or for output', { operators, waitedMs: Math.round(waitedMs) });
    }
  }

  #onProgress(): void {
    this.#consumer.wakeup();
    this.#wake?.();
  }

  /** Resolves when a task or the output may go on, or after this time. */
  #progress(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        resolve();
      };
      const timer = this.#options.platform.timers.schedule(Math.min(timeoutMs, LONGEST_POLL_MS), wake);
      this.#wake = wake;
    });
  }

  /** This time, or this share of what is left for a stop. */
  #leftMs(timeoutMs: number, share = 1): number {
    return Math.max(0, Math.floor(Math.min(timeoutMs, share * (this.#stopDeadlineMs - this.#options.platform.clock.monotonic()))));
  }

  #throwFailure(): void {
    const failure = this.#failure ?? this.#output.failure;
    if (failure !== null) throw failure;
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

  /** The tasks must have no pending calls and no changes in caches. With exactly-once they must be all. */
  async #commit(tasks: readonly TaskInstance[]): Promise<void> {
    const { settings, platform } = this.#options;
    const { clock } = platform;
    const startMs = clock.monotonic();
    const isQuick = startMs - this.#committedAtMs < settings.transactionTimeoutMs / 4;
    if (isQuick && this.#turns.taken >= this.#turns.maxTaken) this.#turns.maxTaken *= 2;
    this.#beginInterval();
    if (!this.#hasProcessed) return;
    for (const { task, metrics } of tasks) {
      task.flush();
      metrics.countNodes();
      task.isCommitRequested = false;
    }
    const offsets = this.#offsets(tasks);
    try {
      // A task that began during the last commit has opened no transaction, and a commit without one fails in a rebalance.
      if (settings.isExactlyOnce) await this.#output.begin();
      await this.#output.commit(this.#consumer, offsets);
    } catch (error) {
      // The next commit takes these offsets along, unless the partitions go to another member.
      if (!settings.isExactlyOnce && error instanceof KafkaError && error.code === ErrorCode.REBALANCE_IN_PROGRESS) return;
      throw error;
    }
    this.#hasProcessed = tasks.length < this.#running().length;
    this.#committedAtMs = clock.monotonic();
    for (const { topic, partition, offset } of offsets) this.#committed.set(partitionKey(topic, partition), offset);
    for (const assigned of tasks) await this.#advanceState(assigned);
    this.#options.metrics.commitMs.record(clock.monotonic() - startMs);
    if (this.#committedAtMs - this.#purgedAtMs >= PURGE_INTERVAL_MS) await this.#purge();
  }

  #beginInterval(): void {
    this.#committedAtMs = this.#options.platform.clock.monotonic();
    this.#commitDueMs = null;
    this.#hasWarned = false;
    this.#turns.taken = 0;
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
    // A timer of a processor can have changed a store during the commit, and that change belongs to the next transaction.
    if (state.isWriteDue && (task.isSettled || !settings.isExactlyOnce)) await state.write();
  }

  /** The offsets after the processed records that are not committed yet. */
  #offsets(tasks: readonly TaskInstance[]): OffsetToCommit[] {
    const positions = new Map(
      this.#consumer.consumedOffsets().map((position) => [partitionKey(position.topic, position.partition), position]),
    );
    return tasks.flatMap(({ task, partitions, marks }) => {
      return partitions.flatMap(({ topic, partition }): OffsetToCommit[] => {
        const key = partitionKey(topic, partition);
        const metadata = encodeOffsetMetadata(task.queues.timeOf(topic), task.closedMs, marks.current());
        const next = task.queues.nextOffset(topic);
        const offset = next === null ? positions.get(key) : { topic, partition, offset: next };
        // Final results can come after the last record, and must not be repeated.
        const isSame = offset?.offset === this.#committed.get(key) && task.closedMs.size === 0 && marks.isEmpty;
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
    const { settings, partitionCounts } = this.#options;
    this.#consumer.pause(partitions);
    // Another instance has found a topic that matches a pattern. The next worker finds it too.
    if (partitions.some(({ topic }) => this.#isNewMatch(topic))) this.#isStopping = true;
    if (this.#isStopping) return;
    const known = partitions.filter(({ topic }) => this.#subtopologyOf.has(topic));
    await resetOffsets(this.#surroundings, this.#consumer, this.#sources, known);
    this.#waitReason = reasonToWait(this.#layout, this.#plan, this.#consumer.assignment(), partitionCounts);
    if (this.#waitReason === null) this.#beginTasks();
    await this.#changeStandbys();
    const isOwnPlan = this.#plan.layoutId === layoutId(this.#layout);
    // A static member joins without a rebalance, so the leader has not seen its topology.
    if (this.#waitReason !== null && !isOwnPlan && !this.#hasAssignment && typeof settings.consumer.groupInstanceId === 'string')
      this.#consumer.enforceRebalance('a static member has another topology');
    const hasTakenOver = isOwnPlan && this.#waitReason === null;
    if (hasTakenOver && !this.#hasTakenOver) this.#options.onTakeover();
    this.#hasTakenOver = hasTakenOver;
    this.#options.onWait(this.#waitReason);
    this.#reportState();
  }

  #isNewMatch(topic: string): boolean {
    if (this.#subtopologyOf.has(topic)) return false;
    const sources = this.#options.topology.withTopics([topic]).sources();
    return sources.some(({ pattern, topics }) => pattern !== null && topics.length > 0);
  }

  /** Gives each assigned partition to its task. */
  #beginTasks(): void {
    const byTask = new Map<string, TopicPartition[]>();
    for (const place of this.#consumer.assignment()) {
      if (this.#taskOf(place)?.partitions.some(({ topic }) => topic === place.topic) === true) continue;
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
      this.#activate(places);
    }
  }

  /** `places` are the paused partitions of one task. */
  #activate(places: readonly TopicPartition[]): void {
    const { topic, partition } = places[0]!;
    const id = this.#taskId(places[0]!);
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

  async #changeStandbys(): Promise<void> {
    const planned = new Set(
      this.#waitReason === null ? this.#plan.standby.filter((id) => !this.#tasks.has(id) && this.#isStateful(id)) : [],
    );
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

  /** Whether this topology has such a task with stores. IDs from the disk or from a leader of version 0.4 can be of another one. */
  #isStateful(taskId: string): boolean {
    const { subtopology, partition } = parseTaskId(taskId);
    const group = this.#layout.groups.find(({ id }) => id === subtopology);
    return group?.hasState === true && group.topics.some((topic) => partition < this.#options.partitionCounts.get(topic)!);
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#onProgress();
  }

  #groupOptions(): Partial<ConsumerOptions> {
    const layout = this.#layout;
    const { settings, platform } = this.#options;
    const onPlan = (plan: TaskPlan): void => {
      this.#plan = plan;
    };
    if (settings.groupProtocol === 'classic') {
      const instance = (): InstanceData => ({
        server: settings.applicationServer,
        states: [...this.#positions().keys()],
        isRunning: this.#hasAssignment && this.#waitReason === null,
      });
      return { partitionAssignors: [taskAssignor({ layout, standbyReplicas: settings.numStandbyReplicas, instance, onPlan })] };
    }
    const callbacks = { onPlan, positions: () => this.#positions(), onFailure: (error: Error) => this.#fail(error) };
    return { streamsGroup: new StreamsGroup({ ...this.#options, layout, logger: platform.logger, ...callbacks }) };
  }

  /** The tasks that can begin here without reading their whole changelogs. State on disk is not opened for this, and counts as offset 0. */
  #positions(): Map<string, ChangelogPosition> {
    const positions = new Map<string, ChangelogPosition>();
    for (const id of this.#options.stateDirectory?.taskIds() ?? [])
      if (this.#isStateful(id)) positions.set(id, { offset: 0, endOffset: null });
    for (const [id, standby] of this.#standbys) positions.set(id, standby.position);
    return positions;
  }

  async #onRevoked(partitions: readonly TopicPartition[]): Promise<void> {
    const revoked = new Set(partitions.map(({ topic, partition }) => partitionKey(topic, partition)));
    const tasks = [...new Set(partitions.flatMap((place) => this.#taskOf(place) ?? []))];
    // A leader that has not found all topics of a pattern leaves a part of the task here: the next worker begins with that.
    if (tasks.some((task) => task.partitions.some(({ topic, partition }) => !revoked.has(partitionKey(topic, partition)))))
      this.#isStopping = true;
    if (tasks.length > 0 && this.#failure === null) await this.#release(tasks);
    else for (const task of tasks) await this.#remove(task, false);
  }

  /** Commits what these tasks can finish in time, and closes them. */
  async #release(leaving: readonly TaskInstance[]): Promise<void> {
    const { isExactlyOnce } = this.#options.settings;
    try {
      // One transaction has the output of all tasks.
      const involved = (): TaskInstance[] => this.#running().filter((task) => isExactlyOnce || leaving.includes(task));
      await this.#settle(involved, leaving);
      const unfinished = involved().filter((task) => !isSettled(task));
      if (unfinished.length > 0) {
        const operators = [...new Set(unfinished.flatMap(({ task }) => task.awaitedNodes))].join();
        this.#options.platform.logger.warn('promises have not settled in time, so their records will be processed again', { operators });
        this.#hasAbandoned = this.#isStopping;
        await this.#abandon(isExactlyOnce ? involved() : unfinished, leaving);
      }
      await this.#commit(this.#running().filter(isSettled));
    } catch (error) {
      this.#failure ??= error as Error;
      throw error;
    }
    for (const task of leaving) await this.#remove(task, true);
  }

  /** Lets the tasks finish their calls, for at most `stopTimeoutMs`, and empty their caches. Those that leave close their processors. */
  async #settle(involved: () => TaskInstance[], leaving: readonly TaskInstance[]): Promise<void> {
    const { settings, platform } = this.#options;
    const startMs = platform.clock.monotonic();
    for (;;) {
      this.#throwFailure();
      const tasks = involved();
      const deferring = tasks.find((one) => leaving.includes(one) && one.task.isIdle && one.task.hasDeferred);
      if (deferring !== undefined) {
        await this.#output.begin();
        this.#hasProcessed = true;
        deferring.task.runDeferred();
        continue;
      }
      const closing = tasks.find((one) => leaving.includes(one) && one.task.isSettled && one.task.hasUnclosedProcessors);
      if (closing !== undefined) {
        await this.#output.begin();
        this.#hasProcessed = true;
        closing.task.closeProcessor();
        continue;
      }
      if (tasks.every(isSettled)) return;
      // The other half of the time for a stop is for the commit.
      const leftMs = startMs + Math.min(settings.stopTimeoutMs, (this.#stopDeadlineMs - startMs) / 2) - platform.clock.monotonic();
      // A slow close() must not cost the last commit.
      const slow = leftMs <= 0 ? tasks.find(({ task }) => task.isAwaitingClose) : undefined;
      if (slow !== undefined) {
        slow.task.stopAwaitingClose();
        await this.#progress(LONGEST_POLL_MS);
        continue;
      }
      if (leftMs <= 0 && tasks.some(({ task }) => task.awaitedNodes.length > 0)) return;
      if (!(await this.#work(tasks, 'flush'))) await this.#progress(leftMs > 0 ? leftMs : LONGEST_POLL_MS);
    }
  }

  /**
   * Drops what these tasks have done since their last commit. Those that stay begin again from there. Leaving the group for that would start
   * another rebalance, in which other instances would give up their calls too.
   */
  async #abandon(tasks: readonly TaskInstance[], leaving: readonly TaskInstance[]): Promise<void> {
    await this.#abortCalls(tasks);
    await this.#output.abort();
    if (this.#options.settings.isExactlyOnce) this.#hasProcessed = false;
    this.#beginInterval();
    for (const task of tasks) {
      await task.close(false);
      if (leaving.includes(task)) continue;
      this.#consumer.pause(task.partitions);
      for (const place of task.partitions) {
        const key = partitionKey(place.topic, place.partition);
        const offset = this.#committed.get(key) ?? this.#firstOffsets.get(key);
        if (offset !== undefined) this.#consumer.seek(place, offset);
      }
      this.#activate(task.partitions);
      this.#reportState();
    }
  }

  async #abortCalls(tasks: readonly TaskInstance[]): Promise<void> {
    const { clock } = this.#options.platform;
    for (const { task } of tasks) task.abort();
    const endMs = clock.monotonic() + this.#leftMs(ABORT_WAIT_MS, 0.5);
    while (tasks.some(({ task }) => task.awaitedNodes.length > 0) && clock.monotonic() < endMs)
      await this.#progress(endMs - clock.monotonic());
  }

  async #remove(task: TaskInstance, isCommitted: boolean): Promise<void> {
    await task.close(isCommitted);
    this.#tasks.delete(task.id);
    for (const { topic, partition } of task.partitions) {
      this.#committed.delete(partitionKey(topic, partition));
      this.#firstOffsets.delete(partitionKey(topic, partition));
    }
  }

  #taskId({ topic, partition }: TopicPartition): string {
    return `${this.#subtopologyOf.get(topic)!.id}_${partition}`;
  }

  #taskOf(place: TopicPartition): TaskInstance | undefined {
    return this.#subtopologyOf.has(place.topic) ? this.#tasks.get(this.#taskId(place)) : undefined;
  }

  #reportState(): void {
    this.#hasAssignment = true;
    this.#options.onState([...this.#tasks.values()].every(({ isRunning }) => isRunning) ? 'RUNNING' : 'REBALANCING');
  }
}

function isSettled({ task }: TaskInstance): boolean {
  return task.isSettled;
}
