import { ErrorCode, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { describeQuorumApi, type DescribeQuorumRequest, type DescribeQuorumResponse } from '@millrace/protocol/messages/describe-quorum';
import { refresh, retry, throwIfError, type AdminContext } from './admin-context.js';

const request: DescribeQuorumRequest = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };

export interface QuorumReplica {
  readonly replicaId: number;
  /** The zero id if it is unknown. */
  readonly replicaDirectoryId: string;
  readonly logEndOffset: number;
  /** Milliseconds since the epoch, -1 if unknown. */
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}

export interface QuorumDescription {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly voters: readonly QuorumReplica[];
  readonly observers: readonly QuorumReplica[];
  readonly nodes: readonly {
    readonly nodeId: number;
    readonly listeners: readonly { readonly name: string; readonly host: string; readonly port: number }[];
  }[];
}

/** KIP-595. Only the leader can respond, so this tries again while the quorum elects one. */
export function describeMetadataQuorum(context: AdminContext): Promise<QuorumDescription> {
  return retry(
    context,
    'DescribeQuorum',
    async () => descriptionOf(await context.client.sendToAny(describeQuorumApi, request)),
    () => refresh(context),
  );
}

/** @throws KafkaError if the response has an error */
function descriptionOf(response: Decoded<DescribeQuorumResponse>): QuorumDescription {
  throwIfError(response.errorCode, 'DescribeQuorum', response.errorMessage);
  const partition = response.topics[0]?.partitions[0];
  if (partition === undefined)
    throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'DescribeQuorum: the response contains no partition');
  throwIfError(partition.errorCode, 'DescribeQuorum', partition.errorMessage);
  const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = partition;
  return {
    leaderId,
    leaderEpoch,
    highWatermark,
    voters: currentVoters.map(replicaOf),
    observers: observers.map(replicaOf),
    nodes: response.nodes,
  };
}

function replicaOf({
  replicaId,
  replicaDirectoryId,
  logEndOffset,
  lastFetchTimestamp,
  lastCaughtUpTimestamp,
}: QuorumReplica): QuorumReplica {
  return { replicaId, replicaDirectoryId, logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp };
}
