/** A producer has one transaction at a time, so concurrent calls of `producer.transaction` take turns, in the order of the calls. */
import { abortable, withTimeout } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { warn } from '@millrace/platform/warnings';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';

/** A nested call waits for itself. Only an asynchronous context could tell, and that slows down all promises, so a long wait is logged. */
const WARN_AFTER_MS = 5_000;

export class TransactionQueue {
  readonly #platform: Platform;
  readonly #maxBlockMs: number;
  /** The call that has its turn, followed by those that wait. Each is the function that lets it begin. */
  readonly #calls = new Set<() => void>();

  constructor(platform: Platform, maxBlockMs: number) {
    this.#platform = platform;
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
      if (this.#calls.size > 1) await this.#wait(abortable(signal, turn));
      return await transaction();
    } finally {
      this.#calls.delete(begin);
      const [first] = this.#calls;
      first?.();
    }
  }

  async #wait(turn: Promise<void>): Promise<void> {
    const { timers, logger } = this.#platform;
    const [running] = this.#calls;
    const warning = timers.schedule(WARN_AFTER_MS, () => {
      // A queue that moves is only busy, and one warning is enough for all calls behind the same transaction.
      if (!this.#calls.has(running!)) return;
      warn(
        logger,
        'MLR_NESTED_TRANSACTION',
        'a transaction waits for the open one; transactions cannot be nested, so inside one, use the transaction that you were given',
        { oncePer: running! },
      );
    });
    try {
      await withTimeout(timers, this.#maxBlockMs, turn, () => this.#timeOut());
    } finally {
      warning.cancel();
    }
  }

  async #timeOut(): Promise<never> {
    throw new KafkaError(
      ErrorCode.REQUEST_TIMED_OUT,
      `transaction: earlier transactions of this producer did not end within maxBlockMs=${this.#maxBlockMs}; transactions cannot be nested`,
    );
  }
}
