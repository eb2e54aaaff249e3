import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../src/index.js';
import { autoCreateTopics } from '../../src/metadata/auto-create-topics.js';
import { withBroker } from '../story.js';

test("creates a topic with the defaults that the broker sets, and otherwise with the controller's", async () => {
  const cluster = await startCluster({
    nodes: 2,
    controllers: 1,
    logLevel: 'silent',
    properties: { 'default.replication.factor': 1, 'broker.session.timeout.ms': 60_000 },
    nodeProperties: { 1: { 'num.partitions': 3, 'default.replication.factor': 2 }, 3: { 'num.partitions': 2 } },
  });
  onTestFinished(() => cluster.stop());
  const replicaCounts = async (index: number, topic: string): Promise<number[] | undefined> => {
    const { node } = cluster.nodes[index]!.running!;
    await autoCreateTopics(node, [topic], true);
    return node.image.topicByName(topic)?.partitions.map(({ replicas }) => replicas.length);
  };
  for (const [index, topic, expected] of [
    [0, 'orders', [2, 2, 2]],
    [1, 'payments', [1, 1]],
  ] as const) {
    await expect.poll(() => replicaCounts(index, topic)).toBeDefined();
    expect(await replicaCounts(index, topic)).toEqual(expected);
  }
});

test.each([
  ['names the setting to lower if there are too few brokers for an internal topic', '3', 1],
  ['does not warn if there are enough brokers for an internal topic', '1', 0],
])('%s', (_what, factor, count) =>
  withBroker({ 'offsets.topic.replication.factor': factor }, async (story) => {
    await autoCreateTopics(story.node.node, ['__consumer_offsets'], true);
    const warnings = story.host.logger.lines.filter((line) => line.includes('cannot create __consumer_offsets'));
    expect(warnings).toHaveLength(count);
    for (const warning of warnings) expect(warning).toContain('start more brokers, or lower offsets.topic.replication.factor');
  }),
);
