import { batchBaseSequence, batchProducerEpoch, ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { ProducerWorld, type Fault } from './producer-world.js';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));

test.each<[string, Fault]>([
  ['the response is lost', 'lost response'],
  ['the request is lost', 'lost request'],
  ['the leader has moved', ErrorCode.NOT_LEADER_OR_FOLLOWER],
  ['too few replicas are in sync', ErrorCode.NOT_ENOUGH_REPLICAS],
])('writes each record once and in order when %s', async (_what, fault) => {
  const world = new ProducerWorld(4);
  let batches = 0;
  world.fault = () => (batches++ % 3 === 1 ? fault : undefined);
  const producer = world.producer({ lingerMs: 0, batchSize: 100 });
  const results = await world.run(() => Promise.all(numbers(200).map((value) => producer.send({ topic: 't', value }))));
  expect(world.logs[0]!.values).toEqual(numbers(200));
  expect(results.map((result) => result.offset)).toEqual(numbers(200).map(Number));
  expect(batches).toBeGreaterThan(20);
});

test('waits only for the first backoff after a new leader was slow to learn of its election', async () => {
  const world = new ProducerWorld(4);
  world.topic.leaderEpochs[0] = 1;
  const producer = world.producer({ lingerMs: 0 });
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'known' });
    const startMs = world.simulation.timeMs;
    let attempts = 0;
    world.fault = () => (attempts++ < 8 ? 'old leader' : attempts === 9 ? ErrorCode.NOT_ENOUGH_REPLICAS : undefined);
    await producer.send({ topic: 't', value: 'x' });
    expect(attempts).toBe(10);
    expect(world.simulation.timeMs - startMs).toBeLessThan(400);
  });
});

test('sends a batch to a new leader at once, also if that one got a later batch already', async () => {
  const world = new ProducerWorld(4, 2);
  const producer = world.producer({ lingerMs: 0, retryBackoffMs: 1000, metadataMaxAgeMs: 20 });
  const wait = (delayMs: number) => new Promise<void>((resolve) => world.simulation.after(delayMs, resolve));
  const sequencesAtOther: number[] = [];
  await world.run(async () => {
    await world.addBroker();
    await producer.send({ topic: 't', partition: 0, value: 'known' });
    const startMs = world.simulation.timeMs;
    world.fault = (bytes, partition, _topicId, nodeId) => {
      if (nodeId === 1) return 'lost request';
      if (partition === 0) sequencesAtOther.push(batchBaseSequence(bytes, 0));
      return undefined;
    };
    world.beforeResponse = () => wait(100);
    const first = producer.send({ topic: 't', partition: 0, value: 'first' });
    await wait(10);
    world.beforeResponse = () => wait(1);
    Object.assign(world.topic, { leaderEpochs: [1, 1], leaderIds: [2, 2] });
    await wait(20);
    // Makes the producer refresh its metadata.
    const other = producer.send({ topic: 't', partition: 1, value: 'other' });
    await wait(20);
    await Promise.all([first, other, producer.send({ topic: 't', partition: 0, value: 'second' })]);
    expect(world.simulation.timeMs - startMs).toBeLessThan(500);
  });
  expect(sequencesAtOther).toEqual([2, 1, 2]);
  expect(world.logs[0]!.values).toEqual(['known', 'first', 'second']);
});

test('continues at a new leader at once, also while it waits to connect to the old one', async () => {
  const world = new ProducerWorld(4);
  const producer = world.producer({ lingerMs: 0, requestTimeoutMs: 500, connectTimeoutMs: 100, reconnectBackoffMs: 5000 });
  await world.run(async () => {
    await world.addBroker();
    Object.assign(world.topic, { leaderIds: [2] });
    await producer.send({ topic: 't', value: 'known' });
    world.simulation.node('other').crash();
    const waiting = producer.send({ topic: 't', value: 'waiting' });
    await new Promise<void>((resolve) => world.simulation.after(5000, resolve));
    Object.assign(world.topic, { leaderEpochs: [1], leaderIds: [1] });
    const startMs = world.simulation.timeMs;
    await waiting;
    expect(world.simulation.timeMs - startMs).toBeLessThan(150);
  });
});

test('gets metadata while records wait for their replicas', async () => {
  const world = new ProducerWorld(4);
  const producer = world.producer({ lingerMs: 0, metadataMaxAgeMs: 20 });
  const wait = (delayMs: number) => new Promise<void>((resolve) => world.simulation.after(delayMs, resolve));
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'known' });
    world.beforeResponse = () => wait(1000);
    const waiting = producer.send({ topic: 't', value: 'waiting' });
    await wait(100);
    const before = world.broker.seen.get('Metadata')!;
    const next = producer.send({ topic: 't', value: 'next' });
    await wait(100);
    expect(world.broker.seen.get('Metadata')).toBe(before + 1);
    await Promise.all([waiting, next]);
  });
});

test('sends no batch that makes the broker forget one without an outcome', async () => {
  const world = new ProducerWorld(4);
  let attempts = 0;
  world.fault = (bytes) => (batchBaseSequence(bytes, 0) === 1 && attempts++ < 3 ? 'late replicas' : undefined);
  const producer = world.producer({ lingerMs: 0, batchSize: 1 });
  const results = await world.run(() => Promise.all(numbers(40).map((value) => producer.send({ topic: 't', value }))));
  expect(attempts).toBe(4);
  expect(world.logs[0]!.values).toEqual(numbers(40));
  expect(results.map((result) => result.offset)).toEqual(numbers(40).map(Number));
});

test('starts a new epoch at sequence 0 when the broker does not know the producer id', async () => {
  const world = new ProducerWorld(5);
  const producer = world.producer({ lingerMs: 0, batchSize: 100 });
  await world.run(async () => {
    await producer.sendBatch(
      't',
      numbers(20).map((value) => ({ value })),
    );
    world.logs[0]!.forgetProducers();
    world.fault = (bytes) => (batchProducerEpoch(bytes, 0) === 0 ? ErrorCode.UNKNOWN_PRODUCER_ID : undefined);
    await producer.sendBatch(
      't',
      numbers(20).map((value) => ({ value: `again ${value}` })),
    );
  });
  expect(world.logs[0]!.values).toEqual([...numbers(20), ...numbers(20).map((value) => `again ${value}`)]);
  expect(world.identities).toBe(1);
});

test('splits a batch that is too large for the broker and keeps the order', async () => {
  const world = new ProducerWorld(6);
  world.fault = (bytes) => (bytes.length > 400 ? ErrorCode.MESSAGE_TOO_LARGE : undefined);
  const producer = world.producer({ lingerMs: 5 });
  const results = await world.run(() =>
    producer.sendBatch(
      't',
      numbers(200).map((value) => ({ key: 'k', value, headers: { n: value } })),
    ),
  );
  expect(world.logs[0]!.values).toEqual(numbers(200));
  expect(results.map((result) => result.offset)).toEqual(numbers(200).map(Number));
});

test('sendBatch returns the offsets of several batches, and rejects if only the last half of one fails', async () => {
  const world = new ProducerWorld(6);
  const producer = world.producer({ lingerMs: 5, batchSize: 1_000 });
  const records = numbers(200).map((value) => ({ value }));
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'first' });
    const results = await producer.sendBatch('t', records);
    expect(results.map(({ offset }) => offset - 1)).toEqual(numbers(200).map(Number));
    world.fault = (bytes) => (bytes.length > 400 ? ErrorCode.MESSAGE_TOO_LARGE : undefined);
    await expect(producer.sendBatch('t', [{ value: 'small' }, { value: 'large'.repeat(100) }])).rejects.toThrow(/is larger than/);
  });
  expect(world.logs[0]!.values.at(-1)).toBe('small');
});

/** Without a new epoch the broker would find a gap in the sequences and refuse the next batch, which has no retries left here. */
test('starts a new epoch at sequence 0 after an abandoned batch', async () => {
  const world = new ProducerWorld(8);
  const producer = world.producer({ lingerMs: 0, retries: 0 });
  const epochsAndSequences: [number, number][] = [];
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'good' });
    world.fault = () => ErrorCode.INVALID_RECORD;
    await expect(producer.send({ topic: 't', value: 'bad' })).rejects.toMatchObject({
      name: 'INVALID_RECORD',
      code: ErrorCode.INVALID_RECORD,
    });
    world.fault = (bytes) => {
      epochsAndSequences.push([batchProducerEpoch(bytes, 0), batchBaseSequence(bytes, 0)]);
      return undefined;
    };
    await producer.send({ topic: 't', value: 'good again' });
  });
  expect(epochsAndSequences).toEqual([[1, 0]]);
  expect(world.logs[0]!.values).toEqual(['good', 'good again']);
});

test('fails a record after deliveryTimeoutMs with the last error', async () => {
  const world = new ProducerWorld(9);
  const producer = world.producer({ deliveryTimeoutMs: 2_000, requestTimeoutMs: 500, lingerMs: 0 });
  world.fault = () => ErrorCode.NOT_ENOUGH_REPLICAS;
  const failure = await world.run(() => producer.send({ topic: 't', value: 'x' }).catch((error: unknown) => error));
  expect(failure).toBeInstanceOf(KafkaError);
  expect((failure as Error).message).toMatch(
    /^Produce to t-0: not acknowledged within 2000 ms \(deliveryTimeoutMs\); last error: Produce to t-0: /,
  );
  expect(world.simulation.timeMs).toBeLessThan(4_000);
});

/** The timer and the deadline were sums with different rounding: the sender woke up just before the deadline, many times. */
test('does not wake up again and again just before a deadline', async () => {
  const world = new ProducerWorld(12);
  const producer = world.producer({ deliveryTimeoutMs: 400, requestTimeoutMs: 100, maxBlockMs: 400 });
  const { timers, random } = world.simulation.node('client').platform;
  world.fault = () => ErrorCode.NOT_ENOUGH_REPLICAS;
  await world.run(async () => {
    for (let count = 0; count < 200; count++) {
      await new Promise<void>((resolve) => timers.schedule(random.float() * 10, resolve));
      await expect(producer.send({ topic: 't', value: 'x' })).rejects.toThrow('not acknowledged within 400 ms');
    }
    await producer.close();
  });
  expect(world.simulation.events).toBeLessThan(20_000);
});

/** The broker has both batches, but the responses were lost. When it responds again, only the first batch has timed out. */
test('retries a batch under its own sequence after the batch before it timed out', async () => {
  const world = new ProducerWorld(14);
  const producer = world.producer({
    deliveryTimeoutMs: 3_000,
    requestTimeoutMs: 1_000,
    lingerMs: 0,
    retryBackoffMs: 50,
    retryBackoffMaxMs: 50,
  });
  const wait = (delayMs: number) => new Promise<void>((resolve) => world.simulation.after(delayMs, resolve));
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'known' });
    // The broker accepts each batch once and refuses its retries.
    const taken = new Set<number>();
    world.fault = (bytes) => {
      const sequence = batchBaseSequence(bytes, 0);
      if (taken.has(sequence)) return ErrorCode.NOT_ENOUGH_REPLICAS;
      taken.add(sequence);
      return undefined;
    };
    world.beforeResponse = () => wait(1_500);
    const first = producer.send({ topic: 't', value: 'first' }).catch((error: unknown) => error);
    await wait(500);
    const second = producer.send({ topic: 't', value: 'second' });
    await wait(600);
    world.beforeResponse = () => Promise.resolve();
    expect(await first).toMatchObject({ name: 'REQUEST_TIMED_OUT' });
    world.fault = () => undefined;
    await second;
    await producer.send({ topic: 't', value: 'third' });
  });
  expect(world.logs[0]!.values).toEqual(['known', 'first', 'second', 'third']);
});

test('sends the rest of the records after lingerMs, although the batch before it has no response yet', async () => {
  const world = new ProducerWorld(4);
  const producer = world.producer({ lingerMs: 10, batchSize: 100 });
  const durations: number[] = [];
  producer.on('request', ({ api, durationMs }) => void (api === 'Produce' && durations.push(durationMs)));
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'known' });
    world.beforeResponse = () => new Promise((resolve) => world.simulation.after(1000, resolve));
    await Promise.all(numbers(5).map((value) => producer.send({ topic: 't', value })));
  });
  expect(durations).toHaveLength(3);
  // The broker begins with the last request after its response to the one before.
  expect(durations[2]).toBeGreaterThan(1900);
});

test.each([
  [1, 'none'],
  [2, 'none'],
  [1, 'gzip'],
] as const)('sends one request for each linger to each of %i brokers, with compression %s', async (brokers, compression) => {
  const world = new ProducerWorld(4, 40);
  for (let partition = 0; partition < 40; partition++) world.topic.leaderIds[partition] = 1 + (partition % brokers);
  world.fault = (_bytes, partition, _topicId, nodeId) =>
    nodeId === world.topic.leaderIds[partition] ? undefined : ErrorCode.INVALID_RECORD;
  const producer = world.producer({ lingerMs: 20, compression });
  await world.run(async () => {
    await world.addBroker();
    await Promise.all([0, 1].map((partition) => producer.send({ topic: 't', partition, value: 'connected' })));
    world.requests = 0;
    const sent = [];
    // Seven records fall into each linger.
    for (let index = 0; index < 70; index++) {
      for (let broker = 0; broker < brokers; broker++)
        sent.push(producer.send({ topic: 't', partition: (2 * index + broker) % 40, value: 'x' }));
      await new Promise<void>((resolve) => world.simulation.after(3, resolve));
    }
    await Promise.all(sent);
  });
  expect(world.requests).toBe(10 * brokers);
});

test('lets the other batches fill up when a full one is sent', async () => {
  const world = new ProducerWorld(4, 2);
  const producer = world.producer({ lingerMs: 1_000, batchSize: 200 });
  await world.run(async () => {
    const small = producer.send({ topic: 't', partition: 0, value: 'small' });
    await producer.send({ topic: 't', partition: 1, value: 'x'.repeat(300) });
    expect(world.logs[0]!.values).toEqual([]);
    await small;
  });
  expect(world.requests).toBe(2);
});
