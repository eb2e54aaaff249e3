/**
 * A join looks up the latest rows, as in Java. So it can see a change before it is told about it: one that waits in a cache, or that its
 * table is still passing to other nodes. If a deletion or a filter cancels that change, the join is never told. This module finds such
 * early reads, shows the row that they replace, and calls the reader back when the change has been passed on.
 */
import type { ProcessorContext, StreamRecord } from '../processor.js';
import type { ValueAndTimestamp } from '../state/key-value-store.js';
import type { EarlyRead } from '../state/record-cache.js';
import type { PassingChange } from '../task/frame.js';
import { identityOf } from '../task/pending-calls.js';
import type { TaskContext } from '../task/stream-task.js';
import type { Change, TableView } from './table.js';

export type Lookup<K, V> = (key: K, asOf?: number) => ValueAndTimestamp<V> | null;

export interface LatestRow<V> extends Pick<EarlyRead, 'isCached' | 'isPassing'> {
  readonly found: ValueAndTimestamp<V> | null;
}

export class TableReader<K, V> {
  readonly #context: TaskContext;
  readonly #get: Lookup<K, V>;
  readonly #onPassedOn: (key: K) => void;

  /** `onPassedOn` is called for a key that `latest` has read early, after its change has gone through the task. */
  constructor(context: ProcessorContext<never, never>, view: TableView<K, V>, onPassedOn: (key: K) => void) {
    this.#context = context as TaskContext;
    this.#get = view.open(context as TaskContext);
    this.#onPassedOn = onPassedOn;
    this.#context.cache.hasJoins = true;
  }

  latest(key: K): LatestRow<V> {
    const context = this.#context;
    const onPassedOn = (): void => context.inTurn(() => context.detach(context.recordContext, () => this.#onPassedOn(key)));
    const read: EarlyRead = { reader: this, onPassedOn, isCached: false, isPassing: false };
    const found = context.cache.lookUp(read, () => this.#get(key));
    return { found, isCached: read.isCached, isPassing: read.isPassing };
  }

  /** The row without the changes that are on their way. The table must send old values. */
  passedOn(key: K): V | null {
    return this.#context.cache.lookUp('passed on', () => this.#get(key))?.value ?? null;
  }
}

/** Forwards a change of a table that others can look up. `table` is the name of its store, or the object that stands for it. */
export function passOnChange<K, V>(context: TaskContext<K, Change<V>>, table: unknown, record: StreamRecord<K, Change<V>>): void {
  if (!context.cache.hasJoins || !record.value.isLatest) return context.forward(record);
  const { newValue, oldValue } = record.value;
  context.inTurn(() => {
    const passing: PassingChange = { table, key: record.key, newValue, oldValue, outer: context.passing, readers: null };
    context.forwardChange(passing, record);
    for (const onPassedOn of passing.readers?.values() ?? []) onPassedOn();
  });
}

/** Makes a lookup aware of the changes that `passOnChange` forwards. With `lags`, `get` returns the old row until that is done. */
export function withPassingChanges<K, V>(given: ProcessorContext, table: unknown, get: Lookup<K, V>, lags = false): Lookup<K, V> {
  const context = given as TaskContext;
  return (key, asOf) => {
    const { lookup } = context.cache;
    const passing = lookup === null ? null : passingChangeOf(context.passing, table, key);
    if (lookup === null || passing === null) return get(key, asOf);
    if (lookup === 'passed on') return rowOf(passing.oldValue as V | null);
    lookup.isPassing = true;
    passing.readers ??= new Map();
    passing.readers.set(lookup.reader, lookup.onPassedOn);
    return lags ? rowOf(passing.newValue as V | null) : get(key, asOf);
  };
}

/** The change from which all others in progress have come. */
export function firstCause({ passing }: Pick<TaskContext, 'passing'>): PassingChange | null {
  let first = passing;
  while (first !== null && first.outer !== null) first = first.outer;
  return first;
}

function passingChangeOf(innermost: PassingChange | null, table: unknown, key: unknown): PassingChange | null {
  for (let passing = innermost; passing !== null; passing = passing.outer)
    if (passing.table === table && identityOf(passing.key) === identityOf(key)) return passing;
  return null;
}

function rowOf<V>(value: V | null): ValueAndTimestamp<V> | null {
  return value === null ? null : { value, timestamp: -1 };
}
