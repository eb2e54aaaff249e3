import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { parseGrant } from '../src/auth/permissions.js';
import { Users } from '../src/auth/users.js';
import { MemoryLog, MemoryTopic } from './memory-log.js';
import { TestServer } from './test-server.js';

test('a follower denies an ID only after it has read the log to its end', async () => {
  const topic = new MemoryTopic();
  const log = new MemoryLog(topic);
  const follower = await TestServer.start({ log, election: { start() {}, async stop() {} } });
  const [stalled] = topic.readers;
  topic.readers.clear();
  const leader = await TestServer.start({ log: new MemoryLog(topic) });
  const { guid } = (await leader.request('POST', '/subjects/s/versions', { schema: '"int"' })).json;
  const paths = ['/schemas/ids/1', `/schemas/guids/${guid}`, '/schemas/ids/2'];
  const statuses = () => Promise.all(paths.map(async (path) => (await follower.request('GET', path)).status));
  log.endOffset = () => Promise.reject(new Error('the broker is unavailable'));
  expect(await statuses()).toEqual([500, 500, 500]);
  expect((await follower.request('GET', '/subjects/none/versions')).status).toBe(404);
  log.endOffset = async () => {
    setImmediate(() => stalled.onEntries(topic.entries, topic.entries.length));
    return topic.entries.length;
  };
  expect(await statuses()).toEqual([200, 200, 404]);
  await Promise.all([leader.stop(), follower.stop()]);
});

test('lists only the scopes that the caller may read', async () => {
  const users = Users.parse('ops: secret, ops\nci: secret, ci');
  const registry = await TestServer.start({ authenticator: { users, grants: ['ops:admin', 'ci:read:orders'].map(parseGrant) } });
  const as = (name) => ({ authorization: `Basic ${btoa(`${name}:secret`)}` });
  for (const subject of ['orders', 'wages']) await registry.request('PUT', `/mode/${subject}`, { mode: 'READONLY' }, as('ops'));
  expect((await registry.request('GET', '/millrace/scopes', undefined, as('ci'))).json).toEqual([
    { scope: '' },
    { scope: 'orders', mode: 'READONLY' },
  ]);
  expect((await registry.request('GET', '/millrace/scopes')).status).toBe(401);
  await registry.stop();
});

test('ends a request whose client left before its body was read', async () => {
  const registry = await TestServer.start();
  const body = new PassThrough();
  await once(body.destroy(), 'close');
  registry.server.addHook('preParsing', async () => body);
  // A closed stream has no more events, so a reader would wait forever.
  const reading = new Promise((resolve) => body.on('newListener', (name) => name === 'data' && resolve('waits for the body')));
  const response = registry.request('POST', '/subjects/s/versions', { schema: '"int"' });
  expect(await Promise.race([response, reading])).toMatchObject({ status: 400 });
  await registry.stop();
});
