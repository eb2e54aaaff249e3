import { expect, test } from 'vitest';
import { Users } from '../src/auth/users.js';
import { createDek, createKek } from '../src/core/change-keys.js';
import { ResponseCache } from '../src/http/response-cache.js';
import { TestServer } from './test-server.js';

test('refuses a login while 200 wait', async () => {
  const users = Users.parse('ada: secret, admin');
  const results = await Promise.allSettled(Array.from({ length: 201 }, (_, index) => users.login(`Basic ${btoa(`ada:${index}`)}`)));
  expect(results.slice(199)).toMatchObject([
    { value: null },
    { reason: { message: expect.stringContaining('waiting for authentication') } },
  ]);
  expect(await users.login(`Basic ${btoa('ada:secret')}`)).toContain('admin');
});

test('refuses a change while 1,000 wait', async () => {
  const { node } = await TestServer.start();
  const results = await Promise.allSettled(Array.from({ length: 1001 }, () => node.changes.run(async () => 'done')));
  expect(results.slice(999)).toMatchObject([{ value: 'done' }, { reason: { message: 'more than 1000 writes are waiting' } }]);
});

test('keeps 32 MiB of responses', () => {
  const [cache, state] = [new ResponseCache(), { revision: 0 } as never];
  const urls = Array.from({ length: 40 }, (_, index) => `/${index}`);
  for (const url of urls) if (!cache.get(url, state)) cache.set(url, Buffer.alloc(2 ** 20));
  expect(urls.filter((url) => cache.get(url, state))).toEqual(urls.slice(0, 31));
});

test('refuses the exporter after 100', async () => {
  const registry = await TestServer.start();
  const config = { 'schema.registry.url': 'http://127.0.0.1:1' };
  const create = (name: string) => registry.request('POST', '/exporters', { name, subjects: ['none'], config });
  for (let index = 0; index < 100; index++) expect((await create(`e${index}`)).status).toBe(200);
  expect((await create('more')).json).toMatchObject({ message: expect.stringContaining('100') });
});

test('refuses new keys while it has 20,000', () => {
  const keys = new Map(Array.from({ length: 20_000 }, (_, index) => [`k${index}`, { deleted: false }]));
  const registry = { state: { keks: keys, deks: keys } } as never;
  expect(() => createKek(registry, { name: 'new', kmsType: 'local-kms', kmsKeyId: 'a' } as never, false)).toThrow('20000');
  expect(() => createDek(registry, { kekName: 'k0', subject: 'orders' } as never, false)).toThrow('20000');
  keys.delete('k1');
  expect(createKek(registry, { name: 'new', kmsType: 'local-kms', kmsKeyId: 'a' } as never, false).records).toHaveLength(1);
});

test('accepts a long schema with few parts, and refuses a batch that returns it for more than 32 MiB', async () => {
  const registry = await TestServer.start();
  const schema = { schema: JSON.stringify({ type: 'record', name: 'R', doc: 'x'.repeat(2 ** 19), fields: [] }) };
  const topic = { resourceName: 'orders', resourceNamespace: 'n', resourceId: 'id' };
  expect((await registry.request('POST', '/associations', { ...topic, associations: [{ schema }] })).status).toBe(200);
  const requests = Array.from({ length: 64 }, () => ({ resourceId: 'id' }));
  expect((await registry.request('POST', '/associations:batchGet?includeSchemas=true', { requests })).json.message).toContain(
    'more than 32 MiB',
  );
  await registry.stop();
});
