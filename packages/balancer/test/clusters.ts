/** Clusters as plain data for the planner. */
import { seededRandom } from '@millrace/platform/simulated';
import type { Broker, Cluster, Partition, Plan } from '../src/index.js';

export const GIB = 2 ** 30;

export const broker = (id: number, more: Partial<Broker> = {}): Broker => ({
  id,
  rack: null,
  host: `host-${id}`,
  isUp: true,
  directories: [],
  ...more,
});

export const partition = (index: number, replicas: readonly number[], more: Partial<Partition> = {}): Partition => ({
  topic: 'orders',
  partition: index,
  replicas,
  inSyncReplicas: replicas,
  leader: replicas[0]!,
  minInSyncReplicas: 1,
  bytes: GIB,
  ...more,
});

export const times = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index));

export const range = (values: readonly number[]): number => Math.max(...values) - Math.min(...values);

/** Each turns a random share into a size. */
export const sizes = {
  equal: () => GIB,
  similar: (share: number) => GIB * (0.5 + share),
  exponential: (share: number) => -GIB * Math.log(1 - share),
  'three magnitudes': (share: number) => GIB * 1000 ** share,
  'mostly empty': (share: number) => (share < 0.7 ? 0 : GIB * share),
};

/** Replicas in turns, as the controller places them. */
export function stripedCluster(
  seed: number,
  brokers: number,
  partitions: number,
  factor: number,
  size: (share: number) => number,
): Cluster {
  const random = seededRandom(seed);
  return {
    brokers: times(brokers, (id) => broker(id)),
    partitions: times(partitions, (index) =>
      partition(
        index,
        times(factor, (at) => (index + at) % brokers),
        { topic: `topic-${Math.floor(index / 24)}`, bytes: Math.round(size(random.below(1e6) / 1e6)) },
      ),
    ),
  };
}

/** The cluster after the moves. */
export function applied(cluster: Cluster, { moves }: Plan): Cluster {
  const byName = new Map(moves.map((move) => [`${move.topic}-${move.partition}`, move]));
  const partitions = cluster.partitions.map((one): Partition => {
    const move = byName.get(`${one.topic}-${one.partition}`);
    if (move === undefined) return one;
    const known = [...move.directories, ...(one.logs ?? [])];
    const logs = move.to.map((id) => known.find(({ brokerId }) => brokerId === id) ?? { brokerId: id, path: '/0' });
    return { ...one, replicas: move.to, inSyncReplicas: move.to, leader: move.to[0]!, logs };
  });
  const brokers = cluster.brokers.map((one) => ({
    ...one,
    directories: one.directories.map((directory) => ({
      ...directory,
      usableBytes:
        directory.usableBytes + bytesIn(cluster.partitions, one.id, directory.path) - bytesIn(partitions, one.id, directory.path),
    })),
  }));
  return { brokers, partitions };
}

export function bytesIn(partitions: readonly Partition[], id: number, path: string): number {
  return partitions
    .filter(({ logs }) => logs?.some((log) => log.brokerId === id && log.path === path))
    .reduce((sum, { bytes }) => sum + bytes, 0);
}
