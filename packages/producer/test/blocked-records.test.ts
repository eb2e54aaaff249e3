import { metadataApi } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { FakePartitionLog } from './fake-partition-log.js';
import { ProducerWorld } from './producer-world.js';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));

test('fails all records for a missing topic after one maxBlockMs', async () => {
  const world = new ProducerWorld(15);
  const producer = world.producer({ maxBlockMs: 1_000 });
  await world.run(() => Promise.allSettled(numbers(20).map((value) => producer.send({ topic: 'nope', value }))));
  expect(world.simulation.timeMs).toBeLessThan(3_000);
});

test('names the missing topic in the error', async () => {
  const world = new ProducerWorld(10);
  const producer = world.producer({ maxBlockMs: 1_000 });
  const failure = await world.run(() => producer.send({ topic: 'nope', value: 'x' }).catch((error: unknown) => error));
  expect((failure as Error).message).toContain("metadata of topic 'nope': not done within 1000 ms");
});

test('waits while bufferMemory is used up and keeps the order', async () => {
  const world = new ProducerWorld(11);
  const producer = world.producer({ bufferMemory: 1_000, batchSize: 200, lingerMs: 0 });
  await world.run(() => Promise.all(numbers(500).map((value) => producer.send({ topic: 't', value }))));
  expect(world.logs[0]!.values).toEqual(numbers(500));
});

test('writes to added partitions once metadata was refreshed after metadataMaxAgeMs', async () => {
  const world = new ProducerWorld(33, 2);
  const topic = world.broker.topics.get('t')!;
  topic.leaderEpochs = [0];
  const producer = world.producer({ lingerMs: 0, metadataMaxAgeMs: 10_000 });
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'before' });
    topic.leaderEpochs = [0, 0];
    await new Promise<void>((resolve) => world.simulation.after(11_000, resolve));
    await producer.send({ topic: 't', partition: 0, value: 'after' });
    await new Promise<void>((resolve) => world.simulation.after(1_000, resolve));
    expect(await producer.send({ topic: 't', partition: 1, value: 'new' })).toMatchObject({ partition: 1 });
    await producer.close();
  });
});

test('sends to a partition that was just added without waiting for metadataMaxAgeMs', async () => {
  const world = new ProducerWorld(42, 2);
  const topic = world.broker.topics.get('t')!;
  topic.leaderEpochs = [0];
  const producer = world.producer({ lingerMs: 0 });
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'before' });
    // Brokers know a new partition a moment after the controller has created it.
    world.simulation.after(300, () => void (topic.leaderEpochs = [0, 0]));
    const added = [1, 2, 3].map((value) => producer.send({ topic: 't', partition: 1, value: `added ${value}` }));
    expect(await producer.send({ topic: 't', partition: 0, value: 'not held up' })).toMatchObject({ offset: 1 });
    expect(topic.leaderEpochs).toEqual([0]);
    expect((await Promise.all(added)).map(({ offset }) => offset)).toEqual([0, 1, 2]);
    await producer.close();
  });
  expect(world.simulation.timeMs).toBeLessThan(2_000);
  expect(world.logs[1]!.values).toEqual(['added 1', 'added 2', 'added 3']);
});

test('fails a record for a missing partition after maxBlockMs without delaying other partitions', async () => {
  const world = new ProducerWorld(43);
  const producer = world.producer({ lingerMs: 0, maxBlockMs: 2_000 });
  await world.run(async () => {
    const missing = producer.send({ topic: 't', partition: 9, value: 'x' }).catch((error: unknown) => error);
    await producer.send({ topic: 't', value: 'first' });
    expect(world.simulation.timeMs).toBeLessThan(1_000);
    expect(await missing).toMatchObject({ message: expect.stringContaining("topic 't' has no partition 9, only 0 to 0") });
    expect(world.simulation.node('client').logger.lines.join('\n')).toContain('send waits for metadata of partition t-9');
    await producer.close();
  });
});

test('drops the metadata and the metrics of a topic that was unused for metadataMaxIdleMs', async () => {
  const world = new ProducerWorld(44);
  world.broker.topics.set('busy', { topicId: 'CCCCCCCCCCCCCCCCCCCCCA', leaderEpochs: [0] });
  const refreshes: { atMs: number; names: string[] }[] = [];
  world.broker.handle(metadataApi, (request) => {
    const names = request.topics!.map((topic) => topic.name!);
    refreshes.push({ atMs: world.simulation.timeMs, names });
    return world.broker.metadata(names);
  });
  const wait = (delayMs: number) => new Promise<void>((resolve) => world.simulation.after(delayMs, resolve));
  const producer = world.producer({ lingerMs: 0, metadataMaxAgeMs: 1_000, metadataMaxIdleMs: 10_000 });
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'once' });
    for (let second = 0; second < 15; second++) {
      await wait(1_000);
      await producer.send({ topic: 'busy', value: 'x' });
    }
    const includesTopic = (fromMs: number, toMs: number) =>
      refreshes.filter(({ atMs }) => atMs >= fromMs && atMs < toMs).map(({ names }) => names.includes('t'));
    expect(new Set(includesTopic(0, 9_000))).toEqual(new Set([true]));
    expect(new Set(includesTopic(12_000, 20_000))).toEqual(new Set([false]));
    const { metrics } = world.simulation.node('client').platform;
    const measured = () => new Set(metrics.snapshot().flatMap(({ name }) => /,topic=(\w+)/.exec(name)?.[1] ?? []));
    expect(measured()).toEqual(new Set(['busy']));
    // The topic keeps its sequences, or the broker would refuse the record.
    expect(await producer.send({ topic: 't', value: 'twice' })).toMatchObject({ offset: expect.any(Number) });
    expect(refreshes.at(-1)!.names).toContain('t');
    expect(measured()).toEqual(new Set(['busy', 't']));
    await producer.close();
  });
  expect(world.logs[0]!.values.filter((value) => value !== 'x')).toEqual(['once', 'twice']);
});

test('writes to the remaining partitions after a topic was created again with fewer', async () => {
  const world = new ProducerWorld(34, 4);
  const producer = world.producer({ lingerMs: 0, deliveryTimeoutMs: 5_000, requestTimeoutMs: 1_000, maxBlockMs: 1_000 });
  const keys = Array.from({ length: 20 }, (_, index) => `key ${index}`);
  await world.run(async () => {
    await Promise.all(keys.map((key) => producer.send({ topic: 't', key, value: 'old' })));
    world.broker.topics.set('t', { topicId: 'CCCCCCCCCCCCCCCCCCCCCA', leaderEpochs: [0] });
    world.logs[0] = new FakePartitionLog();
    world.fault = (_bytes, _partition, id) => (id.startsWith('B') ? ErrorCode.UNKNOWN_TOPIC_ID : undefined);
    await producer.send({ topic: 't', partition: 0, value: 'finds out' });
    const results = await Promise.all(keys.map((key) => producer.send({ topic: 't', key, value: 'new' })));
    expect(new Set(results.map(({ partition }) => partition))).toEqual(new Set([0]));
    await expect(producer.send({ topic: 't', partition: 3, value: 'x' })).rejects.toThrow("topic 't' has no partition 3, only 0 to 0");
    await producer.close();
  });
  expect(world.logs[0]!.values.length).toBe(21);
});

test('limits the bytes that wait to be sent to bufferMemory with acks 0', async () => {
  const world = new ProducerWorld(35);
  Object.assign(world.simulation.network.faults, { delayMs: [1, 1], windowBytes: 10_000 });
  const producer = world.producer({ acks: 0, lingerMs: 0, bufferMemory: 500_000, batchSize: 50_000 });
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'first' });
    let most = 0;
    for (let count = 0; count < 100; count++) {
      void producer.send({ topic: 't', value: 'x'.repeat(50_000) });
      await new Promise<void>((resolve) => world.simulation.after(1, resolve));
      most = Math.max(most, producer.bufferedBytes);
    }
    expect(most).toBeGreaterThan(250_000);
    await producer.close();
    await new Promise<void>((resolve) => world.simulation.after(500, resolve));
  });
  expect(world.logs[0]!.values.length).toBe(101);
});

test('flush resolves although new records keep filling the buffer', async () => {
  const world = new ProducerWorld(36);
  const producer = world.producer({ bufferMemory: 1_000, batchSize: 200, lingerMs: 0 });
  await world.run(async () => {
    let isOver = false;
    let sent = 0;
    const goOn = async (): Promise<void> => {
      while (!isOver && sent < 20_000) {
        sent++;
        void producer.send({ topic: 't', value: 'x'.repeat(100) });
        if (sent % 20 === 0) await new Promise<void>((resolve) => world.simulation.after(1, resolve));
      }
    };
    const going = goOn();
    await new Promise<void>((resolve) => world.simulation.after(5, resolve));
    await producer.flush();
    isOver = true;
    expect(sent).toBeLessThan(10_000);
    await going;
    await producer.close();
  });
});

test('flush waits for the records before one that is aborted', async () => {
  const world = new ProducerWorld(1);
  const producer = world.producer();
  const abort = new AbortController();
  await world.run(async () => {
    void producer.send({ topic: 't', value: 'kept' });
    const aborted = producer.send({ topic: 't', value: 'aborted' }, { signal: abort.signal }).catch(() => 'rejected');
    const flushed = producer.flush();
    abort.abort();
    await flushed;
    expect([world.logs[0]!.values, await aborted]).toEqual([['kept'], 'rejected']);
  });
});

test('a small record does not overtake a large one that waits for memory', async () => {
  const world = new ProducerWorld(12);
  const producer = world.producer({ bufferMemory: 1_000, batchSize: 900, lingerMs: 0 });
  const values = ['a'.repeat(500), 'b'.repeat(500), 'c'];
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'first' });
    await Promise.all(values.map((value) => producer.send({ topic: 't', value })));
  });
  expect(world.logs[0]!.values).toEqual(['first', ...values]);
});

test('warns once while it waits for a missing topic', async () => {
  const world = new ProducerWorld(13);
  const warnings = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message) => warnings.push(message) };
  const producer = world.producer({ maxBlockMs: 30_000, logger });
  await world.run(() => Promise.allSettled([producer.send({ topic: 'nope', value: 'x' })]));
  expect(warnings.filter((message) => message.startsWith('send waits'))).toEqual(["send waits for metadata of topic 'nope'"]);
});

test('does not write a record that was aborted while it waited for its topic', async () => {
  const world = new ProducerWorld(1);
  world.broker.topics.delete('t');
  const producer = world.producer();
  const abort = new AbortController();
  await world.run(async () => {
    world.simulation.after(200, () => abort.abort(new Error('cancelled')));
    await expect(producer.send({ topic: 't', value: 'aborted' }, { signal: abort.signal })).rejects.toThrow('cancelled');
    world.broker.topics.set('t', world.topic);
    await producer.send({ topic: 't', value: 'kept' });
  });
  expect(world.logs[0]!.values).toEqual(['kept']);
});

test('does not warn of the missing topic of a record that was aborted at once', async () => {
  const world = new ProducerWorld(1);
  const producer = world.producer();
  const abort = new AbortController();
  await world.run(async () => {
    const sent = producer.send({ topic: 'nope', value: 'x' }, { signal: abort.signal });
    abort.abort(new Error('cancelled'));
    await expect(sent).rejects.toThrow('cancelled');
    await new Promise<void>((resolve) => world.simulation.after(30_000, resolve));
  });
  expect(world.simulation.node('client').logger.lines.filter((line) => line.includes('send waits'))).toEqual([]);
});

test('reports an unknown topic if it is deleted while a record waits for a partition', async () => {
  const world = new ProducerWorld(1);
  const producer = world.producer({ maxBlockMs: 2_000 });
  world.simulation.after(300, () => void world.broker.topics.delete('t'));
  await expect(world.run(() => producer.send({ topic: 't', partition: 9, value: 'x' }))).rejects.toThrow(
    "topic 't': it does not exist, or it has no partitions yet",
  );
});
