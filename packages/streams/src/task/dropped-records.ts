/** Takes the records that a node cannot use, because they are incomplete or late, to their handler, the metric and the log. */
import { warn } from '@millrace/platform/internal/warnings';
import { IncompleteRecordError, type LateRecord, type RecordPart } from '../failures/failed-record.js';
import type { StreamRecord } from '../processor.js';
import { isDeclaredAsync } from '../promises.js';
import type { Window } from '../windows.js';
import type { NodeRunner } from './node-runner.js';
import type { RawRecord } from './record-queues.js';
import { RunningNode } from './running-node.js';
import type { TaskOptions } from './task-options.js';

const INCOMPLETE =
  'skipped an incomplete record, which onFailedRecord gets. Filter such records out, or set requireCompleteRecords to stop at them or to get dead letters';

const BACKLOG =
  'a record is late after a repartition, which mixes partitions that can be as far apart in time as the backlog is long. Set a grace period that covers the longest backlog';

const OUT_OF_ORDER =
  'a record is late, because records with later timestamps came first. Raise the grace period, or the historyRetention of a versioned table';

export class DroppedRecords {
  readonly #options: TaskOptions;
  readonly #runner: NodeRunner;
  readonly #lateHandler = new RunningNode('onLateRecord', null);
  /** By node and missing part. */
  readonly #incompleteCounts = new Map<string, number>();
  /** The maximum so far, so that any warning names a grace period that would have kept all earlier records too. */
  readonly #sufficientGraceMs = new Map<RunningNode, number>();

  constructor(options: TaskOptions, runner: NodeRunner) {
    const { onLate } = options;
    this.#options = options;
    this.#runner = runner;
    this.#lateHandler.processor = { process: (record) => onLate?.(record as LateRecord) };
    this.#lateHandler.isAsync = isDeclaredAsync(onLate);
  }

  /** Gives up the current record, or `raw`. Programs filter in this way, so nothing is rolled back. @throws IncompleteRecordError */
  incomplete(processor: string, missing: RecordPart, raw?: RawRecord): void {
    const { taskId, requireCompleteRecords, failures, onDropped } = this.#options;
    if (requireCompleteRecords === true) throw new IncompleteRecordError(processor, missing);
    onDropped?.();
    if (failures !== null) this.#runner.failures.notify(new IncompleteRecordError(processor, missing), processor, raw);
    const kind = `${processor} ${missing}`;
    const count = (this.#incompleteCounts.get(kind) ?? 0) + 1;
    this.#incompleteCounts.set(kind, count);
    // This can be most of the input, so only the 1st, 10th, 100th record and so on are logged.
    if (!Number.isInteger(Math.log10(count))) return;
    const { topic, partition, offset } = raw ?? this.#runner.cursor.frame.record.metadata ?? {};
    warn(this.#options, 'MLR_INCOMPLETE_RECORD', INCOMPLETE, { fields: { missing, taskId, processor, topic, partition, offset, count } });
  }

  late(node: RunningNode, record: StreamRecord, window: Window, graceMs: number, streamTimeMs: number): void {
    const { applicationId, taskId, topology, onLate, onDropped } = this.#options;
    const { metadata } = this.#runner.frameOf(node).record;
    const processor = node.name;
    onDropped?.();
    if (onLate !== undefined) {
      const late: LateRecord = { ...record, window, taskId, processor, metadata, streamTimeMs };
      this.#runner.cursor.effects++;
      return this.#runner.deliver(this.#lateHandler, late);
    }
    const isRepartitioned = metadata !== null && topology.internalTopics.has(metadata.topic.slice(applicationId.length + 1));
    const sufficientGraceMs = Math.max(this.#sufficientGraceMs.get(node) ?? 0, graceMs);
    this.#sufficientGraceMs.set(node, sufficientGraceMs);
    const message = `${isRepartitioned ? BACKLOG : OUT_OF_ORDER}. Results lack the record, which onLateRecord would get`;
    warn(this.#options, 'MLR_LATE_RECORD', message, {
      fields: { taskId, processor, ...metadata, windowStart: window.start, windowEnd: window.end, sufficientGraceMs },
    });
  }
}
