/** The rules that make the quorum safe, separate from everything else. They are in one object, so that a test can break one of them. */
import { ZERO_UUID } from '@millrace/protocol/internal';
import { majority, type ReplicaKey, type VoterSet } from './voter-set.js';

export interface LogEnd {
  readonly lastEpoch: number;
  readonly logEndOffset: number;
}

export interface QuorumRules {
  /**
   * Whether a replica is this voter. A node whose disk was replaced has a new directory ID. It must not count as the old voter, because
   * it may lack records that the old one acknowledged. The ID is enough only while the voter's directory is unknown (kraft.version 0).
   */
  isVoter(voter: ReplicaKey, replica: ReplicaKey): boolean;
  /** Whether the candidate's log has every record that can be committed as far as this node knows. */
  isUpToDate(candidate: LogEnd, mine: LogEnd): boolean;
  /** Whether to grant a real vote: only to one candidate per epoch, and to none if the leader is known. */
  mayVote(candidate: ReplicaKey, voted: ReplicaKey | null, leaderId: number, upToDate: boolean): boolean;
  /** The offset that a majority has on disk. Records of older epochs are committed only together with one of this epoch (Raft, 5.4.2). */
  highWatermark(endOffsets: readonly number[], epochStartOffset: number): number | null;
  /** Whether this number of votes elects a leader. */
  elects(votes: number, voters: VoterSet): boolean;
  /**
   * Whether a leader has committed a record of its own epoch. Before that it must not change the voters, because a change that an earlier
   * leader appended can still be committed.
   */
  hasCommittedInEpoch(highWatermark: number, epochStartOffset: number): boolean;
  /** Whether a voter change is committed. Majorities always overlap only if the voter sets differ in one voter, so the next must wait. */
  isCommitted(votersOffset: number, highWatermark: number): boolean;
}

export const quorumRules: QuorumRules = {
  isVoter(voter: ReplicaKey, replica: ReplicaKey): boolean {
    return voter.id === replica.id && (voter.directoryId === ZERO_UUID || voter.directoryId === replica.directoryId);
  },

  isUpToDate(candidate: LogEnd, mine: LogEnd): boolean {
    if (candidate.lastEpoch !== mine.lastEpoch) return candidate.lastEpoch > mine.lastEpoch;
    return candidate.logEndOffset >= mine.logEndOffset;
  },

  mayVote(candidate: ReplicaKey, voted: ReplicaKey | null, leaderId: number, upToDate: boolean): boolean {
    if (voted !== null) return quorumRules.isVoter(voted, candidate);
    return leaderId < 0 && upToDate;
  },

  highWatermark(endOffsets: readonly number[], epochStartOffset: number): number | null {
    const sorted = endOffsets.toSorted((a, b) => b - a);
    const offset = sorted[Math.floor(sorted.length / 2)] ?? -1;
    return offset > epochStartOffset ? offset : null;
  },

  elects(votes: number, voters: VoterSet): boolean {
    return votes >= majority(voters);
  },

  hasCommittedInEpoch(highWatermark: number, epochStartOffset: number): boolean {
    return highWatermark > epochStartOffset;
  },

  isCommitted(votersOffset: number, highWatermark: number): boolean {
    return votersOffset < highWatermark;
  },
};
