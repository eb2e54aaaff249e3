/** Settings of the broker that limit a response, whatever the request allows. */
import { expect, test } from 'vitest';
import { describeTopicPartitions } from '../apis.js';
import { sharedBroker } from '../shared-broker.js';
import { batch } from '../story.js';

const onBroker = sharedBroker({ 'fetch.max.bytes': '1024', 'max.request.partition.size.limit': '2' }, (story) =>
  story.createTopic('t', {}, 3),
);

test('fetch.max.bytes limits a Fetch', () =>
  onBroker(async (story) => {
    for (let count = 0; count < 3; count++) await story.produceTo('t', 0, batch(['.'.repeat(442)]));
    expect((await story.fetchFrom('t', 0, 0)).records).toHaveLength(1024);
  }));

test('max.request.partition.size.limit limits a page of DescribeTopicPartitions', () =>
  onBroker(async (story) => {
    expect(
      await story.request(describeTopicPartitions, { topics: [{ name: 't' }], responsePartitionLimit: 10, cursor: null }),
    ).toMatchObject({
      topics: [{ partitions: [{ partitionIndex: 0 }, { partitionIndex: 1 }] }],
      nextCursor: { topicName: 't', partitionIndex: 2 },
    });
  }));
