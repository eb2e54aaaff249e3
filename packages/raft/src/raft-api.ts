/** The input and output of the state machine: events and effects. Both are plain data. */
import type { LeaderChangeMessage, VotersRecord } from './generated/index.js';
import type { QuorumState } from './quorum-state.js';
import type { RaftResponse, RaftRequest, SnapshotId } from './raft-messages.js';
import type { VotersEntry } from './voter-history.js';
import type { ReplicaKey, VoterEndpoint, VoterSet } from './voter-set.js';

export interface RaftRandom {
  /** An integer in [0, limit). */
  below(limit: number): number;
}

/** Kafka's settings `controller.quorum.*`. */
export interface RaftTimeouts {
  readonly electionTimeoutMs: number;
  readonly fetchTimeoutMs: number;
  readonly electionBackoffMaxMs: number;
  readonly requestTimeoutMs: number;
  readonly retryBackoffMs: number;
  readonly fetchMaxWaitMs: number;
}

export const defaultTimeouts: RaftTimeouts = {
  electionTimeoutMs: 1000,
  fetchTimeoutMs: 2000,
  electionBackoffMaxMs: 1000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
  fetchMaxWaitMs: 500,
};

/** The start of an epoch in the log, as in `leader-epoch-checkpoint`. */
export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
}

/** The state of the log at the start. */
export interface LogState {
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  /** Ascending. */
  readonly epochs: readonly EpochStart[];
  /** Ascending, without the bootstrap snapshot (0, 0). */
  readonly snapshots: readonly SnapshotId[];
}

export interface RaftOptions {
  readonly node: ReplicaKey;
  readonly clusterId: string;
  /** The listeners of this node, as other nodes reach them; empty for a node that is only a broker. */
  readonly endpoints: readonly VoterEndpoint[];
  /** The listener that every voter must have: the first of `controller.listener.names`. */
  readonly listenerName: string;
  /** The static voters or those of the snapshot, then every change in the log after it. */
  readonly voterHistory: readonly VotersEntry[];
  /** The number of `controller.quorum.bootstrap.servers`. Requests to them have the IDs that `bootstrapServerId` returns. */
  readonly bootstrapServers: number;
  /** `controller.quorum.auto.join.enable`: whether a controller that is not a voter makes itself one. */
  readonly autoJoin: boolean;
  readonly quorumState: QuorumState;
  readonly log: LogState;
  readonly timeouts: RaftTimeouts;
  readonly random: RaftRandom;
}

/** The ID for requests to a bootstrap server, whose node ID is not known. Responses from it have this ID too. */
export function bootstrapServerId(index: number): number {
  return -2 - index;
}

/** A range of kraft.version levels. */
export interface KraftVersionRange {
  readonly minKraftVersion: number;
  readonly maxKraftVersion: number;
}

/** The events of a node. */
export type RaftEvent =
  /** The first event. */
  | { readonly type: 'start' }
  /** The deadline of the last step has passed. */
  | { readonly type: 'tick' }
  /** A request from another node. The `respond` effect for it has the same `token`; it can come in a later step. */
  | { readonly type: 'request'; readonly token: number; readonly request: RaftRequest }
  /** The response to a `send` effect. `request` must be the same object as in the effect. */
  | { readonly type: 'response'; readonly from: number; readonly request: RaftRequest; readonly response: RaftResponse }
  /**
   * A `send` effect got no response: the connection failed or the request timed out. `isRefused` says that the node refused the connection.
   * A voter whose leader does that starts an election without waiting for the fetch timeout.
   */
  | { readonly type: 'noResponse'; readonly from: number; readonly request: RaftRequest; readonly isRefused?: boolean }
  /**
   * Batches of one epoch were appended, by the controller of this node or because of an effect. A batch with a VotersRecord or a
   * KRaftVersionRecord needs an event of its own with the new values. They take effect at once, even if they are not committed.
   */
  | {
      readonly type: 'logAppended';
      readonly baseOffset: number;
      readonly endOffset: number;
      readonly epoch: number;
      readonly voters?: VoterSet;
      readonly kraftVersion?: number;
    }
  /** All records before this offset are on disk. Only those count for the high watermark. */
  | { readonly type: 'logFlushed'; readonly offset: number }
  /** This node wrote a snapshot of its own. */
  | { readonly type: 'snapshotCreated'; readonly id: SnapshotId }
  /** This node installed a fetched snapshot, after which its log begins. */
  | { readonly type: 'snapshotInstalled'; readonly id: SnapshotId; readonly voters: VoterSet; readonly kraftVersion: number }
  /** Segments before a snapshot were deleted. */
  | { readonly type: 'logStartMoved'; readonly offset: number }
  /** The response to a `describeVoter` effect; null if the node did not respond. */
  | { readonly type: 'voterDescribed'; readonly voter: ReplicaKey; readonly supported: KraftVersionRange | null }
  /** The controller raises kraft.version from 0 to 1. Send it only if `kraftVersionProblem` returns null. */
  | { readonly type: 'upgradeKraftVersion'; readonly kraftVersion: number }
  /** A leader that cannot do its work gives up its epoch. The node stays in the quorum. */
  | { readonly type: 'resign' }
  /** The node stops. A leader resigns first. Keep the node running until `hasLeft`, but not for longer than a request can take. */
  | { readonly type: 'shutdown' };

/** A control record for the log. The driver builds the control batch. */
export type ControlRecord =
  | { readonly type: 'leaderChange'; readonly message: LeaderChangeMessage }
  | { readonly type: 'kraftVersion'; readonly kraftVersion: number }
  | { readonly type: 'voters'; readonly record: VotersRecord };

/**
 * The driver must execute the effects in order. Effects after `persistQuorumState` must wait until the state is on disk: a node must
 * never forget a vote that it granted.
 */
export type RaftEffect =
  | { readonly type: 'persistQuorumState'; readonly state: QuorumState }
  | { readonly type: 'send'; readonly to: number; readonly request: RaftRequest }
  | { readonly type: 'respond'; readonly token: number; readonly response: RaftResponse }
  /** Send ApiVersions to a new voter, and then `voterDescribed`. */
  | { readonly type: 'describeVoter'; readonly voter: ReplicaKey; readonly endpoints: readonly VoterEndpoint[] }
  /** Append a control batch with these records (see `controlBatch`). The next event must be `logAppended`; after a flush comes `logFlushed`. */
  | { readonly type: 'append'; readonly epoch: number; readonly records: readonly ControlRecord[] }
  /** Append fetched batches unchanged. The next events must be one `logAppended` per epoch in them; after a flush comes `logFlushed`. */
  | { readonly type: 'appendFetched'; readonly records: Uint8Array }
  /** Remove all records from this offset on. */
  | { readonly type: 'truncate'; readonly offset: number }
  /** Write bytes of a snapshot to its `.checkpoint.part` file. If `last` is set, rename the file, empty the log, and send `snapshotInstalled`. */
  | {
      readonly type: 'writeSnapshot';
      readonly id: SnapshotId;
      readonly position: number;
      readonly bytes: Uint8Array;
      readonly last: boolean;
    }
  /** All records before this offset are committed. It never decreases while the node runs. */
  | { readonly type: 'highWatermark'; readonly offset: number }
  /** This node is now the leader. The controller may append when the high watermark has passed `epochStartOffset`. */
  | { readonly type: 'becameLeader'; readonly epoch: number; readonly epochStartOffset: number }
  /** This node no longer leads. The controller must discard its uncommitted state. */
  | { readonly type: 'resigned'; readonly epoch: number }
  /** This node learned of another leader; -1 for none. */
  | { readonly type: 'leaderChanged'; readonly leaderId: number; readonly epoch: number };

export interface StepResult {
  readonly effects: readonly RaftEffect[];
  /** When to send `tick`, on the clock of `now`; Infinity for never. */
  readonly deadline: number;
  /** Changes of the role, the vote and the voters, for the log of the node. */
  readonly logEvents?: readonly { readonly message: string; readonly fields: Record<string, unknown> }[];
}
