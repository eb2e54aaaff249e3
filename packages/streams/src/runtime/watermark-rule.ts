/**
 * How far time may advance after a repartition. The topic mixes the records of all upstream partitions, so its time must not pass the slowest
 * of them that has records left. Everything here is pure.
 */
import { SHARED_TIME_PREFIX } from '../task/operator-times.js';
import type { SharedTimes } from '../task/time-limit.js';
import { topicName } from '../task/topic-names.js';
import type { Topology } from '../topology/topology.js';
import { sinkTopics, sourceTopics } from './internal-topics.js';

/** The topics of a subtopology, by their names on the brokers. */
export interface Stage {
  readonly id: number;
  readonly reads: readonly string[];
  /** Those of `reads` that only the application uses. */
  readonly internal: readonly string[];
  readonly writes: readonly string[];
}

/** What the watermark of a stage depends on. */
export interface WatermarkInputs {
  /** The topics in which the task must reach the end offsets. Without any, it has no watermark. */
  readonly mixed: readonly string[];
  /** The topics of the stages that come strictly before it. */
  readonly upstream: readonly string[];
  /** For a stage in a loop, such as those of a join by foreign key: the input topics of all stages in that loop. */
  readonly loopInputs: readonly string[];
  /** Their other topics. A watermark holds when the records that these had have gone round the loop, which takes `rounds`. */
  readonly loopTopics: readonly string[];
  readonly rounds: number;
}

/** The metadata of a partition's committed offset. */
export interface CommittedTimes {
  readonly timeMs: number;
  readonly entries: ReadonlyMap<string, number>;
}

/** A partition at the last commit of its task. The end offset must be read after the commit. */
export interface PartitionProgress {
  readonly topic: string;
  readonly hasLag: boolean;
  /** The highest timestamp that was processed, or -1. */
  readonly timeMs: number;
  /** The watermark of its task. Undefined if that has none. */
  readonly watermarkMs: number | undefined;
  /** See `heldMsOf`. */
  readonly heldMs?: number;
}

export function stagesOf(topology: Topology, applicationId: string): Stage[] {
  const subtopologies = topology.subtopologies().filter(({ isGlobal }) => !isGlobal);
  const internal = [...topology.internalTopics.keys()].map((topic) => topicName(topology, applicationId, topic));
  return subtopologies.map((one) => ({
    id: one.id,
    reads: sourceTopics(topology, applicationId, one),
    internal: sourceTopics(topology, applicationId, one).filter((topic) => internal.includes(topic)),
    writes: sinkTopics(topology, applicationId, one),
  }));
}

/** The stages whose records can reach these topics, directly or through others. */
export function upstreamOf(stages: readonly Stage[], topics: readonly string[]): Stage[] {
  const writersOf = (read: readonly string[]): Stage[] => stages.filter(({ writes }) => writes.some((topic) => read.includes(topic)));
  const found = new Set(writersOf(topics));
  for (const { reads } of found) for (const writer of writersOf(reads)) found.add(writer);
  return [...found];
}

/**
 * The topics that a stage gets from other stages. A topic that depends on the stage itself, as in a join by foreign key, is left out, or the
 * stage would wait for its own time.
 */
export function mixedTopics(stages: readonly Stage[], stage: Stage): string[] {
  return stage.reads.filter((topic) => {
    const upstream = upstreamOf(stages, [topic]);
    return upstream.length > 0 && !upstream.includes(stage);
  });
}

/** The stages of a loop cannot wait for each other's watermarks, so they wait for each other's offsets. */
export function watermarkInputs(stages: readonly Stage[], stage: Stage): WatermarkInputs {
  const loopingOf = (one: Stage): string[] => one.internal.filter((topic) => upstreamOf(stages, [topic]).includes(one));
  const mixed = [...mixedTopics(stages, stage), ...loopingOf(stage)];
  const before = upstreamOf(stages, mixed);
  const loop = before.filter(({ reads }) => upstreamOf(stages, reads).includes(stage));
  const entering = loop.flatMap((one) => mixedTopics(stages, one));
  const looping = loop.flatMap(loopingOf);
  const loopTopics = [...entering, ...looping];
  return {
    mixed,
    upstream: before.filter((one) => !loop.includes(one)).flatMap(({ reads }) => reads),
    loopInputs: loop.flatMap(({ reads }) => reads).filter((topic) => !loopTopics.includes(topic)),
    loopTopics,
    // The last topic on a record's way is one of the task's own.
    rounds: Math.max(0, looping.length + Math.min(1, entering.length) - 1),
  };
}

/** The highest timestamp that each operator of a stage has seen in any partition. The times of partitions cut off those in the future. */
export function sharedTimesOf(partitions: readonly CommittedTimes[]): SharedTimes {
  const highestMs = partitions.reduce((highest, { timeMs }) => Math.max(highest, timeMs), -1);
  const shared = new Map<string, number>();
  for (const { entries } of partitions)
    for (const [name, ms] of entries)
      if (name.startsWith(SHARED_TIME_PREFIX)) shared.set(name, Math.max(shared.get(name) ?? -1, Math.min(ms, highestMs)));
  return shared;
}

/** The time of a task's slowest operator that has not reached its shared time, and so can have results that are due. Otherwise Infinity. */
export function heldMsOf({ entries }: CommittedTimes, watermarkMs: number | undefined, shared: SharedTimes): number {
  let heldMs = Infinity;
  for (const [name, sharedMs] of shared) {
    if (!entries.has(name)) continue;
    const ownMs = Math.min(entries.get(name)!, watermarkMs ?? Infinity);
    if (ownMs < sharedMs) heldMs = Math.min(heldMs, ownMs);
  }
  return heldMs;
}

/**
 * The watermark of a task that has processed its mixed topics up to their ends, which must be read after the commits.
 * @param upstream all partitions that the stages before the task read
 * @param mixed the mixed topics of all stages
 * @param seenMs the highest timestamp that the task had seen before any end offset was read
 */
export function watermarkOf(upstream: readonly PartitionProgress[], mixed: ReadonlySet<string>, seenMs: number): number {
  let [slowestMs, highestMs] = [Infinity, seenMs];
  for (const { topic, hasLag, timeMs, watermarkMs = timeMs, heldMs = Infinity } of upstream) {
    highestMs = Math.max(highestMs, timeMs);
    // A mixed partition is out of order, so only the watermark of its task says what is still to come.
    if (hasLag) slowestMs = Math.min(slowestMs, mixed.has(topic) ? watermarkMs : timeMs);
    // That task can also hold back results, such as those of windows, until its watermark has caught up.
    if (watermarkMs < timeMs) slowestMs = Math.min(slowestMs, watermarkMs);
    slowestMs = Math.min(slowestMs, heldMs);
  }
  // Idle partitions hold nothing back. Records that arrive from now on can be the start of a backlog, and wait for the next watermark.
  return slowestMs === Infinity ? highestMs : slowestMs;
}
