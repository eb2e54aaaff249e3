/** The place of a node in the quorum, as its metrics show it. */
import type { Raft, ReplicaKey } from '@millrace/raft';

export interface QuorumStatus {
  /** Kafka's name for the role of this node. */
  readonly state: 'leader' | 'candidate' | 'follower' | 'observer' | 'unattached';
  /** The candidate that this node voted for in this epoch. A leader was its own. */
  readonly vote: ReplicaKey | null;
  /** The nodes that fetch from this leader without a vote; 0 if another node leads. */
  readonly observerCount: number;
  /** Whether the last change of the voters is not committed yet. */
  readonly hasUncommittedVoters: boolean;
}

/** @param raft null before the start */
export function quorumStatus(raft: Raft | null, self: ReplicaKey, isLeader: boolean, highWatermark: number): QuorumStatus {
  if (raft === null) return { state: 'unattached', vote: null, observerCount: 0, hasUncommittedVoters: false };
  const { role, voters } = raft;
  const following = voters.some(({ id }) => id === self.id) ? 'follower' : 'observer';
  return {
    state: role.name === 'leader' || role.name === 'candidate' ? role.name : role.name === 'follower' ? following : 'unattached',
    vote: isLeader ? self : raft.quorumState.voted,
    observerCount: role.name === 'leader' ? role.observers.size : 0,
    hasUncommittedVoters: raft.votersBefore(Math.max(0, highWatermark)).voters !== voters,
  };
}
