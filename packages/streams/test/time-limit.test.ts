/** Time advances no further than the wall clock, and after a repartition no further than the watermark. */
import { describe, expect, test } from 'vitest';
import { JoinWindows, json, StreamsBuilder, Suppressed, TimeWindows } from '../src/index.js';
import { heldMsOf, mixedTopics, sharedTimesOf, stagesOf, watermarkInputs, watermarkOf } from '../src/runtime/watermark-rule.js';
import { runTask } from './run-task.js';

const MINUTE_MS = 60_000;
const NOW_MS = 1_000 * MINUTE_MS;
const minutes = TimeWindows.ofSize(MINUTE_MS).withGrace(0);
const near = JoinWindows.ofTimeDifference(MINUTE_MS).withGrace(0);

function build(program) {
  const builder = new StreamsBuilder();
  program(builder);
  return builder.build();
}

function run(program, timeLimit) {
  const late = [];
  const options = { timeLimit, systemTimeMs: () => NOW_MS, emitIntervalMs: 0, onLate: ({ timestamp }) => late.push(timestamp) };
  const topology = build(program);
  const running = runTask(topology, { ...options, mixedNodes: new Set(timeLimit === 'watermark' ? topology.nodes.keys() : []) });
  const { task } = running;
  const advance = (toMs, maxResults = Infinity, shared?) => {
    task.timeLimit.advance(toMs, maxResults, shared);
    while (!task.isSettled) if (!task.step()) task.flushOne();
    task.punctuateStreamTime();
  };
  return { ...running, late, advance, values: () => running.written('out').map(([value]) => value) };
}

const write = (table) => table.toStream().to('out', { value: json() });
const windows = (b) => b.stream('in').groupByKey().windowedBy(minutes);
const finalCounts = (b) => write(windows(b).emitStrategy('onWindowClose').count({ store: 'counts' }));

describe('a timestamp in the future', () => {
  test.each([finalCounts, (b) => write(windows(b).count().suppress(Suppressed.untilWindowCloses()))])(
    'neither closes nor expires the windows of a backlog (%#)',
    (program) => {
      const { pipe, values, late, task } = run(program, 'wall-clock');
      for (const time of [10, NOW_MS + 50 * MINUTE_MS, 20, 30, MINUTE_MS]) pipe('in', 'k', 1, time);
      expect([values(), late, task.queues.timeOf('in')]).toEqual([[3], [], MINUTE_MS]);
    },
  );

  test('advances time to the wall clock if no record follows', () => {
    const { pipe, late, task } = run(finalCounts, 'wall-clock');
    pipe('in', 'k', 1, NOW_MS + 50 * MINUTE_MS);
    task.queues.catchUp(NOW_MS, () => true);
    for (const time of [NOW_MS, NOW_MS - 1]) pipe('in', 'k', 1, time);
    expect(late).toEqual([NOW_MS - 1]);
  });

  test.each([
    [0, undefined],
    [1, undefined],
    [1, ({ value }) => value],
  ])('at offset %i does not hold back its side of a join (%#)', (offset, timestampExtractor) => {
    const read = (b, topic) => b.stream(topic, { timestampExtractor });
    const { add, task, values, late } = run(
      (b) =>
        read(b, 'in')
          .join(read(b, 'other'), (left) => left, near)
          .to('out'),
      'wall-clock',
    );
    const times = [1, 10, 20, 30].map((minute) => minute * MINUTE_MS);
    for (const time of times.toSpliced(offset, 0, NOW_MS + MINUTE_MS)) add('in', 'k', time, time);
    for (const time of times) add('other', 'k', time, time);
    while (task.process() !== null);
    expect([values(), late]).toEqual([times, []]);
  });
});

describe('a watermark', () => {
  const backlog = (pipe) => {
    for (const minute of [500, 1, 2, 3, 1, 2, 1]) pipe('in', 'k', 1, minute * MINUTE_MS);
  };

  test('closes windows without a further record, but not beyond the highest timestamp', () => {
    const { pipe, values, late, advance } = run(finalCounts, 'watermark');
    backlog(pipe);
    expect(values()).toEqual([]);
    advance(3 * MINUTE_MS);
    expect(values()).toEqual([3, 2]);
    advance(900 * MINUTE_MS);
    for (const minute of [499, 500]) pipe('in', 'k', 1, minute * MINUTE_MS);
    expect([values(), late]).toEqual([[3, 2, 1], [499 * MINUTE_MS]]);
  });

  test('releases a limited number of results at once', () => {
    const { pipe, values, advance, task } = run(finalCounts, 'watermark');
    backlog(pipe);
    advance(500 * MINUTE_MS, 2);
    expect([values(), task.timeLimit.ms]).toEqual([[3, 2], 3 * MINUTE_MS]);
    advance(500 * MINUTE_MS, 2);
    expect([values(), task.timeLimit.holdsBack]).toEqual([[3, 2, 1], false]);
  });

  const versioned = (b) => b.table('other', { store: 'rows', historyRetention: 10 * MINUTE_MS });

  test.each([
    ['final windows', finalCounts],
    ['suppress', (b) => write(windows(b).count().suppress(Suppressed.untilWindowCloses()))],
    [
      'a left join',
      (b) =>
        b
          .stream('in')
          .leftJoin(b.stream('other'), () => 1, near)
          .to('out'),
    ],
    [
      'a join with a grace period',
      (b) =>
        b
          .stream('in')
          .leftJoin(versioned(b), () => 1, { gracePeriod: MINUTE_MS })
          .to('out'),
    ],
  ])('lets %s follow the records of another partition', (_name, program) => {
    const [quiet, busy] = [run(program, 'watermark'), run(program, 'watermark')];
    quiet.pipe('in', 'town', 1, MINUTE_MS);
    busy.pipe('in', 'capital', 1, 60 * MINUTE_MS);
    const shared = busy.task.timeLimit.sharedTimes;
    quiet.advance(MINUTE_MS + 1, Infinity, shared);
    expect(quiet.values()).toEqual([]);
    quiet.advance(900 * MINUTE_MS);
    expect(quiet.values()).toEqual([]);
    quiet.advance(900 * MINUTE_MS, 10, shared);
    expect([quiet.values(), quiet.task.timeLimit.isBehind(shared, Infinity)]).toEqual([[1], false]);
  });

  test('limits the results that the time of another partition releases', () => {
    const { pipe, values, advance, task } = run(finalCounts, 'watermark');
    for (const key of ['a', 'b']) pipe('in', key, 1, MINUTE_MS);
    advance(MINUTE_MS);
    pipe('in', 'c', 1, 2 * MINUTE_MS);
    const shared = new Map([...task.timeLimit.sharedTimes.keys()].map((name) => [name, 60 * MINUTE_MS]));
    advance(60 * MINUTE_MS, 2, shared);
    expect(values()).toHaveLength(2);
    advance(60 * MINUTE_MS, 2, shared);
    expect(values()).toHaveLength(3);
  });

  test('lets the store drop what has expired', () => {
    const { pipe, advance, task } = run(finalCounts, 'watermark');
    backlog(pipe);
    const stored = () => task.stores.get('counts').closed(0, NOW_MS).length;
    expect(stored()).toBe(4);
    advance(500 * MINUTE_MS);
    pipe('in', 'k', 1, 500 * MINUTE_MS);
    expect(stored()).toBe(1);
  });

  test('reaches an operator after the results of the one before it', () => {
    const joined = (b) => b.stream('in').leftJoin(b.stream('other'), () => 1, near);
    const { pipe, values, late, advance } = run(
      (b) => write(joined(b).groupByKey().windowedBy(minutes).emitStrategy('onWindowClose').count()),
      'watermark',
    );
    backlog(pipe);
    pipe('other', 'k', 1, 500 * MINUTE_MS);
    advance(500 * MINUTE_MS);
    expect([values(), late]).toEqual([[3, 2, 1], []]);
  });

  test('is the time of punctuators', () => {
    const times = [];
    const ticking = (context) => (context.schedule(MINUTE_MS, 'stream-time', (time) => times.push(time)), { process() {} });
    const { pipe, advance, task } = run((b) => b.stream('in').process(ticking), 'watermark');
    backlog(pipe);
    task.punctuateStreamTime();
    advance(2 * MINUTE_MS);
    expect(times).toEqual([2 * MINUTE_MS]);
  });
});

describe('the rule for watermarks', () => {
  const partition = (topic, hasLag, timeMs, watermarkMs?) => ({ topic, hasLag, timeMs, watermarkMs });

  test.each([
    ['the slowest partition with lag', [partition('in', true, 30), partition('in', true, 20), partition('in', false, 10)], 20],
    ['nothing before a partition with lag has committed', [partition('in', true, -1), partition('in', false, 10)], -1],
    ['the highest time if all are idle', [partition('in', false, 70), partition('in', false, -1)], 70],
    ['what the task has seen, if that is higher', [partition('in', false, 10)], 50],
    ['the watermark of a mixed partition with lag', [partition('in', false, 90), partition('mixed', true, 10, 15)], 15],
    ['the watermark of a task that holds results back', [partition('in', false, 90), partition('mixed', false, 90, 15)], 15],
    ['a slow partition behind an idle repartition', [partition('in', true, 20), partition('mixed', false, 5, 8)], 20],
    ['the time of an operator that is behind another partition', [{ ...partition('mixed', false, 10, 90), heldMs: 12 }], 12],
    ['the time of a task that commits no watermark', [partition('mixed', true, 25)], 25],
  ])('gives %s', (_name, upstream, expected) => {
    expect(watermarkOf(upstream, new Set(['mixed']), 50)).toBe(expected);
  });

  const committed = (timeMs, entries) => ({ timeMs, entries: new Map<string, number>(Object.entries(entries)) });

  test.each([
    ['the highest of each operator', [committed(90, { '~=a': 10, '~=b': 70 }), committed(30, { '~=a': 30 })], { '~=a': 30, '~=b': 70 }],
    ['no time in the future', [committed(40, { '~=a': 5_000 }), committed(60, {})], { '~=a': 60 }],
    ['no other entry', [committed(40, { '~a': 10, '=time': 20 })], {}],
  ])('shares %s', (_name, partitions, expected) => {
    expect(Object.fromEntries(sharedTimesOf(partitions))).toEqual(expected);
  });

  test.each([
    ['at an operator that is behind', { '~=a': 10 }, 90, 10],
    ['at its watermark, if that is behind', { '~=a': 60 }, 20, 20],
    ['not if it has caught up', { '~=a': 60 }, 60, Infinity],
    ['not if it has seen no record', {}, 5, Infinity],
  ])('lets a task hold later stages back %s', (_name, entries, watermarkMs, expected) => {
    expect(heldMsOf(committed(10, entries), watermarkMs, new Map([['~=a', 60]]))).toBe(expected);
  });

  test('lets the stages of a join by foreign key wait for offsets, and later ones for their watermarks', () => {
    const topology = build((b) => {
      const joined = b.table('orders').join(b.table('customers'), String, String, { name: 'j' });
      joined.toStream().repartition({ name: 'after' }).to('out');
    });
    const stages = stagesOf(topology, 'app');
    const [responses, requests] = ['response', 'registration'].map((name) => `app-j-subscription-${name}-topic`);
    const inLoop = { upstream: [], loopInputs: ['customers', 'orders'], loopTopics: [requests, responses], rounds: 1 };
    const [orders, , after] = stages.map((stage) => watermarkInputs(stages, stage));
    expect(orders).toEqual({ ...inLoop, mixed: [responses] });
    expect([after!.upstream.toSorted(), after!.rounds]).toEqual([[requests, responses, 'customers', 'orders'], 0]);
  });

  test('leaves out the topics that would make a join by foreign key wait for itself', () => {
    const topology = build((b) => {
      const orders = b.stream('orders').repartition({ name: 'first' }).toTable();
      orders.join(b.table('customers'), String, String).toStream().to('joined');
      b.stream('joined').to('out');
    });
    const stages = stagesOf(topology, 'app');
    expect(stages.flatMap((stage) => mixedTopics(stages, stage))).toEqual(['app-first-repartition', 'joined']);
  });
});
