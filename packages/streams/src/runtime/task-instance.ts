/** A task on this instance: its processors, its stores and their restoration. A standby task only keeps its stores up to date. */
import type { Admin } from '@millrace/admin';
import type { CommittedOffset, ConsumerOptions, TopicPartition } from '@millrace/consumer';
import type { ClientOptions } from '@millrace/network-client';
import { TimeSlice } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type { StateDirectory, TaskState } from '../state/disk-state.js';
import type { RowStore } from '../state/keyed-store.js';
import type { RecordCache } from '../state/record-cache.js';
import type { StateStore } from '../state/state-store.js';
import { SHARED_TIME_PREFIX } from '../task/operator-times.js';
import { changelogName, StreamTask, topicName, type RecordCollector } from '../task/stream-task.js';
import { TIME_LIMIT_ENTRY } from '../task/time-limit.js';
import type { Subtopology, Topology } from '../topology/topology.js';
import { flushedStoresOf, joinOrderOf, noJoinOrder, type JoinOrder } from './join-order.js';
import { inLane } from './lanes.js';
import { refuseMovedKeys } from './moved-keys.js';
import { readLaneMarks, readOffsetMetadata } from './offset-metadata.js';
import { prepareRestored } from './prepare-serdes.js';
import { RecordFailures } from './record-failures.js';
import { RestoreMarks } from './restore-marks.js';
import { Restoration, type Changelog, type ChangelogPosition } from './restore.js';
import { layoutOf, RestoredTruncations } from './restored-truncations.js';
import { skipCheck } from './skipped-rows.js';
import type { TaskMetrics, WorkerMetrics } from './streams-metrics.js';
import type { RestoreProgress, StreamsSettings } from './streams-options.js';
import { NEVER_WAITS, TaskIdling } from './task-idling.js';
import { TaskInput } from './task-input.js';
import { mixedTopics, stagesOf, watermarkInputs } from './watermark-rule.js';

/** How often a standby task reads the time of the active one. Its stores keep their expired entries until then. */
const STANDBY_TIME_INTERVAL_MS = 10_000;

/** What all tasks of an instance have in common. */
export interface TaskSurroundings {
  readonly topology: Topology;
  readonly settings: StreamsSettings;
  readonly client: ClientOptions;
  readonly platform: Platform;
  readonly globalStores: ReadonlyMap<string, StateStore>;
  /** Null: all state is in memory. */
  readonly stateDirectory: StateDirectory | null;
  readonly metrics: WorkerMetrics;
  readonly onRestore: (progress: RestoreProgress) => void;
  readonly cache: RecordCache;
  readonly collector: RecordCollector;
  readonly failures: RecordFailures;
  readonly admin: Admin;
  readonly resetAdvice: string;
  /** Called when a task that has waited for a promise may have work again. */
  readonly onProgress: () => void;
  committed(partitions: readonly TopicPartition[]): Promise<CommittedOffset[]>;
}

export class TaskInstance {
  readonly id: string;
  readonly partition: number;
  readonly task: StreamTask;
  readonly state: TaskState | null;
  readonly metrics: TaskMetrics;
  readonly input: TaskInput;
  readonly marks: RestoreMarks;
  readonly #surroundings: TaskSurroundings;
  readonly #restoration: Restoration;
  readonly #topics: readonly string[];
  #work: { readonly stopping: AbortController; readonly done: Promise<void> } | null = null;
  #closing: Promise<void> | null = null;
  /** What the active task reads. */
  partitions: readonly TopicPartition[] = [];
  /** Whether the task is active and has all of its state. */
  isRunning = false;

  constructor(surroundings: TaskSurroundings, { id, nodes }: Subtopology, partition: number) {
    const { topology, settings, client, platform, stateDirectory, failures, admin, onRestore } = surroundings;
    this.#surroundings = surroundings;
    this.id = `${id}_${partition}`;
    this.partition = partition;
    const state = stateDirectory?.task(this.id, topology.stores.size) ?? null;
    const metrics = surroundings.metrics.task(this.id, {
      bufferedRecords: () => this.input.size,
      phase: () => (this.isRunning ? 'running' : this.partitions.length > 0 ? 'restoring' : 'standby'),
    });
    this.state = state;
    this.metrics = metrics;
    const { recordingLevel } = settings;
    const stages = stagesOf(topology, settings.applicationId);
    const stage = stages.find((one) => one.id === id)!;
    this.#topics = stage.reads;
    const { mixed } = watermarkInputs(stages, stage);
    const mixedNodes = nodesAfter(nodes, (topic) => mixed.includes(topicName(topology, settings.applicationId, topic)));
    // A join by foreign key does not hold back the windows of its stage, unless its results reach one.
    const isLimited =
      mixedTopics(stages, stage).length > 0 ||
      nodes.some(
        (node) => node.kind === 'processor' && mixedNodes.has(node.name) && [...node.stores].some((store) => this.#expires(store)),
      );
    const order = joinOrderWith(topology, settings);
    const mergedTopics = stages.flatMap((one) => one.internal.filter((topic) => order.stages.get(one.id)?.includes(topic) === true));
    this.task = new StreamTask({
      ...surroundings,
      collector: withLanes(surroundings.collector, mergedTopics, partition),
      applicationId: settings.applicationId,
      taskId: this.id,
      partition,
      nodes,
      openEntries: state === null ? null : (store) => state.entries(store),
      systemTimeMs: () => platform.clock.now(),
      failures: failures.policy(() => metrics.dropped.record(1)),
      requireCompleteRecords: settings.requireCompleteRecords,
      isExactlyOnce: settings.isExactlyOnce,
      onLate: settings.onLateRecord,
      onDropped: () => metrics.dropped.record(1),
      onMistake: (message, fields) => platform.logger.warn(message, { taskId: this.id, ...fields }),
      backOff: (error, attempts, signal) => failures.backOff(error, attempts, signal),
      emitIntervalMs: 1_000,
      timeLimit: isLimited ? 'watermark' : 'wall-clock',
      passesWatermark: mixed.length > 0,
      mixedNodes,
      uncachedStores: order.uncachedStores,
      flushedStores: flushedStoresOf(topology, settings.applicationId),
      hasTurns: true,
      layoutOf: (topic) => layoutOf(admin, topic),
      punctuate: (punctuator) => metrics.punctuate(punctuator),
      observe: (node, hasChildren) => metrics.addNode(node, hasChildren),
      details: recordingLevel === 'INFO' ? undefined : metrics.addDetails(state !== null, recordingLevel === 'TRACE'),
      warn: (message, fields) => platform.logger.warn(message, fields),
    });
    const idling = new TaskIdling(settings.maxTaskIdleMs, platform.clock);
    this.input = new TaskInput(this.task, { stage, order, idling, bufferedRecordsPerPartition: settings.bufferedRecordsPerPartition });
    if (state === null) for (const store of this.task.stores.values()) metrics.addMemoryStore(store);
    this.marks = new RestoreMarks(this.task.stores.values(), topology);
    const offsets = new Map<string, RestoreProgress>();
    const consumer: ConsumerOptions = { ...client, ...settings.reader };
    this.#restoration = new Restoration({
      admin,
      consumer,
      state,
      slice: new TimeSlice(platform),
      onProgress: (progress) => {
        metrics.restored.record(progress.offset - (offsets.get(progress.store)?.offset ?? progress.startOffset));
        offsets.set(progress.store, progress);
        metrics.remaining = [...offsets.values()].reduce((sum, { offset, endOffset }) => sum + endOffset - offset, 0);
        onRestore(progress);
      },
    });
  }

  /** How far a standby task has come. */
  get position(): ChangelogPosition {
    return this.#restoration.position;
  }

  /** Restores the stores and makes the processors. `onEnd` gets an error, or null when the task can run. Nothing is called after `close`. */
  activate(partitions: readonly TopicPartition[], onEnd: (error: Error | null) => void): void {
    this.partitions = partitions;
    const before = this.#stop();
    this.#begin(async (signal) => {
      await before;
      const { changelogs, reset } = await this.#withMarks(await this.#changelogs());
      // Stores need the limit of their time, or the latest window of a changelog would expire those that are still open.
      await this.#restoreTimes(reset.length > 0);
      await this.#restoration.run(changelogs, signal);
      for (const { topic, truncations } of changelogs)
        if (!signal.aborted) await truncations?.resume(this.task.truncations.unfinished(topic));
      for (const store of reset) this.task.times.forget(store);
      const { topology, settings } = this.#surroundings;
      const stores = [...this.task.stores.keys()];
      await this.#surroundings.failures.retrying(() => prepareRestored(topology, settings.applicationId, stores), signal);
      if (signal.aborted) return;
      const { resetAdvice } = this.#surroundings;
      refuseMovedKeys({ topology, applicationId: settings.applicationId, stores: this.task.stores.values(), resetAdvice });
      this.task.start();
      this.isRunning = true;
      onEnd(null);
    }, onEnd);
  }

  /** Follows the changelogs. Tables that are restored from their input topic are left out. */
  standBy(onError: (error: Error) => void): void {
    this.#begin(async (signal) => {
      const changelogs = await this.#changelogs();
      if ([...this.task.stores.keys()].some((store) => this.#expires(store))) void this.#followTime(signal);
      await this.#restoration.follow(
        changelogs.filter(({ endOffset }) => endOffset === undefined),
        signal,
      );
    }, onError);
  }

  /** `isCommitted`: the stores have nothing that was not committed, and can be kept on disk. */
  close(isCommitted: boolean): Promise<void> {
    this.#closing ??= this.#close(isCommitted);
    return this.#closing;
  }

  async #close(isCommitted: boolean): Promise<void> {
    const wasRunning = this.isRunning;
    this.isRunning = false;
    if (wasRunning) this.task.close();
    this.metrics.close();
    const stopped = this.#stop();
    // Nobody else uses stores in memory, so nobody has to wait.
    if (this.state === null) return;
    await stopped;
    if (isCommitted && this.task.isSettled) await this.state.write();
    await this.state.close();
  }

  #begin(work: (signal: AbortSignal) => Promise<void>, onError: (error: Error) => void): void {
    const stopping = new AbortController();
    const done = work(stopping.signal).catch((error: Error) => {
      if (!stopping.signal.aborted) onError(error);
    });
    this.#work = { stopping, done };
  }

  #expires(store: string): boolean {
    const { retentionMs, historyRetentionMs } = this.#surroundings.topology.stores.get(store)!;
    return retentionMs !== null || historyRetentionMs !== undefined;
  }

  async #stop(): Promise<void> {
    const work = this.#work;
    this.#work = null;
    work?.stopping.abort();
    await work?.done;
  }

  async #restoreTimes(isReset: boolean): Promise<void> {
    const { queues, closedMs, timeLimit, truncations } = this.task;
    for (const { topic, offset, metadata } of await this.#surroundings.committed(this.partitions)) {
      queues.restoreTime(topic, readOffsetMetadata(metadata, closedMs));
      truncations.restore(topic, offset, closedMs);
      this.input.restore(topic, readLaneMarks(metadata, offset));
    }
    timeLimit.restore(isReset ? -1 : closedMs.get(TIME_LIMIT_ENTRY), queues.streamTimeMs);
    for (const name of closedMs.keys()) if (name === TIME_LIMIT_ENTRY || name.startsWith(SHARED_TIME_PREFIX)) closedMs.delete(name);
  }

  /** A failure only delays the expiry of entries, so it does not end the standby task. */
  async #followTime(signal: AbortSignal): Promise<void> {
    const { admin, settings, platform } = this.#surroundings;
    const places = this.#topics.map((topic) => ({ topic, partition: this.partition }));
    while (!signal.aborted) {
      const commits = await admin.listConsumerGroupOffsets(settings.applicationId, places, { signal }).catch(() => []);
      const entries = new Map<string, number>();
      const times = commits.map(({ metadata }) => readOffsetMetadata(metadata, entries));
      if (!signal.aborted && times.length > 0) this.task.timeLimit.restore(entries.get(TIME_LIMIT_ENTRY), Math.max(...times));
      await sleep(platform.timers, STANDBY_TIME_INTERVAL_MS, { signal });
    }
  }

  /** Adds what the last commit says about the windows that are still needed, and finds the stores that a reset has emptied. */
  async #withMarks(changelogs: Changelog[]): Promise<{ changelogs: Changelog[]; reset: string[] }> {
    if (this.task.stores.size === 0) return { changelogs, reset: [] };
    const described = changelogs.length === 0 ? [] : await this.#surroundings.admin.describeTopics(changelogs.map(({ topic }) => topic));
    for (const { topic, topicId, error } of described)
      if (error === null) this.marks.setChangelog(changelogs.find((one) => one.topic === topic)!.store.name, topicId);
    const committed = (await this.#surroundings.committed(this.partitions)).filter(({ metadata }) => metadata !== '');
    const [closedMs, marks] = [new Map<string, number>(), new Map<string, number>()];
    for (const { metadata } of committed) readOffsetMetadata(metadata, closedMs, marks);
    // A reset clears the metadata of its inputs only. A copy of the cluster has new changelogs too, but clears none, and keeps its times.
    const isPartlyReset = closedMs.size > 0 && committed.length < this.partitions.length;
    const reset = isPartlyReset ? await this.#emptiedStores(changelogs, marks) : [];
    const marked = (one: Changelog): Changelog => ({
      ...one,
      markMs: this.marks.of(one.store, marks),
      closedMs: closedMs.get(one.store.name),
    });
    return { changelogs: changelogs.map((one) => (reset.includes(one.store.name) ? one : marked(one))), reset };
  }

  async #emptiedStores(changelogs: readonly Changelog[], marks: ReadonlyMap<string, number>): Promise<string[]> {
    const places = changelogs.map(({ topic, partition }) => ({ topic, partition, at: 'latest' as const }));
    const ends = places.length === 0 ? [] : await this.#surroundings.admin.listOffsets(places);
    return [...this.task.stores.keys()].filter((name) => {
      const changelog = changelogs.find(({ store }) => store.name === name);
      if (changelog === undefined) return this.state === null;
      return this.marks.hasNewChangelog(name, marks) ?? ends.some(({ topic, offset }) => topic === changelog.topic && offset === 0);
    });
  }

  async #changelogs(): Promise<Changelog[]> {
    const { topology, settings, platform, admin, committed } = this.#surroundings;
    const { partition } = this;
    const stores = [...this.task.stores.values()];
    const fromSources = stores.filter(({ name }) => topology.sourceChangelogs.has(name));
    const places = fromSources.map(({ name }) => ({ topic: changelogName(topology, settings.applicationId, name), partition }));
    const offsets = places.length === 0 ? [] : await committed(places);
    return stores.flatMap((store): Changelog[] => {
      const topic = changelogName(topology, settings.applicationId, store.name);
      const { logging, logConfig } = topology.stores.get(store.name)!;
      if (logging) return [{ topic, partition, store, logConfig }];
      if (!topology.sourceChangelogs.has(store.name)) return [];
      const source = topology.sources().find(({ topics }) => topics.includes(topology.sourceChangelogs.get(store.name)!))!;
      // Each restoration reads these records again, so they do not go to the dead-letter topic.
      const failures = new RecordFailures(settings, platform, () => null);
      const skips = skipCheck(this.id, source, failures, () => this.metrics.dropped.record(1));
      const slice = new TimeSlice(platform);
      // It is only used if the store is that of a table.
      const truncations = new RestoredTruncations({ topology, source, store: store as RowStore, admin, failures, slice });
      return [{ topic, partition, store, skips, truncations, endOffset: offsets.find((found) => found.topic === topic)?.offset ?? 0 }];
    });
  }
}

export function joinOrderWith(topology: Topology, { applicationId, maxTaskIdleMs, waitForRepartitions }: StreamsSettings): JoinOrder {
  return waitForRepartitions && maxTaskIdleMs !== NEVER_WAITS ? joinOrderOf(topology, applicationId) : noJoinOrder;
}

function withLanes(collector: RecordCollector, topics: readonly string[], partition: number): RecordCollector {
  if (topics.length === 0) return collector;
  const marked = inLane(partition);
  return { ...collector, send: (record, onRefused) => collector.send(topics.includes(record.topic) ? marked(record) : record, onRefused) };
}

/** The names of the nodes that get records of these topics. Parents come before their children in `nodes`. */
function nodesAfter(nodes: Subtopology['nodes'], includes: (topic: string) => boolean): Set<string> {
  const names = new Set<string>();
  for (const node of nodes)
    if (node.kind === 'source' ? node.topics.some(includes) : node.parents.some((parent) => names.has(parent))) names.add(node.name);
  return names;
}
