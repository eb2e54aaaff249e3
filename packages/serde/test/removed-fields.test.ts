import avsc from 'avsc';
import { expect, test, vi } from 'vitest';
import { avroDeserializer, avroSerializer } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const fax = { name: 'fax', type: 'string', default: '' };
const mail = { name: 'mail', type: 'string', default: '' };
const customer = (...fields) => ({ type: 'record', name: 'Customer', fields: [{ name: 'id', type: 'long' }, ...fields] });

async function written(versions, schema, value, options: object = { useLatestVersion: true }) {
  const fake = new FakeRegistry();
  for (const version of versions) fake.register('t-value', { schema: JSON.stringify(version) });
  const registry = fake.client();
  const onWarning = vi.fn();
  const serializer = avroSerializer({ registry, schema, onWarning, ...options });
  await serializer.serialize('t', value);
  const read = await avroDeserializer({ registry }).deserialize('t', await serializer.serialize('t', value));
  return { read, warnings: onWarning.mock.calls.flat() };
}

test.each([
  ['its own schema is registered', customer(fax), { useLatestVersion: true }],
  ['only the field is', { ...customer(fax), doc: 'Another text.' }, { useLatestVersion: true }],
  ['it has an avsc type', avsc.Type.forSchema(customer(fax)), { useLatestVersion: true }],
  ['it names the ID', customer(fax), { useSchemaId: 2 }],
])('a serializer drops a field that the subject has removed if %s', async (_name, schema, options) => {
  expect(await written([customer(fax), customer()], schema, { id: 1, fax: '555' }, options)).toEqual({
    read: { id: 1 },
    warnings: ['schema 2 of subject t-value: a value is dropped, because record Customer has no field fax any more'],
  });
});

test('a serializer rejects a field that no earlier version has', async () => {
  const value = { id: 1, fax: '555', mail: 'a' };
  await expect(written([customer(fax), customer()], customer(fax, mail), value)).rejects.toThrow('has no field mail');
  await expect(written([customer(), customer(fax)], customer(fax), value, { useSchemaId: 1 })).rejects.toThrow('has no field fax');
});

test('a serializer drops a null that has no default', async () => {
  const schema = customer({ name: 'fax', type: ['null', 'string'] });
  expect(await written([customer()], schema, { id: 1, fax: null })).toEqual({ read: { id: 1 }, warnings: [] });
});

test('an avsc type rejects a field that is probably misspelled', async () => {
  const type = avsc.Type.forSchema({ type: 'array', items: customer(fax) });
  await expect(written([], type, [{ id: 1, fxa: '555' }], {})).rejects.toThrow('record Customer has no field fxa, and fax is missing');
  const wrapped = avsc.Type.forSchema(['null', customer(fax)], { wrapUnions: true });
  await expect(written([], wrapped, { Customer: { id: 1, fxa: '555' } }, {})).rejects.toThrow('record Customer has no field fxa');
  expect((await written([], type, [{ id: 1 }, { id: 2, fax: '555', extra: 1 }], {})).warnings).toEqual([]);
});
