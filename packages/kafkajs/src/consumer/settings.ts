/** Checks the options of `kafka.consumer()` and of `run`, and fills in the defaults of kafkajs. */
import { consumerSettings, type ConsumerSettings } from '@millrace/consumer/internal';
import { amount, checkFunction, checkName, checkText, MAX_INT32, refuse } from '../arguments.js';
import type { ConsumerConfig, ConsumerRunConfig, EachBatchHandler, EachMessageHandler } from '../types/consumer.js';
import type { CommitRules } from './offsets.js';

export interface RunSettings {
  readonly eachMessage: EachMessageHandler | null;
  readonly eachBatch: EachBatchHandler | null;
  /** Undefined if the program has left the option out. */
  readonly eachBatchAutoResolve: boolean | undefined;
  readonly concurrency: number;
  readonly rules: CommitRules;
}

export function groupSettings(config: ConsumerConfig): ConsumerSettings {
  const { groupId, groupProtocol = 'classic' } = config;
  checkName('groupId', groupId);
  checkText('rackId', config.rackId ?? '');
  if (groupProtocol !== 'classic' && groupProtocol !== 'consumer') refuse('groupProtocol', groupProtocol, "'classic' or 'consumer'");
  for (const name of ['sessionTimeout', 'heartbeatInterval', 'partitionAssigners'] as const)
    if (groupProtocol === 'consumer' && config[name] !== undefined)
      refuse(name, config[name], "no value, because the broker decides this with groupProtocol 'consumer'");
  const sessionTimeoutMs = amount('sessionTimeout', config.sessionTimeout ?? 30_000, 1);
  const heartbeatIntervalMs = amount('heartbeatInterval', config.heartbeatInterval ?? 3_000);
  if (heartbeatIntervalMs >= sessionTimeoutMs)
    refuse('heartbeatInterval', heartbeatIntervalMs, `less than sessionTimeout, which is ${sessionTimeoutMs}`);
  const rebalanceTimeoutMs = amount('rebalanceTimeout', config.rebalanceTimeout ?? 60_000) || sessionTimeoutMs;
  return {
    // A range assignor makes the rebalances eager, as in kafkajs. The program's assigners take its place.
    ...consumerSettings({ groupId, partitionAssignors: ['range'], enableAutoCommit: false, autoOffsetReset: 'latest' }),
    groupProtocol,
    sessionTimeoutMs,
    hasOwnSessionTimeout: (config.sessionTimeout ?? null) !== null,
    heartbeatIntervalMs,
    maxPollIntervalMs: rebalanceTimeoutMs,
    missedPollWarning: `a handler or a commit has held up a rebalance for longer than rebalanceTimeout=${rebalanceTimeoutMs}: this consumer leaves its group, and joins again afterwards`,
    fetchMinBytes: amount('minBytes', config.minBytes ?? 1),
    fetchMaxWaitMs: amount('maxWaitTimeInMs', config.maxWaitTimeInMs ?? 5_000),
    // The fetcher gives half of its memory to the responses in flight.
    fetchMaxBytes: Math.min(2 * amount('maxBytes', config.maxBytes ?? 10_485_760), MAX_INT32),
    maxPartitionFetchBytes: amount('maxBytesPerPartition', config.maxBytesPerPartition ?? 1_048_576),
    growsFetches: false,
    readCommitted: !config.readUncommitted,
    clientRack: config.rackId ?? '',
    // The option `retry` limits commits and lookups.
    defaultApiTimeoutMs: Infinity,
  };
}

export function runSettings(config: ConsumerRunConfig): RunSettings {
  const {
    eachMessage = null,
    eachBatch = null,
    autoCommit = true,
    autoCommitInterval = null,
    autoCommitThreshold = null,
    eachBatchAutoResolve,
  } = config;
  if (eachMessage) checkFunction('run: eachMessage', eachMessage);
  if (eachBatch) checkFunction('run: eachBatch', eachBatch);
  return {
    eachMessage: eachMessage || null,
    eachBatch: eachBatch || null,
    eachBatchAutoResolve: eachBatchAutoResolve === undefined ? undefined : Boolean(eachBatchAutoResolve),
    concurrency: amount('run: partitionsConsumedConcurrently', config.partitionsConsumedConcurrently ?? 1, 1),
    rules: {
      isAutomatic: Boolean(autoCommit),
      intervalMs: autoCommitInterval === null ? null : amount('run: autoCommitInterval', autoCommitInterval),
      threshold: autoCommitThreshold === null ? null : amount('run: autoCommitThreshold', autoCommitThreshold),
    },
  };
}
