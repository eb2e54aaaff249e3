/** Takes the records that a node cannot use, because they are incomplete or late, to their handler, the metric and the log. */
import { isPromise } from '@millrace/platform/value-kinds';
import { warn } from '@millrace/platform/warnings';
import { errorOf, IncompleteRecordError, type LateRecord, type RecordPart } from '../failures/failed-record.js';
import { isDeclaredAsync } from '../promises.js';
import type { NodeRunner } from './node-runner.js';
import { RunningNode } from './running-node.js';
import type { TaskOptions } from './task-options.js';

const OUT_OF_ORDER =
  'a record is late, because records with later timestamps came first. Raise the grace period, or the historyRetention of a versioned table';

const HANDLER_FAILED =
  'a record is late, and onLateRecord has failed for it. The handler also gets the records of joins and versioned tables: check their field `processor`';

export class DroppedRecords {
  readonly #options: TaskOptions;
  readonly #runner: NodeRunner;
  readonly #lateHandler = new RunningNode('onLateRecord', null);
  /** The names of the nodes whose late records cannot fail. */
  readonly #tolerantNodes = new Set<string>();
  /** The maximum so far, so that any warning names a grace period that would have kept all earlier records too. */
  readonly #sufficientGraceMs = new Map<RunningNode, number>();

  constructor(options: TaskOptions, runner: NodeRunner) {
    const { onLate } = options;
    this.#options = options;
    this.#runner = runner;
    this.#lateHandler.processor = { process: (record) => this.#handle(record as LateRecord) };
    this.#lateHandler.isAsync = isDeclaredAsync(onLate);
  }

  /** Programs filter with null, so nothing is rolled back for it. @throws IncompleteRecordError */
  incomplete(processor: string, missing: RecordPart, isOnPurpose: boolean): void {
    if (!isOnPurpose || this.#options.requireCompleteRecords === true) throw new IncompleteRecordError(processor, missing);
    this.#options.onDropped?.();
  }

  late(node: RunningNode, record: Omit<LateRecord, 'taskId' | 'processor' | 'metadata'>, graceMs: number, canFail: boolean): void {
    const { window } = record;
    const { taskId, onLate, onDropped } = this.#options;
    const { metadata } = this.#runner.frameOf(node).record;
    const processor = node.name;
    onDropped?.();
    if (onLate !== undefined) {
      const late: LateRecord = { ...record, taskId, processor, metadata };
      if (!canFail) this.#tolerantNodes.add(processor);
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

  #handle(late: LateRecord): unknown {
    const onLate = this.#options.onLate!;
    const { taskId, processor, metadata } = late;
    if (!this.#tolerantNodes.has(processor)) return onLate(late);
    const report = (error: unknown): void =>
      warn(this.#options, 'MLR_LATE_RECORD', HANDLER_FAILED, { fields: { taskId, processor, ...metadata, error: errorOf(error).message } });
    try {
      const result = onLate(late);
      return isPromise(result) ? Promise.resolve(result).catch(report) : result;
    } catch (error) {
      return report(error);
    }
  }
}
