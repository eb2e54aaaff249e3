/** The tasks of Connect outlast outages of Kafka, and the transactions that expire in them. */
import { Admin } from '@millrace/admin';
import { defineSource } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { Consumer } from '@millrace/consumer';
import type { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';
import { momentMs, ROWS, startPipeline, workerModes } from './connect-pipeline.js';

const OUTAGE_MS = 600_000;
const exactlyOnce = { ...workerProperties(bootstrapServers), 'exactly.once.source.support': 'enabled' };
const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index);

async function committed(simulation: Simulation, topic: string): Promise<{ key: string | null; value: string | null }[]> {
  const read = async () => {
    const { platform } = simulation.node('reader');
    const consumer = new Consumer({ bootstrapServers, platform, autoOffsetReset: 'earliest', isolationLevel: 'read_committed' });
    consumer.assign(await consumer.partitionsFor(topic));
    const found = [];
    for (let polls = 0; polls < 10; polls++)
      for (const { keyText, valueText } of await consumer.poll({ timeoutMs: 50 })) found.push({ key: keyText, value: valueText });
    await consumer.close();
    return found;
  };
  return simulation.complete(read());
}

async function taskStatus(simulation: Simulation): Promise<{ state: string; trace: string | null }> {
  return JSON.parse((await committed(simulation, 'connect-status')).findLast(({ key }) => key === 'status-task-rows-0')!.value!);
}

test.each(seeds({ ci: 8, short: 24, full: 400 }))('a source and a sink go on after ten minutes without Kafka: seed %i', async (seed) => {
  const simulation = await simulatedBroker(seed);
  const { network, random } = simulation;
  const mode = workerModes[seed % workerModes.length]!;
  network.setDistance('worker', BROKER_HOST, random.below(10));
  const { delivered } = await startPipeline(simulation, mode);
  await simulation.run({ maxTimeMs: momentMs(simulation) });
  const fault = (['vanished', 'refusing', 'frozen broker', 'frozen worker'] as const)[random.below(4)]!;
  if (fault === 'vanished') network.partition('worker', BROKER_HOST);
  else if (fault === 'refusing') {
    network.refuse(BROKER_HOST, true);
    network.reset('worker', BROKER_HOST);
  } else simulation.node(fault === 'frozen broker' ? BROKER_HOST : 'worker').pause(OUTAGE_MS);
  await simulation.run({ maxTimeMs: OUTAGE_MS });
  network.heal();
  network.refuse(BROKER_HOST, false);
  for (let second = 0; second < 90 && new Set(delivered).size < ROWS; second++) await simulation.run({ maxTimeMs: 1_000 });
  const story = `${mode}, ${fault}\n${simulation.node('worker').logger.lines.slice(-20).join('\n')}`;
  expect(
    [...new Set(delivered)].toSorted((left, right) => left - right),
    story,
  ).toEqual(upTo(ROWS));
  const valuesOf = async (topic: string) => (await committed(simulation, topic)).map(({ value }) => Number(value));
  expect(new Set(await valuesOf('bad-rows')), story).toEqual(new Set(upTo(ROWS).filter((row) => row % 5 === 1)));
  const written = [...(await valuesOf('rows-0')), ...(await valuesOf('rows-1')), ...(await valuesOf('rows-2'))];
  if (mode.startsWith('exactly-once')) expect(written, story).toEqual(upTo(ROWS));
});

test.each([1, 2])('a source whose transactions expire starts again, and its status shows that: transaction.version=%i', async (version) => {
  const simulation = await simulatedBroker(1, { features: new Map([['transaction.version', version]]) });
  let isSlow = true;
  const source = defineSource({
    name: 'Rows',
    version: '1',
    definesTransactions: true,
    options: {},
    async *read({ offsetOf, sleep }) {
      // A commit at each start must not hide that the source gets nowhere.
      yield [{ topic: 'beats', value: '', sourcePartition: null, sourceOffset: null, endsTransaction: 'commit' }];
      for (let row = Number(offsetOf({})?.['next'] ?? 0); row < 4; row++) {
        const record = { topic: 'rows', value: String(row), sourcePartition: {}, sourceOffset: { next: row + 1 } };
        yield [{ ...record, ...(row % 2 === 1 && { endsTransaction: 'commit' }) }];
        if (row === 2 && isSlow) await sleep(80_000);
      }
    },
  });
  const start = [{ name: 'rows', 'connector.class': 'Rows', 'transaction.boundary': 'connector' }];
  const { platform } = simulation.node('worker');
  await simulation.complete(startWorkerWithoutApi({ platform, properties: exactlyOnce, connectors: [source], start }));
  await simulation.run({ maxTimeMs: 100_000 });
  expect(await taskStatus(simulation)).toMatchObject({ state: 'RUNNING', trace: null });
  await simulation.run({ maxTimeMs: 200_000 });
  expect(await taskStatus(simulation)).toMatchObject({
    state: 'RUNNING',
    trace: expect.stringMatching(/3 have expired.* producer\.override\.transaction\.timeout\.ms/),
  });
  isSlow = false;
  await simulation.run({ maxTimeMs: 200_000 });
  expect(await taskStatus(simulation)).toMatchObject({ state: 'RUNNING', trace: null });
  expect((await committed(simulation, 'rows')).map(({ value }) => value)).toEqual(['0', '1', '2', '3']);
});

test.each(['does not know that it has left the group', 'was frozen'])('a worker that %s never fences its successor', async (story) => {
  const simulation = await simulatedBroker(1);
  const starts: string[] = [];
  const startWorker = (name: string, settings: object) => {
    const source = defineSource({
      name: 'Rows',
      version: '1',
      options: {},
      async *read({ offsetOf, signal, sleep }) {
        starts.push(name);
        for (let row = Number(offsetOf({})?.['next'] ?? 0); !signal.aborted; row++) {
          yield [{ topic: 'rows', value: String(row), sourcePartition: {}, sourceOffset: { next: row + 1 } }];
          await sleep(1_000);
        }
      },
    });
    const properties = { ...exactlyOnce, listeners: `http://${name}:8083`, 'scheduled.rebalance.max.delay.ms': 0, ...settings };
    const start = [{ name: 'rows', 'connector.class': 'Rows' }];
    return simulation.complete(
      startWorkerWithoutApi({ platform: simulation.node(name).platform, properties, connectors: [source], start }),
    );
  };
  const isFrozen = story === 'was frozen';
  await startWorker('zombie', isFrozen ? {} : { 'session.timeout.ms': 600_000, 'heartbeat.interval.ms': 200_000 });
  await simulation.run({ maxTimeMs: 5_000 });
  const admin = new Admin({ bootstrapServers, platform: simulation.node('operator').platform });
  if (isFrozen) simulation.node('zombie').pause(60_000);
  else await simulation.complete(admin.removeMembersFromConsumerGroup('connect', 'all'));
  await startWorker('successor', {});
  await simulation.run({ maxTimeMs: 120_000 });
  expect(starts).toEqual(['zombie', 'successor']);
  const rows = (await committed(simulation, 'rows')).map(({ value }) => Number(value));
  expect(rows).toEqual(upTo(Math.max(80, rows.length)));
});
