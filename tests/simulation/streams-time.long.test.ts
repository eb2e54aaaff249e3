/**
 * Windows and joins without a grace period give the results of a batch computation, if each input partition is in time order. The input is
 * a backlog of hours, whose partitions are processed at different speeds by up to three instances, which crash and restart.
 */
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import type { Random } from '@millrace/platform';
import { seededRandom, type Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import * as streams from '@millrace/streams';
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';
import { pause } from './world.js';

const MINUTE_MS = 60_000;
const SIZE_MS = 10 * MINUTE_MS;
const GAP_MS = 3 * MINUTE_MS;
const BACKLOG_MS = 240 * MINUTE_MS;
const PARTITIONS = 3;
const cities = ['oslo', 'rome', 'lima', 'pune', 'riga', 'bern', 'doha'];

interface Event {
  readonly topic: 'orders' | 'payments';
  readonly partition: number;
  readonly city: string;
  readonly time: number;
}

type Events = streams.KStream<string, Event>;

interface Program {
  /** Returns a stream of the results as text. Both arguments have the city as their new key. */
  readonly build: (orders: Events, payments: Events) => streams.KStream<string, string>;
  readonly batch: (orders: readonly Event[], payments: readonly Event[]) => string[];
}

const tumbling = streams.TimeWindows.ofSize(SIZE_MS).withGrace(0);
const near = streams.JoinWindows.ofTimeDifference(GAP_MS).withGrace(0);
const line = (city: string, time: number, rest: unknown): string => `${city} ${time} ${String(rest)}`;

function counted(table: streams.KTable<streams.Windowed<string>, number>): streams.KStream<string, string> {
  return table.toStream().map(({ key, window }, count) => [key, line(key, window.start, count)]);
}

function countsOf(events: readonly Pick<Event, 'city' | 'time'>[]): string[] {
  const windows = events.map(({ city, time }) => `${city} ${time - (time % SIZE_MS)}`);
  return [...new Set(windows)].map((window) => `${window} ${windows.filter((other) => other === window).length}`);
}

function partnersOf(order: Event, payments: readonly Event[]): Event[] {
  return payments.filter(({ city, time }) => city === order.city && Math.abs(time - order.time) <= GAP_MS);
}

const programs: Record<string, Program> = {
  'final windows': {
    build: (orders) => counted(orders.groupByKey().windowedBy(tumbling).emitStrategy('onWindowClose').count()),
    batch: countsOf,
  },
  'suppressed windows after two repartitions': {
    build: (orders) =>
      counted(
        orders
          .selectKey((_city, { time }) => String(time % 7))
          .repartition()
          .groupBy((_key, { city }) => city)
          .windowedBy(tumbling)
          .count()
          .suppress(streams.Suppressed.untilWindowCloses()),
      ),
    batch: countsOf,
  },
  sessions: {
    build: (orders) =>
      counted(
        orders.groupByKey().windowedBy(streams.SessionWindows.ofInactivityGap(GAP_MS).withGrace(0)).emitStrategy('onWindowClose').count(),
      ),
    batch: (orders) =>
      cities.flatMap((city) => {
        const times = orders.flatMap((order) => (order.city === city ? [order.time] : [])).toSorted((left, right) => left - right);
        const starts = times.flatMap((time, index) => (index === 0 || time - times[index - 1]! > GAP_MS ? [index] : []));
        return starts.map((first, index) => line(city, times[first]!, (starts[index + 1] ?? times.length) - first));
      }),
  },
  'a left join': {
    build: (orders, payments) => orders.leftJoin(payments, ({ city, time }, payment) => line(city, time, payment?.time), near),
    batch: (orders, payments) =>
      orders.flatMap((order) => {
        const partners = partnersOf(order, payments);
        return (partners.length === 0 ? [undefined] : partners).map((payment) => line(order.city, order.time, payment?.time));
      }),
  },
  'windows of a join': {
    build: (orders, payments) =>
      counted(
        orders
          .join(payments, (order) => order, near)
          .groupBy((_city, { city }) => city)
          .windowedBy(tumbling)
          .emitStrategy('onWindowClose')
          .count(),
      ),
    batch: (orders, payments) =>
      countsOf(
        orders.flatMap((order) => partnersOf(order, payments).map(({ city, time }) => ({ city, time: Math.max(time, order.time) }))),
      ),
  },
  'a join with a versioned table': {
    build: (orders, payments) =>
      orders.leftJoin(
        payments.toTable({ store: 'paid', historyRetention: 6 * SIZE_MS }),
        ({ city, time }, last) => line(city, time, last?.time),
        {
          gracePeriod: 1,
        },
      ),
    batch: (orders, payments) =>
      orders.map(({ city, time }) => {
        const earlier = payments.flatMap((payment) => (payment.city === city && payment.time <= time ? [payment.time] : []));
        return line(city, time, earlier.length === 0 ? undefined : Math.max(...earlier));
      }),
  },
};

/** The events of each partition are in time order, but one has a fast clock. The last ones close all windows before `endMs`. */
function backlog(random: Random, endMs: number, futureMs: number): Event[] {
  const events: Event[] = [];
  for (const topic of ['orders', 'payments'] as const) {
    // In some runs, the last partition is idle.
    for (let partition = random.below(3) === 0 ? PARTITIONS - 2 : PARTITIONS - 1; partition >= 0; partition--) {
      const stepMs = MINUTE_MS * (2 + random.below(10));
      for (let time = endMs - BACKLOG_MS; time < endMs - 2 * SIZE_MS; time += PARTITIONS * (1 + random.below(stepMs / PARTITIONS)))
        events.push({ topic, partition, city: cities[random.below(cities.length)]!, time: time + partition });
    }
    for (const time of [endMs, endMs + 2 * SIZE_MS]) for (const city of cities) events.push({ topic, partition: 0, city, time });
  }
  const at = random.below(20);
  return events.toSpliced(at, 0, { ...events[at]!, time: futureMs });
}

/** Each transaction leaves a marker, and the last one is aborted, so that each partition ends with offsets that have no readable record. */
async function write(producer: Producer, events: readonly Event[]): Promise<void> {
  const recordOf = (event: Event) => ({
    topic: event.topic,
    partition: event.partition,
    timestamp: event.time,
    value: JSON.stringify(event),
  });
  await producer.transaction((transaction) => events.forEach((event) => void transaction.send(recordOf(event))));
  await writeAborted(producer);
}

async function writeAborted(producer: Producer): Promise<void> {
  const aborted = await producer.beginTransaction();
  for (const topic of ['orders', 'payments'])
    for (let partition = 0; partition < PARTITIONS; partition++) await aborted.send({ topic, partition, value: '{}' });
  await aborted.abort();
}

function runInstance(simulation: Simulation, name: string, { build }: Program, seed: number, problems: unknown[]): void {
  const node = simulation.node(name);
  const start = (): void => {
    const { platform } = node;
    const builder = new streams.StreamsBuilder();
    const read = (topic: string): Events =>
      builder
        .stream<string, Event>(topic)
        .peek((_key, { partition }) => pause(platform, (partition + seed) % PARTITIONS === 0 ? 60 : 1))
        .selectKey((_key, { city }) => city);
    build(read('orders'), read('payments')).to('results');
    const app = new streams.KafkaStreams(builder.build(), {
      applicationId: 'report',
      bootstrapServers,
      platform,
      processingGuarantee: 'exactly_once_v2',
      numStandbyReplicas: seed % 2,
      consumer: { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 500, maxPollRecords: 5 },
      producer: { transactionTimeoutMs: 3_000 },
      bufferedRecordsPerPartition: 5,
      onLateRecord: (late) => problems.push(late),
      onError: (error) => problems.push(error),
    });
    app.start().catch((error: unknown) => problems.push(error));
  };
  node.onCrash = () =>
    simulation.after(500, () => {
      node.restart();
      start();
    });
  start();
}

const cases = Object.keys(programs).flatMap((name) => seeds({ ci: 1, short: 3, full: 100 }).map((seed) => ({ name, seed })));

test.each(cases)('a backlog gives the results of a batch computation for $name: seed $seed', async ({ name, seed }) => {
  const simulation = await simulatedBroker(seed, { properties: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' } });
  const random = seededRandom(seed * 100 + name.length);
  const { platform } = simulation.node('operator');
  const client = { bootstrapServers, platform };
  await simulation.complete(
    new Admin(client).createTopics(['orders', 'payments', 'results'].map((topic) => ({ topic, partitions: PARTITIONS }))),
  );
  const nowMs = platform.clock.now();
  const endMs = nowMs - (nowMs % SIZE_MS) - 6 * SIZE_MS;
  const events = backlog(random, endMs, nowMs + 50 * MINUTE_MS);
  const producer = new Producer({ ...client, transactionalId: 'feeder' });
  await simulation.complete(write(producer, events));

  const problems: unknown[] = [];
  const instances = Array.from({ length: 1 + (seed % 3) }, (_, index) => `app-${index}`);
  for (const instance of instances) runInstance(simulation, instance, programs[name]!, seed, problems);
  simulation.after(1_500 + random.below(4_000), () => simulation.node(instances[0]!).crash({ powerLost: false }));

  const isClosed = (result: string): boolean => Number(result.split(' ')[1]) < endMs;
  const of = (topic: string): Event[] => events.filter((event) => event.topic === topic);
  const expected = programs[name]!.batch(of('orders'), of('payments')).filter(isClosed);
  const reader = new Consumer({ ...client, autoOffsetReset: 'earliest', isolationLevel: 'read_committed' });
  reader.assign(Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'results', partition })));
  const results: string[] = [];
  // The last rounds find results that should not exist.
  for (let round = 0, roundsLeft = 4; round < 120 && roundsLeft > 0 && problems.length === 0; round++) {
    // These markers reach partitions that have no record left.
    if (round % 8 === 2) await simulation.complete(writeAborted(producer));
    await simulation.run({ maxTimeMs: 500 });
    const records = await simulation.complete(reader.poll({ timeoutMs: 100 }));
    results.push(...[...records].map(({ valueText }) => JSON.parse(valueText!) as string).filter(isClosed));
    if (results.length >= expected.length) roundsLeft--;
  }
  expect(problems).toEqual([]);
  expect(expected.length).toBeGreaterThan(10);
  expect(results.toSorted()).toEqual(expected.toSorted());
});
