import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { jsonText } from '@millrace/connect';
import { testSource } from '@millrace/connect/testing';
import { nodePlatform } from '@millrace/platform';
import { expect, onTestFinished, test } from 'vitest';
import { webhookSource } from '../src/index.js';

/** Starts the source, which takes one record. */
async function start(config: Record<string, string | number>) {
  let log = '';
  const platform = nodePlatform({ log: { write: (line) => void (log += line) } });
  const source = await testSource(webhookSource, { topic: 'hooks', 'webhook.port': 0, ...config }, { platform });
  onTestFinished(() => source.stop());
  const taken = source.take(1);
  await expect.poll(() => log).toContain('port=');
  const port = /port=(\d+)/.exec(log)![1]!;
  const post = async (body: string, headers = {}) => (await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body, headers })).status;
  return { source, port, taken, post };
}

test('refuses wrong requests, and writes a right one with its key and headers', async () => {
  const { port, taken, post } = await start({
    'webhook.secret': 's',
    'webhook.max.body.bytes': 20,
    'webhook.key.header': 'X-Id',
    'webhook.headers': 'X-Event,X-Absent',
  });
  const headers = { authorization: 'Bearer s', 'x-id': '7', 'x-event': 'push' };
  expect(await post('{}')).toBe(401);
  expect((await fetch(`http://127.0.0.1:${port}`, { headers })).status).toBe(405);
  expect(await post('{', headers)).toBe(400);
  expect(await post('1'.repeat(21), headers)).toBe(413);
  expect(await post('{"a":1}', headers)).toBe(200);
  expect(await taken).toMatchObject([{ topic: 'hooks', key: '7', value: { a: 1 }, headers: [{ key: 'X-Event', value: 'push' }] }]);
});

test('refuses a wrong secret before it waits for the body', async () => {
  const { port, post } = await start({ 'webhook.secret': 's', 'webhook.timeout.ms': 3_600_000 });
  const slow = request(`http://127.0.0.1:${port}`, { method: 'POST', headers: { 'content-length': 100 } });
  slow.flushHeaders();
  const [response] = (await once(slow, 'response')) as [IncomingMessage];
  slow.destroy();
  expect([response.statusCode, await post('1', { authorization: 'Bearer s' })]).toEqual([401, 200]);
});

test('returns 503 for a request whose body arrives while the task stops', async () => {
  const { source, port, post } = await start({});
  expect(await post('1')).toBe(200);
  const late = request(`http://127.0.0.1:${port}`, { method: 'POST', headers: { 'content-length': 1, expect: '100-continue' } });
  await once(late, 'continue');
  const stopped = source.stop();
  const [response] = await once(late.end('2'), 'response');
  await stopped;
  expect(response.statusCode).toBe(503);
});

test('reads a repeated member in the same way if the body has a large number', async () => {
  const { taken, post } = await start({});
  expect(await post('{"id":1,"id":9007199254740993}')).toBe(200);
  expect(await taken).toMatchObject([{ value: { id: 9_007_199_254_740_993n } }]);
});

test('keeps all digits of a fraction', async () => {
  const { taken, post } = await start({});
  await post('{"price":0.12345678901234567891}');
  expect(jsonText((await taken)[0]!.value)).toBe('{"price":0.12345678901234567891}');
});

test('checks the signature of the body', async () => {
  const { taken, post } = await start({ 'webhook.secret': 's', 'webhook.signature.header': 'X-Signature', 'webhook.format': 'string' });
  const headers = { 'x-signature': `sha256=${createHmac('sha256', 's').update('paid').digest('hex')}` };
  expect([await post('forged', headers), await post('paid', headers)]).toEqual([401, 200]);
  expect(await taken).toMatchObject([{ value: 'paid' }]);
});

test('responds with 503 while nothing is written, and names a port in use', async () => {
  const { port, post } = await start({ 'webhook.timeout.ms': 20 });
  await expect.poll(() => post('1')).toBe(200);
  expect(await post('2')).toBe(503);
  await using second = await testSource(webhookSource, { topic: 'hooks', 'webhook.port': port });
  await expect(second.take(1)).rejects.toThrow(/^webhook.port=\d+: .*address already in use/);
});

test('reads a header as UTF-8 if it is valid, and otherwise as Latin-1', async () => {
  const { taken, post } = await start({ 'webhook.key.header': 'X-Id', 'webhook.headers': 'X-City' });
  await post('1', { 'x-id': Buffer.from('é€').toString('latin1'), 'x-city': 'Köln' });
  expect(await taken).toMatchObject([{ key: 'é€', headers: [{ value: 'Köln' }] }]);
});

test('ignores the case of the word Bearer, but not that of the secret', async () => {
  const { post } = await start({ 'webhook.secret': 's' });
  expect([await post('1', { authorization: 'Bearer S' }), await post('1', { authorization: 'bearer s' })]).toEqual([401, 200]);
});

test('fails with an empty secret, which no request could match', async () => {
  const source = await testSource(webhookSource, { topic: 'hooks', 'webhook.port': 0, 'webhook.secret': '' });
  onTestFinished(() => source.stop());
  await expect(source.take(1)).rejects.toThrow('webhook.secret is empty');
});
