/** The spans that the option `instrumentation` sees for each way of reading. */
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerRecord } from '../src/index.js';
import { consumerStream } from '../src/node-streams.js';
import { GroupWorld } from './group-world.js';

type Reader = (consumer: Consumer, work: (record: ConsumerRecord) => void) => Promise<unknown>;

const eachInItsOwn = ['begin 0', 'work 0', 'end 0', 'begin 1', 'work 1', 'end 1'];

test.each<[string, Reader, string[]]>([
  ['eachMessage', (consumer, work) => consumer.run({ eachMessage: ({ message }) => work(message) }), eachInItsOwn],
  [
    'poll',
    async (consumer, work) => {
      for (const record of await consumer.poll({ timeoutMs: 5_000 })) work(record);
    },
    ['begin 0,1', 'work 0', 'work 1', 'end 0,1'],
  ],
  [
    'for await',
    async (consumer, work) => {
      for await (const record of consumer) work(record);
    },
    eachInItsOwn,
  ],
  [
    'a stream whose writable fails',
    (consumer, work) => {
      const write = (record: ConsumerRecord, _: unknown, done: (error: Error | null) => void): void => {
        work(record);
        done(record.offset === 1 ? new Error('full') : null);
      };
      return pipeline(consumerStream(consumer), new Writable({ objectMode: true, write })).catch(() => {});
    },
    ['begin 0', 'work 0', 'end 0', 'begin 1', 'work 1', 'full 1'],
  ],
])('%s has its work inside of spans', async (name, read, expected) => {
  const world = new GroupWorld(1, 1);
  world.end = 2;
  const events: string[] = [];
  const process = async (records: ConsumerRecord[], _: unknown, run: () => Promise<unknown>): Promise<void> => {
    const offsets = records.map(({ offset }) => offset).join();
    events.push(`begin ${offsets}`);
    const outcome = await run().then(
      () => 'end',
      (error: Error) => error.message,
    );
    events.push(`${outcome} ${offsets}`);
  };
  const consumer = world.consumer({ instrumentation: { process, send: () => null, received() {} } as never });
  consumer.subscribe('t');
  await world.run(() =>
    Promise.all([read(consumer, ({ offset }) => events.push(`work ${offset}`)), world.wait(2_000).then(() => consumer.close())]),
  );
  // The next span can begin before a tracer has seen the end of the last one.
  const byRecord = (event: string): string => (name === 'poll' ? '' : event.at(-1)!);
  expect(events.toSorted((left, right) => byRecord(left).localeCompare(byRecord(right)))).toEqual(expected);
});

test('logs an error of the instrumentation, and still returns the records', async () => {
  const world = new GroupWorld(1, 1);
  world.end = 2;
  const errors: unknown[] = [];
  const logger = { debug() {}, info() {}, warn() {}, error: (...line: unknown[]) => void errors.push(line) };
  const error = new Error('no tracer');
  const instrumentation = { process: () => Promise.reject(error), send: () => null, received() {} } as never;
  const consumer = world.consumer({ logger, instrumentation });
  consumer.subscribe('t');
  await world.run(async () => {
    expect((await consumer.poll({ timeoutMs: 5_000 })).records).toHaveLength(2);
    await consumer.close();
  });
  expect(errors).toMatchObject([['instrumentation.process failed', { error }]]);
});
