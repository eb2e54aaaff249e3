/** The options of an application. Names are Kafka's, in camelCase. */
import { booleanOption, checkOptions, numberOption, valueText, type OptionTable } from '@millrace/config/options';
import type { AutoOffsetReset, ConsumerOptions, TopicPartition } from '@millrace/consumer';
import { clientOptionTable, type ClientOptions } from '@millrace/network-client';
import type { ProducerOptions } from '@millrace/producer';
import { remoteAddressOf } from '@millrace/text/address';
import { DEFAULT_CACHE_MAX_BYTES } from '../state/record-cache.js';
import type { FailedAttemptHandler, LateRecordHandler } from '../failures/failed-record.js';
import { checkOffsetReset, type Topology } from '../topology/topology.js';
import { clientSettingsOf, type ClientSettings } from './client-options.js';

export type StreamsState = 'CREATED' | 'REBALANCING' | 'RUNNING' | 'PENDING_SHUTDOWN' | 'NOT_RUNNING' | 'ERROR';

export type ProcessingGuarantee = 'at_least_once' | 'exactly_once_v2';

/** 'classic': one of the instances assigns the tasks. 'streams': the broker does (KIP-1071). */
export type StreamsGroupProtocol = 'classic' | 'streams';

/** In the order of Kafka's numbers. */
export const recordingLevels = ['INFO', 'DEBUG', 'TRACE'] as const;
export type RecordingLevel = (typeof recordingLevels)[number];

/** How far a store is restored from its changelog. */
export interface RestoreProgress extends TopicPartition {
  readonly store: string;
  /** 'suspended': the task was given to another instance meanwhile. */
  readonly state: 'started' | 'restoring' | 'finished' | 'suspended';
  readonly startOffset: number;
  /** The offset of the next record. */
  readonly offset: number;
  readonly endOffset: number;
}

/** Defaults and meanings are in the README. */
export interface StreamsOptions extends ClientOptions {
  applicationId: string;
  processingGuarantee?: ProcessingGuarantee;
  groupProtocol?: StreamsGroupProtocol;
  commitIntervalMs?: number;
  cacheMaxBytes?: number;
  stateDir?: string;
  autoOffsetReset?: AutoOffsetReset;
  replicationFactor?: number;
  bufferedRecordsPerPartition?: number;
  maxTaskIdleMs?: number;
  stopTimeoutMs?: number;
  consumer?: Partial<ConsumerOptions>;
  producer?: Partial<ProducerOptions>;
  numStandbyReplicas?: number;
  applicationServer?: string;
  metricsRecordingLevel?: RecordingLevel;
  onFailedRecord?: FailedAttemptHandler;
  deadLetterTopic?: string;
  requireCompleteRecords?: boolean;
  onLateRecord?: LateRecordHandler;
  onStateChange?: (state: StreamsState, previous: StreamsState) => void;
  onRestore?: (progress: RestoreProgress) => void;
  onError?: (error: Error) => void;
}

export const streamsOptionTable: OptionTable<StreamsOptions> = {
  ...clientOptionTable,
  applicationId: {
    type: 'string',
    about: 'The name of the application: its consumer group, and the prefix of its internal topics. Required.',
  },
  processingGuarantee: {
    type: "'at_least_once' | 'exactly_once_v2'",
    about:
      "With 'exactly_once_v2', results, state and offsets are committed in one transaction. That is the default if the topology writes a topic, also an internal one. With 'at_least_once', a crash can count records twice or lose results.",
  },
  groupProtocol: {
    type: "'classic' | 'streams'",
    default: 'classic',
    about: "'streams': the broker assigns the tasks. See [streams groups](#let-the-broker-assign-the-tasks).",
  },
  commitIntervalMs: {
    type: 'number',
    min: 1,
    about: 'The time between commits. Default: 100 with exactly-once, because readers wait for the commit, and otherwise 30000.',
  },
  cacheMaxBytes: {
    type: 'number',
    default: DEFAULT_CACHE_MAX_BYTES,
    min: 0,
    kafka: 'statestore.cache.max.bytes',
    about:
      'Tables pass on only the last change of a key between two commits, unless the changes exceed this size. 0: they pass on each change.',
  },
  stateDir: {
    type: 'string',
    kafka: 'state.dir',
    about:
      'Where state stores are on disk, so that a restart only reads the rest of their changelogs. Each instance needs its own directory. Default: they are in memory.',
  },
  autoOffsetReset: {
    type: "'earliest' | 'latest' | 'none' | { byDurationMs: number }",
    default: 'earliest',
    about: "Where to start reading a topic if there is no committed offset. 'none': the application stops.",
  },
  replicationFactor: { type: 'number', min: 1, about: "The replication factor of the internal topics. Default: the broker's." },
  bufferedRecordsPerPartition: {
    type: 'number',
    default: 1_000,
    min: 1,
    about: 'A partition with this many unprocessed records is not read further.',
  },
  maxTaskIdleMs: {
    type: 'number',
    default: 0,
    min: -1,
    about:
      'How long a task with several input topics waits for producers when one topic is empty, to process records in the order of their timestamps. 0: it waits only for records that the brokers have. -1: it never waits.',
  },
  stopTimeoutMs: {
    type: 'number',
    default: 5_000,
    min: 0,
    kafka: '–',
    about:
      'How long `close` or a rebalance waits for [async functions](#async-functions). Then their `signal` is aborted, and their records are processed again.',
  },
  consumer: {
    type: 'Partial<ConsumerOptions>',
    kafka: 'consumer.*',
    about:
      'Further options of the consumers, which read only committed records by default. Those that Streams must set itself, such as `enableAutoCommit`, are refused.',
  },
  producer: {
    type: 'Partial<ProducerOptions>',
    kafka: 'producer.*',
    about: 'Further options of the producer. The default of `transactionTimeoutMs` is 10000, plus `commitIntervalMs` if that is over 5000.',
  },
  numStandbyReplicas: {
    type: 'number',
    default: 0,
    min: 0,
    about: 'How many other instances keep a copy of the state of each task, to take over without a long restoration.',
  },
  applicationServer: {
    type: 'string',
    kafka: 'application.server',
    about: 'Where other instances reach this one for queries, as `host:port`. See [queries](#query-the-state).',
  },
  metricsRecordingLevel: {
    type: "'INFO' | 'DEBUG' | 'TRACE'",
    default: 'INFO',
    about:
      "'DEBUG' and 'TRACE' add [metrics of stores and caches](../../docs/monitoring.md#metrics-of-kafka-streams), which cost time for each record.",
  },
  onFailedRecord: {
    type: "(failed: FailedAttempt) => 'continue' | 'fail' | 'retry'",
    kafka: '*.exception.handler',
    about:
      "Decides whether to skip or retry a record that cannot be read, processed or written. Default: 'fail', or 'continue' with a `deadLetterTopic`.",
  },
  deadLetterTopic: {
    type: 'string',
    kafka: 'errors.dead.letter.queue.topic.name',
    about: 'The dead letter queue (DLQ): a topic for skipped records, with the error in their headers.',
  },
  requireCompleteRecords: {
    type: 'boolean',
    default: false,
    kafka: '–',
    about:
      'Lets the [incomplete records](#incomplete-records) fail that are otherwise skipped: those with a null from a key selector, a null value, or the time -1.',
  },
  onLateRecord: {
    type: '(late: LateRecord) => unknown',
    kafka: '–',
    about:
      'Gets each record whose window is closed, once for each such window, and the late records of stream joins and versioned tables. It may return a promise. Default: a warning is logged.',
  },
  onStateChange: { type: '(state, previous) => void', kafka: 'StateListener', about: 'Called after each change of `state`.' },
  onRestore: {
    type: '(progress: RestoreProgress) => void',
    kafka: 'StateRestoreListener',
    about: 'Called while a store is restored from its changelog: at the start, after each batch, and at the end.',
  },
  onError: {
    type: '(error: Error) => void',
    kafka: '–',
    about: 'Called when the application stops because of an error. Default: the error is logged, and `process.exitCode` is 1.',
  },
};

export interface StreamsSettings extends ClientSettings {
  readonly applicationId: string;
  readonly isExactlyOnce: boolean;
  /** Whether the program has left the guarantee to the default. */
  readonly isDefaultGuarantee: boolean;
  readonly groupProtocol: StreamsGroupProtocol;
  readonly commitIntervalMs: number;
  readonly cacheMaxBytes: number;
  readonly stateDir: string | null;
  readonly numStandbyReplicas: number;
  readonly applicationServer: string | null;
  readonly onFailedRecord: FailedAttemptHandler | null;
  readonly deadLetterTopic: string | null;
  readonly requireCompleteRecords: boolean;
  readonly onLateRecord: LateRecordHandler | undefined;
  readonly stopTimeoutMs: number;
  readonly replicationFactor: number | undefined;
  readonly bufferedRecordsPerPartition: number;
  readonly maxTaskIdleMs: number;
  readonly recordingLevel: RecordingLevel;
  readonly metadataMaxAgeMs: number;
}

/** Checks the options and fills in the defaults. @throws TypeError or RangeError naming the option */
export function streamsSettings(options: StreamsOptions, topology: Topology): StreamsSettings {
  checkOptions('new KafkaStreams()', options, streamsOptionTable);
  const { applicationId, replicationFactor, stateDir } = options;
  const { processingGuarantee = writesTopics(topology) ? 'exactly_once_v2' : 'at_least_once' } = options;
  if (typeof applicationId !== 'string' || !/^[a-zA-Z0-9._-]+$/.test(applicationId))
    throw new TypeError(
      `applicationId=${valueText(applicationId)}: expected letters, digits, '.', '_' and '-', because topics are named after it`,
    );
  if (processingGuarantee !== 'at_least_once' && processingGuarantee !== 'exactly_once_v2')
    throw new TypeError(`processingGuarantee=${valueText(processingGuarantee)}: expected 'at_least_once' or 'exactly_once_v2'`);
  if (stateDir !== undefined && (typeof stateDir !== 'string' || stateDir === ''))
    throw new TypeError(`stateDir=${valueText(stateDir)}: expected the path of a directory`);
  const { metricsRecordingLevel: recordingLevel = 'INFO' } = options;
  if (!recordingLevels.includes(recordingLevel))
    throw new TypeError(`metricsRecordingLevel=${valueText(recordingLevel)}: expected 'INFO', 'DEBUG' or 'TRACE'`);
  const isExactlyOnce = processingGuarantee === 'exactly_once_v2';
  const given = { ...options, commitIntervalMs: options.commitIntervalMs ?? (isExactlyOnce ? 100 : 30_000) };
  const commitIntervalMs = numberOption(streamsOptionTable, given, 'commitIntervalMs');
  const clients = clientSettingsOf(options, isExactlyOnce, commitIntervalMs);
  checkOffsetReset('autoOffsetReset', clients.autoOffsetReset);
  for (const name of ['onFailedRecord', 'onLateRecord', 'onStateChange', 'onRestore', 'onError'] as const)
    if (options[name] !== undefined && options[name] !== null && typeof options[name] !== 'function')
      throw new TypeError(`${name}=${valueText(options[name])}: expected a function`);
  return {
    ...clients,
    applicationId,
    isExactlyOnce,
    isDefaultGuarantee: options.processingGuarantee === undefined,
    groupProtocol: checkedProtocol(options),
    commitIntervalMs,
    cacheMaxBytes: numberOption(streamsOptionTable, options, 'cacheMaxBytes'),
    stateDir: stateDir ?? null,
    numStandbyReplicas: numberOption(streamsOptionTable, options, 'numStandbyReplicas'),
    applicationServer: options.applicationServer ?? null,
    onFailedRecord: options.onFailedRecord ?? null,
    deadLetterTopic: options.deadLetterTopic ?? null,
    requireCompleteRecords: booleanOption(streamsOptionTable, options, 'requireCompleteRecords'),
    onLateRecord: options.onLateRecord,
    stopTimeoutMs: numberOption(streamsOptionTable, options, 'stopTimeoutMs'),
    replicationFactor: replicationFactor === undefined ? undefined : numberOption(streamsOptionTable, options, 'replicationFactor'),
    bufferedRecordsPerPartition: numberOption(streamsOptionTable, options, 'bufferedRecordsPerPartition'),
    maxTaskIdleMs: numberOption(streamsOptionTable, options, 'maxTaskIdleMs'),
    recordingLevel,
    metadataMaxAgeMs: numberOption(streamsOptionTable, options, 'metadataMaxAgeMs'),
  };
}

/** A transaction covers only topics, so a topology that writes none would gain nothing from it. */
function writesTopics({ nodes, stores }: Topology): boolean {
  return [...nodes.values()].some(
    (node) => node.kind === 'sink' || (node.kind === 'processor' && [...node.stores].some((store) => stores.get(store)!.logging)),
  );
}

/** @throws TypeError for an option that the protocol would ignore */
function checkedProtocol({
  groupProtocol = 'classic',
  numStandbyReplicas,
  consumer,
  applicationServer,
}: StreamsOptions): StreamsGroupProtocol {
  if (groupProtocol === 'classic') return groupProtocol;
  if (groupProtocol !== 'streams') throw new TypeError(`groupProtocol=${valueText(groupProtocol)}: expected 'classic' or 'streams'`);
  for (const [option, value, setting] of [
    ['numStandbyReplicas', numStandbyReplicas, 'streams.num.standby.replicas'],
    ['consumer.sessionTimeoutMs', consumer?.sessionTimeoutMs, 'streams.session.timeout.ms'],
    ['consumer.heartbeatIntervalMs', consumer?.heartbeatIntervalMs, 'streams.heartbeat.interval.ms'],
  ] as const)
    if (value !== undefined)
      throw new TypeError(
        `${option}: cannot be set with groupProtocol 'streams'. The broker decides: set ${setting} of the group, or group.${setting}`,
      );
  if (applicationServer !== undefined) endpointOf(applicationServer);
  return groupProtocol;
}

/** Splits the option `applicationServer`. @throws TypeError */
export function endpointOf(server: string): { host: string; port: number } {
  const address = remoteAddressOf(server);
  if (address === null) throw new TypeError(`applicationServer=${valueText(server)}: expected host:port`);
  return address;
}

/** The options that all clients of the application share. */
export function clientOptionsOf(options: StreamsOptions): ClientOptions {
  const names = Object.keys(clientOptionTable) as (keyof ClientOptions)[];
  return Object.fromEntries(names.flatMap((name) => (options[name] === undefined ? [] : [[name, options[name]]])));
}
