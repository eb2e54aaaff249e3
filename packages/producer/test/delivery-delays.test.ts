import { produceApi } from '@millrace/protocol/messages/produce';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

/** Sends records that each fill a batch, and returns the messages of their errors. */
async function failuresOf(world, count, bytes, options = {}) {
  const producer = world.producer({ maxInFlightRequestsPerConnection: 1, ...options });
  const send = () => producer.send({ topic: 't', value: new Uint8Array(bytes) });
  const results = await world.run(() => Promise.allSettled(Array.from({ length: count }, send)));
  return results.flatMap(({ reason }) => reason?.message ?? []);
}

function slowLink(bytesPerSecond) {
  const world = new ProducerWorld(1);
  world.simulation.network.setBandwidth('client', bytesPerSecond, Infinity);
  return world;
}

test('writes a record whose upload takes longer than the default timeouts, in one request', async () => {
  const world = slowLink(5_000);
  expect([await failuresOf(world, 1, 900_000), world.requests, Math.round(world.simulation.timeMs / 1000)]).toEqual([[], 1, 180]);
});

test('ends such an upload at a deliveryTimeoutMs that is given', async () => {
  const world = slowLink(5_000);
  const failures = await failuresOf(world, 1, 900_000, { deliveryTimeoutMs: 120_000 });
  expect([failures, Math.round(world.simulation.timeMs / 1000)]).toEqual([[expect.stringContaining('within 120000 ms')], 120]);
});

test.each([
  [20, 120],
  [140, 170],
])('if the broker becomes unreachable after %i s of an upload, fails the record after %i s', async (cutSeconds, endSeconds) => {
  const world = slowLink(5_000);
  Object.assign(world.simulation.network.faults, { pieceBytes: 1_500, windowBytes: 3_000 });
  world.simulation.after(cutSeconds * 1000, () => world.simulation.network.partition('client', 'broker'));
  expect([(await failuresOf(world, 1, 900_000)).length, Math.round(world.simulation.timeMs / 1000)]).toEqual([1, endSeconds]);
});

function bufferedLink(bytesPerSecond) {
  const world = slowLink(bytesPerSecond);
  world.simulation.network.faults.windowBytes = 1 << 22;
  return world;
}

test.each([1, 5])('writes records whose upload a large buffer hides once each, with %i requests in flight', async (requests) => {
  const world = bufferedLink(20_000);
  const failures = await failuresOf(world, 3, 900_000, { maxInFlightRequestsPerConnection: requests });
  expect([failures, world.requests, Math.round(world.simulation.timeMs / 1000)]).toEqual([[], 3, 135]);
});

test('names such an upload if it outlasts a requestTimeoutMs that is given, also for the batches behind it', async () => {
  const advice =
    /within 120000 ms.*no response to Produce.*A slow upload causes this if its 900 kB get less than 241 kbit\/s.*above 30000 ms/;
  const failures = await failuresOf(bufferedLink(20_000), 3, 900_000, { requestTimeoutMs: 30_000 });
  expect(failures).toEqual(Array(3).fill(expect.stringMatching(advice)));
});

test('gives the last attempt the time that 64 kbit/s need', async () => {
  const world = bufferedLink(10_000);
  expect(await failuresOf(world, 1, 900_000)).toEqual([]);
});

knownBug('writes a record whose hidden upload is slower than that', 'to deeply equal []', async () => {
  expect(await failuresOf(bufferedLink(5_000), 1, 900_000)).toEqual([]);
});

test('writes that record with the request timeout that its upload needs', async () => {
  expect(await failuresOf(bufferedLink(5_000), 1, 900_000, { requestTimeoutMs: 200_000 })).toEqual([]);
});

test.each([
  ['a small request', [0], 1, 1_000, {}, 30],
  ['a large request on a link that was fast', [1], 2, 900_000, {}, 30],
  ['the first large request', [0], 1, 900_000, {}, 50],
  ['the first large request, and its retry,', [0, 1], 1, 900_000, {}, 100],
  ['the first large request of more than the buffer holds', [0], 50, 900_000, {}, 50],
  ['the first large request with a deliveryTimeoutMs', [0], 1, 900_000, { deliveryTimeoutMs: 120_000 }, 30],
])('if %s gets no response, a retry comes in time', async (_, unanswered, count, bytes, options, seconds) => {
  const world = bufferedLink(1e9);
  let seen = 0;
  world.beforeResponse = () => (unanswered.includes(seen++) ? new Promise(() => {}) : undefined);
  expect([await failuresOf(world, count, bytes, options), Math.round(world.simulation.timeMs / 1000)]).toEqual([[], seconds]);
});

test('names a slow upload that does not carry the backlog in time', async () => {
  const cause = /within 120000 ms.*the last request to broker 1 took 10\d{3} ms for 101 kB, so a slow upload or a slow broker/;
  expect(await failuresOf(slowLink(10_000), 15, 100_000)).toEqual(Array(3).fill(expect.stringMatching(cause)));
});

test('names a quota', async () => {
  const world = new ProducerWorld(1);
  world.broker.handle(produceApi, ({ topicData: [{ topicId }] }) => ({
    throttleTimeMs: 150_000,
    responses: [{ topicId, partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 0 }] }],
  }));
  const cause = /within 120000 ms.*broker 1 throttles this client, last for 150000 ms, because it exceeds a quota$/;
  expect(await failuresOf(world, 3, 100_000)).toEqual(Array(2).fill(expect.stringMatching(cause)));
});

test('names neither if a broker does not respond to a small request', async () => {
  const world = new ProducerWorld(1);
  world.beforeResponse = () => new Promise(() => {});
  expect(await failuresOf(world, 1, 100)).toEqual([expect.stringMatching(/no response to Produce v\d+ in time$/)]);
});
