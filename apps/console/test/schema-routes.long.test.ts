import { afterAll, beforeAll, expect, test } from 'vitest';
import { startFixture } from './record-fixture.js';

let fixture;
beforeAll(async () => void (fixture = await startFixture()));
afterAll(() => fixture.stop());

async function post(path, body) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${fixture.url}/api/subjects/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
  return { status: response.status, ...(await response.json()) };
}

const id = { name: 'id', type: 'int' };
const avro = (doc, ...fields) => JSON.stringify({ type: 'record', name: 'Id', doc, fields: [id, ...fields] });
const json = (description, type = 'integer') => JSON.stringify({ type, description });

test.each([
  ['AVRO', avro('a'), avro('b'), avro('b', { name: 'shop', type: 'int', default: 0 })],
  ['JSON', json('a'), json('b'), json('b', 'number')],
])('a change of only comments gives no new ID to %s keys', async (schemaType, first, commented, changed) => {
  const register = (path, schema) => post(`${schemaType}-${path}`, { schemaType, schema });
  const created = await register('key', first);
  expect(created.status).toBe(200);
  expect(await register('key/versions', JSON.stringify(JSON.parse(first), null, 2))).toMatchObject({
    status: 409,
    message: 'No version was added, because version 1 has this schema.',
  });
  expect(await register('key/versions', commented)).toMatchObject({ status: 409, message: expect.stringContaining('would move keys') });
  expect(await (await fetch(`${fixture.registryUrl}/subjects/${schemaType}-key/versions`)).json()).toEqual([1]);
  expect(await register('key/versions', '{')).toMatchObject({ code: 'INVALID_SCHEMA' });
  expect((await register('key/versions', changed)).status).toBe(200);

  expect((await register('value', first)).status).toBe(200);
  expect((await register('value/versions', commented)).status).toBe(200);
});
