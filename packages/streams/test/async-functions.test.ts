/** Functions that return promises, in the test driver and in a task whose promises the test settles. */
import { seededRandom } from '@millrace/platform/simulated';
import { describe, expect, test } from 'vitest';
import {
  json,
  JoinWindows,
  keyValueStore,
  SessionWindows,
  StreamsBuilder,
  text,
  TimeWindows,
  TopologyTestDriver,
  type FailedRecord,
  type KeyValueStore,
  type KStream,
} from '../src/index.js';
import { runTask, skipping } from './run-task.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;
type Program = (builder: StreamsBuilder, lookUp: LookUp) => unknown;
type LookUp = (key: string, result: () => unknown) => unknown;
type Input = [topic: string, key: string, value: number, timestamp: number][];

const turn = () => new Promise((resolve) => setImmediate(resolve));

function build(describeProgram: (builder: StreamsBuilder) => unknown) {
  const builder = new StreamsBuilder();
  describeProgram(builder);
  return builder.build();
}

describe('the test driver', () => {
  test('awaits each operator', async () => {
    const seen: unknown[] = [];
    // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
    await using driver = new TopologyTestDriver(
      build((builder) => {
        const stream = builder
          .stream<string, number>('in')
          .filter(async (_key, n) => n > 0)
          .filterNot(async (_key, n) => n > 5)
          .map(async (key, n) => [`${key}!`, n])
          .flatMap(async (key, n) => [[key, n]])
          .flatMapValues(async function* (n) {
            yield n;
            yield -n;
          })
          .peek(async (_key, n) => seen.push(n))
          .mapValues(async (n) => 10 * n);
        stream.foreach(async (_key, n) => turn().then(() => seen.push(n)));
        stream
          .groupByKey()
          .count()
          .toStream()
          .mapValues(turn.bind(null))
          .foreach(() => seen.push('counted'));
        stream.to('out');
      }),
    );
    const input = driver.createInputTopic('in');
    const output = driver.createOutputTopic('out');
    const piped = input.pipeKeyValueList([0, 2, 9].map((n) => ['a', n]));
    expect(() => output.readKeyValues()).toThrow('await pipeInput()');
    await piped;
    expect(output.readKeyValues()).toEqual([
      ['a!', 20],
      ['a!', -20],
    ]);
    expect(seen.map(String).sort()).toEqual(['-2', '-20', '2', '20', 'counted', 'counted']);
  });

  test.each([1, 10])('gives an async processor with concurrency %i its store, its record and its punctuators', async (concurrency) => {
    const topology = build((builder) =>
      builder
        .addStateStore(keyValueStore({ name: 'last', key: text(), value: json() }))
        .stream('in')
        .process(
          (context) => {
            const last = context.getStateStore<KeyValueStore<string, unknown>>('last');
            context.schedule('1s', 'wall-clock-time', async (timestamp) => {
              await turn();
              context.forward({ key: 'tick', value: last.get('a'), timestamp, headers: [] });
            });
            return {
              async process(record) {
                await turn();
                last.put(record.key, record.value);
                context.forward({ ...record, value: context.recordMetadata!.offset });
              },
            };
          },
          { stores: ['last'], concurrency },
        )
        .to('out'),
    );
    // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
    await using driver = new TopologyTestDriver(topology);
    for (const time of [7, 8]) await driver.createInputTopic('in').pipeInput('a', `at ${time}`, time);
    await driver.advanceWallClockTime('1s');
    expect(driver.createOutputTopic('out').readKeyValues().join(' ')).toBe('a,0 a,1 tick,at 8');
    const changelog = driver.createOutputTopic('test-last-changelog').readRecords();
    expect(changelog.map(({ timestamp }) => timestamp)).toEqual([7, 8]);
  });

  test('rejects with the place of the record', async () => {
    const driver = new TopologyTestDriver(build((builder) => builder.stream('in').foreach(() => Promise.reject(new Error('no stock')))));
    await expect(driver.createInputTopic('in').pipeInput('a', 1)).rejects.toThrow('topic in, partition 0, offset 0: no stock');
  });

  test('passes nothing but key and value to a synchronous function', () => {
    const seen: unknown[] = [];
    const driver = new TopologyTestDriver(build((builder) => builder.stream('in').peek((...all) => seen.push(all))));
    driver.createInputTopic('in').pipeInput('a', 1);
    expect(seen).toEqual([['a', 1]]);
  });

  const later = async () => 1;
  const groups = (b: Loose) => b.stream('in').groupByKey();
  test.each<[string, (builder: Loose) => unknown]>([
    ['selectKey()', (b) => b.stream('in').selectKey(later)],
    ['groupBy()', (b) => b.stream('in').groupBy(later)],
    ['branch()', (b) => b.stream('in').split().branch(later)],
    ['to()', (b) => b.stream('in').to(later)],
    ['the partitioner', (b) => b.stream('in').to('out', { partitioner: later })],
    ['the timestampExtractor', (b) => b.stream('in', { timestampExtractor: later }).to('out')],
    ['flatMapValues()', (b) => b.stream('in').flatMapValues(() => [later()])],
    ['map()', (b) => b.stream('in').map((key: string) => [key, later()])],
    ['aggregate(): the initializer', (b) => groups(b).aggregate(later, () => 1)],
    [
      'aggregate(): the aggregator',
      (b) =>
        groups(b)
          .windowedBy(TimeWindows.ofSize(5).withGrace(0))
          .aggregate(() => 1, later),
    ],
    [
      'aggregate(): the merger',
      (b) =>
        groups(b)
          .windowedBy(SessionWindows.ofInactivityGap(5).withGrace(0))
          .aggregate(
            () => 1,
            () => 1,
            later,
          ),
    ],
    [
      'aggregate(): the aggregator',
      (b) =>
        groups(b)
          .cogroup(later)
          .aggregate(() => 1),
    ],
    ['reduce()', (b) => groups(b).reduce(later)],
    ['sum()', (b) => groups(b).sum(later)],
    ['leftJoin(): the joiner', (b) => b.stream('in').leftJoin(b.table('other'), later)],
    ['join(): the function that selects', (b) => b.stream('in').join(b.globalTable('other'), later, () => 1)],
    ['join(): the joiner', (b) => b.stream('in').join(b.stream('in'), later, JoinWindows.ofTimeDifference(5).withGrace(0))],
    ['outerJoin(): the joiner', (b) => b.table('in').outerJoin(b.table('other'), later)],
    ['join(): the function that selects', (b) => b.table('in').join(b.table('other'), later, () => 1)],
    ['filter() of a table', (b) => b.table('in').filter(later)],
    ['mapValues() of a table', (b) => b.table('in').mapValues(later)],
    ['transformValues()', (b) => b.table('in').transformValues(() => later)],
    ['groupBy() of a table', (b) => b.table('in').groupBy(later)],
    [
      'reduce() of a table',
      (b) =>
        b
          .table('in')
          .groupBy((key: string, value: number) => [key, value])
          .reduce(later, later),
    ],
  ])('refuses a promise in %s', (operator, describeProgram) => {
    const input = new TopologyTestDriver(build(describeProgram)).createInputTopic('in');
    const piping = () => [1, 2].map((n) => input.pipeInput('a', n));
    expect(piping).toThrow(new RegExp(`${operator.replace(/[()]/g, '\\$&')}.* promise`));
  });
});

/** Runs all records, and settles the promises of `lookUp` in a random order. Without a seed, `lookUp` returns at once. */
async function runRandomly(describeProgram: Program, input: Input, seed: number | null, options = {}) {
  const random = seededRandom(seed ?? 0);
  const open: { key: string; resolve: () => void }[] = [];
  let mostAtOnce = 0;
  const lookUp: LookUp = (key, result) => {
    if (seed === null || random.below(5) === 0) return result();
    if (open.some((call) => call.key === key)) throw new Error(`two calls for ${key} at once`);
    return new Promise<void>((resolve) => void open.push({ key, resolve })).then(result);
  };
  const running = runTask(
    build((builder) => describeProgram(builder, lookUp)),
    options,
  );
  const { task } = running;
  for (const record of input) running.add(...record);
  while (task.queues.size > 0 || !task.isIdle) {
    do task.punctuateStreamTime();
    while (task.step() || (task.canTake && task.process() !== null));
    mostAtOnce = Math.max(mostAtOnce, open.length);
    open.splice(random.below(Math.max(1, open.length)), 1)[0]?.resolve();
    for (let tick = 0; tick < 5; tick++) await Promise.resolve();
  }
  return { written: running.written('out'), mostAtOnce };
}

describe('with several records at once', () => {
  const options = { concurrency: 10 };
  const inputOf = (seed: number, topics: string[]): Input => {
    const random = seededRandom(seed);
    return Array.from({ length: 200 }, (_, n) => [topics[random.below(topics.length)]!, `k${random.below(30)}`, n, n]);
  };
  const doubled = (stream: KStream<string, number>, lookUp: LookUp, name = '') =>
    stream.mapValues((n, key) => lookUp(name + key, () => 2 * n) as number, options);

  test.each<[string, string[], Program]>([
    ['a lookup', ['in'], (b, lookUp) => doubled(b.stream<string, number>('in'), lookUp).to('out')],
    [
      'a join with a table after a lookup',
      ['in', 'rates'],
      (b, lookUp) =>
        doubled(b.stream<string, number>('in'), lookUp)
          .leftJoin(b.table('rates'), (n, rate) => [n, rate])
          .to('out'),
    ],
    [
      'a join of two streams with lookups',
      ['in', 'other'],
      (b, lookUp) =>
        doubled(b.stream<string, number>('in'), lookUp)
          .join(b.stream('other'), (left, right) => [left, right], JoinWindows.ofTimeDifference(40).withGrace(0))
          .to('out'),
    ],
    [
      'a branch that passes the lookup by',
      ['in'],
      (b, lookUp) =>
        b
          .stream<string, number>('in')
          .split()
          .branch((_key, n) => n % 3 > 0, { to: (branch) => doubled(branch, lookUp).to('out') })
          .defaultBranch({ to: (branch) => branch.to('out') }),
    ],
    [
      'a processor with a store and a punctuator',
      ['in'],
      (b, lookUp) =>
        b
          .addStateStore(keyValueStore({ name: 'sums', key: text(), value: json() }))
          .stream<string, number>('in')
          .process(
            (context) => {
              const sums = context.getStateStore<KeyValueStore<string, number>>('sums');
              context.schedule(50, 'stream-time', (timestamp) =>
                context.forward({ key: 'all', value: [...sums.all()], timestamp, headers: [] }),
              );
              return {
                process: (record) => {
                  const sum = (sums.get(record.key) ?? 0) + record.value;
                  context.forward(record);
                  return lookUp(record.key, () => {
                    sums.put(record.key, sum);
                    context.forward({ ...record, value: [sum, context.recordMetadata!.offset] });
                  });
                },
              };
            },
            { stores: ['sums'], ...options },
          )
          .to('out'),
    ],
  ])('%s gives the results of the synchronous program', async (_name, topics, describeProgram) => {
    for (let seed = 1; seed <= 10; seed++) {
      const input = inputOf(seed, topics);
      const expected = await runRandomly(describeProgram, input, null);
      const { written, mostAtOnce } = await runRandomly(describeProgram, input, seed);
      expect(written).toEqual(expected.written);
      expect([written.length > 20, mostAtOnce]).toEqual([true, 10]);
    }
  });

  test('two lookups after each other both work on several records', async () => {
    const program: Program = (b, lookUp) => doubled(doubled(b.stream<string, number>('in'), lookUp), lookUp, 'second ').to('out');
    const input = inputOf(1, ['in']);
    const { written, mostAtOnce } = await runRandomly(program, input, 1);
    expect(written).toEqual(input.map(([, , n]) => [4 * n, n]));
    expect(mostAtOnce).toBeGreaterThan(10);
  });

  test('a rejection skips only its own record, and the handler gets its input', async () => {
    const failed: string[] = [];
    const fail = (n: number) => {
      if (n % 50 === 7) throw new Error(`not ${n}`);
      return n;
    };
    const program: Program = (b, lookUp) =>
      b
        .stream<string, number>('in')
        .mapValues((n, key) => lookUp(key, () => fail(n)), options)
        .to('out');
    const onFailed = ({ offset, value, error }: FailedRecord) => failed.push(`${offset} ${String(value)} ${error.message}`) > 0;
    const { written } = await runRandomly(program, inputOf(1, ['in']), 1, { failures: skipping(onFailed) });
    expect(written.length).toBe(196);
    expect(failed).toEqual([7, 57, 107, 157].map((n) => `${n} ${n} not ${n}`));
  });
});

test('without the option, a call begins when the one before has ended', async () => {
  const program: Program = (b, lookUp) =>
    b
      .stream('in')
      .mapValues((n, key) => lookUp(key, () => n))
      .to('out');
  const input: Input = [0, 1, 2, 3, 4].map((n) => ['in', `k${n}`, n, n]);
  expect(await runRandomly(program, input, 1)).toEqual({ written: input.map(([, , n]) => [n, n]), mostAtOnce: 1 });
});
