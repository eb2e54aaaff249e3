/**
 * Keeps jobs apart that may crash their worker. A crash uses up a delivery of every record that the worker holds, so a record that was
 * delivered repeatedly runs alone: if it is the cause, it takes no other record with it to the dead letters.
 */
import type { Clock } from '@millrace/platform';
import { firstLoneDelivery } from '@millrace/protocol/internal';
import type { GroupRules } from './group-rules.js';
import type { Job, ShareFetcher } from './share-fetcher.js';

export interface TurnParts {
  readonly clock: Clock;
  readonly fetcher: ShareFetcher;
  readonly rules: GroupRules;
  /** Others do not wait for a call that takes longer, or one that hangs would stop the whole worker. */
  readonly maxPollIntervalMs: number;
}

export interface TimedCall {
  readonly job: Job;
  readonly beganMs: number;
}

export class Turns {
  readonly #parts: TurnParts;
  /** The calls that keep all others waiting. */
  readonly #exclusive = new Set<TimedCall>();
  /** The jobs that run alone, and those that were fetched before them. The last one begins first. */
  #queue: Job[] = [];

  constructor(parts: TurnParts) {
    this.#parts = parts;
  }

  /** The delivery count from which a record runs alone. */
  get aloneFrom(): number {
    return firstLoneDelivery(this.#parts.rules.deliveryLimit);
  }

  /** No call runs alone, and no job waits for its turn. */
  get isShared(): boolean {
    return this.#queue.length === 0 && !this.#isAnyRunning(this.#exclusive);
  }

  /** A job that has failed without a crash is less suspect, so its retries hold up the others only at the last delivery that runs it. */
  runsAlone({ record, failures }: Job): boolean {
    const deliveryCount = record.deliveryCount!;
    return deliveryCount >= this.aloneFrom && (failures === 0 || deliveryCount >= this.#parts.rules.deliveryLimit - 1);
  }

  add(jobs: readonly Job[]): void {
    this.#queue = [...this.#queue, ...jobs].toSorted((one, other) => inTurn(other, one));
  }

  /** Returns a job of `add` if it may begin beside these calls. */
  next(running: Iterable<TimedCall>): Job | undefined {
    const job = this.#queue.at(-1);
    if (job === undefined || this.#isAnyRunning(this.#exclusive)) return undefined;
    if (this.runsAlone(job)) {
      const { fetcher } = this.#parts;
      if (this.#isAnyRunning(running)) return undefined;
      // A crash would repeat the records whose acknowledgements are not sent, and those of a fetch in flight.
      if (!fetcher.isSettled) return void fetcher.send(true);
    }
    return this.#queue.pop();
  }

  onBegin(call: TimedCall): void {
    if (this.runsAlone(call.job)) this.#exclusive.add(call);
  }

  onEnd(call: TimedCall): void {
    this.#exclusive.delete(call);
  }

  /** Gives the jobs that have not begun back to the group. */
  giveBack(): void {
    for (const { acquired, record } of this.#queue.splice(0)) acquired.giveBack(record.offset);
  }

  #isAnyRunning(calls: Iterable<TimedCall>): boolean {
    const { clock, maxPollIntervalMs } = this.#parts;
    for (const { beganMs } of calls) if (clock.monotonic() - beganMs < maxPollIntervalMs) return true;
    return false;
  }
}

/**
 * The records with the fewest deliveries left come first. Among equals, each delivery reverses the order, so those that have waited behind
 * a record that crashed the worker come before it the next time.
 */
function inTurn({ record: one }: Job, { record: other }: Job): number {
  if (one.deliveryCount !== other.deliveryCount) return other.deliveryCount! - one.deliveryCount!;
  const order = one.topic === other.topic ? one.partition - other.partition || one.offset - other.offset : one.topic < other.topic ? -1 : 1;
  return one.deliveryCount! % 2 === 1 ? order : -order;
}
