/**
 * Converts raft's messages to and from Kafka's requests and responses for the partition `__cluster_metadata-0` (KIP-595, KIP-853).
 * `quorum-peers.ts` sends them, and their files in `apis/` handle them.
 */
import type { Api, Versioned } from '@millrace/network-client';
import { type Decoded, ErrorCode, KafkaError, METADATA_TOPIC_ID, type Records, ZERO_UUID } from '@millrace/protocol/internal';
import {
  beginQuorumEpochApi,
  type BeginQuorumEpochRequest,
  type BeginQuorumEpochResponse as BeginQuorumEpochWire,
} from '@millrace/protocol/messages/begin-quorum-epoch';
import {
  endQuorumEpochApi,
  type EndQuorumEpochRequest,
  type EndQuorumEpochResponse as EndQuorumEpochWire,
} from '@millrace/protocol/messages/end-quorum-epoch';
import {
  fetchApi,
  type FetchRequest,
  type FetchResponse as FetchWire,
  type FetchResponsePartitionData,
} from '@millrace/protocol/messages/fetch';
import {
  fetchSnapshotApi,
  type FetchSnapshotRequest,
  type FetchSnapshotResponse as FetchSnapshotWire,
} from '@millrace/protocol/messages/fetch-snapshot';
import { addRaftVoterApi, type AddRaftVoterRequest } from '@millrace/protocol/messages/add-raft-voter';
import { removeRaftVoterApi, type RemoveRaftVoterRequest } from '@millrace/protocol/messages/remove-raft-voter';
import {
  updateRaftVoterApi,
  type UpdateRaftVoterRequest,
  type UpdateRaftVoterResponse,
} from '@millrace/protocol/messages/update-raft-voter';
import { voteApi, type VoteRequest, type VoteResponse as VoteWire } from '@millrace/protocol/messages/vote';
import type {
  AddVoterMessage,
  BeginQuorumEpochMessage,
  EndQuorumEpochMessage,
  FetchMessage,
  FetchResponse,
  FetchSnapshotMessage,
  RaftRequest,
  RaftResponse,
  RemoveVoterMessage,
  UpdateVoterMessage,
  VoteMessage,
  VoterEndpoint,
} from '@millrace/raft';
import { CLUSTER_METADATA_TOPIC } from '../internal-topics.js';

/** The address of a node of the quorum, as in responses. */
export interface QuorumEndpoint {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

export interface WireLimits {
  /** controller.quorum.fetch.max.bytes */
  readonly fetchMaxBytes: number;
  /** controller.quorum.fetch.snapshot.max.bytes */
  readonly fetchSnapshotMaxBytes: number;
}

/** A response of another node, with the endpoints of the leader that came with it. */
export interface ReadResponse {
  readonly response: RaftResponse;
  readonly endpoints: readonly QuorumEndpoint[];
}

/** A request that is ready to send, and the function that reads its response. */
export interface RaftCall {
  readonly api: Api<never, unknown>;
  readonly message: Versioned<never>;
  /** @throws Error if the response is not about the metadata partition */
  read(response: never): ReadResponse;
}

const noEndpoints: readonly QuorumEndpoint[] = [];
const noRecords = new Uint8Array(0);
/** From this version on, Fetch identifies topics by their IDs. */
const FETCH_BY_TOPIC_ID = 13;

/** @param endpoints the listeners of this node, which a leader announces */
export function raftCall(request: RaftRequest, endpoints: readonly VoterEndpoint[], limits: WireLimits): RaftCall {
  switch (request.type) {
    case 'vote':
      return call(voteApi, (version) => voteToWire(request, version), readVote);
    case 'beginQuorumEpoch':
      return call(beginQuorumEpochApi, (version) => beginToWire(request, endpoints, version), readBegin);
    case 'endQuorumEpoch':
      return call(endQuorumEpochApi, (version) => endToWire(request, endpoints, version), readEnd);
    case 'fetch':
      return call(fetchApi, (version) => fetchToWire(request, limits, version), readFetch);
    case 'fetchSnapshot':
      return call(fetchSnapshotApi, () => fetchSnapshotToWire(request, limits), readFetchSnapshot);
    case 'addVoter':
      return call(addRaftVoterApi, (version) => addVoterToWire(request, version), readVoterChange('addVoter'));
    case 'removeVoter':
      return call(removeRaftVoterApi, () => removeVoterToWire(request), readVoterChange('removeVoter'));
    case 'updateVoter':
      return call(updateRaftVoterApi, () => updateVoterToWire(request), readUpdateVoter);
  }
}

function call<Request, Response>(
  of: Api<Request, Response>,
  message: (version: number) => Request,
  read: (response: Decoded<Response>) => ReadResponse,
): RaftCall {
  return { api: of, message, read } as unknown as RaftCall;
}

function voteToWire(request: VoteMessage, version: number): VoteRequest {
  // Without the field this would be a real vote in an epoch that can have a leader already.
  if (request.preVote && version < 2) throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, 'Vote: pre-votes need version 2');
  const { candidate, voter } = request;
  const partition = {
    partitionIndex: 0,
    replicaEpoch: request.candidateEpoch,
    replicaId: candidate.id,
    ...(version >= 1 && { replicaDirectoryId: candidate.directoryId, voterDirectoryId: voter.directoryId }),
    lastOffsetEpoch: request.lastEpoch,
    lastOffset: request.logEndOffset,
    ...(version >= 2 && { preVote: request.preVote }),
  };
  return { clusterId: request.clusterId, voterId: voter.id, topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [partition] }] };
}

function beginToWire(request: BeginQuorumEpochMessage, endpoints: readonly VoterEndpoint[], version: number): BeginQuorumEpochRequest {
  const { voter, leaderId, leaderEpoch } = request;
  const partition = { partitionIndex: 0, ...(version >= 1 && { voterDirectoryId: voter.directoryId }), leaderId, leaderEpoch };
  return {
    clusterId: request.clusterId,
    voterId: voter.id,
    topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [partition] }],
    ...(version >= 1 && { leaderEndpoints: [...endpoints] }),
  };
}

function endToWire(request: EndQuorumEpochMessage, endpoints: readonly VoterEndpoint[], version: number): EndQuorumEpochRequest {
  const { leaderId, leaderEpoch, preferredCandidates } = request;
  const successors =
    version === 0
      ? { preferredSuccessors: preferredCandidates.map(({ id }) => id) }
      : { preferredCandidates: preferredCandidates.map(({ id, directoryId }) => ({ candidateId: id, candidateDirectoryId: directoryId })) };
  return {
    clusterId: request.clusterId,
    topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [{ partitionIndex: 0, leaderId, leaderEpoch, ...successors }] }],
    ...(version >= 1 && { leaderEndpoints: [...endpoints] }),
  };
}

function fetchToWire(request: FetchMessage, limits: WireLimits, version: number): FetchRequest {
  const { replica } = request;
  const partition = {
    partition: 0,
    currentLeaderEpoch: request.currentLeaderEpoch,
    fetchOffset: request.fetchOffset,
    lastFetchedEpoch: request.lastFetchedEpoch,
    partitionMaxBytes: limits.fetchMaxBytes,
    ...(version >= 17 && { replicaDirectoryId: replica.directoryId }),
    ...(version >= 18 && { highWatermark: request.highWatermark }),
  };
  return {
    clusterId: request.clusterId,
    ...(version >= 15 ? { replicaState: { replicaId: replica.id, replicaEpoch: -1 } } : { replicaId: replica.id }),
    maxWaitMs: request.maxWaitMs,
    minBytes: 0,
    maxBytes: limits.fetchMaxBytes,
    topics: [
      { ...(version >= FETCH_BY_TOPIC_ID ? { topicId: METADATA_TOPIC_ID } : { topic: CLUSTER_METADATA_TOPIC }), partitions: [partition] },
    ],
    forgottenTopicsData: [],
  };
}

function fetchSnapshotToWire(request: FetchSnapshotMessage, limits: WireLimits): FetchSnapshotRequest {
  const { replica, snapshotId, position, currentLeaderEpoch } = request;
  return {
    clusterId: request.clusterId,
    replicaId: replica.id,
    maxBytes: limits.fetchSnapshotMaxBytes,
    topics: [
      {
        name: CLUSTER_METADATA_TOPIC,
        partitions: [{ partition: 0, currentLeaderEpoch, snapshotId, position, replicaDirectoryId: replica.directoryId }],
      },
    ],
  };
}

/** How long the leader may take by itself. Kafka's leader ignores it. */
const ADD_VOTER_TIMEOUT_MS = 10_000;

function addVoterToWire({ clusterId, voter, endpoints, ackWhenCommitted }: AddVoterMessage, version: number): AddRaftVoterRequest {
  return {
    clusterId,
    timeoutMs: ADD_VOTER_TIMEOUT_MS,
    voterId: voter.id,
    voterDirectoryId: voter.directoryId,
    listeners: [...endpoints],
    ...(version >= 1 && { ackWhenCommitted }),
  };
}

function removeVoterToWire({ clusterId, voter }: RemoveVoterMessage): RemoveRaftVoterRequest {
  return { clusterId, voterId: voter.id, voterDirectoryId: voter.directoryId };
}

function updateVoterToWire({ clusterId, currentLeaderEpoch, voter }: UpdateVoterMessage): UpdateRaftVoterRequest {
  return {
    clusterId,
    currentLeaderEpoch,
    voterId: voter.id,
    voterDirectoryId: voter.directoryId,
    listeners: [...voter.endpoints],
    kRaftVersionFeature: { minSupportedVersion: voter.minKraftVersion, maxSupportedVersion: voter.maxKraftVersion },
  };
}

const readVoterChange =
  (type: 'addVoter' | 'removeVoter') =>
  ({ errorCode, errorMessage }: { readonly errorCode: number; readonly errorMessage: string | null }): ReadResponse => ({
    response: { type, errorCode, errorMessage, leaderId: -1, leaderEpoch: -1 },
    endpoints: noEndpoints,
  });

function readUpdateVoter({ errorCode, currentLeader }: Decoded<UpdateRaftVoterResponse>): ReadResponse {
  const { leaderId, leaderEpoch, host, port } = currentLeader;
  return {
    response: { type: 'updateVoter', errorCode, errorMessage: null, leaderId, leaderEpoch },
    endpoints: leaderId >= 0 && port > 0 ? [{ nodeId: leaderId, host, port }] : noEndpoints,
  };
}

function readVote(response: Decoded<VoteWire>): ReadResponse {
  const { errorCode, leaderId, leaderEpoch, voteGranted } = thePartition(response, 'Vote');
  return { response: { type: 'vote', errorCode, leaderId, leaderEpoch, voteGranted }, endpoints: response.nodeEndpoints };
}

function readBegin(response: Decoded<BeginQuorumEpochWire>): ReadResponse {
  const { errorCode, leaderId, leaderEpoch } = thePartition(response, 'BeginQuorumEpoch');
  return { response: { type: 'beginQuorumEpoch', errorCode, leaderId, leaderEpoch }, endpoints: response.nodeEndpoints };
}

function readEnd(response: Decoded<EndQuorumEpochWire>): ReadResponse {
  const { errorCode, leaderId, leaderEpoch } = thePartition(response, 'EndQuorumEpoch');
  return { response: { type: 'endQuorumEpoch', errorCode, leaderId, leaderEpoch }, endpoints: response.nodeEndpoints };
}

function readFetch({ errorCode, responses, nodeEndpoints }: Decoded<FetchWire>): ReadResponse {
  const partition = errorCode === ErrorCode.NONE ? responses[0]?.partitions[0] : undefined;
  if (partition === undefined)
    return { response: failedFetch(errorCode === ErrorCode.NONE ? ErrorCode.INVALID_REQUEST : errorCode), endpoints: noEndpoints };
  const { currentLeader, divergingEpoch, snapshotId, records } = partition;
  const response: FetchResponse = {
    type: 'fetch',
    errorCode: partition.errorCode,
    leaderId: currentLeader.leaderId,
    leaderEpoch: currentLeader.leaderEpoch,
    highWatermark: partition.highWatermark,
    divergingEpoch: divergingEpoch.epoch < 0 ? null : divergingEpoch,
    snapshotId: snapshotId.epoch < 0 ? null : snapshotId,
    readFrom: null,
    records: records ?? noRecords,
  };
  return { response, endpoints: nodeEndpoints };
}

function readFetchSnapshot({ errorCode, topics, nodeEndpoints }: Decoded<FetchSnapshotWire>): ReadResponse {
  const partition = topics[0]?.partitions[0];
  const response: RaftResponse = {
    type: 'fetchSnapshot',
    errorCode: partition === undefined && errorCode === ErrorCode.NONE ? ErrorCode.INVALID_REQUEST : (partition?.errorCode ?? errorCode),
    leaderId: partition?.currentLeader.leaderId ?? -1,
    leaderEpoch: partition?.currentLeader.leaderEpoch ?? -1,
    snapshotId: partition?.snapshotId ?? { endOffset: -1, epoch: -1 },
    position: partition?.position ?? 0,
    size: partition?.size ?? 0,
    bytes: partition?.unalignedRecords ?? noRecords,
  };
  return { response, endpoints: nodeEndpoints };
}

function failedFetch(errorCode: number): FetchResponse {
  return {
    type: 'fetch',
    errorCode,
    leaderId: -1,
    leaderEpoch: -1,
    highWatermark: -1,
    divergingEpoch: null,
    snapshotId: null,
    readFrom: null,
    records: noRecords,
  };
}

interface VotingPartition {
  readonly errorCode: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

// A response with a top-level error has no partition. The error then counts as that of the partition.
function thePartition<P extends VotingPartition>(
  { errorCode, topics }: { readonly errorCode: number; readonly topics: readonly { readonly partitions: readonly P[] }[] },
  name: string,
): P {
  const partition = topics[0]?.partitions[0];
  if (partition !== undefined) return partition;
  if (errorCode === ErrorCode.NONE) throw new Error(`${name}: the response has no partition`);
  return { errorCode, leaderId: -1, leaderEpoch: -1, voteGranted: false } as unknown as P;
}

/** A request that is not about `__cluster_metadata-0` alone. The handler responds INVALID_REQUEST. */
export class NotMetadataPartition extends Error {}

export function voteFromWire(request: Decoded<VoteRequest>): VoteMessage {
  const partition = onlyPartition(request.topics.map(({ topicName, partitions }) => ({ name: topicName, partitions })));
  return {
    type: 'vote',
    clusterId: request.clusterId,
    voter: { id: request.voterId, directoryId: partition.voterDirectoryId },
    candidate: { id: partition.replicaId, directoryId: partition.replicaDirectoryId },
    candidateEpoch: partition.replicaEpoch,
    lastEpoch: partition.lastOffsetEpoch,
    logEndOffset: partition.lastOffset,
    preVote: partition.preVote,
  };
}

export function beginFromWire(request: Decoded<BeginQuorumEpochRequest>): BeginQuorumEpochMessage {
  const { voterDirectoryId, leaderId, leaderEpoch } = onlyPartition(
    request.topics.map(({ topicName, partitions }) => ({ name: topicName, partitions })),
  );
  return {
    type: 'beginQuorumEpoch',
    clusterId: request.clusterId,
    voter: { id: request.voterId, directoryId: voterDirectoryId },
    leaderId,
    leaderEpoch,
  };
}

export function endFromWire(request: Decoded<EndQuorumEpochRequest>): EndQuorumEpochMessage {
  const { leaderId, leaderEpoch, preferredCandidates, preferredSuccessors } = onlyPartition(
    request.topics.map(({ topicName, partitions }) => ({ name: topicName, partitions })),
  );
  const candidates =
    preferredCandidates.length > 0
      ? preferredCandidates.map((one) => ({ id: one.candidateId, directoryId: one.candidateDirectoryId }))
      : preferredSuccessors.map((id) => ({ id, directoryId: ZERO_UUID }));
  return { type: 'endQuorumEpoch', clusterId: request.clusterId, leaderId, leaderEpoch, preferredCandidates: candidates };
}

export function fetchFromWire(request: Decoded<FetchRequest>, version: number): FetchMessage {
  const partition = onlyPartition(
    request.topics.map(({ topic, topicId, partitions }) => ({
      name: version >= FETCH_BY_TOPIC_ID && topicId === METADATA_TOPIC_ID ? CLUSTER_METADATA_TOPIC : topic,
      partitions: partitions.map((one) => ({ ...one, partitionIndex: one.partition })),
    })),
  );
  return {
    type: 'fetch',
    clusterId: request.clusterId,
    replica: { id: version >= 15 ? request.replicaState.replicaId : request.replicaId, directoryId: partition.replicaDirectoryId },
    currentLeaderEpoch: partition.currentLeaderEpoch,
    fetchOffset: partition.fetchOffset,
    lastFetchedEpoch: partition.lastFetchedEpoch,
    highWatermark: partition.highWatermark,
    maxWaitMs: request.maxWaitMs,
  };
}

export function fetchSnapshotFromWire(request: Decoded<FetchSnapshotRequest>): FetchSnapshotMessage {
  const partition = onlyPartition(
    request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((one) => ({ ...one, partitionIndex: one.partition })),
    })),
  );
  return {
    type: 'fetchSnapshot',
    clusterId: request.clusterId,
    replica: { id: request.replicaId, directoryId: partition.replicaDirectoryId },
    snapshotId: partition.snapshotId,
    position: partition.position,
    currentLeaderEpoch: partition.currentLeaderEpoch,
  };
}

export function addVoterFromWire(request: AddRaftVoterRequest): AddVoterMessage {
  return {
    type: 'addVoter',
    clusterId: request.clusterId,
    voter: { id: request.voterId, directoryId: request.voterDirectoryId },
    endpoints: request.listeners,
    ackWhenCommitted: request.ackWhenCommitted ?? true,
  };
}

export function removeVoterFromWire(request: RemoveRaftVoterRequest): RemoveVoterMessage {
  return { type: 'removeVoter', clusterId: request.clusterId, voter: { id: request.voterId, directoryId: request.voterDirectoryId } };
}

export function updateVoterFromWire(request: Decoded<UpdateRaftVoterRequest>): UpdateVoterMessage {
  const { minSupportedVersion, maxSupportedVersion } = request.kRaftVersionFeature;
  return {
    type: 'updateVoter',
    clusterId: request.clusterId,
    currentLeaderEpoch: request.currentLeaderEpoch,
    voter: {
      id: request.voterId,
      directoryId: request.voterDirectoryId,
      endpoints: request.listeners,
      minKraftVersion: minSupportedVersion,
      maxKraftVersion: maxSupportedVersion,
    },
  };
}

function onlyPartition<P extends { readonly partitionIndex: number }>(
  topics: readonly { readonly name: string; readonly partitions: readonly P[] }[],
): P {
  const [topic] = topics;
  const partition = topic?.partitions[0];
  const isOnly =
    topics.length === 1 && topic?.partitions.length === 1 && topic.name === CLUSTER_METADATA_TOPIC && partition?.partitionIndex === 0;
  if (!isOnly) throw new NotMetadataPartition(`expected the partition ${CLUSTER_METADATA_TOPIC}-0 alone`);
  return partition as P;
}

type VotingResponse = Extract<RaftResponse, { type: 'vote' | 'beginQuorumEpoch' | 'endQuorumEpoch' }>;

/** The body of a Vote, BeginQuorumEpoch or EndQuorumEpoch response. As in Kafka, a top-level error comes without a partition. */
export function votingToWire<R extends VotingResponse>(
  response: R,
  version: number,
  leader: QuorumEndpoint | null,
): VoteWire & BeginQuorumEpochWire & EndQuorumEpochWire {
  const { errorCode, leaderId, leaderEpoch } = response;
  const ofRequest = errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID || errorCode === ErrorCode.INVALID_REQUEST;
  const partition = {
    partitionIndex: 0,
    errorCode,
    leaderId,
    leaderEpoch,
    voteGranted: response.type === 'vote' && response.voteGranted,
  };
  return {
    errorCode: ofRequest ? errorCode : ErrorCode.NONE,
    topics: ofRequest ? [] : [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [partition] }],
    ...(version >= 1 && leader !== null && { nodeEndpoints: [leader] }),
  };
}

/** @param records the records of the log from `readFrom` on */
export function fetchResponseToWire(
  response: FetchResponse,
  version: number,
  logStartOffset: number,
  records: Records | null,
  leader: QuorumEndpoint | null,
): FetchWire {
  const { leaderId, leaderEpoch, divergingEpoch, snapshotId } = response;
  const partition: FetchResponsePartitionData = {
    partitionIndex: 0,
    errorCode: response.errorCode,
    highWatermark: response.highWatermark,
    lastStableOffset: response.highWatermark,
    logStartOffset,
    abortedTransactions: null,
    records: records ?? noRecords,
    currentLeader: { leaderId, leaderEpoch },
    ...(divergingEpoch !== null && { divergingEpoch }),
    ...(snapshotId !== null && { snapshotId }),
  };
  const ofRequest = response.errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID || response.errorCode === ErrorCode.INVALID_REQUEST;
  const name = version >= FETCH_BY_TOPIC_ID ? { topicId: METADATA_TOPIC_ID } : { topic: CLUSTER_METADATA_TOPIC };
  return {
    throttleTimeMs: 0,
    errorCode: ofRequest ? response.errorCode : ErrorCode.NONE,
    responses: ofRequest ? [] : [{ ...name, partitions: [partition] }],
    ...(version >= 16 && leader !== null && { nodeEndpoints: [{ ...leader, rack: null }] }),
  };
}

export function fetchSnapshotToWireResponse(
  response: Extract<RaftResponse, { type: 'fetchSnapshot' }>,
  version: number,
  leader: QuorumEndpoint | null,
): FetchSnapshotWire {
  const { errorCode, leaderId, leaderEpoch, snapshotId, position, size, bytes } = response;
  const ofRequest = errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID || errorCode === ErrorCode.INVALID_REQUEST;
  const partition = {
    index: 0,
    errorCode,
    snapshotId,
    currentLeader: { leaderId, leaderEpoch },
    size,
    position,
    unalignedRecords: bytes,
  };
  return {
    throttleTimeMs: 0,
    errorCode: ofRequest ? errorCode : ErrorCode.NONE,
    topics: ofRequest ? [] : [{ name: CLUSTER_METADATA_TOPIC, partitions: [partition] }],
    ...(version >= 1 && leader !== null && { nodeEndpoints: [leader] }),
  };
}

/** The response of a node that is starting or stopping. */
export function unavailableResponse(request: RaftRequest, nodeId: number): RaftResponse {
  const common = { errorCode: ErrorCode.BROKER_NOT_AVAILABLE, leaderId: -1, leaderEpoch: -1 };
  switch (request.type) {
    case 'vote':
      return { type: 'vote', ...common, voteGranted: false };
    case 'beginQuorumEpoch':
    case 'endQuorumEpoch':
      return { type: request.type, ...common };
    case 'fetch':
      return {
        type: 'fetch',
        ...common,
        highWatermark: -1,
        divergingEpoch: null,
        snapshotId: null,
        readFrom: null,
        records: new Uint8Array(0),
      };
    case 'addVoter':
    case 'removeVoter':
    case 'updateVoter':
      return { type: request.type, ...common, errorMessage: `Node ${nodeId} is starting or stopping.` };
    case 'fetchSnapshot':
      return { type: 'fetchSnapshot', ...common, snapshotId: request.snapshotId, position: 0, size: 0, bytes: new Uint8Array(0) };
  }
}
