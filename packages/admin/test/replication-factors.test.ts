import { ErrorCode, KafkaError } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { possibleReplicas } from '../src/replication-factors.js';

/** Each list has the brokers of a machine. Only broker 1 runs if `isDown` is set. */
function adminOf(machines: number[][], { isDown = false, errorCode = ErrorCode.INVALID_REPLICATION_FACTOR } = {}) {
  const brokers = machines.flatMap((ids) => ids.map((nodeId) => ({ nodeId, host: `host-${ids[0]}` })));
  const value = JSON.stringify(machines.map((brokerIds) => ({ brokerIds })));
  return {
    describeCluster: async (options) => ({ brokers: isDown && !options?.includeFencedBrokers ? brokers.slice(0, 1) : brokers }),
    describeConfigs: async () => [{ configs: [{ name: 'millrace.machines', value }] }],
    createTopics: async () => [{ replicationFactor: -1, error: new KafkaError(errorCode) }],
  };
}

test.each([
  [[[1]], {}, null, 1, 0],
  [[[1]], {}, 3, 1, 1],
  [[[1], [2]], { isDown: true }, null, 2, 0],
  [[[1], [2], [3], [4]], { isDown: true }, null, 3, 0],
  [[[1], [2], [3]], { isDown: true }, 3, 3, 0],
  [[[1, 1001, 2001]], {}, null, -1, 0],
  [[[1, 1001, 2001]], {}, 3, 3, 0],
  [[[1, 1001], [2], [3]], {}, null, 3, 0],
])('on the machines %j with %j, the setting %s gives the factor %i', async (machines, state, configured, factor, warningCount) => {
  const warnings: string[] = [];
  const logger = { warn: (message) => warnings.push(message) };
  expect([await possibleReplicas(adminOf(machines, state), ['t'], configured, logger), warnings.length]).toEqual([factor, warningCount]);
});

test('does not lower the factor while the cluster waits for a broker', async () => {
  const admin = adminOf([[1], [2]], { errorCode: ErrorCode.REQUEST_TIMED_OUT });
  await expect(possibleReplicas(admin, ['t'], null, console)).rejects.toMatchObject({ code: ErrorCode.REQUEST_TIMED_OUT });
});
