/** A worker stops at a bad moment. */
import { defineSource } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/testing';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { knownBug } from '../settings/known-bug.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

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
  expect(await stopDurationMs(moment)).toBeLessThan(10_500);
});

// Closing the group's client does not end a connection that is still being opened.
knownBug('a joining worker stops without waiting for a silent coordinator', 'to be less than 10500', async () => {
  expect(await stopDurationMs(5)).toBeLessThan(10_500);
});

knownBug('a worker with a busy source stops within ten seconds although its broker is away', 'to be less than 9500', async () => {
  // The process must also exit before `docker stop` kills it.
  expect(await stopDurationMs(8_000)).toBeLessThan(9_500);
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
