/** Appends the batches of a Produce request to the logs of their partitions. */
import {
  BATCH_HEADER_BYTES,
  batchCodec,
  batchMagic,
  type Decoded,
  ErrorCode,
  nextBatchSize,
  ProtocolError,
  ZERO_UUID,
  ZSTD,
} from '@millrace/protocol/internal';
import type {
  ProduceRequest,
  ProduceRequestPartitionProduceData,
  ProduceRequestTopicProduceData,
  ProduceResponsePartitionProduceResponse,
  ProduceResponseTopicProduceResponse,
} from '@millrace/protocol/messages/produce';
import { isInternalTopic } from '../../internal-topics.js';
import { CloseConnection } from '../../network/client-connection.js';
import { validateRecords } from '../../record-validation/validate-records.js';
import { findPartition, findPartitionById, findReplica, findReplicaById, type FoundPartition } from '../../replication/find-partition.js';
import { ACKS_ALL } from '../../replication/leader-writes.js';
import type { Partition } from '../../replication/partition.js';
import type { RequestContext } from '../handler.js';
import type { BrokerServices } from '../services.js';
import type { Checked } from './check-ahead.js';
import { DelayedProduce, type ProduceResult } from './delayed-produce.js';

const MAX_PARTITIONS_IN_ONE_TURN = 1000;
/** The first record of a partition also creates its file, so this many take about 5 ms. */
const PARTITIONS_PER_STEP = 80;
const noRecords = new Uint8Array(0);
/** Kafka's own tools use this client ID to write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client';
/** Errors for which Kafka does not return the log start offset. */
const withoutLogStart: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

export type PartitionData = Decoded<ProduceRequestPartitionProduceData>;

/** What the partitions of one request share. */
interface Appending {
  readonly node: BrokerServices;
  readonly acks: number;
  readonly context: RequestContext;
  readonly checked: Checked;
  readonly errorCodeOf: (partition: Partition) => ErrorCode;
  readonly delayed: DelayedProduce;
}

export function append(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  checked: Checked,
  errorCodeOf: (partition: Partition) => ErrorCode,
): ProduceResult {
  const appending = { node, acks: request.acks, context, checked, errorCodeOf, delayed: new DelayedProduce(node, context) };
  const responses = request.topicData.map((topic) =>
    topicResponse(
      topic,
      context,
      topic.partitionData.map((data) => appendTo(appending, topic, data)),
    ),
  );
  return respond(request, responses, appending.delayed);
}

/** Whether the appends of a request take so long that they must not run in one turn of the event loop. */
export function hasManyPartitions({ topicData }: Decoded<ProduceRequest>): boolean {
  let count = 0;
  for (const { partitionData } of topicData) count += partitionData.length;
  return count > MAX_PARTITIONS_IN_ONE_TURN;
}

/** Like `append`, in steps. Not for transactions, whose verification holds only until the next turn. */
export function* appendInSteps(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  checked: Checked,
): Generator<void, { response: ProduceResult }, void> {
  const errorCodeOf = (): ErrorCode => ErrorCode.NONE;
  const appending = { node, acks: request.acks, context, checked, errorCodeOf, delayed: new DelayedProduce(node, context) };
  const responses: ProduceResponseTopicProduceResponse[] = [];
  let count = 0;
  for (const topic of request.topicData) {
    const results: ProduceResponsePartitionProduceResponse[] = [];
    for (const data of topic.partitionData) {
      results.push(appendTo(appending, topic, data));
      if (++count % PARTITIONS_PER_STEP === 0) yield;
    }
    responses.push(topicResponse(topic, context, results));
  }
  return { response: respond(request, responses, appending.delayed) };
}

function appendTo(
  { node, acks, context, checked, errorCodeOf, delayed }: Appending,
  topic: Decoded<ProduceRequestTopicProduceData>,
  data: PartitionData,
): ProduceResponsePartitionProduceResponse {
  const found = findProduced(node, topic, data.index, context);
  const errorCode = typeof found === 'number' ? found : errorCodeOf(found);
  if (found === ErrorCode.NOT_LEADER_OR_FOLLOWER) {
    // This replica may be the leader when the producer's next batch arrives.
    const replica = context.apiVersion >= 13 ? findReplicaById(node, topic.topicId, data.index) : findReplica(node, topic.name, data.index);
    if (typeof replica !== 'number') expectAgain(node, replica, batchOf(data, context.apiVersion));
  }
  if (typeof found === 'number' || errorCode !== ErrorCode.NONE) return failedPartition(data.index, errorCode, null);
  return appendOne(node, found, data, acks, context, checked, delayed);
}

function topicResponse(
  topic: Decoded<ProduceRequestTopicProduceData>,
  { apiVersion }: RequestContext,
  partitionResponses: ProduceResponsePartitionProduceResponse[],
): ProduceResponseTopicProduceResponse {
  const byId = apiVersion >= 13;
  return { name: byId ? '' : topic.name, topicId: byId ? topic.topicId : ZERO_UUID, partitionResponses };
}

function respond(
  request: Decoded<ProduceRequest>,
  responses: ProduceResponseTopicProduceResponse[],
  delayed: DelayedProduce,
): ProduceResult {
  const { acks } = request;
  if (acks === 0) return noResponse(responses);
  // Kafka leaves out topics without partitions.
  const response = { responses: responses.every(hasPartitions) ? responses : responses.filter(hasPartitions), throttleTimeMs: 0 };
  // As in Kafka, the timeout is for replicas only. With acks=1 the response follows the write, however long that takes.
  return delayed.respondWith(response, acks === ACKS_ALL ? request.timeoutMs : null);
}

function hasPartitions({ partitionResponses }: ProduceResponseTopicProduceResponse): boolean {
  return partitionResponses.length > 0;
}

export function findProduced(
  node: BrokerServices,
  topic: Decoded<ProduceRequestTopicProduceData>,
  index: number,
  { apiVersion }: RequestContext,
): FoundPartition {
  return apiVersion >= 13 ? findPartitionById(node, topic.topicId, index) : findPartition(node, topic.name, index);
}

function appendOne(
  node: BrokerServices,
  partition: Partition,
  data: PartitionData,
  acks: number,
  context: RequestContext,
  checked: Checked,
  delayed: DelayedProduce,
): ProduceResponsePartitionProduceResponse {
  if (isInternalTopic(partition.topic) && context.clientId !== ADMIN_CLIENT_ID) {
    return failedPartition(data.index, ErrorCode.INVALID_TOPIC_EXCEPTION, `Cannot append to internal topic ${partition.topic}.`);
  }
  const records = batchOf(data, context.apiVersion);
  if (!(records instanceof Uint8Array)) return records;
  const ahead = checked.get(data);
  let invalid = ahead?.refusal ?? null;
  // The append rejects an oversized batch. Validating it first would decompress it on the event loop, however large the result is.
  if (ahead?.refusal === undefined && records.length <= partition.log.config.maxMessageBytes)
    invalid = validateRecords(node, partition.topic, records);
  if (invalid !== null) {
    node.trafficMetrics.refused(partition.topic, records.length, invalid.errorCode);
    return { ...failedPartition(data.index, invalid.errorCode, invalid.errorMessage), recordErrors: [...invalid.recordErrors] };
  }
  const { memory } = context;
  memory?.hold();
  const more = { checked: ahead?.batch, onStored: memory?.release };
  const appended = partition.writes.append(records, acks, node.platform.clock.now(), more);
  if (appended.errorCode !== ErrorCode.NONE || appended.duplicate) memory?.release();
  // The leader has refused the batch before the log saw it, so it does not count as rejected traffic.
  if (appended.errorCode === ErrorCode.NOT_ENOUGH_REPLICAS || appended.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) {
    expectAgain(node, partition, records);
    if (appended.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) delayed.waitForSuccessor(partition);
    return failedPartition(data.index, appended.errorCode, appended.errorMessage);
  }
  if (appended.errorCode !== ErrorCode.NONE) {
    node.trafficMetrics.refused(partition.topic, records.length, appended.errorCode);
    if (appended.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) expectAgain(node, partition, records);
    const failed = failedPartition(data.index, appended.errorCode, appended.errorMessage);
    if (!withoutLogStart.has(appended.errorCode)) failed.logStartOffset = partition.log.logStartOffset;
    failed.recordErrors = appended.recordErrors.map((error) => ({
      batchIndex: error.batchIndex,
      batchIndexErrorMessage: error.message,
    }));
    return failed;
  }
  node.trafficMetrics.produced(partition.topic, records.length, appended.lastOffset - appended.baseOffset + 1);
  const response: ProduceResponsePartitionProduceResponse = {
    index: data.index,
    errorCode: ErrorCode.NONE,
    baseOffset: appended.baseOffset,
    logAppendTimeMs: appended.logAppendTimeMs,
    logStartOffset: partition.log.logStartOffset,
  };
  if (acks !== 0) delayed.waitFor(partition, appended.lastOffset + 1, acks === ACKS_ALL, response);
  return response;
}

/** After a retriable error for the first batch of a producer, its second batch must not be appended before it. */
function expectAgain(node: BrokerServices, { log }: Partition, batch: ReturnType<typeof batchOf>): void {
  if (!(batch instanceof Uint8Array) || batch.length < BATCH_HEADER_BYTES) return;
  log.producerState.expectFirst(batch, 0, false, node.platform.clock.now());
}

/**
 * Makes Kafka's checks that need no log (KIP-98, KIP-110). Returns the batch to append, or the error. Ignores an incomplete batch
 * after the first one, as Kafka does.
 */
export function batchOf(data: PartitionData, apiVersion: number): Uint8Array | ProduceResponsePartitionProduceResponse {
  const records = data.records ?? noRecords;
  try {
    const size = nextBatchSize(records, 0);
    if (size === 0)
      return failedPartition(data.index, ErrorCode.INVALID_RECORD, `The records (${records.length} bytes) contain no complete batch.`);
    const magic = batchMagic(records, 0);
    if (magic !== 2) return failedPartition(data.index, ErrorCode.INVALID_RECORD, `Record format v${magic} is not supported; use v2.`);
    if (apiVersion < 7 && batchCodec(records, 0) === ZSTD) {
      return failedPartition(data.index, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, 'zstd requires Produce v7 or later (KIP-110).');
    }
    if (nextBatchSize(records, size) !== 0) {
      return failedPartition(
        data.index,
        ErrorCode.INVALID_RECORD,
        'A Produce request must contain exactly one record batch per partition.',
      );
    }
    return size === records.length ? records : records.subarray(0, size);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return failedPartition(data.index, ErrorCode.CORRUPT_MESSAGE, error.message);
  }
}

// With acks=0 there is no response. Closing the connection is the only way to report an error, as in Kafka.
export function noResponse(responses: readonly ProduceResponseTopicProduceResponse[]): null {
  for (const topic of responses) {
    for (const partition of topic.partitionResponses) {
      if (partition.errorCode !== ErrorCode.NONE) {
        throw new CloseConnection(`acks=0 and ${topic.name}-${partition.index} failed with error ${partition.errorCode}`);
      }
    }
  }
  return null;
}

export function failedPartition(index: number, errorCode: number, errorMessage: string | null): ProduceResponsePartitionProduceResponse {
  return { index, errorCode, baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1, errorMessage };
}
