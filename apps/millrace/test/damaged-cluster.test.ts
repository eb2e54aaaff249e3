/** The tools on a cluster with a broker that is down, and with names that contain control characters. */
import { Admin } from '@millrace/admin';
import { startCluster, type RunningCluster } from '@millrace/broker';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo, type FakeIoOptions } from './fake-io.js';

const STRANGE = 'a\u001B[2Jb\nc\u009B';
let cluster: RunningCluster;
let admin: Admin;
let ids: number[];

beforeAll(async () => {
  cluster = await startCluster({ nodes: 3, logLevel: 'silent', properties: { 'offsets.topic.num.partitions': 1 } });
  admin = new Admin({ bootstrapServers: cluster.bootstrapServers, logLevel: 'silent' });
  ids = cluster.nodes.map(({ id }) => id);
  await admin.createTopics([
    { topic: 'orders', assignments: [[ids[0]!], [ids[2]!]] },
    { topic: 'moving', assignments: [[ids[0]!, ids[2]!]] },
  ]);
  const offsets = [0, 1].map((partition) => ({ topic: 'orders', partition, offset: 0 }));
  for (const group of ['billing', STRANGE]) await admin.alterConsumerGroupOffsets(group, offsets);
  await cluster.nodes[2]!.stop();
  const isLeaderless = async (): Promise<boolean> => (await admin.describeTopics(['orders']))[0]!.partitions[1]!.leader === null;
  await vi.waitUntil(isLeaderless, { timeout: 300_000 });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

async function tool(args: string, options: FakeIoOptions = {}) {
  const io = fakeIo(options);
  const code = await runTool([...args.split(' '), '--bootstrap-server', cluster.bootstrapServers.split(',')[0]!], io);
  return { code, printed: io.printed(), complaints: io.complaints.join('\n') };
}

test('does not wait for a partition without a leader', async () => {
  // With this limit, a tool that waits for the leader would never end.
  const files = { 'c.properties': 'default.api.timeout.ms=2000000000' };
  const groups = (args: string) => tool(`consumer-groups --command-config c.properties --group billing ${args}`, { files });
  expect((await groups('--describe')).printed).toMatch(/orders +0 +0 +0 +0 .*\n.*orders +1 +0 +- +- /);
  expect((await groups('--reset-offsets --topic orders --to-latest --dry-run')).complaints).toMatch(/orders-1: .*has no leader/);
  expect((await tool('get-offsets --command-config c.properties --topic orders', { files })).printed).toBe('orders:0:0\n');
});

test('moves a replica off a broker that is down, with a throttle', async () => {
  const files = { 'm.json': JSON.stringify({ partitions: [{ topic: 'moving', partition: 0, replicas: ids.slice(0, 2) }] }) };
  const reassign = (args: string) => tool(`reassign-partitions --reassignment-json-file m.json ${args}`, { files });
  expect(await reassign('--execute --throttle 1000000')).toMatchObject({
    code: 0,
    complaints: expect.stringContaining(`Broker ${ids[2]} is not running`),
  });
  await expect.poll(async () => (await reassign('--verify')).printed).toMatch(/is completed.*Clearing topic-level/s);
});

test('prints control characters in names as escapes, and exports them exactly', async () => {
  expect((await tool('consumer-groups --list')).printed).toContain('a\\u001b[2Jb\\u000ac\\u009b\n');
  for (const args of ['consumer-groups --describe --all-groups', 'groups --list', 'consumer-groups --list --json']) {
    const { printed, complaints } = await tool(args);
    expect(printed + complaints).not.toMatch(/(?![\t\n])\p{Cc}/u);
    if (args.endsWith('json')) expect(JSON.parse(printed)).toContainEqual(expect.objectContaining({ groupId: STRANGE }));
  }
  const reset = 'consumer-groups --reset-offsets --all-groups --dry-run --export';
  const { printed } = await tool(`${reset} --topic orders:0 --to-earliest`);
  expect(printed).toContain(`"${STRANGE}",orders,0,0\n`);
  expect(await tool(`${reset} --from-file p.csv`, { files: { 'p.csv': printed } })).toEqual({ code: 0, printed, complaints: '' });
});
