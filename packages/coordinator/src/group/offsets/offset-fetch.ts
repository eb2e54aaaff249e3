/** OffsetFetch: returns committed offsets. A missing one is returned as -1, without an error. */
import { type Decoded, ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import type { OffsetFetchRequest, OffsetFetchResponse } from '@millrace/protocol/messages/offset-fetch';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import { validateFetch } from './offset-access.js';
import type { CommittedOffset } from './offset-store.js';

type Request = Decoded<OffsetFetchRequest>;
type FetchedGroup = NonNullable<OffsetFetchResponse['groups']>[number];
type FetchedTopic = NonNullable<FetchedGroup['topics']>[number];
type FetchedPartition = NonNullable<FetchedTopic['partitions']>[number];

interface TopicToFetch {
  readonly name: string;
  readonly topicId: string;
  readonly partitionIndexes: readonly number[];
}

/** From this version on a request can name several groups. */
const FIRST_VERSION_WITH_GROUPS = 8;

/** Returns the ID of the topic that has this name now, or ZERO_UUID. */
type TopicIdOf = (topic: string) => string;

export function offsetFetch(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  const { requireStable } = request;
  const topics = environment.topics();
  const topicIdOf: TopicIdOf = (topic) => topics.byName(topic)?.id ?? ZERO_UUID;
  if (context.apiVersion >= FIRST_VERSION_WITH_GROUPS) {
    const fetched = request.groups.map((group) => {
      const errorCode = validate(groups, group.groupId, group.memberId, group.memberEpoch);
      const offsets = errorCode === ErrorCode.NONE ? fetch(groups, group.groupId, group.topics, requireStable, topicIdOf) : [];
      return { groupId: group.groupId, topics: offsets, errorCode };
    });
    return respondOnly(context, responseOf({ groups: fetched }));
  }
  const wanted = request.topics?.map(({ name, partitionIndexes }) => ({ name, topicId: ZERO_UUID, partitionIndexes })) ?? null;
  const fetched = fetch(groups, request.groupId, wanted, requireStable, topicIdOf).map(({ name = '', partitions }) => ({
    name,
    partitions,
  }));
  return respondOnly(context, responseOf({ topics: fetched }));
}

function responseOf(fields: Pick<OffsetFetchResponse, 'groups' | 'topics'>): OffsetFetchResponse {
  return { throttleTimeMs: 0, topics: fields.topics ?? [], errorCode: ErrorCode.NONE, groups: fields.groups ?? [] };
}

function validate(groups: Groups, groupId: string, memberId: string | null, memberEpoch: number): ErrorCode {
  const group = groups.logged(groupId);
  return group === null || group.type === 'share' ? ErrorCode.NONE : validateFetch(group, memberId, memberEpoch);
}

function fetch(
  groups: Groups,
  groupId: string,
  wanted: readonly TopicToFetch[] | null,
  requireStable: boolean,
  topicIdOf: TopicIdOf,
): FetchedTopic[] {
  const { offsets } = groups;
  return (wanted ?? allTopics(groups, groupId, topicIdOf)).map(({ name, topicId, partitionIndexes }) => {
    const currentId = topicId === ZERO_UUID ? topicIdOf(name) : topicId;
    const partitions = partitionIndexes.map((partition) => {
      if (requireStable && offsets.hasPending(groupId, name, partition)) return missing(partition, ErrorCode.UNSTABLE_OFFSET_COMMIT);
      const committed = offsets.get(groupId, name, partition);
      return committed === undefined || isStale(committed, currentId) ? missing(partition, ErrorCode.NONE) : found(partition, committed);
    });
    return { name, topicId, partitions };
  });
}

function allTopics({ offsets }: Groups, groupId: string, topicIdOf: TopicIdOf): TopicToFetch[] {
  const topics: TopicToFetch[] = [];
  for (const [name, partitions] of offsets.of(groupId) ?? []) {
    const topicId = topicIdOf(name);
    const partitionIndexes = [...partitions].flatMap(([partition, committed]) => (isStale(committed, topicId) ? [] : [partition]));
    if (partitionIndexes.length > 0) topics.push({ name, topicId, partitionIndexes });
  }
  return topics;
}

/**
 * Whether the offset was committed for a deleted topic whose name another topic has now. A crash between the deletion of a topic
 * and that of its offsets leaves such offsets behind; a consumer that started there would skip records.
 */
function isStale(committed: CommittedOffset, topicId: string): boolean {
  return committed.topicId !== ZERO_UUID && topicId !== ZERO_UUID && committed.topicId !== topicId;
}

function missing(partitionIndex: number, errorCode: ErrorCode): FetchedPartition {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode };
}

function found(partitionIndex: number, committed: CommittedOffset): FetchedPartition {
  const { offset, leaderEpoch, metadata } = committed;
  return { partitionIndex, committedOffset: offset, committedLeaderEpoch: leaderEpoch, metadata, errorCode: ErrorCode.NONE };
}
