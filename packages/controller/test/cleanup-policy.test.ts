import { ConfigResourceType } from '@millrace/metadata';
import { expect, test } from 'vitest';
import { Cluster, config } from './cluster.js';

const operations = { set: 0, append: 2, subtract: 3 };
const { TOPIC } = ConfigResourceType;

function withTopic(configs = {}) {
  const cluster = new Cluster();
  cluster.addBroker(1);
  cluster.apply(cluster.createTopic('t', { configs }));
  return { cluster, policy: () => cluster.controller.image.configValues(TOPIC, 't').get('cleanup.policy') };
}

test('stores the policy of a new topic in lower case', () => {
  expect(withTopic({ 'cleanup.policy': 'COMPACT, DELETE' }).policy()).toBe('compact,delete');
});

test.each([
  ['delete', 'set', 'COMPACT', 'compact'],
  ['DELETE', 'set', 'DELETE', 'DELETE'],
  ['DELETE', 'set', 'delete', 'delete'],
  ['DELETE', 'append', 'COMPACT', 'DELETE,compact'],
  ['compact', 'append', 'COMPACT', 'compact'],
  ['compact,delete', 'subtract', 'DELETE', 'compact'],
  ['compact,DELETE', 'subtract', 'DELETE', 'compact'],
])('with %s stored, %s %s gives %s', (stored, operation, value, expected) => {
  const { cluster, policy } = withTopic();
  cluster.apply({ records: [config(TOPIC, 't', 'cleanup.policy', stored)], events: [], response: null });
  const configs = [{ name: 'cleanup.policy', configOperation: operations[operation], value }];
  cluster.apply(cluster.controller.incrementalAlterConfigs({ resources: [{ resourceType: TOPIC, resourceName: 't', configs }] }));
  expect(policy()).toBe(expected);
});
