/** Where a task is in its work. A call that must wait keeps its frame, and continues in it. */
import { errorOf, IncompleteRecordError, isPassing, type Origin } from '../failures/failed-record.js';
import type { Unit } from '../failures/unit-of-work.js';
import type { RecordContext } from '../processor.js';
import { unreadableChangelogOf } from '../state/stored-bytes.js';
import { NeedsReset, StreamsError, TasksLost } from '../streams-error.js';
import { eventText, truncateEventOf } from '../truncation/truncate-event.js';
import type { Call, Position } from './pending-calls.js';
import type { Snapshot } from './snapshot.js';
import type { TakenRecord } from './stream-time.js';

export const noRecord: RecordContext = { timestamp: -1, headers: [], metadata: null };

const noValues: readonly unknown[] = [];

const RESTORED_INPUT =
  'the store is restored from this input topic. Use a serde that reads all its records, or let onFailedRecord skip them and delete the directory of the task in stateDir. Or give the store a changelog: build without topologyOptimization or addReadOnlyStateStore, and reset the application';

const TRUNCATE_EVENT =
  'which has no key and no row. Only a table applies it: use table(), or let the event reach toTable() with an undefined key, as in `key?.id`. To ignore such events, put filter((key) => key !== null) first in the stream';

/** A change that a table is passing to its children. Some of them may not have got it yet. */
export interface PassingChange {
  readonly table: unknown;
  readonly key: unknown;
  readonly newValue: unknown;
  readonly oldValue: unknown;
  /** The change that has led to this one. */
  readonly outer: PassingChange | null;
  /** What to call afterwards, by the reader that has looked up the key. */
  readers: Map<object, () => void> | null;
}

export interface Frame {
  record: RecordContext;
  /** Null for work without an input record, such as that of a punctuator. */
  readonly taken: TakenRecord | null;
  readonly position: Position;
  /** Null if the writes are never rolled back. */
  readonly unit: Unit | null;
  /** Whether a failure skips only its call. The writes still belong to `unit`. */
  readonly isDetached: boolean;
  /** Whether the record has no key because a selector has returned null. */
  readonly isNullKeyChosen: boolean;
  /** What a processor or an aggregate has forwarded without a copy, and may change when its `forward` returns. */
  readonly lent: Snapshot | null;
  /** The objects that several branches have got on the way here. */
  readonly branched: readonly unknown[];
  /** The call that runs now, if its results must wait for their turn. */
  readonly gathering: Call | null;
  readonly passing: PassingChange | null;
  /** 'never': a processor forwards to nodes that share its stores, and has waited for their locks. 'always': another call is interrupted. */
  readonly waits: 'if locked' | 'never' | 'always';
}

/** The current frame of a task. */
export class Cursor {
  frame: Frame;
  /** Counts forwards and writes. A call can only be retried if it has not changed this number. */
  effects = 0;
  /** An error that stops the task, and that the runtime has not got yet. A processor could catch it on its way. */
  fatal: Error | null = null;
  readonly #taskId: string;
  readonly #restoredInputs: readonly string[];
  readonly #resetAdvice: string | undefined;
  readonly #root: Position = [0];
  readonly #outside: Frame;

  /** `restoredInputs` are the input topics that serve as changelogs. */
  constructor(taskId: string, restoredInputs: readonly string[], resetAdvice: string | undefined) {
    this.#resetAdvice = resetAdvice;
    this.#restoredInputs = restoredInputs;
    this.#taskId = taskId;
    this.#outside = this.newFrame(noRecord);
    this.frame = this.#outside;
  }

  /** False while a processor runs after an `await`, or in a timer of its own. */
  get isInside(): boolean {
    return this.frame !== this.#outside;
  }

  /** Returns a frame that comes after all earlier work of the task. */
  newFrame(record: RecordContext, taken: TakenRecord | null = null): Frame {
    return {
      record,
      taken,
      position: this.#root,
      unit: null,
      isDetached: false,
      isNullKeyChosen: false,
      lent: null,
      branched: noValues,
      gathering: null,
      passing: null,
      waits: 'if locked',
    };
  }

  within<T>(frame: Frame, work: () => T): T {
    const outer = this.frame;
    this.frame = frame;
    try {
      return work();
    } finally {
      this.frame = outer;
    }
  }

  /** As `within`, for work that the runtime or a promise starts. `place` names it in errors. @throws StreamsError */
  enter<T>(frame: Frame, work: () => T, place?: string): T {
    const { metadata } = frame.record;
    try {
      return this.within(frame, work);
    } catch (error) {
      this.fatal = null;
      throw this.taskError(place ?? placeOf(metadata), error, frame);
    }
  }

  /** Returns the error with which the task stops. After a passing failure, the tasks begin again from their last commit. */
  taskError(place: string, error: unknown, frame: Frame = this.frame): StreamsError {
    if (isTaskError(error)) return error;
    const cause = errorOf(error);
    const changelog = unreadableChangelogOf(cause);
    const remedy = this.#restoredInputs.includes(changelog ?? '') ? RESTORED_INPUT : 'use the serde that wrote it, or rename the store';
    const hint = changelog === undefined ? '' : ` (the state in ${changelog} cannot be read: ${remedy})`;
    const needsReset = cause instanceof NeedsReset || remedy === RESTORED_INPUT;
    const advice = needsReset && this.#resetAdvice !== undefined ? `. ${this.#resetAdvice}` : '';
    const event = cause instanceof IncompleteRecordError ? '' : (truncationAdvice(frame) ?? '');
    const message = `task ${this.#taskId}, ${place}: ${cause.message}${hint}${advice}${event}`;
    const failure = isPassing(cause) ? new TasksLost(message, { cause }) : new StreamsError(message, { cause });
    taskErrors.add(failure);
    return failure;
  }

  /** Stops the task, also if a processor catches the error that this returns. */
  stop(place: string, error: unknown): Error {
    this.frame.unit?.stop();
    this.fatal ??= this.taskError(place, error);
    return this.fatal;
  }
}

const taskErrors = new WeakSet<object>();

/** Whether the error has its place already, and is on its way through the calls that have led to it. */
export function isTaskError(error: unknown): error is StreamsError {
  return taskErrors.has(error as object);
}

/** The sentences for an error, if the input record of the frame is a truncate event. */
export function truncationAdvice({ taken }: Frame): string | undefined {
  const event = taken === null ? null : truncateEventOf(taken.input);
  return event === null ? undefined : `. The record is ${eventText(event)}, ${TRUNCATE_EVENT}`;
}

export function placeOf(place: Pick<Origin, 'topic' | 'partition' | 'offset'> | null): string {
  if (place === null) return 'punctuator';
  return place.topic === null
    ? 'punctuator or stored record'
    : `topic ${place.topic}, partition ${place.partition}, offset ${place.offset}`;
}
