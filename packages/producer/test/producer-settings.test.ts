/** Options that depend on each other, and what they make the producer send. */
import { batchProducerId } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import type { ProducerOptions } from '../src/index.js';
import { ProducerWorld } from './producer-world.js';

test.each<[Record<string, unknown>, string]>([
  [{ acks: 2 }, "acks=2: expected 'all', -1, 0 or 1"],
  [{ acks: 1, enableIdempotence: true }, "acks=1: expected 'all', because enableIdempotence is true"],
  [{ transactionalId: '' }, 'expected a name such as'],
  [{ transactionalId: 5 }, 'expected a name such as'],
  [{ transactionalId: 'tx', acks: 1 }, "expected acks 'all' and enableIdempotence true"],
  [{ maxInFlightRequestsPerConnection: 6 }, 'expected at most 5, because enableIdempotence is true'],
  [{ deliveryTimeoutMs: 1_004, requestTimeoutMs: 1_000 }, 'expected at least lingerMs + requestTimeoutMs (1005)'],
  [{ partitionerIgnoreKeys: true, partitioner: () => 0 }, 'it has no effect together with partitioner'],
  [{ compressionLevel: 1.5 }, 'compressionLevel=1.5'],
  [{ onError: 'log' }, 'onError: expected a function'],
  [{ valueSerializer: {} }, 'valueSerializer: expected a serializer'],
])('refuses %j', (options, message) => {
  expect(() => new ProducerWorld(1).producer(options)).toThrow(message);
});

test.each<[Partial<ProducerOptions>, boolean]>([
  [{}, true],
  [{ acks: -1 }, true],
  [{ acks: 1 }, false],
  [{ enableIdempotence: false, maxInFlightRequestsPerConnection: 6 }, false],
  [{ requestTimeoutMs: 200_000 }, true],
])('with %j, batches have a producer ID: %s', async (options, isIdempotent) => {
  const world = new ProducerWorld(1);
  const ids: number[] = [];
  world.fault = (bytes) => void ids.push(batchProducerId(bytes, 0));
  await world.run(() => world.producer(options).send({ topic: 't', value: 'a' }));
  expect(ids).toEqual([isIdempotent ? 40 : -1]);
});

test.each([-1, 2, 0.5, undefined])('refuses the partition %s from a partitioner', async (partition) => {
  const world = new ProducerWorld(1, 2);
  const producer = world.producer({ partitioner: () => partition as number });
  await expect(world.run(() => producer.send({ topic: 't', value: 'a' }))).rejects.toThrow('expected a whole number from 0 to 1');
});

test.each([
  [{ timeoutMs: -1 }, 'close: timeoutMs'],
  [{ timeout: 5 }, 'timeoutMs'],
])('close refuses %j', (options, message) => {
  expect(() => new ProducerWorld(1).producer().close(options)).toThrow(message);
});
