/** A producer has one transaction at a time, so concurrent calls of `producer.transaction` take turns, in the order of the calls. */
import { abortable, withTimeout } from '@millrace/network-client/internal';
import type { Timers } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol';

export class TransactionQueue {
  readonly #timers: Timers;
  readonly #maxBlockMs: number;
  /** The call that has its turn, followed by those that wait. Each is the function that lets it begin. */
  readonly #calls = new Set<() => void>();

  constructor(timers: Timers, maxBlockMs: number) {
    this.#timers = timers;
    this.#maxBlockMs = maxBlockMs;
  }

  /** @throws what `transaction` throws, the reason of the signal, and KafkaError after a wait of `maxBlockMs` */
  async run<Result>(signal: AbortSignal | undefined, transaction: () => Promise<Result>): Promise<Result> {
    let begin!: () => void;
    const turn = new Promise<void>((resolve) => {
      begin = resolve;
    });
    this.#calls.add(begin);
    try {
      if (this.#calls.size > 1) await withTimeout(this.#timers, this.#maxBlockMs, abortable(signal, turn), () => this.#timeOut());
      return await transaction();
    } finally {
      this.#calls.delete(begin);
      const [first] = this.#calls;
      first?.();
    }
  }

  async #timeOut(): Promise<never> {
    throw new KafkaError(
      ErrorCode.REQUEST_TIMED_OUT,
      `transaction: earlier transactions of this producer did not end within maxBlockMs=${this.#maxBlockMs}; transactions cannot be nested`,
    );
  }
}
