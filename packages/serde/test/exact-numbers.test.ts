/** The serializers for JSON Schema keep a number or refuse it. */
import { expect, test } from 'vitest';
import { jsonDeserializer, JsonNumber, jsonSerializer, type JsonValueOptions } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const keep = { inexactNumbers: 'keep' } as const;
const TEXT = '{"id":1541815603606036481,"rate":0.12345678901234567890,"n":[1.5,7]}';
const value = { id: 1541815603606036481n, rate: new JsonNumber('0.12345678901234567890'), n: [1.5, 7] };

async function read(text: string, options: JsonValueOptions, schema = '{}'): Promise<unknown> {
  const fake = new FakeRegistry();
  fake.register('t-value', { schemaType: 'JSON', schema });
  return jsonDeserializer({ registry: fake.client(), ...options }).deserialize('t', Buffer.from(`\0\0\0\0\x01${text}`));
}

async function written(given: unknown, options: object): Promise<string> {
  const bytes = await jsonSerializer({ registry: new FakeRegistry().client(), schema: '{}', ...options }).serialize('t', given);
  return Buffer.from(bytes.subarray(5)).toString();
}

test('refuses both directions by default, and names the place', async () => {
  await expect(read(TEXT, {})).rejects.toMatchObject({
    reason: 'DATA',
    message: expect.stringMatching(/the number 1541815603606036481 would be rounded to 1541815603606036500 .* at \$\.id/),
  });
  await expect(written(value, {})).rejects.toThrow("a bigint or a JsonNumber needs inexactNumbers: 'keep' at $.id");
  await expect(written({ rate: value.rate }, {})).rejects.toThrow("needs inexactNumbers: 'keep' at $.rate");
});

test('keeps or rounds numbers if that is chosen', async () => {
  expect(await read(TEXT, keep)).toEqual(value);
  expect(await written(value, keep)).toBe(TEXT);
  expect(await read(TEXT, { inexactNumbers: 'round' })).toEqual(JSON.parse(TEXT));
  await expect(read(TEXT, { inexactNumbers: 'bigint' as never })).rejects.toThrow('expected refuse, keep or round, got "bigint"');
});

test.each([
  ['CEL_FIELD', 'name == "n" ; value'],
  ['JSONATA', '$merge([$, {"n": n}])'],
])('a %s transformation passes kept numbers on', async (type, expr) => {
  const domainRules = [{ name: 'r', kind: 'TRANSFORM', mode: 'WRITE', type, expr }];
  expect(await written(value, { ...keep, ruleSet: { domainRules } })).toBe(TEXT);
});

test('CEL compares a long decimal, but does not write it rounded', async () => {
  const ruled = (kind: string, expr: string) =>
    written(value, { ...keep, ruleSet: { domainRules: [{ name: 'r', kind, mode: 'WRITE', type: 'CEL', expr }] } });
  expect(await ruled('CONDITION', 'message.rate > 0.1 && message.id == 1541815603606036481')).toBe(TEXT);
  expect(await ruled('TRANSFORM', '{"id": message.id + 1}')).toBe('{"id":1541815603606036482}');
  await expect(ruled('TRANSFORM', '{"rate": message.rate}')).rejects.toThrow('0.12345678901234567890');
});

test.each([
  ['{"type":"integer","maximum":9223372036854775807}', '9223372036854775807', '9223372036854775808'],
  ['{"exclusiveMinimum":-0.1}', '-0.09999999999999999999', '-0.10000000000000000001'],
  ['{"type":"integer"}', '12345678901234567891.0', '1.00000000000000000001'],
  ['{"multipleOf":2}', '9007199254740994', '9007199254740993'],
  ['{"enum":[9007199254740993]}', '9007199254740993', '9007199254740995'],
  ['{"uniqueItems":true}', '[9007199254740992,9007199254740993]', '[9007199254740993,9007199254740993.0]'],
  ['{"type":["object","string"],"required":["a"]}', '{"a":9007199254740993}', '9007199254740993'],
])('validates kept numbers by their digits: %s', async (schema, valid, invalid) => {
  await expect(read(valid, keep, schema)).resolves.toBeDefined();
  await expect(read(invalid, keep, schema)).rejects.toMatchObject({ reason: 'DATA' });
});
