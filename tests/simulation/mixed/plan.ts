/** What a seed chooses: its features and faults, the nodes, and the settings of nodes and topics. */
import type { Random } from '@millrace/platform';
import { clusterProperties, type ClusterShape } from '../cluster-shape.js';

export const features = [
  'compaction',
  'retention',
  'DeleteRecords',
  'transactions',
  'tiering',
  'reassignments',
  'directory moves',
  'backups',
  'quotas',
  'memory limits',
  'cluster faults',
  'slow disks',
  'flipped bits',
  'missing volumes',
  'long outages',
  'lost segments',
  'damaged indexes',
  'damaged checkpoints',
  'damaged IDs',
  'unreadable sectors',
  'kills after damage',
  'full disks',
  'crashes of all',
] as const;

export type Feature = (typeof features)[number];
export type Settings = Record<string, string>;

export const METADATA_DIRECTORY = '/disk/metadata';
export const REMOTE_DIRECTORY = '/remote';
export const SESSION_MS = 2_000;

export const oneOf = <T>(random: Random, ...choices: readonly T[]): T => choices[random.below(choices.length)]!;

export class Plan {
  readonly chosen: readonly Feature[];
  readonly shape: ClusterShape;
  readonly replicationFactor: number;
  /** Each has one partition. */
  readonly topics: ReadonlyMap<string, Settings>;
  readonly #random: Random;
  readonly #variant: number;
  readonly #nodeSettings: Settings;

  /** @param wanted the features that this seed must have, or must not have */
  constructor(random: Random, wanted: Partial<Record<Feature, boolean>> = {}) {
    this.#random = random;
    const share = oneOf(random, 0.3, 0.5, 0.8);
    const drawn = features.filter((feature) => random.float() < (feature === 'compaction' ? 0.8 : share));
    this.chosen = features.filter((feature) => wanted[feature] ?? drawn.includes(feature));
    const count = random.below(2) === 0 ? 1 : this.has('reassignments') ? 4 : 3;
    const voters = oneOf(random, 1, 1, 3);
    const nodes = Array.from({ length: count }, (_, index) => ({ id: index + 1, isBroker: true, isController: index < voters }));
    this.shape = { name: `${count} brokers, ${Math.min(count, voters)} voters`, nodes, firstVoters: null };
    this.replicationFactor = Math.min(3, count);
    this.topics = new Map([
      ['table', this.#topicSettings(this.has('compaction'))],
      ['events', this.#topicSettings(false)],
    ]);
    this.#variant = random.below(3);
    this.#nodeSettings = { ...this.#commonSettings(), ...(this.has('tiering') && this.#tieringSettings()) };
  }

  has(feature: Feature): boolean {
    return this.chosen.includes(feature);
  }

  propertiesOf(nodeId: number): Settings {
    return { ...clusterProperties(this.shape, nodeId, this.#variant), ...this.#nodeSettings };
  }

  #any(...values: readonly (string | number)[]): string {
    return String(oneOf(this.#random, ...values));
  }

  #topicSettings(isCompacted: boolean): Settings {
    const expires = this.has('retention') && this.#random.below(4) > 0;
    const isTiered = this.has('tiering') && !isCompacted;
    const limit = oneOf<Settings>(
      this.#random,
      { 'retention.ms': this.#any(1, 1_500, 2_500) },
      { 'retention.bytes': this.#any(1, 500, 1_500) },
    );
    return {
      'internal.segment.bytes': this.#any(400, 800, 2_000),
      'segment.ms': this.#any(300, 1_000, 60_000),
      'index.interval.bytes': this.#any(0, 200, 4_096),
      'file.delete.delay.ms': this.#any(0, 500),
      'retention.ms': '-1',
      ...(expires && limit),
      ...(isTiered && { 'remote.storage.enable': 'true', [this.#any('local.retention.ms', 'local.retention.bytes')]: '1' }),
      ...(isCompacted && {
        'cleanup.policy': expires || this.has('DeleteRecords') ? 'compact,delete' : 'compact',
        'min.compaction.lag.ms': this.#any(0, 0, 700),
      }),
    };
  }

  #commonSettings(): Settings {
    const replicas = String(this.replicationFactor);
    const inSync = String(Math.min(2, this.replicationFactor));
    return {
      ...(this.#random.below(2) === 0 && { 'metadata.log.dir': METADATA_DIRECTORY }),
      ...(this.has('memory limits') && {
        'socket.request.max.bytes': '1000',
        'queued.max.request.bytes': this.#any(1_000, 2_000),
        'millrace.log.max.unwritten.bytes': this.#any(1, 500),
      }),
      'default.replication.factor': replicas,
      'min.insync.replicas': inSync,
      'offsets.topic.replication.factor': replicas,
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.replication.factor': replicas,
      'transaction.state.log.min.isr': inSync,
      'transaction.state.log.num.partitions': '1',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
      'broker.session.timeout.ms': String(SESSION_MS),
      'broker.heartbeat.interval.ms': '700',
      'replica.fetch.wait.max.ms': '900',
      'replica.fetch.max.bytes': this.#any(1, 1_048_576, 1_048_576),
      'log.initial.task.delay.ms': '100',
      'log.retention.check.interval.ms': this.#any(200, 900),
      'log.cleaner.backoff.ms': this.has('compaction') ? this.#any(200, 600) : '600000',
      'log.cleaner.threads': this.#any(1, 2),
      'log.cleaner.delete.retention.ms': this.#any(0, 0, 300, 86_400_000),
      'log.cleaner.min.cleanable.ratio': this.#any(0, 0, 0.3),
      'log.cleaner.io.buffer.size': '4096',
      'log.cleaner.io.max.bytes.per.second': this.#any(1_000, 5_000, 1e9),
      'millrace.log.scrubber.interval.ms': this.has('flipped bits') ? this.#any(1_000, 5_000) : '5000',
      'quota.window.num': '2',
      'replication.quota.window.num': '2',
      'alter.log.dirs.replication.quota.window.num': this.#any(2, 11),
    };
  }

  #tieringSettings(): Settings {
    return {
      'remote.log.storage.system.enable': 'true',
      'remote.log.storage.manager.class.name': 'file-system',
      'remote.log.manager.task.interval.ms': this.#any(300, 1_500),
      'rsm.config.storage.root': REMOTE_DIRECTORY,
      'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
    };
  }
}
