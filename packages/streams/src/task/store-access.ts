/** Finds the record and the unit of work for which a store is used. After an `await`, only the pending calls of its processors show them. */
import type { Unit } from '../failures/unit-of-work.js';
import type { RecordContext } from '../processor.js';
import type { StoreContext, StoreWrite } from '../state/state-store.js';
import { noRecord } from './frame.js';
import type { NodeRunner } from './node-runner.js';
import type { Call } from './pending-calls.js';
import type { RunningNode } from './running-node.js';

export class StoreAccess {
  readonly #store: string;
  readonly #users: readonly RunningNode[];
  readonly #runner: NodeRunner;

  constructor(store: string, users: readonly RunningNode[], runner: NodeRunner) {
    this.#store = store;
    this.#users = users;
    this.#runner = runner;
  }

  get record(): RecordContext {
    const { record } = this.#runner.cursor.frame;
    return record === noRecord ? (this.#awaitedCalls()[0]?.frame.record ?? noRecord) : record;
  }

  set record(record: RecordContext) {
    const { isInside, frame } = this.#runner.cursor;
    frame.record = !isInside && record === this.#awaitedCalls()[0]?.frame.record ? noRecord : record;
  }

  /** Null if a write can take effect at once. */
  get journal(): NonNullable<StoreContext['journal']> | null {
    const { rollback } = this.#runner;
    return rollback === null || (rollback.journal.isEmpty && this.#writer() === null) ? null : this;
  }

  add(write: StoreWrite): void {
    this.#runner.rollback!.write(write, this.#store, this.#writer(), this.record);
  }

  /** A write from a timer or from a library's callback can be for any pending call, or for none. So it stays, and those calls keep theirs. */
  onWrite(): void {
    const { cursor } = this.#runner;
    cursor.effects++;
    if (cursor.isInside) return;
    const isTraced = this.#isTraced();
    for (const call of isTraced
      ? this.#awaitedCalls()
      : this.#users.flatMap(({ started }) => started.filter(({ isSettled }) => !isSettled))) {
      call.hasEffects = true;
      if (!isTraced && call.frame.unit?.hasFailed === false) call.frame.unit.keep();
    }
  }

  #writer(): Unit | null {
    const { isInside, frame } = this.#runner.cursor;
    if (isInside) return frame.unit;
    if (!this.#isTraced()) return null;
    // A write cannot be traced to one of two calls that both wait, only to a unit that contains both.
    const [first = null, ...others] = this.#awaitedCalls().map((call) => call.frame.unit);
    return others.every((unit) => unit === first) ? first : null;
  }

  /** A processor that is not declared `async` has no trace, and is taken to write for its pending call. */
  #isTraced(): boolean {
    return this.#awaitedCalls().some((call) => call.node.trace === null || call.node.trace.current === call);
  }

  #awaitedCalls(): Call[] {
    const calls = this.#users.flatMap((user) => this.#runner.awaitedCall(user) ?? []);
    const traced = calls.find((call) => call.node.trace?.current === call);
    // The other processors may be waiting for another record.
    return traced === undefined ? calls : calls.filter(({ frame }) => frame.taken === traced.frame.taken);
  }
}
