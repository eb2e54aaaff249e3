/**
 * Reads what the rules need. A part that cannot be read becomes a finding, because a sick cluster is the usual case here. The waits for
 * dead brokers and for a missing controller overlap, so that the findings come within seconds.
 */
import type { Admin, ClusterDescription, ConfigEntry, LogDirDescription, QuorumDescription } from '@millrace/admin';
import type { Machine } from '@millrace/balancer';
import { type ClusterState, clusterState, MACHINES_ENTRY, machinesOf, reportedMachines } from '@millrace/balancer/internal';
import { LOGIN_PROBLEMS_ENTRY, NODE_USERS_ENTRY } from '@millrace/config';
import { SLOWNESS_ENTRY, STRAY_DIRECTORIES_ENTRY } from '@millrace/config/offset-ranges';
import { NetworkError, type Timers, TLS_FAILED } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { type BrokerFacts, type ClusterFacts, incomplete, liveReplicas, replicationOf, valueOf } from '@millrace/rules';
import { unlessRefused, within } from './limited-calls.js';

export interface ClusterReading extends Omit<ClusterFacts, 'nowMs' | 'certificates' | 'hangingTransactions' | 'canReach'> {
  readonly clusterId: string;
  readonly quorum: QuorumDescription | Error | null;
  /** The same cluster as the balancer sees it. */
  readonly state: ClusterState;
}

/** After this time without a response, the controller counts as down. It can shrink during a reading. */
export type Patience = () => number;

type ListedBroker = ClusterDescription['brokers'][number];
type ReadBroker = Omit<BrokerFacts, 'directories'> & ListedBroker & { readonly directories: readonly LogDirDescription[] };

const topicSettings = [
  'min.insync.replicas',
  'cleanup.policy',
  'leader.replication.throttled.replicas',
  'follower.replication.throttled.replicas',
];
const TOPICS_AT_ONCE = 500;
const MAX_FAILED_HANDSHAKES = 5;
/** A healthy broker has its requests by then. */
const HEAD_START_MS = 500;
/** A node that runs has proved it by then. */
const MAX_WATCH_MS = 2_000;

export class ClusterReader {
  readonly #admin: Admin;
  readonly #timers: Timers;
  readonly #patience: Patience;
  readonly #patienceMs: number;
  readonly #gaps = new Map<string, ClusterFacts['gaps'][number]>();
  readonly #responding = new Set<number>();
  #reportedMachines: Machine[] | null = null;

  /** @param patienceMs after this time without a response, a broker counts as down */
  constructor(admin: Admin, timers: Timers, patience: Patience, patienceMs: number) {
    this.#admin = admin;
    this.#timers = timers;
    this.#patience = patience;
    this.#patienceMs = patienceMs;
  }

  /** @throws if no broker responds */
  async read(cluster: ClusterDescription): Promise<ClusterReading> {
    const listed = cluster.brokers.toSorted((left, right) => left.nodeId - right.nodeId);
    const readingBrokers = listed.every(({ isFenced }) => isFenced)
      ? this.#fencedBrokers(listed)
      : Promise.all(listed.map((broker) => this.#broker(broker)));
    const headStart = Promise.race([readingBrokers, sleep(this.#timers, HEAD_START_MS, { keepAlive: false })]);
    const topics = await fromAnyBroker(() => this.#admin.describeTopics(null));
    const topicConfigs = await this.#topicConfigs(topics.map(({ topic }) => topic));
    // Without a controller the next requests block their connections, and a healthy broker would seem not to respond.
    await headStart;
    // The request for the topics can have waited for a frozen broker too.
    const describing = within(this.#timers, this.#patience(), (signal) => this.#admin.describeMetadataQuorum({ signal }));
    const quorum = await describing.catch((error: Error) => {
      return ['CLUSTER_AUTHORIZATION_FAILED', 'UNSUPPORTED_VERSION'].includes(error.name) ? this.#gap('the quorum', error) : error;
    });
    const brokerIds = new Set([
      ...listed.map(({ nodeId }) => nodeId),
      ...topics.flatMap((one) => one.partitions.flatMap(({ replicas }) => replicas)),
    ]);
    const fetching = quorum === null || quorum instanceof Error ? [] : this.#fetching(quorum, brokerIds);
    const reassignments = quorum instanceof Error ? null : await this.#reassignments();
    const brokers = await readingBrokers;
    const machines = machinesOf(listed, this.#reportedMachines ?? []);
    const moves = new Map(reassignments?.map((move) => [`${move.topic}-${move.partition}`, move]));
    const partitions = topics
      .toSorted((left, right) => (left.topic < right.topic ? -1 : 1))
      .flatMap(({ topic, partitions: own }) => own.map((one) => ({ ...one, topic, reassignment: moves.get(`${topic}-${one.partition}`) })));
    const reports = partitions.map((one) => ({
      ...one,
      leader: one.leader?.nodeId ?? null,
      minInSyncReplicas: replicationOf({ topicConfigs }, one).minInSyncReplicas,
      addingReplicas: one.reassignment?.addingReplicas ?? [],
      removingReplicas: one.reassignment?.removingReplicas ?? [],
    }));
    return {
      clusterId: cluster.clusterId,
      brokers,
      machines,
      quorum,
      fetchingBrokers: await fetching,
      partitions,
      isReassigning: reassignments === null ? null : reassignments.length > 0,
      topicConfigs,
      gaps: [...this.#gaps.values()],
      state: await this.#state(brokers, machines, reports),
    };
  }

  /** Waits only for brokers that have not responded. If the time runs out, nothing shows that they run. */
  #fetching(first: QuorumDescription, brokerIds: ReadonlySet<number>): Promise<number[]> {
    const isWanted = (id: number): boolean => brokerIds.has(id) && !this.#responding.has(id);
    const watch = (signal: AbortSignal): Promise<number[]> => {
      const describe = (): Promise<QuorumDescription> => this.#admin.describeMetadataQuorum({ signal });
      return liveReplicas(first, { describe, sleep: (delayMs) => sleep(this.#timers, delayMs) }, isWanted);
    };
    return within(this.#timers, Math.min(MAX_WATCH_MS, this.#patience()), watch).catch(() => []);
  }

  #state(
    brokers: readonly ReadBroker[],
    machines: readonly Machine[],
    partitions: Parameters<typeof clusterState>[0]['partitions'],
  ): Promise<ClusterState> {
    const reports = brokers.map(({ nodeId: id, host, rack, isFenced, failure, directories }) => {
      return {
        id,
        host,
        rack,
        isFenced,
        failure: failure?.message ?? null,
        directories: directories.filter(({ error }) => error === null),
      };
    });
    return this.#timers.runStepped(
      clusterState({ brokers: reports, machines, partitions, topicSettings: new Map(), brokerSettings: new Map() }),
    );
  }

  /** One of them has responded, and may know why the controllers do not hear from it. */
  async #fencedBrokers(listed: readonly ListedBroker[]): Promise<ReadBroker[]> {
    const resource = { type: 'broker', name: '', names: ['node.id', LOGIN_PROBLEMS_ENTRY] } as const;
    const [described] = await this.#inTime((signal) => this.#admin.describeConfigs([resource], { signal })).catch(() => []);
    const configs = described?.configs ?? [];
    const isOwner = ({ nodeId }: ListedBroker): boolean => String(nodeId) === valueOf(configs, 'node.id');
    return listed.map((broker) => ({ ...broker, failure: null, configs: isOwner(broker) ? configs : [], directories: [] }));
  }

  async #broker(broker: ListedBroker): Promise<ReadBroker> {
    const silent = { ...broker, failure: null, configs: [], directories: [] };
    if (broker.isFenced) return silent;
    const resource = { type: 'broker', name: String(broker.nodeId) } as const;
    const describe = (signal: AbortSignal) => this.#admin.describeConfigs([resource], { includeSynonyms: true, signal });
    try {
      const [described] = await unlessRefused(this.#admin, broker, (refusal) => this.#inTime(describe, refusal));
      if (described?.error) this.#gap('settings, damaged logs and certificates', described.error);
      this.#responding.add(broker.nodeId);
      // A broker has these entries only on request. The first one alone needs no permission.
      const names = described?.error ? [MACHINES_ENTRY] : [MACHINES_ENTRY, NODE_USERS_ENTRY, STRAY_DIRECTORIES_ENTRY, SLOWNESS_ENTRY];
      const [requested] = await this.#inTime((signal) => this.#admin.describeConfigs([{ ...resource, names }], { signal }));
      this.#reportedMachines ??= reportedMachines(requested?.configs ?? []);
      const configs = [...(described?.configs ?? []), ...(requested?.configs ?? [])];
      const directories = await this.#inTime((signal) => this.#admin.describeLogDirs([broker.nodeId], undefined, { signal })).catch(
        (error: unknown) => this.#gap('disks', error),
      );
      return { ...silent, configs, directories: directories ?? [] };
    } catch (error) {
      return { ...silent, failure: { kind: kindOf(error), message: (error as Error).message } };
    }
  }

  async #topicConfigs(topics: readonly string[]): Promise<Map<string, readonly ConfigEntry[]>> {
    const byTopic = new Map<string, readonly ConfigEntry[]>();
    const resources = topics.map((name) => ({ type: 'topic', name, names: topicSettings }) as const);
    try {
      for (let at = 0; at < resources.length; at += TOPICS_AT_ONCE)
        for (const { name, configs, error } of await fromAnyBroker(() =>
          this.#admin.describeConfigs(resources.slice(at, at + TOPICS_AT_ONCE)),
        )) {
          if (error !== null && error.name !== 'UNKNOWN_TOPIC_OR_PARTITION') this.#gap('settings of topics', error);
          byTopic.set(name, configs);
        }
    } catch (error) {
      this.#gap('settings of topics', error);
    }
    return byTopic;
  }

  #reassignments(): Promise<Awaited<ReturnType<Admin['listPartitionReassignments']>> | null> {
    const listing = this.#inTime((signal) => fromAnyBroker(() => this.#admin.listPartitionReassignments(undefined, { signal })));
    return listing.catch((error: unknown) => this.#gap('throttles', error));
  }

  #inTime<T>(call: (signal: AbortSignal) => Promise<T>, outer?: AbortSignal): Promise<T> {
    return within(this.#timers, this.#patienceMs, call, outer);
  }

  #gap(what: string, error: unknown): null {
    if ((error as Error).name !== 'UNSUPPORTED_VERSION') this.#gaps.set(what, incomplete(what, error));
    return null;
  }
}

/** @throws if no broker responds */
export function listBrokers(admin: Admin): Promise<ClusterDescription> {
  return fromAnyBroker(() => admin.describeCluster({ includeFencedBrokers: true }));
}

/** A failed handshake is final for a client, but it is the fault of one broker. The next attempt goes to another. */
async function fromAnyBroker<T>(call: () => Promise<T>): Promise<T> {
  for (let failures = 1; ; failures++) {
    try {
      return await call();
    } catch (error) {
      if (kindOf(error) !== 'tls' || failures === MAX_FAILED_HANDSHAKES) throw error;
    }
  }
}

function kindOf(error: unknown): NonNullable<BrokerFacts['failure']>['kind'] {
  if ((error as Error).name === 'SASL_AUTHENTICATION_FAILED') return 'login';
  if (!(error instanceof NetworkError)) return 'silent';
  if (error.code === TLS_FAILED) return 'tls';
  return error.code === 'ECONNREFUSED' ? 'refused' : 'silent';
}
