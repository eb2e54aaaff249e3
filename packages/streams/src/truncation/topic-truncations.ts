/**
 * Applies the truncate events of one topic of a task. An event stays first in its queue while the task takes these steps:
 *
 * 1. It finds out which tables may be emptied.
 * 2. It passes the event through the topology, like any record, so that a program can filter it out.
 * 3. It deletes the rows of the tables that the event has reached, one in each step.
 *
 * The task can commit between any two steps. Its next owner deletes the rows that are left before it takes a record of the topic.
 */
import type { RecordHeader } from '@millrace/protocol';
import { ClusterFailure, IncompleteRecordError } from '../failures/failed-record.js';
import type { StreamRecord } from '../processor.js';
import type { RowStore } from '../state/keyed-store.js';
import type { InputRecord, RawRecord } from '../task/record-queues.js';
import { awaitsCopies, copyHeader, epochHeader, epochOf, isLater, withCopy, type Epoch } from './event-copies.js';
import { isOtherTable, partitionsWithoutCopy, refusalOfPlace, refusalOfRows, type TopicLayout } from './refusals.js';
import type { EventTarget } from './table-paths.js';
import { eventText, tableOf, type TruncateEvent } from './truncate-event.js';
import { tableId, type TruncationProgress } from './truncation-progress.js';

/** What truncations need of their task. */
export interface TruncationHost {
  /** Undefined in the test driver. */
  readonly layoutOf: ((topic: string) => Promise<TopicLayout>) | undefined;
  /** Lets a global table read these partitions from their start. Undefined for other tables. */
  readonly readAgain: ((topic: string, partitions: readonly number[]) => void) | undefined;
  isIdle(): boolean;
  storeOf(name: string): RowStore;
  /** Passes the record through the topology. */
  process(input: InputRecord): void;
  /** Calls `work` in the turn of the table's node. `work` gets the function that deletes a key. */
  deleteRow(node: string, event: Pick<RawRecord, 'topic' | 'offset' | 'timestamp'>, work: (remove: (key: unknown) => void) => void): void;
  /** Returns whether the commit has happened. */
  requestCommit(): () => boolean;
  onProgress(): void;
}

/** Yields after each step: nothing, or the condition for the next one. */
export type EventSteps<Result = void> = Generator<(() => boolean) | void, Result, void>;

interface Passing {
  readonly raw: RawRecord;
  readonly event: TruncateEvent;
  readonly layout: TopicLayout | null;
  /** The reason against the event, or the number of rows to delete. Null for a table that has applied another copy. */
  readonly verdicts: ReadonlyMap<EventTarget, string | number | null>;
}

const SKIPPING =
  "To skip such events and keep the rows instead, let onFailedRecord return 'continue' for an error with the name IncompleteRecordError";

export class TopicTruncations {
  readonly targets: readonly EventTarget[];
  progress: TruncationProgress = {};
  readonly #topic: string;
  readonly #host: TruncationHost;
  readonly #ids: ReadonlyMap<EventTarget, string>;
  /** The event that is on its way through the topology. */
  #passing: Passing | null = null;
  /** The last event of a global table. All partitions share its store, and are read in any order. */
  #global: TruncateEvent | null = null;
  #marked: { readonly epoch: Epoch; readonly header: RecordHeader } | null = null;

  constructor(topic: string, targets: readonly EventTarget[], host: TruncationHost) {
    this.#topic = topic;
    this.targets = targets;
    this.#host = host;
    this.#ids = new Map(targets.map((target) => [target, tableId(target.stores ?? [])]));
  }

  /** Whether `isCutOff` can be true. */
  get cutsOffRows(): boolean {
    return this.#global !== null || this.progress.applied !== undefined;
  }

  *stepsFor(input: InputRecord, event: TruncateEvent): EventSteps {
    const host = this.#host;
    if (this.progress.current?.offset !== input.raw.offset) {
      const passing = yield* this.#check(input.raw, event);
      this.#begin(passing, input.timestamp);
      host.process(input);
      yield () => host.isIdle();
      this.#passing = null;
    }
    yield* this.deletions();
    this.progress.current = undefined;
  }

  /** Empties the tables that the current event has reached. */
  *deletions(): EventSteps {
    const { offset, timestamp, rowsLeft } = this.progress.current!;
    for (const [{ node, stores }, id] of this.#ids) {
      if (!(id in rowsLeft)) continue;
      for (const name of stores!) {
        for (const row of this.#host.storeOf(name).rows()) {
          const event = { topic: this.#topic, offset, timestamp: Math.max(timestamp, row.earliestDeletionMs) };
          this.#host.deleteRow(node, event, (remove) => row.withKey(remove));
          rowsLeft[id]!--;
          yield;
        }
      }
      delete rowsLeft[id];
    }
  }

  /** Notes that the event has reached a table, and returns the undo. Null if `raw` is another record. @throws IncompleteRecordError */
  accept(target: EventTarget, raw: RawRecord | null): (() => () => void) | null {
    if (this.#passing === null || this.#passing.raw !== raw) return null;
    const { event, layout } = this.#passing;
    const rows = this.#verdictOf(target);
    const id = this.#ids.get(target)!;
    const { rowsLeft } = this.progress.current!;
    if (this.#host.readAgain !== undefined && rows !== null && event.cutoff !== null && layout !== null) {
      this.#global = event;
      // The table can have rows of these partitions that follow the event.
      if (event.cutoff.topicId === layout.topicId) this.#host.readAgain(event.topic, partitionsWithoutCopy(event.cutoff, layout));
    }
    return () => {
      const { applied } = this.progress;
      if (rows !== null) rowsLeft[id] = rows;
      if (event.copy !== null && event.copy.count > 1) this.progress.applied = { ...applied, [id]: withCopy(applied?.[id], event.copy) };
      return () => {
        delete rowsLeft[id];
        this.progress.applied = applied;
      };
    };
  }

  /** Whether the row precedes an event that the table has applied already. */
  isCutOff(target: EventTarget, { raw, value }: InputRecord): boolean {
    const global = this.#global;
    if (global !== null) {
      const { offsets } = global.cutoff!;
      // With one partition, the order is that of the topic, and the offsets may be those of another one.
      return offsets.length > 1 && raw.offset < (offsets[raw.partition] ?? 0) && !isOtherTable(tableOf(value), global.table);
    }
    const applied = this.progress.applied?.[this.#ids.get(target)!];
    if (!awaitsCopies(applied)) return false;
    const epoch = epochOf(raw.headers);
    return (epoch === null || isLater(applied.epoch, epoch)) && !isOtherTable(tableOf(value), applied.table);
  }

  /** The event as a repartition topic gets it. Null if `raw` is another record. @throws IncompleteRecordError */
  copyFor(target: EventTarget, record: StreamRecord, raw: RawRecord | null): StreamRecord | null {
    if (this.#passing === null || this.#passing.raw !== raw) return null;
    this.#verdictOf(target);
    const { event, layout } = this.#passing;
    const { epoch, index, count } = event.copy ?? { epoch: this.progress.epoch!, index: 0, count: 1 };
    // After another repartition, each copy comes by way of every task of this stage.
    const tasks = layout?.startOffsets.length ?? 1;
    const copy = { epoch, index: index * tasks + raw.partition, count: count * tasks, topic: event.topic, table: event.table };
    return { ...record, key: null, headers: [...record.headers, copyHeader(copy)] };
  }

  /** The row as a repartition topic gets it. `raw` is its input record. */
  marked(record: StreamRecord, raw: RawRecord | null): StreamRecord {
    const epoch = this.progress.epoch ?? (raw === null ? null : epochOf(raw.headers));
    if (epoch === null) return record;
    if (this.#marked?.epoch !== epoch) this.#marked = { epoch, header: epochHeader(epoch) };
    return { ...record, headers: [...record.headers, this.#marked.header] };
  }

  *#check(raw: RawRecord, event: TruncateEvent): EventSteps<Passing> {
    const host = this.#host;
    yield () => host.isIdle();
    // Rows that were written again after a crash could come after the last copy, and would then stay in the table.
    if (this.#repartitions && host.layoutOf !== undefined) yield host.requestCommit();
    const layout = yield* this.#layoutOf(raw.topic);
    const verdicts = new Map<EventTarget, string | number | null>();
    for (const target of this.targets)
      verdicts.set(
        target,
        refusalOfPlace(target, event, layout) ?? (this.#isNew(target, event) ? yield* this.#countRows(target, event) : null),
      );
    yield () => host.isIdle();
    return { raw, event, layout, verdicts };
  }

  *#layoutOf(topic: string): EventSteps<TopicLayout | null> {
    const host = this.#host;
    if (host.layoutOf === undefined) return null;
    const outcomes: (TopicLayout | Error)[] = [];
    const settle = (outcome: TopicLayout | Error): void => {
      outcomes.push(outcome);
      host.onProgress();
    };
    host.layoutOf(topic).then(settle, (error: Error) => settle(new ClusterFailure(error)));
    yield () => outcomes.length > 0;
    if (outcomes[0] instanceof Error) throw outcomes[0];
    return outcomes[0]!;
  }

  *#countRows({ stores }: EventTarget, event: TruncateEvent): EventSteps<string | number> {
    let count = 0;
    for (const name of stores ?? []) {
      const verdict = yield* refusalOfRows(this.#host.storeOf(name), event);
      if (typeof verdict === 'string') return verdict;
      count += verdict;
    }
    return count;
  }

  /** False if the table has applied another copy of the event, or a later event. */
  #isNew(target: EventTarget, { copy, cutoff }: TruncateEvent): boolean {
    if (copy !== null) return copy.count === 1 || isLater(copy.epoch, this.progress.applied?.[this.#ids.get(target)!]?.epoch);
    const last = this.#global?.cutoff ?? null;
    if (cutoff === null || last === null || cutoff.offsets.length + last.offsets.length === 2) return true;
    return isLater([cutoff.topicId, sumOf(cutoff.offsets)], [last.topicId, sumOf(last.offsets)]);
  }

  #begin(passing: Passing, timestamp: number): void {
    const { raw, event, layout } = passing;
    this.#passing = passing;
    this.progress.current = { offset: raw.offset, timestamp, rowsLeft: {} };
    if (!this.#repartitions || event.copy !== null) return;
    this.progress.epoch = [layout?.topicId ?? '', event.cutoff === null ? raw.offset : sumOf(event.cutoff.offsets)];
  }

  /** @throws IncompleteRecordError */
  #verdictOf(target: EventTarget): number | null {
    const { event, verdicts } = this.#passing!;
    const verdict = verdicts.get(target) ?? null;
    if (typeof verdict !== 'string') return verdict;
    throw new IncompleteRecordError(
      target.node,
      'key',
      `. It is ${eventText(event)}, which deletes nothing, because ${verdict}. ${SKIPPING}`,
    );
  }

  get #repartitions(): boolean {
    return this.targets.some(({ stores }) => stores === null);
  }
}

function sumOf(offsets: readonly number[]): number {
  return offsets.reduce((sum, offset) => sum + offset, 0);
}
