/** Requests that come while a task is still stopping. A standalone worker has no rebalance that would put its tasks right. */
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { defineSink, startWorker } from '@millrace/connect';
import { expect, onTestFinished, test } from 'vitest';
import { request } from './requests.js';
import { testDirectory } from './worker-process.js';

/** Its tasks do not finish stopping until `release` is called. */
async function startSlowWorker() {
  const events = [];
  let release;
  const released = new Promise((resolve) => (release = resolve));
  const stop = async () => {
    events.push('stop');
    await released;
  };
  const open = () => {
    events.push('open');
    return { put() {}, stop };
  };
  const directory = testDirectory();
  const broker = await startBroker();
  const worker = await startWorker({
    properties: {
      'bootstrap.servers': broker.bootstrapServers,
      'offset.storage.file.filename': join(directory, 'offsets'),
      'key.converter': 'JsonConverter',
      'value.converter': 'JsonConverter',
      listeners: 'http://127.0.0.1:0',
    },
    connectors: [defineSink({ name: 'SlowSink', version: '1', options: {}, open })],
  });
  onTestFinished(async () => {
    release();
    await worker.stop();
    await broker.stop();
  });
  return { worker, events, release };
}

test.each(['while its task stops', 'after a pause'])('a stopped connector resumes %s', async (when) => {
  const { worker, events, release } = await startSlowWorker();
  const put = (path, body?) => request(worker, 'PUT', `/connectors/slow/${path}`, body);
  const status = () => request(worker, 'GET', '/connectors/slow/status');

  await put('config', { 'connector.class': 'SlowSink', topics: 'orders' });
  await expect.poll(() => events).toEqual(['open']);
  await put('stop');
  await expect.poll(() => events).toEqual(['open', 'stop']);
  if (when === 'after a pause') {
    release();
    await expect.poll(status).toContain('STOPPED');
    await put('pause');
    await expect.poll(status).toContain('PAUSED');
  }
  await put('resume');
  release();
  await expect.poll(() => events).toEqual(['open', 'stop', 'open']);
});

test('the task of a deleted connector stops although a paused one has taken its name', async () => {
  const { worker, events, release } = await startSlowWorker();
  const config = { 'connector.class': 'SlowSink', topics: 'orders' };
  for (const name of ['slow', 'replaced']) await request(worker, 'POST', '/connectors', { name, config });
  await expect.poll(() => events).toEqual(['open', 'open']);
  await request(worker, 'PUT', '/connectors/slow/stop');
  await expect.poll(() => events).toEqual(['open', 'open', 'stop']);
  await request(worker, 'DELETE', '/connectors/replaced');
  await request(worker, 'POST', '/connectors', { name: 'replaced', config, initial_state: 'PAUSED' });
  release();
  await expect.poll(() => events).toEqual(['open', 'open', 'stop', 'stop']);
  await request(worker, 'PUT', '/connectors/replaced/resume');
  await expect.poll(() => events).toEqual(['open', 'open', 'stop', 'stop', 'open']);
});
