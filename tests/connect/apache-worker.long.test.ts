/** Our worker and Apache's read each other's topics, share one group, and go on at the same offsets. */
import { spawn } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { Consumer } from '@millrace/consumer';
import { expect, test } from 'vitest';
import { javaConnect, quickJvm } from '../compatibility/foreign-programs.js';
import { freePort } from '../processes/free-port.js';
import { pollProcessed } from '../settings/poll-processed.js';
import { withMovedClasses } from './apache-connect.js';
import { workerProperties } from './worker-properties.js';

const { classPath, missing } = javaConnect();

test.skipIf(missing !== null)(`a connector moves to Apache's worker and back${missing === null ? '' : ` (${missing})`}`, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-connect-'));
  const file = join(directory, 'lines');
  writeFileSync(file, 'one\ntwo\n');
  const broker = await startBroker();
  // By default a group waits five minutes for a worker that has left.
  const properties = { ...workerProperties(broker.bootstrapServers), 'scheduled.rebalance.max.delay.ms': '0' };
  const consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, groupId: 'test', autoOffsetReset: 'earliest' });
  consumer.subscribe('lines');
  const read = async (count: number): Promise<(string | null)[]> => {
    const found: (string | null)[] = [];
    while (found.length < count) for (const { valueText } of await pollProcessed(consumer)) found.push(valueText);
    return found;
  };
  /** The worker that runs the task. */
  const owner = async (url: string): Promise<string | undefined> => {
    const status = await fetch(`${url}/connectors/lines/status`).then(
      (response) => response.text(),
      () => '',
    );
    return /"id":0,"state":"RUNNING","worker_id":"([^"]+)"/.exec(status)?.[1];
  };

  const first = await startWorker({ properties });
  await fetch(`${first.url}/connectors/lines/config`, {
    method: 'PUT',
    body: JSON.stringify({ 'connector.class': 'org.apache.kafka.connect.file.FileStreamSourceConnector', file, topic: 'lines' }),
  });
  expect(await read(2)).toEqual(['one', 'two']);
  await first.stop();

  const address = `127.0.0.1:${await freePort()}`;
  const settings = join(directory, 'worker.properties');
  writeFileSync(
    settings,
    Object.entries({ ...properties, listeners: `http://${address}` })
      .map((entry) => entry.join('='))
      .join('\n'),
  );
  const apache = spawn(
    'java',
    ['-Xmx512m', ...quickJvm, '-cp', withMovedClasses(directory, classPath), 'org.apache.kafka.connect.cli.ConnectDistributed', settings],
    { stdio: 'ignore' },
  );
  const ended = new Promise((resolve) => apache.once('exit', resolve));
  try {
    await expect.poll(() => owner(`http://${address}`)).toBe(address);
    appendFileSync(file, 'three\n');
    expect(await read(1)).toEqual(['three']);
    // Both are in one group now, until Apache's worker leaves it.
    const second = await startWorker({ properties });
    apache.kill('SIGTERM');
    // Apache's worker can hang while it stops its HTTP server. It has committed its offsets long before this.
    const deadline = setTimeout(() => apache.kill('SIGKILL'), 90_000);
    await ended;
    clearTimeout(deadline);
    appendFileSync(file, 'four\n');
    await expect.poll(() => owner(second.url)).toBe(new URL(second.url).host);
    expect(await read(1)).toEqual(['four']);
    await second.stop();
  } finally {
    apache.kill('SIGKILL');
    await consumer.close();
    await broker.stop();
    rmSync(directory, { recursive: true });
  }
});
