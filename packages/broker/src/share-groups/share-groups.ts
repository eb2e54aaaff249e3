/** The share groups that fetch from this node: the sessions of their members, and the partitions that they share. */
import type { BrokerConfig } from '@millrace/config';
import type { Acknowledgement, SharePartitionLimits } from '@millrace/coordinator';
import type { FeatureRange, MetadataImage } from '@millrace/metadata';
import { type AcknowledgementDetails, ErrorCode, errorMessage, featureExtensions, type ShareGroupRules } from '@millrace/protocol/internal';
import type { GroupSettings } from '../coordinators/group-environment.js';
import type { ShareMetrics } from '../metrics/share-metrics.js';
import { findPartitionById } from '../replication/find-partition.js';
import { BatchParts } from './batch-parts.js';
import { COPY_RECORD, deadLetterSettings, type DeadLetterSettings, TOPIC_NAME } from './dead-letter-topic.js';
import { type FailureRoom, MAX_FAILURE_BYTES } from './handler-failures.js';
import { type AcknowledgeOutcome, LedSharePartition, type SharePartitionParts } from './led-share-partition.js';
import { type ShareSession, ShareSessions } from './share-sessions.js';

/** With these, a snapshot fits into a batch of the default size on every broker, also on those of Apache Kafka. */
const MAX_STATE_RANGES = 50_000;
const MIN_STATE_RANGES = 1_000;
const RANGE_BYTES = 20;
/** For the rest of a snapshot, above all the group ID. */
const SNAPSHOT_RESERVE_BYTES = 48_000;

export interface ShareGroupSettings {
  readonly limits: SharePartitionLimits;
  readonly readCommitted: boolean;
  /** `latest`, `earliest` or `by_duration:<ISO 8601 duration>` */
  readonly autoOffsetReset: string;
  /** Null if the group has no dead-letter topic. */
  readonly deadLetters: DeadLetterSettings | null;
}

export interface ShareGroupsEnvironment {
  readonly settings: GroupSettings;
  /** The authorizer allows everyone to read a topic without ACLs. */
  readonly areNewTopicsPublic: boolean;
  image(): MetadataImage;
  broker(): BrokerConfig;
}

/** The settings of a group, and what they were made from. */
interface KeptSettings {
  readonly image: MetadataImage;
  readonly broker: BrokerConfig;
  readonly settings: ShareGroupSettings;
}

/** A broker registers this if its share groups start at the beginning and have a dead-letter topic by default. */
export const shareDefaultsFeature: FeatureRange = {
  name: featureExtensions.shareDefaults.name,
  minSupportedVersion: 0,
  maxSupportedVersion: 0,
};

/** Whether the feature `share.version` enables share groups in this cluster. */
export function supportsShareGroups({ image }: { readonly image: MetadataImage }): boolean {
  return (image.features.get('share.version') ?? 0) >= 1;
}

export class ShareGroups {
  readonly sessions: ShareSessions;
  readonly batchParts: BatchParts = new BatchParts();
  readonly failureRoom: FailureRoom = { freeBytes: MAX_FAILURE_BYTES };
  readonly #environment: ShareGroupsEnvironment;
  /** By group, topic ID and partition. */
  readonly #partitions = new Map<string, Map<string, LedSharePartition>>();
  /** Only for the groups in `#partitions`, whose fetches each need their settings several times. */
  readonly #settings = new Map<string, KeptSettings>();

  /** @param sessionLimit group.share.max.share.sessions */
  constructor(sessionLimit: number, environment: ShareGroupsEnvironment) {
    this.sessions = new ShareSessions(sessionLimit);
    this.#environment = environment;
  }

  /** The settings of a group: its own, or else those of the broker. */
  settingsOf(groupId: string): ShareGroupSettings {
    const image = this.#environment.image();
    const broker = this.#environment.broker();
    const kept = this.#settings.get(groupId);
    if (kept?.image === image && kept.broker === broker) return kept.settings;
    const settings = this.#readSettings(groupId);
    if (this.#partitions.has(groupId)) this.#settings.set(groupId, { image, broker, settings });
    return settings;
  }

  #readSettings(groupId: string): ShareGroupSettings {
    const environment = this.#environment;
    const settings = environment.settings.of(groupId);
    const deadLetters = this.#supportsDeadLetters
      ? deadLetterSettings(groupId, settings, environment.broker(), environment.areNewTopicsPublic)
      : null;
    return {
      limits: {
        lockMs: settings.int('share.record.lock.duration.ms'),
        deliveryCount: settings.int('share.delivery.count.limit'),
        recordLocks: settings.int('share.partition.max.record.locks'),
        stateRanges: stateRangesOf(environment.broker()),
        canRenew: settings.boolean('share.renew.acknowledge.enable'),
        hasDeadLetterTopic: deadLetters !== null,
      },
      readCommitted: settings.string('share.isolation.level') === 'read_committed',
      autoOffsetReset: settings.string('share.auto.offset.reset'),
      deadLetters,
    };
  }

  /** What holds for the group on all brokers. Any of them can come to lead one of its partitions. */
  rulesOf(groupId: string): ShareGroupRules {
    const { limits, deadLetters } = this.settingsOf(groupId);
    const settings = this.#environment.settings.of(groupId);
    const other = [...this.#environment.image().brokers.values()].find(
      ({ fenced, features }) => !fenced && !features.some(({ name }) => name === shareDefaultsFeature.name),
    );
    const lossReason = (): string | null => {
      if (!this.#supportsDeadLetters) return 'the cluster needs the feature share.version=2 for dead-letter topics';
      if (deadLetters === null) return `the group has an empty ${TOPIC_NAME}`;
      if (!deadLetters.copiesRecords) return `the group has not set ${COPY_RECORD}=true`;
      const isExplicit = settings.isGiven(TOPIC_NAME) && settings.isGiven(COPY_RECORD);
      return other === undefined || isExplicit ? null : `broker ${other.id} gives share groups no dead-letter topic by default`;
    };
    const skipsByDefault = other !== undefined && !settings.isGiven('share.auto.offset.reset');
    return { deliveryLimit: limits.deliveryCount, lossReason: lossReason(), skipsByDefault, hasOtherBrokers: other !== undefined };
  }

  get #supportsDeadLetters(): boolean {
    return (this.#environment.image().features.get('share.version') ?? 0) >= 2;
  }

  /** Finds a partition that this node leads, and loads its state at the first use. Returns an error code if it cannot be fetched here. */
  partition(node: SharePartitionParts, groupId: string, topicId: string, index: number): LedSharePartition | ErrorCode {
    const found = findPartitionById(node, topicId, index);
    if (typeof found === 'number') return found;
    const ofGroup = this.#partitions.get(groupId) ?? new Map<string, LedSharePartition>();
    this.#partitions.set(groupId, ofGroup);
    const key = `${topicId}:${index}`;
    const known = ofGroup.get(key);
    if (known !== undefined && known.partition === found && known.errorCode === ErrorCode.NONE) return known;
    const loading = new LedSharePartition(node, groupId, found);
    ofGroup.set(key, loading);
    return loading;
  }

  async acknowledge(
    node: SharePartitionParts,
    { groupId, memberId }: Pick<ShareSession, 'groupId' | 'memberId'>,
    topicId: string,
    index: number,
    batches: readonly Acknowledgement[],
    details: AcknowledgementDetails | null,
  ): Promise<AcknowledgeOutcome> {
    // A late accept needs no earlier fetch, so the state may have to be loaded for it.
    const found = details === null ? findPartitionById(node, topicId, index) : this.partition(node, groupId, topicId, index);
    if (typeof found === 'number') return { errorCode: found, errorMessage: errorMessage(found) };
    const shared = this.#partitions.get(groupId)?.get(`${topicId}:${index}`);
    if (shared !== undefined) return shared.acknowledge(memberId, batches, details);
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: errorMessage(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) };
  }

  /** Ends a session. The records of its member become available to others; with `isUncounted`, as if it had never got them. */
  async release(session: ShareSession, metrics: ShareMetrics, isUncounted: boolean = false): Promise<void> {
    if (!this.sessions.end(session)) return;
    const { groupId } = session;
    const partitions = this.#partitions.get(groupId);
    await Promise.all([...(partitions?.values() ?? [])].map((partition) => partition.release(session, isUncounted)));
    // The last member can leave dead letters behind. They would otherwise wait for the next one.
    if (!this.sessions.hasGroup(groupId)) await Promise.all([...(partitions?.values() ?? [])].map(({ archiving }) => archiving));
    if (this.sessions.hasGroup(groupId) || this.#partitions.get(groupId) !== partitions) return;
    for (const partition of partitions?.values() ?? []) partition.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.#partitions.delete(groupId);
    this.#settings.delete(groupId);
    metrics.removeGroup(groupId);
  }

  close(): void {
    for (const partitions of this.#partitions.values())
      for (const partition of partitions.values()) partition.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.#partitions.clear();
    this.#settings.clear();
  }
}

/** A snapshot of the state is one record. If it were too large to append, no acknowledgement could be stored any more. */
function stateRangesOf(broker: BrokerConfig): number {
  const fitting = Math.floor((broker.int('message.max.bytes') - SNAPSHOT_RESERVE_BYTES) / RANGE_BYTES);
  return Math.max(MIN_STATE_RANGES, Math.min(MAX_STATE_RANGES, fitting));
}
