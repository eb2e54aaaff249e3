/** The queue of everything that will happen in a simulation, ordered by virtual time. */
import { TimerHeap, type Due } from '../timer-heap.js';

/** A node from one start to the next crash. Events of a life that has ended are dropped. */
export interface Life {
  readonly name: string;
  readonly number: number;
  alive: boolean;
  /** Until this time the node is busy with a synchronous call and receives no events. */
  busyUntilMs: number;
  /** The sum of all its synchronous calls and pauses, up to `busyUntilMs`. */
  busyMs: number;
}

export interface SimulatedEvent extends Due {
  dueMs: number;
  order: number;
  /** null for events that do not belong to a node. */
  readonly life: Life | null;
  readonly label: string;
  readonly run: () => void;
}

export class EventQueue {
  readonly #heap = new TimerHeap<SimulatedEvent>();
  #order = 0;
  /** Virtual milliseconds since the start. */
  nowMs = 0;

  get size(): number {
    return this.#heap.size;
  }

  at(dueMs: number, life: Life | null, label: string, run: () => void): SimulatedEvent {
    const event: SimulatedEvent = { dueMs: Math.max(dueMs, this.nowMs), order: this.#order++, heapIndex: -1, life, label, run };
    this.#heap.add(event);
    return event;
  }

  cancel(event: SimulatedEvent): void {
    this.#heap.remove(event);
  }

  /**
   * Removes and returns the next event up to this time, and moves the clock to it. Returns undefined if there is none.
   * Postpones events of busy nodes and drops those of crashed ones.
   */
  next(limitMs: number): SimulatedEvent | undefined {
    for (;;) {
      const event = this.#heap.peek();
      if (event === undefined || event.dueMs > limitMs) return undefined;
      this.#heap.remove(event);
      if (event.life !== null && !event.life.alive) continue;
      this.nowMs = event.dueMs;
      if (event.life === null || event.life.busyUntilMs <= event.dueMs) return event;
      // Keep the order: postponed events run in the order in which they were due.
      event.dueMs = event.life.busyUntilMs;
      this.#heap.add(event);
    }
  }

  /** Keeps a node busy until this time, unless it is busy for longer already. */
  occupy(life: Life, untilMs: number): void {
    life.busyMs += Math.max(0, untilMs - this.localMs(life));
    life.busyUntilMs = Math.max(life.busyUntilMs, untilMs);
  }

  /** The time that a node sees, which includes the duration of its current synchronous calls. */
  localMs(life: Life): number {
    return Math.max(this.nowMs, life.busyUntilMs);
  }
}
