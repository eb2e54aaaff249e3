/** Produce (KIP-98, KIP-110, KIP-467, KIP-516): appends one batch per partition, and responds as `acks` requires. */
import { ErrorCode, ZERO_UUID, ZSTD, type Decoded } from '@millrace/protocol';
import {
  produceRequest,
  produceResponse,
  type ProduceRequest,
  type ProduceRequestPartitionProduceData,
  type ProduceRequestTopicProduceData,
  type ProduceResponse,
  type ProduceResponsePartitionProduceResponse,
  type ProduceResponseTopicProduceResponse,
} from '@millrace/protocol/messages/produce';
import { batchCodec, batchMagic, batchProducerEpoch, batchProducerId, nextBatchSize, ProtocolError } from '@millrace/protocol';
import { type CheckedBatch, mayBeLarge } from '@millrace/storage';
import { clientErrorCode, joinTransaction } from '../coordinators/transaction-partitions.js';
import type { BrokerServices } from '../node/broker-services.js';
import { currentLeader, nodeEndpoints } from '../metadata/endpoints.js';
import { isInternalTopic } from '../metadata/internal-topics.js';
import { Countdown } from './countdown.js';
import { type RecordsRefused, validateLargeRecords, validateRecords } from '../record-validation/validate-records.js';
import { findPartition, findPartitionById, type FoundPartition } from '../replication/find-partition.js';
import type { Partition } from '../replication/partition.js';
import { type AnyHandler, CloseConnection, handler, type RequestContext } from './handler.js';
import { FIRST_VERSION_THAT_ADDS, hasTransactional, unverified } from './transactional-batches.js';

const FIRST_VERSION_WITH_ABORTABLE = 11;
const FIRST_VERSION_WITH_LEADERS = 10;
/** acks=all */
const ALL_IN_SYNC = -1;
const noRecords = new Uint8Array(0);
/** Kafka's own tools use this client ID to write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client';
/** Decompressing this much and walking the records takes about 5 ms. */
const MAX_CHECKED_IN_ONE_TURN = 262_144;
/** Errors for which Kafka does not return the log start offset. */
const withoutLogStart: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

/** An append whose response is sent when the high watermark has reached `requiredOffset`. */
interface Pending {
  partition: Partition;
  requiredOffset: number;
  response: ProduceResponsePartitionProduceResponse;
  isReported: boolean;
}

export const produce: AnyHandler = handler({
  request: produceRequest,
  response: produceResponse,
  next: 'after-effect',
  handle(
    node: BrokerServices,
    request: Decoded<ProduceRequest>,
    context: RequestContext,
  ): ProduceResponse | null | Promise<ProduceResponse | null> {
    const { acks } = request;
    if (acks !== 0 && acks !== 1 && acks !== -1) return refuseAll(request, ErrorCode.INVALID_REQUIRED_ACKS);
    if (request.transactionalId === null && hasTransactional(request)) {
      const refusal = refuseAll(request, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      return acks === 0 ? noResponse(refusal.responses) : refusal;
    }
    return appendInOrder(node, request, context);
  },
});

type Response = ProduceResponse | null | Promise<ProduceResponse | null>;
type PartitionData = Decoded<ProduceRequestPartitionProduceData>;
/** The results for batches that were checked before their append. */
type Checked = ReadonlyMap<PartitionData, CheckedAhead>;
const noneChecked: Checked = new Map();

interface CheckedAhead {
  readonly batch: CheckedBatch;
  /** The result of `validateRecords`, or undefined if that is left to the append. */
  readonly refusal?: RecordsRefused | null;
}

/** Batches must be appended in the order of the requests. If one has to wait, the connection starts no further request. */
function appendInOrder(node: BrokerServices, request: Decoded<ProduceRequest>, context: RequestContext): Response {
  const checked = checkAhead(node, request, context);
  if (!(checked instanceof Promise) && unverified(node, request, context).length === 0)
    return append(node, request, context, checked, () => ErrorCode.NONE);
  // The response may take longer than the append, so the promise of the append must not include it.
  const appended = verifyAndAppend(node, request, context, checked);
  context.connection.holdUntil(appended);
  return appended.then(({ response }) => response);
}

/** Checks compressed batches so that they do not delay other connections: large ones in another thread, many in several turns. */
function checkAhead(node: BrokerServices, request: Decoded<ProduceRequest>, context: RequestContext): Checked | Promise<Checked> {
  let bytes = 0;
  for (const topic of request.topicData) {
    for (const { index, records } of topic.partitionData) {
      if (records === null || !mayBeLarge(records)) continue;
      const partition = findIn(node, topic, index, context);
      const keepsCodec = typeof partition === 'number' || partition.log.config.compressionType === 'producer';
      if (batchCodec(records, 0) !== 0 || !keepsCodec) bytes += records.length;
    }
  }
  if (bytes === 0) return noneChecked;
  const checked = new Map<PartitionData, CheckedAhead>();
  const running: Promise<unknown>[] = [];
  const steps = checkSteps(node, request, context, checked, running);
  const isMuch = bytes > MAX_CHECKED_IN_ONE_TURN;
  if (!isMuch) {
    while (steps.next().done !== true);
    if (running.length === 0) return checked;
  }
  const { clock, timers } = node.platform;
  const begunMs = clock.monotonic();
  return (isMuch ? timers.runStepped(steps) : Promise.resolve())
    .then(() => Promise.all(running))
    .then(() => {
      context.computeMs = clock.monotonic() - begunMs;
      return checked;
    });
}

/** Adds the checks of other threads to `running`. */
function* checkSteps(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  checked: Map<PartitionData, CheckedAhead>,
  running: Promise<unknown>[],
): Generator<void, void, void> {
  for (const topic of request.topicData) {
    for (const data of topic.partitionData) {
      if (data.records === null || !mayBeLarge(data.records)) continue;
      const batch = batchOf(data, context.apiVersion);
      const partition = findIn(node, topic, data.index, context);
      if (!(batch instanceof Uint8Array) || typeof partition === 'number') continue;
      const result = partition.checkAhead(batch, node.platform.clock.now());
      if (result instanceof Promise) {
        const both = Promise.all([result, validateLargeRecords(node, partition.topic, batch)]);
        const noted = both.then(([done, refusal]) => checked.set(data, { batch: done, refusal }));
        // It may fail before the last step, when nobody waits for it yet.
        noted.catch(() => {});
        running.push(noted);
      } else if (result !== null) checked.set(data, { batch: result });
      yield;
    }
  }
}

async function verifyAndAppend(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  checking: Checked | Promise<Checked>,
): Promise<{ response: Response }> {
  const checked = await checking;
  const batches = unverified(node, request, context);
  const [first] = batches;
  const { transactionalId } = request;
  if (first === undefined || transactionalId === null) return { response: append(node, request, context, checked, () => ErrorCode.NONE) };
  const producer = { transactionalId, producerId: batchProducerId(first.records, 0), producerEpoch: batchProducerEpoch(first.records, 0) };
  const partitions = batches.map(({ partition }) => partition);
  const verifyOnly = context.apiVersion < FIRST_VERSION_THAT_ADDS;
  const client = {
    supportsLevel2: !verifyOnly,
    knowsAbortable: context.apiVersion >= FIRST_VERSION_WITH_ABORTABLE,
    retriableErrorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
  };
  return joinTransaction(node, producer, partitions, verifyOnly, (errorCodeOf) => {
    // Meanwhile this node may have become the leader of further partitions. Their batches would begin a transaction that nobody ends.
    const late = new Set(unverified(node, request, context).map(({ partition }) => partition));
    for (const partition of partitions) late.delete(partition);
    const errorCodeFor = (partition: Partition): ErrorCode =>
      late.has(partition) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : clientErrorCode(errorCodeOf(partition), client);
    return { response: append(node, request, context, checked, errorCodeFor) };
  });
}

function append(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  checked: Checked,
  errorCodeOf: (partition: Partition) => ErrorCode,
): Response {
  const pending: Pending[] = [];
  const responses = appendAll(node, request, context, checked, pending, errorCodeOf);
  if (request.acks === 0) return noResponse(responses);
  return whenDone(node, request, context, pending, { responses, throttleTimeMs: 0 });
}

function appendAll(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  checked: Checked,
  pending: Pending[],
  errorCodeOf: (partition: Partition) => ErrorCode,
): ProduceResponseTopicProduceResponse[] {
  const responses: ProduceResponseTopicProduceResponse[] = [];
  for (const topic of request.topicData) {
    const byId = context.apiVersion >= 13;
    const partitionResponses: ProduceResponsePartitionProduceResponse[] = [];
    for (const data of topic.partitionData) {
      const found = findIn(node, topic, data.index, context);
      const errorCode = typeof found === 'number' ? found : errorCodeOf(found);
      const response =
        typeof found === 'number' || errorCode !== ErrorCode.NONE
          ? failure(data.index, errorCode, null)
          : appendOne(node, found, data, request.acks, context, checked, pending);
      partitionResponses.push(response);
    }
    // Kafka leaves out topics without partitions.
    if (partitionResponses.length > 0)
      responses.push({ name: byId ? '' : topic.name, topicId: byId ? topic.topicId : ZERO_UUID, partitionResponses });
  }
  return responses;
}

function findIn(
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
  pending: Pending[],
): ProduceResponsePartitionProduceResponse {
  if (isInternalTopic(partition.topic) && context.clientId !== ADMIN_CLIENT_ID) {
    return failure(data.index, ErrorCode.INVALID_TOPIC_EXCEPTION, `Cannot append to internal topic ${partition.topic}.`);
  }
  const records = batchOf(data, context.apiVersion);
  if (!(records instanceof Uint8Array)) return records;
  const ahead = checked.get(data);
  const invalid = ahead?.refusal === undefined ? validateRecords(node, partition.topic, records) : ahead.refusal;
  if (invalid !== null) {
    node.trafficMetrics.refused(partition.topic, records.length, invalid.errorCode);
    return { ...failure(data.index, invalid.errorCode, invalid.errorMessage), recordErrors: [...invalid.recordErrors] };
  }
  if (acks === ALL_IN_SYNC && partition.isUnderMinIsr) {
    return failure(data.index, ErrorCode.NOT_ENOUGH_REPLICAS, `${partition.name} has fewer in-sync replicas than min.insync.replicas.`);
  }
  const { memory } = context;
  memory?.hold();
  const more = { checked: ahead?.batch, onStored: memory?.release };
  const appended = partition.append(records, 'client', node.platform.clock.now(), more);
  if (appended.errorCode !== ErrorCode.NONE || appended.duplicate) memory?.release();
  if (appended.errorCode !== ErrorCode.NONE) {
    node.trafficMetrics.refused(partition.topic, records.length, appended.errorCode);
    const failed = failure(data.index, appended.errorCode, appended.errorMessage);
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
  pending.push({ partition, requiredOffset: appended.lastOffset + 1, response, isReported: false });
  return response;
}

/**
 * Makes Kafka's checks that need no log (KIP-98, KIP-110). Returns the batch to append, or the error. Ignores an incomplete batch
 * after the first one, as Kafka does.
 */
function batchOf(data: PartitionData, apiVersion: number): Uint8Array | ProduceResponsePartitionProduceResponse {
  const records = data.records ?? noRecords;
  try {
    const size = nextBatchSize(records, 0);
    if (size === 0)
      return failure(data.index, ErrorCode.INVALID_RECORD, `The records (${records.length} bytes) contain no complete batch.`);
    const magic = batchMagic(records, 0);
    if (magic !== 2) return failure(data.index, ErrorCode.INVALID_RECORD, `Record format v${magic} is not supported; use v2.`);
    if (apiVersion < 7 && batchCodec(records, 0) === ZSTD) {
      return failure(data.index, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, 'zstd requires Produce v7 or later (KIP-110).');
    }
    if (nextBatchSize(records, size) !== 0) {
      return failure(data.index, ErrorCode.INVALID_RECORD, 'A Produce request must contain exactly one record batch per partition.');
    }
    return size === records.length ? records : records.subarray(0, size);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return failure(data.index, ErrorCode.CORRUPT_MESSAGE, error.message);
  }
}

function whenDone(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  pending: readonly Pending[],
  response: ProduceResponse,
): ProduceResponse | Promise<ProduceResponse> {
  const acksAll = request.acks === ALL_IN_SYNC;
  const open = acksAll ? pending.filter(({ partition, requiredOffset }) => partition.log.highWatermark < requiredOffset) : pending;
  if (open.length === 0) return withLeaders(node, response, context);
  return new Promise((resolve) => {
    node.delayed.begin('Produce');
    const countdown = new Countdown(open.length, (timedOut) => {
      node.delayed.end('Produce');
      if (timedOut) node.delayed.expired('Produce');
      if (timedOut) for (const append of open) if (!append.isReported) fail(append.response, ErrorCode.REQUEST_TIMED_OUT);
      resolve(withLeaders(node, response, context));
    });
    for (const append of open) {
      const { partition, requiredOffset } = append;
      const done = (errorCode: number): void => {
        append.isReported = true;
        // The record is in the log, but on fewer replicas than was asked for.
        const isUnsafe = errorCode === ErrorCode.NONE && acksAll && partition.isUnderMinIsr;
        if (errorCode !== ErrorCode.NONE || isUnsafe)
          fail(append.response, isUnsafe ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND : errorCode);
        countdown.report();
      };
      if (acksAll) partition.whenCommitted(requiredOffset, done);
      else partition.whenWritten(requiredOffset, done);
    }
    // As in Kafka, the timeout is for replicas only. With acks=1 the response follows the write, however long that takes.
    if (acksAll) countdown.start(node.platform.timers, request.timeoutMs);
  });
}

/** Names the leaders of partitions that this node does not lead any more, so that the client need not look for them (KIP-951). */
function withLeaders(node: BrokerServices, response: ProduceResponse, context: RequestContext): ProduceResponse {
  if (context.apiVersion < FIRST_VERSION_WITH_LEADERS) return response;
  const leaders: number[] = [];
  for (const { name = '', topicId = ZERO_UUID, partitionResponses = [] } of response.responses ?? []) {
    for (const partition of partitionResponses) {
      if (partition.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) continue;
      const topic = context.apiVersion >= 13 ? node.image.topicById(topicId) : node.image.topicByName(name);
      partition.currentLeader = currentLeader(topic, partition.index);
      leaders.push(partition.currentLeader.leaderId!);
    }
  }
  if (leaders.length > 0) response.nodeEndpoints = nodeEndpoints(node.image, context.listenerName, leaders);
  return response;
}

// With acks=0 there is no response. Closing the connection is the only way to report an error, as in Kafka.
function noResponse(responses: readonly ProduceResponseTopicProduceResponse[]): null {
  for (const topic of responses) {
    for (const partition of topic.partitionResponses) {
      if (partition.errorCode !== ErrorCode.NONE) {
        throw new CloseConnection(`acks=0 and ${topic.name}-${partition.index} failed with error ${partition.errorCode}`);
      }
    }
  }
  return null;
}

function refuseAll(request: Decoded<ProduceRequest>, errorCode: number): ProduceResponse {
  const responses = request.topicData.map((topic) => ({
    name: topic.name,
    topicId: topic.topicId,
    partitionResponses: topic.partitionData.map((data) => failure(data.index, errorCode, null)),
  }));
  return { responses, throttleTimeMs: 0 };
}

function failure(index: number, errorCode: number, errorMessage: string | null): ProduceResponsePartitionProduceResponse {
  return { index, errorCode, baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1, errorMessage };
}

function fail(response: ProduceResponsePartitionProduceResponse, errorCode: number): void {
  response.errorCode = errorCode;
  response.baseOffset = -1;
  response.logAppendTimeMs = -1;
}
