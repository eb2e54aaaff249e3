/** Passes one batch to `eachMessage` or `eachBatch`, and notes how far the handler has got. */
import type { TimeSlice } from '@millrace/network-client/internal';
import { offsetNumber } from '../arguments.js';
import { KafkaJSError } from '../errors.js';
import type { Logger } from '../types/client.js';
import type { Batch, EachBatchHandler, EachMessageHandler } from '../types/consumer.js';
import { checkedOffsets, type OffsetTracker, type Progress } from './offsets.js';

export interface CallParts {
  readonly offsets: OffsetTracker;
  readonly slice: TimeSlice;
  readonly logger: Logger;
  isRunning(): boolean;
  /** The group has gone on without this member, or the partition is no longer assigned. */
  isLost(progress: Progress): boolean;
  setPaused(topic: string, partition: number, isPaused: boolean): void;
  /** `resolveOffset` was called after its handler had returned. */
  onLateResolve(progress: Progress): void;
}

export class HandlerCall {
  readonly #parts: CallParts;
  readonly #progress: Progress;
  readonly #batch: Batch;
  readonly #seeks: number;
  /** The offset after the batch, with the markers at its end. */
  readonly #end: number;
  /** The handler has learned that it should return early, so its return does not show that it has processed the batch. */
  #wasInterrupted = false;

  /** `seeks` is the count of the partition when the batch was taken. */
  constructor(parts: CallParts, progress: Progress, batch: Batch, seeks: number) {
    this.#parts = parts;
    this.#progress = progress;
    this.#batch = batch;
    this.#seeks = seeks;
    this.#end = Number(batch.lastOffset()) + 1;
  }

  get mayGoOn(): boolean {
    const { isRevoked, state } = this.#progress;
    return !isRevoked && !state.isPaused && this.#parts.isRunning() && !this.#isStale;
  }

  /** For a batch that has only markers and aborted records. */
  skip(): void {
    this.#resolve(this.#end);
  }

  async eachMessage(handler: EachMessageHandler): Promise<void> {
    const { topic, partition, messages } = this.#batch;
    const { offsets, slice } = this.#parts;
    for (let index = 0; index < messages.length && this.mayGoOn; index++) {
      const message = messages[index]!;
      // It is read first, because the handler can change the message.
      const { offset } = message;
      try {
        await handler({ topic, partition, message, heartbeat: this.#heartbeat, pause: this.#pause });
      } catch (error) {
        this.#report('eachMessage', offset, error);
        throw error;
      }
      this.#resolve(index === messages.length - 1 ? this.#end : Number(offset) + 1);
      if (offsets.rules.isAutomatic && offsets.isDue) await offsets.autoCommit();
      while (slice.isOver) await slice.next();
    }
  }

  async eachBatch(handler: EachBatchHandler, resolvesAll: boolean): Promise<void> {
    const batch = this.#batch;
    const { offsets } = this.#parts;
    const lastMessage = Number(batch.messages.at(-1)!.offset);
    let hasReturned = false;
    try {
      await handler({
        batch,
        heartbeat: this.#heartbeat,
        pause: this.#pause,
        resolveOffset: (given) => {
          const offset = offsetNumber('resolveOffset: offset', given, -1);
          this.#resolve(offset === lastMessage ? this.#end : offset + 1);
          if (hasReturned && !this.#isStale) this.#parts.onLateResolve(this.#progress);
        },
        commitOffsetsIfNecessary: async (given) => {
          if (this.#parts.isLost(this.#progress)) throw this.#interruption();
          if (given?.topics !== undefined) await offsets.commit(checkedOffsets('commitOffsetsIfNecessary', given.topics));
          else if (given || offsets.isDue) await offsets.commitResolved();
        },
        uncommittedOffsets: () => offsets.uncommitted(),
        isRunning: () => !this.#interruptsIf(!this.#parts.isRunning()),
        isStale: () => this.#interruptsIf(this.#isStale),
      });
    } catch (error) {
      this.#report('eachBatch', batch.firstOffset(), error);
      throw error;
    } finally {
      hasReturned = true;
    }
    if (resolvesAll && !this.#wasInterrupted) this.#resolve(this.#end);
  }

  get #isStale(): boolean {
    return this.#progress.seeks !== this.#seeks || this.#parts.isLost(this.#progress);
  }

  /** Heartbeats are sent by a timer, which needs a turn of the event loop. */
  readonly #heartbeat = async (): Promise<void> => {
    const { slice } = this.#parts;
    while (slice.isOver) await slice.next();
    if (this.#progress.isRevoked || this.#parts.isLost(this.#progress)) throw this.#interruption();
  };

  readonly #pause = (): (() => void) => {
    const { topic, partition } = this.#progress.state;
    this.#parts.setPaused(topic, partition, true);
    return () => this.#parts.setPaused(topic, partition, false);
  };

  #resolve(next: number): void {
    if (!this.#isStale) this.#progress.resolved = next;
  }

  #interruptsIf(condition: boolean): boolean {
    this.#wasInterrupted ||= condition;
    return condition;
  }

  #interruption(): Error {
    this.#wasInterrupted = true;
    return this.#parts.offsets.rebalancing();
  }

  #report(handler: string, offset: string | null, error: unknown): void {
    if (error instanceof KafkaJSError) return;
    const { topic, partition } = this.#progress.state;
    const { message = String(error), stack } = Object(error) as Partial<Error>;
    this.#parts.logger.error(`${handler} failed: ${message}`, { topic, partition, offset, stack, error });
  }
}
