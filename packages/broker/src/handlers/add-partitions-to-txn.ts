/** AddPartitionsToTxn (KIP-98, KIP-890): one transaction from a client, or from version 4 on several from another broker. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  addPartitionsToTxnRequest,
  type AddPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
  type AddPartitionsToTxnResponse,
} from '@millrace/protocol/messages/add-partitions-to-txn';
import { addPartitions } from '../coordinators/transaction-partitions.js';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

const FIRST_VERSION_OF_BROKERS = 4;

export const addPartitionsToTxn: AnyHandler = handler({
  request: addPartitionsToTxnRequest,
  response: addPartitionsToTxnResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<AddPartitionsToTxnRequest>,
    { apiVersion }: RequestContext,
  ): Promise<AddPartitionsToTxnResponse> {
    if (apiVersion >= FIRST_VERSION_OF_BROKERS) {
      const results = request.transactions.map((transaction) => addPartitions(node, transaction, apiVersion));
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, resultsByTransaction: await Promise.all(results) };
    }
    const transaction = {
      transactionalId: request.v3AndBelowTransactionalId,
      producerId: request.v3AndBelowProducerId,
      producerEpoch: request.v3AndBelowProducerEpoch,
      verifyOnly: false,
      topics: request.v3AndBelowTopics,
      unknownTags: undefined,
    };
    const { topicResults } = await addPartitions(node, transaction, apiVersion);
    return { throttleTimeMs: 0, resultsByTopicV3AndBelow: topicResults };
  },
});
