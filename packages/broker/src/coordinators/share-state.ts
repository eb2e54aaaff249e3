/**
 * The state of share partitions, as their share coordinators keep it. The coordinator of a share partition can be on another broker, so
 * the leader of the partition and the group coordinator use it through requests.
 */
import type {
  DeleteShareStateResult,
  InitializeShareStateResult,
  ReadShareStateResult,
  ShareCoordinator,
  SharePartitionKey,
  ShareStateDecision,
  ShareStateSummary,
  WriteShareStateResult,
} from '@millrace/coordinator';
import type { RequestMeans } from '@millrace/coordinator';
import type { Api } from '@millrace/network-client';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { type Decoded, ErrorCode, errorMessage, hasTag, KafkaError } from '@millrace/protocol/internal';
import { deleteShareGroupStateApi } from '@millrace/protocol/messages/delete-share-group-state';
import {
  initializeShareGroupStateApi,
  type InitializeShareGroupStateRequestPartitionData,
} from '@millrace/protocol/messages/initialize-share-group-state';
import { readShareGroupStateApi, type ReadShareGroupStateRequestPartitionData } from '@millrace/protocol/messages/read-share-group-state';
import {
  readShareGroupStateSummaryApi,
  type ReadShareGroupStateSummaryRequestPartitionData,
} from '@millrace/protocol/messages/read-share-group-state-summary';
import {
  writeShareGroupStateApi,
  type WriteShareGroupStateRequestPartitionData,
} from '@millrace/protocol/messages/write-share-group-state';
import { ensureShareGroupStateTopic, type TopicCreationParts } from '../metadata/auto-create-topics.js';
import { SHARE_GROUP_STATE_TOPIC } from '../internal-topics.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import { shareCoordinatorKey, type ShareCoordinators } from './share-coordinators.js';

export interface ShareStateRequest<Data> {
  groupId: string;
  topics: { topicId: string; partitions: Data[] }[];
}

export interface ShareStateResponse<Result> {
  results: { topicId: string; partitions: Result[] }[];
}

interface PartitionResult {
  partition: number;
  errorCode?: number | undefined;
  errorMessage?: string | null | undefined;
}

/** One of the APIs of the share coordinator. They differ only in what they have for each partition. */
export interface ShareStateOperation<Data extends { partition: number }, Result extends PartitionResult> {
  readonly api: Api<ShareStateRequest<Data>, ShareStateResponse<Result>>;
  decide(core: ShareCoordinator, key: SharePartitionKey, data: Decoded<Data>, means: RequestMeans): ShareStateDecision;
  /** The result of a failed request, without its error. */
  readonly failed: Omit<Result, keyof PartitionResult>;
}

export const initializeShareState: ShareStateOperation<InitializeShareGroupStateRequestPartitionData, InitializeShareStateResult> = {
  api: initializeShareGroupStateApi,
  decide: (core, key, data, means) => core.initialize(key, data, means),
  failed: {},
};

export const readShareState: ShareStateOperation<ReadShareGroupStateRequestPartitionData, ReadShareStateResult> = {
  api: readShareGroupStateApi,
  decide: (core, key, data, means) => core.read(key, data, means),
  failed: { stateEpoch: 0, startOffset: 0, stateBatches: [] },
};

export const writeShareState: ShareStateOperation<WriteShareGroupStateRequestPartitionData, WriteShareStateResult> = {
  api: writeShareGroupStateApi,
  decide: (core, key, data, means) => core.write(key, data, means),
  failed: {},
};

export const deleteShareState: ShareStateOperation<{ partition: number }, DeleteShareStateResult> = {
  api: deleteShareGroupStateApi,
  decide: (core, key, _data, means) => core.delete(key, means),
  failed: {},
};

export const readShareStateSummary: ShareStateOperation<ReadShareGroupStateSummaryRequestPartitionData, ShareStateSummary> = {
  api: readShareGroupStateSummaryApi,
  decide: (core, key, data, means) => core.readSummary(key, means, hasTag(data, 'skipsFinished')),
  failed: { stateEpoch: 0, leaderEpoch: 0, startOffset: 0 },
};

const RETRY_MS = 50;
const MAX_RETRY_MS = 1_000;
const ATTEMPTS = 10;
/** After these errors the request has had no effect, and another attempt can find the coordinator. */
const retried: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NETWORK_EXCEPTION,
]);

export interface ShareStateParts extends TopicCreationParts {
  readonly nodeId: number;
  readonly peers: BrokerPeers;
  readonly shareStates: ShareCoordinators;
}

/** Sends a request for one share partition to its coordinator, and tries again while there is none. */
export async function requestShareState<Data extends { partition: number }, Result extends PartitionResult>(
  node: ShareStateParts,
  operation: ShareStateOperation<Data, Result>,
  key: SharePartitionKey,
  data: Data,
): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    const result = await attemptRequest(node, operation, key, data);
    if (attempt === ATTEMPTS || !retried.has(result.errorCode ?? ErrorCode.NONE)) return result;
    await sleep(node.platform.timers, backoffMs(attempt, RETRY_MS, MAX_RETRY_MS));
  }
}

async function attemptRequest<Data extends { partition: number }, Result extends PartitionResult>(
  node: ShareStateParts,
  operation: ShareStateOperation<Data, Result>,
  key: SharePartitionKey,
  data: Data,
): Promise<Result> {
  if (!(await ensureShareGroupStateTopic(node))) return failedShareState(operation, key.partition, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  const index = node.shareStates.partitionFor(shareCoordinatorKey(key));
  const leader = node.image.topicByName(SHARE_GROUP_STATE_TOPIC)?.partitions[index]?.leader ?? -1;
  // The codecs fill in the defaults of missing fields; here they are all given.
  if (leader === node.nodeId) return decideShareState(node, operation, key, data as Decoded<Data>);
  if (leader < 0) return failedShareState(operation, key.partition, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  const { groupId, topicId } = key;
  try {
    const response = await node.peers.send(leader, operation.api, { groupId, topics: [{ topicId, partitions: [data] }] });
    const result = response.results[0]?.partitions[0] as Result | undefined;
    return result ?? failedShareState(operation, key.partition, ErrorCode.UNKNOWN_SERVER_ERROR);
  } catch (error) {
    return failedShareState(operation, key.partition, error instanceof KafkaError ? error.code : ErrorCode.NETWORK_EXCEPTION);
  }
}

/** Passes a request for one share partition to its coordinator on this node. */
export function decideShareState<Data extends { partition: number }, Result extends PartitionResult>(
  node: ShareStateParts,
  operation: ShareStateOperation<Data, Result>,
  key: SharePartitionKey,
  data: Decoded<Data>,
): Promise<Result> {
  return node.shareStates.handle<Result>(
    shareCoordinatorKey(key),
    (core, means) => operation.decide(core, key, data, means),
    (errorCode) => failedShareState(operation, key.partition, errorCode),
  );
}

export function failedShareState<Data extends { partition: number }, Result extends PartitionResult>(
  { failed }: ShareStateOperation<Data, Result>,
  partition: number,
  errorCode: number,
): Result {
  // `failed` has all fields of the result but these.
  return { ...failed, partition, errorCode, errorMessage: errorMessage(errorCode) } as Result;
}
