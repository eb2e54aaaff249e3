import { encodeMetadataRecord, metadataRecord } from '@millrace/metadata';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { METADATA_TOPIC_ID, RecordBatchBuilder, ZERO_UUID } from '@millrace/protocol/internal';
import { defaultTimeouts, type RaftRequest, staticVoters } from '@millrace/raft';
import { defaultLogConfig, type Log, METADATA_TOPIC, openLog } from '@millrace/storage';
import { expect, test } from 'vitest';
import { CommittedOffset } from '../../src/quorum/committed-offset.js';
import { MetadataQuorum, type QuorumListener } from '../../src/quorum/metadata-quorum.js';
import { MetadataStore } from '../../src/quorum/metadata-store.js';
import type { QuorumPeers } from '../../src/quorum/quorum-peers.js';

const directory = `/data/${METADATA_TOPIC}-0`;
const timeouts = { ...defaultTimeouts, electionTimeoutMs: 60_000 };

/** Voter 1 of two. `send` is the network to the other one. */
class Node {
  readonly platform = { ...nodePlatform({ log: { level: 'silent' } }), files: memoryFiles() };
  readonly store = new MetadataStore(this.platform.files, '/data', directory);
  readonly failures: string[] = [];

  openLog(): Promise<Log> {
    return openLog(this.platform, {
      directory,
      topic: METADATA_TOPIC,
      partition: 0,
      topicId: METADATA_TOPIC_ID,
      config: { ...defaultLogConfig },
      wasClosed: false,
      recoveryPoint: 0,
      logStartOffset: 0,
      highWatermark: 0,
    });
  }

  quorum(log: Log, send: (request: RaftRequest) => void = () => {}): MetadataQuorum {
    const peers = {
      ownEndpoints: [],
      learnVoters: () => {},
      close: () => {},
      send(_to: number, request: RaftRequest) {
        send(request);
        return new Promise(() => {});
      },
    } as unknown as QuorumPeers;
    const listener = {
      publish: () => null,
      committed: () => {},
      leaderChanged: () => {},
      failed: (what: string) => this.failures.push(what),
    } as unknown as QuorumListener;
    const options = {
      nodeId: 1,
      committed: new CommittedOffset(this.platform, directory),
      clusterId: 'cluster',
      directoryId: ZERO_UUID,
      staticVoters: staticVoters([1, 2].map((id) => ({ id, endpoints: [] }))),
      listenerName: 'CONTROLLER',
      bootstrapServers: 0,
      autoJoin: false,
      hasFastFailover: true,
      timeouts,
      fetchMaxBytes: 1000,
      fetchSnapshotMaxBytes: 1000,
      snapshotBytes: 1000,
      snapshotIntervalMs: 0,
      retentionBytes: 0,
      retentionMs: 0,
    };
    return new MetadataQuorum(this.platform, log, this.store, peers, options, listener);
  }
}

test('a voter syncs the records that it finds after a crash before its leader counts them', async () => {
  const node = new Node();
  const before = await node.openLog();
  const batch = new RecordBatchBuilder({});
  batch.append(0, null, encodeMetadataRecord(metadataRecord('NoOpRecord', 0, {})));
  before.append(batch.build().slice(), { leaderEpoch: 1, origin: 'raft', now: 0 });
  await before.whenWritten(1);
  before.abandon();

  const log = await node.openLog();
  await node.store.writeQuorumState({ leaderEpoch: 1, leaderId: 2, voted: null }, 0, [1, 2]);
  const told: { fetchOffset: number; flushedOffset: number }[] = [];
  const quorum = node.quorum(log, (request) => {
    if (request.type === 'fetch') told.push({ fetchOffset: request.fetchOffset, flushedOffset: log.flushedOffset });
  });
  await quorum.start();
  expect(told).toEqual([{ fetchOffset: 1, flushedOffset: 1 }]);
  await quorum.stop();
});

const voteRequest: RaftRequest = {
  type: 'vote',
  clusterId: null,
  voter: { id: 1, directoryId: ZERO_UUID },
  candidate: { id: 2, directoryId: ZERO_UUID },
  candidateEpoch: 1,
  lastEpoch: 0,
  logEndOffset: 0,
  preVote: false,
};

test('a voter that cannot store its vote does not grant it when the candidate repeats the request', async () => {
  const node = new Node();
  const quorum = node.quorum(await node.openLog());
  await quorum.start();
  node.store.writeQuorumState = () => Promise.reject(new Error('EIO'));
  void quorum.handle(voteRequest);
  await expect.poll(() => node.failures).toHaveLength(1);
  expect((await quorum.handle(voteRequest)).response).toMatchObject({ type: 'vote', voteGranted: false });
  await quorum.stop();
});

test('a voter answers nothing while its vote is on the way to the disk', async () => {
  const node = new Node();
  const quorum = node.quorum(await node.openLog());
  await quorum.start();
  const write = node.store.writeQuorumState.bind(node.store);
  node.store.writeQuorumState = async (...args) => {
    await new Promise((resolve) => setImmediate(resolve));
    await write(...args);
  };
  const ask = async () => {
    const { response } = await quorum.handle(voteRequest);
    return { response, storedVote: node.store.readQuorumState().voted?.id };
  };
  const granted = { response: { voteGranted: true }, storedVote: 2 };
  expect(await Promise.all([ask(), ask()])).toMatchObject([granted, granted]);
  await quorum.stop();
});
