/**
 * Decides when a share worker may call its handler. A crash uses up a delivery of every record that the worker holds, so a record that
 * was delivered repeatedly runs alone: if it is the cause, it takes no other record with it to the dead letters.
 */
import type { ChangeSignal } from '@millrace/network-client';
import type { Clock } from '@millrace/platform';
import { firstLoneDelivery } from '@millrace/protocol/internal';
import type { GroupRules } from './group-rules.js';
import type { Delivery, ShareFetcher } from './share-fetcher.js';

export interface TurnParts {
  readonly clock: Clock;
  readonly changed: ChangeSignal;
  readonly fetcher: ShareFetcher;
  readonly rules: GroupRules;
  readonly slots: number;
  /** Others do not wait for a call that takes longer, or one that hangs would stop the whole worker. */
  readonly maxPollIntervalMs: number;
}

export class Turns {
  readonly #parts: TurnParts;
  /** The calls that have their turn, and since when. */
  readonly #active = new Map<Delivery, number>();
  /** Those of them that keep all others waiting. */
  readonly #exclusive = new Set<Delivery>();
  readonly #waiting = new Map<Delivery, () => void>();

  constructor(parts: TurnParts) {
    this.#parts = parts;
  }

  /** The delivery count from which a record runs alone. */
  get aloneFrom(): number {
    return firstLoneDelivery(this.#parts.rules.deliveryLimit);
  }

  /** No call runs alone, and none waits for its turn. */
  get isShared(): boolean {
    return this.#waiting.size === 0 && !this.#isAnyRunning(this.#exclusive);
  }

  /** Returns true if the call has its turn at once. Otherwise it must `wait`. */
  begin(call: Delivery): boolean {
    if (this.#runsAlone(call) || !this.isShared || this.#active.size >= this.#parts.slots) return false;
    this.activate(call);
    return true;
  }

  /** Resolves when the call has its turn, or the run ends. */
  wait(call: Delivery): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.set(call, resolve);
      this.#parts.changed.raise();
    });
  }

  /** Call it before a backoff, or after the record is acknowledged. */
  end(call: Delivery): void {
    this.#active.delete(call);
    if (this.#exclusive.delete(call) || this.#waiting.size > 0) this.#parts.changed.raise();
  }

  /** Gives the call its turn at once. One that runs alone keeps further calls from beginning. */
  activate(call: Delivery): void {
    this.#active.set(call, this.#parts.clock.monotonic());
    if (this.#runsAlone(call)) this.#exclusive.add(call);
  }

  /** Lets waiting calls begin. Call it after all fetched records that run alone have begun to wait. */
  grant(): void {
    if (this.#waiting.size === 0 || this.#isAnyRunning(this.#exclusive)) return;
    const { fetcher, slots } = this.#parts;
    for (const [call, resume] of [...this.#waiting].toSorted(([one], [other]) => inTurn(one, other))) {
      if (this.#active.size >= slots) return;
      const isAlone = this.#runsAlone(call);
      if (isAlone && this.#isAnyRunning(this.#active.keys())) return;
      // A crash would repeat the records whose acknowledgements are not sent, and those of a fetch in flight.
      if (isAlone && !fetcher.isSettled) return void fetcher.send(true);
      this.#waiting.delete(call);
      this.activate(call);
      resume();
      if (isAlone) return;
    }
  }

  /** The run ends. */
  dismiss(): void {
    for (const resume of this.#waiting.values()) resume();
    this.#waiting.clear();
  }

  #runsAlone({ record }: Delivery): boolean {
    return record.deliveryCount! >= this.aloneFrom;
  }

  #isAnyRunning(calls: Iterable<Delivery>): boolean {
    const { clock, maxPollIntervalMs } = this.#parts;
    for (const call of calls) if (clock.monotonic() - this.#active.get(call)! < maxPollIntervalMs) return true;
    return false;
  }
}

/**
 * The records with the fewest deliveries left come first. Among equals, each delivery reverses the order, so those that have waited behind
 * a record that crashed the worker come before it the next time.
 */
function inTurn({ record: one }: Delivery, { record: other }: Delivery): number {
  if (one.deliveryCount !== other.deliveryCount) return other.deliveryCount! - one.deliveryCount!;
  const order = one.topic === other.topic ? one.partition - other.partition || one.offset - other.offset : one.topic < other.topic ? -1 : 1;
  return one.deliveryCount! % 2 === 1 ? order : -order;
}
