import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { describeClusterApi } from '@millrace/protocol/messages/describe-cluster';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.js';

test('sends to the active controller, also for the configs of one broker', async () => {
  const simulation = new Simulation(1);
  const controllers = [1, 2].map((id) => ({
    id,
    broker: new FakeBroker(simulation.node(`c${id}`).platform, `c${id}`),
    received: [] as string[],
  }));
  for (const { broker, received } of controllers) {
    broker.handle(describeClusterApi, ({ endpointType }) => ({
      throttleTimeMs: 0,
      errorCode: endpointType === 2 ? 0 : 115,
      errorMessage: null,
      endpointType: 2,
      clusterId: 'quorum',
      controllerId: 2,
      clusterAuthorizedOperations: 0,
      brokers: controllers.map((one) => ({ brokerId: one.id, host: one.broker.host, port: one.broker.port, rack: null, isFenced: false })),
    }));
    broker.handle(describeConfigsApi, ({ resources }) => {
      received.push(...resources.map(({ resourceName }) => resourceName));
      return {
        throttleTimeMs: 0,
        results: resources.map(({ resourceType, resourceName }) => ({
          errorCode: 0,
          errorMessage: null,
          resourceType,
          resourceName,
          configs: [],
        })),
      };
    });
  }
  const admin = new Admin({ bootstrapControllers: 'c1:9092', platform: simulation.node('client').platform });
  const cluster = await simulation.complete(
    Promise.all(controllers.map(({ broker }) => broker.listen())).then(async () => {
      await admin.describeConfigs([
        { type: 'broker', name: '7' },
        { type: 'broker', name: '' },
      ]);
      return admin.describeCluster();
    }),
  );
  expect(controllers.map(({ received }) => received)).toEqual([[], ['7', '']]);
  expect(cluster).toMatchObject({ clusterId: 'quorum', controllerId: 2, brokers: [{ nodeId: 1 }, { nodeId: 2 }] });
});

test('refuses a broker as bootstrapControllers at once, and refuses both options together', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('b').platform, 'b');
  broker.handle(describeClusterApi, () => ({
    throttleTimeMs: 0,
    errorCode: 114,
    errorMessage: 'The request was sent to an endpoint of type BROKER',
    endpointType: 1,
    clusterId: '',
    controllerId: -1,
    clusterAuthorizedOperations: 0,
    brokers: [],
  }));
  const admin = new Admin({ bootstrapControllers: 'b:9092', platform: simulation.node('client').platform });
  await expect(simulation.complete(broker.listen().then(() => admin.describeCluster()))).rejects.toThrow('an endpoint of type BROKER');
  expect(simulation.timeMs).toBeLessThan(1_000);
  expect(() => new Admin({ bootstrapControllers: 'a:1', bootstrapServers: 'b:1' })).toThrow(TypeError);
});
