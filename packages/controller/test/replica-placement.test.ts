import { expect, test } from 'vitest';
import { Cluster } from './cluster.js';

const hostOf = (id: number) => Math.floor(id / 100);

/** `sizes` has the number of brokers of each host. All brokers also have a listener behind one load balancer. */
function place(sizes: number[], replicationFactor: number, racks = 1): (readonly number[])[] {
  const cluster = new Cluster();
  for (const [host, size] of sizes.entries()) {
    for (let id = host * 100; id < host * 100 + size; id++) {
      cluster.apply(cluster.register(id, { rack: racks === 1 ? null : `r${host % racks}`, hosts: ['shared', `host-${host}`] }));
      cluster.heartbeat(id);
    }
  }
  cluster.apply(cluster.createTopic('orders', { partitions: 120, replicationFactor }));
  return cluster.controller.image.topicByName('orders')!.partitions.map(({ replicas }) => replicas);
}

test.each([[[4]], [[2, 2]], [[4, 4, 4]], [[8, 1, 1]], [[3, 1, 2, 5]]])(
  'uses as many hosts and racks as it can, with %j brokers',
  (sizes) => {
    for (const racks of [1, 2]) {
      for (const factor of [2, 3, 4]) {
        for (const replicas of place(sizes, factor, racks)) {
          expect(new Set(replicas).size).toBe(factor);
          expect(new Set(replicas.map(hostOf)).size).toBe(Math.min(factor, sizes.length));
          expect(new Set(replicas.map((id) => hostOf(id) % racks)).size).toBe(Math.min(racks, sizes.length));
        }
      }
    }
  },
);

test('gives all brokers of equal hosts the same number of replicas and leaders', () => {
  const partitions = place([4, 4, 4], 3);
  for (const id of new Set(partitions.flat())) {
    expect(partitions.filter((replicas) => replicas.includes(id))).toHaveLength(30);
    expect(partitions.filter(([leader]) => leader === id)).toHaveLength(10);
  }
});
