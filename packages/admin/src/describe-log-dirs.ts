import { byTopic, type TopicPartition } from '@millrace/network-client';
import { describeLogDirsApi } from '@millrace/protocol/messages/describe-log-dirs';
import { sendToBroker, itemError, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';

export interface ReplicaInfo extends TopicPartition {
  readonly sizeInBytes: number;
  /** Records behind the high watermark, or for a future replica, behind the current replica. */
  readonly offsetLag: number;
  /** The replica is being moved here from another directory. */
  readonly isFuture: boolean;
}

export interface LogDirDescription extends ItemResult {
  readonly nodeId: number;
  readonly path: string;
  /** -1 if the broker does not return it. */
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** The directory takes no new replicas (KIP-1066). */
  readonly isCordoned?: boolean;
  readonly replicas: readonly ReplicaInfo[];
}

export async function describeLogDirs(
  context: AdminContext,
  nodeIds?: readonly number[],
  partitions?: readonly TopicPartition[],
): Promise<LogDirDescription[]> {
  const topics =
    partitions === undefined
      ? null
      : [...byTopic(partitions)].map(([topic, list]) => ({ topic, partitions: list.map(({ partition }) => partition) }));
  const ids = nodeIds ?? [...(await context.client.metadata.refresh()).brokers.keys()];
  const responses = await Promise.all(
    ids.map(async (nodeId) => ({ nodeId, response: await sendToBroker(context, nodeId, describeLogDirsApi, { topics }) })),
  );
  return responses.flatMap(({ nodeId, response }) => {
    throwIfError(response.errorCode, `DescribeLogDirs of broker ${nodeId}`);
    return response.results.map((directory) => ({
      nodeId,
      path: directory.logDir,
      error: itemError(directory.errorCode, `log directory ${directory.logDir} of broker ${nodeId}`),
      totalBytes: directory.totalBytes,
      usableBytes: directory.usableBytes,
      isCordoned: directory.isCordoned,
      replicas: directory.topics.flatMap(({ name: topic, partitions: replicas }) =>
        replicas.map((replica) => ({
          topic,
          partition: replica.partitionIndex,
          sizeInBytes: replica.partitionSize,
          offsetLag: replica.offsetLag,
          isFuture: replica.isFutureKey,
        })),
      ),
    }));
  });
}
