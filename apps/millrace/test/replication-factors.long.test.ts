import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startConsole } from '@millrace/console';
import { nodeFiles } from '@millrace/platform';
import { expect, onTestFinished, test } from 'vitest';
import { succeeded } from '../src/cli/admin-results.js';
import { runTool } from '../src/run-tool.js';
import { readCompleteManifest } from '../src/tools/backup/manifest.js';
import { describeTopics } from '../src/tools/topics/describe-topics.js';
import { fakeIo } from './fake-io.js';
import { startPatientCluster, watched } from './test-cluster.js';

test('tools leave out the replicas that a reassignment adds, and work if they cannot list it', { timeout: 120_000 }, async () => {
  await using cluster = await startPatientCluster(2);
  const bootstrapServers = cluster.bootstrapServers.split(',')[0];
  const directory = mkdtempSync(join(tmpdir(), 'millrace-factors-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const tool = async (args: string, ...more: string[]) => {
    const io = fakeIo({ files: { 'move.json': '{"version":1,"topics":[{"topic":"moving"}]}' } });
    expect.soft(await runTool([...args.split(' '), ...more, '--bootstrap-server', bootstrapServers], io), io.complaints.join()).toBe(0);
    return io.printed();
  };
  const savedFactor = async () => {
    await tool('backup --include moving --directory', directory);
    return readCompleteManifest(nodeFiles(), directory).topics[0].replicationFactor;
  };
  await tool('topics --create --topic moving --replica-assignment 1');
  await tool('topics --create --topic lagging --replica-assignment 1:2');
  // A reassignment to a stopped broker never completes.
  await cluster.nodes[1].stop();
  await using admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  succeeded(await admin.alterPartitionReassignments([{ topic: 'moving', partition: 0, replicas: [2] }]));
  await expect.poll(() => tool('topics --describe --topic moving'), { timeout: 30_000 }).toContain('Replicas: 2,1');

  expect.soft(await tool('topics --describe --topic moving')).toContain('ReplicationFactor: 1');
  expect.soft((await tool('topics --describe --under-replicated-partitions')).match(/Topic: \w+/g)).toEqual(['Topic: lagging']);
  expect.soft(await savedFactor()).toBe(1);
  await tool('topics --fork --topic moving --to fork');
  await expect.poll(() => tool('topics --describe --topic fork --if-exists'), { timeout: 30_000 }).not.toBe('');
  expect.soft(await tool('topics --describe --topic fork')).toContain('ReplicationFactor: 1');
  expect
    .soft(await tool('reassign-partitions --generate --topics-to-move-json-file move.json --broker-list 1'))
    .toMatch(/Proposed.*\n.*"replicas":\[1\]/);
  const running = await startConsole({ bootstrapServers, port: 0 });
  const rows = await (await fetch(`${running.url}/api/topics`)).json();
  await running.stop();
  expect.soft(rows.filter(({ name }) => name !== 'fork')).toMatchObject([
    { name: 'lagging', replicationFactor: 2, underReplicated: 1 },
    { name: 'moving', replicationFactor: 1, underReplicated: 0 },
  ]);

  for (const name of ['CLUSTER_AUTHORIZATION_FAILED', 'UNSUPPORTED_VERSION']) {
    const io = fakeIo();
    await describeTopics({ topic: 'moving' }, watched(admin, { listPartitionReassignments: Object.assign(new Error(name), { name }) }), io);
    expect(io.printed()).toContain('ReplicationFactor: 2');
  }
  cluster.controllers[0].kill();
  expect(await Promise.all([tool('topics --describe --topic moving'), savedFactor()])).toEqual([
    expect.stringContaining('ReplicationFactor: 2'),
    2,
  ]);
});
