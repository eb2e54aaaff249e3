/** The README's rules for values and for skipping, as a small synchronous interpreter. It shares no code with the tasks. */

export type Kind = 'map' | 'split' | 'spend' | 'sum' | 'table' | 'debit' | 'batch' | 'reuse' | 'sink';

export interface Operator {
  readonly kind: Kind;
  readonly name: string;
  /** A `map` fails for multiples of this number. */
  readonly divisor: number;
  readonly isCached: boolean;
  readonly children: Operator[];
}

/** Null is a tombstone. */
export type Input = readonly [key: string, n: number | null];

export interface Outcome {
  /** By sink. */
  readonly outputs: Record<string, (number | null)[]>;
  /** By store and key. */
  readonly rows: Record<string, number>;
  readonly deadLetters: string[];
  failures: number;
}

export const BATCH_SIZE = 3;
export const mapped = (n: number): number => (7 * n + 3) % 1_000;
export const membersOf = (n: number): number[] => [n + 1, n + 2, n + 3];
export const failsFor = ({ divisor }: Operator, n: number | null): boolean => n === null || n % divisor === 0;

/** Where a record is. */
interface Place {
  /** The value of the dead letter if the record fails here. */
  readonly content: number | null;
  readonly isReplayable: boolean;
  /** Whether no operator before it has state. */
  readonly isStateless: boolean;
  /** The operators before it. */
  readonly path: readonly string[];
}

export class Model {
  outcome: Outcome = { outputs: {}, rows: {}, deadLetters: [], failures: 0 };
  readonly #hasDeadLetters: boolean;
  readonly #batches = new Map<string, number[]>();
  /** The last change of each cached table. */
  #cached = new Map<Operator, number | null>();
  #key = '';
  #isBuffered = false;
  /** Not empty if the record is rolled back. */
  #failedOperators: string[] = [];
  #statelessOutputs: { sink: string; n: number | null; path: readonly string[] }[] = [];

  constructor(hasDeadLetters: boolean) {
    this.#hasDeadLetters = hasDeadLetters;
  }

  process(operators: readonly Operator[], [key, n]: Input): void {
    const before = structuredClone(this.outcome);
    this.#key = key;
    this.#isBuffered = false;
    this.#statelessOutputs = [];
    this.#forward(operators, n, { content: n, isReplayable: this.#hasDeadLetters, isStateless: true, path: [] });
    if (this.#failedOperators.length > 0) this.#rollBack(before, n);
    for (const [table, row] of this.#cached) {
      this.#cached.delete(table);
      this.#forward(table.children, row, { content: row, isReplayable: false, isStateless: false, path: [] });
    }
  }

  #rollBack(before: Outcome, n: number | null): void {
    this.outcome = before;
    this.outcome.deadLetters.push(`${this.#key}=${n} true`);
    this.#cached = new Map();
    for (const output of this.#statelessOutputs)
      if (!output.path.some((name) => this.#failedOperators.includes(name))) this.#write(output.sink, output.n);
    this.#failedOperators = [];
  }

  #forward(operators: readonly Operator[], n: number | null, place: Place): void {
    for (const operator of operators) {
      const path = [...place.path, operator.name];
      const isStateless = place.isStateless && ['map', 'split', 'spend', 'sink'].includes(operator.kind);
      const isSpared = isStateless && !path.some((name) => this.#failedOperators.includes(name));
      if (this.#failedOperators.length === 0 || isSpared) this.#run(operator, n, { ...place, path, isStateless });
    }
  }

  #run(operator: Operator, n: number | null, place: Place): void {
    const { kind, name, children } = operator;
    const { rows } = this.outcome;
    const row = `${name} ${this.#key}`;
    if (kind === 'sink') {
      this.#write(name, n);
      if (place.isStateless) this.#statelessOutputs.push({ sink: name, n, path: place.path });
    } else if (kind === 'table') {
      const isNew = n !== null || row in rows;
      if (n === null) delete rows[row];
      else rows[row] = n;
      if (!operator.isCached) this.#forward(children, n, { ...place, isReplayable: false });
      else if (isNew) this.#cached.set(operator, n);
    } else if (kind === 'map') {
      if (failsFor(operator, n)) this.#fail(operator, place);
      else this.#forward(children, mapped(n!), place);
    } else if (kind === 'split') {
      for (const member of membersOf(n ?? 0)) this.#forward(children, member, place);
    } else if (kind === 'spend') {
      for (const left of [2, 1, 0]) this.#forward(children, (n ?? 0) + left, place);
    } else if (kind === 'reuse') {
      for (const member of membersOf(n ?? 0)) this.#forward(children, member, place);
    } else if (kind === 'sum' && n === null) {
      // A tombstone is skipped.
    } else if (kind === 'sum') {
      rows[row] = (rows[row] ?? 0) + n!;
      if (operator.isCached) this.#cached.set(operator, rows[row]);
      else this.#forward(children, rows[row], place);
    } else if (kind === 'debit') {
      rows[row] = (rows[row] ?? 0) + (n ?? 0);
      for (const result of [n ?? 0, rows[row]]) this.#forward(children, result, place);
    } else this.#batch(operator, n ?? 0, place);
  }

  #batch({ name, children }: Operator, n: number, place: Place): void {
    this.#isBuffered = true;
    const batch = [...(this.#batches.get(name) ?? []), n];
    this.#batches.set(name, batch.length < BATCH_SIZE ? batch : []);
    if (batch.length === BATCH_SIZE) for (const member of batch) this.#forward(children, member, { ...place, content: member });
  }

  #fail({ name }: Operator, place: Place): void {
    this.outcome.failures++;
    if (place.isReplayable && !this.#isBuffered) this.#failedOperators.push(name);
    else if (this.#hasDeadLetters) this.outcome.deadLetters.push(`${this.#key}=${place.content} false`);
  }

  #write(sink: string, n: number | null): void {
    this.outcome.outputs[sink] = [...(this.outcome.outputs[sink] ?? []), n];
  }
}
