/**
 * Raises the watermarks of a worker's tasks. Committed offsets have the time of each partition, so they show how far the tasks of all
 * instances are. What those have written is below the end offsets that are read afterwards, so a watermark holds from these offsets on.
 */
import type { Admin } from '@millrace/admin';
import type { Consumer, TopicPartition } from '@millrace/consumer';
import { isRetriableFailure, partitionKey } from '@millrace/network-client';
import type { Timer } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';
import { TIME_LIMIT_ENTRY } from '../task/time-limit.js';
import { readOffsetMetadata } from './offset-metadata.js';
import { parseTaskId } from './task-assignor.js';
import type { TaskInstance } from './task-instance.js';
import type { TaskOffsets } from './task-offsets.js';
import { mixedTopics, stagesOf, upstreamOf, watermarkOf, type PartitionProgress } from './watermark-rule.js';
import type { WorkerOptions } from './worker-options.js';

const READ_INTERVAL_MS = 500;
const WARNING_INTERVAL_MS = 60_000;
/** Of one task. Beyond this, every other one is dropped, so that time advances in larger steps. */
const MAX_WAITING_WATERMARKS = 256;
/** The results that a watermark releases must fit into one transaction. The rest follows in the next ones. */
const MAX_RELEASED_RESULTS = 10_000;

interface Watermark {
  readonly ms: number;
  /** The offsets that the task must have reached. */
  readonly ends: readonly (TopicPartition & { readonly offset: number })[];
}

export interface WatermarkSurroundings {
  readonly admin: Admin;
  readonly consumer: Consumer;
  readonly offsets: TaskOffsets;
  readonly running: () => readonly TaskInstance[];
}

export class Watermarks {
  readonly #options: WorkerOptions;
  readonly #surroundings: WatermarkSurroundings;
  /** By subtopology: its mixed topics, and all topics that lead to them. */
  readonly #inputs = new Map<number, { readonly mixed: readonly string[]; readonly upstream: readonly string[] }>();
  readonly #mixed: ReadonlySet<string>;
  readonly #upstream: ReadonlySet<string>;
  readonly #waiting = new WeakMap<TaskInstance, Watermark[]>();
  readonly #warnings: WarningLimit;
  #timer: Timer | null = null;

  constructor(options: WorkerOptions, surroundings: WatermarkSurroundings) {
    this.#options = options;
    this.#surroundings = surroundings;
    this.#warnings = new WarningLimit(options.platform.clock, WARNING_INTERVAL_MS);
    const stages = stagesOf(options.topology, options.settings.applicationId);
    for (const stage of stages) {
      const mixed = mixedTopics(stages, stage);
      this.#inputs.set(stage.id, { mixed, upstream: upstreamOf(stages, mixed).flatMap(({ reads }) => reads) });
    }
    this.#mixed = new Set([...this.#inputs.values()].flatMap(({ mixed }) => mixed));
    this.#upstream = new Set([...this.#inputs.values()].flatMap(({ upstream }) => upstream));
  }

  /** Reads in the background, so that a slow broker does not delay the tasks. */
  start(): void {
    if (this.#mixed.size > 0) this.#timer = this.#options.platform.timers.schedule(READ_INTERVAL_MS, this.#read, { keepAlive: false });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }

  /** Call it after each turn. A task that has no backlog follows a timestamp in the future up to the wall clock. */
  afterTurn(running: readonly TaskInstance[]): void {
    const { consumer } = this.#surroundings;
    for (const { task, partitions } of running) {
      if (!task.queues.endsInFuture || task.queues.size > 0 || partitions.some((place) => consumer.lag(place) !== 0)) continue;
      // The upstream task knows whether a record of a mixed topic was part of a backlog.
      task.queues.catchUp(this.#options.platform.clock.now(), (topic) => !this.#mixed.has(topic));
    }
  }

  /** Call it when a commit is due: watermarks advance while the caches are emptied. Returns true if it is needed without records too. */
  beforeCommit(running: readonly TaskInstance[]): boolean {
    if (this.#mixed.size === 0) return false;
    const { consumer, offsets } = this.#surroundings;
    const positions = new Map(consumer.consumedOffsets().map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
    const positionOf = ({ task }: TaskInstance, { topic, partition }: TopicPartition): number | undefined =>
      task.queues.nextOffset(topic) ?? positions.get(partitionKey(topic, partition));
    const maxResults = this.#options.settings.isExactlyOnce ? MAX_RELEASED_RESULTS : Infinity;
    for (const instance of this.#options.isPaused() ? [] : running) {
      const { timeLimit } = instance.task;
      const waiting = (this.#waiting.get(instance) ?? []).filter(({ ms }) => ms > timeLimit.ms);
      this.#waiting.set(instance, waiting);
      const reached = waiting.findLast(({ ends }) => ends.every((end) => (positionOf(instance, end) ?? 0) >= end.offset));
      if (reached !== undefined) timeLimit.advance(reached.ms, maxResults);
    }
    // Transaction markers and aborted records move a position without a record. Until that is committed, they look like lag.
    return running.some((instance) =>
      instance.partitions.some((place) => this.#upstream.has(place.topic) && (positionOf(instance, place) ?? 0) > offsets.of(place)),
    );
  }

  readonly #read = (): void => {
    void this.#addWatermarks()
      .catch((error: Error) => {
        if (this.#timer === null || isRetriableFailure(error) || !this.#warnings.allows()) return;
        this.#options.platform.logger.warn('cannot read the offsets before a repartition, so windows stay open', { error: error.message });
      })
      .then(() => this.#timer !== null && this.start());
  };

  async #addWatermarks(): Promise<void> {
    const held = this.#surroundings.running().filter(({ task }) => task.timeLimit.holdsBack);
    if (held.length === 0) return;
    const { admin } = this.#surroundings;
    const { settings } = this.#options;
    const tasks = held.map((instance) => ({
      instance,
      seenMs: instance.task.timeLimit.pastMs,
      ...this.#inputs.get(parseTaskId(instance.id).subtopology)!,
    }));
    // An input can have got partitions since the start.
    const topics = await admin.describeTopics([...new Set(tasks.flatMap(({ mixed, upstream }) => [...mixed, ...upstream]))]);
    const places = topics.flatMap(({ topic, partitions, error }) => {
      if (error !== null) throw error;
      return partitions.map((_, partition) => ({ topic, partition, at: 'latest' as const }));
    });
    const commits = byPartition(await admin.listConsumerGroupOffsets(settings.applicationId));
    // A transaction's offsets can be visible before its records are stable, so the application's own topics count up to their very end.
    const readCommitted = settings.consumer.isolationLevel === 'read_committed';
    const [own, inputs] = [places.filter(({ topic }) => this.#mixed.has(topic)), places.filter(({ topic }) => !this.#mixed.has(topic))];
    const ends = (await Promise.all([admin.listOffsets(own), admin.listOffsets(inputs, { readCommitted })])).flat();
    const progress = ends.map(({ topic, partition, offset }): PartitionProgress => {
      const commit = commits.get(partitionKey(topic, partition));
      const entries = new Map<string, number>();
      const timeMs = readOffsetMetadata(commit?.metadata ?? '', entries);
      return { topic, hasLag: (commit?.offset ?? 0) < offset, timeMs, watermarkMs: entries.get(TIME_LIMIT_ENTRY) };
    });
    for (const { instance, seenMs, mixed, upstream } of tasks) {
      const before = progress.filter(({ topic }) => upstream.includes(topic));
      this.#add(instance, {
        ms: watermarkOf(before, this.#mixed, seenMs),
        ends: ends.filter(({ topic, partition }) => partition === instance.partition && mixed.includes(topic)),
      });
    }
  }

  #add(instance: TaskInstance, watermark: Watermark): void {
    const waiting = this.#waiting.get(instance) ?? [];
    if (watermark.ms <= (waiting.at(-1)?.ms ?? -1)) return;
    const kept = waiting.length < MAX_WAITING_WATERMARKS ? waiting : waiting.filter((_, index) => index % 2 === 0);
    this.#waiting.set(instance, [...kept, watermark]);
  }
}

function byPartition<T extends TopicPartition>(items: readonly T[]): Map<string, T> {
  return new Map(items.map((item) => [partitionKey(item.topic, item.partition), item]));
}
