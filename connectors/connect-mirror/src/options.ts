/** What the three connectors have in common: options, filters and clients for both clusters. */
import { translateJavaPattern } from '@millrace/config/patterns';
import { Admin, type AdminOptions } from '@millrace/admin';
import { adminOptionTable, createCompactedTopic } from '@millrace/admin/internal';
import type { Config, TaskContext } from '@millrace/connect';
import { clientOptionsOf } from '@millrace/connect/internal';
import { Consumer, type ConsumerOptions } from '@millrace/consumer';
import { consumerOptionTable } from '@millrace/consumer/internal';
import { ErrorCode } from '@millrace/network-client';
import type { Logger, Platform } from '@millrace/platform';
import { Producer, type ProducerOptions } from '@millrace/producer';
import { producerOptionTable } from '@millrace/producer/internal';
import { RE2JS } from 're2js';

export const clusterOptions = {
  'source.cluster.alias': { type: 'STRING', importance: 'HIGH', doc: 'The name of the source cluster.' },
  'target.cluster.alias': { type: 'STRING', default: 'target', importance: 'HIGH', doc: 'The name of the target cluster.' },
  'source.cluster.bootstrap.servers': {
    type: 'LIST',
    importance: 'HIGH',
    doc: 'The brokers of the source cluster. More settings of its clients begin with `source.cluster.`.',
  },
  'target.cluster.bootstrap.servers': {
    type: 'LIST',
    importance: 'HIGH',
    doc: 'The brokers of the target cluster. More settings of its clients begin with `target.cluster.`.',
  },
  'replication.policy.class': {
    type: 'STRING',
    default: 'org.apache.kafka.connect.mirror.DefaultReplicationPolicy',
    importance: 'LOW',
    doc: '`DefaultReplicationPolicy` adds the name of the source to topics, `IdentityReplicationPolicy` keeps their names.',
  },
  'replication.policy.separator': {
    type: 'STRING',
    default: '.',
    importance: 'LOW',
    doc: 'The separator between the source alias and the topic name.',
  },
  'replication.policy.internal.topic.separator.enabled': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: "Whether the names of MirrorMaker's own topics have this separator too, or a dot.",
  },
  'admin.timeout.ms': {
    type: 'LONG',
    default: 60_000,
    check: '[1,...]',
    importance: 'LOW',
    doc: 'How long a request about topics or groups may take.',
  },
  'offset-syncs.topic.location': {
    type: 'STRING',
    default: 'source',
    check: '[source, target]',
    importance: 'LOW',
    doc: 'The cluster that stores the offset-syncs topic.',
  },
} as const;

export const topicFilterOptions = {
  enabled: {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: 'Whether the connector has tasks. In `mm2.properties` the default is false.',
  },
  topics: { type: 'LIST', default: '.*', importance: 'HIGH', doc: 'The topics to copy, by name or pattern.' },
  'topics.exclude': {
    type: 'LIST',
    default: 'mm2.*\\.internal, .*\\.replica, __.*',
    importance: 'HIGH',
    doc: 'Topics to leave out, by name or pattern.',
  },
} as const;

/** Patterns come from users, so they run in linear time. */
export function nameFilter(include: readonly string[], exclude: readonly string[] = []): (name: string) => boolean {
  const [included, excluded] = [include, exclude].map((patterns) =>
    patterns.flatMap((pattern) => (pattern.trim() === '' ? [] : [RE2JS.compile(translateJavaPattern(pattern.trim(), 're2').source)])),
  ) as [RE2JS[], RE2JS[]];
  return (name) => included.some((pattern) => pattern.matches(name)) && !excluded.some((pattern) => pattern.matches(name));
}

/** Clients of the source and the target cluster, with the settings of `mm2.properties`. */
export class Clients {
  readonly #config: Config;
  readonly #platform: Platform;
  readonly #adminTimeoutMs: number;

  constructor({ config, options, platform }: Pick<TaskContext<typeof clusterOptions>, 'config' | 'options' | 'platform'>) {
    this.#adminTimeoutMs = options['admin.timeout.ms'];
    this.#config = config;
    this.#platform = platform;
  }

  admin(side: 'source' | 'target'): Admin {
    return new Admin({
      defaultApiTimeoutMs: this.#adminTimeoutMs,
      ...clientOptionsOf<AdminOptions>(adminOptionTable, clientProperties(this.#config, side, 'admin')),
      platform: this.#platform,
    });
  }

  consumer(side: 'source' | 'target'): Consumer {
    return new Consumer({
      autoOffsetReset: 'earliest',
      allowAutoCreateTopics: true,
      ...clientOptionsOf<ConsumerOptions>(consumerOptionTable, clientProperties(this.#config, side, 'consumer')),
      platform: this.#platform,
      enableAutoCommit: false,
    });
  }

  producer(side: 'source' | 'target'): Producer {
    return new Producer({
      batchSize: 16_384,
      lingerMs: 5,
      ...clientOptionsOf<ProducerOptions>(producerOptionTable, clientProperties(this.#config, side, 'producer')),
      platform: this.#platform,
    });
  }
}

/** The settings of one client. Later prefixes win. */
export function clientProperties(config: Config, side: 'source' | 'target', kind: 'admin' | 'consumer' | 'producer'): Config {
  const prefixes = [`${side}.cluster.`, `${kind}.`, `${side}.${kind}.`];
  return Object.fromEntries(
    prefixes.flatMap((prefix) =>
      Object.entries(config).flatMap(([name, value]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [])),
    ),
  );
}

/** Creates a topic for the last record of each key, unless it exists. */
export async function ensureCompactedTopic(admin: Admin, topic: string, replicationFactor: number | null, logger: Logger): Promise<void> {
  const [found] = await admin.describeTopics([topic]);
  if (found?.error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return;
  const { error } = await createCompactedTopic(admin, { topic, partitions: 1, replicationFactor }, logger);
  if (error !== null) throw error;
}
