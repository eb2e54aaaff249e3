/** Where a worker listens without `listeners`. These tests need the default port. */
import { writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { expect, onTestFinished, test } from 'vitest';
import { testDirectory } from './worker-process.js';
import { workerProperties } from './worker-properties.js';

async function cluster() {
  const broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0 } });
  onTestFinished(() => broker.stop());
  const { listeners: _listeners, ...properties } = workerProperties(broker.bootstrapServers);
  return async (more = {}, environment = {}) => {
    const worker = await startWorker({ properties: { ...properties, 'heartbeat.interval.ms': 200, ...more }, environment });
    onTestFinished(() => worker.stop());
    // This request waits until the worker is in its group.
    await fetch(`${worker.url}/connectors/absent?forward=false`, { method: 'DELETE' });
    return worker;
  };
}

test('listens on loopback, unless a setting or the image opens it to the network', async () => {
  const start = await cluster();
  const users = join(testDirectory(), 'users');
  writeFileSync(users, 'a=b\n');
  for (const [more, environment, host] of [
    [{}, {}, '127.0.0.1'],
    [{ listeners: 'http://:8083' }, {}, '0.0.0.0'],
    [{ 'rest.advertised.host.name': 'localhost' }, {}, '0.0.0.0'],
    [{ 'rest.basic.auth.file': users }, {}, '0.0.0.0'],
    [{}, { MILLRACE_IN_IMAGE: 'true' }, '0.0.0.0'],
  ]) {
    await using worker = await start(more, environment);
    expect(worker.listeners).toEqual([`http://${host as string}:8083`]);
  }
});

test.each([
  [{ 'rest.advertised.host.name': 'other.invalid' }, 'http://other.invalid:'],
  // This is how a worker with the default looks on another machine.
  [{ 'rest.advertised.port': 8083 }, 'http://127.0.0.1:8083/'],
])('fails in a group whose leader has %j', async (more, url) => {
  const start = await cluster();
  await start({ listeners: 'http://127.0.0.1:0', ...more });
  await expect(start()).rejects.toThrow(`on another machine, which advertises ${url}`);
  await start({ listeners: 'http://:8083' });
});

test.each(['http://127.0.0.1:0', 'http://:0'])('joins a worker of the same machine that listens on %s', async (listeners) => {
  const start = await cluster();
  await start({ listeners });
  expect((await start()).url).toBe('http://127.0.0.1:8083');
});

test('refuses a browser that uses a foreign host name', async () => {
  const start = await cluster();
  const { url } = await start({ 'access.control.allow.origin': 'https://*.ui.example:3000' });
  const statusOf = (host, agent = 'Mozilla/5.0') =>
    new Promise((resolve) =>
      get(url, { agent: false, headers: { host, 'user-agent': agent } }, (response) => resolve(response.resume().statusCode)),
    );
  expect(await statusOf('page.example:8083')).toBe(403);
  expect(await statusOf('page.example:8083', 'curl')).toBe(200);
  expect(await statusOf('localhost:8083')).toBe(200);
  expect(await statusOf('a.ui.example')).toBe(200);
});
