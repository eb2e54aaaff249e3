/** Seeded programs on the kafkajs package's producer with default options, while responses are lost and topics are deleted. */
import { Admin } from '@millrace/admin';
import { Kafka } from '@millrace/kafkajs';
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, withBroker } from './recipes/deployment.js';

const retry = { retries: 20, initialRetryTime: 50, multiplier: 1.5, maxRetryTime: 1_000, factor: 0.2 };

async function connect(simulation, options = {}) {
  const warnings = [];
  const logCreator = () => (entry) => warnings.push(entry.log.message);
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: 2, logCreator, retry });
  const shared = Object.getOwnPropertySymbols(kafka).find(({ description }) => description === 'shared');
  const { platform } = simulation.node('app');
  Reflect.get(kafka, shared).platform = platform;
  const producer = kafka.producer({ retry, ...options });
  await producer.connect();
  const send = (value, acks = -1, topic = 't') => producer.send({ topic, acks, messages: [{ partition: 0, value }] });
  return { producer, send, warnings, admin: new Admin({ bootstrapServers, platform }) };
}

const wait = (simulation, ms) => new Promise((resolve) => simulation.after(ms, resolve));
const written = async (broker) => (await broker.readRecords({ topic: 't' })).map(({ valueText }) => valueText);

test.each(seeds({ short: 6, full: 300 }))('writes sends with acks -1 once and in order, among other sends: seed %i', (seed) =>
  withBroker(seed, async (simulation, broker) => {
    const { random } = simulation;
    const { send } = await connect(simulation);
    const faults = [{ dropResponse: true }, { dropRequest: true }, { error: 'NOT_ENOUGH_REPLICAS' }];
    const sends = [];
    const values = { '-1': [], 0: [], 1: [] };
    for (let count = 0; count < 60; count++) {
      if (random.below(10) === 0) broker.faults.inject({ api: 'Produce', times: 1, ...faults[random.below(faults.length)] });
      const acks = [-1, -1, -1, 0, 1][random.below(5)];
      values[acks].push(`${acks}:${count}`);
      sends.push(send(`${acks}:${count}`, acks));
      if (random.below(4) === 0) await wait(simulation, random.below(100));
    }
    await Promise.all(sends);
    const log = await written(broker);
    expect(log.filter((value) => value.startsWith('-1:'))).toEqual(values[-1]);
    expect(values[1].filter((value) => !log.includes(value))).toEqual([]);
  }),
);

test('keeps the order of calls with different acks', () =>
  withBroker(1, async (simulation, broker) => {
    const { send } = await connect(simulation);
    const values = Array.from({ length: 30 }, (_, index) => String(index));
    await Promise.all(values.map((value, index) => send(value, [1, -1, -1, 0, -1][index % 5])));
    expect(await written(broker)).toEqual(values);
  }));

test.each([
  ['idempotent: false', { idempotent: false }, null, []],
  ['a denied producer ID', {}, 'CLUSTER_AUTHORIZATION_FAILED', [expect.stringContaining('refuses a producer ID')]],
  ['a broker without producer IDs', {}, 'COORDINATOR_LOAD_IN_PROGRESS', [expect.stringContaining('refuses a producer ID')]],
])('writes without idempotence with %s', (_name, options, error, expected) =>
  withBroker(1, async (simulation, broker) => {
    if (error !== null) broker.faults.inject({ api: 'InitProducerId', error });
    const { send, warnings } = await connect(simulation, options);
    await send('a');
    broker.faults.inject({ api: 'Produce', times: 1, dropResponse: true });
    await send('b');
    expect(await written(broker)).toEqual(['a', 'b', 'b']);
    expect(warnings.filter((line) => line.includes('producer ID'))).toEqual(expected);
  }),
);

test('asks for a refused producer ID again after five minutes, and needs one with idempotent: true', () =>
  withBroker(1, async (simulation, broker) => {
    const refusal = broker.faults.inject({ api: 'InitProducerId', error: 'CLUSTER_AUTHORIZATION_FAILED' });
    await expect(connect(simulation, { idempotent: true })).rejects.toMatchObject({ type: 'CLUSTER_AUTHORIZATION_FAILED' });
    const { send } = await connect(simulation);
    await send('a');
    refusal.clear();
    await wait(simulation, 300_000);
    broker.faults.inject({ api: 'Produce', times: 1, dropResponse: true });
    await send('b');
    expect(await written(broker)).toEqual(['a', 'b']);
  }));

test('a deleted topic comes back only with a message for it', () =>
  withBroker(1, async (simulation) => {
    const { send, admin } = await connect(simulation);
    const topics = async () => (await admin.listTopics()).map(({ topic }) => topic).filter((topic) => topic.startsWith('own'));
    await send('a', -1, 'own-first');
    await admin.deleteTopics(['own-first']);
    await send('b', -1, 'own-second');
    await wait(simulation, 1_000);
    expect(await topics()).toEqual(['own-second']);
    await send('c', -1, 'own-first');
    expect(await topics()).toEqual(['own-first', 'own-second']);
  }));

test.each([
  [{}, 4],
  [{ idempotent: false }, 4],
  [{ idempotent: true }, 5],
])('with %j, connects and writes its first message in %i round trips', (options, expected) =>
  withBroker(1, async (simulation) => {
    await (await connect(simulation)).send('creates the topic');
    simulation.network.setDistance('app', BROKER_HOST, 200);
    const begunMs = simulation.timeMs;
    await (await connect(simulation, options)).send('a');
    // A simulated connection opens in half a round trip.
    expect(Math.floor((simulation.timeMs - begunMs + 200) / 400)).toBe(expected);
  }),
);

test('learns the brokers after connect, even without a message', () =>
  withBroker(1, async (simulation) => {
    const { producer } = await connect(simulation);
    const apis = [];
    producer.on(producer.events.REQUEST, ({ payload }) => apis.push(payload.apiName));
    await wait(simulation, 100);
    expect(apis).toEqual(['Metadata']);
  }));
