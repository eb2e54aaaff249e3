/**
 * The pairs of a join of streams. If one fails, either record can be the cause, so each pair is detached work and both records stay in
 * their stores. A failure of the joiner is charged to the partner if the new record has other results, and otherwise to the new record.
 */
import { createHash } from 'node:crypto';
import type { StreamRecord } from '../processor.js';
import { errorOf, isSkippable } from '../failures/failed-record.js';
import type { TaskContext } from '../task/stream-task.js';
import { storedContext, type RecordOfStore } from './stored-record.js';

/** Each takes about 100 bytes. */
const MAX_CHARGED_RECORDS = 1_000;

type AnyContext = TaskContext<never, never>;

/** The records of a join that were charged with a failure. Their other pairs that fail make no further dead letters. */
export class JoinFailures {
  readonly #charged = new Set<string>();

  /** Logs the error if the record was charged already. */
  isKnown(context: AnyContext, record: RecordOfStore, error: unknown): boolean {
    if (this.#charged.size === 0 || !isSkippable(error) || !this.#charged.has(digestOf(context, record))) return false;
    context.warn(
      'MLR_JOINER_FAILED_AGAIN',
      `the joiner has failed again for a record that was reported already: ${errorOf(error).message}`,
    );
    return true;
  }

  charge(context: AnyContext, record: RecordOfStore, error: unknown, isCurrent: boolean): void {
    if (this.isKnown(context, record, error)) return;
    if (this.#charged.size >= MAX_CHARGED_RECORDS) this.#charged.delete(this.#charged.values().next().value!);
    const digest = digestOf(context, record);
    context.change(record.store, () => {
      this.#charged.add(digest);
      return () => void this.#charged.delete(digest);
    });
    context.detach(isCurrent ? context.recordContext : storedContext(context, record), () => {
      throw error;
    });
  }
}

/** The pairs of one new record. */
export class Pairs<K, V, VOut> {
  hasResult = false;
  readonly #context: TaskContext<K, VOut>;
  readonly #failures: JoinFailures;
  readonly #stores: { readonly own: string; readonly other: string };
  readonly #record: { readonly data: StreamRecord<K, V> };
  #failed: [partner: RecordOfStore, error: unknown][] | null = null;

  constructor(
    context: TaskContext<K, VOut>,
    failures: JoinFailures,
    stores: { own: string; other: string },
    record: { readonly data: StreamRecord<K, V> },
  ) {
    this.#context = context;
    this.#failures = failures;
    this.#stores = stores;
    this.#record = record;
  }

  emit(join: (key: K, own: V, other: V) => VOut, partner: V, partnerTime: number, onPaired?: (key: K, partnerTime: number) => void): void {
    const { key, value, timestamp, headers } = this.#record.data;
    let result: VOut;
    try {
      result = join(key, value, partner);
    } catch (error) {
      if (!this.#context.canSkip || !isSkippable(error)) throw error;
      (this.#failed ??= []).push([{ store: this.#stores.other, key, value: partner, timestamp: partnerTime }, error]);
      return;
    }
    this.hasResult = true;
    onPaired?.(key, partnerTime);
    const context = this.#context;
    const pair = { key, value: result, timestamp: Math.max(timestamp, partnerTime), headers };
    if (context.canSkip) context.detach(context.recordContext, () => context.forward(pair));
    else context.forward(pair);
  }

  /** Reports the pairs that have failed. */
  end(): void {
    if (this.#failed === null) return;
    const own = { ...this.#record.data, store: this.#stores.own };
    for (const [partner, error] of this.#failed.splice(0))
      if (!this.#failures.isKnown(this.#context, partner, error))
        this.#failures.charge(this.#context, this.hasResult ? partner : own, error, !this.hasResult);
  }
}

function digestOf(context: AnyContext, record: RecordOfStore): string {
  const { key, value } = storedContext(context, record).stored!.bytes();
  return createHash('sha256')
    .update(`${record.store} ${record.timestamp} ${key?.length} `)
    .update(key ?? '')
    .update(value ?? '')
    .digest('base64');
}
