/** The requests that begin, reset and delete what a share group has processed. The share coordinator carries them out. */
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type { CoordinatorRecord } from '../../records.js';
import { type Decision, type GroupContext, respondOnly } from '../decision.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import type { ShareStateInitialization } from './heartbeat.js';
import { type NamedPartitions, type ShareGroup, statesRecord, withoutPartitions, withPartitions } from './share-group.js';

export interface ShareOffsetsRefusal {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Responds with the partitions to begin, or with a {@link ShareOffsetsRefusal}. The group must have no members. */
export function alterShareOffsets(
  environment: GroupEnvironment,
  groups: Groups,
  groupId: string,
  offsets: readonly { readonly topicId: string; readonly partition: number; readonly startOffset: number }[],
  context: GroupContext,
): Decision {
  const group = groups.share(groupId);
  if (group === null && (groups.logged(groupId) !== null || groups.classic(groupId) !== null)) return refuse(context, notFound(groupId));
  if (group?.hasMembers === true) return refuse(context, failure(ErrorCode.NON_EMPTY_GROUP));
  const topics = namedTopics(environment, offsets);
  const states = group?.states ?? { initializing: new Map(), initialized: new Map(), deleting: new Map() };
  const deleting = new Map([...states.deleting].filter(([topicId]) => !topics.has(topicId)));
  const record = statesRecord(groupId, { ...states, initializing: withPartitions(states.initializing, topics), deleting });
  const initialize: ShareStateInitialization[] = offsets.map((offset) => ({ ...offset, stateEpoch: group?.epoch ?? 0 }));
  return { ...respondOnly(context, initialize), records: [record] };
}

/** The share coordinator has begun these partitions, or has failed to. Responds with null. */
export function shareStateInitialized(
  environment: GroupEnvironment,
  groups: Groups,
  groupId: string,
  initialized: readonly { readonly topicId: string; readonly partition: number; readonly isSuccessful: boolean }[],
  context: GroupContext,
): Decision {
  const group = groups.share(groupId);
  if (group === null) return respondOnly(context, null);
  const { states } = group;
  const successful = namedTopics(
    environment,
    initialized.filter(({ isSuccessful }) => isSuccessful),
  );
  const initializing = withoutPartitions(states.initializing, namedTopics(environment, initialized));
  const record = statesRecord(groupId, { ...states, initializing, initialized: withPartitions(states.initialized, successful) });
  return { ...respondOnly(context, null), records: [record] };
}

/** Marks topics whose state is deleted next. Without `topicIds` these are all. Responds with their partitions, or with a refusal. */
export function deleteShareOffsets(
  environment: GroupEnvironment,
  groups: Groups,
  groupId: string,
  topicIds: ReadonlySet<string> | null,
  context: GroupContext,
): Decision {
  const group = groups.share(groupId);
  if (group === null) return refuse(context, notFound(groupId));
  if (group.hasMembers) return refuse(context, failure(ErrorCode.NON_EMPTY_GROUP));
  const { states } = group;
  const isNamed = ([topicId]: [string, unknown]): boolean => topicIds === null || topicIds.has(topicId);
  const found = new Map([...withPartitions(states.initialized, states.initializing)].filter(isNamed));
  // An earlier attempt may have failed, and the partitions are not in the log any more.
  for (const [topicId, name] of [...states.deleting].filter(isNamed)) {
    const partitionCount = environment.topics().byId(topicId)?.partitionCount ?? 0;
    found.set(topicId, { name, partitions: new Set(Array.from({ length: partitionCount }, (_, index) => index)) });
  }
  const left = (topics: ReadonlyMap<string, NamedPartitions>): Map<string, NamedPartitions> =>
    new Map([...topics].filter(([topicId]) => !found.has(topicId)));
  const deleting = new Map([...states.deleting, ...[...found].map(([topicId, { name }]) => [topicId, name] as const)]);
  const record = statesRecord(groupId, { initializing: left(states.initializing), initialized: left(states.initialized), deleting });
  return { ...respondOnly(context, found), records: [record] };
}

/** The share coordinator has deleted the state of these topics. Responds with null. */
export function shareOffsetsDeleted(groups: Groups, groupId: string, topicIds: ReadonlySet<string>, context: GroupContext): Decision {
  const group = groups.share(groupId);
  if (group === null) return respondOnly(context, null);
  const deleting = new Map([...group.states.deleting].filter(([topicId]) => !topicIds.has(topicId)));
  return { ...respondOnly(context, null), records: [statesRecord(groupId, { ...group.states, deleting })] };
}

/** Responds with the partitions that the share coordinator has, by topic ID. */
export function initializedPartitions(groups: Groups, groupId: string, context: GroupContext): Decision {
  return respondOnly(context, groups.share(groupId)?.states.initialized ?? new Map());
}

/** Forgets the partitions of deleted topics. */
export function shareTopicDeleted(groups: Groups, topicId: string): CoordinatorRecord[] {
  const shared = [...groups.loggedGroups()].filter((group): group is ShareGroup => group.type === 'share');
  return shared.flatMap(({ groupId, states }) => {
    const others = <T>(topics: ReadonlyMap<string, T>): Map<string, T> => new Map([...topics].filter(([id]) => id !== topicId));
    const next = { initializing: others(states.initializing), initialized: others(states.initialized), deleting: others(states.deleting) };
    const has = states.initializing.has(topicId) || states.initialized.has(topicId) || states.deleting.has(topicId);
    return has ? [statesRecord(groupId, next)] : [];
  });
}

function namedTopics(
  environment: GroupEnvironment,
  partitions: readonly { readonly topicId: string; readonly partition: number }[],
): Map<string, NamedPartitions> {
  const topics = new Map<string, { name: string; partitions: Set<number> }>();
  for (const { topicId, partition } of partitions) {
    const topic = topics.get(topicId) ?? { name: environment.topics().byId(topicId)?.name ?? '<UNKNOWN>', partitions: new Set() };
    topics.set(topicId, topic);
    topic.partitions.add(partition);
  }
  return topics;
}

function notFound(groupId: string): ShareOffsetsRefusal {
  return { errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: `Share group ${groupId} not found.` };
}

function failure(errorCode: number): ShareOffsetsRefusal {
  return { errorCode, errorMessage: errorMessage(errorCode) };
}

function refuse(context: GroupContext, refusal: ShareOffsetsRefusal): Decision {
  return respondOnly(context, refusal);
}
