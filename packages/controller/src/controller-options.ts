/** The settings of a controller. */
import type { FeatureRange, MetadataImage } from '@millrace/metadata';

/**
 * Checks the resulting settings of a resource. `type` is a `ConfigResourceType`; `name` is empty for the defaults of all brokers.
 * `image` has the settings that they replace. Returns null if they are valid, otherwise the message for the client.
 */
export type ConfigValidator = (type: number, name: string, settings: ReadonlyMap<string, string>, image: MetadataImage) => string | null;

/** What the controller must know about settings. */
export interface ConfigKnowledge {
  readonly validate: ConfigValidator;
  /** Whether the setting is a list, to which values can be appended. */
  isList(type: number, key: string): boolean;
  /** The value without a dynamic setting: static, or the default. Null if there is none. */
  defaultValue(type: number, key: string): string | null;
}

export interface DelegationTokenOptions {
  /** `delegation.token.secret.key`; null without delegation tokens. */
  readonly secretKey: string | null;
  /** `delegation.token.max.lifetime.ms` */
  readonly maxLifetimeMs: number;
  /** `delegation.token.expiry.time.ms` */
  readonly expiryTimeMs: number;
  /** `delegation.token.expiry.check.interval.ms` */
  readonly checkIntervalMs: number;
}

export interface ControllerOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  /** `default.replication.factor`; null for one replica on each machine, up to three. */
  readonly defaultReplicationFactor: number | null;
  /** The `min.insync.replicas` of a new cluster; null if the file of this node sets it. */
  readonly initialMinIsr?: number | null;
  readonly defaultNumPartitions: number;
  /** `broker.session.timeout.ms`. */
  readonly sessionTimeoutMs: number;
  /** `leader.imbalance.check.interval.seconds`; Infinity without `auto.leader.rebalance.enable`. */
  readonly leaderBalanceIntervalMs?: number;
  /** `unclean.leader.election.interval.ms`. */
  readonly uncleanElectionIntervalMs?: number;
  readonly delegationTokens?: DelegationTokenOptions;
  readonly configs: ConfigKnowledge;
  /** The voters of the quorum. A feature level is finalized only if each of them has registered. */
  readonly controllerIds?: readonly number[];
  /** The finalized level of kraft.version, which is stored by the quorum. */
  readonly kraftVersion: number;
  /** Why the quorum cannot set kraft.version to this level; null if it can. */
  readonly kraftVersionProblem?: (level: number) => string | null;
  /** The feature levels that this node supports, such as `supportedFeatures`. */
  readonly features: readonly FeatureRange[];
}

/** Without these options, the controller only fences brokers by itself. */
export const defaultOptions: Required<
  Pick<
    ControllerOptions,
    'initialMinIsr' | 'leaderBalanceIntervalMs' | 'uncleanElectionIntervalMs' | 'delegationTokens' | 'controllerIds' | 'kraftVersionProblem'
  >
> = {
  initialMinIsr: null,
  leaderBalanceIntervalMs: Infinity,
  uncleanElectionIntervalMs: Infinity,
  delegationTokens: { secretKey: null, maxLifetimeMs: 0, expiryTimeMs: 0, checkIntervalMs: Infinity },
  controllerIds: [],
  kraftVersionProblem: () => 'the quorum of this controller cannot change it',
};
