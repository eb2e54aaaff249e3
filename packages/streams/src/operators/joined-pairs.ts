/**
 * The rows from which a join of two tables has computed its last result for a key. They are the source of its next old value. Only those
 * are kept that the tables cannot show, so their number is limited by the changes in caches and buffers.
 */
import type { PassingChange } from '../task/frame.js';
import { identityOf } from '../task/pending-calls.js';
import type { TaskContext } from '../task/stream-task.js';
import { firstCause } from './table-reader.js';

export type Side = 'left' | 'right';
export type Pair = Readonly<Record<Side, unknown>>;

interface EarlyPair {
  readonly pair: Pair;
  /** The side whose row was read early. */
  readonly awaits: Side;
}

interface RecentPair {
  readonly pair: Pair;
  readonly told: Readonly<Partial<Record<Side, true>>>;
}

/** Of one join in one task. */
export class JoinedPairs {
  /** Gives a side a change that its table has not passed on. */
  readonly cancel: Partial<Record<Side, (key: unknown) => void>> = {};
  readonly #context: Pick<TaskContext, 'passing' | 'change'>;
  readonly #early = new Map<unknown, EarlyPair>();
  /** One change can reach both sides. These are the pairs since `#cause` began. */
  readonly #recent = new Map<unknown, RecentPair>();
  #cause: PassingChange | null = null;

  constructor(context: Pick<TaskContext, 'passing' | 'change'>) {
    this.#context = context;
  }

  /** Undefined if the last result is that of the rows that the tables have passed on. */
  last(key: unknown): Pair | undefined {
    const id = identityOf(key);
    return this.#recentPairs().get(id)?.pair ?? this.#early.get(id)?.pair;
  }

  /** Whether the cause of the current change has reached this side already. */
  isTold(key: unknown, side: Side): boolean {
    return this.#recentPairs().get(identityOf(key))?.told[side] === true;
  }

  awaits(key: unknown, side: Side): boolean {
    return this.#early.get(identityOf(key))?.awaits === side;
  }

  /** Call it for each change that reaches `side`. */
  set(key: unknown, side: Side, pair: Pair, awaits: Side | null): void {
    const id = identityOf(key);
    const recent = this.#recentPairs();
    if (this.#cause !== null) recent.set(id, { pair, told: { ...recent.get(id)?.told, [side]: true } });
    if (awaits === null && !this.#early.has(id)) return;
    this.#context.change(null, () => {
      const before = this.#early.get(id);
      this.#setEarly(id, awaits === null ? undefined : { pair, awaits });
      return () => this.#setEarly(id, before);
    });
  }

  #setEarly(id: unknown, early: EarlyPair | undefined): void {
    if (early === undefined) this.#early.delete(id);
    else this.#early.set(id, early);
  }

  #recentPairs(): Map<unknown, RecentPair> {
    const cause = firstCause(this.#context);
    if (cause !== this.#cause) this.#recent.clear();
    this.#cause = cause;
    return this.#recent;
  }
}
