/** Uses the deprecated names as programs of the release fc8ad32 do. interface/ keeps the names, and this keeps their behaviour. */
import { expect, test } from 'vitest';
import { brokerConfig, topicSettingEffect } from '@millrace/config';
import { ConsumerRecord } from '@millrace/consumer';
import { DEFAULT_GROUP_CONFIG, GroupCoordinator } from '@millrace/coordinator';
import { nodePlatform, registerTask } from '@millrace/platform';
import { BatchValidation, CONTROL_RECORD_NAMES, NO_BYTES } from '@millrace/protocol';
import { BUILT_IN_IMPORTS, COMPATIBILITY_LEVELS, SCHEMA_TYPES } from '@millrace/schema';
import { defineTopic, textKey } from '@millrace/serde';
import { metadataTopic } from '@millrace/storage';

test('constants have their values', () => {
  expect([SCHEMA_TYPES, COMPATIBILITY_LEVELS[0], CONTROL_RECORD_NAMES[0], NO_BYTES.length, metadataTopic]).toEqual([
    ['JSON', 'PROTOBUF', 'AVRO'],
    'NONE',
    'ABORT',
    0,
    '__cluster_metadata',
  ]);
  expect(BUILT_IN_IMPORTS).toContain('google/protobuf/timestamp.proto');
});

test('a task runs by its name', async () => {
  registerTask('double', (input: number) => input * 2);
  const { compute } = nodePlatform();
  expect(await compute.run('double', 21)).toBe(42);
  await expect(compute.run('triple', 1)).rejects.toThrow("no task 'triple' is registered");
});

test('a config takes dynamic settings, and names the effect of a topic setting', () => {
  const { config } = brokerConfig({ dynamicBroker: new Map(), dynamicDefault: new Map(), static: new Map() });
  expect(config.withDynamic(new Map(), new Map([['message.max.bytes', '5']])).config.int('message.max.bytes')).toBe(5);
  expect(['retention.ms', 'preallocate', 'unknown'].map(topicSettingEffect)).toEqual(['yes', 'none-yet', 'none-yet']);
});

test('a validation names the index of the refused record', () => {
  const validation = new BatchValidation();
  expect(validation.recordIndex).toBe(-1);
  validation.fail(87, 'bad', 3);
  expect(validation.recordIndex).toBe(3);
});

test('a group coordinator needs only its config', () => {
  const request = { groupId: 'g', sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, memberId: '', groupInstanceId: null, reason: null };
  const context = { clientId: 'c', clientHost: 'h', apiVersion: 5, now: 0, random: () => 'AAAAAAAAAAAAAAAAAAAAAA', token: 1 };
  const protocols = [{ name: 'range', metadata: NO_BYTES }];
  const decision = new GroupCoordinator(DEFAULT_GROUP_CONFIG).joinGroup({ ...request, protocolType: 'consumer', protocols }, context);
  expect(decision.responses).toMatchObject([{ token: 1, body: { errorCode: 79, memberId: 'c-00000000-0000-0000-0000-000000000000' } }]);
});

test('textKey writes text, and no key for undefined', async () => {
  const topic = defineTopic('orders', { key: textKey, value: textKey });
  expect(await topic.decode(await topic.encode({ key: 'größe', value: 'v' }))).toMatchObject({ key: 'größe', value: 'v' });
  expect(textKey.serializer.serialize('orders', undefined)).toBeNull();
});

test('a consumer record is made from a view', () => {
  const view = { offset: 7, timestamp: 9, timestampType: 'CreateTime', key: null, value: Buffer.from('v'), headers: [] };
  const record = new ConsumerRecord('orders', 2, 5, view);
  expect(record).toMatchObject({
    topic: 'orders',
    partition: 2,
    leaderEpoch: 5,
    deliveryCount: null,
    offset: 7,
    timestamp: 9,
    key: null,
    valueText: 'v',
  });
});
