/** AlterReplicaLogDirs (KIP-113): moves replicas of this broker to other log directories. The response does not wait for the moves. */
import { AclOperation, type Decoded, ErrorCode } from '@millrace/protocol/internal';
import {
  alterReplicaLogDirsApi,
  type AlterReplicaLogDirsRequest,
  type AlterReplicaLogDirsResponse,
} from '@millrace/protocol/messages/alter-replica-log-dirs';
import { isTooLongToMove, StorageError } from '@millrace/storage';
import { onCluster } from '../access/guard.js';
import { isSameDirectory } from '../dynamic-config/dynamic-config.js';
import { byError } from '../events/requested-changes.js';
import type { BrokerServices } from './services.js';
import { findReplica } from '../replication/find-partition.js';
import { type AnyHandler, handler } from './handler.js';

export const alterReplicaLogDirs: AnyHandler = handler(alterReplicaLogDirsApi, {
  permission: onCluster(AclOperation.ALTER, (errorCode, { dirs }) => ({
    throttleTimeMs: 0,
    results: dirs.flatMap(({ topics }) =>
      topics.map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
    ),
  })),
  handle(node, request): AlterReplicaLogDirsResponse {
    const results = Array.from(pathsByTopic(request), ([topicName, paths]) => ({
      topicName,
      partitions: Array.from(paths, ([partitionIndex, path]) => ({
        partitionIndex,
        errorCode: moveReplica(node, topicName, partitionIndex, path),
      })),
    }));
    return { throttleTimeMs: 0, results };
  },
  changes({ dirs }, { results }) {
    const paths = new Map(
      dirs.flatMap(({ path, topics }) =>
        topics.flatMap(({ name, partitions }) => partitions.map((index) => [`${name}-${index}`, path] as const)),
      ),
    );
    return results.flatMap(({ topicName: topic, partitions }) =>
      byError('move replicas', { topic }, partitions, 'directories', (index) => paths.get(`${topic}-${index}`)),
    );
  },
});

/** If a partition is named twice, the last path counts, as in Kafka. */
function pathsByTopic({ dirs }: Decoded<AlterReplicaLogDirsRequest>): Map<string, Map<number, string>> {
  const byTopic = new Map<string, Map<number, string>>();
  for (const { path, topics } of dirs) {
    for (const { name, partitions } of topics) {
      const paths = byTopic.get(name) ?? new Map<number, string>();
      byTopic.set(name, paths);
      for (const partition of partitions) paths.set(partition, path);
    }
  }
  return byTopic;
}

function moveReplica(node: BrokerServices, topic: string, index: number, requested: string): ErrorCode {
  const { dynamicConfig, logs, moves } = node;
  const directory = logs.directories.find((candidate) => isSameDirectory(candidate.path, requested));
  if (isTooLongToMove(topic, index)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
  if (directory === undefined) return ErrorCode.LOG_DIR_NOT_FOUND;
  if (directory.error !== null) return ErrorCode.KAFKA_STORAGE_ERROR;
  const { path } = directory;
  if (dynamicConfig.cordonedDirectories([path]).has(path)) return ErrorCode.INVALID_REPLICA_ASSIGNMENT;
  const partition = findReplica(node, topic, index);
  if (partition === ErrorCode.NOT_LEADER_OR_FOLLOWER) {
    // The replica may come to this broker later. kafka-reassign-partitions sends this request before it does.
    moves.prefer(topic, index, path);
    return ErrorCode.REPLICA_NOT_AVAILABLE;
  }
  if (typeof partition === 'number') return partition;
  if (partition.isOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
  try {
    moves.start(partition, path);
    return ErrorCode.NONE;
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return ErrorCode.KAFKA_STORAGE_ERROR;
  }
}
