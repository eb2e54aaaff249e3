/** Uses the deprecated names as programs of the release fc8ad32 do. interface/ keeps the names, and this keeps their behaviour. */
import { expect, test } from 'vitest';
import { brokerConfig, topicSettingEffect } from '@millrace/config';
import { DEFAULT_GROUP_CONFIG, GroupCoordinator } from '@millrace/coordinator';
import { nodePlatform, registerTask } from '@millrace/platform';
import { BatchValidation, CONTROL_RECORD_NAMES, NO_BYTES } from '@millrace/protocol';
import { BUILT_IN_IMPORTS, COMPATIBILITY_LEVELS, SCHEMA_TYPES } from '@millrace/schema';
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
  const context = { clientId: 'c', clientHost: 'h', apiVersion: 5, now: 0, random: () => 'id', token: 1 };
  const protocols = [{ name: 'range', metadata: NO_BYTES }];
  const decision = new GroupCoordinator(DEFAULT_GROUP_CONFIG).joinGroup({ ...request, protocolType: 'consumer', protocols }, context);
  expect(decision.responses).toMatchObject([{ token: 1, body: { errorCode: 79, memberId: 'c-id' } }]);
});
