/** Finds the batches of a Produce request that belong to a transaction, and appends them when its coordinator knows their partitions. */
import {
  BATCH_HEADER_BYTES,
  batchMagic,
  batchProducerEpoch,
  batchProducerId,
  type Decoded,
  ErrorCode,
  isTransactional,
} from '@millrace/protocol/internal';
import type { ProduceRequest } from '@millrace/protocol/messages/produce';
import { clientErrorCode, hasOpenTransaction, joinTransaction } from '../../coordinators/transaction-partitions.js';
import type { BrokerServices } from '../services.js';
import type { Partition } from '../../replication/partition.js';
import type { RequestContext } from '../handler.js';
import { append, findProduced } from './append.js';
import type { Checked } from './check-ahead.js';
import type { ProduceResult } from './delayed-produce.js';

const FIRST_VERSION_WITH_ABORTABLE = 11;

/** From this version on the leader adds the partition to the transaction, and not the client (KIP-890). */
const FIRST_VERSION_THAT_ADDS = 12;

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

function transactionalBatches(node: BrokerServices, request: Decoded<ProduceRequest>, context: RequestContext): TransactionalBatch[] {
  return request.topicData.flatMap((topic) =>
    topic.partitionData.flatMap(({ index, records }) => {
      if (!isTransactionalBatch(records)) return [];
      const partition = findProduced(node, topic, index, context);
      return typeof partition === 'number' ? [] : [{ partition, records }];
    }),
  );
}

export async function verifyAndAppend(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  checking: Checked | Promise<Checked>,
): Promise<{ response: ProduceResult }> {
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
