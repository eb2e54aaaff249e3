/** Creates the topic if it is missing, and refuses a topic that would lose schemas. */
import type { Admin } from '@millrace/admin';
import type { Logger } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol';
import { storeFailed } from '../core/registry-error.js';

export interface SchemasTopic {
  readonly topic: string;
  readonly replicationFactor: number;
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
  const [found] = await admin.describeTopics([wanted.topic]);
  if (found?.error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) await createTopic(admin, wanted, logger);
  else if (found?.error !== null && found !== undefined) throw found.error;
  else if (!wanted.skipsValidation) await validate(admin, wanted, found?.partitions.length ?? 0, logger);
}

async function createTopic(
  admin: Admin,
  { topic, replicationFactor, configs, maxRequestSize }: SchemasTopic,
  logger: Logger,
): Promise<void> {
  const { brokers } = await admin.describeCluster();
  const factor = Math.min(replicationFactor, brokers.length);
  if (factor < replicationFactor)
    logger.warn('the topic gets fewer replicas than configured, because there are not enough brokers', {
      topic,
      configured: replicationFactor,
      brokers: brokers.length,
    });
  const [created] = await admin.createTopics([
    {
      topic,
      partitions: 1,
      replicationFactor: factor,
      configs: {
        ...(maxRequestSize > DEFAULT_MAX_MESSAGE_BYTES ? { 'max.message.bytes': String(maxRequestSize) } : {}),
        ...configs,
        'cleanup.policy': 'compact',
      },
    },
  ]);
  // Another instance may have created it at the same time.
  if (created?.error !== null && created?.error.code !== ErrorCode.TOPIC_ALREADY_EXISTS)
    throw storeFailed(`cannot create topic ${topic}: ${created?.error.message}`, created?.error);
  logger.info('created the topic', { topic, replicationFactor: factor });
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
