/**
 * The share partitions of one partition of `__share_group_state`: up to which offset a share group has finished a partition, and the state
 * of the records after it. The leader of each partition keeps the state of records in memory and writes it here, to survive a restart.
 */
import { type Decoded, ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type {
  InitializeShareGroupStateRequest,
  InitializeShareGroupStateResponse,
} from '@millrace/protocol/messages/initialize-share-group-state';
import type { DeleteShareGroupStateResponse } from '@millrace/protocol/messages/delete-share-group-state';
import type { ReadShareGroupStateRequest, ReadShareGroupStateResponse } from '@millrace/protocol/messages/read-share-group-state';
import type { ReadShareGroupStateSummaryResponse } from '@millrace/protocol/messages/read-share-group-state-summary';
import type { WriteShareGroupStateRequest, WriteShareGroupStateResponse } from '@millrace/protocol/messages/write-share-group-state';
import type { CoordinatorCore, CoordinatorDecision, LogPosition, RequestMeans } from '../coordinator-core.js';
import { isTerminal, type RecordState } from '../share-partition/in-flight-ranges.js';
import type { SharePartitionKey, ShareSnapshotRecord, ShareStateRecord, ShareUpdateRecord } from './share-state-record.js';
import { applyStateBatches, combineStateBatches, type StateBatch } from './state-batches.js';

type InitializeRequest = Decoded<InitializeShareGroupStateRequest>['topics'][number]['partitions'][number];
type ReadRequest = Decoded<ReadShareGroupStateRequest>['topics'][number]['partitions'][number];
type WriteRequest = Decoded<WriteShareGroupStateRequest>['topics'][number]['partitions'][number];

/** The result for one partition, in the response of each API. */
export type InitializeShareStateResult = InitializeShareGroupStateResponse['results'][number]['partitions'][number];
export type DeleteShareStateResult = DeleteShareGroupStateResponse['results'][number]['partitions'][number];
export type ReadShareStateResult = ReadShareGroupStateResponse['results'][number]['partitions'][number];
export type WriteShareStateResult = WriteShareGroupStateResponse['results'][number]['partitions'][number];
export type ShareStateSummary = ReadShareGroupStateSummaryResponse['results'][number]['partitions'][number];

/** Records before this offset are not needed any more. */
export interface LogPruning {
  readonly beforeOffset: number;
}

export type ShareStateDecision = CoordinatorDecision<ShareStateRecord, never, LogPruning>;

/** The settings of a share coordinator, and what the broker knows. */
export interface ShareCoordinatorEnvironment {
  /** `share.coordinator.snapshot.update.records.per.snapshot` */
  readonly updatesPerSnapshot: number;
  /** `share.coordinator.cold.partition.snapshot.interval.ms` */
  readonly coldPartitionMs: number;
  readonly partitionExists: (topicId: string, partition: number) => boolean;
}

interface ShareState {
  readonly key: SharePartitionKey;
  readonly snapshotEpoch: number;
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  /** The highest leader epoch of all requests. A new initialization sets `leaderEpoch` back, but must not let old leaders write. */
  readonly lastLeaderEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
  readonly createTimestamp: number;
  readonly writeTimestamp: number;
  readonly stateBatches: readonly StateBatch[];
  /** The number of updates since the last snapshot that they caused. */
  readonly updates: number;
  /** The offset of the last snapshot. The log before the lowest of these offsets is not needed any more. */
  readonly snapshotAt: number;
}

const UNINITIALIZED = -1;

export class ShareCoordinator implements CoordinatorCore<ShareStateRecord, never, LogPruning> {
  readonly #environment: ShareCoordinatorEnvironment;
  readonly #states = new Map<string, ShareState>();

  constructor(environment: ShareCoordinatorEnvironment) {
    this.#environment = environment;
  }

  stateOf(key: SharePartitionKey): { readonly startOffset: number; readonly stateBatches: readonly StateBatch[] } | undefined {
    return this.#states.get(idOf(key));
  }

  get partitionCount(): number {
    return this.#states.size;
  }

  /** For each partition that a group has begun, the offset up to which it would have got if it finished its records in order. */
  *progress(): Generator<SharePartitionKey & { readonly offset: number }, void, void> {
    for (const { key, startOffset, deliveryCompleteCount } of this.#states.values())
      if (startOffset !== UNINITIALIZED) yield { ...key, offset: startOffset + Math.max(0, deliveryCompleteCount) };
  }

  /** Starts a share partition, or starts it again at another offset with a higher state epoch. */
  initialize(key: SharePartitionKey, { stateEpoch, startOffset }: InitializeRequest, { now, token }: RequestMeans): ShareStateDecision {
    const state = this.#states.get(idOf(key));
    const refused =
      invalid(key, { stateEpoch }) ??
      (state !== undefined && state.stateEpoch > stateEpoch ? failure(ErrorCode.FENCED_STATE_EPOCH) : this.#unknownPartition(key));
    if (refused !== null) return respond<InitializeShareStateResult>(token, key, refused);
    const record: ShareSnapshotRecord = {
      type: 'share-snapshot',
      key,
      value: {
        snapshotEpoch: state === undefined ? 0 : state.snapshotEpoch + 1,
        stateEpoch,
        leaderEpoch: 0,
        startOffset,
        deliveryCompleteCount: startOffset === UNINITIALIZED ? UNINITIALIZED : 0,
        createTimestamp: now,
        writeTimestamp: now,
        stateBatches: [],
      },
    };
    return respond<InitializeShareStateResult>(token, key, success, [record]);
  }

  /** Responds to a new leader, and from then on refuses the writes of earlier ones. */
  read(key: SharePartitionKey, { leaderEpoch }: ReadRequest, { now, token }: RequestMeans): ShareStateDecision {
    const state = invalid(key, { leaderEpoch }) ?? this.#find(key, 'Read', leaderEpoch);
    if ('errorCode' in state)
      return respond<ReadShareStateResult>(token, key, { ...state, stateEpoch: 0, startOffset: 0, stateBatches: [] });
    const { stateEpoch, startOffset, deliveryCompleteCount, stateBatches } = state;
    const isKnown = state.lastLeaderEpoch === leaderEpoch;
    const change = { leaderEpoch, startOffset, deliveryCompleteCount, stateBatches: [] };
    const body = { ...success, stateEpoch, startOffset, stateBatches: [...stateBatches] };
    return respond<ReadShareStateResult>(token, key, body, isKnown ? [] : [this.#write(state, change, now)]);
  }

  write(key: SharePartitionKey, request: WriteRequest, { now, token }: RequestMeans): ShareStateDecision {
    const { leaderEpoch, stateEpoch } = request;
    const state = invalid(key, { leaderEpoch, stateEpoch }) ?? this.#find(key, 'Write', leaderEpoch, stateEpoch);
    if ('errorCode' in state) return respond<WriteShareStateResult>(token, key, state);
    return respond<WriteShareStateResult>(token, key, success, [this.#write(state, { ...request, leaderEpoch: state.leaderEpoch }, now)]);
  }

  delete(key: SharePartitionKey, { token }: RequestMeans): ShareStateDecision {
    const refused = invalid(key, {}) ?? this.#unknownPartition(key);
    if (refused !== null) return respond<DeleteShareStateResult>(token, key, refused);
    return respond<DeleteShareStateResult>(token, key, success, this.#states.has(idOf(key)) ? [tombstone(key)] : []);
  }

  /**
   * The start offset is -1 if there is no state.
   * @param skipsFinished moves it past finished records. A leader stores the start offset from before its change, so it lags behind.
   */
  readSummary(key: SharePartitionKey, { token }: RequestMeans, skipsFinished: boolean = false): ShareStateDecision {
    const refused = invalid(key, {}) ?? this.#unknownPartition(key);
    const state = refused === null ? this.#states.get(idOf(key)) : undefined;
    const { stateEpoch = 0, leaderEpoch = 0, startOffset = UNINITIALIZED, deliveryCompleteCount = UNINITIALIZED } = state ?? {};
    const skipped = skipsFinished && state !== undefined ? leadingFinished(state) : 0;
    const body = {
      ...(refused ?? success),
      stateEpoch,
      leaderEpoch,
      startOffset: refused === null ? startOffset + skipped : 0,
      deliveryCompleteCount: deliveryCompleteCount === UNINITIALIZED ? UNINITIALIZED : Math.max(0, deliveryCompleteCount - skipped),
    };
    return respond<ShareStateSummary>(token, key, body);
  }

  /** Writes new snapshots of idle share partitions, so that the log before them can be deleted. Call this every `coldPartitionMs`. */
  snapshotColdPartitions(now: number): ShareStateDecision {
    const states = [...this.#states.values()];
    // If all are idle, new snapshots would free nothing.
    if (states.every(({ createTimestamp, writeTimestamp }) => createTimestamp !== writeTimestamp)) return decision([]);
    const cold = states.filter(({ writeTimestamp }) => now - writeTimestamp >= this.#environment.coldPartitionMs);
    return decision(cold.map((state) => snapshot(state, { writeTimestamp: now })));
  }

  onTopicDeleted(topicId: string): ShareStateDecision {
    return decision([...this.#states.values()].filter(({ key }) => key.topicId === topicId).map(({ key }) => tombstone(key)));
  }

  /** Call this every `share.coordinator.state.topic.prune.interval.ms`. */
  pruneLog(): ShareStateDecision {
    const beforeOffset = [...this.#states.values()].reduce((first, { snapshotAt }) => Math.min(first, snapshotAt), Infinity);
    return { ...decision([]), effects: beforeOffset === Infinity ? [] : [{ beforeOffset }] };
  }

  onLoaded(): ShareStateDecision {
    return decision([]);
  }

  deadline(): ShareStateDecision {
    return decision([]);
  }

  replay(record: ShareStateRecord, { offset }: LogPosition): void {
    if (record.type === 'unknown') return;
    const { key } = record;
    const id = idOf(key);
    const state = this.#states.get(id);
    if (record.value === null) {
      this.#states.delete(id);
    } else if (record.type === 'share-snapshot') {
      const { deliveryCompleteCount = UNINITIALIZED, ...value } = record.value;
      const lastLeaderEpoch = Math.max(value.leaderEpoch, state?.lastLeaderEpoch ?? 0);
      // Other snapshots, such as those of an initialization, do not start a new count in Kafka.
      const updates = state === undefined || state.updates >= this.#environment.updatesPerSnapshot ? 0 : state.updates;
      const stateBatches = combineStateBatches(value.stateBatches, value.startOffset);
      this.#states.set(id, { ...value, key, stateBatches, deliveryCompleteCount, lastLeaderEpoch, updates, snapshotAt: offset });
    } else {
      this.#states.set(id, updated(key, state, record.value, offset));
    }
  }

  /** No transaction writes to this log. */
  replayMarker(): void {}

  advance(): void {}

  #find(key: SharePartitionKey, operation: 'Read' | 'Write', leaderEpoch: number, stateEpoch = Infinity): ShareState | Failure {
    const state = this.#states.get(idOf(key));
    if (state === undefined)
      return failure(ErrorCode.INVALID_REQUEST, `${operation} operation on uninitialized share partition not allowed.`);
    if (state.lastLeaderEpoch > leaderEpoch) return failure(ErrorCode.FENCED_LEADER_EPOCH);
    if (state.stateEpoch > stateEpoch) return failure(ErrorCode.FENCED_STATE_EPOCH);
    return this.#unknownPartition(key) ?? state;
  }

  #unknownPartition({ topicId, partition }: SharePartitionKey): Failure | null {
    return this.#environment.partitionExists(topicId, partition) ? null : failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  #write(state: ShareState, change: Change, now: number): ShareSnapshotRecord | ShareUpdateRecord {
    const { leaderEpoch } = change;
    const startOffset = Math.max(change.startOffset, state.startOffset);
    const deliveryCompleteCount = completeCount(state, change);
    if (state.updates >= this.#environment.updatesPerSnapshot) {
      const stateBatches = applyStateBatches(state.stateBatches, change.stateBatches, startOffset);
      const timestamps = { createTimestamp: now, writeTimestamp: now };
      return snapshot(state, { leaderEpoch, startOffset, deliveryCompleteCount, stateBatches, ...timestamps });
    }
    const stateBatches = combineStateBatches(change.stateBatches, startOffset);
    const { key, snapshotEpoch } = state;
    return { type: 'share-update', key, value: { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches } };
  }
}

type Change = Pick<ShareState, 'leaderEpoch' | 'startOffset' | 'deliveryCompleteCount' | 'stateBatches'>;

/** Writes can arrive out of order, so the count of the higher start offset is right. */
function completeCount(state: ShareState, change: Change): number {
  if (change.startOffset > state.startOffset) return change.deliveryCompleteCount;
  if (change.startOffset < state.startOffset) return state.deliveryCompleteCount;
  return Math.max(change.deliveryCompleteCount, state.deliveryCompleteCount);
}

/** The number of finished offsets from the start offset on, up to the first unfinished one. */
function leadingFinished({ startOffset, stateBatches }: ShareState): number {
  let offset = startOffset;
  for (const { firstOffset, lastOffset, deliveryState } of stateBatches) {
    if (firstOffset !== offset || !isTerminal(deliveryState as RecordState)) break;
    offset = lastOffset + 1;
  }
  return offset - startOffset;
}

function updated(key: SharePartitionKey, state: ShareState | undefined, value: ShareUpdateRecord['value'], offset: number): ShareState {
  const { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount = UNINITIALIZED, stateBatches } = value;
  if (state === undefined) {
    // Its snapshot was deleted from the log. Kafka goes on without it too.
    const times = { createTimestamp: 0, writeTimestamp: 0 };
    const epochs = { snapshotEpoch, stateEpoch: 0, leaderEpoch, lastLeaderEpoch: leaderEpoch };
    const combined = combineStateBatches(stateBatches, startOffset);
    return { key, ...epochs, startOffset, deliveryCompleteCount, ...times, stateBatches: combined, updates: 1, snapshotAt: offset };
  }
  const start = startOffset === UNINITIALIZED ? state.startOffset : startOffset;
  return {
    ...state,
    leaderEpoch: leaderEpoch === -1 ? state.leaderEpoch : leaderEpoch,
    lastLeaderEpoch: Math.max(leaderEpoch, state.lastLeaderEpoch),
    startOffset: start,
    deliveryCompleteCount,
    stateBatches: applyStateBatches(state.stateBatches, stateBatches, start),
    updates: state.updates + 1,
  };
}

function snapshot(state: ShareState, changes: Partial<ShareState>): ShareSnapshotRecord {
  const { key, snapshotEpoch, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, ...rest } = { ...state, ...changes };
  const { createTimestamp, writeTimestamp, stateBatches } = rest;
  const epochs = { snapshotEpoch: snapshotEpoch + 1, stateEpoch, leaderEpoch };
  const value = { ...epochs, startOffset, deliveryCompleteCount, createTimestamp, writeTimestamp, stateBatches: [...stateBatches] };
  return { type: 'share-snapshot', key, value };
}

function tombstone(key: SharePartitionKey): ShareSnapshotRecord {
  return { type: 'share-snapshot', key, value: null };
}

function idOf({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${topicId}:${partition}:${groupId}`;
}

interface Failure {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

const success: Failure = { errorCode: ErrorCode.NONE, errorMessage: null };

function failure(errorCode: number, message: string = errorMessage(errorCode)): Failure {
  return { errorCode, errorMessage: message };
}

function invalid({ partition }: SharePartitionKey, epochs: { leaderEpoch?: number; stateEpoch?: number }): Failure | null {
  const { leaderEpoch = 0, stateEpoch = 0 } = epochs;
  const name = partition < 0 ? 'partition id' : leaderEpoch < 0 ? 'leader epoch' : stateEpoch < 0 ? 'state epoch' : null;
  return name === null ? null : failure(ErrorCode.INVALID_REQUEST, `The ${name} cannot be a negative number.`);
}

function decision(records: readonly ShareStateRecord[]): ShareStateDecision {
  return { records, events: [], responses: [], deadlines: [] };
}

function respond<Result extends { partition: number }>(
  token: unknown,
  { partition }: SharePartitionKey,
  result: Omit<Result, 'partition'>,
  records: readonly ShareStateRecord[] = [],
): ShareStateDecision {
  return { ...decision(records), responses: [{ token, body: { partition, ...result } }] };
}
