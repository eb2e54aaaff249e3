/** A cluster through Kafka's admin API, so it may be one of Apache Kafka too. */
import type { Timers } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { ClusterPort, Reassignment, Refusal, SettingChanges } from './cluster-port.js';
import {
  type BrokerReport,
  type ClusterState,
  clusterState,
  type DirectoryReport,
  type PartitionReport,
  type Settings,
} from './cluster-state.js';
import { CORDON } from './cordons.js';
import { type Machine, MACHINES_ENTRY, reportedMachines } from './machines.js';
import { nameOf, type TopicPartition } from './planner/cluster.js';
import { listSettings, rateSettings } from './throttles.js';

interface Result {
  readonly error: KafkaError | null;
}

interface DescribedBroker {
  readonly nodeId: number;
  readonly host: string;
  readonly rack: string | null;
  readonly isFenced: boolean;
}

interface DescribedTopic extends Result {
  readonly topic: string;
  readonly partitions: readonly (Pick<PartitionReport, 'partition' | 'replicas' | 'inSyncReplicas'> & {
    readonly leader: { readonly nodeId: number } | null;
  })[];
}

interface DescribedSettings extends Result {
  readonly name: string;
  readonly configs: readonly { readonly name: string; readonly value: string | null; readonly source: string }[];
}

/** The calls of `Admin` from `@millrace/admin` that are needed. A node loads this package too, and has no admin client. */
export interface BalanceAdmin {
  describeCluster(options: { includeFencedBrokers: boolean }): Promise<{ readonly brokers: readonly DescribedBroker[] }>;
  describeTopics(topics: null): Promise<DescribedTopic[]>;
  describeLogDirs(
    nodeIds: readonly number[],
    partitions: undefined,
    options: { signal: AbortSignal },
  ): Promise<(DirectoryReport & Result)[]>;
  describeConfigs(
    resources: readonly { type: 'topic' | 'broker'; name: string; names: readonly string[] }[],
    options?: { signal: AbortSignal },
  ): Promise<DescribedSettings[]>;
  alterConfigs(resources: readonly SettingChanges[]): Promise<Result[]>;
  listPartitionReassignments(): Promise<(TopicPartition & Pick<PartitionReport, 'replicas' | 'addingReplicas' | 'removingReplicas'>)[]>;
  alterPartitionReassignments(
    reassignments: readonly Reassignment[],
    options: { allowReplicationFactorChange: boolean },
  ): Promise<(TopicPartition & Result)[]>;
  alterReplicaLogDirs(moves: readonly (TopicPartition & { nodeId: number; path: string })[]): Promise<(TopicPartition & Result)[]>;
  electLeaders(type: 'preferred', partitions: readonly TopicPartition[]): Promise<(TopicPartition & Result)[]>;
}

/** A broker that has just died is not fenced yet, and must not hold up the reading of the others. */
const BROKER_TIMEOUT_MS = 15_000;
const MIN_ISR = 'min.insync.replicas';

export function adminPort(admin: BalanceAdmin, timers: Timers): ClusterPort {
  return {
    read: () => read(admin, timers),
    async reassign(reassignments, allowReplicationFactorChange) {
      try {
        return refusals(await resultsOf(admin.alterPartitionReassignments(reassignments, { allowReplicationFactorChange })));
      } catch (error) {
        // Kafka before 4.1 cannot guard the replication factor.
        if (!(error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION)) throw error;
        return refusals(await resultsOf(admin.alterPartitionReassignments(reassignments, { allowReplicationFactorChange: true })));
      }
    },
    moveDirectories: async (moves) =>
      refusals(await resultsOf(admin.alterReplicaLogDirs(moves.map(({ brokerId: nodeId, ...move }) => ({ ...move, nodeId }))))),
    electPreferredLeaders: async (partitions) => refusals(await resultsOf(admin.electLeaders('preferred', partitions))),
    alterConfigs: async (resources) => (await resultsOf(admin.alterConfigs(resources))).flatMap(({ error }) => error ?? []),
  };
}

async function read(admin: BalanceAdmin, timers: Timers): Promise<ClusterState> {
  // The list comes first. Otherwise a reassignment that ends in between would look like a partition with too many replicas.
  const reassignments = new Map((await admin.listPartitionReassignments()).map((ongoing) => [nameOf(ongoing), ongoing]));
  const { brokers } = await admin.describeCluster({ includeFencedBrokers: true });
  const reports = await Promise.all(brokers.toSorted((a, b) => a.nodeId - b.nodeId).map((broker) => readBroker(admin, timers, broker)));
  const topics = (await admin.describeTopics(null)).sort((a, b) => (a.topic < b.topic ? -1 : 1));
  const names = [MIN_ISR, ...listSettings];
  const ofTopics =
    topics.length === 0 ? [] : await admin.describeConfigs(topics.map(({ topic }) => ({ type: 'topic', name: topic, names })));
  const topicSettings = new Map(ofTopics.map((described) => [described.name, settingsOf(described)]));
  const [defaults] = await admin.describeConfigs([{ type: 'broker', name: '', names: rateSettings }]);
  const brokerSettings = new Map(reports.map(({ report, settings }) => [String(report.id), settings]));
  brokerSettings.set('', settingsOf(defaults!, 'DYNAMIC_DEFAULT_BROKER_CONFIG'));
  const partitions = topics.flatMap(({ topic, partitions: ofTopic }) =>
    ofTopic.map(({ partition, replicas, inSyncReplicas, leader }): PartitionReport => ({
      topic,
      partition,
      replicas,
      inSyncReplicas,
      leader: leader?.nodeId ?? null,
      minInSyncReplicas: Number(topicSettings.get(topic)?.get(MIN_ISR) ?? 1),
      addingReplicas: [],
      removingReplicas: [],
      ...reassignments.get(nameOf({ topic, partition })),
    })),
  );
  // A broker with lagging metadata may lack a new process, and another one has it.
  const machines = reports.flatMap((one) => one.machines ?? []).sort((a, b) => b.brokerIds.length - a.brokerIds.length);
  return timers.runStepped(
    clusterState({ machines, brokers: reports.map(({ report }) => report), partitions, topicSettings, brokerSettings }),
  );
}

async function readBroker(
  admin: BalanceAdmin,
  timers: Timers,
  { nodeId: id, host, rack, isFenced }: DescribedBroker,
): Promise<{ report: BrokerReport; settings: Settings; machines?: Machine[] | null }> {
  const report: BrokerReport = { id, host, rack, isFenced, failure: null, directories: [] };
  if (isFenced) return { report, settings: new Map() };
  const late = new AbortController();
  const { signal } = late;
  const timer = timers.schedule(BROKER_TIMEOUT_MS, () => late.abort(new Error(`no response within ${BROKER_TIMEOUT_MS} ms`)));
  try {
    const directories = (await admin.describeLogDirs([id], undefined, { signal })).filter(({ error }) => error === null);
    const [own] = await admin.describeConfigs([{ type: 'broker', name: String(id), names: [...rateSettings, CORDON, MACHINES_ENTRY] }], {
      signal,
    });
    return {
      report: { ...report, directories },
      settings: settingsOf(own!, 'DYNAMIC_BROKER_CONFIG'),
      machines: reportedMachines(own!.configs),
    };
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) throw error;
    return { report: { ...report, failure: (error as Error).message }, settings: new Map() };
  } finally {
    timer.cancel();
  }
}

function settingsOf({ error, configs }: DescribedSettings, onlySource?: string): Settings {
  if (error !== null && error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
  return new Map(configs.filter(({ source }) => source === (onlySource ?? source)).map(({ name, value }) => [name, value ?? '']));
}

function refusals(results: readonly (TopicPartition & Result)[]): Refusal[] {
  return results.flatMap(({ topic, partition, error }) => (error === null ? [] : [{ topic, partition, error }]));
}

/** `Admin` rejects if an item fails. The error then has the result of each item. */
function resultsOf<Results>(call: Promise<Results>): Promise<Results> {
  return call.catch((error: { results?: Results } | undefined) => error?.results ?? Promise.reject(error));
}
