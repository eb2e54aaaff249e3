import { Simulation } from '@millrace/platform/simulated';
import { allocateProducerIdsApi } from '@millrace/protocol/messages/allocate-producer-ids';
import { alterPartitionApi } from '@millrace/protocol/messages/alter-partition';
import { assignReplicasToDirsApi } from '@millrace/protocol/messages/assign-replicas-to-dirs';
import { expect, test } from 'vitest';
import { ClusterStory } from '../cluster-story.js';

const apis = [alterPartitionApi, allocateProducerIdsApi, assignReplicasToDirsApi];

test.each(apis)('$name goes to the next controller without waiting for its timeout', (api) => {
  const story = new ClusterStory(new Simulation(1), 3, {});
  const tell = async () => {
    await story.startAll();
    const { leaderId } = story.node(1).node.quorum;
    const others = [1, 2, 3].filter((id) => id !== leaderId);
    const { controller, image, nodeId: brokerId } = story.node(others[0]).node;
    const request = { brokerId, brokerEpoch: image.brokers.get(brokerId).epoch, topics: [], directories: [] };
    await controller.send(api, request);
    for (const id of others) story.simulation.network.partition(`n${leaderId}`, `n${id}`);
    expect(await Promise.race([controller.send(api, request), story.wait(10_000)])).toMatchObject({ errorCode: 0 });
  };
  return story.simulation.complete(tell());
});
