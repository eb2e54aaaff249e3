/** Tasks that take long, or never stop. The REST API has no virtual time, so these tests use the worker's topics. */
import { Admin } from '@millrace/admin';
import { defineSink, defineSource } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

const OVERDUE = 'has not stopped within task.shutdown.graceful.timeout.ms=5000';

async function cluster() {
  const simulation = await simulatedBroker(1);
  const client = { bootstrapServers, platform: simulation.node('operator').platform };
  const [producer, admin] = [new Producer(client), new Admin(client)];
  const after = (delayMs) => new Promise((resolve) => simulation.after(delayMs, resolve));
  const write = (topic, key, value) => simulation.complete(producer.send({ topic, key, value }));
  const request = (key, value) => write('connect-configs', key, value === null ? null : JSON.stringify(value));
  await write('rows', null, 'first');
  return {
    simulation,
    after,
    write,
    request,
    wait: (delayMs) => simulation.complete(after(delayMs)),
    restart: (name) => request(`restart-connector-${name}`, { 'include-tasks': true, 'only-failed': false }),
    logOf: (name) => simulation.node(name).logger.lines.join('\n'),
    committed: async (name) => (await simulation.complete(admin.listConsumerGroupOffsets(`connect-${name}`)))[0]?.offset,
    startWorker(name, connectors, start = []) {
      const properties = { ...workerProperties(bootstrapServers), listeners: `http://${name}:8083`, 'offset.flush.interval.ms': 60_000 };
      return simulation.complete(startWorkerWithoutApi({ platform: simulation.node(name).platform, properties, connectors, start }));
    },
    /** The last status of each connector and task, by the rest of its key. */
    async statuses() {
      const [consumer, found] = [new Consumer({ ...client, autoOffsetReset: 'earliest' }), {}];
      consumer.assign([0, 1, 2, 3, 4].map((partition) => ({ topic: 'connect-status', partition })));
      for (let records; !(records = await simulation.complete(consumer.poll({ timeoutMs: 200 }))).isEmpty;)
        for (const { key, value } of records) found[String(key).replace('status-', '')] = value && JSON.parse(String(value));
      await simulation.complete(consumer.close());
      return found;
    },
  };
}

const sinkOf = (open, more = {}) => defineSink({ name: 'Sink', version: '1', options: {}, open, ...more });
const sink = { name: 'slow', 'connector.class': 'Sink', topics: 'rows' };

test.each(['open', 'put', 'flush'])("a sink's %s shows in the log and the trace from 30 seconds on, until it returns", async (method) => {
  const { simulation, after, wait, startWorker, statuses, logOf } = await cluster();
  let isCalled = false;
  const call = (name) => name === method && !isCalled && ((isCalled = true), after(45_000));
  await startWorker('a', [sinkOf(async () => (await call('open'), { put: () => call('put'), flush: () => call('flush') }))], [sink]);
  await simulation.run({ until: () => isCalled });
  await wait(28_000);
  expect((await statuses())['task-slow-0']).toMatchObject({ state: 'RUNNING', trace: null });
  expect(logOf('a')).not.toContain('has not returned');
  await wait(3_000);
  const trace = expect.stringMatching(`^Waiting: the sink's ${method} has not returned since \\d{4}-`);
  expect((await statuses())['task-slow-0']).toMatchObject({ state: 'RUNNING', trace });
  expect(logOf('a')).toContain(`the sink's ${method} has not returned for 30 seconds`);
  await wait(16_000);
  expect((await statuses())['task-slow-0']).toMatchObject({ state: 'RUNNING', trace: null });
  expect(logOf('a')).toContain(`the sink's ${method} has returned`);
});

test('a connector that divides its work slowly is reported, and then starts its tasks', async () => {
  const { after, wait, startWorker, statuses } = await cluster();
  let calls = 0;
  await startWorker('a', [sinkOf(() => ({ put() {} }), { tasks: () => (calls++, after(60_000).then(() => [{}])) })], [sink]);
  await wait(45_000);
  const trace = expect.stringContaining("Waiting: the connector's tasks() has not returned");
  expect(await statuses()).toEqual({ 'connector-slow': expect.objectContaining({ state: 'RUNNING', trace }) });
  await wait(30_000);
  expect(await statuses()).toMatchObject({ 'connector-slow': { trace: null }, 'task-slow-0': { state: 'RUNNING' } });
  expect(calls).toBe(1);
});

test('a restarted sink that ignores its signals finishes and commits before its successor starts', async () => {
  const { simulation, after, wait, startWorker, restart, statuses, logOf, committed } = await cluster();
  const events = [];
  const open = () => (events.push('open'), { put: () => (events.push('put'), after(25_000)), stop: () => void events.push('stop') });
  await startWorker('a', [sinkOf(open)], [sink]);
  await simulation.run({ until: () => events.includes('put') });
  await restart('slow');
  await wait(6_000);
  expect((await statuses())['task-slow-0']).toMatchObject({ state: 'RUNNING', trace: expect.stringContaining(OVERDUE) });
  expect(logOf('a')).toContain(OVERDUE);
  await wait(40_000);
  expect(events).toEqual(['open', 'put', 'stop', 'open']);
  expect(await committed('slow')).toBe(1);
  expect((await statuses())['task-slow-0']).toMatchObject({ state: 'RUNNING', trace: null });
});

test.each([
  ['a restart', [5_000], 1],
  ['a shutdown', [], 2],
  ['a restart and a shutdown', [], 2],
])('after %s, cancelSignal is aborted at %j ms, and offset %i is committed', async (event, expectedMs, offset) => {
  const { simulation, after, wait, write, startWorker, restart, committed } = await cluster();
  const [values, cancelledMs] = [[], []];
  const open = ({ signal, cancelSignal }) => {
    let stoppedAtMs;
    signal.addEventListener('abort', () => (stoppedAtMs = simulation.timeMs));
    cancelSignal.addEventListener('abort', () => cancelledMs.push(Math.round(simulation.timeMs - stoppedAtMs)));
    const cancelled = () => new Promise((_, reject) => cancelSignal.addEventListener('abort', () => reject(cancelSignal.reason)));
    return { put: ([{ value }]) => values.push(value) > 1 && Promise.race([after(20_000), cancelled()]) };
  };
  const worker = await startWorker('a', [sinkOf(open)], [sink]);
  await simulation.run({ until: () => values.length === 1 });
  await write('rows', null, 'second');
  await simulation.run({ until: () => values.length === 2 });
  if (event.includes('restart')) await restart('slow').then(() => wait(1_000));
  await (event.includes('shutdown') ? simulation.complete(worker.stop()) : wait(15_000));
  expect({ cancelledMs, offset: await committed('slow') }).toEqual({ cancelledMs: expectedMs, offset });
  expect(values).toEqual(offset === 1 ? ['first', 'second', 'second'] : ['first', 'second']);
});

test('a worker takes part in rebalances while its tasks do not stop, and leaves their status to the next owner', async () => {
  const { after, wait, startWorker, statuses } = await cluster();
  const opened = [];
  const sinkOn = (name, stopMs) => sinkOf(() => (opened.push(name), { put() {}, stop: () => after(stopMs) }));
  const owners = async () => {
    const all = await statuses();
    return [0, 1].map((task) => all[`task-slow-${task}`]).map(({ state, worker_id, trace }) => [state, worker_id, trace !== null].join());
  };
  await startWorker('a', [sinkOn('a', 200_000)], [{ ...sink, 'tasks.max': '2' }]);
  await wait(15_000);
  await startWorker('b', [sinkOn('b', 0)]);
  await wait(20_000);
  expect(opened).toEqual(['a', 'a', 'b']);
  await wait(30_000);
  expect((await owners()).toSorted()).toEqual(['RUNNING,a:8083,false', 'RUNNING,b:8083,false']);
  await wait(180_000);
  expect((await owners()).toSorted()).toEqual(['RUNNING,a:8083,false', 'RUNNING,b:8083,false']);
});

test('a task that returns to a worker where it has not stopped says why it does not start', async () => {
  const { simulation, after, wait, startWorker, statuses } = await cluster();
  const opened = [];
  const sinkOn = (name, stopMs) => sinkOf(() => (opened.push(name), { put() {}, stop: () => after(stopMs) }));
  await startWorker('a', [sinkOn('a', 500_000)], [{ ...sink, 'tasks.max': '2' }]);
  await wait(15_000);
  const other = await startWorker('b', [sinkOn('b', 0)]);
  await wait(60_000);
  await simulation.complete(other.stop());
  await wait(320_000);
  expect(opened).toEqual(['a', 'a', 'b']);
  const waiting = Object.values(await statuses()).filter((status) => status.trace?.includes(OVERDUE));
  expect(waiting).toMatchObject([{ state: 'RUNNING', worker_id: 'a:8083' }]);
  await wait(150_000);
  expect(opened).toEqual(['a', 'a', 'b', 'a']);
});

test('a source with a new config starts after all of its old tasks have stored their offsets', async () => {
  const { after, wait, request, startWorker } = await cluster();
  const starts = [];
  const source = defineSource({
    name: 'Tables',
    version: '1',
    options: {},
    tasks: (_options, count) => (count === 2 ? [{ tables: 'a' }, { tables: 'b' }] : [{ tables: 'a,b' }]),
    async *read({ config: { tables }, offsetOf, sleep }) {
      starts.push([tables, offsetOf({ table: 'b' })]);
      if (tables !== 'b') return;
      yield [{ topic: 'rows', value: 'b', sourcePartition: { table: 'b' }, sourceOffset: { id: 1 } }];
      await sleep(3_600_000).then(() => after(3_000));
    },
  });
  const config = { name: 'tables', 'connector.class': 'Tables' };
  await startWorker('a', [source], [{ ...config, 'tasks.max': '2' }]);
  await wait(15_000);
  await request('connector-tables', { properties: config });
  await wait(15_000);
  expect(starts.slice(2)).toEqual([['a,b', { id: 1 }]]);
});
