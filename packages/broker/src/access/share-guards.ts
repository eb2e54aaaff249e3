/** Guards of the APIs of share groups. */
import { AclOperation, AclResourceType, ErrorCode, errorMessage, ZERO_UUID } from '@millrace/protocol';
import type { AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse } from '@millrace/protocol/messages/alter-share-group-offsets';
import type {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
} from '@millrace/protocol/messages/delete-share-group-offsets';
import type {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from '@millrace/protocol/messages/describe-share-group-offsets';
import type {
  InitializeShareGroupStateRequest,
  InitializeShareGroupStateResponse,
} from '@millrace/protocol/messages/initialize-share-group-state';
import type { ShareAcknowledgeRequest, ShareAcknowledgeResponse } from '@millrace/protocol/messages/share-acknowledge';
import { type AnyGuard, denied, guard, ofNodes, split } from './guard.js';

const { DELETE, DESCRIBE, READ } = AclOperation;
const { GROUP, TOPIC } = AclResourceType;

const failure = (errorCode: ErrorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: errorMessage(errorCode), responses: [] });
const hiddenTopic = { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: errorMessage(ErrorCode.TOPIC_AUTHORIZATION_FAILED) };

/** Adds errors of topics to the results, unless the handler refused the whole request. */
function withErrors<Result>(response: Results<Result> | null, errors: readonly Result[]): Results<Result> {
  if (response !== null && response.errorCode !== ErrorCode.NONE) return response;
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, ...response, responses: [...(response?.responses ?? []), ...errors] };
}

interface Results<Result> {
  throttleTimeMs: number;
  errorCode: number;
  responses: Result[];
}

/** ShareFetch and ShareAcknowledge. Their handlers check the topics, because a session has more than the request names. */
export const shareSessionGuard: AnyGuard = guard<ShareAcknowledgeRequest, ShareAcknowledgeResponse>((access, { groupId }) =>
  access.allows(READ, GROUP, groupId ?? '')
    ? null
    : denied({ ...failure(ErrorCode.GROUP_AUTHORIZATION_FAILED), acquisitionLockTimeoutMs: 0, nodeEndpoints: [] }),
);

export const describeShareGroupOffsetsGuard: AnyGuard = guard<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(
  (access, request) => {
    const mayDescribe = ({ topicName }: { readonly topicName: string }): boolean => access.allows(DESCRIBE, TOPIC, topicName);
    const { allowed: groups, denied: refused } = split(request.groups, ({ groupId }) => access.allows(DESCRIBE, GROUP, groupId));
    const parts = groups.map((group) => ({ group, ...split(group.topics ?? [], mayDescribe) }));
    return {
      request: { ...request, groups: parts.map(({ group, allowed }) => ({ ...group, topics: group.topics && allowed })) },
      complete: (response) => ({
        throttleTimeMs: 0,
        groups: [
          ...(response?.groups ?? []).map((found, index) => {
            const { group, denied: hidden } = parts[index]!;
            if (found.errorCode !== ErrorCode.NONE) return found;
            // Topics that the client did not name are left out.
            if (group.topics === null) return { ...found, topics: found.topics.filter(mayDescribe) };
            const errors = hidden.map(({ topicName, partitions }) => ({
              topicName,
              topicId: ZERO_UUID,
              partitions: partitions.map((partitionIndex) => ({ partitionIndex, startOffset: -1, leaderEpoch: 0, ...hiddenTopic })),
            }));
            return { ...found, topics: [...found.topics, ...errors] };
          }),
          ...refused.map(({ groupId }) => ({ groupId, topics: [], errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED })),
        ],
      }),
    };
  },
);

export const alterShareGroupOffsetsGuard: AnyGuard = guard<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(
  (access, request) => {
    if (!access.allows(READ, GROUP, request.groupId)) return denied(failure(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    const { allowed, denied: refused } = split(request.topics, ({ topicName }) => access.allows(READ, TOPIC, topicName));
    if (refused.length === 0) return null;
    const errors = refused.map(({ topicName, partitions }) => ({
      topicName,
      topicId: ZERO_UUID,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...hiddenTopic })),
    }));
    return {
      // The handler also runs without topics, because it checks the group.
      request: { ...request, topics: allowed },
      complete: (response) => withErrors(response, errors),
    };
  },
);

export const deleteShareGroupOffsetsGuard: AnyGuard = guard<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(
  (access, request) => {
    if (!access.allows(DELETE, GROUP, request.groupId)) return denied(failure(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    const { allowed, denied: refused } = split(request.topics, ({ topicName }) => access.allows(READ, TOPIC, topicName));
    if (refused.length === 0) return null;
    const errors = refused.map(({ topicName }) => ({ topicName, topicId: ZERO_UUID, ...hiddenTopic }));
    return {
      request: allowed.length === 0 ? null : { ...request, topics: allowed },
      complete: (response) => withErrors(response, errors),
    };
  },
);

/** The APIs of the share coordinator, which other brokers use. Their responses have the same form where they report errors. */
export const shareGroupStateGuard: AnyGuard = ofNodes<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>(
  ({ topics }, errorCode) => ({
    results: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => ({
        partition,
        errorCode,
        errorMessage: errorMessage(errorCode),
        stateEpoch: 0,
        leaderEpoch: 0,
        startOffset: 0,
        stateBatches: [],
      })),
    })),
  }),
);
