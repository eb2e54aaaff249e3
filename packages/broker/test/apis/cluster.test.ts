/** APIs about the cluster: versions, features, brokers, the quorum, producer IDs. */
import { describe, expect, test } from 'vitest';
import { BrokerConnection, requestFrame } from '@millrace/network-client';
import { apis, ErrorCode, Reader } from '@millrace/protocol';
import { apiVersionsResponse } from '@millrace/protocol/messages/api-versions';
import { servedApis } from '../../src/apis/table.js';
import { tellCluster } from '../cluster-story.js';
import { apiVersions, describeCluster, describeQuorum, initProducerId, metadata, updateFeatures } from '../apis.js';
import { joined, withBroker, type Story } from '../story.js';

const { INVALID_REQUEST, INVALID_UPDATE_VERSION, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };

describe('ApiVersions', () => {
  test('lists the supported APIs, with Produce from version 0 on, and without telemetry if nobody reads metrics', () =>
    withBroker({}, async (story) => {
      const { apiKeys } = await story.request(apiVersions, software, 4);
      const named = apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, minVersion, maxVersion]);
      const served = [...servedApis('broker').values()].filter(({ name }) => !name.includes('Telemetry'));
      expect(named).toEqual(served.map(({ key, minVersion, maxVersion }) => [key, key === 0 ? 0 : minVersion, maxVersion]));
      for (const { key, minVersion, maxVersion } of served) {
        const kafka = apis.find((api) => api.key === key)!;
        expect([key, minVersion, maxVersion]).toEqual([key, kafka.minVersion, kafka.maxStableVersion]);
      }
    }));

  test('responds to an unknown version in version 0 with its own version range', () =>
    withBroker({}, async (story) => {
      const frame = joined(...requestFrame(apiVersions.request, software, 4, 77, 'new'));
      frame[7] = 99;
      const socket = await story.rawConnection();
      const received: Uint8Array[] = [];
      socket.start({ onBytes: (view) => received.push(view.slice()), onDrain: () => {}, onClose: () => {} });
      socket.write(frame);
      await story.wait(50);
      const reader = new Reader(joined(...received), 4);
      expect(reader.readInt32()).toBe(77);
      expect(apiVersionsResponse.decode(reader, 0)).toMatchObject({
        errorCode: ErrorCode.UNSUPPORTED_VERSION,
        apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 5 }],
      });
      socket.destroy();
    }));

  test('refuses a client without a name, and one that expects another cluster or node', () =>
    withBroker({}, async (story) => {
      const errorOf = async (message: object, version = 5) =>
        (await story.request(apiVersions, { ...software, ...message }, version)).errorCode;
      const { clusterId } = story.node;
      expect(await errorOf({ clientSoftwareName: '' })).toBe(INVALID_REQUEST);
      expect(await errorOf({ clusterId: null, nodeId: -1 })).toBe(0);
      expect(await errorOf({ clusterId, nodeId: 1 })).toBe(0);
      expect(await errorOf({ clusterId: 'another', nodeId: 1 })).toBe(ErrorCode.REBOOTSTRAP_REQUIRED);
      expect(await errorOf({ clusterId, nodeId: 2 })).toBe(ErrorCode.REBOOTSTRAP_REQUIRED);
      expect(await errorOf({ clusterId, nodeId: -1 })).toBe(INVALID_REQUEST);
    }));

  test('lists features, but those whose range starts at 0 only from version 4 on', () =>
    withBroker({}, async (story) => {
      const three = await story.request(apiVersions, software, 3);
      const four = await story.request(apiVersions, software, 4);
      expect(four.finalizedFeatures.map(({ name, maxVersionLevel }) => `${name} ${maxVersionLevel}`)).toContain('metadata.version 33');
      expect(three.supportedFeatures.every(({ minVersion }) => minVersion > 0)).toBe(true);
      expect(four.supportedFeatures.map(({ name }) => name)).toContain('kraft.version');
    }));
});

describe('UpdateFeatures', () => {
  const ask = async (
    story: Story,
    feature: string,
    maxVersionLevel: number,
    more: { upgradeType?: number; validateOnly?: boolean } = {},
  ) => {
    const { upgradeType = 1, validateOnly = false } = more;
    const response = await story.request(updateFeatures, {
      timeoutMs: 1000,
      validateOnly,
      featureUpdates: [{ feature, maxVersionLevel, upgradeType }],
    });
    return response.errorCode;
  };
  const levelOf = async (story: Story, feature = 'metadata.version') => {
    const { finalizedFeatures } = await story.request(apiVersions, software, 4);
    return finalizedFeatures.find(({ name }) => name === feature)?.maxVersionLevel ?? 0;
  };

  test('raises and lowers a level, or only validates that', () =>
    withBroker({}, async (story) => {
      const feature = 'streams.version';
      expect(await levelOf(story, feature)).toBe(1);
      expect(await ask(story, feature, 0)).toBe(INVALID_UPDATE_VERSION);
      expect(await ask(story, feature, 0, { upgradeType: 2, validateOnly: true })).toBe(0);
      expect(await levelOf(story, feature)).toBe(1);
      expect(await ask(story, feature, 0, { upgradeType: 2 })).toBe(0);
      expect(await levelOf(story, feature)).toBe(0);
      await story.restart();
      expect(await levelOf(story, feature)).toBe(0);
      expect(await ask(story, feature, 1)).toBe(0);
      expect(await levelOf(story, feature)).toBe(1);
    }));

  test('refuses an unsupported level, and a downgrade that was not requested as such or would lose metadata', () =>
    withBroker({}, async (story) => {
      expect(await ask(story, 'nonsense', 1)).toBe(INVALID_UPDATE_VERSION);
      expect(await ask(story, 'metadata.version', 99)).toBe(INVALID_UPDATE_VERSION);
      expect(await ask(story, 'metadata.version', 32)).toBe(INVALID_UPDATE_VERSION);
      expect(await ask(story, 'metadata.version', 7, { upgradeType: 2 })).toBe(INVALID_UPDATE_VERSION);
      expect(await ask(story, 'kraft.version', 5)).toBe(INVALID_UPDATE_VERSION);
      expect(await levelOf(story)).toBe(33);
    }));
});

describe('DescribeCluster', () => {
  test('lists the brokers, but not the controllers on a broker listener', () =>
    withBroker({ 'broker.rack': 'r1' }, async (story) => {
      const response = await story.request(describeCluster, { includeClusterAuthorizedOperations: true, endpointType: 1 });
      expect(response).toMatchObject({ errorCode: 0, clusterId: story.node.clusterId, controllerId: 1, clusterAuthorizedOperations: 8096 });
      expect(response.brokers).toMatchObject([{ brokerId: 1, host: 'broker', port: 9092, rack: 'r1', isFenced: false }]);
      const errorOf = async (endpointType: number) =>
        (await story.request(describeCluster, { includeClusterAuthorizedOperations: false, endpointType })).errorCode;
      expect([await errorOf(2), await errorOf(3)]).toEqual([ErrorCode.MISMATCHED_ENDPOINT_TYPE, ErrorCode.UNSUPPORTED_ENDPOINT_TYPE]);
    }));
});

async function connectTo(story: Story, port: number): Promise<BrokerConnection> {
  const { platform } = story.simulation.node('client');
  const address = { host: 'broker', port };
  const limits = { requestTimeoutMs: 1000, connectTimeoutMs: 1000, maxInFlightRequests: 5, maxResponseBytes: 1_000_000 };
  return new BrokerConnection(address, { platform, clientId: 'other', ...limits }, await platform.network.connect(address));
}

describe('listeners', () => {
  test("return the address that is advertised for the client's listener", () => {
    const properties = {
      listeners: 'INSIDE://:9092,OUTSIDE://:9192,CONTROLLER://:9093',
      'advertised.listeners': 'INSIDE://broker:9092,OUTSIDE://localhost:29192',
      'listener.security.protocol.map': 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'INSIDE',
    };
    return withBroker(properties, async (story) => {
      const inside = await story.request(metadata, { topics: [] });
      expect(inside.brokers).toMatchObject([{ host: 'broker', port: 9092 }]);
      const outside = await connectTo(story, 9192);
      expect((await outside.sendVersion(metadata, { topics: [] }, 12)).brokers).toMatchObject([{ host: 'localhost', port: 29192 }]);
      expect(
        (await outside.sendVersion(describeCluster, { includeClusterAuthorizedOperations: false, endpointType: 1 }, 2)).brokers,
      ).toMatchObject([{ host: 'localhost', port: 29192 }]);
      outside.close();
    });
  });

  test('of controllers serve only controller APIs, and close the connection for others', () =>
    withBroker(
      { listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093', 'advertised.listeners': 'PLAINTEXT://broker:9092,CONTROLLER://broker:9093' },
      async (story) => {
        const controller = await connectTo(story, 9093);
        const { apiKeys } = await controller.sendVersion(apiVersions, software, 4);
        expect(apiKeys.map(({ apiKey }) => apiKey)).toEqual([...servedApis('controller').keys()]);
        const response = await controller.sendVersion(describeCluster, { includeClusterAuthorizedOperations: false, endpointType: 2 }, 2);
        expect(response).toMatchObject({
          errorCode: 0,
          endpointType: 2,
          controllerId: 1,
          brokers: [{ brokerId: 1, host: 'broker', port: 9093 }],
        });
        await expect(controller.sendVersion(metadata, { topics: [] }, 12)).rejects.toThrow();
      },
    ));
});

describe('DescribeQuorum', () => {
  test('returns what the leader of the quorum knows, from every broker', () =>
    tellCluster(3, {}, async (story) => {
      const request = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };
      const states = [];
      for (const id of [1, 2, 3]) for (const version of [0, 2]) states.push(await story.ask(id, describeQuorum, request, version));
      const [first] = states.map(({ topics }) => topics[0]!.partitions[0]!.leaderId);
      for (const { errorCode, topics } of states) {
        const [{ errorCode: partitionError, leaderId, currentVoters }] = topics[0]!.partitions as [(typeof topics)[0]['partitions'][0]];
        expect([errorCode, partitionError, leaderId, currentVoters.length]).toEqual([0, 0, first, 3]);
      }
    }));

  test('shows one voter, which is the leader and has the whole log', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const ask = async (topicName: string, partitionIndex: number) => {
        const response = await story.request(describeQuorum, { topics: [{ topicName, partitions: [{ partitionIndex }] }] });
        return response.topics[0]!.partitions[0]!;
      };
      const found = await ask('__cluster_metadata', 0);
      expect(found).toMatchObject({ errorCode: 0, leaderId: 1, leaderEpoch: 1, currentVoters: [{ replicaId: 1 }], observers: [] });
      expect(found.highWatermark).toBe(found.currentVoters[0]!.logEndOffset);
      expect((await ask('__cluster_metadata', 1)).errorCode).toBe(UNKNOWN_TOPIC_OR_PARTITION);
      expect((await ask('t', 0)).errorCode).toBe(UNKNOWN_TOPIC_OR_PARTITION);
    }));
});

describe('InitProducerId', () => {
  const ask = async (story: Story, message: { transactionalId?: string | null; producerId?: number; producerEpoch?: number } = {}) => {
    const response = await story.request(
      initProducerId,
      { transactionalId: null, transactionTimeoutMs: 1000, producerId: -1, producerEpoch: -1, ...message },
      5,
    );
    return [response.errorCode, response.producerId, response.producerEpoch];
  };

  test('never returns the same producer ID twice, also after a restart or a crash', () =>
    withBroker({}, async (story) => {
      const ids: number[] = [];
      const next = async () => {
        const [errorCode, producerId, epoch] = await ask(story);
        expect([errorCode, epoch]).toEqual([0, 0]);
        ids.push(producerId!);
      };
      for (let count = 0; count < 3; count++) await next();
      await story.restart();
      await next();
      await story.killAndStart();
      await next();
      expect(new Set(ids).size).toBe(5);
      expect(ids).toEqual(ids.toSorted((a, b) => a - b));
    }));

  test('requires the old producer ID and epoch together, and returns new ones', () =>
    withBroker({}, async (story) => {
      expect(await ask(story, { producerId: 5 })).toEqual([INVALID_REQUEST, -1, -1]);
      expect(await ask(story, { producerEpoch: 5 })).toEqual([INVALID_REQUEST, -1, -1]);
      expect((await ask(story, { producerId: 5, producerEpoch: 3 }))[0]).toBe(0);
    }));

  test('requires a coordinator for a transactional ID', () =>
    withBroker({}, async (story) => {
      expect(await ask(story, { transactionalId: 'x' })).toEqual([ErrorCode.NOT_COORDINATOR, -1, -1]);
      expect(await ask(story, { transactionalId: '' })).toEqual([INVALID_REQUEST, -1, -1]);
    }));
});
