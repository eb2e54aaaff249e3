/** Names of earlier releases, which programs may still import. */
import type { ControlBatchPosition } from './control-records.js';
import type * as messages from './raft-messages.js';
import { bootstrapSnapshotId } from './snapshot-file.js';
import { type ReplicaKey, sameReplica, type Voter, type VoterSet } from './voter-set.js';

/** @deprecated Use `bootstrapSnapshotId`. */
export const BOOTSTRAP_SNAPSHOT_ID: typeof bootstrapSnapshotId = bootstrapSnapshotId;

/** @deprecated Use `voters.find` with `sameReplica`. */
export function findVoter(voters: VoterSet, replica: ReplicaKey): Voter | undefined {
  return voters.find((voter) => sameReplica(voter, replica));
}

/** @deprecated Use `ControlBatchPosition`. */
export type ControlBatchPlace = ControlBatchPosition;
/** @deprecated Use `RaftResponse`. */
export type RaftAnswer = messages.RaftResponse;
/** @deprecated Use `VoteResponse`. */
export type VoteAnswer = messages.VoteResponse;
/** @deprecated Use `BeginQuorumEpochResponse`. */
export type BeginQuorumEpochAnswer = messages.BeginQuorumEpochResponse;
/** @deprecated Use `EndQuorumEpochResponse`. */
export type EndQuorumEpochAnswer = messages.EndQuorumEpochResponse;
/** @deprecated Use `FetchResponse`. */
export type FetchAnswer = messages.FetchResponse;
/** @deprecated Use `FetchSnapshotResponse`. */
export type FetchSnapshotAnswer = messages.FetchSnapshotResponse;
