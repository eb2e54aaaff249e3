/** How moves reach a cluster. The tools implement this with the admin API, and the controller with its own decisions. */
import type { KafkaError } from '@millrace/protocol';
import type { ClusterState } from './cluster-state.js';
import type { ReplicaDirectory, TopicPartition } from './planner/cluster.js';

export interface ClusterPort {
  read(): Promise<ClusterState>;
  /** Returns the partitions that were refused. */
  reassign(reassignments: readonly Reassignment[], allowReplicationFactorChange: boolean): Promise<Refusal[]>;
  moveDirectories(moves: readonly (TopicPartition & ReplicaDirectory)[]): Promise<Refusal[]>;
  electPreferredLeaders(partitions: readonly TopicPartition[]): Promise<Refusal[]>;
  /** Returns the errors of single resources. */
  alterConfigs(resources: readonly SettingChanges[]): Promise<KafkaError[]>;
}

export interface Reassignment extends TopicPartition {
  /** Null cancels. */
  readonly replicas: readonly number[] | null;
}

export interface Refusal extends TopicPartition {
  readonly error: KafkaError;
}

export interface SettingChanges {
  readonly type: 'topic' | 'broker';
  /** Empty for the defaults of all brokers. */
  readonly name: string;
  /** Null removes a setting. */
  readonly changes: readonly { readonly name: string; readonly value: string | null }[];
}

/** A goal cannot be reached. The message says why. */
export class BalanceError extends Error {
  override readonly name: string = 'BalanceError';
}
