/**
 * The leader changes the voters (KIP-853), one change at a time. The new set applies as soon as its VotersRecord is in the log, and its
 * own majority commits it. The checks and their order are Kafka's.
 */
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { addressText } from '@millrace/text/address';
import { quorumRules } from './quorum-rules.js';
import { newProgress, type RaftCore } from './raft-core.js';
import type { ControlRecord, KraftVersionRange } from './raft-api.js';
import type { AddVoterMessage, RemoveVoterMessage, UpdateVoterMessage, VoterChangeMessage, VoterChangeResponse } from './raft-messages.js';
import { observerKey, type Leader, type ReplicaProgress, type VoterChange } from './roles.js';
import { hasEndpoint, type ReplicaKey, replicaText, sameVoter, type Voter, type VoterSet, votersToRecord } from './voter-set.js';

/** A new voter must have fetched up to the end of the log within this time. */
const CAUGHT_UP_MS = 3_600_000;

interface Refusal {
  readonly errorCode: number;
  readonly errorMessage: string;
}

const timedOut = (errorMessage: string): Refusal => ({ errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage });
const invalid = (errorMessage: string): Refusal => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });

export function handleVoterChange(raft: RaftCore, token: number, request: VoterChangeMessage, now: number): void {
  const refusal = refuse(raft, request);
  const { role } = raft;
  if (refusal !== null || role.name !== 'leader') return respond(raft, token, request.type, refusal);
  if (request.type === 'addVoter') addVoter(raft, role, token, request, now);
  else if (request.type === 'removeVoter') removeVoter(raft, role, token, request, now);
  else updateVoter(raft, role, token, request, now);
}

function refuse(raft: RaftCore, request: VoterChangeMessage): Refusal | null {
  const { clusterId, listenerName } = raft.options;
  if (request.clusterId !== null && request.clusterId !== clusterId) {
    const errorMessage = `The request is for the cluster ${request.clusterId}, but this is the cluster ${clusterId}.`;
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, errorMessage };
  }
  if (raft.role.name !== 'leader' || raft.shuttingDown) {
    const errorMessage = `Node ${raft.node.id} does not lead the metadata quorum.`;
    return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage };
  }
  if (request.type === 'updateVoter' && request.currentLeaderEpoch !== raft.epoch) {
    const errorCode = request.currentLeaderEpoch < raft.epoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
    return { errorCode, errorMessage: `The current epoch is ${raft.epoch}, but the request is for epoch ${request.currentLeaderEpoch}.` };
  }
  const { id, directoryId } = request.voter;
  if (request.type !== 'updateVoter' && (id < 0 || directoryId === ZERO_UUID)) {
    return invalid(`The request does not name a voter: its ID is ${id}, and its directory ID ${directoryId}.`);
  }
  if (request.type === 'removeVoter') return null;
  const voter = request.type === 'updateVoter' ? request.voter : request;
  return hasEndpoint(voter, listenerName) ? null : invalid(`The request does not have the address of the listener ${listenerName}.`);
}

/** Null if the leader can change the voters now. */
function whyNotNow(raft: RaftCore, leader: Leader): Refusal | null {
  if (leader.voterChange !== null) return timedOut('The leader has not finished the previous change of the voters. Try again.');
  if (!quorumRules.hasCommittedInEpoch(raft.highWatermark, leader.epochStartOffset)) {
    return timedOut(`The new leader has not committed a record of its epoch ${raft.epoch} yet. Try again.`);
  }
  if (raft.kraftVersion < 1) {
    const errorMessage = `The voters cannot be changed with kraft.version ${raft.kraftVersion}. Upgrade the feature kraft.version to 1 first.`;
    return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
  }
  const { offset } = raft.voterHistory.latest;
  if (!quorumRules.isCommitted(offset, raft.highWatermark)) {
    return timedOut(`The latest change of the voters, at offset ${offset}, is not committed yet. Try again.`);
  }
  return null;
}

function addVoter(raft: RaftCore, leader: Leader, token: number, request: AddVoterMessage, now: number): void {
  const { voter, endpoints } = request;
  const refusal = whyNotNow(raft, leader);
  if (refusal !== null) return respond(raft, token, 'addVoter', refusal);
  const existing = raft.voters.find(({ id }) => id === voter.id);
  if (existing !== undefined) {
    const errorMessage = `Node ${voter.id} is already a voter: ${replicaText(existing)}. Remove that voter first to replace it.`;
    return respond(raft, token, 'addVoter', { errorCode: ErrorCode.DUPLICATE_VOTER, errorMessage });
  }
  leader.voterChange = { type: 'addVoter', token, adding: request, offset: -1, deadline: deadline(raft, now) };
  raft.effects.push({ type: 'describeVoter', voter, endpoints });
}

/** Continues `addVoter` when the new voter has returned its supported versions. */
export function voterDescribed(raft: RaftCore, voter: ReplicaKey, supported: KraftVersionRange | null, now: number): void {
  if (raft.role.name !== 'leader') return;
  const leader = raft.role;
  const change = leader.voterChange;
  const adding = change?.adding ?? null;
  if (change === null || adding === null || adding.voter.id !== voter.id || adding.voter.directoryId !== voter.directoryId) return;
  const refusal = whyNotAdd(raft, leader, adding, supported, now);
  if (refusal !== null || supported === null) return finish(raft, leader, refusal);
  change.adding = null;
  appendVoters(raft, [...raft.voters, { ...adding.voter, endpoints: adding.endpoints, ...supported }]);
  if (!adding.ackWhenCommitted) acknowledge(raft, change, null);
}

function whyNotAdd(
  raft: RaftCore,
  leader: Leader,
  { voter, endpoints }: AddVoterMessage,
  supported: KraftVersionRange | null,
  now: number,
): Refusal | null {
  const name = replicaText(voter);
  if (supported === null) {
    const address = endpoints.find((endpoint) => endpoint.name === raft.options.listenerName);
    return timedOut(`Node ${name} does not respond at ${address && addressText(address)}. Check that it is running and reachable.`);
  }
  if (!supports(supported, raft.kraftVersion)) {
    const range = `${supported.minKraftVersion} to ${supported.maxKraftVersion}`;
    return invalid(`Node ${name} supports kraft.version ${range}, but the cluster has ${raft.kraftVersion}.`);
  }
  const progress = leader.observers.get(observerKey(voter));
  const isCaughtUp = progress !== undefined && progress.lastCaughtUpMs >= 0 && now - progress.lastFetchMs < CAUGHT_UP_MS;
  return isCaughtUp ? null : timedOut(`Node ${name} has not fetched the whole metadata log yet. Check its directory ID, and try again.`);
}

function removeVoter(raft: RaftCore, leader: Leader, token: number, { voter }: RemoveVoterMessage, now: number): void {
  const refusal = whyNotNow(raft, leader) ?? whyNotRemove(raft.voters, voter);
  if (refusal !== null) return respond(raft, token, 'removeVoter', refusal);
  leader.voterChange = { type: 'removeVoter', token, adding: null, offset: -1, deadline: deadline(raft, now) };
  appendVoters(
    raft,
    raft.voters.filter(({ id }) => id !== voter.id),
  );
}

function whyNotRemove(voters: VoterSet, { id, directoryId }: ReplicaKey): Refusal | null {
  if (!voters.some((voter) => voter.id === id && voter.directoryId === directoryId)) {
    const errorMessage = `Node ${replicaText({ id, directoryId })} is not a voter. The voters are ${voters.map(replicaText).join(', ')}.`;
    return { errorCode: ErrorCode.VOTER_NOT_FOUND, errorMessage };
  }
  return voters.length > 1 ? null : invalid(`Node ${id} is the only voter and cannot be removed. Add another voter first.`);
}

function updateVoter(raft: RaftCore, leader: Leader, token: number, { voter }: UpdateVoterMessage, now: number): void {
  const old = raft.voters.find((one) => quorumRules.isVoter(one, voter));
  const refusal = whyNotUpdate(raft, leader, old, voter);
  if (refusal !== null || old === undefined) return respond(raft, token, 'updateVoter', refusal);
  if (raft.kraftVersion < 1) leader.reported.set(voter.id, voter);
  else if (!sameVoter(old, voter)) {
    leader.voterChange = { type: 'updateVoter', token: null, adding: null, offset: -1, deadline: deadline(raft, now) };
    appendVoters(
      raft,
      raft.voters.map((one) => (one === old ? voter : one)),
    );
  }
  // Do not wait for the commit: a voter of Apache Kafka does not fetch while this request is in flight.
  respond(raft, token, 'updateVoter', null);
}

function whyNotUpdate(raft: RaftCore, leader: Leader, old: Voter | undefined, voter: Voter): Refusal | null {
  const refusal = raft.kraftVersion < 1 ? null : whyNotNow(raft, leader);
  if (refusal !== null) return refusal;
  if (!supports(voter, raft.kraftVersion)) {
    return invalid(`Node ${replicaText(voter)} must support the current kraft.version ${raft.kraftVersion}.`);
  }
  if (old !== undefined) return null;
  const errorMessage = `Node ${replicaText(voter)} is not a voter.`;
  return { errorCode: ErrorCode.VOTER_NOT_FOUND, errorMessage };
}

/** Why the leader cannot finalize this level of kraft.version; null if it can, or if it is the current one. */
export function kraftVersionProblem(raft: RaftCore, level: number): string | null {
  const { kraftVersion, role } = raft;
  if (level === kraftVersion) return null;
  if (level < kraftVersion) return `kraft.version cannot be downgraded from ${kraftVersion} to ${level}.`;
  if (role.name !== 'leader' || role.voterChange !== null)
    return 'The leader has not finished the previous change of the quorum. Try again.';
  const silent = raft.voters.filter(({ id }) => !supports(role.reported.get(id) ?? noVersions, level));
  if (silent.length === 0) return null;
  const ids = silent.map(({ id }) => id).join(', ');
  return `These voters have not reported to the leader that they support kraft.version ${level}: ${ids}. Check that they are running, and try again.`;
}

const noVersions: KraftVersionRange = { minKraftVersion: 0, maxKraftVersion: 0 };

/** Writes the voters to the log, with the directories and listeners that they reported. From then on the log defines them. */
export function upgradeKraftVersion(raft: RaftCore, level: number, now: number): void {
  const { role } = raft;
  const problem = kraftVersionProblem(raft, level);
  if (problem !== null) throw new RangeError(problem);
  if (role.name !== 'leader' || level === raft.kraftVersion) return;
  role.voterChange = { type: 'kraftVersion', token: null, adding: null, offset: -1, deadline: deadline(raft, now) };
  const voters = raft.voters.map((voter) => role.reported.get(voter.id) ?? voter);
  append(raft, [
    { type: 'kraftVersion', kraftVersion: level },
    { type: 'voters', record: votersToRecord(voters) },
  ]);
}

/** Follows a new voter set. The progress of a replica stays known when it changes between voter and observer. */
export function votersChanged(raft: RaftCore, now: number): void {
  if (raft.role.name !== 'leader') return;
  if (raft.role.voterChange !== null) raft.role.voterChange.offset = raft.voterHistory.latest.offset;
  const { voters, observers, heardMs, announceAt } = raft.role;
  const known: ReplicaProgress[] = [...voters.values(), ...observers.values()];
  voters.clear();
  observers.clear();
  for (const voter of raft.otherVoters()) {
    const index = known.findIndex(({ key }) => quorumRules.isVoter(voter, key));
    const [progress = newProgress(voter)] = index < 0 ? [] : known.splice(index, 1);
    voters.set(voter.id, progress);
    if (!heardMs.has(voter.id)) heardMs.set(voter.id, now);
    if (!announceAt.has(voter.id)) announceAt.set(voter.id, now);
  }
  for (const progress of known) if (progress.lastFetchMs >= 0) observers.set(observerKey(progress.key), progress);
  for (const id of [...heardMs.keys()].filter((one) => !voters.has(one))) {
    heardMs.delete(id);
    announceAt.delete(id);
  }
}

/** Ends a change that is committed or takes too long. Returns whether the leader has removed itself and must resign. */
export function settleVoterChange(raft: RaftCore, leader: Leader, now: number): boolean {
  const change = leader.voterChange;
  if (change !== null && change.offset >= 0 && change.offset < raft.highWatermark) finish(raft, leader, null);
  else if (change !== null && change.deadline <= now) {
    finish(raft, leader, timedOut(`The change was not ${change.offset < 0 ? 'checked' : 'committed'} in time. It may still happen.`));
  }
  return !raft.isVoter && raft.voterHistory.latest.offset < raft.highWatermark;
}

function finish(raft: RaftCore, leader: Leader, refusal: Refusal | null): void {
  const change = leader.voterChange;
  leader.voterChange = null;
  if (change !== null) acknowledge(raft, change, refusal);
}

function acknowledge(raft: RaftCore, change: VoterChange, refusal: Refusal | null): void {
  if (change.token !== null && change.type !== 'kraftVersion') respond(raft, change.token, change.type, refusal);
  change.token = null;
}

function respond(raft: RaftCore, token: number, type: VoterChangeResponse['type'], refusal: Refusal | null): void {
  const { errorCode, errorMessage } = refusal ?? { errorCode: ErrorCode.NONE, errorMessage: null };
  const { leaderId, epoch: leaderEpoch } = raft;
  raft.effects.push({ type: 'respond', token, response: { type, errorCode, errorMessage, leaderId, leaderEpoch } });
}

function appendVoters(raft: RaftCore, voters: VoterSet): void {
  append(raft, [{ type: 'voters', record: votersToRecord(voters) }]);
}

function append(raft: RaftCore, records: readonly ControlRecord[]): void {
  raft.effects.push({ type: 'append', epoch: raft.epoch, records });
}

function supports({ minKraftVersion, maxKraftVersion }: KraftVersionRange, level: number): boolean {
  return minKraftVersion <= level && level <= maxKraftVersion;
}

function deadline(raft: RaftCore, now: number): number {
  return now + raft.options.timeouts.requestTimeoutMs;
}
