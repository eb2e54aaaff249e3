import { expect, test } from 'vitest';
import { differingSettings } from '../src/setting-checks.js';

test('names a process only if its setting differs from that of its machine', () => {
  const brokerIds = [1, 1001, 2001];
  const brokers = brokerIds.map((nodeId) => ({
    nodeId,
    configs: [{ name: 'log.retention.ms', value: nodeId === 1001 ? '-1' : '1000', source: 'DYNAMIC_BROKER_CONFIG' }],
  }));
  expect(differingSettings({ brokers, machines: [{ id: 1, brokerIds }] } as never)).toMatchObject([
    {
      detail: '1000 on broker 1; -1 on broker 1001',
      remedy: { commands: [['configs', '--alter', '--broker', 1, '--delete-config', 'log.retention.ms']] },
    },
  ]);
});
