/** Sources whose batches and offsets are written in transactions (KIP-618). */
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { defineSource, startWorker, type RunningWorker, type SourceRecord } from '@millrace/connect';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';
import { workerProperties } from './worker-properties.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';

/** The second batch has a record that Kafka refuses. */
let isBroken = true;
const pairs = defineSource({
  name: 'test.Pairs',
  version: '1',
  isExactlyOnce: true,
  options: {},
  async *read({ offsetOf }) {
    const sourcePartition = { source: 'pairs' };
    const record = (n: number, topic: string): SourceRecord => {
      return { topic, value: String(n), sourcePartition, sourceOffset: { next: n + 1 } };
    };
    for (let n = Number(offsetOf(sourcePartition)?.['next'] ?? 0); n < 6; n += 2)
      yield [record(n, 'pairs'), record(n + 1, isBroken && n === 2 ? 'not a topic' : 'pairs')];
  },
});

/** Each task writes one record when it starts. */
const parts = defineSource({
  name: 'test.Parts',
  version: '1',
  options: { parts: { type: 'INT', doc: 'How many tasks there are.' } },
  tasks: (options) => Array.from({ length: options.parts }, (_, part) => ({ part: String(part) })),
  async *read({ options, config }) {
    yield [{ topic: 'parts', value: `${config['part']} of ${options.parts}`, sourcePartition: null, sourceOffset: null }];
  },
});

/** Writes words to the topic with the name of the connector. `|` ends a batch, `.` commits, and `!` aborts. */
const script = defineSource({
  name: 'test.Script',
  version: '1',
  definesTransactions: true,
  options: { name: { type: 'STRING', doc: 'The topic.' }, script: { type: 'STRING', doc: 'The words.' } },
  async *read({ options }) {
    for (const batch of options.script.split('|'))
      yield batch.split(' ').map((value): SourceRecord => ({
        topic: options.name,
        value,
        sourcePartition: {},
        sourceOffset: { value },
        ...(/[.!]$/.test(value) && { endsTransaction: value.endsWith('.') ? 'commit' : 'abort' }),
      }));
  },
});

let broker: RunningBroker;
let worker: RunningWorker;
const start = (): Promise<RunningWorker> =>
  startWorker({
    properties: {
      ...workerProperties(broker.bootstrapServers),
      'exactly.once.source.support': 'enabled',
      'task.shutdown.graceful.timeout.ms': 60_000,
      'session.timeout.ms': 120_000,
      'heartbeat.interval.ms': 200,
    },
    connectors: [pairs, parts, script],
  });
beforeAll(async () => {
  broker = await startBroker();
  worker = await start();
});
afterAll(async () => {
  await worker?.stop();
  await broker?.stop();
});

async function call(method: string, path: string, body?: Record<string, string>): Promise<string> {
  const response = await fetch(worker.url + path, { method, ...(body !== undefined && { body: JSON.stringify(body) }) });
  return response.text();
}

/** Reads committed records of a topic until `last` comes. */
async function readUntil(topic: string, last: string): Promise<string[]> {
  await using consumer = new Consumer({
    bootstrapServers: broker.bootstrapServers,
    groupId: `${topic}-${last}`,
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
  });
  consumer.subscribe(topic);
  const values: string[] = [];
  while (!values.includes(last)) values.push(...Array.from(await pollProcessed(consumer), ({ valueText }) => valueText ?? ''));
  return values;
}

test('a batch that fails leaves nothing, and is written once after a restart', async () => {
  allowLoggedErrors(/^a (record|task has) failed .*not a topic/);
  await call('PUT', '/connectors/pairs/config', { 'connector.class': 'test.Pairs', 'exactly.once.support': 'required' });
  await expect.poll(() => call('GET', '/connectors/pairs/tasks/0/status')).toContain('FAILED');
  expect(await readUntil('pairs', '1')).toEqual(['0', '1']);
  isBroken = false;
  await call('POST', '/connectors/pairs/tasks/0/restart');
  expect(await readUntil('pairs', '5')).toEqual(['0', '1', '2', '3', '4', '5']);
  expect(JSON.parse(await call('GET', '/connectors/pairs/offsets'))).toEqual({
    offsets: [{ partition: { source: 'pairs' }, offset: { next: 6 } }],
  });
});

test('tasks of an older config cannot write any more when the new ones start', async () => {
  const config = { 'connector.class': 'test.Parts', 'tasks.max': '2' };
  await call('PUT', '/connectors/parts/config', { ...config, parts: '2' });
  expect((await readUntil('parts', '0 of 2')).length + (await readUntil('parts', '1 of 2')).length).toBeGreaterThan(1);
  // As a task on a worker that has lost its connection to the others.
  await using zombie = new Producer({ bootstrapServers: broker.bootstrapServers, transactionalId: 'connect-parts-1' });
  const transaction = await zombie.beginTransaction();
  await transaction.send({ topic: 'parts', value: 'from a zombie' });
  await call('PUT', '/connectors/parts/config', { ...config, parts: '1' });
  await readUntil('parts', '0 of 1');
  await expect(transaction.commit()).rejects.toMatchObject({ isFatal: true });
});

test('offsets can be changed when the connector is stopped', async () => {
  await call('PUT', '/connectors/pairs/stop');
  await expect.poll(() => call('GET', '/connectors/pairs/status')).toContain('"tasks":[]');
  expect(await call('DELETE', '/connectors/pairs/offsets')).toContain('have been reset successfully');
  expect(await call('GET', '/connectors/pairs/offsets')).toBe('{"offsets":[]}');
});

/** Starts a script, and resolves when its topic has so many records and markers. Returns the offset of the open transaction. */
async function runScript(topic: string, config: Record<string, string>, end: number): Promise<number> {
  await using admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  await admin.createTopics([{ topic, partitions: 1, replicationFactor: 1 }]);
  await call('PUT', `/connectors/${topic}/config`, { 'connector.class': 'test.Script', ...config });
  const latest = async (readCommitted: boolean) =>
    (await admin.listOffsets([{ topic, partition: 0, at: 'latest' }], { readCommitted }))[0]!.offset;
  await expect.poll(() => latest(false)).toBe(end);
  return await latest(true);
}

test('a source ends its own transactions, within and across batches', async () => {
  expect(await runScript('own', { 'transaction.boundary': 'connector', script: 'a|b. c|d! e. f! g' }, 11)).toBe(10);
  await call('PUT', '/connectors/own/stop');
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'own', value: 'end' });
  expect(await readUntil('own', 'end')).toEqual(['a', 'b.', 'e.', 'end']);
  expect(await call('GET', '/connectors/own/offsets')).toContain('"f!"');
});

test('the batches of an interval are one transaction, which ends with the interval or the task', async () => {
  const config = (ms: string) => ({ 'transaction.boundary': 'interval', 'transaction.boundary.interval.ms': ms });
  expect(await runScript('long', { ...config('600000'), script: 'a|b.|c' }, 3)).toBe(0);
  await call('PUT', '/connectors/long/stop');
  expect(await readUntil('long', 'c')).toEqual(['a', 'b.', 'c']);
  expect(await runScript('short', { ...config('20'), script: 'a b' }, 3)).toBe(3);
  await call('PUT', '/connectors/short/stop');
});

test('tasks of all workers can write', async () => {
  const second = await start();
  try {
    await call('PUT', '/connectors/shared/config', { 'connector.class': 'test.Parts', 'tasks.max': '4', parts: '4' });
    const owners = async (): Promise<Set<string>> => {
      const status = await call('GET', '/connectors/shared/status');
      return new Set([...status.matchAll(/"id":\d,"state":"RUNNING","worker_id":"([^"]+)"/g)].map(([, owner = '']) => owner));
    };
    await expect.poll(owners).toHaveProperty('size', 2);
    for (let part = 0; part < 4; part++) await readUntil('parts', `${part} of 4`);
  } finally {
    await second.stop();
  }
});

test('a source that cannot write exactly once is refused if that is required', async () => {
  const response = await call('PUT', '/connectors/strict/config', {
    'connector.class': 'test.Parts',
    parts: '1',
    'exactly.once.support': 'required',
    'transaction.boundary': 'connector',
  });
  expect(response).toContain('The connector does not support exactly-once semantics');
  expect(response).toContain('does not support connector-defined transaction boundaries');
});

test('a worker starts while the task of a killed one has an open transaction with offsets, and aborts it', async () => {
  await call('PUT', '/connectors/killed/config', { 'connector.class': 'test.Script', script: 'first' });
  await readUntil('killed', 'first');
  await worker.stop();
  // The broker would abort it only after the time limit of this test.
  const options = { bootstrapServers: broker.bootstrapServers, transactionalId: 'connect-killed-0', transactionTimeoutMs: 900_000 };
  await using killed = new Producer(options);
  const transaction = await killed.beginTransaction();
  await transaction.send({ topic: 'connect-offsets', key: '["killed",{}]', value: '{"value":"aborted"}' });
  worker = await start();
  expect(await call('GET', '/connectors/killed/offsets')).toBe('{"offsets":[{"partition":{},"offset":{"value":"first"}}]}');
  await expect(transaction.commit()).rejects.toMatchObject({ isFatal: true });
});
