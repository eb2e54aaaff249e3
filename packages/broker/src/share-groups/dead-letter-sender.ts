/** Moves the rejected records of one share partition to its dead-letter topic, in batches. No fetch or acknowledgement waits for it. */
import type { DeadLetters, SharePartition, StateChange } from '@millrace/coordinator';
import type { Timer } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';
import { ErrorCode } from '@millrace/protocol/internal';
import { writeDeadLetters } from './dead-letters.js';
import { HandlerFailures } from './handler-failures.js';
import type { LedSharePartition, SharePartitionParts } from './led-share-partition.js';

const RETRY_MS = 5_000;
/** A batch usually reaches its limit in bytes first. */
const MAX_RANGES = 5_000;
const REJECTED = 'Offset rejected by client.';
const DELIVERED_TOO_OFTEN = 'Offset delivery count exceeded the threshold.';

export class DeadLetterSender {
  readonly failures: HandlerFailures;
  /** Resolves when the dead letters are written, or a write has failed. */
  archiving: Promise<void> = Promise.resolve();
  readonly #node: SharePartitionParts;
  readonly #owner: LedSharePartition;
  readonly #state: SharePartition;
  readonly #write: (change: StateChange) => Promise<number>;
  readonly #heldReports: WarningLimit;
  #isSending = false;
  /** Set from a failed write of dead letters until the next successful one. */
  #retryTimer: Timer | null = null;

  /** @param write stores a change, and returns an error code */
  constructor(node: SharePartitionParts, owner: LedSharePartition, state: SharePartition, write: (change: StateChange) => Promise<number>) {
    this.#node = node;
    this.#owner = owner;
    this.#state = state;
    this.#write = write;
    this.#heldReports = new WarningLimit(node.platform.clock);
    this.failures = new HandlerFailures(node.shareGroups.failureRoom);
  }

  /** The number of offsets that wait because the dead-letter topic cannot be written. */
  get heldCount(): number {
    return this.#retryTimer === null ? 0 : this.#state.deadLetterCount;
  }

  /** Call it after each change that can make dead letters. */
  send(): void {
    if (this.#isSending || this.#state.deadLetterCount === 0) return;
    this.#isSending = true;
    this.archiving = this.#archiveAll();
  }

  close(): void {
    this.#retryTimer?.cancel();
    this.failures.clear();
  }

  async #archiveAll(): Promise<void> {
    try {
      for (let letters = this.#next(); letters.length > 0; letters = this.#next()) {
        const written = await this.#writeBatch(letters);
        this.#retryTimer = null;
        this.failures.forget(written);
        const change = this.#state.archive(written);
        if (change === null) continue;
        const errorCode = await this.#write(change);
        this.#state.complete(change, true);
        // Unless a later write succeeds, the records are written to the dead-letter topic again after a restart.
        if (errorCode !== ErrorCode.NONE) this.#state.writeAgain(change);
        this.#owner.notify();
      }
      // Retention can have deleted records whose failures are still here.
      this.failures.clear();
      this.#retryTimer = null;
      this.#isSending = false;
    } catch (error) {
      this.#hold(error as Error);
    }
  }

  #next(): DeadLetters[] {
    return this.#owner.errorCode === ErrorCode.NONE ? this.#state.deadLetters(MAX_RANGES) : [];
  }

  /** The records stay unfinished. Others are delivered until the stored state has no room for more. */
  #hold({ message }: Error): void {
    const { errorCode, groupId, partition } = this.#owner;
    if (errorCode !== ErrorCode.NONE) return;
    const { logger, timers } = this.#node.platform;
    // A single failure is usual while the topic is created or its leader changes.
    if (this.#retryTimer !== null && this.#heldReports.allows()) {
      const topic = `${this.#owner.settings.deadLetters?.topic}, the dead-letter topic of group ${groupId}`;
      logger.error(`holding ${this.heldCount} records of ${partition.name} until they can be written to ${topic}`, { error: message });
    }
    const retry = (): void => void (this.archiving = this.#archiveAll());
    this.#retryTimer = timers.schedule(RETRY_MS, retry, { keepAlive: false });
  }

  /** Returns the records that may be archived. */
  async #writeBatch(letters: readonly DeadLetters[]): Promise<DeadLetters[]> {
    const { groupId, partition: source, settings } = this.#owner;
    const { deadLetters, limits } = settings;
    const { logger } = this.#node.platform;
    const ranges = letters.map((range) => {
      const isRejected = range.isRejected || range.deliveryCount < limits.deliveryCount;
      return { ...range, reason: isRejected ? REJECTED : DELIVERED_TOO_OFTEN };
    });
    const end =
      deadLetters === null ? Infinity : await writeDeadLetters(this.#node, deadLetters, { groupId, source, ranges }, this.failures);
    const written = ranges
      .filter(({ firstOffset }) => firstOffset <= end)
      .map((one) => ({ ...one, lastOffset: Math.min(one.lastOffset, end) }));
    for (const { firstOffset, lastOffset, isRejected, reason } of written) {
      this.#node.shareMetrics.deadLetters.mark(lastOffset - firstOffset + 1);
      const records = `records ${firstOffset} to ${lastOffset} of ${source.name}`;
      if (deadLetters === null) logger.warn(`discarded ${records}: group ${groupId} has no dead-letter topic`);
      else if (!isRejected) logger.warn(`wrote ${records} to ${deadLetters.topic}, the dead-letter topic of group ${groupId}`, { reason });
    }
    return written;
  }
}
