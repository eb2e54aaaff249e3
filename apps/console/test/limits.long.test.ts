import { startBroker } from '@millrace/broker';
import { request } from 'node:http';
import { Producer } from '@millrace/client';
import { nodePlatform } from '@millrace/platform';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { deadLetter, range } from './queue-states.js';
import { startConsole } from '../src/index.js';
import { Logins } from '../src/login.js';
import { type Fixture, startFixture } from './record-fixture.js';

const MEBIBYTE = 2 ** 20;
const USER = 'ada';
let fixture: Fixture;

beforeAll(async () => {
  fixture = await startFixture({
    users: 'ada: pw, admin\nvera: pw, viewer',
    masks: JSON.stringify([{ topics: ['large'], fields: ['value.pin'] }]),
  });
  await fixture.admin.createTopics([{ topic: 'large', partitions: 1, configs: { 'max.message.bytes': '4000000' } }]);
  const producer = new Producer({ bootstrapServers: fixture.bootstrapServers, maxRequestSize: 4_000_000 });
  for (const bytes of [MEBIBYTE, MEBIBYTE + 1, 2 * MEBIBYTE, 2 * MEBIBYTE + 1])
    await producer.send({ topic: 'large', value: '{"shop":"Oslo","pin":1}'.padEnd(bytes) });
  await producer.close();
});
afterAll(() => fixture.stop());

test('masks a value above 1 MiB as a whole', async () => {
  const { rows } = await fixture.search('large', {}, 'vera');
  expect(rows.map((row) => JSON.stringify(row).includes('Oslo'))).toEqual([true, false, false, false]);
});

test('edits a record of up to 2 MiB', async () => {
  expect(await fixture.json('large/records/0/2/draft', { user: USER })).toHaveProperty('value');
  expect((await fixture.request('large/records/0/3/draft', { user: USER })).status).toBe(413);
});

test('lists up to 5,000 records', async () => {
  await fixture.producer.sendBatch(
    await fixture.create('many'),
    Array.from({ length: 5001 }, () => ({ value: 'a' })),
  );
  expect((await fixture.search('many', { limit: '6000' }, USER)).rows.length).toBe(5000);
});

test('ends a search that takes more than a second for one record', async () => {
  await fixture.producer.send({ topic: await fixture.create('slow'), value: 'a' });
  const expression = `${'[1,2,3,4,5,6,7,8,9].all(x, '.repeat(11)}true${')'.repeat(11)}`;
  expect((await fixture.search('slow', { expression }, USER)).failure).toMatchObject({
    code: 'WRONG_FILTER',
    message: expect.stringContaining('more than 1000 ms'),
  });
});

test.each([
  ['records', 'application/json'],
  ['import', 'application/jsonl'],
])('refuses a body above 32 MiB for %s', async (path, type) => {
  const headers = { 'content-type': type, 'content-length': 32 * MEBIBYTE + 1 };
  const sending = request(`${fixture.url}/api/topics/large/${path}`, { method: 'POST', auth: 'ada:pw', headers });
  onTestFinished(() => void sending.destroy());
  const response = new Promise((resolve, reject) => sending.on('response', ({ statusCode }) => resolve(statusCode)).on('error', reject));
  sending.flushHeaders();
  expect(await response).toBe(400);
});

test('ends a login by OpenID Connect after 8 hours', () => {
  let nowMs = 0;
  const clock = { now: () => nowMs, monotonic: () => nowMs };
  const logins = new Logins({ users: null, hasOpenId: true, clock, random: nodePlatform().random, isReadOnly: false });
  const token = logins.ofProvider({ name: USER, role: 'admin' });
  nowMs = 8 * 3_600_000 - 1;
  expect(logins.userOfSession(token)).toMatchObject({ name: USER });
  nowMs += 2;
  expect(logins.userOfSession(token)).toBeNull();
});

test('lists the newest 200 dead letters, of at most 16 MiB', async () => {
  await using own = await startBroker({ logLevel: 'silent' });
  await using console = await startConsole({ bootstrapServers: own.bootstrapServers, port: 0 });
  await using producer = new Producer({ bootstrapServers: own.bootstrapServers, logLevel: 'silent' });
  const listAfter = async (count: number, value: string) => {
    await producer.sendBatch(
      'failed',
      range(count).map(() => ({ partition: 0, ...deadLetter('jobs', 'workers', value) })),
    );
    const list = await (await fetch(`${console.url}/api/topics/failed/dead-letters`)).json();
    return [list.count, list.rows.length, list.rows[0].offset];
  };
  expect(await listAfter(500, 'small')).toEqual([500, 200, 499]);
  expect(await listAfter(40, 'x'.repeat(1_000_000))).toEqual([540, 16, 539]);
});
