/** Makes a topology from a seed. A style changes how it is written, and must not change its results. */
import type { Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import * as streams from '../../src/index.js';
import { Outage } from './application.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

/** A bad value fails in every function and serializer, only in serializers, or only in functions and in the last sink. */
export type Flaw = 'everywhere' | 'serializers' | 'functions';
export interface Value {
  n: number;
  flaw?: Flaw | undefined;
}

export interface Style {
  /** Makes functions async. `delay` resolves at a random moment. */
  readonly async?: { readonly random: Random; readonly delay: () => Promise<void> };
  readonly retention?: number | undefined;
  /** Functions of streams also fail for some ordinary values. */
  readonly fails?: boolean;
  /** Async functions of streams sometimes fail once, and must be retried. */
  readonly hasOutages?: boolean;
  /** Only those fail whose input does not depend on the cache. */
  readonly failsBeforeCaches?: boolean;
}

/** What the README promises about an output. */
export interface Promises {
  /** What stays the same with any size of the cache. */
  readonly withCache: 'all' | 'last values' | 'nothing';
  /** Whether it can depend on a bad value that a table or an outer join has stored without failing. */
  readonly seesStored: boolean;
}

interface Flow extends Promises {
  readonly it: Loose;
}

const gracePeriods = [0, 5, 30];

export class RandomTopology {
  readonly topology: streams.Topology;
  readonly inputs: string[] = [];
  readonly outputs = new Map<string, Promises>();
  /** For the message of a failure. */
  readonly operators: string[] = [];
  readsStreamTime = false;
  readonly #random: Random;
  readonly #style: Style;
  readonly #builder = new streams.StreamsBuilder({ defaultValueSerde: serde(['everywhere', 'serializers']) });
  readonly #flows: Flow[] = [];
  #names = 0;
  #multipliers = 0;

  constructor(seed: number, style: Style) {
    this.#random = seededRandom(seed);
    this.#style = style;
    let flow = this.#source();
    for (let left = 1 + this.#random.below(5); left > 0; left--) {
      this.#flows.push(flow);
      if (this.#random.below(6) === 0) {
        this.#write(flow);
        flow = this.#pick(this.#flows);
      }
      flow = this.#next(flow);
    }
    this.#write(flow);
    this.topology = this.#builder.build();
  }

  #next(flow: Flow): Flow {
    const multiplying = (make: () => Flow) => () => (this.#multipliers++ < 2 ? make() : this.#stateless(flow));
    return this.#choose({
      stateless: () => this.#stateless(flow),
      branches: multiplying(() => this.#branches(flow)),
      processor: () => this.#processor(flow),
      'async processor': () => this.#processor(this.#stateless(flow)),
      'entries by value': () => this.#stateless(this.#entriesByValue(flow)),
      windows: multiplying(() => this.#windows(flow)),
      'join of streams': multiplying(() => this.#joinStreams(flow)),
      table: () => this.#changes(this.#afterTable(this.#table(flow))),
      lookup: () => {
        const table = this.#table(this.#pick(this.#flows));
        return { ...both(flow, table, flow.it.leftJoin(table.it, this.#combiner(flow, table))), seesStored: true };
      },
    });
  }

  #stateless(flow: Flow): Flow {
    const reused: Value = { n: 0 };
    const combine = this.#combiner(flow);
    const calling = (operator: string, call: (...all: Loose[]) => unknown) => () => flow.it[operator](...this.#maybeAsync(call));
    const it = this.#choose({
      mapValues: calling('mapValues', (value) => combine(value, null)),
      map: calling('map', (_key, value) => [`k${value.n % 3}`, combine(value, null)]),
      filter: calling('filter', (_key, value) => combine(value, null).n % 4 > 0 || value.flaw !== undefined),
      peek: calling('peek', (_key, value) => combine(value, null)),
      'reused object': () =>
        flow.it.processValues(
          ...this.#supplier((context) => (record) => {
            context.forward({ ...record, value: Object.assign(reused, combine(record.value, null)) });
            if (record.value.n % 2 === 0) reused.n = -1;
          }),
        ),
    });
    return { ...flow, it };
  }

  #branches(flow: Flow): Flow {
    const combine = this.#combiner(flow);
    const parts = function* (value: Value) {
      yield { n: value.n + 1 };
      yield strict(combine(value, null));
    };
    const forked = { ...flow, it: flow.it.flatMapValues(...this.#maybeAsync(parts)) };
    const [left, right] = [this.#stateless(forked), this.#pick([true, false]) ? forked : this.#stateless(forked)];
    return both(left, right, left.it.merge(right.it));
  }

  #processor(flow: Flow): Flow {
    const name = this.#name('own');
    const options = { name, key: streams.text(), value: serde(['serializers']), caching: this.#pick([true, false]) };
    const { caching: _, ...uncached } = options;
    const retentionMs = 1_000_000;
    const [store, read, write] = this.#choose<Loose[]>({
      keys: () => [streams.keyValueStore(options), (s: Loose, r: Loose) => s.get(r.key), (s: Loose, r: Loose) => s.put(r.key, r.value)],
      windows: () => [
        streams.windowStore({ ...options, retentionMs, windowSizeMs: 1 }),
        (s: Loose, r: Loose) => s.fetchRange(r.key, 0, Infinity).at(-1)?.[1],
        (s: Loose, r: Loose) => s.put(r.key, r.value, r.timestamp),
      ],
      sessions: () => [
        streams.sessionStore({ ...options, retentionMs }),
        (s: Loose, r: Loose) => s.findSessions(r.key).at(-1)?.[1],
        (s: Loose, r: Loose) => s.put({ key: r.key, window: { start: 0, end: r.timestamp } }, r.value),
      ],
      versions: () => [
        streams.versionedKeyValueStore({ ...uncached, historyRetentionMs: retentionMs }),
        (s: Loose, r: Loose) => s.get(r.key, r.timestamp)?.value,
        (s: Loose, r: Loose) => s.put(r.key, r.value, r.timestamp),
      ],
    });
    this.#builder.addStateStore(store);
    const [readsTime, punctuates] = [this.#pick([true, false]), this.#pick([true, false, false])];
    const combine = this.#combiner(flow);
    this.readsStreamTime ||= readsTime;
    const [supplier, concurrent] = this.#supplier((context) => {
      const own = context.getStateStore(name);
      const tick = (timestamp: number) =>
        context.forward({ key: 'k0', value: read(own, { key: 'k0', timestamp }) ?? { n: 0 }, timestamp, headers: [] });
      if (punctuates) context.schedule(40, 'stream-time', this.#maybeAsync(tick)[0]);
      return (record) => {
        // Whether a record that is still in progress will be skipped is not known yet.
        const time = readsTime && this.#style.fails !== true ? context.streamTimeMs : 0;
        write(own, { ...record, value: mix({ n: record.value.n + time }, read(own, record)) });
        context.forward({ ...record, value: read(own, record) });
        return () => write(own, { ...record, value: combine(read(own, record), record.value) });
      };
    });
    const it = flow.it.processValues(supplier, { ...concurrent, stores: [name] });
    // The stream time comes from all inputs of a task, also from those that a later operator adds.
    return readsTime || punctuates ? { it, withCache: 'nothing', seesStored: true } : { ...flow, it };
  }

  /** A synchronous processor that writes entries of its record's key, and one for all keys from its first call on, or never. */
  #entriesByValue(flow: Flow): Flow {
    const name = this.#name('own');
    const hasTotal = this.#pick([true, false]);
    this.#builder.addStateStore(streams.keyValueStore({ name, key: streams.text(), value: serde(['serializers']) }));
    const supplier = (context: Loose) => ({
      process(record: Loose) {
        const own = context.getStateStore(name);
        const entry = hasTotal ? 'total' : `${record.key} ${record.value.n % 2}`;
        own.put(entry, mix(record.value, own.get(entry)));
        context.forward({ ...record, value: own.get(entry) });
      },
    });
    return { ...flow, it: flow.it.processValues(supplier, { stores: [name], buffers: false }) };
  }

  #windows(flow: Flow): Flow {
    const [size, grace] = [this.#pick([10, 30]), this.#pick(gracePeriods)];
    const windows = this.#choose<Loose>({
      tumbling: () => streams.TimeWindows.ofSize(size),
      hopping: () => streams.TimeWindows.ofSize(size).advanceBy(size / 2),
      sliding: () => streams.SlidingWindows.ofTimeDifference(size),
      sessions: () => streams.SessionWindows.ofInactivityGap(size),
    }).withGrace(grace);
    const aggregate = (strategy: string) =>
      flow.it
        .groupByKey()
        .windowedBy(windows)
        .emitStrategy(strategy)
        .aggregate(
          () => ({ n: 1 }),
          this.#adder(flow),
          ...(windows instanceof streams.SessionWindows ? [this.#adder(flow)] : []),
          // A late record joins the sessions and sliding windows that are still kept.
          { store: this.#name('windows'), retention: windows instanceof streams.TimeWindows ? this.#style.retention : undefined },
        );
    return this.#choose({
      updates: () => this.#changes({ ...flow, it: aggregate('onWindowUpdate') }),
      final: () => this.#changes({ ...flow, it: aggregate('onWindowClose') }),
      suppressed: () =>
        this.#changes({ ...flow, withCache: 'nothing', it: aggregate('onWindowUpdate').suppress(streams.Suppressed.untilWindowCloses()) }),
    });
  }

  #joinStreams(flow: Flow): Flow {
    const other = this.#pick([true, false]) ? this.#source() : this.#pick(this.#flows);
    const operator = this.#pick(['join', 'leftJoin', 'outerJoin']);
    this.operators.push(operator);
    const windows = streams.JoinWindows.ofTimeDifference(this.#pick([3, 15])).withGrace(this.#pick(gracePeriods));
    const joiner = (left: Value | null, right: Value | null) => ({
      ...this.#combiner(flow, other)(left, right),
      isPair: left !== null && right !== null,
    });
    const joined = both(flow, other, flow.it[operator](other.it, joiner, windows));
    if (operator === 'join') return joined;
    this.#write({ ...joined, it: joined.it.filter((_key: string, value: Loose) => value.isPair) });
    return { ...joined, seesStored: true };
  }

  #table(flow: Flow): Flow {
    const options = { store: this.#name('table') };
    return this.#choose({
      // Without a cache, the initial value is the first old value, as in Java. A later subtraction needs it to be neutral.
      aggregate: () => ({ ...flow, it: flow.it.groupByKey().aggregate(() => ({ n: 0 }), this.#adder(flow), options) }),
      toTable: () => ({ ...flow, it: flow.it.toTable(options) }),
    });
  }

  #afterTable(table: Flow): Flow {
    const regroup = (it: Loose, select: (value: Value) => Value) => ({
      ...table,
      it: it
        .groupBy((key: string, value: Value) => [key < 'k2' ? 'k0' : 'k1', select(value)])
        .aggregate(
          () => ({ n: 0 }),
          (_key: string, value: Value, sum: Value) => ({ n: sum.n + strict(value).n }),
          (_key: string, value: Value, sum: Value) => ({ n: sum.n - strict(value).n }),
        ),
    });
    const join = (operator: string, ...functions: unknown[]) => {
      const other = this.#table(this.#pick([true, false]) ? this.#source() : this.#pick(this.#flows));
      return { ...both(table, other, table.it[operator](other.it, ...functions)), seesStored: true };
    };
    return this.#choose<Flow>({
      plain: () => table,
      regroup: () => regroup(table.it, this.#pick([strict, (value: Value) => value])),
      'map and regroup': () => regroup(table.it.mapValues(strict), strict),
      join: () => join(this.#pick(['join', 'leftJoin', 'outerJoin']), mix),
      'foreign key': () => join('leftJoin', ({ n }: Value) => `k${n % 3}`, mix),
      suppress: () => ({ it: table.it.suppress(streams.Suppressed.untilTimeLimit(20)), withCache: 'nothing', seesStored: true }),
    });
  }

  #changes(table: Flow): Flow {
    const changes = table.it.toStream();
    const withCache = table.withCache === 'all' ? 'last values' : 'nothing';
    this.#write({ ...table, withCache, it: changes.selectKey((key: unknown) => JSON.stringify(key)) });
    const it = changes.filter(...this.#maybeAsync((_key, value) => value !== null && strict(value).n >= 0));
    const hasWindows = this.operators.slice(-1).some((last) => ['updates', 'final', 'suppressed'].includes(last));
    return { ...table, withCache: 'nothing', it: hasWindows ? it.selectKey(({ key }: Loose) => key) : it };
  }

  #source(): Flow {
    const topic = this.#name('in');
    this.inputs.push(topic);
    const value = serde(['everywhere', 'serializers']);
    return { it: this.#builder.stream(topic, { value }), withCache: 'all', seesStored: false };
  }

  #write({ it, ...promises }: Flow): void {
    const topic = this.#name('out');
    this.outputs.set(topic, promises);
    const { serializer, deserializer } = serde(['everywhere', 'serializers', 'functions']);
    it.to(topic, { value: { deserializer, serializer: { serialize: this.#maybeAsync(serializer.serialize)[0] } } });
  }

  #combiner(...inputs: Flow[]): typeof mix {
    const { fails, failsBeforeCaches } = this.#style;
    if (fails !== true || (failsBeforeCaches === true && inputs.some(({ withCache }) => withCache !== 'all'))) return mix;
    return (left, right) => {
      const result = mix(left, right);
      if (result.n % 13 === 0) throw new Error(`not ${result.n}`);
      return result;
    };
  }

  #adder(input: Flow): (key: string, value: Value, sum: Value) => Value {
    const combine = this.#combiner(input);
    return (_key, value, sum) => combine(sum, value);
  }

  /** The function and the options of its operator. */
  #maybeAsync(given: (...all: Loose[]) => unknown): [Loose, { concurrency?: number }] {
    const { async, hasOutages } = this.#style;
    if (async === undefined || async.random.below(3) === 0) return [given, {}];
    const { random, delay } = async;
    const call = (...all: unknown[]) => {
      if (hasOutages === true && random.below(5) === 0) throw new Outage();
      return given(...all);
    };
    const forms = [
      async (...all: unknown[]) => delay().then(() => call(...all)),
      (...all: unknown[]) => {
        const result = call(...structuredClone(all.slice(0, 2)));
        return random.below(3) === 0 ? result : delay().then(() => result);
      },
    ];
    return [forms[random.below(2)], [{}, { concurrency: 2 }, { concurrency: 20 }][random.below(3)]!];
  }

  /** A processor can return a second half of its work. An async one waits before either half. */
  #supplier(open: (context: Loose) => (record: Loose) => (() => void) | void): [Loose, object] {
    const { async } = this.#style;
    const [form, concurrent] = this.#maybeAsync(open);
    const options = { ...concurrent, buffers: false };
    const supplier = (context: unknown) => {
      const begin = open(context);
      if (async === undefined || form === open) return { process: (record: unknown) => void begin(record)?.() };
      return {
        async process(record: unknown) {
          if (async.random.below(2) === 0) await async.delay();
          const rest = begin(record);
          if (async.random.below(2) === 0) await async.delay();
          rest?.();
        },
      };
    };
    return [supplier, options];
  }

  #choose<T>(choices: Record<string, () => T>): T {
    const name = this.#pick(Object.keys(choices));
    this.operators.push(name);
    return choices[name]!();
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#random.below(choices.length)]!;
  }

  #name(prefix: string): string {
    return `${prefix}-${this.#names++}`;
  }
}

function both(left: Flow, right: Flow, it: unknown): Flow {
  const withCache = left.withCache === 'all' && right.withCache === 'all' ? 'all' : 'nothing';
  return { it, withCache, seesStored: left.seesStored || right.seesStored };
}

/** The result depends on the order of all values that went into it. */
function mix(left: Value | null, right: Value | null): Value {
  const flaw = left?.flaw ?? right?.flaw;
  if (flaw !== undefined && flaw !== 'serializers') throw new Error('a bad value');
  return { n: (31 * (left?.n ?? 5) + (right?.n ?? 7)) % 100_003, flaw };
}

function strict(value: Value): Value {
  if (value.flaw !== undefined) throw new Error('a bad value');
  return value;
}

function serde(refused: Flaw[]): Loose {
  const serialize = (_topic: string, value: Value | null) => {
    if (refused.includes(value?.flaw as Flaw)) throw new Error('a value that cannot be written');
    return value === null ? null : Buffer.from(JSON.stringify(value));
  };
  const deserialize = (_topic: string, bytes: Uint8Array | null) => (bytes === null ? null : JSON.parse(Buffer.from(bytes).toString()));
  return { serializer: { serialize }, deserializer: { deserialize } };
}
