/** A Kafka admin client; see README.md. */
export type { Acl, AclAction, AclFilter, AclResource, DeletedAcls } from './acls.js';
export { Admin, type AdminOptions } from './admin.js';
export type { ItemResult, QuotaOptions } from './admin-context.js';
export type { ReplicaMove } from './alter-replica-log-dirs.js';
export type { ConfigChanges, ConfigChange } from './alter-configs.js';
export { ChangeError } from './change-error.js';
export type { EntityQuotas, QuotaChanges, QuotaEntity, QuotaEntityType, QuotaFilter } from './client-quotas.js';
export type { ConfigResource, ConfigResourceType } from './config-resource.js';
export type { NewPartitions } from './create-partitions.js';
export type { NewTopic, CreatedTopic } from './create-topics.js';
export type { RecordsToDelete, DeletedRecords } from './delete-records.js';
export type { DeletedTopic } from './delete-topics.js';
export type { ClusterDescription } from './describe-cluster.js';
export type { ConfigQuestion, ConfigDescription, ConfigEntry, ConfigSource, ConfigType } from './describe-configs.js';
export type { GroupDescription, MemberDescription } from './describe-consumer-groups.js';
export type { LogDirDescription, ReplicaInfo } from './describe-log-dirs.js';
export type { QuorumDescription, QuorumReplica } from './describe-metadata-quorum.js';
export type { PartitionProducers, ProducerState } from './describe-producers.js';
export type { PartitionDescription, TopicDescription, TopicListing } from './describe-topics.js';
export type { ElectionResult, ElectionType } from './elect-leaders.js';
export type { FeatureMetadata, FeatureUpdate } from './features.js';
export type { GroupFilter, GroupListing } from './list-groups.js';
export type { OffsetSpec } from './list-offsets.js';
export type { NewReassignment, PartitionReassignment } from './partition-reassignments.js';
export type { RaftVoterEndpoint } from './raft-voters.js';
export type { MemberToRemove, RemovedMember } from './remove-members.js';
export type { HangingTransaction, TransactionDescription, TransactionFilter, TransactionListing } from './transactions.js';
export type { DelegationToken, NewDelegationToken } from './delegation-tokens.js';
export type { ScramChange, ScramMechanism, UserScramCredentials } from './scram-credentials.js';
export type { ShareGroupDescription, ShareGroupOffset, ShareMemberDescription } from './share-groups.js';
export type {
  StreamsAssignment,
  StreamsGroupDescription,
  StreamsMemberDescription,
  StreamsSubtopologyDescription,
  StreamsTasks,
} from './streams-groups.js';
export type {
  BrokerNode,
  ClientOptions,
  CommittedOffset,
  OffsetResponse,
  OffsetToCommit,
  TopicPartition,
  VersionRange,
} from '@millrace/network-client';
export type { Health, HealthOptions, SignalOptions } from '@millrace/network-client';
export { ErrorCode, KafkaError, NetworkError, type ClientEvent, type ClientEvents, type ClientLogger } from '@millrace/network-client';
export { silenceWarnings, type WarningCode } from '@millrace/platform/warnings';
