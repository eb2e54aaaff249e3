/** The input of the planner: a cluster as plain data. */

export interface Cluster {
  /** A broker that has replicas and is missing here is taken for unregistered. */
  readonly brokers: readonly Broker[];
  readonly partitions: readonly Partition[];
}

export interface Broker {
  readonly id: number;
  readonly rack: string | null;
  /** Brokers with the same text share a host. */
  readonly host: string;
  /** The node ID of the machine whose process it is. Default: its own. */
  readonly machineId?: number;
  /** Whether its cordon also blocks every move of the partitions that it has, as with a controller of Apache Kafka. Default: false. */
  readonly hasStrictCordon?: boolean;
  /** Whether a replica that is being copied raises the number that must be in sync, as in Apache Kafka. Default: false. */
  readonly countsAddedReplicas?: boolean;
  readonly isUp: boolean;
  /** The log directories that work. Without any, the planner assumes that there is room. */
  readonly directories: readonly Directory[];
}

export interface Directory {
  readonly path: string;
  /** The size of its disk; -1 if that is unknown. */
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** It takes no new replicas (KIP-1066). */
  readonly isCordoned?: boolean;
  /** Directories with the same text share their free space. Default: it has its own disk. */
  readonly disk?: string;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface Partition extends TopicPartition {
  /** The preferred leader is the first. During a reassignment these are the replicas that the partition will have. */
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly leader: number | null;
  readonly minInSyncReplicas: number;
  /** The size of one replica. */
  readonly bytes: number;
  /** The rate at which producers write, if it is known. */
  readonly bytesPerSecond?: number;
  readonly logs?: readonly ReplicaDirectory[];
}

export interface ReplicaDirectory {
  readonly brokerId: number;
  readonly path: string;
}

export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

export function sameIds(left: readonly number[], right: readonly number[]): boolean {
  return left.length === right.length && left.every((id, index) => id === right[index]);
}

const MAX_LISTED = 5;

/** Lists a few names for a message, and counts the rest. */
export function listed(names: readonly (string | number)[]): string {
  return names.slice(0, MAX_LISTED).join(', ') + (names.length > MAX_LISTED ? ` and ${names.length - MAX_LISTED} more` : '');
}
