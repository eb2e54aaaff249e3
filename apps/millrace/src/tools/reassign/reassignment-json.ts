/** The JSON that `kafka-reassign-partitions` reads and prints. */
import type { TopicPartition } from '@millrace/admin';
import { ToolError } from '../../cli/tool.js';
import { byTopicAndPartition } from '../../cli/topic-filter.js';
import { isId, jsonList, parseJson, partitionOf, shown } from './json-input.js';

export interface Assignment extends TopicPartition {
  /** Broker IDs, the preferred leader first. */
  replicas: readonly number[];
  /** The log directory of each replica. Null leaves it to the broker. */
  logDirs: readonly (string | null)[];
}

const ANY_LOG_DIR = 'any';

export function parseReassignments(file: string, text: string): Assignment[] {
  const assignments = jsonList(file, parseJson(file, text), 'partitions').map((item) => {
    const { topic, partition } = partitionOf(file, item);
    const { replicas, log_dirs: logDirs } = item;
    const name = `${topic}-${partition}`;
    if (!Array.isArray(replicas) || replicas.length === 0 || !replicas.every(isId))
      throw new ToolError(`${file}: replicas of ${name} is ${shown(replicas)}: expected a list of broker IDs, such as [1,2,3]`);
    if (new Set(replicas).size < replicas.length)
      throw new ToolError(`${file}: replicas of ${name} is ${shown(replicas)}: a broker is there twice`);
    if (logDirs !== undefined && (!Array.isArray(logDirs) || logDirs.length !== replicas.length || !logDirs.every(isText)))
      throw new ToolError(
        `${file}: log_dirs of ${name} is ${shown(logDirs)}: expected "any" or a path for each of the ${replicas.length} replicas`,
      );
    const directories = (logDirs as string[] | undefined) ?? replicas.map(() => ANY_LOG_DIR);
    return { topic, partition, replicas, logDirs: directories.map((path) => (path === ANY_LOG_DIR ? null : path)) };
  });
  if (assignments.length === 0) throw new ToolError(`${file}: partitions is empty: expected at least one partition`);
  const names = assignments.map(({ topic, partition }) => `${topic}-${partition}`);
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice !== undefined) throw new ToolError(`${file}: partitions contains ${twice} more than once`);
  return assignments.toSorted(byTopicAndPartition);
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

/** The topics of a `--topics-to-move-json-file`. */
export function parseTopics(file: string, text: string): string[] {
  const topics = jsonList(file, parseJson(file, text), 'topics').map(({ topic }) => {
    if (typeof topic !== 'string' || topic === '') throw new ToolError(`${file}: topic is ${shown(topic)}: expected the name of a topic`);
    return topic;
  });
  const twice = topics.find((topic, index) => topics.indexOf(topic) < index);
  if (twice !== undefined) throw new ToolError(`${file}: topics contains ${twice} more than once`);
  if (topics.length === 0) throw new ToolError(`${file}: topics is empty: expected at least one topic`);
  return topics;
}

/** A document that `--execute` accepts. */
export function reassignmentDocument(assignments: readonly Assignment[]): object {
  return {
    version: 1,
    partitions: assignments.toSorted(byTopicAndPartition).map(({ topic, partition, replicas, logDirs }) => ({
      topic,
      partition,
      replicas,
      log_dirs: logDirs.map((path) => path ?? ANY_LOG_DIR),
    })),
  };
}
