import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import {
  defaultTimeouts,
  describeQuorum,
  type FetchMessage,
  initialQuorumState,
  type LogState,
  type RaftResponse,
  type VoteMessage,
  votersToRecord,
} from '../src/index.js';
import { directoryOf, empty, fetch, keyOf, Node, typesOf, vote } from './one-node.js';

describe('a single voter', () => {
  test('becomes leader at once, and stores that before it appends the first batch', () => {
    const node = new Node(1);
    const effects = node.step({ type: 'start' });
    const key = { voterId: 1 };
    expect(effects).toEqual([
      { type: 'persistQuorumState', state: { leaderEpoch: 1, leaderId: -1, voted: keyOf(1) } },
      { type: 'persistQuorumState', state: { leaderEpoch: 1, leaderId: 1, voted: null } },
      { type: 'leaderChanged', leaderId: 1, epoch: 1 },
      { type: 'becameLeader', epoch: 1, epochStartOffset: 0 },
      {
        type: 'append',
        epoch: 1,
        records: [
          { type: 'leaderChange', message: { version: 0, leaderId: 1, voters: [key], grantingVoters: [key] } },
          { type: 'kraftVersion', kraftVersion: 1 },
          { type: 'voters', record: votersToRecord(node.raft.voters) },
        ],
      },
    ]);
    expect(node.deadline).toBe(Infinity);
  });

  test('commits only flushed records', () => {
    const node = new Node(1);
    node.step({ type: 'start' });
    expect(node.append(3)).toEqual([]);
    expect(node.flush()).toEqual([{ type: 'highWatermark', offset: 3 }]);
    node.append(1);
    node.append(1);
    expect(node.step({ type: 'logFlushed', offset: 4 })).toEqual([{ type: 'highWatermark', offset: 4 }]);
  });

  test('starts a new epoch after a restart', () => {
    const log: LogState = { logStartOffset: 0, logEndOffset: 187, epochs: [{ epoch: 1, startOffset: 0 }], snapshots: [] };
    const node = new Node(1, { quorumState: { leaderEpoch: 1, leaderId: 1, voted: null }, log });
    const append = node.step({ type: 'start' }).find((effect) => effect.type === 'append');
    expect(append).toMatchObject({ epoch: 2, records: [{ type: 'leaderChange' }] });
    // Older records are committed together with the first one of the new epoch.
    expect(node.raft.highWatermark).toBe(-1);
    node.append(1);
    expect(node.flush()).toEqual([{ type: 'highWatermark', offset: 188 }]);
  });

  test.each([
    ['missing', initialQuorumState],
    ['older than the log', { leaderEpoch: 2, leaderId: 1, voted: null }],
  ])('never uses an epoch of its log again, even if quorum-state is %s', (_, quorumState) => {
    const log: LogState = { logStartOffset: 0, logEndOffset: 9, epochs: [{ epoch: 5, startOffset: 0 }], snapshots: [] };
    const node = new Node(1, { quorumState, log });
    node.step({ type: 'start' });
    expect([node.raft.isLeader, node.raft.epoch]).toEqual([true, 6]);
  });

  test('resigns at a shutdown', () => {
    const node = new Node(1);
    node.step({ type: 'start' });
    expect(typesOf(node.step({ type: 'shutdown' }))).toEqual(['resigned', 'leaderChanged']);
    expect(node.deadline).toBe(Infinity);
  });
});

describe('votes', () => {
  test('are granted once per epoch, and stored before the response', () => {
    const node = new Node(3);
    node.step({ type: 'start' });
    const effects = node.step({ type: 'request', token: 1, request: vote(2, 1) });
    expect(typesOf(effects)).toEqual(['persistQuorumState', 'persistQuorumState', 'respond']);
    expect(effects[1]).toMatchObject({ state: { leaderEpoch: 1, voted: keyOf(2) } });
    expect(node.handle(vote(3, 1))).toMatchObject({ voteGranted: false });
    expect(node.handle(vote(2, 1))).toMatchObject({ voteGranted: true });
    const again = new Node(3, { quorumState: node.raft.quorumState });
    again.step({ type: 'start' });
    expect(again.handle(vote(3, 1))).toMatchObject({ voteGranted: false });
  });

  test('are not granted to a candidate whose log is behind', () => {
    const log: LogState = {
      logStartOffset: 0,
      logEndOffset: 10,
      epochs: [
        { epoch: 1, startOffset: 0 },
        { epoch: 2, startOffset: 8 },
      ],
      snapshots: [],
    };
    const granted = (lastEpoch: number, logEndOffset: number): boolean => {
      const node = new Node(3, { log, quorumState: { leaderEpoch: 4, leaderId: -1, voted: null } });
      node.step({ type: 'start' });
      const response = node.handle(vote(2, 5, { lastEpoch, logEndOffset }));
      return response?.type === 'vote' && response.voteGranted;
    };
    expect([granted(1, 99), granted(2, 9), granted(2, 10), granted(3, 1)]).toEqual([false, false, true, true]);
  });

  test.each<[string, Partial<VoteMessage>, number]>([
    ['from another cluster', { clusterId: 'x' }, ErrorCode.INCONSISTENT_CLUSTER_ID],
    ['meant for another voter', { voter: keyOf(2) }, ErrorCode.INVALID_VOTER_KEY],
    ['from an old epoch', { candidateEpoch: 3 }, ErrorCode.FENCED_LEADER_EPOCH],
    ['inconsistent: its log has a later epoch', { lastEpoch: 5 }, ErrorCode.INVALID_REQUEST],
  ])('are refused if the request is %s', (_name, change, errorCode) => {
    const node = new Node(3, { quorumState: { leaderEpoch: 4, leaderId: -1, voted: null } });
    node.step({ type: 'start' });
    expect(node.handle(vote(2, 5, change))).toMatchObject({ errorCode, voteGranted: false });
  });

  test('are refused by a follower that has fetched from its leader', () => {
    const node = new Node(3, { id: 1 });
    node.step({ type: 'start' });
    const begun = node.step({
      type: 'request',
      token: 1,
      request: { type: 'beginQuorumEpoch', clusterId: 'c', voter: keyOf(1), leaderId: 2, leaderEpoch: 1 },
    });
    expect(node.handle(vote(3, 1, { preVote: true }))).toMatchObject({ voteGranted: true });
    const sent = begun.find((effect) => effect.type === 'send');
    if (sent?.type !== 'send' || sent.request.type !== 'fetch') throw new Error('expected a fetch');
    const response: RaftResponse = {
      type: 'fetch',
      errorCode: 0,
      leaderId: 2,
      leaderEpoch: 1,
      highWatermark: 0,
      divergingEpoch: null,
      snapshotId: null,
      readFrom: null,
      records: new Uint8Array(0),
    };
    node.step({ type: 'response', from: 2, request: sent.request, response });
    expect(node.handle(vote(3, 1, { preVote: true }))).toMatchObject({ voteGranted: false });
    expect(node.handle(vote(3, 1))).toMatchObject({ voteGranted: false });
  });

  test('start with pre-votes, which are not stored', () => {
    const node = new Node(3);
    node.step({ type: 'start' });
    const sent = node.tick();
    expect(typesOf(sent)).toEqual(['send', 'send']);
    expect(sent[0]).toMatchObject({ request: { type: 'vote', preVote: true, candidateEpoch: 0 } });
    expect(node.raft.role.name).toBe('prospective');
  });
});

describe('a leader of three', () => {
  test('commits what a majority has on disk, including a record of its own epoch', () => {
    const node = new Node(3, {
      log: { logStartOffset: 0, logEndOffset: 5, epochs: [{ epoch: 1, startOffset: 0 }], snapshots: [] },
      quorumState: { leaderEpoch: 1, leaderId: -1, voted: null },
    });
    expect(typesOf(node.elect())).toContain('becameLeader');
    node.append(1);
    node.flush();
    const at = { currentLeaderEpoch: 2 };
    // A majority has all records of the old epoch, but none of the new one (Raft, figure 8).
    node.step({ type: 'request', token: 91, request: fetch(2, 5, 1, at) });
    expect(node.raft.highWatermark).toBe(-1);
    node.step({ type: 'request', token: 92, request: fetch(2, 6, 2, at) });
    expect(node.raft.highWatermark).toBe(6);
  });

  test('returns the diverging epoch, and responds to a waiting fetch after an append', () => {
    const node = new Node(3);
    node.elect();
    node.append(4);
    expect(node.handle(fetch(2, 9, 0))).toMatchObject({ divergingEpoch: { epoch: 0, endOffset: 0 } });
    expect(node.handle(fetch(2, 4, 1))).toBeUndefined();
    expect(node.append(1)).toMatchObject([{ type: 'respond', response: { readFrom: 4, errorCode: 0 } }]);
    expect(node.handle(fetch(2, 5, 1, { currentLeaderEpoch: 0 }))).toMatchObject({ errorCode: ErrorCode.FENCED_LEADER_EPOCH });
    expect(node.handle(fetch(2, 5, 1, { currentLeaderEpoch: 2 }))).toMatchObject({ errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH });
  });

  test('returns a snapshot ID if its log no longer has the records', () => {
    const node = new Node(3);
    node.elect();
    node.append(10);
    const id = { endOffset: 6, epoch: 1 };
    node.step({ type: 'snapshotCreated', id });
    node.step({ type: 'logStartMoved', offset: 6 });
    expect(node.handle(fetch(2, 0, 0))).toMatchObject({ snapshotId: id });
    expect(node.handle(fetch(2, 5, 1))).toMatchObject({ snapshotId: id });
    expect(node.handle(fetch(2, 6, 1))).toMatchObject({ snapshotId: null, readFrom: 6 });
    const fetchSnapshot = (snapshotId: typeof id) =>
      node.handle({ type: 'fetchSnapshot', clusterId: 'c', replica: keyOf(2), snapshotId, position: 0, currentLeaderEpoch: 1 });
    expect(fetchSnapshot(id)).toMatchObject({ errorCode: 0 });
    expect(fetchSnapshot({ endOffset: 5, epoch: 1 })).toMatchObject({ errorCode: ErrorCode.SNAPSHOT_NOT_FOUND });
  });

  test('resigns without a majority, and after a higher epoch', () => {
    const silent = new Node(3);
    silent.elect();
    const until = silent.now + 3000;
    const seen: string[] = [];
    while (silent.now < until) seen.push(...typesOf(silent.tick()));
    expect(seen).toContain('resigned');
    const fenced = new Node(3);
    fenced.elect();
    expect(typesOf(fenced.step({ type: 'request', token: 9, request: vote(3, 7) }))[0]).toBe('resigned');
    expect([fenced.raft.epoch, fenced.raft.isLeader]).toEqual([7, false]);
  });

  test('describes the quorum with all replicas', () => {
    const node = new Node(3);
    node.elect();
    node.append(2);
    node.flush();
    node.handle(fetch(2, 2, 1));
    node.handle(fetch(7, 1, 1));
    const { topics, nodes } = describeQuorum(
      node.raft,
      { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] },
      2,
      node.now,
      1_000_000,
    );
    const now = node.now + 1_000_000;
    const state = (id: number, logEndOffset: number, fetched: number, caughtUp: number) => ({
      replicaId: id,
      replicaDirectoryId: directoryOf(id),
      logEndOffset,
      lastFetchTimestamp: fetched,
      lastCaughtUpTimestamp: caughtUp,
    });
    expect(topics[0]?.partitions[0]).toEqual({
      partitionIndex: 0,
      errorCode: 0,
      errorMessage: '',
      leaderId: 1,
      leaderEpoch: 1,
      highWatermark: 2,
      currentVoters: [state(1, 2, now, now), state(2, 2, now, now), state(3, -1, -1, -1)],
      observers: [state(7, 1, now, -1)],
    });
    expect(nodes?.map((one) => one.nodeId)).toEqual([1, 2, 3]);
  });

  test('responds with NOT_LEADER_OR_FOLLOWER to DescribeQuorum while the node loads its log', () => {
    const request = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };
    expect(describeQuorum(null, request, 2, 0, 0)).toMatchObject({ topics: [{ partitions: [{ errorCode: 6 }] }], nodes: [] });
  });

  test('refuses to describe other partitions', () => {
    const node = new Node(3);
    node.elect();
    const metadata = { topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] };
    const response = describeQuorum(
      node.raft,
      { topics: [metadata, { topicName: 'x', partitions: [{ partitionIndex: 0 }] }] },
      2,
      node.now,
      0,
    );
    expect(response.topics.map(({ partitions }) => partitions[0]?.errorCode)).toEqual([3, 3]);
    expect(response.nodes).toEqual([]);
  });
});

describe('a follower', () => {
  const following = (log: LogState = empty): { node: Node; request: FetchMessage } => {
    const node = new Node(3, { log, quorumState: { leaderEpoch: 3, leaderId: 2, voted: null } });
    const sent = node.step({ type: 'start' }).find((effect) => effect.type === 'send');
    if (sent?.type !== 'send' || sent.request.type !== 'fetch') throw new Error('expected a fetch');
    return { node, request: sent.request };
  };
  const response = (more: Partial<Extract<RaftResponse, { type: 'fetch' }>>): RaftResponse => ({
    type: 'fetch',
    errorCode: 0,
    leaderId: 2,
    leaderEpoch: 3,
    highWatermark: 0,
    divergingEpoch: null,
    snapshotId: null,
    readFrom: null,
    records: new Uint8Array(0),
    ...more,
  });

  test('sends the next fetch only after its records are on disk', () => {
    const { node, request } = following();
    const records = Uint8Array.of(1, 2, 3);
    expect(node.step({ type: 'response', from: 2, request, response: response({ records, highWatermark: 9 }) })).toEqual([
      { type: 'appendFetched', records },
    ]);
    expect(node.append(4, 3)).toEqual([]);
    const effects = node.flush();
    expect(effects[0]).toEqual({ type: 'highWatermark', offset: 4 });
    expect(effects[1]).toMatchObject({ type: 'send', to: 2, request: { fetchOffset: 4, lastFetchedEpoch: 3, highWatermark: 4 } });
  });

  test('truncates its log to where both logs agree', () => {
    const log: LogState = {
      logStartOffset: 0,
      logEndOffset: 10,
      epochs: [
        { epoch: 1, startOffset: 0 },
        { epoch: 2, startOffset: 6 },
      ],
      snapshots: [],
    };
    const { node, request } = following(log);
    const effects = node.step({ type: 'response', from: 2, request, response: response({ divergingEpoch: { epoch: 1, endOffset: 8 } }) });
    expect(effects).toMatchObject([
      { type: 'truncate', offset: 6 },
      { type: 'send', request: { fetchOffset: 6, lastFetchedEpoch: 1 } },
    ]);
  });

  test('fetches a snapshot in pieces and continues after it', () => {
    const { node, request } = following();
    const id = { endOffset: 50, epoch: 2 };
    let effects = node.step({ type: 'response', from: 2, request, response: response({ snapshotId: id }) });
    for (const [position, last] of [
      [0, false],
      [4, true],
    ] as const) {
      const sent = effects.find((effect) => effect.type === 'send');
      if (sent?.type !== 'send') throw new Error('expected a snapshot fetch');
      expect(sent.request).toMatchObject({ type: 'fetchSnapshot', snapshotId: id, position });
      const piece: RaftResponse = {
        type: 'fetchSnapshot',
        errorCode: 0,
        leaderId: 2,
        leaderEpoch: 3,
        snapshotId: id,
        position,
        size: 8,
        bytes: new Uint8Array(4),
      };
      effects = node.step({ type: 'response', from: 2, request: sent.request, response: piece });
      expect(effects[0]).toMatchObject({ type: 'writeSnapshot', id, position, last });
    }
    const installed = node.step({ type: 'snapshotInstalled', id, voters: node.raft.voters, kraftVersion: 1 });
    expect(installed).toMatchObject([
      { type: 'highWatermark', offset: 50 },
      { type: 'send', request: { type: 'fetch', fetchOffset: 50, lastFetchedEpoch: 2 } },
    ]);
  });

  test('retries a failed fetch, and starts an election if the leader does not respond', () => {
    const { node, request } = following();
    node.step({ type: 'noResponse', from: 2, request });
    expect(node.deadline).toBe(node.now + defaultTimeouts.retryBackoffMs);
    expect(node.tick()).toMatchObject([{ type: 'send', request: { type: 'fetch' } }]);
    node.tick();
    expect(node.raft.role.name).toBe('prospective');
  });

  test('starts an election at once if its resigning leader prefers it', () => {
    const { node } = following();
    const request = {
      type: 'endQuorumEpoch',
      clusterId: 'c',
      leaderId: 2,
      leaderEpoch: 3,
      preferredCandidates: [keyOf(1), keyOf(3)],
    } as const;
    node.step({ type: 'request', token: 5, request });
    expect(node.raft.role.name).toBe('prospective');
  });
});

test('an observer learns the leader from any voter, and follows it', () => {
  const node = new Node(3, { id: 9 });
  const sent = node.step({ type: 'start' })[0];
  if (sent?.type !== 'send') throw new Error('expected a fetch');
  expect(sent).toMatchObject({ to: 1, request: { type: 'fetch' } });
  const redirect: RaftResponse = {
    type: 'fetch',
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    leaderId: 3,
    leaderEpoch: 6,
    highWatermark: -1,
    divergingEpoch: null,
    snapshotId: null,
    readFrom: null,
    records: new Uint8Array(0),
  };
  const effects = node.step({ type: 'response', from: 1, request: sent.request, response: redirect });
  expect(effects).toMatchObject([
    { type: 'persistQuorumState', state: { leaderEpoch: 6, leaderId: 3 } },
    { type: 'leaderChanged' },
    { type: 'send', to: 3 },
  ]);
});
