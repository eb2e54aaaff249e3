/** Where partitions are now: their replicas, and the log directories of these. */
import type { LogDirDescription, Admin, TopicPartition } from '@millrace/admin';
import { describedTopics } from '../../cli/admin-results.js';
import type { Assignment } from './reassignment-json.js';

/** The directories of one replica; null if no live directory has it. */
export interface ReplicaDirectories {
  current: string | null;
  /** The directory that the replica is being moved to. */
  future: string | null;
}

/** The assignments of all partitions of these topics. @throws for a topic that does not exist */
export async function currentAssignments(topics: Iterable<string>, admin: Admin): Promise<Assignment[]> {
  const described = await describedTopics(admin, [...new Set(topics)]);
  const partitions = described.flatMap(({ topic, partitions: all }) =>
    all.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  );
  const directoriesOf = await replicaDirectories(
    partitions.flatMap(({ topic, partition, replicas }) => replicas.map((nodeId) => ({ topic, partition, nodeId }))),
    admin,
  );
  return partitions.map((one) => ({ ...one, logDirs: one.replicas.map((nodeId) => directoriesOf({ ...one, nodeId }).current) }));
}

export interface Replica extends TopicPartition {
  nodeId: number;
}

/** Looks up the log directories of replicas. Brokers that are not in the cluster are left out. */
export async function replicaDirectories(replicas: readonly Replica[], admin: Admin): Promise<(replica: Replica) => ReplicaDirectories> {
  const live = (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId);
  const nodeIds = [...new Set(replicas.map(({ nodeId }) => nodeId))].filter((id) => live.includes(id));
  const directories: LogDirDescription[] =
    nodeIds.length === 0
      ? []
      : await admin.describeLogDirs(
          nodeIds,
          replicas.map(({ topic, partition }) => ({ topic, partition })),
        );
  const found = new Map(
    directories.flatMap(({ nodeId, path, replicas: all }) =>
      all.map(({ topic, partition, isFuture }): [string, string] => [`${nodeId} ${topic}-${partition} ${isFuture}`, path]),
    ),
  );
  return ({ topic, partition, nodeId }) => ({
    current: found.get(`${nodeId} ${topic}-${partition} false`) ?? null,
    future: found.get(`${nodeId} ${topic}-${partition} true`) ?? null,
  });
}
