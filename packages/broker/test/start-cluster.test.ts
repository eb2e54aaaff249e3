import { afterEach, describe, expect, test } from 'vitest';
import { type RunningCluster, StartError, startBroker, startCluster, type StartClusterOptions } from '../src/index.js';
import { embeddedDefaults } from '../src/internal.js';

const started: RunningCluster[] = [];

async function start(options: StartClusterOptions = {}): Promise<RunningCluster> {
  const cluster = await startCluster({ logLevel: 'silent', ...options });
  started.push(cluster);
  return cluster;
}

afterEach(async () => {
  for (const cluster of started.splice(0)) await cluster.stop();
});

const imageOf = (cluster: RunningCluster, index = 0) => cluster.nodes[index]!.running!.node.image;

describe('startCluster', () => {
  test('starts three nodes of one cluster, each of them broker and controller', async () => {
    const cluster = await start();
    expect(cluster.nodes.map(({ id }) => id)).toEqual([1, 2, 3]);
    expect(cluster.controllers).toEqual([]);
    expect(cluster.bootstrapServers).toBe(cluster.nodes.map(({ port }) => `127.0.0.1:${port}`).join(','));
    expect(cluster.nodes.map(({ running }) => running!.clusterId)).toEqual(Array(3).fill(cluster.clusterId));
    await expect.poll(() => [...imageOf(cluster).brokers.values()].filter(({ fenced }) => !fenced).length).toBe(3);
  });

  test('keeps internal topics on three nodes, or on as many as there are', async () => {
    const factors = async (nodes: number) => {
      const { dynamicConfig } = (await start({ nodes })).nodes[0]!.running!.node;
      return ['offsets.topic.replication.factor', 'min.insync.replicas'].map((name) => dynamicConfig.broker.int(name));
    };
    expect(await factors(1)).toEqual([1, 1]);
    expect(await factors(4)).toEqual([3, 2]);
  });

  test('starts separate controllers, and spreads brokers over racks', async () => {
    const cluster = await start({ nodes: 3, controllers: 1, racks: ['a', 'b'] });
    expect(cluster.controllers.map(({ id, running }) => [id, running!.activeController?.isActive])).toEqual([[4, true]]);
    expect(cluster.nodes.map(({ running }) => running!.activeController)).toEqual([null, null, null]);
    const racks = () => [...imageOf(cluster).brokers.values()].sort((a, b) => a.id - b.id).map(({ rack }) => rack);
    await expect.poll(racks).toEqual(['a', 'b', 'a']);
  });

  test('stops without waiting for a controller that is gone', async () => {
    const cluster = await start({ nodes: 1, controllers: 1, properties: { 'broker.session.timeout.ms': 3_600_000 } });
    await cluster.controllers[0]!.stop();
    await cluster.stop();
    expect(cluster.nodes[0]!.running).toBeNull();
  });

  test('gives settings to all nodes and to single ones', async () => {
    const cluster = await start({ nodes: 2, properties: { 'num.partitions': 3 }, nodeProperties: { 2: { 'num.partitions': 4 } } });
    expect(cluster.nodes.map(({ running }) => running!.node.dynamicConfig.broker.int('num.partitions'))).toEqual([3, 4]);
  });

  test.each(['stop', 'kill'] as const)('a node joins again on its port after %s', async (end) => {
    const cluster = await start();
    const [, second] = cluster.nodes;
    await second![end]();
    expect(second!.running).toBeNull();
    await expect.poll(() => imageOf(cluster).brokers.get(2)!.fenced).toBe(true);
    await second!.start();
    expect(second!.running!.listeners[0]!.port).toBe(second!.port);
    await expect.poll(() => imageOf(cluster).brokers.get(2)!.fenced).toBe(false);
  });

  test('stops also when nodes are stopped already, and twice', async () => {
    const cluster = await start();
    cluster.nodes[0]!.kill();
    await cluster.nodes[1]!.stop();
    await cluster.stop();
    await cluster.stop();
    expect(cluster.nodes.map(({ running }) => running)).toEqual([null, null, null]);
  });

  test('stops the other nodes when one cannot start', async () => {
    const other = await startBroker({ logLevel: 'silent' });
    const listeners = `PLAINTEXT://127.0.0.1:${other.port},CONTROLLER://127.0.0.1:0`;
    await expect(start({ nodeProperties: { 2: { listeners } } })).rejects.toThrow(
      /Cannot open listener PLAINTEXT .*address already in use/,
    );
    await other.stop();
  });

  test.each<[object, string]>([
    [{ nodes: 0 }, "option 'nodes' is 0, expected a whole number from 1 to 100"],
    [{ nodes: '3' }, "option 'nodes' is a string, expected a number"],
    [{ controllers: 1.5 }, "option 'controllers' is 1.5, expected a whole number from 0 to 100"],
    [{ brokers: 3 }, "startCluster: unknown option 'brokers'. Known options: controllers, "],
    [{ racks: [] }, "option 'racks' is empty"],
    [{ nodeProperties: { 4: {} } }, "option 'nodeProperties' has settings for node 4, but the nodes are 1 to 3"],
    [{ properties: { 'log.dirs': '/data' } }, 'log.dirs: startCluster keeps its data in memory'],
    [{ properties: { 'num.partitions': 'many' } }, 'num.partitions'],
    [{ host: '192.0.2.1' }, 'Cannot open listener PLAINTEXT on 192.0.2.1:0: this machine does not have the address'],
  ])('refuses %j by name', async (options, message) => {
    const refusal = start(options as StartClusterOptions);
    await expect(refusal).rejects.toThrow(StartError);
    await expect(refusal).rejects.toThrow(message);
  });
});

// Nothing listens on ::1, because a container may have no IPv6.
test('puts IPv6 addresses in brackets', async () => {
  for (const host of ['::1', '[::1]']) expect(embeddedDefaults({ host })['listeners']).toContain('PLAINTEXT://[::1]:0,');
  const broker = await startBroker({ logLevel: 'silent', properties: { 'advertised.listeners': 'PLAINTEXT://[::1]:19092' } });
  await broker.stop();
  expect(broker.bootstrapServers).toBe('[::1]:19092');
});
