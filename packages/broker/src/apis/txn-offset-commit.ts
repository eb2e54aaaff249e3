/** TxnOffsetCommit (KIP-98, KIP-447, KIP-890): the offsets of a group as part of a transaction. */
import { AclOperation, AclResourceType, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import {
  txnOffsetCommitApi,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponse,
} from '@millrace/protocol/messages/txn-offset-commit';
import { denied } from '../access/guard.js';
import { clientErrorCode, isInTransaction, joinTransaction } from '../coordinators/transaction-partitions.js';
import { GROUP_METADATA_TOPIC } from '../internal-topics.js';
import type { BrokerServices } from './services.js';
import { findPartition } from '../replication/find-partition.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import { mayCommit, refusedCommit, splitTopic } from './shared/offset-commits.js';

type Request = Decoded<TxnOffsetCommitRequest>;

const FIRST_VERSION_WITH_TOPIC_IDS = 6;
/** From this version on the client does not send AddOffsetsToTxn. */
const FIRST_VERSION_THAT_ADDS = 5;
const FIRST_VERSION_WITH_ABORTABLE = 4;

export const txnOffsetCommit: AnyHandler = handler(txnOffsetCommitApi, {
  permission: (access, request, context) =>
    access.allows(AclOperation.WRITE, AclResourceType.TRANSACTIONAL_ID, request.transactionalId)
      ? mayCommit(access, request, context)
      : denied(refusedCommit(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, request)),
  async handle(node, request, context): Promise<TxnOffsetCommitResponse> {
    const split = request.topics.map((topic) => splitTopic(node, topic, context.apiVersion >= FIRST_VERSION_WITH_TOPIC_IDS));
    const known = split.flatMap(({ topic }) => (topic.partitions.length > 0 ? [topic] : []));
    const committed = known.length === 0 ? { topics: [] } : await commitKnown(node, { ...request, topics: known }, context);
    // The coordinator returns its topics in the given order. Add the partitions that were refused here.
    const inOrder = committed.topics[Symbol.iterator]();
    const topics = split.map(({ topic, refused }) => {
      const response = topic.partitions.length > 0 ? inOrder.next().value : undefined;
      return { name: topic.name, topicId: topic.topicId, partitions: [...(response?.partitions ?? []), ...refused] };
    });
    return { throttleTimeMs: 0, topics };
  },
});

async function commitKnown(node: BrokerServices, request: Request, context: RequestContext): Promise<TxnOffsetCommitResponse> {
  const failure = (errorCode: number): TxnOffsetCommitResponse => refusedCommit(errorCode, request);
  if (request.groupId === '') return failure(ErrorCode.INVALID_GROUP_ID);
  const commit = (): Promise<TxnOffsetCommitResponse> =>
    node.groups.handle(request.groupId, (core, means) => core.txnOffsetCommit(request, groupContext(context, means)), failure);
  const partition = findPartition(node, GROUP_METADATA_TOPIC, node.groups.partitionFor(request.groupId));
  if (typeof partition === 'number') return failure(ErrorCode.NOT_COORDINATOR);
  const verifyOnly = context.apiVersion < FIRST_VERSION_THAT_ADDS;
  const client = {
    supportsLevel2: !verifyOnly,
    knowsAbortable: context.apiVersion >= FIRST_VERSION_WITH_ABORTABLE,
    retriableErrorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  };
  if ((verifyOnly && !node.settings.verifiesTransactions) || isInTransaction(partition, request)) return commit();
  return joinTransaction(node, request, [partition], verifyOnly, (errorCodeOf) => {
    const errorCode = errorCodeOf(partition);
    return errorCode === ErrorCode.NONE ? commit() : failure(clientErrorCode(errorCode, client));
  });
}
