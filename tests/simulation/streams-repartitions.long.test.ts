/**
 * A repartition changes no result: random topologies on several partitions give the results of a plain computation on the sorted input,
 * and so does the test driver. The input is a backlog and then live traffic, with idle partitions, and instances crash and restart.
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
import { inputTopics, kinds, randomProgram, WINDOW_MS, type Input, type Item, type Program } from './streams-topologies.js';
import { pause } from './world.js';

const PARTITIONS = 3;
const RECORDS = 150;
const LIVE_RECORDS = 30;
const keys = ['oslo', 'rome', 'lima', 'pune', 'riga', 'bern', 'doha'];

interface Written {
  readonly topic: keyof Input;
  readonly item: Item;
}

/** Timestamps are distinct and ascending. The last third has few keys, so that the other partitions become idle. */
function randomInput(random: Random, endMs: number): Written[] {
  let time = endMs - RECORDS * (WINDOW_MS / 5);
  const written = keys.map((key): Written => ({ topic: 'rates', item: { key, group: key, amount: 0, time: time++ } }));
  const busyKeys = 1 + random.below(2);
  for (let index = 0; index < RECORDS; index++) {
    time += 1 + random.below(WINDOW_MS / 5);
    const anyKey = (): string => keys[random.below(index < (2 * RECORDS) / 3 ? keys.length : busyKeys)]!;
    const topic = inputTopics[random.below(inputTopics.length)]!;
    const key = topic === 'orders' ? `order-${index}` : anyKey();
    written.push({ topic, item: { key, group: anyKey(), amount: 1 + random.below(100), time } });
  }
  return written;
}

function topologyOf({ build }: Program, delay: (item: Item) => unknown): streams.Topology {
  const builder = new streams.StreamsBuilder();
  build((topic) => builder.stream<string, Item>(topic).peek((_key, item) => delay(item))).to('results');
  return builder.build();
}

function resultsOfDriver(program: Program, written: readonly Written[]): string[] {
  const topology = topologyOf(program, () => {});
  const read = topology.sources().flatMap(({ topics }) => topics);
  const driver = new streams.TopologyTestDriver(topology);
  for (const { topic, item } of written) if (read.includes(topic)) void driver.createInputTopic(topic).pipeInput(item.key, item, item.time);
  const results = driver.createOutputTopic<string, string>('results').readRecords();
  return results.map(({ value }) => value!);
}

function runInstance(simulation: Simulation, name: string, program: Program, random: Random, problems: unknown[]): void {
  const node = simulation.node(name);
  const slowKey = keys[random.below(keys.length)]!;
  const bufferedRecordsPerPartition = 1 + random.below(5);
  const start = (): void => {
    const { platform } = node;
    const delay = ({ key, group }: Item) => pause(platform, key === slowKey || (key.startsWith('order') && group === slowKey) ? 150 : 1);
    const app = new streams.KafkaStreams(topologyOf(program, delay), {
      applicationId: 'report',
      bootstrapServers,
      platform,
      consumer: { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 500, maxPollRecords: 5 },
      producer: { transactionTimeoutMs: 3_000 },
      bufferedRecordsPerPartition,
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

const cases = kinds.flatMap((kind) => seeds({ ci: 2, short: 8, full: 200, failedOnce: [4] }).map((seed) => ({ kind, seed })));

test.each(cases)('a topology with $kind gives the results of the sorted input: seed $seed', async ({ kind, seed }) => {
  const simulation = await simulatedBroker(seed, { properties: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' } });
  const random = seededRandom(seed * 100 + kind.length);
  const { platform } = simulation.node('operator');
  const client = { bootstrapServers, platform };
  const program = randomProgram(random, kind);
  const written = randomInput(random, platform.clock.now());
  const of = (name: keyof Input): Item[] => written.flatMap(({ topic, item }) => (topic === name ? [item] : []));
  const expected = program.compute({ orders: of('orders'), rates: of('rates'), events: of('events') }).toSorted();
  expect(expected.length).toBeGreaterThan(5);
  expect(resultsOfDriver(program, written).toSorted(), program.text).toEqual(expected);

  await simulation.complete(
    new Admin(client).createTopics([...inputTopics, 'results'].map((topic) => ({ topic, partitions: PARTITIONS }))),
  );
  const producer = new Producer(client);
  const send = async ({ topic, item }: Written) =>
    producer.send({ topic, key: item.key, value: JSON.stringify(item), timestamp: item.time });
  const live = written.slice(-LIVE_RECORDS);
  await simulation.complete(Promise.all(written.slice(0, -LIVE_RECORDS).map(send)));

  const problems: unknown[] = [];
  const instances = Array.from({ length: 1 + random.below(3) }, (_, index) => `app-${index}`);
  for (const instance of instances) runInstance(simulation, instance, program, random, problems);
  simulation.after(1_000 + random.below(5_000), () => simulation.node(instances[0]!).crash({ powerLost: false }));

  const reader = new Consumer({ ...client, autoOffsetReset: 'earliest', isolationLevel: 'read_committed' });
  reader.assign(Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'results', partition })));
  const results: string[] = [];
  const liveRound = random.below(16);
  // The last rounds find results that should not exist.
  for (let round = 0, roundsLeft = 4; round < 100 && roundsLeft > 0 && problems.length === 0; round++) {
    for (const record of round < liveRound ? [] : live.splice(0, 5)) await simulation.complete(send(record));
    await simulation.run({ maxTimeMs: 500 });
    const records = await simulation.complete(reader.poll({ timeoutMs: 100 }));
    results.push(...[...records].map(({ valueText }) => JSON.parse(valueText!) as string));
    if (live.length === 0 && results.length >= expected.length) roundsLeft--;
  }
  expect(problems, program.text).toEqual([]);
  expect(results.toSorted(), program.text).toEqual(expected);
});
