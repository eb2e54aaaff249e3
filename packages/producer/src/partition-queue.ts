/**
 * The batches of one partition: those that wait, in order, and those in flight. It assigns the sequences of an idempotent producer.
 * A batch gets its sequence when it is first sent and keeps it for retries, so that the broker recognizes a duplicate. This class
 * decides which batch may be sent next; the sender sends it.
 */
import { incrementSequence } from '@millrace/protocol/internal';
import type { Bulk, ProducerBatch } from './producer-batch.js';
import type { ProducerIdentity } from './producer-identity.js';

/** How many batches of a producer a broker remembers in each partition. It recognizes a duplicate only among these. */
export const REMEMBERED_BATCHES = 5;

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  /** Retried batches first, then the others by age. The last one may still take records. */
  readonly waiting: ProducerBatch[] = [];
  /** Sorted by sequence. */
  readonly inFlight: ProducerBatch[] = [];
  /** After a failure nothing is sent before this time of the monotonic clock. */
  notBeforeMs = 0;
  /** Whether the last failure may mean that another broker leads by now. */
  seeksLeader = false;
  /** How many records the newest call of `sendBatch` has given this partition. 0 if `send` has added one since. */
  bulkShare = 0;
  #bulk: Bulk | null = null;
  readonly #identity: ProducerIdentity | null;
  #producerId = -1;
  #epoch = -1;
  #nextSequence = 0;
  #needsNewEpoch = false;
  #needsNewId = false;
  /** Whether the broker acknowledged a batch of this epoch. */
  #isEstablished = false;
  /** The orders of the last batches that got a sequence in this epoch: those that the broker remembers once it has them all. */
  #lastOrders: number[] = [];

  constructor(topic: string, partition: number, identity: ProducerIdentity | null) {
    this.topic = topic;
    this.partition = partition;
    this.#identity = identity;
  }

  get isIdle(): boolean {
    return this.waiting.length === 0 && this.inFlight.length === 0;
  }

  /** A batch of this transaction is missing in the log, so those after it cannot be written either. */
  get isBroken(): boolean {
    return this.#identity?.isTransactional === true && this.#needsNewEpoch && !this.#isStale;
  }

  /** Whether the producer has another ID or epoch than the last batch had. */
  get #isStale(): boolean {
    return this.#producerId !== this.#identity?.producerId || this.#epoch !== this.#identity.epoch;
  }

  /** The batch that takes further records. */
  get open(): ProducerBatch | undefined {
    const last = this.waiting.at(-1);
    return last === undefined || last.isClosed ? undefined : last;
  }

  /** Call it for each record that was added to a batch. */
  countRecord(bulk: Bulk | null): void {
    if (bulk !== this.#bulk) this.bulkShare = 0;
    this.#bulk = bulk;
    if (bulk !== null) this.bulkShare++;
  }

  /** A call with other acks than -1 shares the queue, so that it keeps its order, but it is not idempotent. */
  hasSequences(batch: ProducerBatch): boolean {
    if (this.#identity === null || (batch.format.call?.acks ?? -1) !== -1) return false;
    return !this.#identity.isRefused;
  }

  /** Returns the batch to send next, or undefined while it must wait for a batch in flight. */
  next(): ProducerBatch | undefined {
    const head = this.waiting[0];
    if (head === undefined || !this.hasSequences(head)) return head;
    if (this.#identity?.isKnown === false) return undefined;
    const first = this.inFlight[0];
    if (this.#needsNewEpoch && (first !== undefined || !this.#isStale)) return undefined;
    // A broker that does not know this producer accepts any first sequence. If two batches were in flight, the second could arrive first.
    if (!this.#isEstablished && first !== undefined) return undefined;
    // A retried batch must go before all batches in flight with higher sequences, or the broker refuses it as out of order.
    if (head.baseSequence >= 0 && !this.#needsNewEpoch) return first === undefined || head.order < first.order ? head : undefined;
    // Batches of the old epoch need their responses first: the broker fences them once it has seen the new epoch.
    if (this.#isStale && first !== undefined) return undefined;
    return first !== undefined && this.#wouldForget(first) ? undefined : head;
  }

  /**
   * Whether one more batch could make the broker forget this one, which may have to be sent again. The limit on requests in flight does
   * not prevent that: it applies to each broker, and a new leader gets batches while the old one still has some.
   */
  #wouldForget(batch: ProducerBatch): boolean {
    return this.#lastOrders.length === REMEMBERED_BATCHES && batch.order <= this.#lastOrders[0]!;
  }

  /** Moves the batch that `next` returned to those in flight, and sets its sequence. */
  take(): ProducerBatch {
    const batch = this.waiting.shift()!;
    batch.isClosed = true;
    if (this.hasSequences(batch)) this.#assignSequence(batch, this.#identity!);
    this.inFlight.push(batch);
    // A retried batch has a lower sequence than those sent after its first attempt.
    for (let at = this.inFlight.length - 1; at > 0 && this.inFlight[at - 1]!.order > batch.order; at--) {
      this.inFlight[at] = this.inFlight[at - 1]!;
      this.inFlight[at - 1] = batch;
    }
    return batch;
  }

  /** Removes a batch that the broker acknowledged. From now on the broker knows this producer's epoch. */
  acknowledge(batch: ProducerBatch): void {
    this.remove(batch);
    if (batch.baseSequence >= 0) this.#isEstablished = true;
  }

  remove(batch: ProducerBatch): void {
    const at = this.inFlight.indexOf(batch);
    if (at >= 0) this.inFlight.splice(at, 1);
  }

  /**
   * Removes a batch that failed for good. It is unknown whether the broker has its sequence. If other batches with sequences are left,
   * their responses will show a gap; otherwise start a new epoch now, or the next batch would be refused. A transaction cannot go on in
   * a new epoch, so its other batches need no response.
   */
  abandon(batch: ProducerBatch): void {
    this.remove(batch);
    const hasSequence = (other: ProducerBatch): boolean => other.baseSequence >= 0;
    if (!hasSequence(batch)) return;
    const isLast = !this.inFlight.some(hasSequence) && !this.waiting.some(hasSequence);
    if (isLast || this.#identity?.isTransactional === true) this.startNewEpoch();
  }

  /** Moves a batch from those in flight back to its place among those that wait. */
  putBack(batch: ProducerBatch): void {
    this.remove(batch);
    const at = this.waiting.findIndex((other) => other.order > batch.order);
    this.waiting.splice(at < 0 ? this.waiting.length : at, 0, batch);
  }

  /** Replaces a batch with its halves, which have the same sequences. */
  replace(batch: ProducerBatch, parts: readonly ProducerBatch[]): void {
    this.remove(batch);
    for (const part of parts) this.putBack(part);
    const at = this.#lastOrders.indexOf(batch.order);
    if (at >= 0) this.#lastOrders = this.#lastOrders.toSpliced(at, 1, ...parts.map(({ order }) => order)).slice(-REMEMBERED_BATCHES);
  }

  /** Whether no earlier batch is still without an outcome. */
  isFirst(batch: ProducerBatch): boolean {
    const isBefore = (other: ProducerBatch): boolean => other.baseSequence >= 0 && other.order < batch.order;
    return !this.inFlight.some(isBefore) && !this.waiting.some(isBefore);
  }

  /** Starts again at sequence 0 in a new epoch, as soon as nothing is in flight. */
  startNewEpoch(): void {
    if (this.#needsNewEpoch || this.#identity === null) return;
    this.#needsNewEpoch = true;
    // Another partition may have raised the epoch since this one adopted it.
    if (this.#identity.producerId === this.#producerId && this.#identity.epoch === this.#epoch) this.#identity.raiseEpoch();
  }

  /** Starts again at sequence 0 with another producer ID, as soon as nothing is in flight. */
  replaceProducerId(): void {
    this.#needsNewEpoch = true;
    this.#needsNewId = true;
    // Another partition may have replaced the ID already.
    if (this.#identity?.producerId === this.#producerId) this.#identity.drop();
  }

  /** Whether another attempt could write the batch twice, because the broker cannot recognize it under a new producer ID. */
  wouldDuplicate(batch: ProducerBatch): boolean {
    return this.#needsNewId && batch.mayBeWritten;
  }

  #assignSequence(batch: ProducerBatch, identity: ProducerIdentity): void {
    if (this.#needsNewEpoch || (batch.baseSequence < 0 && this.#isStale)) {
      this.#needsNewEpoch = false;
      this.#needsNewId = false;
      this.#producerId = identity.producerId;
      this.#epoch = identity.epoch;
      this.#nextSequence = 0;
      this.#isEstablished = false;
      this.#lastOrders = [];
      batch.clearSequence();
      for (const other of this.waiting) other.clearSequence();
    }
    if (batch.baseSequence >= 0) return;
    batch.setSequence(this.#producerId, this.#epoch, this.#nextSequence);
    this.#nextSequence = incrementSequence(this.#nextSequence, batch.recordCount);
    this.#lastOrders.push(batch.order);
    if (this.#lastOrders.length > REMEMBERED_BATCHES) this.#lastOrders.shift();
  }
}
