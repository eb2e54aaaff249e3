/** Bugs that show only with distance between the nodes, and only as long as the load runs. */
import { inLeaders, inPartitions } from './planted-cluster-bugs.js';
import type { PlantedBug } from './planted-bugs.js';

export const plantedProgressBugs: readonly PlantedBug[] = [
  {
    name: 'the high watermark does not wait for a follower that is about to join',
    found: /no progress under load .*(the reassignment of \S+ does not end|in sync are)/,
    plant: () =>
      inLeaders((replicas) => {
        replicas.lowestJoining = () => Infinity;
      }),
  },
  {
    name: 'the second batch of a producer can overtake its first',
    found: /no progress under load .*transaction pipelining\S+ does not commit/,
    plant: () =>
      inPartitions(({ log }) => {
        log.producerState.expectFirst = () => {};
      }),
  },
];
