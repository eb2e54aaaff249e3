import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { MemberProcesses, type WatchedCoordinator } from '../../src/coordinators/member-processes.js';

function newConnection() {
  const connection = {
    isClosed: false,
    closeListeners: new Map<string, () => void>(),
    close: () => {
      connection.isClosed = true;
      for (const listener of connection.closeListeners.values()) listener();
    },
  };
  return connection;
}

function watchedGroup() {
  const simulation = new Simulation(1);
  const members = new Set<string>();
  const core = {
    memberKind: (_groupId: string, memberId: string) => (members.has(memberId) ? {} : null),
    removeEndedMember: (_groupId: string, memberId: string) => members.delete(memberId),
  };
  const coordinator = { core, decide: (decide) => decide(core) } as unknown as WatchedCoordinator;
  const processes = new MemberProcesses(simulation.node('broker').platform, coordinator);
  const connect = (memberId: string, groupId = 'g', connection = newConnection()) => {
    members.add(memberId);
    processes.noteHeartbeat(groupId, memberId, connection, true);
    return connection;
  };
  const wait = (ms: number) => simulation.complete(new Promise<void>((resolve) => simulation.after(ms, resolve)));
  return { members, processes, connect, wait };
}

test('counts a joining client without a member ID as connected', async () => {
  const { members, processes, connect, wait } = watchedGroup();
  connect('a').close();
  await wait(5_000);
  processes.noteJoining('g', newConnection());
  await wait(1_900);
  expect([...members]).toEqual(['a']);
  await wait(300);
  expect([...members]).toEqual([]);
});

test('counts neither a member that has left nor one of another group as connected', async () => {
  const { members, connect, wait } = watchedGroup();
  connect('left');
  members.delete('left');
  connect('other', 'h');
  connect('a').close();
  await wait(5_000);
  expect([...members]).toEqual(['other', 'a']);
});

test('restarts the grace period if the other member reconnects between two checks', async () => {
  const { members, connect, wait } = watchedGroup();
  const other = connect('other');
  connect('a').close();
  await wait(1_550);
  other.close();
  connect('other');
  await wait(1_900);
  expect([...members]).toEqual(['other', 'a']);
});

test('forgets members that have left, although their connection stays open', () => {
  const { members, processes, connect } = watchedGroup();
  const connection = newConnection();
  for (let index = 0; index < 10_000; index++) {
    connect(`m${index}`, `g${index}`, connection);
    members.clear();
  }
  expect(processes.size).toBeLessThanOrEqual(100);
  expect(connection.closeListeners.size).toBe(processes.size);
  processes.close();
  expect([processes.size, connection.closeListeners.size]).toEqual([0, 0]);
});
