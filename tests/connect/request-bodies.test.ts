import { startBroker } from '@millrace/broker';
import { defineSource, startWorker, type RunningWorker } from '@millrace/connect';
import { beforeAll, expect, test } from 'vitest';
import { workerProperties } from './worker-properties.js';

const source = defineSource({ name: 'Idle', version: '1', options: { city: { type: 'STRING', doc: '' } }, async *read() {} });
const config = { 'connector.class': 'Idle', name: 'idle', city: 'Tromsø' };
const text = JSON.stringify(config);
/** The second one forwards its requests. */
const workers: RunningWorker[] = [];

beforeAll(async () => {
  const broker = await startBroker();
  const properties = {
    ...workerProperties(broker.bootstrapServers),
    'heartbeat.interval.ms': 100,
    'config.providers': 'env',
    'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
  };
  while (workers.length < 2) workers.push(await startWorker({ properties, connectors: [source] }));
  return async () => {
    for (const worker of workers) await worker.stop();
    await broker.stop();
  };
});

async function put({ url }: RunningWorker, path: string, body: Buffer | string): Promise<unknown> {
  const response = await fetch(url + path, { method: 'PUT', headers: { 'content-type': 'application/json' }, body });
  return response.json();
}

test.each([
  ['UTF-8', Buffer.from(text), { config }],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${text}`), { config }],
  ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le'), { config }],
  [
    'ISO-8859-1',
    Buffer.from(text, 'latin1'),
    { error_code: 400, message: expect.stringContaining('line 1: a character is not valid UTF-8') },
  ],
])('a body in %s is read exactly, or refused', async (_encoding, body, expected) => {
  for (const worker of workers) expect(await put(worker, '/connectors/idle/config', body)).toMatchObject(expected);
});

test.each(['city', 'tasks.max', 'database.password', 'producer.override.acks'])('null for %s is an invalid config', async (name) => {
  const body = JSON.stringify({ ...config, [name]: null });
  const message = expect.stringContaining('Null value can not be supplied');
  expect(await put(workers[0], '/connectors/idle/config', body)).toEqual({ error_code: 400, message });
  const { configs } = await put(workers[0], '/connector-plugins/Idle/config/validate', body);
  expect(configs.find(({ value }) => value.name === name).value.errors).toContainEqual(message);
});
