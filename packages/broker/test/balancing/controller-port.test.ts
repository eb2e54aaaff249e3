/** How the balancer of the active controller reads and changes its cluster. */
import { errorName, type KafkaError } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { ControllerPort } from '../../src/balancing/controller-port.js';
import { loadBalancing } from '../../src/internal.js';
import { createTopics, incrementalAlterConfigs } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch } from '../story.js';

// Loading takes real time, during which the simulation would continue.
await loadBalancing();

const BROKER = 4;
const controllerOf = (story: ClusterStory) => story.members.find(({ running }) => running?.activeController?.isActive)!.id;
const described = ({ error }: { error: KafkaError }) => `${errorName(error.code)}: ${error.message}`;

function portOf(story: ClusterStory, signal = new AbortController().signal): ControllerPort {
  const { node, activeController } = story.node(controllerOf(story));
  return new ControllerPort(
    { platform: node.platform, active: activeController!, peers: node.peers, config: () => node.dynamicConfig.broker },
    signal,
  );
}

async function createOn(story: ClusterStory, brokerIds: number[], partitions = 1): Promise<void> {
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({ partitionIndex, brokerIds }));
  await story.ask(1, createTopics, {
    topics: [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }],
    timeoutMs: 10_000,
  });
  await story.wait(500);
}

test('the balancer spreads the replicas of one broker only while millrace.balancer.enable is on', () =>
  tellCluster(
    3,
    { 'millrace.balancer.interval.ms': '500', 'log.segment.delete.delay.ms': '0', 'min.insync.replicas': '1' },
    async (story) => {
      const enable = (value: string) =>
        story.ask(1, incrementalAlterConfigs, {
          resources: [
            { resourceType: BROKER, resourceName: '', configs: [{ name: 'millrace.balancer.enable', configOperation: 0, value }] },
          ],
          validateOnly: false,
        });
      const counts = () =>
        [1, 2, 3].map(
          (id) =>
            story
              .node(1)
              .node.image.topicByName('t')!
              .partitions.filter(({ replicas }) => replicas.includes(id)).length,
        );
      await enable('true');
      await enable('false');
      await createOn(story, [1], 6);
      await story.wait(3_000);
      expect(counts()).toEqual([6, 0, 0]);
      await enable('true');
      await story.until(() =>
        story.member(controllerOf(story)).host.logger.lines.some((line) => line.includes('the balancer has finished 4 of 4 moves')),
      );
      expect(counts()).toEqual([2, 2, 2]);
    },
  ));

test('reports brokers and replicas, and changes nothing after its term', () =>
  tellCluster(3, {}, async (story) => {
    const leader = controllerOf(story);
    const stopped = (leader % 3) + 1;
    const records = batch(['a']);
    await createOn(story, [leader, stopped]);
    await story.produceTo(leader, 't', records);
    await story.stop(stopped);
    const term = new AbortController();
    const port = portOf(story, term.signal);
    const { brokers, partitions } = await port.read();
    expect(brokers).toMatchObject([1, 2, 3].map((id) => ({ id, isFenced: id === stopped, failure: null })));
    expect(partitions).toMatchObject([
      {
        topic: 't',
        partition: 0,
        leader,
        replicas: [leader, stopped],
        inSyncReplicas: [leader],
        minInSyncReplicas: 2,
        logs: [{ brokerId: leader, path: '/data', bytes: records.length }],
      },
    ]);
    term.abort(new Error('resigned'));
    await expect(port.reassign([{ topic: 't', partition: 0, replicas: [leader] }], true)).rejects.toThrow('resigned');
    await expect(port.moveDirectories([])).rejects.toThrow('resigned');
  }));

test('returns the refusals of its changes, and does not replace a move that is running', () =>
  tellCluster(3, {}, async (story) => {
    const leader = controllerOf(story);
    const [stopped, other] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
    await createOn(story, [leader]);
    await story.stop(stopped);
    const port = portOf(story);
    const partition = { topic: 't', partition: 0 };
    const reassign = async (replicas: number[] | null, topic = 't') =>
      (await port.reassign([{ topic, partition: 0, replicas }], true)).map(described);
    expect(await reassign([leader], 'missing')).toEqual([expect.stringMatching(/^UNKNOWN_TOPIC_OR_PARTITION: .*missing-0/)]);
    expect(await reassign([stopped])).toEqual([]);
    expect(await reassign([other])).toEqual([expect.stringMatching(/^INVALID_REPLICA_ASSIGNMENT: .*t-0 is being moved by somebody else/)]);
    expect(await reassign(null)).toEqual([]);
    expect((await port.read()).partitions).toMatchObject([{ replicas: [leader], addingReplicas: [] }]);

    expect((await port.electPreferredLeaders([partition])).map(described)).toEqual([expect.stringMatching(/^ELECTION_NOT_NEEDED: .*t-0/)]);
    const moved = await port.moveDirectories([{ ...partition, brokerId: leader, path: '/missing' }]);
    expect(moved.map(described)).toEqual([expect.stringMatching(/^LOG_DIR_NOT_FOUND: .*t-0/)]);

    const alter = async (value: string | null) => {
      const errors = await port.alterConfigs([{ type: 'topic', name: 't', changes: [{ name: 'min.insync.replicas', value }] }]);
      return [errors.map(({ code }) => errorName(code)), (await port.read()).partitions[0]!.minInSyncReplicas];
    };
    expect(await alter('1')).toEqual([[], 1]);
    expect(await alter('many')).toEqual([['INVALID_CONFIG'], 1]);
    expect(await alter(null)).toEqual([[], 2]);

    expect(await reassign([other, stopped])).toEqual([]);
    await story.wait(2_000);
    expect(await reassign(null)).toEqual([expect.stringContaining('t-0 needs its added replicas for min.insync.replicas')]);
  }));
