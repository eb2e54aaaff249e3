/** What a record keeps while it waits, and what it leaves behind if it is skipped. */
import { describe, expect, test } from 'vitest';
import {
  JoinWindows,
  json,
  keyValueStore,
  SerdeError,
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  Suppressed,
  text,
  TimeWindows,
  TopologyTestDriver,
} from '../src/index.js';
import { encodeOffsetMetadata, readOffsetMetadata } from '../src/runtime/offset-metadata.js';
import { Snapshot } from '../src/task/snapshot.js';
import { runTask, skipping } from './run-task.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;
type Program = (builder: Loose) => unknown;

const turn = () => new Promise((resolve) => setImmediate(resolve));
const good = (value: Loose) => {
  if (value === 'bad') throw new Error('a bad value');
  return value;
};
const write = (table: Loose) =>
  table
    .toStream({ tombstones: 'drop' })
    .selectKey(() => 'all')
    .to('out', { value: json() });
const withStore = (b: Loose, open: (store: Loose, context: Loose) => unknown, options = {}) =>
  b
    .addStateStore(keyValueStore({ name: 'own', key: text(), value: json() }))
    .stream('in')
    .process((context: Loose) => open(context.getStateStore('own'), context), { stores: ['own'], buffers: false, ...options });

function build(program: Program) {
  const builder = new StreamsBuilder();
  program(builder);
  return builder.build();
}

/** The input has the form 'value@time', or 'topic:value@time'. */
async function drive(program: Program, input: string) {
  const driver = new TopologyTestDriver(build(program), { deadLetterTopic: 'dead' });
  for (const [, topic = 'in', value, time = 0] of input.matchAll(/(?:(\w+):)?(\w+)(?:@(\d+))?/g))
    await driver.createInputTopic(topic).pipeInput('k', value, Number(time));
  const [out, dead] = ['out', 'dead'].map((topic) =>
    driver
      .createOutputTopic(topic)
      .readKeyValues()
      .map(([, value]) => value)
      .join(' '),
  );
  return { out, dead };
}

describe('a record that waits', () => {
  class Batch {
    items: string[] = [];
    text() {
      return this.items.join('');
    }
  }
  const batching = (context: Loose) => {
    const batch = new Batch();
    return {
      process(record: Loose) {
        if (batch.items.push(record.value) < 2) return;
        context.forward({ ...record, value: batch });
        batch.items.length = 0;
      },
    };
  };

  test('keeps its content and its class', async () => {
    const program: Program = (b) =>
      b
        .stream('in')
        .process(batching, { buffers: true })
        .peek(turn)
        .mapValues((batch: Batch) => batch.text())
        .to('out');
    expect((await drive(program, 'a b c d')).out).toBe('ab cd');
  });

  test('is the same object if a mapper has returned it', async () => {
    const tenant = { name: 'a' };
    const program: Program = (b) =>
      b
        .stream('in')
        .mapValues(async () => tenant)
        .mapValues(async (value: unknown) => value === tenant, { concurrency: 2 })
        .to('out');
    expect((await drive(program, 'a b')).out).toBe('true true');
  });

  test.each<(value: Loose) => unknown>([
    (v) => v.bytes.fill(0),
    (v) => v.date.setTime(9),
    (v) => v.map.get('a').pop(),
    (v) => v.set.clear(),
    (v) => delete v.self,
  ])('is safe from %s', (change) => {
    const make = () => {
      const value: Loose = {
        bytes: Buffer.from('ab'),
        date: new Date(1),
        map: new Map([['a', [1]]]),
        set: new Set([{}]),
        url: new URL('file:///'),
      };
      return Object.assign(value, { self: value });
    };
    const original = make();
    const kept = new Snapshot(original).keep(original);
    change(original);
    expect(kept).toStrictEqual(make());
  });

  test('keeps its place among the results of its input', async () => {
    const program: Program = (b) => {
      const letters = b.stream('in').flatMapValues(async (word: string) => word.split(''));
      letters
        .mapValues(async (letter: string) => letter.toUpperCase())
        .merge(letters)
        .to('out');
    };
    expect((await drive(program, 'ab')).out).toBe('A a B b');
  });
});

describe('a skipped record', () => {
  const add = (_key: string, value: string, all: string) => all + good(value);
  const join =
    (operator: string): Program =>
    (b) =>
      b
        .stream('in')
        [operator](
          b.stream('other'),
          (left: string, right: string) => good(left) + good(right),
          JoinWindows.ofTimeDifference(10).withGrace(0),
        )
        .to('out');
  const appending = (store: Loose, context: Loose) => ({
    process(record: Loose) {
      store.put('all', (store.get('all') ?? '') + record.value);
      context.forward({ ...record, value: store.get('all') + context.streamTimeMs });
      good(record.value);
    },
  });

  test.each<[string, Program, string, string]>([
    [
      'deletes no session',
      (b) =>
        write(
          b
            .stream('in')
            .groupByKey()
            .windowedBy(SessionWindows.ofInactivityGap(9).withGrace(0))
            .aggregate(() => '', add, add),
        ),
      'a@1 bad@2 b@3',
      'a ab',
    ],
    [
      'closes no window',
      (b) =>
        write(
          b
            .stream('in')
            .groupByKey()
            .windowedBy(TimeWindows.ofSize(9).withGrace(0))
            .aggregate(() => '', add),
        ),
      'a@1 bad@99 b@3',
      'a ab',
    ],
    ['leaves no write, result or time in a processor', (b) => withStore(b, appending).to('out'), 'a@1 bad@99 b@3', 'a1 ab3'],
    ['without a partner is its own dead letter', join('leftJoin'), 'bad@1 a@50 other:x@51 b@90 other:y@91', 'ax by'],
    ['is charged when a good record finds it', join('join'), 'bad a other:x other:y', 'ax ay'],
    ['is charged once for all of its pairs', join('join'), 'other:x other:y bad other:z a', 'ax ay az'],
    [
      'does not spoil the next update of its row',
      (b) =>
        write(
          b
            .table('in')
            .groupBy((_key: string, value: string) => ['all', good(value).length])
            .sum((n: number) => n),
        ),
      'a bad bb ccc',
      '1 2 3',
    ],
  ])('%s', async (_name, program, input, out) => {
    expect(await drive(program, input)).toEqual({ out, dead: 'bad' });
  });

  test('does not undo the write of a concurrent call to the same key', async () => {
    const ends: (() => void)[] = [];
    const open = (store: Loose) => ({
      async process({ value }: Loose) {
        store.put('last', value);
        await new Promise<void>((resolve) => void ends.push(resolve));
        good(value);
      },
    });
    const { task, pipe, written } = runTask(
      build((b) => withStore(b, open, { concurrency: 4 })),
      { failures: skipping() },
    );
    for (const [time, value] of ['a', 'bad', 'b', 'bad'].entries()) pipe('in', `k${time}`, value, time);
    while (task.step());
    for (const index of [2, 1, 3, 0]) ends[index]!();
    await turn();
    while (task.step());
    expect([(task.stores.get('own') as Loose).get('last'), written('test-own-changelog').join(' ')]).toEqual(['b', 'a,0 b,2']);
  });

  test('is not blamed for state that cannot be read', () => {
    const { task, pipe } = runTask(
      build((b) => b.stream('in').groupByKey().count({ store: 'counts' })),
      { failures: skipping() },
    );
    task.stores.get('counts')!.restore(Buffer.from('k'), Buffer.from('{}'), 0, []);
    expect(() => pipe('in', 'k', 1, 0)).toThrow('the state in test-counts-changelog cannot be read');
  });

  const failing = (error: Error) => ({
    value: { serializer: { serialize: () => Promise.reject(error) }, deserializer: { deserialize: () => Promise.reject(error) } },
  });
  test.each<[string, Program]>([
    ['exceeded its max capacity', (b) => b.table('in').suppress(Suppressed.untilTimeLimit(9, { maxRecords: 0, whenFull: 'fail' }))],
    ['no access to StateStore', (b) => b.stream('in').process((context: Loose) => ({ process: () => context.getStateStore('none') }))],
    ['invalid schema', (b) => b.stream('in').to('out', failing(new SerdeError('SCHEMA', 'invalid schema', { topic: 'out' })))],
    ['refused', (b) => b.stream('in', failing(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' })))],
  ])('is not blamed for "%s"', async (message, program) => {
    await expect(drive(program, 'a')).rejects.toThrow(message);
  });
});

test('an aggregator that changes its aggregate does not add a record to the sliding window after it', async () => {
  const sliding =
    (add: Loose): Program =>
    (b) =>
      write(
        b
          .stream('in')
          .groupByKey()
          .windowedBy(SlidingWindows.ofTimeDifference(10).withGrace(50))
          .aggregate(() => [], add),
      );
  const pushing = sliding((_key: string, value: string, all: string[]) => (all.push(value), all));
  expect((await drive(pushing, 'a@25 b@20')).out).toBe('a a,b b a');
});

describe('the work for one record', () => {
  const counts = (b: Loose, strategy: string) =>
    b.stream('in').groupByKey().windowedBy(TimeWindows.ofSize(10).withGrace(0)).emitStrategy(strategy).count();
  test.each<[string, Program]>([
    ['final results', (b) => write(counts(b, 'onWindowClose'))],
    ['suppress', (b) => write(counts(b, 'onWindowUpdate').suppress(Suppressed.untilWindowCloses()))],
    [
      'a left join',
      (b) =>
        b
          .stream('in')
          .leftJoin(b.stream('other'), () => 1, JoinWindows.ofTimeDifference(10).withGrace(0))
          .to('out'),
    ],
    [
      'a join with a grace period',
      (b) =>
        b
          .stream('in')
          .leftJoin(b.table('other', { store: 'other', historyRetention: 99 }), () => 1, { gracePeriod: 10 })
          .to('out'),
    ],
    [
      'flatMapValues',
      (b) =>
        b
          .stream('in')
          .flatMapValues((length: number) => Array.from({ length }, () => 1))
          .to('out'),
    ],
  ])('is sliced in %s', (_name, program) => {
    const { task, pipe, written } = runTask(build(program));
    for (let n = 0; n < 300; n++) pipe('in', `k${n}`, 0, 1);
    pipe('in', 'last', 300, 1_000);
    expect([written('out').length, task.canTake]).toEqual([65, false]);
    while (task.step());
    expect([written('out').length, task.isIdle]).toEqual([300, true]);
  });
});

describe('outside of a turn', () => {
  test('writes and results of a supplier wait for the first turn, and those of close() come before the last commit', () => {
    const open = (store: Loose, context: Loose) => {
      const note = (value: string) => (store.put('k', value), context.forward({ key: 'k', value, timestamp: 1 }));
      note('opened');
      return { process() {}, close: () => note('closed') };
    };
    const { task, written } = runTask(
      build((b) => withStore(b, open).to('out')),
      { hasTurns: true },
    );
    const values = () => [...written('test-own-changelog'), ...written('out')].map(([value]) => value);
    expect([values(), task.isSettled]).toEqual([[], false]);
    task.step();
    task.closeProcessor();
    expect([values(), task.isSettled]).toEqual([['opened', 'closed', 'opened', 'closed'], true]);
  });

  test.each([true, false])('the last commit waits for the promise of close(), until it is told not to: %s', async (ends) => {
    const close = async (store: Loose) => {
      await (ends ? turn() : new Promise(() => {}));
      store.put('k', 'closed');
    };
    const topology = build((b) => withStore(b, (store) => ({ process() {}, close: () => close(store) })));
    const { task, written } = runTask(topology, { hasTurns: true });
    task.closeProcessor();
    expect([task.isSettled, task.isAwaitingClose]).toEqual([false, true]);
    if (!ends) task.stopAwaitingClose();
    while (!task.isIdle) if (!task.step()) await task.progress();
    expect([written('test-own-changelog').map(([value]) => value), task.isSettled]).toEqual([ends ? ['closed'] : [], true]);
  });

  test('a write of close() without a commit goes nowhere, and keeps the stores from being saved', () => {
    const { task, written } = runTask(
      build((b) => withStore(b, (store) => ({ process() {}, close: () => store.put('k', 1) }))),
      { hasTurns: true },
    );
    task.close();
    expect([written('test-own-changelog'), task.isSettled]).toEqual([[], false]);
  });

  test('a processor with a store cannot serve two running tasks', () => {
    const shared = { process() {} };
    const topology = build((b) => withStore(b, () => shared));
    runTask(topology).task.close();
    runTask(topology);
    expect(() => runTask(topology, { partition: 1, taskId: '0_1' })).toThrow('returned the same processor for two tasks');
  });

  test('a processor without a store can serve two tasks', () => {
    const seen: unknown[] = [];
    const shared = { process: ({ value }: Loose) => void seen.push(value) };
    const topology = build((b) => b.stream('in').process(() => shared));
    for (const [value, { pipe }] of [runTask(topology), runTask(topology)].entries()) pipe('in', 'k', value, 0);
    expect(seen).toEqual([0, 1]);
  });

  test('a forward after the end of its record stops the task in its next turn', () => {
    let forward = () => {};
    const forgetting = (_store: Loose, context: Loose) => ({ process: (record: Loose) => void (forward = () => context.forward(record)) });
    const { task, pipe, written } = runTask(
      build((b) => withStore(b, forgetting).to('out')),
      { hasTurns: true, failures: skipping() },
    );
    pipe('in', 'k', 1, 0);
    forward();
    expect(task.isSettled).toBe(false);
    expect(() => task.step()).toThrow(/forward\(\) of .*after its record was done.*Return the promise/);
    expect(written('out')).toEqual([]);
  });
});

test('the times of operators never make the metadata of an offset too large for the broker', () => {
  const times = new Map([['counts', 5], ...Array.from({ length: 500 }, (_, n): [string, number] => [`~${1_000_000 + n}`, n])]);
  const [metadata, read] = [encodeOffsetMetadata(7, times), new Map<string, number>()];
  expect([metadata.length <= 4_096, readOffsetMetadata(metadata, read), read.get('counts'), read.size]).toEqual([true, 7, 5, 153]);
});

test('punctuators that are due together keep their order', async () => {
  const ticking = (context: Loose) => {
    for (const value of 'abc') context.schedule(10, 'stream-time', () => context.forward({ key: 'k', value }));
    return { process() {} };
  };
  expect((await drive((b) => b.stream('in').process(ticking, { buffers: false }).to('out'), 'x@1 x@11 x@21')).out).toBe(
    'a b c a b c a b c',
  );
});
