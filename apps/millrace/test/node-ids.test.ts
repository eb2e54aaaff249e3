import { Admin } from '@millrace/admin';
import { expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';
import { startPatientCluster } from './test-cluster.js';

test('the node ID of a machine stands for all its processes', { timeout: 120_000 }, async () => {
  // Both brokers are processes of machine 1.
  await using cluster = await startPatientCluster(2, { 'millrace.machine.node.id': 1 });
  const { bootstrapServers } = cluster;
  await using admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  const run = async (line: string) => {
    const io = fakeIo();
    await runTool([...line.split(' '), '--bootstrap-server', bootstrapServers.split(',')[0]], io);
    return io.printed() + io.complaints.join();
  };
  await admin.createTopics([{ topic: 'orders', assignments: [[2]] }]);
  await expect.poll(() => cluster.nodes.map(({ running }) => running!.node.image.topics.byId.size)).toEqual([1, 1]);

  expect(await run('log-dirs --describe --broker-list 1')).toContain('from brokers 1,2');
  expect(await run('health --can-stop 1')).toContain('min.insync.replicas: orders-0');
  await run('configs --alter --broker-logger 1 --add-config state.change.logger=FATAL');
  expect(await run('configs --describe --broker-logger 2')).toContain('state.change.logger=FATAL');
  expect(await run('cluster drain --id 1')).toContain('Cannot place orders-0');
  expect(await run('cluster drain --id 2')).toContain('only one process of machine 1, which must keep running');
});
