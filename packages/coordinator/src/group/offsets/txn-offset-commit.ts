/** TxnOffsetCommit (KIP-98, KIP-447): offsets that count when their transaction commits. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '@millrace/protocol/messages/txn-offset-commit';
import type { OffsetCommitRecord } from '../../records.js';
import type { ClassicGroup } from '../classic/classic-group.js';
import { validateGeneration } from '../classic/members.js';
import type { Decision, GroupContext } from '../decision.js';
import type { GroupConfig } from '../group-config.js';
import type { Groups } from '../groups.js';
import { validateTransactionalCommit } from './offset-access.js';
import { validatePartition } from './offset-commit.js';
import { offsetRecord } from './offset-records.js';

type Request = Decoded<TxnOffsetCommitRequest>;

/** From this version on an unknown group and an old member epoch have their own error codes. */
const FIRST_VERSION_WITH_NOT_FOUND = 6;

export function txnOffsetCommit(config: GroupConfig, groups: Groups, request: Request, context: GroupContext): Decision {
  const groupError = validate(groups, request, context.apiVersion);
  const records: OffsetCommitRecord[] = [];
  const topics: TxnOffsetCommitResponse['topics'] = request.topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map((partition) => {
      const errorCode = groupError === ErrorCode.NONE ? validatePartition(config, partition) : groupError;
      if (errorCode === ErrorCode.NONE) {
        const offset = {
          offset: partition.committedOffset,
          leaderEpoch: partition.committedLeaderEpoch,
          metadata: partition.committedMetadata,
          commitTimestampMs: context.now,
          expireTimestampMs: -1,
          topicId,
        };
        records.push(offsetRecord(request.groupId, name, partition.partitionIndex, offset));
      }
      return { partitionIndex: partition.partitionIndex, errorCode };
    }),
  }));
  const { producerId, producerEpoch } = request;
  const body: TxnOffsetCommitResponse = { throttleTimeMs: 0, topics };
  return { records, events: [], responses: [{ token: context.token, body }], deadlines: [], producer: { producerId, producerEpoch } };
}

function validate(groups: Groups, request: Request, apiVersion: number): ErrorCode {
  if (request.groupId === '') return ErrorCode.INVALID_GROUP_ID;
  const unknownGroup = apiVersion >= FIRST_VERSION_WITH_NOT_FOUND ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION;
  const other = groups.logged(request.groupId);
  if (other !== null && other.type !== 'share') {
    const error = validateTransactionalCommit(other, request, request.topics);
    const isNewToClient = error === ErrorCode.STALE_MEMBER_EPOCH && apiVersion < FIRST_VERSION_WITH_NOT_FOUND;
    return isNewToClient ? ErrorCode.ILLEGAL_GENERATION : error;
  }
  const group = groups.classic(request.groupId);
  if (group === null) return other === null && request.generationIdOrMemberEpoch < 0 ? ErrorCode.NONE : unknownGroup;
  return validateMemberOf(group, request);
}

/** Before version 3 the request does not name a member, so it cannot be fenced. The epoch of the producer does that. */
function validateMemberOf(group: ClassicGroup, request: Request): ErrorCode {
  const { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId } = request;
  if (generationId < 0 && (group.state === 'Empty' || (memberId === '' && groupInstanceId === null))) return ErrorCode.NONE;
  return validateGeneration(group, request, generationId);
}
