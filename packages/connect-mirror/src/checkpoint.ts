/** Translates the positions of consumer groups, so that their consumers can go on in the target cluster. */
import type { Admin } from '@millrace/admin';
import { defineSource, type SourceConnector, type SourceContext, type SourceRecord } from '@millrace/connect';
import type { Consumer } from '@millrace/consumer';
import { partitionKey } from '@millrace/network-client';
import { MirrorMetrics } from './metrics.js';
import { OffsetTranslation } from './offset-syncs.js';
import { Clients, clusterOptions, ensureCompactedTopic, nameFilter, topicFilterOptions } from './options.js';
import { decodeOffsetSync, encodeCheckpoint, type Checkpoint } from './records.js';
import { replicationPolicy, type ReplicationPolicy } from './replication-policy.js';

const options = {
  ...clusterOptions,
  ...topicFilterOptions,
  groups: { type: 'LIST', default: '.*', importance: 'HIGH', doc: 'The consumer groups to follow, by name or pattern.' },
  'groups.exclude': {
    type: 'LIST',
    default: 'console-consumer-.*, connect-.*, __.*',
    importance: 'HIGH',
    doc: 'Groups to leave out, by name or pattern.',
  },
  'emit.checkpoints.interval.seconds': {
    type: 'LONG',
    default: 60,
    check: '[1,...]',
    importance: 'LOW',
    doc: 'How often the positions are translated.',
  },
  'checkpoints.topic.replication.factor': {
    type: 'SHORT',
    default: 3,
    importance: 'LOW',
    doc: 'The replicas of the topic for checkpoints.',
  },
  'sync.group.offsets.enabled': {
    type: 'BOOLEAN',
    default: false,
    importance: 'LOW',
    doc: 'Whether the positions are also committed in the target cluster, for groups that have no members there.',
  },
} as const;

type Context = SourceContext<typeof options>;

const POLL_TIMEOUT_MS = 200;

export const mirrorCheckpoint: SourceConnector = defineSource({
  name: 'org.apache.kafka.connect.mirror.MirrorCheckpointConnector',
  version: '4.4.0',
  // MirrorMaker gives its whole file to each of its connectors.
  otherSettings: /^/,
  options,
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
  readonly #translation = new OffsetTranslation();
  /** The last ones, by group and partition. */
  readonly #emitted = new Map<string, Checkpoint>();

  constructor(context: Context, source: Admin, target: Admin, consumer: Consumer) {
    this.#context = context;
    this.#source = source;
    this.#target = target;
    this.#consumer = consumer;
    this.#policy = replicationPolicy(context.options);
  }

  async *read(): AsyncGenerator<readonly SourceRecord[]> {
    const { options: given, signal, sleep, logger } = this.#context;
    const [source, target] = [given['source.cluster.alias'], given['target.cluster.alias']];
    const isInSource = given['offset-syncs.topic.location'] === 'source';
    const syncs = { topic: this.#policy.offsetSyncsTopic(isInSource ? target : source), partition: 0 };
    const topic = this.#policy.checkpointsTopic(source);
    using metrics = new MirrorMetrics(this.#context);
    let isPrepared = false;
    while (!signal.aborted) {
      try {
        if (!isPrepared) {
          await ensureCompactedTopic(isInSource ? this.#source : this.#target, syncs.topic, given['checkpoints.topic.replication.factor']);
          await ensureCompactedTopic(this.#target, topic, given['checkpoints.topic.replication.factor']);
          this.#consumer.assign([syncs]);
          isPrepared = true;
        }
        // The positions come first: then the entries that are read after them reach as far.
        const checkpoints = await this.#translate(await this.#positions(), syncs);
        if (checkpoints.length > 0) yield checkpoints.map((checkpoint) => this.#record(topic, checkpoint, metrics));
        if (given['sync.group.offsets.enabled']) await this.#commit();
      } catch (error) {
        // A cluster that is away must not end the task.
        if (!signal.aborted) logger.warn('cannot translate the positions of groups, trying again', { error: (error as Error).message });
      }
      await sleep(given['emit.checkpoints.interval.seconds'] * 1_000);
    }
  }

  /** The committed offsets of all groups in the source cluster. */
  async #positions(): Promise<Omit<Checkpoint, 'downstream'>[]> {
    const { options: given } = this.#context;
    const isGroup = nameFilter(given.groups, given['groups.exclude']);
    const isTopic = nameFilter(given.topics, given['topics.exclude']);
    const groups = (await this.#source.listConsumerGroups()).filter(({ groupId }) => isGroup(groupId));
    const positions = await Promise.all(
      groups.map(async ({ groupId }) =>
        (await this.#source.listConsumerGroupOffsets(groupId)).map(({ topic, partition, offset, metadata }) => ({
          group: groupId,
          topic,
          partition,
          upstream: offset,
          metadata,
        })),
      ),
    );
    return positions.flat().filter(({ topic, upstream }) => upstream >= 0 && isTopic(topic));
  }

  async #translate(
    positions: readonly Omit<Checkpoint, 'downstream'>[],
    syncs: { topic: string; partition: number },
  ): Promise<Checkpoint[]> {
    const { options: given } = this.#context;
    const [end] = await this.#consumer.endOffsets([syncs]);
    while ((await this.#consumer.position(syncs)) < end!.offset && !this.#context.signal.aborted)
      for (const { key, value } of await this.#consumer.poll({ timeoutMs: POLL_TIMEOUT_MS }))
        if (key !== null && value !== null) this.#translation.add(decodeOffsetSync(key, value));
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
    for (const group of groups) {
      const state = known.get(group);
      if (state !== undefined && state !== 'Empty' && state !== 'Dead') continue;
      const committed = new Map(
        (state === undefined ? [] : await this.#target.listConsumerGroupOffsets(group)).map(({ topic, partition, offset }) => [
          partitionKey(topic, partition),
          offset,
        ]),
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
}
