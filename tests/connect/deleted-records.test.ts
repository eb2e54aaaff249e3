/** Sinks and MirrorMaker when retention deletes records while they are stopped. */
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { defineSink, startWorker, type RunningWorker } from '@millrace/connect';
import { mirrorSource } from '@millrace/connect-mirror';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { workerProperties } from './worker-properties.js';

let broker: RunningBroker;
let worker: RunningWorker;
let admin: Admin;
let producer: Producer;
let count = 0;
const written = [];
const sink = defineSink({
  name: 'Collecting',
  version: '1',
  options: {},
  open: () => ({ put: (records) => void written.push(...records) }),
});

beforeAll(async () => {
  broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0 } });
  const { bootstrapServers } = broker;
  [admin, producer] = [new Admin({ bootstrapServers }), new Producer({ bootstrapServers })];
  worker = await startWorker({ properties: workerProperties(bootstrapServers), connectors: [sink, mirrorSource] });
});
afterAll(async () => {
  await Promise.all([worker.stop(), admin.close(), producer.close()]);
  await broker.stop();
});

async function create(kind, more = {}, prepare = async (_topic) => {}) {
  const topic = `t${++count}`;
  await admin.createTopics([{ topic, partitions: 1 }]);
  await prepare(topic);
  const call = async (method, path, body?) => {
    const response = await fetch(`${worker.url}/connectors/${topic}/${path}`, { method, ...(body && { body: JSON.stringify(body) }) });
    expect(response.status).toBeLessThan(300);
    return response.json().catch(() => null);
  };
  const ofMirror = {
    'connector.class': mirrorSource.name,
    'source.cluster.alias': 'a',
    'source.cluster.bootstrap.servers': broker.bootstrapServers,
    'target.cluster.bootstrap.servers': broker.bootstrapServers,
    'value.converter': 'ByteArrayConverter',
  };
  const configure = (added) =>
    call('PUT', 'config', { ...(kind === 'sink' ? { 'connector.class': 'Collecting' } : ofMirror), topics: topic, ...more, ...added });
  await configure({});
  const next = async () => (await call('GET', 'offsets')).offsets.map(({ offset }) => offset.kafka_offset ?? offset.offset + 1);
  return {
    topic,
    call,
    configure,
    send: (...values) =>
      producer.sendBatch(
        topic,
        values.map((value) => ({ value })),
      ),
    deleteBefore: (beforeOffset) => admin.deleteRecords([{ topic, partition: 0, beforeOffset }]),
    trace: async () => (await call('GET', 'status')).tasks.find(({ state }) => state === 'FAILED')?.trace ?? '',
    values: async () =>
      kind === 'sink'
        ? written.filter((record) => record.topic === topic).map(({ value }) => value)
        : (await broker.readRecords({ topic: `a.${topic}` })).map(({ valueText }) => valueText),
    async stopAt(offset) {
      await expect.poll(next).toEqual([offset]);
      await call('PUT', 'stop');
      await expect.poll(async () => (await call('GET', 'status')).tasks).toEqual([]);
    },
  };
}

async function withGap(kind, more?) {
  const one = await create(kind, more);
  await one.send('one');
  await one.stopAt(1);
  await one.send('two', 'three', 'four');
  await one.deleteBefore(3);
  await one.call('PUT', 'resume');
  return one;
}

describe.each([
  ['sink', 'consumer.override.auto.offset.reset'],
  ['mirror', 'source.consumer.auto.offset.reset'],
])('a %s', (kind, setting) => {
  test('fails at a gap, also after a restart, until the setting in its error is set', async () => {
    expectLoggedErrors('a task has failed');
    const { topic, call, configure, trace, values } = await withGap(kind);
    await expect.poll(trace).toContain(`offsets 1 to 2 of ${topic}-0`);
    await call('PUT', 'stop');
    await expect.poll(trace).toBe('');
    await call('PUT', 'resume');
    await expect.poll(trace).toContain(`${setting}=earliest`);
    expect(await values()).toEqual(['one']);
    await configure({ [setting]: 'earliest' });
    await expect.poll(values).toEqual(['one', 'four']);
  });

  test('stores a note and goes on with errors.tolerance=all', async () => {
    const { call, values } = await withGap(kind, { 'errors.tolerance': 'all' });
    await expect.poll(values).toEqual(['one', 'four']);
    await expect.poll(async () => JSON.stringify(await call('GET', 'notes'))).toContain('offsets 1 to 2');
  });

  test('skips aborted records, and takes neither them nor transaction markers for a gap', async () => {
    const { topic, call, send, stopAt, deleteBefore, values } = await create(kind);
    await using transactional = new Producer({ bootstrapServers: broker.bootstrapServers, transactionalId: topic });
    for (const end of ['commit', 'abort']) {
      const transaction = await transactional.beginTransaction();
      await transaction.send({ topic, value: end });
      await transaction[end]();
    }
    await stopAt(4);
    await deleteBefore(4);
    await send('later');
    await call('PUT', 'resume');
    await expect.poll(values).toEqual(['commit', 'later']);
  });
});

test('a sink finds a gap in a partition that had no records, and goes on after the request in its error', async () => {
  expectLoggedErrors('a task has failed');
  const { call, send, stopAt, deleteBefore, trace, values } = await create('sink');
  await stopAt(0);
  await send('one', 'two');
  await deleteBefore(1);
  await call('PUT', 'resume');
  await expect.poll(trace).toContain('offsets 0 to 0');
  const body = JSON.parse(/offsets with (\{.*\}), and/.exec(await trace())![1]);
  await stopAt(0);
  await call('PATCH', 'offsets', body);
  await call('PUT', 'resume');
  await expect.poll(values).toEqual(['two']);
});

describe('a new sink on a topic that has lost its first records', () => {
  const asJson = { 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': 'false' };
  const change = (op) => JSON.stringify({ before: null, after: { id: 1 }, source: {}, op });
  const expired = (more = {}, prepare = async (_topic) => {}) =>
    create('sink', { ...asJson, ...more }, async (topic) => {
      await producer.sendBatch(topic, [{ value: change('r') }, { value: change('r') }]);
      await admin.deleteRecords([{ topic, partition: 0, beforeOffset: 2 }]);
      await prepare(topic);
    });

  test('fails at its first change event, also after a restart, and the request in its error holds once', async () => {
    expectLoggedErrors('a task has failed');
    const { call, send, stopAt, deleteBefore, trace, values } = await expired();
    await stopAt(2);
    await call('PUT', 'resume');
    await send(change('c'));
    await expect.poll(trace).toMatch(/offsets 0 to 1 .*execute-snapshot/);
    expect(await values()).toEqual([]);
    const body = JSON.parse(/offsets with (\{.*\}), and/.exec(await trace())![1]);
    await stopAt(2);
    await call('PATCH', 'offsets', body);
    await call('PUT', 'resume');
    await expect.poll(values).toHaveLength(1);
    await stopAt(3);
    await send(change('u'), change('u'));
    await deleteBefore(4);
    await call('PUT', 'resume');
    await expect.poll(trace).toContain('offsets 3 to 3');
  });

  test('fails if only another partition of the topic still has change events', async () => {
    expectLoggedErrors('a task has failed');
    const { trace } = await expired({}, async (topic) => {
      await admin.createPartitions([{ topic, totalCount: 2 }]);
      await using own = new Producer({ bootstrapServers: broker.bootstrapServers });
      await own.send({ topic, partition: 1, value: change('c') });
    });
    await expect.poll(trace).toMatch(/offsets 0 to 1 of t\d+-0 before/);
  });

  const compact = (name) => admin.alterConfigs([{ type: 'topic', name, changes: [{ name: 'cleanup.policy', value: 'compact' }] }]);
  const commit = (topic) => admin.alterConsumerGroupOffsets(`connect-${topic}`, [{ topic, partition: 0, offset: 2 }]);

  test.each([
    ['plain events', '{"op":"c"}', {}, undefined],
    ['a truncate event first', change('t'), {}, undefined],
    ['a compacted topic', change('c'), {}, compact],
    ['a committed offset', change('c'), {}, commit],
    ['auto.offset.reset', change('c'), { 'consumer.override.auto.offset.reset': 'earliest' }, undefined],
  ])('runs with %s', async (_title, first, more, prepare) => {
    const { topic, values } = await expired(more, prepare);
    await producer.sendBatch(
      topic,
      [first, change('r')].map((value) => ({ key: 'k', value })),
    );
    await expect.poll(values).toHaveLength(2);
  });

  test('stores a note and goes on with errors.tolerance=all', async () => {
    const { call, send, values } = await expired({ 'errors.tolerance': 'all' });
    await send(change('c'));
    await expect.poll(values).toHaveLength(1);
    await expect.poll(async () => JSON.stringify(await call('GET', 'notes'))).toMatch(/offsets 0 to 1.*execute-snapshot/);
  });
});
