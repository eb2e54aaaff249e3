import { describe, expect, test } from 'vitest';
import { RegistryState } from '../src/core/registry-state.js';
import { ResponseCache } from '../src/http/response-cache.js';
import { TestServer } from './test-server.js';

const avro = (name: string) => ({ schema: JSON.stringify({ type: 'record', name, fields: [] }) });

function stateWithOneRecord(): RegistryState {
  const state = new RegistryState();
  state.replay({ keytype: 'NOOP' }, 0);
  return state;
}

describe('cached responses', () => {
  test('change with the state', async () => {
    const server = await TestServer.start();
    await server.request('PUT', '/config', { compatibility: 'NONE' });
    await server.request('POST', '/subjects/a/versions', avro('One'));
    const latest = async () => (await server.request('GET', '/subjects/a/versions/latest')).json;
    const byId = async () => (await server.request('GET', '/schemas/ids/1')).json;
    for (let times = 0; times < 2; times++)
      expect([await latest(), await byId()]).toMatchObject([{ version: 1, deleted: false }, avro('One')]);
    await server.request('POST', '/subjects/a/versions', avro('Two'));
    expect(await latest()).toMatchObject({ version: 2, ...avro('Two') });
    await server.request('DELETE', '/subjects/a');
    for (let times = 0; times < 2; times++)
      expect([await latest(), await byId()]).toMatchObject([{ error_code: 40401 }, { deleted: true }]);
    await server.request('POST', '/subjects/b/versions', avro('Two'));
    await server.request('PUT', '/config/a', { alias: 'b' });
    expect(await latest()).toMatchObject({ subject: 'b', version: 1 });
    await server.stop();
  });

  function cacheWithResponse(): { cache: ResponseCache; state: RegistryState } {
    const cache = new ResponseCache();
    const state = stateWithOneRecord();
    expect(cache.get('/schemas/ids/1', state)).toBeUndefined();
    cache.set('/schemas/ids/1', Buffer.from('one'));
    return { cache, state };
  }

  test('are returned while the state is unchanged', () => {
    const { cache, state } = cacheWithResponse();
    expect(cache.get('/schemas/ids/1', state)?.toString()).toBe('one');
  });

  test('are dropped if a recreated topic has as many records as the old one', () => {
    const { cache, state } = cacheWithResponse();
    const recreated = stateWithOneRecord();
    expect(recreated.revision).toBe(state.revision);
    expect(cache.get('/schemas/ids/1', recreated)).toBeUndefined();
  });

  test('differ by URL and content type', async () => {
    const server = await TestServer.start();
    await server.request('POST', '/subjects/a/versions', avro('One'));
    for (let times = 0; times < 2; times++) {
      expect((await server.request('GET', '/schemas/ids/1')).json).not.toHaveProperty('subject');
      expect((await server.request('GET', '/schemas/ids/1?subject=a')).json).toMatchObject({ subject: 'a', version: 1 });
      const other = await server.request('GET', '/schemas/ids/1/schema', undefined, { accept: 'application/json' });
      expect([other.type, other.text]).toEqual(['application/json', avro('One').schema]);
      expect((await server.request('GET', '/schemas/ids/1', undefined, { accept: 'text/html' })).status).toBe(406);
    }
    await server.stop();
  });

  test('are not shown to callers without permission', async () => {
    const users = {
      rolesOf: () => new Set(['reader']),
      login: async (header: string | undefined) => (header === undefined ? null : new Set([header])),
    };
    const server = await TestServer.start({
      authenticator: {
        users: users as never,
        roles: ['*'],
        grants: [
          { role: 'writer', operation: 'admin', prefix: '' },
          { role: 'reader', operation: 'read', prefix: 'b' },
        ],
      },
    });
    const as = (authorization?: string) => (authorization === undefined ? {} : { authorization });
    await server.request('POST', '/subjects/a/versions', avro('One'), as('writer'));
    const statuses = async (name?: string) =>
      Promise.all(
        ['/schemas/ids/1', '/subjects/a/versions/latest'].map(
          async (url) => (await server.request('GET', url, undefined, as(name))).status,
        ),
      );
    for (let times = 0; times < 2; times++)
      expect([await statuses('writer'), await statuses('reader'), await statuses()]).toEqual([
        [200, 200],
        [403, 403],
        [401, 401],
      ]);
    await server.stop();
  });
});
