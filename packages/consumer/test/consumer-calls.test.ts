import { metadataApi } from '@millrace/network-client';
import { NetworkError, TLS_FAILED } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import { Consumer } from '../src/index.js';
import { GroupWorld, pollUntil } from './group-world.js';

test('position rejects when the consumer is closed', async () => {
  const world = new GroupWorld(31, 1);
  const consumer = world.consumer();
  world.listErrors.set(0, 5); // LEADER_NOT_AVAILABLE
  await world.run(async () => {
    consumer.assign([{ topic: 't', partition: 0 }]);
    const pending = expect(consumer.position({ topic: 't', partition: 0 })).rejects.toThrow('position: the consumer is closed');
    await world.wait(500);
    const startedMs = world.simulation.timeMs;
    await consumer.close();
    await pending;
    expect(world.simulation.timeMs - startedMs).toBeLessThan(2_000);
  });
});

test.each([
  [TLS_FAILED, 'the connection failed'],
  ['ECONNREFUSED', 'no error'],
])('poll ends with an error only for a failed TLS handshake, before it has reached the cluster: %s', async (code, expected) => {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('client');
  const network = { ...platform.network, connect: () => Promise.reject(new NetworkError(code, 'the connection failed')) };
  const consumer = new Consumer({ bootstrapServers: 'broker:9092', groupId: 'g', platform: { ...platform, network } });
  consumer.subscribe('t');
  const outcome = pollProcessed(consumer, { timeoutMs: 5_000 }).then(
    () => 'no error',
    (error: Error) => error.message,
  );
  expect(await simulation.complete(outcome)).toContain(expected);
  await simulation.complete(consumer.close());
});

test.each<[string, (consumer: Consumer) => unknown, string]>([
  ['subscribe to nothing', (consumer) => consumer.subscribe([]), 'subscribe: expected at least one topic'],
  ['subscribe to a number', (consumer) => consumer.subscribe([5 as unknown as string]), 'subscribe: 5 is not a topic name'],
  [
    'subscribe without an argument',
    (consumer) => consumer.subscribe(undefined as unknown as string),
    'subscribe: undefined is not a topic, a list of topics or { pattern }',
  ],
  [
    'subscribe to a pattern that is a string',
    (consumer) => consumer.subscribe({ pattern: 't.*' }),
    "subscribe: pattern 't.*': a string requires groupProtocol 'consumer'; pass a RegExp instead",
  ],
  [
    'assign a negative partition',
    (consumer) => consumer.assign([{ topic: 't', partition: -1 }]),
    'assign: partition=-1: expected a whole number of at least 0',
  ],
  [
    'assign without a topic',
    (consumer) => consumer.assign([{ partition: 1 } as { topic: string; partition: number }]),
    'assign: topic: expected the name of a topic, but got undefined',
  ],
  [
    'poll with a time-out of NaN',
    (consumer) => pollProcessed(consumer, { timeoutMs: Number.NaN }),
    'poll: timeoutMs=NaN: expected a number of at least 0',
  ],
  ['poll for 0 records', (consumer) => consumer.poll({ maxRecords: 0 }), 'poll: maxRecords=0: expected a whole number of at least 1'],
  [
    'commit a negative offset',
    (consumer) => consumer.commit([{ topic: 't', partition: 0, offset: -1 }]),
    'commit: offset=-1: expected a whole number of at least 0',
  ],
  [
    'close with a time-out of NaN',
    (consumer) => consumer.close({ timeoutMs: Number.NaN }),
    'close: timeoutMs=NaN: expected a whole number of at least 0',
  ],
])('refuses to %s', async (_what, run, message) => {
  const world = new GroupWorld(32, 1);
  const consumer = world.consumer();
  await expect(Promise.resolve().then(() => run(consumer))).rejects.toThrow(message);
});

/** What TypeScript finds, and JavaScript does not. */
test.each<[string, (consumer: Consumer, wrong: never) => unknown, unknown, string]>([
  [
    'assign',
    (consumer, wrong) => consumer.assign(wrong),
    { topic: 't', partition: 0 },
    'a list such as [{ topic, partition }], but got { t',
  ],
  ['assign', (consumer, wrong) => consumer.assign(wrong), [null], 'expected { topic, partition }, but got null'],
  ['pause', (consumer, wrong) => consumer.pause(wrong), undefined, 'expected a list'],
  ['resume', (consumer, wrong) => consumer.resume(wrong), 't', 'expected a list'],
  ['seekToBeginning', (consumer, wrong) => consumer.seekToBeginning(wrong), [undefined], 'expected { topic, partition }'],
  ['seekToEnd', (consumer, wrong) => consumer.seekToEnd(wrong), null, 'expected a list'],
  ['seek', (consumer, wrong) => consumer.seek(wrong, 0), undefined, 'expected { topic, partition }'],
  ['position', (consumer, wrong) => consumer.position(wrong), 't', "expected { topic, partition }, but got 't'"],
  ['lag', (consumer, wrong) => consumer.lag(wrong), undefined, 'expected { topic, partition }'],
  ['partitionsFor', (consumer, wrong) => consumer.partitionsFor(wrong), ['t'], 'a list is not a topic name'],
  ['committed', (consumer, wrong) => consumer.committed(wrong), undefined, 'expected a list'],
  ['beginningOffsets', (consumer, wrong) => consumer.beginningOffsets(wrong), undefined, 'expected a list'],
  ['endOffsets', (consumer, wrong) => consumer.endOffsets(wrong), [{ topic: 't' }], 'partition=undefined: expected a whole number'],
  [
    'offsetsForTimes',
    (consumer, wrong) => consumer.offsetsForTimes(wrong),
    [{ topic: 't', partition: 0 }],
    'timestamp=undefined: expected',
  ],
  ['commit', (consumer, wrong) => consumer.commit(wrong), { topic: 't', partition: 0, offset: 1 }, 'expected a list'],
  [
    'commit',
    (consumer, wrong) => consumer.commit(wrong),
    [{ topic: 't', partition: 0, offset: 1, metadata: 5 }],
    'metadata: expected a string',
  ],
  ['commit', (consumer, wrong) => consumer.commit(wrong), [{ topic: 't', partition: 0, offset: 1, leaderEpoch: 'a' }], "leaderEpoch='a'"],
  ['poll', (consumer, wrong) => pollProcessed(consumer, wrong), 100, 'expected an object of options such as { timeoutMs: 1000 }, got 100'],
  ['poll', (consumer, wrong) => pollProcessed(consumer, wrong), { timeout: 100 }, "unknown option 'timeout'. Did you mean 'timeoutMs'?"],
  ['close', (consumer, wrong) => consumer.close(wrong), null, 'expected an object of options such as { timeoutMs: 5000 }, got null'],
])('%s names a wrong argument', async (method, call, wrong, message) => {
  const consumer = new GroupWorld(33, 1).consumer();
  const failure = await (async () => call(consumer, wrong as never))().catch((error: Error) => error.message);
  expect(failure).toMatch(new RegExp(`^${method}: `));
  expect(failure).toContain(message);
});

test('calls on a closed consumer reject and do not throw', async () => {
  const world = new GroupWorld(34, 1);
  const consumer = world.consumer();
  await world.run(async () => {
    await consumer.close();
    for (const call of [
      () => consumer.committed([]),
      () => consumer.endOffsets([{ topic: 't', partition: 0 }]),
      () => consumer.partitionsFor('t'),
      () => consumer.poll(),
      () => consumer.commit(),
    ]) {
      await expect(call()).rejects.toThrow('the consumer is closed');
    }
  });
});

test('returns the records of other partitions if one has damaged records', async () => {
  const world = new GroupWorld(5, 2);
  world.damaged.add(0);
  const consumer = world.consumer();
  consumer.assign(world.assignment);
  const seen = await world.run(async () => {
    let count = 0;
    for (let polls = 0; polls < 50; polls++) {
      count += await pollProcessed(consumer, { timeoutMs: 100 }).then(
        (records) => records.count,
        () => 0,
      );
      await world.wait(100);
    }
    await consumer.close();
    return count;
  });
  expect(seen).toBe(100);
});

test('seekToBeginning wins over a lookup of the end that is in flight', async () => {
  const world = new GroupWorld(9, 1);
  const consumer = world.consumer({ autoOffsetReset: 'latest', enableAutoCommit: false });
  consumer.assign(world.assignment);
  const first = await world.run(async () => {
    world.beforeListResponse = () => {
      consumer.seekToBeginning();
      world.beforeListResponse = () => {};
    };
    const [record] = (await pollProcessed(consumer, { timeoutMs: 5_000 })).records;
    await consumer.close();
    return record?.offset;
  });
  expect(first).toBe(0);
});

test('leaving a for await loop after a seek keeps the new position', async () => {
  const world = new GroupWorld(6, 1);
  const consumer = world.consumer({ enableAutoCommit: false });
  consumer.assign(world.assignment);
  const position = await world.run(async () => {
    for await (const record of consumer) {
      consumer.seek(record, 50);
      break;
    }
    const found = await consumer.position({ topic: 't', partition: 0 });
    await consumer.close();
    return found;
  });
  expect(position).toBe(50);
});

test('consumedOffsets are the positions after the polled records, and rewind returns to them', async () => {
  const world = new GroupWorld(9, 1);
  const consumer = world.consumer({ enableAutoCommit: false });
  consumer.subscribe('t');
  await world.run(async () => {
    const poll = async () => {
      for (;;) {
        const records = await consumer.poll({ maxRecords: 5 });
        if (!records.isEmpty) return records;
      }
    };
    await poll();
    const second = await poll();
    expect(consumer.consumedOffsets()).toMatchObject([{ topic: 't', partition: 0, offset: 10 }]);
    consumer.rewind(second);
    expect(consumer.consumedOffsets()).toMatchObject([{ offset: 5 }]);
    expect([...(await poll())].map(({ offset }) => offset)).toEqual([5, 6, 7, 8, 9]);
    await consumer.unsubscribe();
    consumer.rewind(second); // the partition was given up
    await consumer.close();
  });
  const automatic = world.consumer();
  expect(() => automatic.consumedOffsets()).toThrow('set enableAutoCommit: false');
});

test('close inside a for await loop commits only the records that the loop has finished', async () => {
  const world = new GroupWorld(7, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    for await (const record of consumer) {
      if (record.offset < 4) continue;
      await consumer.close();
      break;
    }
  });
  expect(world.commits.at(-1)?.offset).toBe(4);
});

test('finds the positions of other partitions if one lookup fails', async () => {
  const world = new GroupWorld(8, 2);
  world.listErrors.set(0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const consumer = world.consumer();
  consumer.assign(world.assignment);
  await world.run(async () => {
    const startedMs = world.simulation.timeMs;
    await pollUntil(consumer, () => consumer.lag({ topic: 't', partition: 1 }) !== null);
    expect(world.simulation.timeMs - startedMs).toBeLessThan(5_000);
    await consumer.close({ timeoutMs: 100 });
  });
});

test('refuses calls that do not fit the subscription', async () => {
  const alone = new Consumer({ bootstrapServers: 'localhost:1' });
  expect(() => alone.subscribe('t')).toThrow('subscribe: the option groupId is required');
  await expect(alone.poll()).rejects.toThrow('poll: subscribe to topics or assign partitions first');
  alone.assign([{ topic: 't', partition: 0 }]);
  expect(() => alone.seek({ topic: 't', partition: 1 }, 0)).toThrow('seek: t-1 is not assigned to this consumer');
  expect(() => alone.seek({ topic: 't', partition: 0 }, -1)).toThrow('seek: offset=-1: expected a whole number of at least 0');
  expect(() => new Consumer({ bootstrapServers: 'h:1', autoOffsetReset: 'first' as never })).toThrow('autoOffsetReset="first"');
  expect(() => new Consumer({ bootstrapServers: 'h:1', heartbeatIntervalMs: 50_000 })).toThrow(
    'heartbeatIntervalMs=50000: expected less than sessionTimeoutMs, which is 45000',
  );
  await alone.close();
});

test('warns once of a subscribed topic that does not exist', async () => {
  const world = new GroupWorld(13, 1);
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
  const consumer = world.consumer({ logger });
  consumer.subscribe('ordres');
  await world.run(async () => {
    while (world.simulation.timeMs < 6_000) await pollProcessed(consumer, { timeoutMs: 500 });
    await consumer.close({ timeoutMs: 100 });
  });
  expect(warnings).toEqual(["topic 'ordres' does not exist, waiting until it is created"]);
});

test.each([true, false])(
  'warns of a topic that appears after a second only if it cannot be created automatically: %s',
  async (allowAutoCreateTopics) => {
    const world = new GroupWorld(13, 1);
    const warnings: string[] = [];
    const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
    const consumer = world.consumer({ logger, allowAutoCreateTopics });
    consumer.subscribe('new');
    world.simulation.after(1_000, () => world.broker.topics.set('new', { topicId: 'CCCCCCCCCCCCCCCCCCCCCA', leaderEpochs: [0] }));
    await world.run(async () => {
      while (world.simulation.timeMs < 6_000) await pollProcessed(consumer, { timeoutMs: 500 });
      await consumer.close({ timeoutMs: 100 });
    });
    expect(warnings).toHaveLength(allowAutoCreateTopics ? 0 : 1);
  },
);

test('warns once of an assigned partition that does not exist', async () => {
  const world = new GroupWorld(14, 1);
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
  const consumer = world.consumer({ logger });
  consumer.assign([
    { topic: 't', partition: 0 },
    { topic: 't', partition: 9 },
  ]);
  await world.run(async () => {
    for (let count = 0; count < 10; count++) await pollProcessed(consumer, { timeoutMs: 500 });
    await consumer.close({ timeoutMs: 100 });
  });
  expect(warnings).toEqual(["topic 't' has no partition 9, waiting until it is created"]);
});

test.each([ErrorCode.INVALID_TOPIC_EXCEPTION, ErrorCode.TOPIC_AUTHORIZATION_FAILED])(
  'poll rejects while the broker refuses a subscribed topic with error %i',
  async (errorCode) => {
    const world = new GroupWorld(15, 1);
    const { broker } = world;
    let refused = true;
    broker.handle(metadataApi, (request) => {
      const response = broker.metadata(request.topics?.map(({ name }) => name ?? '') ?? null);
      return { ...response, topics: response.topics.map((topic) => (refused ? { ...topic, errorCode, partitions: [] } : topic)) };
    });
    const consumer = world.consumer();
    consumer.subscribe('t');
    await world.run(async () => {
      const polls = async (): Promise<void> => {
        for (let count = 0; count < 10; count++) await pollProcessed(consumer, { timeoutMs: 500 });
      };
      const refusal = { code: errorCode, message: expect.stringContaining("topic 't': ") as string };
      await expect(polls()).rejects.toMatchObject(refusal);
      await expect(consumer.partitionsFor('t')).rejects.toMatchObject(refusal);
      refused = false;
      await world.wait(5000);
      await consumer.poll().catch(() => {});
      await world.wait(5000);
      await polls();
      await consumer.close({ timeoutMs: 100 });
    });
  },
);

test('unsubscribe also gives up a partition that a poll takes while the listener runs', async () => {
  const world = new GroupWorld(1, 2);
  const both = world.assignment;
  world.assignment = both.slice(0, 1);
  world.end = 0;
  const consumer = world.consumer({ heartbeatIntervalMs: 100, rebalanceListener: { onRevoked: () => world.wait(2_000) } });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 1);
    world.assignment = both;
    world.beforeJoinResponse = () => world.wait(1_000);
    world.isRebalancing = true;
    const polled = pollProcessed(consumer, { timeoutMs: 5_000 }).catch(() => {});
    await world.wait(500);
    await consumer.unsubscribe();
    expect(consumer.assignment()).toEqual([]);
    await polled;
    await consumer.close();
  });
});
