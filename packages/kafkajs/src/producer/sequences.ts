/**
 * The sequence numbers of an idempotent producer. A call has its partitions to itself until it ends, and a retry sends the same numbers
 * again, so the broker recognizes a duplicate.
 */
import { partitionKey } from '@millrace/network-client';
import { PartitionQueue, type ProducerIdentity } from '@millrace/producer/internal';
import { incrementSequence } from '@millrace/protocol';
import { setSequence } from './encode-batch.js';

export interface Sequence {
  /** A transaction knows the partition by this object. */
  readonly queue: PartitionQueue;
  producerId: number;
  epoch: number;
  next: number;
  /** Resolves when the last call for this partition has ended. */
  free: Promise<void>;
}

export class Sequences {
  readonly identity: ProducerIdentity;
  readonly #partitions = new Map<string, Sequence>();

  constructor(identity: ProducerIdentity) {
    this.identity = identity;
  }

  of(topic: string, partition: number): Sequence {
    const key = partitionKey(topic, partition);
    if (!this.#partitions.has(key))
      this.#partitions.set(key, {
        queue: new PartitionQueue(topic, partition, null),
        producerId: -1,
        epoch: -1,
        next: 0,
        free: Promise.resolve(),
      });
    return this.#partitions.get(key)!;
  }

  /** Runs `work` after all earlier calls for these partitions. */
  inTurn<T>(sequences: readonly Sequence[], work: () => Promise<T>): Promise<T> {
    const done = Promise.all(sequences.map(({ free }) => free)).then(work);
    const free = done.then(
      () => {},
      () => {},
    );
    for (const sequence of sequences) sequence.free = free;
    return done;
  }

  /** Gives a batch the next numbers of its partition. */
  stamp(sequence: Sequence, batch: Uint8Array, count: number): void {
    const { producerId, epoch } = this.identity;
    if (!this.#isCurrent(sequence)) Object.assign(sequence, { producerId, epoch, next: 0 });
    setSequence(batch, producerId, epoch, sequence.next);
    sequence.next = incrementSequence(sequence.next, count);
  }

  /** The broker may or may not have the last batch. In the same epoch it could drop the next one as a duplicate, or refuse it. */
  abandon(sequence: Sequence): void {
    if (this.#isCurrent(sequence)) this.identity.raiseEpoch();
  }

  #isCurrent({ producerId, epoch }: Sequence): boolean {
    return producerId === this.identity.producerId && epoch === this.identity.epoch;
  }
}
