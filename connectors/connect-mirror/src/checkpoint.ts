/** Translates the positions of consumer groups, so that their consumers can go on in the target cluster. */
import type { Admin } from '@millrace/admin';
import { defineSource, type SourceConnector, type SourceContext, type SourceRecord } from '@millrace/connect';
import type { Consumer } from '@millrace/consumer';
import { partitionKey } from '@millrace/network-client';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { MirrorMetrics } from './metrics.js';
import { OffsetTranslation } from './offset-syncs.js';
import { Clients, clusterOptions, ensureCompactedTopic, nameFilter, topicFilterOptions } from './options.js';
import { decodeOffsetSync, encodeCheckpoint, type Checkpoint } from './records.js';
import { replicationPolicy, type ReplicationPolicy } from './replication-policy.js';
import { Chores } from './chores.js';
import { check, patternProblems, unsupported } from './option-rules.js';

const options = {
  ...clusterOptions,
  ...topicFilterOptions,
  groups: { type: 'LIST', default: '.*', importance: 'HIGH', doc: 'The consumer groups whose offsets are replicated, by name or pattern.' },
  'groups.exclude': {
    type: 'LIST',
    default: 'console-consumer-.*, connect-.*, __.*',
    importance: 'HIGH',
    doc: 'Groups to leave out, by name or pattern.',
  },
  'refresh.groups.enabled': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: 'Whether to discover groups that are created after startup.',
  },
  'emit.checkpoints.enabled': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: 'Whether to emit checkpoints with translated group offsets. With `false`, group offsets are not synced either.',
  },
  'emit.checkpoints.interval.seconds': {
    type: 'LONG',
    default: 60,
    check: '[1,...]',
    importance: 'LOW',
    doc: 'How often checkpoints are emitted.',
  },
  'checkpoints.topic.replication.factor': {
    type: 'SHORT',
    default: null,
    importance: 'LOW',
    doc: 'The replication factor of the checkpoints topic, and of the offset-syncs topic if this connector creates it. It is reduced to the number of brokers. If unset, it is one replica on each machine, up to three.',
  },
  'sync.group.offsets.enabled': {
    type: 'BOOLEAN',
    default: false,
    importance: 'LOW',
    doc: 'Whether the translated offsets are also committed in the target cluster, for groups that have no members there.',
  },
  'sync.group.offsets.interval.seconds': {
    type: 'LONG',
    default: 60,
    check: '[1,...]',
    importance: 'LOW',
    doc: 'How often group offsets are synced. The shorter of this and `emit.checkpoints.interval.seconds` applies to both.',
  },
} as const;

type Context = SourceContext<typeof options>;

const POLL_TIMEOUT_MS = 200;

export const mirrorCheckpoint: SourceConnector = defineSource({
  name: 'org.apache.kafka.connect.mirror.MirrorCheckpointConnector',
  version: '4.4.0',
  unsupported,
  check(given, config) {
    check(given, config);
    return patternProblems(given, ['topics', 'topics.exclude', 'groups', 'groups.exclude']);
  },
  options,
  tasks: (given) => (given.enabled && given['emit.checkpoints.enabled'] ? [{}] : []),
  async *read(context) {
    const clients = new Clients(context);
    await using source = clients.admin('source');
    await using target = clients.admin('target');
    await using consumer = clients.consumer(context.options['offset-syncs.topic.location'] as 'source' | 'target');
    yield* new Checkpoints(context, source, target, consumer).read();
  },
});

class Checkpoints {
  readonly #context: Context;
  readonly #source: Admin;
  readonly #target: Admin;
  readonly #consumer: Consumer;
  readonly #policy: ReplicationPolicy;
  readonly #chores: Chores;
  #groups: readonly string[] | null = null;
  readonly #translation = new OffsetTranslation();
  /** The last ones, by group and partition. */
  readonly #emitted = new Map<string, Checkpoint>();

  constructor(context: Context, source: Admin, target: Admin, consumer: Consumer) {
    this.#context = context;
    this.#chores = new Chores(context);
    this.#source = source;
    this.#target = target;
    this.#consumer = consumer;
    this.#policy = replicationPolicy(context.options);
  }

  async *read(): AsyncGenerator<readonly SourceRecord[]> {
    const { options: given, signal, sleep } = this.#context;
    const [source, target] = [given['source.cluster.alias'], given['target.cluster.alias']];
    const isInSource = given['offset-syncs.topic.location'] === 'source';
    const syncs = { topic: this.#policy.offsetSyncsTopic(isInSource ? target : source), partition: 0 };
    const topic = this.#policy.checkpointsTopic(source);
    using metrics = new MirrorMetrics(this.#context);
    const syncSeconds = given['sync.group.offsets.enabled'] ? given['sync.group.offsets.interval.seconds'] : Infinity;
    const factor = given['checkpoints.topic.replication.factor'];
    let isPrepared = false;
    while (!signal.aborted) {
      try {
        if (!isPrepared) {
          await ensureCompactedTopic(isInSource ? this.#source : this.#target, syncs.topic, factor, this.#context.logger);
          await ensureCompactedTopic(this.#target, topic, factor, this.#context.logger);
          this.#consumer.assign([syncs]);
          isPrepared = true;
        }
        // The positions come first: then the entries that are read after them reach as far.
        const checkpoints = await this.#translate(await this.#positions(), syncs);
        if (checkpoints.length > 0) yield checkpoints.map((checkpoint) => this.#record(topic, checkpoint, metrics));
        if (given['sync.group.offsets.enabled']) await this.#commit();
      } catch (error) {
        // A cluster that is away must not end the task.
        this.#chores.warn('translate the positions of groups', error as Error);
      }
      await sleep(Math.min(syncSeconds, given['emit.checkpoints.interval.seconds']) * 1_000);
    }
  }

  /** The committed offsets of all groups in the source cluster. */
  async #positions(): Promise<Omit<Checkpoint, 'downstream'>[]> {
    const { options: given } = this.#context;
    const isGroup = nameFilter(given.groups, given['groups.exclude']);
    const isTopic = nameFilter(given.topics, given['topics.exclude']);
    if (this.#groups === null || given['refresh.groups.enabled'])
      this.#groups = (await this.#source.listConsumerGroups()).map(({ groupId }) => groupId).filter(isGroup);
    const positions: Omit<Checkpoint, 'downstream'>[] = [];
    const read = async (group: string): Promise<void> => {
      for (const { topic, partition, offset, metadata } of await this.#source.listConsumerGroupOffsets(group))
        positions.push({ group, topic, partition, upstream: offset, metadata });
    };
    await Promise.all(this.#groups.map((group) => this.#chores.attempt(`read the offsets of group ${group}`, () => read(group))));
    return positions.filter(({ topic, upstream }) => upstream >= 0 && isTopic(topic));
  }

  async #translate(
    positions: readonly Omit<Checkpoint, 'downstream'>[],
    syncs: { topic: string; partition: number },
  ): Promise<Checkpoint[]> {
    const { options: given } = this.#context;
    const [end] = await this.#consumer.endOffsets([syncs]);
    while ((await this.#consumer.position(syncs)) < end!.offset && !this.#context.signal.aborted)
      for (const { key, value } of await this.#consumer.poll({ timeoutMs: POLL_TIMEOUT_MS }))
        if (key !== null && value !== null) this.#addSync(key, value);
    return positions.flatMap((position) => {
      const downstream = this.#translation.translate(position, position.upstream);
      if (downstream === null) return [];
      const isReturning = this.#policy.sourceOf(position.topic) === given['target.cluster.alias'];
      const topic = isReturning
        ? this.#policy.upstreamTopic(position.topic)
        : this.#policy.remoteTopic(given['source.cluster.alias'], position.topic);
      const checkpoint = { ...position, topic, downstream };
      const key = `${position.group}\0${partitionKey(topic, position.partition)}`;
      const last = this.#emitted.get(key);
      // A position never goes back, unless the group itself did.
      if (last !== undefined && checkpoint.upstream >= last.upstream && checkpoint.downstream <= last.downstream) return [];
      this.#emitted.set(key, checkpoint);
      return [checkpoint];
    });
  }

  #addSync(key: Uint8Array, value: Uint8Array): void {
    try {
      this.#translation.add(decodeOffsetSync(key, value));
    } catch (error) {
      this.#chores.warn('read a record with the offsets of a copy', error as Error);
    }
  }

  #record(topic: string, checkpoint: Checkpoint, metrics: MirrorMetrics): SourceRecord {
    const timestamp = this.#context.platform.clock.now();
    return {
      topic,
      partition: 0,
      timestamp,
      onDone: () => metrics.onCheckpoint(checkpoint, timestamp),
      ...encodeCheckpoint(checkpoint),
      sourcePartition: { group: checkpoint.group, partition: checkpoint.partition, topic: checkpoint.topic },
      sourceOffset: { offset: 0 },
    };
  }

  /** Commits positions in the target cluster, unless the group is used there or is further already. */
  async #commit(): Promise<void> {
    const groups = new Set(Array.from(this.#emitted.values(), ({ group }) => group));
    const known = new Map((await this.#target.listConsumerGroups()).map(({ groupId, state }) => [groupId, state]));
    const idle = [...groups].filter((group) => ['Empty', 'Dead'].includes(known.get(group) ?? 'Dead'));
    await mapConcurrently(idle, (group) => this.#chores.attempt(`commit the offsets of group ${group}`, () => this.#commitGroup(group)));
  }

  async #commitGroup(group: string): Promise<void> {
    const committed = new Map(
      (await this.#target.listConsumerGroupOffsets(group)).map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]),
    );
    const newer = [...this.#emitted.values()]
      .filter((checkpoint) => checkpoint.group === group)
      .filter(({ topic, partition, downstream }) => downstream > (committed.get(partitionKey(topic, partition)) ?? -1));
    if (newer.length > 0)
      await this.#target.alterConsumerGroupOffsets(
        group,
        newer.map(({ topic, partition, downstream, metadata }) => ({ topic, partition, offset: downstream, metadata })),
      );
  }
}
