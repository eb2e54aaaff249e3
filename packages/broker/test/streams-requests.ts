/** Heartbeats of an application of Kafka Streams that counts the records of `orders` in a store. */
import type { StreamsGroupHeartbeatRequest } from '@millrace/protocol/messages/streams-group-heartbeat';

export { streamsGroupHeartbeatApi as streamsGroupHeartbeat } from '@millrace/protocol/messages/streams-group-heartbeat';
export { streamsGroupDescribeApi as streamsGroupDescribe } from '@millrace/protocol/messages/streams-group-describe';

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
