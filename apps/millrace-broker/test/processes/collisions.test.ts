import { expect, test } from 'vitest';
import { checkAgainstCluster, checkDistinctPorts, forgottenBrokers } from '../../src/processes/collisions.js';
import type { BrokerView, ClusterView } from '../../src/processes/messages.js';
import { DEFAULT_STEPS, processConfigs } from '../../src/processes/process-settings.js';
import { nodeConfig } from './node-config.js';

const configs = processConfigs(nodeConfig(), 2, DEFAULT_STEPS);

function broker(id: number, host: string, port: number, more: Partial<BrokerView> = {}): BrokerView {
  return {
    id,
    epoch: 1,
    isFenced: false,
    isCordoned: false,
    listeners: [{ name: 'PLAINTEXT', host, port }],
    directoryIds: ['other'],
    ...more,
  };
}

const view = (more: Partial<ClusterView>): ClusterView => ({ clusterId: 'c', controllerIds: [1], brokers: [], replicas: {}, ...more });

test('names both users of a port', () => {
  expect(() => checkDistinctPorts(processConfigs(nodeConfig(), 2, { ...DEFAULT_STEPS, portStep: 1 }), [])).toThrow(
    'Port 9093 is needed by listener CONTROLLER of broker 1 and by listener PLAINTEXT of broker 1001. Choose another --process-port-step.',
  );
  expect(() => checkDistinctPorts(configs, [{ host: '', port: 9192, user: 'metrics.port' }])).toThrow('by metrics.port and by listener');
});

test.each([
  [{ controllerIds: [1, 1001] }, 'The node ID 1001, which is derived from node.id=1, belongs to a controller'],
  [{ brokers: [broker(1001, 'kafka-2', 9092, { isFenced: true })] }, 'belongs to the broker at kafka-2:9092'],
  [{ brokers: [broker(2, 'kafka-1', 9192)] }, 'Broker 1001 would advertise kafka-1:9192, the address of broker 2'],
])('refuses a process in the cluster %j', (cluster, message) => {
  expect(() => checkAgainstCluster(view(cluster), configs, () => ['own'])).toThrow(message);
});

test.each([
  ['has another address now', [broker(1001, 'former-name', 9192, { directoryIds: ['own'] })]],
  ['has lost its disk', [broker(1001, 'kafka-1', 9192)]],
  ['is behind a load balancer that machines share', [broker(2, 'kafka-1', 9092), broker(1002, 'kafka-1', 9192)]],
])('accepts a process that %s', (_what, brokers) => {
  expect(() => checkAgainstCluster(view({ brokers }), configs, () => ['own'])).not.toThrow();
});

test('finds the former processes of this machine that have replicas', () => {
  const down = { isFenced: true };
  const brokers = [1, 2, 3].map((index) => broker(1 + 1000 * index, 'kafka-1', 9092 + 100 * index, down));
  const cluster = view({ brokers: [...brokers, broker(4001, 'kafka-2', 9492, down)], replicas: { 1001: 1, 2001: 1, 4001: 1 } });
  expect(forgottenBrokers(cluster, configs[0]!, 2, DEFAULT_STEPS)).toEqual([2001]);
});
