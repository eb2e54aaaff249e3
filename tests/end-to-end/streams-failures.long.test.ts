/** Options of the clients, dead letters, slow output, and queries that cannot know. */
import { Producer } from '@millrace/producer';
import { integer, json, serveQueries, text, TimeWindows, type StreamsBuilder, type StreamsOptions } from '@millrace/streams';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../processes/free-port.js';
import { headerText, patiently, streamsSetup, upTo } from './streams-setup.js';

const { bootstrapServers, admin, producer, scene, read, values } = await streamsSetup();

test('read_committed is obeyed for streams and global tables', async () => {
  const { input, output, dead: table, application } = await scene();
  // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
  await using upstream = new Producer({ bootstrapServers, transactionalId: 'upstream' });
  for (const end of ['commit', 'abort', 'commit'] as const) {
    const transaction = await upstream.beginTransaction();
    for (const topic of [input, table]) await transaction.send({ topic, key: end, value: `"${end}"` });
    await transaction[end]();
  }
  const program = (b: StreamsBuilder) =>
    b
      .stream(input)
      .leftJoin(
        b.globalTable(table),
        () => 'abort',
        (value, other) => [value, other],
      )
      .to(output);
  await application(program, { consumer: { isolationLevel: 'read_committed' } }).start();
  await expect
    .poll(() => values(output), patiently)
    .toEqual([
      ['commit', null],
      ['commit', null],
    ]);
});

test.each<[Partial<StreamsOptions>, string]>([
  [{ consumer: { enableAutoCommit: true } }, 'consumer.enableAutoCommit=true'],
  [{ consumer: { groupId: 'other' } }, 'consumer.groupId'],
  [{ autoOffsetReset: 'latest', consumer: { autoOffsetReset: 'earliest' } }, 'consumer.autoOffsetReset'],
  [{ processingGuarantee: 'exactly_once_v2', consumer: { isolationLevel: 'read_uncommitted' } }, 'consumer.isolationLevel'],
  [
    { processingGuarantee: 'exactly_once_v2', commitIntervalMs: 900, producer: { transactionTimeoutMs: 900 } },
    'expected more than commitIntervalMs=900',
  ],
  [{ producer: { transactionalId: 'own' } }, 'producer.transactionalId'],
])('refuses %j', async (options, message) => {
  const { input, output, application } = await scene();
  expect(() => application((b) => b.stream(input).to(output), options)).toThrow(message);
});

test.each([
  ['at_least_once', 'the producer', 2_000_000],
  ['exactly_once_v2', 'the producer', 2_000_000],
  ['at_least_once', 'the broker', 50_000],
] as const)(
  'with %s, the input of a result that is too large for %s is a dead letter before its commit',
  async (processingGuarantee, _who, size) => {
    const { input, output, dead, send, application, untilCommitted } = await scene({ outputConfig: { 'max.message.bytes': '30000' } });
    await send([1, size, 2]);
    const program = (b: StreamsBuilder) =>
      b
        .stream<string, number>(input)
        .mapValues((n) => 'x'.repeat(n))
        .to(output);
    await application(program, { processingGuarantee, deadLetterTopic: dead, producer: { batchSize: 1_000 } }).start();
    await untilCommitted(3);
    if (processingGuarantee === 'exactly_once_v2') await expect.poll(() => read(dead), patiently).toHaveLength(1);
    expect((await read(dead)).map((record) => [record.valueText, headerText(record, 'topic'), headerText(record, 'offset')])).toEqual([
      [String(size), input, '1'],
    ]);
    await expect.poll(() => values(output), patiently).toEqual(['x', 'xx']);
  },
);

test('a dead letter that is too large arrives without its value', async () => {
  const { input, output, dead, send, application, untilCommitted } = await scene();
  await send([Buffer.alloc(1_048_000, '{')]);
  await application((b) => b.stream(input).to(output), { deadLetterTopic: dead }).start();
  await untilCommitted(1);
  expect((await read(dead)).map((record) => [record.keyText, record.value, headerText(record, 'omitted')])).toEqual([['k0', null, 'true']]);
});

test('a damaged record and a failing extractor make their dead letters in their turn, and once', async () => {
  const { input, output, dead, send, application, untilCommitted } = await scene();
  await send([{ at: 1 }, Buffer.from('{'), null, { at: 2 }]);
  const program = (b: StreamsBuilder) =>
    b.stream(input, { value: json<{ at: number }>(), timestampExtractor: ({ value }) => value.at }).to(output);
  const options = { processingGuarantee: 'exactly_once_v2', deadLetterTopic: dead } as const;
  const paused = application(program, options);
  paused.pause();
  await paused.start();
  await send([{ at: 3 }]);
  await paused.close();
  await application(program, options).start();
  await untilCommitted(5);
  await expect.poll(async () => (await read(dead)).map((record) => headerText(record, 'offset')), patiently).toEqual(['1', '2']);
});

test('a promise of an aggregator stops the application in spite of deadLetterTopic', async () => {
  const { input, dead, send, application } = await scene();
  await send([1]);
  const errors: string[] = [];
  const program = (b: StreamsBuilder) =>
    b
      .stream(input)
      .groupByKey()
      .aggregate<unknown>(
        () => 0,
        async () => 1,
      );
  await application(program, { deadLetterTopic: dead, onError: ({ message }) => errors.push(message) }).start();
  await expect.poll(() => errors.join(), patiently).toContain('aggregate(): the aggregator returned a promise');
  expect(await read(dead)).toEqual([]);
});

test('input stays only bufferMemory ahead of the output', async () => {
  const { input, output, send, application } = await scene();
  await send(upTo(400).map(() => 'x'.repeat(1_000)));
  let seen = 0;
  const program = (b: StreamsBuilder) =>
    b
      .stream(input)
      .peek(() => seen++)
      .to(output);
  await application(program, { commitIntervalMs: 60_000, producer: { bufferMemory: 20_000, batchSize: 4_000 } }).start();
  for (let written = 0; written < 380;) {
    const before = seen;
    written = (await admin.listOffsets([{ topic: output, partition: 0, at: 'latest' }]))[0]!.offset;
    expect(before - written).toBeLessThanOrEqual(20);
  }
});

test('windowed keys go to a topic that a function chooses', async () => {
  const { input, output, send, application } = await scene();
  await send([5]);
  await application((b) =>
    b
      .stream<string, number>(input)
      .groupByKey()
      .windowedBy(TimeWindows.ofSize('1m').withGrace(0))
      .sum((n) => n)
      .toStream()
      .to(() => output),
  ).start();
  await expect.poll(() => values(output), patiently).toEqual([5]);
});

test('queries find keys in any partition, and say so if they cannot know', async () => {
  const { input, application, untilCommitted } = await scene({ partitions: 4 });
  const keyOf = (n: number) => integer().serializer.serialize(input, n) as Uint8Array;
  await producer.sendBatch(
    input,
    upTo(40).map((n) => ({ partition: n % 4, key: keyOf(n), value: 'x' })),
  );
  const refusals = new Set<string>();
  const instance = async () => {
    const port = await freePort();
    const program = (b: StreamsBuilder) => b.stream(input, { key: integer(), value: text() }).groupByKey().count({ store: 'counts' });
    const onRestore = (): void => {
      for (const query of [() => store.size, () => store.get(99)]) {
        try {
          refusals.add(String(query()));
        } catch (error) {
          refusals.add(/being restored|not on this instance/.test((error as Error).message) ? 'refused' : (error as Error).message);
        }
      }
    };
    const app = application(program, { applicationServer: `127.0.0.1:${port}`, onRestore });
    const store = app.keyValueStore<number, number>('counts');
    expect(() => store.all()).toThrow('the application is CREATED');
    const server = await serveQueries(app, { port });
    onTestFinished(() => server.close());
    await app.start();
    const status = async (key: number | string) => (await fetch(`http://127.0.0.1:${port}/stores/counts/${key}`)).status;
    return { store, status };
  };
  const first = await instance();
  await untilCommitted(40);
  expect([...upTo(40), 99].map((n) => first.store.get(n))).toEqual([...upTo(40).map(() => 1), null]);

  const second = await instance();
  await expect.poll(() => [first.store.size, second.store.size], patiently).toEqual([20, 20]);
  expect([...refusals]).toEqual(['refused']);
  for (const { store } of [first, second]) expect(() => store.get(99)).toThrow('not on this instance');
  for (const { status } of [first, second])
    await expect.poll(() => Promise.all([...upTo(40), 99, 'x'].map(status)), patiently).toEqual([...upTo(40).map(() => 200), 404, 400]);
});

test.each(['at_least_once', 'exactly_once_v2'] as const)(
  'with %s, an invalid topic name stops the application',
  async (processingGuarantee) => {
    const { input, send, application } = await scene();
    await send([1]);
    const errors: string[] = [];
    await application((b) => b.stream(input).to(() => 'a b'), {
      processingGuarantee,
      onError: ({ message }) => void errors.push(message),
    }).start();
    await expect.poll(() => errors, patiently).toEqual([expect.stringContaining("'a b'")]);
  },
);

test.each(['at_least_once', 'exactly_once_v2'] as const)(
  'with %s, an invalid partition rolls its record back',
  async (processingGuarantee) => {
    const { input, output, dead, send, application, untilCommitted } = await scene();
    await send([-1, 0.5, [0, -1], 0]);
    const program = (b: StreamsBuilder) =>
      b
        .stream<string, number>(input)
        .groupByKey()
        .reduce((_old, value) => value, { store: 'rows', caching: false })
        .toStream()
        .to(output, { partitioner: (_topic, _key, value) => value });
    const app = application(program, { processingGuarantee, deadLetterTopic: dead });
    await app.start();
    await untilCommitted(4);
    expect([...app.keyValueStore('rows').all()]).toEqual([['k3', 0]]);
    await expect.poll(() => values(dead), patiently).toEqual([-1, 0.5, [0, -1]]);
    await expect.poll(() => values(output), patiently).toEqual([0]);
  },
);

test.each(['at_least_once', 'exactly_once_v2'] as const)(
  'with %s, a missing key and a time in the future are skipped before the broker rejects their batch',
  async (processingGuarantee) => {
    const { input, output, dead, send, application, untilCommitted } = await scene({ outputConfig: { 'cleanup.policy': 'compact' } });
    await send([1, 'no key', 2, 'future', 3]);
    const timestampExtractor = ({ value }: { value: unknown }) => Date.now() + (value === 'future' ? 7_200_000 : 0);
    const program = (b: StreamsBuilder) => {
      const stream = b.stream(input, { timestampExtractor });
      stream.groupByKey().windowedBy(TimeWindows.ofSize('1h').withGrace(0)).count();
      stream.selectKey((key, value) => (value === 'no key' ? null : key)).to(output);
    };
    await application(program, { processingGuarantee, deadLetterTopic: dead }).start();
    await untilCommitted(5);
    await expect.poll(() => values(output), patiently).toEqual([1, 2, 3]);
    await expect
      .poll(async () => (await read(dead)).map((record) => [record.valueText, headerText(record, 'replayable')]), patiently)
      .toEqual([
        ['"no key"', 'true'],
        ['"future"', 'true'],
      ]);
  },
);

test.each([
  [['no key'], ['no key'], []],
  [[1, 'no key', 2], [], [expect.stringContaining('would lose good records')]],
])('if only the broker rejects the batch %j, no good record is skipped', async (sent, skipped, expectedErrors) => {
  const { input, output, dead, send, application, committed } = await scene({ outputConfig: { 'cleanup.policy': 'compact' } });
  await send(sent);
  const errors: string[] = [];
  const program = (b: StreamsBuilder) =>
    b
      .stream(input)
      .selectKey((key, value) => (value === 'no key' ? null : key))
      .to(() => output);
  await application(program, {
    processingGuarantee: 'at_least_once',
    deadLetterTopic: dead,
    commitIntervalMs: 1_000,
    onError: ({ message }) => errors.push(message),
  }).start();
  await expect.poll(async () => errors.length + (await committed()), patiently).toBe(1);
  expect([await values(dead), errors]).toEqual([skipped, expectedErrors]);
});

test.each(['at_least_once', 'exactly_once_v2'] as const)("with %s, 'retry' outlasts an outage", async (processingGuarantee) => {
  const { input, output, dead, send, application, untilCommitted } = await scene();
  await send(upTo(50));
  let isDown = true;
  const lookUp = async (n: unknown) => (isDown ? Promise.reject(new Error('the service is down')) : n);
  const onFailedRecord: StreamsOptions['onFailedRecord'] = ({ attempts }) => {
    if (attempts === 2) isDown = false;
    return 'retry';
  };
  const program = (b: StreamsBuilder) => b.stream(input).mapValues(lookUp, { concurrency: 10 }).to(output);
  await application(program, { processingGuarantee, deadLetterTopic: dead, onFailedRecord }).start();
  await untilCommitted(50);
  await expect.poll(() => values(output), patiently).toEqual(upTo(50));
  expect([isDown, await values(dead)]).toEqual([false, []]);
});

// Each program has written something when the call fails, and the backoff takes longer than a transaction may.
test.each(['an input record', 'a row from a cache'])('the attempts for %s go on beyond the timeout of a transaction', async (kind) => {
  const { input, output, send, application, untilCommitted } = await scene();
  await send([1]);
  const seen: number[] = [];
  const onFailedRecord: StreamsOptions['onFailedRecord'] = ({ attempts }) => {
    seen.push(attempts);
    return attempts < 5 ? 'retry' : 'continue';
  };
  const program = (b: StreamsBuilder) => {
    const stream = b.stream(input);
    const results = kind === 'an input record' ? stream : stream.toTable({ store: 'rows' }).toStream();
    results.to(output);
    results.foreach(() => Promise.reject(new Error('the service refuses it')));
  };
  await application(program, { processingGuarantee: 'exactly_once_v2', onFailedRecord, producer: { transactionTimeoutMs: 1_000 } }).start();
  await untilCommitted(1);
  await expect.poll(() => values(output), patiently).toEqual([1]);
  expect(seen.slice(0, 5)).toEqual([1, 2, 3, 4, 5]);
});

test.each([true, false])('the last commit has what close() forwards after an await, and is made if that ends or not: %s', async (ends) => {
  const { input, output, send, application, committed } = await scene();
  await send([1]);
  let isSeen = false;
  const program = (b: StreamsBuilder) =>
    b
      .stream(input)
      .process((context) => ({
        process: () => (isSeen = true),
        close: (async () => {
          await new Promise((resolve) => setTimeout(resolve, 20));
          context.forward({ key: 'k', value: 'closed', timestamp: 1, headers: [] });
          if (!ends) await new Promise(() => {});
        }) as () => void,
      }))
      .to(output);
  const app = application(program, { commitIntervalMs: 60_000, stopTimeoutMs: ends ? 30_000 : 500 });
  await app.start();
  await expect.poll(() => isSeen, patiently).toBe(true);
  await app.close();
  expect([await values(output), await committed()]).toEqual([['closed'], 1]);
});
