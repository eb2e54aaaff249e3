/** Manages the replicas on this node: starts and stops their fetchers, and removes lagging followers from in-sync sets. */
import { type MetadataImage, type PartitionRegistration, replicaFetchVersion, supportsDirectoryAssignment } from '@millrace/metadata';
import type { Platform, Timer } from '@millrace/platform';
import type { AlterPartitionRequest, AlterPartitionResponse } from '@millrace/protocol/messages/alter-partition';
import type { AssignReplicasToDirsRequest, AssignReplicasToDirsResponse } from '@millrace/protocol/messages/assign-replicas-to-dirs';
import type { Log } from '@millrace/storage';
import { endpointOf } from '../metadata/endpoints.js';
import type { ReplicationMetrics } from '../metrics/replication-metrics.js';
import { DirectoryAssignments } from './directory-assignments.js';
import { IsrChanges } from './isr-changes.js';
import { Partition, type ReplicaNode } from './partition.js';
import type { Partitions } from './partitions.js';
import type { ReplicationThrottles } from '../quotas/replication-throttles.js';
import type { ReplicaRepairs } from './replica-repairs.js';
import type { ReplicaMoves } from './replica-moves.js';
import { ReplicaFetchers, type ReplicaFetcherSettings } from './replica-fetcher.js';
import { areOnOneMachine } from './unreplicated-sync.js';

export interface ReplicaManagerOptions extends ReplicaFetcherSettings {
  /** replica.lag.time.max.ms */
  readonly maxLagMs: number;
  /** The listener for connections between brokers. */
  readonly interBrokerListenerName: string;
  /** millrace.sync.unreplicated.enable */
  readonly syncsUnreplicated: boolean;
}

/** The parts of the cluster that the replicas use. */
export interface ReplicaCluster {
  readonly image: MetadataImage;
  readonly brokerEpoch: number;
  alterPartition(request: AlterPartitionRequest): Promise<AlterPartitionResponse>;
  assignDirectories(request: AssignReplicasToDirsRequest): Promise<AssignReplicasToDirsResponse>;
  /** The ID of the log directory that has the log; null if it has none. */
  directoryOf(log: Log): string | null;
  /** See `EarlyFence.isPossible`. */
  readonly mayBeFenced: () => boolean;
  readonly throttles: ReplicationThrottles;
  readonly moves: ReplicaMoves;
  readonly repairs: ReplicaRepairs;
  readonly metrics: ReplicationMetrics;
  readonly skipTiered: ((partition: Partition) => void) | undefined;
}

export class ReplicaManager {
  readonly partitions: Partitions;
  readonly #platform: Platform;
  readonly #options: ReplicaManagerOptions;
  readonly #node: ReplicaNode;
  readonly #fetchers: ReplicaFetchers;
  readonly #isrChanges: IsrChanges;
  readonly #directories: DirectoryAssignments;
  readonly #cluster: ReplicaCluster;
  #timer: Timer | null = null;
  #isClosed = false;

  constructor(platform: Platform, partitions: Partitions, options: ReplicaManagerOptions, cluster: ReplicaCluster) {
    this.partitions = partitions;
    this.#platform = platform;
    this.#options = options;
    this.#cluster = cluster;
    this.#directories = new DirectoryAssignments(platform, {
      nodeId: options.nodeId,
      brokerEpoch: () => cluster.brokerEpoch,
      send: (request) => cluster.assignDirectories(request),
    });
    const { metrics } = cluster;
    const isrChanges = (this.#isrChanges = new IsrChanges(platform, {
      nodeId: options.nodeId,
      brokerEpoch: () => cluster.brokerEpoch,
      send: (request) => cluster.alterPartition(request),
      onResult({ partition, isr }, isChanged) {
        const grows = isr.length > (partition.replicas?.isr.length ?? 0);
        (isChanged ? (grows ? metrics.isrExpands : metrics.isrShrinks) : metrics.failedIsrUpdates).mark();
      },
    }));
    const syncsUnreplicated = options.syncsUnreplicated && platform.files.isInMemory !== true;
    this.#node = {
      nodeId: options.nodeId,
      clock: platform.clock,
      maxLagMs: options.maxLagMs,
      activeBrokerEpoch(brokerId) {
        const broker = cluster.image.brokers.get(brokerId);
        return broker === undefined || broker.fenced || broker.inControlledShutdown ? null : broker.epoch;
      },
      requestIsr: (change) => isrChanges.submit(change),
      needsSync: (isr) => syncsUnreplicated && areOnOneMachine(cluster.image, options.nodeId, isr),
      mayBeFenced: cluster.mayBeFenced,
      repairs: cluster.repairs,
    };
    this.#fetchers = new ReplicaFetchers(platform, options, {
      get brokerEpoch() {
        return cluster.brokerEpoch;
      },
      brokerNode(id) {
        const broker = cluster.image.brokers.get(id);
        return broker === undefined ? undefined : endpointOf(broker, options.interBrokerListenerName);
      },
      get maxFetchVersion() {
        return replicaFetchVersion(cluster.image.metadataVersion);
      },
      quota: cluster.throttles.follower,
      skipTiered: cluster.skipTiered,
      metrics,
    });
    const gauge = (name: string, read: () => number): void =>
      platform.metrics.gauge(`kafka.server:type=ReplicaFetcherManager,name=${name},clientId=Replica`, read);
    gauge('MaxLag', () => this.#fetchers.maxLag);
    gauge('MinFetchRate', () => this.#fetchers.minFetchRate);
    gauge('FailedPartitionsCount', () => this.#fetchers.failedCount);
    gauge('DeadThreadCount', () => 0);
    cluster.moves.onTargetChanged = (partition) => {
      const registration = cluster.image.partition(partition.topicId, partition.index);
      if (registration !== undefined) this.#reportDirectory(partition, registration);
    };
    this.#watchLag();
  }

  /** Adds a replica whose log is open. */
  add(log: Log, registration: PartitionRegistration): Partition {
    const partition = new Partition(log, this.#node);
    this.#apply(partition, registration);
    this.partitions.add(partition);
    this.#cluster.moves.resume(partition);
    return partition;
  }

  /** Applies the metadata of a replica. Returns whether its leader or leader epoch has changed. */
  update(partition: Partition, registration: PartitionRegistration): boolean {
    return this.#apply(partition, registration);
  }

  /** Call this when a broker may have been fenced or has begun to shut down, and when this one turns out to be unfenced. */
  brokersChanged(): void {
    for (const partition of this.partitions.all()) partition.stopWaitingForAbsent();
  }

  leaveFenced(brokerId: number): void {
    this.#fetchers.leaveFenced(brokerId);
  }

  /** Applies num.replica.fetchers. */
  resizeFetchers(perLeader: number): void {
    this.#fetchers.resize(perLeader);
  }

  remove(partition: Partition): void {
    this.#cluster.moves.cancel(partition);
    this.#directories.forget(partition);
    this.#fetchers.unfollow(partition);
    this.partitions.remove(partition);
  }

  close(): void {
    this.#isClosed = true;
    this.#isrChanges.close();
    this.#directories.close();
    this.#cluster.moves.close();
    this.#cluster.repairs.close();
    this.#timer?.cancel();
    this.#fetchers.close();
  }

  #apply(partition: Partition, registration: PartitionRegistration): boolean {
    this.#reportDirectory(partition, registration);
    if (!partition.update(registration)) return false;
    if (partition.isLeader || partition.leaderId < 0) this.#fetchers.unfollow(partition);
    else this.#fetchers.follow(partition, partition.leaderId);
    return true;
  }

  #reportDirectory(partition: Partition, { directories, replicas }: PartitionRegistration): void {
    const { image, moves } = this.#cluster;
    const directoryId = moves.targetOf(partition) ?? this.#cluster.directoryOf(partition.log);
    const isKnown = directoryId === null || directories[replicas.indexOf(this.#options.nodeId)] === directoryId;
    if (!isKnown && supportsDirectoryAssignment(image.metadataVersion)) {
      this.#directories.report(partition, directoryId);
      return;
    }
    this.#directories.forget(partition);
    moves.accept(partition);
  }

  #watchLag(): void {
    const check = (): void => {
      if (this.#isClosed) return;
      for (const partition of this.partitions.all()) partition.dropLaggingReplicas();
      this.#watchLag();
    };
    this.#timer = this.#platform.timers.schedule(this.#options.maxLagMs / 2, check, { keepAlive: false });
  }
}
