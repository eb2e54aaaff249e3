/** Pairs of related topologies for deployments. A program is a list of pipelines, each of which reads the orders of its own topic. */
import type { Random } from '@millrace/platform';
import * as streams from '@millrace/streams';

export interface Pipeline {
  readonly input: string;
  /** 'apart' reads the customers in a subtopology of their own. So the same topics can make other tasks. */
  readonly customers: 'none' | 'joined' | 'apart';
  readonly isRepartitioned: boolean;
  /** A store that collects the IDs of the orders of each key. */
  readonly store: 'none' | 'all' | 'renamed' | 'windows';
  readonly graceMinutes: number;
}

export type Program = readonly Pipeline[];

export interface Order {
  readonly id: number;
}

export interface Result extends Order {
  /** The index of the program that wrote it. */
  readonly version: number;
  /** True if a join did not find the customer, although all customers exist from the start. */
  readonly lacksCustomer?: boolean;
}

export interface Collected {
  readonly store: string;
  readonly key: string;
  readonly ids: readonly number[];
}

export const inputs = ['web', 'shop', 'phone'];
export const RESULTS = 'results';
export const COLLECTED = 'collected';
export const customersOf = (input: string): string => `${input}-customers`;
export const storeOf = ({ input, store }: Pipeline): string => `${input}-${store}`;

/** A program, and another one after one or two changes. */
export function relatedPrograms(random: Random): [Program, Program] {
  const first = inputs.slice(0, 1 + random.below(inputs.length)).map((input) => randomPipeline(random, input));
  let second = changed(random, first);
  if (random.below(3) === 0) second = changed(random, second);
  return [first, second];
}

export function buildTopology(program: Program, version: number, addMore: (builder: streams.StreamsBuilder) => void): streams.Topology {
  const builder = new streams.StreamsBuilder();
  for (const pipeline of program) {
    const { input, customers, store, graceMinutes } = pipeline;
    let orders = builder.stream<string, Order>(input);
    if (pipeline.isRepartitioned) orders = orders.repartition({ name: input });
    let results = orders.mapValues(({ id }): Result => ({ id, version }));
    if (customers !== 'none') {
      const table = builder.table<string, string>(customersOf(input), { store: customersOf(input) });
      if (customers === 'joined') results = results.leftJoin(table, (result, customer) => ({ ...result, lacksCustomer: !customer }));
    }
    results.to(RESULTS);
    if (store === 'none') continue;
    const name = storeOf(pipeline);
    const add = (_key: string, { id }: Order, ids: number[]): number[] => [...ids, id];
    const none = (): number[] => [];
    if (store === 'windows')
      orders
        .groupByKey()
        .windowedBy(streams.TimeWindows.ofSize('1h').withGrace(graceMinutes * 60_000))
        .aggregate(none, add, { store: name })
        .toStream()
        .map(({ key }, ids) => [key, { store: name, key, ids } satisfies Collected])
        .to(COLLECTED);
    else
      orders
        .groupByKey()
        .aggregate(none, add, { store: name })
        .toStream()
        .mapValues((ids, key): Collected => ({ store: name, key, ids }))
        .to(COLLECTED);
  }
  addMore(builder);
  return builder.build();
}

function oneOf<T>(random: Random, choices: readonly T[]): T {
  return choices[random.below(choices.length)]!;
}

const customerUses = ['none', 'joined', 'apart'] as const;
const stores = ['none', 'all', 'renamed', 'windows'] as const;

function randomPipeline(random: Random, input: string): Pipeline {
  return {
    input,
    customers: oneOf(random, customerUses),
    isRepartitioned: random.below(3) === 0,
    store: oneOf(random, stores),
    graceMinutes: 5,
  };
}

function changed(random: Random, program: Program): Program {
  const one = oneOf(random, program);
  const edited = (fields: Partial<Pipeline>): Program => program.map((other) => (other === one ? { ...one, ...fields } : other));
  const others = <T>(choices: readonly T[], present: T): T[] => choices.filter((choice) => choice !== present);
  const candidates = [
    program,
    edited({ customers: oneOf(random, others(customerUses, one.customers)) }),
    edited({ customers: one.customers === 'joined' ? 'none' : 'joined' }),
    edited({ store: oneOf(random, others(stores, one.store)) }),
    edited({ isRepartitioned: !one.isRepartitioned }),
  ];
  if (program.some(({ store }) => store === 'windows'))
    candidates.push(program.map((pipeline) => ({ ...pipeline, graceMinutes: oneOf(random, [1, 10]) })));
  if (program.length > 1) candidates.push(program.toReversed(), others(program, one));
  const unused = inputs.find((input) => program.every((pipeline) => pipeline.input !== input));
  if (unused !== undefined) candidates.push(program.toSpliced(random.below(program.length + 1), 0, randomPipeline(random, unused)));
  return oneOf(random, candidates);
}
