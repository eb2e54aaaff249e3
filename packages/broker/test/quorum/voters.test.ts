/** Nodes join and leave the metadata quorum while the cluster runs (KIP-853). */
import { ErrorCode } from '@millrace/protocol';
import { addRaftVoterApi } from '@millrace/protocol/messages/add-raft-voter';
import { removeRaftVoterApi } from '@millrace/protocol/messages/remove-raft-voter';
import type { Voter } from '@millrace/raft';
import { expect, test } from 'vitest';
import { whyNodeIsBehind } from '../../src/node/node-checks.js';
import { describeQuorum, updateFeatures } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

expectLoggedErrors('deny the requests of this node');

const votersOf = (story: ClusterStory, id: number): readonly Voter[] => story.node(id).node.quorum.voters;
const idsOf = (story: ClusterStory, id: number): number[] =>
  votersOf(story, id)
    .map((voter) => voter.id)
    .sort((a, b) => a - b);
const leaderOf = (story: ClusterStory, id: number): number => story.node(id).node.quorum.leaderId;

async function change(story: ClusterStory, id: number, action: 'add' | 'remove', { id: voterId, directoryId, endpoints }: Voter) {
  const key = { clusterId: null, voterId, voterDirectoryId: directoryId };
  if (action === 'remove') return story.ask(id, removeRaftVoterApi, key);
  return story.ask(id, addRaftVoterApi, { ...key, timeoutMs: 10_000, listeners: [...endpoints], ackWhenCommitted: true });
}

async function expectRecordsAccepted(story: ClusterStory): Promise<void> {
  await story.createTopic('t');
  await story.until(() => story.members.every(({ id }) => story.hasReplica(id, 't')));
  expect((await story.produceTo(await story.leaderOf('t'), 't', batch(['a']))).errorCode).toBe(0);
}

test('a node says once which controllers deny its requests', () =>
  tellCluster(
    2,
    { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS' },
    async (story) => {
      await story.stop(2);
      await story.stop(1);
      story.member(1).properties = { 'super.users': 'User:other' };
      story.member(2).properties = { 'process.roles': 'controller', listeners: 'CONTROLLER://n2:9093' };
      await story.start(1);
      story.start(2).catch(() => {});
      await story.wait(10_000);
      expect(story.member(2).host.logger.lines.filter((line) => line.includes('deny the requests'))).toEqual([
        expect.stringMatching(/ERROR the ACLs of the controller at n1:9093 .* super.users/),
      ]);
    },
    { firstVoters: [1] },
  ));

test('controllers join by themselves, also with a new disk', () =>
  tellCluster(
    3,
    { 'controller.quorum.auto.join.enable': 'true' },
    async (story) => {
      await story.until(() => idsOf(story, 1).join() === '1,2,3');
      const before = votersOf(story, 1).find(({ id }) => id === 3)!;
      await story.stop(3);
      story.member(3).directory = '/new-disk';
      await story.start(3);
      const replaced = (): Voter | undefined => votersOf(story, 1).find(({ id }) => id === 3);
      await story.until(() => replaced() !== undefined && replaced()!.directoryId !== before.directoryId);
      await expectRecordsAccepted(story);
    },
    { firstVoters: [1] },
  ));

test('a controller that joins by itself has not caught up until it is a voter', () =>
  tellCluster(
    2,
    {},
    async (story) => {
      const restart = async (id: number, properties: Record<string, string>): Promise<void> => {
        await story.stop(id);
        story.member(id).properties = { 'controller.quorum.auto.join.enable': 'true', ...properties };
        await story.start(id);
      };
      expect(await whyNodeIsBehind(story.node(2).node)).toBeNull();
      // The leader refuses a voter that it cannot reach.
      await restart(2, { 'advertised.listeners': 'PLAINTEXT://n2:9092,CONTROLLER://n2:9999' });
      expect(await whyNodeIsBehind(story.node(2).node)).toBe('the controller is not a voter yet');
      await restart(2, {});
      await story.until(() => idsOf(story, 2).join() === '1,2');
      await story.wait(1000);
      expect(await whyNodeIsBehind(story.node(2).node)).toBeNull();
    },
    { firstVoters: [1] },
  ));

test('an administrator adds a voter through any broker, and removes the leader', () =>
  tellCluster(
    3,
    {},
    async (story) => {
      expect(idsOf(story, 3)).toEqual([1, 2]);
      const { directoryId } = story.node(3).node.logs.directories[0]!;
      const third = {
        ...votersOf(story, 1)[0]!,
        id: 3,
        directoryId: directoryId!,
        endpoints: [{ name: 'CONTROLLER', host: 'n3', port: 9093 }],
      };
      expect(await change(story, 3, 'add', third)).toMatchObject({ errorCode: 0, errorMessage: null });
      await story.until(() => story.members.every(({ id }) => idsOf(story, id).join() === '1,2,3'));
      for (const { id } of story.members) {
        const { topics } = await story.ask(id, describeQuorum, {
          topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
        });
        expect(topics[0]!.partitions[0]).toMatchObject({ errorCode: 0, leaderId: leaderOf(story, 1), currentVoters: [{}, {}, {}] });
      }
      expect(await change(story, 2, 'add', third)).toMatchObject({ errorCode: ErrorCode.DUPLICATE_VOTER });

      const first = leaderOf(story, 1);
      const leaving = votersOf(story, 1).find(({ id }) => id === first)!;
      expect(await change(story, first, 'remove', leaving)).toMatchObject({ errorCode: 0 });
      await story.until(() => ![first, -1].includes(leaderOf(story, first)));
      expect(idsOf(story, first)).toEqual([1, 2, 3].filter((id) => id !== first));
      // The node stays in the cluster as an observer and a broker.
      await expectRecordsAccepted(story);
    },
    { firstVoters: [1, 2] },
  ));

test('kraft.version 1 is finalized for static voters, which then can be removed', () =>
  tellCluster(3, {}, async (story) => {
    // The voters of a static quorum have no directory ID.
    const { directoryId } = story.node(1).node.logs.directories[0]!;
    expect(await change(story, 2, 'remove', { ...votersOf(story, 2)[0]!, directoryId: directoryId! })).toMatchObject({
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
    });
    await story.until(() => story.node(1).node.image.controllers.size === 3);
    const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1 }];
    expect(await story.ask(1, updateFeatures, { timeoutMs: 10_000, featureUpdates, validateOnly: false })).toMatchObject({
      errorCode: 0,
      errorMessage: null,
    });
    await story.until(() => story.members.every(({ id }) => story.node(id).node.quorum.kraftVersion === 1));
    const last = votersOf(story, 1).find(({ id }) => id === 3)!;
    expect(last.directoryId).toBe(story.node(3).node.logs.directories[0]!.directoryId);
    expect(await change(story, 1, 'remove', last)).toMatchObject({ errorCode: 0 });
    expect(idsOf(story, leaderOf(story, 1))).toEqual([1, 2]);
    // The log defines the voters from now on, not controller.quorum.voters.
    await story.stop(2);
    await story.start(2);
    expect(idsOf(story, 2)).toEqual([1, 2]);
  }));

test.each([1, 2])('a second controller with node.id=%i and the leader both report the two directories', (duplicate) =>
  tellCluster(
    3,
    {},
    async (story) => {
      await story.until(() => leaderOf(story, 1) > 0);
      await story.stop(3);
      const properties = { 'node.id': String(duplicate), 'process.roles': 'controller', listeners: 'CONTROLLER://n3:9093' };
      Object.assign(story.member(3), { directory: '/other', properties });
      await story.start(3);
      const voter = votersOf(story, 1).find(({ id }) => id === duplicate)!.directoryId;
      const other = story.node(3).node.logs.directories[0]!.directoryId!;
      const leader = leaderOf(story, 1);
      const reports = (id: number): string[] =>
        story.member(id).host.logger.lines.filter((line) => line.includes(`WARN two controllers have node.id=${duplicate}`));
      await story.until(() => reports(leader).length > 0 && reports(3).length > 0);
      const { logEndOffset } = story.node(leader).node.quorum;
      await story.wait(10_000);
      // Each of the two replaces the other's registration.
      expect(story.node(leader).node.quorum.logEndOffset - logEndOffset).toBeLessThan(20);
      expect(reports(leader)).toEqual([expect.stringMatching(`${voter}.*${other}`)]);
      // A node cannot follow a leader with its own ID, so it does not learn the directory of that leader.
      expect(reports(3)).toEqual([expect.stringMatching(duplicate === leader ? other : `${voter}.*${other}`)]);
    },
    { firstVoters: [1, 2] },
  ),
);
