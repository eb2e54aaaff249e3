/** How a follower follows: it fetches, appends, truncates what diverges, and loads a snapshot if the leader no longer has the records. */
import { ErrorCode } from '@millrace/protocol/internal';
import { followResponse } from './begin-quorum-epoch.js';
import { bootstrapServerId } from './raft-api.js';
import type { RaftCore } from './raft-core.js';
import type { FetchResponse, FetchMessage, FetchSnapshotResponse, FetchSnapshotMessage } from './raft-messages.js';
import type { Follower } from './roles.js';

/** Longer than an election takes in one data center. */
const ELECTION_SLOT_MS = 160;

/**
 * Sends the next fetch, but only when everything appended is on disk: the leader counts the fetch offset towards the high watermark.
 * An observer without a leader sends it to any other node that may be part of the quorum, because every response names the leader. So
 * does a follower whose leader does not respond.
 */
export function fetchIfIdle(raft: RaftCore, now: number): void {
  const { role, log } = raft;
  if (raft.fetchInFlight !== null || log.flushedOffset < log.endOffset) return;
  if (raft.retryFetchAt !== Infinity && now < raft.retryFetchAt) return;
  if (role.name === 'follower') {
    const other = role.isLeaderSilent ? nextNode(raft, role.leaderId) : undefined;
    if (other !== undefined) return discover(raft, other);
    sendFetch(raft, role.leaderId, role.fetchingSnapshot === null ? nextFetch(raft) : nextSnapshotFetch(raft, role.fetchingSnapshot));
  } else if (role.name === 'unattached' && !raft.isVoter) {
    const node = nextNode(raft, -1);
    if (node !== undefined) discover(raft, node);
  }
}

/**
 * Another voter or a bootstrap server. Their addresses can be outdated in the one or the other place, so both are used. They take turns,
 * because a broker that chose a lost host again and again would outlast its session.
 */
function nextNode(raft: RaftCore, exceptId: number): number | undefined {
  const { bootstrapServers } = raft.options;
  const nodes = raft.otherVoters().flatMap(({ id }) => (id === exceptId ? [] : id));
  for (let index = 0; index < bootstrapServers; index++) nodes.push(bootstrapServerId(index));
  return nodes.length === 0 ? undefined : nodes[(raft.node.id + raft.discoveries++) % nodes.length];
}

// The response must come at once: its records are not used, only the leader that it names.
function discover(raft: RaftCore, to: number): void {
  sendFetch(raft, to, { ...nextFetch(raft), maxWaitMs: 0 });
}

function sendFetch(raft: RaftCore, to: number, request: FetchMessage | FetchSnapshotMessage): void {
  raft.retryFetchAt = Infinity;
  raft.fetchInFlight = request;
  raft.send(to, request);
}

function nextFetch(raft: RaftCore): FetchMessage {
  return {
    type: 'fetch',
    clusterId: raft.options.clusterId,
    replica: raft.node,
    currentLeaderEpoch: raft.epoch,
    fetchOffset: raft.log.endOffset,
    lastFetchedEpoch: raft.log.lastEpoch,
    highWatermark: raft.highWatermark,
    maxWaitMs: raft.options.timeouts.fetchMaxWaitMs,
  };
}

function nextSnapshotFetch(raft: RaftCore, { id, position }: NonNullable<Follower['fetchingSnapshot']>): FetchSnapshotMessage {
  const { clusterId } = raft.options;
  return { type: 'fetchSnapshot', clusterId, replica: raft.node, snapshotId: id, position, currentLeaderEpoch: raft.epoch };
}

export function handleFetchResponse(raft: RaftCore, from: number, request: FetchMessage, response: FetchResponse, now: number): void {
  if (followResponse(raft, response, now) || raft.fetchInFlight !== request) return;
  raft.fetchInFlight = null;
  if (raft.role.name === 'follower') raft.role.isLeaderSilent = false;
  const role = currentFollower(raft, from);
  if (role === undefined || response.errorCode !== ErrorCode.NONE) return retryFetch(raft, now);
  role.fetchDeadline = now + raft.options.timeouts.fetchTimeoutMs;
  role.hasFetched = true;
  role.isLeaderRefusing = false;
  if (response.divergingEpoch !== null) return truncate(raft, response.divergingEpoch.epoch, response.divergingEpoch.endOffset);
  if (response.snapshotId !== null) {
    role.fetchingSnapshot = { id: response.snapshotId, position: 0 };
    return;
  }
  role.leaderHighWatermark = response.highWatermark;
  // The fetch stays in flight until `logFlushed` confirms the append.
  if (response.records.length > 0) {
    raft.fetchInFlight = request;
    raft.effects.push({ type: 'appendFetched', records: response.records });
  } else {
    followHighWatermark(raft);
  }
}

/** Follows the leader's high watermark, but only up to what this node has on disk. */
export function followHighWatermark(raft: RaftCore): void {
  if (raft.role.name !== 'follower') return;
  raft.advanceHighWatermark(Math.min(raft.role.leaderHighWatermark, raft.log.flushedOffset));
}

export function handleFetchSnapshotResponse(
  raft: RaftCore,
  from: number,
  request: FetchSnapshotMessage,
  response: FetchSnapshotResponse,
  now: number,
): void {
  if (followResponse(raft, response, now) || raft.fetchInFlight !== request) return;
  raft.fetchInFlight = null;
  const role = currentFollower(raft, from);
  if (role === undefined) return retryFetch(raft, now);
  const fetching = role.fetchingSnapshot;
  if (fetching === null || fetching.position !== response.position) return;
  role.fetchDeadline = now + raft.options.timeouts.fetchTimeoutMs;
  role.isLeaderRefusing = false;
  if (response.errorCode !== ErrorCode.NONE) {
    // The leader no longer has the snapshot. The response to the next fetch names another one.
    role.fetchingSnapshot = null;
    return retryFetch(raft, now);
  }
  fetching.position += response.bytes.length;
  const last = fetching.position >= response.size;
  // The fetch stays in flight until `snapshotInstalled` confirms the last write.
  if (last) raft.fetchInFlight = request;
  raft.effects.push({ type: 'writeSnapshot', id: fetching.id, position: response.position, bytes: response.bytes, last });
}

/**
 * A leader that refuses a connection has probably crashed. If a majority still reaches it, they reject the pre-votes. Only a follower that has
 * fetched from it hurries, or a voter behind a firewall would start one election after the other.
 */
export function handleRefusal(raft: RaftCore, from: number, now: number): void {
  const role = currentFollower(raft, from);
  if (role === undefined || !role.hasFetched || role.isLeaderRefusing === true || !raft.isVoter) return;
  role.isLeaderRefusing = true;
  // All followers notice a crash at the same time. Each has its own slot, so that two of them rarely split the vote.
  const slot = raft.voters.filter(({ id }) => id !== from && id < raft.node.id).length;
  const delayMs = slot * ELECTION_SLOT_MS + 1 + raft.options.random.below(ELECTION_SLOT_MS / 4);
  role.fetchDeadline = Math.min(role.fetchDeadline, now + delayMs);
}

export function retryFetch(raft: RaftCore, now: number): void {
  raft.fetchInFlight = null;
  raft.retryFetchAt = now + raft.options.timeouts.retryBackoffMs;
}

// Truncates to where both logs may still agree. The next fetch can find another divergence before that.
function truncate(raft: RaftCore, epoch: number, endOffset: number): void {
  const offset = Math.min(raft.log.endOffsetFor(epoch).endOffset, endOffset);
  if (offset < raft.highWatermark)
    throw new RangeError(`the leader's log diverges at offset ${offset}, but all records before ${raft.highWatermark} are committed`);
  raft.log.truncate(offset);
  raft.voterHistory.truncate(offset);
  raft.effects.push({ type: 'truncate', offset });
}

function currentFollower({ role }: RaftCore, from: number): Follower | undefined {
  return role.name === 'follower' && role.leaderId === from ? role : undefined;
}
