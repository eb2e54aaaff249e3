/** The parts of a node that the APIs use. The levels below the APIs name the few that they need in interfaces of their own. */
import type { ListenerIssuer, LoginProblem, NodeUser } from '@millrace/config';
import type { Platform } from '@millrace/platform';
import type { MetadataImage } from '@millrace/metadata';
import type { LogManager } from '@millrace/storage';
import type { Tagged } from '@millrace/protocol/internal';
import type { NodeAuthorizer } from '../access/node-authorizer.js';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import type { LogLevels } from '../dynamic-config/log-levels.js';
import type { ChangeLog } from '../events/change-log.js';
import type { FetchSessionCache } from '../replication/fetch-session-cache.js';
import type { ControllerChannel } from '../metadata/controller-channel.js';
import type { Slowness } from '../metrics/slowness.js';
import type { MetadataQuorum } from '../quorum/metadata-quorum.js';
import type { QuorumPeers } from '../quorum/quorum-peers.js';
import type { GroupCoordinators } from '../coordinators/group-coordinators.js';
import type { ShareCoordinators } from '../coordinators/share-coordinators.js';
import type { TransactionCoordinators } from '../coordinators/transaction-coordinators.js';
import type { Verifications } from '../coordinators/transaction-partitions.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import type { BrokerStanding } from '../metadata/broker-standing.js';
import type { ProducerIds } from '../metadata/producer-ids.js';
import type { StreamsTopics } from '../metadata/streams-topics.js';
import type { DelayedOperations } from '../metrics/delayed-operations.js';
import type { ReplicationMetrics } from '../metrics/replication-metrics.js';
import type { RequestMetrics } from '../metrics/request-metrics.js';
import type { ShareMetrics } from '../metrics/share-metrics.js';
import type { TrafficMetrics } from '../metrics/traffic-metrics.js';
import type { NodeSettings } from '../dynamic-config/node-settings.js';
import type { RecordValidator } from '../record-validation/record-validator.js';
import type { Partition } from '../replication/partition.js';
import type { Partitions } from '../replication/partitions.js';
import type { ReplicaMoves } from '../replication/replica-moves.js';
import type { ClientQuotas } from '../quotas/client-quotas.js';
import type { ReplicationThrottles } from '../quotas/replication-throttles.js';
import type { ShareGroups } from '../share-groups/share-groups.js';
import type { ClientTelemetry } from '../telemetry/client-telemetry.js';
import type { RemoteLogManager } from '../tiered-storage/remote-log-manager.js';
import type { UnknownTag } from '@millrace/protocol';
import type { ReportedUsers } from '../metadata/broker-users.js';
import type { RefusedBrokers } from '../metadata/refused-brokers.js';
import type { RequestInterceptor } from './handler.js';

/** Whether this node could log in to the other nodes again, and as whom. */
export interface NodeLogins {
  /** Those of the last check. */
  readonly problems: readonly LoginProblem[];
  /** The nodes to which a login is still under way, unless they are known to be unavailable. */
  readonly uncheckedPeers: readonly number[];
  /** Why the last check could not run. */
  readonly failure: string | null;
  readonly users: readonly NodeUser[];
  readonly issuers: readonly ListenerIssuer[];
  /** What the heartbeats of brokers have reported while this node was the active controller. */
  readonly refusedBrokers: RefusedBrokers;
  readonly reportedUsers: ReportedUsers;
  /** Whether nodes authenticate to each other, or the node has stores. */
  readonly isNeeded: boolean;
  /** It grows whenever the stores or their problems change. */
  readonly storeChanges: number;
  readonly heartbeatTags: readonly UnknownTag[];
  /** Call this with each response to a heartbeat. */
  checkIfAsked(response: Tagged, onChecked: () => void): void;
  /** Logs in afresh. */
  check(): Promise<readonly LoginProblem[]>;
}

/** What every node has. */
export interface NodeServices {
  readonly platform: Platform;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly settings: NodeSettings;
  /** The last committed image. */
  readonly image: MetadataImage;
  readonly logs: LogManager;
  /** Empty on a node that is only a controller. */
  readonly partitions: Partitions;
  readonly quorum: MetadataQuorum;
  /** The way to each controller. */
  readonly quorumPeers: QuorumPeers;
  /** The way to the controller that leads. */
  readonly controller: ControllerChannel;
  readonly dynamicConfig: DynamicConfig;
  readonly logLevels: LogLevels;
  readonly changes: ChangeLog;
  readonly requestMetrics: RequestMetrics;
  /** Null if nobody could read what clients push. */
  readonly telemetry: ClientTelemetry | null;
  readonly clientQuotas: ClientQuotas;
  /** Null without authorizer.class.name: then everybody may do everything. */
  readonly authorizer: NodeAuthorizer | null;
  readonly logins: NodeLogins;
  readonly slowness: Slowness;
  /** Only `startBroker` and `startCluster` set it. */
  interceptor?: RequestInterceptor;
}

export interface BrokerServices extends NodeServices {
  /** The replicas that move between log directories. */
  readonly moves: ReplicaMoves;
  /** Null without remote.log.storage.system.enable. */
  readonly remoteLogs: RemoteLogManager | null;
  /** The way to other brokers. */
  readonly peers: BrokerPeers;
  readonly standing: BrokerStanding;
  readonly groups: GroupCoordinators;
  readonly transactions: TransactionCoordinators;
  readonly shareStates: ShareCoordinators;
  readonly shareGroups: ShareGroups;
  readonly streamsTopics: StreamsTopics;
  readonly verifications: Verifications;
  readonly producerIds: ProducerIds;
  readonly fetchSessions: FetchSessionCache;
  /** Null without a schema registry. Topics that require validation then refuse records. */
  readonly recordValidator: RecordValidator | null;
  readonly trafficMetrics: TrafficMetrics;
  readonly replicationMetrics: ReplicationMetrics;
  readonly shareMetrics: ShareMetrics;
  readonly delayed: DelayedOperations;
  readonly throttles: ReplicationThrottles;
  /** replica.selector.class: the replica that a consumer of a rack should read from, -1 for the leader (KIP-392). Null: always the leader. */
  readonly replicaSelector: ((partition: Partition, rack: string, fetchOffset: number) => number) | null;
}

export function isBroker(node: NodeServices): node is BrokerServices {
  return 'peers' in node;
}

/** Adds `image` afterwards: V8 stores an object literal with a getter as a hash table, and each request reads a dozen of these parts. */
export function withImage<Services extends NodeServices>(parts: Omit<Services, 'image'>): Services {
  return Object.defineProperty(parts, 'image', { get: committedImage, configurable: true }) as Services;
}

function committedImage(this: NodeServices): MetadataImage {
  return this.quorum.image;
}
