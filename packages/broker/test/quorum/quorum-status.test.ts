/** What the metrics say about the last change of the voters. */
import { ZERO_UUID } from '@millrace/protocol/internal';
import { defaultTimeouts, initialQuorumState, Raft, staticVoters } from '@millrace/raft';
import { expect, test } from 'vitest';
import { quorumStatus } from '../../src/quorum/quorum-status.js';

const self = { id: 1, directoryId: ZERO_UUID };
const votersOf = (...ids: number[]) => staticVoters(ids.map((id) => ({ id, endpoints: [] })));

test.each([0, 5])('a change of the voters at offset %i is uncommitted until the high watermark has passed it', (offset) => {
  const raft = new Raft({
    node: self,
    clusterId: 'cluster',
    endpoints: [],
    listenerName: 'CONTROLLER',
    voterHistory: [
      { offset: -1, voters: votersOf(1, 2), kraftVersion: 1 },
      { offset, voters: votersOf(1, 2, 3), kraftVersion: 1 },
    ],
    bootstrapServers: 0,
    autoJoin: false,
    quorumState: initialQuorumState,
    log: { logStartOffset: 0, logEndOffset: offset + 1, epochs: [], snapshots: [] },
    timeouts: defaultTimeouts,
    random: { below: () => 0 },
  });
  const isUncommitted = (highWatermark: number): boolean => quorumStatus(raft, self, false, highWatermark).hasUncommittedVoters;
  expect([-1, offset, offset + 1].map(isUncommitted)).toEqual([true, true, false]);
});
