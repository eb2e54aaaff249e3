/** `faults.moveLeader` in a simulated cluster. */
import { expect, test } from 'vitest';
import { testControls } from '../../src/testing/test-controls.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch } from '../story.js';

const faultsOf = (story: ClusterStory) =>
  testControls(story.simulation.node('test').platform, () => story.members.flatMap(({ running }) => running ?? [])).faults;

test('moveLeader resolves when the new leader accepts records and all brokers know it', () =>
  tellCluster(3, {}, async (story) => {
    const faults = faultsOf(story);
    await story.createTopic('t');
    const first = await story.leaderOf('t');
    const second = await faults.moveLeader({ topic: 't' });
    expect(second).not.toBe(first);
    for (const to of [first, second]) {
      expect(await faults.moveLeader({ topic: 't', to })).toBe(to);
      expect([1, 2, 3].filter((id) => story.replica(id, 't').isLeader)).toEqual([to]);
      expect(await Promise.all([1, 2, 3].map((id) => story.leaderOf('t', 0, id)))).toEqual([to, to, to]);
      expect(await story.produceTo(to, 't', batch(['a']))).toMatchObject({ errorCode: 0 });
    }
  }));

test('moveLeader refuses a broker that is not a replica, or not in sync', () =>
  tellCluster(3, {}, async (story) => {
    const faults = faultsOf(story);
    await story.createTopic('t', 1, 2);
    const [leader, follower] = story.node(1).node.image.topicByName('t')!.partitions[0]!.replicas;
    await expect(faults.moveLeader({ topic: 't', to: 9 })).rejects.toThrow(
      new RangeError(`faults.moveLeader: to=9: the replicas of t-0 are ${leader}, ${follower}`),
    );
    await story.stop(follower!);
    await expect(faults.moveLeader({ topic: 't', timeoutMs: 50 })).rejects.toThrow('no other replica is in sync for t-0');
    await expect(faults.moveLeader({ topic: 't', to: follower!, timeoutMs: 50 })).rejects.toThrow(
      `broker ${follower} is not a replica that is in sync for t-0`,
    );
    expect(await story.leaderOf('t')).toBe(leader);
  }));
