/**
 * Raises the watermarks of a worker's tasks. Committed offsets have the time of each partition, so they show how far the tasks of all
 * instances are. What those have written is below the end offsets that are read afterwards, so a watermark holds from these offsets on.
 */
import type { Admin } from '@millrace/admin';
import type { Consumer, TopicPartition } from '@millrace/consumer';
import { partitionKey, type CommittedOffset } from '@millrace/network-client';
import { TIME_LIMIT_ENTRY, type SharedTimes } from '../task/time-limit.js';
import { CatchUp, hasLag, type EndOffset } from './catch-up.js';
import { GroupProgress } from './group-progress.js';
import { readOffsetMetadata } from './offset-metadata.js';
import { parseTaskId } from './task-assignor.js';
import type { TaskInstance } from './task-instance.js';
import type { TaskOffsets } from './task-offsets.js';
import {
  heldMsOf,
  sharedTimesOf,
  stagesOf,
  watermarkInputs,
  watermarkOf,
  type CommittedTimes,
  type PartitionProgress,
  type Stage,
  type WatermarkInputs,
} from './watermark-rule.js';
import type { WorkerOptions } from './worker-options.js';

const READ_INTERVAL_MS = 500;
/** Of one task. Beyond this, every other one is dropped, so that time advances in larger steps. */
const MAX_WAITING_WATERMARKS = 256;
/** The results that a watermark releases must fit into one transaction. The rest follows in the next ones. */
const MAX_RELEASED_RESULTS = 10_000;

interface Watermark {
  readonly ms: number;
  readonly shared: SharedTimes;
  /** The offsets that the task must have reached: those of its mixed topics for `ms`, and all for `shared`. */
  readonly ends: readonly EndOffset[];
}

/** A watermark that waits for the records in a loop. */
interface Candidate extends Omit<Watermark, 'ends'> {
  readonly catchUp: CatchUp;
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
  readonly #progress: GroupProgress;
  /** By subtopology. */
  readonly #stages = new Map<number, Stage & WatermarkInputs>();
  readonly #mixed: ReadonlySet<string>;
  readonly #upstream: ReadonlySet<string>;
  readonly #waiting = new WeakMap<TaskInstance, Watermark[]>();
  readonly #candidates = new WeakMap<TaskInstance, Candidate[]>();

  constructor(options: WorkerOptions, surroundings: WatermarkSurroundings) {
    this.#options = options;
    this.#surroundings = surroundings;
    this.#progress = new GroupProgress(options, surroundings.admin);
    const stages = stagesOf(options.topology, options.settings.applicationId);
    for (const stage of stages) this.#stages.set(stage.id, { ...stage, ...watermarkInputs(stages, stage) });
    this.#mixed = new Set([...this.#stages.values()].flatMap(({ mixed }) => mixed));
    this.#upstream = new Set([...this.#stages.values()].flatMap(watchedTopics));
  }

  start(): void {
    const warning = 'cannot read the offsets before a repartition, so windows stay open';
    if (this.#mixed.size > 0) this.#progress.repeat(READ_INTERVAL_MS, () => this.#addWatermarks(), warning);
  }

  stop(): void {
    this.#progress.stop();
  }

  /** Call it after each turn. A task that has no backlog follows a timestamp in the future up to the wall clock. */
  afterTurn(running: readonly TaskInstance[]): void {
    const { consumer } = this.#surroundings;
    for (const { task, input, partitions } of running) {
      if (!task.queues.endsInFuture || input.size > 0 || partitions.some((place) => consumer.lag(place) !== 0)) continue;
      // The upstream task knows whether a record of a mixed topic was part of a backlog.
      task.queues.catchUp(this.#options.platform.clock.now(), (topic) => !this.#mixed.has(topic));
    }
  }

  /** Call it when a commit is due: watermarks advance while the caches are emptied. Returns true if it is needed without records too. */
  beforeCommit(running: readonly TaskInstance[]): boolean {
    if (this.#mixed.size === 0) return false;
    const { consumer, offsets } = this.#surroundings;
    const positions = new Map(consumer.consumedOffsets().map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
    const positionOf = ({ input }: TaskInstance, { topic, partition }: TopicPartition): number | undefined =>
      input.nextOffset(topic) ?? positions.get(partitionKey(topic, partition));
    const maxResults = this.#options.settings.isExactlyOnce ? MAX_RELEASED_RESULTS : Infinity;
    for (const instance of this.#options.isPaused() ? [] : running) {
      const { timeLimit } = instance.task;
      const waiting = (this.#waiting.get(instance) ?? []).filter((watermark) => advances(instance, watermark));
      this.#waiting.set(instance, waiting);
      const isReached = (end: EndOffset): boolean => (positionOf(instance, end) ?? 0) >= end.offset;
      const reached = waiting.findLast(({ ends }) => ends.every((end) => !this.#mixed.has(end.topic) || isReached(end)));
      const shared = waiting.findLast(({ ends }) => ends.every(isReached))?.shared;
      if (reached !== undefined) timeLimit.advance(reached.ms, maxResults, shared);
    }
    // Transaction markers and aborted records move a position without a record. Until that is committed, they look like lag.
    return running.some((instance) =>
      instance.partitions.some((place) => this.#upstream.has(place.topic) && (positionOf(instance, place) ?? 0) > offsets.of(place)),
    );
  }

  async #addWatermarks(): Promise<void> {
    const limited = this.#surroundings.running().filter(({ task: { timeLimit } }) => timeLimit.holdsBack || timeLimit.sharesTimes);
    if (limited.length === 0) return;
    const commits = await this.#progress.commits();
    const times = new Map([...commits].map(([key, commit]) => [key, timesOf(commit)]));
    const sharedByTopic = new Map<string, SharedTimes>();
    for (const { reads } of this.#stages.values()) {
      const shared = sharedTimesOf([...times.values()].filter(({ topic }) => reads.includes(topic)));
      for (const topic of reads) sharedByTopic.set(topic, shared);
    }
    const tasks = limited.flatMap((instance) => {
      const { timeLimit } = instance.task;
      const stage = this.#stages.get(parseTaskId(instance.id).subtopology)!;
      const shared = sharedByTopic.get(stage.reads[0]!)!;
      const seenMs = Math.max(timeLimit.pastMs, ...shared.values());
      return timeLimit.holdsBack || timeLimit.isBehind(shared, Infinity) ? [{ instance, stage, shared, seenMs }] : [];
    });
    if (tasks.length === 0) return;
    const ends = await this.#progress.ends(tasks.flatMap(({ stage }) => [...stage.reads, ...watchedTopics(stage)]));
    const progress = ends.map((end): PartitionProgress => {
      const own = times.get(partitionKey(end.topic, end.partition)) ?? { timeMs: -1, entries: new Map<string, number>() };
      const watermarkMs = own.entries.get(TIME_LIMIT_ENTRY);
      const heldMs = heldMsOf(own, watermarkMs, sharedByTopic.get(end.topic)!);
      return { topic: end.topic, hasLag: hasLag(commits, end), timeMs: own.timeMs, watermarkMs, heldMs };
    });
    for (const { instance, stage, shared, seenMs } of tasks) {
      const before = progress.filter(({ topic }) => stage.upstream.includes(topic));
      const inLoop = progress
        .filter(({ topic }) => stage.loopInputs.includes(topic))
        .map((one) => ({ ...one, watermarkMs: undefined, heldMs: Infinity }));
      const ms = watermarkOf([...before, ...inLoop], this.#mixed, seenMs);
      const earlier = thinned(this.#candidates.get(instance) ?? []);
      const candidates = [...earlier, { ms, shared, catchUp: new CatchUp(stage.loopTopics, stage.rounds) }];
      const complete = candidates.filter(({ catchUp }) => catchUp.advance(commits, ends));
      this.#candidates.set(instance, candidates.slice(complete.length));
      const own = ends.filter(({ topic, partition }) => partition === instance.partition && stage.reads.includes(topic));
      for (const candidate of complete) this.#add(instance, { ms: candidate.ms, shared: candidate.shared, ends: own });
    }
  }

  #add(instance: TaskInstance, watermark: Watermark): void {
    const waiting = this.#waiting.get(instance) ?? [];
    const lastMs = waiting.at(-1)?.ms ?? -1;
    const ms = Math.max(watermark.ms, lastMs, instance.task.timeLimit.watermarkMs);
    if (ms > lastMs || instance.task.timeLimit.isBehind(watermark.shared, ms))
      this.#waiting.set(instance, [...thinned(waiting), { ...watermark, ms }]);
  }
}

/** The topics whose committed offsets the watermark of a stage depends on. */
function watchedTopics({ upstream, loopInputs, loopTopics }: WatermarkInputs): string[] {
  return [...upstream, ...loopInputs, ...loopTopics];
}

function advances({ task: { timeLimit } }: TaskInstance, { ms, shared }: Watermark): boolean {
  return ms > timeLimit.watermarkMs || timeLimit.isBehind(shared, timeLimit.watermarkMs);
}

function thinned<T>(watermarks: readonly T[]): readonly T[] {
  return watermarks.length < MAX_WAITING_WATERMARKS ? watermarks : watermarks.filter((_, index) => index % 2 === 0);
}

function timesOf({ topic, metadata }: CommittedOffset): CommittedTimes & { topic: string } {
  const entries = new Map<string, number>();
  return { topic, timeMs: readOffsetMetadata(metadata, entries), entries };
}
