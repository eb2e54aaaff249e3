/**
 * An application with every kind of state that Streams keeps on disk. A release processes the first half of the events. The results of the
 * second half depend on all of that state, also on the stores of joins, which no query shows.
 */
import { join } from 'node:path';
import type { StreamsOptions } from '@millrace/streams';
import type { Packages } from './installation.js';

export const EVENTS_IN_HALF = 30;
/** LMDB cannot take the last one as a key. */
const keys = ['a', 'ab', 'größe', 'a\0', 'k'.repeat(2_500)];

/** One topic with one partition feeds all operators, so the order of processing is fixed. */
export function events(half: 0 | 1, startMs: number) {
  return Array.from({ length: EVENTS_IN_HALF }, (_, index) => half * EVENTS_IN_HALF + index).map((number) => ({
    key: keys[(number + Math.floor(number / 7)) % keys.length]!,
    value: `${number}`,
    timestamp: startMs + number * 1_000,
  }));
}

export async function startOperators(
  packages: Packages,
  bootstrapServers: string,
  directory: string,
  options: Partial<StreamsOptions> = {},
) {
  const { JoinWindows, KafkaStreams, SessionWindows, SlidingWindows, StreamsBuilder, Suppressed, TimeWindows } = packages.streams!;
  const builder = new StreamsBuilder();
  const all = builder.stream<string, number>('events');
  const [left, right] = [all.filter((_, number) => number % 3 !== 0), all.filter((_, number) => number % 3 === 0)];
  const groups = all.groupByKey();
  const add = (sum: number, number: number) => sum + number;
  const pair = (one: unknown, other: unknown) => [one, other];
  const prices = right.toTable({ store: 'prices', historyRetention: '1h' });
  const totals = groups.reduce(add, { store: 'totals' });
  const hopping = TimeWindows.ofSize('20s').advanceBy('5s').withGrace('1h');
  const outputs = {
    totals: totals.toStream(),
    hopping: groups.windowedBy(hopping).reduce(add, { store: 'hopping' }).toStream(),
    sliding: groups.windowedBy(SlidingWindows.ofTimeDifference('12s').withGrace('1h')).reduce(add, { store: 'sliding' }).toStream(),
    sessions: groups.windowedBy(SessionWindows.ofInactivityGap('5s').withGrace('1h')).reduce(add, { store: 'sessions' }).toStream(),
    suppressed: groups.windowedBy(TimeWindows.ofSize('20s').withGrace(0)).reduce(add).suppress(Suppressed.untilWindowCloses()).toStream(),
    inner: left.join(right, pair, JoinWindows.ofTimeDifference('20s').withGrace('1h')),
    outer: left.outerJoin(right, pair, JoinWindows.ofTimeDifference('4s').withGrace('5s')),
    versioned: left.join(prices, pair),
  };
  const results: Record<string, unknown[]> = {};
  for (const [name, stream] of Object.entries(outputs)) stream.foreach((key, value) => void (results[name] ??= []).push([key, value]));
  // Its left side changes only in the first half, so later results need the stored subscriptions.
  all
    .filter((_, number) => number < EVENTS_IN_HALF)
    .toTable({ store: 'orders' })
    .join(totals, (number: number) => keys[number % keys.length]!, pair, { store: 'foreign' });

  const rebuilt = new Set<string>();
  const app = new KafkaStreams(builder.build(), {
    applicationId: 'operators',
    bootstrapServers,
    stateDir: join(directory, 'state'),
    cacheMaxBytes: 0,
    commitIntervalMs: 200,
    consumer: { sessionTimeoutMs: 4_000, heartbeatIntervalMs: 500 },
    logLevel: 'silent',
    // The buffer of `suppress` is always in memory.
    onRestore: ({ store, startOffset }) => void (startOffset === 0 && !store.includes('SUPPRESS') && rebuilt.add(store)),
    ...options,
  });
  await app.start();
  const plain = (value: unknown) => JSON.parse(JSON.stringify(value));
  const stores = () => ({
    ...Object.fromEntries(['totals', 'orders', 'foreign'].map((name) => [name, [...app.keyValueStore(name).all()]])),
    ...Object.fromEntries(['hopping', 'sliding'].map((name) => [name, app.windowStore(name).all()])),
    sessions: app.sessionStore('sessions').all(),
    sessionsByKey: keys.map((key) => app.sessionStore('sessions').findSessions(key, 0, Number.MAX_SAFE_INTEGER)),
    windowsByKey: keys.map((key) => app.windowStore('hopping').fetchRange(key, 0, Number.MAX_SAFE_INTEGER)),
    prices: keys.map((key) => app.versionedKeyValueStore('prices').history(key)),
  });
  return { app, rebuilt, stores: () => plain(stores()), results: () => plain(results) };
}
