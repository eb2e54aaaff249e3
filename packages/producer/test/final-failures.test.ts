/** Failures that no retry can solve. */
import { ErrorCode } from '@millrace/protocol';
import { produceApi } from '@millrace/protocol/messages/produce';
import { expect, test } from 'vitest';
import type { FailedRecords } from '../src/index.js';
import { ProducerWorld } from './producer-world.js';
import { TransactionWorld } from './transaction-world.js';

const record = { topic: 't', partition: 0, value: 'a' };

test('a broker that supports no version of Produce fails the record without a retry', async () => {
  const world = new ProducerWorld(1);
  world.broker.maxVersions.set(produceApi.key, -1);
  await expect(world.run(() => world.producer().send(record))).rejects.toMatchObject({ name: 'UNSUPPORTED_VERSION' });
});

test('a fenced producer does not retry the batches of its other partitions', async () => {
  const world = new TransactionWorld(1, 2, 2);
  world.fault = (_, partition) => (partition === 0 ? ErrorCode.PRODUCER_FENCED : ErrorCode.NOT_ENOUGH_REPLICAS);
  const outcomes = await world.run(async () => {
    const txn = await world.transactional().beginTransaction();
    return Promise.allSettled([txn.send(record), txn.send({ ...record, partition: 1 })]);
  });
  expect(outcomes).toMatchObject([{ reason: { name: 'PRODUCER_FENCED' } }, { status: 'rejected' }]);
  expect(world.requests).toBe(1);
});

test('an abort that waits for a batch sends no EndTxn if that batch finds the producer fenced', async () => {
  const world = new TransactionWorld(1, 2);
  world.fault = () => ErrorCode.PRODUCER_FENCED;
  await world.run(async () => {
    const txn = await world.transactional().beginTransaction();
    void txn.send(record);
    await new Promise<void>((resolve) => (world.beforeResponse = async () => resolve()));
    await expect(txn.abort()).rejects.toMatchObject({ name: 'PRODUCER_FENCED', isFatal: true });
  });
  expect(world.calls).toEqual(['InitProducerId v5 id=-1']);
});

test.each([[[record]], [new Uint8Array([1])]])('onError gets the refused argument %j as it was given', async (given) => {
  const world = new ProducerWorld(1);
  const failures: FailedRecords[] = [];
  const producer = world.producer({ onError: (_, failed) => failures.push(failed) });
  void producer.send(given as never);
  await world.run(() => producer.close());
  expect(failures.map(({ records }) => records)).toEqual([[given]]);
});
