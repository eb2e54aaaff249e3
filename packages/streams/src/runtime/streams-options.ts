/** The options of an application. Names are Kafka's, in camelCase. */
import { booleanOption, checkOptions, numberOption, valueText, type OptionTable } from '@millrace/config/options';
import type { AutoOffsetReset, ConsumerOptions, TopicPartition } from '@millrace/consumer';
import { clientOptionTable, type ClientOptions } from '@millrace/network-client';
import type { ProducerOptions } from '@millrace/producer';
import { remoteAddressOf } from '@millrace/text/address';
import { DEFAULT_CACHE_MAX_BYTES } from '../state/record-cache.js';
import type { FailedAttemptHandler, LateRecordHandler } from '../failures/failed-record.js';
import { checkOffsetReset, type Topology } from '../topology/topology.js';
import { checkedGaps, type AcceptedGaps } from './accepted-gaps.js';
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

/** The options of an application, besides those of every client. */
export interface StreamsOptions extends ClientOptions {
  /** The application's consumer group, and the prefix of its internal topics. Required. */
  applicationId: string;
  /**
   * `'exactly_once_v2'` commits results, state and offsets in one transaction. With `'at_least_once'`, a crash can count records twice or
   * lose results. Default: exactly-once if the topology writes a topic, even an internal one.
   */
  processingGuarantee?: ProcessingGuarantee;
  /** With `'streams'`, the broker assigns the tasks, and not one of the instances. Default: `'classic'`. */
  groupProtocol?: StreamsGroupProtocol;
  /** The time between commits. Default: 100 ms with exactly-once, because readers wait for the commit, and otherwise 30000 ms. */
  commitIntervalMs?: number;
  /**
   * Tables pass on only the last change of a key between two commits, unless the changes exceed this size. With 0, they pass on each
   * change. Default: 10485760 bytes (10 MiB).
   */
  cacheMaxBytes?: number;
  /**
   * Keeps the state stores on disk, so that a restart reads only the rest of their changelogs. Each instance needs its own directory.
   * Default: in memory.
   */
  stateDir?: string;
  /**
   * Where to begin without a committed offset: `'earliest'`, `'latest'` or `{ byDurationMs }`. With `'none'`, the application stops.
   * Any other value that you set also skips input that was deleted before it was read. Default: automatic, which begins at the
   * earliest record and stops the application at such a gap.
   */
  autoOffsetReset?: AutoOffsetReset;
  /**
   * Accepts that input before these offsets is missing, by topic and partition: `{ orders: { 0: 1200 } }`. The error about a gap prints
   * the value. A later gap stops the application again. Default: none.
   */
  acceptGapsBefore?: Readonly<Record<string, Readonly<Record<number, number>>>>;
  /** The replication factor of the internal topics. Default: the broker's. */
  replicationFactor?: number;
  /** A partition with this many unprocessed records is not read further. Default: 1000. */
  bufferedRecordsPerPartition?: number;
  /**
   * How long a task waits for producers when one of its input topics is empty, to process records in timestamp order. With 0 it waits only
   * for records that the brokers have, and with -1 never. Default: 0 ms.
   */
  maxTaskIdleMs?: number;
  /**
   * Whether a join of a stream with a table waits for a repartition before it. With `false`, it can miss rows that are still in a
   * repartition. Set that only to share the group with instances that cannot wait, such as Java's. Default: true.
   */
  waitForRepartitions?: boolean;
  /**
   * How long `close` or a rebalance waits for async functions. Then their `signal` is aborted, and their records are processed again.
   * Default: 5000 ms.
   */
  stopTimeoutMs?: number;
  /** Options for the consumers. Those that Streams must set itself, such as `enableAutoCommit`, are rejected. Default: none. */
  consumer?: Partial<ConsumerOptions>;
  /** Options for the producer. Default: `transactionTimeoutMs` is 10000 ms, plus `commitIntervalMs` if that is over 5000 ms. */
  producer?: Partial<ProducerOptions>;
  /** How many other instances keep a copy of each task's state, to take over without a long restoration. Default: 0. */
  numStandbyReplicas?: number;
  /** The `host:port` at which other instances reach this one for queries. Default: none. */
  applicationServer?: string;
  /** `'DEBUG'` and `'TRACE'` add metrics of stores and caches, which cost time for each record. Default: `'INFO'`. */
  metricsRecordingLevel?: RecordingLevel;
  /**
   * Called for a record that cannot be read, processed or written, and returns `'continue'`, `'retry'` or `'fail'`. Default: the
   * application fails, or continues if it has a `deadLetterTopic`.
   */
  onFailedRecord?: FailedAttemptHandler;
  /** The dead-letter topic (DLQ) for skipped records, which get the error in their headers. Default: none. */
  deadLetterTopic?: string;
  /**
   * Lets incomplete records fail instead of being skipped: those with a null from a key selector, a null value, or the timestamp -1.
   * Default: false.
   */
  requireCompleteRecords?: boolean;
  /**
   * Called for a record once for each of its closed windows, and for late records of stream joins and versioned tables. It may return a
   * promise, and its error fails the record. Default: a warning is logged.
   */
  onLateRecord?: LateRecordHandler;
  /** Called with `(state, previous)` after each change of `state`. Default: none. */
  onStateChange?: (state: StreamsState, previous: StreamsState) => void;
  /** Called with the progress of a store's restoration: at the start, after each batch, and at the end. Default: none. */
  onRestore?: (progress: RestoreProgress) => void;
  /** Called when the application stops because of an error. Default: the error is logged, and `process.exitCode` is 1. */
  onError?: (error: Error) => void;
}

export const streamsOptionTable: OptionTable<StreamsOptions> = {
  ...clientOptionTable,
  applicationId: { type: 'string' },
  processingGuarantee: { type: "'at_least_once' | 'exactly_once_v2'" },
  groupProtocol: { type: "'classic' | 'streams'", default: 'classic' },
  commitIntervalMs: { type: 'number', min: 1 },
  cacheMaxBytes: { type: 'number', default: DEFAULT_CACHE_MAX_BYTES, min: 0, kafka: 'statestore.cache.max.bytes' },
  stateDir: { type: 'string', kafka: 'state.dir' },
  autoOffsetReset: { type: "'earliest' | 'latest' | 'none' | { byDurationMs: number }", default: 'earliest' },
  acceptGapsBefore: { type: 'Record<string, Record<number, number>>', kafka: '–' },
  replicationFactor: { type: 'number', min: 1 },
  bufferedRecordsPerPartition: { type: 'number', default: 1_000, min: 1 },
  maxTaskIdleMs: { type: 'number', default: 0, min: -1 },
  waitForRepartitions: { type: 'boolean', default: true, kafka: '–' },
  stopTimeoutMs: { type: 'number', default: 5_000, min: 0, kafka: '–' },
  consumer: { type: 'Partial<ConsumerOptions>', kafka: 'consumer.*' },
  producer: { type: 'Partial<ProducerOptions>', kafka: 'producer.*' },
  numStandbyReplicas: { type: 'number', default: 0, min: 0 },
  applicationServer: { type: 'string', kafka: 'application.server' },
  metricsRecordingLevel: { type: "'INFO' | 'DEBUG' | 'TRACE'", default: 'INFO' },
  onFailedRecord: { type: "(failed: FailedAttempt) => 'continue' | 'fail' | 'retry'", kafka: '*.exception.handler' },
  deadLetterTopic: { type: 'string', kafka: 'errors.dead.letter.queue.topic.name' },
  requireCompleteRecords: { type: 'boolean', default: false, kafka: '–' },
  onLateRecord: { type: '(late: LateRecord) => unknown', kafka: '–' },
  onStateChange: { type: '(state, previous) => void', kafka: 'StateListener' },
  onRestore: { type: '(progress: RestoreProgress) => void', kafka: 'StateRestoreListener' },
  onError: { type: '(error: Error) => void', kafka: '–' },
};

export interface StreamsSettings extends ClientSettings {
  readonly applicationId: string;
  readonly isExactlyOnce: boolean;
  /** Whether the program has left the guarantee to the default. */
  readonly isDefaultGuarantee: boolean;
  readonly groupProtocol: StreamsGroupProtocol;
  readonly acceptedGaps: AcceptedGaps;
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
  readonly waitForRepartitions: boolean;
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
    acceptedGaps: checkedGaps(options.acceptGapsBefore),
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
    waitForRepartitions: booleanOption(streamsOptionTable, options, 'waitForRepartitions'),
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
