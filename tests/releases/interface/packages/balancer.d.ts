import { KafkaError } from '@millrace/protocol';
import { Platform } from '@millrace/platform';
interface BalanceAdmin {
  describeCluster(options: {
    includeFencedBrokers: boolean;
  }): Promise<{
    readonly brokers: readonly DescribedBroker[];
  }>;
  describeTopics(topics: null): Promise<DescribedTopic[]>;
  describeLogDirs(nodeIds: readonly number[], partitions: undefined, options: {
    signal: AbortSignal;
  }): Promise<(DirectoryReport & Result)[]>;
  describeConfigs(resources: readonly {
    type: 'topic' | 'broker';
    name: string;
    names: readonly string[];
  }[], options?: {
    signal: AbortSignal;
  }): Promise<DescribedSettings[]>;
  alterConfigs(resources: readonly SettingChanges[]): Promise<Result[]>;
  listPartitionReassignments(): Promise<(TopicPartition & Pick<PartitionReport, 'replicas' | 'addingReplicas' | 'removingReplicas'>)[]>;
  alterPartitionReassignments(reassignments: readonly Reassignment[], options: {
    allowReplicationFactorChange: boolean;
  }): Promise<(TopicPartition & Result)[]>;
  alterReplicaLogDirs(moves: readonly (TopicPartition & {
    nodeId: number;
    path: string;
  })[]): Promise<(TopicPartition & Result)[]>;
  electLeaders(type: 'preferred', partitions: readonly TopicPartition[]): Promise<(TopicPartition & Result)[]>;
}
declare class BalanceError extends Error {
  readonly name: string;
}
interface Broker {
  readonly id: number;
  readonly rack: string | null;
  readonly host: string;
  readonly machineId?: number;
  readonly hasStrictCordon?: boolean;
  readonly isUp: boolean;
  readonly directories: readonly Directory[];
}
interface BrokerLoad {
  readonly replicas: number;
  readonly leaders: number;
  readonly bytes: number;
  readonly bytesPerSecond: number;
}
interface Cluster {
  readonly brokers: readonly Broker[];
  readonly partitions: readonly Partition[];
}
interface ClusterPlan extends Plan {
  readonly running: readonly Move[];
}
interface DescribedBroker {
  readonly nodeId: number;
  readonly host: string;
  readonly rack: string | null;
  readonly isFenced: boolean;
}
interface DescribedSettings extends Result {
  readonly name: string;
  readonly configs: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source: string;
  }[];
}
interface DescribedTopic extends Result {
  readonly topic: string;
  readonly partitions: readonly (Pick<PartitionReport, 'partition' | 'replicas' | 'inSyncReplicas'> & {
    readonly leader: {
      readonly nodeId: number;
    } | null;
  })[];
}
interface Directory {
  readonly path: string;
  readonly totalBytes: number;
  readonly usableBytes: number;
  readonly isCordoned?: boolean;
  readonly disk?: string;
}
interface DirectoryReport extends Omit<Directory, 'disk'> {
  readonly replicas: readonly (TopicPartition & {
    readonly sizeInBytes: number;
    readonly isFuture: boolean;
  })[];
}
type Goal = {
  readonly type: 'balance';
  readonly brokerIds?: readonly number[];
  readonly within?: readonly number[];
} | {
  readonly type: 'drain';
  readonly brokerIds: readonly number[];
  readonly within?: readonly number[];
} | {
  readonly type: 'replication-factor';
  readonly topics: readonly string[];
  readonly replicationFactor: number;
} | {
  readonly type: 'relieve-disks';
};
interface Machine {
  readonly id: number;
  readonly brokerIds: readonly number[];
  readonly host: string;
}
interface Move extends TopicPartition {
  readonly from: readonly number[];
  readonly to: readonly number[];
  readonly directories: readonly ReplicaDirectory[];
  readonly bytes: number;
}
interface MoveOptions extends PlanOptions {
  readonly platform?: Pick<Platform, 'clock' | 'timers'>;
  readonly throttleBytesPerSecond?: number;
  readonly trafficSampleMs?: number;
  readonly signal?: AbortSignal;
  readonly onPlan?: (plan: ClusterPlan) => void;
  readonly onProgress?: (progress: Progress) => void;
}
interface MoveResult {
  readonly moves: number;
  readonly bytes: number;
}
interface Partition extends TopicPartition {
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly leader: number | null;
  readonly minInSyncReplicas: number;
  readonly bytes: number;
  readonly bytesPerSecond?: number;
  readonly logs?: readonly ReplicaDirectory[];
}
type PartitionReport = Omit<PartitionState, 'bytes' | 'bytesPerSecond' | 'logs' | 'futureLogs'>;
interface PartitionState extends Partition {
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly logs: readonly ReplicaLog[];
  readonly futureLogs: readonly ReplicaLog[];
}
interface Plan {
  readonly moves: readonly Move[];
  readonly bytes: number;
  readonly brokers: readonly {
    readonly id: number;
    readonly before: BrokerLoad;
    readonly after: BrokerLoad;
  }[];
  readonly problems: readonly string[];
  readonly leaderless: readonly string[];
  readonly warnings: readonly string[];
}
interface PlanOptions {
  readonly tolerance?: number;
  readonly ignoredBytes?: number;
  readonly ignoredBytesPerSecond?: number;
}
interface Progress {
  readonly moves: number;
  readonly finishedMoves: number;
  readonly bytes: number;
  readonly copiedBytes: number;
  readonly waitingFor: readonly number[];
}
interface Reassignment extends TopicPartition {
  readonly replicas: readonly number[] | null;
}
interface ReplicaDirectory {
  readonly brokerId: number;
  readonly path: string;
}
interface ReplicaLog extends ReplicaDirectory {
  readonly bytes: number;
}
interface Result {
  readonly error: KafkaError | null;
}
interface SettingChanges {
  readonly type: 'topic' | 'broker';
  readonly name: string;
  readonly changes: readonly {
    readonly name: string;
    readonly value: string | null;
  }[];
}
interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}
declare function brokersOfNodes(machines: readonly Machine[], nodeIds: readonly number[]): number[];
declare function cancelMoves(admin: BalanceAdmin, goal: Goal, options?: Pick<MoveOptions, 'platform' | 'signal'>): Promise<number>;
declare function describeMachines(admin: Pick<BalanceAdmin, 'describeCluster' | 'describeConfigs'>): Promise<Machine[]>;
declare function describePlan(admin: BalanceAdmin, goal: Goal, options?: MoveOptions): Promise<ClusterPlan>;
declare function moveReplicas(admin: BalanceAdmin, goal: Goal, options?: MoveOptions): Promise<MoveResult>;
declare function planMoves(cluster: Cluster, goal: Goal, options?: PlanOptions): Plan;
export type { BalanceAdmin };
export { BalanceError };
export type { Broker };
export type { BrokerLoad };
export type { Cluster };
export type { ClusterPlan };
export type { Directory };
export type { Goal };
export type { Machine };
export type { Move };
export type { MoveOptions };
export type { MoveResult };
export type { Partition };
export type { Plan };
export type { PlanOptions };
export type { Progress };
export type { ReplicaDirectory };
export { brokersOfNodes };
export { cancelMoves };
export { describeMachines };
export { describePlan };
export { moveReplicas };
export { planMoves };
