/** Creates the topic if it is missing, and refuses a topic that would lose schemas. */
import type { Admin } from '@millrace/admin';
import { createCompactedTopic, existingTopic } from '@millrace/admin/internal';
import type { Logger } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { storeFailed } from '../core/registry-error.js';
import { COMPACTION_LAG, COMPACTION_LAG_MS, ensureCompactionLag } from './compaction-lag.js';

export interface SchemasTopic {
  readonly topic: string;
  /** Null if it is not set. */
  readonly replicationFactor: number | null;
  /** `kafkastore.topic.config.*` */
  readonly configs: Readonly<Record<string, string>>;
  readonly skipsValidation: boolean;
  /** `kafkastore.max.request.size`: the topic must accept batches of this size. */
  readonly maxRequestSize: number;
}

/** Kafka's default for `max.message.bytes`. */
const DEFAULT_MAX_MESSAGE_BYTES = 1_048_588;

/** @throws RegistryError 50001 if the topic is not suitable; KafkaError and NetworkError */
export async function ensureSchemasTopic(admin: Admin, wanted: SchemasTopic, logger: Logger): Promise<void> {
  const found = await existingTopic(admin, wanted.topic);
  if (found === null) return create(admin, wanted, logger);
  if (!wanted.skipsValidation) await validate(admin, wanted, found.partitions.length, logger);
  await ensureCompactionLag(admin, wanted, logger);
}

async function create(admin: Admin, wanted: SchemasTopic, logger: Logger): Promise<void> {
  const { topic, maxRequestSize } = wanted;
  const configs = { ...(maxRequestSize > DEFAULT_MAX_MESSAGE_BYTES && { 'max.message.bytes': String(maxRequestSize) }), ...wanted.configs };
  const withLag = { [COMPACTION_LAG]: String(COMPACTION_LAG_MS), ...configs };
  let created = await createCompactedTopic(admin, { ...wanted, partitions: 1, configs: withLag }, logger);
  // A lower max.compaction.lag.ms, or the policy of a managed service, can forbid the lag.
  const refusal = created.error;
  const isLagRefused = refusal?.code === ErrorCode.INVALID_CONFIG || refusal?.code === ErrorCode.POLICY_VIOLATION;
  if (isLagRefused) created = await createCompactedTopic(admin, { ...wanted, partitions: 1, configs }, logger);
  const { error, replicationFactor } = created;
  if (error !== null) throw storeFailed(`cannot create topic ${topic}: ${error.message}`, error);
  logger.info('created the topic', { topic, replicationFactor });
  if (isLagRefused || COMPACTION_LAG in wanted.configs) await ensureCompactionLag(admin, wanted, logger);
}

async function validate(admin: Admin, { topic, maxRequestSize }: SchemasTopic, partitions: number, logger: Logger): Promise<void> {
  if (partitions !== 1)
    throw storeFailed(
      `topic ${topic} has ${partitions} partitions, but must have exactly 1: set kafkastore.topic to another name, or recreate it`,
    );
  const [described] = await admin.describeConfigs([{ type: 'topic', name: topic, names: ['cleanup.policy', 'max.message.bytes'] }]);
  if (described === undefined || described.error !== null) {
    logger.warn('cannot read the config of the topic', { topic, error: described?.error?.message });
    return;
  }
  const valueOf = (name: string): string | null | undefined => described.configs.find((config) => config.name === name)?.value;
  const maxMessageBytes = Number(valueOf('max.message.bytes') ?? DEFAULT_MAX_MESSAGE_BYTES);
  if (maxRequestSize > DEFAULT_MAX_MESSAGE_BYTES && maxMessageBytes < maxRequestSize)
    logger.warn('the topic refuses schemas that kafkastore.max.request.size allows; raise its max.message.bytes', {
      topic,
      'max.message.bytes': maxMessageBytes,
      'kafkastore.max.request.size': maxRequestSize,
    });
  const policy = valueOf('cleanup.policy');
  if (policy !== 'compact') throw storeFailed(`topic ${topic} has cleanup.policy=${policy}, which would lose schemas: set it to compact`);
}
