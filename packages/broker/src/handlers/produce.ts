/** Produce (KIP-98, KIP-110, KIP-467, KIP-516): appends one batch per partition, and responds as `acks` requires. */
import { BATCH_HEADER_BYTES, ErrorCode, ZERO_UUID, ZSTD, type Decoded } from '@millrace/protocol';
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
import type { ErrorCounter } from '../metrics/request-metrics.js';
import type { BrokerServices } from '../node/broker-services.js';
import { currentLeader, nodeEndpoints } from '../metadata/endpoints.js';
import { isInternalTopic } from '../metadata/internal-topics.js';
import { type RecordsRefused, validateLargeRecords, validateRecords } from '../record-validation/validate-records.js';
import { findPartition, findPartitionById, findReplica, findReplicaById, type FoundPartition } from '../replication/find-partition.js';
import type { Partition } from '../replication/partition.js';
import { type AnyHandler, CloseConnection, handler, type RequestContext } from './handler.js';
import { FIRST_VERSION_THAT_ADDS, hasSeveralProducers, hasTransactional, unverified } from './transactional-batches.js';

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

export const produce: AnyHandler = handler({
  request: produceRequest,
  response: produceResponse,
  next: 'after-effect',
  countErrors({ responses }: ProduceResponse, errors: ErrorCounter): void {
    for (const { partitionResponses } of responses) for (const { errorCode } of partitionResponses) errors.error(errorCode);
  },
  handle(node: BrokerServices, request: Decoded<ProduceRequest>, context: RequestContext): Response {
    const { acks } = request;
    if (acks !== 0 && acks !== 1 && acks !== -1) return refuseAll(request, ErrorCode.INVALID_REQUIRED_ACKS);
    const hasId = request.transactionalId !== null;
    if (hasId ? hasSeveralProducers(request) : hasTransactional(request)) {
      const refusal = refuseAll(request, hasId ? ErrorCode.INVALID_PRODUCER_ID_MAPPING : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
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
  const now = node.platform.clock.now();
  for (const { partition, records } of batches) partition.log.producerState.expectFirst(records, 0, !verifyOnly, now);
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
  const { acks } = request;
  const delayed = new DelayedProduce(node, context);
  const byId = context.apiVersion >= 13;
  const responses = request.topicData.map((topic) => ({
    name: byId ? '' : topic.name,
    topicId: byId ? topic.topicId : ZERO_UUID,
    partitionResponses: topic.partitionData.map((data) => {
      const found = findIn(node, topic, data.index, context);
      const errorCode = typeof found === 'number' ? found : errorCodeOf(found);
      if (found === ErrorCode.NOT_LEADER_OR_FOLLOWER) {
        // This replica may be the leader when the producer's next batch arrives.
        const replica = byId ? findReplicaById(node, topic.topicId, data.index) : findReplica(node, topic.name, data.index);
        if (typeof replica !== 'number') expectAgain(node, replica, batchOf(data, context.apiVersion));
      }
      if (typeof found === 'number' || errorCode !== ErrorCode.NONE) return failure(data.index, errorCode, null);
      return appendOne(node, found, data, acks, context, checked, delayed);
    }),
  }));
  if (acks === 0) return noResponse(responses);
  // Kafka leaves out topics without partitions.
  const response = { responses: responses.every(hasPartitions) ? responses : responses.filter(hasPartitions), throttleTimeMs: 0 };
  // As in Kafka, the timeout is for replicas only. With acks=1 the response follows the write, however long that takes.
  return delayed.respondWith(response, acks === ALL_IN_SYNC ? request.timeoutMs : null);
}

function hasPartitions({ partitionResponses }: ProduceResponseTopicProduceResponse): boolean {
  return partitionResponses.length > 0;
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
  delayed: DelayedProduce,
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
    expectAgain(node, partition, records);
    return failure(data.index, ErrorCode.NOT_ENOUGH_REPLICAS, `${partition.name} has fewer in-sync replicas than min.insync.replicas.`);
  }
  const { memory } = context;
  memory?.hold();
  const more = { checked: ahead?.batch, onStored: memory?.release };
  const appended = partition.append(records, 'client', node.platform.clock.now(), more);
  if (appended.errorCode !== ErrorCode.NONE || appended.duplicate) memory?.release();
  if (appended.errorCode !== ErrorCode.NONE) {
    node.trafficMetrics.refused(partition.topic, records.length, appended.errorCode);
    if (appended.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) expectAgain(node, partition, records);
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
  if (acks !== 0) delayed.waitFor(partition, appended.lastOffset + 1, acks === ALL_IN_SYNC, response);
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

/** Waits until the batches of a request are written, or committed with acks=all. Meanwhile their error is REQUEST_TIMED_OUT, as in Kafka. */
class DelayedProduce {
  readonly #node: BrokerServices;
  readonly #context: RequestContext;
  #outstanding = 0;
  #hasExpired = false;
  /** Set while the request waits. */
  #finish: (() => void) | null = null;

  constructor(node: BrokerServices, context: RequestContext) {
    this.#node = node;
    this.#context = context;
  }

  waitFor(partition: Partition, offset: number, acksAll: boolean, response: ProduceResponsePartitionProduceResponse): void {
    if (acksAll && partition.log.highWatermark >= offset) return;
    this.#outstanding++;
    response.errorCode = ErrorCode.REQUEST_TIMED_OUT;
    const done = (errorCode: number): void => {
      if (this.#hasExpired) return;
      // The record is in the log, but on fewer replicas than was asked for.
      const isUnsafe = errorCode === ErrorCode.NONE && acksAll && partition.isUnderMinIsr;
      response.errorCode = isUnsafe ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND : errorCode;
      if (response.errorCode !== ErrorCode.NONE) removeOffset(response);
      if (--this.#outstanding === 0) this.#finish?.();
    };
    if (acksAll) partition.whenCommitted(offset, done);
    else partition.whenWritten(offset, done);
  }

  /** Call it after the last `waitFor`. */
  respondWith(response: ProduceResponse, timeoutMs: number | null): Response {
    const node = this.#node;
    if (this.#outstanding === 0) return withLeaders(node, response, this.#context);
    node.delayed.begin('Produce');
    const timer =
      timeoutMs === null ? null : node.platform.timers.schedule(Math.max(0, timeoutMs), () => this.#expire(response), { keepAlive: false });
    return new Promise((resolve) => {
      this.#finish = () => {
        timer?.cancel();
        node.delayed.end('Produce');
        resolve(withLeaders(node, response, this.#context));
      };
    });
  }

  #expire({ responses }: ProduceResponse): void {
    this.#hasExpired = true;
    this.#node.delayed.expired('Produce');
    for (const { partitionResponses } of responses)
      for (const partition of partitionResponses) if (partition.errorCode === ErrorCode.REQUEST_TIMED_OUT) removeOffset(partition);
    this.#finish!();
  }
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

function removeOffset(response: ProduceResponsePartitionProduceResponse): void {
  response.baseOffset = -1;
  response.logAppendTimeMs = -1;
}
