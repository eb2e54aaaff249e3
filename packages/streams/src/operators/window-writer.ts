/**
 * Applies what a record changes in a windowed table, and passes on final results. An aggregation computes all changes of a record first, so
 * one that fails passes no final results to functions whose side effects cannot be rolled back.
 */
import type { StreamRecord } from '../processor.js';
import type { ValueAndTimestamp } from '../state/key-value-store.js';
import type { OperatorTime } from '../task/operator-times.js';
import { Steps, type Work } from '../task/steps.js';
import type { TaskContext } from '../task/stream-task.js';
import type { LimitedTime } from '../task/time-limit.js';
import type { Window, Windowed } from '../windows.js';
import { storedContext } from './stored-record.js';
import type { Change } from './table.js';

interface WindowUpdate<V> {
  readonly window: Window;
  readonly newValue: V | null;
  readonly oldValue: V | null;
  readonly timestamp: number;
}

/** A window that is closed has `late`: the grace period with which it would have taken the record. */
export type WindowChange<V> = WindowUpdate<V> | { readonly window: Window; readonly late: number };

/** If no record is skipped, a function is called right before its write. A full cache then evicts in Java's order. */
type Planned<K, V> = WindowChange<V> | ((record: StreamRecord<K>) => WindowChange<V>);

interface FinalResults<K, V> {
  /** The time by which `fetch` finds a window. */
  readonly foundBy: keyof Window;
  /** A window closes this long after that time. */
  readonly lengthMs: number;
  readonly fetch: (from: number, to: number) => Iterable<readonly [Windowed<K>, ValueAndTimestamp<V>]>;
  /** Whether the store deletes a window of this time when it gets the latest one. */
  readonly drops: (time: number, latestTime: number) => boolean;
}

export interface WindowWriterOptions<K, V> {
  readonly store: string;
  /** How far the time before which all is closed is behind the operator's time. */
  readonly delayMs: number;
  readonly write: (record: StreamRecord<K>, update: WindowUpdate<V>) => void;
  /** Null if the table passes on each update. */
  readonly final: FinalResults<K, V> | null;
}

export class WindowWriter<K, V> {
  readonly #context: TaskContext<Windowed<K>, Change<V>>;
  readonly #options: WindowWriterOptions<K, V>;
  /** All before this time is closed. The grace is subtracted already, so a restart with a longer one reopens nothing. */
  readonly #close: OperatorTime;
  /** The highest timestamp that the limit has kept from closing windows. If other partitions follow it, it is the highest of all. */
  readonly #ahead: OperatorTime;
  readonly #time: LimitedTime;
  readonly #nextEmit: OperatorTime;

  constructor(context: TaskContext<Windowed<K>, Change<V>>, options: WindowWriterOptions<K, V>) {
    this.#context = context;
    this.#options = options;
    this.#close = context.committedTime(options.store);
    this.#ahead = context.committedTime(options.store, 'ahead');
    this.#time = context.limitTime({
      store: options.store,
      highest: this.#ahead,
      dueTimes: (untilMs) => this.#dueTimes(untilMs),
      emit: () => this.#closeUpToLimit(),
    });
    // This tells the limit that it holds the operator back, also if no further record comes.
    this.#time.limited(this.#ahead.ms);
    this.#nextEmit = context.localTime(options.store, 0);
    // The previous owner of the task can have crashed before its next search.
    if (this.#hasClosed(this.#close.ms)) context.defer(this.#emitLater);
  }

  /** The time before which all is closed if a record with this timestamp succeeds. */
  closeMsWith(timestamp: number): number {
    this.#time.see(timestamp);
    return Math.max(this.#close.ms, this.#time.limited(Math.max(timestamp, this.#ahead.ms)) - this.#options.delayMs);
  }

  apply(record: StreamRecord<K>, closeMs: number, changes: readonly Planned<K, V>[]): Steps | undefined {
    if (changes.length !== 1 || this.#hasClosed(closeMs)) return this.#applyInSteps(record, closeMs, changes);
    this.#applyOne(record, changes[0]!);
    this.#advance(record.timestamp, closeMs);
    return undefined;
  }

  #advance(timestamp: number, closeMs: number): void {
    this.#close.ms = closeMs;
    if (timestamp > this.#ahead.ms && (timestamp - this.#options.delayMs > closeMs || this.#time.isShared === true))
      this.#ahead.ms = timestamp;
  }

  #closeUpToLimit(): Steps {
    this.#close.ms = this.closeMsWith(-1);
    return this.#emitLater();
  }

  *#dueTimes(untilMs: number): Iterable<number> {
    const { final, delayMs } = this.#options;
    if (final === null) return;
    for (const [{ window }] of final.fetch(this.#firstUnsentMs, untilMs - delayMs - final.lengthMs))
      yield window[final.foundBy] + final.lengthMs + delayMs;
  }

  #applyInSteps(record: StreamRecord<K>, closeMs: number, planned: readonly Planned<K, V>[]): Steps {
    const checked = (one: Planned<K, V>): WindowChange<V> => {
      const change = typeof one === 'function' ? one(record) : one;
      if (!('late' in change)) this.#context.bytesOf(this.#options.store, record.key, change.newValue);
      return change;
    };
    if (this.#context.canSkip) this.#context.checkTime(this.#options.store);
    const changes = this.#context.canSkip ? planned.map(checked) : planned;
    this.#advance(record.timestamp, closeMs);
    return new Steps({ record, changes }, (steps) => this.#applyAll(steps));
  }

  /** There is one search for closed windows each `emitIntervalMs`, and one before the store deletes some: the time of the records can jump. */
  *#applyAll(steps: { readonly data: { record: StreamRecord<K>; changes: readonly Planned<K, V>[] } }): Work {
    if (this.#hasClosed(this.#close.ms)) {
      // A sliding window can begin one millisecond after its record.
      const isUrgent = this.#options.final!.drops(this.#firstUnsentMs, Math.max(steps.data.record.timestamp, this.#ahead.ms) + 1);
      if (isUrgent || this.#context.systemTimeMs >= this.#nextEmit.ms) yield* this.#emit();
      else this.#context.defer(this.#emitLater);
    }
    for (let index = 0; index < steps.data.changes.length; index++) {
      if (index > 0) yield;
      this.#applyOne(steps.data.record, steps.data.changes[index]!);
    }
  }

  #applyOne(record: StreamRecord<K>, planned: Planned<K, V>): void {
    const change = typeof planned === 'function' ? planned(record) : planned;
    if ('late' in change) this.#context.late(record, change.window, change.late);
    else this.#options.write(record, change);
  }

  readonly #emitLater = (): Steps => new Steps(null, () => this.#emit());

  /** How far this has come is committed with the offsets, so that another instance does not repeat results. */
  *#emit(): Work {
    if (!this.#hasClosed(this.#close.ms)) return;
    const context = this.#context;
    const { store, final } = this.#options;
    const { headers } = context.recordContext;
    this.#nextEmit.ms = context.systemTimeMs + context.emitIntervalMs;
    for (const [key, { value, timestamp }] of final!.fetch(this.#firstUnsentMs, this.#close.ms - final!.lengthMs))
      yield context.detach(storedContext(context, { store, key: key.key, value, timestamp }), () =>
        context.forward({ key, value: { newValue: value, oldValue: null, isLatest: true }, timestamp, headers }),
      );
    const [{ closedMs }, { ms }] = [context, this.#close];
    context.change(store, () => {
      const before = closedMs.get(store);
      closedMs.set(store, ms);
      return () => void (before === undefined ? closedMs.delete(store) : closedMs.set(store, before));
    });
  }

  /** Whether windows can have closed whose final results are not passed on. */
  #hasClosed(closeMs: number): boolean {
    const { final } = this.#options;
    return final !== null && closeMs - final.lengthMs >= this.#firstUnsentMs;
  }

  get #firstUnsentMs(): number {
    const { store, final } = this.#options;
    return Math.max(0, (this.#context.closedMs.get(store) ?? -1) - final!.lengthMs + 1);
  }
}
