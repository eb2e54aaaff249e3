/** One reading of a cluster: its metadata, joined with what the brokers report about their log directories. */
import { type Machine, machineOf } from './machines.js';
import {
  type Broker,
  type Cluster,
  type Directory,
  nameOf,
  type Partition,
  type ReplicaDirectory,
  type TopicPartition,
} from './planner/cluster.js';

export type Settings = ReadonlyMap<string, string>;

export interface ClusterState extends Cluster {
  readonly brokers: readonly BrokerState[];
  readonly partitions: readonly PartitionState[];
  /** Empty for a cluster that does not report them. The first entry for a machine counts. */
  readonly machines: readonly Machine[];
  readonly byName: ReadonlyMap<string, PartitionState>;
  readonly topicSettings: ReadonlyMap<string, Settings>;
  /** The dynamic settings by broker ID, and the defaults of all brokers under the empty name. */
  readonly brokerSettings: ReadonlyMap<string, Settings>;
}

export interface BrokerState extends Broker {
  readonly isFenced: boolean;
  /** Why a broker that is not fenced did not describe its log directories. */
  readonly failure: string | null;
  /** It has logs of these topics, and the metadata lacks them: the user may not describe them, or they were just deleted. */
  readonly unlistedTopics: readonly string[];
}

export interface PartitionState extends Partition {
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly logs: readonly ReplicaLog[];
  /** The copies of moves between log directories. */
  readonly futureLogs: readonly ReplicaLog[];
}

export interface ReplicaLog extends ReplicaDirectory {
  readonly bytes: number;
}

export interface DirectoryReport extends Omit<Directory, 'disk'> {
  readonly replicas: readonly (TopicPartition & { readonly sizeInBytes: number; readonly isFuture: boolean })[];
}

export interface BrokerReport extends Omit<BrokerState, 'isUp' | 'directories' | 'unlistedTopics'> {
  readonly directories: readonly DirectoryReport[];
}

/** Its `replicas` are those of the metadata, which include the ones that are being removed. */
export type PartitionReport = Omit<PartitionState, 'bytes' | 'bytesPerSecond' | 'logs' | 'futureLogs'>;

export interface ClusterReport extends Pick<ClusterState, 'topicSettings' | 'brokerSettings'> {
  readonly brokers: readonly BrokerReport[];
  readonly machines?: readonly Machine[];
  readonly partitions: Iterable<PartitionReport>;
}

/** Brokers measure a disk at different moments, so their figures for its free space may differ by this share of its size. */
const SAME_DISK_SHARE = 0.005;

export function* clusterState({
  brokers,
  machines = [],
  partitions,
  topicSettings,
  brokerSettings,
}: ClusterReport): Generator<void, ClusterState, void> {
  const byName = new Map<string, PartitionReport & { bytes: number; logs: ReplicaLog[]; futureLogs: ReplicaLog[] }>();
  for (const partition of partitions) {
    const replicas = partition.replicas.filter((id) => !partition.removingReplicas.includes(id));
    byName.set(nameOf(partition), { ...partition, replicas, bytes: 0, logs: [], futureLogs: [] });
    yield;
  }
  const unlisted = new Map(brokers.map(({ id }) => [id, new Set<string>()]));
  for (const { id: brokerId, directories } of brokers)
    for (const { path, replicas } of directories) {
      for (const replica of replicas) {
        const partition = byName.get(nameOf(replica));
        if (partition === undefined) {
          unlisted.get(brokerId)!.add(replica.topic);
          continue;
        }
        (replica.isFuture ? partition.futureLogs : partition.logs).push({ brokerId, path, bytes: replica.sizeInBytes });
        partition.bytes = Math.max(partition.bytes, replica.sizeInBytes);
      }
      yield;
    }
  const placed = brokers.map((broker) => {
    const { id: machineId, host } = machineOf(machines, broker.id) ?? broker;
    return { ...broker, machineId, host, hasStrictCordon: machines.length === 0, countsAddedReplicas: machines.length === 0 };
  });
  const states = withDisks(placed).map((broker) => ({ ...broker, unlistedTopics: [...unlisted.get(broker.id)!] }));
  return { brokers: states, machines, partitions: [...byName.values()], byName, topicSettings, brokerSettings };
}

/**
 * The directory of a further process is inside one of its machine, and so on that disk. The protocol does not name disks, so directories of
 * different machines share one if host, size and free space agree.
 */
function withDisks(brokers: readonly BrokerReport[]): Omit<BrokerState, 'unlistedTopics'>[] {
  const disks: { host: string; totalBytes: number; usableBytes: number; pathsByMachine: Map<number, string> }[] = [];
  return brokers.map((broker) => {
    const { id, host, machineId = id } = broker;
    const directories = broker.directories.map(({ path, totalBytes, usableBytes, isCordoned = false }) => {
      const ofMachine = path.replace(/([\\/]+millrace\.processes[\\/]\d+|[\\/])$/, '');
      let index = disks.findIndex(({ pathsByMachine }) => pathsByMachine.get(machineId) === ofMachine);
      if (index < 0)
        index = disks.findIndex(
          (disk) =>
            disk.host === host &&
            disk.totalBytes === totalBytes &&
            Math.abs(disk.usableBytes - usableBytes) <= SAME_DISK_SHARE * totalBytes &&
            !disk.pathsByMachine.has(machineId),
        );
      if (index < 0) index = disks.push({ host, totalBytes, usableBytes, pathsByMachine: new Map() }) - 1;
      disks[index]!.pathsByMachine.set(machineId, ofMachine);
      // The name stays the same from one reading to the next, also if other brokers come and go.
      const [first] = disks[index]!.pathsByMachine;
      return { path, totalBytes, usableBytes, isCordoned, disk: first!.join(' ') };
    });
    return { ...broker, isUp: directories.length > 0, directories };
  });
}

export function isReassigning({ addingReplicas, removingReplicas }: PartitionState): boolean {
  return addingReplicas.length + removingReplicas.length > 0;
}

export function isMoving(partition: PartitionState): boolean {
  return isReassigning(partition) || partition.futureLogs.length > 0;
}

/** The replicas from before the running reassignment. */
export function formerReplicas({ replicas, addingReplicas, removingReplicas }: PartitionState): number[] {
  return [...replicas.filter((id) => !addingReplicas.includes(id)), ...removingReplicas];
}
