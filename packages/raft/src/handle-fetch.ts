/** Fetch on the leader. The request has the follower's progress. The response has records, a diverging epoch or a snapshot ID. */
import { ErrorCode } from '@millrace/protocol/internal';
import { announcementPeriodMs } from './begin-quorum-epoch.js';
import { quorumRules } from './quorum-rules.js';
import { newProgress, type RaftCore } from './raft-core.js';
import type { FetchResponse, FetchMessage } from './raft-messages.js';
import { type Leader, observerKey, type ReplicaProgress } from './roles.js';
import type { ReplicaKey } from './voter-set.js';

const noRecords = new Uint8Array(0);
/** An observer is forgotten after this time without a fetch. */
const OBSERVER_EXPIRY_MS = 300_000;

export function handleFetch(raft: RaftCore, token: number, request: FetchMessage, now: number): void {
  const errorCode = leaderOnlyError(raft, request.clusterId, request.currentLeaderEpoch);
  const { role } = raft;
  if (errorCode !== ErrorCode.NONE || role.name !== 'leader') return respond(raft, token, { errorCode });
  const divergence = divergenceOf(raft, request);
  if (divergence !== null) return respond(raft, token, divergence);
  if (request.fetchOffset > raft.log.endOffset) return respond(raft, token, { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
  recordProgress(raft, role, request, now);
  updateHighWatermark(raft);
  if (raft.role !== role) return respond(raft, token, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  if (hasNews(raft, request) || request.maxWaitMs <= 0) return respond(raft, token, { readFrom: request.fetchOffset });
  role.waiting.push({ token, request, deadline: now + request.maxWaitMs });
}

/** The checks of all requests that only the leader may handle. */
export function leaderOnlyError(raft: RaftCore, clusterId: string | null, epoch: number): number {
  if (!raft.isOwnCluster(clusterId)) return ErrorCode.INCONSISTENT_CLUSTER_ID;
  if (raft.shuttingDown) return ErrorCode.BROKER_NOT_AVAILABLE;
  if (epoch < raft.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (epoch > raft.epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  return raft.role.name === 'leader' ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

// Null if the follower's log is a prefix of this one. Otherwise the snapshot to load or the epoch at which the logs diverge.
function divergenceOf({ log }: RaftCore, { fetchOffset, lastFetchedEpoch }: FetchMessage): Partial<FetchResponse> | null {
  const latest = log.latestSnapshot;
  const earliest = log.earliestSnapshot;
  if (latest !== undefined && earliest !== undefined) {
    const needsSnapshot =
      fetchOffset === 0 ||
      fetchOffset < log.startOffset ||
      (fetchOffset === log.startOffset && earliest.endOffset === log.startOffset && lastFetchedEpoch !== earliest.epoch) ||
      (log.startOffset > 0 && lastFetchedEpoch < earliest.epoch);
    if (needsSnapshot) return { snapshotId: latest };
  }
  if (fetchOffset === 0 && log.startOffset === 0) return null;
  const end = log.endOffsetFor(lastFetchedEpoch);
  const agrees = end.epoch === lastFetchedEpoch && end.endOffset >= fetchOffset;
  return agrees ? null : { divergingEpoch: end };
}

/** Whether this key is that of another voter, directory included. */
export function isOtherVoter(raft: RaftCore, replica: ReplicaKey): boolean {
  return replica.id !== raft.node.id && raft.voters.some((voter) => quorumRules.isVoter(voter, replica));
}

function recordProgress(raft: RaftCore, leader: Leader, { replica, fetchOffset }: FetchMessage, now: number): void {
  const { id } = replica;
  if (id < 0) return;
  const isVoter = isOtherVoter(raft, replica);
  const known = isVoter ? leader.voters.get(id) : leader.observers.get(observerKey(replica));
  // The fetch is the first to tell the directory of a static voter.
  const progress = known === undefined ? newProgress(replica) : { ...known, key: replica };
  noteFetch(progress, fetchOffset, raft.log.endOffset, now);
  if (!isVoter) {
    leader.observers.set(observerKey(replica), progress);
    return;
  }
  leader.voters.set(id, progress);
  leader.heardMs.set(id, now);
  leader.announceAt.set(id, now + announcementPeriodMs(raft));
}

function noteFetch(progress: ReplicaProgress, fetchOffset: number, leaderEndOffset: number, now: number): void {
  if (fetchOffset >= leaderEndOffset) progress.lastCaughtUpMs = now;
  else if (progress.leaderEndOffsetAtLastFetch >= 0 && fetchOffset >= progress.leaderEndOffsetAtLastFetch) {
    progress.lastCaughtUpMs = progress.lastFetchMs;
  }
  // Requests can arrive out of order. An older one must not reduce the progress that was counted.
  progress.endOffset = Math.max(progress.endOffset, fetchOffset);
  progress.lastFetchMs = now;
  progress.leaderEndOffsetAtLastFetch = leaderEndOffset;
}

/** Computes the high watermark from what each voter, this node included, has on disk. */
export function updateHighWatermark(raft: RaftCore): void {
  const { role } = raft;
  if (role.name !== 'leader') return;
  const offsets = raft.voters.map((voter) =>
    quorumRules.isVoter(voter, raft.node) ? raft.log.flushedOffset : (role.voters.get(voter.id)?.endOffset ?? -1),
  );
  const offset = quorumRules.highWatermark(offsets, role.epochStartOffset);
  if (offset !== null) raft.advanceHighWatermark(offset);
  respondToWaiting(raft, role, -Infinity);
}

/** Responds to waiting fetches if there are new records, a new high watermark, or if their time is over. */
export function respondToWaiting(raft: RaftCore, leader: Leader, now: number): void {
  const due = leader.waiting.filter((one) => one.deadline <= now || hasNews(raft, one.request));
  if (due.length === 0) return;
  leader.waiting = leader.waiting.filter((one) => !due.includes(one));
  for (const { token, request } of due) respond(raft, token, { readFrom: request.fetchOffset });
}

export function forgetObservers(leader: Leader, now: number): void {
  for (const [id, { lastFetchMs }] of leader.observers) if (now - lastFetchMs >= OBSERVER_EXPIRY_MS) leader.observers.delete(id);
}

function hasNews(raft: RaftCore, request: FetchMessage): boolean {
  return request.fetchOffset < raft.log.endOffset || (raft.highWatermark > request.highWatermark && raft.highWatermark >= 0);
}

function respond(raft: RaftCore, token: number, part: Partial<FetchResponse>): void {
  const response: FetchResponse = {
    type: 'fetch',
    errorCode: ErrorCode.NONE,
    leaderId: raft.leaderId,
    leaderEpoch: raft.epoch,
    highWatermark: raft.highWatermark,
    divergingEpoch: null,
    snapshotId: null,
    readFrom: null,
    records: noRecords,
    ...part,
  };
  raft.effects.push({ type: 'respond', token, response });
}
