declare const ACL_WILDCARD = "*";
interface AcceptedToken {
  readonly principal: string;
  readonly expiresAtMs: number;
}
declare const AclOperation: {
  readonly UNKNOWN: 0;
  readonly ANY: 1;
  readonly ALL: 2;
  readonly READ: 3;
  readonly WRITE: 4;
  readonly CREATE: 5;
  readonly DELETE: 6;
  readonly ALTER: 7;
  readonly DESCRIBE: 8;
  readonly CLUSTER_ACTION: 9;
  readonly DESCRIBE_CONFIGS: 10;
  readonly ALTER_CONFIGS: 11;
  readonly IDEMPOTENT_WRITE: 12;
  readonly CREATE_TOKENS: 13;
  readonly DESCRIBE_TOKENS: 14;
  readonly TWO_PHASE_COMMIT: 15;
};
declare const AclPatternType: {
  readonly UNKNOWN: 0;
  readonly ANY: 1;
  readonly MATCH: 2;
  readonly LITERAL: 3;
  readonly PREFIXED: 4;
};
declare const AclPermission: {
  readonly UNKNOWN: 0;
  readonly ANY: 1;
  readonly DENY: 2;
  readonly ALLOW: 3;
};
declare const AclResourceType: {
  readonly UNKNOWN: 0;
  readonly ANY: 1;
  readonly TOPIC: 2;
  readonly GROUP: 3;
  readonly CLUSTER: 4;
  readonly TRANSACTIONAL_ID: 5;
  readonly DELEGATION_TOKEN: 6;
  readonly USER: 7;
};
interface AddOffsetsToTxnRequest {
  transactionalId: string;
  producerId: number;
  producerEpoch: number;
  groupId: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddOffsetsToTxnResponse {
  throttleTimeMs: number;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddPartitionsToTxnRequest {
  transactions?: AddPartitionsToTxnRequestAddPartitionsToTxnTransaction[] | undefined;
  v3AndBelowTransactionalId?: string | undefined;
  v3AndBelowProducerId?: number | undefined;
  v3AndBelowProducerEpoch?: number | undefined;
  v3AndBelowTopics?: AddPartitionsToTxnRequestAddPartitionsToTxnTopic[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddPartitionsToTxnRequestAddPartitionsToTxnTopic {
  name: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AddPartitionsToTxnRequestAddPartitionsToTxnTransaction {
  transactionalId?: string | undefined;
  producerId?: number | undefined;
  producerEpoch?: number | undefined;
  verifyOnly?: boolean | undefined;
  topics?: AddPartitionsToTxnRequestAddPartitionsToTxnTopic[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddPartitionsToTxnResponse {
  throttleTimeMs: number;
  errorCode?: number | undefined;
  resultsByTransaction?: AddPartitionsToTxnResponseAddPartitionsToTxnResult[] | undefined;
  resultsByTopicV3AndBelow?: AddPartitionsToTxnResponseAddPartitionsToTxnTopicResult[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddPartitionsToTxnResponseAddPartitionsToTxnPartitionResult {
  partitionIndex: number;
  partitionErrorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddPartitionsToTxnResponseAddPartitionsToTxnResult {
  transactionalId?: string | undefined;
  topicResults?: AddPartitionsToTxnResponseAddPartitionsToTxnTopicResult[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddPartitionsToTxnResponseAddPartitionsToTxnTopicResult {
  name: string;
  resultsByPartition: AddPartitionsToTxnResponseAddPartitionsToTxnPartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AddRaftVoterRequest {
  clusterId: string | null;
  timeoutMs: number;
  voterId: number;
  voterDirectoryId: string;
  listeners: AddRaftVoterRequestListener[];
  ackWhenCommitted?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddRaftVoterRequestListener {
  name: string;
  host: string;
  port: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AddRaftVoterResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface AllocateProducerIdsRequest {
  brokerId: number;
  brokerEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AllocateProducerIdsResponse {
  throttleTimeMs: number;
  errorCode: number;
  producerIdStart: number;
  producerIdLen: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterClientQuotasRequest {
  entries: AlterClientQuotasRequestEntryData[];
  validateOnly: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterClientQuotasRequestEntityData {
  entityType: string;
  entityName: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterClientQuotasRequestEntryData {
  entity: AlterClientQuotasRequestEntityData[];
  ops: AlterClientQuotasRequestOpData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterClientQuotasRequestOpData {
  key: string;
  value: number;
  remove: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterClientQuotasResponse {
  throttleTimeMs: number;
  entries: AlterClientQuotasResponseEntryData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterClientQuotasResponseEntityData {
  entityType: string;
  entityName: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterClientQuotasResponseEntryData {
  errorCode: number;
  errorMessage: string | null;
  entity: AlterClientQuotasResponseEntityData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterConfigsRequest {
  resources: AlterConfigsRequestAlterConfigsResource[];
  validateOnly: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterConfigsRequestAlterConfigsResource {
  resourceType: number;
  resourceName: string;
  configs: AlterConfigsRequestAlterableConfig[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterConfigsRequestAlterableConfig {
  name: string;
  value: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterConfigsResponse {
  throttleTimeMs: number;
  responses: AlterConfigsResponseAlterConfigsResourceResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterConfigsResponseAlterConfigsResourceResponse {
  errorCode: number;
  errorMessage: string | null;
  resourceType: number;
  resourceName: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionReassignmentsRequest {
  timeoutMs?: number | undefined;
  allowReplicationFactorChange?: boolean | undefined;
  topics: AlterPartitionReassignmentsRequestReassignableTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionReassignmentsRequestReassignablePartition {
  partitionIndex: number;
  replicas?: number[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionReassignmentsRequestReassignableTopic {
  name: string;
  partitions: AlterPartitionReassignmentsRequestReassignablePartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionReassignmentsResponse {
  throttleTimeMs: number;
  allowReplicationFactorChange?: boolean | undefined;
  errorCode: number;
  errorMessage: string | null;
  responses: AlterPartitionReassignmentsResponseReassignableTopicResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionReassignmentsResponseReassignablePartitionResponse {
  partitionIndex: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionReassignmentsResponseReassignableTopicResponse {
  name: string;
  partitions: AlterPartitionReassignmentsResponseReassignablePartitionResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionRequest {
  brokerId: number;
  brokerEpoch?: number | undefined;
  topics: AlterPartitionRequestTopicData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionRequestBrokerState {
  brokerId?: number | undefined;
  brokerEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionRequestPartitionData {
  partitionIndex: number;
  leaderEpoch: number;
  newIsr?: number[] | undefined;
  newIsrWithEpochs?: AlterPartitionRequestBrokerState[] | undefined;
  leaderRecoveryState?: number | undefined;
  partitionEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionRequestTopicData {
  topicId: string;
  partitions: AlterPartitionRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionResponse {
  throttleTimeMs: number;
  errorCode: number;
  topics: AlterPartitionResponseTopicData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  leaderId: number;
  leaderEpoch: number;
  isr: number[];
  leaderRecoveryState?: number | undefined;
  partitionEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterPartitionResponseTopicData {
  topicId: string;
  partitions: AlterPartitionResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterReplicaLogDirsRequest {
  dirs: AlterReplicaLogDirsRequestAlterReplicaLogDir[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterReplicaLogDirsRequestAlterReplicaLogDir {
  path: string;
  topics: AlterReplicaLogDirsRequestAlterReplicaLogDirTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterReplicaLogDirsRequestAlterReplicaLogDirTopic {
  name: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterReplicaLogDirsResponse {
  throttleTimeMs: number;
  results: AlterReplicaLogDirsResponseAlterReplicaLogDirTopicResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterReplicaLogDirsResponseAlterReplicaLogDirPartitionResult {
  partitionIndex: number;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterReplicaLogDirsResponseAlterReplicaLogDirTopicResult {
  topicName: string;
  partitions: AlterReplicaLogDirsResponseAlterReplicaLogDirPartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterShareGroupOffsetsRequest {
  groupId: string;
  topics: AlterShareGroupOffsetsRequestAlterShareGroupOffsetsRequestTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterShareGroupOffsetsRequestAlterShareGroupOffsetsRequestPartition {
  partitionIndex: number;
  startOffset: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterShareGroupOffsetsRequestAlterShareGroupOffsetsRequestTopic {
  topicName: string;
  partitions: AlterShareGroupOffsetsRequestAlterShareGroupOffsetsRequestPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterShareGroupOffsetsResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  responses: AlterShareGroupOffsetsResponseAlterShareGroupOffsetsResponseTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterShareGroupOffsetsResponseAlterShareGroupOffsetsResponsePartition {
  partitionIndex: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterShareGroupOffsetsResponseAlterShareGroupOffsetsResponseTopic {
  topicName: string;
  topicId: string;
  partitions: AlterShareGroupOffsetsResponseAlterShareGroupOffsetsResponsePartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterUserScramCredentialsRequest {
  deletions: AlterUserScramCredentialsRequestScramCredentialDeletion[];
  upsertions: AlterUserScramCredentialsRequestScramCredentialUpsertion[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterUserScramCredentialsRequestScramCredentialDeletion {
  name: string;
  mechanism: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterUserScramCredentialsRequestScramCredentialUpsertion {
  name: string;
  mechanism: number;
  iterations: number;
  salt: Uint8Array;
  saltedPassword: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterUserScramCredentialsResponse {
  throttleTimeMs: number;
  results: AlterUserScramCredentialsResponseAlterUserScramCredentialsResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AlterUserScramCredentialsResponseAlterUserScramCredentialsResult {
  user: string;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface Api<Request, Response> {
  readonly key: number;
  readonly name: string;
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  readonly keepsBytes: boolean;
}
interface ApiCodecs {
  readonly request: MessageCodec<unknown>;
  readonly response: MessageCodec<unknown>;
}
interface ApiInfo {
  readonly key: number;
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
  readonly maxStableVersion: number;
  readonly flexibleVersion: number;
  readonly listeners: readonly ('broker' | 'controller')[];
  load(): Promise<ApiCodecs>;
}
interface ApiVersionsRequest {
  clientSoftwareName?: string | undefined;
  clientSoftwareVersion?: string | undefined;
  clusterId?: string | null | undefined;
  nodeId?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ApiVersionsResponse {
  errorCode: number;
  apiKeys: ApiVersionsResponseApiVersion[];
  throttleTimeMs?: number | undefined;
  supportedFeatures?: ApiVersionsResponseSupportedFeatureKey[] | undefined;
  finalizedFeaturesEpoch?: number | undefined;
  finalizedFeatures?: ApiVersionsResponseFinalizedFeatureKey[] | undefined;
  zkMigrationReady?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ApiVersionsResponseApiVersion {
  apiKey: number;
  minVersion: number;
  maxVersion: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ApiVersionsResponseFinalizedFeatureKey {
  name?: string | undefined;
  maxVersionLevel?: number | undefined;
  minVersionLevel?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ApiVersionsResponseSupportedFeatureKey {
  name?: string | undefined;
  minVersion?: number | undefined;
  maxVersion?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface AssignReplicasToDirsRequest {
  brokerId: number;
  brokerEpoch?: number | undefined;
  directories: AssignReplicasToDirsRequestDirectoryData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AssignReplicasToDirsRequestDirectoryData {
  id: string;
  topics: AssignReplicasToDirsRequestTopicData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AssignReplicasToDirsRequestPartitionData {
  partitionIndex: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AssignReplicasToDirsRequestTopicData {
  topicId: string;
  partitions: AssignReplicasToDirsRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AssignReplicasToDirsResponse {
  throttleTimeMs: number;
  errorCode: number;
  directories: AssignReplicasToDirsResponseDirectoryData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AssignReplicasToDirsResponseDirectoryData {
  id: string;
  topics: AssignReplicasToDirsResponseTopicData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface AssignReplicasToDirsResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface AssignReplicasToDirsResponseTopicData {
  topicId: string;
  partitions: AssignReplicasToDirsResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
declare const BATCH_CRC_START = 21;
declare const BATCH_HEADER_BYTES = 61;
declare const BATCH_LOG_OVERHEAD = 12;
interface BatchRules {
  readonly compacted?: boolean;
  readonly timestampType?: TimestampType;
  readonly nowMs?: number;
  readonly timestampBeforeMaxMs?: number;
  readonly timestampAfterMaxMs?: number;
  readonly maxDecompressedBytes?: number;
  readonly fromClient?: boolean;
  readonly strictOffsets?: boolean;
  readonly zstdAllowed?: boolean;
}
declare class BatchValidation {
  errorCode: number;
  message: string;
  refusedRecords: RefusedRecord[];
  refusedCount: number;
  recordCount: number;
  recordBytes: number;
  maxTimestamp: number;
  maxTimestampOffsetDelta: number;
  isUnreadableInJava: boolean;
  get recordIndex(): number;
  clear(): void;
  fail(errorCode: number, message: string, recordIndex?: number): false;
  refuse(errorCode: number, message: string, index: number): void;
}
interface BeginQuorumEpochRequest {
  clusterId?: string | null | undefined;
  voterId?: number | undefined;
  topics: BeginQuorumEpochRequestTopicData[];
  leaderEndpoints?: BeginQuorumEpochRequestLeaderEndpoint[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface BeginQuorumEpochRequestLeaderEndpoint {
  name?: string | undefined;
  host?: string | undefined;
  port?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface BeginQuorumEpochRequestPartitionData {
  partitionIndex: number;
  voterDirectoryId?: string | undefined;
  leaderId: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface BeginQuorumEpochRequestTopicData {
  topicName: string;
  partitions: BeginQuorumEpochRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface BeginQuorumEpochResponse {
  errorCode: number;
  topics: BeginQuorumEpochResponseTopicData[];
  nodeEndpoints?: BeginQuorumEpochResponseNodeEndpoint[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface BeginQuorumEpochResponseNodeEndpoint {
  nodeId?: number | undefined;
  host?: string | undefined;
  port?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface BeginQuorumEpochResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  leaderId: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface BeginQuorumEpochResponseTopicData {
  topicName: string;
  partitions: BeginQuorumEpochResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface BrokerHeartbeatRequest {
  brokerId: number;
  brokerEpoch?: number | undefined;
  currentMetadataOffset: number;
  wantFence: boolean;
  wantShutDown: boolean;
  offlineLogDirs?: string[] | undefined;
  cordonedLogDirs?: string[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface BrokerHeartbeatResponse {
  throttleTimeMs: number;
  errorCode: number;
  isCaughtUp?: boolean | undefined;
  isFenced?: boolean | undefined;
  shouldShutDown: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface BrokerRegistrationRequest {
  brokerId: number;
  clusterId: string;
  incarnationId: string;
  listeners: BrokerRegistrationRequestListener[];
  features: BrokerRegistrationRequestFeature[];
  rack: string | null;
  isMigratingZkBroker?: boolean | undefined;
  logDirs?: string[] | undefined;
  previousBrokerEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface BrokerRegistrationRequestFeature {
  name: string;
  minSupportedVersion: number;
  maxSupportedVersion: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface BrokerRegistrationRequestListener {
  name: string;
  host: string;
  port: number;
  securityProtocol: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface BrokerRegistrationResponse {
  throttleTimeMs: number;
  errorCode: number;
  brokerEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
declare const CLUSTER_RESOURCE = "kafka-cluster";
declare const CODEC_MASK = 7;
declare const CONTROL_BIT = 32;
declare const CONTROL_RECORD_NAMES: typeof controlRecordNames;
interface Codec {
  readonly id: CodecId;
  readonly name: CodecName;
  compress(bytes: Uint8Array, level?: number): Uint8Array;
  decompress(bytes: Uint8Array, maxBytes: number, memory?: Uint8Array): Uint8Array;
  load?(): Promise<void>;
  readonly isLoaded?: boolean;
}
type CodecId = 0 | 1 | 2 | 3 | 4;
type CodecName = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
interface ConsumerGroupDescribeRequest {
  groupIds: string[];
  includeAuthorizedOperations: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupDescribeResponse {
  throttleTimeMs: number;
  groups: ConsumerGroupDescribeResponseDescribedGroup[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupDescribeResponseAssignment {
  topicPartitions: ConsumerGroupDescribeResponseTopicPartitions[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupDescribeResponseDescribedGroup {
  errorCode: number;
  errorMessage?: string | null | undefined;
  groupId: string;
  groupState: string;
  groupEpoch: number;
  assignmentEpoch: number;
  assignorName: string;
  members: ConsumerGroupDescribeResponseMember[];
  authorizedOperations?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupDescribeResponseMember {
  memberId: string;
  instanceId?: string | null | undefined;
  rackId?: string | null | undefined;
  memberEpoch: number;
  clientId: string;
  clientHost: string;
  subscribedTopicNames: string[];
  subscribedTopicRegex?: string | null | undefined;
  assignment: ConsumerGroupDescribeResponseAssignment;
  targetAssignment: ConsumerGroupDescribeResponseAssignment;
  memberType?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupDescribeResponseTopicPartitions {
  topicId: string;
  topicName: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupHeartbeatRequest {
  groupId: string;
  memberId: string;
  memberEpoch: number;
  instanceId?: string | null | undefined;
  rackId?: string | null | undefined;
  rebalanceTimeoutMs?: number | undefined;
  subscribedTopicNames?: string[] | null | undefined;
  subscribedTopicRegex?: string | null | undefined;
  serverAssignor?: string | null | undefined;
  topicPartitions?: ConsumerGroupHeartbeatRequestTopicPartitions[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupHeartbeatRequestTopicPartitions {
  topicId: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupHeartbeatResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  memberId?: string | null | undefined;
  memberEpoch: number;
  heartbeatIntervalMs: number;
  assignment?: ConsumerGroupHeartbeatResponseAssignment | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupHeartbeatResponseAssignment {
  topicPartitions: ConsumerGroupHeartbeatResponseTopicPartitions[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerGroupHeartbeatResponseTopicPartitions {
  topicId: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ConsumerProtocolAssignment {
  assignedPartitions: ConsumerProtocolAssignmentTopicPartition[];
  userData?: Uint8Array | null | undefined;
}
interface ConsumerProtocolAssignmentTopicPartition {
  topic: string;
  partitions: number[];
}
interface ConsumerProtocolSubscription {
  topics: string[];
  userData?: Uint8Array | null | undefined;
  ownedPartitions?: ConsumerProtocolSubscriptionTopicPartition[] | undefined;
  generationId?: number | undefined;
  rackId?: string | null | undefined;
}
interface ConsumerProtocolSubscriptionTopicPartition {
  topic?: string | undefined;
  partitions?: number[] | undefined;
}
interface ControlBatchOptions {
  readonly type: ControlRecordName;
  readonly value: Uint8Array;
  readonly timestamp: number;
  readonly baseOffset?: number;
  readonly leaderEpoch?: number;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly transactional?: boolean;
}
type ControlRecordName = 'ABORT' | 'COMMIT' | 'LEADER_CHANGE' | 'SNAPSHOT_HEADER' | 'SNAPSHOT_FOOTER' | 'KRAFT_VERSION' | 'KRAFT_VOTERS';
interface ControllerRegistrationRequest {
  controllerId: number;
  incarnationId: string;
  zkMigrationReady: boolean;
  listeners: ControllerRegistrationRequestListener[];
  features: ControllerRegistrationRequestFeature[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ControllerRegistrationRequestFeature {
  name: string;
  minSupportedVersion: number;
  maxSupportedVersion: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ControllerRegistrationRequestListener {
  name: string;
  host: string;
  port: number;
  securityProtocol: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ControllerRegistrationResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateAclsRequest {
  creations: CreateAclsRequestAclCreation[];
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateAclsRequestAclCreation {
  resourceType: number;
  resourceName: string;
  resourcePatternType?: number | undefined;
  principal: string;
  host: string;
  operation: number;
  permissionType: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateAclsResponse {
  throttleTimeMs: number;
  results: CreateAclsResponseAclCreationResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateAclsResponseAclCreationResult {
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateDelegationTokenRequest {
  ownerPrincipalType?: string | null | undefined;
  ownerPrincipalName?: string | null | undefined;
  renewers: CreateDelegationTokenRequestCreatableRenewers[];
  maxLifetimeMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateDelegationTokenRequestCreatableRenewers {
  principalType: string;
  principalName: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateDelegationTokenResponse {
  errorCode: number;
  principalType: string;
  principalName: string;
  tokenRequesterPrincipalType?: string | undefined;
  tokenRequesterPrincipalName?: string | undefined;
  issueTimestampMs: number;
  expiryTimestampMs: number;
  maxTimestampMs: number;
  tokenId: string;
  hmac: Uint8Array;
  throttleTimeMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreatePartitionsRequest {
  topics: CreatePartitionsRequestCreatePartitionsTopic[];
  timeoutMs: number;
  validateOnly: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreatePartitionsRequestCreatePartitionsAssignment {
  brokerIds: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface CreatePartitionsRequestCreatePartitionsTopic {
  name: string;
  count: number;
  assignments: CreatePartitionsRequestCreatePartitionsAssignment[] | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreatePartitionsResponse {
  throttleTimeMs: number;
  results: CreatePartitionsResponseCreatePartitionsTopicResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface CreatePartitionsResponseCreatePartitionsTopicResult {
  name: string;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateTopicsRequest {
  topics: CreateTopicsRequestCreatableTopic[];
  timeoutMs?: number | undefined;
  validateOnly?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateTopicsRequestCreatableReplicaAssignment {
  partitionIndex: number;
  brokerIds: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateTopicsRequestCreatableTopic {
  name: string;
  numPartitions: number;
  replicationFactor: number;
  assignments: CreateTopicsRequestCreatableReplicaAssignment[];
  configs: CreateTopicsRequestCreatableTopicConfig[];
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateTopicsRequestCreatableTopicConfig {
  name: string;
  value: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateTopicsResponse {
  throttleTimeMs: number;
  topics: CreateTopicsResponseCreatableTopicResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateTopicsResponseCreatableTopicConfigs {
  name?: string | undefined;
  value?: string | null | undefined;
  readOnly?: boolean | undefined;
  configSource?: number | undefined;
  isSensitive?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface CreateTopicsResponseCreatableTopicResult {
  name: string;
  topicId?: string | undefined;
  errorCode: number;
  errorMessage: string | null;
  topicConfigErrorCode?: number | undefined;
  numPartitions?: number | undefined;
  replicationFactor?: number | undefined;
  configs?: CreateTopicsResponseCreatableTopicConfigs[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
declare const DEFAULT_MAX_DECOMPRESSED_BYTES: number;
declare const DELETE_HORIZON_BIT = 64;
type Decoded<T> = T extends Records ? Uint8Array : T extends readonly (infer E)[] ? Decoded<E>[] : T extends object ? {
  [K in keyof T]-?: K extends 'unknownTags' ? UnknownTag[] | undefined : Decoded<Exclude<T[K], undefined>>;
} : T;
interface DefaultPrincipalData {
  type: string;
  name: string;
  tokenAuthenticated: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteAclsRequest {
  filters: DeleteAclsRequestDeleteAclsFilter[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteAclsRequestDeleteAclsFilter {
  resourceTypeFilter: number;
  resourceNameFilter: string | null;
  patternTypeFilter?: number | undefined;
  principalFilter: string | null;
  hostFilter: string | null;
  operation: number;
  permissionType: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteAclsResponse {
  throttleTimeMs: number;
  filterResults: DeleteAclsResponseDeleteAclsFilterResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteAclsResponseDeleteAclsFilterResult {
  errorCode: number;
  errorMessage: string | null;
  matchingAcls: DeleteAclsResponseDeleteAclsMatchingAcl[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteAclsResponseDeleteAclsMatchingAcl {
  errorCode: number;
  errorMessage: string | null;
  resourceType: number;
  resourceName: string;
  patternType?: number | undefined;
  principal: string;
  host: string;
  operation: number;
  permissionType: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteGroupsRequest {
  groupsNames: string[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteGroupsResponse {
  throttleTimeMs: number;
  results: DeleteGroupsResponseDeletableGroupResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteGroupsResponseDeletableGroupResult {
  groupId: string;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteRecordsRequest {
  topics: DeleteRecordsRequestDeleteRecordsTopic[];
  timeoutMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteRecordsRequestDeleteRecordsPartition {
  partitionIndex: number;
  offset: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteRecordsRequestDeleteRecordsTopic {
  name: string;
  partitions: DeleteRecordsRequestDeleteRecordsPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteRecordsResponse {
  throttleTimeMs: number;
  topics: DeleteRecordsResponseDeleteRecordsTopicResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteRecordsResponseDeleteRecordsPartitionResult {
  partitionIndex: number;
  lowWatermark: number;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteRecordsResponseDeleteRecordsTopicResult {
  name: string;
  partitions: DeleteRecordsResponseDeleteRecordsPartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupOffsetsRequest {
  groupId: string;
  topics: DeleteShareGroupOffsetsRequestDeleteShareGroupOffsetsRequestTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupOffsetsRequestDeleteShareGroupOffsetsRequestTopic {
  topicName: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupOffsetsResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  responses: DeleteShareGroupOffsetsResponseDeleteShareGroupOffsetsResponseTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupOffsetsResponseDeleteShareGroupOffsetsResponseTopic {
  topicName: string;
  topicId: string;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupStateRequest {
  groupId: string;
  topics: DeleteShareGroupStateRequestDeleteStateData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupStateRequestDeleteStateData {
  topicId: string;
  partitions: DeleteShareGroupStateRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupStateRequestPartitionData {
  partition: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupStateResponse {
  results: DeleteShareGroupStateResponseDeleteStateResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupStateResponseDeleteStateResult {
  topicId: string;
  partitions: DeleteShareGroupStateResponsePartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteShareGroupStateResponsePartitionResult {
  partition: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteTopicsRequest {
  topics?: DeleteTopicsRequestDeleteTopicState[] | undefined;
  topicNames?: string[] | undefined;
  timeoutMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteTopicsRequestDeleteTopicState {
  name?: string | null | undefined;
  topicId?: string | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteTopicsResponse {
  throttleTimeMs: number;
  responses: DeleteTopicsResponseDeletableTopicResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DeleteTopicsResponseDeletableTopicResult {
  name: string | null;
  topicId?: string | undefined;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeAclsRequest {
  resourceTypeFilter: number;
  resourceNameFilter: string | null;
  patternTypeFilter?: number | undefined;
  principalFilter: string | null;
  hostFilter: string | null;
  operation: number;
  permissionType: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeAclsResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  resources: DescribeAclsResponseDescribeAclsResource[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeAclsResponseAclDescription {
  principal: string;
  host: string;
  operation: number;
  permissionType: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeAclsResponseDescribeAclsResource {
  resourceType: number;
  resourceName: string;
  patternType?: number | undefined;
  acls: DescribeAclsResponseAclDescription[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClientQuotasRequest {
  components: DescribeClientQuotasRequestComponentData[];
  strict: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClientQuotasRequestComponentData {
  entityType: string;
  matchType: number;
  match: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClientQuotasResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  entries: DescribeClientQuotasResponseEntryData[] | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClientQuotasResponseEntityData {
  entityType: string;
  entityName: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClientQuotasResponseEntryData {
  entity: DescribeClientQuotasResponseEntityData[];
  values: DescribeClientQuotasResponseValueData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClientQuotasResponseValueData {
  key: string;
  value: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClusterRequest {
  includeClusterAuthorizedOperations: boolean;
  endpointType?: number | undefined;
  includeFencedBrokers?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClusterResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  endpointType?: number | undefined;
  clusterId: string;
  controllerId?: number | undefined;
  brokers: DescribeClusterResponseDescribeClusterBroker[];
  clusterAuthorizedOperations?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeClusterResponseDescribeClusterBroker {
  brokerId: number;
  host: string;
  port: number;
  rack?: string | null | undefined;
  isFenced?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeConfigsRequest {
  resources: DescribeConfigsRequestDescribeConfigsResource[];
  includeSynonyms?: boolean | undefined;
  includeDocumentation?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeConfigsRequestDescribeConfigsResource {
  resourceType: number;
  resourceName: string;
  configurationKeys: string[] | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeConfigsResponse {
  throttleTimeMs: number;
  results: DescribeConfigsResponseDescribeConfigsResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeConfigsResponseDescribeConfigsResourceResult {
  name: string;
  value: string | null;
  readOnly: boolean;
  configSource?: number | undefined;
  isSensitive: boolean;
  synonyms: DescribeConfigsResponseDescribeConfigsSynonym[];
  configType?: number | undefined;
  documentation?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeConfigsResponseDescribeConfigsResult {
  errorCode: number;
  errorMessage: string | null;
  resourceType: number;
  resourceName: string;
  configs: DescribeConfigsResponseDescribeConfigsResourceResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeConfigsResponseDescribeConfigsSynonym {
  name: string;
  value: string | null;
  source: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeDelegationTokenRequest {
  owners: DescribeDelegationTokenRequestDescribeDelegationTokenOwner[] | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeDelegationTokenRequestDescribeDelegationTokenOwner {
  principalType: string;
  principalName: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeDelegationTokenResponse {
  errorCode: number;
  tokens: DescribeDelegationTokenResponseDescribedDelegationToken[];
  throttleTimeMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeDelegationTokenResponseDescribedDelegationToken {
  principalType: string;
  principalName: string;
  tokenRequesterPrincipalType?: string | undefined;
  tokenRequesterPrincipalName?: string | undefined;
  issueTimestamp: number;
  expiryTimestamp: number;
  maxTimestamp: number;
  tokenId: string;
  hmac: Uint8Array;
  renewers: DescribeDelegationTokenResponseDescribedDelegationTokenRenewer[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeDelegationTokenResponseDescribedDelegationTokenRenewer {
  principalType: string;
  principalName: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeGroupsRequest {
  groups: string[];
  includeAuthorizedOperations?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeGroupsResponse {
  throttleTimeMs?: number | undefined;
  groups: DescribeGroupsResponseDescribedGroup[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeGroupsResponseDescribedGroup {
  errorCode: number;
  errorMessage?: string | null | undefined;
  groupId: string;
  groupState: string;
  protocolType: string;
  protocolData: string;
  members: DescribeGroupsResponseDescribedGroupMember[];
  authorizedOperations?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeGroupsResponseDescribedGroupMember {
  memberId: string;
  groupInstanceId?: string | null | undefined;
  clientId: string;
  clientHost: string;
  memberMetadata: Uint8Array;
  memberAssignment: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeLogDirsRequest {
  topics: DescribeLogDirsRequestDescribableLogDirTopic[] | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeLogDirsRequestDescribableLogDirTopic {
  topic: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeLogDirsResponse {
  throttleTimeMs: number;
  errorCode?: number | undefined;
  results: DescribeLogDirsResponseDescribeLogDirsResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeLogDirsResponseDescribeLogDirsPartition {
  partitionIndex: number;
  partitionSize: number;
  offsetLag: number;
  isFutureKey: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeLogDirsResponseDescribeLogDirsResult {
  errorCode: number;
  logDir: string;
  topics: DescribeLogDirsResponseDescribeLogDirsTopic[];
  totalBytes?: number | undefined;
  usableBytes?: number | undefined;
  isCordoned?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeLogDirsResponseDescribeLogDirsTopic {
  name: string;
  partitions: DescribeLogDirsResponseDescribeLogDirsPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeProducersRequest {
  topics: DescribeProducersRequestTopicRequest[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeProducersRequestTopicRequest {
  name: string;
  partitionIndexes: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeProducersResponse {
  throttleTimeMs: number;
  topics: DescribeProducersResponseTopicResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeProducersResponsePartitionResponse {
  partitionIndex: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  activeProducers: DescribeProducersResponseProducerState[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeProducersResponseProducerState {
  producerId: number;
  producerEpoch: number;
  lastSequence?: number | undefined;
  lastTimestamp?: number | undefined;
  coordinatorEpoch: number;
  currentTxnStartOffset?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeProducersResponseTopicResponse {
  name: string;
  partitions: DescribeProducersResponsePartitionResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumRequest {
  topics: DescribeQuorumRequestTopicData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumRequestPartitionData {
  partitionIndex: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumRequestTopicData {
  topicName: string;
  partitions: DescribeQuorumRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumResponse {
  errorCode: number;
  errorMessage?: string | null | undefined;
  topics: DescribeQuorumResponseTopicData[];
  nodes?: DescribeQuorumResponseNode[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumResponseListener {
  name?: string | undefined;
  host?: string | undefined;
  port?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumResponseNode {
  nodeId?: number | undefined;
  listeners?: DescribeQuorumResponseListener[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  leaderId: number;
  leaderEpoch: number;
  highWatermark: number;
  currentVoters: DescribeQuorumResponseReplicaState[];
  observers: DescribeQuorumResponseReplicaState[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumResponseReplicaState {
  replicaId: number;
  replicaDirectoryId?: string | undefined;
  logEndOffset: number;
  lastFetchTimestamp?: number | undefined;
  lastCaughtUpTimestamp?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeQuorumResponseTopicData {
  topicName: string;
  partitions: DescribeQuorumResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeShareGroupOffsetsRequest {
  groups: DescribeShareGroupOffsetsRequestDescribeShareGroupOffsetsRequestGroup[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeShareGroupOffsetsRequestDescribeShareGroupOffsetsRequestGroup {
  groupId: string;
  topics: DescribeShareGroupOffsetsRequestDescribeShareGroupOffsetsRequestTopic[] | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeShareGroupOffsetsRequestDescribeShareGroupOffsetsRequestTopic {
  topicName: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeShareGroupOffsetsResponse {
  throttleTimeMs: number;
  groups: DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponseGroup[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponseGroup {
  groupId: string;
  topics: DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponseTopic[];
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponsePartition {
  partitionIndex: number;
  startOffset: number;
  leaderEpoch: number;
  lag?: number | undefined;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponseTopic {
  topicName: string;
  topicId: string;
  partitions: DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponsePartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTopicPartitionsRequest {
  topics: DescribeTopicPartitionsRequestTopicRequest[];
  responsePartitionLimit?: number | undefined;
  cursor?: DescribeTopicPartitionsRequestCursor | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTopicPartitionsRequestCursor {
  topicName: string;
  partitionIndex: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTopicPartitionsRequestTopicRequest {
  name: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTopicPartitionsResponse {
  throttleTimeMs: number;
  topics: DescribeTopicPartitionsResponseDescribeTopicPartitionsResponseTopic[];
  nextCursor?: DescribeTopicPartitionsResponseCursor | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTopicPartitionsResponseCursor {
  topicName: string;
  partitionIndex: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTopicPartitionsResponseDescribeTopicPartitionsResponsePartition {
  errorCode: number;
  partitionIndex: number;
  leaderId: number;
  leaderEpoch?: number | undefined;
  replicaNodes: number[];
  isrNodes: number[];
  eligibleLeaderReplicas?: number[] | null | undefined;
  lastKnownElr?: number[] | null | undefined;
  offlineReplicas: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTopicPartitionsResponseDescribeTopicPartitionsResponseTopic {
  errorCode: number;
  name: string | null;
  topicId: string;
  isInternal?: boolean | undefined;
  partitions: DescribeTopicPartitionsResponseDescribeTopicPartitionsResponsePartition[];
  topicAuthorizedOperations?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTransactionsRequest {
  transactionalIds: string[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTransactionsResponse {
  throttleTimeMs: number;
  transactionStates: DescribeTransactionsResponseTransactionState[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTransactionsResponseTopicData {
  topic: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeTransactionsResponseTransactionState {
  errorCode: number;
  transactionalId: string;
  transactionState: string;
  transactionTimeoutMs: number;
  transactionStartTimeMs: number;
  producerId: number;
  producerEpoch: number;
  topics: DescribeTransactionsResponseTopicData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeUserScramCredentialsRequest {
  users: DescribeUserScramCredentialsRequestUserName[] | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeUserScramCredentialsRequestUserName {
  name: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeUserScramCredentialsResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  results: DescribeUserScramCredentialsResponseDescribeUserScramCredentialsResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeUserScramCredentialsResponseCredentialInfo {
  mechanism: number;
  iterations: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface DescribeUserScramCredentialsResponseDescribeUserScramCredentialsResult {
  user: string;
  errorCode: number;
  errorMessage: string | null;
  credentialInfos: DescribeUserScramCredentialsResponseCredentialInfo[];
  unknownTags?: UnknownTag[] | undefined;
}
declare const DirectoryId: {
  readonly MIGRATING: 'AAAAAAAAAAAAAAAAAAAAAA';
  readonly UNASSIGNED: 'AAAAAAAAAAAAAAAAAAAAAQ';
  readonly LOST: 'AAAAAAAAAAAAAAAAAAAAAg';
};
interface ElectLeadersRequest {
  electionType?: number | undefined;
  topicPartitions: ElectLeadersRequestTopicPartitions[] | null;
  timeoutMs?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ElectLeadersRequestTopicPartitions {
  topic: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ElectLeadersResponse {
  throttleTimeMs: number;
  errorCode?: number | undefined;
  replicaElectionResults: ElectLeadersResponseReplicaElectionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ElectLeadersResponsePartitionResult {
  partitionId: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface ElectLeadersResponseReplicaElectionResult {
  topic: string;
  partitionResult: ElectLeadersResponsePartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochRequest {
  clusterId?: string | null | undefined;
  topics: EndQuorumEpochRequestTopicData[];
  leaderEndpoints?: EndQuorumEpochRequestLeaderEndpoint[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochRequestLeaderEndpoint {
  name?: string | undefined;
  host?: string | undefined;
  port?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochRequestPartitionData {
  partitionIndex: number;
  leaderId: number;
  leaderEpoch: number;
  preferredSuccessors?: number[] | undefined;
  preferredCandidates?: EndQuorumEpochRequestReplicaInfo[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochRequestReplicaInfo {
  candidateId?: number | undefined;
  candidateDirectoryId?: string | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochRequestTopicData {
  topicName: string;
  partitions: EndQuorumEpochRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochResponse {
  errorCode: number;
  topics: EndQuorumEpochResponseTopicData[];
  nodeEndpoints?: EndQuorumEpochResponseNodeEndpoint[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochResponseNodeEndpoint {
  nodeId?: number | undefined;
  host?: string | undefined;
  port?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  leaderId: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface EndQuorumEpochResponseTopicData {
  topicName: string;
  partitions: EndQuorumEpochResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface EndTransactionMarker {
  readonly type: 'ABORT' | 'COMMIT';
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly timestamp: number;
  readonly baseOffset?: number;
  readonly leaderEpoch?: number;
}
interface EndTxnRequest {
  transactionalId: string;
  producerId: number;
  producerEpoch: number;
  committed: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface EndTxnResponse {
  throttleTimeMs: number;
  errorCode: number;
  producerId?: number | undefined;
  producerEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface EnvelopeRequest {
  requestData: Uint8Array;
  requestPrincipal: Uint8Array | null;
  clientHostAddress: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
interface EnvelopeResponse {
  responseData?: Uint8Array | null | undefined;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
declare const ErrorCode: {
  readonly UNKNOWN_SERVER_ERROR: -1;
  readonly NONE: 0;
  readonly OFFSET_OUT_OF_RANGE: 1;
  readonly CORRUPT_MESSAGE: 2;
  readonly UNKNOWN_TOPIC_OR_PARTITION: 3;
  readonly INVALID_FETCH_SIZE: 4;
  readonly LEADER_NOT_AVAILABLE: 5;
  readonly NOT_LEADER_OR_FOLLOWER: 6;
  readonly REQUEST_TIMED_OUT: 7;
  readonly BROKER_NOT_AVAILABLE: 8;
  readonly REPLICA_NOT_AVAILABLE: 9;
  readonly MESSAGE_TOO_LARGE: 10;
  readonly STALE_CONTROLLER_EPOCH: 11;
  readonly OFFSET_METADATA_TOO_LARGE: 12;
  readonly NETWORK_EXCEPTION: 13;
  readonly COORDINATOR_LOAD_IN_PROGRESS: 14;
  readonly COORDINATOR_NOT_AVAILABLE: 15;
  readonly NOT_COORDINATOR: 16;
  readonly INVALID_TOPIC_EXCEPTION: 17;
  readonly RECORD_LIST_TOO_LARGE: 18;
  readonly NOT_ENOUGH_REPLICAS: 19;
  readonly NOT_ENOUGH_REPLICAS_AFTER_APPEND: 20;
  readonly INVALID_REQUIRED_ACKS: 21;
  readonly ILLEGAL_GENERATION: 22;
  readonly INCONSISTENT_GROUP_PROTOCOL: 23;
  readonly INVALID_GROUP_ID: 24;
  readonly UNKNOWN_MEMBER_ID: 25;
  readonly INVALID_SESSION_TIMEOUT: 26;
  readonly REBALANCE_IN_PROGRESS: 27;
  readonly INVALID_COMMIT_OFFSET_SIZE: 28;
  readonly TOPIC_AUTHORIZATION_FAILED: 29;
  readonly GROUP_AUTHORIZATION_FAILED: 30;
  readonly CLUSTER_AUTHORIZATION_FAILED: 31;
  readonly INVALID_TIMESTAMP: 32;
  readonly UNSUPPORTED_SASL_MECHANISM: 33;
  readonly ILLEGAL_SASL_STATE: 34;
  readonly UNSUPPORTED_VERSION: 35;
  readonly TOPIC_ALREADY_EXISTS: 36;
  readonly INVALID_PARTITIONS: 37;
  readonly INVALID_REPLICATION_FACTOR: 38;
  readonly INVALID_REPLICA_ASSIGNMENT: 39;
  readonly INVALID_CONFIG: 40;
  readonly NOT_CONTROLLER: 41;
  readonly INVALID_REQUEST: 42;
  readonly UNSUPPORTED_FOR_MESSAGE_FORMAT: 43;
  readonly POLICY_VIOLATION: 44;
  readonly OUT_OF_ORDER_SEQUENCE_NUMBER: 45;
  readonly DUPLICATE_SEQUENCE_NUMBER: 46;
  readonly INVALID_PRODUCER_EPOCH: 47;
  readonly INVALID_TXN_STATE: 48;
  readonly INVALID_PRODUCER_ID_MAPPING: 49;
  readonly INVALID_TRANSACTION_TIMEOUT: 50;
  readonly CONCURRENT_TRANSACTIONS: 51;
  readonly TRANSACTION_COORDINATOR_FENCED: 52;
  readonly TRANSACTIONAL_ID_AUTHORIZATION_FAILED: 53;
  readonly SECURITY_DISABLED: 54;
  readonly OPERATION_NOT_ATTEMPTED: 55;
  readonly KAFKA_STORAGE_ERROR: 56;
  readonly LOG_DIR_NOT_FOUND: 57;
  readonly SASL_AUTHENTICATION_FAILED: 58;
  readonly UNKNOWN_PRODUCER_ID: 59;
  readonly REASSIGNMENT_IN_PROGRESS: 60;
  readonly DELEGATION_TOKEN_AUTH_DISABLED: 61;
  readonly DELEGATION_TOKEN_NOT_FOUND: 62;
  readonly DELEGATION_TOKEN_OWNER_MISMATCH: 63;
  readonly DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: 64;
  readonly DELEGATION_TOKEN_AUTHORIZATION_FAILED: 65;
  readonly DELEGATION_TOKEN_EXPIRED: 66;
  readonly INVALID_PRINCIPAL_TYPE: 67;
  readonly NON_EMPTY_GROUP: 68;
  readonly GROUP_ID_NOT_FOUND: 69;
  readonly FETCH_SESSION_ID_NOT_FOUND: 70;
  readonly INVALID_FETCH_SESSION_EPOCH: 71;
  readonly LISTENER_NOT_FOUND: 72;
  readonly TOPIC_DELETION_DISABLED: 73;
  readonly FENCED_LEADER_EPOCH: 74;
  readonly UNKNOWN_LEADER_EPOCH: 75;
  readonly UNSUPPORTED_COMPRESSION_TYPE: 76;
  readonly STALE_BROKER_EPOCH: 77;
  readonly OFFSET_NOT_AVAILABLE: 78;
  readonly MEMBER_ID_REQUIRED: 79;
  readonly PREFERRED_LEADER_NOT_AVAILABLE: 80;
  readonly GROUP_MAX_SIZE_REACHED: 81;
  readonly FENCED_INSTANCE_ID: 82;
  readonly ELIGIBLE_LEADERS_NOT_AVAILABLE: 83;
  readonly ELECTION_NOT_NEEDED: 84;
  readonly NO_REASSIGNMENT_IN_PROGRESS: 85;
  readonly GROUP_SUBSCRIBED_TO_TOPIC: 86;
  readonly INVALID_RECORD: 87;
  readonly UNSTABLE_OFFSET_COMMIT: 88;
  readonly THROTTLING_QUOTA_EXCEEDED: 89;
  readonly PRODUCER_FENCED: 90;
  readonly RESOURCE_NOT_FOUND: 91;
  readonly DUPLICATE_RESOURCE: 92;
  readonly UNACCEPTABLE_CREDENTIAL: 93;
  readonly INCONSISTENT_VOTER_SET: 94;
  readonly INVALID_UPDATE_VERSION: 95;
  readonly FEATURE_UPDATE_FAILED: 96;
  readonly PRINCIPAL_DESERIALIZATION_FAILURE: 97;
  readonly SNAPSHOT_NOT_FOUND: 98;
  readonly POSITION_OUT_OF_RANGE: 99;
  readonly UNKNOWN_TOPIC_ID: 100;
  readonly DUPLICATE_BROKER_REGISTRATION: 101;
  readonly BROKER_ID_NOT_REGISTERED: 102;
  readonly INCONSISTENT_TOPIC_ID: 103;
  readonly INCONSISTENT_CLUSTER_ID: 104;
  readonly TRANSACTIONAL_ID_NOT_FOUND: 105;
  readonly FETCH_SESSION_TOPIC_ID_ERROR: 106;
  readonly INELIGIBLE_REPLICA: 107;
  readonly NEW_LEADER_ELECTED: 108;
  readonly OFFSET_MOVED_TO_TIERED_STORAGE: 109;
  readonly FENCED_MEMBER_EPOCH: 110;
  readonly UNRELEASED_INSTANCE_ID: 111;
  readonly UNSUPPORTED_ASSIGNOR: 112;
  readonly STALE_MEMBER_EPOCH: 113;
  readonly MISMATCHED_ENDPOINT_TYPE: 114;
  readonly UNSUPPORTED_ENDPOINT_TYPE: 115;
  readonly UNKNOWN_CONTROLLER_ID: 116;
  readonly UNKNOWN_SUBSCRIPTION_ID: 117;
  readonly TELEMETRY_TOO_LARGE: 118;
  readonly INVALID_REGISTRATION: 119;
  readonly TRANSACTION_ABORTABLE: 120;
  readonly INVALID_RECORD_STATE: 121;
  readonly SHARE_SESSION_NOT_FOUND: 122;
  readonly INVALID_SHARE_SESSION_EPOCH: 123;
  readonly FENCED_STATE_EPOCH: 124;
  readonly INVALID_VOTER_KEY: 125;
  readonly DUPLICATE_VOTER: 126;
  readonly VOTER_NOT_FOUND: 127;
  readonly INVALID_REGULAR_EXPRESSION: 128;
  readonly REBOOTSTRAP_REQUIRED: 129;
  readonly STREAMS_INVALID_TOPOLOGY: 130;
  readonly STREAMS_INVALID_TOPOLOGY_EPOCH: 131;
  readonly STREAMS_TOPOLOGY_FENCED: 132;
  readonly SHARE_SESSION_LIMIT_REACHED: 133;
  readonly GROUP_DELETION_FAILED: 134;
  readonly STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED: 135;
  readonly CONTROLLER_ID_NOT_REGISTERED: 136;
};
type ErrorCode = (typeof ErrorCode)[keyof typeof ErrorCode];
interface ErrorInfo {
  readonly code: number;
  readonly name: string;
  readonly retriable: boolean;
  readonly message: string;
}
interface ExpireDelegationTokenRequest {
  hmac: Uint8Array;
  expiryTimePeriodMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ExpireDelegationTokenResponse {
  errorCode: number;
  expiryTimestampMs: number;
  throttleTimeMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ExternalRecords {
  readonly kind: 'external';
  readonly byteLength: number;
}
interface FetchRequest {
  clusterId?: string | null | undefined;
  replicaId?: number | undefined;
  replicaState?: FetchRequestReplicaState | undefined;
  maxWaitMs: number;
  minBytes: number;
  maxBytes?: number | undefined;
  isolationLevel?: number | undefined;
  sessionId?: number | undefined;
  sessionEpoch?: number | undefined;
  topics: FetchRequestFetchTopic[];
  forgottenTopicsData?: FetchRequestForgottenTopic[] | undefined;
  rackId?: string | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchRequestFetchPartition {
  partition: number;
  currentLeaderEpoch?: number | undefined;
  fetchOffset: number;
  lastFetchedEpoch?: number | undefined;
  logStartOffset?: number | undefined;
  partitionMaxBytes: number;
  replicaDirectoryId?: string | undefined;
  highWatermark?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchRequestFetchTopic {
  topic?: string | undefined;
  topicId?: string | undefined;
  partitions: FetchRequestFetchPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchRequestForgottenTopic {
  topic?: string | undefined;
  topicId?: string | undefined;
  partitions?: number[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchRequestReplicaState {
  replicaId?: number | undefined;
  replicaEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchResponse {
  throttleTimeMs: number;
  errorCode?: number | undefined;
  sessionId?: number | undefined;
  responses: FetchResponseFetchableTopicResponse[];
  nodeEndpoints?: FetchResponseNodeEndpoint[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchResponseAbortedTransaction {
  producerId: number;
  firstOffset: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchResponseEpochEndOffset {
  epoch?: number | undefined;
  endOffset?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchResponseFetchableTopicResponse {
  topic?: string | undefined;
  topicId?: string | undefined;
  partitions: FetchResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchResponseLeaderIdAndEpoch {
  leaderId?: number | undefined;
  leaderEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchResponseNodeEndpoint {
  nodeId?: number | undefined;
  host?: string | undefined;
  port?: number | undefined;
  rack?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  highWatermark: number;
  lastStableOffset?: number | undefined;
  logStartOffset?: number | undefined;
  divergingEpoch?: FetchResponseEpochEndOffset | undefined;
  currentLeader?: FetchResponseLeaderIdAndEpoch | undefined;
  snapshotId?: FetchResponseSnapshotId | undefined;
  abortedTransactions: FetchResponseAbortedTransaction[] | null;
  preferredReadReplica?: number | undefined;
  records: Records | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchResponseSnapshotId {
  endOffset?: number | undefined;
  epoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotRequest {
  clusterId?: string | null | undefined;
  replicaId?: number | undefined;
  maxBytes?: number | undefined;
  topics: FetchSnapshotRequestTopicSnapshot[];
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotRequestPartitionSnapshot {
  partition: number;
  currentLeaderEpoch: number;
  snapshotId: FetchSnapshotRequestSnapshotId;
  position: number;
  replicaDirectoryId?: string | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotRequestSnapshotId {
  endOffset: number;
  epoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotRequestTopicSnapshot {
  name: string;
  partitions: FetchSnapshotRequestPartitionSnapshot[];
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotResponse {
  throttleTimeMs: number;
  errorCode: number;
  topics: FetchSnapshotResponseTopicSnapshot[];
  nodeEndpoints?: FetchSnapshotResponseNodeEndpoint[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotResponseLeaderIdAndEpoch {
  leaderId: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotResponseNodeEndpoint {
  nodeId?: number | undefined;
  host?: string | undefined;
  port?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotResponsePartitionSnapshot {
  index: number;
  errorCode: number;
  snapshotId: FetchSnapshotResponseSnapshotId;
  currentLeader?: FetchSnapshotResponseLeaderIdAndEpoch | undefined;
  size: number;
  position: number;
  unalignedRecords: Records;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotResponseSnapshotId {
  endOffset: number;
  epoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface FetchSnapshotResponseTopicSnapshot {
  name: string;
  partitions: FetchSnapshotResponsePartitionSnapshot[];
  unknownTags?: UnknownTag[] | undefined;
}
interface FindCoordinatorRequest {
  key?: string | undefined;
  keyType?: number | undefined;
  coordinatorKeys?: string[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FindCoordinatorResponse {
  throttleTimeMs?: number | undefined;
  errorCode?: number | undefined;
  errorMessage?: string | null | undefined;
  nodeId?: number | undefined;
  host?: string | undefined;
  port?: number | undefined;
  coordinators?: FindCoordinatorResponseCoordinator[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface FindCoordinatorResponseCoordinator {
  key?: string | undefined;
  nodeId?: number | undefined;
  host?: string | undefined;
  port?: number | undefined;
  errorCode?: number | undefined;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface GetTelemetrySubscriptionsRequest {
  clientInstanceId: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface GetTelemetrySubscriptionsResponse {
  throttleTimeMs: number;
  errorCode: number;
  clientInstanceId: string;
  subscriptionId: number;
  acceptedCompressionTypes: number[];
  pushIntervalMs: number;
  telemetryMaxBytes: number;
  deltaTemporality: boolean;
  requestedMetrics: string[];
  unknownTags?: UnknownTag[] | undefined;
}
interface HeartbeatRequest {
  groupId: string;
  generationId: number;
  memberId: string;
  groupInstanceId?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface HeartbeatResponse {
  throttleTimeMs?: number | undefined;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface IncrementalAlterConfigsRequest {
  resources: IncrementalAlterConfigsRequestAlterConfigsResource[];
  validateOnly: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface IncrementalAlterConfigsRequestAlterConfigsResource {
  resourceType: number;
  resourceName: string;
  configs: IncrementalAlterConfigsRequestAlterableConfig[];
  unknownTags?: UnknownTag[] | undefined;
}
interface IncrementalAlterConfigsRequestAlterableConfig {
  name: string;
  configOperation: number;
  value: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface IncrementalAlterConfigsResponse {
  throttleTimeMs: number;
  responses: IncrementalAlterConfigsResponseAlterConfigsResourceResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
interface IncrementalAlterConfigsResponseAlterConfigsResourceResponse {
  errorCode: number;
  errorMessage: string | null;
  resourceType: number;
  resourceName: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface InitProducerIdRequest {
  transactionalId: string | null;
  transactionTimeoutMs: number;
  producerId?: number | undefined;
  producerEpoch?: number | undefined;
  enable2Pc?: boolean | undefined;
  keepPreparedTxn?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface InitProducerIdResponse {
  throttleTimeMs: number;
  errorCode: number;
  producerId?: number | undefined;
  producerEpoch: number;
  ongoingTxnProducerId?: number | undefined;
  ongoingTxnProducerEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface InitializeShareGroupStateRequest {
  groupId: string;
  topics: InitializeShareGroupStateRequestInitializeStateData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface InitializeShareGroupStateRequestInitializeStateData {
  topicId: string;
  partitions: InitializeShareGroupStateRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface InitializeShareGroupStateRequestPartitionData {
  partition: number;
  stateEpoch: number;
  startOffset: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface InitializeShareGroupStateResponse {
  results: InitializeShareGroupStateResponseInitializeStateResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface InitializeShareGroupStateResponseInitializeStateResult {
  topicId: string;
  partitions: InitializeShareGroupStateResponsePartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface InitializeShareGroupStateResponsePartitionResult {
  partition: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface JoinGroupRequest {
  groupId: string;
  sessionTimeoutMs: number;
  rebalanceTimeoutMs?: number | undefined;
  memberId: string;
  groupInstanceId?: string | null | undefined;
  protocolType: string;
  protocols: JoinGroupRequestJoinGroupRequestProtocol[];
  reason?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface JoinGroupRequestJoinGroupRequestProtocol {
  name: string;
  metadata: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
interface JoinGroupResponse {
  throttleTimeMs?: number | undefined;
  errorCode: number;
  generationId?: number | undefined;
  protocolType?: string | null | undefined;
  protocolName: string | null;
  leader: string;
  skipAssignment?: boolean | undefined;
  memberId: string;
  members: JoinGroupResponseJoinGroupResponseMember[];
  unknownTags?: UnknownTag[] | undefined;
}
interface JoinGroupResponseJoinGroupResponseMember {
  memberId: string;
  groupInstanceId?: string | null | undefined;
  metadata: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
declare class KafkaError extends Error {
  readonly code: number;
  readonly retriable: boolean;
  constructor(code: number, detail?: string, options?: ErrorOptions);
}
declare const LOG_APPEND_TIME_BIT = 8;
interface LeaveGroupRequest {
  groupId: string;
  memberId?: string | undefined;
  members?: LeaveGroupRequestMemberIdentity[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface LeaveGroupRequestMemberIdentity {
  memberId?: string | undefined;
  groupInstanceId?: string | null | undefined;
  reason?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface LeaveGroupResponse {
  throttleTimeMs?: number | undefined;
  errorCode: number;
  members?: LeaveGroupResponseMemberResponse[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface LeaveGroupResponseMemberResponse {
  memberId?: string | undefined;
  groupInstanceId?: string | null | undefined;
  errorCode?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListConfigResourcesRequest {
  resourceTypes?: number[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListConfigResourcesResponse {
  throttleTimeMs: number;
  errorCode: number;
  configResources: ListConfigResourcesResponseConfigResource[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListConfigResourcesResponseConfigResource {
  resourceName: string;
  resourceType?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListGroupsRequest {
  statesFilter?: string[] | undefined;
  typesFilter?: string[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListGroupsResponse {
  throttleTimeMs?: number | undefined;
  errorCode: number;
  groups: ListGroupsResponseListedGroup[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListGroupsResponseListedGroup {
  groupId: string;
  protocolType: string;
  groupState?: string | undefined;
  groupType?: string | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListOffsetsRequest {
  replicaId: number;
  isolationLevel?: number | undefined;
  topics: ListOffsetsRequestListOffsetsTopic[];
  timeoutMs?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListOffsetsRequestListOffsetsPartition {
  partitionIndex: number;
  currentLeaderEpoch?: number | undefined;
  timestamp: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListOffsetsRequestListOffsetsTopic {
  name: string;
  partitions: ListOffsetsRequestListOffsetsPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListOffsetsResponse {
  throttleTimeMs?: number | undefined;
  topics: ListOffsetsResponseListOffsetsTopicResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListOffsetsResponseListOffsetsPartitionResponse {
  partitionIndex: number;
  errorCode: number;
  timestamp?: number | undefined;
  offset?: number | undefined;
  leaderEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListOffsetsResponseListOffsetsTopicResponse {
  name: string;
  partitions: ListOffsetsResponseListOffsetsPartitionResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListPartitionReassignmentsRequest {
  timeoutMs?: number | undefined;
  topics?: ListPartitionReassignmentsRequestListPartitionReassignmentsTopics[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListPartitionReassignmentsRequestListPartitionReassignmentsTopics {
  name: string;
  partitionIndexes: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListPartitionReassignmentsResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  topics: ListPartitionReassignmentsResponseOngoingTopicReassignment[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListPartitionReassignmentsResponseOngoingPartitionReassignment {
  partitionIndex: number;
  replicas: number[];
  addingReplicas: number[];
  removingReplicas: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListPartitionReassignmentsResponseOngoingTopicReassignment {
  name: string;
  partitions: ListPartitionReassignmentsResponseOngoingPartitionReassignment[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListTransactionsRequest {
  stateFilters: string[];
  producerIdFilters: number[];
  durationFilter?: number | undefined;
  transactionalIdPattern?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ListTransactionsResponse {
  throttleTimeMs: number;
  errorCode: number;
  unknownStateFilters: string[];
  transactionStates: ListTransactionsResponseTransactionState[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ListTransactionsResponseTransactionState {
  transactionalId: string;
  producerId: number;
  transactionState: string;
  unknownTags?: UnknownTag[] | undefined;
}
declare const MAX_LISTED_RECORDS = 10000;
declare const MAX_REQUEST_ELEMENTS = 250000;
declare const MAX_SCRAM_ITERATIONS = 16384;
declare const METADATA_TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAQ";
declare const MIN_SCRAM_ITERATIONS = 4096;
interface MessageCodec<T> extends MessageInfo {
  decode(reader: Reader, version: number): Decoded<T>;
  encode(writer: Writer, message: T, version: number): void;
}
interface MessageInfo {
  readonly name: string;
  readonly kind: MessageKind;
  readonly apiKey: number | null;
  readonly minVersion: number;
  readonly maxVersion: number;
  readonly flexibleVersion: number;
}
type MessageKind = 'request' | 'response' | 'header' | 'data' | 'coordinator-key' | 'coordinator-value' | 'metadata-record' | 'remote-log-metadata-record';
interface MetadataRequest {
  topics: MetadataRequestMetadataRequestTopic[] | null;
  allowAutoTopicCreation?: boolean | undefined;
  includeClusterAuthorizedOperations?: boolean | undefined;
  includeTopicAuthorizedOperations?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface MetadataRequestMetadataRequestTopic {
  topicId?: string | undefined;
  name: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface MetadataResponse {
  throttleTimeMs?: number | undefined;
  brokers: MetadataResponseMetadataResponseBroker[];
  clusterId?: string | null | undefined;
  controllerId?: number | undefined;
  topics: MetadataResponseMetadataResponseTopic[];
  clusterAuthorizedOperations?: number | undefined;
  errorCode?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface MetadataResponseMetadataResponseBroker {
  nodeId: number;
  host: string;
  port: number;
  rack?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface MetadataResponseMetadataResponsePartition {
  errorCode: number;
  partitionIndex: number;
  leaderId: number;
  leaderEpoch?: number | undefined;
  replicaNodes: number[];
  isrNodes: number[];
  offlineReplicas?: number[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface MetadataResponseMetadataResponseTopic {
  errorCode: number;
  name: string | null;
  topicId?: string | undefined;
  isInternal?: boolean | undefined;
  partitions: MetadataResponseMetadataResponsePartition[];
  topicAuthorizedOperations?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
declare const NEVER_FLEXIBLE = 32767;
declare const NO_BYTES: Uint8Array;
declare class OAuthBearerClient implements SaslClient {
  readonly mechanism = "OAUTHBEARER";
  constructor({ token, extensions }: OAuthBearerClientOptions);
  start(): Uint8Array;
  respond(challenge: Uint8Array): Promise<Uint8Array | null>;
}
interface OAuthBearerClientOptions {
  readonly token: string;
  readonly extensions?: Readonly<Record<string, string>>;
}
declare class OAuthBearerServer implements SaslServer {
  readonly mechanism = "OAUTHBEARER";
  constructor(validate: (token: string) => Promise<AcceptedToken>);
  respond(message: Uint8Array): Promise<SaslServerStep>;
}
interface OffsetCommitRequest {
  groupId: string;
  generationIdOrMemberEpoch?: number | undefined;
  memberId: string;
  groupInstanceId?: string | null | undefined;
  retentionTimeMs?: number | undefined;
  topics: OffsetCommitRequestOffsetCommitRequestTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetCommitRequestOffsetCommitRequestPartition {
  partitionIndex: number;
  committedOffset: number;
  committedLeaderEpoch?: number | undefined;
  committedMetadata: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetCommitRequestOffsetCommitRequestTopic {
  name?: string | undefined;
  topicId?: string | undefined;
  partitions: OffsetCommitRequestOffsetCommitRequestPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetCommitResponse {
  throttleTimeMs?: number | undefined;
  topics: OffsetCommitResponseOffsetCommitResponseTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetCommitResponseOffsetCommitResponsePartition {
  partitionIndex: number;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetCommitResponseOffsetCommitResponseTopic {
  name?: string | undefined;
  topicId?: string | undefined;
  partitions: OffsetCommitResponseOffsetCommitResponsePartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetDeleteRequest {
  groupId: string;
  topics: OffsetDeleteRequestOffsetDeleteRequestTopic[];
}
interface OffsetDeleteRequestOffsetDeleteRequestPartition {
  partitionIndex: number;
}
interface OffsetDeleteRequestOffsetDeleteRequestTopic {
  name: string;
  partitions: OffsetDeleteRequestOffsetDeleteRequestPartition[];
}
interface OffsetDeleteResponse {
  errorCode: number;
  throttleTimeMs: number;
  topics: OffsetDeleteResponseOffsetDeleteResponseTopic[];
}
interface OffsetDeleteResponseOffsetDeleteResponsePartition {
  partitionIndex: number;
  errorCode: number;
}
interface OffsetDeleteResponseOffsetDeleteResponseTopic {
  name: string;
  partitions: OffsetDeleteResponseOffsetDeleteResponsePartition[];
}
interface OffsetFetchRequest {
  groupId?: string | undefined;
  topics?: OffsetFetchRequestOffsetFetchRequestTopic[] | null | undefined;
  groups?: OffsetFetchRequestOffsetFetchRequestGroup[] | undefined;
  requireStable?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchRequestOffsetFetchRequestGroup {
  groupId?: string | undefined;
  memberId?: string | null | undefined;
  memberEpoch?: number | undefined;
  topics?: OffsetFetchRequestOffsetFetchRequestTopics[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchRequestOffsetFetchRequestTopic {
  name?: string | undefined;
  partitionIndexes?: number[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchRequestOffsetFetchRequestTopics {
  name?: string | undefined;
  topicId?: string | undefined;
  partitionIndexes?: number[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchResponse {
  throttleTimeMs?: number | undefined;
  topics?: OffsetFetchResponseOffsetFetchResponseTopic[] | undefined;
  errorCode?: number | undefined;
  groups?: OffsetFetchResponseOffsetFetchResponseGroup[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchResponseOffsetFetchResponseGroup {
  groupId?: string | undefined;
  topics?: OffsetFetchResponseOffsetFetchResponseTopics[] | undefined;
  errorCode?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchResponseOffsetFetchResponsePartition {
  partitionIndex?: number | undefined;
  committedOffset?: number | undefined;
  committedLeaderEpoch?: number | undefined;
  metadata?: string | null | undefined;
  errorCode?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchResponseOffsetFetchResponsePartitions {
  partitionIndex?: number | undefined;
  committedOffset?: number | undefined;
  committedLeaderEpoch?: number | undefined;
  metadata?: string | null | undefined;
  errorCode?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchResponseOffsetFetchResponseTopic {
  name?: string | undefined;
  partitions?: OffsetFetchResponseOffsetFetchResponsePartition[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetFetchResponseOffsetFetchResponseTopics {
  name?: string | undefined;
  topicId?: string | undefined;
  partitions?: OffsetFetchResponseOffsetFetchResponsePartitions[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetForLeaderEpochRequest {
  replicaId?: number | undefined;
  topics: OffsetForLeaderEpochRequestOffsetForLeaderTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetForLeaderEpochRequestOffsetForLeaderPartition {
  partition: number;
  currentLeaderEpoch?: number | undefined;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetForLeaderEpochRequestOffsetForLeaderTopic {
  topic: string;
  partitions: OffsetForLeaderEpochRequestOffsetForLeaderPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetForLeaderEpochResponse {
  throttleTimeMs: number;
  topics: OffsetForLeaderEpochResponseOffsetForLeaderTopicResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetForLeaderEpochResponseEpochEndOffset {
  errorCode: number;
  partition: number;
  leaderEpoch?: number | undefined;
  endOffset?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface OffsetForLeaderEpochResponseOffsetForLeaderTopicResult {
  topic: string;
  partitions: OffsetForLeaderEpochResponseEpochEndOffset[];
  unknownTags?: UnknownTag[] | undefined;
}
type Piece = Uint8Array | ExternalRecords;
declare class PlainClient implements SaslClient {
  readonly mechanism = "PLAIN";
  constructor(username: string, password: string);
  start(): Uint8Array;
  respond(): Promise<null>;
}
declare class PlainServer implements SaslServer {
  readonly mechanism = "PLAIN";
  constructor(passwordOf: (username: string) => string | null);
  respond(message: Uint8Array): SaslServerStep;
}
interface ProduceRequest {
  transactionalId?: string | null | undefined;
  acks: number;
  timeoutMs: number;
  topicData: ProduceRequestTopicProduceData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ProduceRequestPartitionProduceData {
  index: number;
  records: Records | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface ProduceRequestTopicProduceData {
  name?: string | undefined;
  topicId?: string | undefined;
  partitionData: ProduceRequestPartitionProduceData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ProduceResponse {
  responses: ProduceResponseTopicProduceResponse[];
  throttleTimeMs?: number | undefined;
  nodeEndpoints?: ProduceResponseNodeEndpoint[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ProduceResponseBatchIndexAndErrorMessage {
  batchIndex?: number | undefined;
  batchIndexErrorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ProduceResponseLeaderIdAndEpoch {
  leaderId?: number | undefined;
  leaderEpoch?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ProduceResponseNodeEndpoint {
  nodeId?: number | undefined;
  host?: string | undefined;
  port?: number | undefined;
  rack?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ProduceResponsePartitionProduceResponse {
  index: number;
  errorCode: number;
  baseOffset: number;
  logAppendTimeMs?: number | undefined;
  logStartOffset?: number | undefined;
  recordErrors?: ProduceResponseBatchIndexAndErrorMessage[] | undefined;
  errorMessage?: string | null | undefined;
  currentLeader?: ProduceResponseLeaderIdAndEpoch | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ProduceResponseTopicProduceResponse {
  name?: string | undefined;
  topicId?: string | undefined;
  partitionResponses: ProduceResponsePartitionProduceResponse[];
  unknownTags?: UnknownTag[] | undefined;
}
declare class ProtocolError extends Error {
  readonly kind: ProtocolErrorKind;
  readonly reason: string;
  messageName: string;
  path: string;
  readonly offset: number;
  constructor(kind: ProtocolErrorKind, reason: string, offset?: number, options?: ErrorOptions);
  prepend(field: string, index: number): void;
  inMessage(name: string): void;
}
type ProtocolErrorKind = 'malformed' | 'unsupported-version' | 'invalid-value';
interface PushTelemetryRequest {
  clientInstanceId: string;
  subscriptionId: number;
  terminating: boolean;
  compressionType: number;
  metrics: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
interface PushTelemetryResponse {
  throttleTimeMs: number;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateRequest {
  groupId: string;
  topics: ReadShareGroupStateRequestReadStateData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateRequestPartitionData {
  partition: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateRequestReadStateData {
  topicId: string;
  partitions: ReadShareGroupStateRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateResponse {
  results: ReadShareGroupStateResponseReadStateResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateResponsePartitionResult {
  partition: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  stateEpoch: number;
  startOffset: number;
  stateBatches: ReadShareGroupStateResponseStateBatch[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateResponseReadStateResult {
  topicId: string;
  partitions: ReadShareGroupStateResponsePartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateResponseStateBatch {
  firstOffset: number;
  lastOffset: number;
  deliveryState: number;
  deliveryCount: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateSummaryRequest {
  groupId: string;
  topics: ReadShareGroupStateSummaryRequestReadStateSummaryData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateSummaryRequestPartitionData {
  partition: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateSummaryRequestReadStateSummaryData {
  topicId: string;
  partitions: ReadShareGroupStateSummaryRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateSummaryResponse {
  results: ReadShareGroupStateSummaryResponseReadStateSummaryResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateSummaryResponsePartitionResult {
  partition: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  stateEpoch: number;
  leaderEpoch: number;
  startOffset: number;
  deliveryCompleteCount?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ReadShareGroupStateSummaryResponseReadStateSummaryResult {
  topicId: string;
  partitions: ReadShareGroupStateSummaryResponsePartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
declare class Reader {
  readonly buffer: Uint8Array;
  offset: number;
  readonly limit: number;
  constructor(buffer: Uint8Array, offset?: number, limit?: number, maxElements?: number);
  get remaining(): number;
  get elements(): number;
  get longestText(): number;
  readBoolean(): boolean;
  readInt8(): number;
  readInt16(): number;
  readUint16(): number;
  readInt32(): number;
  readUint32(): number;
  readInt64(): number;
  readInt64Exact(): bigint;
  readFloat64(): number;
  readUuid(): string;
  readUnsignedVarint(): number;
  readString(): string;
  readNullableString(): string | null;
  readCompactString(): string;
  readCompactNullableString(): string | null;
  readBytes(): Uint8Array;
  readNullableBytes(): Uint8Array | null;
  readCompactBytes(): Uint8Array;
  readCompactNullableBytes(): Uint8Array | null;
  readRaw(length: number): Uint8Array;
  readArrayLength(elementSize: number): number;
  readNullableArrayLength(elementSize: number): number;
  readCompactArrayLength(elementSize: number): number;
  readCompactNullableArrayLength(elementSize: number): number;
  readPresence(): boolean;
  readTaggedPresence(): boolean;
  readTagEnd(): number;
  endTag(tag: number, end: number): void;
  readUnknownTag(tags: UnknownTag[] | undefined, tag: number, end: number): UnknownTag[];
  readUnknownTags(): UnknownTag[] | undefined;
  refuseTag(tag: number, version: number): never;
}
declare class RecordBatchBuilder {
  readonly options: RecordBatchOptions;
  constructor(options?: RecordBatchOptions, buffer?: Uint8Array);
  get recordCount(): number;
  get estimatedSize(): number;
  get maxTimestamp(): number;
  append(timestamp: number, key: Uint8Array | null, value: Uint8Array | null, headers?: readonly RecordHeader[], offsetDelta?: number): number;
  build(withCrc?: boolean): Uint8Array;
  buildInSteps(withCrc?: boolean): Generator<void, Uint8Array, void>;
  uncompressed(): Uint8Array;
}
interface RecordBatchOptions {
  readonly codec?: number;
  readonly compressionLevel?: number;
  readonly timestampType?: TimestampType;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly transactional?: boolean;
  readonly control?: boolean;
  readonly maxBytes?: number;
  readonly baseOffset?: number;
  readonly partitionLeaderEpoch?: number;
  readonly maxTimestamp?: number;
  readonly deleteHorizonMs?: number;
  readonly lastOffsetDelta?: number;
}
declare class RecordCursor {
  buffer: Uint8Array;
  position: number;
  limit: number;
  damage: string;
  timestampDelta: number;
  offsetDelta: number;
  keyStart: number;
  keyLength: number;
  valueStart: number;
  valueLength: number;
  headersStart: number;
  headerCount: number;
  reset(buffer: Uint8Array, position: number, limit: number): void;
  next(): boolean;
  readVarint(): number;
  readVarlong(): number;
}
interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}
declare class RecordReader {
  buffer: Uint8Array;
  position: number;
  constructor(buffer: Uint8Array, options?: RecordReaderOptions);
  nextBatch(): boolean;
  get baseOffset(): number;
  get lastOffset(): number;
  get isControl(): boolean;
  get isTransactional(): boolean;
  get producerId(): number;
  get producerEpoch(): number;
  nextRecord(): RecordView | undefined;
  nextRun(most: number): RecordRun | undefined;
}
interface RecordReaderOptions {
  readonly checkCrcs?: boolean;
  readonly maxDecompressedBytes?: number;
}
declare class RecordRun {
  readonly start: number;
  readonly count: number;
  readonly lastOffset: number;
  readonly timestampType: TimestampType;
  constructor(buffer: Uint8Array, start: number, count: number, lastOffsetDelta: number, batch: Uint8Array, position: number);
  after(at: number): number;
  offsetAt(at: number): number;
  timestampAt(at: number): number;
  exactTimestampAt(at: number): bigint;
  timestampDeltaAt(at: number): bigint;
  keyAt(at: number): Uint8Array | null;
  valueAt(at: number): Uint8Array | null;
  headersAt(at: number): RecordHeader[];
}
declare class RecordView {
  readonly offset: number;
  readonly timestamp: number;
  readonly timestampType: TimestampType;
  readonly sequence: number;
  constructor(cursor: RecordCursor, offset: number, timestamp: number, timestampType: TimestampType, sequence: number);
  get key(): Uint8Array | null;
  get value(): Uint8Array | null;
  get keyLength(): number;
  get valueLength(): number;
  get headerCount(): number;
  get headers(): RecordHeader[];
}
declare class RecordWalk {
  end: number;
  least: number;
  greatest: number;
  greatestAt: number;
  lastOffsetDelta: number;
  isContiguous: boolean;
  hasAllKeys: boolean;
}
type Records = Uint8Array | ExternalRecords;
interface RefusedRecord {
  readonly index: number;
  readonly message: string;
}
interface RemoveRaftVoterRequest {
  clusterId: string | null;
  voterId: number;
  voterDirectoryId: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface RemoveRaftVoterResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface RenewDelegationTokenRequest {
  hmac: Uint8Array;
  renewPeriodMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface RenewDelegationTokenResponse {
  errorCode: number;
  expiryTimestampMs: number;
  throttleTimeMs: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface RequestFrame {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}
interface RequestHeader {
  requestApiKey: number;
  requestApiVersion: number;
  correlationId: number;
  clientId: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface ResponseHeader {
  correlationId: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface SaslAuthenticateRequest {
  authBytes: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
interface SaslAuthenticateResponse {
  errorCode: number;
  errorMessage: string | null;
  authBytes: Uint8Array;
  sessionLifetimeMs?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface SaslClient {
  readonly mechanism: SaslMechanism;
  start(): Uint8Array;
  respond(challenge: Uint8Array): Promise<Uint8Array | null>;
}
declare class SaslError extends Error {
  readonly isPublic: boolean;
  constructor(message: string, options?: {
    isPublic?: boolean;
    cause?: unknown;
  });
}
interface SaslHandshakeRequest {
  mechanism: string;
}
interface SaslHandshakeResponse {
  errorCode: number;
  mechanisms: string[];
}
interface SaslIdentity {
  readonly user: string;
  readonly expiresAtMs: number | null;
  readonly isToken: boolean;
}
type SaslMechanism = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER';
interface SaslServer {
  readonly mechanism: SaslMechanism;
  respond(message: Uint8Array): SaslServerStep | Promise<SaslServerStep>;
}
interface SaslServerStep {
  readonly challenge: Uint8Array;
  readonly identity: SaslIdentity | null;
}
interface ScramAccount {
  readonly keys: ScramCredentialKeys;
  readonly user: string;
  readonly expiresAtMs: number | null;
}
declare class ScramClient implements SaslClient {
  readonly mechanism: ScramMechanism;
  constructor(options: ScramClientOptions);
  start(): Uint8Array;
  respond(challenge: Uint8Array): Promise<Uint8Array | null>;
}
interface ScramClientOptions {
  readonly mechanism: ScramMechanism;
  readonly username: string;
  readonly password: string;
  readonly isToken?: boolean;
  readonly nonce: string;
}
interface ScramCredentialKeys {
  readonly salt: Uint8Array;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
  readonly iterations: number;
}
type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
interface ScramParameters {
  readonly code: number;
  readonly digest: 'sha256' | 'sha512';
  readonly keyBytes: number;
}
declare class ScramServer implements SaslServer {
  readonly mechanism: ScramMechanism;
  constructor(options: ScramServerOptions);
  respond(message: Uint8Array): Promise<SaslServerStep>;
}
interface ScramServerOptions {
  readonly mechanism: ScramMechanism;
  readonly accountOf: (name: string, isToken: boolean) => ScramAccount | null | Promise<ScramAccount | null>;
  readonly nonce: string;
}
interface ShareAcknowledgeRequest {
  groupId?: string | null | undefined;
  memberId: string | null;
  shareSessionEpoch: number;
  isRenewAck?: boolean | undefined;
  topics: ShareAcknowledgeRequestAcknowledgeTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareAcknowledgeRequestAcknowledgePartition {
  partitionIndex: number;
  acknowledgementBatches: ShareAcknowledgeRequestAcknowledgementBatch[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareAcknowledgeRequestAcknowledgeTopic {
  topicId: string;
  partitions: ShareAcknowledgeRequestAcknowledgePartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareAcknowledgeRequestAcknowledgementBatch {
  firstOffset: number;
  lastOffset: number;
  acknowledgeTypes: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareAcknowledgeResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  acquisitionLockTimeoutMs?: number | undefined;
  responses: ShareAcknowledgeResponseShareAcknowledgeTopicResponse[];
  nodeEndpoints: ShareAcknowledgeResponseNodeEndpoint[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareAcknowledgeResponseLeaderIdAndEpoch {
  leaderId: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareAcknowledgeResponseNodeEndpoint {
  nodeId: number;
  host: string;
  port: number;
  rack?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareAcknowledgeResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  currentLeader: ShareAcknowledgeResponseLeaderIdAndEpoch;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareAcknowledgeResponseShareAcknowledgeTopicResponse {
  topicId: string;
  partitions: ShareAcknowledgeResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchRequest {
  groupId?: string | null | undefined;
  memberId: string | null;
  shareSessionEpoch: number;
  maxWaitMs: number;
  minBytes: number;
  maxBytes?: number | undefined;
  maxRecords: number;
  batchSize: number;
  shareAcquireMode?: number | undefined;
  isRenewAck?: boolean | undefined;
  topics: ShareFetchRequestFetchTopic[];
  forgottenTopicsData: ShareFetchRequestForgottenTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchRequestAcknowledgementBatch {
  firstOffset: number;
  lastOffset: number;
  acknowledgeTypes: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchRequestFetchPartition {
  partitionIndex: number;
  partitionMaxBytes?: number | undefined;
  acknowledgementBatches: ShareFetchRequestAcknowledgementBatch[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchRequestFetchTopic {
  topicId: string;
  partitions: ShareFetchRequestFetchPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchRequestForgottenTopic {
  topicId: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  acquisitionLockTimeoutMs: number;
  responses: ShareFetchResponseShareFetchableTopicResponse[];
  nodeEndpoints: ShareFetchResponseNodeEndpoint[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchResponseAcquiredRecords {
  firstOffset: number;
  lastOffset: number;
  deliveryCount: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchResponseLeaderIdAndEpoch {
  leaderId: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchResponseNodeEndpoint {
  nodeId: number;
  host: string;
  port: number;
  rack?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  acknowledgeErrorCode: number;
  acknowledgeErrorMessage?: string | null | undefined;
  currentLeader: ShareFetchResponseLeaderIdAndEpoch;
  records: Records | null;
  acquiredRecords: ShareFetchResponseAcquiredRecords[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareFetchResponseShareFetchableTopicResponse {
  topicId: string;
  partitions: ShareFetchResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupDescribeRequest {
  groupIds: string[];
  includeAuthorizedOperations: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupDescribeResponse {
  throttleTimeMs: number;
  groups: ShareGroupDescribeResponseDescribedGroup[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupDescribeResponseAssignment {
  topicPartitions: ShareGroupDescribeResponseTopicPartitions[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupDescribeResponseDescribedGroup {
  errorCode: number;
  errorMessage?: string | null | undefined;
  groupId: string;
  groupState: string;
  groupEpoch: number;
  assignmentEpoch: number;
  assignorName: string;
  members: ShareGroupDescribeResponseMember[];
  authorizedOperations?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupDescribeResponseMember {
  memberId: string;
  rackId?: string | null | undefined;
  memberEpoch: number;
  clientId: string;
  clientHost: string;
  subscribedTopicNames: string[];
  assignment: ShareGroupDescribeResponseAssignment;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupDescribeResponseTopicPartitions {
  topicId: string;
  topicName: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupHeartbeatRequest {
  groupId: string;
  memberId: string;
  memberEpoch: number;
  rackId?: string | null | undefined;
  subscribedTopicNames?: string[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupHeartbeatResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  memberId?: string | null | undefined;
  memberEpoch: number;
  heartbeatIntervalMs: number;
  assignment?: ShareGroupHeartbeatResponseAssignment | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupHeartbeatResponseAssignment {
  topicPartitions: ShareGroupHeartbeatResponseTopicPartitions[];
  unknownTags?: UnknownTag[] | undefined;
}
interface ShareGroupHeartbeatResponseTopicPartitions {
  topicId: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeRequest {
  groupIds: string[];
  includeAuthorizedOperations: boolean;
  includeTopologyDescription?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponse {
  throttleTimeMs: number;
  groups: StreamsGroupDescribeResponseDescribedGroup[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseAssignment {
  activeTasks: StreamsGroupDescribeResponseTaskIds[];
  standbyTasks: StreamsGroupDescribeResponseTaskIds[];
  warmupTasks: StreamsGroupDescribeResponseTaskIds[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseDescribedGroup {
  errorCode: number;
  errorMessage?: string | null | undefined;
  groupId: string;
  groupState: string;
  groupEpoch: number;
  assignmentEpoch: number;
  topology?: StreamsGroupDescribeResponseTopology | null | undefined;
  members: StreamsGroupDescribeResponseMember[];
  authorizedOperations?: number | undefined;
  topologyDescription?: StreamsGroupDescribeResponseTopologyDescription | null | undefined;
  topologyDescriptionStatus?: number | undefined;
  assignorName?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseEndpoint {
  host: string;
  port: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseKeyValue {
  key: string;
  value: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseMember {
  memberId: string;
  memberEpoch: number;
  instanceId?: string | null | undefined;
  rackId?: string | null | undefined;
  clientId: string;
  clientHost: string;
  topologyEpoch: number;
  processId: string;
  userEndpoint?: StreamsGroupDescribeResponseEndpoint | null | undefined;
  clientTags: StreamsGroupDescribeResponseKeyValue[];
  taskOffsets: StreamsGroupDescribeResponseTaskOffset[];
  taskEndOffsets: StreamsGroupDescribeResponseTaskOffset[];
  assignment: StreamsGroupDescribeResponseAssignment;
  targetAssignment: StreamsGroupDescribeResponseAssignment;
  isClassic: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseSubtopology {
  subtopologyId: string;
  sourceTopics: string[];
  repartitionSinkTopics: string[];
  stateChangelogTopics: StreamsGroupDescribeResponseTopicInfo[];
  repartitionSourceTopics: StreamsGroupDescribeResponseTopicInfo[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseTaskIds {
  subtopologyId: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseTaskOffset {
  subtopologyId: string;
  partition: number;
  offset: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseTopicInfo {
  name: string;
  partitions: number;
  replicationFactor: number;
  topicConfigs: StreamsGroupDescribeResponseKeyValue[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseTopology {
  epoch: number;
  subtopologies?: StreamsGroupDescribeResponseSubtopology[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseTopologyDescription {
  subtopologies?: StreamsGroupDescribeResponseTopologyDescriptionSubtopology[] | undefined;
  globalStores?: StreamsGroupDescribeResponseTopologyDescriptionGlobalStore[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseTopologyDescriptionGlobalStore {
  source?: StreamsGroupDescribeResponseTopologyDescriptionNode | undefined;
  processor?: StreamsGroupDescribeResponseTopologyDescriptionNode | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseTopologyDescriptionNode {
  name?: string | undefined;
  nodeType?: number | undefined;
  sourceTopics?: string[] | undefined;
  sinkTopic?: string | null | undefined;
  stores?: string[] | undefined;
  successors?: string[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupDescribeResponseTopologyDescriptionSubtopology {
  subtopologyId?: string | undefined;
  nodes?: StreamsGroupDescribeResponseTopologyDescriptionNode[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequest {
  groupId: string;
  memberId: string;
  memberEpoch: number;
  endpointInformationEpoch: number;
  instanceId?: string | null | undefined;
  rackId?: string | null | undefined;
  rebalanceTimeoutMs?: number | undefined;
  topology?: StreamsGroupHeartbeatRequestTopology | null | undefined;
  activeTasks?: StreamsGroupHeartbeatRequestTaskIds[] | null | undefined;
  standbyTasks?: StreamsGroupHeartbeatRequestTaskIds[] | null | undefined;
  warmupTasks?: StreamsGroupHeartbeatRequestTaskIds[] | null | undefined;
  processId?: string | null | undefined;
  userEndpoint?: StreamsGroupHeartbeatRequestEndpoint | null | undefined;
  clientTags?: StreamsGroupHeartbeatRequestKeyValue[] | null | undefined;
  taskOffsets?: StreamsGroupHeartbeatRequestTaskOffset[] | null | undefined;
  taskEndOffsets?: StreamsGroupHeartbeatRequestTaskOffset[] | null | undefined;
  shutdownApplication?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequestCopartitionGroup {
  sourceTopics: number[];
  sourceTopicRegex: number[];
  repartitionSourceTopics: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequestEndpoint {
  host: string;
  port: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequestKeyValue {
  key: string;
  value: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequestSubtopology {
  subtopologyId: string;
  sourceTopics: string[];
  sourceTopicRegex: string[];
  stateChangelogTopics: StreamsGroupHeartbeatRequestTopicInfo[];
  repartitionSinkTopics: string[];
  repartitionSourceTopics: StreamsGroupHeartbeatRequestTopicInfo[];
  copartitionGroups: StreamsGroupHeartbeatRequestCopartitionGroup[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequestTaskIds {
  subtopologyId: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequestTaskOffset {
  subtopologyId: string;
  partition: number;
  offset: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequestTopicInfo {
  name: string;
  partitions: number;
  replicationFactor: number;
  topicConfigs: StreamsGroupHeartbeatRequestKeyValue[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatRequestTopology {
  epoch: number;
  subtopologies: StreamsGroupHeartbeatRequestSubtopology[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  memberId: string;
  memberEpoch: number;
  heartbeatIntervalMs: number;
  acceptableRecoveryLagLegacy?: number | undefined;
  taskOffsetIntervalMs: number;
  acceptableRecoveryLag?: number | undefined;
  status: StreamsGroupHeartbeatResponseStatus[] | null;
  activeTasks?: StreamsGroupHeartbeatResponseTaskIds[] | null | undefined;
  standbyTasks?: StreamsGroupHeartbeatResponseTaskIds[] | null | undefined;
  warmupTasks?: StreamsGroupHeartbeatResponseTaskIds[] | null | undefined;
  topologyDescriptionRequired?: boolean | undefined;
  endpointInformationEpoch: number;
  partitionsByUserEndpoint?: StreamsGroupHeartbeatResponseEndpointToPartitions[] | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatResponseEndpoint {
  host: string;
  port: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatResponseEndpointToPartitions {
  userEndpoint: StreamsGroupHeartbeatResponseEndpoint;
  activePartitions: StreamsGroupHeartbeatResponseTopicPartition[];
  standbyPartitions: StreamsGroupHeartbeatResponseTopicPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatResponseStatus {
  statusCode: number;
  statusDetail: string;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatResponseTaskIds {
  subtopologyId: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupHeartbeatResponseTopicPartition {
  topic: string;
  partitions: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupTopologyDescriptionUpdateRequest {
  groupId: string;
  memberId: string;
  topologyEpoch: number;
  topologyDescription: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  subtopologies: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[];
  globalStores: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  source: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode;
  processor: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode;
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
  name: string;
  nodeType: number;
  sourceTopics: string[];
  sinkTopic?: string | null | undefined;
  stores: string[];
  successors: string[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  subtopologyId: string;
  nodes: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[];
  unknownTags?: UnknownTag[] | undefined;
}
interface StreamsGroupTopologyDescriptionUpdateResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface SyncGroupRequest {
  groupId: string;
  generationId: number;
  memberId: string;
  groupInstanceId?: string | null | undefined;
  protocolType?: string | null | undefined;
  protocolName?: string | null | undefined;
  assignments: SyncGroupRequestSyncGroupRequestAssignment[];
  unknownTags?: UnknownTag[] | undefined;
}
interface SyncGroupRequestSyncGroupRequestAssignment {
  memberId: string;
  assignment: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
interface SyncGroupResponse {
  throttleTimeMs?: number | undefined;
  errorCode: number;
  protocolType?: string | null | undefined;
  protocolName?: string | null | undefined;
  assignment: Uint8Array;
  unknownTags?: UnknownTag[] | undefined;
}
declare const TRANSACTIONAL_BIT = 16;
type TimestampType = 'CreateTime' | 'LogAppendTime';
declare class TokenRefused extends Error {
  readonly requiredScope: readonly string[] | null;
  constructor(message: string, options?: {
    requiredScope?: readonly string[];
    cause?: unknown;
  });
}
interface TxnOffsetCommitRequest {
  transactionalId: string;
  groupId: string;
  producerId: number;
  producerEpoch: number;
  generationIdOrMemberEpoch?: number | undefined;
  memberId?: string | undefined;
  groupInstanceId?: string | null | undefined;
  topics: TxnOffsetCommitRequestTxnOffsetCommitRequestTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface TxnOffsetCommitRequestTxnOffsetCommitRequestPartition {
  partitionIndex: number;
  committedOffset: number;
  committedLeaderEpoch?: number | undefined;
  committedMetadata: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface TxnOffsetCommitRequestTxnOffsetCommitRequestTopic {
  name?: string | undefined;
  topicId?: string | undefined;
  partitions: TxnOffsetCommitRequestTxnOffsetCommitRequestPartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface TxnOffsetCommitResponse {
  throttleTimeMs: number;
  topics: TxnOffsetCommitResponseTxnOffsetCommitResponseTopic[];
  unknownTags?: UnknownTag[] | undefined;
}
interface TxnOffsetCommitResponseTxnOffsetCommitResponsePartition {
  partitionIndex: number;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface TxnOffsetCommitResponseTxnOffsetCommitResponseTopic {
  name?: string | undefined;
  topicId?: string | undefined;
  partitions: TxnOffsetCommitResponseTxnOffsetCommitResponsePartition[];
  unknownTags?: UnknownTag[] | undefined;
}
interface UnknownTag {
  tag: number;
  data: Uint8Array;
}
interface UnregisterBrokerRequest {
  brokerId: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface UnregisterBrokerResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface UnregisterControllerRequest {
  controllerId: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface UnregisterControllerResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateFeaturesRequest {
  timeoutMs?: number | undefined;
  featureUpdates: UpdateFeaturesRequestFeatureUpdateKey[];
  validateOnly?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateFeaturesRequestFeatureUpdateKey {
  feature: string;
  maxVersionLevel: number;
  allowDowngrade?: boolean | undefined;
  upgradeType?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateFeaturesResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  results?: UpdateFeaturesResponseUpdatableFeatureResult[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateFeaturesResponseUpdatableFeatureResult {
  feature: string;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateRaftVoterRequest {
  clusterId: string | null;
  currentLeaderEpoch: number;
  voterId: number;
  voterDirectoryId: string;
  listeners: UpdateRaftVoterRequestListener[];
  kRaftVersionFeature: UpdateRaftVoterRequestKRaftVersionFeature;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateRaftVoterRequestKRaftVersionFeature {
  minSupportedVersion: number;
  maxSupportedVersion: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateRaftVoterRequestListener {
  name: string;
  host: string;
  port: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateRaftVoterResponse {
  throttleTimeMs: number;
  errorCode: number;
  currentLeader?: UpdateRaftVoterResponseCurrentLeader | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface UpdateRaftVoterResponseCurrentLeader {
  leaderId?: number | undefined;
  leaderEpoch?: number | undefined;
  host: string;
  port: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface VoteRequest {
  clusterId?: string | null | undefined;
  voterId?: number | undefined;
  topics: VoteRequestTopicData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface VoteRequestPartitionData {
  partitionIndex: number;
  replicaEpoch: number;
  replicaId: number;
  replicaDirectoryId?: string | undefined;
  voterDirectoryId?: string | undefined;
  lastOffsetEpoch: number;
  lastOffset: number;
  preVote?: boolean | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface VoteRequestTopicData {
  topicName: string;
  partitions: VoteRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface VoteResponse {
  errorCode: number;
  topics: VoteResponseTopicData[];
  nodeEndpoints?: VoteResponseNodeEndpoint[] | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface VoteResponseNodeEndpoint {
  nodeId?: number | undefined;
  host?: string | undefined;
  port?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface VoteResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  leaderId: number;
  leaderEpoch: number;
  voteGranted: boolean;
  unknownTags?: UnknownTag[] | undefined;
}
interface VoteResponseTopicData {
  topicName: string;
  partitions: VoteResponsePartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteShareGroupStateRequest {
  groupId: string;
  topics: WriteShareGroupStateRequestWriteStateData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteShareGroupStateRequestPartitionData {
  partition: number;
  stateEpoch: number;
  leaderEpoch: number;
  startOffset: number;
  deliveryCompleteCount?: number | undefined;
  stateBatches: WriteShareGroupStateRequestStateBatch[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteShareGroupStateRequestStateBatch {
  firstOffset: number;
  lastOffset: number;
  deliveryState: number;
  deliveryCount: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteShareGroupStateRequestWriteStateData {
  topicId: string;
  partitions: WriteShareGroupStateRequestPartitionData[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteShareGroupStateResponse {
  results: WriteShareGroupStateResponseWriteStateResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteShareGroupStateResponsePartitionResult {
  partition: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteShareGroupStateResponseWriteStateResult {
  topicId: string;
  partitions: WriteShareGroupStateResponsePartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteTxnMarkersRequest {
  markers: WriteTxnMarkersRequestWritableTxnMarker[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteTxnMarkersRequestWritableTxnMarker {
  producerId: number;
  producerEpoch: number;
  transactionResult: boolean;
  topics: WriteTxnMarkersRequestWritableTxnMarkerTopic[];
  coordinatorEpoch: number;
  transactionVersion?: number | undefined;
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteTxnMarkersRequestWritableTxnMarkerTopic {
  name: string;
  partitionIndexes: number[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteTxnMarkersResponse {
  markers: WriteTxnMarkersResponseWritableTxnMarkerResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteTxnMarkersResponseWritableTxnMarkerPartitionResult {
  partitionIndex: number;
  errorCode: number;
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteTxnMarkersResponseWritableTxnMarkerResult {
  producerId: number;
  topics: WriteTxnMarkersResponseWritableTxnMarkerTopicResult[];
  unknownTags?: UnknownTag[] | undefined;
}
interface WriteTxnMarkersResponseWritableTxnMarkerTopicResult {
  name: string;
  partitions: WriteTxnMarkersResponseWritableTxnMarkerPartitionResult[];
  unknownTags?: UnknownTag[] | undefined;
}
declare class Writer {
  constructor(capacity?: number);
  get byteLength(): number;
  get capacity(): number;
  reset(): void;
  finish(): Uint8Array;
  pieces(): Piece[];
  writeBoolean(value: boolean): void;
  writeInt8(value: number): void;
  writeInt16(value: number): void;
  writeUint16(value: number): void;
  writeInt32(value: number): void;
  writeUint32(value: number): void;
  writeInt64(value: number): void;
  writeInt64Exact(value: bigint): void;
  writeFloat64(value: number): void;
  writeUuid(value: string): void;
  writeUnsignedVarint(value: number): void;
  writeString(value: string): void;
  writeNullableString(value: string | null): void;
  writeCompactString(value: string): void;
  writeCompactNullableString(value: string | null): void;
  writeBytes(value: Uint8Array): void;
  writeNullableBytes(value: Uint8Array | null): void;
  writeCompactBytes(value: Uint8Array): void;
  writeCompactNullableBytes(value: Uint8Array | null): void;
  writeRecords(value: Records): void;
  writeNullableRecords(value: Records | null): void;
  writeCompactRecords(value: Records): void;
  writeCompactNullableRecords(value: Records | null): void;
  writeRaw(value: Uint8Array): void;
  beginTag(tag: number): number;
  endTag(mark: number): void;
  writeUnknownTags(tags: readonly UnknownTag[]): void;
  writeUnknownTagsBelow(tags: readonly UnknownTag[], next: number, tag: number): number;
  writeCompactSize(value: Uint8Array): void;
}
declare const ZERO_UUID = "AAAAAAAAAAAAAAAAAAAAAA";
declare const ZSTD = 4;
declare function aclName(codes: Readonly<Record<string, number>>, code: number): string;
declare const addOffsetsToTxnApi: Api<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>;
declare const addOffsetsToTxnRequest: MessageCodec<AddOffsetsToTxnRequest>;
declare const addOffsetsToTxnResponse: MessageCodec<AddOffsetsToTxnResponse>;
declare const addPartitionsToTxnApi: Api<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>;
declare const addPartitionsToTxnRequest: MessageCodec<AddPartitionsToTxnRequest>;
declare const addPartitionsToTxnResponse: MessageCodec<AddPartitionsToTxnResponse>;
declare const addRaftVoterApi: Api<AddRaftVoterRequest, AddRaftVoterResponse>;
declare const addRaftVoterRequest: MessageCodec<AddRaftVoterRequest>;
declare const addRaftVoterResponse: MessageCodec<AddRaftVoterResponse>;
declare const allocateProducerIdsApi: Api<AllocateProducerIdsRequest, AllocateProducerIdsResponse>;
declare const allocateProducerIdsRequest: MessageCodec<AllocateProducerIdsRequest>;
declare const allocateProducerIdsResponse: MessageCodec<AllocateProducerIdsResponse>;
declare const alterClientQuotasApi: Api<AlterClientQuotasRequest, AlterClientQuotasResponse>;
declare const alterClientQuotasRequest: MessageCodec<AlterClientQuotasRequest>;
declare const alterClientQuotasResponse: MessageCodec<AlterClientQuotasResponse>;
declare const alterConfigsApi: Api<AlterConfigsRequest, AlterConfigsResponse>;
declare const alterConfigsRequest: MessageCodec<AlterConfigsRequest>;
declare const alterConfigsResponse: MessageCodec<AlterConfigsResponse>;
declare const alterPartitionApi: Api<AlterPartitionRequest, AlterPartitionResponse>;
declare const alterPartitionReassignmentsApi: Api<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>;
declare const alterPartitionReassignmentsRequest: MessageCodec<AlterPartitionReassignmentsRequest>;
declare const alterPartitionReassignmentsResponse: MessageCodec<AlterPartitionReassignmentsResponse>;
declare const alterPartitionRequest: MessageCodec<AlterPartitionRequest>;
declare const alterPartitionResponse: MessageCodec<AlterPartitionResponse>;
declare const alterReplicaLogDirsApi: Api<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>;
declare const alterReplicaLogDirsRequest: MessageCodec<AlterReplicaLogDirsRequest>;
declare const alterReplicaLogDirsResponse: MessageCodec<AlterReplicaLogDirsResponse>;
declare const alterShareGroupOffsetsApi: Api<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>;
declare const alterShareGroupOffsetsRequest: MessageCodec<AlterShareGroupOffsetsRequest>;
declare const alterShareGroupOffsetsResponse: MessageCodec<AlterShareGroupOffsetsResponse>;
declare const alterUserScramCredentialsApi: Api<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>;
declare const alterUserScramCredentialsRequest: MessageCodec<AlterUserScramCredentialsRequest>;
declare const alterUserScramCredentialsResponse: MessageCodec<AlterUserScramCredentialsResponse>;
declare function apiByKey(key: number): ApiInfo | undefined;
declare const apiVersionsApi: Api<ApiVersionsRequest, ApiVersionsResponse>;
declare const apiVersionsRequest: MessageCodec<ApiVersionsRequest>;
declare const apiVersionsResponse: MessageCodec<ApiVersionsResponse>;
declare const apis: readonly ApiInfo[];
declare const assignReplicasToDirsApi: Api<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse>;
declare const assignReplicasToDirsRequest: MessageCodec<AssignReplicasToDirsRequest>;
declare const assignReplicasToDirsResponse: MessageCodec<AssignReplicasToDirsResponse>;
declare function batchAttributes(buffer: Uint8Array, position: number): number;
declare function batchBaseOffset(buffer: Uint8Array, position: number): number;
declare function batchBaseSequence(buffer: Uint8Array, position: number): number;
declare function batchBaseTimestamp(buffer: Uint8Array, position: number): number;
declare function batchCodec(buffer: Uint8Array, position: number): number;
declare function batchCrc(buffer: Uint8Array, position: number): number;
declare function batchDamage(buffer: Uint8Array, position: number, computeCrc?: typeof computeBatchCrc): string;
declare function batchLastOffset(buffer: Uint8Array, position: number): number;
declare function batchLastOffsetDelta(buffer: Uint8Array, position: number): number;
declare function batchLastSequence(buffer: Uint8Array, position: number): number;
declare function batchMagic(buffer: Uint8Array, position: number): number;
declare function batchMaxTimestamp(buffer: Uint8Array, position: number): number;
declare function batchPartitionLeaderEpoch(buffer: Uint8Array, position: number): number;
declare function batchProducerEpoch(buffer: Uint8Array, position: number): number;
declare function batchProducerId(buffer: Uint8Array, position: number): number;
declare function batchRecordCount(buffer: Uint8Array, position: number): number;
declare function batchSizeInBytes(buffer: Uint8Array, position: number): number;
declare const beginQuorumEpochApi: Api<BeginQuorumEpochRequest, BeginQuorumEpochResponse>;
declare const beginQuorumEpochRequest: MessageCodec<BeginQuorumEpochRequest>;
declare const beginQuorumEpochResponse: MessageCodec<BeginQuorumEpochResponse>;
declare const brokerHeartbeatApi: Api<BrokerHeartbeatRequest, BrokerHeartbeatResponse>;
declare const brokerHeartbeatRequest: MessageCodec<BrokerHeartbeatRequest>;
declare const brokerHeartbeatResponse: MessageCodec<BrokerHeartbeatResponse>;
declare const brokerRegistrationApi: Api<BrokerRegistrationRequest, BrokerRegistrationResponse>;
declare const brokerRegistrationRequest: MessageCodec<BrokerRegistrationRequest>;
declare const brokerRegistrationResponse: MessageCodec<BrokerRegistrationResponse>;
declare function buildControlBatch(options: ControlBatchOptions): Uint8Array;
declare function buildEndTransactionMarker(marker: EndTransactionMarker): Uint8Array;
declare function codecById(id: number): Codec;
declare function codecByName(name: string): Codec | undefined;
declare function compareInt64Bytes(a: Uint8Array, aAt: number, b: Uint8Array, bAt: number): number;
declare function compressInSteps(id: number, bytes: Uint8Array, level?: number, headerBytes?: number): Generator<void, Uint8Array, void>;
declare function computeBatchCrc(buffer: Uint8Array, position: number): number;
declare const consumerGroupDescribeApi: Api<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>;
declare const consumerGroupDescribeRequest: MessageCodec<ConsumerGroupDescribeRequest>;
declare const consumerGroupDescribeResponse: MessageCodec<ConsumerGroupDescribeResponse>;
declare const consumerGroupHeartbeatApi: Api<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>;
declare const consumerGroupHeartbeatRequest: MessageCodec<ConsumerGroupHeartbeatRequest>;
declare const consumerGroupHeartbeatResponse: MessageCodec<ConsumerGroupHeartbeatResponse>;
declare const consumerProtocolAssignment: MessageCodec<ConsumerProtocolAssignment>;
declare const consumerProtocolSubscription: MessageCodec<ConsumerProtocolSubscription>;
declare const controlRecordNames: readonly ControlRecordName[];
declare function controlRecordType(key: Uint8Array | null): number;
declare const controllerRegistrationApi: Api<ControllerRegistrationRequest, ControllerRegistrationResponse>;
declare const controllerRegistrationRequest: MessageCodec<ControllerRegistrationRequest>;
declare const controllerRegistrationResponse: MessageCodec<ControllerRegistrationResponse>;
declare function crc32c(bytes: Uint8Array, start?: number, end?: number, seed?: number): number;
declare function crc32cWithWalk(bytes: Uint8Array, start: number, end: number, firstRecord: number, count: number, walk: RecordWalk): number;
declare const createAclsApi: Api<CreateAclsRequest, CreateAclsResponse>;
declare const createAclsRequest: MessageCodec<CreateAclsRequest>;
declare const createAclsResponse: MessageCodec<CreateAclsResponse>;
declare const createDelegationTokenApi: Api<CreateDelegationTokenRequest, CreateDelegationTokenResponse>;
declare const createDelegationTokenRequest: MessageCodec<CreateDelegationTokenRequest>;
declare const createDelegationTokenResponse: MessageCodec<CreateDelegationTokenResponse>;
declare const createPartitionsApi: Api<CreatePartitionsRequest, CreatePartitionsResponse>;
declare const createPartitionsRequest: MessageCodec<CreatePartitionsRequest>;
declare const createPartitionsResponse: MessageCodec<CreatePartitionsResponse>;
declare const createTopicsApi: Api<CreateTopicsRequest, CreateTopicsResponse>;
declare const createTopicsRequest: MessageCodec<CreateTopicsRequest>;
declare const createTopicsResponse: MessageCodec<CreateTopicsResponse>;
declare function decodeRequestHeader(reader: Reader): Decoded<RequestHeader>;
declare function decodeResponseHeader(reader: Reader, codec: MessageInfo, version: number): number;
declare function decompressBatch(buffer: Uint8Array, position: number, maxBytes?: number, memory?: Uint8Array): Uint8Array;
declare const defaultPrincipalData: MessageCodec<DefaultPrincipalData>;
declare function delegationTokenHmac(secretKey: string, tokenId: string): Uint8Array;
declare const deleteAclsApi: Api<DeleteAclsRequest, DeleteAclsResponse>;
declare const deleteAclsRequest: MessageCodec<DeleteAclsRequest>;
declare const deleteAclsResponse: MessageCodec<DeleteAclsResponse>;
declare const deleteGroupsApi: Api<DeleteGroupsRequest, DeleteGroupsResponse>;
declare const deleteGroupsRequest: MessageCodec<DeleteGroupsRequest>;
declare const deleteGroupsResponse: MessageCodec<DeleteGroupsResponse>;
declare const deleteRecordsApi: Api<DeleteRecordsRequest, DeleteRecordsResponse>;
declare const deleteRecordsRequest: MessageCodec<DeleteRecordsRequest>;
declare const deleteRecordsResponse: MessageCodec<DeleteRecordsResponse>;
declare const deleteShareGroupOffsetsApi: Api<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>;
declare const deleteShareGroupOffsetsRequest: MessageCodec<DeleteShareGroupOffsetsRequest>;
declare const deleteShareGroupOffsetsResponse: MessageCodec<DeleteShareGroupOffsetsResponse>;
declare const deleteShareGroupStateApi: Api<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>;
declare const deleteShareGroupStateRequest: MessageCodec<DeleteShareGroupStateRequest>;
declare const deleteShareGroupStateResponse: MessageCodec<DeleteShareGroupStateResponse>;
declare const deleteTopicsApi: Api<DeleteTopicsRequest, DeleteTopicsResponse>;
declare const deleteTopicsRequest: MessageCodec<DeleteTopicsRequest>;
declare const deleteTopicsResponse: MessageCodec<DeleteTopicsResponse>;
declare const describeAclsApi: Api<DescribeAclsRequest, DescribeAclsResponse>;
declare const describeAclsRequest: MessageCodec<DescribeAclsRequest>;
declare const describeAclsResponse: MessageCodec<DescribeAclsResponse>;
declare const describeClientQuotasApi: Api<DescribeClientQuotasRequest, DescribeClientQuotasResponse>;
declare const describeClientQuotasRequest: MessageCodec<DescribeClientQuotasRequest>;
declare const describeClientQuotasResponse: MessageCodec<DescribeClientQuotasResponse>;
declare const describeClusterApi: Api<DescribeClusterRequest, DescribeClusterResponse>;
declare const describeClusterRequest: MessageCodec<DescribeClusterRequest>;
declare const describeClusterResponse: MessageCodec<DescribeClusterResponse>;
declare const describeConfigsApi: Api<DescribeConfigsRequest, DescribeConfigsResponse>;
declare const describeConfigsRequest: MessageCodec<DescribeConfigsRequest>;
declare const describeConfigsResponse: MessageCodec<DescribeConfigsResponse>;
declare const describeDelegationTokenApi: Api<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>;
declare const describeDelegationTokenRequest: MessageCodec<DescribeDelegationTokenRequest>;
declare const describeDelegationTokenResponse: MessageCodec<DescribeDelegationTokenResponse>;
declare const describeGroupsApi: Api<DescribeGroupsRequest, DescribeGroupsResponse>;
declare const describeGroupsRequest: MessageCodec<DescribeGroupsRequest>;
declare const describeGroupsResponse: MessageCodec<DescribeGroupsResponse>;
declare const describeLogDirsApi: Api<DescribeLogDirsRequest, DescribeLogDirsResponse>;
declare const describeLogDirsRequest: MessageCodec<DescribeLogDirsRequest>;
declare const describeLogDirsResponse: MessageCodec<DescribeLogDirsResponse>;
declare const describeProducersApi: Api<DescribeProducersRequest, DescribeProducersResponse>;
declare const describeProducersRequest: MessageCodec<DescribeProducersRequest>;
declare const describeProducersResponse: MessageCodec<DescribeProducersResponse>;
declare const describeQuorumApi: Api<DescribeQuorumRequest, DescribeQuorumResponse>;
declare const describeQuorumRequest: MessageCodec<DescribeQuorumRequest>;
declare const describeQuorumResponse: MessageCodec<DescribeQuorumResponse>;
declare const describeShareGroupOffsetsApi: Api<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>;
declare const describeShareGroupOffsetsRequest: MessageCodec<DescribeShareGroupOffsetsRequest>;
declare const describeShareGroupOffsetsResponse: MessageCodec<DescribeShareGroupOffsetsResponse>;
declare const describeTopicPartitionsApi: Api<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>;
declare const describeTopicPartitionsRequest: MessageCodec<DescribeTopicPartitionsRequest>;
declare const describeTopicPartitionsResponse: MessageCodec<DescribeTopicPartitionsResponse>;
declare const describeTransactionsApi: Api<DescribeTransactionsRequest, DescribeTransactionsResponse>;
declare const describeTransactionsRequest: MessageCodec<DescribeTransactionsRequest>;
declare const describeTransactionsResponse: MessageCodec<DescribeTransactionsResponse>;
declare const describeUserScramCredentialsApi: Api<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>;
declare const describeUserScramCredentialsRequest: MessageCodec<DescribeUserScramCredentialsRequest>;
declare const describeUserScramCredentialsResponse: MessageCodec<DescribeUserScramCredentialsResponse>;
declare const electLeadersApi: Api<ElectLeadersRequest, ElectLeadersResponse>;
declare const electLeadersRequest: MessageCodec<ElectLeadersRequest>;
declare const electLeadersResponse: MessageCodec<ElectLeadersResponse>;
declare function encodeRecordSize(key: Uint8Array | null, value: Uint8Array | null, headers?: readonly RecordHeader[]): number;
declare function encodeRequestFrame<T>(frame: RequestFrame, codec: MessageCodec<T>, message: T, writer?: Writer): Piece[];
declare function encodeResponseFrame<T>(correlationId: number, codec: MessageCodec<T>, message: T, version: number, writer?: Writer): Piece[];
declare const endQuorumEpochApi: Api<EndQuorumEpochRequest, EndQuorumEpochResponse>;
declare const endQuorumEpochRequest: MessageCodec<EndQuorumEpochRequest>;
declare const endQuorumEpochResponse: MessageCodec<EndQuorumEpochResponse>;
declare function endTransactionCoordinatorEpoch(value: Uint8Array | null): number;
declare const endTxnApi: Api<EndTxnRequest, EndTxnResponse>;
declare const endTxnRequest: MessageCodec<EndTxnRequest>;
declare const endTxnResponse: MessageCodec<EndTxnResponse>;
declare function ensureCodec(id: number): Promise<void>;
declare function ensureValidBatch(buffer: Uint8Array, position: number): void;
declare const envelopeApi: Api<EnvelopeRequest, EnvelopeResponse>;
declare const envelopeRequest: MessageCodec<EnvelopeRequest>;
declare const envelopeResponse: MessageCodec<EnvelopeResponse>;
declare function errorInfo(code: number): ErrorInfo | undefined;
declare function errorMessage(code: number): string;
declare function errorName(code: number): string;
declare const errors: readonly ErrorInfo[];
declare const expireDelegationTokenApi: Api<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>;
declare const expireDelegationTokenRequest: MessageCodec<ExpireDelegationTokenRequest>;
declare const expireDelegationTokenResponse: MessageCodec<ExpireDelegationTokenResponse>;
declare const fetchApi: Api<FetchRequest, FetchResponse>;
declare const fetchRequest: MessageCodec<FetchRequest>;
declare const fetchResponse: MessageCodec<FetchResponse>;
declare const fetchSnapshotApi: Api<FetchSnapshotRequest, FetchSnapshotResponse>;
declare const fetchSnapshotRequest: MessageCodec<FetchSnapshotRequest>;
declare const fetchSnapshotResponse: MessageCodec<FetchSnapshotResponse>;
declare const findCoordinatorApi: Api<FindCoordinatorRequest, FindCoordinatorResponse>;
declare const findCoordinatorRequest: MessageCodec<FindCoordinatorRequest>;
declare const findCoordinatorResponse: MessageCodec<FindCoordinatorResponse>;
declare function fromBase64(text: string): Uint8Array;
declare const getTelemetrySubscriptionsApi: Api<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse>;
declare const getTelemetrySubscriptionsRequest: MessageCodec<GetTelemetrySubscriptionsRequest>;
declare const getTelemetrySubscriptionsResponse: MessageCodec<GetTelemetrySubscriptionsResponse>;
declare function hasDeleteHorizon(buffer: Uint8Array, position: number): boolean;
declare const heartbeatApi: Api<HeartbeatRequest, HeartbeatResponse>;
declare const heartbeatRequest: MessageCodec<HeartbeatRequest>;
declare const heartbeatResponse: MessageCodec<HeartbeatResponse>;
declare function inTagOrder(tags: readonly UnknownTag[] | undefined): readonly UnknownTag[];
declare function incrementSequence(sequence: number, increment: number): number;
declare const incrementalAlterConfigsApi: Api<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>;
declare const incrementalAlterConfigsRequest: MessageCodec<IncrementalAlterConfigsRequest>;
declare const incrementalAlterConfigsResponse: MessageCodec<IncrementalAlterConfigsResponse>;
declare const initProducerIdApi: Api<InitProducerIdRequest, InitProducerIdResponse>;
declare const initProducerIdRequest: MessageCodec<InitProducerIdRequest>;
declare const initProducerIdResponse: MessageCodec<InitProducerIdResponse>;
declare const initializeShareGroupStateApi: Api<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>;
declare const initializeShareGroupStateRequest: MessageCodec<InitializeShareGroupStateRequest>;
declare const initializeShareGroupStateResponse: MessageCodec<InitializeShareGroupStateResponse>;
declare function isControlBatch(buffer: Uint8Array, position: number): boolean;
declare function isDelegationTokenHmac(secretKey: string, tokenId: string, given: Uint8Array): boolean;
declare function isExternalRecords(records: Records): records is ExternalRecords;
declare function isReservedUuid(text: string): boolean;
declare function isRetriable(code: number): boolean;
declare function isTransactional(buffer: Uint8Array, position: number): boolean;
declare function javaHash(text: string): number;
declare const joinGroupApi: Api<JoinGroupRequest, JoinGroupResponse>;
declare const joinGroupRequest: MessageCodec<JoinGroupRequest>;
declare const joinGroupResponse: MessageCodec<JoinGroupResponse>;
declare const leaveGroupApi: Api<LeaveGroupRequest, LeaveGroupResponse>;
declare const leaveGroupRequest: MessageCodec<LeaveGroupRequest>;
declare const leaveGroupResponse: MessageCodec<LeaveGroupResponse>;
declare function legacyMessageTimestamp(buffer: Uint8Array, position: number): number;
declare const listConfigResourcesApi: Api<ListConfigResourcesRequest, ListConfigResourcesResponse>;
declare const listConfigResourcesRequest: MessageCodec<ListConfigResourcesRequest>;
declare const listConfigResourcesResponse: MessageCodec<ListConfigResourcesResponse>;
declare const listGroupsApi: Api<ListGroupsRequest, ListGroupsResponse>;
declare const listGroupsRequest: MessageCodec<ListGroupsRequest>;
declare const listGroupsResponse: MessageCodec<ListGroupsResponse>;
declare const listOffsetsApi: Api<ListOffsetsRequest, ListOffsetsResponse>;
declare const listOffsetsRequest: MessageCodec<ListOffsetsRequest>;
declare const listOffsetsResponse: MessageCodec<ListOffsetsResponse>;
declare const listPartitionReassignmentsApi: Api<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>;
declare const listPartitionReassignmentsRequest: MessageCodec<ListPartitionReassignmentsRequest>;
declare const listPartitionReassignmentsResponse: MessageCodec<ListPartitionReassignmentsResponse>;
declare const listTransactionsApi: Api<ListTransactionsRequest, ListTransactionsResponse>;
declare const listTransactionsRequest: MessageCodec<ListTransactionsRequest>;
declare const listTransactionsResponse: MessageCodec<ListTransactionsResponse>;
declare function locate(error: unknown, field: string, index: number): ProtocolError;
declare function messageCodec<T>(info: MessageInfo, read: (reader: Reader, version: number) => Decoded<T>, write: (writer: Writer, message: T, version: number) => void): MessageCodec<T>;
declare const metadataApi: Api<MetadataRequest, MetadataResponse>;
declare const metadataRequest: MessageCodec<MetadataRequest>;
declare const metadataResponse: MessageCodec<MetadataResponse>;
declare function murmur2(data: Uint8Array): number;
declare function nextBatchSize(buffer: Uint8Array, position: number, limit?: number): number;
declare const noBytes: Uint8Array;
declare const offsetCommitApi: Api<OffsetCommitRequest, OffsetCommitResponse>;
declare const offsetCommitRequest: MessageCodec<OffsetCommitRequest>;
declare const offsetCommitResponse: MessageCodec<OffsetCommitResponse>;
declare const offsetDeleteApi: Api<OffsetDeleteRequest, OffsetDeleteResponse>;
declare const offsetDeleteRequest: MessageCodec<OffsetDeleteRequest>;
declare const offsetDeleteResponse: MessageCodec<OffsetDeleteResponse>;
declare const offsetFetchApi: Api<OffsetFetchRequest, OffsetFetchResponse>;
declare const offsetFetchRequest: MessageCodec<OffsetFetchRequest>;
declare const offsetFetchResponse: MessageCodec<OffsetFetchResponse>;
declare const offsetForLeaderEpochApi: Api<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>;
declare const offsetForLeaderEpochRequest: MessageCodec<OffsetForLeaderEpochRequest>;
declare const offsetForLeaderEpochResponse: MessageCodec<OffsetForLeaderEpochResponse>;
declare function partitionForGroup(id: string, partitionCount: number): number;
declare function partitionForKey(key: Uint8Array, partitionCount: number): number;
declare function pbkdf2(mechanism: ScramMechanism, password: string | Uint8Array, salt: Uint8Array, iterations: number): Promise<Uint8Array>;
declare const produceApi: Api<ProduceRequest, ProduceResponse>;
declare const produceRequest: MessageCodec<ProduceRequest>;
declare const produceResponse: MessageCodec<ProduceResponse>;
declare const pushTelemetryApi: Api<PushTelemetryRequest, PushTelemetryResponse>;
declare const pushTelemetryRequest: MessageCodec<PushTelemetryRequest>;
declare const pushTelemetryResponse: MessageCodec<PushTelemetryResponse>;
declare function readInt16(buffer: Uint8Array, at: number): number;
declare function readInt32(buffer: Uint8Array, at: number): number;
declare function readInt64(buffer: Uint8Array, at: number): number;
declare const readShareGroupStateApi: Api<ReadShareGroupStateRequest, ReadShareGroupStateResponse>;
declare const readShareGroupStateRequest: MessageCodec<ReadShareGroupStateRequest>;
declare const readShareGroupStateResponse: MessageCodec<ReadShareGroupStateResponse>;
declare const readShareGroupStateSummaryApi: Api<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>;
declare const readShareGroupStateSummaryRequest: MessageCodec<ReadShareGroupStateSummaryRequest>;
declare const readShareGroupStateSummaryResponse: MessageCodec<ReadShareGroupStateSummaryResponse>;
declare function registerCodec(codec: Codec): void;
declare const removeRaftVoterApi: Api<RemoveRaftVoterRequest, RemoveRaftVoterResponse>;
declare const removeRaftVoterRequest: MessageCodec<RemoveRaftVoterRequest>;
declare const removeRaftVoterResponse: MessageCodec<RemoveRaftVoterResponse>;
declare const renewDelegationTokenApi: Api<RenewDelegationTokenRequest, RenewDelegationTokenResponse>;
declare const renewDelegationTokenRequest: MessageCodec<RenewDelegationTokenRequest>;
declare const renewDelegationTokenResponse: MessageCodec<RenewDelegationTokenResponse>;
declare const requestHeader: MessageCodec<RequestHeader>;
declare function requestHeaderVersion(message: MessageInfo, version: number): number;
declare const responseHeader: MessageCodec<ResponseHeader>;
declare function responseHeaderVersion(message: MessageInfo, version: number): number;
declare function saltedPassword(mechanism: ScramMechanism, password: string, salt: Uint8Array, iterations: number): Promise<Uint8Array>;
declare const saslAuthenticateApi: Api<SaslAuthenticateRequest, SaslAuthenticateResponse>;
declare const saslAuthenticateRequest: MessageCodec<SaslAuthenticateRequest>;
declare const saslAuthenticateResponse: MessageCodec<SaslAuthenticateResponse>;
declare const saslHandshakeApi: Api<SaslHandshakeRequest, SaslHandshakeResponse>;
declare const saslHandshakeRequest: MessageCodec<SaslHandshakeRequest>;
declare const saslHandshakeResponse: MessageCodec<SaslHandshakeResponse>;
declare function scramCredentialKeys(mechanism: ScramMechanism, salted: Uint8Array, salt: Uint8Array, iterations: number): ScramCredentialKeys;
declare function scramMechanismOf(code: number): ScramMechanism | undefined;
declare const scramMechanisms: Readonly<Record<ScramMechanism, ScramParameters>>;
declare function setBaseOffset(buffer: Uint8Array, position: number, baseOffset: number): void;
declare function setMaxTimestamp(buffer: Uint8Array, position: number, maxTimestamp: number, logAppendTime: boolean): void;
declare function setPartitionLeaderEpoch(buffer: Uint8Array, position: number, leaderEpoch: number): void;
declare const shareAcknowledgeApi: Api<ShareAcknowledgeRequest, ShareAcknowledgeResponse>;
declare const shareAcknowledgeRequest: MessageCodec<ShareAcknowledgeRequest>;
declare const shareAcknowledgeResponse: MessageCodec<ShareAcknowledgeResponse>;
declare const shareFetchApi: Api<ShareFetchRequest, ShareFetchResponse>;
declare const shareFetchRequest: MessageCodec<ShareFetchRequest>;
declare const shareFetchResponse: MessageCodec<ShareFetchResponse>;
declare const shareGroupDescribeApi: Api<ShareGroupDescribeRequest, ShareGroupDescribeResponse>;
declare const shareGroupDescribeRequest: MessageCodec<ShareGroupDescribeRequest>;
declare const shareGroupDescribeResponse: MessageCodec<ShareGroupDescribeResponse>;
declare const shareGroupHeartbeatApi: Api<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>;
declare const shareGroupHeartbeatRequest: MessageCodec<ShareGroupHeartbeatRequest>;
declare const shareGroupHeartbeatResponse: MessageCodec<ShareGroupHeartbeatResponse>;
declare const streamsGroupDescribeApi: Api<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>;
declare const streamsGroupDescribeRequest: MessageCodec<StreamsGroupDescribeRequest>;
declare const streamsGroupDescribeResponse: MessageCodec<StreamsGroupDescribeResponse>;
declare const streamsGroupHeartbeatApi: Api<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>;
declare const streamsGroupHeartbeatRequest: MessageCodec<StreamsGroupHeartbeatRequest>;
declare const streamsGroupHeartbeatResponse: MessageCodec<StreamsGroupHeartbeatResponse>;
declare const streamsGroupTopologyDescriptionUpdateApi: Api<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse>;
declare const streamsGroupTopologyDescriptionUpdateRequest: MessageCodec<StreamsGroupTopologyDescriptionUpdateRequest>;
declare const streamsGroupTopologyDescriptionUpdateResponse: MessageCodec<StreamsGroupTopologyDescriptionUpdateResponse>;
declare const syncGroupApi: Api<SyncGroupRequest, SyncGroupResponse>;
declare const syncGroupRequest: MessageCodec<SyncGroupRequest>;
declare const syncGroupResponse: MessageCodec<SyncGroupResponse>;
declare function timestampType(buffer: Uint8Array, position: number): TimestampType;
declare function toBase64(bytes: Uint8Array): string;
declare function toBase64Url(bytes: Uint8Array): string;
declare const txnOffsetCommitApi: Api<TxnOffsetCommitRequest, TxnOffsetCommitResponse>;
declare const txnOffsetCommitRequest: MessageCodec<TxnOffsetCommitRequest>;
declare const txnOffsetCommitResponse: MessageCodec<TxnOffsetCommitResponse>;
declare function unexpectedNull(version: number): ProtocolError;
declare const unregisterBrokerApi: Api<UnregisterBrokerRequest, UnregisterBrokerResponse>;
declare const unregisterBrokerRequest: MessageCodec<UnregisterBrokerRequest>;
declare const unregisterBrokerResponse: MessageCodec<UnregisterBrokerResponse>;
declare const unregisterControllerApi: Api<UnregisterControllerRequest, UnregisterControllerResponse>;
declare const unregisterControllerRequest: MessageCodec<UnregisterControllerRequest>;
declare const unregisterControllerResponse: MessageCodec<UnregisterControllerResponse>;
declare function unsupportedField(version: number): ProtocolError;
declare function updateCrc(buffer: Uint8Array, position: number): void;
declare const updateFeaturesApi: Api<UpdateFeaturesRequest, UpdateFeaturesResponse>;
declare const updateFeaturesRequest: MessageCodec<UpdateFeaturesRequest>;
declare const updateFeaturesResponse: MessageCodec<UpdateFeaturesResponse>;
declare const updateRaftVoterApi: Api<UpdateRaftVoterRequest, UpdateRaftVoterResponse>;
declare const updateRaftVoterRequest: MessageCodec<UpdateRaftVoterRequest>;
declare const updateRaftVoterResponse: MessageCodec<UpdateRaftVoterResponse>;
declare function uuidFromBytes(bytes: Uint8Array, offset?: number): string;
declare function uuidIntoBytes(text: string, bytes: Uint8Array, offset: number): boolean;
declare function uuidToBytes(text: string): Uint8Array;
declare function validateBatch(buffer: Uint8Array, position: number, rules: BatchRules, result: BatchValidation): boolean;
declare function validateProduceRecords(records: Uint8Array, rules: BatchRules, result: BatchValidation): boolean;
declare function varintSize(value: number): number;
declare function varlongSize(value: number): number;
declare const voteApi: Api<VoteRequest, VoteResponse>;
declare const voteRequest: MessageCodec<VoteRequest>;
declare const voteResponse: MessageCodec<VoteResponse>;
declare function writeInt64(buffer: Uint8Array, at: number, value: number): void;
declare const writeShareGroupStateApi: Api<WriteShareGroupStateRequest, WriteShareGroupStateResponse>;
declare const writeShareGroupStateRequest: MessageCodec<WriteShareGroupStateRequest>;
declare const writeShareGroupStateResponse: MessageCodec<WriteShareGroupStateResponse>;
declare const writeTxnMarkersApi: Api<WriteTxnMarkersRequest, WriteTxnMarkersResponse>;
declare const writeTxnMarkersRequest: MessageCodec<WriteTxnMarkersRequest>;
declare const writeTxnMarkersResponse: MessageCodec<WriteTxnMarkersResponse>;
declare function writeVarint(buffer: Uint8Array, at: number, value: number): number;
declare function writeVarlong(buffer: Uint8Array, at: number, value: number): number;
export { ACL_WILDCARD };
export { AclOperation };
export { AclPatternType };
export { AclPermission };
export { AclResourceType };
export type { Api };
export type { ApiCodecs };
export type { ApiInfo };
export { BATCH_CRC_START };
export { BATCH_HEADER_BYTES };
export { BATCH_LOG_OVERHEAD };
export type { BatchRules };
export { BatchValidation };
export { CLUSTER_RESOURCE };
export { CODEC_MASK };
export { CONTROL_BIT };
export { CONTROL_RECORD_NAMES };
export type { Codec };
export type { CodecId };
export type { CodecName };
export type { ControlBatchOptions };
export type { ControlRecordName };
export { DEFAULT_MAX_DECOMPRESSED_BYTES };
export { DELETE_HORIZON_BIT };
export type { Decoded };
export { DirectoryId };
export type { EndTransactionMarker };
export { ErrorCode };
export type { ErrorInfo };
export type { ExternalRecords };
export { KafkaError };
export { LOG_APPEND_TIME_BIT };
export { MAX_LISTED_RECORDS };
export { MAX_REQUEST_ELEMENTS };
export { METADATA_TOPIC_ID };
export type { MessageCodec };
export type { MessageInfo };
export type { MessageKind };
export { NEVER_FLEXIBLE };
export { NO_BYTES };
export type { Piece };
export { ProtocolError };
export type { ProtocolErrorKind };
export { Reader };
export { RecordBatchBuilder };
export type { RecordBatchOptions };
export { RecordCursor };
export type { RecordHeader };
export { RecordReader };
export type { RecordReaderOptions };
export { RecordRun };
export { RecordView };
export type { Records };
export type { RequestFrame };
export type { RequestHeader };
export type { ResponseHeader };
export { TRANSACTIONAL_BIT };
export type { TimestampType };
export type { UnknownTag };
export { Writer };
export { ZERO_UUID };
export { ZSTD };
export { aclName };
export { apiByKey };
export { apis };
export { batchAttributes };
export { batchBaseOffset };
export { batchBaseSequence };
export { batchBaseTimestamp };
export { batchCodec };
export { batchCrc };
export { batchDamage };
export { batchLastOffset };
export { batchLastOffsetDelta };
export { batchLastSequence };
export { batchMagic };
export { batchMaxTimestamp };
export { batchPartitionLeaderEpoch };
export { batchProducerEpoch };
export { batchProducerId };
export { batchRecordCount };
export { batchSizeInBytes };
export { buildControlBatch };
export { buildEndTransactionMarker };
export { codecById };
export { codecByName };
export { compareInt64Bytes };
export { compressInSteps };
export { computeBatchCrc };
export { controlRecordNames };
export { controlRecordType };
export { crc32c };
export { crc32cWithWalk };
export { decodeRequestHeader };
export { decodeResponseHeader };
export { decompressBatch };
export { encodeRecordSize };
export { encodeRequestFrame };
export { encodeResponseFrame };
export { endTransactionCoordinatorEpoch };
export { ensureCodec };
export { ensureValidBatch };
export { errorInfo };
export { errorMessage };
export { errorName };
export { errors };
export { fromBase64 };
export { hasDeleteHorizon };
export { inTagOrder };
export { incrementSequence };
export { isControlBatch };
export { isExternalRecords };
export { isReservedUuid };
export { isRetriable };
export { isTransactional };
export { javaHash };
export { legacyMessageTimestamp };
export { locate };
export { messageCodec };
export { murmur2 };
export { nextBatchSize };
export { noBytes };
export { partitionForGroup };
export { partitionForKey };
export { readInt16 };
export { readInt32 };
export { readInt64 };
export { registerCodec };
export { requestHeader };
export { requestHeaderVersion };
export { responseHeader };
export { responseHeaderVersion };
export { setBaseOffset };
export { setMaxTimestamp };
export { setPartitionLeaderEpoch };
export { timestampType };
export { toBase64 };
export { toBase64Url };
export { unexpectedNull };
export { unsupportedField };
export { updateCrc };
export { uuidFromBytes };
export { uuidIntoBytes };
export { uuidToBytes };
export { validateBatch };
export { validateProduceRecords };
export { varintSize };
export { varlongSize };
export { writeInt64 };
export { writeVarint };
export { writeVarlong };
export type { AddOffsetsToTxnRequest as './messages/add-offsets-to-txn AddOffsetsToTxnRequest' };
export type { AddOffsetsToTxnResponse as './messages/add-offsets-to-txn AddOffsetsToTxnResponse' };
export { addOffsetsToTxnApi as './messages/add-offsets-to-txn addOffsetsToTxnApi' };
export { addOffsetsToTxnRequest as './messages/add-offsets-to-txn addOffsetsToTxnRequest' };
export { addOffsetsToTxnResponse as './messages/add-offsets-to-txn addOffsetsToTxnResponse' };
export type { AddPartitionsToTxnRequest as './messages/add-partitions-to-txn AddPartitionsToTxnRequest' };
export type { AddPartitionsToTxnRequestAddPartitionsToTxnTopic as './messages/add-partitions-to-txn AddPartitionsToTxnRequestAddPartitionsToTxnTopic' };
export type { AddPartitionsToTxnRequestAddPartitionsToTxnTransaction as './messages/add-partitions-to-txn AddPartitionsToTxnRequestAddPartitionsToTxnTransaction' };
export type { AddPartitionsToTxnResponse as './messages/add-partitions-to-txn AddPartitionsToTxnResponse' };
export type { AddPartitionsToTxnResponseAddPartitionsToTxnPartitionResult as './messages/add-partitions-to-txn AddPartitionsToTxnResponseAddPartitionsToTxnPartitionResult' };
export type { AddPartitionsToTxnResponseAddPartitionsToTxnResult as './messages/add-partitions-to-txn AddPartitionsToTxnResponseAddPartitionsToTxnResult' };
export type { AddPartitionsToTxnResponseAddPartitionsToTxnTopicResult as './messages/add-partitions-to-txn AddPartitionsToTxnResponseAddPartitionsToTxnTopicResult' };
export { addPartitionsToTxnApi as './messages/add-partitions-to-txn addPartitionsToTxnApi' };
export { addPartitionsToTxnRequest as './messages/add-partitions-to-txn addPartitionsToTxnRequest' };
export { addPartitionsToTxnResponse as './messages/add-partitions-to-txn addPartitionsToTxnResponse' };
export type { AddRaftVoterRequest as './messages/add-raft-voter AddRaftVoterRequest' };
export type { AddRaftVoterRequestListener as './messages/add-raft-voter AddRaftVoterRequestListener' };
export type { AddRaftVoterResponse as './messages/add-raft-voter AddRaftVoterResponse' };
export { addRaftVoterApi as './messages/add-raft-voter addRaftVoterApi' };
export { addRaftVoterRequest as './messages/add-raft-voter addRaftVoterRequest' };
export { addRaftVoterResponse as './messages/add-raft-voter addRaftVoterResponse' };
export type { AllocateProducerIdsRequest as './messages/allocate-producer-ids AllocateProducerIdsRequest' };
export type { AllocateProducerIdsResponse as './messages/allocate-producer-ids AllocateProducerIdsResponse' };
export { allocateProducerIdsApi as './messages/allocate-producer-ids allocateProducerIdsApi' };
export { allocateProducerIdsRequest as './messages/allocate-producer-ids allocateProducerIdsRequest' };
export { allocateProducerIdsResponse as './messages/allocate-producer-ids allocateProducerIdsResponse' };
export type { AlterClientQuotasRequest as './messages/alter-client-quotas AlterClientQuotasRequest' };
export type { AlterClientQuotasRequestEntityData as './messages/alter-client-quotas AlterClientQuotasRequestEntityData' };
export type { AlterClientQuotasRequestEntryData as './messages/alter-client-quotas AlterClientQuotasRequestEntryData' };
export type { AlterClientQuotasRequestOpData as './messages/alter-client-quotas AlterClientQuotasRequestOpData' };
export type { AlterClientQuotasResponse as './messages/alter-client-quotas AlterClientQuotasResponse' };
export type { AlterClientQuotasResponseEntityData as './messages/alter-client-quotas AlterClientQuotasResponseEntityData' };
export type { AlterClientQuotasResponseEntryData as './messages/alter-client-quotas AlterClientQuotasResponseEntryData' };
export { alterClientQuotasApi as './messages/alter-client-quotas alterClientQuotasApi' };
export { alterClientQuotasRequest as './messages/alter-client-quotas alterClientQuotasRequest' };
export { alterClientQuotasResponse as './messages/alter-client-quotas alterClientQuotasResponse' };
export type { AlterConfigsRequest as './messages/alter-configs AlterConfigsRequest' };
export type { AlterConfigsRequestAlterConfigsResource as './messages/alter-configs AlterConfigsRequestAlterConfigsResource' };
export type { AlterConfigsRequestAlterableConfig as './messages/alter-configs AlterConfigsRequestAlterableConfig' };
export type { AlterConfigsResponse as './messages/alter-configs AlterConfigsResponse' };
export type { AlterConfigsResponseAlterConfigsResourceResponse as './messages/alter-configs AlterConfigsResponseAlterConfigsResourceResponse' };
export { alterConfigsApi as './messages/alter-configs alterConfigsApi' };
export { alterConfigsRequest as './messages/alter-configs alterConfigsRequest' };
export { alterConfigsResponse as './messages/alter-configs alterConfigsResponse' };
export type { AlterPartitionRequest as './messages/alter-partition AlterPartitionRequest' };
export type { AlterPartitionRequestBrokerState as './messages/alter-partition AlterPartitionRequestBrokerState' };
export type { AlterPartitionRequestPartitionData as './messages/alter-partition AlterPartitionRequestPartitionData' };
export type { AlterPartitionRequestTopicData as './messages/alter-partition AlterPartitionRequestTopicData' };
export type { AlterPartitionResponse as './messages/alter-partition AlterPartitionResponse' };
export type { AlterPartitionResponsePartitionData as './messages/alter-partition AlterPartitionResponsePartitionData' };
export type { AlterPartitionResponseTopicData as './messages/alter-partition AlterPartitionResponseTopicData' };
export { alterPartitionApi as './messages/alter-partition alterPartitionApi' };
export { alterPartitionRequest as './messages/alter-partition alterPartitionRequest' };
export { alterPartitionResponse as './messages/alter-partition alterPartitionResponse' };
export type { AlterPartitionReassignmentsRequest as './messages/alter-partition-reassignments AlterPartitionReassignmentsRequest' };
export type { AlterPartitionReassignmentsRequestReassignablePartition as './messages/alter-partition-reassignments AlterPartitionReassignmentsRequestReassignablePartition' };
export type { AlterPartitionReassignmentsRequestReassignableTopic as './messages/alter-partition-reassignments AlterPartitionReassignmentsRequestReassignableTopic' };
export type { AlterPartitionReassignmentsResponse as './messages/alter-partition-reassignments AlterPartitionReassignmentsResponse' };
export type { AlterPartitionReassignmentsResponseReassignablePartitionResponse as './messages/alter-partition-reassignments AlterPartitionReassignmentsResponseReassignablePartitionResponse' };
export type { AlterPartitionReassignmentsResponseReassignableTopicResponse as './messages/alter-partition-reassignments AlterPartitionReassignmentsResponseReassignableTopicResponse' };
export { alterPartitionReassignmentsApi as './messages/alter-partition-reassignments alterPartitionReassignmentsApi' };
export { alterPartitionReassignmentsRequest as './messages/alter-partition-reassignments alterPartitionReassignmentsRequest' };
export { alterPartitionReassignmentsResponse as './messages/alter-partition-reassignments alterPartitionReassignmentsResponse' };
export type { AlterReplicaLogDirsRequest as './messages/alter-replica-log-dirs AlterReplicaLogDirsRequest' };
export type { AlterReplicaLogDirsRequestAlterReplicaLogDir as './messages/alter-replica-log-dirs AlterReplicaLogDirsRequestAlterReplicaLogDir' };
export type { AlterReplicaLogDirsRequestAlterReplicaLogDirTopic as './messages/alter-replica-log-dirs AlterReplicaLogDirsRequestAlterReplicaLogDirTopic' };
export type { AlterReplicaLogDirsResponse as './messages/alter-replica-log-dirs AlterReplicaLogDirsResponse' };
export type { AlterReplicaLogDirsResponseAlterReplicaLogDirPartitionResult as './messages/alter-replica-log-dirs AlterReplicaLogDirsResponseAlterReplicaLogDirPartitionResult' };
export type { AlterReplicaLogDirsResponseAlterReplicaLogDirTopicResult as './messages/alter-replica-log-dirs AlterReplicaLogDirsResponseAlterReplicaLogDirTopicResult' };
export { alterReplicaLogDirsApi as './messages/alter-replica-log-dirs alterReplicaLogDirsApi' };
export { alterReplicaLogDirsRequest as './messages/alter-replica-log-dirs alterReplicaLogDirsRequest' };
export { alterReplicaLogDirsResponse as './messages/alter-replica-log-dirs alterReplicaLogDirsResponse' };
export type { AlterShareGroupOffsetsRequest as './messages/alter-share-group-offsets AlterShareGroupOffsetsRequest' };
export type { AlterShareGroupOffsetsRequestAlterShareGroupOffsetsRequestPartition as './messages/alter-share-group-offsets AlterShareGroupOffsetsRequestAlterShareGroupOffsetsRequestPartition' };
export type { AlterShareGroupOffsetsRequestAlterShareGroupOffsetsRequestTopic as './messages/alter-share-group-offsets AlterShareGroupOffsetsRequestAlterShareGroupOffsetsRequestTopic' };
export type { AlterShareGroupOffsetsResponse as './messages/alter-share-group-offsets AlterShareGroupOffsetsResponse' };
export type { AlterShareGroupOffsetsResponseAlterShareGroupOffsetsResponsePartition as './messages/alter-share-group-offsets AlterShareGroupOffsetsResponseAlterShareGroupOffsetsResponsePartition' };
export type { AlterShareGroupOffsetsResponseAlterShareGroupOffsetsResponseTopic as './messages/alter-share-group-offsets AlterShareGroupOffsetsResponseAlterShareGroupOffsetsResponseTopic' };
export { alterShareGroupOffsetsApi as './messages/alter-share-group-offsets alterShareGroupOffsetsApi' };
export { alterShareGroupOffsetsRequest as './messages/alter-share-group-offsets alterShareGroupOffsetsRequest' };
export { alterShareGroupOffsetsResponse as './messages/alter-share-group-offsets alterShareGroupOffsetsResponse' };
export type { AlterUserScramCredentialsRequest as './messages/alter-user-scram-credentials AlterUserScramCredentialsRequest' };
export type { AlterUserScramCredentialsRequestScramCredentialDeletion as './messages/alter-user-scram-credentials AlterUserScramCredentialsRequestScramCredentialDeletion' };
export type { AlterUserScramCredentialsRequestScramCredentialUpsertion as './messages/alter-user-scram-credentials AlterUserScramCredentialsRequestScramCredentialUpsertion' };
export type { AlterUserScramCredentialsResponse as './messages/alter-user-scram-credentials AlterUserScramCredentialsResponse' };
export type { AlterUserScramCredentialsResponseAlterUserScramCredentialsResult as './messages/alter-user-scram-credentials AlterUserScramCredentialsResponseAlterUserScramCredentialsResult' };
export { alterUserScramCredentialsApi as './messages/alter-user-scram-credentials alterUserScramCredentialsApi' };
export { alterUserScramCredentialsRequest as './messages/alter-user-scram-credentials alterUserScramCredentialsRequest' };
export { alterUserScramCredentialsResponse as './messages/alter-user-scram-credentials alterUserScramCredentialsResponse' };
export { apis as './messages/api-table apis' };
export type { ApiVersionsRequest as './messages/api-versions ApiVersionsRequest' };
export type { ApiVersionsResponse as './messages/api-versions ApiVersionsResponse' };
export type { ApiVersionsResponseApiVersion as './messages/api-versions ApiVersionsResponseApiVersion' };
export type { ApiVersionsResponseFinalizedFeatureKey as './messages/api-versions ApiVersionsResponseFinalizedFeatureKey' };
export type { ApiVersionsResponseSupportedFeatureKey as './messages/api-versions ApiVersionsResponseSupportedFeatureKey' };
export { apiVersionsApi as './messages/api-versions apiVersionsApi' };
export { apiVersionsRequest as './messages/api-versions apiVersionsRequest' };
export { apiVersionsResponse as './messages/api-versions apiVersionsResponse' };
export type { AssignReplicasToDirsRequest as './messages/assign-replicas-to-dirs AssignReplicasToDirsRequest' };
export type { AssignReplicasToDirsRequestDirectoryData as './messages/assign-replicas-to-dirs AssignReplicasToDirsRequestDirectoryData' };
export type { AssignReplicasToDirsRequestPartitionData as './messages/assign-replicas-to-dirs AssignReplicasToDirsRequestPartitionData' };
export type { AssignReplicasToDirsRequestTopicData as './messages/assign-replicas-to-dirs AssignReplicasToDirsRequestTopicData' };
export type { AssignReplicasToDirsResponse as './messages/assign-replicas-to-dirs AssignReplicasToDirsResponse' };
export type { AssignReplicasToDirsResponseDirectoryData as './messages/assign-replicas-to-dirs AssignReplicasToDirsResponseDirectoryData' };
export type { AssignReplicasToDirsResponsePartitionData as './messages/assign-replicas-to-dirs AssignReplicasToDirsResponsePartitionData' };
export type { AssignReplicasToDirsResponseTopicData as './messages/assign-replicas-to-dirs AssignReplicasToDirsResponseTopicData' };
export { assignReplicasToDirsApi as './messages/assign-replicas-to-dirs assignReplicasToDirsApi' };
export { assignReplicasToDirsRequest as './messages/assign-replicas-to-dirs assignReplicasToDirsRequest' };
export { assignReplicasToDirsResponse as './messages/assign-replicas-to-dirs assignReplicasToDirsResponse' };
export type { BeginQuorumEpochRequest as './messages/begin-quorum-epoch BeginQuorumEpochRequest' };
export type { BeginQuorumEpochRequestLeaderEndpoint as './messages/begin-quorum-epoch BeginQuorumEpochRequestLeaderEndpoint' };
export type { BeginQuorumEpochRequestPartitionData as './messages/begin-quorum-epoch BeginQuorumEpochRequestPartitionData' };
export type { BeginQuorumEpochRequestTopicData as './messages/begin-quorum-epoch BeginQuorumEpochRequestTopicData' };
export type { BeginQuorumEpochResponse as './messages/begin-quorum-epoch BeginQuorumEpochResponse' };
export type { BeginQuorumEpochResponseNodeEndpoint as './messages/begin-quorum-epoch BeginQuorumEpochResponseNodeEndpoint' };
export type { BeginQuorumEpochResponsePartitionData as './messages/begin-quorum-epoch BeginQuorumEpochResponsePartitionData' };
export type { BeginQuorumEpochResponseTopicData as './messages/begin-quorum-epoch BeginQuorumEpochResponseTopicData' };
export { beginQuorumEpochApi as './messages/begin-quorum-epoch beginQuorumEpochApi' };
export { beginQuorumEpochRequest as './messages/begin-quorum-epoch beginQuorumEpochRequest' };
export { beginQuorumEpochResponse as './messages/begin-quorum-epoch beginQuorumEpochResponse' };
export type { BrokerHeartbeatRequest as './messages/broker-heartbeat BrokerHeartbeatRequest' };
export type { BrokerHeartbeatResponse as './messages/broker-heartbeat BrokerHeartbeatResponse' };
export { brokerHeartbeatApi as './messages/broker-heartbeat brokerHeartbeatApi' };
export { brokerHeartbeatRequest as './messages/broker-heartbeat brokerHeartbeatRequest' };
export { brokerHeartbeatResponse as './messages/broker-heartbeat brokerHeartbeatResponse' };
export type { BrokerRegistrationRequest as './messages/broker-registration BrokerRegistrationRequest' };
export type { BrokerRegistrationRequestFeature as './messages/broker-registration BrokerRegistrationRequestFeature' };
export type { BrokerRegistrationRequestListener as './messages/broker-registration BrokerRegistrationRequestListener' };
export type { BrokerRegistrationResponse as './messages/broker-registration BrokerRegistrationResponse' };
export { brokerRegistrationApi as './messages/broker-registration brokerRegistrationApi' };
export { brokerRegistrationRequest as './messages/broker-registration brokerRegistrationRequest' };
export { brokerRegistrationResponse as './messages/broker-registration brokerRegistrationResponse' };
export type { ConsumerGroupDescribeRequest as './messages/consumer-group-describe ConsumerGroupDescribeRequest' };
export type { ConsumerGroupDescribeResponse as './messages/consumer-group-describe ConsumerGroupDescribeResponse' };
export type { ConsumerGroupDescribeResponseAssignment as './messages/consumer-group-describe ConsumerGroupDescribeResponseAssignment' };
export type { ConsumerGroupDescribeResponseDescribedGroup as './messages/consumer-group-describe ConsumerGroupDescribeResponseDescribedGroup' };
export type { ConsumerGroupDescribeResponseMember as './messages/consumer-group-describe ConsumerGroupDescribeResponseMember' };
export type { ConsumerGroupDescribeResponseTopicPartitions as './messages/consumer-group-describe ConsumerGroupDescribeResponseTopicPartitions' };
export { consumerGroupDescribeApi as './messages/consumer-group-describe consumerGroupDescribeApi' };
export { consumerGroupDescribeRequest as './messages/consumer-group-describe consumerGroupDescribeRequest' };
export { consumerGroupDescribeResponse as './messages/consumer-group-describe consumerGroupDescribeResponse' };
export type { ConsumerGroupHeartbeatRequest as './messages/consumer-group-heartbeat ConsumerGroupHeartbeatRequest' };
export type { ConsumerGroupHeartbeatRequestTopicPartitions as './messages/consumer-group-heartbeat ConsumerGroupHeartbeatRequestTopicPartitions' };
export type { ConsumerGroupHeartbeatResponse as './messages/consumer-group-heartbeat ConsumerGroupHeartbeatResponse' };
export type { ConsumerGroupHeartbeatResponseAssignment as './messages/consumer-group-heartbeat ConsumerGroupHeartbeatResponseAssignment' };
export type { ConsumerGroupHeartbeatResponseTopicPartitions as './messages/consumer-group-heartbeat ConsumerGroupHeartbeatResponseTopicPartitions' };
export { consumerGroupHeartbeatApi as './messages/consumer-group-heartbeat consumerGroupHeartbeatApi' };
export { consumerGroupHeartbeatRequest as './messages/consumer-group-heartbeat consumerGroupHeartbeatRequest' };
export { consumerGroupHeartbeatResponse as './messages/consumer-group-heartbeat consumerGroupHeartbeatResponse' };
export type { ConsumerProtocolAssignment as './messages/consumer-protocol-assignment ConsumerProtocolAssignment' };
export type { ConsumerProtocolAssignmentTopicPartition as './messages/consumer-protocol-assignment ConsumerProtocolAssignmentTopicPartition' };
export { consumerProtocolAssignment as './messages/consumer-protocol-assignment consumerProtocolAssignment' };
export type { ConsumerProtocolSubscription as './messages/consumer-protocol-subscription ConsumerProtocolSubscription' };
export type { ConsumerProtocolSubscriptionTopicPartition as './messages/consumer-protocol-subscription ConsumerProtocolSubscriptionTopicPartition' };
export { consumerProtocolSubscription as './messages/consumer-protocol-subscription consumerProtocolSubscription' };
export type { ControllerRegistrationRequest as './messages/controller-registration ControllerRegistrationRequest' };
export type { ControllerRegistrationRequestFeature as './messages/controller-registration ControllerRegistrationRequestFeature' };
export type { ControllerRegistrationRequestListener as './messages/controller-registration ControllerRegistrationRequestListener' };
export type { ControllerRegistrationResponse as './messages/controller-registration ControllerRegistrationResponse' };
export { controllerRegistrationApi as './messages/controller-registration controllerRegistrationApi' };
export { controllerRegistrationRequest as './messages/controller-registration controllerRegistrationRequest' };
export { controllerRegistrationResponse as './messages/controller-registration controllerRegistrationResponse' };
export type { CreateAclsRequest as './messages/create-acls CreateAclsRequest' };
export type { CreateAclsRequestAclCreation as './messages/create-acls CreateAclsRequestAclCreation' };
export type { CreateAclsResponse as './messages/create-acls CreateAclsResponse' };
export type { CreateAclsResponseAclCreationResult as './messages/create-acls CreateAclsResponseAclCreationResult' };
export { createAclsApi as './messages/create-acls createAclsApi' };
export { createAclsRequest as './messages/create-acls createAclsRequest' };
export { createAclsResponse as './messages/create-acls createAclsResponse' };
export type { CreateDelegationTokenRequest as './messages/create-delegation-token CreateDelegationTokenRequest' };
export type { CreateDelegationTokenRequestCreatableRenewers as './messages/create-delegation-token CreateDelegationTokenRequestCreatableRenewers' };
export type { CreateDelegationTokenResponse as './messages/create-delegation-token CreateDelegationTokenResponse' };
export { createDelegationTokenApi as './messages/create-delegation-token createDelegationTokenApi' };
export { createDelegationTokenRequest as './messages/create-delegation-token createDelegationTokenRequest' };
export { createDelegationTokenResponse as './messages/create-delegation-token createDelegationTokenResponse' };
export type { CreatePartitionsRequest as './messages/create-partitions CreatePartitionsRequest' };
export type { CreatePartitionsRequestCreatePartitionsAssignment as './messages/create-partitions CreatePartitionsRequestCreatePartitionsAssignment' };
export type { CreatePartitionsRequestCreatePartitionsTopic as './messages/create-partitions CreatePartitionsRequestCreatePartitionsTopic' };
export type { CreatePartitionsResponse as './messages/create-partitions CreatePartitionsResponse' };
export type { CreatePartitionsResponseCreatePartitionsTopicResult as './messages/create-partitions CreatePartitionsResponseCreatePartitionsTopicResult' };
export { createPartitionsApi as './messages/create-partitions createPartitionsApi' };
export { createPartitionsRequest as './messages/create-partitions createPartitionsRequest' };
export { createPartitionsResponse as './messages/create-partitions createPartitionsResponse' };
export type { CreateTopicsRequest as './messages/create-topics CreateTopicsRequest' };
export type { CreateTopicsRequestCreatableReplicaAssignment as './messages/create-topics CreateTopicsRequestCreatableReplicaAssignment' };
export type { CreateTopicsRequestCreatableTopic as './messages/create-topics CreateTopicsRequestCreatableTopic' };
export type { CreateTopicsRequestCreatableTopicConfig as './messages/create-topics CreateTopicsRequestCreatableTopicConfig' };
export type { CreateTopicsResponse as './messages/create-topics CreateTopicsResponse' };
export type { CreateTopicsResponseCreatableTopicConfigs as './messages/create-topics CreateTopicsResponseCreatableTopicConfigs' };
export type { CreateTopicsResponseCreatableTopicResult as './messages/create-topics CreateTopicsResponseCreatableTopicResult' };
export { createTopicsApi as './messages/create-topics createTopicsApi' };
export { createTopicsRequest as './messages/create-topics createTopicsRequest' };
export { createTopicsResponse as './messages/create-topics createTopicsResponse' };
export type { DefaultPrincipalData as './messages/default-principal-data DefaultPrincipalData' };
export { defaultPrincipalData as './messages/default-principal-data defaultPrincipalData' };
export type { DeleteAclsRequest as './messages/delete-acls DeleteAclsRequest' };
export type { DeleteAclsRequestDeleteAclsFilter as './messages/delete-acls DeleteAclsRequestDeleteAclsFilter' };
export type { DeleteAclsResponse as './messages/delete-acls DeleteAclsResponse' };
export type { DeleteAclsResponseDeleteAclsFilterResult as './messages/delete-acls DeleteAclsResponseDeleteAclsFilterResult' };
export type { DeleteAclsResponseDeleteAclsMatchingAcl as './messages/delete-acls DeleteAclsResponseDeleteAclsMatchingAcl' };
export { deleteAclsApi as './messages/delete-acls deleteAclsApi' };
export { deleteAclsRequest as './messages/delete-acls deleteAclsRequest' };
export { deleteAclsResponse as './messages/delete-acls deleteAclsResponse' };
export type { DeleteGroupsRequest as './messages/delete-groups DeleteGroupsRequest' };
export type { DeleteGroupsResponse as './messages/delete-groups DeleteGroupsResponse' };
export type { DeleteGroupsResponseDeletableGroupResult as './messages/delete-groups DeleteGroupsResponseDeletableGroupResult' };
export { deleteGroupsApi as './messages/delete-groups deleteGroupsApi' };
export { deleteGroupsRequest as './messages/delete-groups deleteGroupsRequest' };
export { deleteGroupsResponse as './messages/delete-groups deleteGroupsResponse' };
export type { DeleteRecordsRequest as './messages/delete-records DeleteRecordsRequest' };
export type { DeleteRecordsRequestDeleteRecordsPartition as './messages/delete-records DeleteRecordsRequestDeleteRecordsPartition' };
export type { DeleteRecordsRequestDeleteRecordsTopic as './messages/delete-records DeleteRecordsRequestDeleteRecordsTopic' };
export type { DeleteRecordsResponse as './messages/delete-records DeleteRecordsResponse' };
export type { DeleteRecordsResponseDeleteRecordsPartitionResult as './messages/delete-records DeleteRecordsResponseDeleteRecordsPartitionResult' };
export type { DeleteRecordsResponseDeleteRecordsTopicResult as './messages/delete-records DeleteRecordsResponseDeleteRecordsTopicResult' };
export { deleteRecordsApi as './messages/delete-records deleteRecordsApi' };
export { deleteRecordsRequest as './messages/delete-records deleteRecordsRequest' };
export { deleteRecordsResponse as './messages/delete-records deleteRecordsResponse' };
export type { DeleteShareGroupOffsetsRequest as './messages/delete-share-group-offsets DeleteShareGroupOffsetsRequest' };
export type { DeleteShareGroupOffsetsRequestDeleteShareGroupOffsetsRequestTopic as './messages/delete-share-group-offsets DeleteShareGroupOffsetsRequestDeleteShareGroupOffsetsRequestTopic' };
export type { DeleteShareGroupOffsetsResponse as './messages/delete-share-group-offsets DeleteShareGroupOffsetsResponse' };
export type { DeleteShareGroupOffsetsResponseDeleteShareGroupOffsetsResponseTopic as './messages/delete-share-group-offsets DeleteShareGroupOffsetsResponseDeleteShareGroupOffsetsResponseTopic' };
export { deleteShareGroupOffsetsApi as './messages/delete-share-group-offsets deleteShareGroupOffsetsApi' };
export { deleteShareGroupOffsetsRequest as './messages/delete-share-group-offsets deleteShareGroupOffsetsRequest' };
export { deleteShareGroupOffsetsResponse as './messages/delete-share-group-offsets deleteShareGroupOffsetsResponse' };
export type { DeleteShareGroupStateRequest as './messages/delete-share-group-state DeleteShareGroupStateRequest' };
export type { DeleteShareGroupStateRequestDeleteStateData as './messages/delete-share-group-state DeleteShareGroupStateRequestDeleteStateData' };
export type { DeleteShareGroupStateRequestPartitionData as './messages/delete-share-group-state DeleteShareGroupStateRequestPartitionData' };
export type { DeleteShareGroupStateResponse as './messages/delete-share-group-state DeleteShareGroupStateResponse' };
export type { DeleteShareGroupStateResponseDeleteStateResult as './messages/delete-share-group-state DeleteShareGroupStateResponseDeleteStateResult' };
export type { DeleteShareGroupStateResponsePartitionResult as './messages/delete-share-group-state DeleteShareGroupStateResponsePartitionResult' };
export { deleteShareGroupStateApi as './messages/delete-share-group-state deleteShareGroupStateApi' };
export { deleteShareGroupStateRequest as './messages/delete-share-group-state deleteShareGroupStateRequest' };
export { deleteShareGroupStateResponse as './messages/delete-share-group-state deleteShareGroupStateResponse' };
export type { DeleteTopicsRequest as './messages/delete-topics DeleteTopicsRequest' };
export type { DeleteTopicsRequestDeleteTopicState as './messages/delete-topics DeleteTopicsRequestDeleteTopicState' };
export type { DeleteTopicsResponse as './messages/delete-topics DeleteTopicsResponse' };
export type { DeleteTopicsResponseDeletableTopicResult as './messages/delete-topics DeleteTopicsResponseDeletableTopicResult' };
export { deleteTopicsApi as './messages/delete-topics deleteTopicsApi' };
export { deleteTopicsRequest as './messages/delete-topics deleteTopicsRequest' };
export { deleteTopicsResponse as './messages/delete-topics deleteTopicsResponse' };
export type { DescribeAclsRequest as './messages/describe-acls DescribeAclsRequest' };
export type { DescribeAclsResponse as './messages/describe-acls DescribeAclsResponse' };
export type { DescribeAclsResponseAclDescription as './messages/describe-acls DescribeAclsResponseAclDescription' };
export type { DescribeAclsResponseDescribeAclsResource as './messages/describe-acls DescribeAclsResponseDescribeAclsResource' };
export { describeAclsApi as './messages/describe-acls describeAclsApi' };
export { describeAclsRequest as './messages/describe-acls describeAclsRequest' };
export { describeAclsResponse as './messages/describe-acls describeAclsResponse' };
export type { DescribeClientQuotasRequest as './messages/describe-client-quotas DescribeClientQuotasRequest' };
export type { DescribeClientQuotasRequestComponentData as './messages/describe-client-quotas DescribeClientQuotasRequestComponentData' };
export type { DescribeClientQuotasResponse as './messages/describe-client-quotas DescribeClientQuotasResponse' };
export type { DescribeClientQuotasResponseEntityData as './messages/describe-client-quotas DescribeClientQuotasResponseEntityData' };
export type { DescribeClientQuotasResponseEntryData as './messages/describe-client-quotas DescribeClientQuotasResponseEntryData' };
export type { DescribeClientQuotasResponseValueData as './messages/describe-client-quotas DescribeClientQuotasResponseValueData' };
export { describeClientQuotasApi as './messages/describe-client-quotas describeClientQuotasApi' };
export { describeClientQuotasRequest as './messages/describe-client-quotas describeClientQuotasRequest' };
export { describeClientQuotasResponse as './messages/describe-client-quotas describeClientQuotasResponse' };
export type { DescribeClusterRequest as './messages/describe-cluster DescribeClusterRequest' };
export type { DescribeClusterResponse as './messages/describe-cluster DescribeClusterResponse' };
export type { DescribeClusterResponseDescribeClusterBroker as './messages/describe-cluster DescribeClusterResponseDescribeClusterBroker' };
export { describeClusterApi as './messages/describe-cluster describeClusterApi' };
export { describeClusterRequest as './messages/describe-cluster describeClusterRequest' };
export { describeClusterResponse as './messages/describe-cluster describeClusterResponse' };
export type { DescribeConfigsRequest as './messages/describe-configs DescribeConfigsRequest' };
export type { DescribeConfigsRequestDescribeConfigsResource as './messages/describe-configs DescribeConfigsRequestDescribeConfigsResource' };
export type { DescribeConfigsResponse as './messages/describe-configs DescribeConfigsResponse' };
export type { DescribeConfigsResponseDescribeConfigsResourceResult as './messages/describe-configs DescribeConfigsResponseDescribeConfigsResourceResult' };
export type { DescribeConfigsResponseDescribeConfigsResult as './messages/describe-configs DescribeConfigsResponseDescribeConfigsResult' };
export type { DescribeConfigsResponseDescribeConfigsSynonym as './messages/describe-configs DescribeConfigsResponseDescribeConfigsSynonym' };
export { describeConfigsApi as './messages/describe-configs describeConfigsApi' };
export { describeConfigsRequest as './messages/describe-configs describeConfigsRequest' };
export { describeConfigsResponse as './messages/describe-configs describeConfigsResponse' };
export type { DescribeDelegationTokenRequest as './messages/describe-delegation-token DescribeDelegationTokenRequest' };
export type { DescribeDelegationTokenRequestDescribeDelegationTokenOwner as './messages/describe-delegation-token DescribeDelegationTokenRequestDescribeDelegationTokenOwner' };
export type { DescribeDelegationTokenResponse as './messages/describe-delegation-token DescribeDelegationTokenResponse' };
export type { DescribeDelegationTokenResponseDescribedDelegationToken as './messages/describe-delegation-token DescribeDelegationTokenResponseDescribedDelegationToken' };
export type { DescribeDelegationTokenResponseDescribedDelegationTokenRenewer as './messages/describe-delegation-token DescribeDelegationTokenResponseDescribedDelegationTokenRenewer' };
export { describeDelegationTokenApi as './messages/describe-delegation-token describeDelegationTokenApi' };
export { describeDelegationTokenRequest as './messages/describe-delegation-token describeDelegationTokenRequest' };
export { describeDelegationTokenResponse as './messages/describe-delegation-token describeDelegationTokenResponse' };
export type { DescribeGroupsRequest as './messages/describe-groups DescribeGroupsRequest' };
export type { DescribeGroupsResponse as './messages/describe-groups DescribeGroupsResponse' };
export type { DescribeGroupsResponseDescribedGroup as './messages/describe-groups DescribeGroupsResponseDescribedGroup' };
export type { DescribeGroupsResponseDescribedGroupMember as './messages/describe-groups DescribeGroupsResponseDescribedGroupMember' };
export { describeGroupsApi as './messages/describe-groups describeGroupsApi' };
export { describeGroupsRequest as './messages/describe-groups describeGroupsRequest' };
export { describeGroupsResponse as './messages/describe-groups describeGroupsResponse' };
export type { DescribeLogDirsRequest as './messages/describe-log-dirs DescribeLogDirsRequest' };
export type { DescribeLogDirsRequestDescribableLogDirTopic as './messages/describe-log-dirs DescribeLogDirsRequestDescribableLogDirTopic' };
export type { DescribeLogDirsResponse as './messages/describe-log-dirs DescribeLogDirsResponse' };
export type { DescribeLogDirsResponseDescribeLogDirsPartition as './messages/describe-log-dirs DescribeLogDirsResponseDescribeLogDirsPartition' };
export type { DescribeLogDirsResponseDescribeLogDirsResult as './messages/describe-log-dirs DescribeLogDirsResponseDescribeLogDirsResult' };
export type { DescribeLogDirsResponseDescribeLogDirsTopic as './messages/describe-log-dirs DescribeLogDirsResponseDescribeLogDirsTopic' };
export { describeLogDirsApi as './messages/describe-log-dirs describeLogDirsApi' };
export { describeLogDirsRequest as './messages/describe-log-dirs describeLogDirsRequest' };
export { describeLogDirsResponse as './messages/describe-log-dirs describeLogDirsResponse' };
export type { DescribeProducersRequest as './messages/describe-producers DescribeProducersRequest' };
export type { DescribeProducersRequestTopicRequest as './messages/describe-producers DescribeProducersRequestTopicRequest' };
export type { DescribeProducersResponse as './messages/describe-producers DescribeProducersResponse' };
export type { DescribeProducersResponsePartitionResponse as './messages/describe-producers DescribeProducersResponsePartitionResponse' };
export type { DescribeProducersResponseProducerState as './messages/describe-producers DescribeProducersResponseProducerState' };
export type { DescribeProducersResponseTopicResponse as './messages/describe-producers DescribeProducersResponseTopicResponse' };
export { describeProducersApi as './messages/describe-producers describeProducersApi' };
export { describeProducersRequest as './messages/describe-producers describeProducersRequest' };
export { describeProducersResponse as './messages/describe-producers describeProducersResponse' };
export type { DescribeQuorumRequest as './messages/describe-quorum DescribeQuorumRequest' };
export type { DescribeQuorumRequestPartitionData as './messages/describe-quorum DescribeQuorumRequestPartitionData' };
export type { DescribeQuorumRequestTopicData as './messages/describe-quorum DescribeQuorumRequestTopicData' };
export type { DescribeQuorumResponse as './messages/describe-quorum DescribeQuorumResponse' };
export type { DescribeQuorumResponseListener as './messages/describe-quorum DescribeQuorumResponseListener' };
export type { DescribeQuorumResponseNode as './messages/describe-quorum DescribeQuorumResponseNode' };
export type { DescribeQuorumResponsePartitionData as './messages/describe-quorum DescribeQuorumResponsePartitionData' };
export type { DescribeQuorumResponseReplicaState as './messages/describe-quorum DescribeQuorumResponseReplicaState' };
export type { DescribeQuorumResponseTopicData as './messages/describe-quorum DescribeQuorumResponseTopicData' };
export { describeQuorumApi as './messages/describe-quorum describeQuorumApi' };
export { describeQuorumRequest as './messages/describe-quorum describeQuorumRequest' };
export { describeQuorumResponse as './messages/describe-quorum describeQuorumResponse' };
export type { DescribeShareGroupOffsetsRequest as './messages/describe-share-group-offsets DescribeShareGroupOffsetsRequest' };
export type { DescribeShareGroupOffsetsRequestDescribeShareGroupOffsetsRequestGroup as './messages/describe-share-group-offsets DescribeShareGroupOffsetsRequestDescribeShareGroupOffsetsRequestGroup' };
export type { DescribeShareGroupOffsetsRequestDescribeShareGroupOffsetsRequestTopic as './messages/describe-share-group-offsets DescribeShareGroupOffsetsRequestDescribeShareGroupOffsetsRequestTopic' };
export type { DescribeShareGroupOffsetsResponse as './messages/describe-share-group-offsets DescribeShareGroupOffsetsResponse' };
export type { DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponseGroup as './messages/describe-share-group-offsets DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponseGroup' };
export type { DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponsePartition as './messages/describe-share-group-offsets DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponsePartition' };
export type { DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponseTopic as './messages/describe-share-group-offsets DescribeShareGroupOffsetsResponseDescribeShareGroupOffsetsResponseTopic' };
export { describeShareGroupOffsetsApi as './messages/describe-share-group-offsets describeShareGroupOffsetsApi' };
export { describeShareGroupOffsetsRequest as './messages/describe-share-group-offsets describeShareGroupOffsetsRequest' };
export { describeShareGroupOffsetsResponse as './messages/describe-share-group-offsets describeShareGroupOffsetsResponse' };
export type { DescribeTopicPartitionsRequest as './messages/describe-topic-partitions DescribeTopicPartitionsRequest' };
export type { DescribeTopicPartitionsRequestCursor as './messages/describe-topic-partitions DescribeTopicPartitionsRequestCursor' };
export type { DescribeTopicPartitionsRequestTopicRequest as './messages/describe-topic-partitions DescribeTopicPartitionsRequestTopicRequest' };
export type { DescribeTopicPartitionsResponse as './messages/describe-topic-partitions DescribeTopicPartitionsResponse' };
export type { DescribeTopicPartitionsResponseCursor as './messages/describe-topic-partitions DescribeTopicPartitionsResponseCursor' };
export type { DescribeTopicPartitionsResponseDescribeTopicPartitionsResponsePartition as './messages/describe-topic-partitions DescribeTopicPartitionsResponseDescribeTopicPartitionsResponsePartition' };
export type { DescribeTopicPartitionsResponseDescribeTopicPartitionsResponseTopic as './messages/describe-topic-partitions DescribeTopicPartitionsResponseDescribeTopicPartitionsResponseTopic' };
export { describeTopicPartitionsApi as './messages/describe-topic-partitions describeTopicPartitionsApi' };
export { describeTopicPartitionsRequest as './messages/describe-topic-partitions describeTopicPartitionsRequest' };
export { describeTopicPartitionsResponse as './messages/describe-topic-partitions describeTopicPartitionsResponse' };
export type { DescribeTransactionsRequest as './messages/describe-transactions DescribeTransactionsRequest' };
export type { DescribeTransactionsResponse as './messages/describe-transactions DescribeTransactionsResponse' };
export type { DescribeTransactionsResponseTopicData as './messages/describe-transactions DescribeTransactionsResponseTopicData' };
export type { DescribeTransactionsResponseTransactionState as './messages/describe-transactions DescribeTransactionsResponseTransactionState' };
export { describeTransactionsApi as './messages/describe-transactions describeTransactionsApi' };
export { describeTransactionsRequest as './messages/describe-transactions describeTransactionsRequest' };
export { describeTransactionsResponse as './messages/describe-transactions describeTransactionsResponse' };
export type { DescribeUserScramCredentialsRequest as './messages/describe-user-scram-credentials DescribeUserScramCredentialsRequest' };
export type { DescribeUserScramCredentialsRequestUserName as './messages/describe-user-scram-credentials DescribeUserScramCredentialsRequestUserName' };
export type { DescribeUserScramCredentialsResponse as './messages/describe-user-scram-credentials DescribeUserScramCredentialsResponse' };
export type { DescribeUserScramCredentialsResponseCredentialInfo as './messages/describe-user-scram-credentials DescribeUserScramCredentialsResponseCredentialInfo' };
export type { DescribeUserScramCredentialsResponseDescribeUserScramCredentialsResult as './messages/describe-user-scram-credentials DescribeUserScramCredentialsResponseDescribeUserScramCredentialsResult' };
export { describeUserScramCredentialsApi as './messages/describe-user-scram-credentials describeUserScramCredentialsApi' };
export { describeUserScramCredentialsRequest as './messages/describe-user-scram-credentials describeUserScramCredentialsRequest' };
export { describeUserScramCredentialsResponse as './messages/describe-user-scram-credentials describeUserScramCredentialsResponse' };
export type { ElectLeadersRequest as './messages/elect-leaders ElectLeadersRequest' };
export type { ElectLeadersRequestTopicPartitions as './messages/elect-leaders ElectLeadersRequestTopicPartitions' };
export type { ElectLeadersResponse as './messages/elect-leaders ElectLeadersResponse' };
export type { ElectLeadersResponsePartitionResult as './messages/elect-leaders ElectLeadersResponsePartitionResult' };
export type { ElectLeadersResponseReplicaElectionResult as './messages/elect-leaders ElectLeadersResponseReplicaElectionResult' };
export { electLeadersApi as './messages/elect-leaders electLeadersApi' };
export { electLeadersRequest as './messages/elect-leaders electLeadersRequest' };
export { electLeadersResponse as './messages/elect-leaders electLeadersResponse' };
export type { EndQuorumEpochRequest as './messages/end-quorum-epoch EndQuorumEpochRequest' };
export type { EndQuorumEpochRequestLeaderEndpoint as './messages/end-quorum-epoch EndQuorumEpochRequestLeaderEndpoint' };
export type { EndQuorumEpochRequestPartitionData as './messages/end-quorum-epoch EndQuorumEpochRequestPartitionData' };
export type { EndQuorumEpochRequestReplicaInfo as './messages/end-quorum-epoch EndQuorumEpochRequestReplicaInfo' };
export type { EndQuorumEpochRequestTopicData as './messages/end-quorum-epoch EndQuorumEpochRequestTopicData' };
export type { EndQuorumEpochResponse as './messages/end-quorum-epoch EndQuorumEpochResponse' };
export type { EndQuorumEpochResponseNodeEndpoint as './messages/end-quorum-epoch EndQuorumEpochResponseNodeEndpoint' };
export type { EndQuorumEpochResponsePartitionData as './messages/end-quorum-epoch EndQuorumEpochResponsePartitionData' };
export type { EndQuorumEpochResponseTopicData as './messages/end-quorum-epoch EndQuorumEpochResponseTopicData' };
export { endQuorumEpochApi as './messages/end-quorum-epoch endQuorumEpochApi' };
export { endQuorumEpochRequest as './messages/end-quorum-epoch endQuorumEpochRequest' };
export { endQuorumEpochResponse as './messages/end-quorum-epoch endQuorumEpochResponse' };
export type { EndTxnRequest as './messages/end-txn EndTxnRequest' };
export type { EndTxnResponse as './messages/end-txn EndTxnResponse' };
export { endTxnApi as './messages/end-txn endTxnApi' };
export { endTxnRequest as './messages/end-txn endTxnRequest' };
export { endTxnResponse as './messages/end-txn endTxnResponse' };
export type { EnvelopeRequest as './messages/envelope EnvelopeRequest' };
export type { EnvelopeResponse as './messages/envelope EnvelopeResponse' };
export { envelopeApi as './messages/envelope envelopeApi' };
export { envelopeRequest as './messages/envelope envelopeRequest' };
export { envelopeResponse as './messages/envelope envelopeResponse' };
export type { ExpireDelegationTokenRequest as './messages/expire-delegation-token ExpireDelegationTokenRequest' };
export type { ExpireDelegationTokenResponse as './messages/expire-delegation-token ExpireDelegationTokenResponse' };
export { expireDelegationTokenApi as './messages/expire-delegation-token expireDelegationTokenApi' };
export { expireDelegationTokenRequest as './messages/expire-delegation-token expireDelegationTokenRequest' };
export { expireDelegationTokenResponse as './messages/expire-delegation-token expireDelegationTokenResponse' };
export type { FetchRequest as './messages/fetch FetchRequest' };
export type { FetchRequestFetchPartition as './messages/fetch FetchRequestFetchPartition' };
export type { FetchRequestFetchTopic as './messages/fetch FetchRequestFetchTopic' };
export type { FetchRequestForgottenTopic as './messages/fetch FetchRequestForgottenTopic' };
export type { FetchRequestReplicaState as './messages/fetch FetchRequestReplicaState' };
export type { FetchResponse as './messages/fetch FetchResponse' };
export type { FetchResponseAbortedTransaction as './messages/fetch FetchResponseAbortedTransaction' };
export type { FetchResponseEpochEndOffset as './messages/fetch FetchResponseEpochEndOffset' };
export type { FetchResponseFetchableTopicResponse as './messages/fetch FetchResponseFetchableTopicResponse' };
export type { FetchResponseLeaderIdAndEpoch as './messages/fetch FetchResponseLeaderIdAndEpoch' };
export type { FetchResponseNodeEndpoint as './messages/fetch FetchResponseNodeEndpoint' };
export type { FetchResponsePartitionData as './messages/fetch FetchResponsePartitionData' };
export type { FetchResponseSnapshotId as './messages/fetch FetchResponseSnapshotId' };
export { fetchApi as './messages/fetch fetchApi' };
export { fetchRequest as './messages/fetch fetchRequest' };
export { fetchResponse as './messages/fetch fetchResponse' };
export type { FetchSnapshotRequest as './messages/fetch-snapshot FetchSnapshotRequest' };
export type { FetchSnapshotRequestPartitionSnapshot as './messages/fetch-snapshot FetchSnapshotRequestPartitionSnapshot' };
export type { FetchSnapshotRequestSnapshotId as './messages/fetch-snapshot FetchSnapshotRequestSnapshotId' };
export type { FetchSnapshotRequestTopicSnapshot as './messages/fetch-snapshot FetchSnapshotRequestTopicSnapshot' };
export type { FetchSnapshotResponse as './messages/fetch-snapshot FetchSnapshotResponse' };
export type { FetchSnapshotResponseLeaderIdAndEpoch as './messages/fetch-snapshot FetchSnapshotResponseLeaderIdAndEpoch' };
export type { FetchSnapshotResponseNodeEndpoint as './messages/fetch-snapshot FetchSnapshotResponseNodeEndpoint' };
export type { FetchSnapshotResponsePartitionSnapshot as './messages/fetch-snapshot FetchSnapshotResponsePartitionSnapshot' };
export type { FetchSnapshotResponseSnapshotId as './messages/fetch-snapshot FetchSnapshotResponseSnapshotId' };
export type { FetchSnapshotResponseTopicSnapshot as './messages/fetch-snapshot FetchSnapshotResponseTopicSnapshot' };
export { fetchSnapshotApi as './messages/fetch-snapshot fetchSnapshotApi' };
export { fetchSnapshotRequest as './messages/fetch-snapshot fetchSnapshotRequest' };
export { fetchSnapshotResponse as './messages/fetch-snapshot fetchSnapshotResponse' };
export type { FindCoordinatorRequest as './messages/find-coordinator FindCoordinatorRequest' };
export type { FindCoordinatorResponse as './messages/find-coordinator FindCoordinatorResponse' };
export type { FindCoordinatorResponseCoordinator as './messages/find-coordinator FindCoordinatorResponseCoordinator' };
export { findCoordinatorApi as './messages/find-coordinator findCoordinatorApi' };
export { findCoordinatorRequest as './messages/find-coordinator findCoordinatorRequest' };
export { findCoordinatorResponse as './messages/find-coordinator findCoordinatorResponse' };
export type { GetTelemetrySubscriptionsRequest as './messages/get-telemetry-subscriptions GetTelemetrySubscriptionsRequest' };
export type { GetTelemetrySubscriptionsResponse as './messages/get-telemetry-subscriptions GetTelemetrySubscriptionsResponse' };
export { getTelemetrySubscriptionsApi as './messages/get-telemetry-subscriptions getTelemetrySubscriptionsApi' };
export { getTelemetrySubscriptionsRequest as './messages/get-telemetry-subscriptions getTelemetrySubscriptionsRequest' };
export { getTelemetrySubscriptionsResponse as './messages/get-telemetry-subscriptions getTelemetrySubscriptionsResponse' };
export type { RequestHeader as './messages/headers RequestHeader' };
export type { ResponseHeader as './messages/headers ResponseHeader' };
export { requestHeader as './messages/headers requestHeader' };
export { responseHeader as './messages/headers responseHeader' };
export type { HeartbeatRequest as './messages/heartbeat HeartbeatRequest' };
export type { HeartbeatResponse as './messages/heartbeat HeartbeatResponse' };
export { heartbeatApi as './messages/heartbeat heartbeatApi' };
export { heartbeatRequest as './messages/heartbeat heartbeatRequest' };
export { heartbeatResponse as './messages/heartbeat heartbeatResponse' };
export type { IncrementalAlterConfigsRequest as './messages/incremental-alter-configs IncrementalAlterConfigsRequest' };
export type { IncrementalAlterConfigsRequestAlterConfigsResource as './messages/incremental-alter-configs IncrementalAlterConfigsRequestAlterConfigsResource' };
export type { IncrementalAlterConfigsRequestAlterableConfig as './messages/incremental-alter-configs IncrementalAlterConfigsRequestAlterableConfig' };
export type { IncrementalAlterConfigsResponse as './messages/incremental-alter-configs IncrementalAlterConfigsResponse' };
export type { IncrementalAlterConfigsResponseAlterConfigsResourceResponse as './messages/incremental-alter-configs IncrementalAlterConfigsResponseAlterConfigsResourceResponse' };
export { incrementalAlterConfigsApi as './messages/incremental-alter-configs incrementalAlterConfigsApi' };
export { incrementalAlterConfigsRequest as './messages/incremental-alter-configs incrementalAlterConfigsRequest' };
export { incrementalAlterConfigsResponse as './messages/incremental-alter-configs incrementalAlterConfigsResponse' };
export type { InitProducerIdRequest as './messages/init-producer-id InitProducerIdRequest' };
export type { InitProducerIdResponse as './messages/init-producer-id InitProducerIdResponse' };
export { initProducerIdApi as './messages/init-producer-id initProducerIdApi' };
export { initProducerIdRequest as './messages/init-producer-id initProducerIdRequest' };
export { initProducerIdResponse as './messages/init-producer-id initProducerIdResponse' };
export type { InitializeShareGroupStateRequest as './messages/initialize-share-group-state InitializeShareGroupStateRequest' };
export type { InitializeShareGroupStateRequestInitializeStateData as './messages/initialize-share-group-state InitializeShareGroupStateRequestInitializeStateData' };
export type { InitializeShareGroupStateRequestPartitionData as './messages/initialize-share-group-state InitializeShareGroupStateRequestPartitionData' };
export type { InitializeShareGroupStateResponse as './messages/initialize-share-group-state InitializeShareGroupStateResponse' };
export type { InitializeShareGroupStateResponseInitializeStateResult as './messages/initialize-share-group-state InitializeShareGroupStateResponseInitializeStateResult' };
export type { InitializeShareGroupStateResponsePartitionResult as './messages/initialize-share-group-state InitializeShareGroupStateResponsePartitionResult' };
export { initializeShareGroupStateApi as './messages/initialize-share-group-state initializeShareGroupStateApi' };
export { initializeShareGroupStateRequest as './messages/initialize-share-group-state initializeShareGroupStateRequest' };
export { initializeShareGroupStateResponse as './messages/initialize-share-group-state initializeShareGroupStateResponse' };
export type { JoinGroupRequest as './messages/join-group JoinGroupRequest' };
export type { JoinGroupRequestJoinGroupRequestProtocol as './messages/join-group JoinGroupRequestJoinGroupRequestProtocol' };
export type { JoinGroupResponse as './messages/join-group JoinGroupResponse' };
export type { JoinGroupResponseJoinGroupResponseMember as './messages/join-group JoinGroupResponseJoinGroupResponseMember' };
export { joinGroupApi as './messages/join-group joinGroupApi' };
export { joinGroupRequest as './messages/join-group joinGroupRequest' };
export { joinGroupResponse as './messages/join-group joinGroupResponse' };
export type { LeaveGroupRequest as './messages/leave-group LeaveGroupRequest' };
export type { LeaveGroupRequestMemberIdentity as './messages/leave-group LeaveGroupRequestMemberIdentity' };
export type { LeaveGroupResponse as './messages/leave-group LeaveGroupResponse' };
export type { LeaveGroupResponseMemberResponse as './messages/leave-group LeaveGroupResponseMemberResponse' };
export { leaveGroupApi as './messages/leave-group leaveGroupApi' };
export { leaveGroupRequest as './messages/leave-group leaveGroupRequest' };
export { leaveGroupResponse as './messages/leave-group leaveGroupResponse' };
export type { ListConfigResourcesRequest as './messages/list-config-resources ListConfigResourcesRequest' };
export type { ListConfigResourcesResponse as './messages/list-config-resources ListConfigResourcesResponse' };
export type { ListConfigResourcesResponseConfigResource as './messages/list-config-resources ListConfigResourcesResponseConfigResource' };
export { listConfigResourcesApi as './messages/list-config-resources listConfigResourcesApi' };
export { listConfigResourcesRequest as './messages/list-config-resources listConfigResourcesRequest' };
export { listConfigResourcesResponse as './messages/list-config-resources listConfigResourcesResponse' };
export type { ListGroupsRequest as './messages/list-groups ListGroupsRequest' };
export type { ListGroupsResponse as './messages/list-groups ListGroupsResponse' };
export type { ListGroupsResponseListedGroup as './messages/list-groups ListGroupsResponseListedGroup' };
export { listGroupsApi as './messages/list-groups listGroupsApi' };
export { listGroupsRequest as './messages/list-groups listGroupsRequest' };
export { listGroupsResponse as './messages/list-groups listGroupsResponse' };
export type { ListOffsetsRequest as './messages/list-offsets ListOffsetsRequest' };
export type { ListOffsetsRequestListOffsetsPartition as './messages/list-offsets ListOffsetsRequestListOffsetsPartition' };
export type { ListOffsetsRequestListOffsetsTopic as './messages/list-offsets ListOffsetsRequestListOffsetsTopic' };
export type { ListOffsetsResponse as './messages/list-offsets ListOffsetsResponse' };
export type { ListOffsetsResponseListOffsetsPartitionResponse as './messages/list-offsets ListOffsetsResponseListOffsetsPartitionResponse' };
export type { ListOffsetsResponseListOffsetsTopicResponse as './messages/list-offsets ListOffsetsResponseListOffsetsTopicResponse' };
export { listOffsetsApi as './messages/list-offsets listOffsetsApi' };
export { listOffsetsRequest as './messages/list-offsets listOffsetsRequest' };
export { listOffsetsResponse as './messages/list-offsets listOffsetsResponse' };
export type { ListPartitionReassignmentsRequest as './messages/list-partition-reassignments ListPartitionReassignmentsRequest' };
export type { ListPartitionReassignmentsRequestListPartitionReassignmentsTopics as './messages/list-partition-reassignments ListPartitionReassignmentsRequestListPartitionReassignmentsTopics' };
export type { ListPartitionReassignmentsResponse as './messages/list-partition-reassignments ListPartitionReassignmentsResponse' };
export type { ListPartitionReassignmentsResponseOngoingPartitionReassignment as './messages/list-partition-reassignments ListPartitionReassignmentsResponseOngoingPartitionReassignment' };
export type { ListPartitionReassignmentsResponseOngoingTopicReassignment as './messages/list-partition-reassignments ListPartitionReassignmentsResponseOngoingTopicReassignment' };
export { listPartitionReassignmentsApi as './messages/list-partition-reassignments listPartitionReassignmentsApi' };
export { listPartitionReassignmentsRequest as './messages/list-partition-reassignments listPartitionReassignmentsRequest' };
export { listPartitionReassignmentsResponse as './messages/list-partition-reassignments listPartitionReassignmentsResponse' };
export type { ListTransactionsRequest as './messages/list-transactions ListTransactionsRequest' };
export type { ListTransactionsResponse as './messages/list-transactions ListTransactionsResponse' };
export type { ListTransactionsResponseTransactionState as './messages/list-transactions ListTransactionsResponseTransactionState' };
export { listTransactionsApi as './messages/list-transactions listTransactionsApi' };
export { listTransactionsRequest as './messages/list-transactions listTransactionsRequest' };
export { listTransactionsResponse as './messages/list-transactions listTransactionsResponse' };
export type { MetadataRequest as './messages/metadata MetadataRequest' };
export type { MetadataRequestMetadataRequestTopic as './messages/metadata MetadataRequestMetadataRequestTopic' };
export type { MetadataResponse as './messages/metadata MetadataResponse' };
export type { MetadataResponseMetadataResponseBroker as './messages/metadata MetadataResponseMetadataResponseBroker' };
export type { MetadataResponseMetadataResponsePartition as './messages/metadata MetadataResponseMetadataResponsePartition' };
export type { MetadataResponseMetadataResponseTopic as './messages/metadata MetadataResponseMetadataResponseTopic' };
export { metadataApi as './messages/metadata metadataApi' };
export { metadataRequest as './messages/metadata metadataRequest' };
export { metadataResponse as './messages/metadata metadataResponse' };
export type { OffsetCommitRequest as './messages/offset-commit OffsetCommitRequest' };
export type { OffsetCommitRequestOffsetCommitRequestPartition as './messages/offset-commit OffsetCommitRequestOffsetCommitRequestPartition' };
export type { OffsetCommitRequestOffsetCommitRequestTopic as './messages/offset-commit OffsetCommitRequestOffsetCommitRequestTopic' };
export type { OffsetCommitResponse as './messages/offset-commit OffsetCommitResponse' };
export type { OffsetCommitResponseOffsetCommitResponsePartition as './messages/offset-commit OffsetCommitResponseOffsetCommitResponsePartition' };
export type { OffsetCommitResponseOffsetCommitResponseTopic as './messages/offset-commit OffsetCommitResponseOffsetCommitResponseTopic' };
export { offsetCommitApi as './messages/offset-commit offsetCommitApi' };
export { offsetCommitRequest as './messages/offset-commit offsetCommitRequest' };
export { offsetCommitResponse as './messages/offset-commit offsetCommitResponse' };
export type { OffsetDeleteRequest as './messages/offset-delete OffsetDeleteRequest' };
export type { OffsetDeleteRequestOffsetDeleteRequestPartition as './messages/offset-delete OffsetDeleteRequestOffsetDeleteRequestPartition' };
export type { OffsetDeleteRequestOffsetDeleteRequestTopic as './messages/offset-delete OffsetDeleteRequestOffsetDeleteRequestTopic' };
export type { OffsetDeleteResponse as './messages/offset-delete OffsetDeleteResponse' };
export type { OffsetDeleteResponseOffsetDeleteResponsePartition as './messages/offset-delete OffsetDeleteResponseOffsetDeleteResponsePartition' };
export type { OffsetDeleteResponseOffsetDeleteResponseTopic as './messages/offset-delete OffsetDeleteResponseOffsetDeleteResponseTopic' };
export { offsetDeleteApi as './messages/offset-delete offsetDeleteApi' };
export { offsetDeleteRequest as './messages/offset-delete offsetDeleteRequest' };
export { offsetDeleteResponse as './messages/offset-delete offsetDeleteResponse' };
export type { OffsetFetchRequest as './messages/offset-fetch OffsetFetchRequest' };
export type { OffsetFetchRequestOffsetFetchRequestGroup as './messages/offset-fetch OffsetFetchRequestOffsetFetchRequestGroup' };
export type { OffsetFetchRequestOffsetFetchRequestTopic as './messages/offset-fetch OffsetFetchRequestOffsetFetchRequestTopic' };
export type { OffsetFetchRequestOffsetFetchRequestTopics as './messages/offset-fetch OffsetFetchRequestOffsetFetchRequestTopics' };
export type { OffsetFetchResponse as './messages/offset-fetch OffsetFetchResponse' };
export type { OffsetFetchResponseOffsetFetchResponseGroup as './messages/offset-fetch OffsetFetchResponseOffsetFetchResponseGroup' };
export type { OffsetFetchResponseOffsetFetchResponsePartition as './messages/offset-fetch OffsetFetchResponseOffsetFetchResponsePartition' };
export type { OffsetFetchResponseOffsetFetchResponsePartitions as './messages/offset-fetch OffsetFetchResponseOffsetFetchResponsePartitions' };
export type { OffsetFetchResponseOffsetFetchResponseTopic as './messages/offset-fetch OffsetFetchResponseOffsetFetchResponseTopic' };
export type { OffsetFetchResponseOffsetFetchResponseTopics as './messages/offset-fetch OffsetFetchResponseOffsetFetchResponseTopics' };
export { offsetFetchApi as './messages/offset-fetch offsetFetchApi' };
export { offsetFetchRequest as './messages/offset-fetch offsetFetchRequest' };
export { offsetFetchResponse as './messages/offset-fetch offsetFetchResponse' };
export type { OffsetForLeaderEpochRequest as './messages/offset-for-leader-epoch OffsetForLeaderEpochRequest' };
export type { OffsetForLeaderEpochRequestOffsetForLeaderPartition as './messages/offset-for-leader-epoch OffsetForLeaderEpochRequestOffsetForLeaderPartition' };
export type { OffsetForLeaderEpochRequestOffsetForLeaderTopic as './messages/offset-for-leader-epoch OffsetForLeaderEpochRequestOffsetForLeaderTopic' };
export type { OffsetForLeaderEpochResponse as './messages/offset-for-leader-epoch OffsetForLeaderEpochResponse' };
export type { OffsetForLeaderEpochResponseEpochEndOffset as './messages/offset-for-leader-epoch OffsetForLeaderEpochResponseEpochEndOffset' };
export type { OffsetForLeaderEpochResponseOffsetForLeaderTopicResult as './messages/offset-for-leader-epoch OffsetForLeaderEpochResponseOffsetForLeaderTopicResult' };
export { offsetForLeaderEpochApi as './messages/offset-for-leader-epoch offsetForLeaderEpochApi' };
export { offsetForLeaderEpochRequest as './messages/offset-for-leader-epoch offsetForLeaderEpochRequest' };
export { offsetForLeaderEpochResponse as './messages/offset-for-leader-epoch offsetForLeaderEpochResponse' };
export type { ProduceRequest as './messages/produce ProduceRequest' };
export type { ProduceRequestPartitionProduceData as './messages/produce ProduceRequestPartitionProduceData' };
export type { ProduceRequestTopicProduceData as './messages/produce ProduceRequestTopicProduceData' };
export type { ProduceResponse as './messages/produce ProduceResponse' };
export type { ProduceResponseBatchIndexAndErrorMessage as './messages/produce ProduceResponseBatchIndexAndErrorMessage' };
export type { ProduceResponseLeaderIdAndEpoch as './messages/produce ProduceResponseLeaderIdAndEpoch' };
export type { ProduceResponseNodeEndpoint as './messages/produce ProduceResponseNodeEndpoint' };
export type { ProduceResponsePartitionProduceResponse as './messages/produce ProduceResponsePartitionProduceResponse' };
export type { ProduceResponseTopicProduceResponse as './messages/produce ProduceResponseTopicProduceResponse' };
export { produceApi as './messages/produce produceApi' };
export { produceRequest as './messages/produce produceRequest' };
export { produceResponse as './messages/produce produceResponse' };
export type { PushTelemetryRequest as './messages/push-telemetry PushTelemetryRequest' };
export type { PushTelemetryResponse as './messages/push-telemetry PushTelemetryResponse' };
export { pushTelemetryApi as './messages/push-telemetry pushTelemetryApi' };
export { pushTelemetryRequest as './messages/push-telemetry pushTelemetryRequest' };
export { pushTelemetryResponse as './messages/push-telemetry pushTelemetryResponse' };
export type { ReadShareGroupStateRequest as './messages/read-share-group-state ReadShareGroupStateRequest' };
export type { ReadShareGroupStateRequestPartitionData as './messages/read-share-group-state ReadShareGroupStateRequestPartitionData' };
export type { ReadShareGroupStateRequestReadStateData as './messages/read-share-group-state ReadShareGroupStateRequestReadStateData' };
export type { ReadShareGroupStateResponse as './messages/read-share-group-state ReadShareGroupStateResponse' };
export type { ReadShareGroupStateResponsePartitionResult as './messages/read-share-group-state ReadShareGroupStateResponsePartitionResult' };
export type { ReadShareGroupStateResponseReadStateResult as './messages/read-share-group-state ReadShareGroupStateResponseReadStateResult' };
export type { ReadShareGroupStateResponseStateBatch as './messages/read-share-group-state ReadShareGroupStateResponseStateBatch' };
export { readShareGroupStateApi as './messages/read-share-group-state readShareGroupStateApi' };
export { readShareGroupStateRequest as './messages/read-share-group-state readShareGroupStateRequest' };
export { readShareGroupStateResponse as './messages/read-share-group-state readShareGroupStateResponse' };
export type { ReadShareGroupStateSummaryRequest as './messages/read-share-group-state-summary ReadShareGroupStateSummaryRequest' };
export type { ReadShareGroupStateSummaryRequestPartitionData as './messages/read-share-group-state-summary ReadShareGroupStateSummaryRequestPartitionData' };
export type { ReadShareGroupStateSummaryRequestReadStateSummaryData as './messages/read-share-group-state-summary ReadShareGroupStateSummaryRequestReadStateSummaryData' };
export type { ReadShareGroupStateSummaryResponse as './messages/read-share-group-state-summary ReadShareGroupStateSummaryResponse' };
export type { ReadShareGroupStateSummaryResponsePartitionResult as './messages/read-share-group-state-summary ReadShareGroupStateSummaryResponsePartitionResult' };
export type { ReadShareGroupStateSummaryResponseReadStateSummaryResult as './messages/read-share-group-state-summary ReadShareGroupStateSummaryResponseReadStateSummaryResult' };
export { readShareGroupStateSummaryApi as './messages/read-share-group-state-summary readShareGroupStateSummaryApi' };
export { readShareGroupStateSummaryRequest as './messages/read-share-group-state-summary readShareGroupStateSummaryRequest' };
export { readShareGroupStateSummaryResponse as './messages/read-share-group-state-summary readShareGroupStateSummaryResponse' };
export type { RemoveRaftVoterRequest as './messages/remove-raft-voter RemoveRaftVoterRequest' };
export type { RemoveRaftVoterResponse as './messages/remove-raft-voter RemoveRaftVoterResponse' };
export { removeRaftVoterApi as './messages/remove-raft-voter removeRaftVoterApi' };
export { removeRaftVoterRequest as './messages/remove-raft-voter removeRaftVoterRequest' };
export { removeRaftVoterResponse as './messages/remove-raft-voter removeRaftVoterResponse' };
export type { RenewDelegationTokenRequest as './messages/renew-delegation-token RenewDelegationTokenRequest' };
export type { RenewDelegationTokenResponse as './messages/renew-delegation-token RenewDelegationTokenResponse' };
export { renewDelegationTokenApi as './messages/renew-delegation-token renewDelegationTokenApi' };
export { renewDelegationTokenRequest as './messages/renew-delegation-token renewDelegationTokenRequest' };
export { renewDelegationTokenResponse as './messages/renew-delegation-token renewDelegationTokenResponse' };
export type { SaslAuthenticateRequest as './messages/sasl-authenticate SaslAuthenticateRequest' };
export type { SaslAuthenticateResponse as './messages/sasl-authenticate SaslAuthenticateResponse' };
export { saslAuthenticateApi as './messages/sasl-authenticate saslAuthenticateApi' };
export { saslAuthenticateRequest as './messages/sasl-authenticate saslAuthenticateRequest' };
export { saslAuthenticateResponse as './messages/sasl-authenticate saslAuthenticateResponse' };
export type { SaslHandshakeRequest as './messages/sasl-handshake SaslHandshakeRequest' };
export type { SaslHandshakeResponse as './messages/sasl-handshake SaslHandshakeResponse' };
export { saslHandshakeApi as './messages/sasl-handshake saslHandshakeApi' };
export { saslHandshakeRequest as './messages/sasl-handshake saslHandshakeRequest' };
export { saslHandshakeResponse as './messages/sasl-handshake saslHandshakeResponse' };
export type { ShareAcknowledgeRequest as './messages/share-acknowledge ShareAcknowledgeRequest' };
export type { ShareAcknowledgeRequestAcknowledgePartition as './messages/share-acknowledge ShareAcknowledgeRequestAcknowledgePartition' };
export type { ShareAcknowledgeRequestAcknowledgeTopic as './messages/share-acknowledge ShareAcknowledgeRequestAcknowledgeTopic' };
export type { ShareAcknowledgeRequestAcknowledgementBatch as './messages/share-acknowledge ShareAcknowledgeRequestAcknowledgementBatch' };
export type { ShareAcknowledgeResponse as './messages/share-acknowledge ShareAcknowledgeResponse' };
export type { ShareAcknowledgeResponseLeaderIdAndEpoch as './messages/share-acknowledge ShareAcknowledgeResponseLeaderIdAndEpoch' };
export type { ShareAcknowledgeResponseNodeEndpoint as './messages/share-acknowledge ShareAcknowledgeResponseNodeEndpoint' };
export type { ShareAcknowledgeResponsePartitionData as './messages/share-acknowledge ShareAcknowledgeResponsePartitionData' };
export type { ShareAcknowledgeResponseShareAcknowledgeTopicResponse as './messages/share-acknowledge ShareAcknowledgeResponseShareAcknowledgeTopicResponse' };
export { shareAcknowledgeApi as './messages/share-acknowledge shareAcknowledgeApi' };
export { shareAcknowledgeRequest as './messages/share-acknowledge shareAcknowledgeRequest' };
export { shareAcknowledgeResponse as './messages/share-acknowledge shareAcknowledgeResponse' };
export type { ShareFetchRequest as './messages/share-fetch ShareFetchRequest' };
export type { ShareFetchRequestAcknowledgementBatch as './messages/share-fetch ShareFetchRequestAcknowledgementBatch' };
export type { ShareFetchRequestFetchPartition as './messages/share-fetch ShareFetchRequestFetchPartition' };
export type { ShareFetchRequestFetchTopic as './messages/share-fetch ShareFetchRequestFetchTopic' };
export type { ShareFetchRequestForgottenTopic as './messages/share-fetch ShareFetchRequestForgottenTopic' };
export type { ShareFetchResponse as './messages/share-fetch ShareFetchResponse' };
export type { ShareFetchResponseAcquiredRecords as './messages/share-fetch ShareFetchResponseAcquiredRecords' };
export type { ShareFetchResponseLeaderIdAndEpoch as './messages/share-fetch ShareFetchResponseLeaderIdAndEpoch' };
export type { ShareFetchResponseNodeEndpoint as './messages/share-fetch ShareFetchResponseNodeEndpoint' };
export type { ShareFetchResponsePartitionData as './messages/share-fetch ShareFetchResponsePartitionData' };
export type { ShareFetchResponseShareFetchableTopicResponse as './messages/share-fetch ShareFetchResponseShareFetchableTopicResponse' };
export { shareFetchApi as './messages/share-fetch shareFetchApi' };
export { shareFetchRequest as './messages/share-fetch shareFetchRequest' };
export { shareFetchResponse as './messages/share-fetch shareFetchResponse' };
export type { ShareGroupDescribeRequest as './messages/share-group-describe ShareGroupDescribeRequest' };
export type { ShareGroupDescribeResponse as './messages/share-group-describe ShareGroupDescribeResponse' };
export type { ShareGroupDescribeResponseAssignment as './messages/share-group-describe ShareGroupDescribeResponseAssignment' };
export type { ShareGroupDescribeResponseDescribedGroup as './messages/share-group-describe ShareGroupDescribeResponseDescribedGroup' };
export type { ShareGroupDescribeResponseMember as './messages/share-group-describe ShareGroupDescribeResponseMember' };
export type { ShareGroupDescribeResponseTopicPartitions as './messages/share-group-describe ShareGroupDescribeResponseTopicPartitions' };
export { shareGroupDescribeApi as './messages/share-group-describe shareGroupDescribeApi' };
export { shareGroupDescribeRequest as './messages/share-group-describe shareGroupDescribeRequest' };
export { shareGroupDescribeResponse as './messages/share-group-describe shareGroupDescribeResponse' };
export type { ShareGroupHeartbeatRequest as './messages/share-group-heartbeat ShareGroupHeartbeatRequest' };
export type { ShareGroupHeartbeatResponse as './messages/share-group-heartbeat ShareGroupHeartbeatResponse' };
export type { ShareGroupHeartbeatResponseAssignment as './messages/share-group-heartbeat ShareGroupHeartbeatResponseAssignment' };
export type { ShareGroupHeartbeatResponseTopicPartitions as './messages/share-group-heartbeat ShareGroupHeartbeatResponseTopicPartitions' };
export { shareGroupHeartbeatApi as './messages/share-group-heartbeat shareGroupHeartbeatApi' };
export { shareGroupHeartbeatRequest as './messages/share-group-heartbeat shareGroupHeartbeatRequest' };
export { shareGroupHeartbeatResponse as './messages/share-group-heartbeat shareGroupHeartbeatResponse' };
export type { StreamsGroupDescribeRequest as './messages/streams-group-describe StreamsGroupDescribeRequest' };
export type { StreamsGroupDescribeResponse as './messages/streams-group-describe StreamsGroupDescribeResponse' };
export type { StreamsGroupDescribeResponseAssignment as './messages/streams-group-describe StreamsGroupDescribeResponseAssignment' };
export type { StreamsGroupDescribeResponseDescribedGroup as './messages/streams-group-describe StreamsGroupDescribeResponseDescribedGroup' };
export type { StreamsGroupDescribeResponseEndpoint as './messages/streams-group-describe StreamsGroupDescribeResponseEndpoint' };
export type { StreamsGroupDescribeResponseKeyValue as './messages/streams-group-describe StreamsGroupDescribeResponseKeyValue' };
export type { StreamsGroupDescribeResponseMember as './messages/streams-group-describe StreamsGroupDescribeResponseMember' };
export type { StreamsGroupDescribeResponseSubtopology as './messages/streams-group-describe StreamsGroupDescribeResponseSubtopology' };
export type { StreamsGroupDescribeResponseTaskIds as './messages/streams-group-describe StreamsGroupDescribeResponseTaskIds' };
export type { StreamsGroupDescribeResponseTaskOffset as './messages/streams-group-describe StreamsGroupDescribeResponseTaskOffset' };
export type { StreamsGroupDescribeResponseTopicInfo as './messages/streams-group-describe StreamsGroupDescribeResponseTopicInfo' };
export type { StreamsGroupDescribeResponseTopology as './messages/streams-group-describe StreamsGroupDescribeResponseTopology' };
export type { StreamsGroupDescribeResponseTopologyDescription as './messages/streams-group-describe StreamsGroupDescribeResponseTopologyDescription' };
export type { StreamsGroupDescribeResponseTopologyDescriptionGlobalStore as './messages/streams-group-describe StreamsGroupDescribeResponseTopologyDescriptionGlobalStore' };
export type { StreamsGroupDescribeResponseTopologyDescriptionNode as './messages/streams-group-describe StreamsGroupDescribeResponseTopologyDescriptionNode' };
export type { StreamsGroupDescribeResponseTopologyDescriptionSubtopology as './messages/streams-group-describe StreamsGroupDescribeResponseTopologyDescriptionSubtopology' };
export { streamsGroupDescribeApi as './messages/streams-group-describe streamsGroupDescribeApi' };
export { streamsGroupDescribeRequest as './messages/streams-group-describe streamsGroupDescribeRequest' };
export { streamsGroupDescribeResponse as './messages/streams-group-describe streamsGroupDescribeResponse' };
export type { StreamsGroupHeartbeatRequest as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequest' };
export type { StreamsGroupHeartbeatRequestCopartitionGroup as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequestCopartitionGroup' };
export type { StreamsGroupHeartbeatRequestEndpoint as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequestEndpoint' };
export type { StreamsGroupHeartbeatRequestKeyValue as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequestKeyValue' };
export type { StreamsGroupHeartbeatRequestSubtopology as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequestSubtopology' };
export type { StreamsGroupHeartbeatRequestTaskIds as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequestTaskIds' };
export type { StreamsGroupHeartbeatRequestTaskOffset as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequestTaskOffset' };
export type { StreamsGroupHeartbeatRequestTopicInfo as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequestTopicInfo' };
export type { StreamsGroupHeartbeatRequestTopology as './messages/streams-group-heartbeat StreamsGroupHeartbeatRequestTopology' };
export type { StreamsGroupHeartbeatResponse as './messages/streams-group-heartbeat StreamsGroupHeartbeatResponse' };
export type { StreamsGroupHeartbeatResponseEndpoint as './messages/streams-group-heartbeat StreamsGroupHeartbeatResponseEndpoint' };
export type { StreamsGroupHeartbeatResponseEndpointToPartitions as './messages/streams-group-heartbeat StreamsGroupHeartbeatResponseEndpointToPartitions' };
export type { StreamsGroupHeartbeatResponseStatus as './messages/streams-group-heartbeat StreamsGroupHeartbeatResponseStatus' };
export type { StreamsGroupHeartbeatResponseTaskIds as './messages/streams-group-heartbeat StreamsGroupHeartbeatResponseTaskIds' };
export type { StreamsGroupHeartbeatResponseTopicPartition as './messages/streams-group-heartbeat StreamsGroupHeartbeatResponseTopicPartition' };
export { streamsGroupHeartbeatApi as './messages/streams-group-heartbeat streamsGroupHeartbeatApi' };
export { streamsGroupHeartbeatRequest as './messages/streams-group-heartbeat streamsGroupHeartbeatRequest' };
export { streamsGroupHeartbeatResponse as './messages/streams-group-heartbeat streamsGroupHeartbeatResponse' };
export type { StreamsGroupTopologyDescriptionUpdateRequest as './messages/streams-group-topology-description-update StreamsGroupTopologyDescriptionUpdateRequest' };
export type { StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription as './messages/streams-group-topology-description-update StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription' };
export type { StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore as './messages/streams-group-topology-description-update StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore' };
export type { StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode as './messages/streams-group-topology-description-update StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode' };
export type { StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology as './messages/streams-group-topology-description-update StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology' };
export type { StreamsGroupTopologyDescriptionUpdateResponse as './messages/streams-group-topology-description-update StreamsGroupTopologyDescriptionUpdateResponse' };
export { streamsGroupTopologyDescriptionUpdateApi as './messages/streams-group-topology-description-update streamsGroupTopologyDescriptionUpdateApi' };
export { streamsGroupTopologyDescriptionUpdateRequest as './messages/streams-group-topology-description-update streamsGroupTopologyDescriptionUpdateRequest' };
export { streamsGroupTopologyDescriptionUpdateResponse as './messages/streams-group-topology-description-update streamsGroupTopologyDescriptionUpdateResponse' };
export type { SyncGroupRequest as './messages/sync-group SyncGroupRequest' };
export type { SyncGroupRequestSyncGroupRequestAssignment as './messages/sync-group SyncGroupRequestSyncGroupRequestAssignment' };
export type { SyncGroupResponse as './messages/sync-group SyncGroupResponse' };
export { syncGroupApi as './messages/sync-group syncGroupApi' };
export { syncGroupRequest as './messages/sync-group syncGroupRequest' };
export { syncGroupResponse as './messages/sync-group syncGroupResponse' };
export type { TxnOffsetCommitRequest as './messages/txn-offset-commit TxnOffsetCommitRequest' };
export type { TxnOffsetCommitRequestTxnOffsetCommitRequestPartition as './messages/txn-offset-commit TxnOffsetCommitRequestTxnOffsetCommitRequestPartition' };
export type { TxnOffsetCommitRequestTxnOffsetCommitRequestTopic as './messages/txn-offset-commit TxnOffsetCommitRequestTxnOffsetCommitRequestTopic' };
export type { TxnOffsetCommitResponse as './messages/txn-offset-commit TxnOffsetCommitResponse' };
export type { TxnOffsetCommitResponseTxnOffsetCommitResponsePartition as './messages/txn-offset-commit TxnOffsetCommitResponseTxnOffsetCommitResponsePartition' };
export type { TxnOffsetCommitResponseTxnOffsetCommitResponseTopic as './messages/txn-offset-commit TxnOffsetCommitResponseTxnOffsetCommitResponseTopic' };
export { txnOffsetCommitApi as './messages/txn-offset-commit txnOffsetCommitApi' };
export { txnOffsetCommitRequest as './messages/txn-offset-commit txnOffsetCommitRequest' };
export { txnOffsetCommitResponse as './messages/txn-offset-commit txnOffsetCommitResponse' };
export type { UnregisterBrokerRequest as './messages/unregister-broker UnregisterBrokerRequest' };
export type { UnregisterBrokerResponse as './messages/unregister-broker UnregisterBrokerResponse' };
export { unregisterBrokerApi as './messages/unregister-broker unregisterBrokerApi' };
export { unregisterBrokerRequest as './messages/unregister-broker unregisterBrokerRequest' };
export { unregisterBrokerResponse as './messages/unregister-broker unregisterBrokerResponse' };
export type { UnregisterControllerRequest as './messages/unregister-controller UnregisterControllerRequest' };
export type { UnregisterControllerResponse as './messages/unregister-controller UnregisterControllerResponse' };
export { unregisterControllerApi as './messages/unregister-controller unregisterControllerApi' };
export { unregisterControllerRequest as './messages/unregister-controller unregisterControllerRequest' };
export { unregisterControllerResponse as './messages/unregister-controller unregisterControllerResponse' };
export type { UpdateFeaturesRequest as './messages/update-features UpdateFeaturesRequest' };
export type { UpdateFeaturesRequestFeatureUpdateKey as './messages/update-features UpdateFeaturesRequestFeatureUpdateKey' };
export type { UpdateFeaturesResponse as './messages/update-features UpdateFeaturesResponse' };
export type { UpdateFeaturesResponseUpdatableFeatureResult as './messages/update-features UpdateFeaturesResponseUpdatableFeatureResult' };
export { updateFeaturesApi as './messages/update-features updateFeaturesApi' };
export { updateFeaturesRequest as './messages/update-features updateFeaturesRequest' };
export { updateFeaturesResponse as './messages/update-features updateFeaturesResponse' };
export type { UpdateRaftVoterRequest as './messages/update-raft-voter UpdateRaftVoterRequest' };
export type { UpdateRaftVoterRequestKRaftVersionFeature as './messages/update-raft-voter UpdateRaftVoterRequestKRaftVersionFeature' };
export type { UpdateRaftVoterRequestListener as './messages/update-raft-voter UpdateRaftVoterRequestListener' };
export type { UpdateRaftVoterResponse as './messages/update-raft-voter UpdateRaftVoterResponse' };
export type { UpdateRaftVoterResponseCurrentLeader as './messages/update-raft-voter UpdateRaftVoterResponseCurrentLeader' };
export { updateRaftVoterApi as './messages/update-raft-voter updateRaftVoterApi' };
export { updateRaftVoterRequest as './messages/update-raft-voter updateRaftVoterRequest' };
export { updateRaftVoterResponse as './messages/update-raft-voter updateRaftVoterResponse' };
export type { VoteRequest as './messages/vote VoteRequest' };
export type { VoteRequestPartitionData as './messages/vote VoteRequestPartitionData' };
export type { VoteRequestTopicData as './messages/vote VoteRequestTopicData' };
export type { VoteResponse as './messages/vote VoteResponse' };
export type { VoteResponseNodeEndpoint as './messages/vote VoteResponseNodeEndpoint' };
export type { VoteResponsePartitionData as './messages/vote VoteResponsePartitionData' };
export type { VoteResponseTopicData as './messages/vote VoteResponseTopicData' };
export { voteApi as './messages/vote voteApi' };
export { voteRequest as './messages/vote voteRequest' };
export { voteResponse as './messages/vote voteResponse' };
export type { WriteShareGroupStateRequest as './messages/write-share-group-state WriteShareGroupStateRequest' };
export type { WriteShareGroupStateRequestPartitionData as './messages/write-share-group-state WriteShareGroupStateRequestPartitionData' };
export type { WriteShareGroupStateRequestStateBatch as './messages/write-share-group-state WriteShareGroupStateRequestStateBatch' };
export type { WriteShareGroupStateRequestWriteStateData as './messages/write-share-group-state WriteShareGroupStateRequestWriteStateData' };
export type { WriteShareGroupStateResponse as './messages/write-share-group-state WriteShareGroupStateResponse' };
export type { WriteShareGroupStateResponsePartitionResult as './messages/write-share-group-state WriteShareGroupStateResponsePartitionResult' };
export type { WriteShareGroupStateResponseWriteStateResult as './messages/write-share-group-state WriteShareGroupStateResponseWriteStateResult' };
export { writeShareGroupStateApi as './messages/write-share-group-state writeShareGroupStateApi' };
export { writeShareGroupStateRequest as './messages/write-share-group-state writeShareGroupStateRequest' };
export { writeShareGroupStateResponse as './messages/write-share-group-state writeShareGroupStateResponse' };
export type { WriteTxnMarkersRequest as './messages/write-txn-markers WriteTxnMarkersRequest' };
export type { WriteTxnMarkersRequestWritableTxnMarker as './messages/write-txn-markers WriteTxnMarkersRequestWritableTxnMarker' };
export type { WriteTxnMarkersRequestWritableTxnMarkerTopic as './messages/write-txn-markers WriteTxnMarkersRequestWritableTxnMarkerTopic' };
export type { WriteTxnMarkersResponse as './messages/write-txn-markers WriteTxnMarkersResponse' };
export type { WriteTxnMarkersResponseWritableTxnMarkerPartitionResult as './messages/write-txn-markers WriteTxnMarkersResponseWritableTxnMarkerPartitionResult' };
export type { WriteTxnMarkersResponseWritableTxnMarkerResult as './messages/write-txn-markers WriteTxnMarkersResponseWritableTxnMarkerResult' };
export type { WriteTxnMarkersResponseWritableTxnMarkerTopicResult as './messages/write-txn-markers WriteTxnMarkersResponseWritableTxnMarkerTopicResult' };
export { writeTxnMarkersApi as './messages/write-txn-markers writeTxnMarkersApi' };
export { writeTxnMarkersRequest as './messages/write-txn-markers writeTxnMarkersRequest' };
export { writeTxnMarkersResponse as './messages/write-txn-markers writeTxnMarkersResponse' };
export type { AcceptedToken as './sasl AcceptedToken' };
export { MAX_SCRAM_ITERATIONS as './sasl MAX_SCRAM_ITERATIONS' };
export { MIN_SCRAM_ITERATIONS as './sasl MIN_SCRAM_ITERATIONS' };
export { OAuthBearerClient as './sasl OAuthBearerClient' };
export type { OAuthBearerClientOptions as './sasl OAuthBearerClientOptions' };
export { OAuthBearerServer as './sasl OAuthBearerServer' };
export { PlainClient as './sasl PlainClient' };
export { PlainServer as './sasl PlainServer' };
export type { SaslClient as './sasl SaslClient' };
export { SaslError as './sasl SaslError' };
export type { SaslIdentity as './sasl SaslIdentity' };
export type { SaslMechanism as './sasl SaslMechanism' };
export type { SaslServer as './sasl SaslServer' };
export type { SaslServerStep as './sasl SaslServerStep' };
export type { ScramAccount as './sasl ScramAccount' };
export { ScramClient as './sasl ScramClient' };
export type { ScramClientOptions as './sasl ScramClientOptions' };
export type { ScramCredentialKeys as './sasl ScramCredentialKeys' };
export type { ScramMechanism as './sasl ScramMechanism' };
export { ScramServer as './sasl ScramServer' };
export type { ScramServerOptions as './sasl ScramServerOptions' };
export { TokenRefused as './sasl TokenRefused' };
export { delegationTokenHmac as './sasl delegationTokenHmac' };
export { isDelegationTokenHmac as './sasl isDelegationTokenHmac' };
export { saltedPassword as './sasl saltedPassword' };
export { scramCredentialKeys as './sasl scramCredentialKeys' };
export { scramMechanismOf as './sasl scramMechanismOf' };
export { scramMechanisms as './sasl scramMechanisms' };
export { OAuthBearerClient as './sasl-clients OAuthBearerClient' };
export { PlainClient as './sasl-clients PlainClient' };
export type { SaslClient as './sasl-clients SaslClient' };
export { SaslError as './sasl-clients SaslError' };
export { ScramClient as './sasl-clients ScramClient' };
export { pbkdf2 as './sasl-clients pbkdf2' };
export { scramMechanisms as './sasl-clients scramMechanisms' };
