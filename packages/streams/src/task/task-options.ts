/** What a task gets from its runtime, and what its processors get from it. */
import type { Logger } from '@millrace/platform';
import type { WarningCode } from '@millrace/platform/warnings';
import type { RecordHeader } from '@millrace/protocol';
import type { FailurePolicy, LateRecordHandler, RecordPart } from '../failures/failed-record.js';
import type { Processor, ProcessorContext, RecordContext, StoredRecord, StreamRecord } from '../processor.js';
import type { Entries } from '../state/entries.js';
import type { RecordCache, StoreCache } from '../state/record-cache.js';
import type { StateStore, StoreBuilder, StoreContext } from '../state/state-store.js';
import type { Topology, TopologyNode } from '../topology/topology.js';
import type { TopicLayout } from '../truncation/refusals.js';
import type { NodeTruncations } from '../truncation/task-truncations.js';
import type { Window } from '../windows.js';
import type { PassingChange } from './frame.js';
import type { OperatorTime } from './operator-times.js';
import type { LimitedTime, TimeFollower } from './time-limit.js';

/** A record that a task writes. */
export interface OutputRecord {
  readonly topic: string;
  /** Undefined: by the key. */
  readonly partition: number | undefined;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
}

export interface RecordCollector {
  /**
   * The result has the offset of the record; null if nobody writes it. `onRefused` is called if the broker does not accept this record, and
   * returns true to go on without it.
   */
  send(record: OutputRecord, onRefused?: (error: Error) => boolean): PromiseLike<{ readonly offset: number }> | null;
  /** Refuses what the broker would reject, while the input record can still be skipped. @throws KafkaError, or RangeError for a partition */
  checkRecord?(record: OutputRecord): void;
  /** The same for the time of a change to a store. @throws KafkaError */
  checkTime?(topic: string, timestamp: number): void;
  /** The error with which the producer refuses a record of this size, or null. */
  sizeError?(record: OutputRecord): Error | null;
  /** For partitioners. */
  partitionCount(topic: string): number | Promise<number>;
}

/** Measures a node. It is called for every record. */
export interface NodeObserver {
  received(timestamp: number): void;
  /** A source has read the record, or a sink has written it. */
  transferred(record: Pick<OutputRecord, 'topic' | 'key' | 'value' | 'headers'>): void;
}

/** Measures what costs time for each record. */
export interface TaskDetails {
  /** How far the timestamp of a record is behind the stream time. */
  onLateness(ms: number): void;
  buildStore(builder: StoreBuilder, context: StoreContext): StateStore;
  onCache(store: string, cache: StoreCache): void;
}

export interface TaskOptions {
  readonly applicationId: string;
  readonly taskId: string;
  readonly partition: number;
  readonly topology: Topology;
  readonly nodes: readonly TopologyNode[];
  readonly globalStores: ReadonlyMap<string, StateStore>;
  readonly collector: RecordCollector;
  readonly cache: RecordCache;
  /** Called for each node in `start`. Default: nothing is measured. */
  readonly observe?: (node: TopologyNode, hasChildren: boolean) => NodeObserver;
  /** Calls a punctuator, and can measure it. */
  readonly punctuate?: (punctuator: () => void) => void;
  readonly details?: TaskDetails | undefined;
  /** Opens the entries of a store on disk. Null: all stores are in memory. */
  readonly openEntries: ((store: string) => Entries) | null;
  /** Milliseconds since the epoch. */
  readonly systemTimeMs: () => number;
  /** How often joins look for records that stay without a partner, and windows for final results. */
  readonly emitIntervalMs: number;
  /** What time must not pass; see `TimeLimit`. Default: it follows every timestamp. */
  readonly timeLimit?: 'wall-clock' | 'watermark';
  /** Whether the task has a watermark for later stages, although its own time does not depend on it. */
  readonly passesWatermark?: boolean;
  /** The nodes behind a repartition. Their operators share their time with those of the other partitions. Default: none. */
  readonly mixedNodes?: ReadonlySet<string>;
  /** The stores that must pass on each change. Default: none. */
  readonly uncachedStores?: ReadonlySet<string>;
  /** By topic: the stores whose caches must be empty before a record of it is taken. Default: none. */
  readonly flushedStores?: ReadonlyMap<string, readonly string[]>;
  /** After how many steps the work for one record is paused. Default 64. */
  readonly stepsAtOnce?: number;
  /** Whether the collector may only be used in the task's turns, because there can be a commit or no transaction in between. */
  readonly hasTurns?: boolean;
  /** Null: the first failure ends the task. */
  readonly failures: FailurePolicy | null;
  readonly onLate?: LateRecordHandler | undefined;
  readonly requireCompleteRecords?: boolean | undefined;
  readonly isExactlyOnce?: boolean;
  /** For truncate events. Default: each topic has one partition. */
  readonly layoutOf?: (topic: string) => Promise<TopicLayout>;
  /** Lets the task of the global tables read these partitions from their start. */
  readonly readAgain?: (topic: string, partitions: readonly number[]) => void;
  /** The sentences with the command that resets the application. */
  readonly resetAdvice?: string;
  /** Counts a record that is incomplete or late. */
  readonly onDropped?: () => void;
  /** Reports a mistake of a processor that has no caller to throw to. */
  readonly onMistake?: Logger['warn'];
  /** Resolves when a serde should try again after a passing failure. Default: it does not. */
  readonly backOff?: (error: Error, attempts: number, signal: AbortSignal) => Promise<void>;
  /** Called when a promise has settled, so that the task may have work again. */
  readonly onProgress?: () => void;
  readonly warn: Logger['warn'];
}

/** What the processors of the DSL use in addition. */
export interface TaskContext<K = unknown, V = unknown> extends ProcessorContext<K, V> {
  readonly signal: AbortSignal;
  recordContext: RecordContext;
  /** The time before which all windows have passed on their final results, by store. */
  readonly closedMs: Map<string, number>;
  readonly emitIntervalMs: number;
  /**
   * Skips a record that lacks a part, if that is on purpose: by default for a tombstone, and for a null from the last key selector.
   * @throws IncompleteRecordError otherwise
   */
  incomplete(missing: RecordPart, isOnPurpose?: boolean): void;
  /** Null unless the node is a table, or writes a repartition topic that leads to one. */
  readonly truncations: NodeTruncations | null;
  /** Logs a warning that names the operator. */
  warn(code: WarningCode, message: string, oncePer?: object): void;
  /** Reports a record whose window is closed, with the grace period that would have kept it open. */
  late(record: StreamRecord, window: Window, sufficientGraceMs: number): void;
  /** Lets each change of this table reach the changelog only after the nodes that follow. Call it in the supplier. */
  logAfterForward(store: string): void;
  /** Calls `work` once after `emitIntervalMs`, also if no more records come. Until then, further calls with it do nothing. */
  defer(work: () => unknown): void;
  /** A time that is committed with the offsets. Each call in a supplier returns another one of its kind. */
  committedTime(store: string, kind?: string): OperatorTime;
  /** Returns the limit of the operator's time. `follower` is called when a watermark raises it. Call it in the supplier. */
  limitTime(follower?: TimeFollower): LimitedTime;
  /** Opens a store that Java's topology connects to a neighbouring node instead. Call it in the supplier. */
  borrowStore<Store>(name: string): Store;
  /** Whether the task goes on after a failure. */
  readonly canSkip: boolean;
  /** Whether a failure of the current call rolls nothing back. */
  readonly isDetached: boolean;
  /** Changes state outside of the stores, under the lock of `store`. `change` returns its undo, and can be called again after that. */
  change(store: string | null, change: () => () => void): void;
  /** As `committedTime`, but it is only rolled back, and not committed. */
  localTime(store: string, ms: number): OperatorTime;
  /** @throws KafkaError if the changelog of the store would reject the time of the current record */
  checkTime(store: string): void;
  /** Writes a key and a value with the serdes of a store. @throws what `put` would throw */
  bytesOf(store: string, key: unknown, value: unknown): ReturnType<StoredRecord['bytes']>;
  /** Runs a part of the work in which a failure skips only its call. It is charged to the record of `recordContext`. */
  detach(recordContext: RecordContext, work: () => void): void;
  /** Returns a value that can wait, although a processor or an aggregate before this node goes on changing its objects. */
  keep<T>(value: T): T;
  readonly cache: RecordCache;
  /** The innermost change that a table is passing on. */
  readonly passing: PassingChange | null;
  /** Runs work that may forward. If a query has made a cache pass on a change, that waits for the task's next turn. */
  inTurn(work: () => void): void;
  /** As `forward`, inside `inTurn`. The nodes that follow see `passing`, also if they must wait. */
  forwardChange(passing: PassingChange, record: StreamRecord<K, V>): void;
  /** The same object for all processors of a task. */
  readonly task: object;
}

export interface TaskProcessor<K = unknown, V = unknown> extends Processor<K, V> {
  /** It never uses its context after an `await`, so the task need not trace its calls. */
  readonly usesContinuations?: boolean;
  /** Its function is declared `async`. */
  readonly callsAsyncFunction?: boolean;
  /** Its writes and those before it must stay if a later node fails, so all work after it is detached. */
  readonly keepsWrites?: boolean;
  /** The application's function can go on changing the objects that it forwards. */
  readonly reusesValues?: boolean;
}
