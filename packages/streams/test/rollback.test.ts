/** A skipped record is rolled back in all operators of its task. */
import { describe, expect, test } from 'vitest';
import { bytes, json, KafkaStreams, keyValueStore, StreamsBuilder, text, TimeWindows, TopologyTestDriver } from '../src/index.js';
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
    const counts = s.groupByKey().windowedBy(TimeWindows.ofSize(10).withGrace(0)).emitStrategy('onWindowClose').count();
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
  ['after a processor whose keys share no entry', 1, (s, wait) => wait(deduplicated(s))],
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

test('a record in progress is rolled back although a later one scans the store', async () => {
  const { replayable } = await scanDuringFailure();
  expect(replayable).toEqual([true]);
});

test('a record with another key does not read a write that is rolled back', async () => {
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
  expect([replayable, values('test-seen-changelog').length]).toEqual([[true, true], 8]);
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

const inStore = (context: Loose) => context.getStateStore('seen');

test('with dead letters, a processor with children must declare whether it buffers', () => {
  const build = (options: object, hasChild: boolean) => {
    const builder = new StreamsBuilder();
    const passed = builder
      .stream('in')
      .process((context) => ({ process: (record) => context.forward(record) }), { name: 'own', ...options });
    if (hasChild) passed.to('out');
    return builder.build();
  };
  const options = { applicationId: 'app', bootstrapServers: 'localhost:9092', deadLetterTopic: 'dead' };
  for (const Runner of [KafkaStreams, TopologyTestDriver]) {
    expect(() => new Runner(build({}, true), options)).toThrow('processor own must declare whether it forwards values of earlier records');
    expect(() => new Runner(build({}, true), { ...options, deadLetterTopic: undefined })).not.toThrow();
    for (const topology of [build({}, false), build({ buffers: false }, true), build({ buffers: true }, true)])
      expect(() => new Runner(topology, options)).not.toThrow();
  }
});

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
