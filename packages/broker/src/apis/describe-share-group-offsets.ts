/** DescribeShareGroupOffsets (KIP-932, KIP-1226): where share groups are in their partitions, and how many records are left. */
import type { NamedPartitions } from '@millrace/coordinator';
import { AclOperation, AclResourceType, type Decoded, ErrorCode, errorMessage, tagOfBytes, ZERO_UUID } from '@millrace/protocol/internal';
import {
  describeShareGroupOffsetsApi,
  type DescribeShareGroupOffsetsRequest,
  type DescribeShareGroupOffsetsResponse,
} from '@millrace/protocol/messages/describe-share-group-offsets';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { split } from '../access/guard.js';
import { readShareStateSummary, requestShareState } from '../coordinators/share-state.js';
import type { BrokerServices } from './services.js';
import { findPartition } from '../replication/find-partition.js';
import { ownContext } from '../share-groups/share-group-states.js';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { type AnyHandler, handler } from './handler.js';
import { inGroups } from './shared/request-limits.js';
import { hiddenTopic } from './shared/share-offsets.js';

type Group = DescribeShareGroupOffsetsResponse['groups'][number];
type Topic = Group['topics'][number];
type RequestedGroup = Decoded<DescribeShareGroupOffsetsRequest>['groups'][number];

const LATEST = -1;
const UNKNOWN = -1;

export const describeShareGroupOffsets: AnyHandler = handler(describeShareGroupOffsetsApi, {
  permission(access, request) {
    const mayDescribe = ({ topicName }: { readonly topicName: string }): boolean =>
      access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, topicName);
    const { allowed: groups, denied: refused } = split(request.groups, ({ groupId }) =>
      access.allows(AclOperation.DESCRIBE, AclResourceType.GROUP, groupId),
    );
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
  async handle(node, request): Promise<DescribeShareGroupOffsetsResponse> {
    return { throttleTimeMs: 0, groups: await Promise.all(request.groups.map((group) => describeGroup(node, group))) };
  },
  dropRepeats: inGroups,
});

async function describeGroup(node: BrokerServices, { groupId, topics }: RequestedGroup): Promise<Group> {
  const failure = (errorCode: number): Group => ({ groupId, topics: [], errorCode, errorMessage: errorMessage(errorCode) });
  if (!supportsShareGroups(node)) return failure(ErrorCode.UNSUPPORTED_VERSION);
  if (topics !== null) {
    const described = topics.map(({ topicName, partitions }) => describeTopic(node, groupId, topicName, partitions));
    return { groupId, topics: await Promise.all(described), errorCode: ErrorCode.NONE };
  }
  const initialized = await node.groups.handle<ReadonlyMap<string, NamedPartitions> | number>(
    groupId,
    (core, given) => core.initializedSharePartitions(groupId, ownContext(given)),
    (errorCode) => errorCode,
  );
  if (typeof initialized === 'number') return failure(initialized);
  const described = [...initialized]
    .filter(([topicId]) => node.image.topicById(topicId) !== undefined)
    .map(([, { name, partitions }]) => describeTopic(node, groupId, name, [...partitions]));
  return { groupId, topics: await Promise.all(described), errorCode: ErrorCode.NONE };
}

async function describeTopic(node: BrokerServices, groupId: string, topicName: string, partitions: readonly number[]): Promise<Topic> {
  const topicId = node.image.topicByName(topicName)?.id;
  const unknown = { startOffset: UNKNOWN, leaderEpoch: 0, lag: UNKNOWN };
  if (topicId === undefined)
    return {
      topicName,
      topicId: ZERO_UUID,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, ...unknown, errorCode: ErrorCode.NONE })),
    };
  const described = partitions.map(async (partition): Promise<Topic['partitions'][number]> => {
    const request = { partition, leaderEpoch: -1, unknownTags: [tagOfBytes('skipsFinished')] };
    const summary = await requestShareState(node, readShareStateSummary, { groupId, topicId, partition }, request);
    const { errorCode, startOffset, leaderEpoch, deliveryCompleteCount = UNKNOWN } = summary;
    if (errorCode !== ErrorCode.NONE)
      return { partitionIndex: partition, ...unknown, errorCode, errorMessage: summary.errorMessage ?? null };
    const isCounted = startOffset !== UNKNOWN && deliveryCompleteCount !== UNKNOWN;
    const end = isCounted ? await endOffset(node, topicName, partition) : null;
    const lag = end === null ? UNKNOWN : end - startOffset - deliveryCompleteCount;
    return { partitionIndex: partition, startOffset, leaderEpoch, lag, errorCode: ErrorCode.NONE };
  });
  return { topicName, topicId, partitions: await Promise.all(described) };
}

/** Returns null if the leader cannot be asked now. */
async function endOffset(node: BrokerServices, topic: string, partitionIndex: number): Promise<number | null> {
  const partition = findPartition(node, topic, partitionIndex);
  if (typeof partition !== 'number') return partition.log.highWatermark;
  const leader = node.image.topicByName(topic)?.partitions[partitionIndex]?.leader ?? -1;
  if (leader < 0 || leader === node.nodeId) return null;
  try {
    const topics = [{ name: topic, partitions: [{ partitionIndex, timestamp: LATEST }] }];
    const response = await node.peers.send(leader, listOffsetsApi, { replicaId: -1, isolationLevel: 0, topics });
    const found = response.topics[0]?.partitions[0];
    return found === undefined || found.errorCode !== ErrorCode.NONE ? null : found.offset;
  } catch {
    // The leader cannot be reached, or has just changed.
    return null;
  }
}
