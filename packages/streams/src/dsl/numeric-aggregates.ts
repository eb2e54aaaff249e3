/** Sum, minimum, maximum and mean of a grouped stream, with or without windows. */
import { valueText } from '@millrace/config/options';
import { json } from '@millrace/serialization';
import { immediate } from '../promises.js';
import type { Aggregator, MakeParts } from './aggregator.js';
import type { KTable } from './k-table.js';
import { defined, type Materialized } from './options.js';

/** What the store of `mean` has for each key. */
export interface SumAndCount {
  readonly sum: number;
  readonly count: number;
}

/** Gets the function that combines two aggregates, because sessions merge. */
type PartsOf<K, V, KOut> = <A>(combine: (left: A, right: A) => A) => MakeParts<K, V, KOut, A>;

/** Each method takes the function that returns the number of a value. Without `{ value: serde }`, stores and results are JSON. */
export class NumericAggregates<K, V, KOut> {
  readonly #aggregator: Aggregator<K, V>;
  readonly #partsOf: PartsOf<K, V, KOut>;

  constructor(aggregator: Aggregator<K, V>, partsOf: PartsOf<K, V, KOut>) {
    this.#aggregator = aggregator;
    this.#partsOf = partsOf;
  }

  sum(numberOf: (value: V, key: K) => number, options: Materialized<K, number> = {}): KTable<KOut, number> {
    return this.#add('sum', checkedNumbers('sum()', numberOf), (left, right) => left + right, options);
  }

  min(numberOf: (value: V, key: K) => number, options: Materialized<K, number> = {}): KTable<KOut, number> {
    return this.#add('min', checkedNumbers('min()', numberOf), Math.min, options);
  }

  max(numberOf: (value: V, key: K) => number, options: Materialized<K, number> = {}): KTable<KOut, number> {
    return this.#add('max', checkedNumbers('max()', numberOf), Math.max, options);
  }

  /** The store has sum and count, and the table their quotient. */
  mean(numberOf: (value: V, key: K) => number, options: Materialized<K, SumAndCount> = {}): KTable<KOut, number> {
    const checked = checkedNumbers('mean()', numberOf);
    return this.#add<SumAndCount>(
      'mean',
      (value, key) => ({ sum: checked(value, key), count: 1 }),
      (left, right) => ({ sum: left.sum + right.sum, count: left.count + right.count }),
      options,
    ).mapValues(({ sum, count }) => sum / count, { value: json<number>() });
  }

  #add<A>(
    method: string,
    partOf: (value: V, key: K) => A,
    combine: (left: A, right: A) => A,
    options: Materialized<K, A>,
  ): KTable<KOut, A> {
    // A group begins with null, and a tombstone adds nothing to it.
    const both = (left: A, right: A): A => (left === null ? right : combine(left, right));
    const aggregator = (key: K, value: V, aggregate: A): A => (value === null ? aggregate : both(aggregate, partOf(value, key)));
    const aggregation = { initializer: () => null, aggregator };
    return this.#aggregator.add(method, this.#partsOf(both), aggregation, { value: json<A>(), ...defined(options) });
  }
}

/** One missing field would make the aggregate NaN for good. */
export function checkedNumbers<K, V>(operator: string, numberOf: (value: V, key: K) => number): (value: V, key: K) => number {
  if (typeof numberOf !== 'function')
    throw new TypeError(`${operator}: expected a function such as (order) => order.total, got ${valueText(numberOf)}`);
  return (value, key) => {
    const number = numberOf(value, key);
    if (Number.isFinite(number)) return number;
    throw new TypeError(`${operator}: expected a finite number, got ${valueText(immediate(`${operator}: the function`, number))}`);
  };
}
