/** The request or the response has 100 kB and the link 10 kB a second, so it takes ten request timeouts. */
import { Simulation } from '@millrace/platform/simulated';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { heartbeatApi } from '@millrace/protocol/messages/heartbeat';
import { produceApi } from '@millrace/protocol/messages/produce';
import { expect, test } from 'vitest';
import { FakeBroker } from '../src/fake-broker.js';
import { clientSettings, NetworkClient } from '../src/index.js';

const node = { nodeId: 1, host: 'broker', port: 9092, rack: null };
const request = { maxWaitMs: 0, minBytes: 0, topics: [] };
const beat = { groupId: 'g', generationId: 1, memberId: 'm' };

/** Returns how the story ends, and after how many seconds. */
async function outcomeOf(story, changes = {}) {
  const simulation = new Simulation(1);
  simulation.network.faults.pieceBytes = 1_500;
  simulation.network.setBandwidth('client', changes.upBytesPerSecond ?? Infinity, 10_000);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const partitions = [{ partitionIndex: 0, errorCode: 0, highWatermark: 0, abortedTransactions: null, records: new Uint8Array(100_000) }];
  broker.handle(fetchApi, () => ({ throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ partitions }] }));
  broker.handle(heartbeatApi, () => ({ throttleTimeMs: 0, errorCode: 0 }));
  broker.handle(produceApi, () => ({ responses: [] }));
  const options = { bootstrapServers: 'broker:9092', platform: simulation.node('client').platform, requestTimeoutMs: 1_000 };
  const client = new NetworkClient({ ...clientSettings(options, 'test'), ...changes }, 2);
  const outcome = await simulation.complete(
    broker
      .listen()
      .then(() => story(client, simulation, broker))
      .then(
        () => 'done',
        ({ code }) => code,
      ),
  );
  return [outcome, Math.round(simulation.timeMs / 1000)];
}

const fetch = (options) => (client) => client.send(node, fetchApi, request, options);

test.each([
  ['a request', fetch({}), {}, ['done', 10]],
  ['a fetch with a maximum wait', fetch({ maxWaitMs: 500 }), {}, ['done', 10]],
  ['a request with a timeout of its own', fetch({ timeoutMs: 3_000 }), {}, ['ETIMEDOUT', 3]],
  ['a call with a timeout', (client) => client.retry('a call', 4_000, () => fetch({})(client)), {}, ['ETIMEDOUT', 4]],
  ['a call with enough time', (client) => client.retry('a call', 11_000, () => fetch({})(client)), {}, ['done', 10]],
  ['the policy of the kafkajs package', fetch({ maxWaitMs: 1_000 }), { timeoutPolicy: 'total' }, ['ETIMEDOUT', 2]],
  ['a connection without a policy, as between nodes', fetch({}), { timeoutPolicy: undefined }, ['ETIMEDOUT', 1]],
  ['a connection that does not know whether it has TLS', fetch({}), { usesTls: undefined }, ['done', 10]],
])('a response that keeps arriving, for %s', async (_name, story, changes, expected) => {
  expect(await outcomeOf(story, changes)).toEqual(expected);
});

test('requests wait behind a response that keeps arriving, whether they were sent or not', async () => {
  const story = (client) => Promise.all([fetch({})(client), client.send(node, heartbeatApi, beat), client.send(node, heartbeatApi, beat)]);
  expect(await outcomeOf(story)).toEqual(['done', 10]);
});

test('silence in the middle of a response ends it after requestTimeoutMs', async () => {
  const story = (client, simulation) => {
    simulation.after(5_000, () => simulation.network.partition('client', 'broker'));
    return fetch({ maxWaitMs: 500 })(client);
  };
  expect(await outcomeOf(story)).toEqual(['ETIMEDOUT', 6]);
});

test('a slow fetch does not end a call that has only one attempt', async () => {
  const story = async (client, simulation, broker) => {
    simulation.network.faults.windowBytes = 1_500;
    const wait = (ms) => new Promise((resolve) => simulation.after(ms, resolve));
    broker.handle(heartbeatApi, () => wait(400).then(() => ({ throttleTimeMs: 0, errorCode: 0 })));
    const fetching = fetch({ maxWaitMs: 0, channel: 'fetch' })(client);
    await wait(3_000);
    await client.retry('a call', 0, () => client.send(node, heartbeatApi, beat));
    await fetching;
  };
  expect(await outcomeOf(story)).toEqual(['done', 10]);
});

const slowUplink = { upBytesPerSecond: 10_000 };
const upload = (client, bytes = 100_000) => {
  const topicData = [{ name: 't', partitionData: [{ index: 0, records: new Uint8Array(bytes) }] }];
  return client.send(node, produceApi, { transactionalId: null, acks: 1, timeoutMs: 0, topicData }, { maxVersion: 12 });
};

test.each([
  ['goes on, as do those behind it', {}, null, ['done', 20]],
  ['ends requestTimeoutMs after the broker becomes unreachable', {}, 5_000, ['ETIMEDOUT', 6]],
  ['times out with the policy of the kafkajs package', { timeoutPolicy: 'total' }, null, ['ETIMEDOUT', 1]],
])('a request that keeps leaving %s', async (_name, changes, cutMs, expected) => {
  const story = (client, simulation) => {
    simulation.network.faults.windowBytes = 3_000;
    if (cutMs !== null) simulation.after(cutMs, () => simulation.network.partition('client', 'broker'));
    return Promise.all([upload(client), upload(client), client.send(node, heartbeatApi, beat)]);
  };
  expect(await outcomeOf(story, { ...slowUplink, ...changes })).toEqual(expected);
});

test('the upload of a later request does not hide that an earlier one gets no response', async () => {
  const story = (client, simulation, broker) => {
    simulation.network.faults.windowBytes = 3_000;
    broker.handle(heartbeatApi, () => new Promise(() => {}));
    return Promise.all([client.send(node, heartbeatApi, beat), upload(client)]);
  };
  expect(await outcomeOf(story, slowUplink)).toEqual(['ETIMEDOUT', 1]);
});
