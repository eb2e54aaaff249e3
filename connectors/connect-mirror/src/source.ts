/** Copies the records of topics with their partitions, keys, headers and timestamps, and keeps the topics themselves alike. */
import type { Acl, Admin, ConfigDescription, ItemResult } from '@millrace/admin';
import { defaultReplicas, possibleReplicas, registeredBrokers, resultsOf } from '@millrace/admin/internal';
import { defineSource, type SourceConnector, type SourceContext, type SourceRecord } from '@millrace/connect';
import { deletedOffsets } from '@millrace/connect/internal';
import type { Consumer, ConsumerRecord } from '@millrace/consumer';
import { ErrorCode, partitionKey, type TopicPartition } from '@millrace/network-client';
import { MirrorMetrics } from './metrics.js';
import { MissedTombstones } from './missed-tombstones.js';
import { OffsetSyncs } from './offset-syncs.js';
import { clientProperties, Clients, clusterOptions, ensureCompactedTopic, nameFilter, topicFilterOptions } from './options.js';
import { replicationPolicy, type ReplicationPolicy } from './replication-policy.js';
import { Chores } from './chores.js';
import { check, patternProblems, unsupported } from './option-rules.js';

const seconds = (value: number, doc: string) => ({ type: 'LONG', default: value, check: '[1,...]', importance: 'LOW', doc }) as const;
const isOn = (doc: string) => ({ type: 'BOOLEAN', default: true, importance: 'LOW', doc }) as const;

const options = {
  ...clusterOptions,
  ...topicFilterOptions,
  'config.properties.exclude': {
    type: 'LIST',
    default:
      'follower\\.replication\\.throttled\\.replicas, leader\\.replication\\.throttled\\.replicas, message\\.timestamp\\.difference\\.max\\.ms, message\\.timestamp\\.type, unclean\\.leader\\.election\\.enable, min\\.insync\\.replicas',
    importance: 'HIGH',
    doc: 'Settings of topics that are not copied, by name or pattern.',
  },
  'replication.factor': {
    type: 'INT',
    default: null,
    importance: 'LOW',
    doc: 'The replication factor of new topics in the target cluster. It is reduced to the number of brokers. If unset, it is the default of that cluster, and at least 2.',
  },
  'refresh.topics.enabled': isOn('Whether to discover new topics and partitions.'),
  'refresh.topics.interval.seconds': seconds(600, 'How often to check for new topics and partitions.'),
  'sync.topic.configs.enabled': isOn('Whether topic configurations are synced from the source.'),
  'sync.topic.configs.interval.seconds': seconds(600, 'How often the settings are compared.'),
  'sync.topic.acls.enabled': isOn(
    'Whether topic ACLs are synced from the source, except those that allow writing. An ACL that allows `All` is copied as `Read`.',
  ),
  'sync.topic.acls.interval.seconds': seconds(600, 'How often the ACLs are copied.'),
  'emit.offset-syncs.enabled': isOn('Whether the offsets of both clusters are recorded, which checkpoints need.'),
  'offset-syncs.topic.replication.factor': {
    type: 'SHORT',
    default: null,
    importance: 'LOW',
    doc: 'The replication factor of the offset-syncs topic. It is reduced to the number of brokers. If unset, it is one replica on each machine, up to three.',
  },
  'offset.lag.max': { type: 'LONG', default: 100, importance: 'LOW', doc: 'The number of records between two offset syncs.' },
  'heartbeats.replication.enabled': isOn('Whether heartbeats are copied even if `topics` does not name them.'),
} as const;

type Context = SourceContext<typeof options>;

const POLL_TIMEOUT_MS = 1_000;
const POSITIONS_INTERVAL_MS = 500;
const FLUSH_SYNCS_SECONDS = 10;
/** The consumer delays a failed partition by itself, and a longer wait here would hold up the others. */
const POLL_RETRY_MS = 10;

export const mirrorSource: SourceConnector = defineSource({
  name: 'org.apache.kafka.connect.mirror.MirrorSourceConnector',
  version: '4.4.0',
  unsupported,
  check(given, config) {
    check(given, config);
    return patternProblems(given, ['topics', 'topics.exclude', 'config.properties.exclude']);
  },
  options,
  // Otherwise aborted records of the source would become committed ones.
  isExactlyOnce: (config) => clientProperties(config, 'source', 'consumer')['isolation.level']?.trim().toLowerCase() !== 'read_uncommitted',
  tasks: ({ enabled }, maxTasks) =>
    Array.from({ length: enabled ? maxTasks : 0 }, (_, task) => ({ 'task.index': String(task), 'task.count': String(maxTasks) })),
  read: (context) => new Mirror(context).read(),
  checkOffset(_options, { cluster, topic, partition }, offset) {
    if (typeof cluster !== 'string' || typeof topic !== 'string' || typeof partition !== 'number')
      throw new Error("Partitions of MirrorMaker are { cluster: 'primary', topic: 'orders', partition: 0 }");
    if (offset !== null && (typeof offset['offset'] !== 'number' || offset['offset'] < 0))
      throw new Error('Offsets of MirrorMaker are { offset: 42 }, the last record that is copied');
  },
});

class Mirror {
  readonly #context: Context;
  readonly #policy: ReplicationPolicy;
  readonly #isIncluded: (topic: string) => boolean;
  readonly #isCopiedSetting: (name: string) => boolean;
  readonly #source: Admin;
  readonly #target: Admin;
  readonly #consumer: Consumer;
  readonly #syncs: OffsetSyncs | null;
  readonly #chores: Chores;
  readonly #missed: MissedTombstones;
  readonly #assigned = new Set<string>();
  /** The offset after the last one that was yielded or stored, by partition. */
  readonly #next = new Map<string, TopicPartition & { offset: number }>();
  /** The user has set `auto.offset.reset`, and so has said where the copy goes on behind deleted records. */
  readonly #acceptsGaps: boolean;
  /** The `missedOffsets` of the consumer at the last check. */
  #missedOffsets = 0;
  #positionsAtMs = 0;

  constructor(context: Context) {
    const { options: given } = context;
    const clients = new Clients(context);
    const location = given['offset-syncs.topic.location'] as 'source' | 'target';
    this.#context = context;
    this.#chores = new Chores(context);
    this.#policy = replicationPolicy(given);
    this.#isIncluded = nameFilter(given.topics, given['topics.exclude']);
    this.#isCopiedSetting = nameFilter(['.*'], given['config.properties.exclude']);
    this.#source = clients.admin('source');
    this.#missed = new MissedTombstones(this.#source, (message) => context.logger.warn(message));
    this.#target = clients.admin('target');
    this.#consumer = clients.consumer('source');
    this.#acceptsGaps = 'auto.offset.reset' in clientProperties(context.config, 'source', 'consumer');
    if (given['emit.offset-syncs.enabled']) {
      const producer = clients.producer(location);
      const topic = this.#policy.offsetSyncsTopic(location === 'source' ? given['target.cluster.alias'] : given['source.cluster.alias']);
      this.#syncs = new OffsetSyncs(producer, topic, given['offset.lag.max'], context.logger);
    } else this.#syncs = null;
  }

  async *read(): AsyncGenerator<readonly SourceRecord[]> {
    const { options: given, signal, platform, onWritten, config } = this.#context;
    const stop = (): void => this.#consumer.wakeup();
    signal.addEventListener('abort', stop);
    using metrics = new MirrorMetrics(this.#context);
    const onCopied = (record: SourceRecord, offset: number): void => {
      const { sourcePartition, sourceOffset } = record;
      if (!signal.aborted) metrics.onWritten(record);
      this.#syncs?.onCopied(
        { topic: String(sourcePartition?.['topic']), partition: Number(sourcePartition?.['partition']) },
        Number(sourceOffset?.['offset']),
        offset,
      );
    };
    // Records are still acknowledged after this generator has ended. The next task starts behind them, and cannot write their offsets.
    onWritten(onCopied, async () => this.#syncs?.close());
    const isFirstTask = (config['task.index'] ?? '0') === '0';
    const refreshSeconds = given['refresh.topics.enabled'] ? given['refresh.topics.interval.seconds'] : Infinity;
    this.#chores.add('look for topics', refreshSeconds, () => this.#refreshTopics());
    if (isFirstTask && given['sync.topic.configs.enabled'])
      this.#chores.add('copy the settings of topics', given['sync.topic.configs.interval.seconds'], () => this.#syncConfigs());
    if (isFirstTask && given['sync.topic.acls.enabled'])
      this.#chores.add('copy ACLs; sync.topic.acls.enabled=false turns that off', given['sync.topic.acls.interval.seconds'], () =>
        this.#syncAcls(),
      );
    // While other partitions are busy, no poll is empty, and the end of a quiet partition would stay unknown.
    this.#chores.add('write the offsets of copies', FLUSH_SYNCS_SECONDS, async () => this.#syncs?.flush());
    try {
      await this.#prepareSyncs();
      while (!signal.aborted) {
        await this.#chores.runDue();
        const records = this.#assigned.size === 0 ? (await this.#context.sleep(POLL_TIMEOUT_MS), []) : await this.#poll();
        const nowMs = platform.clock.now();
        for (const record of records) metrics.onRead(record, nowMs);
        if (records.length > 0) yield records;
        else this.#syncs?.flush();
        const passed = this.#passedOffsets();
        if (passed.length > 0) yield passed;
      }
    } finally {
      signal.removeEventListener('abort', stop);
      await Promise.all([this.#consumer.close(), this.#source.close(), this.#target.close()]);
    }
  }

  async #prepareSyncs(): Promise<void> {
    const { options: given } = this.#context;
    if (this.#syncs === null) return;
    const admin = given['offset-syncs.topic.location'] === 'source' ? this.#source : this.#target;
    const { topic } = this.#syncs;
    await this.#chores.retryOutages(`create topic ${topic}`, () =>
      ensureCompactedTopic(admin, topic, given['offset-syncs.topic.replication.factor'], this.#context.logger),
    );
  }

  async #poll(): Promise<readonly SourceRecord[]> {
    // A cluster that is away must not end the task.
    const { records } = await this.#consumer.poll({ timeoutMs: POLL_TIMEOUT_MS }).catch(async (error: Error) => {
      this.#chores.warn('read from the source cluster', error);
      await this.#context.sleep(POLL_RETRY_MS);
      return { records: [] };
    });
    if (this.#mayHaveGap) await this.#chores.retryOutages('look for deleted records', () => this.#checkGaps());
    // The stop may have ended the check.
    if (this.#context.signal.aborted) return [];
    await this.#missed.check(records, this.#context.platform.clock.now());
    for (const { topic, partition, offset } of records)
      this.#next.set(partitionKey(topic, partition), { topic, partition, offset: offset + 1 });
    return records.map((record) => this.#copy(record));
  }

  get #mayHaveGap(): boolean {
    return !this.#acceptsGaps && this.#consumer.missedOffsets > this.#missedOffsets;
  }

  /** @throws Error if records were deleted before they were copied, unless the connector tolerates errors */
  async #checkGaps(): Promise<void> {
    const { config, options: given, reportDamage } = this.#context;
    this.#missedOffsets = this.#consumer.missedOffsets;
    const gaps = await deletedOffsets(this.#consumer, [...this.#next.values()]);
    if (gaps.length === 0) return;
    if (config['errors.tolerance']?.trim() !== 'all')
      throw new Error(
        `The source cluster deleted ${gaps.map(({ text }) => text).join(', ')} before they were copied. To go on without them, set ` +
          `${given['source.cluster.alias']}.consumer.auto.offset.reset=earliest in mm2.properties, or source.consumer.auto.offset.reset=earliest in a connector.`,
      );
    for (const { topic, text } of gaps)
      void reportDamage?.(
        `deleted records of ${topic}`,
        `The source cluster deleted ${text} before they were copied, so the copy lacks them.`,
      );
  }

  /** Stores the offsets of transaction markers and aborted records, whose deletion would otherwise look like a gap. */
  #passedOffsets(): SourceRecord[] {
    const { platform, signal } = this.#context;
    const nowMs = platform.clock.monotonic();
    if (nowMs < this.#positionsAtMs || this.#mayHaveGap || signal.aborted) return [];
    this.#positionsAtMs = nowMs + POSITIONS_INTERVAL_MS;
    return this.#consumer.consumedOffsets().flatMap(({ topic, partition, offset }) => {
      const next = this.#next.get(partitionKey(topic, partition));
      if (next === undefined || offset <= next.offset) return [];
      next.offset = offset;
      return [{ topic: '', isOffsetOnly: true, sourcePartition: this.#place(next), sourceOffset: { offset: offset - 1 } }];
    });
  }

  #copy({ topic, partition, offset, key, value, timestamp, headers }: ConsumerRecord): SourceRecord {
    return {
      topic: this.#policy.remoteTopic(this.#context.options['source.cluster.alias'], topic),
      partition,
      key,
      value,
      timestamp: timestamp < 0 ? null : timestamp,
      headers: headers.map((header) => ({ key: header.key, schema: null, value: header.value })),
      sourcePartition: this.#place({ topic, partition }),
      sourceOffset: { offset },
    };
  }

  #place({ topic, partition }: TopicPartition): { cluster: string; partition: number; topic: string } {
    return { cluster: this.#context.options['source.cluster.alias'], partition, topic };
  }

  /** Whether a topic is copied: never one that came from the target. */
  #isCopied(topic: string): boolean {
    const policy = this.#policy;
    const isWanted = this.#isIncluded(topic) || (this.#context.options['heartbeats.replication.enabled'] && policy.isHeartbeats(topic));
    if (!isWanted || policy.isInternal(topic)) return false;
    for (let name = topic; ; name = policy.upstreamTopic(name)) {
      const source = policy.sourceOf(name);
      if (source === this.#context.options['target.cluster.alias']) return false;
      if (source === null || policy.upstreamTopic(name) === name) return true;
    }
  }

  /** The topics that are copied, with their numbers of partitions. */
  async #sourceTopics(): Promise<Map<string, number>> {
    const names = (await this.#source.listTopics()).map(({ topic }) => topic).filter((topic) => this.#isCopied(topic));
    if (names.length === 0) return new Map();
    const found = await this.#source.describeTopics(names);
    return new Map(found.flatMap(({ topic, partitions, error }) => (error === null ? [[topic, partitions.length]] : [])));
  }

  /** Creates missing topics and partitions in the target cluster, and reads those of this task. Returns whether all exist. */
  async #refreshTopics(): Promise<boolean> {
    const { config, offsetOf, logger } = this.#context;
    const [task, tasks] = [Number(config['task.index'] ?? 0), Number(config['task.count'] ?? 1)];
    const topics = await this.#sourceTopics();
    const ready = await this.#createTopics(topics);
    const isComplete = Array.from(topics).every(([topic, count]) => (ready.get(topic) ?? 0) >= count);
    const own = Array.from(topics, ([topic, count]) => Array.from({ length: count }, (_, partition) => ({ topic, partition })))
      .flat()
      // A record for a partition that the target lacks would block the producer of all topics.
      .filter(({ topic, partition }) => partition < (ready.get(topic) ?? 0) || this.#assigned.has(partitionKey(topic, partition)))
      // By name, so that a new topic moves no partition to another task.
      .filter(({ topic, partition }) => (hashOf(topic) + partition) % tasks === task);
    const added = own.filter(({ topic, partition }) => !this.#assigned.has(partitionKey(topic, partition)));
    if (added.length === 0 && own.length === this.#assigned.size) return isComplete;
    this.#consumer.assign(own);
    this.#assigned.clear();
    for (const { topic, partition } of own) this.#assigned.add(partitionKey(topic, partition));
    for (const key of this.#next.keys()) if (!this.#assigned.has(key)) this.#next.delete(key);
    for (const partition of added) {
      const copied = offsetOf(this.#place(partition))?.['offset'];
      if (typeof copied !== 'number') continue;
      this.#consumer.seek(partition, copied + 1);
      this.#next.set(partitionKey(partition.topic, partition.partition), { ...partition, offset: copied + 1 });
      this.#missed.resume(partition, copied);
    }
    await this.#missed.prepare(added.map(({ topic }) => topic));
    logger.info('copying partitions', { partitions: own.length, added: added.length });
    return isComplete;
  }

  /** Returns how many partitions the copy of each topic is known to have. */
  async #createTopics(topics: ReadonlyMap<string, number>): Promise<Map<string, number>> {
    if (topics.size === 0) return new Map();
    const names = this.#remoteNames(topics.keys());
    const found = await this.#target.describeTopics([...names.values()]);
    const counts = new Map(found.flatMap(({ topic, partitions, error }) => (error === null ? [[topic, partitions.length]] : [])));
    const wanted = new Map(Array.from(names, ([topic, remote]) => [remote, topics.get(topic)!]));
    const denied = new Set(found.flatMap(({ topic, error }) => (error?.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED ? [topic] : [])));
    for (const { topic, error } of found) if (denied.has(topic)) this.#chores.warn(`copy to topic ${topic}`, error!);
    const note = (results: readonly (ItemResult & { readonly topic: string })[], what: string, lostRace: number): void => {
      for (const { topic, error } of results) {
        if (error === null) counts.set(topic, wanted.get(topic)!);
        // Another task may have been faster. Then the next attempt finds its partitions.
        else if (error.code !== lostRace) this.#chores.warn(`${what} ${topic}, so records are not copied${adviceFor(error)}`, error);
      }
    };
    const missing = Array.from(names).filter(([, remote]) => !counts.has(remote) && !denied.has(remote));
    if (missing.length > 0) {
      const replicationFactor = await this.#replicasOf(missing.map(([, remote]) => remote));
      const settings = new Map(
        (
          await this.#configsOf(
            this.#source,
            missing.map(([topic]) => topic),
          )
        ).map((found) => [found.name, found]),
      );
      const created = await resultsOf(
        this.#target.createTopics(
          missing.map(([topic, remote]) => ({
            topic: remote,
            partitions: topics.get(topic)!,
            replicationFactor,
            configs: Object.fromEntries(this.#ownSettings(settings.get(topic))),
          })),
        ),
      );
      note(created, 'create topic', ErrorCode.TOPIC_ALREADY_EXISTS);
    }
    const grown = Array.from(wanted, ([topic, totalCount]) => ({ topic, totalCount })).filter(
      ({ topic, totalCount }) => (counts.get(topic) ?? Infinity) < totalCount,
    );
    if (grown.length > 0)
      note(await resultsOf(this.#target.createPartitions(grown)), 'add partitions to topic', ErrorCode.INVALID_PARTITIONS);
    return new Map(Array.from(names, ([topic, remote]) => [topic, counts.get(remote) ?? 0]));
  }

  /** With fewer replicas than the target's other topics, its `min.insync.replicas` would stop writes to a copy at each restart of a broker. */
  async #replicasOf(remotes: readonly string[]): Promise<number> {
    const { options, logger } = this.#context;
    const factor = options['replication.factor'];
    if (factor !== null) return possibleReplicas(this.#target, remotes, factor, logger);
    const byDefault = await defaultReplicas(this.#target, remotes[0]!);
    if (byDefault === null) return possibleReplicas(this.#target, remotes, null, logger);
    return byDefault > 1 ? byDefault : Math.min(2, await registeredBrokers(this.#target));
  }

  #remoteNames(topics: Iterable<string>): Map<string, string> {
    return new Map(Array.from(topics, (topic) => [topic, this.#policy.remoteTopic(this.#context.options['source.cluster.alias'], topic)]));
  }

  async #configsOf(admin: Admin, topics: readonly string[]): Promise<ConfigDescription[]> {
    const found = await admin.describeConfigs(topics.map((name) => ({ type: 'topic', name })));
    for (const { name, error } of found)
      if (error !== null && error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        this.#chores.warn(`read the settings of topic ${name}`, error);
    return found;
  }

  /** The settings that were made for the topic itself. */
  #ownSettings(found: ConfigDescription | undefined): Map<string, string> {
    const own = (found?.configs ?? []).filter(
      ({ name, source, value, isReadOnly, isSensitive }) =>
        source === 'DYNAMIC_TOPIC_CONFIG' && value !== null && !isReadOnly && !isSensitive && this.#isCopiedSetting(name),
    );
    return new Map(own.map(({ name, value }) => [name, value!]));
  }

  async #syncConfigs(): Promise<void> {
    const names = this.#remoteNames((await this.#sourceTopics()).keys());
    if (names.size === 0) return;
    const [sources, targets] = await Promise.all([
      this.#configsOf(this.#source, [...names.keys()]),
      this.#configsOf(this.#target, [...names.values()]),
    ]);
    const copies = targets.filter(({ error }) => error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const current = new Map(copies.map((found) => [found.name, this.#ownSettings(found)]));
    const changes = sources.flatMap((found) => {
      // Settings that could not be read would count as removed, and the copy would lose its retention.
      if (found.error !== null) return [];
      const name = names.get(found.name)!;
      const [wanted, existing] = [this.#ownSettings(found), current.get(name)];
      if (existing === undefined) return [];
      const changes = [
        ...Array.from(wanted, ([setting, value]) => ({ name: setting, value })).filter(
          (change) => existing.get(change.name) !== change.value,
        ),
        ...[...existing.keys()].filter((setting) => !wanted.has(setting)).map((setting) => ({ name: setting })),
      ];
      return changes.length === 0 ? [] : [{ type: 'topic' as const, name, changes }];
    });
    for (const { name, error } of changes.length === 0 ? [] : await resultsOf(this.#target.alterConfigs(changes)))
      if (error !== null) this.#chores.warn(`change the settings of topic ${name}${adviceFor(error)}`, error);
  }

  /** Consumers may do in the target what they may do in the source. Nobody but MirrorMaker should write there. */
  async #syncAcls(): Promise<void> {
    let acls: readonly Acl[];
    try {
      acls = await this.#source.describeAcls({ resourceType: 'topic', patternType: 'literal' });
    } catch (error) {
      if ((error as { readonly code?: unknown }).code === ErrorCode.SECURITY_DISABLED) return;
      throw error;
    }
    const copied = acls
      .filter(
        ({ resourceName, permission, operation }) => this.#isCopied(resourceName) && !(permission === 'allow' && operation === 'write'),
      )
      .map((acl) => ({
        ...acl,
        resourceName: this.#policy.remoteTopic(this.#context.options['source.cluster.alias'], acl.resourceName),
        operation: acl.permission === 'allow' && acl.operation === 'all' ? ('read' as const) : acl.operation,
      }));
    const failed = copied.length === 0 ? undefined : (await resultsOf(this.#target.createAcls(copied))).find(({ error }) => error !== null);
    if (failed !== undefined) throw failed.error!;
  }
}

function adviceFor({ code }: { readonly code: number }): string {
  return code === ErrorCode.INVALID_CONFIG ? '; add the setting that the target refuses to config.properties.exclude' : '';
}

function hashOf(text: string): number {
  let hash = 0;
  for (const character of text) hash = (hash * 31 + character.codePointAt(0)!) >>> 0;
  return hash;
}
