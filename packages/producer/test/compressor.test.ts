import { batchCodec, ErrorCode } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

/** Each step of stepped work takes `stepMs`. */
function slowSteps(world: ProducerWorld, stepMs: number) {
  const { platform } = world.simulation.node('client');
  const counts = { steps: 0 };
  platform.timers.runStepped = async (steps) => {
    for (; ; counts.steps++) {
      await new Promise((resolve) => world.simulation.after(stepMs, resolve));
      const step = steps.next();
      if (step.done) return step.value;
    }
  };
  return { platform, counts };
}

test.each(['gzip', 'snappy', 'lz4', 'zstd'])('compresses a large batch in steps, and later records follow it: %s', async (compression) => {
  const world = new ProducerWorld(1);
  const { platform, counts } = slowSteps(world, 10);
  const producer = world.producer({ compression, platform, lingerMs: 0, batchSize: 1_000_000 });
  const codecs = new Set();
  world.fault = (bytes) => void codecs.add(batchCodec(bytes, 0));
  const large = 'x'.repeat(900_000);
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'small' });
    expect(counts.steps).toBe(0);
    const sent = producer.send({ topic: 't', value: large });
    await new Promise((resolve) => world.simulation.after(15, resolve));
    await Promise.all([sent, producer.send({ topic: 't', value: 'meanwhile' })]);
  });
  expect(counts.steps).toBeGreaterThan(3);
  expect(codecs.has(0)).toBe(false);
  expect(world.logs[0]!.values).toEqual(['small', large, 'meanwhile']);
});

test('compresses many small batches in steps, and sends them in one request', async () => {
  const world = new ProducerWorld(1, 20);
  const { platform, counts } = slowSteps(world, 1);
  const producer = world.producer({ compression: 'lz4', platform });
  await world.run(() => Promise.all(world.logs.map((_, partition) => producer.send({ topic: 't', partition, value: 'x'.repeat(10_000) }))));
  expect(counts.steps).toBeGreaterThanOrEqual(20);
  expect(world.requests).toBe(1);
});

test('reports the records of a batch that expires while it is compressed, and does not send it', async () => {
  const world = new ProducerWorld(1);
  const failed = [];
  const onError = ({ code }, { records }) => failed.push([code, records[0].value.length]);
  const { platform } = slowSteps(world, 1_500);
  const producer = world.producer({ compression: 'zstd', platform, onError, requestTimeoutMs: 1_000, deliveryTimeoutMs: 2_000 });
  await world.run(async () => {
    void producer.send({ topic: 't', value: 'x'.repeat(900_000) });
    await producer.flush();
    await producer.send({ topic: 't', value: 'next' });
    await new Promise((resolve) => world.simulation.after(60_000, resolve));
  });
  expect(failed).toEqual([[ErrorCode.REQUEST_TIMED_OUT, 900_000]]);
  expect(world.logs[0]!.values).toEqual(['next']);
});
