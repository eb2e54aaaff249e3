/** Guards of the APIs of groups and transactions. */
import { AclOperation, AclResourceType, type Decoded, ErrorCode, errorMessage } from '@millrace/protocol';
import type { AddOffsetsToTxnRequest, AddOffsetsToTxnResponse } from '@millrace/protocol/messages/add-offsets-to-txn';
import type { AddPartitionsToTxnRequest, AddPartitionsToTxnResponse } from '@millrace/protocol/messages/add-partitions-to-txn';
import type {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
  ConsumerGroupDescribeResponseAssignment,
} from '@millrace/protocol/messages/consumer-group-describe';
import type { ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse } from '@millrace/protocol/messages/consumer-group-heartbeat';
import type { DeleteGroupsRequest, DeleteGroupsResponse } from '@millrace/protocol/messages/delete-groups';
import type { DescribeGroupsRequest, DescribeGroupsResponse } from '@millrace/protocol/messages/describe-groups';
import type { DescribeTransactionsRequest, DescribeTransactionsResponse } from '@millrace/protocol/messages/describe-transactions';
import type { EndTxnRequest, EndTxnResponse } from '@millrace/protocol/messages/end-txn';
import type { FindCoordinatorRequest, FindCoordinatorResponse } from '@millrace/protocol/messages/find-coordinator';
import type { InitProducerIdRequest, InitProducerIdResponse } from '@millrace/protocol/messages/init-producer-id';
import type { JoinGroupRequest, JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import type { ListGroupsRequest, ListGroupsResponse } from '@millrace/protocol/messages/list-groups';
import type { ListTransactionsRequest, ListTransactionsResponse } from '@millrace/protocol/messages/list-transactions';
import type { OffsetCommitRequest, OffsetCommitResponse } from '@millrace/protocol/messages/offset-commit';
import type { OffsetDeleteRequest, OffsetDeleteResponse } from '@millrace/protocol/messages/offset-delete';
import type { OffsetFetchRequest, OffsetFetchResponse } from '@millrace/protocol/messages/offset-fetch';
import type { TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '@millrace/protocol/messages/txn-offset-commit';
import { type AnyGuard, checkTopics, denied, deniedCode, guard, type GuardContext, onGroup, split } from './guard.js';
import type { Access } from './node-authorizer.js';
import { topicName } from './topic-guards.js';

const { DELETE, DESCRIBE, IDEMPOTENT_WRITE, READ, WRITE, CLUSTER_ACTION } = AclOperation;
const { CLUSTER, GROUP, TOPIC, TRANSACTIONAL_ID } = AclResourceType;

export const joinGroupGuard: AnyGuard = onGroup<JoinGroupRequest, JoinGroupResponse>(READ, (_, errorCode, { apiVersion }) => ({
  errorCode,
  // Nullable since version 7.
  protocolName: apiVersion >= 7 ? null : '',
  leader: '',
  memberId: '',
  members: [],
}));

interface CommitTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly { readonly partitionIndex: number }[];
}

const refuseCommit = ({ name, topicId, partitions }: CommitTopic, errorCode: ErrorCode) => ({
  name,
  topicId,
  partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
});

export const offsetCommitGuard: AnyGuard = guard<OffsetCommitRequest, OffsetCommitResponse>((access, request, context) => {
  if (!access.allows(READ, GROUP, request.groupId)) {
    return denied({ topics: request.topics.map((topic) => refuseCommit(topic, ErrorCode.GROUP_AUTHORIZATION_FAILED)) });
  }
  return checkTopics(
    {
      operation: READ,
      topicsOf: ({ topics }) => topics,
      nameOf: topicName,
      withTopics: (all, topics) => ({ ...all, topics }),
      refuse: refuseCommit,
      add: (response: OffsetCommitResponse | null, refused) => ({ ...response, topics: [...(response?.topics ?? []), ...refused] }),
    },
    access,
    request,
    context,
  );
});

export const txnOffsetCommitGuard: AnyGuard = guard<TxnOffsetCommitRequest, TxnOffsetCommitResponse>((access, request, context) => {
  const mayWrite = access.allows(WRITE, TRANSACTIONAL_ID, request.transactionalId);
  if (!mayWrite || !access.allows(READ, GROUP, request.groupId)) {
    const errorCode = mayWrite ? ErrorCode.GROUP_AUTHORIZATION_FAILED : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    return denied({ throttleTimeMs: 0, topics: request.topics.map((topic) => refuseCommit(topic, errorCode)) });
  }
  return checkTopics(
    {
      operation: READ,
      topicsOf: ({ topics }) => topics,
      nameOf: topicName,
      withTopics: (all, topics) => ({ ...all, topics }),
      refuse: refuseCommit,
      add: (response: TxnOffsetCommitResponse | null, refused) => ({
        throttleTimeMs: 0,
        topics: [...(response?.topics ?? []), ...refused],
      }),
    },
    access,
    request,
    context,
  );
});

const noOffset = (partitionIndex: number, errorCode: ErrorCode) => ({
  partitionIndex,
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode,
});

/** One group before version 8, then several. Topics that the client may not describe are left out if it did not name them. */
export const offsetFetchGuard: AnyGuard = guard<OffsetFetchRequest, OffsetFetchResponse>((access, request, context) => {
  const mayDescribe = (topic: { name?: string | undefined; topicId?: string | undefined }): boolean => {
    const name = context.apiVersion >= 10 ? context.node.image.topicById(topic.topicId ?? '')?.name : topic.name;
    return name === undefined || access.allows(DESCRIBE, TOPIC, name);
  };
  const refuse = <T extends { partitionIndexes: number[] }>(topic: T) => ({
    ...topic,
    partitions: topic.partitionIndexes.map((index) => noOffset(index, ErrorCode.TOPIC_AUTHORIZATION_FAILED)),
  });
  if (context.apiVersion < 8) {
    if (!access.allows(DESCRIBE, GROUP, request.groupId)) {
      const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
      const partitionsOf = (indexes: readonly number[]) => indexes.map((index) => noOffset(index, errorCode));
      const topics =
        context.apiVersion >= 2
          ? []
          : (request.topics ?? []).map(({ name, partitionIndexes }) => ({ name, partitions: partitionsOf(partitionIndexes) }));
      return denied({ errorCode, topics });
    }
    const { allowed, denied: refused } = split(request.topics ?? [], mayDescribe);
    const topics = request.topics === null ? null : allowed;
    return {
      request: { ...request, topics },
      complete: (response) => {
        if (response?.errorCode !== undefined && response.errorCode !== ErrorCode.NONE) return response;
        const found = (response?.topics ?? []).filter((topic) => request.topics !== null || mayDescribe(topic));
        return { ...response, topics: [...found, ...refused.map(refuse)] };
      },
    };
  }
  const { allowed: groups, denied: hidden } = split(request.groups, ({ groupId }) => access.allows(DESCRIBE, GROUP, groupId));
  const parts = groups.map((group) => ({ group, ...split(group.topics ?? [], mayDescribe) }));
  return {
    request: { ...request, groups: parts.map(({ group, allowed }) => ({ ...group, topics: group.topics === null ? null : allowed })) },
    complete: (response) => ({
      ...response,
      groups: [
        ...(response?.groups ?? []).map((found, index) => {
          const { group, denied: refused } = parts[index]!;
          if (found.errorCode !== undefined && found.errorCode !== ErrorCode.NONE) return found;
          const topics = (found.topics ?? []).filter((topic) => group.topics !== null || mayDescribe(topic));
          return { ...found, topics: [...topics, ...refused.map(refuse)] };
        }),
        ...hidden.map(({ groupId }) => ({ groupId, topics: [], errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED })),
      ],
    }),
  };
});

export const offsetDeleteGuard: AnyGuard = guard<OffsetDeleteRequest, OffsetDeleteResponse>((access, request) => {
  if (!access.allows(DELETE, GROUP, request.groupId)) {
    return denied({ errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED, throttleTimeMs: 0, topics: [] });
  }
  const { allowed, denied: refused } = split(request.topics, ({ name }) => access.allows(READ, TOPIC, name));
  if (refused.length === 0) return null;
  const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const errors = refused.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  }));
  return {
    // The handler also runs without topics, because it checks the group.
    request: { ...request, topics: allowed },
    complete: (response) =>
      response === null || response.errorCode !== ErrorCode.NONE
        ? response
        : { ...response, topics: [...(response.topics ?? []), ...errors] },
  };
});

/** The resource that a client needs for each type of coordinator. */
const coordinated: readonly number[] = [GROUP, TRANSACTIONAL_ID, CLUSTER];
const SHARE_COORDINATOR = 2;
const FIRST_VERSION_WITH_SHARE = 6;

export const findCoordinatorGuard: AnyGuard = guard<FindCoordinatorRequest, FindCoordinatorResponse>((access, request, { apiVersion }) => {
  const keyType = apiVersion === 0 ? 0 : request.keyType;
  const type = coordinated[keyType];
  // The handler refuses these types.
  if (type === undefined || (keyType === SHARE_COORDINATOR && apiVersion < FIRST_VERSION_WITH_SHARE)) return null;
  const isAllowed = (key: string): boolean =>
    type === CLUSTER ? access.allowsOnCluster(CLUSTER_ACTION) : access.allows(DESCRIBE, type, key);
  const errorCode = deniedCode(type);
  const nowhere = { errorCode, errorMessage: errorMessage(errorCode), nodeId: -1, host: '', port: -1 };
  if (apiVersion < 4) return isAllowed(request.key) ? null : denied({ throttleTimeMs: 0, ...nowhere });
  const { allowed, denied: refused } = split(request.coordinatorKeys, isAllowed);
  if (refused.length === 0) return null;
  return {
    request: allowed.length === 0 ? null : { ...request, coordinatorKeys: allowed },
    complete: (response) => ({
      throttleTimeMs: 0,
      coordinators: [...(response?.coordinators ?? []), ...refused.map((key) => ({ key, ...nowhere }))],
    }),
  };
});

export const describeGroupsGuard: AnyGuard = guard<DescribeGroupsRequest, DescribeGroupsResponse>((access, request) => {
  const { allowed, denied: refused } = split(request.groups, (groupId) => access.allows(DESCRIBE, GROUP, groupId));
  const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
  return {
    request: allowed.length === 0 ? null : { ...request, groups: allowed },
    complete: (response) => ({
      ...response,
      groups: [
        ...(response?.groups ?? []).map((group) => withOperations(access, group, request.includeAuthorizedOperations)),
        ...refused.map((groupId) => ({ errorCode, groupId, groupState: '', protocolType: '', protocolData: '', members: [] })),
      ],
    }),
  };
});

export function withOperations<Group extends { errorCode: number; groupId: string }>(
  access: Access,
  group: Group,
  isRequested: boolean,
): Group {
  if (group.errorCode !== ErrorCode.NONE) return group;
  return { ...group, authorizedOperations: access.operationsOn(GROUP, group.groupId, isRequested) };
}

interface DescribedMember {
  readonly assignment: ConsumerGroupDescribeResponseAssignment;
  readonly targetAssignment?: ConsumerGroupDescribeResponseAssignment;
}

/** ConsumerGroupDescribe, and ShareGroupDescribe, whose members have only one assignment. */
export const newGroupDescribeGuard: AnyGuard = guard<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>((access, request) => {
  const { allowed, denied: refused } = split(request.groupIds, (groupId) => access.allows(DESCRIBE, GROUP, groupId));
  const failed = (groupId: string, errorCode: ErrorCode, errorMessage: string | null) => ({
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
  });
  const isVisible = ({ members }: { readonly members: readonly DescribedMember[] }): boolean =>
    members.every(({ assignment, targetAssignment }) =>
      [...assignment.topicPartitions, ...(targetAssignment?.topicPartitions ?? [])].every((topic) =>
        access.allows(DESCRIBE, TOPIC, topic.topicName),
      ),
    );
  const hidden = 'The group has described topic(s) that the client is not authorized to describe.';
  return {
    request: allowed.length === 0 ? null : { ...request, groupIds: allowed },
    complete: (response) => ({
      throttleTimeMs: 0,
      groups: [
        ...(response?.groups ?? []).map((group) =>
          isVisible(group)
            ? withOperations(access, group, request.includeAuthorizedOperations)
            : failed(group.groupId, ErrorCode.TOPIC_AUTHORIZATION_FAILED, hidden),
        ),
        ...refused.map((groupId) => failed(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED, null)),
      ],
    }),
  };
});

export const listGroupsGuard: AnyGuard = guard<ListGroupsRequest, ListGroupsResponse>((access, request) => {
  if (access.allowsOnCluster(DESCRIBE, false)) return null;
  return {
    request,
    complete: (response) =>
      response && { ...response, groups: response.groups.filter(({ groupId }) => access.allows(DESCRIBE, GROUP, groupId, false)) },
  };
});

export const deleteGroupsGuard: AnyGuard = guard<DeleteGroupsRequest, DeleteGroupsResponse>((access, request) => {
  const { allowed, denied: refused } = split(request.groupsNames, (groupId) => access.allows(DELETE, GROUP, groupId));
  if (refused.length === 0) return null;
  const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
  return {
    request: allowed.length === 0 ? null : { ...request, groupsNames: allowed },
    complete: (response) => ({
      throttleTimeMs: 0,
      results: [...(response?.results ?? []), ...refused.map((groupId) => ({ groupId, errorCode }))],
    }),
  };
});

/** ConsumerGroupHeartbeat and ShareGroupHeartbeat. */
export const newHeartbeatGuard: AnyGuard = guard<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>((access, request) => {
  const refused = (errorCode: ErrorCode) =>
    denied<Decoded<ConsumerGroupHeartbeatRequest>, ConsumerGroupHeartbeatResponse>({
      throttleTimeMs: 0,
      errorCode,
      memberEpoch: 0,
      heartbeatIntervalMs: 0,
    });
  if (!access.allows(READ, GROUP, request.groupId)) return refused(ErrorCode.GROUP_AUTHORIZATION_FAILED);
  // The coordinator leaves out topics that match a regular expression but that the client may not describe.
  const isAllowed = (request.subscribedTopicNames ?? []).every((name) => access.allows(DESCRIBE, TOPIC, name));
  return isAllowed ? null : refused(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
});

export const initProducerIdGuard: AnyGuard = guard<InitProducerIdRequest, InitProducerIdResponse>((access, { transactionalId }) => {
  const refused = (errorCode: ErrorCode) =>
    denied<Decoded<InitProducerIdRequest>, InitProducerIdResponse>({ throttleTimeMs: 0, errorCode, producerId: -1, producerEpoch: -1 });
  if (transactionalId !== null) {
    return access.allows(WRITE, TRANSACTIONAL_ID, transactionalId) ? null : refused(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  }
  // Whoever may write to some topic may do so idempotently (KIP-679).
  const isAllowed = access.allowsOnCluster(IDEMPOTENT_WRITE, false) || access.allowsOnAny(WRITE, TOPIC);
  return isAllowed ? null : refused(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
});

export const addPartitionsToTxnGuard: AnyGuard = guard<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(
  (access, request, { node, apiVersion }: GuardContext) => {
    if (apiVersion >= 4) {
      const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
      return access.allowsOnCluster(CLUSTER_ACTION) ? null : denied({ throttleTimeMs: 0, errorCode, resultsByTransaction: [] });
    }
    const topics = request.v3AndBelowTopics;
    const respond = (codeOf: (name: string, partition: number) => ErrorCode) =>
      denied<Decoded<AddPartitionsToTxnRequest>, AddPartitionsToTxnResponse>({
        throttleTimeMs: 0,
        resultsByTopicV3AndBelow: topics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode: codeOf(name, partitionIndex) })),
        })),
      });
    if (!access.allows(WRITE, TRANSACTIONAL_ID, request.v3AndBelowTransactionalId)) {
      return respond(() => ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }
    const isRefused = ({ name, partitions }: (typeof topics)[number]): boolean =>
      !access.allows(WRITE, TOPIC, name, true, () => partitions.length);
    const refused = new Set(topics.filter(isRefused).map(({ name }) => name));
    if (refused.size === 0) return null;
    // One partition that cannot be added prevents the others.
    return respond((name, partition) => {
      if (refused.has(name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      const exists = node.image.topicByName(name)?.partitions[partition] !== undefined;
      return exists ? ErrorCode.OPERATION_NOT_ATTEMPTED : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    });
  },
);

export const addOffsetsToTxnGuard: AnyGuard = guard<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>(
  (access, { transactionalId, groupId }) => {
    if (!access.allows(WRITE, TRANSACTIONAL_ID, transactionalId)) {
      return denied({ throttleTimeMs: 0, errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED });
    }
    return access.allows(READ, GROUP, groupId) ? null : denied({ throttleTimeMs: 0, errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED });
  },
);

export const endTxnGuard: AnyGuard = guard<EndTxnRequest, EndTxnResponse>((access, { transactionalId }) =>
  access.allows(WRITE, TRANSACTIONAL_ID, transactionalId)
    ? null
    : denied({ throttleTimeMs: 0, errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED }),
);

export const describeTransactionsGuard: AnyGuard = guard<DescribeTransactionsRequest, DescribeTransactionsResponse>((access, request) => {
  const { allowed } = split(request.transactionalIds, (id) => access.allows(DESCRIBE, TRANSACTIONAL_ID, id));
  const failed = {
    errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: [],
  };
  return {
    request: allowed.length === 0 ? null : { ...request, transactionalIds: allowed },
    complete: (response) => {
      const found = new Map((response?.transactionStates ?? []).map((state) => [state.transactionalId, state]));
      const transactionStates = request.transactionalIds.map((transactionalId) => {
        const state = found.get(transactionalId);
        if (state === undefined) return { ...failed, transactionalId };
        return { ...state, topics: state.topics.filter(({ topic }) => access.allows(DESCRIBE, TOPIC, topic)) };
      });
      return { throttleTimeMs: 0, transactionStates };
    },
  };
});

export const listTransactionsGuard: AnyGuard = guard<ListTransactionsRequest, ListTransactionsResponse>((access, request) => ({
  request,
  complete: (response) =>
    response && {
      ...response,
      transactionStates: response.transactionStates.filter(({ transactionalId }) =>
        access.allows(DESCRIBE, TRANSACTIONAL_ID, transactionalId, false),
      ),
    },
}));
