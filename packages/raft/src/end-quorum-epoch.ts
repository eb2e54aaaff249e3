/** EndQuorumEpoch: a leader resigns, and names the voters that should succeed it. */
import { ErrorCode } from '@millrace/protocol/internal';
import { contradictsLeader, followResponse } from './begin-quorum-epoch.js';
import type { RaftCore } from './raft-core.js';
import type { EndQuorumEpochMessage, EndQuorumEpochResponse } from './raft-messages.js';
import type { Farewell, Leader, Resigned } from './roles.js';
import { sameReplica } from './voter-set.js';

/** After this many failures the leader stops trying. The voter then notices the missing leader by its fetch timeout. */
const MAX_ATTEMPTS = 3;

export function handleEndQuorumEpoch(raft: RaftCore, token: number, request: EndQuorumEpochMessage, now: number): void {
  let errorCode: number = ErrorCode.NONE;
  if (!raft.isOwnCluster(request.clusterId)) errorCode = ErrorCode.INCONSISTENT_CLUSTER_ID;
  else if (request.leaderEpoch < raft.epoch) errorCode = ErrorCode.FENCED_LEADER_EPOCH;
  else if (request.leaderId < 0 || contradictsLeader(raft, request)) errorCode = ErrorCode.INVALID_REQUEST;
  else planElection(raft, request, now);
  const { leaderId, epoch: leaderEpoch } = raft;
  raft.effects.push({ type: 'respond', token, response: { type: 'endQuorumEpoch', errorCode, leaderId, leaderEpoch } });
}

// The first preferred candidate starts an election at once. The others wait, each longer than the one before.
function planElection(raft: RaftCore, request: EndQuorumEpochMessage, now: number): void {
  const { role } = raft;
  const concerns = role.name === 'unattached' || (role.name === 'follower' && role.leaderId === request.leaderId);
  if (request.leaderEpoch > raft.epoch) raft.becomeUnattached(request.leaderEpoch, now);
  else if (!concerns || !raft.isVoter) return;
  const candidates = request.preferredCandidates;
  const index = candidates.findIndex((candidate) => sameReplica(candidate, raft.node));
  const max = raft.options.timeouts.electionBackoffMaxMs;
  const wait = index < 0 ? max : index === 0 ? 0 : Math.min(max, (max >> (candidates.length - 1)) << (index - 1));
  raft.becomeUnattached(raft.epoch, now, now + wait);
}

/** The voters with the longest logs come first among the preferred candidates. */
export function resign(raft: RaftCore, leader: Leader, now: number): void {
  const preferredCandidates = [...leader.voters.values()].sort((a, b) => b.endOffset - a.endOffset).map((voter) => voter.key);
  const request: EndQuorumEpochMessage = {
    type: 'endQuorumEpoch',
    clusterId: raft.options.clusterId,
    leaderId: raft.node.id,
    leaderEpoch: raft.epoch,
    preferredCandidates,
  };
  const farewells = raft.otherVoters().map(({ id }): [number, Farewell] => [id, { request, attempts: 0, sendAt: now }]);
  raft.becomeResigned(now, new Map(farewells));
}

/** Sends EndQuorumEpoch to the voters that have not acknowledged it. */
export function sendFarewells(raft: RaftCore, { farewells }: Resigned, now: number): void {
  for (const [id, farewell] of farewells) {
    if (farewell.sendAt > now) continue;
    farewell.attempts++;
    farewell.sendAt = Infinity;
    raft.send(id, farewell.request);
  }
}

export function handleEndQuorumEpochResponse(raft: RaftCore, from: number, response: EndQuorumEpochResponse, now: number): void {
  if (!followResponse(raft, response, now) && raft.role.name === 'resigned') raft.role.farewells.delete(from);
}

export function retryFarewell({ role, options }: RaftCore, from: number, request: EndQuorumEpochMessage, now: number): void {
  const farewell = role.name === 'resigned' ? role.farewells.get(from) : undefined;
  if (role.name !== 'resigned' || farewell?.request !== request) return;
  if (farewell.attempts >= MAX_ATTEMPTS) role.farewells.delete(from);
  else farewell.sendAt = now + options.timeouts.retryBackoffMs;
}
