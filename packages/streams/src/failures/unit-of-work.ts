/** Work that takes effect as a whole or not at all: all that a task does for one input record. */
import { appended } from '../short-lists.js';
import { isEarlier, type Position } from '../task/pending-calls.js';
import type { RunningNode } from '../task/running-node.js';
import type { FailedRecord } from './failed-record.js';

/** Stands for the key of a call that can use any key of its stores. */
export const allKeys: unique symbol = Symbol('all keys');

/** A unit with more keys locks the whole store. */
const MAX_LOCKED_KEYS = 256;

interface Failure {
  readonly position: Position;
  readonly failed: FailedRecord;
}

interface StoreUse {
  readonly store: string;
  isWritten: boolean;
  keys: unknown[] | null;
  readonly next: StoreUse | null;
}

export class Unit {
  readonly position: Position;
  /** No earlier entry of the journal belongs to it. */
  readonly firstEntry: number;
  /** Called when all of its calls are done, and before it is rolled back. */
  readonly onEnd: () => void;
  /** Its pending calls, plus one while its first part runs. */
  open = 1;
  /** The first failure in depth-first order, which is the one that a synchronous run has. */
  failure: Failure | null = null;
  /** 'kept': a failure skips only its call. 'overflowed': it was too large for the journal, so a failure stops the task. */
  state: 'tentative' | 'kept' | 'overflowed' = 'tentative';
  /** Whether the task has stopped in the middle of it. */
  #isStopped = false;
  #failedNodes: (string | null)[] | null = null;
  /** A linked list, because a unit uses few stores, and a Map for each record is slow. */
  #stores: StoreUse | null = null;

  constructor(position: Position, firstEntry: number, onEnd: () => void) {
    this.position = position;
    this.firstEntry = firstEntry;
    this.onEnd = onEnd;
  }

  /** Whether its writes can no longer be rolled back. */
  get isFinal(): boolean {
    return !this.hasFailed && (this.open === 0 || this.state !== 'tentative');
  }

  get hasFailed(): boolean {
    return this.failure !== null || this.#isStopped;
  }

  /** Whether it has ended with a failure. */
  get isDiscarded(): boolean {
    return this.hasFailed && this.open === 0;
  }

  /** The unit that decides about its writes: after it has succeeded, there is none. */
  get owner(): Unit | null {
    return this.open > 0 || this.isDiscarded ? this : null;
  }

  fail(failure: Failure): void {
    this.#failedNodes = appended(this.#failedNodes, failure.failed.processor);
    if (!this.isCancelledAt(failure.position)) this.failure = failure;
  }

  stop(): void {
    if (this.open > 0) this.#isStopped = true;
  }

  /** Whether a synchronous run would have failed before this position. */
  isCancelledAt(position: Position): boolean {
    return this.failure !== null && !isEarlier(position, this.failure.position);
  }

  /** A branch without state, such as a copy to an archive, does not depend on the others. It gets the record unless it fails itself. */
  spares({ statelessPath }: RunningNode): boolean {
    return statelessPath !== null && this.#failedNodes?.some((name) => statelessPath.has(name!)) !== true;
  }

  /** Gives up the rollback. The unit must not have failed. */
  keep(state: 'kept' | 'overflowed' = 'kept'): void {
    if (this.state !== 'kept') this.state = state;
  }

  /** Notes that a call with this key can write the store. */
  use(store: string, key: unknown): void {
    const use = this.#useOf(store);
    const { keys } = use;
    if (keys === null) use.keys = [key];
    else if (keys.length <= MAX_LOCKED_KEYS && !keys.includes(key)) keys.push(keys.length < MAX_LOCKED_KEYS ? key : allKeys);
  }

  onWritten(store: string): void {
    this.#useOf(store).isWritten = true;
  }

  /** Whether a call with this key could read a write of the unit that may be rolled back. */
  locks(store: string, key: unknown): boolean {
    const use = this.#find(store);
    if (use?.isWritten !== true || this.isFinal) return false;
    const { keys } = use;
    return key === allKeys || (keys !== null && (keys.includes(allKeys) || (key !== null && keys.includes(key))));
  }

  #useOf(store: string): StoreUse {
    return this.#find(store) ?? (this.#stores = { store, isWritten: false, keys: null, next: this.#stores });
  }

  #find(store: string): StoreUse | null {
    let use = this.#stores;
    while (use !== null && use.store !== store) use = use.next;
    return use;
  }
}
