/** A follower asks its leader to change the voters: a voter reports its listeners, and a new controller joins by itself (KIP-853). */
import { ErrorCode } from '@millrace/protocol/internal';
import { followResponse } from './begin-quorum-epoch.js';
import { quorumRules } from './quorum-rules.js';
import type { RaftCore } from './raft-core.js';
import type { VoterChangeMessage, VoterChangeResponse } from './raft-messages.js';
import type { Follower } from './roles.js';
import { sameVoter } from './voter-set.js';

export function requestVoterChange(raft: RaftCore, role: Follower, now: number): void {
  if (role.voterRequestAt > now) return;
  const request = nextVoterRequest(raft, role);
  if (request === null) return;
  // Kafka's period. It also limits how often a request is repeated that the leader refuses.
  role.voterRequestAt = now + raft.options.timeouts.fetchTimeoutMs;
  raft.send(role.leaderId, request);
}

export function handleVoterChangeResponse(raft: RaftCore, response: VoterChangeResponse, now: number): void {
  if (followResponse(raft, response, now) || raft.role.name !== 'follower') return;
  if (response.type === 'updateVoter' && response.errorCode === ErrorCode.NONE) raft.role.hasReported = true;
}

/** Null if there is nothing to change. */
export function nextVoterRequest(raft: RaftCore, role: Follower): VoterChangeMessage | null {
  const { clusterId, endpoints, autoJoin } = raft.options;
  if (!role.hasFetched || endpoints.length === 0) return null;
  const mine = raft.voters.find((voter) => quorumRules.isVoter(voter, raft.node));
  if (mine !== undefined) {
    const isKnown = role.hasReported || (raft.kraftVersion >= 1 && sameVoter(mine, raft.localVoter));
    return isKnown ? null : { type: 'updateVoter', clusterId, currentLeaderEpoch: raft.epoch, voter: raft.localVoter };
  }
  // The leader refuses a voter that has not caught up.
  if (!autoJoin || raft.kraftVersion < 1 || raft.log.endOffset < role.leaderHighWatermark) return null;
  // This node had another disk when it was a voter. That voter can never return.
  const former = raft.voters.find(({ id }) => id === raft.node.id);
  if (former !== undefined) return { type: 'removeVoter', clusterId, voter: { id: former.id, directoryId: former.directoryId } };
  return { type: 'addVoter', clusterId, voter: raft.node, endpoints, ackWhenCommitted: false };
}
