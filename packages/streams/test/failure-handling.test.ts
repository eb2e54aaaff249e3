/** What `onFailedRecord` gets, and what a dead letter contains. */
import { describe, expect, test } from 'vitest';
import {
  json,
  keyValueStore,
  SessionWindows,
  StreamsBuilder,
  Suppressed,
  text,
  TimeWindows,
  TopologyTestDriver,
  type FailedAttempt,
  type TestDriverOptions,
} from '../src/index.js';
import { runTask } from './run-task.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

function build(program: (builder: Loose) => unknown) {
  const builder = new StreamsBuilder().addStateStore(keyValueStore({ name: 'own', key: text(), value: json() }));
  program(builder);
  return builder.build();
}

function fail(): never {
  throw new Error('it has failed');
}

async function drive(program: (builder: Loose) => unknown, options: TestDriverOptions, headers: Loose[] = []) {
  const driver = new TopologyTestDriver(build(program), options);
  await driver.createInputTopic('in').pipeInput('k', 'v', 5, headers);
  return driver;
}

describe("'retry'", () => {
  const failingTwice = () => {
    let calls = 0;
    return (value: unknown) => (calls++ < 2 ? fail() : value);
  };
  const flakySerde = (part: 'serializer' | 'deserializer', flaky: Loose) => {
    const { serializer, deserializer } = json();
    const serialize = (topic: string, value: unknown) => serializer.serialize(topic, part === 'serializer' ? flaky(value) : value);
    const deserialize = (topic: string, bytes: Loose) => deserializer.deserialize(topic, part === 'deserializer' ? flaky(bytes) : bytes);
    return { value: { serializer: { serialize }, deserializer: { deserialize } } };
  };
  const lookingUp = (flaky: Loose) => (context: Loose) => ({
    async process(record: Loose) {
      context.getStateStore('own').put(record.key, await flaky(record.value));
      context.forward(record);
    },
  });
  const first = (flaky: Loose) => (_key: string, value: string) => flaky(value);

  describe.each([undefined, 'dead'])('with deadLetterTopic=%s', (deadLetterTopic) => {
    test.each<[string, (builder: Loose, flaky: Loose) => Loose]>([
      ['a deserializer', (b, flaky) => b.stream('in', flakySerde('deserializer', flaky)).to('out')],
      ['a serializer', (b, flaky) => b.stream('in').to('out', flakySerde('serializer', flaky))],
      [
        'a processor',
        (b, flaky) =>
          b
            .stream('in')
            .process(lookingUp(flaky), { stores: ['own'], buffers: false })
            .to('out'),
      ],
      ['an aggregator', (b, flaky) => b.stream('in').groupByKey().aggregate(String, first(flaky)).toStream().to('out')],
    ])('repeats %s, and counts its attempts', async (_name, program) => {
      const seen: string[] = [];
      const onFailedRecord = ({ attempts, canRetry, offset }: FailedAttempt) => {
        seen.push(`${offset} ${attempts} ${canRetry}`);
        return 'retry' as const;
      };
      const driver = await drive((b) => program(b, failingTwice()), { onFailedRecord, deadLetterTopic });
      expect([driver.createOutputTopic('out').readKeyValues(), seen]).toEqual([[['k', 'v']], ['0 1 true', '0 2 true']]);
    });

    test.each<[string, (context: Loose, record: Loose) => void]>([
      ['written', (context) => context.getStateStore('own').put('k', 1)],
      ['forwarded', (context, record) => context.forward(record)],
    ])('stops the application if the processor has %s something', async (_name, effect) => {
      for (const waits of [false, true]) {
        const failing = (context: Loose) => ({
          async process(record: Loose) {
            if (waits) await Promise.resolve();
            effect(context, record);
            fail();
          },
        });
        const driven = drive((b) => b.stream('in').process(failing, { stores: ['own'] }), {
          onFailedRecord: () => 'retry',
          deadLetterTopic,
        });
        await expect(driven).rejects.toThrow(/cannot be called again.*it has failed/);
      }
    });

    test('stops the application if the processor buffers, and gives that as the reason', async () => {
      const program = (b: Loose) => b.stream('in').process(() => ({ process: fail }), { buffers: true });
      const driven = drive(program, { onFailedRecord: () => 'retry', deadLetterTopic });
      await expect(driven).rejects.toThrow(/cannot be called again.*buffers: true.*it has failed/);
    });
  });
});

describe('a dead letter', () => {
  const lettersOf = (driver: TopologyTestDriver) =>
    driver
      .createOutputTopic('dead')
      .readRecords()
      .map(({ key, value, headers }) => {
        const texts = (name: string) =>
          headers.filter((header) => header.key === `__streams.errors.${name}`).map((header) => String(header.value));
        return `${key}=${String(value)} at ${texts('offset').join()}, replayable: ${texts('replayable').join()}`;
      });
  const latest = (grouped: Loose) => grouped.aggregate(String, (_key: string, value: string) => `${value}!`);
  const groups = (b: Loose) => b.stream('in').groupByKey();
  const shout = (_key: string, value: string) => `${value}!`;
  const ticking = (context: Loose) => {
    context.schedule(1, 'stream-time', () => context.forward({ key: 'k', value: 'v!' }));
    return { process() {} };
  };

  test.each<[string, (builder: Loose) => Loose]>([
    ['a cached table', (b) => latest(groups(b)).toStream()],
    ['cached windows', (b) => latest(groups(b).windowedBy(TimeWindows.ofSize(9).withGrace(0))).toStream()],
    [
      'cached sessions',
      (b) => groups(b).windowedBy(SessionWindows.ofInactivityGap(9).withGrace(0)).aggregate(String, shout, shout).toStream(),
    ],
    ['suppress', (b) => latest(groups(b)).suppress(Suppressed.untilTimeLimit(0)).toStream()],
    ['a punctuator', (b) => b.stream('in').process(ticking, { buffers: false })],
  ])('has the row after %s', async (_name, program) => {
    const driver = await drive((b) => program(b).foreach(fail), { deadLetterTopic: 'dead' });
    expect(lettersOf(driver)).toEqual(['k=v! at -1, replayable: false']);
  });

  test('says only once whether it can be replayed', async () => {
    const stale = [{ key: '__streams.errors.replayable', value: Buffer.from('false') }];
    const driver = await drive((b) => b.stream('in').foreach(fail), { deadLetterTopic: 'dead' }, stale);
    expect(lettersOf(driver)).toEqual(['k=v at 0, replayable: true']);
  });
});

describe('an object with which several records wait', () => {
  async function run(resultsOf: (n: number) => Iterable<unknown>, read = (row: Loose) => row.n) {
    const [warnings, seen]: [string[], number[]] = [[], []];
    const topology = build((b) =>
      b
        .stream('in')
        .flatMapValues(resultsOf)
        .foreach(async (_key: string, row: Loose) => void seen.push(read(await Promise.resolve(row)))),
    );
    const { task, pipe } = runTask(topology, { onMistake: (message) => warnings.push(message) });
    for (const n of [1, 2, 3]) {
      pipe('in', 'k', n, 0);
      task.step();
      if (n === 2) await task.progress();
    }
    while (!task.isIdle) if (!task.step()) await task.progress();
    return { warnings, seen };
  }
  const warnings = [expect.stringContaining('two records wait with the same object')];

  test('stops the task if a mapper changes it, and a new object gives the right results', async () => {
    const reused = { n: 0 };
    await expect(run((n) => [Object.assign(reused, { n })])).rejects.toThrow('return a new object');
    expect(await run((n) => [{ ...reused, n }])).toEqual({ warnings: [], seen: [1, 2, 3] });
  });

  test('stops the task if a generator changes it', async () => {
    function* pages() {
      for (const row = { n: 1 }; row.n <= 2; row.n++) yield row;
    }
    await expect(run(pages)).rejects.toThrow('return a new object');
  });

  test('gets one warning if it stays the same', async () => {
    const constant = { n: 7 };
    expect(await run(() => [constant])).toEqual({ warnings, seen: [7, 7, 7] });
  });

  test('can be changed by the async function itself', async () => {
    const account = { n: 0 };
    const spend = (row: Loose) => ++row.n;
    expect(await run(() => [account], spend)).toEqual({ warnings, seen: [1, 2, 3] });
  });
});

test('an async generator that yields an object with private fields twice gets one warning', async () => {
  const warnings: string[] = [];
  async function* twice() {
    const reused = new AbortController();
    yield reused;
    yield reused;
  }
  const { task, pipe } = runTask(
    build((b) => b.stream('in').flatMapValues(twice)),
    { onMistake: (message) => warnings.push(message) },
  );
  for (const time of [1, 2]) pipe('in', 'k', 1, time);
  while (!task.isIdle) if (!task.step()) await task.progress();
  expect(warnings).toEqual([expect.stringContaining('yielded the same object twice')]);
});

test('each result of an async generator has the content with which it was yielded', async () => {
  async function* pages() {
    const reused = { page: 1 };
    yield reused;
    reused.page = 2;
    yield reused;
  }
  const driver = await drive((b) => b.stream('in').flatMapValues(pages).to('out'), {});
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([
    ['k', { page: 1 }],
    ['k', { page: 2 }],
  ]);
});

test('a later branch must not change the argument of an async function, but can return a copy', async () => {
  const program = (masked: Loose) => (b: Loose) => {
    const orders = b.stream('in').mapValues(() => ({ card: 7 }));
    orders.mapValues(async (order: Loose) => (await Promise.resolve(order)).card).to('out');
    orders.mapValues(masked).to('masked');
  };
  const changing = program((order: Loose) => Object.assign(order, { card: 0 }));
  await expect(drive(changing, { deadLetterTopic: 'dead' })).rejects.toThrow('return a changed copy');
  const driver = await drive(
    program((order: Loose) => ({ ...order, card: 0 })),
    {},
  );
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([['k', 7]]);
});

async function finish(topology: Loose): Promise<void> {
  const { task, pipe } = runTask(topology);
  pipe('in', 'k', 1, 1);
  while (!task.isIdle) if (!task.step()) await task.progress();
}

const mask = (_key: string, order: Loose) => Object.assign(order, { card: 0 });

test.each([mask, async (key: string, order: Loose) => mask(key, order)])(
  'a later branch that changes the value of an async function stops the task (%#)',
  async (change) => {
    const topology = build((b) => {
      const orders = b.stream('in').mapValues(() => ({ card: 7 }));
      orders.foreach(async () => await new Promise((resolve) => setImmediate(resolve)));
      orders.foreach(change);
    });
    await expect(finish(topology)).rejects.toThrow('an async function and a later branch');
  },
);

test('an async function may change an object that no other branch has', async () => {
  const later = async (order: Loose) => mask('k', await soon(order));
  const program = (b: Loose) => {
    const orders = b.stream('in').mapValues(() => ({ card: 7 }));
    orders
      .mapValues((order: Loose) => ({ ...order }))
      .mapValues(later)
      .to('out');
    orders.to('copy');
    const branches = b
      .stream('in')
      .mapValues(() => ({ card: 7 }))
      .split();
    branches
      .branch(() => true, { to: (stream: Loose) => stream.mapValues(later).to('out') })
      .defaultBranch({ to: (stream: Loose) => stream.to('copy') });
  };
  const driver = await drive(program, {});
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([
    ['k', { card: 0 }],
    ['k', { card: 0 }],
  ]);
});

class Card {
  #digits = 7;
  mask() {
    this.#digits = 0;
    return this.#digits;
  }
}

test.each([
  ['a value with private fields', () => new Card(), 1],
  ['a member with private fields', () => ({ card: new Card() }), 1],
  ['a frozen value', () => Object.freeze(new Card()), 0],
  ['a frozen member', () => ({ card: Object.freeze(new Card()) }), 0],
])('warns once of a part that an async function shares with a later branch, if it hides changes: %s', async (_, create, count) => {
  const warnings: string[] = [];
  const topology = build((b) => {
    const orders = b.stream('in').mapValues(create);
    orders.foreach(async () => {});
    orders.foreach(() => {});
  });
  const { task, pipe } = runTask(topology, { onMistake: (message) => warnings.push(message) });
  for (const time of [1, 2]) pipe('in', 'k', 1, time);
  while (!task.isIdle) if (!task.step()) await task.progress();
  expect(warnings).toEqual(Array(count).fill(expect.stringContaining('private fields')));
});

const soon = (value?: unknown) => new Promise((resolve) => setImmediate(resolve, value));
const waitingJson = { ...json(), serializer: { serialize: (...given) => soon().then(() => json().serializer.serialize(...given)) } };

test.each([
  ['a function that is not declared async', (orders: Loose) => orders.foreach(() => soon())],
  ['a serializer that waits', (orders: Loose) => orders.to('out', { value: waitingJson })],
])('stops if a later branch changes the value of %s', async (_, firstBranch) => {
  const topology = build((b) => {
    const orders = b.stream('in').mapValues(() => ({ card: 7 }));
    firstBranch(orders);
    orders.foreach(mask);
  });
  await expect(finish(topology)).rejects.toThrow('an async function and a later branch');
});

test('a lazy query runs once although a later branch has its value', async () => {
  let runs = 0;
  // oxlint-disable-next-line unicorn/no-thenable
  const query = { then: (resolve) => resolve(++runs) };
  const program = (b: Loose) => {
    const orders = b.stream('in');
    orders.mapValues(() => query).to('out');
    orders.to('copy');
  };
  await drive(program, {});
  expect(runs).toBe(1);
});

test('buffers must be true or false', () => {
  expect(() => build((b) => b.stream('in').process(() => ({ process() {} }), { buffers: 'no' }))).toThrow('expected true or false');
});
