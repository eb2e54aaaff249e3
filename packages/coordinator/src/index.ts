/** Kafka's coordinators as state machines: classic groups with their committed offsets, transactions, and the state of share groups. */
export * from './coordinator-core.js';
export { supportedAssignors } from './group/consumer/target-assignment.js';
export * from './records.js';
export { appendErrorCode, type Decision, type GroupContext, type GroupEvent } from './group/decision.js';
export { defaultGroupConfig, type GroupConfig, type MigrationPolicy } from './group/group-config.js';
export { type GroupEnvironment, type GroupTopic, type GroupTopics, noTopics } from './group/group-environment.js';
export type { ShareGroupHeartbeatResult, ShareStateInitialization } from './group/share/heartbeat.js';
export type { ShareOffsetsRefusal } from './group/share/offsets.js';
export type { NamedPartitions } from './group/share/share-group.js';
export type { StreamsGroupHeartbeatResult } from './group/streams/heartbeat.js';
export { StatusCode as StreamsStatusCode } from './group/streams/topology.js';
export { GroupCoordinator, type MemberKind } from './group/group-coordinator.js';
export * from './group/member-signs.js';
export { transactionLogKey, transactionLogValue, type TransactionLogKey, type TransactionLogValue } from './generated/transaction-log.js';
export {
  defaultTransactionConfig,
  type TransactionConfig,
  type TransactionContext,
  type TransactionDecision,
  type TransactionEnvironment,
  type TransactionEvent,
  type TransactionMarkers,
} from './transaction/decision.js';
export { TransactionCoordinator } from './transaction/transaction-coordinator.js';
export { decodeTransactionRecord, encodeTransactionRecord, type TransactionRecord } from './transaction/transaction-record.js';
export {
  type DeleteShareStateResult,
  type InitializeShareStateResult,
  type LogPruning,
  type ReadShareStateResult,
  ShareCoordinator,
  type ShareCoordinatorEnvironment,
  type ShareStateDecision,
  type ShareStateSummary,
  type WriteShareStateResult,
} from './share-state/share-coordinator.js';
export {
  decodeShareStateRecord,
  encodeShareStateRecord,
  type SharePartitionKey,
  type ShareStateRecord,
} from './share-state/share-state-record.js';
export type { StateBatch } from './share-state/state-batches.js';
export {
  type AcquiredRecords,
  type Acquisition,
  type DeadLetters,
  type FetchedBatch,
  type IsSpared,
  type RefusedAcknowledgement,
  SharePartition,
  type SharePartitionLimits,
} from './share-partition/share-partition.js';
export { type Acknowledgement, AcknowledgeType } from './share-partition/acknowledgements.js';
export { RecordState, type StateChange } from './share-partition/in-flight-ranges.js';
