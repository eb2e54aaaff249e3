/** Writes the records that a share group has rejected, or could not process, to its dead-letter topic (KIP-1191). */
import { backoffMs, sleep } from '@millrace/platform/waiting';
import {
  ErrorCode,
  errorMessage,
  type HandlerFailure,
  isRetriable,
  KafkaError,
  type OffsetRange,
  RecordBatchBuilder,
  type RecordHeader,
  RecordReader,
  withoutFailureHeaders,
} from '@millrace/protocol/internal';
import { produceApi } from '@millrace/protocol/messages/produce';
import { readChunks } from '../log-records.js';
import type { TopicCreationParts } from '../metadata/auto-create-topics.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import { findPartitionById, type ReplicaParts } from '../replication/find-partition.js';
import { ACKS_ALL } from '../replication/leader-writes.js';
import type { Partition } from '../replication/partition.js';
import { type DeadLetterSettings, ensureDeadLetterTopic } from './dead-letter-topic.js';

const HEADER_PREFIX = '__dlq.errors.';
/** Only a single record can make a batch larger. */
const MAX_BATCH_BYTES = 1024 * 1024;
const READ_BYTES = 64 * 1024;
const ATTEMPTS = 5;
const RETRY_MS = 100;
const encoder = new TextEncoder();
const remedies: Readonly<Record<number, string>> = {
  [ErrorCode.MESSAGE_TOO_LARGE]: 'Raise max.message.bytes of the topic',
  [ErrorCode.RECORD_LIST_TOO_LARGE]: 'Raise segment.bytes of the topic',
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]: "Allow the brokers' user to write to the topic",
  [ErrorCode.INVALID_RECORD]: 'Set cleanup.policy=delete for the topic',
};

export interface DeadLetters {
  readonly groupId: string;
  readonly source: Partition;
  /** In ascending order, and at least one. */
  readonly ranges: readonly FailedRange[];
}

interface FailedRange extends OffsetRange {
  readonly deliveryCount: number;
  readonly reason: string;
}

interface Failures {
  get(offset: number): HandlerFailure | undefined;
}

interface Original {
  readonly offset: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
  readonly isMissing?: true;
}

interface DeadLetterParts extends TopicCreationParts, ReplicaParts {
  readonly peers: BrokerPeers;
}

/**
 * Writes one batch, so that a retry repeats no earlier one, and returns the last offset that needs no further dead letter.
 * @throws an error that says why that is impossible
 */
export async function writeDeadLetters(
  node: DeadLetterParts,
  settings: DeadLetterSettings,
  letters: DeadLetters,
  failures: Failures,
): Promise<number> {
  const topicBytes = await ensureDeadLetterTopic(node, settings.topic);
  const { source, ranges } = letters;
  let { lastOffset } = ranges.at(-1)!;
  // These records are dead letters already, and their copies would be delivered to the group without end.
  if (source.topic === settings.topic) return lastOffset;
  const now = node.platform.clock.now();
  const newBuilder = (): RecordBatchBuilder => new RecordBatchBuilder({ maxBytes: Math.min(topicBytes, MAX_BATCH_BYTES) });
  let builder = newBuilder();
  let index = 0;
  for await (const original of readOriginals(node, letters)) {
    const { offset } = original;
    while (ranges[index]!.lastOffset < offset) index++;
    const { key, value, headers, isMissing } = settings.copiesRecords ? original : withoutContent(offset);
    const own = withoutFailureHeaders(headers, [HEADER_PREFIX], source.topic);
    const append = (failure: HandlerFailure | undefined): boolean =>
      builder.append(now, key, value, [...own, ...headersOf(letters, ranges[index]!, offset, isMissing !== true, failure)]) >= 0;
    // An error can quote the content, so it goes only where the content goes.
    if (!append(settings.copiesRecords ? failures.get(offset) : undefined)) {
      lastOffset = offset - 1;
      break;
    }
    // Only a first record can exceed the limit. Its error must not be the reason why it cannot be written.
    if (builder.estimatedSize <= topicBytes) continue;
    builder = newBuilder();
    append(undefined);
  }
  if (builder.recordCount > 0) await send(node, settings.topic, source.index, builder.build());
  return lastOffset;
}

function withoutContent(offset: number): Original {
  return { offset, key: null, value: null, headers: [], isMissing: true };
}

/** Leaves out transaction markers and compacted offsets. A record that retention has deleted has no content. */
async function* readOriginals(node: DeadLetterParts, { source, ranges }: DeadLetters): AsyncGenerator<Original> {
  const end = ranges.at(-1)!.lastOffset + 1;
  let index = 0;
  /** The next offset that is wanted, or the end. */
  let offset = ranges[0]!.firstOffset;
  function skipTo(next: number): void {
    while (index < ranges.length && ranges[index]!.lastOffset < next) index++;
    offset = Math.max(offset, next, ranges[index]?.firstOffset ?? end);
  }
  function* recordsIn(batch: RecordReader): Generator<Original> {
    while (!batch.isControl && offset < end && offset <= batch.lastOffset) {
      const record = batch.nextRecord();
      if (record === undefined) break;
      skipTo(record.offset);
      if (record.offset === offset && offset < end) yield record;
    }
    skipTo(batch.lastOffset + 1);
  }
  while (offset < end) {
    // Both starts of the log can move during each wait.
    if (offset < source.log.logStartOffset) {
      yield withoutContent(offset);
      skipTo(offset + 1);
    } else if (offset < source.log.localLogStartOffset) {
      const read = (await source.log.environment.remoteReads?.copiesOf?.(source.log)(offset)) ?? 'absent';
      if (typeof read === 'string') throw new Error(`offset ${offset} is ${read} in remote storage. Check that storage`);
      for (const reader = new RecordReader(read.records); offset < end && reader.nextBatch();) yield* recordsIn(reader);
    } else {
      // Each read begins at a wanted record, because millions of others can lie in between.
      const chunks = readChunks(node.platform.timers, source, READ_BYTES, offset, end);
      const { done, value: batches } = await chunks.next();
      await chunks.return();
      if (done === true) return;
      const from = offset;
      for (const batch of batches) yield* recordsIn(batch);
      if (offset === from) throw new Error(`no whole batch at offset ${offset} of ${source.name}`);
    }
  }
}

function headersOf(
  { source, groupId }: DeadLetters,
  { deliveryCount, reason }: FailedRange,
  offset: number,
  isWhole: boolean,
  failure: HandlerFailure | undefined,
): RecordHeader[] {
  return Object.entries({
    topic: source.topic,
    partition: source.index,
    offset,
    group: groupId,
    'delivery.count': deliveryCount,
    message: failure?.message ?? reason,
    ...(failure === undefined ? {} : { reason, attempts: failure.attempts, exception: failure.exception }),
    ...(failure === undefined || failure.stack === '' ? {} : { stacktrace: failure.stack }),
    // Apache Kafka drops the record's own headers, so without this one a replay must read the original.
    ...(isWhole ? { copy: 'whole' } : {}),
  }).map(([name, value]) => ({ key: `${HEADER_PREFIX}${name}`, value: encoder.encode(String(value)) }));
}

/** Writes a batch to the partition that belongs to the source, and tries again while that has no leader. */
async function send(node: DeadLetterParts, topic: string, sourceIndex: number, records: Uint8Array): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const errorCode = await attemptSend(node, topic, sourceIndex, records);
    if (errorCode === ErrorCode.NONE) return;
    if (attempt === ATTEMPTS || !isRetriable(errorCode))
      throw new KafkaError(errorCode, `${errorMessage(errorCode)} (${remedies[errorCode] ?? 'Check the replicas of the topic'})`);
    await sleep(node.platform.timers, backoffMs(attempt, RETRY_MS), { keepAlive: false });
  }
}

async function attemptSend(node: DeadLetterParts, topic: string, sourceIndex: number, records: Uint8Array): Promise<number> {
  const found = node.image.topicByName(topic);
  if (found === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const index = sourceIndex % found.partitions.length;
  const { leader } = found.partitions[index]!;
  // A broker in a container may be unable to connect to its own advertised address.
  if (leader === node.nodeId) return appendHere(node, found.id, index, records);
  const topicData = [{ topicId: found.id, partitionData: [{ index, records }] }];
  const request = { transactionalId: null, acks: ACKS_ALL, timeoutMs: node.settings.requestTimeoutMs, topicData };
  try {
    const { responses } = await node.peers.send(leader, produceApi, request, 'dead-letters');
    return responses[0]?.partitionResponses[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  } catch (error) {
    return error instanceof KafkaError ? error.code : ErrorCode.NETWORK_EXCEPTION;
  }
}

/** As Produce with acks=all. */
async function appendHere(node: DeadLetterParts, topicId: string, index: number, records: Uint8Array): Promise<number> {
  const { clock, timers } = node.platform;
  const partition = findPartitionById(node, topicId, index);
  if (typeof partition === 'number') return partition;
  // The log changes the header of the batch, and may still hold its bytes during a retry.
  const appended = partition.writes.append(records.slice(), ACKS_ALL, clock.now());
  if (appended.errorCode !== ErrorCode.NONE) return appended.errorCode;
  return new Promise<number>((resolve) => {
    const done = (outcome: number): void => {
      timer.cancel();
      resolve(outcome);
    };
    const expire = (): void => {
      partition.writes.cancelWhenCommitted(done);
      resolve(ErrorCode.REQUEST_TIMED_OUT);
    };
    const timer = timers.schedule(node.settings.requestTimeoutMs, expire, { keepAlive: false });
    partition.writes.whenCommitted(appended.lastOffset + 1, done);
  });
}
