/** DescribeLogDirs (KIP-113, KIP-827, KIP-1066): the size of partitions by log directory, and the free space. */
import { isAbsolute, resolve } from 'node:path';
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import {
  describeLogDirsApi,
  type DescribeLogDirsResponse,
  type DescribeLogDirsResponseDescribeLogDirsTopic,
} from '@millrace/protocol/messages/describe-log-dirs';
import type { DescribedLog } from '@millrace/storage';
import { onCluster } from '../access/guard.js';
import type { BrokerServices } from './services.js';
import { type AnyHandler, handler } from './handler.js';

const UNKNOWN_LAG = -1;

export const describeLogDirs: AnyHandler = handler(describeLogDirsApi, {
  permission: onCluster(AclOperation.DESCRIBE, (errorCode) => ({ throttleTimeMs: 0, errorCode, results: [] })),
  handle(node, request): DescribeLogDirsResponse {
    const wanted =
      request.topics === null
        ? null
        : new Set(request.topics.flatMap(({ topic, partitions }) => partitions.map((partition) => `${topic}-${partition}`)));
    const cordoned = node.dynamicConfig.cordonedDirectories(node.logs.directories.map(({ path }) => path));
    const results = node.logs.describe().map((directory) => ({
      errorCode: directory.error === null ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR,
      logDir: isAbsolute(directory.path) ? directory.path : resolve(directory.path),
      topics: topicsOf(
        node,
        directory.logs.filter((log) => wanted === null || wanted.has(`${log.topic}-${log.partition}`)),
      ),
      totalBytes: directory.totalBytes,
      usableBytes: directory.usableBytes,
      isCordoned: cordoned.has(directory.path),
    }));
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, results };
  },
});

function topicsOf(node: BrokerServices, logs: readonly DescribedLog[]): DescribeLogDirsResponseDescribeLogDirsTopic[] {
  const topics = new Map<string, DescribeLogDirsResponseDescribeLogDirsTopic>();
  for (const log of logs) {
    let topic = topics.get(log.topic);
    if (topic === undefined) topics.set(log.topic, (topic = { name: log.topic, partitions: [] }));
    topic.partitions.push({
      partitionIndex: log.partition,
      partitionSize: log.sizeInBytes,
      offsetLag: lagOf(node, log),
      isFutureKey: log.isFuture,
    });
  }
  return [...topics.values()];
}

/** What a future log lacks of the current one, or a current log of the committed records. */
function lagOf({ partitions }: BrokerServices, { topicId, partition, logEndOffset, isFuture }: DescribedLog): number {
  const current = partitions.get(topicId, partition)?.log;
  if (current === undefined) return UNKNOWN_LAG;
  return isFuture ? current.logEndOffset - logEndOffset : Math.max(0, current.highWatermark - logEndOffset);
}
