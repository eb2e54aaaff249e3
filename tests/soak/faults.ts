/** Chooses the faults of a soak from its seed. Some processes are spared, so that a leak cannot hide behind restarts. */
import type { Random } from '@millrace/platform';

export type FaultSignal = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP';

export interface Fault {
  readonly target: string;
  readonly signal: FaultSignal;
  /** The quiet time before the fault. */
  readonly afterMs: number;
  /** The time until SIGCONT or the new start. */
  readonly forMs: number;
}

const signals: readonly FaultSignal[] = ['SIGKILL', 'SIGTERM', 'SIGSTOP'];
const targets = ['node-1', 'node-2', 'node-3', 'registry', 'streams', 'connect'];

/** `progress` goes from 0 to 1 during the run. */
function isSpared(target: string, progress: number): boolean {
  if (target === 'node-2' || target === 'node-3') return false;
  return target === 'node-1' || (progress > 0.25 && progress < 0.85);
}

/** Deals each pair of target and signal once before any comes again. */
export class Faults {
  readonly #random: Random;
  readonly #longestMs: number;
  #deck: Pick<Fault, 'target' | 'signal'>[] = [];

  /** @param longestMs limits both the faults and the quiet times */
  constructor(random: Random, longestMs: number) {
    this.#random = random;
    this.#longestMs = longestMs;
  }

  /** @param progressAfter returns the progress of the run after a further time */
  next(progressAfter: (ms: number) => number): Fault {
    if (this.#deck.length === 0) this.#deck = targets.flatMap((target) => signals.map((signal) => ({ target, signal })));
    const { target, signal } = this.#deck.splice(this.#random.below(this.#deck.length), 1)[0]!;
    const [afterMs, forMs] = [this.#random.below(this.#longestMs), this.#random.below(this.#longestMs)];
    return { target, signal: isSpared(target, progressAfter(afterMs)) ? 'SIGSTOP' : signal, afterMs, forMs };
  }
}
