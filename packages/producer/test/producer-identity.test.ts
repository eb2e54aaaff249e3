import { FakeBroker } from '@millrace/network-client/fake-broker';
import { batchProducerEpoch, batchProducerId, ErrorCode } from '@millrace/protocol/internal';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';
import { produceApi } from '@millrace/protocol/messages/produce';
import { expect, test } from 'vitest';
import { FakePartitionLog } from './fake-partition-log.js';
import { ProducerWorld, TOPIC_ID } from './producer-world.js';

test('fails waiting records when no producer id can be obtained, but not those in flight', async () => {
  const world = new ProducerWorld(31);
  const other = new FakeBroker(world.simulation.node('other').platform, 'other', 2);
  world.broker.neighbours.push(other);
  world.broker.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: [0, 0], leaderIds: [1, 2] });
  // A client gives up a slow broker that the others do not list.
  other.neighbours.push(world.broker);
  other.topics.set('t', world.broker.topics.get('t')!);
  const otherLog = new FakePartitionLog();
  let identities = 0;
  let isExhausted = false;
  for (const broker of [world.broker, other]) {
    broker.handle(initProducerIdApi, () => {
      if (identities++ === 0) return { throttleTimeMs: 0, errorCode: 0, producerId: 9, producerEpoch: 32_767 };
      isExhausted = true;
      return { throttleTimeMs: 0, errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, producerId: -1, producerEpoch: -1 };
    });
  }
  let refuses = false;
  other.handle(produceApi, ({ topicData }) => ({
    responses: topicData.map(({ topicId: id, partitionData }) => ({
      topicId: id,
      partitionResponses: partitionData.map(({ index, records }) =>
        refuses ? { index, errorCode: ErrorCode.UNKNOWN_PRODUCER_ID, baseOffset: -1 } : { index, ...otherLog.append(records!) },
      ),
    })),
  }));
  const producer = world.producer({ lingerMs: 0, bufferMemory: 40_000, batchSize: 16_384, maxBlockMs: 5_000 });
  await world.simulation.complete(
    Promise.all([world.broker.listen(), other.listen()]).then(async () => {
      await Promise.all([0, 1].map((partition) => producer.send({ topic: 't', partition, value: 'first' })));
      world.beforeResponse = () => new Promise((resolve) => world.simulation.after(3_000, resolve));
      refuses = true;
      const slow = producer.send({ topic: 't', partition: 0, value: 'slow' });
      await expect(producer.send({ topic: 't', partition: 1, value: 'in vain' })).rejects.toMatchObject({
        name: 'CLUSTER_AUTHORIZATION_FAILED',
        message: expect.stringContaining('this user may not write to any topic'),
      });
      expect(isExhausted).toBe(true);
      expect(await slow).toMatchObject({ partition: 0, offset: 1 });
      expect(producer.bufferedBytes).toBe(0);
      await producer.close();
    }),
  );
  expect(world.logs[0]!.values).toEqual(['first', 'slow']);
});

test('lets each record wait for the producer id for its own deliveryTimeoutMs', async () => {
  const world = new ProducerWorld(32);
  let isLoading = true;
  world.broker.handle(initProducerIdApi, () => ({
    throttleTimeMs: 0,
    errorCode: isLoading ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : 0,
    producerId: 9,
    producerEpoch: 0,
  }));
  const producer = world.producer({ lingerMs: 0, batchSize: 0, deliveryTimeoutMs: 2_000, requestTimeoutMs: 500 });
  await world.run(async () => {
    const early = producer.send({ topic: 't', value: 'early' }).catch((error: unknown) => error);
    await new Promise<void>((resolve) => world.simulation.after(1_500, resolve));
    const late = producer.send({ topic: 't', value: 'late' });
    expect(await early).toMatchObject({ name: 'REQUEST_TIMED_OUT' });
    isLoading = false;
    expect(await late).toMatchObject({ offset: 0 });
    await producer.close();
  });
});

test('raises the epoch once when two partitions have lost the producer', async () => {
  const world = new ProducerWorld(33, 2);
  const producer = world.producer();
  const sendBoth = (value: string) => Promise.all([0, 1].map((partition) => producer.send({ topic: 't', partition, value })));
  const epochs: number[] = [];
  await world.run(async () => {
    await sendBoth('a');
    world.fault = (bytes) => (epochs.push(batchProducerEpoch(bytes, 0)) <= 2 ? ErrorCode.UNKNOWN_PRODUCER_ID : undefined);
    await sendBoth('b');
  });
  expect(epochs).toEqual([0, 0, 1, 1]);
  expect(world.logs.map(({ values }) => values.join(''))).toEqual(['ab', 'ab']);
});

test('replaces a refused producer ID once for all partitions, and sends the refused records again', async () => {
  const world = new ProducerWorld(41, 2);
  const producer = world.producer();
  const send = (value: string) => Promise.all([0, 1].map((partition) => producer.send({ topic: 't', partition, value })));
  await world.run(async () => {
    await send('first');
    world.fault = (bytes) => (batchProducerId(bytes, 0) === 40 ? ErrorCode.INVALID_PRODUCER_ID_MAPPING : undefined);
    await send('second');
    await producer.close();
  });
  for (const log of world.logs) expect(log.values).toEqual(['first', 'second']);
  expect(world.identities).toBe(2);
});

test('fails a record that may have been written with the refused producer ID, and goes on', async () => {
  const world = new ProducerWorld(42);
  const faults = ['late replicas' as const, ErrorCode.INVALID_PRODUCER_ID_MAPPING];
  world.fault = () => faults.shift();
  const producer = world.producer();
  await world.run(async () => {
    await expect(producer.send({ topic: 't', value: 'in doubt' })).rejects.toMatchObject({
      name: 'INVALID_PRODUCER_ID_MAPPING',
      message: expect.stringContaining('An earlier attempt may have written this record'),
    });
    await producer.send({ topic: 't', value: 'next' });
    await producer.close();
  });
  expect(world.logs[0]!.values).toEqual(['in doubt', 'next']);
});
