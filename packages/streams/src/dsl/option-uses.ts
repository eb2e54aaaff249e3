/**
 * Finds the options that an operator would ignore. A program may pass one object to several operators, such as to `stream()` and `to()`. So an
 * option is only refused if no operator of the topology obeys it.
 */
import { checkOperatorOptions } from './options.js';

const serdes = ['name', 'key', 'value'];
const changelog = ['store', 'logging', 'logConfig', 'caching'];

export type OptionKind =
  | 'named'
  | 'consumed'
  | 'produced'
  | 'grouped'
  | 'repartitioned'
  | 'materialized'
  | 'windowed'
  | 'joined'
  | 'streamJoined'
  | 'tableJoined';

const obeyedBy: Readonly<Record<OptionKind, readonly string[]>> = {
  named: ['name'],
  consumed: [...serdes, 'timestampExtractor', 'offsetReset'],
  produced: [...serdes, 'partitioner'],
  grouped: serdes,
  repartitioned: [...serdes, 'partitioner', 'partitions'],
  materialized: [...serdes, ...changelog, 'historyRetention'],
  windowed: ['retention'],
  joined: [...serdes, 'gracePeriod'],
  streamJoined: [...serdes, ...changelog, 'otherValue'],
  tableJoined: ['partitioner', 'otherPartitioner'],
};

const places: Readonly<Record<string, string>> = {
  timestampExtractor: 'stream() or table()',
  offsetReset: 'stream() or table()',
  partitioner: 'to() or repartition()',
  otherPartitioner: 'a join by foreign key',
  partitions: 'repartition()',
  retention: 'an aggregation in windows',
  gracePeriod: 'the join of a stream with a versioned table',
  otherValue: 'a join of two streams',
  stores: 'process(), processValues() or transformValues()',
  key: 'the operator that writes or stores the records',
  value: 'the operator that writes or stores the records',
};

export class OptionUses {
  readonly #given: { readonly operator: string; readonly name: string; readonly value: unknown; readonly isObeyed: boolean }[] = [];

  /** An operator with several kinds of options calls it for each kind. @throws TypeError for a name that no operator knows */
  add(operator: string, kind: OptionKind, options: object): void {
    checkOperatorOptions(operator, options);
    for (const [name, value] of Object.entries(options))
      if (value !== undefined) this.#given.push({ operator, name, value, isObeyed: obeyedBy[kind].includes(name) });
  }

  /** @throws TypeError */
  check(): void {
    for (const { operator, name, value, isObeyed } of this.#given)
      if (!isObeyed && !this.#given.some((other) => other.isObeyed && other.name === name && Object.is(other.value, value)))
        throw new TypeError(`${operator}: ${name} has no effect here: pass it to ${places[name] ?? 'an operator that returns a table'}`);
  }
}
