import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));

test('sends records of a partition in one request and resolves each with its offset', async () => {
  const world = new ProducerWorld(1);
  const producer = world.producer();
  const results = await world.run(() => Promise.all(numbers(100).map((value) => producer.send({ topic: 't', value, timestamp: 7 }))));
  expect(results.map((result) => result.offset)).toEqual(numbers(100).map(Number));
  expect(results[3]).toEqual({ topic: 't', partition: 0, offset: 3, timestamp: 7 });
  expect(world.logs[0]!.values).toEqual(numbers(100));
  expect(world.requests).toBe(1);
});

test('sends a batch after lingerMs, or when the next batch begins', async () => {
  const world = new ProducerWorld(2);
  const producer = world.producer({ lingerMs: 1_000, batchSize: 200 });
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'first' });
    const startedMs = world.simulation.timeMs;
    await producer.send({ topic: 't', value: 'alone' });
    expect(world.simulation.timeMs - startedMs).toBeGreaterThanOrEqual(1_000);
    const full = producer.send({ topic: 't', value: 'x'.repeat(100) });
    void producer.send({ topic: 't', value: 'y'.repeat(100) });
    const fullMs = world.simulation.timeMs;
    await full;
    expect(world.simulation.timeMs - fullMs).toBeLessThan(1_000);
  });
});

test('flush sends without waiting for lingerMs and resolves when all records are written', async () => {
  const world = new ProducerWorld(3);
  const producer = world.producer({ lingerMs: 60_000 });
  await world.run(async () => {
    for (const value of numbers(10)) void producer.send({ topic: 't', value });
    await producer.flush();
  });
  expect(world.logs[0]!.values).toEqual(numbers(10));
  expect(world.simulation.timeMs).toBeLessThan(1_000);
});

test('refuses a record that is larger than maxRequestSize', async () => {
  const world = new ProducerWorld(7);
  const producer = world.producer({ maxRequestSize: 1_000 });
  await world.run(async () => {
    await expect(producer.send({ topic: 't', value: 'x'.repeat(1_001) })).rejects.toThrow(
      /^a record of 10\d\d bytes for topic 't' exceeds maxRequestSize=1000$/,
    );
    await producer.send({ topic: 't', value: 'fits' });
  });
  expect(world.logs[0]!.values).toEqual(['fits']);
});

test('resolves without an offset with acks 0', async () => {
  const world = new ProducerWorld(12);
  const producer = world.producer({ acks: 0, lingerMs: 0 });
  const result = await world.run(() => producer.send({ topic: 't', value: 'x', timestamp: 1 }));
  expect(result).toEqual({ topic: 't', partition: 0, offset: -1, timestamp: 1 });
});

test('close sends waiting records and refuses later ones', async () => {
  const world = new ProducerWorld(13);
  const producer = world.producer({ lingerMs: 60_000 });
  await world.run(async () => {
    void producer.send({ topic: 't', value: 'last' });
    await producer.close();
    await expect(producer.send({ topic: 't', value: 'late' })).rejects.toThrow('the producer is closed');
  });
  expect(world.logs[0]!.values).toEqual(['last']);
});

test('close with a short timeoutMs fails all open records and ends running flushes', async () => {
  expectLoggedErrors('records were not written, and nobody awaited them');
  const world = new ProducerWorld(40);
  const producer = world.producer({ bufferMemory: 1_000, batchSize: 200 });
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'first' });
    world.beforeResponse = () => new Promise(() => {});
    const sent = Array.from({ length: 50 }, () => producer.send({ topic: 't', value: 'x'.repeat(100) }));
    sent.push(producer.send({ topic: 'nope', value: 'x' }));
    const ends = await Promise.allSettled([producer.flush(), producer.close({ timeoutMs: 100 })]);
    expect(ends).toMatchObject([{ reason: { count: 51 } }, { reason: { count: 51 } }]);
    const outcomes = await Promise.allSettled(sent);
    expect(outcomes.every(({ status }) => status === 'rejected')).toBe(true);
    expect(producer.bufferedBytes).toBe(0);
  });
});
