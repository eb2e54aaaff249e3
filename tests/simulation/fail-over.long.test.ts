/** What clients notice when nodes of a cluster stop or die. Time is virtual. */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { format, type RunningNode, startNode } from '@millrace/broker';
import { memberProperties } from '@millrace/broker/internal';
import { loadBrokerConfig } from '@millrace/config';
import { Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { describe, expect, test } from 'vitest';
import { warmUp } from './warm-up.js';

const members = [1, 2, 3].map((id) => ({ id, host: `n${id}`, brokerPort: 9092, controllerPort: 9093 }));
const CLUSTER_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

class Cluster {
  readonly simulation: Simulation;
  readonly client: SimulatedNode;
  readonly hosts: ReadonlyMap<number, SimulatedNode>;
  readonly running = new Map<number, RunningNode>();

  constructor(seed: number) {
    this.simulation = new Simulation(seed);
    this.client = this.simulation.node('client');
    this.hosts = new Map(members.map(({ id, host }) => [id, this.simulation.node(host)]));
  }

  async start(id: number): Promise<void> {
    const { platform } = this.hosts.get(id)!;
    const member = members[id - 1]!;
    const properties = {
      ...memberProperties(member, members),
      'log.dirs': '/data',
      'num.partitions': '3',
      'offsets.topic.num.partitions': '1',
    };
    const { config } = loadBrokerConfig({ properties, overrides: [] });
    format(platform, config, { clusterId: CLUSTER_ID, initialVoters: 'none' });
    this.running.set(id, await startNode(platform, config, { preloadHandlers: true }));
  }

  get controller(): number {
    return [...this.running].find(([, { activeController }]) => activeController!.isActive)![0];
  }

  leader(partition: number): number {
    const { node } = [...this.running.values()][0]!;
    return node.image.topicByName('orders')!.partitions[partition]!.leader;
  }

  async wait(ms: number): Promise<void> {
    await new Promise<void>((resolve) => {
      this.client.platform.timers.schedule(ms, resolve);
    });
  }
}

/** How long a producer with acks=all is blocked: the longest time between two acknowledgements after `end` happens to the leader, which may also lead the quorum. */
async function blockedMs(seed: number, isController: boolean, end: (cluster: Cluster, leader: number) => Promise<void>): Promise<number> {
  const cluster = new Cluster(seed);
  const { simulation, client } = cluster;
  const { clock } = client.platform;
  let longestMs = 0;
  const run = async (): Promise<void> => {
    await Promise.all(members.map(({ id }) => cluster.start(id)));
    const producer = new Producer({ bootstrapServers: 'n1:9092,n2:9092,n3:9092', platform: client.platform });
    let isOver = false;
    for (let count = 0; count < 60; count++) await producer.send({ topic: 'orders', partition: count % 3, value: 'warm-up' });
    // All connections are open, as in a producer that has run for a while.
    await cluster.wait(2000);
    const partition = [0, 1, 2].find((one) => (cluster.leader(one) === cluster.controller) === isController)!;
    const sending = (async () => {
      for (let lastMs = clock.monotonic(); !isOver; lastMs = clock.monotonic()) {
        await producer.send({ topic: 'orders', partition, value: 'order' });
        longestMs = Math.max(longestMs, clock.monotonic() - lastMs);
      }
    })();
    await cluster.wait(500);
    longestMs = 0;
    await end(cluster, cluster.leader(partition));
    await cluster.wait(5000);
    isOver = true;
    await sending;
    await producer.close();
  };
  await simulation.complete(run());
  for (const node of cluster.running.values()) await simulation.complete(node.stop());
  return longestMs;
}

await warmUp();

const seeds = [3, 4];

describe.each([false, true])('if the leader also leads the quorum: %s', (isController) => {
  test('its clean shutdown blocks a producer for less than 100 ms', async () => {
    const blocked: number[] = [];
    for (const seed of seeds) {
      blocked.push(
        await blockedMs(seed, isController, async (cluster, leader) => {
          const node = cluster.running.get(leader)!;
          cluster.running.delete(leader);
          await node.stop();
        }),
      );
    }
    expect(Math.max(...blocked), blocked.join()).toBeLessThan(100);
  });

  test('its crash blocks a producer for less than 2 s', async () => {
    const blocked: number[] = [];
    for (const seed of seeds) {
      blocked.push(
        await blockedMs(seed, isController, async (cluster, leader) => {
          cluster.hosts.get(leader)!.crash({ powerLost: false });
          cluster.running.delete(leader);
        }),
      );
    }
    expect(Math.max(...blocked), blocked.join()).toBeLessThan(2000);
  });
});

test('without a quorum, calls fail after the time-outs of Kafka and name the cause', async () => {
  const cluster = new Cluster(3);
  const { simulation, client } = cluster;
  const { platform } = client;
  const failures: string[] = [];
  const run = async (): Promise<void> => {
    await Promise.all(members.map(({ id }) => cluster.start(id)));
    const options = { bootstrapServers: 'n1:9092', platform };
    const admin = new Admin(options);
    await admin.createTopics([{ topic: 'orders', partitions: 1, replicationFactor: 3 }]);
    // The controller responds before each broker knows the topic.
    while (cluster.running.get(1)!.node.image.topicByName('orders') === undefined) await cluster.wait(10);
    for (const id of [2, 3]) {
      cluster.hosts.get(id)!.crash({ powerLost: false });
      cluster.running.delete(id);
    }
    // A request that is forwarded before the broker has noticed the crashes has an unknown outcome, and gets REQUEST_TIMED_OUT.
    await cluster.wait(5000);
    // As the console producer sets them.
    const producer = new Producer({ ...options, requestTimeoutMs: 1500, lingerMs: 1000 });
    for (const call of [
      () => resultsOf(admin.createTopics([{ topic: 'new', partitions: 1, replicationFactor: 1 }])),
      () => producer.send({ topic: 'orders', value: 'order' }),
      () => producer.send({ topic: 'new', value: 'order' }),
    ]) {
      const fromMs = platform.clock.monotonic();
      const error = await call().then(String, (failure: Error) => failure.message);
      // The last attempt may end a little earlier or later.
      failures.push(`${Math.round((platform.clock.monotonic() - fromMs) / 60_000)} min: ${error}`);
    }
    await producer.close();
    await admin.close();
  };
  await simulation.complete(run());
  for (const node of cluster.running.values()) await simulation.complete(node.stop());
  expect(failures).toEqual([
    expect.stringMatching(/^1 min: CreateTopics: .*no controller is active/),
    expect.stringMatching(/^2 min: Produce to orders-0: .*Is a controller active/),
    expect.stringMatching(/^1 min: metadata of topic 'new': /),
  ]);
});
