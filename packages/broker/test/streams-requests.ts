/** Heartbeats of an application of Kafka Streams that counts the records of `orders` in a store. */
import { api } from '@millrace/network-client';
import type { StreamsGroupHeartbeatRequest } from '@millrace/protocol/messages/streams-group-heartbeat';
import * as describeMessages from '@millrace/protocol/messages/streams-group-describe';
import * as heartbeatMessages from '@millrace/protocol/messages/streams-group-heartbeat';

export const streamsGroupHeartbeat = api(heartbeatMessages.streamsGroupHeartbeatRequest, heartbeatMessages.streamsGroupHeartbeatResponse);
export const streamsGroupDescribe = api(describeMessages.streamsGroupDescribeRequest, describeMessages.streamsGroupDescribeResponse);

export const CHANGELOG = 'g-counts-changelog';

export function heartbeatOf(memberId: string, memberEpoch: number, source = 'orders'): StreamsGroupHeartbeatRequest {
  const request = { groupId: 'g', memberId, memberEpoch, endpointInformationEpoch: -1 };
  if (memberEpoch !== 0) return request;
  const changelog = { name: CHANGELOG, partitions: 0, replicationFactor: 0, topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] };
  const subtopology = {
    subtopologyId: '0',
    sourceTopics: [source],
    sourceTopicRegex: [],
    stateChangelogTopics: [changelog],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  };
  return {
    ...request,
    rebalanceTimeoutMs: 60_000,
    topology: { epoch: 0, subtopologies: [subtopology] },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: `process-of-${memberId}`,
    clientTags: [],
  };
}
