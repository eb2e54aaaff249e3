/**
 * How far time may advance after a repartition. The topic mixes the records of all upstream partitions, so its time must not pass the slowest
 * of them that has records left. Everything here is pure.
 */
import type { Topology } from '../topology/topology.js';
import { sinkTopics, sourceTopics } from './internal-topics.js';

/** The topics of a subtopology, by their names on the brokers. */
export interface Stage {
  readonly id: number;
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** A partition at the last commit of its task. The end offset must be read after the commit. */
export interface PartitionProgress {
  readonly topic: string;
  readonly hasLag: boolean;
  /** The highest timestamp that was processed, or -1. */
  readonly timeMs: number;
  /** The watermark of its task. Undefined if that has none. */
  readonly watermarkMs: number | undefined;
}

export function stagesOf(topology: Topology, applicationId: string): Stage[] {
  const subtopologies = topology.subtopologies().filter(({ isGlobal }) => !isGlobal);
  return subtopologies.map((one) => ({
    id: one.id,
    reads: sourceTopics(topology, applicationId, one),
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

/**
 * The watermark of a task that has processed its mixed topics up to their ends, which must be read after the commits.
 * @param upstream all partitions that the stages before the task read
 * @param mixed the mixed topics of all stages
 * @param seenMs the highest timestamp that the task had seen before any end offset was read
 */
export function watermarkOf(upstream: readonly PartitionProgress[], mixed: ReadonlySet<string>, seenMs: number): number {
  let [slowestMs, highestMs] = [Infinity, seenMs];
  for (const { topic, hasLag, timeMs, watermarkMs = timeMs } of upstream) {
    highestMs = Math.max(highestMs, timeMs);
    // A mixed partition is out of order, so only the watermark of its task says what is still to come.
    if (hasLag) slowestMs = Math.min(slowestMs, mixed.has(topic) ? watermarkMs : timeMs);
    // That task can also hold back results, such as those of windows, until its watermark has caught up.
    if (watermarkMs < timeMs) slowestMs = Math.min(slowestMs, watermarkMs);
  }
  // Idle partitions hold nothing back. Records that arrive from now on can be the start of a backlog, and wait for the next watermark.
  return slowestMs === Infinity ? highestMs : slowestMs;
}
