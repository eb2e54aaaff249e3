/** Lets the share coordinators begin and delete the state of a group's partitions, and tells the group coordinator what became of it. */
import type { GroupContext, NamedPartitions, ShareOffsetsRefusal, ShareStateInitialization } from '@millrace/coordinator';
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type { GroupCoordinators } from '../coordinators/group-coordinators.js';
import { deleteShareState, initializeShareState, requestShareState, type ShareStateParts } from '../coordinators/share-state.js';

type Given = Pick<GroupContext, 'now' | 'random' | 'token'>;

/** For requests that the broker makes itself. */
export function ownContext(given: Given): GroupContext {
  return { ...given, clientId: '', clientHost: '', apiVersion: 0 };
}

export interface StateResult {
  readonly topicId: string;
  readonly partition: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

interface GroupStateParts extends ShareStateParts {
  readonly groups: GroupCoordinators;
}

export async function beginShareStates(
  node: GroupStateParts,
  groupId: string,
  initializations: readonly ShareStateInitialization[],
): Promise<StateResult[]> {
  const results = await Promise.all(
    initializations.map(async ({ topicId, partition, stateEpoch, startOffset }): Promise<StateResult> => {
      const key = { groupId, topicId, partition };
      const { errorCode, errorMessage } = await requestShareState(node, initializeShareState, key, { partition, stateEpoch, startOffset });
      return { topicId, partition, errorCode: errorCode ?? ErrorCode.NONE, errorMessage: errorMessage ?? null };
    }),
  );
  const initialized = results.map(({ errorCode, ...one }) => ({ ...one, isSuccessful: errorCode === ErrorCode.NONE }));
  // If this fails, the next heartbeats ask the share coordinator again.
  await node.groups.handle(
    groupId,
    (core, given) => core.shareStateInitialized(groupId, initialized, ownContext(given)),
    () => null,
  );
  return results;
}

/** The share coordinator also deletes the state of a deleted topic. */
function isGone(errorCode: number | undefined): boolean {
  return errorCode === ErrorCode.NONE || errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** Returns an error code for each topic. */
export async function deleteShareStates(
  node: GroupStateParts,
  groupId: string,
  topics: ReadonlyMap<string, NamedPartitions>,
): Promise<Map<string, number>> {
  const errors = new Map<string, number>();
  const deletions = [...topics].map(async ([topicId, { partitions }]) => {
    const results = await Promise.all(
      [...partitions].map((partition) => requestShareState(node, deleteShareState, { groupId, topicId, partition }, { partition })),
    );
    errors.set(topicId, results.find(({ errorCode }) => !isGone(errorCode))?.errorCode ?? ErrorCode.NONE);
  });
  await Promise.all(deletions);
  const deleted = new Set([...errors].filter(([, errorCode]) => errorCode === ErrorCode.NONE).map(([topicId]) => topicId));
  await node.groups.handle(
    groupId,
    (core, given) => core.shareOffsetsDeleted(groupId, deleted, ownContext(given)),
    () => null,
  );
  return errors;
}

/**
 * Deletes what a group has processed of these topics, or of all. Returns an error code for each topic that the group knows, or the reason
 * why the group cannot be changed.
 */
export async function deleteShareGroupStates(
  node: GroupStateParts,
  groupId: string,
  topicIds: ReadonlySet<string> | null,
): Promise<Map<string, number> | ShareOffsetsRefusal> {
  const found = await node.groups.handle<Map<string, NamedPartitions> | ShareOffsetsRefusal>(
    groupId,
    (core, given) => core.deleteShareOffsets(groupId, topicIds, ownContext(given)),
    (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
  );
  return found instanceof Map ? deleteShareStates(node, groupId, found) : found;
}
