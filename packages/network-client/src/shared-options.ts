/** One object of options may serve a producer, a consumer and an admin client. Each takes its own, and leaves those of the others. */
import { checkOptions, checkSupported, type OptionTable } from '@millrace/config/options';

type ClientKind = 'producer' | 'consumer' | 'shareConsumer' | 'admin';

/**
 * The options of each client besides those that all have. The clients do not depend on each other, so a test of `@millrace/client` compares
 * these lists with their tables. `bootstrapControllers` is missing on purpose: only an admin client can work with that address.
 */
export const optionNames: Readonly<Record<ClientKind, readonly string[]>> = {
  producer: words(`acks enableIdempotence lingerMs batchSize maxRequestSize compression compressionLevel deliveryTimeoutMs retries
    maxInFlightRequestsPerConnection bufferMemory maxBlockMs metadataMaxIdleMs partitioner partitionerIgnoreKeys
    partitionerAdaptivePartitioningEnable partitionerAvailabilityTimeoutMs keySerializer valueSerializer onError transactionalId
    transactionTimeoutMs`),
  consumer: words(`groupId groupInstanceId groupProtocol groupRemoteAssignor autoOffsetReset enableAutoCommit autoCommitIntervalMs
    sessionTimeoutMs heartbeatIntervalMs maxPollIntervalMs fetchMinBytes fetchMaxWaitMs fetchMaxBytes maxPartitionFetchBytes maxPollRecords
    isolationLevel partitionAssignors allowAutoCreateTopics excludeInternalTopics clientRack checkCrcs defaultApiTimeoutMs rebalanceListener
    streamsGroup`),
  shareConsumer: words(`groupId shareAcknowledgementMode shareAcquireMode assumedConfigs acknowledgementCommitCallback maxPollRecords
    maxPollIntervalMs fetchMinBytes fetchMaxWaitMs fetchMaxBytes allowAutoCreateTopics clientRack checkCrcs`),
  admin: ['defaultApiTimeoutMs'],
};

/** `checkOptions`, which also accepts the options of the clients in `others`. @throws TypeError naming the option */
export function checkSharedOptions<Options>(
  caller: string,
  options: unknown,
  table: OptionTable<Options>,
  others: readonly ClientKind[] = ['producer', 'consumer', 'shareConsumer', 'admin'],
): void {
  checkSupported(caller, options);
  const rest = Object.entries(options as object).filter(([name]) => !others.some((kind) => optionNames[kind].includes(name)));
  checkOptions(caller, Object.fromEntries(rest), table);
}

function words(text: string): string[] {
  return text.split(/\s+/);
}
