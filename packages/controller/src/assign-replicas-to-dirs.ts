/** AssignReplicasToDirs (KIP-858): a broker with several log directories reports where its replicas are. */
import type { MetadataRecord } from '@millrace/metadata';
import { supportsDirectoryAssignment } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type { AssignReplicasToDirsRequest, AssignReplicasToDirsResponse } from '@millrace/protocol/messages/assign-replicas-to-dirs';
import { type ControllerState, hasOnlineDirectory, isActive, uncleanElectionEnabled } from './controller-state.js';
import { type Decision, refusal } from './decision.js';
import { partitionChange } from './partition-change.js';

export function assignReplicasToDirs(state: ControllerState, request: AssignReplicasToDirsRequest): Decision<AssignReplicasToDirsResponse> {
  const { brokerId, brokerEpoch = -1, directories } = request;
  const fail = (errorCode: number): Decision<AssignReplicasToDirsResponse> => refusal({ throttleTimeMs: 0, errorCode, directories: [] });
  if (!supportsDirectoryAssignment(state.image.metadataVersion)) return fail(ErrorCode.UNSUPPORTED_VERSION);
  if (state.image.brokers.get(brokerId)?.epoch !== brokerEpoch) return fail(ErrorCode.STALE_BROKER_EPOCH);
  const records: MetadataRecord[] = [];
  const assigned = directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: assignOne(state, brokerId, id, topicId, partitionIndex, records),
      })),
    })),
  }));
  return { records, events: [], response: { throttleTimeMs: 0, errorCode: ErrorCode.NONE, directories: assigned } };
}

function assignOne(
  state: ControllerState,
  brokerId: number,
  id: string,
  topicId: string,
  partitionIndex: number,
  records: MetadataRecord[],
): number {
  const { image } = state;
  const topic = image.topicById(topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  const partition = topic.partitions[partitionIndex];
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (!partition.replicas.includes(brokerId)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const directory = { brokerId, id };
  // The directory failed before the controller knew that the replica is in it, so nobody has moved the leadership yet.
  const leaving = {
    isr: partition.isr.filter((replica) => replica !== brokerId),
    mayLead: (replica: number) => replica !== brokerId && isActive(image, replica),
    election: uncleanElectionEnabled(state, topic.name) ? ('unclean' as const) : ('online' as const),
  };
  const record = partitionChange(state, topic, partitionIndex, { directory, ...(!hasOnlineDirectory(image, brokerId, id) && leaving) });
  if (record !== undefined) records.push(record);
  return ErrorCode.NONE;
}
