/** An input topic that serves as a changelog has truncate events, but not the deletions that they have caused. They are repeated here. */
import type { Admin } from '@millrace/admin';
import type { TimeSlice } from '@millrace/network-client';
import { isPassing } from '../failures/failed-record.js';
import type { RowStore } from '../state/keyed-store.js';
import { readInput, type InputRecord, type RawRecord } from '../task/record-queues.js';
import type { SourceNode, Topology } from '../topology/topology.js';
import { refusalOfPlace, refusalOfRows, type TopicLayout } from '../truncation/refusals.js';
import { targetsOf, type EventTarget } from '../truncation/table-paths.js';
import { truncateEventOf } from '../truncation/truncate-event.js';
import { tableId, type CurrentEvent } from '../truncation/truncation-progress.js';
import type { RecordFailures } from './record-failures.js';

export async function layoutOf(admin: Admin, topic: string): Promise<TopicLayout> {
  const { topicId, partitions } = (await admin.describeTopics([topic]))[0]!;
  const starts = await admin.listOffsets(partitions.map(({ partition }) => ({ topic, partition, at: 'earliest' as const })));
  return { topicId, startOffsets: starts.toSorted((left, right) => left.partition - right.partition).map(({ offset }) => offset) };
}

export interface RestoredTableOptions {
  readonly topology: Topology;
  readonly source: SourceNode;
  readonly store: RowStore;
  readonly admin: Admin;
  readonly failures: RecordFailures;
  readonly slice: TimeSlice;
}

export class RestoredTruncations {
  readonly #options: RestoredTableOptions;
  /** Undefined if a processor of the application fills the store. */
  readonly #target: EventTarget | undefined;

  constructor(options: RestoredTableOptions) {
    this.#options = options;
    this.#target = targetsOf(options.topology, options.source).find(({ stores }) => stores?.includes(options.store.name));
  }

  /** Empties the store if the task has done that for this record. */
  async apply(raw: RawRecord, signal: AbortSignal): Promise<void> {
    if (this.#target === undefined) return;
    const { source, store, admin, slice } = this.#options;
    const input = await this.#read(raw, signal);
    const event = input.failure === null && hasTime(source, input) ? truncateEventOf(input) : null;
    if (event === null || refusalOfPlace(this.#target, event, await layoutOf(admin, raw.topic)) !== null) return;
    const check = refusalOfRows(store, event);
    let step = check.next();
    for (; step.done !== true; step = check.next()) if (slice.isOver) await slice.next();
    if (typeof step.value === 'number') await this.#removeFirst(step.value, raw.timestamp);
  }

  /** Removes the rows whose deletion is committed. The operators after the table would otherwise lose them twice. */
  async resume(event: CurrentEvent | undefined): Promise<void> {
    const { store, slice } = this.#options;
    const rowsLeft = event?.rowsLeft[tableId([store.name])];
    if (rowsLeft === undefined) return;
    let count = 0;
    for (const rows = store.rows(); rows.next().done !== true; count++) if (slice.isOver) await slice.next();
    await this.#removeFirst(count - rowsLeft, event!.timestamp);
  }

  /** A registry that is unavailable must not make the event look like another record. @throws the reason of the abort */
  async #read(raw: RawRecord, signal: AbortSignal): Promise<InputRecord> {
    const { source, failures } = this.#options;
    for (let attempts = 0; ; attempts++) {
      signal.throwIfAborted();
      const input = await readInput(source, raw);
      if (input.failure === null || !isPassing(input.failure.error)) return input;
      await failures.backOff(input.failure.error, attempts, signal);
    }
  }

  async #removeFirst(count: number, timestamp: number): Promise<void> {
    const { store, slice } = this.#options;
    let left = count;
    for (const row of store.rows()) {
      if (left-- <= 0) return;
      store.restore(row.keyBytes(), null, Math.max(timestamp, row.earliestDeletionMs), []);
      if (slice.isOver) await slice.next();
    }
  }
}

/** False if the task has skipped the record because of its extractor. */
function hasTime({ timestampExtractor }: SourceNode, { raw, key, value, timestamp, headers }: InputRecord): boolean {
  const record = { topic: raw.topic, partition: raw.partition, offset: raw.offset, key, value, timestamp, headers };
  try {
    return timestampExtractor === undefined || Number(timestampExtractor(record, timestamp) ?? -1) >= 0;
  } catch {
    return false;
  }
}
