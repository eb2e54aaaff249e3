/** What a run does when a poll, a commit or a retry topic fails. */
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions, DeadLetterRecord, RunOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';

type Code = keyof typeof ErrorCode;

function subscribed(options: Partial<ConsumerOptions> = {}) {
  const world = new GroupWorld(1, 1);
  world.end = 1;
  const logged: string[] = [];
  const log = (message: string): void => void logged.push(message);
  const logger = { debug() {}, info() {}, warn: log, error: log };
  const consumer = world.consumer({ logger, enableAutoCommit: false, isolationLevel: 'read_committed', ...options });
  consumer.subscribe('t');
  const run = (given: RunOptions): Promise<void> =>
    world.run(async () => {
      try {
        return await Promise.race([consumer.run(given), world.wait(2_000)]);
      } finally {
        await consumer.close();
      }
    });
  return { world, consumer, logged, run };
}

test.each([undefined, new AbortController().signal])('rejects with the error of a poll, with the signal %s', async (signal) => {
  const { world, run } = subscribed();
  world.damaged.add(0);
  await expect(run({ eachMessage() {}, signal })).rejects.toMatchObject({ name: 'CORRUPT_MESSAGE' });
});

test.each<[Code, number, string, number[]]>([
  ['REBALANCE_IN_PROGRESS', 1, 'committed', [1, 7]],
  ['REBALANCE_IN_PROGRESS', Infinity, 'REBALANCE_IN_PROGRESS', []],
  ['UNKNOWN_MEMBER_ID', 1, 'UNKNOWN_MEMBER_ID', []],
  ['GROUP_AUTHORIZATION_FAILED', 1, 'GROUP_AUTHORIZATION_FAILED', []],
])('the commit of a handler that gets %s %d times ends as %s', async (code, times, expected, offsets) => {
  const { world, consumer, run } = subscribed({ defaultApiTimeoutMs: 400 });
  world.fate = () => (times-- > 0 ? ErrorCode[code] : 0);
  let outcome: Promise<string> | undefined;
  const commit = (): Promise<void> => consumer.commit([1, 7].map((offset, partition) => ({ topic: 't', partition, offset })));
  await run({
    eachMessage: () =>
      (outcome ??= commit().then(
        () => 'committed',
        (error: Error) => error.name,
      )),
  });
  expect(await outcome).toBe(expected);
  expect(world.commits.map(({ offset }) => offset)).toEqual(offsets);
});

/** Sends offsets as the real producer does, through the consumer's fence. */
function producerWith(send: (generation: number, offset: number) => unknown): never {
  const transaction = {
    send() {},
    sendBatch() {},
    commit() {},
    sendOffsets: (source) => source.asHandlerMember()(async ({ generation }, [{ offset }]) => send(generation, offset)),
  };
  return { transaction: (work) => work(transaction) } as never;
}

test.each<[Code, number, number[]]>([
  ['REBALANCE_IN_PROGRESS', 1, [1, 1]],
  ['ILLEGAL_GENERATION', 2, [1, 2]],
  ['UNKNOWN_SERVER_ERROR', 2, [1, 1]],
])('offsets of a transaction that get %s take %i calls, in the generations %j', async (code, expectedCalls, expected) => {
  const generations: number[] = [];
  const transaction = producerWith((generation, offset) => {
    if (offset === 1 && generations.push(generation) === 1) throw new KafkaError(ErrorCode[code]);
  });
  let calls = 0;
  await subscribed().run({ transaction, eachMessage: () => calls++, stopTimeoutMs: 100 });
  expect({ calls, generations }).toEqual({ calls: expectedCalls, generations: expected });
});

test.each<[string, Error | null, number[], string[], boolean]>([
  ['once', null, [1], [], false],
  ['again after a failure', new Error('down'), [1, 1], ['offsets could not be committed'], false],
  ['and fails with a fatal error', Object.assign(new KafkaError(ErrorCode.PRODUCER_FENCED), { isFatal: true }), [1, 1], [], true],
])('commits the latest offset at which it begins in a transaction %s', async (_, error, expected, warnings, fails) => {
  const { run, logged } = subscribed({ autoOffsetReset: 'latest', autoCommitIntervalMs: 100 });
  const offsets: number[] = [];
  const transaction = producerWith((_generation, offset) => {
    if (offsets.push(offset) === 1 && error !== null) throw error;
  });
  expect(await run({ transaction, eachMessage() {} }).catch((thrown: unknown) => thrown)).toBe(fails ? error : undefined);
  expect({ offsets, logged }).toEqual({ offsets: expected, logged: warnings });
});

test.each([
  [0, 'later', 'processing a record failed, writing it to a retry topic'],
  [1, 'later', 'a record was too large for its retry topic, and lacks headers'],
  [5, 'dead', 'a record could not be processed, writing it to the dead-letter topic'],
  [6, 'dead', 'a dead letter was too large, and is written in part'],
])('a failed record whose first %i forms are too large goes to the topic %s', async (refusals, expected, lastLine) => {
  const { run, logged } = subscribed();
  const written: string[] = [];
  const producer = async ({ topic }: DeadLetterRecord): Promise<void> => {
    if (refusals-- > 0) throw new KafkaError(ErrorCode.MESSAGE_TOO_LARGE);
    written.push(topic);
  };
  await run({
    eachMessage: () => Promise.reject(new Error('down')),
    retryTopics: [{ topic: 'later', delayMs: 1 }],
    deadLetter: { topic: 'dead', producer },
  });
  expect(written).toEqual([expected]);
  expect(logged.at(-1)).toBe(lastLine);
});

test.each([
  [5, []],
  [6, ['RECORD_STUCK']],
])('after %i failures of a record, health reports %j', async (failures, expected) => {
  const { consumer, run } = subscribed();
  let codes: unknown;
  const eachMessage = async ({ attempt }): Promise<void> => {
    if (attempt <= failures) throw new Error('down');
    codes = (await consumer.health()).problemCodes;
  };
  await run({ eachMessage, retries: 9, retryBackoffMs: 1 });
  expect(codes).toEqual(expected);
});

test.each<[string, (consumer: Consumer) => unknown, number[]]>([
  ['goes on after it', () => {}, [1]],
  ['is ended by another stop', (consumer) => consumer.stop(), []],
  ['is ended by close', (consumer) => consumer.close(), []],
])('a run that begins during a stop %s', async (_, interrupt, expected) => {
  const { world, consumer } = subscribed();
  world.end = 2;
  const seen: number[] = [];
  await world.run(async () => {
    void consumer.run({ eachMessage: () => world.wait(500) });
    await world.wait(300);
    void consumer.stop();
    const second = consumer.run({ eachMessage: ({ message }) => seen.push(message.offset) });
    await Promise.all([interrupt(consumer), second, world.wait(1_500).then(() => consumer.close())]);
  });
  expect(seen).toEqual(expected);
});

test.each<[string, (consumer: Consumer) => unknown]>([
  ['the previous poll has not ended', (consumer) => Promise.all([consumer.poll(), consumer.poll()])],
  [
    'run with retryTopics needs topics by name',
    (consumer) => {
      void consumer.run({
        eachMessage() {},
        retryTopics: [{ topic: 'later', delayMs: 1 }],
        deadLetter: { topic: 'dead', async producer() {} },
      });
      consumer.subscribe({ pattern: /t/ });
    },
  ],
  [
    'partitions are chosen with assign',
    async (consumer) => {
      await consumer.unsubscribe();
      consumer.assign([]);
      consumer.subscribe('t');
    },
  ],
  [
    'for await: this consumer processes records with run',
    async (consumer) => {
      const loop = consumer.records();
      await loop.next();
      void consumer.run({ eachMessage() {} });
      await loop.next();
    },
  ],
])('refuses a second way of reading: %s', async (message, call) => {
  const { world, consumer } = subscribed();
  await world.run(async () => {
    await expect(async () => call(consumer)).rejects.toThrow(message);
    await consumer.close();
  });
});
