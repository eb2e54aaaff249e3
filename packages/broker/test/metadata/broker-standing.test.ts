import { ErrorCode } from '@millrace/protocol';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { expect, test } from 'vitest';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFullDisks } from '@millrace/tests/settings/storage-errors.js';
import { createTopics, fetch } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';

const SESSION_MS = 9_000;
const ids = [1, 2, 3];

/** The first replica leads. */
async function create(story: ClusterStory, name: string, brokerIds: number[]): Promise<void> {
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments: [{ partitionIndex: 0, brokerIds }], configs: [] }];
  await story.ask(story.node(1).node.quorum.leaderId, createTopics, { topics, timeoutMs: 10_000 });
}

/** The victim leads `t`, which has one record, and is not the active controller. */
function withVictim(run: (story: ClusterStory, victim: number, others: number[]) => Promise<void>): Promise<void> {
  expectLoggedErrors(...ofFullDisks, 'new-0 is offline');
  return tellCluster(3, {}, async (story) => {
    await story.wait(1_000);
    const victim = (story.node(1).node.quorum.leaderId % 3) + 1;
    const others = ids.filter((id) => id !== victim);
    await create(story, 't', [victim, ...others]);
    await story.wait(1_000);
    await story.produceTo(victim, 't', batch(['a']));
    await run(story, victim, others);
  });
}

const faultsOf = (story: ClusterStory, id: number) => story.member(id).host.disk.faults;
const isrOf = (story: ClusterStory, id: number, topic: string) => story.node(id).node.image.topicByName(topic)!.partitions[0]!.isr;

test.each([
  ['is full', 1, { capacityBytes: 0 }, /turning clients away.* is full/],
  ['hangs', 2, { syncMs: [15_000, 15_000] }, /turning clients away.*its disk is slow/],
])('a broker whose disk %s turns clients away within %i sessions, and returns by itself', (_, sessions, fault, cause) =>
  withVictim(async (story, victim, others) => {
    const healthy = { ...faultsOf(story, victim) };
    Object.assign(faultsOf(story, victim), fault);
    await create(story, 'news', others);
    await story.wait(sessions * SESSION_MS);
    await expect(story.fetchFrom(victim, 't', 1)).rejects.toThrow(/closed|reset/i);
    const log = story.member(victim).host.logger.lines.join('\n');
    expect(log).toMatch(cause);
    expect(log.includes('its disk is slow')).toBe('syncMs' in fault);
    expect(await story.produceTo(others[0]!, 't', batch(['b']))).toMatchObject({ errorCode: ErrorCode.NONE });
    Object.assign(faultsOf(story, victim), healthy);
    await story.until(() => isrOf(story, others[0]!, 't').length === 3);
    expect(await story.leaderOf('t', 0, victim)).toBe(others[0]);
  }),
);

const isFenced = (story: ClusterStory, askedId: number, id: number) => story.node(askedId).node.image.brokers.get(id)!.fenced;

test('a broker whose syncs take less than a third of a session keeps its partitions', () =>
  withVictim(async (story, victim, others) => {
    faultsOf(story, victim).syncMs = [2_900, 2_900];
    await create(story, 'news', others);
    await story.wait(2 * SESSION_MS);
    expect(story.replica(others[0]!, 't')).toMatchObject({ leaderId: victim, leaderEpoch: 0 });
    expect(story.node(victim).node.slowness.causes).toEqual([expect.stringContaining('its disk is slow')]);
    expect(story.node(others[0]!).node.slowness.causes).toEqual([]);
  }));

test('a broker that steps aside first waits until its followers have what it has acknowledged', () =>
  withVictim(async (story, victim, others) => {
    const controllerId = story.node(victim).node.quorum.leaderId;
    const follower = others.find((id) => id !== controllerId)!;
    faultsOf(story, victim).syncMs = [15_000, 15_000];
    await create(story, 'news', others);
    await story.wait(SESSION_MS / 2);
    story.simulation.network.partition(`n${victim}`, `n${follower}`);
    expect(await story.produceTo(victim, 't', batch(['b']), 1)).toMatchObject({ errorCode: ErrorCode.NONE });
    await story.until(() => story.member(victim).host.logger.lines.some((line) => line.includes('asking the controller to fence')));
    const held = Promise.allSettled([story.produceTo(victim, 't', batch(['c']), 1)]);
    expect(await Promise.race([held, story.wait(1_000).then(() => 'waits')])).toBe('waits');
    expect(isFenced(story, controllerId, victim)).toBe(false);
    story.simulation.network.heal();
    await story.until(() => isFenced(story, controllerId, victim));
    expect(story.replica(follower, 't').log.logEndOffset).toBeGreaterThanOrEqual(2);
    faultsOf(story, victim).syncMs = [1, 1];
  }));

test('a broker whose disk hangs finds the next controller, and is not fenced while it acknowledges alone', () =>
  withVictim(async (story, victim, others) => {
    const controllerId = story.node(victim).node.quorum.leaderId;
    faultsOf(story, victim).syncMs = [15_000, 15_000];
    await story.stop(controllerId);
    story.crash(controllerId, { powerLost: false });
    await story.restart(controllerId);
    await story.until(() => isFenced(story, others[0]!, victim));
    expect(story.member(victim).host.logger.lines.join()).toContain('asking the controller to fence');
    faultsOf(story, victim).syncMs = [1, 1];
  }));

test('a broker stays fenced while its disk is too slow', () =>
  withVictim(async (story, victim, others) => {
    faultsOf(story, victim).syncMs = [7_000, 7_000];
    await create(story, 'news', others);
    await story.until(() => isFenced(story, others[0]!, victim));
    for (let second = 0; second < 60; second++) {
      await story.wait(1_000);
      expect(isFenced(story, others[0]!, victim)).toBe(true);
    }
    faultsOf(story, victim).syncMs = [1, 1];
    await story.until(() => isrOf(story, others[0]!, 't').length === 3);
  }));

test('a broker that reaches no node does not return an end offset once it may have been replaced', () =>
  withVictim(async (story, victim, others) => {
    await create(story, 'own', [victim]);
    await story.wait(1_000);
    const errorOf = async (name, timestamp) => {
      const { topics } = await story.ask(victim, listOffsetsApi, {
        replicaId: -1,
        topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
      });
      return topics[0].partitions[0].errorCode;
    };
    for (const id of others) story.simulation.network.partition(`n${victim}`, `n${id}`);
    await story.until(() => others.some((id) => isFenced(story, id, victim)));
    const [latest, earliest] = [-1, -2];
    expect([await errorOf('t', latest), await errorOf('t', earliest), await errorOf('own', latest)]).toEqual([
      ErrorCode.NOT_LEADER_OR_FOLLOWER,
      0,
      0,
    ]);
    expect(await story.fetchFrom(victim, 't', 1)).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
    story.simulation.network.heal();
  }));

test('a broker that reaches no node serves its records, but does not claim that they are all', () =>
  withVictim(async (story, victim, others) => {
    for (const id of others) story.simulation.network.partition(`n${victim}`, `n${id}`);
    await story.wait(1.5 * SESSION_MS);
    expect(valuesIn((await story.fetchFrom(victim, 't')).records)).toEqual(['0:a']);
    expect(await story.fetchFrom(victim, 't', 1)).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
    story.simulation.network.heal();
  }));

test('a broker that reaches no node still serves its followers, and the end of a partition that only it has', () =>
  withVictim(async (story, victim, others) => {
    await create(story, 'own', [victim]);
    await story.wait(1_000);
    for (const id of others) story.simulation.network.partition(`n${victim}`, `n${id}`);
    await story.wait(1.5 * SESSION_MS);
    expect(await story.fetchFrom(victim, 'own')).toMatchObject({ errorCode: ErrorCode.NONE, highWatermark: 0 });
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }] }];
    const { responses } = await story.ask(victim, fetch, { replicaId: others[0]!, maxWaitMs: 0, minBytes: 0, maxBytes: 1000, topics }, 12);
    expect(responses[0]!.partitions[0]).toMatchObject({ errorCode: ErrorCode.NONE, highWatermark: 1 });
    story.simulation.network.heal();
  }));

test.each([
  ['reaches no node', 2, true],
  ['reaches the controller, but not one follower', 1, false],
  ['reaches no node, because they are down', 0, false],
])('a write times out at a broker that %s (%i links cut), and that ends the connection: %s', (_, cuts, isEnded) =>
  withVictim(async (story, victim, others) => {
    await create(story, 'own', [victim]);
    await story.wait(1_000);
    const controllerId = story.node(victim).node.quorum.leaderId;
    const unreachable = others.filter((id) => cuts === 2 || id !== controllerId);
    if (cuts === 0) for (const id of others) story.crash(id, { powerLost: false });
    else for (const id of unreachable) story.simulation.network.partition(`n${victim}`, `n${id}`);
    await story.wait(1.5 * SESSION_MS);
    const closings = () => story.member(victim).host.logger.lines.filter((line) => line.includes('closing the connection'));
    expect(await story.produceTo(victim, 'own', batch(['a']))).toMatchObject({ errorCode: ErrorCode.NONE });
    expect(await story.produceTo(victim, 't', batch(['b']), 1)).toMatchObject({ errorCode: ErrorCode.NONE });
    expect(closings()).toEqual([]);
    const written = await Promise.all(['t', 'own'].map((topic) => story.produceTo(victim, topic, batch(['c']))));
    expect(written.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NONE]);
    await story.wait(100);
    expect(closings()).toEqual(isEnded ? [expect.stringContaining('may have a new leader')] : []);
    story.simulation.network.heal();
  }),
);

test.each(['are down', 'are full too'])('a broker serves reads to the end while the others %s', (state) =>
  withVictim(async (story, victim, others) => {
    if (state === 'are down') for (const id of others) story.crash(id, { powerLost: false });
    else for (const id of ids) faultsOf(story, id).capacityBytes = 0;
    for (let second = 0; second < 30; second++) {
      await story.wait(1_000);
      expect(await story.fetchFrom(victim, 't', 1)).toMatchObject({ errorCode: ErrorCode.NONE, highWatermark: 1 });
    }
    for (const id of ids) faultsOf(story, id).capacityBytes = Infinity;
  }),
);

function refuseNewTopic(story: ClusterStory, id: number): void {
  for (let count = 0; count < 1000; count++) story.member(id).host.disk.failNext('makeDirectory', 'ENOSPC', '/data/new-0');
}

test('a broker hands over a partition that it cannot create, and keeps those that only it has', () =>
  withVictim(async (story, victim, others) => {
    await create(story, 'own', [victim]);
    refuseNewTopic(story, victim);
    await create(story, 'new', [victim, ...others]);
    await story.wait(SESSION_MS);
    expect(await story.produceTo(others[0]!, 'new', batch(['a']))).toMatchObject({ errorCode: ErrorCode.NONE });
    expect(await story.leaderOf('own')).toBe(victim);
    story.member(victim).host.disk.forgetFailures();
    await story.until(() => isrOf(story, victim, 'new').length === 3);
  }));

test('the other topics stay readable if no broker can create a partition', () =>
  withVictim(async (story) => {
    for (const id of ids) refuseNewTopic(story, id);
    await create(story, 'new', ids);
    await story.wait(2 * SESSION_MS);
    expect([...story.node(1).node.image.brokers.values()].map(({ fenced }) => fenced)).toEqual([false, false, false]);
    expect(valuesIn((await story.fetchFrom(await story.leaderOf('t'), 't')).records)).toEqual(['0:a']);
    for (const { host } of story.members) host.disk.forgetFailures();
    await story.until(() => isrOf(story, 1, 'new').length === 3);
  }));
