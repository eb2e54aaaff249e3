/** A Kafka producer; see README.md. */
export { Producer } from './producer.js';
export type { ProducerOptions } from './producer-options.js';
export type { Data, ProducerRecord, RecordHeaders, RecordMetadata, TopicRecord } from './producer-record.js';
export type { ScheduledRecord, ScheduleOptions } from './schedule-requests.js';
export { Transaction, type OffsetSource } from './transaction.js';
export { TransactionError } from './transaction-error.js';
export type { ConsumerGroupMetadata } from './transaction-requests.js';
export { UnwrittenRecordsError } from './lost-records.js';
export type { FailedRecords, OnError } from './unawaited-failures.js';
export type { Partitioner } from './partitioner.js';
export { ErrorCode, KafkaError, NetworkError } from '@millrace/network-client';
export type { Health, HealthOptions, SignalOptions } from '@millrace/network-client';
export type { ClientEvent, ClientEvents, ClientLogger, ClientOptions, LogLevel, OffsetToCommit } from '@millrace/network-client';
export { bytes, json, SerdeError, text, type Serde, type Serializer } from '@millrace/serialization';
export { silenceWarnings, type WarningCode } from '@millrace/platform/warnings';
