/** How long `app.close()` takes, in virtual time. */
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { Simulation } from '@millrace/platform/simulated';
import { warmUp } from '@millrace/tests/simulation/warm-up.js';
import { Controller } from '@nestjs/common';
import { ClientsModule, EventPattern } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';
import { beforeAll, expect, test } from 'vitest';
import { MillraceClient, Producer } from '../src/index.js';
import { hybrid, logged, microservice, rootModule } from './application.js';

beforeAll(warmUp);

/** Shuts a service down while it is at work. Its running handlers return `handlerMs` later, and any further one takes as long. */
async function shutDown({ kind = microservice, handlerMs = 0, outage = null, closeTimeoutMs, topics, run, before = null, keys = ['a'] }) {
  const simulation = new Simulation(1);
  const wait = (delayMs: number) => new Promise((resolve) => simulation.after(delayMs, resolve));
  const properties = { 'offsets.topic.num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 };
  const broker = await simulation.complete(
    startBroker({ platform: simulation.node('broker').platform, host: 'broker', port: 9092, properties }),
  );
  const exitChecks = new Set();
  const exit = { check: (hasFailed) => (exitChecks.add(hasFailed), () => exitChecks.delete(hasFailed)) };
  const client = { bootstrapServers: broker.bootstrapServers, platform: { ...simulation.node('shop').platform, exit } };
  let finish;
  const closing = new Promise((resolve) => (finish = resolve));
  let calls = 0;
  @Controller()
  class Orders {
    @EventPattern('orders')
    async handle() {
      calls++;
      await closing;
      await wait(handlerMs);
    }
  }
  const imports = [ClientsModule.register([{ name: 'events', customClass: MillraceClient, options: { client, closeTimeoutMs, topics } }])];
  const consumer = { groupId: 'billing', autoOffsetReset: 'earliest' } as const;
  const app = await kind(rootModule(broker, 'billing', { imports, controllers: [Orders] }, { client, consumer, closeTimeoutMs, run }));
  if (kind === hybrid) await (await app.startAllMicroservices()).init();
  else await app.listen();

  async function story() {
    if (outage !== 'from the start') {
      await Promise.all(keys.map((key) => lastValueFrom(app.get('events').emit('orders', { key, value: 'lamp' }))));
      while (calls < new Set(keys).size) await wait(100);
    }
    if (outage === 'crash') simulation.node('broker').crash();
    else if (outage !== null) simulation.network.partition('shop', 'broker');
    // By then, the consumer is trying to find its coordinator or to join again.
    if (outage === 'long') await wait(100_000);
    before?.(app);
    logged.length = 0;
    const beganMs = simulation.timeMs;
    finish();
    await app.close();
    for (const hasFailed of exitChecks) hasFailed();
    return Math.round((simulation.timeMs - beganMs) / 1_000);
  }
  const seconds = await simulation.complete(story(), { maxTimeMs: 600_000 });
  return { seconds, log: [...logged], simulation, broker };
}

function sendEvents(app) {
  for (const topic of ['orders', 'orders', 'bills']) app.get('events').emit(topic, 'desk');
  void app.get(Producer).send({ topic: 'audit', value: 'desk' });
}

test.each([
  ['vanished', microservice, 6],
  ['vanished, in a hybrid application', hybrid, 6],
  ['crash', microservice, 6],
  ['long', microservice, 6],
  // The consumer has no group to leave.
  ['from the start', microservice, 4],
])('closeTimeoutMs limits the consumer and each producer, which log what they abandon: %s', async (outage, kind, expected) => {
  const { seconds, log } = await shutDown({ kind, outage, closeTimeoutMs: 2_000, before: sendEvents });
  expect(seconds).toBe(expected);
  expect(log.filter((line) => /event|records were|run has failed/.test(line))).toEqual([
    'events were not acknowledged within closeTimeoutMs=2000, and may be lost topic="orders" events=2',
    'events were not acknowledged within closeTimeoutMs=2000, and may be lost topic="bills" events=1',
    expect.stringMatching(/^records were not written.* topic="audit" .*records=1/),
    'the process exits, and events without a subscriber were not written events=3',
    'the process exits, and records of the injected Producer were not written events=1',
  ]);
});

test('without closeTimeoutMs, an event has its whole deliveryTimeoutMs', async () => {
  const { seconds, log } = await shutDown({ outage: 'vanished', before: (app) => app.get('events').emit('orders', 'desk') });
  expect(seconds).toBe(120);
  expect(log).toContainEqual(expect.stringMatching(/^an event could not be written topic="orders"/));
});

test.each([
  ['one slow record', { handlerMs: 14_000 }, 14, 1],
  ['a gap between keys', { handlerMs: 3_000, keys: ['a', 'a', 'b'], run: { recordsConcurrentlyProcessed: 2 } }, 6, 3],
])('closeTimeoutMs does not shorten stopTimeoutMs, and the records are committed: %s', async (_name, scene, expected, offset) => {
  const { seconds, log, simulation, broker } = await shutDown({ ...scene, closeTimeoutMs: 1_000 });
  expect([seconds, log]).toEqual([expected, []]);
  const admin = new Kafka({ bootstrapServers: broker.bootstrapServers, platform: simulation.node('admin').platform }).admin();
  expect(await simulation.complete(admin.listConsumerGroupOffsets('billing'))).toMatchObject([{ offset }]);
});

test('a handler that hangs adds stopTimeoutMs', async () => {
  const { seconds } = await shutDown({ handlerMs: 500_000, outage: 'vanished', closeTimeoutMs: 2_000, run: { stopTimeoutMs: 7_000 } });
  expect(seconds).toBe(9);
});

test('closeTimeoutMs abandons an event that waits for its serializer', async () => {
  const topics = [{ name: 'bills', encode: () => new Promise(() => {}), decode() {} }];
  const { seconds, log } = await shutDown({ closeTimeoutMs: 2_000, topics, before: sendEvents });
  expect([seconds, log]).toEqual([
    2,
    [
      expect.stringMatching(/^events were not acknowledged .* topic="bills" events=1$/),
      expect.stringMatching(/^the process exits.* events=1/),
    ],
  ]);
});
