/** Numbers that a double would change, on their way through a worker: from HTTP to Kafka and back, and in the REST API. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { httpSink, httpSource, webhookSource } from '@millrace/connect-http';
import { Consumer } from '@millrace/consumer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePort } from '../processes/free-port.js';
import { request } from './requests.js';
import { workerProperties } from './worker-properties.js';

const LONG = '1234.567890123456789012';
const item = `{"at":1700000000.123456789,"long":[${LONG},1e400,-1e-400],"id":1541815603606036481,"plain":[1.50,0.1,1e-7,1e300,2.0]}`;
const withPlain = (plain) => item.replace(/"plain":.*/, `"plain":${plain}}`);
const asJson = withPlain('[1.5,0.1,1.0E-7,1.0E300,2]');
const json = { 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': false };

let broker, worker, url;
const received = [];
const service = createServer((incoming, response) => {
  void text(incoming).then((body) => {
    received.push(`${incoming.url} ${body}`.trim());
    return response.end(`[${item}]`);
  });
});
beforeAll(async () => {
  await once(service.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${service.address().port}`;
  broker = await startBroker();
  const properties = { ...workerProperties(broker.bootstrapServers), 'offset.storage.partitions': 1, 'session.timeout.ms': 120_000 };
  worker = await startWorker({ properties, connectors: [httpSource, httpSink, webhookSource] });
});
afterAll(async () => {
  await worker?.stop();
  await broker?.stop();
  service.close().closeAllConnections();
});

const send = (method: string, path: string, body: string) =>
  fetch(worker.url + path, { method, headers: { 'content-type': 'application/json' }, body });
const sourceOf = (topic) => ({
  'connector.class': 'HttpSource',
  'http.url': `${url}/${topic}?after=\${offset}`,
  'offset.pointer': '/at',
  'poll.interval.ms': 50,
  topic,
});
async function firstValue(topic) {
  await using consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition: 0 }]);
  for (;;) for (const { valueText } of await consumer.poll()) return valueText;
}

test.each([
  ['json', json, asJson],
  ['envelope', { 'value.converter': 'JsonConverter' }, `{"schema":null,"payload":${asJson}}`],
  ['text', {}, withPlain('[1.5,0.1,1e-7,1e+300,2]')],
])('the HTTP source keeps all digits as %s, and in its offset', async (topic, converter, expected) => {
  await request(worker, 'PUT', `/connectors/${topic}/config`, { ...sourceOf(topic), ...converter });
  expect(await firstValue(topic)).toBe(expected);
  await expect.poll(() => received).toContain(`/${topic}?after=1700000000.123456789`);
  await expect.poll(() => request(worker, 'GET', `/connectors/${topic}/offsets`)).toContain('{"offset":"1700000000.123456789",');
});

test('a number keeps all digits from the webhook to the HTTP sink', async () => {
  const port = await freePort();
  const source = { 'connector.class': 'WebhookSource', 'webhook.port': port, topic: 'hooks', ...json };
  await request(worker, 'PUT', '/connectors/hooks/config', source);
  await request(worker, 'PUT', '/connectors/sink/config', { 'connector.class': 'HttpSink', 'http.url': `${url}/sink`, topics: 'hooks' });
  await expect.poll(async () => (await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body: item })).status).toBe(200);
  await expect.poll(() => received.find((line) => line.startsWith('/sink'))).toBeDefined();
  expect(received).toContain(`/sink ${asJson}`);
});

test('the REST API keeps all digits in a config and in an offset', async () => {
  const config = JSON.stringify(sourceOf('stopped')).replace('{', `{"offset.initial":${LONG},"http.timeout":1e1,`);
  await send('POST', '/connectors', `{"name":"stopped","initial_state":"STOPPED","config":${config}}`);
  expect(JSON.parse(await request(worker, 'GET', '/connectors/stopped/config'))).toMatchObject({
    'offset.initial': LONG,
    'http.timeout': '10',
  });
  const offsets = (number) => `{"offsets":[{"partition":{"url":"a"},"offset":{"offset":${number},"plain":0.1}}]}`;
  await expect.poll(async () => (await send('PATCH', '/connectors/stopped/offsets', offsets(LONG))).status).toBe(200);
  expect(await request(worker, 'GET', '/connectors/stopped/offsets')).toBe(offsets(`"${LONG}"`));
});

test('the REST API refuses an offset of a sink that it would round', async () => {
  const config = { 'connector.class': 'HttpSink', 'http.url': url, topics: 'hooks' };
  await request(worker, 'POST', '/connectors', { name: 'idle', config, initial_state: 'STOPPED' });
  const body = '{"offsets":[{"partition":{"kafka_topic":"hooks","kafka_partition":0},"offset":{"kafka_offset":9007199254740993}}]}';
  const response = await send('PATCH', '/connectors/idle/offsets', body);
  expect(await response.json()).toEqual({ error_code: 400, message: 'kafka_offset=9007199254740993: expected at most 9007199254740991' });
});
