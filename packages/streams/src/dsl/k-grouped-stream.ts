/** A stream that is grouped by its key, and its windows. */
import { valueText } from '@millrace/config/options';
import type { EmitStrategy } from '../operators/aggregate.js';
import type { NoPromise } from '../promises.js';
import { type FixedWindows, SessionWindows, UnlimitedWindows, type Windowed } from '../windows.js';
import { Aggregator, byKey, checkedAggregation, reduction, sessionParts, timeWindowParts } from './aggregator.js';
import { CogroupedKStream } from './cogrouped-stream.js';
import type { Flow } from './flow.js';
import type { KTable } from './k-table.js';
import { NumericAggregates } from './numeric-aggregates.js';
import type { Materialized } from './options.js';

/** Where the records of the groups come from. */
export interface Grouping {
  /** The key has changed since the records were read. */
  readonly needsRepartition: boolean;
  readonly repartitionName: string | undefined;
}

export class KGroupedStream<K, V> extends NumericAggregates<K, V, K> {
  readonly flow: Flow<K, V>;
  readonly grouping: Grouping;
  readonly #aggregator: Aggregator<K, V>;

  /** Call `stream.groupByKey()` instead. */
  constructor(flow: Flow<K, V>, grouping: Grouping) {
    const aggregator = new Aggregator(flow, grouping);
    super(aggregator, () => byKey);
    this.flow = flow;
    this.grouping = grouping;
    this.#aggregator = aggregator;
  }

  /** Begins an aggregate of several streams with the same keys. */
  cogroup<VOut>(aggregator: (key: K, value: V, aggregate: VOut) => VOut): CogroupedKStream<K, VOut> {
    return new CogroupedKStream<K, VOut>(this.flow.graph).cogroup(this, aggregator);
  }

  count(options: Materialized<K, number> = {}): KTable<K, number> {
    return this.#aggregator.count(byKey, options);
  }

  reduce(reducer: (aggregate: V, value: V) => V, options: Materialized<K, V> = {}): KTable<K, V> {
    return this.#aggregator.reduce(byKey, reducer, options);
  }

  aggregate<VOut>(
    initializer: (() => VOut) & NoPromise<VOut>,
    aggregator: (key: K, value: V, aggregate: VOut) => VOut,
    options: Materialized<K, VOut> = {},
  ): KTable<K, VOut> {
    return this.#aggregator.add('aggregate', byKey, checkedAggregation<K, V, VOut>(initializer, aggregator), options);
  }

  windowedBy(windows: SessionWindows): SessionWindowedKStream<K, V>;
  windowedBy(windows: FixedWindows): TimeWindowedKStream<K, V>;
  windowedBy(windows: SessionWindows | FixedWindows): SessionWindowedKStream<K, V> | TimeWindowedKStream<K, V> {
    if (windows instanceof SessionWindows) return new SessionWindowedKStream(this.#aggregator, windows);
    return new TimeWindowedKStream(this.#aggregator, windows);
  }
}

/** Tumbling, hopping, sliding and unlimited windows. */
export class TimeWindowedKStream<K, V> extends NumericAggregates<K, V, Windowed<K>> {
  readonly #aggregator: Aggregator<K, V>;
  readonly #windows: FixedWindows;
  readonly #emitStrategy: EmitStrategy | undefined;

  constructor(aggregator: Aggregator<K, V>, windows: FixedWindows, emitStrategy?: EmitStrategy) {
    super(aggregator, () => timeWindowParts(windows, emitStrategy));
    this.#aggregator = aggregator;
    this.#windows = windows;
    this.#emitStrategy = emitStrategy;
  }

  /** With 'onWindowClose', each window has one result, when no more records can come. Default: a result for each record. */
  emitStrategy(emitStrategy: EmitStrategy): TimeWindowedKStream<K, V> {
    checkEmitStrategy(emitStrategy);
    if (emitStrategy === 'onWindowClose' && this.#windows instanceof UnlimitedWindows)
      throw new TypeError('ON_WINDOW_CLOSE emit strategy cannot be used for UnlimitedWindows');
    return new TimeWindowedKStream(this.#aggregator, this.#windows, emitStrategy);
  }

  count(options: Materialized<K, number> = {}): KTable<Windowed<K>, number> {
    return this.#aggregator.count(timeWindowParts(this.#windows, this.#emitStrategy), options);
  }

  reduce(reducer: (aggregate: V, value: V) => V, options: Materialized<K, V> = {}): KTable<Windowed<K>, V> {
    return this.#aggregator.reduce(timeWindowParts(this.#windows, this.#emitStrategy), reducer, options);
  }

  aggregate<VOut>(
    initializer: (() => VOut) & NoPromise<VOut>,
    aggregator: (key: K, value: V, aggregate: VOut) => VOut,
    options: Materialized<K, VOut> = {},
  ): KTable<Windowed<K>, VOut> {
    return this.#aggregator.add(
      'aggregate',
      timeWindowParts(this.#windows, this.#emitStrategy),
      checkedAggregation<K, V, VOut>(initializer, aggregator),
      options,
    );
  }
}

/** Sessions. Two of them become one when a record comes between them. */
export class SessionWindowedKStream<K, V> extends NumericAggregates<K, V, Windowed<K>> {
  readonly #aggregator: Aggregator<K, V>;
  readonly #windows: SessionWindows;
  readonly #emitStrategy: EmitStrategy | undefined;

  constructor(aggregator: Aggregator<K, V>, windows: SessionWindows, emitStrategy?: EmitStrategy) {
    super(aggregator, (merge) => sessionParts(windows, (_key, left, right) => merge(left, right), emitStrategy));
    this.#aggregator = aggregator;
    this.#windows = windows;
    this.#emitStrategy = emitStrategy;
  }

  /** With 'onWindowClose', each session has one result, when no more records can come. Default: a result for each change. */
  emitStrategy(emitStrategy: EmitStrategy): SessionWindowedKStream<K, V> {
    checkEmitStrategy(emitStrategy);
    return new SessionWindowedKStream(this.#aggregator, this.#windows, emitStrategy);
  }

  count(options: Materialized<K, number> = {}): KTable<Windowed<K>, number> {
    return this.#aggregator.count(
      sessionParts(this.#windows, (_key, left, right) => left + right, this.#emitStrategy),
      options,
    );
  }

  reduce(reducer: (aggregate: V, value: V) => V, options: Materialized<K, V> = {}): KTable<Windowed<K>, V> {
    const { aggregator } = reduction<K, V>(reducer);
    return this.#aggregator.reduce(
      sessionParts(this.#windows, (key, left, right) => aggregator(key, right, left), this.#emitStrategy),
      reducer,
      options,
    );
  }

  aggregate<VOut>(
    initializer: (() => VOut) & NoPromise<VOut>,
    aggregator: (key: K, value: V, aggregate: VOut) => VOut,
    merger: (key: K, left: VOut, right: VOut) => VOut,
    options: Materialized<K, VOut> = {},
  ): KTable<Windowed<K>, VOut> {
    return this.#aggregator.add(
      'aggregate',
      sessionParts(this.#windows, merger, this.#emitStrategy),
      checkedAggregation<K, V, VOut>(initializer, aggregator),
      options,
    );
  }
}

function checkEmitStrategy(emitStrategy: EmitStrategy): void {
  if (!['onWindowUpdate', 'onWindowClose'].includes(emitStrategy))
    throw new TypeError(`emitStrategy: expected 'onWindowUpdate' or 'onWindowClose', got ${valueText(emitStrategy)}`);
}
