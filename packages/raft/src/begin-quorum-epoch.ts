/** BeginQuorumEpoch: a leader announces itself. */
import { ErrorCode } from '@millrace/protocol/internal';
import type { RaftCore } from './raft-core.js';
import type { BeginQuorumEpochMessage } from './raft-messages.js';
import type { Leader } from './roles.js';
import { type ReplicaKey, sameReplica } from './voter-set.js';

export function handleBeginQuorumEpoch(raft: RaftCore, token: number, request: BeginQuorumEpochMessage, now: number): void {
  let errorCode: number = ErrorCode.NONE;
  if (!raft.isOwnCluster(request.clusterId)) errorCode = ErrorCode.INCONSISTENT_CLUSTER_ID;
  else if (!isForThisNode(raft, request.voter)) errorCode = ErrorCode.INVALID_VOTER_KEY;
  else if (request.leaderEpoch < raft.epoch) errorCode = ErrorCode.FENCED_LEADER_EPOCH;
  else if (request.leaderId < 0 || request.leaderId === raft.node.id || contradictsLeader(raft, request))
    errorCode = ErrorCode.INVALID_REQUEST;
  else followAnnounced(raft, request, now);
  const { leaderId, epoch: leaderEpoch } = raft;
  raft.effects.push({ type: 'respond', token, response: { type: 'beginQuorumEpoch', errorCode, leaderId, leaderEpoch } });
}

/** Requests without a voter are meant for whoever receives them: those of version 0 have none. */
export function isForThisNode(raft: RaftCore, voter: ReplicaKey): boolean {
  return voter.id < 0 || sameReplica(voter, raft.node);
}

/** An epoch has one leader. A message that names another one is wrong, and following it could lose records. */
export function contradictsLeader(
  { quorumState, epoch }: RaftCore,
  message: { readonly leaderId: number; readonly leaderEpoch: number },
): boolean {
  return message.leaderEpoch === epoch && message.leaderId >= 0 && quorumState.leaderId >= 0 && message.leaderId !== quorumState.leaderId;
}

function followAnnounced(raft: RaftCore, { leaderId, leaderEpoch }: BeginQuorumEpochMessage, now: number): void {
  const { role } = raft;
  const following = role.name === 'follower' && role.leaderId === leaderId && leaderEpoch === raft.epoch;
  if (!following && role.name !== 'leader') raft.becomeFollower(leaderEpoch, leaderId, now);
  else if (role.name === 'leader' && leaderEpoch > raft.epoch) raft.becomeFollower(leaderEpoch, leaderId, now);
}

/** Sends BeginQuorumEpoch to each voter that has not fetched recently. */
export function announceLeader(raft: RaftCore, leader: Leader, now: number): void {
  for (const voter of raft.otherVoters()) {
    if ((leader.announceAt.get(voter.id) ?? Infinity) > now) continue;
    leader.announceAt.set(voter.id, now + announcementPeriodMs(raft));
    const { clusterId } = raft.options;
    raft.send(voter.id, { type: 'beginQuorumEpoch', clusterId, voter, leaderId: raft.node.id, leaderEpoch: raft.epoch });
  }
}

export function announcementPeriodMs(raft: RaftCore): number {
  return Math.floor(raft.options.timeouts.fetchTimeoutMs / 2);
}

/**
 * Every response has an epoch and maybe its leader, and a node always joins the latest epoch. Returns true if the response changed the
 * role of this node; the rest of the response then no longer matters.
 */
export function followResponse(
  raft: RaftCore,
  response: { readonly leaderId: number; readonly leaderEpoch: number },
  now: number,
): boolean {
  const { leaderId, leaderEpoch } = response;
  if (leaderEpoch < raft.epoch || contradictsLeader(raft, response)) return false;
  const isOther = leaderId >= 0 && leaderId !== raft.node.id;
  if (leaderEpoch > raft.epoch) {
    if (isOther) raft.becomeFollower(leaderEpoch, leaderId, now);
    else raft.becomeUnattached(leaderEpoch, now);
    return true;
  }
  const { role } = raft;
  const needsLeader = role.name === 'unattached' || role.name === 'prospective' || role.name === 'candidate';
  // A prospective node already knows this leader, and asks for votes because it does not hear from it.
  if (!isOther || !needsLeader || (role.name === 'prospective' && raft.leaderId === leaderId)) return false;
  raft.becomeFollower(leaderEpoch, leaderId, now);
  return true;
}
