/**
 * All supported APIs: versions, listeners, and the module of the handler, which is loaded by the first request. The router and the
 * ApiVersions response both use this table, so no other API is announced.
 */
import type { AnyHandler } from './handler.js';

export type ListenerKind = 'broker' | 'controller';

export interface ApiRow {
  readonly key: number;
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
  readonly on: readonly ListenerKind[];
  readonly load: () => Promise<AnyHandler>;
}

const onBrokers: readonly ListenerKind[] = ['broker'];
const onControllers: readonly ListenerKind[] = ['controller'];
const both: readonly ListenerKind[] = ['broker', 'controller'];

const row = (
  key: number,
  name: string,
  minVersion: number,
  maxVersion: number,
  on: readonly ListenerKind[],
  load: () => Promise<AnyHandler>,
): ApiRow => {
  let loaded: Promise<AnyHandler> | null = null;
  // Import each handler once per process. Even a cached import takes turns of the event loop, which a simulation does not wait for.
  return { key, name, minVersion, maxVersion, on, load: () => (loaded ??= load()) };
};

const decided = async (apiKey: number): Promise<AnyHandler> => (await import('./controller-request.js')).controllerHandler(apiKey);

export const apiTable: readonly ApiRow[] = [
  row(0, 'Produce', 3, 13, onBrokers, async () => (await import('./produce.js')).produce),
  row(1, 'Fetch', 4, 18, onBrokers, async () => (await import('./fetch.js')).fetch),
  row(1, 'Fetch', 4, 18, onControllers, async () => (await import('./raft.js')).fetchMetadata),
  row(2, 'ListOffsets', 1, 11, onBrokers, async () => (await import('./list-offsets.js')).listOffsets),
  row(3, 'Metadata', 0, 13, onBrokers, async () => (await import('./metadata.js')).metadata),
  row(8, 'OffsetCommit', 2, 10, onBrokers, async () => (await import('./offset-commit.js')).offsetCommit),
  row(9, 'OffsetFetch', 1, 10, onBrokers, async () => (await import('./offset-fetch.js')).offsetFetch),
  row(10, 'FindCoordinator', 0, 6, onBrokers, async () => (await import('./find-coordinator.js')).findCoordinator),
  row(11, 'JoinGroup', 0, 9, onBrokers, async () => (await import('./join-group.js')).joinGroup),
  row(12, 'Heartbeat', 0, 4, onBrokers, async () => (await import('./heartbeat.js')).heartbeat),
  row(13, 'LeaveGroup', 0, 5, onBrokers, async () => (await import('./leave-group.js')).leaveGroup),
  row(14, 'SyncGroup', 0, 5, onBrokers, async () => (await import('./sync-group.js')).syncGroup),
  row(15, 'DescribeGroups', 0, 6, onBrokers, async () => (await import('./describe-groups.js')).describeGroups),
  row(16, 'ListGroups', 0, 5, onBrokers, async () => (await import('./list-groups.js')).listGroups),
  row(17, 'SaslHandshake', 0, 1, both, async () => (await import('./sasl.js')).saslHandshake),
  row(18, 'ApiVersions', 0, 5, both, async () => (await import('./api-versions.js')).apiVersions),
  row(19, 'CreateTopics', 2, 7, both, () => decided(19)),
  row(20, 'DeleteTopics', 1, 6, both, () => decided(20)),
  row(21, 'DeleteRecords', 0, 2, onBrokers, async () => (await import('./delete-records.js')).deleteRecords),
  row(22, 'InitProducerId', 0, 5, onBrokers, async () => (await import('./init-producer-id.js')).initProducerId),
  row(23, 'OffsetForLeaderEpoch', 2, 4, onBrokers, async () => (await import('./offset-for-leader-epoch.js')).offsetForLeaderEpoch),
  row(24, 'AddPartitionsToTxn', 0, 5, onBrokers, async () => (await import('./add-partitions-to-txn.js')).addPartitionsToTxn),
  row(25, 'AddOffsetsToTxn', 0, 4, onBrokers, async () => (await import('./add-offsets-to-txn.js')).addOffsetsToTxn),
  row(26, 'EndTxn', 0, 5, onBrokers, async () => (await import('./end-txn.js')).endTxn),
  row(27, 'WriteTxnMarkers', 1, 2, onBrokers, async () => (await import('./write-txn-markers.js')).writeTxnMarkers),
  row(28, 'TxnOffsetCommit', 0, 6, onBrokers, async () => (await import('./txn-offset-commit.js')).txnOffsetCommit),
  row(29, 'DescribeAcls', 1, 3, both, async () => (await import('./describe-acls.js')).describeAcls),
  row(30, 'CreateAcls', 1, 3, both, () => decided(30)),
  row(31, 'DeleteAcls', 1, 3, both, () => decided(31)),
  row(32, 'DescribeConfigs', 1, 4, both, async () => (await import('./describe-configs.js')).describeConfigs),
  row(33, 'AlterConfigs', 0, 2, both, () => decided(33)),
  row(34, 'AlterReplicaLogDirs', 1, 2, onBrokers, async () => (await import('./alter-replica-log-dirs.js')).alterReplicaLogDirs),
  row(35, 'DescribeLogDirs', 1, 5, onBrokers, async () => (await import('./describe-log-dirs.js')).describeLogDirs),
  row(36, 'SaslAuthenticate', 0, 2, both, async () => (await import('./sasl.js')).saslAuthenticate),
  row(37, 'CreatePartitions', 0, 3, both, () => decided(37)),
  row(38, 'CreateDelegationToken', 1, 3, both, async () => (await import('./delegation-tokens.js')).tokenRequest(38)),
  row(39, 'RenewDelegationToken', 1, 2, both, async () => (await import('./delegation-tokens.js')).tokenRequest(39)),
  row(40, 'ExpireDelegationToken', 1, 2, both, async () => (await import('./delegation-tokens.js')).tokenRequest(40)),
  row(41, 'DescribeDelegationToken', 1, 3, onBrokers, async () => (await import('./delegation-tokens.js')).describeDelegationToken),
  row(42, 'DeleteGroups', 0, 3, onBrokers, async () => (await import('./delete-groups.js')).deleteGroups),
  row(43, 'ElectLeaders', 0, 2, both, () => decided(43)),
  row(44, 'IncrementalAlterConfigs', 0, 1, both, () => decided(44)),
  row(45, 'AlterPartitionReassignments', 0, 1, both, () => decided(45)),
  row(46, 'ListPartitionReassignments', 0, 0, both, () => decided(46)),
  row(47, 'OffsetDelete', 0, 0, onBrokers, async () => (await import('./offset-delete.js')).offsetDelete),
  row(48, 'DescribeClientQuotas', 0, 1, onBrokers, async () => (await import('./describe-client-quotas.js')).describeClientQuotas),
  row(49, 'AlterClientQuotas', 0, 1, both, () => decided(49)),
  row(50, 'DescribeUserScramCredentials', 0, 0, onBrokers, async () => {
    return (await import('./describe-user-scram-credentials.js')).describeUserScramCredentials;
  }),
  row(51, 'AlterUserScramCredentials', 0, 0, both, () => decided(51)),
  row(52, 'Vote', 0, 2, onControllers, async () => (await import('./raft.js')).vote),
  row(53, 'BeginQuorumEpoch', 0, 1, onControllers, async () => (await import('./raft.js')).beginQuorumEpoch),
  row(54, 'EndQuorumEpoch', 0, 1, onControllers, async () => (await import('./raft.js')).endQuorumEpoch),
  row(55, 'DescribeQuorum', 0, 2, both, async () => (await import('./describe-quorum.js')).describeQuorum),
  row(56, 'AlterPartition', 2, 3, onControllers, () => decided(56)),
  row(57, 'UpdateFeatures', 0, 2, both, () => decided(57)),
  row(58, 'Envelope', 0, 0, onControllers, async () => (await import('./envelope.js')).envelope),
  row(59, 'FetchSnapshot', 0, 1, onControllers, async () => (await import('./raft.js')).fetchSnapshot),
  row(60, 'DescribeCluster', 0, 2, both, async () => (await import('./describe-cluster.js')).describeCluster),
  row(61, 'DescribeProducers', 0, 0, onBrokers, async () => (await import('./describe-producers.js')).describeProducers),
  row(62, 'BrokerRegistration', 0, 4, onControllers, () => decided(62)),
  row(63, 'BrokerHeartbeat', 0, 2, onControllers, () => decided(63)),
  row(64, 'UnregisterBroker', 0, 0, both, () => decided(64)),
  row(65, 'DescribeTransactions', 0, 0, onBrokers, async () => (await import('./describe-transactions.js')).describeTransactions),
  row(66, 'ListTransactions', 0, 2, onBrokers, async () => (await import('./list-transactions.js')).listTransactions),
  row(67, 'AllocateProducerIds', 0, 0, onControllers, () => decided(67)),
  row(68, 'ConsumerGroupHeartbeat', 0, 1, onBrokers, async () => (await import('./consumer-group-heartbeat.js')).consumerGroupHeartbeat),
  row(69, 'ConsumerGroupDescribe', 0, 1, onBrokers, async () => (await import('./consumer-group-describe.js')).consumerGroupDescribe),
  row(70, 'ControllerRegistration', 0, 0, onControllers, () => decided(70)),
  row(71, 'GetTelemetrySubscriptions', 0, 0, onBrokers, async () => (await import('./telemetry.js')).getTelemetrySubscriptions),
  row(72, 'PushTelemetry', 0, 0, onBrokers, async () => (await import('./telemetry.js')).pushTelemetry),
  row(73, 'AssignReplicasToDirs', 0, 0, onControllers, () => decided(73)),
  row(74, 'ListConfigResources', 0, 1, onBrokers, async () => (await import('./list-config-resources.js')).listConfigResources),
  row(75, 'DescribeTopicPartitions', 0, 0, onBrokers, async () => (await import('./describe-topic-partitions.js')).describeTopicPartitions),
  row(76, 'ShareGroupHeartbeat', 1, 1, onBrokers, async () => (await import('./share-group-heartbeat.js')).shareGroupHeartbeat),
  row(77, 'ShareGroupDescribe', 1, 1, onBrokers, async () => (await import('./share-group-describe.js')).shareGroupDescribe),
  row(78, 'ShareFetch', 1, 2, onBrokers, async () => (await import('./share-fetch.js')).shareFetch),
  row(79, 'ShareAcknowledge', 1, 2, onBrokers, async () => (await import('./share-acknowledge.js')).shareAcknowledge),
  row(80, 'AddRaftVoter', 0, 1, both, () => decided(80)),
  row(81, 'RemoveRaftVoter', 0, 0, both, () => decided(81)),
  row(82, 'UpdateRaftVoter', 0, 0, onControllers, async () => (await import('./raft.js')).updateRaftVoter),
  row(83, 'InitializeShareGroupState', 0, 0, onBrokers, async () => (await import('./share-group-state.js')).initializeShareGroupState),
  row(84, 'ReadShareGroupState', 0, 0, onBrokers, async () => (await import('./share-group-state.js')).readShareGroupState),
  row(85, 'WriteShareGroupState', 0, 1, onBrokers, async () => (await import('./share-group-state.js')).writeShareGroupState),
  row(86, 'DeleteShareGroupState', 0, 0, onBrokers, async () => (await import('./share-group-state.js')).deleteShareGroupState),
  row(87, 'ReadShareGroupStateSummary', 0, 1, onBrokers, async () => (await import('./share-group-state.js')).readShareGroupStateSummary),
  row(88, 'StreamsGroupHeartbeat', 0, 1, onBrokers, async () => (await import('./streams-group-heartbeat.js')).streamsGroupHeartbeat),
  row(89, 'StreamsGroupDescribe', 0, 1, onBrokers, async () => (await import('./streams-group-describe.js')).streamsGroupDescribe),
  row(
    90,
    'DescribeShareGroupOffsets',
    0,
    1,
    onBrokers,
    async () => (await import('./describe-share-group-offsets.js')).describeShareGroupOffsets,
  ),
  row(91, 'AlterShareGroupOffsets', 0, 0, onBrokers, async () => (await import('./alter-share-group-offsets.js')).alterShareGroupOffsets),
  row(
    92,
    'DeleteShareGroupOffsets',
    0,
    0,
    onBrokers,
    async () => (await import('./delete-share-group-offsets.js')).deleteShareGroupOffsets,
  ),
  row(94, 'UnregisterController', 0, 0, both, () => decided(94)),
];

const byKind: Readonly<Record<ListenerKind, ReadonlyMap<number, ApiRow>>> = {
  broker: new Map(apiTable.filter(({ on }) => on.includes('broker')).map((api) => [api.key, api])),
  controller: new Map(apiTable.filter(({ on }) => on.includes('controller')).map((api) => [api.key, api])),
};

/** What a kind of listener serves, by API key. */
export function servedApis(kind: ListenerKind): ReadonlyMap<number, ApiRow> {
  return byKind[kind];
}
