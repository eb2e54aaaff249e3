/**
 * A table keeps a value that a later operator has skipped,
 * and sends it as the old value of the next change. That good change would fail too, and an aggregate would
 * never lose the last value that it has added. So the operator remembers that value, and uses it instead.
 */
import type { ProcessorContext, StreamRecord } from '../processor.js';
import { NeedsReset } from '../streams-error.js';
import { errorOf, isSkippable } from '../failures/failed-record.js';
import { textOf } from '../failures/held-bytes.js';
import type { TaskContext, TaskProcessor } from '../task/stream-task.js';

/** Of one operator in one task, as text. */
const MAX_REMEMBERED_BYTES = 1024 * 1024;

const BAD_OLD_VALUE =
  'a good update cannot be applied, because the previous value of its row was skipped, and what it replaced is no longer known. Check the rows in a mapValues() with a store directly after the table, deploy that, and reset the application. Correcting the function without a reset gives wrong results';

const BAD_ROW =
  'a row fails with its previous and its new value, so later tables would stay wrong. Check the rows of each table in a mapValues() with a store directly after it, deploy that, and reset the application';

interface Values<V> {
  readonly newValue: V | null;
  readonly oldValue: V | null;
  readonly isLatest: boolean;
  readonly followsSkipped?: boolean;
}

interface Replaced<V> {
  readonly value: V | null;
  readonly bytes: number;
}

export interface SkippingOptions<K, V> {
  /** For an operator that can do without an old value that fails. */
  readonly withoutOld?: ((record: StreamRecord<K, Values<V>>) => void) | undefined;
  /** Whether anything depends on the value that the operator has last used for a row. Default true. */
  readonly usesOldValues?: boolean;
}

/** `useOld` calls the application's function as `processor` does for an old value. */
export function skippingChanges<K, V>(
  context: ProcessorContext<never, never>,
  useOld: (key: K, old: V) => unknown,
  processor: TaskProcessor<K, Values<V>>,
  { withoutOld, usesOldValues = true }: SkippingOptions<K, V> = {},
): TaskProcessor<K, Values<V>> {
  const taskContext = context as TaskContext<never, never>;
  if (!taskContext.canSkip) return processor;
  // By key and skipped value. Several rows of a group can have the same one.
  const replaced = new Map<string, Replaced<V>[]>();
  let allBytes = 0;
  const insert = (id: string, end: 'push' | 'unshift', one: Replaced<V>): void => {
    if (!replaced.has(id)) replaced.set(id, []);
    replaced.get(id)![end](one);
    allBytes += one.bytes;
  };
  const remove = (id: string, end: 'pop' | 'shift'): Replaced<V> | undefined => {
    const list = replaced.get(id);
    const found = list?.[end]();
    if (list?.length === 0) replaced.delete(id);
    allBytes -= found?.bytes ?? 0;
    return found;
  };
  const recall = (id: string): Replaced<V> | undefined => {
    const found = replaced.get(id)?.[0];
    if (found !== undefined)
      taskContext.change(null, () => {
        const removed = remove(id, 'shift');
        return () => removed && insert(id, 'unshift', removed);
      });
    return found;
  };
  const remember = (key: K, { newValue, oldValue }: Values<V>): void => {
    const id = textOf([key, newValue]);
    const one = { value: oldValue, bytes: id.length + textOf(oldValue).length };
    taskContext.change(null, () => {
      insert(id, 'push', one);
      return () => void remove(id, 'pop');
    });
    while (isOverLimit()) recall(replaced.keys().next().value!);
  };
  const isOverLimit = (): boolean => allBytes > MAX_REMEMBERED_BYTES;
  const failsFor = (key: K, value: V | null): boolean => {
    try {
      if (value !== null) useOld(key, value);
      return false;
    } catch {
      return true;
    }
  };
  /** The value that the operator has used for the row is unknown, so it cannot take that value back. */
  const onBadOldValue = (key: K, { newValue }: Values<V>, error: unknown): void => {
    const failsTwice = failsFor(key, newValue);
    // The bad row of another table can cause both failures of a join. Its next result then simply replaces the last one.
    if (failsTwice && !usesOldValues) return;
    throw new NeedsReset(`${failsTwice ? BAD_ROW : BAD_OLD_VALUE}. Key ${textOf(key)}: ${errorOf(error).message}`, {
      cause: error,
    });
  };
  return {
    ...processor,
    process: (given) => {
      const { key, value } = given;
      const old = replaced.size === 0 || value.oldValue === null || !value.isLatest ? undefined : recall(textOf([key, value.oldValue]));
      const record = old === undefined ? given : { ...given, value: { ...value, oldValue: old.value, followsSkipped: true } };
      try {
        return processor.process(record);
      } catch (error) {
        if (!isSkippable(error)) throw error;
        const isKept = taskContext.isDetached || processor.keepsWrites === true;
        const hasBadOldValue = value.isLatest && failsFor(key, record.value.oldValue);
        if (hasBadOldValue && withoutOld !== undefined) return withoutOld(record);
        if (hasBadOldValue) onBadOldValue(key, record.value, error);
        else if (isKept && value.isLatest && value.newValue !== null) remember(key, record.value);
        if (!isKept) throw error;
        return taskContext.detach(taskContext.recordContext, () => {
          throw error;
        });
      }
    },
  };
}
