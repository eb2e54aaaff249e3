/**
 * The file of each supported API, which its first request loads. Keys, versions and listeners are those of the definitions in the protocol
 * package, because ApiVersions must announce them without loading any file.
 */
import { apis } from '@millrace/protocol/internal/apis';
import type { ListenerKind } from '../dynamic-config/node-settings.js';
import type { AnyHandler, ApiRow, NodeHandler } from './handler.js';

/** These are served only on the listeners of brokers. */
const ofBrokers: Readonly<Record<string, () => Promise<AnyHandler>>> = {
  AddOffsetsToTxn: async () => (await import('./add-offsets-to-txn.js')).addOffsetsToTxn,
  AddPartitionsToTxn: async () => (await import('./add-partitions-to-txn.js')).addPartitionsToTxn,
  AlterReplicaLogDirs: async () => (await import('./alter-replica-log-dirs.js')).alterReplicaLogDirs,
  AlterShareGroupOffsets: async () => (await import('./alter-share-group-offsets.js')).alterShareGroupOffsets,
  ConsumerGroupDescribe: async () => (await import('./consumer-group-describe.js')).consumerGroupDescribe,
  ConsumerGroupHeartbeat: async () => (await import('./consumer-group-heartbeat.js')).consumerGroupHeartbeat,
  DeleteGroups: async () => (await import('./delete-groups.js')).deleteGroups,
  DeleteRecords: async () => (await import('./delete-records.js')).deleteRecords,
  DeleteShareGroupOffsets: async () => (await import('./delete-share-group-offsets.js')).deleteShareGroupOffsets,
  DeleteShareGroupState: async () => (await import('./delete-share-group-state.js')).deleteShareGroupState,
  DescribeClientQuotas: async () => (await import('./describe-client-quotas.js')).describeClientQuotas,
  DescribeDelegationToken: async () => (await import('./describe-delegation-token.js')).describeDelegationToken,
  DescribeGroups: async () => (await import('./describe-groups.js')).describeGroups,
  DescribeLogDirs: async () => (await import('./describe-log-dirs.js')).describeLogDirs,
  DescribeProducers: async () => (await import('./describe-producers.js')).describeProducers,
  DescribeShareGroupOffsets: async () => (await import('./describe-share-group-offsets.js')).describeShareGroupOffsets,
  DescribeTopicPartitions: async () => (await import('./describe-topic-partitions.js')).describeTopicPartitions,
  DescribeTransactions: async () => (await import('./describe-transactions.js')).describeTransactions,
  DescribeUserScramCredentials: async () => (await import('./describe-user-scram-credentials.js')).describeUserScramCredentials,
  EndTxn: async () => (await import('./end-txn.js')).endTxn,
  Fetch: async () => (await import('./fetch.js')).fetch,
  FindCoordinator: async () => (await import('./find-coordinator.js')).findCoordinator,
  GetTelemetrySubscriptions: async () => (await import('./get-telemetry-subscriptions.js')).getTelemetrySubscriptions,
  Heartbeat: async () => (await import('./heartbeat.js')).heartbeat,
  InitProducerId: async () => (await import('./init-producer-id.js')).initProducerId,
  InitializeShareGroupState: async () => (await import('./initialize-share-group-state.js')).initializeShareGroupState,
  JoinGroup: async () => (await import('./join-group.js')).joinGroup,
  LeaveGroup: async () => (await import('./leave-group.js')).leaveGroup,
  ListConfigResources: async () => (await import('./list-config-resources.js')).listConfigResources,
  ListGroups: async () => (await import('./list-groups.js')).listGroups,
  ListOffsets: async () => (await import('./list-offsets.js')).listOffsets,
  ListTransactions: async () => (await import('./list-transactions.js')).listTransactions,
  Metadata: async () => (await import('./metadata.js')).metadata,
  OffsetCommit: async () => (await import('./offset-commit.js')).offsetCommit,
  OffsetDelete: async () => (await import('./offset-delete.js')).offsetDelete,
  OffsetFetch: async () => (await import('./offset-fetch.js')).offsetFetch,
  OffsetForLeaderEpoch: async () => (await import('./offset-for-leader-epoch.js')).offsetForLeaderEpoch,
  Produce: async () => (await import('./produce.js')).produce,
  PushTelemetry: async () => (await import('./push-telemetry.js')).pushTelemetry,
  ReadShareGroupState: async () => (await import('./read-share-group-state.js')).readShareGroupState,
  ReadShareGroupStateSummary: async () => (await import('./read-share-group-state-summary.js')).readShareGroupStateSummary,
  ShareAcknowledge: async () => (await import('./share-acknowledge.js')).shareAcknowledge,
  ShareFetch: async () => (await import('./share-fetch.js')).shareFetch,
  ShareGroupDescribe: async () => (await import('./share-group-describe.js')).shareGroupDescribe,
  ShareGroupHeartbeat: async () => (await import('./share-group-heartbeat.js')).shareGroupHeartbeat,
  StreamsGroupDescribe: async () => (await import('./streams-group-describe.js')).streamsGroupDescribe,
  StreamsGroupHeartbeat: async () => (await import('./streams-group-heartbeat.js')).streamsGroupHeartbeat,
  SyncGroup: async () => (await import('./sync-group.js')).syncGroup,
  TxnOffsetCommit: async () => (await import('./txn-offset-commit.js')).txnOffsetCommit,
  WriteShareGroupState: async () => (await import('./write-share-group-state.js')).writeShareGroupState,
  WriteTxnMarkers: async () => (await import('./write-txn-markers.js')).writeTxnMarkers,
};

/** These need no parts of a broker, and are served on all listeners that their definitions name. */
const ofNodes: Readonly<Record<string, () => Promise<NodeHandler>>> = {
  AddRaftVoter: async () => (await import('./add-raft-voter.js')).addRaftVoter,
  AllocateProducerIds: async () => (await import('./allocate-producer-ids.js')).allocateProducerIds,
  AlterClientQuotas: async () => (await import('./alter-client-quotas.js')).alterClientQuotas,
  AlterConfigs: async () => (await import('./alter-configs.js')).alterConfigs,
  AlterPartition: async () => (await import('./alter-partition.js')).alterPartition,
  AlterPartitionReassignments: async () => (await import('./alter-partition-reassignments.js')).alterPartitionReassignments,
  AlterUserScramCredentials: async () => (await import('./alter-user-scram-credentials.js')).alterUserScramCredentials,
  ApiVersions: async () => (await import('./api-versions.js')).apiVersions,
  AssignReplicasToDirs: async () => (await import('./assign-replicas-to-dirs.js')).assignReplicasToDirs,
  BeginQuorumEpoch: async () => (await import('./begin-quorum-epoch.js')).beginQuorumEpoch,
  BrokerHeartbeat: async () => (await import('./broker-heartbeat.js')).brokerHeartbeat,
  BrokerRegistration: async () => (await import('./broker-registration.js')).brokerRegistration,
  ControllerRegistration: async () => (await import('./controller-registration.js')).controllerRegistration,
  CreateAcls: async () => (await import('./create-acls.js')).createAcls,
  CreateDelegationToken: async () => (await import('./create-delegation-token.js')).createDelegationToken,
  CreatePartitions: async () => (await import('./create-partitions.js')).createPartitions,
  CreateTopics: async () => (await import('./create-topics.js')).createTopics,
  DeleteAcls: async () => (await import('./delete-acls.js')).deleteAcls,
  DeleteTopics: async () => (await import('./delete-topics.js')).deleteTopics,
  DescribeAcls: async () => (await import('./describe-acls.js')).describeAcls,
  DescribeCluster: async () => (await import('./describe-cluster.js')).describeCluster,
  DescribeConfigs: async () => (await import('./describe-configs.js')).describeConfigs,
  DescribeQuorum: async () => (await import('./describe-quorum.js')).describeQuorum,
  ElectLeaders: async () => (await import('./elect-leaders.js')).electLeaders,
  EndQuorumEpoch: async () => (await import('./end-quorum-epoch.js')).endQuorumEpoch,
  Envelope: async () => (await import('./envelope.js')).envelope,
  ExpireDelegationToken: async () => (await import('./expire-delegation-token.js')).expireDelegationToken,
  Fetch: async () => (await import('./fetch-metadata.js')).fetchMetadata,
  FetchSnapshot: async () => (await import('./fetch-snapshot.js')).fetchSnapshot,
  IncrementalAlterConfigs: async () => (await import('./incremental-alter-configs.js')).incrementalAlterConfigs,
  ListPartitionReassignments: async () => (await import('./list-partition-reassignments.js')).listPartitionReassignments,
  RemoveRaftVoter: async () => (await import('./remove-raft-voter.js')).removeRaftVoter,
  RenewDelegationToken: async () => (await import('./renew-delegation-token.js')).renewDelegationToken,
  SaslAuthenticate: async () => (await import('./sasl-authenticate.js')).saslAuthenticate,
  SaslHandshake: async () => (await import('./sasl-handshake.js')).saslHandshake,
  UnregisterBroker: async () => (await import('./unregister-broker.js')).unregisterBroker,
  UnregisterController: async () => (await import('./unregister-controller.js')).unregisterController,
  UpdateFeatures: async () => (await import('./update-features.js')).updateFeatures,
  UpdateRaftVoter: async () => (await import('./update-raft-voter.js')).updateRaftVoter,
  Vote: async () => (await import('./vote.js')).vote,
};

export const apiTable: readonly ApiRow[] = apis.flatMap(({ key, name, minVersion, maxStableVersion: maxVersion, listeners }) => {
  const row = (on: readonly ListenerKind[], load: ApiRow['load'] | undefined): ApiRow[] => {
    let loaded: Promise<AnyHandler> | null = null;
    // Import each handler once per process. Even a cached import takes turns of the event loop, which a simulation does not wait for.
    return load === undefined ? [] : [{ key, name, minVersion, maxVersion, on, load: () => (loaded ??= load()) }];
  };
  // Fetch has a file for each kind of listener.
  return [...row(['broker'], ofBrokers[name]), ...row(name in ofBrokers ? ['controller'] : listeners.toSorted(), ofNodes[name])];
});

const byKind: Readonly<Record<ListenerKind, ReadonlyMap<number, ApiRow>>> = {
  broker: new Map(apiTable.filter(({ on }) => on.includes('broker')).map((api) => [api.key, api])),
  controller: new Map(apiTable.filter(({ on }) => on.includes('controller')).map((api) => [api.key, api])),
};

/** What a kind of listener serves, by API key. */
export function servedApis(kind: ListenerKind): ReadonlyMap<number, ApiRow> {
  return byKind[kind];
}
