/** The Processor API: what runs in the nodes of a topology. */
import type { RecordHeader } from '@millrace/protocol';
import type { Duration } from './windows.js';

/** A record on its way through the topology. Records are never changed, but replaced. */
export interface StreamRecord<K = unknown, V = unknown> {
  readonly key: K;
  readonly value: V;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
}

/** Where the record that is being processed was read. */
export interface RecordMetadata {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** What the record that is being processed passes on to its changes of state. */
export interface RecordContext {
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
  readonly metadata: RecordMetadata | null;
  /** Set while an operator passes on a record from its store. A failure is charged to that one, not to the record that has made it due. */
  readonly stored?: StoredRecord;
}

export interface StoredRecord {
  readonly timestamp: number;
  readonly headers?: readonly RecordHeader[];
  /** Whether it is the input record of its context, which a store has held back. */
  readonly isInput?: boolean;
  bytes(): { readonly key: Uint8Array | null; readonly value: Uint8Array | null };
}

export interface Processor<K = unknown, V = unknown> {
  /** It may return a promise. The record is done when that has settled, and only then is its offset committed. */
  process(record: StreamRecord<K, V>): unknown;
  /** Called before the last commit of the task, or after a failure. That commit waits for a promise, for at most `stopTimeoutMs`. */
  close?(): void;
}

/** Makes the processor of one task. It is called once for each task, after the state stores are there. */
export type ProcessorSupplier<KIn = unknown, VIn = unknown, KOut = unknown, VOut = unknown> = (
  context: ProcessorContext<KOut, VOut>,
) => Processor<KIn, VIn>;

export type PunctuationType = 'stream-time' | 'wall-clock-time';

export interface Punctuation {
  cancel(): void;
}

export interface ProcessorContext<K = unknown, V = unknown> {
  readonly applicationId: string;
  /** The subtopology and the partition, such as '0_1'. */
  readonly taskId: string;
  /** Null in a punctuator. */
  readonly recordMetadata: RecordMetadata | null;
  /** The largest timestamp of the task's records up to the current one; -1 before the first one. */
  readonly streamTimeMs: number;
  readonly systemTimeMs: number;
  /** Aborted when the task stops. Only a context that a test makes itself lacks it. */
  readonly signal?: AbortSignal;
  /** Passes a record on to all nodes that follow, or to the one with this name. */
  forward(record: StreamRecord<K, V>, child?: string): void;
  /** @throws StreamsError if the store is not connected to this processor */
  getStateStore<Store>(name: string): Store;
  /** Calls `punctuator` regularly. It may return a promise. Stream time only advances with records. */
  schedule(interval: Duration, type: PunctuationType, punctuator: (timestamp: number) => unknown): Punctuation;
  /** Asks for a commit soon, without waiting for the commit interval. */
  commit(): void;
}
