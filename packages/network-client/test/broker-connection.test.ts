import { NetworkError } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import { describeClusterApi } from '@millrace/protocol/messages/describe-cluster';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { heartbeatApi } from '@millrace/protocol/messages/heartbeat';
import { expect, test } from 'vitest';
import { clientSettings, FrameReader, metadataApi, NetworkClient, openConnection } from '../src/index.js';
import { SupportedVersions } from '../src/supported-versions.js';
import { FakeBroker } from '../src/fake-broker.js';

const beat = (memberId: string) => ({ groupId: 'g', generationId: 1, memberId });

function world(seed: number) {
  const simulation = new Simulation(seed);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const { platform } = simulation.node('client');
  const settings = {
    ...clientSettings({ bootstrapServers: 'broker:9092', platform, requestTimeoutMs: 1_000 }, 'test'),
    maxInFlightRequests: 2,
  };
  const open = async () => {
    await broker.listen();
    return openConnection({ host: 'broker', port: 9092 }, settings);
  };
  return { simulation, broker, platform, settings, open };
}

test('matches responses to requests, and keeps no more in flight than allowed', async () => {
  const { simulation, broker, open } = world(1);
  let atOnce = 0;
  broker.handle(heartbeatApi, ({ memberId }) => ({ throttleTimeMs: 0, errorCode: Number(memberId) }));
  const codes = await simulation.complete(
    open().then((connection) => {
      const sent = Array.from({ length: 10 }, (_, index) => connection.send(heartbeatApi, beat(String(index))));
      atOnce = connection.inFlightCount;
      return Promise.all(sent);
    }),
  );
  expect(atOnce).toBe(2);
  expect(codes.map((response) => response.errorCode)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
});

test.each([10, 1_000_000])('reads a response with %i bytes of records into the memory of its call', async (length) => {
  const { simulation, broker, open } = world(1);
  const records = new Uint8Array(length).fill(7);
  const partitions = [{ partitionIndex: 0, errorCode: 0, highWatermark: 0, abortedTransactions: null, records }];
  broker.handle(fetchApi, () => ({ throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ partitions }] }));
  const own = new Uint8Array(length + 1000);
  const request = { maxWaitMs: 0, minBytes: 0, topics: [] };
  const response = await simulation.complete(
    open().then((connection) => connection.send(fetchApi, request, { memory: (size) => own.subarray(0, size) })),
  );
  const received = response.responses[0]!.partitions[0]!.records as Uint8Array;
  expect([received.buffer === own.buffer, Buffer.compare(received, records)]).toEqual([true, 0]);
});

test('uses the versions of an older broker', async () => {
  const { simulation, broker, open } = world(2);
  broker.maxVersions.set(apiVersionsApi.key, 1);
  broker.maxVersions.set(heartbeatApi.key, 2);
  const versions: number[] = [];
  broker.handle(heartbeatApi, (_request, version) => {
    versions.push(version);
    return { throttleTimeMs: 0, errorCode: 0 };
  });
  await simulation.complete(open().then((connection) => connection.send(heartbeatApi, beat('m'))));
  expect(versions).toEqual([2]);
  expect(broker.seen.get('ApiVersions')).toBe(2); // first in the client's version, then in the broker's
});

test('refuses an API that the broker does not support', async () => {
  const { simulation, open } = world(3);
  const failure = await simulation.complete(
    open().then((connection) => connection.send(heartbeatApi, beat('m')).catch((error: Error) => error)),
  );
  expect(failure).toMatchObject({ name: 'UNSUPPORTED_VERSION', message: 'broker:9092 does not support Heartbeat' });
});

test('says that an address belongs to a controller', () => {
  const response = { errorCode: 0, throttleTimeMs: 0, apiKeys: [], supportedFeatures: [], finalizedFeatures: [] };
  const controller = new SupportedVersions({ ...response, finalizedFeaturesEpoch: -1, zkMigrationReady: false, unknownTags: undefined });
  expect(() => controller.pick(metadataApi, 'kafka-1:9093')).toThrow(
    'kafka-1:9093 is a controller, and only brokers support Metadata. Use the address of a broker',
  );
});

test('a missing response ends the connection with an error that names the request', async () => {
  const { simulation, broker, open } = world(4);
  broker.handle(heartbeatApi, () => new Promise<never>(() => {}));
  broker.handle(describeClusterApi, () => ({
    throttleTimeMs: 0,
    errorCode: 0,
    clusterId: 'c',
    brokers: [],
    clusterAuthorizedOperations: 0,
  }));
  const [first, second] = await simulation.complete(
    open().then((connection) =>
      Promise.all([
        connection.send(heartbeatApi, beat('m')).catch((error: Error) => error),
        connection
          .send(describeClusterApi, { includeClusterAuthorizedOperations: false }, { timeoutMs: 5_000 })
          .catch((error: Error) => error),
      ]),
    ),
  );
  expect(first).toBeInstanceOf(NetworkError);
  expect(first).toMatchObject({ code: 'ETIMEDOUT', message: 'Heartbeat to broker:9092: no response to Heartbeat v4 in time' });
  expect(second).toBeInstanceOf(Error);
  expect(simulation.timeMs).toBeLessThan(1_200);
});

test('a closed connection fails its requests, and the pool opens another', async () => {
  const { simulation, broker, settings } = world(5);
  let count = 0;
  broker.handle(heartbeatApi, () => (++count === 1 ? 'close' : { throttleTimeMs: 0, errorCode: 0 }));
  const client = new NetworkClient(settings);
  const response = await simulation.complete(
    broker.listen().then(() => client.retry('beating', 10_000, () => client.sendToAny(heartbeatApi, beat('m')))),
  );
  expect(response.errorCode).toBe(0);
  expect(count).toBe(2);
});

test('if no broker responds, the error names the addresses', async () => {
  const { simulation, settings } = world(6);
  const client = new NetworkClient(settings);
  const failure = await simulation.complete(client.metadata.refresh().catch((error: Error) => error));
  expect(failure).toBeInstanceOf(NetworkError);
  expect((failure as Error).message).toContain('no broker responds at broker:9092: connecting to broker:9092');
});

test('a queued request that cannot be encoded fails alone', async () => {
  const { simulation, broker, settings } = world(7);
  broker.maxVersions.set(heartbeatApi.key, 3); // its strings have a length of 16 bits
  broker.handle(heartbeatApi, () => ({ throttleTimeMs: 0, errorCode: 0 }));
  const outcomes = await simulation.complete(
    broker.listen().then(async () => {
      const connection = await openConnection({ host: 'broker', port: 9092 }, { ...settings, maxInFlightRequests: 1 });
      return Promise.allSettled(['a', 'x'.repeat(40_000), 'y'.repeat(40_000), 'b'].map((id) => connection.send(heartbeatApi, beat(id))));
    }),
  );
  expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected', 'fulfilled']);
  expect(simulation.timeMs).toBeLessThan(500);
});

test('a response to another request ends the connection', async () => {
  const { simulation, broker, platform, settings } = world(8);
  broker.handle(heartbeatApi, () => ({ throttleTimeMs: 0, errorCode: 0 }));
  // Between client and broker sits a peer that raises the correlation id of each Heartbeat response by one.
  const peer = simulation.node('peer').platform;
  const failure = await simulation.complete(
    broker.listen().then(async () => {
      await peer.network.listen({ host: 'peer', port: 9092 }, (incoming) => {
        const outgoing = peer.network.connect({ host: 'broker', port: 9092, timeoutMs: 1_000 });
        let responses = 0;
        const frames = new FrameReader(1 << 20, (frame) => {
          const copy = new Uint8Array(4 + frame.length);
          new DataView(copy.buffer).setInt32(0, frame.length);
          copy.set(frame, 4);
          if (++responses > 1) copy[7]! += 1;
          incoming.writeAll([copy]);
        });
        incoming.start({
          onBytes: (view) => {
            const bytes = view.slice();
            void outgoing.then((connection) => connection.writeAll([bytes]));
          },
          onDrain: () => {},
          onClose: () => {},
        });
        void outgoing.then((connection) =>
          connection.start({ onBytes: (view) => frames.push(view), onDrain: () => {}, onClose: () => {} }),
        );
      });
      const connection = await openConnection({ host: 'peer', port: 9092 }, { ...settings, platform });
      const error = await connection.send(heartbeatApi, beat('m')).catch((reason: Error) => reason);
      expect(connection.isOpen).toBe(false);
      return error;
    }),
  );
  expect(failure).toMatchObject({ code: 'EPROTO', message: expect.stringContaining('the response has correlation id 3, expected 2') });
});

test('refuses a request while 10,000 wait', async () => {
  const { simulation, broker, open } = world(1);
  broker.handle(heartbeatApi, () => ({ throttleTimeMs: 0, errorCode: 0 }));
  const connection = await simulation.complete(open());
  const refused: unknown[] = [];
  for (let index = 0; index < 10_003; index++) connection.send(heartbeatApi, beat('m')).catch((error) => refused.push([index, error.code]));
  await expect.poll(() => refused).toEqual([[10_002, 'EAGAIN']]);
});
