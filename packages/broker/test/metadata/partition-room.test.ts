import { expect, test } from 'vitest';
import { withinRoom } from '../../src/metadata/partition-room.js';

const orders = {
  partitions: [
    { replicas: [1], removingReplicas: [] },
    { replicas: [1], removingReplicas: [] },
  ],
};
const node = {
  platform: { files: { maxOpenFiles: () => 4 }, logger: { warn() {} } },
  dynamicConfig: {
    broker: {
      isBroker: true,
      isGiven: () => true,
      int: (name: string) => ({ 'num.partitions': 4, 'default.replication.factor': 2 })[name],
    },
  },
  image: {
    brokers: new Set([1, 2, 3]),
    topics: { byId: new Map([['id', orders]]) },
    topicByName: (name: string) => (name === 'orders' ? orders : undefined),
  },
};
const on = (...ids: number[]) => ids.map((id) => ({ brokerIds: [id] }));

async function refusedOf(list: 'topics' | 'results', topics: object[]) {
  const response = await withinRoom(node as never, list, { topics }, async () => ({ topics: [], results: [] }));
  return [...response.topics, ...response.results].map(({ name }) => name);
}

test('refuses topics that are assigned to a full broker, although the others have room', async () => {
  const topics = Object.entries({ a: on(1, 1, 1), b: on(1, 1), c: on(1), d: on(2, 3) }).map(([name, assignments]) => ({
    name,
    assignments,
  }));
  expect(await refusedOf('topics', topics)).toEqual(['a', 'c']);
});

test.each([
  [on(1, 1, 1), ['orders']],
  [on(1, 1, 2), []],
  [null, []],
])('for added partitions on %j it refuses %j', async (assignments, refused) => {
  expect(await refusedOf('results', [{ name: 'orders', count: 5, assignments }])).toEqual(refused);
});

// The three brokers have room for 10 more replicas. The defaults are 4 partitions with 2 replicas.
test.each([
  [5, 2, []],
  [11, 1, ['new']],
  [-1, -1, []],
  [-1, 3, ['new']],
  [5, -1, []],
  [6, -1, ['new']],
  [11, 4, []],
])('for a topic with %i partitions and replication factor %i it refuses %j', async (numPartitions, replicationFactor, refused) => {
  expect(await refusedOf('topics', [{ name: 'new', numPartitions, replicationFactor, assignments: [] }])).toEqual(refused);
});
