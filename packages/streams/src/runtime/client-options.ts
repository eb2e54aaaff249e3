/** The options of the clients of an application. What the user sets under `consumer` and `producer` is obeyed or refused. */
import { checkedNumber, valueText } from '@millrace/config/options';
import type { AutoOffsetReset, ConsumerOptions } from '@millrace/consumer';
import type { ProducerOptions } from '@millrace/producer';
import { producerOptionTable } from '@millrace/producer/internal';
import type { StreamsOptions } from './streams-options.js';

/** Others wait for an open transaction after a crash, so this is shorter than the producer's default. */
const TRANSACTION_TIMEOUT_MS = 10_000;
const NOT_EXACTLY_ONCE = "exactly-once processing does not allow it. Remove it, or set processingGuarantee: 'at_least_once'";

export interface ClientSettings {
  readonly autoOffsetReset: AutoOffsetReset;
  /** Whether the program has set it. */
  readonly hasOffsetReset: boolean;
  /** For the member of the group. */
  readonly consumer: Partial<ConsumerOptions>;
  /** For the consumers of changelogs and global tables, which have no group. */
  readonly reader: Partial<ConsumerOptions>;
  readonly producer: Partial<ProducerOptions>;
  readonly transactionTimeoutMs: number;
  readonly maxRecordBytes: number;
  readonly bufferMemory: number;
}

const groupOptions: ReadonlySet<string> = new Set<keyof ConsumerOptions>([
  'groupId',
  'groupInstanceId',
  'groupProtocol',
  'sessionTimeoutMs',
  'heartbeatIntervalMs',
  'maxPollIntervalMs',
  'rebalanceListener',
]);

/** @throws TypeError or RangeError naming the option */
export function clientSettingsOf(options: StreamsOptions, isExactlyOnce: boolean, commitIntervalMs: number): ClientSettings {
  const { consumer = {}, producer = {} } = options;
  const autoOffsetReset = options.autoOffsetReset ?? consumer.autoOffsetReset ?? 'earliest';
  const isolationLevel = isExactlyOnce ? 'read_committed' : (consumer.isolationLevel ?? 'read_committed');
  const { acks = 'all', enableIdempotence } = isExactlyOnce ? producer : {};
  const fixed: readonly (readonly [name: string, given: unknown, needed: unknown, reason: string])[] = [
    ['consumer.groupId', consumer.groupId, options.applicationId, 'the group is the applicationId'],
    ['consumer.enableAutoCommit', consumer.enableAutoCommit, false, 'only processed records are committed'],
    ['consumer.autoCommitIntervalMs', consumer.autoCommitIntervalMs, undefined, 'set commitIntervalMs'],
    ['consumer.allowAutoCreateTopics', consumer.allowAutoCreateTopics, false, 'a deleted input topic must not come back empty'],
    ['consumer.isolationLevel', consumer.isolationLevel, isolationLevel, NOT_EXACTLY_ONCE],
    ['consumer.autoOffsetReset', consumer.autoOffsetReset, autoOffsetReset, 'the option autoOffsetReset says something else'],
    ['consumer.groupProtocol', consumer.groupProtocol, 'classic', 'set the option groupProtocol'],
    ['consumer.groupRemoteAssignor', consumer.groupRemoteAssignor, undefined, 'Streams assigns tasks, not partitions'],
    ['consumer.partitionAssignors', consumer.partitionAssignors, undefined, 'Streams assigns tasks, not partitions'],
    ['consumer.streamsGroup', consumer.streamsGroup, undefined, "set groupProtocol: 'streams'"],
    ['producer.transactionalId', producer.transactionalId, undefined, 'each instance has its own, which begins with the applicationId'],
    ['producer.acks', acks === -1 ? 'all' : acks, 'all', NOT_EXACTLY_ONCE],
    ['producer.enableIdempotence', enableIdempotence, true, NOT_EXACTLY_ONCE],
    ['producer.keySerializer', producer.keySerializer, undefined, 'pass { key: serde } to to()'],
    ['producer.valueSerializer', producer.valueSerializer, undefined, 'pass { value: serde } to to()'],
  ];
  for (const [name, given, needed, reason] of fixed)
    if (given !== undefined && JSON.stringify(given) !== JSON.stringify(needed))
      throw new TypeError(`${name}=${valueText(given)}: not possible in Streams: ${reason}`);
  const defaultTimeoutMs =
    2 * commitIntervalMs <= TRANSACTION_TIMEOUT_MS ? TRANSACTION_TIMEOUT_MS : commitIntervalMs + TRANSACTION_TIMEOUT_MS;
  const transactionTimeoutMs = checkedNumber('producer.transactionTimeoutMs', producer.transactionTimeoutMs ?? defaultTimeoutMs, 1);
  if (isExactlyOnce && transactionTimeoutMs <= commitIntervalMs)
    throw new RangeError(
      `producer.transactionTimeoutMs=${transactionTimeoutMs}: expected more than commitIntervalMs=${commitIntervalMs}, or no transaction can be committed`,
    );
  const own = { isolationLevel, enableAutoCommit: false, allowAutoCreateTopics: false } as const;
  const withoutGroup = Object.fromEntries(Object.entries(consumer).filter(([name]) => !groupOptions.has(name)));
  return {
    autoOffsetReset,
    hasOffsetReset: (options.autoOffsetReset ?? consumer.autoOffsetReset) !== undefined,
    consumer: { ...consumer, ...own, autoOffsetReset },
    reader: { ...withoutGroup, ...own, autoOffsetReset: 'earliest' },
    producer,
    transactionTimeoutMs,
    maxRecordBytes: producer.maxRequestSize ?? (producerOptionTable.maxRequestSize.default as number),
    bufferMemory: producer.bufferMemory ?? (producerOptionTable.bufferMemory.default as number),
  };
}
