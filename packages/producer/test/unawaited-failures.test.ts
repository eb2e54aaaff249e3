import { ErrorCode } from '@millrace/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { FailedRecords } from '../src/index.js';
import { ProducerWorld } from './producer-world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

expectLoggedErrors('onError has failed');

const unhandled: unknown[] = [];
const note = (reason: unknown): void => {
  unhandled.push(reason);
};
const utf8 = new TextDecoder();
const textOf = (data: unknown): unknown => (data instanceof Uint8Array ? utf8.decode(data) : data);

beforeAll(() => void process.on('unhandledRejection', note));
afterAll(() => void process.off('unhandledRejection', note));

/** Waits in virtual time, so that failures are reported. */
const wait = (world: ProducerWorld) => new Promise<void>((resolve) => world.simulation.after(10, resolve));

interface Report {
  readonly error: Error;
  readonly failed: FailedRecords;
}

test('calls onError with the records that nobody awaits, wherever they failed', async () => {
  const world = new ProducerWorld(30);
  world.fault = () => ErrorCode.INVALID_RECORD;
  const reports: Report[] = [];
  const producer = world.producer({ maxBlockMs: 500, onError: (error, failed) => void reports.push({ error, failed }) });
  await world.run(async () => {
    void producer.send({ topic: 't', key: 'k', value: 'refused', headers: { h: 'x' }, timestamp: 5 });
    void producer.send({ topic: 'nope', value: 'no such topic' });
    await producer.flush();
    void producer.send({ topic: 't', value: undefined as never });
    void producer.sendBatch('t', [{ value: 'batch 1' }, { value: 'batch 2' }]);
    await producer.close();
    void producer.send({ topic: 't', value: 'late' });
    await wait(world);
  });
  const seen = reports.map(({ error, failed }) => ({
    error: error.name,
    place: [failed.topic, failed.partition],
    values: failed.records.map((record) => textOf(record.value)),
  }));
  expect(seen).toEqual([
    { error: 'INVALID_RECORD', place: ['t', 0], values: ['refused'] },
    { error: 'UNKNOWN_TOPIC_OR_PARTITION', place: ['nope', null], values: ['no such topic'] },
    { error: 'TypeError', place: ['t', null], values: [undefined] },
    { error: 'INVALID_RECORD', place: ['t', 0], values: ['batch 1', 'batch 2'] },
    { error: 'INVALID_REQUEST', place: ['t', null], values: ['late'] },
  ]);
  const [record] = reports[0]!.failed.records;
  expect(record).toMatchObject({ topic: 't', partition: 0, timestamp: 5, headers: [{ key: 'h' }] });
  expect(textOf(record!.key)).toBe('k');
  expect(unhandled).toEqual([]);
});

test('sends the records that onError received again', async () => {
  const world = new ProducerWorld(31);
  world.fault = () => ErrorCode.INVALID_RECORD;
  const producer = world.producer({
    onError: (_error, { records }) => {
      world.fault = () => undefined;
      for (const record of records) void producer.send(record);
    },
  });
  await world.run(async () => {
    void producer.send({ topic: 't', value: 'x', headers: [['a', '1']] });
    await producer.flush();
    await wait(world);
    await producer.close();
  });
  expect(world.logs[0]).toMatchObject({ values: ['x'], headers: [['a=1']] });
});

test('logs the failure when there is no onError', async () => {
  expectLoggedErrors('records were not written, and nobody awaited them');
  const world = new ProducerWorld(32);
  world.fault = () => ErrorCode.INVALID_RECORD;
  const producer = world.producer();
  await world.run(async () => {
    for (let count = 0; count < 3; count++) void producer.send({ topic: 't', value: 'x' });
    await expect(producer.close()).rejects.toMatchObject({ count: 3 });
    await wait(world);
  });
  const errors = world.simulation.node('client').logger.lines.filter((line) => line.includes(' ERROR '));
  expect(errors).toHaveLength(1);
  expect(errors[0]).toContain('records were not written, and nobody awaited them (topic=t partition=0 records=3 error="Produce to t-0: ');
});

test('reports no failure that the caller handles, at once or during a flush, also of a batch that was split', async () => {
  const world = new ProducerWorld(33);
  world.fault = (bytes) => (bytes.length > 200 ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.INVALID_RECORD);
  const reports: Report[] = [];
  const producer = world.producer({ onError: (error, failed) => void reports.push({ error, failed }) });
  await world.run(async () => {
    await expect(producer.send({ topic: 't', value: 'at once' })).rejects.toThrow();
    await expect(producer.sendBatch('t', [{ value: 'x' }])).rejects.toThrow();
    const kept = Array.from({ length: 30 }, (_, index) => producer.send({ topic: 't', value: `kept ${index}` }));
    void producer.send({ topic: 't', value: 'not kept' });
    const [outcomes] = await Promise.all([Promise.allSettled(kept), producer.flush()]);
    expect(outcomes.every(({ status }) => status === 'rejected')).toBe(true);
    await wait(world);
    await producer.close();
  });
  expect(reports.flatMap(({ failed }) => failed.records.map(({ value }) => textOf(value)))).toEqual(['not kept']);
});

const logOf = (world: ProducerWorld) => world.simulation.node('client').logger.lines.join('\n');

test('logs a record that onError keeps sending to the closed producer', async () => {
  expectLoggedErrors('records were not written, and nobody awaited them');
  const world = new ProducerWorld(35);
  world.fault = () => ErrorCode.INVALID_RECORD;
  const producer = world.producer({ onError: (_error, { records }) => void producer.send(records[0]) });
  await world.run(async () => {
    void producer.send({ topic: 't', value: 'x' });
    await producer.close();
    expect(logOf(world)).toMatch(/ERROR records were not written.*the producer is closed/);
  });
});

test('stops waiting for an onError that waits for the caller of close', async () => {
  const world = new ProducerWorld(36);
  world.fault = () => ErrorCode.INVALID_RECORD;
  let closing;
  const producer = world.producer({ onError: () => closing });
  await world.run(async () => {
    void producer.send({ topic: 't', value: 'x' });
    closing = producer.close();
    await closing;
  });
  expect(logOf(world)).toContain('onError has not finished within 30000 ms');
});

test.each([
  [
    'throws',
    (error) => {
      throw error;
    },
  ],
  ['rejects', (error) => Promise.reject(error)],
])('logs the error of an onError that %s, and passes it on to the process', async (_, onError) => {
  const world = new ProducerWorld(38);
  world.fault = () => ErrorCode.INVALID_RECORD;
  const producer = world.producer({ onError });
  const story = world.run(async () => {
    void producer.send({ topic: 't', value: 'x' });
    await producer.close();
  });
  await expect(story).rejects.toThrow('Produce to t-0');
  expect(logOf(world)).toContain('ERROR onError has failed');
});

test('warns of a close that waits in an outage, and ends it at timeoutMs', async () => {
  expectLoggedErrors('records were not written, and nobody awaited them');
  const world = new ProducerWorld(37);
  world.fault = () => ErrorCode.NOT_ENOUGH_REPLICAS;
  const [patient, hurried] = [world.producer(), world.producer()];
  await world.run(async () => {
    for (const producer of [patient, hurried]) void producer.send({ topic: 't', value: 'x' });
    await expect(hurried.close({ timeoutMs: 15_000 })).rejects.toMatchObject({ count: 1 });
    expect(world.simulation.timeMs).toBeLessThan(15_100);
    expect(logOf(world)).toContain('the producer was closed before the record was acknowledged');
    expect(logOf(world)).not.toContain('close still waits');
    await expect(patient.close()).rejects.toMatchObject({ count: 1 });
  });
  expect(logOf(world)).toContain('close still waits');
});

const unchanged = { serialize: (_topic, value) => value };
const headerForms = [
  (value) => ({ h: value }),
  (value) => ({ h: [value] }),
  (value) => [['h', value]],
  (value) => [{ key: 'h', value }],
  (value) => new Map([['h', value]]),
];

test.each([
  ['waits for metadata', {}, { topic: 'nope' }],
  ['has a serializer', { valueSerializer: unchanged }, { topic: 'nope' }],
  ['fails in a serializer', { valueSerializer: { serialize: () => Promise.reject(new Error('no schema')) } }, { topic: 't' }],
  ['is invalid', {}, { topic: 't', timestamp: -5 }],
])('reports a reused record as it was sent if it %s', async (_, options, fields) => {
  for (const headersOf of headerForms) {
    const world = new ProducerWorld(34);
    const reported = [];
    const producer = world.producer({ ...options, maxBlockMs: 500, onError: (_error, { records }) => void reported.push(...records) });
    const recordOf = (key, value) => ({ ...fields, key, value, headers: headersOf(value) });
    await world.run(async () => {
      const record = recordOf('', Buffer.alloc(1));
      for (const letter of 'abc') {
        record.key = letter;
        record.value.write(letter);
        void producer.send(record);
      }
      await producer.close();
      await wait(world);
    });
    expect(reported).toStrictEqual(['a', 'b', 'c'].map((letter) => recordOf(letter, Buffer.from(letter))));
  }
});
