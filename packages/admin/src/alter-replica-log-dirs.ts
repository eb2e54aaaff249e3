import { byTopic, type TopicPartition } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { alterReplicaLogDirsApi } from '@millrace/protocol/messages/alter-replica-log-dirs';
import { itemError, sendToBroker, type AdminContext, type ItemResult } from './admin-context.js';
import { kafkaError } from './partition-leaders.js';

export interface ReplicaMove extends TopicPartition {
  /** The broker that has the replica. */
  readonly nodeId: number;
  /** The log directory of that broker that should have it. */
  readonly path: string;
}

/** Returns a result for each move, in their order. The failure of one broker does not affect the others. */
export async function alterReplicaLogDirs(context: AdminContext, moves: readonly ReplicaMove[]): Promise<(ReplicaMove & ItemResult)[]> {
  const nodeIds = [...new Set(moves.map(({ nodeId }) => nodeId))];
  const results = await Promise.all(nodeIds.map((nodeId) => moveOnBroker(context, nodeId, moves)));
  const errorCodes = new Map(nodeIds.map((nodeId, index) => [nodeId, results[index]!]));
  return moves.map(({ topic, partition, nodeId, path }) => {
    const what = `moving ${topic}-${partition} of broker ${nodeId} to ${path}`;
    const result = errorCodes.get(nodeId)!;
    if (result instanceof KafkaError) return { topic, partition, nodeId, path, error: result };
    return {
      topic,
      partition,
      nodeId,
      path,
      error: itemError(result.get(`${topic}-${partition}`) ?? ErrorCode.UNKNOWN_SERVER_ERROR, what),
    };
  });
}

/** Returns the error codes by partition, or the failure of the whole request. */
async function moveOnBroker(
  context: AdminContext,
  nodeId: number,
  moves: readonly ReplicaMove[],
): Promise<ReadonlyMap<string, number> | KafkaError> {
  const own = moves.filter((move) => move.nodeId === nodeId);
  const dirs = [...new Set(own.map(({ path }) => path))].map((path) => ({
    path,
    topics: [...byTopic(own.filter((move) => move.path === path))].map(([name, list]) => ({
      name,
      partitions: list.map(({ partition }) => partition),
    })),
  }));
  try {
    const { results } = await sendToBroker(context, nodeId, alterReplicaLogDirsApi, { dirs });
    return new Map(
      results.flatMap(({ topicName, partitions }) =>
        partitions.map(({ partitionIndex, errorCode }): [string, number] => [`${topicName}-${partitionIndex}`, errorCode]),
      ),
    );
  } catch (error) {
    return kafkaError(error, `AlterReplicaLogDirs of broker ${nodeId}`);
  }
}
