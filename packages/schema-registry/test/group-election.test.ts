import { heartbeatApi as heartbeat } from '@millrace/protocol/messages/heartbeat';
import { joinGroupApi as joinGroup } from '@millrace/protocol/messages/join-group';
import { leaveGroupApi as leaveGroup } from '@millrace/protocol/messages/leave-group';
import { syncGroupApi as syncGroup } from '@millrace/protocol/messages/sync-group';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { expect, test } from 'vitest';
import { GroupElection } from '../src/election/group-election.js';

/** A group of one registry. The fake broker makes it the leader of the group, so it elects itself. */
class ElectionWorld {
  readonly simulation = new Simulation(1);
  readonly broker = new FakeBroker(this.simulation.node('broker').platform, 'broker');
  readonly events: string[] = [];
  readonly election: GroupElection;
  generation = 0;
  heartbeatError = 0;
  isMember = false;

  constructor() {
    this.broker.handle(findCoordinatorApi, ({ coordinatorKeys }) => ({
      throttleTimeMs: 0,
      coordinators: coordinatorKeys.map((key) => ({ key, nodeId: 1, host: 'broker', port: 9092, errorCode: 0, errorMessage: null })),
    }));
    this.broker.handle(joinGroup, ({ memberId, protocols, protocolType }) => {
      const response = { throttleTimeMs: 0, protocolType, protocolName: protocols[0]!.name, leader: 'me', skipAssignment: false };
      // KIP-394: the first join only gets an ID.
      if (memberId === '') return { ...response, errorCode: ErrorCode.MEMBER_ID_REQUIRED, generationId: -1, memberId: 'me', members: [] };
      this.isMember = true;
      this.heartbeatError = 0;
      const members = [{ memberId, groupInstanceId: null, metadata: protocols[0]!.metadata }];
      return { ...response, errorCode: 0, generationId: ++this.generation, memberId, members };
    });
    this.broker.handle(syncGroup, ({ assignments }) => ({
      throttleTimeMs: 0,
      errorCode: 0,
      protocolType: 'sr',
      protocolName: 'v0',
      assignment: assignments[0]!.assignment,
    }));
    this.broker.handle(heartbeat, () => ({ throttleTimeMs: 0, errorCode: this.heartbeatError }));
    this.broker.handle(leaveGroup, () => {
      this.isMember = false;
      return { throttleTimeMs: 0, errorCode: 0, members: [] };
    });
    this.election = new GroupElection({
      client: { bootstrapServers: 'broker:9092', platform: this.simulation.node('registry').platform },
      groupId: 'schema-registry',
      identity: { host: 'registry', port: 8081, scheme: 'http', isEligible: true },
      sessionTimeoutMs: 10_000,
      heartbeatIntervalMs: 3_000,
      rebalanceTimeoutMs: 30_000,
      retryAfterMs: 100,
      isSticky: true,
    });
  }

  run(story: () => Promise<void>): Promise<void> {
    return this.simulation.complete(
      this.broker.listen().then(() => {
        this.election.start({
          onElected: () => this.events.push('elected'),
          onFollowing: (leader) => this.events.push(`following ${leader?.host ?? 'nobody'}`),
        });
        return story();
      }),
    );
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }
}

test('elects the only registry, which stays leader through a rebalance and leaves the group when it stops', async () => {
  const world = new ElectionWorld();
  await world.run(async () => {
    await world.wait(5_000);
    expect(world.events).toEqual(['elected']);
    world.heartbeatError = ErrorCode.REBALANCE_IN_PROGRESS;
    await world.wait(10_000);
    expect(world.generation).toBe(2);
    await world.election.stop();
  });
  expect(world.events).toEqual(['elected']);
  expect(world.isMember).toBe(false);
});

test('stops leading when the coordinator has not responded for a whole session', async () => {
  const world = new ElectionWorld();
  await world.run(async () => {
    await world.wait(5_000);
    world.simulation.node('broker').crash({ powerLost: false });
    await world.wait(5_000);
    expect(world.events).toEqual(['elected']);
    await world.wait(15_000);
    expect([...new Set(world.events)]).toEqual(['elected', 'following nobody']);
    await world.election.stop();
  });
});
