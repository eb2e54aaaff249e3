/** Which requests may commit and fetch the offsets of a consumer or streams group. */
import { ErrorCode } from '@millrace/protocol/internal';
import type { Committer, LoggedGroup } from '../logged-group.js';

interface Request {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationIdOrMemberEpoch: number;
}

type Topics = readonly {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly { readonly partitionIndex: number }[];
}[];

/** From this version on OffsetCommit can name the epoch of a member. */
const FIRST_VERSION_WITH_EPOCHS = 9;

/** Returns NONE if the member may commit all these offsets. */
export function validateCommit(group: LoggedGroup, request: Request, topics: Topics, apiVersion: number): ErrorCode {
  const member = group.committer(request.memberId);
  if (request.generationIdOrMemberEpoch < 0 && !group.hasMembers) return ErrorCode.NONE;
  if (member?.isClassic === false && apiVersion < FIRST_VERSION_WITH_EPOCHS) return ErrorCode.UNSUPPORTED_VERSION;
  return validateEpochs(member, request.generationIdOrMemberEpoch, topics);
}

/** Old producers do not name a member. The epoch of the producer fences them. */
export function validateTransactionalCommit(group: LoggedGroup, request: Request, topics: Topics): ErrorCode {
  const { generationIdOrMemberEpoch: epoch, memberId, groupInstanceId } = request;
  if (epoch < 0 && !group.hasMembers) return ErrorCode.NONE;
  if (epoch === -1 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
  return validateEpochs(group.committer(memberId), epoch, topics);
}

/**
 * A member that has not heard of its new epoch yet may still commit the partitions that it had in the old one (KIP-1251). So a commit
 * is not lost because a heartbeat overtook it.
 */
function validateEpochs(member: Committer | undefined, epoch: number, topics: Topics): ErrorCode {
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (epoch === member.epoch) return ErrorCode.NONE;
  const ownsAll = topics.every((topic) =>
    topic.partitions.every(({ partitionIndex }) => epoch >= member.ownedSince(topic, partitionIndex)),
  );
  return epoch < member.epoch && ownsAll ? ErrorCode.NONE : wrongEpoch(member);
}

/** @param memberId null for a client that is not a member, such as a tool */
export function validateFetch(group: LoggedGroup, memberId: string | null, epoch: number): ErrorCode {
  if (memberId === null && epoch < 0) return ErrorCode.NONE;
  const member = group.committer(memberId ?? '');
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return epoch === member.epoch ? ErrorCode.NONE : wrongEpoch(member);
}

function wrongEpoch({ isClassic }: Committer): ErrorCode {
  return isClassic ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
}
