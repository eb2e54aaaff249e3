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
  /** Required for `subscribe` and for commits. */
  groupId?: string | undefined;
  /** Makes this a static member (KIP-345): it may restart within the session without a rebalance. */
  groupInstanceId?: string | undefined;
  /** Default 'classic'. */
  groupProtocol?: GroupProtocol | undefined;
  /** With the group protocol 'consumer': the assignor of the coordinator, such as 'uniform' or 'range'. Default: the coordinator's first. */
  groupRemoteAssignor?: string | undefined;
  /** By default, a partition without a committed offset is read from its beginning, and a position beyond the end makes `poll` throw. */
  autoOffsetReset?: AutoOffsetReset | undefined;
  /** Commits the positions every `autoCommitIntervalMs` and on close. Default true with a group. */
  enableAutoCommit?: boolean | undefined;
  /** Default 5000. */
  autoCommitIntervalMs?: number | undefined;
  /** Default 45000, and about two seconds after a crash on Millrace's brokers. Only for the group protocol 'classic'. */
  sessionTimeoutMs?: number | undefined;
  /** Default 3000. Only for the group protocol 'classic'. */
  heartbeatIntervalMs?: number | undefined;
  /** A consumer that does not poll for this long leaves its group. Default 300000. */
  maxPollIntervalMs?: number | undefined;
  /** The broker responds when it has this many bytes, or after `fetchMaxWaitMs`. Default 1. */
  fetchMinBytes?: number | undefined;
  /** Default 500. */
  fetchMaxWaitMs?: number | undefined;
  /** The most bytes that are fetched ahead in all; one batch is always returned. Default 52428800. */
  fetchMaxBytes?: number | undefined;
  /** The largest share of one partition in a fetch response. Default: 1 MiB, and up to 16 MiB for a backlog on a remote broker. */
  maxPartitionFetchBytes?: number | undefined;
  /** The most records that one `poll` returns. Default 500. */
  maxPollRecords?: number | undefined;
  /** 'read_committed' leaves out records of aborted and open transactions. Default 'read_committed'. */
  isolationLevel?: IsolationLevel | undefined;
  /** In order of preference. Default range, cooperative-sticky. Rebalances are cooperative if all of them are. Only for 'classic'. */
  partitionAssignors?: readonly (AssignorName | Assignor)[];
  /** Lets the broker create a topic that is subscribed to and missing. Default false. */
  allowAutoCreateTopics?: boolean | undefined;
  /** A RegExp in `subscribe` matches no internal topic. Default true. */
  excludeInternalTopics?: boolean | undefined;
  /** The rack of this consumer: it then fetches from a replica there (KIP-392). */
  clientRack?: string | undefined;
  /** Checks the checksum of every batch. Default true. */
  checkCrcs?: boolean | undefined;
  /** How long calls such as `commit` and `position` retry. Default 60000. */
  defaultApiTimeoutMs?: number | undefined;
  rebalanceListener?: RebalanceListener;
  /** For stream processors such as `@millrace/streams`: joins a streams group (KIP-1071), whatever `groupProtocol` is. */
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
  groupId: { type: 'string', about: 'The consumer group. Required for `subscribe` and for commits.' },
  groupInstanceId: {
    type: 'string',
    about: 'Makes this a static member (KIP-345): it may restart within `sessionTimeoutMs` without a rebalance.',
  },
  groupProtocol: {
    type: "'classic' | 'consumer'",
    default: 'classic',
    about: "'consumer': the group coordinator assigns the partitions (KIP-848), and rebalances do not stop the other members.",
  },
  groupRemoteAssignor: {
    type: 'string',
    about: "With `groupProtocol: 'consumer'`: the assignor of the coordinator, 'uniform' or 'range'. Default: the first that it has.",
  },
  autoOffsetReset: {
    type: "'earliest' | 'latest' | 'none' | { byDurationMs: number }",
    about:
      "Where to begin without a committed offset, or with a position beyond the end of the log. With 'none', `poll` throws. Default: the beginning in the first case, and an error in the second.",
  },
  enableAutoCommit: {
    type: 'boolean',
    about: 'Commits the processed records every `autoCommitIntervalMs` and on close. Default: true with a group.',
  },
  autoCommitIntervalMs: { type: 'number', default: 5_000, about: 'The time between automatic commits.' },
  sessionTimeoutMs: {
    type: 'number',
    default: 45_000,
    isAutomatic: true,
    min: 1,
    about:
      "The group removes a member that sends no heartbeat for this long. If you leave it out, that is 45 seconds, and Millrace's brokers remove a crashed member after two. Only with `groupProtocol: 'classic'`.",
  },
  heartbeatIntervalMs: {
    type: 'number',
    default: 3_000,
    min: 1,
    about: "The time between heartbeats. Only with `groupProtocol: 'classic'`.",
  },
  maxPollIntervalMs: { type: 'number', default: 300_000, min: 1, about: 'A consumer that does not poll for this long leaves its group.' },
  fetchMinBytes: {
    type: 'number',
    default: 1,
    about: 'The minimum number of bytes that the broker waits for before it responds to a fetch.',
  },
  fetchMaxWaitMs: { type: 'number', default: 500, about: 'The maximum time that the broker waits for `fetchMinBytes`.' },
  fetchMaxBytes: {
    type: 'number',
    default: 52_428_800,
    about: 'The maximum number of prefetched bytes across all partitions and brokers. One batch is always returned, however large.',
  },
  maxPartitionFetchBytes: {
    type: 'number',
    default: 1_048_576,
    isAutomatic: true,
    kafka: 'max.partition.fetch.bytes',
    about:
      'The maximum number of bytes per partition in a fetch response. If you leave it out, that is 1 MiB, and up to 16 MiB while round trips slow down the reading of a backlog.',
  },
  maxPollRecords: { type: 'number', default: 500, min: 1, about: 'The maximum number of records that one `poll` returns.' },
  isolationLevel: {
    type: "'read_uncommitted' | 'read_committed'",
    default: 'read_committed',
    about: "'read_committed' leaves out records of aborted and open transactions.",
  },
  partitionAssignors: {
    type: '(AssignorName | Assignor)[]',
    kafka: 'partition.assignment.strategy',
    about:
      "In order of preference. Default: `['range', 'cooperative-sticky']`. Rebalances are cooperative if all of them are. Only with `groupProtocol: 'classic'`.",
  },
  allowAutoCreateTopics: { type: 'boolean', default: false, about: 'Lets the broker create a subscribed topic that does not exist.' },
  excludeInternalTopics: { type: 'boolean', default: true, about: 'A `RegExp` in `subscribe` matches no internal topic.' },
  clientRack: { type: 'string', default: '', about: 'The rack of this consumer: it then fetches from a replica there (KIP-392).' },
  checkCrcs: { type: 'boolean', default: true, about: 'Verifies the CRC of every batch.' },
  defaultApiTimeoutMs: { type: 'number', default: 60_000, min: 1, about: 'How long calls such as `commit` and `position` retry.' },
  rebalanceListener: {
    type: 'RebalanceListener',
    kafka: '–',
    about: 'Called inside `poll` and `close` when partitions are assigned, revoked or lost.',
  },
  streamsGroup: {
    type: 'StreamsGroupMember',
    kafka: '–',
    about: 'For stream processors such as `@millrace/streams`: joins a streams group (KIP-1071), whatever `groupProtocol` is.',
  },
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
