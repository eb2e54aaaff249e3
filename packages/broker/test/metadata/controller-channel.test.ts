/** A node has a change in its own image when it responds, also if the controller is on another node. */
import { ErrorCode } from '@millrace/protocol';
import { expect, test, vi } from 'vitest';
import {
  createPartitions,
  createTopics,
  deleteTopics,
  describeConfigs,
  findCoordinator,
  incrementalAlterConfigs,
  metadata,
} from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';

const isController = (story: ClusterStory, id: number): boolean => story.node(id).activeController!.isActive;
const withoutController = (story: ClusterStory): number[] => [1, 2, 3].filter((id) => !isController(story, id));

async function topicAt(story: ClusterStory, id: number, name: string, allowAutoTopicCreation: boolean) {
  const { topics } = await story.ask(id, metadata, { topics: [{ name }], allowAutoTopicCreation });
  return [topics[0]!.errorCode, topics[0]!.partitions.length];
}

test('every node returns the topic that it creates for a Metadata request, also if another node creates it at the same time', () =>
  tellCluster(3, { 'auto.create.topics.enable': 'true' }, async (story) => {
    story.simulation.network.faults.delayMs = [1, 40];
    for (const id of [1, 2, 3]) expect(await topicAt(story, id, `own-${id}`, true)).toEqual([ErrorCode.NONE, 1]);
    const together = await Promise.all([1, 2, 3].map((id) => topicAt(story, id, 'shared', true)));
    expect(together).toEqual([1, 2, 3].map(() => [ErrorCode.NONE, 1]));
  }));

test('the first FindCoordinator request finds a coordinator', () =>
  tellCluster(3, {}, async (story) => {
    const { coordinators } = await story.ask(withoutController(story)[0]!, findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    expect(coordinators).toMatchObject([{ errorCode: ErrorCode.NONE }]);
  }));

test('a client finds its own changes on the node that it sent them to, a few round trips later', () =>
  tellCluster(3, {}, async (story) => {
    story.simulation.network.faults.delayMs = [5, 5];
    for (const id of withoutController(story)) {
      const name = `t${id}`;
      await story.ask(id, createTopics, {
        topics: [{ name, numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] }],
        timeoutMs: 5000,
      });
      expect(story.node(id).node.image.topicByName(name)).toBeDefined();
      const begunMs = story.simulation.timeMs;
      await story.ask(id, createPartitions, { topics: [{ name, count: 2, assignments: null }], timeoutMs: 5000, validateOnly: false });
      expect(story.simulation.timeMs - begunMs).toBeLessThan(200);
      expect(await topicAt(story, id, name, false)).toEqual([ErrorCode.NONE, 2]);
      const resource = { resourceType: 2, resourceName: name };
      const configs = [{ name: 'retention.ms', configOperation: 0, value: '12345' }];
      await story.ask(id, incrementalAlterConfigs, { resources: [{ ...resource, configs }], validateOnly: false });
      const { results } = await story.ask(id, describeConfigs, { resources: [{ ...resource, configurationKeys: ['retention.ms'] }] });
      expect(results[0]!.configs).toMatchObject([{ value: '12345' }]);
      await story.ask(id, deleteTopics, { topics: [{ name }], timeoutMs: 5000 });
      expect(await topicAt(story, id, name, false)).toEqual([ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 0]);
    }
  }));

test('a node whose image stays behind responds after two seconds, with an error that every client retries', () =>
  tellCluster(3, { 'auto.create.topics.enable': 'true' }, async (story) => {
    const [id = -1] = withoutController(story);
    const { node } = story.node(id);
    const { image } = node;
    const spies = [
      vi.spyOn(node, 'image', 'get').mockReturnValue(image),
      vi.spyOn(node.quorum, 'applied').mockReturnValue(new Promise(() => {})),
    ];
    const begunMs = story.simulation.timeMs;
    expect(await topicAt(story, id, 't', true)).toEqual([ErrorCode.LEADER_NOT_AVAILABLE, 0]);
    expect(Math.floor((story.simulation.timeMs - begunMs) / 1000)).toBe(2);
    for (const spy of spies) spy.mockRestore();
  }));
