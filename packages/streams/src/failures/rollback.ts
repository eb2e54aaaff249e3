/**
 * Runs input records as units of work, in a task with a dead-letter topic. If a unit fails, the journal undoes its writes and drops its
 * outputs, so that its dead letter can be replayed. A failure in detached work rolls nothing back.
 */
import type { RecordContext } from '../processor.js';
import { ProgramError } from '../streams-error.js';
import { noRecord, placeOf, type Cursor } from '../task/frame.js';
import { nextIn, type Call } from '../task/pending-calls.js';
import type { RunningNode } from '../task/running-node.js';
import type { FailedRecord, FailurePolicy, SkippedRecord } from './failed-record.js';
import { sizeOf } from './held-bytes.js';
import { Unit } from './unit-of-work.js';
import { WriteJournal, type JournalWrite } from './write-journal.js';

const TOO_LARGE =
  'the record cannot be rolled back, because its writes and results exceeded 32 MiB and have taken effect in part. Correct the cause, or use onFailedRecord without deadLetterTopic, which skips only the failing call';

export class Rollback {
  readonly journal: WriteJournal;
  readonly #cursor: Cursor;
  readonly #policy: FailurePolicy;
  readonly #signal: AbortSignal;

  /** After the abort of `signal`, the journal is not applied, because its entries would be part of a later transaction. */
  constructor(cursor: Cursor, policy: FailurePolicy, signal: AbortSignal) {
    this.#signal = signal;
    this.#cursor = cursor;
    this.#policy = policy;
    this.journal = new WriteJournal(cursor);
  }

  /** Runs the work for an input record. If that fails, `onRolledBack` is called, and the record gets its dead letter. */
  runInput(work: () => void, onRolledBack?: () => void): void {
    const { frame } = this.#cursor;
    const unit = new Unit(nextIn(frame.position), this.journal.count, () => {
      if (unit.failure === null) return;
      onRolledBack?.();
      this.report(null, { ...unit.failure.failed, isReplayable: true });
    });
    try {
      this.#cursor.within({ ...frame, unit, position: unit.position }, work);
    } finally {
      this.#release(unit);
    }
  }

  /** Keeps the unit of a call open until `onDone`. Detached work cannot make it fail, so later records need not wait for that. */
  onPending({ frame: { unit, isDetached } }: Call): void {
    if (unit !== null && !isDetached) unit.open++;
  }

  onDone({ frame: { unit, isDetached } }: Call): void {
    if (unit === null) return;
    if (!isDetached) this.#release(unit);
    else if (unit.isDiscarded) this.journal.end(unit);
  }

  /** Whether the current record must not reach this node, because a synchronous run would have failed before. */
  isCancelled(node: RunningNode): boolean {
    const { unit, position } = this.#cursor.frame;
    return unit !== null && unit.isCancelledAt(position) && !unit.spares(node);
  }

  /** Adds a write to the journal. Later units wait for it before they use `store`. */
  write(
    write: JournalWrite,
    store: string | null = null,
    unit: Unit | null = this.#cursor.frame.unit,
    record: RecordContext = this.#cursor.frame.record,
  ): void {
    const cursor = this.#cursor;
    this.journal.add(write, unit?.owner ?? null, record, store);
    if (!this.journal.mustShrink || this.#signal.aborted || cursor.fatal !== null) return;
    try {
      // A cache can pass on changes meanwhile. They do not belong to the running call, and wait behind it.
      cursor.within({ ...cursor.newFrame(noRecord), waits: 'always' }, () => this.journal.shrink());
    } catch (error) {
      cursor.stop(placeOf(record.metadata), error);
    }
  }

  /** Skips the current call, and rolls back its unit if it can. */
  fail(failed: FailedRecord): void {
    const { unit, isDetached, position } = this.#cursor.frame;
    if (unit === null || isDetached || unit.state === 'kept') this.report(unit, { ...failed, isReplayable: false });
    else if (unit.state === 'tentative') unit.fail({ position: [...position], failed });
    else this.#cursor.stop(placeOf(failed), new ProgramError(`${failed.error.message}; ${TOO_LARGE}`, { cause: failed.error }));
  }

  /** Writes the dead letter when `unit` has succeeded. If that is rolled back, the same work comes again, and fails again. */
  report(unit: Unit | null, skipped: SkippedRecord): void {
    if (unit?.hasFailed !== true) this.write({ apply: () => this.#policy.onSkipped(skipped), bytes: sizeOf(skipped) }, null, unit);
  }

  #release(unit: Unit): void {
    if (unit.open === 1) unit.onEnd();
    unit.open--;
    if (unit.open === 0) this.journal.end(unit);
  }
}
