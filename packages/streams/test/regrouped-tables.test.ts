/** A regrouped aggregate is right again when its bad rows are replaced, wherever they have failed, and with any cache. */
import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { describe, expect, test } from 'vitest';
import { json, keyValueStore, StreamsBuilder, text } from '../src/index.js';
import { Application } from './invariance/application.js';
import { runTask, skipping } from './run-task.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

const places = ['sibling', 'mapper', 'joiner', 'selector', 'serializer', 'adder', 'store', 'follower'];
const kinds = ['table', 'restored from its topic', 'aggregate', 'transformed with a store'];

function check(place: string, value: Loose): Loose {
  if (value?.failsIn === place) throw new Error(`a bad value in the ${place}`);
  return value;
}

function checking(place: string): Loose {
  const { serializer, deserializer } = json();
  return { deserializer, serializer: { serialize: (topic: string, value: unknown) => serializer.serialize(topic, check(place, value)) } };
}

function build(kind: string, options: object) {
  const builder: Loose = new StreamsBuilder();
  const latest = (_old: unknown, value: unknown) => value;
  const rows = kind === 'aggregate' ? builder.stream('in').groupByKey().reduce(latest) : builder.table('in');
  const noting = (context: Loose) => (row: Loose, key: string) => {
    context.getStateStore('notes').put(key, row);
    return check('mapper', row);
  };
  const hasNotes = kind === 'transformed with a store';
  if (hasNotes) builder.addStateStore(keyValueStore({ name: 'notes', key: text(), value: json() }));
  const mapped = hasNotes ? rows.transformValues(noting, { stores: ['notes'] }) : rows.mapValues((row: Loose) => check('mapper', row));
  const sums = mapped
    .leftJoin(builder.table('other'), (row: Loose) => check('joiner', row))
    .groupBy((_key: string, row: Loose) => [check('selector', row).group, row], { value: checking('serializer') })
    .aggregate(
      () => ({ n: 0 }),
      (_group: string, row: Loose, sum: Loose) => ({ n: sum.n + check('adder', row).n, failsIn: row.failsIn }),
      (_group: string, row: Loose, sum: Loose) => ({ n: sum.n - row.n }),
      { store: 'sums', value: checking('store'), ...options },
    );
  sums.toStream().to('out', { value: checking('follower') });
  rows.toStream().foreach((_key: string, row: Loose) => check('sibling', row));
  return builder.build({ topologyOptimization: kind === 'restored from its topic' ? 'all' : 'none' });
}

test('bad rows leave nothing behind in a regrouped aggregate', async () => {
  for (const seed of seeds({ short: 20, full: 2_000 })) {
    const random = seededRandom(seed);
    const pick = <T>(choices: T[]) => choices[random.below(choices.length)]!;
    const topology = build(pick(kinds), pick([{}, {}, { historyRetention: 1_000 }]));
    const application = new Application(random);
    let timestamp = 0;
    const sent = (key: number, row: object) => {
      return { topic: 'in', key: Buffer.from(`k${key}`), value: Buffer.from(JSON.stringify(row)), timestamp: timestamp++, headers: [] };
    };
    const failing = [undefined, undefined, pick(places), pick(places)];
    const anyRow = () => sent(random.below(3), { group: pick(['a', 'a', 'b']), n: pick([1, 7, 50]), failsIn: pick(failing) });
    await application.start(topology, { skips: true, rollsBack: pick([true, true, false]), cacheMaxBytes: pick([0, 200, 1_000_000]) });
    for (let commits = 0; commits < 8; commits++) {
      await application.pipe(Array.from({ length: 1 + random.below(3) }, anyRow));
    }
    await application.pipe(['a', 'a', 'b'].map((group, key) => sent(key, { group, n: 1_000 })));
    const last = new Map(application.topics.get('app-sums-changelog')!.map(({ key, value }) => [String(Buffer.from(key!)), value]));
    const stored = [...last].flatMap(([key, value]) => (value === null ? [] : [`${key} ${String(Buffer.from(value))}`]));
    expect(stored.sort(), `seed ${seed}`).toEqual(['a {"n":2000}', 'b {"n":1000}']);
  }
}, 600_000);

test('a join by foreign key follows corrected rows, also after restarts', async () => {
  for (const seed of seeds({ short: 30, full: 2_000 })) {
    const random = seededRandom(seed);
    const pick = <T>(choices: T[]) => choices[random.below(choices.length)]!;
    const kind = pick(['join', 'leftJoin']);
    const builder: Loose = new StreamsBuilder();
    const foreignKeyOf = (row: Loose) => check('selector', row).to;
    const joined = builder.table('in')[kind](builder.table('foreign'), foreignKeyOf, (row: Loose, n: Loose) => `${row.to} ${n}`);
    joined.toStream().to('out');
    const topology = builder.build({ topologyOptimization: pick(['all', 'none']) });
    const settings = { skips: true, rollsBack: pick([true, false]), cacheMaxBytes: pick([0, 200, 1_000_000]) };
    const application = new Application(random);
    await application.start(topology, settings);
    const latest = new Map<string, Loose>();
    for (let timestamp = 0; timestamp < 30; timestamp++) {
      const row = { to: pick(['a', 'b', null]), failsIn: pick([undefined, 'selector']) };
      const isForeign = random.below(3) === 0;
      const key = pick(isForeign ? ['a', 'b'] : ['x', 'y']);
      const value = pick<unknown>(isForeign ? [null, 1, 2] : [null, row, row, row]);
      latest.set(key, value);
      const raw = { key: Buffer.from(key), value: value === null ? null : Buffer.from(JSON.stringify(value)) };
      await application.pipe([{ topic: isForeign ? 'foreign' : 'in', ...raw, timestamp, headers: [] }]);
      for (const rowKey of ['x', 'y']) {
        const current = latest.get(rowKey) ?? null;
        if (current?.failsIn !== undefined) continue;
        const partner = latest.get(current?.to) ?? null;
        const hasResult = current !== null && (partner !== null || kind === 'leftJoin');
        const last = application.topics.get('out')?.findLast((record) => String(Buffer.from(record.key!)) === rowKey)?.value ?? null;
        expect(last && String(Buffer.from(last)), `seed ${seed}`).toBe(hasResult ? `"${current.to} ${partner}"` : null);
      }
      if (random.below(4) > 0) continue;
      await application.stop(false);
      await application.start(topology, settings);
    }
  }
}, 600_000);

test.each([
  ['goes on if nothing needs its old values', (joined: Loose) => joined.toStream().to('out'), false],
  ['stops if a later table needs them', (joined: Loose) => joined.groupBy(() => ['all', 1]).count(), true],
])('a join that fails twice for the bad row of another table %s', (_name, follow, stops) => {
  const builder: Loose = new StreamsBuilder();
  follow(builder.table('in').leftJoin(builder.table('other'), (n: number, other: Loose) => (check('joiner', other), n)));
  const { pipe, written } = runTask(builder.build(), { failures: skipping() });
  const run = () => {
    pipe('in', 'k', 1, 0);
    pipe('other', 'k', { failsIn: 'joiner' }, 1);
    pipe('in', 'k', 2, 2);
    pipe('other', 'k', {}, 3);
    return written('out').map(([n]) => n);
  };
  if (stops) expect(run).toThrow('a row fails with its previous and its new value');
  else expect(run()).toEqual([1, 2]);
});

describe('after a restart, the update of a row whose value was skipped', () => {
  const restarted = (failsIn: string, program: (rows: Loose) => unknown) => {
    const builder = new StreamsBuilder();
    program(builder.table('in', { store: 'rows' }));
    const running = runTask(builder.build(), { failures: skipping() });
    running.task.stores.get('rows')!.restore(Buffer.from('k'), Buffer.from(JSON.stringify({ failsIn })), 0, []);
    return running;
  };

  test.each(['mapper', 'selector', 'serializer'])('stops the task if the %s needs the value that it has replaced', (failsIn) => {
    const { pipe } = restarted(failsIn, (rows) =>
      rows
        .mapValues((row: Loose) => check('mapper', row))
        .groupBy((_key: string, row: Loose) => ['a', check('selector', row)], { value: checking('serializer') })
        .count(),
    );
    expect(() => pipe('in', 'k', 1, 0)).toThrow(/offset 0: a good update cannot be applied.*a bad value/);
  });

  test('stops the task if it fails too', () => {
    const { pipe } = restarted('selector', (rows) => rows.groupBy((_key: string, row: Loose) => ['a', check('selector', row)]).count());
    expect(() => pipe('in', 'k', { failsIn: 'selector' }, 0)).toThrow('a row fails with its previous and its new value');
  });

  knownBug('a corrected row reaches its group after a restart', 'to not throw an error', () => {
    const { pipe } = restarted('selector', (rows) => rows.groupBy((_key: string, row: Loose) => ['a', check('selector', row)]).count());
    expect(() => pipe('in', 'k', 1, 0)).not.toThrow();
  });

  test('passes a filter', () => {
    const { pipe, written } = restarted('filter', (rows) =>
      rows
        .filter((_key: string, row: Loose) => check('filter', row) > 0)
        .toStream()
        .to('out'),
    );
    pipe('in', 'k', 1, 0);
    expect(written('out')).toEqual([[1, 0]]);
  });
});
