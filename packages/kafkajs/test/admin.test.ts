/** The admin client, compared with that of kafkajs. */
import { expect, test } from 'vitest';
import { compare, outcome, outcomes } from './compare.js';

test('manages topics', async () => {
  const results = await compare(({ admin, broker }) => {
    // With waitForLeaders, kafkajs fails if the broker has not applied the new topic yet.
    const create = (topics, options = {}) => admin.createTopics({ topics, waitForLeaders: false, ...options });
    return outcomes({
      created: () =>
        create([
          { topic: 'orders', numPartitions: 2, configEntries: [{ name: 'retention.ms', value: '5000' }] },
          { topic: 'placed', replicaAssignment: [{ partition: 0, replicas: [1] }] },
        ]),
      exists: () => create([{ topic: 'orders' }]),
      validated: () => create([{ topic: 'unused' }], { validateOnly: true }),
      refused: () => create([{ topic: 'wide', replicationFactor: 3 }, { topic: 'no spaces' }, { topic: 'orders' }]),
      grown: () => admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 3 }] }),
      shrunk: () => admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 1 }] }),
      metadata: () => admin.fetchTopicMetadata({ topics: ['orders'] }),
      noMetadata: () => admin.fetchTopicMetadata({ topics: ['missing'] }),
      moved: () =>
        admin.alterPartitionReassignments({ topics: [{ topic: 'orders', partitionAssignment: [{ partition: 0, replicas: [1] }] }] }),
      notMoved: () =>
        admin.alterPartitionReassignments({ topics: [{ topic: 'orders', partitionAssignment: [{ partition: 0, replicas: [9] }] }] }),
      moving: () => admin.listPartitionReassignments({}),
      deleted: () => admin.deleteTopics({ topics: ['placed'] }),
      notDeleted: () => admin.deleteTopics({ topics: ['missing'] }),
      listed: () => admin.listTopics(),
      cluster: async () =>
        JSON.stringify(await admin.describeCluster())
          .replace(broker.clusterId, '')
          .replace(broker.bootstrapServers.split(':')[1], ''),
    });
  });
  expect(results).toMatchObject({
    created: true,
    exists: false,
    listed: ['orders'],
    refused: { rejects: { name: 'KafkaJSAggregateError' } },
  });
});

test('reads and replaces settings', async () => {
  const results = await compare(async ({ admin, topic }) => {
    await topic('orders');
    const orders = { type: 2, name: 'orders' };
    return outcomes({
      altered: () => admin.alterConfigs({ resources: [{ ...orders, configEntries: [{ name: 'cleanup.policy', value: 'compact' }] }] }),
      validated: () => admin.alterConfigs({ validateOnly: true, resources: [{ ...orders, configEntries: [] }] }),
      refused: () => admin.alterConfigs({ resources: [{ ...orders, configEntries: [{ name: 'retention.ms', value: 'long' }] }] }),
      one: () => admin.describeConfigs({ includeSynonyms: true, resources: [{ ...orders, configNames: ['cleanup.policy'] }] }),
      all: () => admin.describeConfigs({ resources: [orders, { type: 4, name: '1', configNames: ['num.partitions'] }] }),
      missing: () => admin.describeConfigs({ resources: [{ type: 2, name: 'missing' }] }),
    });
  });
  expect(results).toMatchObject({ one: { resources: [{ configEntries: [{ configValue: 'compact' }] }] } });
});

test('looks up offsets and deletes records', async () => {
  const results = await compare(
    async (world) => {
      const { admin } = world;
      await world.topic('orders', 2);
      await (
        await world.producer()
      ).send({ topic: 'orders', messages: [1, 2, 3].map((index) => ({ partition: 0, value: '', timestamp: `${4e12 + index}` })) });
      const cut = (partition, offset) => admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition, offset }] });
      return outcomes({
        byTime: () => admin.fetchTopicOffsetsByTimestamp('orders', 4e12 + 2),
        noTime: () => admin.fetchTopicOffsetsByTimestamp('orders'),
        cut: () => cut(0, '1'),
        beyond: () => cut(0, '99'),
        noPartition: () => cut(7, '0'),
        bounds: () => admin.fetchTopicOffsets('orders'),
        missing: () => admin.fetchTopicOffsets('missing'),
      });
    },
    { 'log.message.timestamp.after.max.ms': 9e12 },
  );
  expect(results).toMatchObject({ byTime: [{ offset: '1' }, { offset: '0' }], bounds: [{ low: '1', high: '3' }, { high: '0' }] });
});

test('manages ACLs', async () => {
  const acl = {
    resourceType: 2,
    resourceName: 'orders',
    resourcePatternType: 3,
    principal: 'User:alice',
    host: '*',
    operation: 3,
    permissionType: 3,
  };
  const any = { resourceType: 1, resourcePatternType: 1, operation: 1, permissionType: 1 };
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  const results = await compare(
    ({ admin }) =>
      outcomes({
        created: () => admin.createAcls({ acl: [acl] }),
        refused: () => admin.createAcls({ acl: [{ ...acl, principal: 'alice' }] }),
        described: () => admin.describeAcls(any),
        deleted: () => admin.deleteAcls({ filters: [any] }),
        after: () => admin.describeAcls(any),
      }),
    properties,
  );
  expect(results).toMatchObject({ deleted: { filterResponses: [{ matchingAcls: [acl] }] }, after: { resources: [] } });
  expect(await compare(({ admin }) => outcome(() => admin.describeAcls(any)))).toMatchObject({ rejects: { type: 'SECURITY_DISABLED' } });
});
