/** ElectLeaders (KIP-183, KIP-460), and the elections that the controller starts by itself. */
import { type MetadataRecord, NO_LEADER, type PartitionRegistration, type TopicImage } from '@millrace/metadata';
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type {
  ElectLeadersRequest,
  ElectLeadersResponse,
  ElectLeadersResponsePartitionResult,
} from '@millrace/protocol/messages/elect-leaders';
import { type ControllerState, isActive, uncleanElectionEnabled } from './controller-state.js';
import { type Decision, refusal } from './decision.js';
import { partitionChange } from './partition-change.js';
import { type Refused, isRefused, refused } from './refused.js';
import { awaitedReplicas, recoveryCandidates } from './unclean-recovery.js';

const PREFERRED = 0;
const UNCLEAN = 1;
/** Partitions that one periodic decision changes. The rest follows in the next one. */
const MAX_ELECTIONS = 1000;

export function electLeaders(state: ControllerState, request: ElectLeadersRequest): Decision<ElectLeadersResponse> {
  const { electionType = PREFERRED, topicPartitions } = request;
  if (electionType !== PREFERRED && electionType !== UNCLEAN) return unknownType(request, electionType);
  const records: MetadataRecord[] = [];
  const elect = (topic: string, partitionId: number): ElectLeadersResponsePartitionResult => {
    const result = electLeader(state, topic, partitionId, electionType === UNCLEAN);
    if (!isRefused(result)) records.push(result);
    return { partitionId, ...(isRefused(result) ? result : refused(ErrorCode.NONE, null)) };
  };
  const replicaElectionResults =
    topicPartitions === null
      ? Array.from(state.image.topics.byId.values(), ({ name, partitions }) => ({
          topic: name,
          // A request for all partitions gets results only for those that needed an election.
          partitionResult: partitions
            .map((_, id) => elect(name, id))
            .filter((result) => result.errorCode !== ErrorCode.ELECTION_NOT_NEEDED),
        }))
      : topicPartitions.map(({ topic, partitions }) => ({ topic, partitionResult: partitions.map((id) => elect(topic, id)) }));
  return { records, events: [], response: { throttleTimeMs: 0, errorCode: ErrorCode.NONE, replicaElectionResults } };
}

function unknownType({ topicPartitions }: ElectLeadersRequest, electionType: number): Decision<ElectLeadersResponse> {
  const problem = refused(ErrorCode.INVALID_REQUEST, `Unknown election type ${electionType}`);
  const replicaElectionResults = (topicPartitions ?? []).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => ({ partitionId, ...problem })),
  }));
  return refusal({ throttleTimeMs: 0, errorCode: problem.errorCode, replicaElectionResults });
}

function electLeader(state: ControllerState, name: string, partitionId: number, unclean: boolean): MetadataRecord | Refused {
  const topic = state.image.topicByName(name);
  if (topic === undefined) return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such topic as ${name}`);
  const partition = topic.partitions[partitionId];
  if (partition === undefined) return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such partition as ${name}-${partitionId}`);
  if (unclean ? partition.leader !== NO_LEADER : hasPreferredLeader(partition)) {
    return refused(ErrorCode.ELECTION_NOT_NEEDED, errorMessage(ErrorCode.ELECTION_NOT_NEEDED));
  }
  const record = partitionChange(state, topic, partitionId, { election: unclean ? 'unclean' : 'preferred' });
  if (record !== undefined) return record;
  const errorCode = unclean ? ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE : ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE;
  return refused(errorCode, errorMessage(errorCode));
}

function hasPreferredLeader({ leader, replicas }: PartitionRegistration): boolean {
  return leader === replicas[0];
}

/** Gives partitions back to their preferred leaders (auto.leader.rebalance.enable). The response says whether more may be left. */
export function balanceLeaders(state: ControllerState): Decision<boolean> {
  return electWhere(state, 'preferred', (_, partition) => !hasPreferredLeader(partition));
}

/** Elects leaders for partitions without one, where the topic prefers availability to its last records. */
export function electUncleanLeaders(state: ControllerState): Decision<boolean> {
  return electWhere(state, 'unclean', ({ name }, { leader }) => leader === NO_LEADER && uncleanElectionEnabled(state, name));
}

/** Elects the most complete log of each partition whose unclean recovery waits for no further replica. */
export function recoverPartitions(state: ControllerState, now: number): Decision<null> {
  const records: MetadataRecord[] = [];
  const logEvents: { message: string; fields: Record<string, unknown> }[] = [];
  for (const topic of state.image.topics.byId.values()) {
    for (const [partitionId, partition] of topic.partitions.entries()) {
      if (partition.leader !== NO_LEADER) continue;
      const placed = { topicId: topic.id, partitionId, partition };
      const awaited = awaitedReplicas(state, placed);
      if (awaited === null) continue;
      const candidates = recoveryCandidates(state, placed, awaited, now) ?? [];
      const [best] = candidates;
      // A broker that still starts reports again when it is unfenced.
      const mayElect = best !== undefined && isActive(state.image, best.brokerId);
      // The tools tell the operator from `lastKnownElr` which brokers to start.
      const waitsForOthers = best === undefined && awaited.some((id) => !partition.lastKnownElr.includes(id));
      if (!mayElect && !waitsForOthers) continue;
      const change = mayElect ? { mostCompleteReplica: best.brokerId } : { awaitedReplicas: awaited };
      const record = partitionChange(state, topic, partitionId, change);
      if (record === undefined) continue;
      records.push(record);
      if (!mayElect) {
        const fields = { topic: topic.name, partition: partitionId, shortened: partition.lastKnownElr, awaited };
        logEvents.push({ message: 'the last in-sync replicas have lost records, so the election waits for the others', fields });
      } else if (candidates.some(({ offset }) => offset !== best.offset)) {
        const logEnds = candidates.map(({ brokerId, epoch, offset }) => `broker ${brokerId}: offset ${offset} in epoch ${epoch}`);
        const fields = { topic: topic.name, partition: partitionId, leader: best.brokerId, logEnds };
        logEvents.push({ message: 'electing the replica with the most complete log', fields });
      }
      if (records.length >= MAX_ELECTIONS) return { records, events: [], response: null, logEvents };
    }
  }
  return { records, events: [{ type: 'recoveriesHeld' }], response: null, logEvents };
}

function electWhere(
  state: ControllerState,
  election: 'preferred' | 'unclean',
  isWanted: (topic: TopicImage, partition: PartitionRegistration) => boolean,
): Decision<boolean> {
  const records: MetadataRecord[] = [];
  for (const topic of state.image.topics.byId.values()) {
    for (const [partitionId, partition] of topic.partitions.entries()) {
      if (!isWanted(topic, partition)) continue;
      const record = partitionChange(state, topic, partitionId, { election });
      if (record !== undefined) records.push(record);
      if (records.length >= MAX_ELECTIONS) return { records, events: [], response: true };
    }
  }
  return { records, events: [], response: false };
}
