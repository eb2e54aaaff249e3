/** What protects the data in the registry's topic: the compaction lag, and the refusal of metadata that should be encrypted. */
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { nodePlatform } from '@millrace/platform';
import { startRegistry } from '@millrace/schema-registry';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';

const LAG = 'min.compaction.lag.ms';
let broker: RunningBroker;
let topics = 0;

beforeAll(async () => {
  broker = await startBroker({ logLevel: 'error', properties: { 'group.initial.rebalance.delay.ms': 0 } });
});
afterAll(() => broker.stop());

test.each([
  ['a new topic', null, {}, '2592000000', false],
  ['a new topic with a lag in the settings', null, { [`kafkastore.topic.config.${LAG}`]: '1000' }, '1000', true],
  ['a new topic whose maximum lag is lower', null, { 'kafkastore.topic.config.max.compaction.lag.ms': '1000' }, '0', true],
  ['an existing topic', {}, {}, '2592000000', false],
  ['an existing topic that is not validated', {}, { 'kafkastore.topic.skip.validation': true }, '2592000000', false],
  ['an existing topic with a lag of its own', { [LAG]: '86400000' }, {}, '86400000', false],
  ['an existing topic whose own lag is 0', { [LAG]: '0' }, {}, '0', true],
])('the compaction lag of %s', async (_, existing, properties, lag, warns) => {
  const { bootstrapServers } = broker;
  const topic = `schemas-${topics++}`;
  await using admin = new Admin({ bootstrapServers });
  if (existing !== null) await admin.ensureTopics([{ topic, partitions: 1, configs: { 'cleanup.policy': 'compact', ...existing } }]);
  const platform = nodePlatform({ log: { level: 'silent' } });
  const warn = vi.spyOn(platform.logger, 'warn');
  const registry = await startRegistry({ bootstrapServers, platform, properties: { 'kafkastore.topic': topic, ...properties } });
  await registry.stop();
  const [described] = await admin.describeConfigs([{ type: 'topic', name: topic, names: [LAG] }]);
  expect(described!.configs[0]!.value).toBe(lag);
  expect(warn.mock.lastCall?.[0]).toEqual(warns ? expect.stringContaining(`Set ${LAG}`) : undefined);
});

test.each([
  [{}, 200],
  [{ 'metadata.encoder.secret': 'secret' }, 422],
])('with %j, a schema with sensitive metadata gets %i', async (settings, status) => {
  const properties = { 'kafkastore.topic': `schemas-${topics++}`, 'millrace.log.level': 'error', ...settings };
  await using registry = await startRegistry({ bootstrapServers: broker.bootstrapServers, properties });
  const register = async (metadata: object) => {
    const request = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: '"int"', metadata }),
    };
    return (await fetch(`${registry.url}/subjects/a/versions`, request)).status;
  };
  expect(await register({ properties: { owner: 'me' } })).toBe(200);
  expect(await register({ properties: { key: 'value' }, sensitive: ['key'] })).toBe(status);
});
