/** The topic of the schemas: how it is created, and which existing ones are refused. */
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { ensureSchemasTopic, type SchemasTopic } from '../src/store/schemas-topic.js';

const LAG = 'min.compaction.lag.ms';
const THIRTY_DAYS = '2592000000';
const LARGE = 5_000_000;

interface Cluster {
  /** 0 if the topic does not exist. */
  partitions?: number;
  configs?: Record<string, string>;
  /** The errors of the next creations. */
  refusals?: number[];
  forbids?: 'describe' | 'alter';
}

/** Returns the settings of the topic afterwards, and the warnings. */
async function ensured(
  { partitions = 1, configs = { 'cleanup.policy': 'compact' }, refusals = [], forbids }: Cluster,
  wanted: Partial<SchemasTopic> = {},
) {
  const stored = partitions === 0 ? {} : { ...configs };
  const errorOf = (code?: number): KafkaError | null => (code === undefined ? null : new KafkaError(code, 'refused'));
  const denial = (operation: string) => errorOf(forbids === operation ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : undefined);
  const admin = {
    describeCluster: async () => ({ brokers: [1] }),
    describeTopics: async () => [
      { error: errorOf(partitions === 0 ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : undefined), partitions: { length: partitions } },
    ],
    describeConfigs: async () => [
      {
        error: denial('describe'),
        configs: Object.entries(stored).map(([name, value]) => ({ name, value, source: 'DYNAMIC_TOPIC_CONFIG' })),
      },
    ],
    async createTopics([topic]) {
      const error = errorOf(refusals.shift());
      if (error === null) Object.assign(stored, topic.configs);
      return [{ error }];
    },
    async alterConfigs([{ changes }]) {
      if (forbids !== 'alter') stored[changes[0].name] = changes[0].value;
      return [{ error: denial('alter') }];
    },
  };
  const warnings: string[] = [];
  const logger = { info() {}, warn: (message: string) => void warnings.push(message.split(' ').slice(0, 4).join(' ')) };
  const topic = { topic: '_schemas', replicationFactor: 1, configs: {}, skipsValidation: false, maxRequestSize: 1_048_576, ...wanted };
  await ensureSchemasTopic(admin as never, topic, logger as never);
  return [stored, warnings];
}

const compact = { 'cleanup.policy': 'compact' };
const protectedTopic = { ...compact, [LAG]: THIRTY_DAYS };
const UNPROTECTED = 'Compaction can remove an';

test.each<[string, Cluster, Partial<SchemasTopic>, object, string[]]>([
  ['a missing topic', { partitions: 0 }, {}, protectedTopic, []],
  [
    'a missing topic for large schemas',
    { partitions: 0 },
    { maxRequestSize: LARGE },
    { ...protectedTopic, 'max.message.bytes': '5000000' },
    [],
  ],
  ['a missing topic with a short lag', { partitions: 0 }, { configs: { [LAG]: '5' } }, { ...compact, [LAG]: '5' }, [UNPROTECTED]],
  ['a policy against the lag', { partitions: 0, refusals: [ErrorCode.POLICY_VIOLATION], forbids: 'alter' }, {}, compact, [UNPROTECTED]],
  ['a topic without a lag', {}, {}, protectedTopic, []],
  ['a lag of its own', { configs: { ...compact, [LAG]: '86400000' } }, {}, { ...compact, [LAG]: '86400000' }, []],
  ['a topic that is too small for large schemas', {}, { maxRequestSize: LARGE }, protectedTopic, ['the topic refuses schemas']],
  [
    'a small topic and the default size',
    { configs: { ...compact, 'max.message.bytes': '9' } },
    {},
    { ...protectedTopic, 'max.message.bytes': '9' },
    [],
  ],
  ['a topic that may not be described', { forbids: 'describe' }, {}, compact, ['cannot read the config', UNPROTECTED]],
  ['two partitions without validation', { partitions: 2 }, { skipsValidation: true }, protectedTopic, []],
])('starts with %s', async (_, cluster, wanted, configs, warnings) => {
  expect(await ensured(cluster, wanted)).toEqual([configs, warnings]);
});

test.each<[string, Cluster]>([
  ['cannot create topic _schemas: refused', { partitions: 0, refusals: [ErrorCode.TOPIC_AUTHORIZATION_FAILED] }],
  ['has 2 partitions, but must have exactly 1', { partitions: 2 }],
  ['has cleanup.policy=compact,delete, which would lose schemas', { configs: { 'cleanup.policy': 'compact,delete' } }],
])('refuses to start with: %s', async (message, cluster) => {
  await expect(ensured(cluster)).rejects.toThrow(message);
});
