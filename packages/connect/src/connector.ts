/**
 * The API for connectors. A source yields batches of records, a sink receives them. Both are plain objects, made with `defineSource` and
 * `defineSink`, which infer the types of the options.
 */
import type { Logger, Platform } from '@millrace/platform';
import type { Data, Schema } from './data/schema.js';
import type { Config, OptionsOf, OptionTable } from './options/option.js';
import type { OptionRules } from './options/option-rules.js';

export interface ConnectHeader {
  readonly key: string;
  readonly schema: Schema | null;
  readonly value: Data;
}

/** A record on its way through converters and transformations. */
export interface ConnectRecord {
  readonly topic: string;
  /** Null: the producer chooses. */
  readonly partition: number | null;
  readonly keySchema: Schema | null;
  readonly key: Data;
  readonly valueSchema: Schema | null;
  readonly value: Data;
  /** Milliseconds since the epoch. */
  readonly timestamp: number | null;
  readonly headers: readonly ConnectHeader[];
  /** The offset in Kafka. Null for the records of a source. */
  readonly offset: number | null;
}

export type SinkRecord = ConnectRecord & {
  readonly partition: number;
  readonly offset: number;
  /** The topic that `partition` and `offset` refer to, if a transformation has changed `topic` (KIP-793). */
  readonly originalTopic?: string;
  /** Only a worker sets it. */
  readonly timestampType?: 'CreateTime' | 'LogAppendTime';
};

/** What a source reads from, such as a file or a table, and how far it has read. Any JSON object. */
export type SourcePosition = Readonly<Record<string, string | number | boolean | null>>;

/** A record of a source. What is left out is null. */
export interface SourceRecord extends Partial<Omit<ConnectRecord, 'topic' | 'offset'>> {
  readonly topic: string;
  /** Null if the source cannot continue after a restart. */
  readonly sourcePartition: SourcePosition | null;
  /** Null removes the stored offset of `sourcePartition`. */
  readonly sourceOffset: SourcePosition | null;
  /** Stores the offset and writes nothing, for a source that has moved on without finding data. The topic does not matter. */
  readonly isOffsetOnly?: boolean;
  /** On the last record of a batch: the worker stores the offsets before it reads on, without waiting for `offset.flush.interval.ms`. */
  readonly flushesOffsets?: boolean;
  /**
   * Keeps the order that a copy needs in a topic with several partitions. With `key`, the partition depends on the values of the key and
   * not on its schema, and is 0 without a key. With `all`, every partition gets the record, and a header says which records precede it.
   */
  readonly routing?: 'key' | 'all';
  /** With `transaction.boundary=connector`: this is the last record of its transaction. An aborted one stores only its offsets. */
  readonly endsTransaction?: 'commit' | 'abort';
  /** Called when Kafka has the record (true), or when it was dropped, skipped or aborted (false). Not called if the task ends before. */
  readonly onDone?: (isWritten: boolean) => void;
}

/** What a task gets from its worker. */
export interface TaskContext<Table extends OptionTable> {
  readonly options: OptionsOf<Table>;
  /** All settings of the task as text, with those that `tasks` added. */
  readonly config: Config;
  /** Aborted when the task has to stop. */
  readonly signal: AbortSignal;
  readonly platform: Platform;
  readonly logger: Logger;
  /** Resolves after `ms`, or when the task has to stop. */
  sleep(ms: number): Promise<void>;
  /** Shows in the log and in the status of the task that it runs without this table. A reason of null ends that. Only a worker has it. */
  reportUndelivered?(table: string, reason: string | null): void;
  /**
   * Stores a note about missing or stale data that a restart would not find again. Call it before you yield the cause, or before its `put`
   * ends: the worker then stores no offset past the cause without the note. A subject keeps its first note until a user dismisses it, or
   * until you report null. Only a worker has it.
   * @param reason what is wrong, and what to do
   * @returns a promise that you need to await only if you store progress elsewhere too. It rejects with a RetriableError.
   */
  reportDamage?(subject: string, reason: string | null, options?: DamageOptions): Promise<void>;
}

export interface DamageOptions {
  /** The name of an option. Setting it to `false` removes the note, and prevents new ones. */
  readonly option?: string;
}

export interface SourceContext<Table extends OptionTable> extends TaskContext<Table> {
  /** The last stored offset of this partition; null if there is none. */
  offsetOf(partition: SourcePosition): SourcePosition | null;
  /** @internal The `keptMembers` of the last offset of this partition that a user has deleted or altered. Null if there are none. */
  keptOf?(partition: SourcePosition): SourcePosition | null;
  /** @internal The stored offsets of all partitions. */
  storedOffsets?(): readonly { readonly partition: SourcePosition; readonly offset: SourcePosition | null }[];
  /** The names of the sinks in this cluster that subscribe to a topic. Only a worker has it. */
  sinksOf?(topic: string): readonly string[];
  /**
   * Calls the listener for each record that is written, with its offset in Kafka, in the order of its `sourcePartition`. That can
   * happen after `read` has ended. `onEnd` follows the last call, and the stop of the task waits for it.
   */
  onWritten(listener: (record: SourceRecord, offset: number) => void, onEnd?: () => Promise<void>): void;
}

export interface SinkContext<Table extends OptionTable> extends TaskContext<Table> {
  /**
   * Aborted `task.shutdown.graceful.timeout.ms` after `signal` if the task has not ended, but never while the worker shuts down. Give up
   * what still waits, and reject that `put` or `flush`: the next task gets the records again. Only a worker has it.
   */
  readonly cancelSignal?: AbortSignal;
  /** Reports a record that the target refuses, so that the others can be written. Rejects unless `errors.tolerance=all`. */
  skip(record: SinkRecord, error: Error): Promise<void>;
  /** Fetches the offset after the last record of a partition. Only a worker has it. */
  endOffsetOf?(originalTopic: string, partition: number): Promise<number>;
  /** Fetches the ID and the number of partitions of a topic. Only a worker has it. */
  layoutOf?(originalTopic: string): Promise<TopicLayout>;
  /** Only a worker has them. */
  readonly notes?: SinkNotes;
}

export interface TopicLayout {
  readonly topicId: string;
  readonly partitionCount: number;
}

/** Small JSON objects that the tasks of a sink share, and keep across restarts. A reset of the sink's offsets deletes them. */
export interface SinkNotes {
  /** Reads what tasks on other workers have stored. */
  refresh(): Promise<void>;
  get(key: string): SourcePosition | null;
  /** Resolves when the notes are stored. */
  set(notes: ReadonlyMap<string, SourcePosition>): Promise<void>;
}

interface ConnectorBase<Table extends OptionTable> extends OptionRules<Table> {
  /** The value of `connector.class`. */
  readonly name: string;
  readonly version: string;
  /** Settings that it reads from `config` although `options` does not list them. The worker warns of all others. */
  readonly otherSettings?: RegExp;
  /**
   * Divides the work: returns the settings that each task gets besides those of the connector. Default: one task for a source, and `maxTasks`
   * for a sink, where Kafka divides the partitions.
   */
  tasks?(options: OptionsOf<Table>, maxTasks: number): readonly Config[] | Promise<readonly Config[]>;
}

export interface SourceConnector<Table extends OptionTable = OptionTable> extends ConnectorBase<Table> {
  readonly kind: 'source';
  /** Yields batches of records until `signal` is aborted. The worker takes the next batch when it has room. */
  read(context: SourceContext<Table>): AsyncIterable<readonly SourceRecord[]>;
  /** Whether a restart continues exactly after the stored offset, so that the worker can write each record once. */
  readonly isExactlyOnce?: boolean | ((config: Config) => boolean);
  /** Whether its records have `endsTransaction`, so that users can set `transaction.boundary=connector`. */
  readonly definesTransactions?: boolean;
  /** @internal Says what stays in the other system when the connector is deleted, and how to remove it. Null if nothing does. */
  cleanup?(options: OptionsOf<Table>, config: Config): string | null;
  /** @internal The members of an offset that the source still needs after a user has deleted or altered it. */
  readonly keptMembers?: readonly string[];
  /** Checks offsets before a user stores them. @throws Error if the source could not continue there */
  checkOffset?(options: OptionsOf<Table>, partition: SourcePosition, offset: SourcePosition | null): void;
}

export interface SinkConnector<Table extends OptionTable = OptionTable> extends ConnectorBase<Table> {
  readonly kind: 'sink';
  open(context: SinkContext<Table>): SinkTask | Promise<SinkTask>;
  /**
   * Lowers `max.poll.records` for a sink that gains nothing from more. Progress counts only for a whole `put`, so one that outlasts
   * `max.poll.interval.ms` would be repeated by the next task, without end.
   * @internal
   */
  maxPollRecords?(options: OptionsOf<Table>): number;
}

export interface SinkTask {
  /** Writes the records. @throws RetriableError to get the same records again later */
  put(records: readonly SinkRecord[]): void | Promise<void>;
  /** Called before offsets are committed: everything that was put must be stored when it resolves. */
  flush?(): void | Promise<void>;
  /**
   * For a sink that keeps records across commits, to fill large files: returns the offset of the first record of this partition that is not
   * stored, which the worker commits. `offset` follows the last successful `put`. Such a sink also gets an empty `put` after each poll.
   */
  preCommit?(originalTopic: string, partition: number, offset: number): number;
  /** The task has lost this partition. The sink drops the records that it has not stored, because the next owner reads them again. */
  discard?(originalTopic: string, partition: number): void;
  /** @internal The worker has skipped a record that a converter or a transformation refused. */
  onUnreadable?(place: Pick<SinkRecord, 'topic' | 'partition' | 'offset'>, error: Error): void;
  stop?(): void | Promise<void>;
}

export type Connector = SourceConnector | SinkConnector;

export function defineSource<const Table extends OptionTable>(source: Omit<SourceConnector<Table>, 'kind'>): SourceConnector {
  return { kind: 'source', ...source } as unknown as SourceConnector;
}

export function defineSink<const Table extends OptionTable>(sink: Omit<SinkConnector<Table>, 'kind'>): SinkConnector {
  return { kind: 'sink', ...sink } as unknown as SinkConnector;
}
