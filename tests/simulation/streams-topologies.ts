/** Random topologies with repartitions, each with a plain computation of its results on the sorted input. */
import type { Random } from '@millrace/platform';
import * as streams from '@millrace/streams';

export const WINDOW_MS = 600_000;
export const inputTopics = ['orders', 'rates', 'events'] as const;

export interface Item {
  readonly key: string;
  /** The key that a regrouping gives it. */
  readonly group: string;
  readonly amount: number;
  readonly time: number;
}

/** By topic, in the order of time. Each order has a key of its own, and its group is the key of a rate. */
export type Input = Record<(typeof inputTopics)[number], readonly Item[]>;

type Items = streams.KStream<string, Item>;
type Read = (topic: keyof Input) => Items;

interface StreamPlan {
  readonly text: string;
  readonly build: (read: Read) => Items;
  readonly compute: (input: Input) => readonly Item[];
}

interface TablePlan {
  readonly text: string;
  readonly build: (read: Read) => streams.KTable<string, number>;
  /** The row of a key after all records before this time. */
  readonly lookUp: (input: Input, key: string, time: number) => number | null;
}

export interface Program {
  readonly text: string;
  readonly build: (read: Read) => streams.KStream<string, string>;
  readonly compute: (input: Input) => string[];
}

export const kinds = ['joins with tables', 'final results', 'a join by foreign key'] as const;

const windows = streams.TimeWindows.ofSize(WINDOW_MS).withGrace(0);
const total = (items: readonly Item[]): number => items.reduce((sum, { amount }) => sum + amount, 0);
const before = (items: readonly Item[], time: number): Item[] => items.filter((item) => item.time < time);
const pick = <T>(random: Random, choices: readonly T[]): T => choices[random.below(choices.length)]!;

export function randomProgram(random: Random, kind: (typeof kinds)[number]): Program {
  if (kind === 'a join by foreign key') return windowed(random, random.below(3) === 0 ? foreignKeyJoin : regrouped(foreignKeyJoin));
  let stream = source('events');
  for (let left = random.below(3); left > 0; left--) stream = pick(random, [regrouped, repartitioned])(stream);
  if (kind === 'final results') return windowed(random, regrouped(stream));
  stream = joined(stream, pick(random, tables), random.below(2) === 0);
  if (random.below(3) === 0) stream = joined(regrouped(stream), orderTotals, true);
  return random.below(3) === 0 ? windowed(random, regrouped(stream)) : listed(stream);
}

function source(topic: keyof Input): StreamPlan {
  return { text: topic, build: (read) => read(topic), compute: (input) => input[topic] };
}

function repartitioned({ text, build, compute }: StreamPlan): StreamPlan {
  return { text: `${text}, repartitioned`, build: (read) => build(read).repartition(), compute };
}

function regrouped({ text, build, compute }: StreamPlan): StreamPlan {
  return {
    text: `${text}, regrouped`,
    build: (read) =>
      build(read)
        .map((_key, item) => [item.group, { ...item, key: item.group }])
        .repartition(),
    compute: (input) => compute(input).map((item) => ({ ...item, key: item.group })),
  };
}

function latestOf(stream: StreamPlan): TablePlan {
  return {
    text: `the latest of ${stream.text}`,
    build: (read) =>
      stream
        .build(read)
        .mapValues(({ amount }) => amount)
        .toTable(),
    lookUp: (input, key, time) => before(stream.compute(input), time).findLast((item) => item.key === key)?.amount ?? null,
  };
}

function totalsOf(stream: StreamPlan): TablePlan {
  return {
    text: `the totals of ${stream.text}`,
    build: (read) =>
      stream
        .build(read)
        .groupByKey()
        .sum(({ amount }) => amount),
    lookUp: (input, key, time) => {
      const items = before(stream.compute(input), time).filter((item) => item.key === key);
      return items.length === 0 ? null : total(items);
    },
  };
}

const regroupedTable: TablePlan = {
  text: 'the totals of a regrouped table',
  build: (read) =>
    read('rates')
      .toTable()
      .groupBy((_key, item) => [item.group, item])
      .sum(({ amount }) => amount),
  lookUp: ({ rates }, key, time) => {
    const earlier = before(rates, time);
    const rows = [...new Map(earlier.map((item) => [item.key, item])).values()];
    return earlier.some(({ group }) => group === key) ? total(rows.filter(({ group }) => group === key)) : null;
  },
};

const orderTotals = totalsOf(regrouped(source('orders')));

const tables: readonly TablePlan[] = [
  latestOf(source('rates')),
  latestOf(repartitioned(source('rates'))),
  latestOf(regrouped(source('rates'))),
  totalsOf(regrouped(source('rates'))),
  totalsOf(regrouped(repartitioned(source('rates')))),
  regroupedTable,
];

function joined(stream: StreamPlan, table: TablePlan, isLeft: boolean): StreamPlan {
  const join = (item: Item, row: number | null): Item => ({ ...item, amount: item.amount + 7 * (row ?? -1) });
  return {
    text: `(${stream.text}) ${isLeft ? 'left-joined' : 'joined'} with ${table.text}`,
    build: (read) => (isLeft ? stream.build(read).leftJoin(table.build(read), join) : stream.build(read).join(table.build(read), join)),
    compute: (input) =>
      stream.compute(input).flatMap((item) => {
        const row = table.lookUp(input, item.key, item.time);
        return row === null && !isLeft ? [] : [join(item, row)];
      }),
  };
}

/** Each key of the rates has its first record before all orders, and only that one counts. So each order has one result. */
const foreignKeyJoin: StreamPlan = {
  text: 'orders joined by foreign key',
  build: (read) =>
    read('orders')
      .toTable()
      .join(
        read('rates')
          .filter((_key, { amount }) => amount === 0)
          .toTable(),
        ({ group }) => group,
        (order) => order,
      )
      .toStream() as Items,
  compute: ({ orders }) => orders,
};

function listed({ text, build, compute }: StreamPlan): Program {
  const line = ({ key, time, amount }: Item): string => `${key} ${time} ${amount}`;
  return { text, build: (read) => build(read).mapValues(line), compute: (input) => compute(input).map(line) };
}

/** A window has a result when any record of the stream is after its end. */
function windowed(random: Random, { text, build, compute }: StreamPlan): Program {
  const isSuppressed = random.below(2) === 0;
  return {
    text: `${text}, in ${isSuppressed ? 'suppressed' : 'final'} windows`,
    build: (read) => {
      const grouped = build(read).groupByKey().windowedBy(windows);
      const sums = isSuppressed
        ? grouped.sum(({ amount }) => amount).suppress(streams.Suppressed.untilWindowCloses())
        : grouped.emitStrategy('onWindowClose').sum(({ amount }) => amount);
      return sums.toStream().map(({ key, window }, sum) => [key, `${key} ${window.start} ${sum}`]);
    },
    compute: (input) => {
      const items = compute(input);
      const highestMs = Math.max(...items.map(({ time }) => time));
      const sums = new Map<string, number>();
      for (const { key, time, amount } of items) {
        const start = time - (time % WINDOW_MS);
        if (start + WINDOW_MS <= highestMs) sums.set(`${key} ${start}`, (sums.get(`${key} ${start}`) ?? 0) + amount);
      }
      return [...sums].map(([window, sum]) => `${window} ${sum}`);
    },
  };
}
