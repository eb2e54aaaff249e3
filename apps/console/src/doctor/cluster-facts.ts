/** Reads what the checks need. A part that cannot be read becomes a finding, because a sick cluster is the usual case here. */
import { describeMachines, type Machine } from '@millrace/balancer';
import type {
  Admin,
  ClusterDescription,
  ConfigEntry,
  LogDirDescription,
  PartitionDescription,
  PartitionReassignment,
  QuorumDescription,
} from '@millrace/client';
import { type Finding, incomplete } from './finding.js';

export type BrokerFacts = ClusterDescription['brokers'][number] & {
  /** Why a broker that is not fenced does not respond. */
  readonly failure: string | null;
  readonly configs: readonly ConfigEntry[];
  readonly directories: readonly LogDirDescription[];
};

export interface PartitionFacts extends PartitionDescription {
  readonly topic: string;
  readonly reassignment: PartitionReassignment | undefined;
}

export interface ClusterFacts {
  readonly clusterId: string;
  readonly brokers: readonly BrokerFacts[];
  readonly machines: readonly Machine[];
  /** An error if no leader responds. Null with ZooKeeper, or without the permission. */
  readonly quorum: QuorumDescription | Error | null;
  readonly partitions: readonly PartitionFacts[];
  /** Null if the controller does not say. */
  readonly isReassigning: boolean | null;
  /** `min.insync.replicas`, `cleanup.policy` and the throttled replicas of each topic. */
  readonly topicConfigs: ReadonlyMap<string, readonly ConfigEntry[]>;
  readonly gaps: readonly Finding[];
}

const topicSettings = [
  'min.insync.replicas',
  'cleanup.policy',
  'leader.replication.throttled.replicas',
  'follower.replication.throttled.replicas',
];
const TOPICS_AT_ONCE = 500;

/** @throws if no broker responds */
export async function readFacts(admin: Admin): Promise<ClusterFacts> {
  const gaps = new Map<string, Finding>();
  const gap = (what: string, error: unknown): null => {
    if ((error as Error).name !== 'UNSUPPORTED_VERSION') gaps.set(what, incomplete(what, error));
    return null;
  };
  const [cluster, topics] = await Promise.all([admin.describeCluster({ includeFencedBrokers: true }), admin.describeTopics(null)]);

  const readBroker = async (broker: ClusterDescription['brokers'][number]): Promise<BrokerFacts> => {
    const silent = { ...broker, failure: null, configs: [], directories: [] };
    if (broker.isFenced) return silent;
    try {
      const [described] = await admin.describeConfigs([{ type: 'broker', name: String(broker.nodeId) }], { includeSynonyms: true });
      if (described?.error) gap('settings, damaged logs and certificates', described.error);
      const directories = await admin.describeLogDirs([broker.nodeId]).catch((error: unknown) => gap('disks', error));
      return { ...silent, configs: described?.configs ?? [], directories: directories ?? [] };
    } catch (error) {
      return { ...silent, failure: (error as Error).message };
    }
  };
  const topicConfigs = new Map<string, readonly ConfigEntry[]>();
  const readTopicConfigs = async (): Promise<void> => {
    const resources = topics.map(({ topic }) => ({ type: 'topic', name: topic, names: topicSettings }) as const);
    for (let at = 0; at < resources.length; at += TOPICS_AT_ONCE)
      for (const { name, configs, error } of await admin.describeConfigs(resources.slice(at, at + TOPICS_AT_ONCE))) {
        if (error !== null && error.name !== 'UNKNOWN_TOPIC_OR_PARTITION') gap('settings of topics', error);
        topicConfigs.set(name, configs);
      }
  };
  const [brokers, machines] = await Promise.all([
    Promise.all(cluster.brokers.toSorted((left, right) => left.nodeId - right.nodeId).map(readBroker)),
    describeMachines(admin).catch((error: unknown) => gap('placement', error) ?? []),
    readTopicConfigs().catch((error: unknown) => gap('settings of topics', error)),
  ]);

  // These come last. Without a controller they block their connection, and a healthy broker would seem not to respond.
  const quorum = await admin.describeMetadataQuorum().catch((error: Error) => {
    return ['CLUSTER_AUTHORIZATION_FAILED', 'UNSUPPORTED_VERSION'].includes(error.name) ? gap('the quorum', error) : error;
  });
  const reassignments =
    quorum instanceof Error ? null : await admin.listPartitionReassignments().catch((error: unknown) => gap('throttles', error));
  const moves = new Map(reassignments?.map((move) => [`${move.topic}-${move.partition}`, move]));
  return {
    clusterId: cluster.clusterId,
    brokers,
    machines,
    quorum,
    partitions: topics
      .toSorted((left, right) => (left.topic < right.topic ? -1 : 1))
      .flatMap(({ topic, partitions }) =>
        partitions.map((one) => ({ ...one, topic, reassignment: moves.get(`${topic}-${one.partition}`) })),
      ),
    isReassigning: reassignments === null ? null : reassignments.length > 0,
    topicConfigs,
    gaps: [...gaps.values()],
  };
}

export function isUp({ isFenced, failure }: BrokerFacts): boolean {
  return !isFenced && failure === null;
}

/** The ID by which an operator knows a broker: with `--processes`, that of its machine. */
export function machineOf({ machines }: ClusterFacts, brokerId: number): number {
  return machines.find(({ brokerIds }) => brokerIds.includes(brokerId))?.id ?? brokerId;
}

/**
 * The broker lists such a replica in none of its working directories. `offlineReplicas` lacks it without an active controller, below
 * metadata.version 3.7-IV2, and on brokers of version 0.3.
 */
export function isOnFailedDisk({ brokers }: ClusterFacts, { topic, partition, replicas }: PartitionFacts, brokerId: number): boolean {
  const directories = brokers.find(({ nodeId }) => nodeId === brokerId)?.directories ?? [];
  if (!replicas.includes(brokerId) || directories.every(({ error }) => error === null)) return false;
  return !directories.some((directory) => directory.replicas.some((one) => one.topic === topic && one.partition === partition));
}

export function valueOf(configs: readonly ConfigEntry[] | undefined, setting: string): string | null {
  return configs?.find(({ name }) => name === setting)?.value ?? null;
}
