/** `kafka-reassign-partitions --verify`. */
import type { Admin } from '@millrace/admin';
import { describedTopics, topicNames } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { replicaDirectories, type Replica, type ReplicaDirectories } from './current-assignments.js';
import type { Assignment } from './reassignment-json.js';
import type { ReassignOptions } from './reassign-partitions.js';
import { clearThrottles } from './throttles.js';

interface PartitionState {
  topic: string;
  partition: number;
  /** Empty if the partition does not exist. */
  replicas: readonly number[];
  target: readonly number[];
  isMoving: boolean;
}

interface DirectoryState extends Replica, ReplicaDirectories {
  target: string;
}

export async function verifyReassignments(
  targets: readonly Assignment[],
  options: ReassignOptions,
  admin: Admin,
  io: ToolIo,
): Promise<void> {
  const ongoing = await admin.listPartitionReassignments();
  const existing = new Set(await topicNames(admin));
  const topics = [...new Set(targets.map(({ topic }) => topic))].filter((topic) => existing.has(topic));
  const described = new Map(
    (topics.length === 0 ? [] : await describedTopics(admin, topics)).map(({ topic, partitions }) => [topic, partitions]),
  );
  const partitions = targets.map(({ topic, partition, replicas: target }): PartitionState => {
    const move = ongoing.find((one) => one.topic === topic && one.partition === partition);
    const now = described.get(topic)?.find((one) => one.partition === partition)?.replicas ?? [];
    return { topic, partition, replicas: move?.replicas ?? now, target, isMoving: move !== undefined };
  });
  const directories = await directoryStates(targets, admin);
  const isDone = ongoing.length === 0 && directories.every(({ future }) => future === null);
  if (options.json) printJson(io, { isDone, partitions, directories });
  else {
    io.out(['Status of partition reassignment:', ...partitions.map(partitionText)].join('\n'));
    io.out(directories.map(directoryText).join('\n'));
  }
  // Other reassignments may need the throttles, so they stay until all are complete.
  if (isDone && !options.preserveThrottles)
    await clearThrottles(targets, admin, io, (line) => (options.json ? io.err(line) : io.out(line)));
}

/** The log directories of the replicas that should be in a certain one. */
export async function directoryStates(targets: readonly Assignment[], admin: Admin): Promise<DirectoryState[]> {
  const wanted = targets.flatMap(({ topic, partition, replicas, logDirs }) =>
    replicas.flatMap((nodeId, index) => {
      const target = logDirs[index] ?? null;
      return target === null ? [] : [{ topic, partition, nodeId, target }];
    }),
  );
  if (wanted.length === 0) return [];
  const directoriesOf = await replicaDirectories(wanted, admin);
  return wanted
    .map((replica) => ({ ...replica, ...directoriesOf(replica) }))
    .toSorted((a, b) => a.nodeId - b.nodeId || (a.topic < b.topic ? -1 : a.topic > b.topic ? 1 : a.partition - b.partition));
}

function partitionText({ topic, partition, replicas, target, isMoving }: PartitionState): string {
  const name = `${topic}-${partition}`;
  if (isMoving) return `Reassignment of partition ${name} is still in progress.`;
  if (replicas.join() === target.join()) return `Reassignment of partition ${name} is completed.`;
  return `There is no active reassignment of partition ${name}, but replica set is ${replicas.join(',')} rather than ${target.join(',')}.`;
}

function directoryText({ topic, partition, nodeId, current, future, target }: DirectoryState): string {
  const name = `${topic}-${partition}`;
  if (current === null) return `Partition ${name} cannot be found in any live log directory on broker ${nodeId}.`;
  if (future === target) return `Reassignment of replica ${name}-${nodeId} is still in progress.`;
  if (future !== null) return `Partition ${name} on broker ${nodeId} is being moved to log dir ${future} instead of ${target}.`;
  if (current === target) return `Reassignment of replica ${name}-${nodeId} completed successfully.`;
  return `Partition ${name} on broker ${nodeId} is not being moved from log dir ${current} to ${target}.`;
}
