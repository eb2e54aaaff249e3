/** Votes and pre-votes: requests and responses (KIP-595, KIP-996). */
import { ErrorCode } from '@millrace/protocol/internal';
import { followResponse, isForThisNode } from './begin-quorum-epoch.js';
import { quorumRules } from './quorum-rules.js';
import type { RaftCore } from './raft-core.js';
import type { VoteResponse, VoteMessage } from './raft-messages.js';
import type { Campaign } from './roles.js';

const PRE_VOTE_RETRY_MS = 100;

export function handleVote(raft: RaftCore, token: number, request: VoteMessage, now: number): void {
  const errorCode = refuse(raft, request);
  if (errorCode !== ErrorCode.NONE) return respond(raft, token, errorCode, false);
  // A later epoch ends the current one, even if it comes with a pre-vote.
  if (request.candidateEpoch > raft.epoch) raft.becomeUnattached(request.candidateEpoch, now);
  const upToDate = quorumRules.isUpToDate(request, { lastEpoch: raft.log.lastEpoch, logEndOffset: raft.log.endOffset });
  if (request.preVote) return respond(raft, token, ErrorCode.NONE, upToDate && mayPreVote(raft));
  const { voted, leaderId } = raft.quorumState;
  const idle = raft.role.name === 'unattached' || raft.role.name === 'prospective';
  const granted = idle && quorumRules.mayVote(request.candidate, voted, leaderId, upToDate);
  if (granted && voted === null) raft.grantVote(request.candidate, now);
  respond(raft, token, ErrorCode.NONE, granted);
}

function refuse(raft: RaftCore, request: VoteMessage): number {
  if (!raft.isOwnCluster(request.clusterId)) return ErrorCode.INCONSISTENT_CLUSTER_ID;
  if (!isForThisNode(raft, request.voter)) return ErrorCode.INVALID_VOTER_KEY;
  if (request.candidateEpoch < raft.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  const lowest = request.preVote ? request.lastEpoch : request.lastEpoch + 1;
  return request.candidateEpoch < lowest ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
}

// A follower that fetches successfully does not need another leader.
function mayPreVote({ role }: RaftCore): boolean {
  if (role.name === 'leader') return false;
  return role.name !== 'follower' || !role.hasFetched || role.isLeaderRefusing === true;
}

function respond(raft: RaftCore, token: number, errorCode: number, voteGranted: boolean): void {
  const { leaderId, epoch: leaderEpoch } = raft;
  raft.effects.push({ type: 'respond', token, response: { type: 'vote', errorCode, leaderId, leaderEpoch, voteGranted } });
}

/** Sends a vote request to each voter that is due for one. */
export function requestVotes(raft: RaftCore, campaign: Campaign, now: number): void {
  for (const voter of raft.otherVoters()) {
    if ((campaign.retryAt.get(voter.id) ?? Infinity) > now) continue;
    campaign.retryAt.set(voter.id, Infinity);
    raft.send(voter.id, {
      type: 'vote',
      clusterId: raft.options.clusterId,
      voter,
      candidate: raft.node,
      candidateEpoch: raft.epoch,
      lastEpoch: raft.log.lastEpoch,
      logEndOffset: raft.log.endOffset,
      preVote: campaign.name === 'prospective',
    });
  }
}

export function handleVoteResponse(raft: RaftCore, from: number, request: VoteMessage, response: VoteResponse, now: number): void {
  if (followResponse(raft, response, now)) return;
  const campaign = ownCampaign(raft, request);
  if (campaign === undefined) return;
  // A voter before Kafka 4.0 has no pre-votes. The election then starts without them.
  if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION && request.preVote) return raft.becomeCandidate(now);
  if (response.errorCode !== ErrorCode.NONE) return retryVote(raft, from, request, now);
  (response.voteGranted ? campaign.granted : campaign.rejected).add(from);
  // That voter may notice the crash of the leader a moment later.
  if (!response.voteGranted && campaign.isAfterRefusal === true) campaign.retryAt.set(from, now + PRE_VOTE_RETRY_MS);
  decideCampaign(raft, campaign, now);
}

export function retryVote(raft: RaftCore, from: number, request: VoteMessage, now: number): void {
  ownCampaign(raft, request)?.retryAt.set(from, now + raft.options.timeouts.retryBackoffMs);
}

/** Ends the campaign as soon as the votes decide it. */
export function decideCampaign(raft: RaftCore, campaign: Campaign, now: number): void {
  if (quorumRules.elects(campaign.granted.size, raft.voters)) {
    if (campaign.name === 'candidate') return raft.becomeLeader(campaign.granted, now);
    raft.becomeCandidate(now);
    return raft.role.name === 'candidate' ? decideCampaign(raft, raft.role, now) : undefined;
  }
  const possible = raft.voters.length - campaign.rejected.size;
  if (quorumRules.elects(possible, raft.voters) || campaign.backoffDeadline !== Infinity) return;
  if (campaign.name === 'prospective') return endProspective(raft, now);
  campaign.backoffDeadline = now + 1 + raft.options.random.below(raft.options.timeouts.electionBackoffMaxMs);
}

/** A prospective node that cannot win follows its last leader again, if it had one. */
export function endProspective(raft: RaftCore, now: number): void {
  const { leaderId } = raft;
  if (leaderId >= 0) raft.becomeFollower(raft.epoch, leaderId, now);
  else raft.becomeUnattached(raft.epoch, now);
}

function ownCampaign({ role, epoch }: RaftCore, request: VoteMessage): Campaign | undefined {
  if (role.name !== (request.preVote ? 'prospective' : 'candidate') || request.candidateEpoch !== epoch) return undefined;
  return role.name === 'prospective' || role.name === 'candidate' ? role : undefined;
}
