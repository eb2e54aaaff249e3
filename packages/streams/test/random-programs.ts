/** Makes a program from a seed: a graph of any operators, and input that is out of order and has null keys and tombstones. */
import type { Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import type { Input, Options, Program, Step, Value } from './programs.js';

const RECORDS = 40;
/** It is never full. A full cache can pass on a change at another moment than Java's. */
const CACHE_BYTES = 10_000_000;
const MAX_OPERATORS = 8;
/** Records multiply in joins of streams and in `flatMap`. More of them in one program would take minutes. */
const MAX_MULTIPLIERS = 2;
/** Longer than a segment of a window store. */
const JUMP_MS = 200_000;

/** Some values are also keys, so that joins by foreign key and with global tables find partners. */
const keys = ['a', 'a', 'a', 'b', 'b', 'ab', '2', 'even'];
const values: Value[] = [1, 2, 2, 3, 4, 7, 'a', 'b', 'ab', 'text'];
const predicates = ['even', 'large', 'is a', 'has key'];
const selectors = ['value', 'value if even', 'initial', 'parity', 'null if odd', 'key'];
const mappers = ['double', 'with key', 'length', 'null if odd'];
const pairs = ['swap', 'parity', 'initial', 'null if odd'];

/** A stream or a table that later steps can use. */
interface Flow {
  readonly id: string;
  readonly isTable: boolean;
  /** Of its keys. */
  readonly windows?: Options | undefined;
  /** Its values grow with each record. Another aggregation must not concatenate them. */
  readonly isLong?: boolean | undefined;
  readonly historyMs?: number | undefined;
}

/** The program of a seed without a cache, and the same one with a cache. */
export function randomPrograms(seed: number): [Program, Program] {
  const writer = new ProgramWriter(seededRandom(seed));
  const { steps } = writer.write();
  const input = writer.input();
  const common = { steps, optimization: writer.pick(['none', 'none', 'all'] as const), hasOnlyTopics: true };
  const committed = input.flatMap((one): Input[] => (writer.often(0.15) ? [one, ['commit']] : [one]));
  // Each commit moves the changes on by one repartition topic.
  const lastCommits = Array.from({ length: MAX_OPERATORS }, (): Input => ['commit']);
  return [
    { ...common, name: `seed ${seed} without a cache`, input },
    { ...common, name: `seed ${seed} with a cache`, cacheMaxBytes: CACHE_BYTES, input: [...committed, ...lastCommits] },
  ];
}

class ProgramWriter {
  readonly steps: Step[] = [];
  readonly #random: Random;
  readonly #topics: string[] = [];
  readonly #flows: Flow[] = [];
  readonly #used = new Set<Flow>();
  /** Java keeps versions only on disk, which is slow. */
  readonly #hasVersions: boolean;
  #names = 0;
  #multipliers = 0;
  #joinsWindows = false;

  constructor(random: Random) {
    this.#random = random;
    this.#hasVersions = this.often(0.08);
  }

  often(share: number): boolean {
    return this.#between(0, 999) < share * 1_000;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.#between(0, choices.length - 1)]!;
  }

  write(): this {
    let flow = this.#source(this.often(0.35));
    for (let left = this.#between(2, MAX_OPERATORS); left > 0; left--) {
      if (this.often(0.15)) flow = this.pick(this.#flows);
      flow = flow.isTable ? this.#afterTable(flow) : this.#afterStream(flow);
    }
    for (const end of this.#flows.filter((one) => !this.#used.has(one))) {
      this.steps.push(['from', end.id]);
      if (end.isTable) this.steps.push(['toStream']);
      this.steps.push(['to', this.#name('out'), { ...this.#named(), ...windowedKeys(end) }]);
    }
    return this;
  }

  input(): Input[] {
    const input: Input[] = [];
    const stepMs = this.pick([2, 5, 12]);
    // A join finds closed windows only until their segment is deleted.
    const jumpAt = !this.#joinsWindows && this.often(0.2) ? this.#between(10, RECORDS) : -1;
    let timeMs = this.pick([0, 0, 1_000, 59_950]);
    for (let index = 0; index < RECORDS; index++) {
      timeMs += index === jumpAt ? JUMP_MS : this.#between(0, this.often(0.05) ? 100 : stepMs);
      const timestamp = Math.max(0, timeMs - (this.often(0.3) ? this.#between(1, this.pick([5, 20, 60])) : 0));
      const record = [
        this.pick(this.#topics),
        this.often(0.07) ? null : this.pick(keys),
        this.often(0.12) ? null : this.pick(values),
      ] as const;
      input.push(this.often(0.1) ? [...record, timestamp, [['trace', `id-${index}`]]] : [...record, timestamp]);
    }
    return input;
  }

  #afterStream(flow: Flow): Flow {
    const plain = { isTable: false, isLong: flow.isLong };
    const rekeyed = (step: Step): Flow => this.#add(flow, plain, step);
    const stateless = [
      () => this.#add(flow, flow, ['filter', this.pick(predicates), this.#named()]),
      () => this.#add(flow, flow, this.pick<Step>([['filterNot', this.pick(predicates)], ['peek'], ['foreach']])),
      () => this.#add(flow, flow, ['mapValues', this.pick(mappers), this.#named()]),
      () => rekeyed(['selectKey', this.pick(selectors), this.#named()]),
      () => rekeyed(['map', this.pick(pairs)]),
      () => this.#aggregate(flow, this.often(0.6) ? this.#windows() : undefined),
    ];
    if (flow.windows !== undefined) return this.pick(stateless)();
    return this.pick([
      ...stateless,
      () => this.#aggregate(flow),
      () => this.#aggregate(flow, this.#windows()),
      () => this.#aggregate(flow, this.#windows()),
      () => this.#cogroup(flow),
      () => this.#joinWindowed(flow),
      () => this.#joinStreams(flow),
      () => this.#joinStreams(flow),
      () => this.#lookUp(flow),
      () => this.#lookUp(flow),
      () => this.#lookUpGlobal(flow),
      () => this.#split(flow),
      () => this.#process(flow),
      () => this.#toTable(flow),
      () => this.#add(flow, flow, this.often(0.7) ? ['repartition', this.#named()] : ['toDynamic']),
      () => {
        const other = this.#partner(false);
        return this.#add(flow, { ...plain, isLong: flow.isLong === true || other.isLong }, ['merge', other.id, this.#named()]);
      },
      () => {
        if (flow.isLong === true || this.#multipliers++ >= MAX_MULTIPLIERS) return this.#afterStream(flow);
        return rekeyed([this.pick(['flatMap', 'flatMapValues']), 'letters']);
      },
    ])();
  }

  #afterTable(flow: Flow): Flow {
    const computed = (operator: string, name: string): Flow => {
      const store = this.#store(flow.windows === undefined);
      // With serdes but no store, Java forgets that the table has versions; see docs/internals/streams.md.
      const options = { ...(flow.historyMs !== undefined && store.materialized === true ? {} : store), ...windowedKeys(flow) };
      return this.#add(flow, { ...flow, historyMs: options.store === undefined ? flow.historyMs : options.history }, [
        operator,
        name,
        options,
      ]);
    };
    const toStream = (): Flow => this.#add(flow, { ...flow, isTable: false, historyMs: undefined }, ['toStream', this.#named()]);
    const any = [
      () => computed(this.pick(['filter', 'filterNot']), this.pick(predicates)),
      () => computed(this.pick(['mapValues', 'mapValues', 'transformValues']), this.pick(mappers)),
      () => this.#regroup(flow),
      () => (flow.historyMs === undefined ? this.#suppress(flow) : toStream()),
      toStream,
      toStream,
    ];
    if (flow.windows !== undefined) return this.pick(any)();
    return this.pick([...any, () => this.#joinTables(flow), () => this.#joinTables(flow), () => this.#joinByForeignKey(flow)])();
  }

  #source(isTable: boolean): Flow {
    const options = { ...this.#named(), ...(isTable ? this.#store(true) : {}) };
    return this.#add(null, { isTable, historyMs: options.history }, [isTable ? 'table' : 'stream', this.#topic(), options]);
  }

  /** The other side of a join or merge. */
  #partner(isTable: boolean): Flow {
    const fitting = this.#flows.filter((flow) => flow.isTable === isTable && flow.windows === undefined);
    const partner = fitting.length > 0 && this.often(0.4) ? this.pick(fitting) : this.#source(isTable);
    this.#used.add(partner);
    return partner;
  }

  #grouping(flow: Flow): Step {
    return flow.windows === undefined && this.often(0.6) ? ['groupByKey', this.#named()] : ['groupBy', this.pick(selectors), this.#named()];
  }

  #aggregate(flow: Flow, windows?: Options, store: Options = this.#store(windows === undefined)): Flow {
    const [operator, adder] = [this.pick(['count', 'reduce', 'aggregate']), this.#adder(flow)];
    const result = { isTable: true, windows, isLong: operator !== 'count' && adder !== 'sum', historyMs: store.history };
    const windowing: Step[] = windows === undefined ? [] : [['windowedBy', windows]];
    // With serdes but no name, this store has another number than in Java; see docs/internals/streams.md.
    const isRenumbered = operator === 'count' && windows?.difference !== undefined && store.materialized === true;
    return this.#add(flow, result, this.#grouping(flow), ...windowing, [operator, adder, isRenumbered ? {} : store]);
  }

  #regroup(flow: Flow): Flow {
    const store = this.#store(true);
    const [operator, adder] = [this.pick(['count', 'reduce', 'aggregate']), this.#adder(flow)];
    const result = { isTable: true, isLong: operator !== 'count' && adder !== 'sum', historyMs: store.history };
    return this.#add(flow, result, ['groupBy', this.pick(pairs), this.#named()], [operator, adder, store]);
  }

  #adder(flow: Flow): string {
    return flow.isLong === true ? 'sum' : this.pick(['sum', 'join', 'join', 'latest', 'null if odd']);
  }

  #cogroup(flow: Flow): Flow {
    const members = [flow, this.#partner(false)].map((member) => {
      const id = this.#name('group');
      this.#used.add(member);
      this.steps.push(['from', member.id], this.#grouping(member), ['as', id]);
      return ['cogroup', id, member.isLong === true ? 'sum' : this.pick(['sum', 'join'])];
    });
    const { size, gap, difference, grace = 0 } = this.often(0.6) ? this.#windows() : ({} as Options);
    const shape = size === undefined ? (gap === undefined ? (difference === undefined ? null : { difference }) : { gap }) : { size };
    const windows = shape === null ? undefined : { ...shape, grace };
    const options = { ...windows, ...this.#store(false) };
    return this.#add(null, { isTable: true, windows, isLong: true }, ...members, ['aggregate', this.pick(['sum', 'join']), options]);
  }

  #windows(): Options {
    const grace = this.pick([0, 0, 5, 20, 100]);
    const size = this.pick([5, 10, 20, 50]);
    const common = { grace, ...(this.often(0.25) ? { final: true } : {}) };
    const hopping = { size, advance: this.#between(Math.ceil(size / 3), size) };
    if (this.often(0.03)) return { start: this.pick([0, 30]) };
    const windows: Options = { ...this.pick<Options>([{ size }, hopping, { gap: size }, { difference: size }]), ...common };
    return windows;
  }

  #suppress(flow: Flow): Flow {
    const closes = flow.windows !== undefined && flow.windows.start === undefined && this.often(0.7);
    const limits = closes ? {} : { wait: this.pick([0, 5, 30]), ...(this.often(0.3) ? { maxRecords: this.#between(1, 3) } : {}) };
    return this.#add(flow, flow, ['suppress', { ...limits, ...(this.often(0.2) ? { name: this.#name('SUPPRESS') } : {}) }]);
  }

  /** The name of a store tells Java's side that its windows are held back; see scripts/KeptWindows.java. */
  #joinWindowed(flow: Flow): Flow {
    this.#joinsWindows = true;
    const windows = this.#windows();
    const [left, right] = [flow, this.#partner(false)].map((side) => {
      if (this.often(0.5)) return this.#aggregate(side, windows);
      return this.#suppress(this.#aggregate(side, windows, { store: this.#name('held') }));
    }) as [Flow, Flow];
    this.#used.add(right);
    const join = [this.pick(['join', 'leftJoin', 'outerJoin']), right.id, { ...this.#store(false), ...windowedKeys(left) }];
    return this.#add(left, { isTable: true, windows, isLong: true }, join);
  }

  #joinStreams(flow: Flow): Flow {
    if (this.#multipliers++ >= MAX_MULTIPLIERS) return this.#afterStream(flow);
    const other = this.#partner(false);
    const difference = this.pick([0, 3, 10, 25]);
    const options = {
      difference,
      grace: this.pick([0, 0, 5, 30]),
      ...this.pick<Options>([{}, {}, { before: this.#between(-difference, 20) }, { after: this.#between(-difference, 20) }]),
      ...this.#named(),
      ...(this.often(0.2) ? { store: this.#name('store') } : {}),
    };
    return this.#add(flow, { isTable: false, isLong: true }, [this.pick(['join', 'leftJoin', 'outerJoin']), other.id, options]);
  }

  #lookUp(flow: Flow): Flow {
    const { id, historyMs, isLong } = this.#partner(true);
    const grace = historyMs !== undefined && this.often(0.5) ? { gracePeriod: this.#between(0, Math.min(historyMs, 20)) } : null;
    // With a grace period, Java fails at a record without a key.
    const guard: Step[] = grace === null ? [] : [['filter', 'has key']];
    const result = { isTable: false, isLong: flow.isLong === true || isLong };
    return this.#add(flow, result, ...guard, [this.pick(['join', 'leftJoin']), id, { ...this.#named(), ...grace }]);
  }

  #lookUpGlobal(flow: Flow): Flow {
    const id = this.#name('global');
    // Java refuses a global table that has serdes for its store, but no name.
    const store = this.often(0.5) ? { store: this.#name('store') } : {};
    this.steps.push(['globalTable', this.#topic(), { ...this.#named(), ...store }], ['as', id]);
    return this.#add(flow, flow, [this.pick(['join', 'leftJoin']), id, this.pick(selectors)]);
  }

  #joinTables(flow: Flow): Flow {
    const other = this.#partner(true);
    const store = this.#store(true);
    const result = { isTable: true, isLong: flow.isLong === true || other.isLong, historyMs: store.history };
    return this.#add(flow, result, [this.pick(['join', 'leftJoin', 'outerJoin']), other.id, store]);
  }

  #joinByForeignKey(flow: Flow): Flow {
    const other = this.#partner(true);
    const options = { ...this.#named(), ...this.#store(true) };
    const result = { isTable: true, isLong: flow.isLong === true || other.isLong, historyMs: options.history };
    return this.#add(flow, result, [this.pick(['join', 'leftJoin']), other.id, this.pick(['value', 'value if even', 'parity']), options]);
  }

  #toTable(flow: Flow): Flow {
    const options = { ...this.#named(), ...this.#store(true) };
    return this.#add(flow, { ...flow, isTable: true, historyMs: options.history }, ['toTable', options]);
  }

  #split(flow: Flow): Flow {
    const name = this.#name('split');
    const hasDefault = this.often(0.5);
    this.#used.add(flow);
    this.steps.push(
      ['from', flow.id],
      ['split', { name }],
      ['branch', this.pick(predicates), { name: '-one' }],
      ['branch', this.pick(predicates), { name: '-two' }],
      hasDefault ? ['defaultBranch', { name: '-rest' }] : ['noDefaultBranch'],
    );
    const branches = ['-one', '-two', ...(hasDefault ? ['-rest'] : [])].map((branch) => ({ ...flow, id: name + branch }));
    this.#flows.push(...branches);
    return this.pick(branches);
  }

  #process(flow: Flow): Flow {
    if (this.often(0.5)) return this.#add(flow, flow, ['process', this.pick(['copy', 'stream time']), this.#named()]);
    const store = this.#name('store');
    return this.#add(flow, flow, ['store', store], ['filter', 'has key'], ['process', 'latest', { stores: [store] }]);
  }

  #add(parent: Flow | null, result: Omit<Flow, 'id'>, ...steps: Step[]): Flow {
    const flow = { ...result, id: this.#name('flow') };
    if (parent !== null) {
      this.#used.add(parent);
      this.steps.push(['from', parent.id]);
    }
    this.steps.push(...steps, ['as', flow.id]);
    this.#flows.push(flow);
    return flow;
  }

  #store(canHaveVersions: boolean): Options {
    if (canHaveVersions && this.#hasVersions && this.often(0.6))
      return { store: this.#name('versions'), history: this.pick([10, 40, 1_000]) };
    return this.pick<Options>([{}, {}, { materialized: true }, { store: this.#name('store') }]);
  }

  #topic(): string {
    const topic = this.#name('in');
    this.#topics.push(topic);
    return topic;
  }

  #named(): Options {
    return this.often(0.2) ? { name: this.#name('name') } : {};
  }

  #name(prefix: string): string {
    return `${prefix}-${this.#names++}`;
  }

  #between(first: number, last: number): number {
    return first + this.#random.below(last - first + 1);
  }
}

function windowedKeys({ windows }: Flow): Options {
  if (windows === undefined) return {};
  return { windowedKeys: windows.gap === undefined ? (windows.size ?? windows.difference ?? 'unlimited') : 'sessions' };
}
