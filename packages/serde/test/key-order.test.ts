import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { defineTopic, json, jsonDeserializer, jsonSerializer, JsonNumber } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const registry = new FakeRegistry().client();
const registered = (options) => ({
  serializer: jsonSerializer({ registry, schema: {}, ...options }),
  deserializer: jsonDeserializer({ registry }),
});

describe.each([
  ['json()', () => json()],
  ['jsonSerializer()', () => registered({ part: 'key' })],
  ['jsonSerializer() with its own subject', () => registered({ subjectName: () => 'stock' })],
])('%s', (_name, serde) => {
  test('rejects a second order of the members of a key, and names both', async () => {
    const topic = defineTopic('t', { key: serde(), value: json() });
    await topic.encode({ key: { shop: 'a', sku: 1 }, value: { x: 1, y: 2 } });
    await topic.encode({ key: { shop: 'b', sku: 2 }, value: { y: 2, x: 1 } });
    await expect(topic.encode({ key: { sku: 1, shop: 'a' }, value: null })).rejects.toMatchObject({
      message: expect.stringMatching(/^key of topic t: .*\["sku","shop"\].*\["shop","sku"\].*keyOrder: \["shop","sku"\]/),
      isBadRecord: false,
    });
  });

  test('writes each key that was read with the bytes that it had', async () => {
    const keys = [
      { shop: 'a', sku: 1 },
      { sku: 1, shop: 'a' },
    ];
    const records = await Promise.all(keys.map((key) => defineTopic('t', { key: serde(), value: json() }).encode({ key, value: 1 })));
    const topic = defineTopic('t', { key: serde(), value: json() });
    await topic.encode({ key: keys[0], value: 1 });
    for (const record of records) expect((await topic.encode(await topic.decode(record))).key).toEqual(record.key);
  });
});

test('keyOrder keeps exact numbers, and is only for keys without a Standard Schema', async () => {
  const { serializer } = registered({ part: 'key', keyOrder: ['b', 'a'], inexactNumbers: 'keep' });
  const bytes = await serializer.serialize('t', { a: new JsonNumber('0.12345678901234567890123'), b: 2n ** 60n });
  expect(String(bytes.subarray(5))).toBe('{"b":1152921504606846976,"a":0.12345678901234567890123}');
  for (const options of [{}, { part: 'key', schema: z.string() }])
    expect(() => registered({ keyOrder: ['a'], ...options })).toThrow("keyOrder: it needs part: 'key'");
});
