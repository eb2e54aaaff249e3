import { loadBrokerConfig, withDynamicSettings } from '@millrace/config';
import { MetadataImage } from '@millrace/metadata';
import { expect, test } from 'vitest';
import { brokerChangeProblem } from '../src/dynamic-config/broker-changes.js';
import { DynamicConfig } from '../src/dynamic-config/dynamic-config.js';
import { embeddedDefaults } from '../src/start-broker.js';

test.each([
  ['log.cleanup.policy', 'compact,delete', []],
  ['log.cleanup.policy', 'compact,DELETE', ['cleanup.policy=DELETE of topic orders has no effect: write it in lower case']],
  ['group.consumer.assignors', 'range,org.apache.kafka.coordinator.group.assignor.UniformAssignor', []],
  [
    'group.consumer.assignors',
    'com.example.Own,range',
    ['group.consumer.assignors=com.example.Own has no effect: expected uniform or range'],
  ],
  ['group.streams.assignors', 'sticky,com.example.Own', ['group.streams.assignors=com.example.Own has no effect: expected sticky']],
])('%s=%s logs %j once', (name, value, expected) => {
  const warnings = [];
  const { config } = loadBrokerConfig({ properties: { ...embeddedDefaults({}), [name]: value } });
  const dynamic = new DynamicConfig(config, { warn: (text) => warnings.push(text) });
  for (const image of [MetadataImage.empty, MetadataImage.empty]) {
    dynamic.update(image);
    dynamic.ofTopic(image, 'orders');
  }
  expect(warnings).toEqual(expected);
});

test.each(['', '1'])("refuses a group's setting for broker '%s', but keeps or deletes one that is stored", (name) => {
  const { config } = loadBrokerConfig({ properties: embeddedDefaults({}) });
  const stored = new Map([['share.auto.offset.reset', 'latest']]);
  expect(brokerChangeProblem(name, stored, MetadataImage.empty, config)).toBe(
    'share.auto.offset.reset is a setting of a group, not of a broker. ' +
      'Set it for each group: millrace configs --alter --group <group> --add-config share.auto.offset.reset=<value>',
  );
  const image = { configValues: () => stored };
  expect(withDynamicSettings(config, stored, stored).problems).toEqual([]);
  expect(brokerChangeProblem(name, new Map(stored).set('log.retention.ms', '1000'), image, config)).toBeNull();
  expect(brokerChangeProblem(name, new Map(), image, config)).toBeNull();
});
