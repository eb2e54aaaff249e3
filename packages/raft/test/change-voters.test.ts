/** Adding, removing and updating voters (KIP-853), on the leader and on the nodes that ask for it. */
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { describe, expect, test } from 'vitest';
import {
  type AddVoterMessage,
  type RaftEffect,
  type RaftResponse,
  type RemoveVoterMessage,
  supportedKraftVersions,
  type VoterChangeMessage,
  votersFromRecord,
} from '../src/index.js';
import { directoryOf, endpointsOf, fetch, keyOf, Node, vote, voterOf } from './one-node.js';

const add = (id: number, more: Partial<AddVoterMessage> = {}): AddVoterMessage => ({
  type: 'addVoter',
  clusterId: 'c',
  voter: keyOf(id),
  endpoints: endpointsOf(id),
  ackWhenCommitted: true,
  ...more,
});
const remove = (id: number): RemoveVoterMessage => ({ type: 'removeVoter', clusterId: null, voter: keyOf(id) });
const update = (id: number, port: number, currentLeaderEpoch = 1): VoterChangeMessage => ({
  type: 'updateVoter',
  clusterId: 'c',
  currentLeaderEpoch,
  voter: { ...voterOf(id), endpoints: [{ name: 'CONTROLLER', host: 'h', port }] },
});

/** Appends what the leader asked for, as a driver does. */
function appendControl(node: Node, effects: readonly RaftEffect[]): readonly RaftEffect[] {
  const append = effects.find((effect) => effect.type === 'append');
  if (append?.type !== 'append') throw new Error('expected control records');
  const baseOffset = node.raft.logEndOffset;
  const event = { type: 'logAppended', baseOffset, endOffset: baseOffset + append.records.length, epoch: append.epoch } as const;
  const control = append.records.reduce((all, record) => {
    if (record.type === 'voters') return { ...all, voters: votersFromRecord(record.record) };
    return record.type === 'kraftVersion' ? { ...all, kraftVersion: record.kraftVersion } : all;
  }, {});
  return [...node.step({ ...event, ...control }), ...node.flush()];
}

const request = (node: Node, message: VoterChangeMessage): readonly RaftEffect[] =>
  node.step({ type: 'request', token: 7, request: message });
const responses = (effects: readonly RaftEffect[]): RaftResponse[] =>
  effects.flatMap((effect) => (effect.type === 'respond' && effect.token === 7 ? [effect.response] : []));
const fetched = (node: Node, id: number): readonly RaftEffect[] =>
  node.step({
    type: 'request',
    token: 90 + id,
    request: fetch(id, node.raft.logEndOffset, node.raft.epoch, { currentLeaderEpoch: node.raft.epoch }),
  });
const voterIds = (node: Node): number[] => node.raft.voters.map(({ id }) => id);

/** A leader of three that has committed its first records. */
function leader(options: ConstructorParameters<typeof Node>[1] = {}): Node {
  const node = new Node(3, options);
  appendControl(node, node.elect());
  fetched(node, 2);
  fetched(node, 3);
  return node;
}

describe('a leader', () => {
  test('adds a node that has the whole log, and responds when the new majority has committed it', () => {
    const node = leader();
    fetched(node, 4);
    expect(request(node, add(4))).toEqual([{ type: 'describeVoter', voter: keyOf(4), endpoints: endpointsOf(4) }]);
    const described = node.step({ type: 'voterDescribed', voter: keyOf(4), supported: supportedKraftVersions });
    expect(responses(described)).toEqual([]);
    expect(responses(appendControl(node, described))).toEqual([]);
    expect(voterIds(node)).toEqual([1, 2, 3, 4]);
    // Two of four are not enough.
    expect(responses(fetched(node, 2))).toEqual([]);
    expect(responses(fetched(node, 4))).toMatchObject([{ type: 'addVoter', errorCode: 0, errorMessage: null }]);
  });

  test('responds before the commit if the request says so', () => {
    const node = leader();
    fetched(node, 4);
    request(node, add(4, { ackWhenCommitted: false }));
    const described = node.step({ type: 'voterDescribed', voter: keyOf(4), supported: supportedKraftVersions });
    expect(responses(described)).toMatchObject([{ errorCode: 0 }]);
    appendControl(node, described);
    expect(responses(request(node, remove(2)))).toMatchObject([{ errorCode: ErrorCode.REQUEST_TIMED_OUT }]);
  });

  test.each<[string, { minKraftVersion: number; maxKraftVersion: number } | null, boolean, number]>([
    ['does not respond', null, true, ErrorCode.REQUEST_TIMED_OUT],
    ['is too old', { minKraftVersion: 0, maxKraftVersion: 0 }, true, ErrorCode.INVALID_REQUEST],
    ['has not fetched the log', supportedKraftVersions, false, ErrorCode.REQUEST_TIMED_OUT],
  ])('does not add a node that %s', (_name, supported, hasFetched, errorCode) => {
    const node = leader();
    if (hasFetched) fetched(node, 4);
    request(node, add(4));
    expect(responses(node.step({ type: 'voterDescribed', voter: keyOf(4), supported }))).toMatchObject([{ errorCode }]);
    expect(voterIds(node)).toEqual([1, 2, 3]);
  });

  test.each<[string, VoterChangeMessage, number]>([
    ['a request for another cluster', add(4, { clusterId: 'x' }), ErrorCode.INCONSISTENT_CLUSTER_ID],
    ['an ID that is a voter already', add(2, { voter: { id: 2, directoryId: directoryOf(9) } }), ErrorCode.DUPLICATE_VOTER],
    ['a node without the controller listener', add(4, { endpoints: [] }), ErrorCode.INVALID_REQUEST],
    ['a node without a directory ID', add(4, { voter: { id: 4, directoryId: ZERO_UUID } }), ErrorCode.INVALID_REQUEST],
    ['a negative ID', add(-1), ErrorCode.INVALID_REQUEST],
    ['to remove a negative ID', remove(-1), ErrorCode.INVALID_REQUEST],
    ['to remove a node that is no voter', remove(4), ErrorCode.VOTER_NOT_FOUND],
    [
      'to remove a voter with another directory',
      { ...remove(2), voter: { id: 2, directoryId: directoryOf(9) } } as RemoveVoterMessage,
      ErrorCode.VOTER_NOT_FOUND,
    ],
    ['an update from an old epoch', update(2, 1, 0), ErrorCode.FENCED_LEADER_EPOCH],
  ])('refuses %s', (_name, message, errorCode) => {
    const node = leader();
    expect(responses(request(node, message))).toMatchObject([{ errorCode, errorMessage: expect.stringMatching(/\.$/) }]);
    expect(voterIds(node)).toEqual([1, 2, 3]);
  });

  test('changes nothing before it has committed a record of its own epoch', () => {
    const log = { logStartOffset: 0, logEndOffset: 5, epochs: [{ epoch: 1, startOffset: 0 }], snapshots: [] };
    const node = new Node(3, { log, quorumState: { leaderEpoch: 1, leaderId: 2, voted: null } });
    node.step({ type: 'start' });
    node.tick();
    const elected = node.elect();
    appendControl(node, elected);
    expect(responses(request(node, remove(3)))).toMatchObject([{ errorCode: ErrorCode.REQUEST_TIMED_OUT }]);
    fetched(node, 2);
    expect(responses(request(node, remove(3)))).toEqual([]);
  });

  test('makes one change at a time', () => {
    const node = leader();
    appendControl(node, request(node, remove(3)));
    expect(voterIds(node)).toEqual([1, 2]);
    expect(responses(request(node, remove(2)))).toMatchObject([{ errorCode: ErrorCode.REQUEST_TIMED_OUT }]);
    // The first request gives up, but its record can still be committed.
    node.now += 2000;
    fetched(node, 9);
    expect(node.raft.role).toMatchObject({ name: 'leader', voterChange: null });
    expect(responses(request(node, remove(2)))).toMatchObject([{ errorCode: ErrorCode.REQUEST_TIMED_OUT }]);
    fetched(node, 2);
    expect(responses(request(node, remove(2)))).toEqual([]);
  });

  test('resigns after its own removal is committed, and names the others as successors', () => {
    const node = leader();
    expect(responses(appendControl(node, request(node, remove(1))))).toEqual([]);
    fetched(node, 2);
    expect(node.raft.isLeader).toBe(true);
    const effects = fetched(node, 3);
    expect(responses(effects)).toMatchObject([{ errorCode: 0 }]);
    expect(node.raft.isLeader).toBe(false);
    expect(effects.filter((effect) => effect.type === 'send')).toMatchObject([
      { to: 2, request: { type: 'endQuorumEpoch', preferredCandidates: [keyOf(2), keyOf(3)] } },
      { to: 3 },
    ]);
  });

  test('does not remove the last voter', () => {
    const node = new Node(1);
    appendControl(node, node.step({ type: 'start' }));
    expect(responses(request(node, remove(1)))).toMatchObject([{ errorCode: ErrorCode.INVALID_REQUEST }]);
  });

  test('counts a node with a new disk as an observer, not as the voter that it was', () => {
    const node = leader();
    node.append(1);
    node.flush();
    const replaced = fetch(2, node.raft.logEndOffset, 1, { replica: { id: 2, directoryId: directoryOf(9) } });
    node.step({ type: 'request', token: 50, request: replaced });
    expect(node.raft.highWatermark).toBe(node.raft.logEndOffset - 1);
    fetched(node, 2);
    expect(node.raft.highWatermark).toBe(node.raft.logEndOffset);
  });

  test('writes new listeners of a voter to the log, and responds at once', () => {
    const node = leader();
    const effects = request(node, update(2, 7777));
    expect(responses(effects)).toMatchObject([{ type: 'updateVoter', errorCode: 0 }]);
    appendControl(node, effects);
    expect(node.raft.voters[1]?.endpoints).toEqual([{ name: 'CONTROLLER', host: 'h', port: 7777 }]);
  });
});

test('kraft.version 1 needs a report of every voter, and writes the reported voters to the log', () => {
  const voters = [1, 2, 3].map((id) => ({ ...voterOf(id), directoryId: ZERO_UUID, maxKraftVersion: 0 }));
  const node = leader({ voterHistory: [{ offset: -1, voters, kraftVersion: 0 }] });
  expect(responses(request(node, remove(2)))).toMatchObject([{ errorCode: ErrorCode.UNSUPPORTED_VERSION }]);
  request(node, update(2, 9002));
  expect(node.raft.kraftVersionProblem(1)).toContain('kraft.version 1: 3.');
  expect(responses(request(node, update(3, 9003)))).toMatchObject([{ errorCode: 0 }]);
  expect(node.raft.kraftVersionProblem(1)).toBeNull();
  appendControl(node, node.step({ type: 'upgradeKraftVersion', kraftVersion: 1 }));
  expect([node.raft.kraftVersion, node.raft.voters]).toEqual([1, [1, 2, 3].map(voterOf)]);
  expect(node.raft.kraftVersionProblem(0)).toContain('downgraded');
});

describe('a follower', () => {
  const redirect = { errorCode: 0, leaderId: 2, leaderEpoch: 3, highWatermark: 0, divergingEpoch: null, snapshotId: null, readFrom: null };
  const sentBy = (effects: readonly RaftEffect[], type: string) =>
    effects.flatMap((effect) => (effect.type === 'send' && effect.request.type === type ? [effect] : []));

  function following(options: ConstructorParameters<typeof Node>[1] = {}): { node: Node; effects: readonly RaftEffect[] } {
    const node = new Node(3, { quorumState: { leaderEpoch: 3, leaderId: 2, voted: null }, ...options });
    const [sent] = sentBy(node.step({ type: 'start' }), 'fetch');
    const response: RaftResponse = { type: 'fetch', ...redirect, records: new Uint8Array(0) };
    return { node, effects: node.step({ type: 'response', from: 2, request: sent!.request, response }) };
  }

  test('goes back to the earlier voters when their change is truncated', () => {
    const { node, effects } = following();
    node.step({ type: 'logAppended', baseOffset: 0, endOffset: 1, epoch: 1 });
    node.step({ type: 'logAppended', baseOffset: 1, endOffset: 2, epoch: 2, voters: [voterOf(1)] });
    expect(voterIds(node)).toEqual([1]);
    const [sent] = sentBy(effects, 'fetch');
    const response: RaftResponse = { type: 'fetch', ...redirect, divergingEpoch: { epoch: 1, endOffset: 1 }, records: new Uint8Array(0) };
    node.step({ type: 'response', from: 2, request: sent!.request, response });
    expect(voterIds(node)).toEqual([1, 2, 3]);
  });

  test('reports its listeners if the log has others', () => {
    expect(sentBy(following().effects, 'updateVoter')).toEqual([]);
    const { effects } = following({ endpoints: endpointsOf(8) });
    expect(sentBy(effects, 'updateVoter')).toMatchObject([{ to: 2, request: { voter: { ...keyOf(1), endpoints: endpointsOf(8) } } }]);
  });

  test('joins by itself if auto-join is on, after it has removed the voter that it was', () => {
    expect(
      following({ id: 9, endpoints: endpointsOf(9) }).effects.some(
        (effect) => effect.type === 'send' && effect.request.type === 'addVoter',
      ),
    ).toBe(false);
    const joining = following({ id: 9, autoJoin: true });
    expect(sentBy(joining.effects, 'addVoter')).toMatchObject([{ to: 2, request: { voter: keyOf(9), ackWhenCommitted: false } }]);
    const replaced = following({ autoJoin: true, node: { id: 1, directoryId: directoryOf(9) } });
    expect(sentBy(replaced.effects, 'removeVoter')).toMatchObject([{ to: 2, request: { voter: keyOf(1) } }]);
  });

  test('does not accept a second leader in one epoch', () => {
    const { node } = following();
    const begin = { type: 'beginQuorumEpoch', clusterId: null, voter: keyOf(1), leaderId: 3, leaderEpoch: 3 } as const;
    expect(node.handle(begin)).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST, leaderId: 2 });
    expect(node.handle({ ...begin, leaderId: 2 })).toMatchObject({ errorCode: 0 });
    expect(node.raft.leaderId).toBe(2);
  });

  test('asks another node if the leader does not respond', () => {
    const { node, effects } = following();
    const [sent] = sentBy(effects, 'fetch');
    node.step({ type: 'noResponse', from: 2, request: sent!.request });
    expect(sentBy(node.tick(), 'fetch')).toMatchObject([{ to: 3, request: { maxWaitMs: 0 } }]);
  });
});

test('an observer without voters finds the quorum through the bootstrap servers', () => {
  const node = new Node(0, { id: 9, bootstrapServers: 1 });
  expect(node.step({ type: 'start' })).toMatchObject([{ type: 'send', to: -2, request: { type: 'fetch' } }]);
});

test('an election goes on without pre-votes if a voter does not know them', () => {
  const node = new Node(3);
  node.step({ type: 'start' });
  const sent = node.tick().find((effect) => effect.type === 'send');
  if (sent?.type !== 'send') throw new Error('expected a vote request');
  const response = { type: 'vote', errorCode: ErrorCode.UNSUPPORTED_VERSION, leaderId: -1, leaderEpoch: -1, voteGranted: false } as const;
  node.step({ type: 'response', from: 2, request: sent.request, response });
  expect([node.raft.role.name, node.raft.epoch]).toEqual(['candidate', 1]);
});

test('requests without a cluster ID are accepted', () => {
  const node = new Node(3);
  node.step({ type: 'start' });
  expect(node.handle(vote(2, 1, { clusterId: null }))).toMatchObject({ voteGranted: true });
});

test('a leader that stops repeats EndQuorumEpoch, and has left when every voter has responded or is gone', () => {
  const node = leader();
  const [toSecond, toThird] = node.step({ type: 'shutdown' }).filter((effect) => effect.type === 'send');
  const response: RaftResponse = { type: 'endQuorumEpoch', errorCode: 0, leaderId: -1, leaderEpoch: 1 };
  node.step({ type: 'response', from: 2, request: toSecond!.request, response });
  for (let attempt = 1; attempt <= 3; attempt++) {
    expect(node.raft.hasLeft).toBe(false);
    node.step({ type: 'noResponse', from: 3, request: toThird!.request });
    if (attempt < 3) expect(node.tick()).toMatchObject([{ to: 3, request: { type: 'endQuorumEpoch' } }]);
  }
  expect([node.raft.hasLeft, node.deadline]).toEqual([true, Infinity]);
});

test.each([
  ['stands for election, without its own vote', endpointsOf(1), 'prospective'],
  ['only observes if it is a broker now', [], 'unattached'],
])('a node whose removal may not be committed %s', (_what, endpoints, name) => {
  const voterHistory = [
    { offset: 0, voters: [voterOf(1), voterOf(2)], kraftVersion: 1 },
    { offset: 5, voters: [voterOf(2)], kraftVersion: 1 },
  ];
  const log = { logStartOffset: 0, logEndOffset: 6, epochs: [{ epoch: 1, startOffset: 0 }], snapshots: [] };
  const node = new Node(2, { voterHistory, log, endpoints });
  node.step({ type: 'start' });
  node.now += 2000;
  node.step({ type: 'tick' });
  expect([node.raft.role.name, node.raft.epoch]).toEqual([name, 1]);
});
