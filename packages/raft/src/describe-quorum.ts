/** DescribeQuorum: the voters, the observers and their progress. Only the leader knows it. */
import { ErrorCode } from '@millrace/protocol/internal';
import type {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
  DescribeQuorumResponsePartitionData,
  DescribeQuorumResponseReplicaState,
} from '@millrace/protocol/messages/describe-quorum';
import type { Raft } from './raft.js';
import type { Leader, ReplicaProgress } from './roles.js';

const METADATA_TOPIC = '__cluster_metadata';

/**
 * Builds the response. `wallClockOffset` plus `now` are milliseconds since 1970. Versions before 2 have no directory IDs.
 * @param raft null while the node loads its log
 */
export function describeQuorum(
  raft: Raft | null,
  request: DescribeQuorumRequest,
  version: number,
  now: number,
  wallClockOffset: number,
): DescribeQuorumResponse {
  const refusal = refusalOf(raft, request);
  const topics = request.topics.map(({ topicName, partitions }) => ({
    topicName,
    partitions: partitions.map(({ partitionIndex }) => {
      if (refusal !== null)
        return { partitionIndex, ...refusal, leaderId: 0, leaderEpoch: 0, highWatermark: 0, currentVoters: [], observers: [] };
      return describePartition(raft!, raft!.role as Leader, version, now, wallClockOffset);
    }),
  }));
  const nodes = version < 2 || refusal !== null ? [] : raft!.voters.map(({ id, endpoints }) => ({ nodeId: id, listeners: [...endpoints] }));
  return { errorCode: ErrorCode.NONE, errorMessage: '', topics, nodes };
}

/** The request must name exactly the metadata partition, and this node must lead it. */
function refusalOf(raft: Raft | null, { topics }: DescribeQuorumRequest): { errorCode: number; errorMessage: string } | null {
  const [topic] = topics;
  const isMetadata =
    topics.length === 1 &&
    topic?.topicName === METADATA_TOPIC &&
    topic.partitions.length === 1 &&
    topic.partitions[0]?.partitionIndex === 0;
  if (!isMetadata)
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: 'This server does not host this topic-partition.' };
  if (raft?.role.name !== 'leader')
    return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: 'This node is not the leader of the quorum.' };
  return null;
}

function describePartition(
  raft: Raft,
  leader: Leader,
  version: number,
  now: number,
  wallClockOffset: number,
): DescribeQuorumResponsePartitionData {
  const wall = (time: number): number => (time < 0 ? -1 : Math.floor(time + wallClockOffset));
  const replica = (id: number, directoryId: string, progress: ReplicaProgress | undefined): DescribeQuorumResponseReplicaState => ({
    replicaId: id,
    ...(version >= 2 && { replicaDirectoryId: directoryId }),
    logEndOffset: id === raft.nodeId ? raft.logEndOffset : (progress?.endOffset ?? -1),
    lastFetchTimestamp: id === raft.nodeId ? wall(now) : wall(progress?.lastFetchMs ?? -1),
    lastCaughtUpTimestamp: id === raft.nodeId ? wall(now) : wall(progress?.lastCaughtUpMs ?? -1),
  });
  return {
    partitionIndex: 0,
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    leaderId: raft.nodeId,
    leaderEpoch: raft.epoch,
    highWatermark: raft.highWatermark,
    currentVoters: raft.voters.map((voter) => replica(voter.id, voter.directoryId, leader.voters.get(voter.id))),
    observers: [...leader.observers.values()].map((one) => replica(one.key.id, one.key.directoryId, one)),
  };
}
