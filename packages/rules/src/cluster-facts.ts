/** A cluster as plain data: the input of the rules. */
import { type LoginReport, reportedDeniedNodes, reportedLoginProblems } from '@millrace/config';
import type { Finding } from './finding.js';
import type { Replication } from './spare-replicas.js';
import type { CheckedVoter } from './stop-check.js';

export interface Setting {
  readonly name: string;
  readonly value: string | null;
  /** Such as `DEFAULT_CONFIG`. */
  readonly source: string;
  readonly isSensitive: boolean;
  readonly synonyms: readonly { readonly source: string }[];
}

export interface DirectoryFacts {
  readonly nodeId: number;
  readonly path: string;
  readonly error: Error | null;
  readonly totalBytes: number;
  readonly usableBytes: number;
  readonly isCordoned?: boolean;
  readonly replicas: readonly { readonly topic: string; readonly partition: number; readonly isFuture: boolean }[];
}

export interface BrokerFacts {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly isFenced: boolean;
  /** Why a broker that is not fenced does not respond. */
  readonly failure: { readonly kind: 'refused' | 'tls' | 'login' | 'silent'; readonly message: string } | null;
  readonly configs: readonly Setting[];
  readonly directories: readonly DirectoryFacts[];
}

export interface PartitionFacts {
  readonly topic: string;
  readonly partition: number;
  readonly leader: { readonly nodeId: number } | null;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly offlineReplicas: readonly number[];
  /** Both are null if the broker does not report them. */
  readonly eligibleLeaderReplicas?: readonly number[] | null;
  readonly lastKnownEligibleLeaderReplicas?: readonly number[] | null;
  readonly reassignment: { readonly addingReplicas: readonly number[] } | undefined;
}

export interface QuorumFacts {
  readonly leaderId: number;
  readonly voters: readonly (CheckedVoter & { readonly replicaDirectoryId: string })[];
  readonly observers: readonly CheckedVoter[];
}

export interface CertificateFacts {
  readonly name: string;
  readonly fingerprint: string;
  readonly validFromMs: number;
  readonly validToMs: number;
  /** It is a CA, and no listener has it as its own certificate. */
  readonly isIssuer?: boolean;
  /** The listeners that have it in their chain. */
  readonly listeners: readonly { readonly nodeId: number; readonly name: string }[];
}

/** The goals of the balancer that an advice can have. */
export type AdvisedGoal =
  | { readonly type: 'balance' }
  | { readonly type: 'drain'; readonly brokerIds: readonly number[] }
  | { readonly type: 'replication-factor'; readonly topics: readonly string[]; readonly replicationFactor: number };

export interface ClusterFacts {
  readonly nowMs: number;
  readonly brokers: readonly BrokerFacts[];
  readonly machines: readonly { readonly id: number; readonly brokerIds: readonly number[]; readonly host: string }[];
  /** An error if no leader responds. Null with ZooKeeper, or without the permission. */
  readonly quorum: QuorumFacts | Error | null;
  /** The brokers that are not up, but have fetched the metadata log during the reading. */
  readonly fetchingBrokers: readonly number[];
  /** The checks that the nodes have made on request, also dedicated controllers. */
  readonly loginReports?: readonly LoginReport[];
  /** The dedicated controllers that have not responded to a broker during the reading. */
  readonly unreachableControllers?: readonly number[];
  readonly partitions: readonly PartitionFacts[];
  /** Null if the controller does not say. */
  readonly isReassigning: boolean | null;
  /** `min.insync.replicas`, `cleanup.policy` and the throttled replicas of each topic. */
  readonly topicConfigs: ReadonlyMap<string, readonly Setting[]>;
  readonly certificates: readonly CertificateFacts[];
  readonly hangingTransactions: readonly { readonly topic: string; readonly partition: number; readonly startOffset: number }[];
  /** The schedule topics that have had requests, and whose group has no members. `target` is the topic that gets their records. */
  readonly unreadSchedules?: readonly { readonly topic: string; readonly target: string }[];
  /** The parts that could not be read. */
  readonly gaps: readonly Finding[];
  /** Whether the balancer has moves that reach the goal. */
  canReach(goal: AdvisedGoal): boolean;
}

export function isUp({ isFenced, failure }: BrokerFacts): boolean {
  return !isFenced && failure === null;
}

/** A broker that has made no check on request has the result of its last one among its settings. */
export function loginsOf({ brokers, loginReports = [] }: ClusterFacts): Pick<LoginReport, 'nodeId' | 'problems' | 'denials'>[] {
  const earlier = brokers
    .filter((broker) => loginReports.every(({ nodeId }) => nodeId !== broker.nodeId))
    .map(({ nodeId, configs }) => ({ nodeId, problems: reportedLoginProblems(configs), denials: reportedDeniedNodes(configs) }));
  return [...loginReports, ...earlier].toSorted((left, right) => left.nodeId - right.nodeId);
}

/** The ID by which an operator knows a broker: with `--processes`, that of its machine. */
export function machineOf({ machines }: Pick<ClusterFacts, 'machines'>, brokerId: number): number {
  return machines.find(({ brokerIds }) => brokerIds.includes(brokerId))?.id ?? brokerId;
}

/**
 * The broker lists such a replica in none of its working directories. `offlineReplicas` lacks it without an active controller, below
 * metadata.version 3.7-IV2, and on brokers of version 0.3.
 */
export function isOnFailedDisk({ brokers }: ClusterFacts, { topic, partition, replicas }: PartitionFacts, brokerId: number): boolean {
  const directories = brokers.find(({ nodeId }) => nodeId === brokerId)?.directories ?? [];
  if (!replicas.includes(brokerId) || directories.every(({ error }) => error === null)) return false;
  return !directories.some(
    (directory) => directory.error === null && directory.replicas.some((one) => one.topic === topic && one.partition === partition),
  );
}

/** The replicas of an offline partition that had all its committed records when they stopped, or that the election awaits after those have lost some. */
export function candidatesOf(partition: Omit<PartitionFacts, 'topic' | 'reassignment'>): number[] {
  return [...partition.inSyncReplicas, ...(partition.eligibleLeaderReplicas ?? []), ...(partition.lastKnownEligibleLeaderReplicas ?? [])];
}

export function valueOf(configs: readonly Setting[] | undefined, setting: string): string | null {
  return configs?.find(({ name }) => name === setting)?.value ?? null;
}

export function replicationOf({ topicConfigs }: Pick<ClusterFacts, 'topicConfigs'>, { topic, replicas }: PartitionFacts): Replication {
  return { replicationFactor: replicas.length, minInSyncReplicas: Number(valueOf(topicConfigs.get(topic), 'min.insync.replicas') ?? 1) };
}
