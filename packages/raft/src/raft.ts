/** One node of the quorum. `step` takes an event and the time, and returns effects and the next deadline. */
import { followHighWatermark, handleFetchResponse, handleFetchSnapshotResponse, handleRefusal, retryFetch } from './follow-leader.js';
import { handleFetch, updateHighWatermark } from './handle-fetch.js';
import { handleFetchSnapshot } from './handle-fetch-snapshot.js';
import { followResponse, handleBeginQuorumEpoch } from './begin-quorum-epoch.js';
import { handleVoterChange, kraftVersionProblem, upgradeKraftVersion, voterDescribed, votersChanged } from './change-voters.js';
import { handleEndQuorumEpoch, handleEndQuorumEpochResponse, resign, retryFarewell } from './end-quorum-epoch.js';
import { decideCampaign, handleVote, handleVoteResponse, retryVote } from './handle-vote.js';
import type { RaftEvent, RaftOptions, StepResult } from './raft-api.js';
import { RaftCore } from './raft-core.js';
import type { RaftResponse, RaftRequest } from './raft-messages.js';
import type { QuorumState } from './quorum-state.js';
import { roleEvents, standingOf } from './role-events.js';
import type { Role } from './roles.js';
import { nextDeadline, runTimers } from './timers.js';
import type { VotersEntry } from './voter-history.js';
import type { VoterSet } from './voter-set.js';
import { handleVoterChangeResponse } from './voter-requests.js';

export class Raft {
  readonly #core: RaftCore;

  constructor(options: RaftOptions) {
    this.#core = new RaftCore(options);
  }

  get role(): Role {
    return this.#core.role;
  }

  get isLeader(): boolean {
    return this.#core.role.name === 'leader';
  }

  get epoch(): number {
    return this.#core.epoch;
  }

  /** -1 if unknown. */
  get leaderId(): number {
    return this.#core.leaderId;
  }

  /** All records before it are committed; -1 if unknown. */
  get highWatermark(): number {
    return this.#core.highWatermark;
  }

  get logEndOffset(): number {
    return this.#core.log.endOffset;
  }

  get voters(): VoterSet {
    return this.#core.voters;
  }

  get kraftVersion(): number {
    return this.#core.kraftVersion;
  }

  /** The voters and the kraft.version that a snapshot of all records before this offset must have. */
  votersBefore(offset: number): VotersEntry {
    return this.#core.voterHistory.before(offset);
  }

  /** Why kraft.version cannot be set to this level; null if it can. */
  kraftVersionProblem(level: number): string | null {
    return kraftVersionProblem(this.#core, level);
  }

  /** After `shutdown`: whether the other voters know that this node left. */
  get hasLeft(): boolean {
    const { role, shuttingDown } = this.#core;
    return shuttingDown && (role.name !== 'resigned' || role.farewells.size === 0);
  }

  get quorumState(): QuorumState {
    return this.#core.quorumState;
  }

  get nodeId(): number {
    return this.#core.node.id;
  }

  /** @throws RangeError for an impossible event, such as a gap in the log or a truncation of committed records. The node must stop then. */
  step(event: RaftEvent, now: number): StepResult {
    const core = this.#core;
    core.effects = [];
    const before = standingOf(core);
    apply(core, event, now);
    const between = standingOf(core);
    runTimers(core, now);
    const logEvents = [...roleEvents(before, between, core.node.id, event), ...roleEvents(between, standingOf(core), core.node.id, null)];
    return { effects: core.effects, deadline: nextDeadline(core), ...(logEvents.length > 0 && { logEvents }) };
  }
}

function apply(core: RaftCore, event: RaftEvent, now: number): void {
  switch (event.type) {
    case 'start':
      return start(core, now);
    case 'tick':
      return;
    case 'request':
      return handleRequest(core, event.token, event.request, now);
    case 'response':
      return handleResponse(core, event.from, event.request, event.response, now);
    case 'noResponse':
      return handleNoResponse(core, event, now);
    case 'logAppended':
      return appended(core, event, now);
    case 'logFlushed':
      return flushed(core, event.offset);
    case 'snapshotCreated':
      return core.log.addSnapshot(event.id);
    case 'snapshotInstalled':
      return installed(core, event);
    case 'logStartMoved':
      return core.log.moveStart(event.offset);
    case 'voterDescribed':
      return voterDescribed(core, event.voter, event.supported, now);
    case 'upgradeKraftVersion':
      return upgradeKraftVersion(core, event.kraftVersion, now);
    case 'resign':
      if (core.role.name === 'leader') resign(core, core.role, now);
      return;
    case 'shutdown':
      if (core.role.name === 'leader') resign(core, core.role, now);
      core.shuttingDown = true;
      return;
  }
}

// A single voter elects itself. A node that led its last epoch must not lead in it again, because it may have lost records.
function start(core: RaftCore, now: number): void {
  const { leaderId } = core.quorumState;
  if (core.isVoter && core.voters.length === 1) {
    core.becomeCandidate(now);
    if (core.role.name === 'candidate') decideCampaign(core, core.role, now);
  } else if (leaderId === core.node.id) core.becomeResigned(now);
  else if (leaderId >= 0) core.becomeFollower(core.epoch, leaderId, now);
  else core.becomeUnattached(core.epoch, now);
}

function handleRequest(core: RaftCore, token: number, request: RaftRequest, now: number): void {
  switch (request.type) {
    case 'vote':
      return handleVote(core, token, request, now);
    case 'beginQuorumEpoch':
      return handleBeginQuorumEpoch(core, token, request, now);
    case 'endQuorumEpoch':
      return handleEndQuorumEpoch(core, token, request, now);
    case 'fetch':
      return handleFetch(core, token, request, now);
    case 'fetchSnapshot':
      return handleFetchSnapshot(core, token, request, now);
    case 'addVoter':
    case 'removeVoter':
    case 'updateVoter':
      return handleVoterChange(core, token, request, now);
  }
}

function handleResponse(core: RaftCore, from: number, request: RaftRequest, response: RaftResponse, now: number): void {
  if (request.type === 'vote' && response.type === 'vote') handleVoteResponse(core, from, request, response, now);
  else if (request.type === 'fetch' && response.type === 'fetch') handleFetchResponse(core, from, request, response, now);
  else if (request.type === 'fetchSnapshot' && response.type === 'fetchSnapshot')
    handleFetchSnapshotResponse(core, from, request, response, now);
  else if (response.type === 'beginQuorumEpoch') followResponse(core, response, now);
  else if (response.type === 'endQuorumEpoch') handleEndQuorumEpochResponse(core, from, response, now);
  else if (response.type === 'addVoter' || response.type === 'removeVoter' || response.type === 'updateVoter')
    handleVoterChangeResponse(core, response, now);
}

function handleNoResponse(core: RaftCore, { from, request, isRefused }: Extract<RaftEvent, { type: 'noResponse' }>, now: number): void {
  if (request.type === 'vote') retryVote(core, from, request, now);
  else if (request.type === 'endQuorumEpoch') retryFarewell(core, from, request, now);
  else if (core.fetchInFlight === request) {
    if (core.role.name === 'follower') core.role.isLeaderSilent = from === core.role.leaderId;
    if (isRefused === true) handleRefusal(core, from, now);
    retryFetch(core, now);
  }
}

function appended(core: RaftCore, event: Extract<RaftEvent, { type: 'logAppended' }>, now: number): void {
  const { baseOffset, endOffset, epoch, voters, kraftVersion } = event;
  if (core.role.name === 'leader' && epoch !== core.epoch) {
    throw new RangeError(`the leader of epoch ${core.epoch} appended in epoch ${epoch}`);
  }
  core.log.append(baseOffset, endOffset, epoch);
  if (voters !== undefined || kraftVersion !== undefined) {
    core.voterHistory.append(baseOffset, { ...(voters && { voters }), ...(kraftVersion !== undefined && { kraftVersion }) });
    votersChanged(core, now);
  }
  updateHighWatermark(core);
}

function flushed(core: RaftCore, offset: number): void {
  core.log.flushed(offset);
  updateHighWatermark(core);
  followHighWatermark(core);
  if (core.role.name === 'follower' && core.log.flushedOffset === core.log.endOffset) core.fetchInFlight = null;
}

function installed(core: RaftCore, { id, voters, kraftVersion }: Extract<RaftEvent, { type: 'snapshotInstalled' }>): void {
  core.log.startAfter(id);
  core.voterHistory.restart({ offset: id.endOffset - 1, voters, kraftVersion });
  core.advanceHighWatermark(id.endOffset);
  if (core.role.name === 'follower') {
    core.role.fetchingSnapshot = null;
    core.fetchInFlight = null;
  }
}
