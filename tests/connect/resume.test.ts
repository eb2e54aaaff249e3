/** A stop erases the configs of the tasks. A connector that resumes must get new ones, whatever has happened in between. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { defineSink, startWorker } from '@millrace/connect';
import { expect, onTestFinished, test } from 'vitest';
import { request } from './requests.js';

test.each(['while its task stops', 'after a pause'])('a stopped connector resumes %s', async (when) => {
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
  const directory = mkdtempSync(join(tmpdir(), 'millrace-resume-'));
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
    rmSync(directory, { recursive: true });
  });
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
