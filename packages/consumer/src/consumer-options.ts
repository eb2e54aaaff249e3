/** The options of a consumer. Their names are Kafka's, in camelCase. */
import { booleanOption, numberOption, type OptionTable, valueText } from '@millrace/config/options';
import { clientOptionTable, type ClientOptions } from '@millrace/network-client';
import { checkSharedOptions } from '@millrace/network-client';
import { assignors, type Assignor, type AssignorName } from './assignors/index.js';
import type { StreamsGroupMember } from './group/streams-group-membership.js';

/** Where to begin without a committed offset, or with a position beyond the end of the log. With 'none', `poll` throws. */
export type AutoOffsetReset = 'earliest' | 'latest' | 'none' | { byDurationMs: number };

/** 'classic': a member computes the assignments. 'consumer': the group coordinator does (KIP-848). */
export type GroupProtocol = 'classic' | 'consumer';

export type IsolationLevel = 'read_uncommitted' | 'read_committed';

export interface ConsumerOptions extends ClientOptions {
  /** The consumer group. Required for `subscribe` and for commits. */
  groupId?: string | undefined;
  /** Makes this a static member, which can restart within `sessionTimeoutMs` without a rebalance. Default: none. */
  groupInstanceId?: string | undefined;
  /** With `'consumer'`, the broker assigns the partitions, and a rebalance does not stop the other members. Default: `'classic'`. */
  groupProtocol?: GroupProtocol | undefined;
  /** The broker's assignor, `'uniform'` or `'range'`. Only with `groupProtocol: 'consumer'`. Default: the broker's first. */
  groupRemoteAssignor?: string | undefined;
  /**
   * Where to begin without a committed offset, or with a position beyond the end of the log: `'earliest'`, `'latest'` or
   * `{ byDurationMs }`. With `'none'`, `poll` throws. Default: the beginning in the first case, and an error in the second.
   */
  autoOffsetReset?: AutoOffsetReset | undefined;
  /** Commits the processed records every `autoCommitIntervalMs` and on close. Default: true with a group. */
  enableAutoCommit?: boolean | undefined;
  /** The time between automatic commits. Default: 5000 ms. */
  autoCommitIntervalMs?: number | undefined;
  /**
   * The group removes a member that sends no heartbeat for this long. Only with the classic protocol. Default: automatic, 45000 ms, but
   * Millrace's brokers remove a crashed member after about two seconds.
   */
  sessionTimeoutMs?: number | undefined;
  /** The time between heartbeats. Only with the classic protocol. Default: 3000 ms. */
  heartbeatIntervalMs?: number | undefined;
  /** A consumer that does not poll for this long leaves its group. In `run`, a longer call counts as stuck. Default: 300000 ms. */
  maxPollIntervalMs?: number | undefined;
  /** How much data the broker waits for before it responds to a fetch. Default: 1 byte. */
  fetchMinBytes?: number | undefined;
  /** How long the broker waits for `fetchMinBytes`. Default: 500 ms. */
  fetchMaxWaitMs?: number | undefined;
  /** The limit for prefetched data of all partitions. One batch is always returned, however large. Default: 52428800 bytes (50 MiB). */
  fetchMaxBytes?: number | undefined;
  /**
   * The limit for one partition in a fetch response. Default: automatic, 1048576 bytes, and up to 16 MiB while latency slows down the
   * reading of a backlog.
   */
  maxPartitionFetchBytes?: number | undefined;
  /** The maximum number of records that one `poll` returns. Default: 500. */
  maxPollRecords?: number | undefined;
  /** `'read_uncommitted'` also returns the records of aborted and open transactions. Default: `'read_committed'`. */
  isolationLevel?: IsolationLevel | undefined;
  /**
   * The assignors of the classic protocol, in order of preference. Rebalances are cooperative if all of them are.
   * Default: `['range', 'cooperative-sticky']`.
   */
  partitionAssignors?: readonly (AssignorName | Assignor)[];
  /** Lets the broker create a subscribed topic that does not exist. Default: false. */
  allowAutoCreateTopics?: boolean | undefined;
  /** Keeps a `RegExp` in `subscribe` from matching internal topics. Default: true. */
  excludeInternalTopics?: boolean | undefined;
  /** The rack of this consumer, which then fetches from a replica in that rack. Default: `''`. */
  clientRack?: string | undefined;
  /** Verifies the checksum of every batch. Default: true. */
  checkCrcs?: boolean | undefined;
  /** How long calls such as `commit` and `position` retry. Default: 60000 ms. */
  defaultApiTimeoutMs?: number | undefined;
  /** Its `onAssigned`, `onRevoked` and `onLost` are called inside `poll` and `close` when the partitions change. Default: none. */
  rebalanceListener?: RebalanceListener;
  /** Joins a streams group, whatever `groupProtocol` is. It is for libraries such as `@millrace/streams`. Default: none. */
  streamsGroup?: StreamsGroupMember;
}

/** Called and awaited inside `poll`, `unsubscribe` and `close`. */
export interface RebalanceListener {
  /** These partitions were added. `seek` is possible here. */
  onAssigned?(partitions: readonly PartitionName[]): void | Promise<void>;
  /** These partitions are about to be given up. Commit here at the latest. */
  onRevoked?(partitions: readonly PartitionName[]): void | Promise<void>;
  /** These partitions are gone already, and another member may own them. Default: calls `onRevoked`. */
  onLost?(partitions: readonly PartitionName[]): void | Promise<void>;
}

interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

export interface ConsumerSettings {
  groupId: string | null;
  groupInstanceId: string | null;
  groupProtocol: GroupProtocol;
  groupRemoteAssignor: string | null;
  /** Null if the application has not chosen. */
  autoOffsetReset: AutoOffsetReset | null;
  enableAutoCommit: boolean;
  autoCommitIntervalMs: number;
  sessionTimeoutMs: number;
  /** The application has set `sessionTimeoutMs`, so the group waits that long even if the process has ended. */
  hasOwnSessionTimeout: boolean;
  heartbeatIntervalMs: number;
  maxPollIntervalMs: number;
  /** Replaces the warning about `maxPollIntervalMs`, for an API that has neither polls nor that option. */
  missedPollWarning?: string;
  fetchMinBytes: number;
  fetchMaxWaitMs: number;
  fetchMaxBytes: number;
  maxPartitionFetchBytes: number;
  /** The application has not set `maxPartitionFetchBytes`, which is then the size of the first fetch. */
  growsFetches: boolean;
  maxPollRecords: number;
  readCommitted: boolean;
  assignors: readonly Assignor[];
  allowAutoCreateTopics: boolean;
  excludeInternalTopics: boolean;
  clientRack: string;
  checkCrcs: boolean;
  defaultApiTimeoutMs: number;
  rebalanceListener: RebalanceListener;
  streamsGroup: StreamsGroupMember | null;
}

export const consumerOptionTable: OptionTable<ConsumerOptions> = {
  ...clientOptionTable,
  groupId: { type: 'string' },
  groupInstanceId: { type: 'string' },
  groupProtocol: { type: "'classic' | 'consumer'", default: 'classic' },
  groupRemoteAssignor: { type: 'string' },
  autoOffsetReset: { type: "'earliest' | 'latest' | 'none' | { byDurationMs: number }" },
  enableAutoCommit: { type: 'boolean' },
  autoCommitIntervalMs: { type: 'number', default: 5_000 },
  sessionTimeoutMs: { type: 'number', default: 45_000, min: 1 },
  heartbeatIntervalMs: { type: 'number', default: 3_000, min: 1 },
  maxPollIntervalMs: { type: 'number', default: 300_000, min: 1 },
  fetchMinBytes: { type: 'number', default: 1 },
  fetchMaxWaitMs: { type: 'number', default: 500 },
  fetchMaxBytes: { type: 'number', default: 52_428_800 },
  maxPartitionFetchBytes: { type: 'number', default: 1_048_576, kafka: 'max.partition.fetch.bytes' },
  maxPollRecords: { type: 'number', default: 500, min: 1 },
  isolationLevel: { type: "'read_uncommitted' | 'read_committed'", default: 'read_committed' },
  partitionAssignors: { type: '(AssignorName | Assignor)[]', kafka: 'partition.assignment.strategy' },
  allowAutoCreateTopics: { type: 'boolean', default: false },
  excludeInternalTopics: { type: 'boolean', default: true },
  clientRack: { type: 'string', default: '' },
  checkCrcs: { type: 'boolean', default: true },
  defaultApiTimeoutMs: { type: 'number', default: 60_000, min: 1 },
  rebalanceListener: { type: 'RebalanceListener', kafka: '–' },
  streamsGroup: { type: 'StreamsGroupMember', kafka: '–' },
};

/** Checks the options and fills in the defaults. @throws TypeError or RangeError naming the option */
export function consumerSettings(options: ConsumerOptions): ConsumerSettings {
  checkSharedOptions('new Consumer()', options, consumerOptionTable);
  const number = (name: keyof ConsumerOptions): number => numberOption(consumerOptionTable, options, name);
  const boolean = (name: keyof ConsumerOptions): boolean => booleanOption(consumerOptionTable, options, name);
  const reset = options.autoOffsetReset === undefined ? 'earliest' : options.autoOffsetReset;
  if (typeof reset === 'string' ? !['earliest', 'latest', 'none'].includes(reset) : !(reset?.byDurationMs >= 0)) {
    throw new TypeError(`autoOffsetReset=${JSON.stringify(reset)}: expected 'earliest', 'latest', 'none' or { byDurationMs }`);
  }
  const sessionTimeoutMs = number('sessionTimeoutMs');
  const heartbeatIntervalMs = number('heartbeatIntervalMs');
  if (heartbeatIntervalMs >= sessionTimeoutMs)
    throw new RangeError(`heartbeatIntervalMs=${heartbeatIntervalMs}: expected less than sessionTimeoutMs, which is ${sessionTimeoutMs}`);
  const groupProtocol = checkedProtocol(options);
  for (const name of ['groupId', 'groupInstanceId', 'groupRemoteAssignor'] as const) {
    const id = options[name];
    if (id !== undefined && (typeof id !== 'string' || id === ''))
      throw new TypeError(`${name}='${String(id)}': expected a string that is not empty`);
  }
  const isolationLevel = options.isolationLevel ?? 'read_committed';
  if (!['read_uncommitted', 'read_committed'].includes(isolationLevel))
    throw new TypeError(`isolationLevel='${String(isolationLevel)}': expected 'read_uncommitted' or 'read_committed'`);
  const partitionAssignors = options.partitionAssignors ?? ['range', 'cooperative-sticky'];
  if (partitionAssignors.length === 0) throw new TypeError('partitionAssignors: expected at least one assignor');
  const chosen = partitionAssignors.map(namedAssignor);
  const twin = chosen.find((one) => chosen.some((other) => other !== one && other.name === one.name));
  if (twin !== undefined)
    throw new TypeError(`partitionAssignors: two assignors have the name '${twin.name}'; the group could not tell them apart`);
  return {
    groupId: options.groupId ?? null,
    groupInstanceId: options.groupInstanceId ?? null,
    groupProtocol,
    groupRemoteAssignor: options.groupRemoteAssignor ?? null,
    autoOffsetReset: options.autoOffsetReset ?? null,
    enableAutoCommit: (options.enableAutoCommit ?? null) === null ? options.groupId !== undefined : boolean('enableAutoCommit'),
    autoCommitIntervalMs: number('autoCommitIntervalMs'),
    sessionTimeoutMs,
    hasOwnSessionTimeout: (options.sessionTimeoutMs ?? null) !== null,
    heartbeatIntervalMs,
    maxPollIntervalMs: number('maxPollIntervalMs'),
    fetchMinBytes: number('fetchMinBytes'),
    fetchMaxWaitMs: number('fetchMaxWaitMs'),
    fetchMaxBytes: number('fetchMaxBytes'),
    maxPartitionFetchBytes: number('maxPartitionFetchBytes'),
    growsFetches: (options.maxPartitionFetchBytes ?? null) === null,
    maxPollRecords: number('maxPollRecords'),
    readCommitted: isolationLevel === 'read_committed',
    assignors: chosen,
    allowAutoCreateTopics: boolean('allowAutoCreateTopics'),
    excludeInternalTopics: boolean('excludeInternalTopics'),
    clientRack: options.clientRack ?? '',
    checkCrcs: boolean('checkCrcs'),
    defaultApiTimeoutMs: number('defaultApiTimeoutMs'),
    rebalanceListener: options.rebalanceListener ?? {},
    streamsGroup: options.streamsGroup ?? null,
  };
}

/** Whether the start of a new partition depends on the moment of its lookup, so that a record sent just before could be skipped. */
export function startsAtEnd({ autoOffsetReset }: ConsumerSettings): boolean {
  return autoOffsetReset !== null && autoOffsetReset !== 'earliest' && autoOffsetReset !== 'none';
}

/** @throws TypeError for an option that the protocol would ignore, as Kafka's consumer does */
function checkedProtocol(options: ConsumerOptions): GroupProtocol {
  const groupProtocol = options.groupProtocol ?? 'classic';
  if (groupProtocol !== 'classic' && groupProtocol !== 'consumer')
    throw new TypeError(`groupProtocol=${valueText(groupProtocol)}: expected 'classic' or 'consumer'`);
  const unused = groupProtocol === 'classic' ? (['groupRemoteAssignor'] as const) : classicOptions;
  for (const name of unused)
    if (options[name] !== undefined) throw new TypeError(`${name}: cannot be set with groupProtocol '${groupProtocol}'${insteadOf[name]}`);
  return groupProtocol;
}

const classicOptions = ['sessionTimeoutMs', 'heartbeatIntervalMs', 'partitionAssignors'] as const;
const insteadOf: Readonly<Record<(typeof classicOptions)[number] | 'groupRemoteAssignor', string>> = {
  sessionTimeoutMs: '. The broker decides: set consumer.session.timeout.ms of the group, or group.consumer.session.timeout.ms',
  heartbeatIntervalMs: '. The broker decides: set consumer.heartbeat.interval.ms of the group, or group.consumer.heartbeat.interval.ms',
  partitionAssignors: '. The broker assigns the partitions: choose its assignor with groupRemoteAssignor',
  groupRemoteAssignor: '. Choose assignors with partitionAssignors',
};

function namedAssignor(assignor: AssignorName | Assignor): Assignor {
  if (typeof assignor !== 'string') return assignor;
  const found = assignors[assignor];
  if (found === undefined)
    throw new TypeError(`partitionAssignors: unknown assignor '${assignor}'. Known assignors: ${Object.keys(assignors).join(', ')}`);
  return found;
}
