/** The quorum as its leader sees it, for the checks of a node. */
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { describeQuorumApi, type DescribeQuorumResponseReplicaState } from '@millrace/protocol/messages/describe-quorum';
import type { CheckedQuorum, CheckedVoter } from '@millrace/rules';
import { CLUSTER_METADATA_TOPIC } from '../../internal-topics.js';
import type { NodeServices } from '../services.js';

/** @throws KafkaError or NetworkError unless the leader responds */
export async function checkedQuorum({ quorum, controller, nodeId }: NodeServices, timeoutMs: number): Promise<CheckedQuorum> {
  const partitions = [{ partitionIndex: 0, unknownTags: undefined }];
  const request = { topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions, unknownTags: undefined }], unknownTags: undefined };
  const { errorCode, topics } =
    quorum.leaderId === nodeId ? quorum.describe(request, 1) : await controller.send(describeQuorumApi, request, timeoutMs);
  const partition = topics[0]?.partitions[0];
  if (partition?.errorCode !== ErrorCode.NONE) throw new KafkaError(partition?.errorCode ?? errorCode);
  const { leaderId, leaderEpoch, currentVoters } = partition;
  return { leaderId, leaderEpoch, voters: currentVoters.map(voterOf), observers: partition.observers.map(voterOf) };
}

function voterOf({ replicaId, lastFetchTimestamp = -1, lastCaughtUpTimestamp = -1 }: DescribeQuorumResponseReplicaState): CheckedVoter {
  return { replicaId, lastFetchTimestamp, lastCaughtUpTimestamp };
}
