/**
 * Follows the transactions of a log while it is read from the beginning. The records of an aborted transaction can be removed at once.
 * A marker can be removed only when all batches of its transaction are gone: without the marker, a consumer would take the rest of an
 * aborted transaction for committed records.
 */
import { batchLastOffset, batchRecordCount, isTransactional } from '@millrace/protocol/internal';
import type { AbortedTransaction } from '../index/transaction-index.js';
import { readEndTransactionMarker } from '../producer-state/end-transaction-marker.js';
import { producerKey, producerKeyAt } from '../producer-state/producer-state.js';

interface OpenAborted {
  readonly transaction: AbortedTransaction;
  hasBatches: boolean;
}

export class CleanedTransactions {
  /** Called for each aborted transaction whose marker stays, to fill the new transaction index. */
  onAbortedKept: (transaction: AbortedTransaction) => void = () => {};
  /** Sorted by first offset, the next one last. */
  #coming: AbortedTransaction[] = [];
  readonly #aborted: Map<number | string, OpenAborted> = new Map();
  /** Producers with at least one batch in a transaction that was not aborted. */
  readonly #committed: Set<number | string> = new Set();

  /** Adds the aborted transactions of the batches that come next. The same transaction may be added again. */
  expect(transactions: readonly AbortedTransaction[]): void {
    this.#coming = [...this.#coming, ...transactions].sort((left, right) => right.firstOffset - left.firstOffset);
  }

  /** Returns whether the batch belongs to an aborted transaction. */
  isAborted(buffer: Uint8Array, at: number): boolean {
    this.#openUpTo(batchLastOffset(buffer, at));
    if (!isTransactional(buffer, at)) return false;
    const producer = producerKeyAt(buffer, at);
    const aborted = this.#aborted.get(producer);
    if (aborted === undefined) this.#committed.add(producer);
    else aborted.hasBatches = true;
    return aborted !== undefined;
  }

  /** Returns whether no batch of the transaction that this marker ends was read. */
  endsEmpty(buffer: Uint8Array, at: number): boolean {
    this.#openUpTo(batchLastOffset(buffer, at));
    if (batchRecordCount(buffer, at) === 0) return true;
    const marker = readEndTransactionMarker(buffer, at);
    if (marker === null) return false;
    const producer = producerKeyAt(buffer, at);
    if (!marker.aborts) return !this.#committed.delete(producer);
    const aborted = this.#aborted.get(producer);
    this.#aborted.delete(producer);
    if (aborted?.hasBatches !== true) return true;
    this.onAbortedKept(aborted.transaction);
    return false;
  }

  #openUpTo(offset: number): void {
    for (let next = this.#coming.at(-1); next !== undefined && next.firstOffset <= offset; next = this.#coming.at(-1)) {
      this.#coming.pop();
      const producer = producerKey(next.producerId.high, next.producerId.low);
      if (!this.#aborted.has(producer)) this.#aborted.set(producer, { transaction: next, hasBatches: false });
    }
  }
}
