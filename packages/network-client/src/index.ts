/** Connections to brokers, a pool of them, and the view of a cluster. */
export { addAppInfo, ClientMetrics, mbeanValue, versionAttributes } from './client-metrics.js';
export { type ApiTraffic, type ConnectionTraffic, Traffic } from './traffic.js';
export { addressText, parseBootstrapServers, type BrokerAddress, type BrokerNode } from './address.js';
export { api, type Api } from './api.js';
export { isRetriableFailure } from './retry.js';
export { BrokerConnection, type ConnectionSettings, type SendOptions, type TimeoutPolicy, type Versioned } from './broker-connection.js';
export { byLeader, type ByLeader } from './by-leader.js';
export { clientEventNames, EventEmitter, type ClientEvent, type ClientEvents } from './client-events.js';
export type { ClientLogger } from './client-logger.js';
export {
  clientOptionTable,
  clientSettings,
  type ClientOptions,
  type ClientSettings,
  type ControllerOptions,
  type SecurityProtocol,
} from './client-options.js';
export { ClusterMetadata, type MetadataQuestion } from './cluster-metadata.js';
export { ClusterView, ZERO_TOPIC_ID, type PartitionView, type TopicView } from './cluster-view.js';
export { commitOffsets, fetchCommitted, forgetIfMoved, type CommittedOffset, type Committer } from './committed-offsets.js';
export { ConnectionPool, type ConnectTimeouts, type PoolSettings } from './connection-pool.js';
export { Coordinators, type CoordinatorKeyType } from './coordinators.js';
export { FetchSession, type FetchTarget, type SessionRequest } from './fetch-session.js';
export { FrameReader, type OnFrame } from './frame-reader.js';
export {
  GroupMember,
  JOIN_WARNING_MS,
  LEAVING_CHANNEL,
  type Assign,
  type GroupMemberOptions,
  type GroupProtocol,
  type JoinResult,
  type MemberAssignment,
} from './group-member.js';
export { MemberRequests } from './member-requests.js';
export type { Health, HealthCode, HealthOptions } from './health.js';
export type { SignalOptions } from './signals.js';
export type { Instrumentation, ProcessingClient, ReceivedRecord, TracedClient, TracedRecord } from './instrumentation.js';
export { listOffsets, offsetTimestamps, type ListOffsetsOptions, type OffsetResponse, type OffsetQuestion } from './list-offsets.js';
export { NetworkClient, type ChannelOptions } from './network-client.js';
export { openConnection } from './open-connection.js';
export {
  booleanOption,
  checkedNumber,
  checkOptionNames,
  checkOptions,
  isPromise,
  isRegExp,
  numberOption,
  type OptionRow,
  type OptionTable,
  similarOption,
  refuseKafkajsOptions,
  valueText,
} from './options.js';
export { decodeMetrics, encodeMetrics, type MetricPoint } from './otlp.js';
export { requestFrame } from './request-frame.js';
export { sslOptionsOf, type SslOptions } from './ssl-options.js';
export type { OAuthAssertion, OAuthLogin, Token, UnsecuredLogin } from './oauth-tokens.js';
export { type PasswordLogin, saltPassword, type SaslOptions, type TokenLogin } from './sasl-options.js';
export { SupportedVersions, type VersionRange } from './supported-versions.js';
export { byTopic, checkPartition, checkPartitions, partitionKey, partitionText, type TopicPartition } from './topic-partition.js';
export { NetworkError, type LogLevel } from '@millrace/platform';
export { Backoff } from '@millrace/platform/waiting';
export { ErrorCode, KafkaError } from '@millrace/protocol/internal';
export { metadataApi } from '@millrace/protocol/messages/metadata';
export { withAddressMap } from './address.js';
export { ownOptions } from './client-options.js';
export { checkSharedOptions, optionNames } from './shared-options.js';
export { checkHealth, type HealthProblem } from './health.js';
export { abortable, checkSignal, onAbort, signalOf } from './signals.js';
export { TimeSlice } from './time-slice.js';
export type { ConnectionHooks, ObservedRequest } from './connection-hooks.js';
export { RejoiningMember } from './rejoining-member.js';
export { TraceChannel, type TraceOutcome } from './trace-channels.js';
export { RetryPolicy, type RetryRule } from './retry.js';
export { authenticatorOf, callProvider, type Authenticator, type SaslExchange } from './sasl-login.js';
export { recordOutputs, recordScopes, serialized, type RecordOutputs } from './piped-records.js';
export { beforeExit, ChangeSignal, waitForFarewell } from './waits.js';
export { withTimeout } from '@millrace/platform/waiting';
export { DOUBT_AFTER_MS } from './failure-streaks.js';
export { leaveGroup } from './leave-group.js';
export { createMissingTopic, withOwnConnections } from './missing-topic.js';
export { pacedRefresh } from './paced-refresh.js';
export { fetchStoredOffsets } from './committed-offsets.js';
export { checkOffsets, CommitTopics, type IdentifiedOffset, type OffsetToCommit } from './offsets-to-commit.js';
export { CallContext, RunningCalls } from './running-calls.js';
export { textWriter } from './text-writer.js';
export { isError } from '@millrace/platform';
