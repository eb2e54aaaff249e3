/** Async functions in running applications: commits, stops, rebalances, and the turns of the event loop. */
import { once } from 'node:events';
import { startBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder, type StreamsState } from '@millrace/streams';
import { describe, expect, test } from 'vitest';
import { freePort } from '../processes/free-port.js';
import { headerText, patiently, streamsSetup, upTo } from './streams-setup.js';

const { faults, scene, read, values } = await streamsSetup();
const turn = () => new Promise(setImmediate);

describe.each(['at_least_once', 'exactly_once_v2'] as const)('with %s', (processingGuarantee) => {
  test('results keep their order, and a rejection makes a dead letter', async () => {
    const { input, output, dead, send, application, untilCommitted } = await scene();
    await send(upTo(300));
    const lookUp = async (n: number) => {
      for (let left = (n * 7) % 5; left > 0; left--) await turn();
      if (n === 100) throw new Error('not found');
      return n;
    };
    const options = { processingGuarantee, deadLetterTopic: dead };
    await application((b) => b.stream<string, number>(input).mapValues(lookUp, { concurrency: 20 }).to(output), options).start();
    await untilCommitted(300);
    await expect.poll(() => values(output), patiently).toEqual(upTo(300).filter((n) => n !== 100));
    expect((await read(dead)).map((record) => [record.valueText, headerText(record, 'message')])).toEqual([['100', 'not found']]);
  });

  test('close aborts the signal of a call that does not end, and does not commit its record', async () => {
    const { input, send, application, committed } = await scene();
    await send([0, 1, 2]);
    const signals: AbortSignal[] = [];
    const describeProgram = (b: StreamsBuilder) =>
      b.stream<string, number>(input).foreach(async (_key, n, { signal }) => {
        if (n !== 1) return;
        signals.push(signal);
        // A call that ends early because of the signal is not done either.
        await once(signal, 'abort');
      });
    const app = application(describeProgram, { processingGuarantee, stopTimeoutMs: 10 });
    await app.start();
    await expect.poll(() => signals.length, patiently).toBe(1);
    expect([await app.close({}), signals[0]!.aborted, app.state]).toEqual([false, true, 'NOT_RUNNING']);
    expect(await committed()).toBeLessThanOrEqual(1);
  });

  test('a rebalance gives up calls that do not end, and their records are processed again', async () => {
    const { input, output, send, application, untilCommitted } = await scene({ partitions: 2 });
    await send(upTo(20));
    let waiting = 0;
    let isStuck = true;
    const program = (b: StreamsBuilder) =>
      b
        .stream<string, number>(input)
        .mapValues(async (n, _key, { signal }) => {
          if (n >= 10 && isStuck && ++waiting > 0) await once(signal, 'abort');
          return n;
        })
        .to(output);
    const options = { processingGuarantee, stopTimeoutMs: 10, commitIntervalMs: 60_000 };
    const first = application(program, options);
    await first.start();
    await expect.poll(() => waiting, patiently).toBe(2);
    isStuck = false;
    const second = application(program, { ...options, commitIntervalMs: 20 });
    await second.start();
    await untilCommitted(10);
    await first.close();
    await untilCommitted(20);
    const results = async () => ((await values(output)) as number[]).toSorted((left, right) => left - right);
    await expect
      .poll(async () => (processingGuarantee === 'at_least_once' ? [...new Set(await results())] : results()), patiently)
      .toEqual(upTo(20));
  });
});

test('start waits for a coordinator of transactions that is unavailable', async () => {
  const { input, output, send, application, untilCommitted } = await scene();
  await send([1]);
  const options = { processingGuarantee: 'exactly_once_v2', producer: { maxBlockMs: 300 } } as const;
  const program = (b: StreamsBuilder) => b.stream(input).to(output);
  // This creates the topic of the coordinator.
  const first = application(program, { processingGuarantee: 'exactly_once_v2' });
  await first.start();
  await first.close();
  const fault = faults.inject({ api: 'InitProducerId', error: 'COORDINATOR_NOT_AVAILABLE' });
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void (message.includes('begin again') && fault.clear()) };
  await application(program, { ...options, logger, logLevel: undefined }).start();
  await untilCommitted(1);
  await expect.poll(() => values(output), patiently).toEqual([1]);
});

test('slow synchronous functions leave turns to the event loop, also when a cache is flushed', async () => {
  const { input, send, application, untilCommitted } = await scene();
  await send(upTo(30));
  let [inTurn, mostInTurn] = [0, 0];
  const block = (): void => {
    if (inTurn++ === 0) setImmediate(() => (inTurn = 0));
    mostInTurn = Math.max(mostInTurn, inTurn);
    for (const endMs = performance.now() + 5; performance.now() < endMs;);
  };
  await application((b) => b.stream(input).peek(block).groupByKey().count().toStream().foreach(block)).start();
  await untilCommitted(30);
  expect(mostInTurn).toBe(1);
});

test('the listener gets each state, and await using closes the application', async () => {
  const { input, output, application } = await scene();
  const states: StreamsState[] = [];
  {
    // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
    await using app = application((b) => b.stream(input).to(output), { onStateChange: (state) => states.push(state) });
    await app.start();
  }
  expect(states).toEqual(['REBALANCING', 'RUNNING', 'PENDING_SHUTDOWN', 'NOT_RUNNING']);
});

test('close ends a start that waits for the cluster', async () => {
  const builder = new StreamsBuilder();
  builder.stream('in').to('out');
  const app = new KafkaStreams(builder.build(), {
    applicationId: 'away',
    bootstrapServers: `127.0.0.1:${await freePort()}`,
    logLevel: 'silent',
  });
  const started = app.start();
  await turn();
  await Promise.all([app.close(), started]);
  expect(app.state).toBe('NOT_RUNNING');
});

test.each(['at_least_once', 'exactly_once_v2'] as const)(
  'close says that the last commit has failed with %s',
  async (processingGuarantee) => {
    const broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0 } });
    const { bootstrapServers } = broker;
    const producer = new Producer({ bootstrapServers });
    for (const topic of ['in', 'out']) await producer.send({ topic, value: '1' });
    await producer.close();
    let seen = 0;
    const builder = new StreamsBuilder();
    builder
      .stream('in')
      .peek(() => seen++)
      .to('out');
    const errors: string[] = [];
    const logger = { debug() {}, info() {}, warn() {}, error: (...parts: unknown[]) => errors.push(JSON.stringify(parts)) };
    const app = new KafkaStreams(builder.build(), {
      applicationId: 'cut',
      bootstrapServers,
      processingGuarantee,
      commitIntervalMs: 60_000,
      logger,
    });
    await app.start();
    await expect.poll(() => seen, patiently).toBe(1);
    await broker.stop();
    expect([await app.close({ timeoutMs: 100 }), app.state], errors.join()).toEqual([false, 'NOT_RUNNING']);
    expect(errors.join()).toContain('closed without a last commit');
    // The worker ends too, and does not only lose the race.
    expect(await app.close({})).toBe(false);
  },
);
