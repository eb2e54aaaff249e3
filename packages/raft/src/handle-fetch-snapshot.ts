/** FetchSnapshot on the leader. The driver reads the bytes, and responds POSITION_OUT_OF_RANGE after the end of the snapshot. */
import { ErrorCode } from '@millrace/protocol/internal';
import { isOtherVoter, leaderOnlyError } from './handle-fetch.js';
import type { RaftCore } from './raft-core.js';
import type { FetchSnapshotMessage } from './raft-messages.js';

export function handleFetchSnapshot(raft: RaftCore, token: number, request: FetchSnapshotMessage, now: number): void {
  const { snapshotId, position } = request;
  let errorCode = leaderOnlyError(raft, request.clusterId, request.currentLeaderEpoch);
  if (errorCode === ErrorCode.NONE && !raft.log.hasSnapshot(snapshotId)) errorCode = ErrorCode.SNAPSHOT_NOT_FOUND;
  if (errorCode === ErrorCode.NONE && position < 0) errorCode = ErrorCode.POSITION_OUT_OF_RANGE;
  // A voter that loads a snapshot counts for the quorum check.
  if (errorCode === ErrorCode.NONE && raft.role.name === 'leader' && isOtherVoter(raft, request.replica)) {
    raft.role.heardMs.set(request.replica.id, now);
  }
  const { leaderId, epoch: leaderEpoch } = raft;
  raft.effects.push({
    type: 'respond',
    token,
    response: { type: 'fetchSnapshot', errorCode, leaderId, leaderEpoch, snapshotId, position, size: 0, bytes: new Uint8Array(0) },
  });
}
