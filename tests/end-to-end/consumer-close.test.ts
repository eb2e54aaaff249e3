/** Whether a member is still in its group after `close` (KIP-1092). */
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';

let broker: RunningBroker;
let kafka: Kafka;

beforeAll(async () => {
  broker = await startBroker();
  kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
  await using admin = kafka.admin();
  await admin.createTopics([{ topic: 't', partitions: 1 }]);
});
afterAll(() => broker.stop());

describe.each(['classic', 'consumer'] as const)('groupProtocol %s', (groupProtocol) => {
  test.each([
    ['default', undefined, 0],
    ['default', 'static', 1],
    ['leave_group', 'static', 0],
    ['remain_in_group', undefined, 1],
    ['remain_in_group', 'static', 1],
  ] as const)('%s with the instance ID %s leaves %i members', async (groupMembershipOperation, groupInstanceId, members) => {
    const groupId = `${groupProtocol}-${groupMembershipOperation}-${groupInstanceId}`;
    const consumer = kafka.consumer({ groupId, groupProtocol, groupInstanceId });
    consumer.subscribe('t');
    while (consumer.groupMetadata().generation < 1) await pollProcessed(consumer, { timeoutMs: 20 });
    await consumer.close({ groupMembershipOperation });
    await using admin = kafka.admin();
    expect((await admin.describeConsumerGroups([groupId]))[0].members).toHaveLength(members);
  });
});

test('refuses an unknown operation', async () => {
  await using consumer = kafka.consumer({});
  expect(() => consumer.close({ groupMembershipOperation: 'stay' })).toThrow("expected 'default', 'leave_group' or 'remain_in_group'");
});
