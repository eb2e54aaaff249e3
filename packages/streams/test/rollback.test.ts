/** A skipped record is rolled back in all operators of its task. */
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { describe, expect, test } from 'vitest';
import { bytes, json, keyValueStore, StreamsBuilder, text, TimeWindows } from '../src/index.js';
import { runTask, skipping } from './run-task.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

const turn = () => new Promise((resolve) => setImmediate(resolve));
const good = (value: unknown) => {
  if (value === 'bad') throw new Error('a bad value');
  return value;
};
const strictJson = {
  ...json(),
  serializer: { serialize: (topic: string, value: unknown) => json().serializer.serialize(topic, good(value)) },
};

/** Passes on the first record of each key. */
const deduplicating = (context: Loose) => ({
  process(record: Loose) {
    if (context.getStateStore('seen').putIfAbsent(record.key, record.value) === null) context.forward(record);
  },
});
const deduplicated = (stream: Loose, options = {}) => stream.processValues(deduplicating, { stores: ['seen'], buffers: false, ...options });

function run(program: (stream: Loose) => unknown, options = {}) {
  const builder = new StreamsBuilder().addStateStore(keyValueStore({ name: 'seen', key: text(), value: json() }));
  program(builder.stream('in'));
  const failed: string[] = [];
  const warnings: string[] = [];
  const replayable: boolean[] = [];
  const running = runTask(builder.build(), {
    failures: skipping(({ offset, value, isReplayable }) => {
      failed.push(`${offset} ${String(value)}`);
      replayable.push(isReplayable);
    }),
    onMistake: (message) => warnings.push(message),
    ...options,
  });
  const { task } = running;
  const work = () => {
    while (task.step() || (task.canTake && task.process() !== null));
  };
  /** The input has the form 'key=value', or 'key=value@time'. */
  const feed = async (input: string) => {
    for (const [, key, value, time = 0] of input.matchAll(/(\w+)=(\w+)(?:@(\d+))?/g)) running.add('in', key!, value, Number(time));
    for (work(); !task.isIdle; work()) await task.progress();
  };
  return {
    ...running,
    failed,
    replayable,
    warnings,
    work,
    feed,
    values: (topic: string) => running.written(topic).map(([value]) => value),
  };
}

test.each<[string, (stream: Loose) => unknown]>([
  ['a later operator', (s) => deduplicated(s).mapValues(good).to('out')],
  [
    'a later async operator',
    (s) =>
      deduplicated(s)
        .mapValues((value: string) => turn().then(() => good(value)), { concurrency: 9 })
        .to('out'),
  ],
  ['the serializer of a sink', (s) => deduplicated(s).to('out', { value: strictJson })],
  ['two other branches', (s) => [deduplicated(s).to('out'), s.mapValues(async (value: string) => good(value)), s.mapValues(good)]],
])('a processor forgets a record that fails in %s', async (_name, program) => {
  const { feed, values, failed } = run(program);
  await feed('k=bad k=replayed k=duplicate');
  expect([values('out'), values('test-seen-changelog'), failed]).toEqual([['replayed'], ['replayed'], ['0 "bad"']]);
});

test('a result that is too large rolls its record back', async () => {
  const sent: string[] = [];
  const collector = {
    send: ({ topic, value }: Loose) => (sent.push(`${topic} ${value}`), null),
    checkRecord: ({ value }: Loose) => good(value.length > 5 ? 'bad' : ''),
  };
  await run((s) => deduplicated(s).to('out'), { collector }).feed('k=large k=a');
  expect(sent).toEqual(['test-seen-changelog "a"', 'out "a"']);
});

test('a record that fails on another branch is not counted, and closes no window', async () => {
  const { feed, values } = run((s) => {
    const counts = s.groupByKey().windowedBy(TimeWindows.ofSize(10)).emitStrategy('onWindowClose').count();
    counts.toStream().to('out', { value: json() });
    s.mapValues(good);
  });
  await feed('k=a@1 k=bad@2 k=bad@999999 k=b@3 k=c@20');
  expect(values('out')).toEqual([2]);
});

test.each([good, async (value: unknown) => good(value)])(
  'branches without state keep a record that fails on another one',
  async (check) => {
    const { feed, values, failed } = run((s) => {
      s.to('before');
      s.flatMapValues((value: string) => ['part', value])
        .mapValues(check)
        .to('failing');
      const later = s.peek(turn);
      deduplicated(later).to('out');
      later.to('after');
    });
    await feed('k=bad k=a');
    expect(['before', 'failing', 'out', 'after'].map((topic) => values(topic).join())).toEqual(['bad,a', 'part,a', 'a', 'bad,a']);
    expect(failed).toEqual(['0 "bad"']);
  },
);

test('a result that waits keeps its bytes', async () => {
  const reused = Buffer.alloc(1);
  const { feed, values } = run((s) =>
    s
      .flatMapValues(() => ['1', '2'])
      .mapValues((digit: string) => reused.fill(digit))
      .to('out', { value: bytes() }),
  );
  await feed('k=a');
  expect(values('out')).toEqual([1, 2]);
});

const noting = (context: Loose) => ({
  process(record: Loose) {
    inStore(context).put('last', record.value);
    context.forward(record);
  },
});
const latest = (s: Loose) =>
  s
    .groupByKey()
    .reduce((_old: unknown, value: unknown) => value)
    .toStream();

test.each<[string, number, (stream: Loose, wait: (stream: Loose) => Loose) => Loose]>([
  ['without state', 4, (s, wait) => wait(s)],
  ['before a processor', 4, (s, wait) => deduplicated(wait(s))],
  ['after an aggregation', 4, (s, wait) => wait(latest(s))],
  ['after a processor with concurrency', 4, (s, wait) => wait(deduplicated(s, { concurrency: 4 }))],
  ['after a processor whose keys share no entry', 4, (s, wait) => wait(deduplicated(s))],
  ['after a processor with an entry for all keys', 1, (s, wait) => wait(s.processValues(noting, { stores: ['seen'], buffers: false }))],
])('an async function %s gets %i keys at once', async (_name, expected, program) => {
  let [open, most] = [0, 0];
  const slow = async () => {
    most = Math.max(most, ++open);
    await turn();
    open--;
  };
  const { feed, values, warnings } = run((s) => program(s, (stream) => stream.peek(slow, { concurrency: 4 })).to('out'));
  const letters = 'abcdefghijklmn';
  await feed(letters.replace(/./g, '$&=$& '));
  expect([most, values('out').join('')]).toEqual([expected, letters]);
  expect(warnings).toEqual(expected === 1 ? [expect.stringContaining('one record at a time')] : []);
});

/** The last record scans the store while the one before it is about to fail. */
async function scanDuringFailure() {
  const scanning = (context: Loose) => ({
    process(record: Loose) {
      inStore(context).put(record.key, 1);
      context.forward(record.value === 'scan' ? { ...record, value: [...inStore(context).all()].length } : record);
    },
  });
  const running = run((s) =>
    s
      .processValues(scanning, { stores: ['seen'], buffers: false })
      .mapValues((value: string) => turn().then(() => good(value)), { concurrency: 4 }),
  );
  await running.feed('a=1 b=2 c=3 d=4 e=5 f=6 g=7 h=8 i=bad j=scan');
  return running;
}

test('warns that a scan keeps the records in progress from being rolled back', async () => {
  const { warnings, replayable } = await scanDuringFailure();
  expect(warnings).toContainEqual(expect.stringContaining('cannot be rolled back'));
  expect(replayable).toEqual([false]);
});

knownBug(
  'a record in progress is rolled back although a later one scans the store',
  'expected [ false ] to deeply equal [ true ]',
  async () => {
    const { replayable } = await scanDuringFailure();
    expect(replayable).toEqual([true]);
  },
);

test('a record is not rolled back after one with another key has read its write', async () => {
  const byValue = (context: Loose) => ({
    process(record: Loose) {
      if (inStore(context).putIfAbsent(record.value, 1) === null) context.forward(record);
    },
  });
  const { feed, replayable, values } = run((s) =>
    s
      .processValues(byValue, { stores: ['seen'], buffers: false })
      .mapValues((value: string) => turn().then(() => good(value)), { concurrency: 4 }),
  );
  await feed('a=1 b=2 c=3 d=4 e=5 f=6 g=7 h=8 i=bad j=bad');
  expect([replayable, values('test-seen-changelog').length]).toEqual([[false], 9]);
});

test('the write of a timer stays if the pending record fails', async () => {
  let write = () => {};
  const failing = (context: Loose) => {
    write = () => inStore(context).put('timer', 1);
    return { process: async ({ value }: Loose) => turn().then(() => good(value)) };
  };
  const { add, work, feed, values, replayable } = run((s) => s.process(failing, { stores: ['seen'] }));
  add('in', 'k', 'bad', 0);
  work();
  write();
  await feed('');
  expect([values('test-seen-changelog'), replayable]).toEqual([[1], [false]]);
});

const undeclared = [expect.stringContaining('pass buffers: true or false')];
const inStore = (context: Loose) => context.getStateStore('seen');
const inVariable = () => {
  const map = new Map();
  return { get: map.get.bind(map), put: map.set.bind(map) };
};
/** `release` gets each list of three values, and returns what stays in the buffer. */
const buffered = (stream: Loose, open: Loose, release: (all: string[], emit: (value: unknown) => void) => unknown) =>
  stream.process(
    (context: Loose) => {
      const buffer = open(context);
      return {
        process(record: Loose) {
          const all = [...(buffer.get('all') ?? []), record.value];
          buffer.put('all', all.length < 3 ? all : (release(all, (value) => context.forward({ ...record, value })) ?? null));
        },
      };
    },
    { stores: ['seen'] },
  );
const each = (all: string[], emit: Loose) => all.forEach((value) => emit(value));

describe.each([
  ['plain', good],
  ['async', (value: unknown) => turn().then(() => good(value))],
])('an undeclared buffer before a %s function', (_name, check) => {
  test.each([inStore, inVariable])('loses only its bad members, which get the dead letters: %o', async (open) => {
    for (let pattern = 0; pattern < 64; pattern++) {
      const input = Array.from({ length: 6 }, (_, at) => ((pattern >> at) & 1 ? 'bad' : `v${at}`));
      const { feed, values, failed, warnings } = run((s) => buffered(s, open, each).mapValues(check).to('out'));
      await feed(input.map((value) => `k=${value}`).join(' '));
      expect([values('out'), warnings]).toEqual([input.filter((value) => value !== 'bad'), undeclared]);
      expect(failed.sort()).toEqual(input.flatMap((value, at) => (value === 'bad' ? `${at} "bad"` : [])));
    }
  });

  test('is not blocked by a value that it has delayed', async () => {
    const { feed, values, failed } = run((s) =>
      buffered(s, inStore, (all, emit) => (emit(all.shift()), all))
        .mapValues(check)
        .to('out'),
    );
    await feed('k=a k=bad k=b k=c k=d k=e');
    expect([values('out').join(''), failed]).toEqual(['abc', ['1 "bad"']]);
  });

  test.each([[null], [[]]])('is not blocked by a list that it has replaced with %j', async (rest) => {
    const { feed, values, failed, replayable } = run((s) =>
      buffered(s, inStore, (all, emit) => (emit(all), rest))
        .peek((_key: string, all: string[]) => check(all[1]))
        .to('out'),
    );
    await feed('k=a k=bad k=b k=c k=d k=e');
    expect([values('out'), failed, replayable]).toEqual([[['c', 'd', 'e']], ['2 "b"'], [false]]);
  });

  test.each([
    [inStore, 'a b c', [true]],
    [inVariable, 'a b bad', [false]],
  ])('survives a record that fails on another branch: %o', async (open, out, expected) => {
    const { feed, values, failed, replayable } = run((s) => [buffered(s, open, each).peek(turn).to('out'), s.mapValues(check)]);
    await feed('k=a k=b k=bad k=c');
    expect([values('out').join(' '), failed, replayable]).toEqual([out, ['2 "bad"'], expected]);
  });

  test('stops the task if a rollback would lose it', async () => {
    const { feed } = run((s) => [buffered(s, inVariable, (all, emit) => emit(all.join())).to('out'), s.mapValues(check)]);
    await expect(feed('k=x k=y k=bad')).rejects.toThrow('a rollback would lose the records that');
  });

  test('has a dead letter that cannot be replayed if a rollback may have lost it', async () => {
    const { feed, replayable } = run((s) => [buffered(s, inVariable, (all, emit) => emit(all.length)).to('out'), s.mapValues(check)]);
    await feed('k=x k=y k=bad');
    expect(replayable).toEqual([false]);
  });
});

test('a processor remembers 1 MiB of records for dead letters', async () => {
  for (const [length, offset] of [
    [500_000, 0],
    [550_000, 2],
  ] as const) {
    const { feed, failed } = run((s) => buffered(s, inStore, each).mapValues(good));
    await feed(`k=bad k=${'x'.repeat(length)} k=a`);
    expect(failed.map((line) => Number.parseInt(line))).toEqual([offset]);
  }
});

knownBug(
  'the dead letter of an undeclared buffer is the bad record, however much has followed it',
  'to deeply equal [ \'0 "bad"\' ]',
  async () => {
    const { feed, failed } = run((s) => buffered(s, inStore, each).mapValues(good));
    await feed(`k=bad k=${'x'.repeat(550_000)} k=a`);
    expect(failed).toEqual(['0 "bad"']);
  },
);

test('a processor cannot swallow an error that stops the task', async () => {
  const catching = (context: Loose) => ({
    process(record: Loose) {
      try {
        context.forward(record);
      } catch {
        // The application ignores it.
      }
    },
  });
  const { feed } = run((s) => s.process(catching).process((context: Loose) => ({ process: () => inStore(context) })));
  await expect(feed('k=a')).rejects.toThrow(/offset 0.*no access to StateStore/);
});

test('a follower that shares a store runs inside each forward', async () => {
  const writing = (context: Loose) => ({
    process: (record: Loose) => [1, 2, 3].forEach((n) => (inStore(context).put('n', n), context.forward(record))),
  });
  const taking = (context: Loose) => ({ process: (record: Loose) => context.forward({ ...record, value: inStore(context).delete('n') }) });
  const { feed, values } = run((s) =>
    s
      .process(writing, { stores: ['seen'] })
      .process(taking, { stores: ['seen'] })
      .peek(turn)
      .to('out'),
  );
  await feed('k=a');
  expect(values('out')).toEqual([1, 2, 3]);
});

test('the handler can stop the task while a later record hangs', async () => {
  const check = async (_key: string, value: string) => (value === 'hangs' ? new Promise(() => {}) : good(value));
  const { feed, values } = run((s) => [deduplicated(s, { concurrency: 9 }).to('out'), s.foreach(check, { concurrency: 9 })], {
    failures: { ...skipping(), decide: () => 'fail' },
  });
  await expect(feed('a=bad b=hangs')).rejects.toThrow('offset 0: a bad value');
  expect(values('out')).toEqual([]);
});

describe('held results', () => {
  const large = Buffer.alloc(1024 * 1024);
  const counting = () => {
    const collector = { count: 0, send: () => (collector.count++, null) };
    return collector;
  };

  test('stop the input at 8 MiB', async () => {
    const collector = counting();
    const program = (s: Loose) => [s.mapValues(() => large).to('out', { value: bytes() }), s.foreach(turn, { concurrency: 99 })];
    const { task, add, work, feed } = run(program, { collector });
    for (let n = 0; n < 20; n++) add('in', `k${n}`, n, n);
    work();
    expect([task.queues.size, collector.count]).toEqual([12, 0]);
    await feed('');
    expect(collector.count).toBe(20);
  });

  test('take effect above 32 MiB, and then a failure of their record stops the task', async () => {
    const collector = counting();
    const sentEarly: number[] = [];
    const program = (s: Loose) => {
      deduplicated(s)
        .flatMapValues((_value: string, key: string) => Array.from({ length: Number(key) }, () => large))
        .to('out', { value: bytes() });
      s.peek(() => sentEarly.push(collector.count)).mapValues(good);
    };
    const { feed, failed } = run(program, { collector });
    await feed('31=bad 40=good');
    expect([sentEarly, collector.count, failed.length]).toEqual([[0, 10], 41, 1]);
    await expect(feed('41=bad')).rejects.toThrow('offset 2: a bad value; the record cannot be rolled back');
  });

  test('are sent in slices, and not after an abort', () => {
    const { task, pipe, values } = run((s) => s.flatMapValues((length: number) => Array.from({ length }).keys()).to('out'));
    pipe('in', 'k', 2_000, 0);
    expect(values('out').length).toBe(513);
    task.step();
    task.abort();
    task.close();
    expect([values('out').length, task.isSettled]).toEqual([1_026, false]);
  });
});

test('the dead letter of a buffered value is the record with the same key', async () => {
  const byKey = (context: Loose) => ({
    process(record: Loose) {
      const held = context.getStateStore('seen').putIfAbsent(record.key, record.value);
      if (held !== null) for (const value of [held, record.value]) context.forward({ ...record, value });
    },
  });
  const { feed, failed, values } = run((s) =>
    s
      .processValues(byKey, { stores: ['seen'] })
      .mapValues(good)
      .to('out'),
  );
  await feed('a=bad b=bad a=x');
  expect([failed, values('out')]).toEqual([['0 "bad"'], ['x']]);
});
