/** A registry merges rules and keeps deleted versions, which the fake registry of the serializers' own tests does not. */
import { startBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { startRegistry } from '@millrace/schema-registry';
import { avroDeserializer, avroSerializer, fieldEncryption, json, localKms, SchemaRegistryClient } from '@millrace/serde';
import { afterAll, expect, test } from 'vitest';

const broker = await startBroker({ logLevel: 'silent', properties: { 'group.initial.rebalance.delay.ms': 0 } });
const { bootstrapServers } = broker;
const server = await startRegistry({ bootstrapServers });
afterAll(async () => {
  await server.stop();
  await broker.stop();
});

const CARD = '4111111111111111';
const newClient = () => new SchemaRegistryClient({ urls: server.url });
const params = { 'encrypt.kek.name': 'k', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'main' };
const ruleSet = { domainRules: [{ name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PCI'], params }] };
const ownRules = { domainRules: [{ name: 'any', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true' }] };
const schemaOf = (more = {}) => JSON.stringify({ type: 'record', name: 'Payment', fields: [{ name: 'card', type: 'string', ...more }] });
const tagged = (doc) => schemaOf({ 'confluent:tags': ['PCI'], doc });

async function write(topic, options) {
  const registry = newClient();
  const rules = { executors: fieldEncryption({ registry: registry.deks, kms: [localKms({ secret: 'only-for-tests' })] }) };
  return Buffer.from(await avroSerializer({ registry, rules, ...options }).serialize(topic, { card: CARD }));
}

test('a new version with the tag inherits the encryption, and one with other rules is refused', async () => {
  await newClient().register('inherited-value', { schema: tagged('1'), ruleSet });
  expect((await write('inherited', { schema: tagged('2') })).includes(CARD)).toBe(false);
  await expect(write('inherited', { schema: tagged('3'), ruleSet: ownRules })).rejects.toThrow('in clear text');
  expect(await newClient().versions('inherited-value')).toEqual([1, 2]);
});

test.each(['defaultRuleSet', 'overrideRuleSet'])('a rule in %s counts beside those of the serializer', async (setting) => {
  await newClient().updateConfig({ [setting]: ruleSet }, `${setting}-value`);
  expect((await write(setting, { schema: schemaOf() })).includes(CARD)).toBe(true);
  for (const doc of ['1', '2']) expect((await write(setting, { schema: tagged(doc), ruleSet: ownRules })).includes(CARD)).toBe(false);
  await expect(write(setting, { schema: schemaOf() })).rejects.toThrow('in clear text');
});

test('a deleted version without the tag does not end the encryption', async () => {
  for (const schema of [tagged('1'), schemaOf()]) await newClient().register('deleted-value', { schema, ruleSet });
  await newClient().deleteVersion('deleted-value', 2);
  await expect(write('deleted', { schema: schemaOf() })).rejects.toThrow('version 1 of subject deleted-value encrypts it');
});

test('soft deletes bring the encryption back or end it, and encrypted records stay readable', async () => {
  const registry = newClient();
  for (const topic of ['repaired', 'ended']) await registry.register(`${topic}-value`, { schema: tagged('1'), ruleSet });
  const stored = await write('ended', { useLatestVersion: true });
  for (const topic of ['repaired', 'ended']) {
    await registry.register(`${topic}-value`, { schema: schemaOf() });
    await expect(write(topic, { useLatestVersion: true })).rejects.toThrow(/soft-delete each version that has it: 1$/);
  }
  await registry.deleteVersion('repaired-value', 2);
  expect((await write('repaired', { useLatestVersion: true })).includes(CARD)).toBe(false);
  await registry.deleteVersion('ended-value', 1);
  for (const options of [{ useLatestVersion: true }, { schema: schemaOf() }])
    expect((await write('ended', options)).includes(CARD)).toBe(true);
  const rules = { executors: fieldEncryption({ registry: registry.deks, kms: [localKms({ secret: 'only-for-tests' })] }) };
  for (const useLatestVersion of [false, true])
    expect(await avroDeserializer({ registry: newClient(), rules, useLatestVersion }).deserialize('ended', stored)).toEqual({ card: CARD });
});

test("a producer's keys keep their schema ID after a comment, although their serializer has no part", async () => {
  for (const doc of ['1', '2']) {
    const producer = new Producer({
      bootstrapServers,
      keySerializer: avroSerializer({ registry: newClient(), schema: schemaOf({ doc }) }),
    });
    await producer.send({ topic: 'partless', key: { card: CARD }, value: null });
    await producer.close();
  }
  expect(await newClient().versions('partless-value')).toEqual([1]);
});

test.each([
  ['plain', {}],
  ['normalized', { normalize: true }],
  ['ruled', { ruleSet: ownRules, metadata: { properties: { owner: 'shop' } } }],
])('%s keys keep their bytes at a restart and after a comment', async (topic, options) => {
  const deploy = (doc, more = {}) => write(topic, { schema: schemaOf({ z: 1, a: 1, doc }), part: 'key', ...options, ...more });
  const first = await deploy(topic);
  expect([await deploy(topic), await deploy('A comment')]).toEqual([first, first]);
  expect(await newClient().versions(`${topic}-key`)).toEqual([1]);
  await newClient().register(`${topic}-key`, { schema: schemaOf({ doc: 'Another comment' }) });
  await newClient().deleteVersion(`${topic}-key`, 1);
  expect(await deploy(topic)).toEqual(first);
});

test('a producer rejects a second order of the members of a key', async () => {
  const serde = json();
  const producer = new Producer({ bootstrapServers, keySerializer: serde, valueSerializer: serde });
  await producer.send({ topic: 'stock', key: { shop: 'a', sku: 1 }, value: { sku: 1, shop: 'a' } });
  await expect(producer.send({ topic: 'stock', key: { sku: 1, shop: 'a' }, value: null })).rejects.toThrow('keyOrder: ["shop","sku"]');
  await producer.close();
});
