/** What OffsetCommit and TxnOffsetCommit share. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import type { OffsetCommitResponse, OffsetCommitResponseOffsetCommitResponseTopic } from '@millrace/protocol/messages/offset-commit';
import { type GuardContext, onGroup, onTopics, requestedName, type Screened } from '../../access/guard.js';
import type { Access } from '../../access/node-authorizer.js';
import type { BrokerServices } from '../services.js';

interface CommitTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly { readonly partitionIndex: number }[];
}

type Commit = { groupId: string; topics: CommitTopic[] };
type CommitResponse = OffsetCommitResponse & { throttleTimeMs: number };
type PartitionResponse = OffsetCommitResponseOffsetCommitResponseTopic['partitions'][number];

/** The client must be allowed to read the group and each topic. */
export function mayCommit<Request extends Commit>(
  access: Access,
  request: Request,
  context: GuardContext,
): Screened<Request, CommitResponse> | null {
  return (
    onGroup<Request, CommitResponse>(AclOperation.READ, refusedCommit)(access, request, context) ??
    onTopics<Request, CommitResponse>(AclOperation.READ, requestedName, refusedTopic)(access, request, context)
  );
}

export function refusedCommit(errorCode: number, { topics }: Commit): CommitResponse {
  return { throttleTimeMs: 0, topics: topics.map((topic) => refusedTopic(topic, errorCode)) };
}

function refusedTopic({ name, topicId, partitions }: CommitTopic, errorCode: number): CommitResponse['topics'][number] {
  return { name, topicId, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) };
}

/** Splits a topic into the partitions that exist, for the coordinator, and those that are refused. Adds the topic's name and ID. */
export function splitTopic<T extends CommitTopic>(
  node: BrokerServices,
  requested: T,
  byId: boolean,
): { topic: T; refused: PartitionResponse[] } {
  const found = byId ? node.image.topicById(requested.topicId) : node.image.topicByName(requested.name);
  if (found === undefined) {
    const errorCode = byId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return {
      topic: { ...requested, partitions: [] },
      refused: requested.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    };
  }
  const isThere = (partitionIndex: number) => found.partitions[partitionIndex] !== undefined;
  const partitions = requested.partitions.filter(({ partitionIndex }) => isThere(partitionIndex));
  const refused = requested.partitions
    .filter(({ partitionIndex }) => !isThere(partitionIndex))
    .map(({ partitionIndex }) => ({ partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }));
  return { topic: { ...requested, name: found.name, topicId: found.id, partitions }, refused };
}
