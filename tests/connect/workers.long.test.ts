/** Workers on a broker, as users see them: through the REST API, files and topics. */
/// <reference lib="esnext.disposable" />
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { defineSink, defineSource, RetriableError, startWorker, type Connector, type RunningWorker } from '@millrace/connect';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { pollProcessed } from '../settings/poll-processed.js';
import { ticks, webhook } from './readme-connectors.js';
import { workerProperties } from './worker-properties.js';

let broker: RunningBroker;
let directory: string;

beforeAll(async () => {
  broker = await startBroker();
  directory = mkdtempSync(join(tmpdir(), 'millrace-connect-'));
});
afterAll(async () => {
  await broker.stop();
  rmSync(directory, { recursive: true });
});

const start = (group: string, more: Record<string, string> = {}, connectors: readonly Connector[] = []): Promise<RunningWorker> =>
  startWorker({
    properties: {
      ...workerProperties(broker.bootstrapServers),
      'group.id': group,
      'config.storage.topic': `${group}-configs`,
      'offset.storage.topic': `${group}-offsets`,
      'status.storage.topic': `${group}-status`,
      'heartbeat.interval.ms': '100',
      'session.timeout.ms': '120000',
      ...more,
    },
    connectors,
  });

async function call(worker: RunningWorker, method: string, path: string, body?: unknown): Promise<string> {
  const response = await fetch(worker.url + path, {
    method,
    headers: { 'content-type': 'application/json' },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
  return text;
}

/** Reads as many records as there are expected. */
async function read(topic: string, count: number): Promise<ConsumerRecord[]> {
  const consumer = new Consumer({
    bootstrapServers: broker.bootstrapServers,
    groupId: `${topic}-${count}`,
    autoOffsetReset: 'earliest',
  });
  consumer.subscribe(topic);
  const found: ConsumerRecord[] = [];
  while (found.length < count) found.push(...(await pollProcessed(consumer)));
  await consumer.close();
  return found;
}

test('a worker takes over from another one, and continues at its offsets', async () => {
  const file = join(directory, 'log.txt');
  writeFileSync(file, 'one\ntwo\n');
  const more = { 'scheduled.rebalance.max.delay.ms': '0' };
  const workers = [await start('pair', more), await start('pair', more)];
  const config = { 'connector.class': 'FileStreamSource', file, topic: 'log' };
  // One of them is not the leader, and forwards the request.
  for (const [index, worker] of workers.entries())
    await call(worker, 'PUT', `/connectors/c${index}/config`, { ...config, topic: `log-${index}` });
  expect((await read('log-0', 2)).map(({ valueText }) => valueText)).toEqual(['one', 'two']);
  await read('log-1', 2);
  const owners = async (): Promise<Set<string>> => {
    const statuses = await call(workers[1]!, 'GET', '/connectors?expand=status');
    return new Set([...statuses.matchAll(/"id":0,"state":"RUNNING","worker_id":"([^"]+)"/g)].map(([, worker = '']) => worker));
  };
  await expect.poll(owners).toHaveProperty('size', 2);

  await workers[0]!.stop();
  appendFileSync(file, 'three\n');
  for (const topic of ['log-0', 'log-1']) expect((await read(topic, 3)).map(({ valueText }) => valueText)).toEqual(['one', 'two', 'three']);
  await expect.poll(owners).toEqual(new Set([new URL(workers[1]!.url).host]));
  await workers[1]!.stop();
});

test('a sink gets records again while its target is away, and bad ones go to the dead-letter topic', async () => {
  const received: string[] = [];
  let failures = 2;
  const sink = defineSink({
    name: 'test.Memory',
    version: '1',
    options: {},
    open: () => ({
      put(records) {
        if (failures-- > 0) throw new RetriableError('the target is away');
        received.push(...records.map(({ value }) => JSON.stringify(value)));
      },
    }),
  });
  const worker = await start('sinks', {}, [sink]);
  const producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.sendBatch('orders', [{ value: '{"id":1}' }, { value: 'poison' }, { value: '{"id":2}' }]);
  await call(worker, 'PUT', '/connectors/memory/config', {
    'connector.class': 'test.Memory',
    topics: 'orders',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': 'false',
    transforms: 'hoist',
    'transforms.hoist.type': 'org.apache.kafka.connect.transforms.HoistField$Value',
    'transforms.hoist.field': 'order',
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'dead',
    'errors.deadletterqueue.topic.replication.factor': '1',
    'errors.deadletterqueue.context.headers.enable': 'true',
  });
  await expect.poll(() => received).toEqual(['{"order":{"id":1}}', '{"order":{"id":2}}']);
  const [dead] = await read('dead', 1);
  const headers = Object.fromEntries(
    dead!.headers.map(({ key, value }) => [key.replace('__connect.errors.', ''), Buffer.from(value ?? []).toString()]),
  );
  expect(dead!.valueText).toBe('poison');
  expect(headers).toMatchObject({ topic: 'orders', offset: '1', stage: 'VALUE_CONVERTER', 'connector.name': 'memory' });

  await worker.stop();
  await producer.send({ topic: 'orders', value: '{"id":3}' });
  await producer.close();
  const again = await start('sinks', {}, [sink]);
  await expect.poll(() => received.slice(2)).toEqual(['{"order":{"id":3}}']);
  await again.stop();
});

test('a standalone worker continues at the offsets in its file', async () => {
  const [file, copy, offsets] = ['lines', 'copy', 'offsets'].map((name) => join(directory, name)) as [string, string, string];
  writeFileSync(file, 'a\r\nb\n');
  const { 'group.id': _group, ...properties } = workerProperties(broker.bootstrapServers);
  const run = (): Promise<RunningWorker> =>
    startWorker({
      properties: { ...properties, 'offset.storage.file.filename': offsets },
      start: [
        { name: 'source', 'connector.class': 'FileStreamSource', file, topic: 'standalone' },
        { name: 'sink', 'connector.class': 'FileStreamSink', file: copy, topics: 'standalone' },
      ],
    });
  const content = (): string => {
    try {
      return readFileSync(copy, 'utf8');
    } catch {
      return '';
    }
  };
  const first = await run();
  await expect.poll(content).toBe('a\nb\n');
  await first.stop();
  appendFileSync(file, 'c\n');
  const second = await run();
  await expect.poll(content).toBe('a\nb\nc\n');
  await second.stop();
});

test('the connectors in the guide work', async () => {
  const guide = readFileSync(new URL('../../docs/guides/connect.md', import.meta.url), 'utf8');
  const samples = readFileSync(new URL('readme-connectors.ts', import.meta.url), 'utf8')
    .split(/^(?=export )/m)
    .slice(1);
  expect(samples.map((sample) => guide.includes(sample.trim()))).toEqual([true, true]);

  const bodies: string[] = [];
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      // The first attempt fails, and the sink gets the same records again.
      response.writeHead(bodies.push(body) === 1 ? 503 : 200).end();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const worker = await start('readme', { 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': 'false' }, [ticks, webhook]);
  await call(worker, 'PUT', '/connectors/ticks/config', { 'connector.class': 'example.Ticks', topic: 'ticks', 'interval.ms': '10' });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await call(worker, 'PUT', '/connectors/webhook/config', { 'connector.class': 'Webhook', topics: 'ticks', url });
  await expect.poll(() => bodies.length).toBeGreaterThan(1);
  expect(bodies[1]).toBe(bodies[0]);
  expect(bodies[0]).toMatch(/^\[\{"tick":1\}/);
  await worker.stop();
  server.close();
});

test('a restart reaches one task on any worker, and leaves the others running', async () => {
  const signals = new Map<string, AbortSignal>();
  const source = defineSource({
    name: 'test.Four',
    version: '1',
    options: {},
    tasks: () => ['0', '1', '2', '3'].map((task) => ({ task })),
    async *read({ config, signal }) {
      signals.set(config['task']!, signal);
      yield [];
    },
  });
  const [first, second] = [await start('restarts', {}, [source]), await start('restarts', {}, [source])];
  const config = { 'connector.class': 'test.Four', 'tasks.max': '4' };
  await expect.poll(() => call(first, 'PUT', '/connectors/four/config', config)).toContain('"name":"four"');
  const tasksOn = (status: string, { url }: RunningWorker) =>
    status.match(new RegExp(`\\d,"state":"RUNNING","worker_id":"${new URL(url).host}"`, 'g'))?.length;
  await expect
    .poll(() => call(first, 'GET', '/connectors/four/status').then((status) => [tasksOn(status, first), tasksOn(status, second)]))
    .toEqual([2, 2]);
  for (const task of ['0', '1', '2', '3']) {
    await expect.poll(() => [...signals.values()].filter(({ aborted }) => !aborted)).toHaveLength(4);
    const before = [...signals];
    await call(first, 'POST', `/connectors/four/tasks/${task}/restart`);
    expect(before.flatMap(([name, { aborted }]) => (aborted ? [name] : []))).toEqual([task]);
  }
  await Promise.all([first.stop(), second.stop()]);
});

test('refuses a connector that a page of another site sends through a browser', async () => {
  const worker = await start('browser');
  const config = { 'connector.class': 'FileStreamSink', file: join(directory, 'planted'), topics: 'log' };
  const body = JSON.stringify({ name: 'planted', config });
  const { status } = await fetch(`${worker.url}/connectors`, { method: 'POST', headers: { origin: 'https://other.example' }, body });
  expect([status, await call(worker, 'GET', '/connectors')]).toEqual([415, '[]']);
  await worker.stop();
});

test('a task lets the event loop turn between records and batches that need no I/O', async () => {
  const turns = new Set<number>();
  let [turn, calls] = [0, 0];
  const tick = (): void => void (calls < 10 && (turn++, setImmediate(tick)));
  const block = (): string => {
    if (calls++ === 0) tick();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6);
    turns.add(turn);
    return 'x';
  };
  const record = () =>
    Object.defineProperty({ topic: 'busy', sourcePartition: null, sourceOffset: null }, 'value', { get: block, enumerable: true });
  const source = defineSource({
    name: 'test.Busy',
    version: '1',
    options: {},
    async *read() {
      for (let count = 0; count < 5; count++) {
        block();
        yield [];
      }
      yield Array.from({ length: 5 }, record) as never;
    },
  });
  await using worker = await start('busy', {}, [source]);
  await call(worker, 'PUT', '/connectors/busy/config', { 'connector.class': 'test.Busy' });
  await read('busy', 5);
  expect(turns.size).toBe(10);
});

test('the dead letter of an old record of the largest size is written whole, with the present time', async () => {
  allowLoggedErrors(/^a dead letter was too large.*omitted="the error and the origin"/);
  const sink = defineSink({ name: 'test.Nothing', version: '1', options: {}, open: () => ({ put() {} }) });
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'large', value: 'x'.repeat(1_048_400), timestamp: 7 });
  const startMs = Date.now();
  await using worker = await start('large', {}, [sink]);
  await call(worker, 'PUT', '/connectors/large/config', {
    'connector.class': 'test.Nothing',
    topics: 'large',
    'value.converter': 'JsonConverter',
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'large.dead',
    'errors.deadletterqueue.topic.replication.factor': '1',
    'errors.deadletterqueue.context.headers.enable': 'true',
  });
  const [dead] = await read('large.dead', 1);
  expect([dead!.value!.length, dead!.timestamp >= startMs]).toEqual([1_048_400, true]);
});
