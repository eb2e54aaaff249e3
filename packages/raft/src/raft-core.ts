/**
 * The state of a node and the transitions between its roles. A transition first adds `persistQuorumState`, so that responses and
 * requests that depend on the new state come after it in the effects.
 */
import { ErrorCode } from '@millrace/protocol/internal';
import { EpochHistory } from './epoch-history.js';
import type { QuorumState } from './quorum-state.js';
import type { ControlRecord, RaftEffect, RaftOptions } from './raft-api.js';
import type { FetchResponse, RaftRequest } from './raft-messages.js';
import { quorumRules } from './quorum-rules.js';
import type { Campaign, Farewell, Leader, ReplicaProgress, Role } from './roles.js';
import { VoterHistory } from './voter-history.js';
import { type ReplicaKey, sameVoter, supportedKraftVersions, type Voter, type VoterSet, votersToRecord } from './voter-set.js';

export class RaftCore {
  readonly options: RaftOptions;
  readonly log: EpochHistory;
  readonly voterHistory: VoterHistory;
  quorumState: QuorumState;
  role: Role = { name: 'unattached', electionDeadline: Infinity };
  /** -1 if unknown. */
  highWatermark = -1;
  shuttingDown = false;
  /** The fetch that this node has sent and not finished. A change of role cancels it. */
  fetchInFlight: RaftRequest | null = null;
  retryFetchAt: number = Infinity;
  /** How often this node has asked another one for the leader. */
  discoveries = 0;
  effects: RaftEffect[] = [];
  #reportedLeaderId = -1;

  constructor(options: RaftOptions) {
    this.options = options;
    this.log = new EpochHistory(options.log);
    this.voterHistory = new VoterHistory(options.voterHistory);
    this.quorumState = latestState(options.quorumState, this.log.lastEpoch);
  }

  get node(): ReplicaKey {
    return this.options.node;
  }

  get epoch(): number {
    return this.quorumState.leaderEpoch;
  }

  get voters(): VoterSet {
    return this.voterHistory.latest.voters;
  }

  get kraftVersion(): number {
    return this.voterHistory.latest.kraftVersion;
  }

  get isVoter(): boolean {
    return this.voters.some((voter) => quorumRules.isVoter(voter, this.node));
  }

  /**
   * A voter whose removal is not known to be committed may have the only log that can win, and the others may still need its vote. So it stands
   * for election without counting its own vote, and resigns when the removal is committed (Ongaro's dissertation, 4.2.2).
   */
  get mayCampaign(): boolean {
    if (this.isVoter) return true;
    const { voters } = this.voterHistory.before(this.voterHistory.latest.offset);
    return this.options.endpoints.length > 0 && voters.some((voter) => quorumRules.isVoter(voter, this.node));
  }

  /** This node as its entry in the voter set should be. */
  get localVoter(): Voter {
    return { ...this.node, endpoints: this.options.endpoints, ...supportedKraftVersions };
  }

  /** Senders may leave out the cluster ID. */
  isOwnCluster(clusterId: string | null): boolean {
    return clusterId === null || clusterId === this.options.clusterId;
  }

  /** The leader to name in responses. A leader that resigned does not count. */
  get leaderId(): number {
    if (this.role.name === 'leader') return this.node.id;
    return this.role.name === 'resigned' ? -1 : this.quorumState.leaderId === this.node.id ? -1 : this.quorumState.leaderId;
  }

  otherVoters(): ReplicaKey[] {
    return this.voters.filter((voter) => voter.id !== this.node.id);
  }

  send(to: number, request: RaftRequest): void {
    this.effects.push({ type: 'send', to, request });
  }

  /** Randomized, so that the voters do not all start an election at the same time. */
  electionDeadline(now: number): number {
    const { electionTimeoutMs } = this.options.timeouts;
    return now + electionTimeoutMs + this.options.random.below(electionTimeoutMs);
  }

  becomeUnattached(epoch: number, now: number, electionDeadline: number = this.electionDeadline(now)): void {
    if (epoch > this.epoch) this.#persist({ leaderEpoch: epoch, leaderId: -1, voted: null });
    this.#enter({ name: 'unattached', electionDeadline });
  }

  becomeFollower(epoch: number, leaderId: number, now: number): void {
    const { quorumState } = this;
    if (epoch > quorumState.leaderEpoch || quorumState.leaderId !== leaderId) {
      this.#persist({ leaderEpoch: epoch, leaderId, voted: epoch === quorumState.leaderEpoch ? quorumState.voted : null });
    }
    this.#enter({
      name: 'follower',
      leaderId,
      fetchDeadline: now + this.options.timeouts.fetchTimeoutMs,
      hasFetched: false,
      leaderHighWatermark: -1,
      fetchingSnapshot: null,
      isLeaderSilent: false,
      isLeaderRefusing: false,
      voterRequestAt: now,
      hasReported: false,
    });
  }

  grantVote(candidate: ReplicaKey, now: number): void {
    this.#persist({ ...this.quorumState, voted: candidate });
    this.#enter({ name: 'unattached', electionDeadline: this.electionDeadline(now) });
  }

  becomeProspective(now: number): void {
    this.#campaign('prospective', now, this.role.name === 'follower' && this.role.isLeaderRefusing === true);
  }

  becomeCandidate(now: number): void {
    this.#persist({ leaderEpoch: this.epoch + 1, leaderId: -1, voted: this.node });
    this.#campaign('candidate', now, false);
  }

  becomeLeader(granted: ReadonlySet<number>, now: number): void {
    this.#persist({ leaderEpoch: this.epoch, leaderId: this.node.id, voted: null });
    const epochStartOffset = this.log.endOffset;
    const voters = new Map<number, ReplicaProgress>();
    for (const key of this.otherVoters()) voters.set(key.id, newProgress(key));
    this.#enter({
      name: 'leader',
      epochStartOffset,
      voters,
      observers: new Map(),
      voterChange: null,
      reported: new Map([[this.node.id, this.localVoter]]),
      announceAt: new Map(this.otherVoters().map((voter) => [voter.id, now])),
      waiting: [],
      heardMs: new Map(this.otherVoters().map((voter) => [voter.id, now])),
    });
    this.effects.push({ type: 'becameLeader', epoch: this.epoch, epochStartOffset });
    this.effects.push({ type: 'append', epoch: this.epoch, records: this.#firstRecords(granted) });
  }

  becomeResigned(now: number, farewells: Map<number, Farewell> = new Map()): void {
    this.#enter({ name: 'resigned', electionDeadline: this.electionDeadline(now), farewells });
  }

  advanceHighWatermark(offset: number): void {
    if (offset <= this.highWatermark) return;
    this.highWatermark = offset;
    this.voterHistory.committed(offset);
    this.effects.push({ type: 'highWatermark', offset });
  }

  #campaign(name: Campaign['name'], now: number, isAfterRefusal: boolean): void {
    const granted = new Set(this.isVoter ? [this.node.id] : []);
    this.#enter({
      name,
      electionDeadline: this.electionDeadline(now),
      granted,
      rejected: new Set(),
      retryAt: new Map(this.otherVoters().map((voter) => [voter.id, now])),
      backoffDeadline: Infinity,
      isAfterRefusal,
    });
  }

  // Apache Kafka writes version 0 of LeaderChange, without directory IDs, whatever the kraft.version is.
  #firstRecords(granted: ReadonlySet<number>): ControlRecord[] {
    const key = (voterId: number): { voterId: number } => ({ voterId });
    const message = {
      version: 0,
      leaderId: this.node.id,
      voters: this.voters.map((voter) => key(voter.id)),
      grantingVoters: [...granted].map(key),
    };
    return [{ type: 'leaderChange', message }, ...this.#firstVoters()];
  }

  // The first leader copies the quorum settings of the bootstrap snapshot to the log. Every leader corrects its own listeners.
  #firstVoters(): ControlRecord[] {
    const { offset, voters, kraftVersion } = this.voterHistory.latest;
    if (kraftVersion < 1) return [];
    const { localVoter } = this;
    const isMine = (voter: Voter): boolean => localVoter.endpoints.length > 0 && quorumRules.isVoter(voter, localVoter);
    const corrected = voters.map((voter) => (isMine(voter) && !sameVoter(voter, localVoter) ? localVoter : voter));
    const record: ControlRecord = { type: 'voters', record: votersToRecord(corrected) };
    if (offset < 0) return [{ type: 'kraftVersion', kraftVersion }, record];
    return corrected.some((voter, index) => voter !== voters[index]) ? [record] : [];
  }

  #persist(state: QuorumState): void {
    this.#leave(state.leaderEpoch);
    this.quorumState = state;
    this.effects.push({ type: 'persistQuorumState', state });
  }

  // The driver must know that this node resigned before it handles anything of the next epoch.
  #leave(nextEpoch: number): void {
    if (this.role.name !== 'leader' || nextEpoch <= this.epoch) return;
    this.#abandon(this.role);
    this.role = { name: 'unattached', electionDeadline: Infinity };
  }

  #abandon(leader: Leader): void {
    const { waiting, voterChange } = leader;
    leader.waiting = [];
    leader.voterChange = null;
    this.effects.push({ type: 'resigned', epoch: this.epoch });
    for (const { token } of waiting) this.effects.push({ type: 'respond', token, response: this.#notLeaderResponse() });
    if (voterChange === null || voterChange.token === null || voterChange.type === 'kraftVersion') return;
    const errorMessage = `Node ${this.node.id} no longer leads the metadata quorum. The change may still happen.`;
    const response = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage, leaderId: -1, leaderEpoch: this.epoch };
    this.effects.push({ type: 'respond', token: voterChange.token, response: { type: voterChange.type, ...response } });
  }

  #notLeaderResponse(): FetchResponse {
    return {
      type: 'fetch',
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      leaderId: -1,
      leaderEpoch: this.epoch,
      highWatermark: -1,
      divergingEpoch: null,
      snapshotId: null,
      readFrom: null,
      records: new Uint8Array(0),
    };
  }

  #enter(role: Role): void {
    if (this.role.name === 'leader') this.#abandon(this.role);
    this.role = role;
    this.fetchInFlight = null;
    this.retryFetchAt = Infinity;
    if (this.leaderId === this.#reportedLeaderId) return;
    this.#reportedLeaderId = this.leaderId;
    this.effects.push({ type: 'leaderChanged', leaderId: this.leaderId, epoch: this.epoch });
  }
}

/** If quorum-state was lost or restored from a backup, the log can have a later epoch. That epoch had a leader and must not be used again. */
function latestState(stored: QuorumState, lastEpoch: number): QuorumState {
  return stored.leaderEpoch >= lastEpoch ? stored : { leaderEpoch: lastEpoch, leaderId: -1, voted: null };
}

export function newProgress(key: ReplicaKey): ReplicaProgress {
  return { key, endOffset: -1, lastFetchMs: -1, lastCaughtUpMs: -1, leaderEndOffsetAtLastFetch: -1 };
}
