/**
 * Decides when the logs of a node write what was appended: after the first turn of the event loop that appends nothing more, or that has enough
 * batches. So one write and one response serve several requests of a client, which sends them one after the other.
 */
import type { LogEnvironment } from './log-config.js';

/** Fewer than the five requests that a producer has in flight, so that it gets responses while the broker still has work. */
const ENOUGH_BATCHES = 3;

interface Writer {
  endTurn(othersWait: boolean): void;
}

const turns = new WeakMap<LogEnvironment, WriteTurn>();

export class WriteTurn {
  readonly #environment: LogEnvironment;
  #writers: Writer[] = [];
  #batches = 0;
  /** The number of batches at the end of the previous turn. */
  #batchesBefore = 0;

  constructor(environment: LogEnvironment) {
    this.#environment = environment;
  }

  /** One for all logs of a node. */
  static of(environment: LogEnvironment): WriteTurn {
    let turn = turns.get(environment);
    if (turn === undefined) turns.set(environment, (turn = new WriteTurn(environment)));
    return turn;
  }

  /** Call it for each batch. */
  noteBatch(): void {
    this.#batches++;
  }

  /** Calls `endTurn` once. */
  add(writer: Writer): void {
    this.#writers.push(writer);
    if (this.#writers.length === 1) this.#environment.timers.soon(this.#end);
  }

  readonly #end = (): void => {
    if (this.#batches > this.#batchesBefore && this.#batches < ENOUGH_BATCHES) {
      this.#batchesBefore = this.#batches;
      this.#environment.timers.soon(this.#end);
      return;
    }
    const writers = this.#writers;
    this.#writers = [];
    this.#batches = this.#batchesBefore = 0;
    for (const writer of writers) writer.endTurn(writer !== writers.at(-1));
  };
}
