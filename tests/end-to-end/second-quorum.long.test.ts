/** The only controller loses its volume, and is formatted again with the same cluster ID. */
import { format, startNode } from '@millrace/broker';
import { Admin, Kafka } from '@millrace/client';
import { loadBrokerConfig } from '@millrace/config';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../processes/free-port.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';

const soon = { timeout: 20_000 };

function volume(properties: Record<string, string>, initialVoters: 'standalone' | 'none') {
  const errors: string[] = [];
  const real = nodePlatform({ log: { level: 'error', write: (text) => errors.push(text) } });
  const time = { aheadMs: 0 };
  const platform = { ...real, clock: { ...real.clock, now: () => real.clock.now() + time.aheadMs }, files: memoryFiles() };
  const { config, errors: problems } = loadBrokerConfig({ properties });
  expect(problems).toEqual([]);
  format(platform, config, { clusterId: '5L6g3nShT-eMCtK--X86sw', initialVoters });
  const start = async (signal = new AbortController().signal) => {
    const node = await startNode(platform, config, { signal });
    onTestFinished(() => node.stop());
    return node;
  };
  return { errors, start, time, files: platform.files };
}

test.each([
  { quorum: 'dynamic', oldEpoch: 1, newEpoch: 1 },
  { quorum: 'dynamic', oldEpoch: 2, newEpoch: 1 },
  { quorum: 'static', oldEpoch: 1, newEpoch: 3 },
])('a broker refuses a second quorum, and goes on with the restored one: %j', async ({ quorum, oldEpoch, newEpoch }) => {
  allowLoggedErrors('began a second quorum', 'node 2 has the ID of this cluster, but another metadata log');
  const [address, bootstrapServers] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const common = {
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': '/data',
    'controlled.shutdown.enable': 'false',
    'broker.session.timeout.ms': '2000',
    'broker.heartbeat.interval.ms': '500',
    ...(quorum === 'static'
      ? { 'controller.quorum.voters': `1@${address}`, 'metadata.log.max.snapshot.interval.ms': '0' }
      : { 'controller.quorum.bootstrap.servers': address }),
  };
  const controller = async (epoch: number) => {
    const properties = { ...common, 'process.roles': 'controller', 'node.id': '1', listeners: `CONTROLLER://${address}` };
    const { start, ...more } = volume(properties, quorum === 'static' ? 'none' : 'standalone');
    for (let count = 1; count < epoch; count++) await (await start()).stop();
    return { start, ...more };
  };
  const first = await controller(oldEpoch);
  const firstNode = await first.start();
  const broker = volume({ ...common, 'process.roles': 'broker', 'node.id': '2', listeners: `PLAINTEXT://${bootstrapServers}` }, 'none');
  const running = await broker.start();
  const send = async (): Promise<number> => {
    const producer = new Kafka({ bootstrapServers, logLevel: 'silent' }).producer();
    const { offset } = await producer.send({ topic: 'orders', partition: 0, value: 'one' });
    await producer.close();
    return offset;
  };
  expect(await send()).toBe(0);
  await firstNode.stop();

  const second = await controller(newEpoch);
  const secondNode = await second.start();
  second.time.aheadMs = 3_600_000;
  const refusal = expect.stringContaining('began a second quorum');
  await expect.poll(() => broker.errors, soon).toEqual([refusal]);
  // A quorum that is older than an hour goes on. A dynamic one also writes a snapshot now.
  await expect.poll(() => second.errors, soon).toEqual([expect.stringContaining('node 2 has the ID of this cluster, but another')]);
  await running.stop();
  const cancel = new AbortController();
  onTestFinished(() => cancel.abort());
  const restarted = broker.start(cancel.signal);
  await expect.poll(() => broker.errors, soon).toEqual([refusal, refusal]);
  await secondNode.stop();
  second.time.aheadMs = 0;
  expect((await (await second.start()).failed).message).toContain('began a second quorum: node 2 has the older metadata log');

  await first.start();
  await restarted;
  expect(await send()).toBe(1);
});

/** Node 1 is a broker and a controller, and `join` starts another node. */
async function combinedCluster() {
  const [controller, bootstrapServers] = [await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`);
  const common = {
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': '/data',
    'controlled.shutdown.enable': 'false',
    'controller.quorum.bootstrap.servers': controller,
  };
  const listeners = `PLAINTEXT://${bootstrapServers},CONTROLLER://${controller}`;
  const combined = () => volume({ ...common, 'process.roles': 'broker,controller', 'node.id': '1', listeners }, 'standalone');
  const first = await combined().start();
  const join = async (id: number, role: string, more: Record<string, string> = {}) => {
    const listener = `${role === 'broker' ? 'PLAINTEXT' : 'CONTROLLER'}://127.0.0.1:${await freePort()}`;
    return volume({ ...common, 'process.roles': role, 'node.id': String(id), listeners: listener, ...more }, 'none').start();
  };
  return { combined, first, join, bootstrapServers };
}

/** The other node can reach it before or after the end of its start. */
const endOf = async ({ start }: ReturnType<typeof volume>) => (await start().then(({ failed }) => failed, Object)).message;

test('a combined node that has lost its volume stops, and starts only when the operator gives up the old data', async () => {
  allowLoggedErrors('began a second quorum');
  const { combined, first, join, bootstrapServers } = await combinedCluster();
  const second = await join(2, 'broker');
  await first.stop();
  const wiped = combined();
  expect(await endOf(wiped)).toMatch(/began a second quorum: node 2 has .* Restore the volume/);
  await second.stop();
  const marker = '/data/__cluster_metadata-0/second-quorum';
  await expect(wiped.start()).rejects.toThrow(`delete ${marker}`);
  wiped.files.removeSync(marker);
  await wiped.start();
  await using admin = new Admin({ bootstrapServers });
  expect(await admin.listTopics()).toEqual([]);
});

test('a former voter that was formatted alone stops when the new leader asks for its old directory', async () => {
  allowLoggedErrors('began a second quorum');
  const { combined, first, join } = await combinedCluster();
  const quorums = [];
  for (const id of [2, 3]) {
    quorums.push((await join(id, 'controller', { 'controller.quorum.auto.join.enable': 'true' })).node.quorum);
    await expect.poll(() => quorums.map(({ voters }) => voters.length), soon).toEqual(quorums.map(() => id));
  }
  await first.stop();
  // From here on, no node fetches from node 1.
  await expect.poll(() => quorums.every(({ leaderId }) => leaderId > 1), soon).toBe(true);
  expect(await endOf(combined())).toMatch(/began a second quorum: node [23] has/);
  expect(quorums.map(({ voters }) => voters.length)).toEqual([3, 3]);
});
