/** A Kafka consumer. */
export { assignors, type Assignor, type AssignorName, type GroupMember } from './assignors/index.js';
export type { CloseOptions, ConsumerCloseOptions, GroupMembershipOperation, PollOptions } from './call-options.js';
export { Consumer } from './consumer.js';
export {
  consumerOptionTable,
  type AutoOffsetReset,
  type ConsumerOptions,
  type GroupProtocol,
  type IsolationLevel,
  type RebalanceListener,
} from './consumer-options.js';
export { ConsumerRecord, ConsumerRecords, type ReceivedHeader, type RecordBytes } from './consumer-record.js';
export { decodeAssignment, decodeMember, PROTOCOL_TYPE as consumerProtocolType } from './group/consumer-protocol.js';
export type { StreamsGroupMember, StreamsGroupTasks } from './group/streams-group-membership.js';
export { ShareConsumer } from './share/share-consumer.js';
export {
  shareConsumerOptionTable,
  type ShareAcknowledgementMode,
  type ShareAcquireMode,
  type ShareConsumerOptions,
} from './share/share-consumer-options.js';
export { shareRunOptionTable, type ShareProcessing, type ShareRunOptions } from './share/share-run-options.js';
export type { AcknowledgeType } from './share/acquired-records.js';
export type { AcknowledgementResult } from './share/share-source.js';
export type { DeadLetterOptions, DeadLetterRecord, RecordOrigin, RetryTopic } from './run/dead-letter.js';
export { runOptionTable, type BatchProcessing, type InTransaction, type MessageProcessing, type RunOptions } from './run/run-options.js';
export type { HandlerTransaction, RunTransaction, TransactionalProducer } from './run/run-transactions.js';
export type { TopicPattern } from './subscription.js';
export type { ClientOptions, CommittedOffset, OffsetResponse, OffsetToCommit, TopicPartition } from '@millrace/network-client';
export type { Health, HealthCode, HealthOptions, SignalOptions } from '@millrace/network-client';
export { ErrorCode, KafkaError, NetworkError, type ClientEvent, type ClientEvents, type ClientLogger } from '@millrace/network-client';
export * from './deprecated.js';
export { silenceWarnings, type WarningCode } from '@millrace/platform/internal/warnings';
