/** Whole workers of Connect and their broker in virtual time. `MILLRACE_SEEDS=n` runs more seeds, `MILLRACE_SEED=n` one. */
import { defineSink, defineSource, RetriableError, type Config, type Connector } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { httpSink } from '@millrace/connect-http';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';
import { seeds as seedRange } from '../settings/seeds.js';

const HOUR_MS = 3_600_000;
const seeds = seedRange({ short: 2, full: 20 });

/** Ten tasks that only say where they run. */
function witness(worker: string, running: Map<string, string>, twice: string[], stopMs = 2_000): Connector {
  return defineSource({
    name: 'Witness',
    version: '1',
    options: {},
    tasks: (_options, count) => Array.from({ length: count }, (_, part) => ({ part: String(part) })),
    async *read({ config, signal, sleep, platform }) {
      const task = `${config['name']}-${config['part']}`;
      if (running.has(task)) twice.push(`${task} on ${running.get(task)} and ${worker}`);
      running.set(task, worker);
      while (!signal.aborted) await sleep(HOUR_MS);
      // It takes longer to stop than a rebalance takes.
      await new Promise<void>((resolve) => void platform.timers.schedule(stopMs, resolve));
      running.delete(task);
      yield [];
    },
  });
}

test.each(seeds)('ten workers that stop, crash and lose connections never run one of 100 tasks twice: seed %i', async (seed) => {
  const simulation = await simulatedBroker(seed);
  const { random, network } = simulation;
  const names = Array.from({ length: 10 }, (_, index) => `worker-${index}`);
  const workers = new Map<string, { stop(): Promise<void> }>();
  const [running, twice] = [new Map<string, string>(), [] as string[]];
  const start = async (name: string, configs: readonly Config[] = []): Promise<void> => {
    const node = simulation.node(name);
    const properties = {
      ...workerProperties(bootstrapServers),
      listeners: `http://${name}:8083`,
      'offset.flush.interval.ms': 60_000,
      'heartbeat.interval.ms': 1_000,
      'session.timeout.ms': 6_000,
      'scheduled.rebalance.max.delay.ms': (seed % 2) * 5_000,
    };
    const platform = node.crashed ? node.restart() : node.platform;
    workers.set(
      name,
      await simulation.complete(
        startWorkerWithoutApi({ platform, properties, connectors: [witness(name, running, twice)], start: configs }),
      ),
    );
  };
  const loads = (): number[] => names.map((name) => [...running.values()].filter((owner) => owner === name).length);

  await start(
    names[0]!,
    names.map((_, index) => ({ name: `c${index}`, 'connector.class': 'Witness', 'tasks.max': '10' })),
  );
  await simulation.run({ until: () => running.size === 100, maxTimeMs: 60_000 });
  for (const name of names.slice(1)) await start(name);
  for (let step = 0; step < 15; step++) {
    await simulation.run({ maxTimeMs: random.below(6_000) });
    const [name, fault] = [names[random.below(names.length)]!, random.below(3)];
    if (!workers.has(name)) await start(name);
    else if (fault === 0) network.reset(BROKER_HOST, name);
    else {
      if (fault === 1) await simulation.complete(workers.get(name)!.stop());
      simulation.node(name).crash({ powerLost: random.below(2) === 0 });
      workers.delete(name);
      for (const [task, owner] of running) if (owner === name) running.delete(task);
    }
  }
  for (const name of names) if (!workers.has(name)) await start(name);
  for (let second = 0; second < 180 && loads().some((load) => load !== 10); second++) await simulation.run({ maxTimeMs: 1_000 });
  expect({ twice, loads: loads() }).toEqual({ twice: [], loads: names.map(() => 10) });
});

test.each([
  ['the leader', ['cut', 'other'], 300_000, false],
  ['a follower', ['other', 'cut'], 300_000, false],
  ['the leader of a group without a delay', ['cut', 'other'], 0, false],
  ['a follower of a group without a delay', ['other', 'cut'], 0, false],
  ['the leader of a rebalancing group', ['cut', 'other'], 0, true],
])('if %s is cut off, it stops its tasks before another worker takes them', async (_who, names, delayMs, isRebalancing) => {
  const simulation = await simulatedBroker(1);
  const [running, twice] = [new Map<string, string>(), [] as string[]];
  const startWorker = (name: string): Promise<unknown> => {
    const properties = {
      ...workerProperties(bootstrapServers),
      listeners: `http://${name}:8083`,
      'offset.flush.interval.ms': 60_000,
      'scheduled.rebalance.max.delay.ms': delayMs,
    };
    const start = name === names[0] ? [{ name: 'c', 'connector.class': 'Witness', 'tasks.max': '10' }] : [];
    const { platform } = simulation.node(name);
    return startWorkerWithoutApi({ platform, properties, connectors: [witness(name, running, twice)], start });
  };
  for (const name of names) await simulation.complete(startWorker(name));
  const taken = (): number => [...running.values()].filter((owner) => owner !== 'cut').length;
  await simulation.run({ maxTimeMs: 30_000 });
  expect(taken()).toBe(5);
  if (isRebalancing) {
    // The group waits for this worker until its session ends, so the join of the leader is in flight when it is cut off.
    await simulation.complete(startWorker('crashing'));
    await simulation.run({ maxTimeMs: 30_000 });
    simulation.node('crashing').crash({ powerLost: false });
    for (const [task, owner] of running) if (owner === 'crashing') running.delete(task);
    void startWorker('late');
    await simulation.run({ maxTimeMs: 4_000 });
  }
  simulation.network.partition(BROKER_HOST, 'cut');
  await simulation.run({ until: () => taken() === 10, maxTimeMs: 400_000 });
  expect({ twice, taken: taken() }).toEqual({ twice: [], taken: 10 });
});

test('a worker keeps its tasks during a rebalance that takes longer than a session', async () => {
  const simulation = await simulatedBroker(1);
  const running = new Map<string, string>();
  const ofQuick = (): number => [...running.values()].filter((owner) => owner === 'quick').length;
  for (const name of ['slow', 'quick', 'new']) {
    const properties = {
      ...workerProperties(bootstrapServers),
      listeners: `http://${name}:8083`,
      'offset.flush.interval.ms': 60_000,
      'task.shutdown.graceful.timeout.ms': 40_000,
    };
    const start = name === 'slow' ? [{ name: 'c', 'connector.class': 'Witness', 'tasks.max': '12' }] : [];
    const connectors = [witness(name, running, [], name === 'slow' ? 30_000 : 0)];
    await simulation.complete(startWorkerWithoutApi({ platform: simulation.node(name).platform, properties, connectors, start }));
    await simulation.run({ until: () => name === 'new' && ofQuick() < 4, maxTimeMs: 60_000 });
  }
  expect([running.size, ofQuick()]).toEqual([12, 4]);
});

test('a sink whose database is away for an hour then writes each record once, in order', async () => {
  const simulation = await simulatedBroker(1);
  const { platform } = simulation.node('worker');
  const written: unknown[] = [];
  const sink = defineSink({
    name: 'Database',
    version: '1',
    options: {},
    open: () => ({
      put(records) {
        if (written.length > 0 && simulation.timeMs < HOUR_MS) throw new RetriableError('connection refused');
        written.push(...records.map(({ value }) => value));
      },
    }),
  });
  const values = Array.from({ length: 2_000 }, (_, index) => String(index));
  await simulation.complete(
    new Producer({ bootstrapServers, platform }).sendBatch(
      'rows',
      values.map((value) => ({ value })),
    ),
  );
  const { 'group.id': _group, ...standalone } = workerProperties(bootstrapServers);
  const properties = { ...standalone, 'offset.storage.file.filename': '/offsets' };
  const start = [{ name: 'rows', 'connector.class': 'Database', topics: 'rows' }];
  await simulation.complete(startWorkerWithoutApi({ platform, properties, connectors: [sink], start }));
  await simulation.run({ until: () => written.length >= values.length, maxTimeMs: HOUR_MS + 60_000 });
  expect(simulation.timeMs).toBeGreaterThanOrEqual(HOUR_MS);
  expect(written).toEqual(values);
});

test.each([
  [{}, 1],
  [{ 'consumer.override.max.poll.records': '100' }, 1],
  [{ 'batching.enabled': 'true', 'batch.max.size': '4' }, 4],
  [{ 'batching.enabled': 'true', 'consumer.override.max.poll.records': '7' }, 7],
])('two tasks of an HTTP sink with %j send a backlog once to a slow endpoint', async (config, batchSize) => {
  const simulation = await simulatedBroker(1);
  const { platform } = simulation.node('worker');
  const batches: unknown[][] = [];
  const open = ({ sleep }) => ({
    async put(records) {
      batches.push(records.map(({ value }) => value));
      await sleep(10_000 * records.length);
    },
  });
  const records = Array.from({ length: 60 }, (_, index) => ({ value: String(index) }));
  await simulation.complete(new Producer({ bootstrapServers, platform }).sendBatch('rows', records));
  const start = [
    { name: 'rows', 'connector.class': 'HttpSink', 'tasks.max': '2', topics: 'rows', 'http.url': 'http://127.0.0.1', ...config },
  ];
  const properties = { ...workerProperties(bootstrapServers), 'offset.flush.interval.ms': 60_000 };
  await simulation.complete(startWorkerWithoutApi({ platform, properties, connectors: [{ ...httpSink, open }], start }));
  await simulation.run({ until: () => batches.at(-1)?.at(-1) === '59', maxTimeMs: HOUR_MS });
  expect(batches.flat()).toEqual(records.map(({ value }) => value));
  expect(batches[0]).toHaveLength(batchSize);
});

test('a worker stops within seconds if Kafka is away and a source has offsets to store', async () => {
  const simulation = await simulatedBroker(1);
  let isWritten = false;
  const source = defineSource({
    name: 'One',
    version: '1',
    options: {},
    async *read({ onWritten }) {
      onWritten(() => (isWritten = true));
      yield [{ topic: 'rows', value: 'a', sourcePartition: { table: 'rows' }, sourceOffset: { id: 1 } }];
    },
  });
  const properties = { ...workerProperties(bootstrapServers), 'offset.flush.interval.ms': HOUR_MS };
  const { platform } = simulation.node('worker');
  const start = [{ name: 'rows', 'connector.class': 'One' }];
  const worker = await simulation.complete(startWorkerWithoutApi({ platform, properties, connectors: [source], start }));
  await simulation.run({ until: () => isWritten, maxTimeMs: 60_000 });
  expect(isWritten).toBe(true);
  simulation.network.partition(BROKER_HOST, 'worker');
  const startMs = simulation.timeMs;
  await simulation.complete(worker.stop());
  expect(simulation.timeMs - startMs).toBeLessThan(30_000);
});
