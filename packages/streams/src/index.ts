/** Kafka Streams; see docs/guides/streams.md. */
export type { Health, HealthCode, HealthOptions } from '@millrace/network-client';
export { Materialized } from './dsl/options.js';
export type {
  Concurrent,
  Consumed,
  Grouped,
  Joined,
  Named,
  Processed,
  Produced,
  Repartitioned,
  StreamJoined,
  TableJoined,
} from './dsl/options.js';
export { StreamsBuilder } from './dsl/streams-builder.js';
export { BranchedKStream, type BranchOptions } from './dsl/branched-k-stream.js';
export { KStream } from './dsl/k-stream.js';
export { CogroupedKStream } from './dsl/cogrouped-stream.js';
export { KTable } from './dsl/k-table.js';
export { GlobalKTable } from './dsl/global-k-table.js';
export { KGroupedStream, SessionWindowedKStream, TimeWindowedKStream } from './dsl/k-grouped-stream.js';
export { KGroupedTable } from './dsl/k-grouped-table.js';
export type { BuildOptions } from './dsl/topology-graph.js';
export type { EmitStrategy } from './operators/aggregate.js';
export { Suppressed, type SuppressOptions } from './operators/suppress.js';
export type {
  Processor,
  ProcessorContext,
  ProcessorSupplier,
  Punctuation,
  PunctuationType,
  RecordMetadata,
  StreamRecord,
} from './processor.js';
export type { CallOptions } from './promises.js';
export type { SumAndCount } from './dsl/numeric-aggregates.js';
export { bigLong, double, integer, long, sessionWindowed, timeWindowed } from './serdes.js';
export {
  keyValueStore,
  timestampedKeyValueStore,
  type KeyValueStore,
  type KeyValueStoreOptions,
  type ReadOnlyKeyValueStore,
  type ValueAndTimestamp,
} from './state/key-value-store.js';
export { sessionStore, type ReadOnlySessionStore, type SessionStore, type SessionStoreOptions } from './state/session-store.js';
export type { StateStore, StoreBuilder, StoreContext, StoreOptions } from './state/state-store.js';
export {
  versionedKeyValueStore,
  type ReadOnlyVersionedKeyValueStore,
  type VersionedKeyValueStore,
  type VersionedKeyValueStoreOptions,
  type VersionedRecord,
} from './state/versioned-store.js';
export {
  timestampedWindowStore,
  windowStore,
  type ReadOnlyWindowStore,
  type WindowStore,
  type WindowStoreOptions,
} from './state/window-store.js';
export type { NodeStatus, TopologyStatus } from './runtime/topology-status.js';
export { serveQueries, type QueryServer, type QueryServerOptions } from './runtime/query-server.js';
export { KafkaStreams, type KeyQueryMetadata, type QueryOptions, type StreamsState } from './runtime/kafka-streams.js';
export type { InstanceMetadata } from './runtime/task-assignor.js';
export type {
  ProcessingGuarantee,
  RecordingLevel,
  RestoreProgress,
  StreamsGroupProtocol,
  StreamsOptions,
} from './runtime/streams-options.js';
export type {
  FailedAttempt,
  FailedAttemptHandler,
  FailedRecord,
  FailedRecordResponse,
  LateRecord,
  LateRecordHandler,
} from './failures/failed-record.js';
export { Scheduler, type SchedulerOptions } from './scheduler/scheduler.js';
export { StreamsError, TopologyError } from './streams-error.js';
export { Topology } from './topology/topology.js';
export type {
  ProcessorNode,
  SinkNode,
  SinkOptions,
  SourceNode,
  SourceOptions,
  StreamPartitioner,
  Subtopology,
  TimestampExtractor,
  TopicNameExtractor,
  TopicPattern,
  TopologyNode,
  TopologyOptions,
} from './topology/topology.js';
export type { TopologyDescription } from './topology/topology-description.js';
export { TestInputTopic, TestOutputTopic, type Completion, type TestRecord } from './test-topics.js';
export { TopologyTestDriver, type TestDriverOptions } from './topology-test-driver.js';
export {
  JoinWindows,
  SessionWindows,
  SlidingWindows,
  TimeWindows,
  UnlimitedWindows,
  type Duration,
  type Window,
  type Windowed,
} from './windows.js';
export { bytes, json, SerdeError, text, type Serde } from '@millrace/serialization';
export { silenceWarnings, type WarningCode } from '@millrace/platform/warnings';
