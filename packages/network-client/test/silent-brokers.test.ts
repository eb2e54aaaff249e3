import { Simulation } from '@millrace/platform/simulated';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { heartbeatApi } from '@millrace/protocol/messages/heartbeat';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import { expect, test } from 'vitest';
import { FakeBroker } from '../src/fake-broker.js';
import { clientSettings, isRetriableFailure, NetworkClient } from '../src/index.js';

const beat = (memberId) => ({ groupId: 'g', generationId: 1, memberId: String(memberId) });
const fetchRequest = { maxWaitMs: 0, minBytes: 0, topics: [] };
const nodeOf = (id) => ({ nodeId: id, host: `b${id}`, port: 9092, rack: null });

/** Brokers b1 to b3, which all report `listed`. A heartbeat is held for as many milliseconds as its member ID says. */
function cluster(count = 3, seed = 1) {
  const simulation = new Simulation(seed);
  const wait = (ms) => new Promise((resolve) => simulation.after(ms, resolve));
  const ids = Array.from({ length: count }, (_, at) => at + 1);
  const world = { simulation, wait, listed: ids.map(nodeOf), throttleTimeMs: 0, requests: 0 };
  const brokers = ids.map((id) => {
    const broker = new FakeBroker(simulation.node(`b${id}`).platform, `b${id}`, id);
    broker.handle(metadataApi, () => ({ ...broker.metadata([]), brokers: world.listed }));
    broker.handle(heartbeatApi, ({ memberId }) =>
      wait(Number(memberId)).then(() => ({ throttleTimeMs: world.throttleTimeMs, errorCode: 0 })),
    );
    broker.handle(fetchApi, () => wait(20_000).then(() => ({ throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [] })));
    return broker;
  });
  const client = new NetworkClient(clientSettings({ bootstrapServers: 'b1:9092', platform: simulation.node('client').platform }, 'test'));
  return Object.assign(world, {
    client,
    log: () => simulation.node('client').logger.lines,
    hold: (ms, id = 1, channel = 'held') => client.send(nodeOf(id), heartbeatApi, beat(ms), { channel, timeoutMs: 100_000 }),
    drop: (id, afterMs) => simulation.after(afterMs, () => (world.listed = world.listed.filter(({ nodeId }) => nodeId !== id))),
    /** Returns how the story ends, after how many seconds, and the number of lists that were requested meanwhile. */
    async run(story) {
      await simulation.complete(Promise.all(brokers.map((broker) => broker.listen())).then(() => client.metadata.refresh()));
      client.events.on('request', ({ api }) => (world.requests += Number(api === 'Metadata')));
      const outcome = await simulation.complete(
        story().then(
          () => 'done',
          (error) => `${isRetriableFailure(error) ? 'retriable' : 'final'} ${error.code}`,
        ),
      );
      return { outcome, seconds: Math.round(simulation.timeMs / 1000 + 0.25), requests: world.requests };
    },
  });
}

test.each([
  ['a response from a host that has vanished', (world) => world.simulation.network.partition('client', 'b1'), ''],
  ['a connection to it', (world) => world.simulation.network.partition('client', 'b1'), 'new'],
  ['the handshake of a frozen broker', (world) => world.simulation.node('b1').pause(60_000), 'new'],
])('the wait for %s ends once the cluster has dropped it', async (_what, fail, channel) => {
  const world = cluster();
  const result = await world.run(async () => {
    await world.hold(0, 1, '');
    fail(world);
    world.drop(1, 5_000);
    await world.hold(0, 1, channel);
  });
  expect(result).toMatchObject({ outcome: 'retriable EHOSTUNREACH', seconds: 6 });
  expect(world.log().filter((line) => line.includes('does not list it in the cluster') && /warn/i.test(line))).toHaveLength(1);
});

test('a refresh of the metadata that waits for the dropped broker goes on to another one', async () => {
  const world = cluster();
  const result = await world.run(async () => {
    world.simulation.network.partition('client', 'b1');
    world.drop(1, 0);
    await world.client.metadata.refresh();
  });
  expect([result.outcome, result.seconds, [...world.client.metadata.view.brokers.keys()]]).toEqual(['done', 2, [2, 3]]);
});

test('a broker that is listed at another address counts as dropped', async () => {
  const world = cluster();
  const result = await world.run(() => {
    world.listed[0] = { ...nodeOf(1), host: 'elsewhere' };
    return world.hold(20_000);
  });
  expect(result).toMatchObject({ outcome: 'retriable EHOSTUNREACH', seconds: 2 });
});

test.each([1, 2, 3, 4])('a second silent broker delays the news by one request at most, with seed %i', async (seed) => {
  const world = cluster(3, seed);
  const { outcome, seconds } = await world.run(() => {
    for (const host of ['b1', 'b2']) world.simulation.network.partition('client', host);
    world.drop(1, 0);
    return world.hold(0);
  });
  expect([outcome, seconds <= 4]).toEqual(['retriable EHOSTUNREACH', true]);
});

test('a broker that holds a join can report on the only other one', async () => {
  const world = cluster(2);
  const result = await world.run(() => {
    world.simulation.network.partition('client', 'b1');
    world.drop(1, 0);
    return Promise.all([world.hold(0, 1), world.hold(60_000, 2)]);
  });
  expect([result.outcome, result.seconds <= 4]).toEqual(['retriable EHOSTUNREACH', true]);
});

test.each([
  ['a listed broker holds a join, at one request in two seconds', 3, (world) => world.hold(60_000), 30],
  ['the only broker holds a join', 1, (world) => world.hold(60_000), 0],
  ['the client is idle', 3, (world) => world.wait(60_000), 0],
  ['a response takes under 1.5 seconds', 3, (world) => world.hold(1_400), 0],
  [
    'a broker holds a long poll, even if it is dropped',
    3,
    (world) => {
      world.drop(1, 0);
      return world.client.send(nodeOf(1), fetchApi, fetchRequest, { maxWaitMs: 20_000 });
    },
    0,
  ],
  [
    'a broker throttles the client',
    3,
    (world) => {
      world.throttleTimeMs = 10_000;
      return Promise.all([world.hold(0), world.hold(10_000)]);
    },
    0,
  ],
  [
    'a broker shuts down, and responds on another connection',
    3,
    async (world) => {
      world.drop(1, 0);
      const held = world.hold(10_000);
      for (let count = 0; count < 10; count++) await world.hold(1_000, 1, 'other');
      await held;
    },
    0,
  ],
  [
    'the list is empty',
    3,
    (world) => {
      world.listed = [];
      return world.hold(10_000);
    },
    5,
  ],
])('nothing ends if %s', async (_case, count, story, requests) => {
  const world = cluster(count);
  expect(await world.run(() => story(world))).toMatchObject({ outcome: 'done', requests });
});

test('nothing ends at an address that was never listed', async () => {
  const world = cluster();
  world.listed.shift();
  expect(await world.run(() => world.hold(10_000))).toMatchObject({ outcome: 'done', requests: 0 });
});

test('a listed broker that stays silent gets the whole request timeout', async () => {
  const world = cluster();
  const result = await world.run(() => world.client.send(nodeOf(1), heartbeatApi, beat(60_000)));
  expect(result).toMatchObject({ outcome: 'retriable ETIMEDOUT', seconds: 30 });
});
