import { metadataRecord } from '@millrace/metadata';
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { describe, expect, test } from 'vitest';
import { checkTopicName } from '../src/index.js';
import { Cluster, config, directoryOf, typesOf } from './cluster.js';

function withBrokers(count: number, racks: readonly (string | null)[] = []): Cluster {
  const cluster = new Cluster();
  for (let id = 1; id <= count; id++) cluster.addBroker(id, { rack: racks[id - 1] ?? null });
  return cluster;
}

describe('CreateTopics', () => {
  test('a topic with two partitions and a setting gives exactly these records and this response', () => {
    const cluster = withBrokers(1);
    const { records, response } = cluster.createTopic('orders', { partitions: 2, configs: { 'retention.ms': '5' } });
    const topicId = response.topics[0]?.topicId ?? '';
    const partition = (partitionId: number) =>
      metadataRecord('PartitionRecord', 2, {
        partitionId,
        topicId,
        replicas: [1],
        isr: [1],
        removingReplicas: [],
        addingReplicas: [],
        leader: 1,
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: [directoryOf(1)],
      });
    expect(records).toEqual([
      metadataRecord('TopicRecord', 0, { name: 'orders', topicId }),
      config(2, 'orders', 'retention.ms', '5'),
      partition(0),
      partition(1),
    ]);
    expect(response).toEqual({
      throttleTimeMs: 0,
      topics: [
        {
          name: 'orders',
          topicId,
          errorCode: ErrorCode.NONE,
          errorMessage: null,
          topicConfigErrorCode: ErrorCode.NONE,
          numPartitions: 2,
          replicationFactor: 1,
          configs: null,
        },
      ],
    });
  });

  test('a decision changes nothing until it is replayed', () => {
    const cluster = withBrokers(1);
    const decision = cluster.createTopic('orders');
    expect(cluster.controller.image.topicByName('orders')).toBeUndefined();
    cluster.apply(decision);
    expect(cluster.controller.image.topicByName('orders')?.partitions).toHaveLength(1);
  });

  test.each([
    ['', ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['..', ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['a b', ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['x'.repeat(250), ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['taken', ErrorCode.TOPIC_ALREADY_EXISTS],
    ['a_b', ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['plain', ErrorCode.NONE],
  ])('the name %j gets error %i', (name, errorCode) => {
    const cluster = withBrokers(1);
    cluster.apply(cluster.createTopic('taken'));
    cluster.apply(cluster.createTopic('a.b'));
    const { response, records } = cluster.createTopic(name);
    expect(response.topics[0]?.errorCode).toBe(errorCode);
    expect(records.length > 0).toBe(errorCode === ErrorCode.NONE);
  });

  test.each([
    [{ partitions: 0 }, ErrorCode.INVALID_PARTITIONS],
    [{ replicationFactor: 0 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    [{ replicationFactor: 4 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    [{ partitions: 20_000 }, ErrorCode.POLICY_VIOLATION],
    [{ configs: { 'retention.ms': 'soon' } }, ErrorCode.INVALID_CONFIG],
    [{ partitions: 1, assignments: [[1]] }, ErrorCode.INVALID_REQUEST],
    [{ replicationFactor: 1, assignments: [[1]] }, ErrorCode.INVALID_REQUEST],
    [{ assignments: [[1], [1, 2]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    [{ assignments: [[1, 1]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    [{ assignments: [[9]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    [{ assignments: [[]] }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
  ])('refuses %j with error %i', (wanted, errorCode) => {
    const { response, records } = withBrokers(3).createTopic('orders', wanted);
    expect(response.topics[0]?.errorCode).toBe(errorCode);
    expect(records).toEqual([]);
  });

  test('uses a manual assignment, with fenced brokers out of sync', () => {
    const cluster = withBrokers(3);
    cluster.heartbeat(3, { wantFence: true });
    cluster.apply(
      cluster.createTopic('orders', {
        assignments: [
          [3, 1],
          [2, 3],
        ],
      }),
    );
    expect(cluster.partition('orders', 0)).toMatchObject({ replicas: [3, 1], isr: [1], leader: 1 });
    expect(cluster.partition('orders', 1)).toMatchObject({ replicas: [2, 3], isr: [2], leader: 2 });
  });

  test('refuses to place replicas if every broker is fenced', () => {
    const cluster = withBrokers(1);
    cluster.heartbeat(1, { wantFence: true });
    expect(cluster.createTopic('orders').response.topics[0]?.errorCode).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
  });

  test('spreads leaders over brokers and replicas over racks', () => {
    const cluster = withBrokers(6, ['a', 'a', 'b', 'b', 'c', 'c']);
    cluster.apply(cluster.createTopic('orders', { partitions: 24, replicationFactor: 3 }));
    const partitions = cluster.controller.image.topicByName('orders')?.partitions ?? [];
    const leaders = new Map<number, number>();
    for (const { leader, replicas } of partitions) {
      leaders.set(leader, (leaders.get(leader) ?? 0) + 1);
      expect(new Set(replicas.map((id) => cluster.controller.image.brokers.get(id)?.rack)).size).toBe(3);
    }
    expect([...leaders.values()]).toEqual([4, 4, 4, 4, 4, 4]);
  });

  test('refuses a topic that is named twice once, and writes no records with validateOnly', () => {
    const cluster = withBrokers(1);
    const topic = { name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const twice = cluster.controller.createTopics({ topics: [topic, topic], validateOnly: false }, cluster.context);
    expect(twice.response.topics.map((one) => one.errorCode)).toEqual([ErrorCode.INVALID_REQUEST]);
    const dry = cluster.controller.createTopics({ topics: [topic], validateOnly: true }, cluster.context);
    expect([dry.records, dry.response.topics[0]?.errorCode]).toEqual([[], ErrorCode.NONE]);
  });
});

describe('DeleteTopics', () => {
  test('deletes each topic by name or by ID, but not by both', () => {
    const cluster = withBrokers(1);
    cluster.apply(cluster.createTopic('a'));
    cluster.apply(cluster.createTopic('b'));
    cluster.apply(cluster.createTopic('c'));
    const id = (name: string): string => cluster.controller.image.topicByName(name)?.id ?? '';
    const [a, b] = [id('a'), id('b')];
    const { records, response } = cluster.controller.deleteTopics({
      topics: [
        { name: 'a', topicId: ZERO_UUID },
        { name: null, topicId: b },
        { name: null, topicId: a },
        { name: 'no', topicId: ZERO_UUID },
        { name: null, topicId: directoryOf(7) },
        { name: 'a', topicId: a },
        { name: 'c', topicId: ZERO_UUID },
        { name: 'c', topicId: ZERO_UUID },
      ],
      timeoutMs: 1000,
    });
    // `a` is named and given by its ID, `c` is named twice. Neither is deleted.
    expect(records).toEqual([metadataRecord('RemoveTopicRecord', 0, { topicId: b })]);
    expect(response.responses.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['a', ErrorCode.INVALID_REQUEST],
      ['b', ErrorCode.NONE],
      ['no', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      [null, ErrorCode.UNKNOWN_TOPIC_ID],
      ['a', ErrorCode.INVALID_REQUEST],
      ['c', ErrorCode.INVALID_REQUEST],
    ]);
  });

  test('deletes by the name field of old versions', () => {
    const cluster = withBrokers(1);
    cluster.apply(cluster.createTopic('a'));
    const { records } = cluster.controller.deleteTopics({ topicNames: ['a'], timeoutMs: 1000 });
    expect(typesOf(records)).toEqual(['RemoveTopicRecord']);
  });
});

describe('CreatePartitions', () => {
  const grow = (cluster: Cluster, count: number, assignments: { brokerIds: number[] }[] | null = null, validateOnly = false) =>
    cluster.controller.createPartitions(
      { topics: [{ name: 'orders', count, assignments }], timeoutMs: 1000, validateOnly },
      cluster.context,
    );

  test("adds partitions with the topic's replication factor", () => {
    const cluster = withBrokers(3);
    cluster.apply(cluster.createTopic('orders', { partitions: 1, replicationFactor: 2 }));
    const { response } = cluster.apply(grow(cluster, 3));
    expect(response.results).toEqual([{ name: 'orders', errorCode: ErrorCode.NONE, errorMessage: null }]);
    const partitions = cluster.controller.image.topicByName('orders')?.partitions ?? [];
    expect(partitions.map((partition) => partition.replicas.length)).toEqual([2, 2, 2]);
  });

  test.each([
    [2, null, ErrorCode.INVALID_PARTITIONS],
    [1, null, ErrorCode.INVALID_PARTITIONS],
    [4, [{ brokerIds: [1] }], ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    [3, [{ brokerIds: [1, 2] }], ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    [3, [{ brokerIds: [3] }], ErrorCode.NONE],
  ])('to %i with %j gets error %i', (count, assignments, errorCode) => {
    const cluster = withBrokers(3);
    cluster.apply(cluster.createTopic('orders', { partitions: 2, replicationFactor: 1 }));
    expect(grow(cluster, count, assignments).response.results[0]?.errorCode).toBe(errorCode);
  });

  test('refuses an unknown topic, and writes no records with validateOnly', () => {
    const cluster = withBrokers(1);
    expect(grow(cluster, 3).response.results[0]?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    cluster.apply(cluster.createTopic('orders'));
    expect(grow(cluster, 3, null, true).records).toEqual([]);
  });
});

test('topic names', () => {
  expect(['a', 'A-z_0.9', 'x'.repeat(249)].map(checkTopicName)).toEqual([null, null, null]);
  expect(checkTopicName('ä')).toMatch(/'ä' contains/);
});

describe.each([
  ['fenced', { wantFence: true }],
  ['shutting down', { wantShutDown: true }],
])('a broker that is %s', (_, heartbeat) => {
  /** Broker 2 leads a partition, so that its shutdown does not end at once. */
  function cluster(): Cluster {
    const one = withBrokers(2);
    one.apply(one.createTopic('orders', { assignments: [[2, 1]] }));
    one.apply(one.createTopic('single', { assignments: [[2]] }));
    one.heartbeat(2, heartbeat);
    return one;
  }
  const grow = (one: Cluster, name: string, brokerIds: number[] | null) =>
    one.apply(
      one.controller.createPartitions(
        { topics: [{ name, count: 2, assignments: brokerIds && [{ brokerIds }] }], timeoutMs: 1000, validateOnly: false },
        one.context,
      ),
    ).response.results[0]?.errorCode;

  test('gets replicas of new partitions, but is not in sync', () => {
    const one = cluster();
    one.apply(one.createTopic('new', { replicationFactor: 2 }));
    expect(grow(one, 'orders', null)).toBe(ErrorCode.NONE);
    for (const partition of [one.partition('new'), one.partition('orders', 1)])
      expect(partition).toMatchObject({ replicas: { length: 2 }, isr: [1], leader: 1 });
  });

  test('cannot have the only replica of a new partition', () => {
    const one = cluster();
    expect(one.createTopic('new', { assignments: [[2]] }).response.topics[0]?.errorCode).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    expect(grow(one, 'single', [2])).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  });

  test('is not chosen for the only replica, and without other brokers nothing is created', () => {
    const one = cluster();
    one.apply(one.createTopic('new', { partitions: 4, replicationFactor: 1 }));
    expect([0, 1, 2, 3].map((index) => one.partition('new', index)?.leader)).toEqual([1, 1, 1, 1]);
    one.heartbeat(1, heartbeat);
    expect(one.createTopic('none').response.topics[0]?.errorCode).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
    expect(grow(one, 'single', null)).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
  });
});

test('refuses too many assigned partitions, added partitions beyond the quota, and an invalid topic with validateOnly', () => {
  const cluster = withBrokers(1);
  const many = cluster.createTopic('many', { assignments: Array.from({ length: 10_001 }, () => [1]) });
  expect([many.records, many.response.topics[0]?.errorCode]).toEqual([[], ErrorCode.POLICY_VIOLATION]);
  cluster.apply(cluster.createTopic('orders'));
  const request = { topics: [{ name: 'orders', count: 2, assignments: null }], timeoutMs: 1000, validateOnly: false };
  const grown = cluster.controller.createPartitions(request, { ...cluster.context, takeMutations: () => false });
  expect([grown.records, grown.response.results[0]?.errorCode]).toEqual([[], ErrorCode.THROTTLING_QUOTA_EXCEEDED]);
  const topics = [{ name: 'wide', numPartitions: 1, replicationFactor: 2, assignments: [], configs: [] }];
  const dry = cluster.controller.createTopics({ topics, validateOnly: true }, cluster.context);
  expect(dry.response.topics[0]?.errorCode).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
});
