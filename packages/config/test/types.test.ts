/** `npm run typecheck` fails if a line after `@ts-expect-error` compiles. */
import { groupConfig, loadBrokerConfig, topicConfig, type BrokerConfig, type Settings } from '@millrace/config';
import { expect, test } from 'vitest';

const { config } = loadBrokerConfig({ text: 'process.roles=broker,controller\nnode.id=1\nnum.partitions=3\n' });

test('refuses a misspelled name', () => {
  expect(config.int('num.partitions')).toBe(3);
  // @ts-expect-error The name lacks a letter.
  expect(() => config.int('num.partitons')).toThrow('num.partitons is not a setting of this table');
  // @ts-expect-error Only the compiler finds this one.
  expect(config.isGiven('num.partitons')).toBe(false);
  // @ts-expect-error One of the two names is wrong.
  expect((['node.id', 'node.idd'] as const).map((name) => config.text(name))).toEqual(['1', null]);
  const ofUnit = (unit: string): string | null =>
    // @ts-expect-error No unit makes this a name.
    config.text(`log.retenton.${unit}`);
  expect(ofUnit('hours')).toBeNull();
});

test('refuses the getter of another type', () => {
  // @ts-expect-error The setting is a list.
  expect(() => config.string('process.roles')).toThrow('process.roles is not a string');
});

test('refuses the name of another table', () => {
  expect(topicConfig({ 'retention.ms': '5' }, config).long('retention.ms')).toBe(5);
  // @ts-expect-error This is the broker's name of the setting.
  expect(() => topicConfig({}, config).long('log.retention.ms')).toThrow(TypeError);
  expect(groupConfig({}, config).int('consumer.session.timeout.ms')).toBe(45_000);
  // @ts-expect-error This is the broker's name of the setting.
  expect(() => groupConfig({}, config).int('group.consumer.session.timeout.ms')).toThrow(TypeError);
});

test('takes names that are only known at run time', () => {
  const byName = (name: string): number => config.int(name);
  const ofUnit = (unit: string): number => config.int(`log.retention.${unit}`);
  const generic = <Name extends string>(name: Name): number => config.int(name);
  expect([byName('num.partitions'), ofUnit('hours'), generic('node.id')]).toEqual([3, 168, 1]);
  expect(['node.id', 'unknown'].map(config.text)).toEqual(['1', null]);
});

test('fits where settings of any table are expected, and takes their getters', () => {
  const plain: Settings = config;
  const replaced: BrokerConfig = { ...config, int: (name) => plain.int(name) + 1 };
  expect(replaced.int('num.partitions')).toBe(4);
});
