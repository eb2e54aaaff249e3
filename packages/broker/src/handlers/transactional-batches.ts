/** Finds the batches of a Produce request that belong to a transaction. */
import { BATCH_HEADER_BYTES, batchMagic, batchProducerEpoch, batchProducerId, type Decoded, isTransactional } from '@millrace/protocol';
import type { ProduceRequest } from '@millrace/protocol/messages/produce';
import { hasOpenTransaction } from '../coordinators/transaction-partitions.js';
import type { BrokerServices } from '../node/broker-services.js';
import { findPartition, findPartitionById } from '../replication/find-partition.js';
import type { Partition } from '../replication/partition.js';
import type { RequestContext } from './handler.js';

/** From this version on the leader adds the partition to the transaction, and not the client (KIP-890). */
export const FIRST_VERSION_THAT_ADDS = 12;

/** The batches that begin a transaction in their partition. */
export function unverified(node: BrokerServices, request: Decoded<ProduceRequest>, context: RequestContext): TransactionalBatch[] {
  if (request.transactionalId === null) return [];
  if (context.apiVersion < FIRST_VERSION_THAT_ADDS && !node.settings.verifiesTransactions) return [];
  return transactionalBatches(node, request, context).filter(({ partition, records }) => !hasOpenTransaction(partition, records));
}

export function hasTransactional({ topicData }: Decoded<ProduceRequest>): boolean {
  return topicData.some(({ partitionData }) => partitionData.some(({ records }) => isTransactionalBatch(records)));
}

/** Only one producer of a request is verified. The batches of another one would begin a transaction that nobody ends. */
export function hasSeveralProducers({ topicData }: Decoded<ProduceRequest>): boolean {
  let first: Uint8Array | null = null;
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (!isTransactionalBatch(records)) continue;
      first ??= records;
      if (batchProducerId(records, 0) !== batchProducerId(first, 0) || batchProducerEpoch(records, 0) !== batchProducerEpoch(first, 0))
        return true;
    }
  }
  return false;
}

function isTransactionalBatch(records: Uint8Array | null): records is Uint8Array {
  return records !== null && records.length >= BATCH_HEADER_BYTES && batchMagic(records, 0) === 2 && isTransactional(records, 0);
}

export interface TransactionalBatch {
  readonly partition: Partition;
  readonly records: Uint8Array;
}

function transactionalBatches(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  { apiVersion }: RequestContext,
): TransactionalBatch[] {
  return request.topicData.flatMap((topic) =>
    topic.partitionData.flatMap(({ index, records }) => {
      if (!isTransactionalBatch(records)) return [];
      const partition = apiVersion >= 13 ? findPartitionById(node, topic.topicId, index) : findPartition(node, topic.name, index);
      return typeof partition === 'number' ? [] : [{ partition, records }];
    }),
  );
}
