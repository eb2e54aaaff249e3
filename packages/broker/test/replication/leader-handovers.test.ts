/** A planned change of the leader acknowledges exactly the writes that it keeps. Time is virtual. */
import { seededRandom } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { describe, expect, test } from 'vitest';
import { alterPartitionReassignments, electLeaders } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { SteadyWriter } from '../steady-writer.js';
import { batch } from '../story.js';

const partitionOf = (story: ClusterStory) =>
  story.members.find(({ running }) => running !== null)!.running!.node.image.topicByName('t')!.partitions[0]!;

async function reassign(story: ClusterStory, replicas: number[]): Promise<void> {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
  await story.ask(replicas[0]!, alterPartitionReassignments, { timeoutMs: 20_000, topics });
  await story.until(() => partitionOf(story).replicas.join() === replicas.join());
}

const elect = (story: ClusterStory, id: number) =>
  story.ask(id, electLeaders, { electionType: 0, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 20_000 });

const changes: Record<string, (story: ClusterStory, leader: number, followers: number[]) => Promise<unknown>> = {
  'a shutdown': (story, leader) => story.stop(leader),
  'a preferred election': async (story, leader, followers) => {
    await reassign(story, [...followers, leader]);
    await elect(story, followers[0]!);
  },
  'a reassignment that removes the leader': (story, _leader, followers) => reassign(story, followers),
  'a reassignment that replaces the leader': (story, leader) =>
    reassign(
      story,
      [1, 2, 3, 4].filter((id) => id !== leader),
    ),
};

describe.each(seeds({ short: 2, full: 60 }))('with seed %i', (seed) => {
  test.each(Object.keys(changes).flatMap((change) => [1, -1].map((acks) => [change, acks] as const)))('%s with acks=%i', (change, acks) =>
    tellCluster(
      4,
      {},
      async (story) => {
        const random = seededRandom(seed);
        for (const one of [1, 2, 3])
          for (let other = one + 1; other <= 4; other++) story.simulation.network.setDistance(`n${one}`, `n${other}`, random.below(8));
        await story.createTopic('t');
        const { leader, replicas } = partitionOf(story);
        const writer = new SteadyWriter(story, 't', leader, acks, 1 + random.below(4));
        await story.wait(100 + random.below(200));
        await changes[change]!(
          story,
          leader,
          replicas.filter((id) => id !== leader),
        );
        await story.until(() => ![leader, -1].includes(partitionOf(story).leader));
        await story.wait(200);
        await writer.stop();
        await story.wait(1000);
        expect(await writer.compare(partitionOf(story).leader)).toEqual({ lost: [], unacknowledged: [] });
        const refusedMs = writer.writes.filter(({ errorCode }) => errorCode !== ErrorCode.NONE).map(({ sentMs }) => sentMs);
        expect(Math.max(...refusedMs) - Math.min(...refusedMs)).toBeLessThan(1000);
        expect(writer.writes.at(-1)!.errorCode).toBe(ErrorCode.NONE);
      },
      { seed },
    ),
  );
});

test('a leader accepts writes again if its handover does not end', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t');
    const { leader } = partitionOf(story);
    const codes: number[] = [];
    // Each refusal takes 100 ms, because it waits for the next leader.
    for (const waitMs of [0, 1800, 100, 1000]) {
      await story.wait(waitMs);
      story.replica(leader, 't').writes.sealHandover(2000);
      codes.push((await story.produceTo(leader, 't', batch(['a']))).errorCode);
    }
    expect(codes).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_LEADER_OR_FOLLOWER, 0, 0]);
    expect(story.replica(leader, 't').log.logEndOffset).toBe(2);
  }));
