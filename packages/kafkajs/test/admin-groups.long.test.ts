/** The admin client's calls for groups, compared with kafkajs, which takes five seconds to set an offset. */
import { expect, test } from 'vitest';
import { compare, outcomes, read } from './compare.js';

test('manages groups and their offsets', async () => {
  const results = await compare(async (world) => {
    const { admin } = world;
    await world.topic('orders', 1, 5);
    const consumer = await world.consumer('orders');
    await consumer.run({ eachMessage: async () => {} });
    const group = { groupId: 'billing', topic: 'orders' };
    const offsets = (options = {}) => admin.fetchOffsets({ groupId: 'billing', topics: ['orders'], ...options });
    return outcomes({
      described: async () =>
        (await admin.describeGroups(['billing'])).groups.map((one) => ({
          ...one,
          members: one.members.map((member) => ({ ...member, memberId: '' })),
        })),
      own: async () => (await consumer.describeGroup()).state,
      unknown: () => admin.describeGroups(['nobody']),
      listed: () => admin.listGroups(),
      busy: () => admin.resetOffsets(group),
      notEmpty: () => admin.deleteGroups(['billing']),
      reset: () =>
        consumer
          .stop()
          .then(() => admin.resetOffsets({ ...group, earliest: true }))
          .then(offsets),
      resolved: () => offsets({ resolveOffsets: true }),
      set: () => admin.setOffsets({ ...group, partitions: [{ partition: 0, offset: '3' }] }).then(() => offsets({ topics: undefined })),
      read: async () => (await read(consumer, 2)).map(({ offset }) => offset),
      none: () => offsets({ groupId: 'nobody' }),
      deleted: () => admin.deleteGroups(['billing']),
    });
  });
  expect(results).toMatchObject({ own: 'Stable', read: ['3', '4'], deleted: [{ groupId: 'billing', errorCode: 0 }] });
});
