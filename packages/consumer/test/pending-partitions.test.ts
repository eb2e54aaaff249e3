/** A run with `stopAtEnd` must not end while its group can still give it partitions. */
import { ErrorCode } from '@millrace/protocol';
import { consumerGroupDescribeApi } from '@millrace/protocol/messages/consumer-group-describe';
import { consumerGroupHeartbeatApi } from '@millrace/protocol/messages/consumer-group-heartbeat';
import { describeGroupsApi } from '@millrace/protocol/messages/describe-groups';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions } from '../src/index.js';
import { GroupWorld, TOPIC_ID } from './group-world.js';

const stable = { errorCode: 0, groupId: 'g', groupState: 'Stable', members: [] };
const owning = (...partitions: number[]) => ({ topicPartitions: [{ topicId: TOPIC_ID, topicName: 't', partitions }] });

function ends(
  world: GroupWorld,
  options: Partial<ConsumerOptions> = {},
  topics: Parameters<Consumer['subscribe']>[0] = 't',
): Promise<boolean> {
  world.end = 1;
  return world.run(async () => {
    await using consumer = world.consumer({ defaultApiTimeoutMs: 500, ...options });
    consumer.subscribe(topics);
    const run = consumer.run({ eachMessage() {}, stopAtEnd: true });
    return await Promise.race([run.then(() => true), world.wait(3_000).then(() => false)]);
  });
}

test.each([
  [{}, true],
  [{ groupState: 'PreparingRebalance' }, false],
  [{ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS }, false],
  [{ errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED }, true],
])('ends in a classic group with %j: %s', async (group, expected) => {
  const world = new GroupWorld(1, 1);
  world.broker.handle(describeGroupsApi, () => ({ groups: [{ ...stable, protocolType: 'consumer', protocolData: 'range', ...group }] }));
  expect(await ends(world)).toBe(expected);
});

test.each([
  [{}, {}, true],
  [{ groupEpoch: 2 }, {}, false],
  [{ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS }, {}, false],
  [{}, { memberId: 'other' }, false],
  [{}, { subscribedTopicNames: [] }, false],
  [{}, { targetAssignment: owning(0, 1) }, false],
])('ends in a consumer group with %j and a member with %j: %s', async (group, member, expected) => {
  const world = new GroupWorld(1, 2);
  const own = { memberId: '', memberEpoch: 1, clientId: '', clientHost: '', subscribedTopicNames: ['t'], assignment: owning(0) };
  world.broker.handle(consumerGroupHeartbeatApi, ({ memberId }) => {
    own.memberId = memberId;
    return { ...own, throttleTimeMs: 0, errorCode: 0, heartbeatIntervalMs: 5_000 };
  });
  world.broker.handle(consumerGroupDescribeApi, () => {
    const members = [{ ...own, targetAssignment: owning(0), ...member }];
    return { throttleTimeMs: 0, groups: [{ ...stable, groupEpoch: 1, assignmentEpoch: 1, assignorName: 'range', members, ...group }] };
  });
  expect(await ends(world, { groupProtocol: 'consumer' })).toBe(expected);
});

test('ends if its pattern matches no topic', async () => {
  expect(await ends(new GroupWorld(1, 1), {}, { pattern: /none/ })).toBe(true);
});

test('fails for a misspelt topic', async () => {
  await expect(ends(new GroupWorld(1, 1), {}, ['t', 'typo'])).rejects.toThrow("topic 'typo' does not exist");
});

test('is refused in a streams group', async () => {
  await expect(ends(new GroupWorld(1, 1), { streamsGroup: {} as never })).rejects.toThrow('stopAtEnd cannot be used with streamsGroup');
});
