/**
 * Work that takes effect as a whole or not at all: all that a task does for one input record. A unit inside another one can fail alone, and
 * is also rolled back if the outer one fails.
 */
import type { StreamRecord } from '../processor.js';
import { isEarlier, type Position } from '../task/pending-calls.js';
import type { RunningNode } from '../task/running-node.js';
import type { FailedRecord } from './failed-record.js';
import type { JournalWrite } from './write-journal.js';

/** Stands for the key of a call that can use any key of its stores. */
export const allKeys: unique symbol = Symbol('all keys');

/** A unit with more keys locks the whole store. */
const MAX_LOCKED_KEYS = 256;

export interface Failure {
  readonly position: Position;
  readonly failed: FailedRecord;
}

/** Sees what the processor does at which a unit begins. */
export interface CallObserver {
  readonly node: RunningNode;
  onWrite(store: string, write: JournalWrite): void;
  onForward(value: unknown, child: string | undefined): void;
  /** `deliver` passes the result to the children of the node. */
  onResult(record: StreamRecord, deliver: () => void): void;
}

interface StoreUse {
  isWritten: boolean;
  readonly keys: unknown[];
}

export class Unit {
  readonly parent: Unit | null;
  readonly position: Position;
  /** No earlier entry of the journal belongs to it. */
  readonly firstEntry: number;
  onEnd: (unit: Unit) => void;
  observer: CallObserver | null = null;
  /** Its pending calls and inner units, plus one while its first part runs. */
  open = 1;
  /** The first failure in depth-first order, which is the one that a synchronous run has. */
  failure: Failure | null = null;
  /** 'kept': a failure skips only its call. 'overflowed': it was too large for the journal, so a failure stops the task. */
  state: 'tentative' | 'kept' | 'overflowed' = 'tentative';
  /** False if its rollback may leave something behind. */
  isReplayable = true;
  /** Whether the task has stopped in the middle of it. */
  #isStopped = false;
  readonly #failedNodes: (string | null)[] = [];
  #stores: Map<string, StoreUse> | null = null;

  constructor(parent: Unit | null, position: Position, firstEntry: number, onEnd: (unit: Unit) => void) {
    this.parent = parent;
    this.position = position;
    this.firstEntry = firstEntry;
    this.onEnd = onEnd;
    if (parent !== null) parent.open++;
  }

  /** Whether its writes can no longer be rolled back. */
  get isFinal(): boolean {
    return !this.hasFailed && (this.open === 0 || this.state !== 'tentative') && (this.parent?.isFinal ?? true);
  }

  get hasFailed(): boolean {
    return this.failure !== null || this.#isStopped || this.parent?.hasFailed === true;
  }

  /** Whether it or an outer unit has ended with a failure. */
  get isDiscarded(): boolean {
    return ((this.failure !== null || this.#isStopped) && this.open === 0) || this.parent?.isDiscarded === true;
  }

  /** The unit that decides about its writes: after it has succeeded, that is an outer one, or none. */
  get owner(): Unit | null {
    return this.open > 0 || this.isDiscarded ? this : (this.parent?.owner ?? null);
  }

  fail(failure: Failure): void {
    this.#failedNodes.push(failure.failed.processor);
    if (!this.isCancelledAt(failure.position)) this.failure = failure;
  }

  stop(): void {
    if (this.open > 0) this.#isStopped = true;
    this.parent?.stop();
  }

  /** Whether a synchronous run would have failed before this position. */
  isCancelledAt(position: Position): boolean {
    return (this.failure !== null && !isEarlier(position, this.failure.position)) || this.parent?.isCancelledAt(position) === true;
  }

  /** A branch without state, such as a copy to an archive, does not depend on the others. It gets the record unless it fails itself. */
  spares({ statelessPath }: RunningNode): boolean {
    return statelessPath !== null && this.parent === null && !this.#failedNodes.some((name) => statelessPath.has(name!));
  }

  isIn(outer: Unit): boolean {
    return this === outer || this.parent?.isIn(outer) === true;
  }

  /** Gives up the rollback. The unit must not have failed. */
  keep(state: 'kept' | 'overflowed' = 'kept'): void {
    if (this.state !== 'kept') this.state = state;
    this.parent?.keep(state);
  }

  /** Notes that a call with this key can write the store. */
  use(store: string, key: unknown): void {
    const { keys } = this.#useOf(store);
    if (keys.length <= MAX_LOCKED_KEYS && !keys.includes(key)) keys.push(keys.length < MAX_LOCKED_KEYS ? key : allKeys);
  }

  onWritten(store: string): void {
    this.#useOf(store).isWritten = true;
  }

  /** Whether a call with this key could read a write of the unit that may be rolled back. */
  locks(store: string, key: unknown): boolean {
    const use = this.#stores?.get(store);
    if (use?.isWritten !== true || this.isFinal) return false;
    return key === allKeys || use.keys.includes(allKeys) || (key !== null && use.keys.includes(key));
  }

  handOverLocks(heir: Unit): void {
    for (const [store, { isWritten, keys }] of this.#stores ?? []) {
      if (!isWritten) continue;
      heir.onWritten(store);
      for (const key of keys) heir.use(store, key);
    }
  }

  #useOf(store: string): StoreUse {
    this.#stores ??= new Map();
    if (!this.#stores.has(store)) this.#stores.set(store, { isWritten: false, keys: [] });
    return this.#stores.get(store)!;
  }
}
