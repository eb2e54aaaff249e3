/**
 * Records that the released versions wrote, with the requests that they sent to the registry. They left tagged fields of some types in
 * clear text, and these must still be read. The key is only for this test.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { avroDeserializer, fieldEncryption, jsonDeserializer, localKms, protobufDeserializer } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

interface Released {
  readonly posts: readonly { readonly path: string; readonly body: unknown }[];
  readonly records: Readonly<Record<string, string>>;
}

test.each(['records-1.json', 'records-2.json'])('reads the encrypted records of %s', async (file) => {
  const { posts, records } = JSON.parse(readFileSync(new URL(`released/${file}`, import.meta.url), 'utf8')) as Released;
  const fake = new FakeRegistry();
  for (const { path, body } of posts) await fake.fetch(`http://registry${path}`, { method: 'POST', body: JSON.stringify(body) } as never);
  const registry = fake.client();
  const options = {
    registry,
    rules: { executors: fieldEncryption({ registry: registry.deks, kms: [localKms({ secret: 'only-for-tests' })] }) },
  };
  const bytes = (name: string) => Buffer.from(records[name] ?? '', 'base64');

  const person = {
    ...{ name: 'Zoë', pins: { a: Buffer.of(1, 2), b: null }, card: Buffer.of(3, 4), state: 'A' },
    ...{ address: { city: 'Oslo' }, total: '12.30', at: new Date(5) },
  };
  expect(await avroDeserializer(options).deserialize('avro', bytes('avro'))).toEqual({ ...person, note: 'x' });
  expect(await avroDeserializer(options).deserialize('avro', bytes('avroWithDefault'))).toEqual({ ...person, note: 'none' });
  expect(await protobufDeserializer(options).deserialize('protobuf', bytes('protobuf'))).toEqual({
    ...{ $typeName: 'Person', name: 'Zoë', empty: '', pins: { a: Uint8Array.of(1, 2) } },
    ...{ cities: [{ $typeName: 'google.protobuf.StringValue', value: 'Oslo' }], id: 2n ** 62n + 1n },
  });
  expect(await jsonDeserializer(options).deserialize('json', bytes('json'))).toEqual({
    ...{ name: 'Zoë', mails: ['a@x'], address: { city: 'Oslo' }, large: 2 ** 60, third: 1 / 3 },
  });
});
