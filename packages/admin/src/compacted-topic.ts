/** Finds and creates the compacted topics in which the registry and Connect keep their state. */
import { resultsOf } from './results-of.js';
import type { Logger } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import type { Admin, ItemResult, NewTopic, TopicDescription } from './index.js';
import { possibleReplicas } from './replication-factors.js';

/** Returns null if the topic does not exist. @throws KafkaError */
export async function existingTopic(admin: Admin, topic: string): Promise<TopicDescription | null> {
  const found = (await admin.describeTopics([topic]))[0]!;
  if (found.error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null;
  if (found.error !== null) throw found.error;
  return found;
}

/** `possibleReplicas` chooses its factor. It is no error if another instance creates it at the same time. */
export async function createCompactedTopic(
  admin: Admin,
  {
    topic,
    partitions,
    replicationFactor: configured,
    configs,
  }: Omit<NewTopic, 'replicationFactor'> & { readonly replicationFactor: number | null },
  logger: Logger,
): Promise<ItemResult & { readonly replicationFactor: number }> {
  const replicationFactor = await possibleReplicas(admin, [topic], configured, logger);
  const compacted = { ...configs, 'cleanup.policy': 'compact' };
  const { error } = (await resultsOf(admin.createTopics([{ topic, partitions, replicationFactor, configs: compacted }])))[0]!;
  return { replicationFactor, error: error?.code === ErrorCode.TOPIC_ALREADY_EXISTS ? null : error };
}
