import { BootstrapOptions } from '@millrace/controller';
import { BrokerConfig } from '@millrace/config';
import { ConfigProblem } from '@millrace/config';
import { ErrorCode } from '@millrace/protocol';
import { Files } from '@millrace/platform';
import { LogLevel } from '@millrace/platform';
import { MetadataRecord } from '@millrace/metadata';
import { NodeLoggerOptions } from '@millrace/platform';
import { Platform } from '@millrace/platform';
import { RecordHeader } from '@millrace/protocol';
import { SettingsInput } from '@millrace/config';
import { Voter } from '@millrace/raft';
interface AdvertisedListener {
  name: string;
  host: string;
  port: number;
  securityProtocol: number;
}
interface ApiRow {
  readonly key: number;
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
  readonly on: readonly ListenerKind[];
  readonly load: () => Promise<unknown>;
}
interface Chaos {
  readonly events: readonly ChaosEvent[];
  report(): string;
  stop(): void;
}
interface ChaosEvent {
  readonly fault: 'dropRequest' | 'dropResponse' | 'delay' | 'rebalance' | 'evictMember' | 'moveLeader' | FaultError;
  readonly api: FaultApi;
  readonly clientId: string;
  readonly resource: string;
  readonly request: number;
}
interface ChaosOptions {
  seed: number;
  rate?: number;
  clientId?: string;
}
interface ClusterMember {
  readonly id: number;
  readonly host: string;
  readonly brokerPort: number | null;
  readonly controllerPort: number | null;
  readonly rack?: string | undefined;
}
interface ClusterNode extends AsyncDisposable {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly running: RunningNode | null;
  start(): Promise<void>;
  stop(): Promise<void>;
  kill(): void;
}
interface EvictMemberOptions extends RebalanceOptions {
  clientId?: string;
}
interface Fault {
  readonly count: number;
  clear(): void;
}
type FaultApi = keyof typeof faultApis;
type FaultError = Exclude<keyof typeof ErrorCode, 'NONE'>;
interface FaultRule {
  api: FaultApi;
  topic?: string;
  groupId?: string;
  clientId?: string;
  times?: number;
  error?: FaultError;
  dropRequest?: boolean;
  dropResponse?: boolean;
  delayMs?: number;
}
interface Faults {
  inject(rule: FaultRule): Fault;
  chaos(options: ChaosOptions): Chaos;
  clear(): void;
  rebalance(options: RebalanceOptions): Promise<void>;
  evictMember(options: EvictMemberOptions): Promise<void>;
  moveLeader(options: MoveLeaderOptions): Promise<number>;
  timeOutTransaction(options: TimeOutTransactionOptions): Promise<void>;
}
interface FormatOptions extends BootstrapOptions {
  clusterId: string;
  initialVoters: 'standalone' | 'none' | readonly Voter[];
  credentials?: readonly MetadataRecord[];
  isAutomatic?: boolean;
}
type ListenerKind = 'broker' | 'controller';
interface MoveLeaderOptions extends WaitOptions {
  topic: string;
  partition?: number;
  to?: number;
}
interface ReadRecordsOptions extends WaitOptions {
  topic: string;
  count?: number;
}
interface RebalanceOptions extends WaitOptions {
  groupId: string;
}
type RecordPart = 'key' | 'value';
interface RecordProblem {
  readonly problem: string;
}
interface RecordValidator {
  check(topic: string, part: RecordPart, bytes: Uint8Array, headers: readonly RecordHeader[], strategy: string | undefined): RecordProblem | 'later' | null;
}
interface RunningBroker extends TestControls, AsyncDisposable {
  readonly host: string;
  readonly port: number;
  readonly bootstrapServers: string;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directories: readonly string[];
  readonly running: RunningNode;
  stop(): Promise<void>;
}
interface RunningCluster extends TestControls, AsyncDisposable {
  readonly bootstrapServers: string;
  readonly clusterId: string;
  readonly nodes: readonly ClusterNode[];
  readonly controllers: readonly ClusterNode[];
  stop(): Promise<void>;
}
interface RunningNode extends AsyncDisposable {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly listeners: readonly AdvertisedListener[];
  readonly controllerListeners: readonly AdvertisedListener[];
  readonly metricsPort: number | null;
  readonly node: unknown;
  readonly activeController: unknown | null;
  readonly failed: Promise<Error>;
  stop(): Promise<void>;
  abandon(): Promise<void>;
}
interface StartBrokerOptions {
  directory?: string;
  host?: string;
  port?: number;
  properties?: SettingsInput;
  overrides?: readonly string[];
  logLevel?: LogLevel;
  platform?: Platform;
  recordValidator?: RecordValidator;
  signal?: AbortSignal;
}
declare class StartCancelledError extends StartError {
  constructor();
}
interface StartClusterOptions {
  nodes?: number;
  controllers?: number;
  racks?: readonly string[];
  properties?: SettingsInput;
  nodeProperties?: Readonly<Record<number, SettingsInput>> | ReadonlyMap<number, SettingsInput>;
  host?: string;
  logLevel?: LogLevel;
}
declare class StartError extends Error {
  constructor(message: string, options?: ErrorOptions);
}
interface StartNodeOptions {
  preloadHandlers?: boolean | 'soon';
  recordValidator?: RecordValidator;
  remoteFiles?: Files;
  servesMetrics?: boolean;
  signal?: AbortSignal;
  onListening?: (listeners: {
    readonly controllers: readonly AdvertisedListener[];
  }) => void;
}
interface TestControls {
  readonly faults: Faults;
  readRecords(options: ReadRecordsOptions): Promise<TopicRecord[]>;
  waitForConsumed(options: WaitForConsumedOptions): Promise<void>;
}
interface TimeOutTransactionOptions extends WaitOptions {
  transactionalId: string;
}
interface TopicRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly keyText: string | null;
  readonly valueText: string | null;
  readonly headers: readonly RecordHeader[];
}
interface WaitForConsumedOptions extends WaitOptions {
  groupId: string;
  topic: string;
}
interface WaitOptions {
  timeoutMs?: number;
}
declare const apiTable: readonly ApiRow[];
declare function directoriesOf(config: BrokerConfig): string[];
declare function embeddedDefaults({ directory, host, port, logLevel, }: StartBrokerOptions): Record<string, string>;
declare const faultApis: {
  readonly Produce: readonly [
    'topic'
  ];
  readonly Fetch: readonly [
    'topic'
  ];
  readonly ListOffsets: readonly [
    'topic'
  ];
  readonly Metadata: readonly [
    'topic'
  ];
  readonly OffsetForLeaderEpoch: readonly [
    'topic'
  ];
  readonly ApiVersions: readonly [
    'whole'
  ];
  readonly FindCoordinator: readonly [
    'groupId'
  ];
  readonly JoinGroup: readonly [
    'groupId'
  ];
  readonly SyncGroup: readonly [
    'groupId'
  ];
  readonly Heartbeat: readonly [
    'groupId'
  ];
  readonly LeaveGroup: readonly [
    'groupId'
  ];
  readonly ConsumerGroupHeartbeat: readonly [
    'groupId'
  ];
  readonly StreamsGroupHeartbeat: readonly [
    'groupId'
  ];
  readonly ShareGroupHeartbeat: readonly [
    'groupId'
  ];
  readonly ShareFetch: readonly [
    'groupId',
    'topic'
  ];
  readonly ShareAcknowledge: readonly [
    'groupId',
    'topic'
  ];
  readonly OffsetCommit: readonly [
    'groupId',
    'topic'
  ];
  readonly OffsetFetch: readonly [
    'groupId'
  ];
  readonly InitProducerId: readonly [
    'whole'
  ];
  readonly AddPartitionsToTxn: readonly [
    'topic'
  ];
  readonly AddOffsetsToTxn: readonly [
    'groupId'
  ];
  readonly TxnOffsetCommit: readonly [
    'groupId',
    'topic'
  ];
  readonly EndTxn: readonly [
  ];
  readonly CreateTopics: readonly [
    'topic'
  ];
  readonly DeleteTopics: readonly [
    'topic'
  ];
  readonly CreatePartitions: readonly [
    'topic'
  ];
  readonly DeleteRecords: readonly [
    'topic'
  ];
  readonly DescribeTopicPartitions: readonly [
    'topic'
  ];
  readonly DescribeConfigs: readonly [
    'topic'
  ];
  readonly AlterConfigs: readonly [
    'topic'
  ];
  readonly IncrementalAlterConfigs: readonly [
    'topic'
  ];
  readonly DescribeCluster: readonly [
    'whole'
  ];
  readonly ListGroups: readonly [
    'whole'
  ];
  readonly DescribeGroups: readonly [
    'groupId'
  ];
  readonly ConsumerGroupDescribe: readonly [
    'groupId'
  ];
  readonly DeleteGroups: readonly [
    'groupId'
  ];
  readonly OffsetDelete: readonly [
    'groupId'
  ];
};
declare function format(platform: Platform, config: BrokerConfig, options: FormatOptions): string[];
declare function formatIfNew(platform: Platform, config: BrokerConfig): void;
declare function formatRecords(config: BrokerConfig, options: FormatOptions): MetadataRecord[];
declare function formattedClusterId(platform: Platform, config: BrokerConfig): string | null;
declare function logOptions(config: BrokerConfig): NodeLoggerOptions;
declare function memberProperties(member: ClusterMember, members: readonly ClusterMember[]): Record<string, string>;
declare function problemsText(problems: readonly ConfigProblem[]): string;
declare function startBroker(options?: StartBrokerOptions): Promise<RunningBroker>;
declare function startCluster(options?: StartClusterOptions): Promise<RunningCluster>;
declare function startNode(platform: Platform, config: BrokerConfig, options?: StartNodeOptions): Promise<RunningNode>;
declare function unformattedDirectories(platform: Platform, config: BrokerConfig): string[];
export type { ApiRow };
export type { Chaos };
export type { ChaosEvent };
export type { ChaosOptions };
export type { ClusterMember };
export type { ClusterNode };
export type { Fault };
export type { FaultApi };
export type { FaultError };
export type { FaultRule };
export type { Faults };
export type { FormatOptions };
export type { RecordPart };
export type { RecordProblem };
export type { RecordValidator };
export type { RunningBroker };
export type { RunningCluster };
export type { RunningNode };
export type { StartBrokerOptions };
export { StartCancelledError };
export type { StartClusterOptions };
export { StartError };
export type { StartNodeOptions };
export type { TestControls };
export type { TopicRecord };
export { apiTable };
export { directoriesOf };
export { embeddedDefaults };
export { format };
export { formatIfNew };
export { formatRecords };
export { formattedClusterId };
export { logOptions };
export { memberProperties };
export { problemsText };
export { startBroker };
export { startCluster };
export { startNode };
export { unformattedDirectories };
