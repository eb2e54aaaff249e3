/** DeleteRecords (KIP-107): increases the log start offset, and responds when that is durable. Whole segments below it are deleted later. */
import { AclOperation, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import {
  deleteRecordsApi,
  type DeleteRecordsRequest,
  type DeleteRecordsResponse,
  type DeleteRecordsResponseDeleteRecordsPartitionResult,
} from '@millrace/protocol/messages/delete-records';
import { onTopics, requestedName } from '../access/guard.js';
import { byError, byKey, indexOf } from '../events/requested-changes.js';
import type { BrokerServices } from './services.js';
import { isInternalTopic } from '../internal-topics.js';
import { findPartition } from '../replication/find-partition.js';
import type { Partition } from '../replication/partition.js';
import { type AnyHandler, handler } from './handler.js';

const UP_TO_HIGH_WATERMARK = -1;
const NO_LOW_WATERMARK = -1;

export const deleteRecords: AnyHandler = handler(deleteRecordsApi, {
  permission: onTopics(AclOperation.DELETE, requestedName, ({ name, partitions }, errorCode) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, lowWatermark: -1, errorCode })),
  })),
  handle(node, request): DeleteRecordsResponse | Promise<DeleteRecordsResponse> {
    const accepted: Deletion[] = [];
    const topics = [...offsetsByTopic(request)].flatMap(([name, offsets]) =>
      offsets.size === 0
        ? []
        : [{ name, partitions: [...offsets].map(([partition, offset]) => deleteUpTo(node, name, partition, offset, accepted)) }],
    );
    const response: DeleteRecordsResponse = { throttleTimeMs: 0, topics };
    if (accepted.length === 0) return response;
    const pending = accepted.filter(({ result, before }) => result.lowWatermark < before);
    const replicated = pending.length === 0 ? null : whenDeleted(node, pending, request.timeoutMs);
    return Promise.all([unsavedOf(node, accepted), replicated]).then(([unsaved]) => {
      for (const { result } of unsaved) {
        result.errorCode = ErrorCode.KAFKA_STORAGE_ERROR;
        result.lowWatermark = NO_LOW_WATERMARK;
      }
      return response;
    });
  },
  changes(request, { topics }) {
    const requested = byKey(request.topics, ({ name }) => name);
    return topics.flatMap(({ name, partitions }) => {
      const [wanted, results] = [byKey(requested.get(name)?.partitions ?? [], indexOf), byKey(partitions, indexOf)];
      const offsetOf = (index: number) => Math.max(results.get(index)!.lowWatermark, wanted.get(index)?.offset ?? -1);
      return byError('delete records', { topic: name }, partitions, 'beforeOffsets', offsetOf);
    });
  },
});

interface Deletion {
  readonly partition: Partition;
  readonly before: number;
  readonly result: DeleteRecordsResponseDeleteRecordsPartitionResult;
}

/**
 * Writes the checkpoint of each log directory once, and returns the deletions whose directory is full or offline.
 * A start that has not moved is written too, because the request that moved it may still be waiting, or may have failed.
 */
async function unsavedOf({ logs }: BrokerServices, deletions: readonly Deletion[]): Promise<Deletion[]> {
  const directories = deletions.map(({ partition }) => logs.directoryOf(partition.log));
  const writes = new Map(Array.from(new Set(directories), (directory) => [directory, directory?.checkpointLogStartOffsets()]));
  const saved = await Promise.all(directories.map(async (directory) => writes.get(directory)));
  return deletions.filter((_, index) => saved[index] !== true);
}

/** Waits for the followers that still have the records. They delete them when they learn the new start of the leader's log. */
function whenDeleted(node: BrokerServices, pending: readonly Deletion[], timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const open = new Set(pending);
    const finish = (one: Deletion, errorCode: number): void => {
      if (!open.delete(one)) return;
      one.result.errorCode = errorCode;
      one.result.lowWatermark = errorCode === ErrorCode.NONE ? one.partition.lowWatermark : NO_LOW_WATERMARK;
      if (open.size > 0) return;
      timer.cancel();
      node.delayed.end('DeleteRecords');
      resolve();
    };
    const expire = (): void => pending.forEach((one) => finish(one, ErrorCode.REQUEST_TIMED_OUT));
    const timer = node.platform.timers.schedule(Math.max(0, timeoutMs), expire, { keepAlive: false });
    node.delayed.begin('DeleteRecords');
    for (const one of pending) one.partition.whenDeleted(one.partition.log.logStartOffset, (errorCode) => finish(one, errorCode));
  });
}

/** If a partition is named twice, the last offset counts and there is one result, as in Kafka. */
function offsetsByTopic(request: Decoded<DeleteRecordsRequest>): Map<string, Map<number, number>> {
  const topics = new Map<string, Map<number, number>>();
  for (const { name, partitions } of request.topics) {
    const offsets = topics.get(name) ?? new Map<number, number>();
    topics.set(name, offsets);
    for (const { partitionIndex, offset } of partitions) offsets.set(partitionIndex, offset);
  }
  return topics;
}

function deleteUpTo(
  node: BrokerServices,
  topic: string,
  partitionIndex: number,
  offset: number,
  accepted: Deletion[],
): DeleteRecordsResponseDeleteRecordsPartitionResult {
  const refused = (errorCode: number) => ({ partitionIndex, lowWatermark: NO_LOW_WATERMARK, errorCode });
  const partition = findPartition(node, topic, partitionIndex);
  if (typeof partition === 'number') return refused(partition);
  if (isInternalTopic(topic)) return refused(ErrorCode.INVALID_TOPIC_EXCEPTION);
  const { log } = partition;
  if (!log.config.cleanupDelete && log.config.cleanupCompact) return refused(ErrorCode.POLICY_VIOLATION);
  const before = offset === UP_TO_HIGH_WATERMARK ? log.highWatermark : offset;
  if (before < 0 || before > log.highWatermark) return refused(ErrorCode.OFFSET_OUT_OF_RANGE);
  if (log.deleteRecordsBefore(before)) partition.notifyData();
  const result = { partitionIndex, lowWatermark: partition.lowWatermark, errorCode: ErrorCode.NONE };
  accepted.push({ partition, before, result });
  return result;
}
