/** A worker stops at a bad moment. */
import { defineSink, defineSource } from '@millrace/connect';
import { Admin } from '@millrace/admin';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';
import { momentMs, startPipeline, workerModes } from './connect-pipeline.js';

/** The process must also exit before `docker stop` kills it. */
const MAX_STOP_MS = 8_000;

/** The broker is cut off `moment` milliseconds after the worker's start, or when the connector divides its work. */
async function stopDurationMs(moment: number | 'tasks'): Promise<number> {
  const simulation = await simulatedBroker(1);
  const wait = (delayMs) => simulation.complete(new Promise((resolve) => simulation.after(delayMs, resolve)));
  const cutOff = () => simulation.network.partition('worker', BROKER_HOST);
  let isDivided = false;
  const source = defineSource({
    name: 'Rows',
    version: '1',
    options: {},
    tasks() {
      if (moment === 'tasks') cutOff();
      isDivided = true;
      return [{}];
    },
    async *read({ signal, sleep }) {
      for (let row = 0; !signal.aborted; row++) {
        yield [{ topic: 'rows', value: 'a', sourcePartition: { table: 'a' }, sourceOffset: { row } }];
        await sleep(100);
      }
    },
  });
  const { platform } = simulation.node('worker');
  const properties = workerProperties(bootstrapServers);
  const start = [{ name: 'a', 'connector.class': 'Rows' }];
  const worker = await simulation.complete(startWorkerWithoutApi({ platform, properties, connectors: [source], start }));
  if (moment === 'tasks') await simulation.run({ until: () => isDivided });
  else await wait(moment).then(cutOff);
  await wait(500);
  const startMs = simulation.timeMs;
  await simulation.complete(worker.stop());
  return simulation.timeMs - startMs;
}

test.each([0, 20, 'tasks'] as const)('a starting worker stops although its broker is cut off at %s', async (moment) => {
  expect(await stopDurationMs(moment)).toBeLessThan(MAX_STOP_MS);
});

test('a joining worker stops without waiting for a silent coordinator', async () => {
  expect(await stopDurationMs(5)).toBeLessThan(MAX_STOP_MS);
});

test('a worker with a busy source stops within ten seconds although its broker is away', async () => {
  expect(await stopDurationMs(8_000)).toBeLessThan(MAX_STOP_MS);
});

test.each(seeds({ ci: 12, short: 40, full: 1_000 }))(
  'a worker with a source and a sink stops in time without Kafka: seed %i',
  async (seed) => {
    const simulation = await simulatedBroker(seed);
    const { network, random } = simulation;
    network.setDistance('worker', BROKER_HOST, random.below(10));
    const { worker } = await startPipeline(simulation, workerModes[seed % workerModes.length]!);
    await simulation.run({ maxTimeMs: momentMs(simulation) });
    if (random.below(3) > 0) network.partition('worker', BROKER_HOST);
    else {
      network.refuse(BROKER_HOST, true);
      network.reset('worker', BROKER_HOST);
    }
    await simulation.run({ maxTimeMs: random.float() * [0, 1_000, 20_000, 150_000][random.below(4)]! });
    const startMs = simulation.timeMs;
    await simulation.complete(worker.stop());
    expect(simulation.timeMs - startMs).toBeLessThan(MAX_STOP_MS);
    // Whatever the stop has left behind must not end in an unhandled rejection.
    await simulation.run({ maxTimeMs: 130_000 });
  },
);

test('a stop lets a slow sink finish its records, commit them and leave its group', async () => {
  const simulation = await simulatedBroker(1);
  const { platform } = simulation.node('worker');
  let isWriting = false;
  const sink = defineSink({
    name: 'Slow',
    version: '1',
    options: {},
    open: () => ({
      put() {
        isWriting = true;
        return new Promise((resolve) => void platform.timers.schedule(20_000, resolve));
      },
      flush: () => new Promise((resolve) => void platform.timers.schedule(3_000, resolve)),
    }),
  });
  await simulation.complete(new Producer({ bootstrapServers, platform }).send({ topic: 'rows', value: 'a' }));
  const properties = { ...workerProperties(bootstrapServers), 'offset.flush.interval.ms': 60_000 };
  const start = [{ name: 'slow', 'connector.class': 'Slow', topics: 'rows' }];
  const worker = await simulation.complete(startWorkerWithoutApi({ platform, properties, connectors: [sink], start }));
  await simulation.run({ until: () => isWriting });
  await simulation.complete(worker.stop());
  const admin = new Admin({ bootstrapServers, platform });
  expect(await simulation.complete(admin.listConsumerGroupOffsets('connect-slow'))).toMatchObject([{ topic: 'rows', offset: 1 }]);
  expect((await simulation.complete(admin.listGroups())).filter(({ state }) => state !== 'Empty')).toEqual([]);
});

test('a connector that is created while the leader stops starts on the survivor after three session timeouts', async () => {
  const simulation = await simulatedBroker(1);
  const wait = (delayMs) => simulation.complete(new Promise((resolve) => simulation.after(delayMs, resolve)));
  const started = [];
  const startWorker = async (name) => {
    const source = defineSource({
      name: 'Idle',
      version: '1',
      options: {},
      async *read({ sleep }) {
        started.push(name);
        await sleep(600_000);
        yield [];
      },
    });
    const properties = { ...workerProperties(bootstrapServers), 'rest.advertised.host.name': name };
    const { platform } = simulation.node(name);
    const worker = await simulation.complete(startWorkerWithoutApi({ platform, properties, connectors: [source] }));
    await wait(8_000);
    return worker;
  };
  const leader = await startWorker('leader');
  await startWorker('survivor');
  const producer = new Producer({ bootstrapServers, platform: simulation.node('operator').platform });
  const value = JSON.stringify({ properties: { name: 'a', 'connector.class': 'Idle' } });
  await simulation.complete(producer.send({ topic: 'connect-configs', key: 'connector-a', value }));
  await simulation.complete(leader.stop());
  await wait(25_000);
  expect(started).toEqual([]);
  await wait(15_000);
  expect(started).toEqual(['survivor']);
});
