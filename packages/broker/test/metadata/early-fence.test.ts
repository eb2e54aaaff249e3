/** Writes with acks=1 while a broker has lost a connection to a controller. Time is virtual. */
import { seededRandom } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { describe, expect, test } from 'vitest';
import { createTopics } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { SteadyWriter } from '../steady-writer.js';
import { batch } from '../story.js';

const ids = [1, 2, 3];
const SESSION_MS = 9000;
const activeOf = (story: ClusterStory): number => ids.find((id) => story.member(id).running?.activeController?.isActive)!;
const partitionOn = (story: ClusterStory, id: number) => story.node(id).node.image.topicByName('t')!.partitions[0]!;
const othersThan = (id: number): number[] => ids.filter((other) => other !== id);

async function createLedBy(story: ClusterStory, leader: number): Promise<void> {
  const assignments = [{ partitionIndex: 0, brokerIds: [leader, ...othersThan(leader)] }];
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  await story.ask(leader, createTopics, { topics, timeoutMs: 10_000 });
  await story.wait(2000);
}

/** As a proxy between these nodes does while it restarts. */
function setDown({ simulation: { network } }: ClusterStory, pairs: number[][], isDown: boolean): void {
  for (const [one, other] of pairs) {
    network.reject(`n${one}`, `n${other}`, isDown);
    network.reject(`n${other}`, `n${one}`, isDown);
    if (isDown) network.reset(`n${one}`, `n${other}`);
  }
}

const pairsOf = (id: number): number[][] => othersThan(id).map((other) => [id, other]);

describe.each(seeds({ short: 2, full: 60 }))('with seed %i', (seed) => {
  test.each([
    ['the leader', false, pairsOf],
    ['the leader, which is the active controller,', true, pairsOf],
    ['all nodes', false, () => [...pairsOf(1), [2, 3]]],
    ['the leader for the active controller', false, (leader: number, active: number) => [[leader, active]]],
  ])('an outage of %s loses only records that were not copied when it began', (_what, isActive, pairsFor) =>
    tellCluster(
      3,
      {},
      async (story) => {
        const random = seededRandom(seed);
        const active = activeOf(story);
        const leader = isActive ? active : othersThan(active)[0]!;
        await createLedBy(story, leader);
        const writer = new SteadyWriter(story, 't', leader, 1, 40);
        await story.wait(200 + random.below(2000));
        const cutMs = story.simulation.timeMs;
        setDown(story, pairsFor(leader, active), true);
        await story.wait(500 + random.below(5000));
        setDown(story, pairsFor(leader, active), false);
        await story.wait(6000);
        await writer.stop();
        await story.until(() => ids.every((id) => partitionOn(story, id).isr.length === 3));
        await story.wait(1000);
        const { lost } = await writer.compare(partitionOn(story, 1).leader);
        expect(lost.filter(({ sentMs }) => sentMs > cutMs + 20)).toEqual([]);
        expect(writer.writes.at(-1)!.errorCode).toBe(ErrorCode.NONE);
      },
      { seed },
    ),
  );

  test.each(['crashes', 'stops'])('no write fails if the active controller %s', (how) =>
    tellCluster(
      3,
      {},
      async (story) => {
        const active = activeOf(story);
        const leader = othersThan(active)[seed % 2]!;
        await createLedBy(story, leader);
        const writer = new SteadyWriter(story, 't', leader, 1, 40);
        await story.wait(200 + seededRandom(seed).below(2000));
        if (how === 'stops') await story.stop(active);
        else story.crash(active, { powerLost: false });
        await story.wait(4000);
        await writer.stop();
        expect(writer.writes.filter(({ errorCode, sentMs, respondedMs }) => errorCode !== 0 || respondedMs - sentMs > 2500)).toEqual([]);
      },
      { seed },
    ),
  );
});

/** The time that a write with acks=1 takes. */
async function writeMs(story: ClusterStory, leader: number): Promise<number> {
  const startMs = story.simulation.timeMs;
  expect(await story.produceTo(leader, 't', batch(['a']), 1)).toMatchObject({ errorCode: ErrorCode.NONE });
  return story.simulation.timeMs - startMs;
}

test('a broker acknowledges alone again after a heartbeat, although it does not reach a controller that is not active', () =>
  tellCluster(3, {}, async (story) => {
    const [leader, standby] = othersThan(activeOf(story));
    await createLedBy(story, leader!);
    setDown(story, [[leader!, standby!]], true);
    await story.wait(300);
    expect(await writeMs(story, leader!)).toBeLessThan(50);
    expect(partitionOn(story, leader!).isr).toHaveLength(3);
    setDown(story, [[leader!, standby!]], false);
  }));

test('a broker that was paused and fenced does not acknowledge the writes that have arrived meanwhile', () =>
  tellCluster(3, {}, async (story) => {
    const leader = othersThan(activeOf(story))[0]!;
    await createLedBy(story, leader);
    await writeMs(story, leader);
    story.member(leader).host.pause(2000);
    const written = story.produceTo(leader, 't', batch(['b']), 1);
    await story.wait(100);
    setDown(story, pairsOf(leader), true);
    await story.wait(2500);
    setDown(story, pairsOf(leader), false);
    expect(await written).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  }));

test.each([
  ['for one session', 'true', SESSION_MS - 100],
  ['not at all without fast failover', 'false', 0],
])('writes wait %s if all other nodes have crashed', (_what, isEnabled, expectedMs) =>
  tellCluster(3, { 'millrace.fast.failover.enable': isEnabled }, async (story) => {
    await createLedBy(story, 1);
    for (const id of [2, 3]) story.crash(id, { powerLost: false });
    await story.wait(100);
    expect(Math.abs((await writeMs(story, 1)) - expectedMs)).toBeLessThan(50);
    await story.wait(3000);
    expect(await writeMs(story, 1)).toBeLessThan(50);
  }),
);
