import { Admin } from '@millrace/admin';
import { describe, expect, test } from 'vitest';
import { parseReplicaAssignment } from '../src/tools/topics/create-topic.js';
import { runTopics, topicsOptions } from '../src/tools/topics/topics.js';
import { fakeIo } from './fake-io.js';
import { brokerWith, type Content, type WatchedAdmin } from './test-cluster.js';

async function topics(args: string, cluster: Content | WatchedAdmin = {}) {
  const io = fakeIo();
  const options = topicsOptions(['--bootstrap-server', 'b:1', ...args.split(' ')], io);
  const admin = cluster instanceof Admin ? cluster : await brokerWith(cluster);
  await runTopics(options, admin, io);
  return { printed: io.printed(), complaints: io.complaints, calls: admin.calls };
}

describe('kafka-topics', () => {
  test('creates a topic with settings', async () => {
    const { printed, calls } = await topics(
      '--create --topic orders --partitions 3 --replication-factor 1 --config retention.ms=1 --config=cleanup.policy=compact',
    );
    expect(calls).toEqual([
      [
        'createTopics',
        [{ topic: 'orders', partitions: 3, replicationFactor: 1, configs: { 'retention.ms': '1', 'cleanup.policy': 'compact' } }],
        { retryOnQuotaViolation: false },
      ],
    ]);
    expect(printed).toBe('Created topic orders.\n');
  });

  test('warns about names that collide in metrics', async () => {
    expect((await topics('--create --topic a_b')).printed).toContain(
      "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide.",
    );
  });

  test('accepts an existing topic only with --if-not-exists', async () => {
    expect((await topics('--create --topic a --if-not-exists', { topics: { a: 1 } })).printed).toBe('');
    await expect(topics('--create --topic a', { topics: { a: 1 } })).rejects.toThrow("Topic 'a' already exists.");
  });

  test('lists sorted topics, by pattern and without internal ones', async () => {
    const cluster = { topics: { b: 1, __consumer_offsets: 1, a: 1 } };
    expect((await topics('--list', cluster)).printed).toBe('__consumer_offsets\na\nb\n');
    expect((await topics('--list --exclude-internal', cluster)).printed).toBe('a\nb\n');
    expect((await topics('--list --topic a|c', cluster)).printed).toBe('a\n');
  });

  test("describes topics in Kafka's format", async () => {
    const eligible = (now, last) => ({ eligibleLeaderReplicas: now, lastKnownEligibleLeaderReplicas: last });
    const partitions = [
      { partition: 0, leader: { nodeId: 1 }, replicas: [1, 2], inSyncReplicas: [1], ...eligible([2], []) },
      { partition: 1, leader: null, replicas: [2, 1], inSyncReplicas: [], ...eligible(null, null) },
    ];
    const cluster = await brokerWith({
      properties: { 'log.segment.bytes': 9_000_000 },
      topics: { orders: 2 },
      configs: { 'topic:orders': { 'retention.ms': '1' } },
      responses: { describeTopics: [{ topic: 'orders', topicId: 'orders-id', error: null, partitions }] },
    });
    expect((await topics('--describe', cluster)).printed).toBe(
      [
        'Topic: orders\tTopicId: orders-id\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: retention.ms=1,segment.bytes=9000000',
        '\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1\tElr: 2\tLastKnownElr: ',
        '\tTopic: orders\tPartition: 1\tLeader: none\tReplicas: 2,1\tIsr: \tElr: N/A\tLastKnownElr: N/A',
        '',
      ].join('\n'),
    );
    const report = async (flag: string) => (await topics(`--describe ${flag}`, cluster)).printed.match(/Partition: \d/g);
    expect(await report('--under-replicated-partitions')).toEqual(['Partition: 0', 'Partition: 1']);
    expect(await report('--unavailable-partitions')).toEqual(['Partition: 1']);
    expect(await report('--under-min-isr-partitions')).toEqual(['Partition: 1']);
    expect(await report('--at-min-isr-partitions')).toEqual(['Partition: 0']);
    expect(await report('--under-min-isr-partitions --at-min-isr-partitions')).toEqual(['Partition: 0', 'Partition: 1']);
    expect(await report('--topics-with-overrides')).toBe(null);
  });

  test('limits min.insync.replicas to the number of replicas, as the broker does', async () => {
    const cluster = await brokerWith({ properties: { 'min.insync.replicas': 2 }, topics: { a: 1 } });
    expect((await topics('--describe --under-min-isr-partitions', cluster)).printed).toBe('');
    expect((await topics('--describe --at-min-isr-partitions', cluster)).printed).toContain('Topic: a\tPartition: 0');
  });

  test('describes a topic by its ID, and refuses unknown topics', async () => {
    const cluster = await brokerWith({ topics: { a: 1, b: 1 } });
    const [{ topicId }] = await cluster.describeTopics(['b']);
    expect((await topics(`--describe --topic-id=${topicId}`, cluster)).printed).toMatch(/^Topic: b\t/);
    await expect(topics('--describe --topic c', cluster)).rejects.toThrow("Topic 'c' does not exist as expected");
    expect((await topics('--describe --topic c --if-exists', cluster)).printed).toBe('');
  });

  test('deletes and alters the matching topics', async () => {
    const cluster = { topics: { a1: 1, a2: 2, b: 1 } };
    expect((await topics('--delete --topic a.*', cluster)).calls).toEqual([
      ['deleteTopics', ['a1', 'a2'], { retryOnQuotaViolation: false }],
    ]);
    expect((await topics('--alter --topic a2 --partitions 4 --replica-assignment 1,1,1,1', cluster)).calls).toEqual([
      ['createPartitions', [{ topic: 'a2', totalCount: 4, assignments: [[1], [1]] }], { retryOnQuotaViolation: false }],
    ]);
    await expect(topics('--delete --topic c', cluster)).rejects.toThrow("Topic 'c' does not exist as expected");
  });

  test.each([
    ['', 'Command must include exactly one action: --list, --describe, --create, --alter, --delete or --fork'],
    ['--list --create', 'Command must include exactly one action'],
    ['--create', 'Missing required argument "[topic]"'],
    ['--alter --topic a', 'Missing required argument "[partitions]"'],
    ['--alter --topic a --config x=1', "can't be used with option"],
    ['--create --topic a --partitions many', 'many is not a whole number'],
    ['--create --topic a --if-exists', "Option --if-exists can't be used with option --create"],
    ['--describe --config a=b', "Option --config can't be used with option --describe"],
    [
      '--describe --under-replicated-partitions --topics-with-overrides',
      "Option --under-replicated-partitions can't be used with option --topics-with-overrides",
    ],
    ['--create --topic a --exclude-internal', "Option --exclude-internal can't be used with option --create"],
    ['--list --nonsense', "unknown option '--nonsense'"],
    ['--create --topic a --topic b', 'Found multiple arguments for option --topic, but you asked for only one'],
  ])('refuses %j', async (args, message) => {
    await expect(topics(args === '' ? '--if-exists' : args)).rejects.toThrow(message);
  });

  test.each([
    ['--create --topic a --partitions 0', 'The partitions must be greater than 0'],
    ['--create --topic a --replication-factor 40000', 'The replication factor must be between 1 and 32767 inclusive'],
    ['--create --topic a --config nonsense', 'not of the form key=value'],
    ['--describe --topic [', 'is an invalid regex'],
  ])('refuses %j', async (args, message) => await expect(topics(args)).rejects.toThrow(message));

  test('warns about arguments that belong to no flag', async () => {
    expect(await topics('--list extra --exclude-internal more', { topics: { a: 1 } })).toMatchObject({
      printed: 'a\n',
      complaints: ['Ignored: extra more'],
    });
  });

  test('prints JSON with --json', async () => {
    const topics_ = await brokerWith({ topics: { a: 1 }, configs: { 'topic:a': { 'retention.ms': '7' } } });
    const [{ topicId }] = await topics_.listTopics();
    expect(JSON.parse((await topics('--list --json', topics_)).printed)).toEqual([{ name: 'a', topicId, isInternal: false }]);
    expect(JSON.parse((await topics('--describe --json', topics_)).printed)).toEqual([
      {
        name: 'a',
        topicId,
        isInternal: false,
        configs: { 'retention.ms': '7' },
        partitions: [{ partition: 0, leader: 1, replicas: [1], isr: [1], elr: [], lastKnownElr: [] }],
      },
    ]);
    await expect(topics('--create --topic a --json')).rejects.toThrow("Option --json can't be used with option --create");
  });

  test.each([
    ['--list --zookeeper z:2181', '--zookeeper is not supported any more: use --bootstrap-server'],
    ['--list --broker-list b:1', '--broker-list is not supported any more: use --bootstrap-server'],
    ['--describe --topic-id-type x', '--topic-id-type is not supported any more: use --topic-id'],
  ])('names the replacement of an old flag: %s', async (args, message) => await expect(topics(args)).rejects.toThrow(message));

  test('parses replica assignments', () => {
    expect(parseReplicaAssignment('0:1,1:2')).toEqual([
      [0, 1],
      [1, 2],
    ]);
    expect(() => parseReplicaAssignment('0:0')).toThrow('may not contain duplicate entries: 0');
    expect(() => parseReplicaAssignment('0:1,2')).toThrow('Partition 1 has different replication factor: [2]');
    expect(() => parseReplicaAssignment('x')).toThrow("'x' in the replica assignment");
  });
});
