/**
 * The sequences with which unknown producers must begin. A producer's first batch can get a retriable error, for example while its partition
 * is added to the transaction (KIP-890). If the second batch were appended meanwhile, the first one could never follow.
 */

/** Producers wait here only until their first append. Beyond this number the oldest one is forgotten, and may begin with any sequence. */
const MAX_PRODUCERS = 1000;

interface FirstSequence {
  readonly epoch: number;
  readonly sequence: number;
  readonly sinceMs: number;
}

export class FirstSequences {
  readonly #byProducer = new Map<number | string, FirstSequence>();

  /** Keeps the lowest sequence of the producer's latest epoch. */
  note(key: number | string, epoch: number, sequence: number, now: number): void {
    const known = this.#byProducer.get(key);
    if (known !== undefined && (epoch < known.epoch || (epoch === known.epoch && sequence >= known.sequence))) return;
    this.#byProducer.set(key, { epoch, sequence, sinceMs: now });
    if (this.#byProducer.size > MAX_PRODUCERS) this.#byProducer.delete(this.#byProducer.keys().next().value!);
  }

  /** The highest sequence with which the producer may begin in this epoch; Infinity if none was noted. */
  highest(key: number | string, epoch: number): number {
    const known = this.#byProducer.get(key);
    return known?.epoch === epoch ? known.sequence : Infinity;
  }

  forget(key: number | string): void {
    this.#byProducer.delete(key);
  }

  forgetUpTo(timeMs: number): void {
    for (const [key, { sinceMs }] of this.#byProducer) if (sinceMs <= timeMs) this.#byProducer.delete(key);
  }
}
