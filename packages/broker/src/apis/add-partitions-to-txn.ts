/** AddPartitionsToTxn (KIP-98, KIP-890): one transaction from a client, or from version 4 on several from another broker. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { addPartitionsToTxnApi, type AddPartitionsToTxnResponse } from '@millrace/protocol/messages/add-partitions-to-txn';
import { denied } from '../access/guard.js';
import { addPartitions } from '../coordinators/transaction-partitions.js';
import { type AnyHandler, handler } from './handler.js';

const FIRST_VERSION_OF_BROKERS = 4;

export const addPartitionsToTxn: AnyHandler = handler(addPartitionsToTxnApi, {
  permission(access, request, { node, apiVersion }) {
    if (apiVersion >= FIRST_VERSION_OF_BROKERS) {
      const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
      return access.allowsOnCluster(AclOperation.CLUSTER_ACTION)
        ? null
        : denied({ throttleTimeMs: 0, errorCode, resultsByTransaction: [] });
    }
    const topics = request.v3AndBelowTopics;
    const respond = (codeOf: (name: string, partition: number) => ErrorCode) =>
      denied<AddPartitionsToTxnResponse>({
        throttleTimeMs: 0,
        resultsByTopicV3AndBelow: topics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode: codeOf(name, partitionIndex) })),
        })),
      });
    if (!access.allows(AclOperation.WRITE, AclResourceType.TRANSACTIONAL_ID, request.v3AndBelowTransactionalId)) {
      return respond(() => ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }
    const isRefused = ({ name, partitions }: (typeof topics)[number]): boolean =>
      !access.allows(AclOperation.WRITE, AclResourceType.TOPIC, name, true, () => partitions.length);
    const refused = new Set(topics.filter(isRefused).map(({ name }) => name));
    if (refused.size === 0) return null;
    // One partition that cannot be added prevents the others.
    return respond((name, partition) => {
      if (refused.has(name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      const exists = node.image.topicByName(name)?.partitions[partition] !== undefined;
      return exists ? ErrorCode.OPERATION_NOT_ATTEMPTED : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    });
  },
  async handle(node, request, { apiVersion }): Promise<AddPartitionsToTxnResponse> {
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
