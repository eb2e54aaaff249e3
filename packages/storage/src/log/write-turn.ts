/**
 * Decides when the logs of a node write what was appended: at the end of the event loop's turn. A single batch waits one more turn for a second
 * one, so that they share a write and a response. With a longer wait, a producer that has five requests in flight would run out of work.
 */
import type { LogEnvironment } from './log-config.js';

interface Writer {
  endTurn(othersWait: boolean): void;
}

const turns = new WeakMap<LogEnvironment, WriteTurn>();

export class WriteTurn {
  readonly #environment: LogEnvironment;
  #writers: Writer[] = [];
  #batches = 0;
  #hasWaited = false;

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
    this.#hasWaited = this.#batches === 1 && !this.#hasWaited;
    if (this.#hasWaited) return this.#environment.timers.soon(this.#end);
    const writers = this.#writers;
    this.#writers = [];
    this.#batches = 0;
    for (const writer of writers) writer.endTurn(writer !== writers.at(-1));
  };
}
