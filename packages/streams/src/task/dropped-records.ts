/** Takes the records that a node cannot use, because they are incomplete or late, to their handler, the metric and the log. */
import { warn } from '@millrace/platform/warnings';
import { IncompleteRecordError, type LateRecord, type RecordPart } from '../failures/failed-record.js';
import { isDeclaredAsync } from '../promises.js';
import { truncationAdvice } from './frame.js';
import type { NodeRunner } from './node-runner.js';
import { RunningNode } from './running-node.js';
import type { TaskOptions } from './task-options.js';

const OUT_OF_ORDER =
  'a record is late, because records with later timestamps came first. Raise the grace period, or the historyRetention of a versioned table';

export class DroppedRecords {
  readonly #options: TaskOptions;
  readonly #runner: NodeRunner;
  readonly #lateHandler = new RunningNode('onLateRecord', null);
  /** The maximum so far, so that any warning names a grace period that would have kept all earlier records too. */
  readonly #sufficientGraceMs = new Map<RunningNode, number>();

  constructor(options: TaskOptions, runner: NodeRunner) {
    const { onLate } = options;
    this.#options = options;
    this.#runner = runner;
    this.#lateHandler.processor = { process: (record) => onLate!(record as LateRecord) };
    this.#lateHandler.isAsync = isDeclaredAsync(onLate);
  }

  /** Programs filter with null, so nothing is rolled back for it. @throws IncompleteRecordError */
  incomplete(processor: string, missing: RecordPart, isOnPurpose: boolean): void {
    if (isOnPurpose && this.#options.requireCompleteRecords !== true) return this.#options.onDropped?.();
    throw new IncompleteRecordError(processor, missing, truncationAdvice(this.#runner.cursor.frame));
  }

  late(node: RunningNode, record: Omit<LateRecord, 'taskId' | 'processor' | 'metadata'>, graceMs: number): void {
    const { window } = record;
    const { taskId, onLate, onDropped } = this.#options;
    const { metadata } = this.#runner.frameOf(node).record;
    const processor = node.name;
    onDropped?.();
    if (onLate !== undefined) {
      const late: LateRecord = { ...record, taskId, processor, metadata };
      this.#runner.cursor.effects++;
      return this.#runner.deliver(this.#lateHandler, late);
    }
    const sufficientGraceMs = Math.max(this.#sufficientGraceMs.get(node) ?? 0, graceMs);
    this.#sufficientGraceMs.set(node, sufficientGraceMs);
    const message = `${OUT_OF_ORDER}. Results lack the record, which onLateRecord would get`;
    warn(this.#options, 'MLR_LATE_RECORD', message, {
      fields: { taskId, processor, ...metadata, windowStart: window.start, windowEnd: window.end, sufficientGraceMs },
    });
  }
}
