import { byTopic, type TopicPartition } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { electLeadersApi, type ElectLeadersRequest } from '@millrace/protocol/messages/elect-leaders';
import { itemError, sendToController, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';

const electionTypes = { preferred: 0, unclean: 1 } as const;

/** 'preferred' makes the first replica the leader (KIP-183). 'unclean' may elect a replica that lacks records, which are then lost (KIP-460). */
export type ElectionType = keyof typeof electionTypes;

export interface ElectionResult extends TopicPartition, ItemResult {}

export async function electLeaders(
  context: AdminContext,
  type: ElectionType,
  partitions: readonly TopicPartition[] | null,
): Promise<ElectionResult[]> {
  const topicPartitions =
    partitions === null
      ? null
      : [...byTopic(partitions)].map(([topic, list]) => ({ topic, partitions: list.map(({ partition }) => partition) }));
  const message = (version: number): ElectLeadersRequest => {
    if (version === 0 && type !== 'preferred')
      throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, 'this broker supports only preferred elections');
    return {
      ...(version === 0 ? {} : { electionType: electionTypes[type] }),
      topicPartitions,
      timeoutMs: context.client.settings.requestTimeoutMs,
    };
  };
  const response = await sendToController(context, electLeadersApi, message, ({ errorCode, replicaElectionResults }) => [
    errorCode,
    ...replicaElectionResults.flatMap((topic) => topic.partitionResult.map((partition) => partition.errorCode)),
  ]);
  throwIfError(response.errorCode, 'ElectLeaders');
  return response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(({ partitionId: partition, errorCode, errorMessage }) => ({
      topic,
      partition,
      error: itemError(errorCode, `${type} election for ${topic}-${partition}`, errorMessage),
    })),
  );
}
