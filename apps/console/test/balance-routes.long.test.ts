import { startCluster } from '@millrace/broker';
import { Admin, Producer } from '@millrace/client';
import { expect, test } from 'vitest';
import { startConsole } from '../src/index.js';

test('shows the imbalance, the plans of a balance and a drain, and the moves that run', async () => {
  await using cluster = await startCluster({ nodes: 2, controllers: 1 });
  const client = { bootstrapServers: cluster.bootstrapServers, logLevel: 'silent' as const };
  await using admin = new Admin(client);
  await using producer = new Producer(client);
  await using running = await startConsole({ bootstrapServers: cluster.bootstrapServers, port: 0 });
  const get = async (query = '') => (await fetch(`${running.url}/api/balance${query}`)).json();
  await admin.createTopics([{ topic: 'orders', assignments: [[1], [1]] }]);
  for (const partition of [0, 1]) await producer.send({ topic: 'orders', partition, value: 'x'.repeat(1_000) });
  const size = (await admin.describeLogDirs([1]))[0]!.replicas[0]!.sizeInBytes;
  const share = (replicas: number) => ({ replicas, leaders: replicas, bytes: replicas * size });
  await expect.poll(get).toMatchObject({
    brokers: [
      { nodeId: 1, now: share(2), after: share(1) },
      { nodeId: 2, now: share(0), after: share(1) },
    ],
    moves: [{ topic: 'orders', from: [1], to: [2], bytes: size }],
    bytes: size,
    runningCount: 0,
  });
  await expect.poll(() => get('?drain=1')).toMatchObject({ moveCount: 2, bytes: 2 * size, problems: [] });
  expect(await get('?drain=7')).toMatchObject({ problems: ['The cluster has no broker 7. It has 1, 2.'] });
  expect(await get('?drain=x')).toEqual({ code: 'WRONG_REQUEST', message: 'drain=x: expected the ID of one broker' });

  await cluster.nodes[1]!.stop();
  await admin.alterPartitionReassignments([{ topic: 'orders', partition: 0, replicas: [2] }]);
  await expect
    .poll(get)
    .toMatchObject({ runningCount: 1, problems: [expect.stringContaining('Broker 2 has replicas and does not respond')] });
});

test('lists the first 1,000 moves of a plan, and counts all', async () => {
  await using cluster = await startCluster({ nodes: 2, controllers: 1 });
  await using admin = new Admin({ bootstrapServers: cluster.bootstrapServers, logLevel: 'silent' });
  await using running = await startConsole({ bootstrapServers: cluster.bootstrapServers, port: 0 });
  await admin.createTopics([{ topic: 'orders', assignments: Array.from({ length: 1_001 }, () => [1]) }]);
  const counts = async () => {
    const { moves, moveCount } = await (await fetch(`${running.url}/api/balance?drain=1`)).json();
    return [moves?.length, moveCount];
  };
  await expect.poll(counts).toEqual([1_000, 1_001]);
});
