/** The settings of a group coordinator. */
export interface GroupConfig {
  /** `group.initial.rebalance.delay.ms` */
  readonly initialRebalanceDelayMs: number;
  /** `group.min.session.timeout.ms` */
  readonly minSessionTimeoutMs: number;
  /** `group.max.session.timeout.ms` */
  readonly maxSessionTimeoutMs: number;
  /** `group.max.size`, in members */
  readonly maxSize: number;
  /** `offset.metadata.max.bytes`; as in Kafka, compared with the length of the text in UTF-16 units */
  readonly offsetMetadataMaxBytes: number;
  /** `offsets.retention.minutes`, in milliseconds */
  readonly offsetsRetentionMs: number;
  /** Offsets of a topic that a live group has left expire after this time, and no younger offset is evicted to save memory. */
  readonly offsetsMinRetentionMs: number;
  /** `group.share.max.size`, in members */
  readonly shareMaxSize: number;
  /** `group.share.initialize.retry.interval.ms` */
  readonly shareInitializeRetryMs: number;
  /** `group.streams.max.size`, in members */
  readonly streamsMaxSize: number;
  /** `group.consumer.max.size`, in members */
  readonly consumerMaxSize: number;
  /** The supported ones of `group.consumer.assignors`. The first one is the default. */
  readonly consumerAssignors: readonly string[];
  /** `group.consumer.migration.policy` */
  readonly migrationPolicy: MigrationPolicy;
  /** `group.consumer.regex.refresh.interval.ms` */
  readonly regexRefreshIntervalMs: number;
}

/** Which changes between the classic and the consumer protocol a live group may make. */
export type MigrationPolicy = 'disabled' | 'upgrade' | 'downgrade' | 'bidirectional';

/** The defaults of a broker. */
export const defaultGroupConfig: GroupConfig = {
  initialRebalanceDelayMs: 3_000,
  minSessionTimeoutMs: 6_000,
  maxSessionTimeoutMs: 1_800_000,
  maxSize: 2_147_483_647,
  offsetMetadataMaxBytes: 4_096,
  offsetsRetentionMs: 525_600 * 60_000,
  offsetsMinRetentionMs: 10_080 * 60_000,
  shareMaxSize: 200,
  shareInitializeRetryMs: 30_000,
  streamsMaxSize: 2_147_483_647,
  consumerMaxSize: 2_147_483_647,
  consumerAssignors: ['uniform', 'range'],
  migrationPolicy: 'bidirectional',
  regexRefreshIntervalMs: 600_000,
};

/**
 * A new member is removed if it does not get the response to its first JoinGroup request within this time. Its client is gone or
 * will retry.
 */
export const NEW_MEMBER_JOIN_TIMEOUT_MS: number = 5 * 60_000;
