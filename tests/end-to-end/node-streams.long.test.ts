/** Consumers and producers in pipelines of Node.js, and what the event loop does meanwhile. */
/// <reference lib="esnext.disposable" />
import { Readable, Transform, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Kafka, type Consumer, type ConsumerRecord } from '@millrace/client';
import { consumerStream, producerStream } from '@millrace/client/node-streams';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';

const COUNT = 100;
let broker: RunningBroker;
let kafka: Kafka;
let groups = 0;

beforeAll(async () => {
  broker = await startBroker({
    properties: { 'group.share.min.heartbeat.interval.ms': '100', 'group.share.heartbeat.interval.ms': '100' },
  });
  kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
  await using producer = kafka.producer();
  const values = Array.from({ length: COUNT }, (_, index) => String(index));
  await pipeline(Readable.from(values), producerStream(producer, { topic: 'in' }));
});
afterAll(() => broker.stop());

async function committedAfter(read: (consumer: Consumer) => Promise<unknown>): Promise<number> {
  const groupId = `group-${groups++}`;
  {
    await using consumer = kafka.consumer({ groupId, autoOffsetReset: 'earliest', autoCommitIntervalMs: 0 });
    consumer.subscribe('in');
    await read(consumer);
  }
  await using admin = kafka.admin();
  return (await admin.listConsumerGroupOffsets(groupId))[0]?.offset ?? 0;
}

const sink = (write: (record: ConsumerRecord) => void): Writable =>
  new Writable({
    objectMode: true,
    write: (record, _, done) => void new Promise(setImmediate).then(() => write(record)).then(() => done(), done),
  });

function failAt3({ offset }: ConsumerRecord): void {
  if (offset === 3) throw new Error('down');
}

const passOn = (): Transform => new Transform({ objectMode: true, transform: (record, _, done) => done(null, record) });

test('commits exactly what a writable has written, and the next stream goes on there', async () => {
  expect(await committedAfter((consumer) => expect(pipeline(consumerStream(consumer), sink(failAt3))).rejects.toThrow('down'))).toBe(3);
  const offsets: number[] = [];
  const committed = await committedAfter(async (consumer) => {
    await pipeline(consumerStream(consumer), sink(failAt3)).catch(() => {});
    const records = consumerStream(consumer);
    await pipeline(
      records,
      sink(({ offset }) => offsets.push(offset) === COUNT - 3 && records.stop()),
    );
  });
  expect([offsets[0], offsets.length, committed]).toEqual([3, COUNT - 3, COUNT]);
});

test.each([
  [true, 3],
  [false, 0],
])('behind a transform, commits only what is marked (marks: %s)', async (marks, expected) => {
  const committed = await committedAfter(async (consumer) => {
    const records = consumerStream(consumer);
    const last = sink((record) => (failAt3(record), marks && records.processed(record)));
    await expect(pipeline(records, passOn(), last)).rejects.toThrow('down');
  });
  expect(committed).toBe(expected);
});

test('refuses Readable.from, which reads ahead, and commits nothing', async () => {
  expect(
    await committedAfter((consumer) => expect(pipeline(Readable.from(consumer), sink(failAt3))).rejects.toThrow('use consumerStream')),
  ).toBe(0);
});

test('commits a record when its result is acknowledged, and not after the first result that is refused', async () => {
  await using producer = kafka.producer({ maxRequestSize: 1_000 });
  const committed = await committedAfter(async (consumer) => {
    const records = consumerStream(consumer);
    const results = records.map((record: ConsumerRecord) => ({ value: 'x'.repeat(record.offset === 40 ? 2_000 : 1), record }));
    const out = producerStream<{ record: ConsumerRecord }>(producer, {
      topic: 'out',
      onWritten: ({ record }) => records.processed(record),
    });
    await expect(pipeline(results, out)).rejects.toMatchObject({ name: 'MESSAGE_TOO_LARGE' });
  });
  expect(committed).toBe(40);
});

const splitters = {
  generator: (chunksOf) => [
    async function* (records) {
      for await (const record of records) yield* chunksOf(record);
    },
  ],
  transform: (chunksOf) => [
    new Transform({
      objectMode: true,
      transform(record, _, done) {
        Readable.from(chunksOf(record))
          .forEach((chunk) => void this.push(chunk))
          .then(() => done(), done);
      },
    }),
  ],
  'transform and generator': (chunksOf) => [passOn(), ...splitters.generator(chunksOf)],
};

test.each(Object.keys(splitters).flatMap((stage) => ['throws', 'is refused', 'ends', 'idles'].map((end) => [stage, end])))(
  'commits a record that a %s splits only after all its chunks: the pipeline %s',
  async (stage, end) => {
    await using producer = kafka.producer({ maxRequestSize: 1_000 });
    const committed = await committedAfter(async (consumer) => {
      const records = consumerStream(consumer);
      let written = 0;
      async function* chunksOf(record) {
        yield { value: 'a', record };
        const isLast = record.offset === COUNT - 1;
        if (isLast) await expect.poll(() => written, { timeout: 60_000, interval: 5 }).toBe(2 * COUNT - 1);
        // A commit between two chunks must leave the record out too.
        if (isLast) await consumer.commit();
        if (isLast && end === 'throws') throw new Error('down');
        yield { value: 'b'.repeat(isLast && end === 'is refused' ? 2_000 : 1), record };
      }
      const onWritten = async ({ record }) => {
        records.processed(record);
        if (++written === 2 * COUNT) await (end === 'idles' ? consumer.close() : records.stop());
      };
      await pipeline(records, ...splitters[stage](chunksOf), producerStream(producer, { topic: 'out', onWritten })).catch(() => {});
    });
    expect(committed).toBe(end === 'ends' || end === 'idles' ? COUNT : COUNT - 1);
  },
);

test('copies a topic, and refuses what would be lost or written back', async () => {
  await using producer = kafka.producer();
  const committed = await committedAfter(async (consumer) => {
    await expect(pipeline(consumerStream(consumer), producerStream(producer))).rejects.toThrow('pass the option topic');
    const records = consumerStream(consumer);
    expect(() => consumerStream(consumer)).toThrow('feeds a stream');
    await pipeline(
      records,
      producerStream(producer, { topic: 'copy', onWritten: (_, { offset }) => offset === COUNT - 1 && records.stop() }),
    );
  });
  expect(committed).toBe(COUNT);
  await expect(pipeline(Readable.from([{ id: 1 }]), producerStream(producer, { topic: 'copy' }))).rejects.toThrow('but got { id }');
});

test('a signal ends a pipeline that waits for records, and close ends it in order', async () => {
  await committedAfter(async (consumer) => {
    const controller = new AbortController();
    const last = sink(({ offset }) => offset === COUNT - 1 && controller.abort());
    await expect(pipeline(consumerStream(consumer, { signal: controller.signal }), last)).rejects.toMatchObject({ name: 'AbortError' });
    await Promise.all([
      pipeline(
        consumerStream(consumer),
        sink(() => {}),
      ),
      consumer.close(),
    ]);
  });
});

const CALLS = 10;

/** Each call takes more than a time slice, so the event loop must turn between any two. */
function blockingHandler() {
  const controller = new AbortController();
  const turns = new Set<number>();
  let [turn, calls] = [0, 0];
  const tick = (): void => void (controller.signal.aborted || (turn++, setImmediate(tick)));
  tick();
  const handle = (): void => {
    if (controller.signal.aborted) return;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6);
    turns.add(turn);
    if (++calls === CALLS) controller.abort();
  };
  return { handle, turns, signal: controller.signal };
}

type Way = (consumer: Consumer, handle: (record?: unknown) => void, signal: AbortSignal) => Promise<unknown>;
const ways: Record<string, Way> = {
  run: (consumer, eachMessage, signal) => consumer.run({ eachMessage, signal }),
  'for await': async (consumer, handle, signal) => {
    for await (const record of consumer.records({ signal })) handle(record);
  },
  poll: async (consumer, handle, signal) => {
    for (;;) for (const record of await pollProcessed(consumer, { maxRecords: 1, signal })) handle(record);
  },
};
const stream: Way = (consumer, handle, signal) =>
  pipeline(consumerStream(consumer, { signal }), new Writable({ objectMode: true, write: (_, __, done) => (handle(), done()) }));

test.each(Object.entries({ ...ways, stream }))('%s of a consumer lets the event loop turn between calls without I/O', async (_, way) => {
  const { handle, turns, signal } = blockingHandler();
  await committedAfter((consumer) => way(consumer, handle, signal).catch(({ name }: Error) => expect(name).toBe('AbortError')));
  expect(turns.size).toBe(CALLS);
});

test.each(Object.entries(ways))('%s of a share consumer lets the event loop turn between calls without I/O', async (_, way) => {
  const groupId = `group-${groups++}`;
  await using admin = kafka.admin();
  await admin.alterConfigs([{ type: 'group', name: groupId, changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  await using consumer = kafka.shareConsumer({ groupId });
  consumer.subscribe('in');
  const { handle, turns, signal } = blockingHandler();
  await way(consumer as never, handle, signal).catch(({ name }: Error) => expect(name).toBe('AbortError'));
  expect(turns.size).toBe(CALLS);
});

test.each(['for await', 'poll'])('a share consumer gives back the record at which %s failed', async (way) => {
  const groupId = `group-${groups++}`;
  await using admin = kafka.admin();
  await admin.alterConfigs([{ type: 'group', name: groupId, changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  const read = async (handle: (record: ConsumerRecord) => void): Promise<void> => {
    await using consumer = kafka.shareConsumer({ groupId });
    consumer.subscribe('in');
    if (way === 'for await') for await (const record of consumer) handle(record);
    for (;;)
      for (const record of await consumer.poll()) {
        handle(record);
        consumer.processed([record]);
      }
  };
  await expect(read(failAt3)).rejects.toThrow('down');
  await expect(
    read(({ offset }) => {
      throw new Error(`begins at ${offset}`);
    }),
  ).rejects.toThrow('begins at 3');
});

test('a record of the largest size and of great age becomes a whole dead letter with the present time', async () => {
  await using admin = kafka.admin();
  await admin.createTopics(['large', 'large.dead'].map((topic) => ({ topic, configs: { 'max.message.bytes': '2000' } })));
  await using producer = kafka.producer();
  await producer.send({ topic: 'large', value: 'x'.repeat(1_925), timestamp: 7 });
  await using consumer = kafka.consumer({ groupId: 'large', autoOffsetReset: 'earliest' });
  consumer.subscribe('large');
  const startMs = Date.now();
  void consumer.run({ retries: 0, deadLetter: { topic: 'large.dead', producer }, eachMessage: () => Promise.reject(Object.create(null)) });
  await using reader = kafka.consumer({ autoOffsetReset: 'earliest' });
  reader.assign([{ topic: 'large.dead', partition: 0 }]);
  const { value: letter } = await reader.records().next();
  expect([letter!.value!.length, letter!.timestamp >= startMs]).toEqual([1_925, true]);
});

test('awaits onWritten, and fails the pipeline if it rejects', async () => {
  await using producer = kafka.producer();
  const seen: string[] = [];
  const onWritten = async (chunk: string): Promise<void> => {
    await new Promise(setImmediate);
    if (chunk === 'b') throw new Error('down');
    seen.push(chunk);
  };
  await expect(pipeline(Readable.from(['a', 'b', 'c']), producerStream(producer, { topic: 'noted', onWritten }))).rejects.toThrow('down');
  expect(seen).toEqual(['a']);
});

test('lets the event loop turn between slow calls of a serializer and of onWritten', async () => {
  const turned: boolean[] = [];
  let hasTurned = true;
  const work = (): Uint8Array => {
    turned.push(hasTurned);
    hasTurned = false;
    setImmediate(() => (hasTurned = true));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 8);
    return new Uint8Array(1);
  };
  await using producer = kafka.producer({ valueSerializer: { serialize: work } });
  await pipeline(Readable.from(['a', 'b', 'c', 'd']), producerStream(producer, { topic: 'noted', onWritten: work }));
  expect(turned).toEqual(Array.from({ length: 8 }, () => true));
});

test('commits the records of two partitions that a stage has combined into one chunk', async () => {
  await using producer = kafka.producer();
  const partitions = ['left', 'right'].map((topic) => ({ topic, partition: 0 }));
  for (const partition of partitions) await producer.send({ ...partition, value: '' });
  await using consumer = kafka.consumer({ groupId: 'pairs', autoOffsetReset: 'earliest' });
  consumer.assign(partitions);
  const records = consumerStream(consumer);
  let onMarked;
  const marked = new Promise((resolve) => (onMarked = resolve));
  async function* pair(source) {
    let first;
    for await (const second of source) {
      if ((first ??= second) === second) continue;
      yield { value: 'pair', second, first };
      await marked;
      records.stop();
    }
  }
  const onWritten = ({ first, second }) => onMarked([second, first].forEach((record) => records.processed(record)));
  await pipeline(records, pair, producerStream(producer, { topic: 'out', onWritten }));
  await consumer.commit();
  expect((await consumer.committed(partitions)).map(({ offset }) => offset)).toEqual([1, 1]);
});

test('commits the last record of a pipeline that leaves its producerStream open', async () => {
  await using producer = kafka.producer();
  const committed = await committedAfter(async (consumer) => {
    const records = consumerStream(consumer);
    const wrap = new Transform({ objectMode: true, transform: (record, _, done) => done(null, { value: 'a', record }) });
    await new Promise((resolve) => {
      // The stage ends before its last chunk is acknowledged.
      records.on('data', ({ offset }) => offset === COUNT - 1 && records.stop());
      const output = producerStream(producer, {
        topic: 'out',
        onWritten: ({ record }) => {
          records.processed(record);
          if (record.offset === COUNT - 1) resolve(null);
        },
      });
      records.pipe(wrap).pipe(output, { end: false });
    });
  });
  expect(committed).toBe(COUNT);
});

test.each([true, false])('warns of a split record only if its chunks do not carry it (carried: %s)', async (isCarried) => {
  const warnings = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (text) => warnings.push(text) };
  await using producer = kafka.producer();
  await using consumer = kafka.consumer({ autoOffsetReset: 'earliest', logger, logLevel: 'warn' });
  consumer.assign([{ topic: 'in', partition: 0 }]);
  const records = consumerStream(consumer);
  async function* split(source) {
    for await (const record of source) {
      for (const value of 'ab') yield { value, mark: () => records.processed(record), ...(isCarried && { record }) };
      if (record.offset === 5) records.stop();
    }
  }
  await pipeline(records, split, producerStream(producer, { topic: 'out', onWritten: ({ mark }) => mark() }));
  expect(warnings).toEqual(isCarried ? [] : [expect.stringContaining('called twice')]);
});
