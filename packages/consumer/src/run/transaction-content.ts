/** The handler calls in one transaction of `run`. For the fencing of their offsets they count as one call, which is lost if any of them is. */
import type { Committer, OffsetToCommit } from '@millrace/network-client';
import { onAbort } from '@millrace/network-client';
import type { ConsumerRecord } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import type { Interruption } from './failure-policy.js';
import type { HandlerCall } from './handler-offsets.js';

export interface TransactionCall extends HandlerCall {
  readonly signal: AbortSignal;
  /** Set at each failure of the call's transaction. */
  interruption: Interruption | null;
}

export class TransactionContent implements HandlerCall {
  /** The number of records in all calls that have begun. */
  records = 0;
  isCommitting = false;
  readonly #isEnding: () => boolean;
  readonly #abort = new AbortController();
  /** The last call of each partition, and the offset after it. */
  readonly #ends = new Map<PartitionState, { readonly call: HandlerCall; readonly offset: OffsetToCommit }>();
  #current: TransactionCall;
  #forget: () => void;

  constructor(first: TransactionCall, isEnding: () => boolean) {
    this.#isEnding = isEnding;
    this.#current = first;
    this.#forget = this.#watch(first);
  }

  /** Aborts the transaction if its current call is abandoned, which may hang and would block the producer. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get state(): PartitionState {
    return this.#current.state;
  }

  get member(): Committer {
    return this.#current.member;
  }

  get isAbandoned(): boolean {
    return [...this.#ends.values()].some(({ call }) => call.isAbandoned || !call.state.isAssigned);
  }

  get states(): PartitionState[] {
    return [...this.#ends.keys()];
  }

  /** One for each of `states`. */
  get offsets(): OffsetToCommit[] {
    return Array.from(this.#ends.values(), ({ offset }) => offset);
  }

  /** @throws what `work` throws, or the reason of `signal` */
  async add(call: TransactionCall, records: readonly ConsumerRecord[], work: () => unknown): Promise<void> {
    // If an earlier call is abandoned, the offsets are refused later. To abort now would repeat this call while it is still running.
    this.signal.throwIfAborted();
    this.#forget();
    this.#current = call;
    this.#forget = this.#watch(call);
    this.records += records.length;
    await work();
    const { topic, partition, offset, leaderEpoch } = records.at(-1)!;
    this.#ends.set(call.state, { call, offset: { topic, partition, offset: offset + 1, leaderEpoch } });
  }

  close(): void {
    this.#forget();
  }

  #watch({ signal }: TransactionCall): () => void {
    return onAbort(signal, () => {
      // A commit must get its outcome, or no other transaction can begin.
      if (!this.isCommitting || this.#isEnding()) this.#abort.abort(signal.reason);
    });
  }
}
