/** What a task leaves behind when it stops, and what must not stop it. */
import { describe, expect, test } from 'vitest';
import { JoinWindows, json, keyValueStore, StreamsBuilder, text, TimeWindows } from '../src/index.js';
import { RecordCache } from '../src/state/record-cache.js';
import { CallTrace } from '../src/task/call-trace.js';
import { NodeCalls, type Call } from '../src/task/pending-calls.js';
import { runTask, skipping } from './run-task.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

function topologyOf(program: (builder: Loose) => unknown) {
  const builder = new StreamsBuilder();
  program(builder);
  return builder.build();
}

describe.each([{}, { caching: false }, { historyRetention: 100 }])('a table with %j', (options) => {
  const failing = { ...skipping(), decide: () => 'fail' as const };
  test.each([null, failing, { ...failing, rollsBack: false }])(
    'does not log the row that stops its task, with the policy %j',
    (failures) => {
      const topology = topologyOf((b) =>
        b
          .table('in', { store: 'rows', ...options })
          .groupBy((_key: string, row: string) => [row.toUpperCase(), 1])
          .count(),
      );
      const { task, pipe, written } = runTask(topology, { failures, cache: new RecordCache(1_000) });
      expect(() => {
        pipe('in', 'good', 'no', 0);
        pipe('in', 'bad', 7, 1);
        while (task.canFlush) task.flushOne();
      }).toThrow('toUpperCase');
      task.abort();
      task.close();
      expect(written('test-rows-changelog')).toEqual([['no', 0]]);
    },
  );
});

describe('a task whose records wait for a store', () => {
  // The first calls end at once.
  const QUICK = 10;
  const slow = (stream: Loose) =>
    stream.foreach((_key: string, n: number) => (n < QUICK ? undefined : new Promise(() => {})), { concurrency: 20 });
  const noting = (context: Loose) => ({
    process(record: Loose) {
      context.getStateStore('seen').put(record.key, 1);
      context.forward(record);
    },
  });
  const noted = (stream: Loose, concurrency?: number) => stream.process(noting, { stores: ['seen'], buffers: false, concurrency });
  const hourly = (stream: Loose) =>
    stream
      .groupByKey()
      .windowedBy(TimeWindows.ofSize('1h').withGrace(0))
      .max((n: number) => n, { caching: false })
      .toStream();

  test.each<[number, string, number, (stream: Loose) => unknown]>([
    [2, 'behind a processor without concurrency', 500, (stream) => slow(noted(stream))],
    [2, 'behind windows', 500, (stream) => slow(hourly(stream))],
    [20, 'behind a processor with concurrency', 500, (stream) => slow(noted(stream, 20))],
    [20, 'on another branch', 500, (stream) => [hourly(stream), slow(stream)]],
  ])('takes %i for an async function %s', (expected, _title, keys, program) => {
    const topology = topologyOf((b) => program(b.addStateStore(keyValueStore({ name: 'seen', key: text(), value: json() })).stream('in')));
    const { task, add } = runTask(topology, { failures: skipping() });
    for (let n = 0; n < 500; n++) add('in', `k${n % keys}`, n, n);
    while (task.step() || (task.canTake && task.process() !== null));
    expect(500 - QUICK - task.queues.size).toBe(expected);
  });
});

const refuse = (): never => {
  throw new Error('an unexpected value');
};

describe.each([refuse, async () => refuse()])('an error of onLateRecord (%#)', (onLate) => {
  const join = (b: Loose) => b.stream('in').join(b.stream('other'), () => 1, JoinWindows.ofTimeDifference(10).withGrace(0));
  const programs: [string, (builder: Loose) => unknown][] = [
    ['a join', join],
    ['a versioned table', (b) => b.table('in', { store: 'rows', historyRetention: 10 })],
    ['an aggregation', (b) => b.stream('in').groupByKey().windowedBy(TimeWindows.ofSize(10).withGrace(0)).count()],
  ];

  async function run(program: (builder: Loose) => unknown, handler: () => unknown) {
    const { task, pipe } = runTask(topologyOf(program), { onLate: handler });
    pipe('in', 'k', 1, 1_000);
    pipe('in', 'k', 2, 0);
    while (!task.isIdle) if (!task.step()) await task.progress();
  }

  test.each(programs)('stops %s', async (_title, program) => {
    await expect(run(program, onLate)).rejects.toThrow('an unexpected value');
  });

  test.each(programs)('does not stop %s if the handler catches it', async (_title, program) => {
    const errors: unknown[] = [];
    await run(program, async () => {
      try {
        await onLate();
      } catch (error) {
        errors.push(error);
      }
    });
    expect(errors).toHaveLength(1);
  });
});

test('a trace finds only the calls of its node, also after another one is closed', async () => {
  const node = new NodeCalls('own', 2);
  const own = new CallTrace(node);
  const other = new CallTrace(new NodeCalls('other', 2));
  const work = async () => {
    const foreign = other.current;
    other.close();
    other.close();
    await Promise.resolve();
    return [foreign, own.current];
  };
  const call = { node, work } as unknown as Call;
  expect(await own.run(call)).toEqual([undefined, call]);
  own.close();
});
