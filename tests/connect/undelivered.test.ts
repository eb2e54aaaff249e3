/** What the status and the log show of a task that runs but loses records. */
import { once } from 'node:events';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { defineSink, defineSource, RetriableError, startWorker, TableError, type RunningWorker } from '@millrace/connect';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { silentPlatform } from './opened-sink.js';
import { workerProperties } from './worker-properties.js';

let broker: RunningBroker;
let worker: RunningWorker;
let isRegistryUp = false;
let isTargetUp = false;
let interruptedPuts = 0;
const warnings: string[] = [];
const starts: unknown[] = [];
const written: boolean[] = [];

const sink = defineSink({
  name: 'Picky',
  version: '1',
  options: {},
  async open({ skip, notes, config, signal }) {
    if (config['name'] === 'noting') {
      const count = Number(notes!.get('starts')?.['count'] ?? 0) + 1;
      await notes!.set(new Map([['starts', { count }]]));
      starts.push(count);
    }
    const errors = { bad: new Error('too bad'), table: new TableError({ table: 't', column: 'c', problem: 'is gone', remedy: 'add it' }) };
    for (const column of ['left', 'right']) errors[column] = new Error(`refused by ${column}`, { cause: { column } });
    return {
      async put(records) {
        if (config['name'] === 'waiting' && !isTargetUp) throw new RetriableError('the database is not available');
        if (config['name'] === 'interrupted' && records.length > 0) {
          interruptedPuts++;
          await once(signal, 'abort');
          throw new RetriableError('the request was aborted');
        }
        for (const record of records) if (record.value !== 'good') await skip(record, errors[record.value as string]);
      },
    };
  },
});

const source = defineSource({
  name: 'Partial',
  version: '1',
  options: {},
  async *read({ reportUndelivered }) {
    reportUndelivered!('public.links', 'it has no key');
    yield [{ topic: 'out', sourcePartition: null, sourceOffset: null, value: 'x', onDone: (isWritten) => written.push(isWritten) }];
  },
});

const remote = {
  name: 'test.RemoteConverter',
  version: '1',
  options: {},
  isForHeaders: false,
  isForRecords: true,
  create: () => ({
    toBytes() {
      if (!isRegistryUp) throw new RetriableError('the registry is unavailable');
      return Buffer.from('x');
    },
    fromBytes: () => ({ schema: null, value: null }),
  }),
};

beforeAll(async () => {
  broker = await startBroker();
  const warn = (message, fields) => warnings.push(`${message} ${JSON.stringify(fields)}`);
  const logger = { level: 'warn', debug() {}, info() {}, error() {}, warn, child: () => logger };
  worker = await startWorker({
    properties: workerProperties(broker.bootstrapServers),
    connectors: [sink, source],
    converters: [remote],
    platform: { ...silentPlatform, logger },
  });
});
afterAll(async () => {
  await worker?.stop();
  await broker?.stop();
});

const call = (method: string, path: string, body?: object) =>
  fetch(`${worker.url}/connectors/${path}`, { method, ...(body && { body: JSON.stringify(body) }) });
const tolerant = { 'errors.tolerance': 'all', 'value.converter': 'StringConverter' };
const startSink = (name: string, more = {}) =>
  call('PUT', `${name}/config`, { 'connector.class': 'Picky', topics: name, ...tolerant, ...more });

async function taskOf(name: string): Promise<[state?: string, trace?: string]> {
  const task = (await (await call('GET', `${name}/status`)).json()).tasks?.[0];
  return [task?.state, task?.trace];
}

async function send(topic: string, ...values: string[]): Promise<void> {
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await Promise.all(values.map((value) => producer.send({ topic, partition: 0, value })));
}

test('shows a topic while all its records are skipped, and logs the first skip', async () => {
  await send('skipping', 'good', 'bad', 'bad', 'bad', 'bad');
  await startSink('skipping');
  await expect
    .poll(() => taskOf('skipping'))
    .toEqual(['RUNNING', 'Not delivered: topic skipping: its latest records were all skipped: too bad']);
  expect(warnings.filter((line) => /^skipped a record.*"skipping".*too bad/.test(line))).toHaveLength(1);
  await send('skipping', 'good', 'bad');
  await expect.poll(() => taskOf('skipping')).toEqual(['RUNNING', undefined]);
});

test('logs the first skip for each column', async () => {
  await send('columns', 'left', 'left', 'right');
  await startSink('columns');
  await expect
    .poll(() => warnings.flatMap((line) => /^skipped a record.*refused by (\w+)/.exec(line)?.[1] ?? []))
    .toEqual(['left', 'right']);
});

test('skips the failure of a table only if a dead-letter topic keeps the records', async () => {
  expectLoggedErrors('table t, column c: is gone');
  await send('lost', 'table', 'table', 'table');
  await startSink('lost');
  await expect.poll(() => taskOf('lost')).toEqual(['FAILED', expect.stringContaining('table t, column c: is gone. Remedy: add it')]);
  await startSink('lost', { 'errors.deadletterqueue.topic.name': 'dead', 'errors.deadletterqueue.topic.replication.factor': '1' });
  await expect.poll(() => taskOf('lost')).toEqual(['RUNNING', expect.stringMatching(/^Not delivered: topic lost: .*Remedy: add it$/)]);
});

test.each([
  ['default', {}, [['__connect.errors.topic', 'default']]],
  ['bare', { 'errors.deadletterqueue.context.headers.enable': 'false' }, []],
])('a %s dead letter has the headers that its connector allows', async (name, more, expected) => {
  const topic = `${name}.dead`;
  await send(name, 'bad');
  await startSink(name, { 'errors.deadletterqueue.topic.name': topic, ...more });
  await expect.poll(() => broker.readRecords({ topic }).catch(() => [])).toHaveLength(1);
  const [{ headers }] = await broker.readRecords({ topic });
  expect(headers.map(({ key, value }) => [key, Buffer.from(value!).toString()])).toEqual(expected);
});

test('shows that a sink waits for its target', async () => {
  await send('waiting', 'good');
  await startSink('waiting');
  await expect
    .poll(() => taskOf('waiting'))
    .toEqual(['RUNNING', 'Not delivered: all topics: trying again after: the database is not available']);
  isTargetUp = true;
  await expect.poll(() => taskOf('waiting')).toEqual(['RUNNING', undefined]);
});

test('reports no outage when a stop interrupts a sink, and delivers its records again', async () => {
  await send('interrupted', 'good');
  await startSink('interrupted');
  await expect.poll(() => interruptedPuts).toBe(1);
  await call('POST', 'interrupted/tasks/0/restart');
  await expect.poll(() => interruptedPuts).toBe(2);
  expect(warnings.filter((line) => line.includes('the request was aborted'))).toEqual([]);
});

test('shows what a source reports, and waits for its converter instead of skipping', async () => {
  await call('PUT', 'partial/config', { 'connector.class': 'Partial', ...tolerant, 'value.converter': remote.name });
  const reported = 'Not delivered: public.links: it has no key';
  const waiting = 'Not delivered: topic out: its converter is retrying: the registry is unavailable';
  await expect.poll(() => taskOf('partial')).toEqual(['RUNNING', `${reported}\n${waiting}`]);
  isRegistryUp = true;
  await expect.poll(() => taskOf('partial')).toEqual(['RUNNING', reported]);
  await expect.poll(() => written).toEqual([true]);
});

test('keeps the notes of a sink until its offsets are reset', async () => {
  await startSink('noting');
  await expect.poll(() => starts).toContain(1);
  await expect.poll(async () => (await call('POST', 'noting/tasks/0/restart')).ok).toBe(true);
  await expect.poll(() => starts).toContain(2);
  await call('PUT', 'noting/stop');
  await expect.poll(async () => (await call('DELETE', 'noting/offsets')).status).toBe(200);
  starts.length = 0;
  await call('PUT', 'noting/resume');
  await expect.poll(() => starts[0]).toBe(1);
});

test('names the option that waits out an outage of the converter, and shows the wait', async () => {
  expectLoggedErrors('the registry is unavailable');
  isRegistryUp = false;
  const config = { 'connector.class': 'Partial', 'value.converter': remote.name };
  await call('PUT', 'impatient/config', config);
  await expect.poll(() => taskOf('impatient')).toEqual(['FAILED', expect.stringContaining('Remedy: set errors.retry.timeout=-1 ')]);
  await call('PUT', 'impatient/config', { ...config, 'errors.retry.timeout': '-1' });
  await expect.poll(() => taskOf('impatient')).toEqual(['RUNNING', expect.stringContaining('its converter is retrying')]);
  isRegistryUp = true;
  await expect.poll(() => taskOf('impatient')).toEqual(['RUNNING', 'Not delivered: public.links: it has no key']);
});
