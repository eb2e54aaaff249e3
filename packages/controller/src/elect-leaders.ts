/** ElectLeaders (KIP-183, KIP-460), and the elections that the controller starts by itself. */
import { type MetadataRecord, NO_LEADER, type PartitionRegistration, type TopicImage } from '@millrace/metadata';
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type {
  ElectLeadersRequest,
  ElectLeadersResponse,
  ElectLeadersResponsePartitionResult,
} from '@millrace/protocol/messages/elect-leaders';
import { type ControllerState, uncleanElectionEnabled } from './controller-state.js';
import { type Decision, refusal } from './decision.js';
import { partitionChange } from './partition-change.js';
import { type Refused, isRefused, refused } from './refused.js';
import { recoveryStep } from './unclean-recovery.js';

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

/** Takes the next step in each unclean recovery that has one. */
export function recoverPartitions(state: ControllerState, now: number): Decision<null> {
  const records: MetadataRecord[] = [];
  const logEvents: { message: string; fields: Record<string, unknown> }[] = [];
  for (const topic of state.image.topics.byId.values()) {
    for (const [partitionId, partition] of topic.partitions.entries()) {
      if (partition.leader !== NO_LEADER) continue;
      const step = recoveryStep(state, { topicId: topic.id, partitionId, partition }, now);
      const record = step === null ? undefined : partitionChange(state, topic, partitionId, step.change);
      if (record === undefined) continue;
      records.push(record);
      const report = step?.report;
      if (report !== undefined) logEvents.push({ ...report, fields: { topic: topic.name, partition: partitionId, ...report.fields } });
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
