/** Lets the share coordinators begin and delete the state of a group's partitions, and tells the group coordinator what became of it. */
import type { GroupContext, NamedPartitions, ShareStateInitialization } from '@millrace/coordinator';
import { ErrorCode } from '@millrace/protocol';
import { deleteShareState, initializeShareState, requestShareState } from '../coordinators/share-state.js';
import type { BrokerServices } from '../node/broker-services.js';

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

export async function beginShareStates(
  node: BrokerServices,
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
  node: BrokerServices,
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
