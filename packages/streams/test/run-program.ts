/** Runs a program of `programs.ts` with this package. `scripts/ApacheResults.java` does the same with Apache Kafka. */
import type { Serde } from '@millrace/serialization';
import {
  BranchedKStream,
  CogroupedKStream,
  GlobalKTable,
  json,
  JoinWindows,
  keyValueStore,
  KGroupedStream,
  KGroupedTable,
  KStream,
  KTable,
  sessionWindowed,
  SessionWindowedKStream,
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  Suppressed,
  text,
  timeWindowed,
  TimeWindowedKStream,
  TimeWindows,
  TopologyTestDriver,
  UnlimitedWindows,
  type KeyValueStore,
  type ProcessorSupplier,
  type Topology,
  type Windowed,
} from '../src/index.js';
import { AggregateOperator } from '../src/operators/aggregate.js';
import { JoinedPairs } from '../src/operators/joined-pairs.js';
import { MissedDeletions } from '../src/operators/missed-deletions.js';
import { groupTopology } from '../src/runtime/group-topology.js';
import { RecordCache } from '../src/state/record-cache.js';
import { DroppedRecords } from '../src/task/dropped-records.js';
import type { Options, Program, ProgramResult, Step, WrittenRecord } from './programs.js';

type Key = string | Windowed<string> | null;
type Value = string | number | null;
type Stream = KStream<Key, Value>;
type Table = KTable<Key, Value>;

const keySerde = text() as Serde<unknown> as Serde<Key>;
const valueSerde = json<Value>();

export function topologyOf({ steps, optimization }: Program): Topology {
  const builder = new StreamsBuilder();
  const variables = new Map<string, unknown>();
  let subject: unknown = null;
  for (const step of steps) subject = apply(builder, variables, subject, step);
  return builder.build(optimization === undefined ? {} : { topologyOptimization: optimization });
}

/**
 * Java's joins of tables do not notice that they read a change early, so they can count a row twice or lose its deletion. Here they do not
 * notice it either, so that all else can be compared exactly. table-joins.test.ts checks the right results.
 */
export function runWithJoinsOfJava(program: Program): ProgramResult {
  const replaced = [
    replace(RecordCache.prototype, 'lookUp', (_lookup: unknown, read: () => unknown) => read()),
    replace(JoinedPairs.prototype, 'set', () => {}),
    // Java skips every record without a key.
    replace(DroppedRecords.prototype, 'incomplete', () => {}),
    // Java passes on the initial value of a new key as its old one.
    replace(AggregateOperator.prototype, 'replacedValue', (value: unknown) => value),
    replace(MissedDeletions.prototype, 'onOutdated', () => {}),
  ];
  try {
    return runProgram(program);
  } finally {
    for (const restore of replaced) restore();
  }
}

export function replace(prototype: object, name: string, value: unknown): () => void {
  const original = Object.getOwnPropertyDescriptor(prototype, name)!;
  Object.defineProperty(prototype, name, { ...original, value });
  return () => void Object.defineProperty(prototype, name, original);
}

export function runProgram(program: Program): ProgramResult {
  const { name, input, cacheMaxBytes, isOnDisk = false, hasOnlyTopics = false } = program;
  const result: ProgramResult = { name };
  try {
    const topology = topologyOf(program);
    result.topology = topology.describe().toString();
    const driver = new TopologyTestDriver(topology, {
      applicationId: 'app',
      cacheMaxBytes: cacheMaxBytes ?? 0,
      commitsEachRecord: cacheMaxBytes === undefined,
    });
    for (const one of input) {
      if (one.length === 1) driver.commit();
      else if (one.length === 2) driver.advanceWallClockTime(one[1]);
      else {
        const [topic, key, value, timestamp, headers = []] = one;
        const bytes = headers.map(([header, content]) => ({ key: header, value: Buffer.from(content) }));
        driver.createInputTopic(topic, { key: text(), value: valueSerde }).pipeInput(key, value, timestamp, bytes);
      }
    }
    result.topics = Object.fromEntries([...driver.producedTopicNames()].map((topic) => [topic, written(driver, topic)]));
    // Java cannot join a streams group with a cogroup of a repartitioned stream.
    if (!hasOnlyTopics && !name.startsWith('cogroup')) result.groupTopology = groupTopology(topology, 'app');
    if (!hasOnlyTopics && cacheMaxBytes === undefined && !isOnDisk)
      result.stores = Object.fromEntries(
        [...topology.stores.keys()].flatMap((store) => {
          const content = storeContent(driver, store);
          return content === null ? [] : [[store, content]];
        }),
      );
    driver.close();
  } catch (error) {
    let cause = error as Error;
    while (cause.cause instanceof Error) cause = cause.cause;
    result.error = cause.message;
  }
  return result;
}

function written(driver: TopologyTestDriver, topic: string): WrittenRecord[] {
  const raw: Serde<Uint8Array> = {
    serializer: { serialize: (_topic: string, value: unknown) => value as never },
    deserializer: { deserialize: (_topic: string, value: unknown) => value as never },
  };
  return driver
    .createOutputTopic(topic, { key: raw, value: raw })
    .readRecords()
    .map(({ key, value, timestamp, headers }): WrittenRecord => {
      const record = [latin(key), latin(value), timestamp < 0 ? null : timestamp] as const;
      return headers.length === 0
        ? record
        : [...record, headers.map((header): [string, string | null] => [header.key, latin(header.value)])];
    });
}

function latin(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : Buffer.from(bytes).toString('latin1');
}

/** Null for stores whose content is only compared by their changelogs. */
function storeContent(driver: TopologyTestDriver, name: string): unknown[] | null {
  const store: { all(): Iterable<[unknown, unknown]> } = driver.getTimestampedKeyValueStore(name);
  if (!('all' in store) || /shared|subscription/i.test(name)) return null;
  const entries: unknown[] = [];
  for (const [key, value] of store.all()) {
    if (typeof value === 'object' && value !== null && 'timestamp' in value && 'value' in value)
      entries.push([keyText(key as Key), textOf(value.value as Value), value.timestamp]);
    else if (typeof key === 'object' && key !== null && 'window' in key)
      // The windows of joins have the time of their only record.
      entries.push([
        keyText(key as Key),
        textOf(value as Value),
        ...(/join|outer/i.test(name) ? [(key as Windowed<string>).window.start] : []),
      ]);
    else return null;
  }
  return entries;
}

function apply(builder: StreamsBuilder, variables: Map<string, unknown>, subject: unknown, step: Step): unknown {
  const [operator, first = ''] = step as [string, string?];
  const options = optionsOf(step);
  const { name, store, history } = options;
  const serdes = { key: keySerdeOf(options), value: valueSerde };
  const isMaterialized = store !== undefined || options.materialized === true;
  const materialized = {
    ...named(name),
    ...(store === undefined ? {} : { store }),
    ...(history === undefined ? {} : { historyRetention: history }),
    ...(isMaterialized ? serdes : {}),
  };
  switch (operator) {
    case 'as':
      variables.set(first, subject);
      return subject;
    case 'from':
      return variables.get(first);
    case 'stream':
      return builder.stream(step[1] as string | string[], { ...serdes, ...named(name) });
    case 'table':
      return builder.table(first, { ...serdes, ...materialized });
    case 'globalTable':
      return builder.globalTable(first, { ...serdes, ...materialized });
    case 'store':
      builder.addStateStore(keyValueStore({ name: first, ...serdes }));
      return subject;
  }
  if (subject instanceof KStream) return applyToStream(subject as Stream, variables, step, materialized);
  if (subject instanceof KTable) return applyToTable(subject as Table, variables, step, materialized);
  if (subject instanceof BranchedKStream) {
    const split = subject as BranchedKStream<Key, Value>;
    if (operator === 'branch') return split.branch((key, value) => test(first, key, value), named(name));
    const branches = operator === 'defaultBranch' ? split.defaultBranch(named(name)) : split.noDefaultBranch();
    for (const [branch, stream] of branches) variables.set(branch, stream);
    return null;
  }
  if (operator === 'cogroup') {
    const other = variables.get(first) as KGroupedStream<Key, Value>;
    const add = (_key: Key, value: Value, aggregate: Value): Value => aggregated(step[2] as string, value, aggregate);
    return subject instanceof CogroupedKStream ? (subject as CogroupedKStream<Key, Value>).cogroup(other, add) : other.cogroup(add);
  }
  if (subject instanceof CogroupedKStream) return aggregateCogrouped(subject as CogroupedKStream<Key, Value>, first, options, materialized);
  return applyToGroups(subject, step, materialized);
}

function aggregateCogrouped(cogrouped: CogroupedKStream<Key, Value>, first: string, options: Options, materialized: Store): unknown {
  const initializer = (): Value => (first === 'sum' ? 0 : '');
  const { gap, difference, size, grace = 0 } = options;
  if (gap !== undefined)
    return cogrouped
      .windowedBy(SessionWindows.ofInactivityGap(gap).withGrace(grace))
      .aggregate(initializer, (_key, left, right) => merged(first, left, right), materialized);
  if (difference !== undefined)
    return cogrouped.windowedBy(SlidingWindows.ofTimeDifference(difference).withGrace(grace)).aggregate(initializer, materialized);
  if (size !== undefined) return cogrouped.windowedBy(TimeWindows.ofSize(size).withGrace(grace)).aggregate(initializer, materialized);
  return cogrouped.aggregate(initializer, materialized);
}

type Store = { name?: string; store?: string; key?: Serde<Key>; value?: Serde<Value> };

function applyToStream(stream: Stream, variables: Map<string, unknown>, step: Step, materialized: Store): unknown {
  const [operator, first = ''] = step as [string, string?];
  const options = optionsOf(step);
  const name = named(options.name);
  const serdes = { key: keySerde, value: valueSerde };
  const other = variables.get(first);
  switch (operator) {
    case 'filter':
      return stream.filter((key, value) => test(first, key, value), name);
    case 'filterNot':
      return stream.filterNot((key, value) => test(first, key, value), name);
    case 'selectKey':
      return stream.selectKey((key, value) => keyOf(first, key, value), name);
    case 'map':
      return stream.map((key, value) => pairOf(first, key, value));
    case 'mapValues':
      return stream.mapValues((value, key) => valueOf(first, key, value), name);
    case 'flatMap':
      return stream.flatMap((key, value) => [...textOf(value)].map((letter): [Key, Value] => [letter, keyText(key)]));
    case 'flatMapValues':
      return stream.flatMapValues((value) => [...textOf(value)]);
    case 'peek':
      return stream.peek(() => {});
    case 'foreach':
      stream.foreach(() => {});
      return stream;
    case 'split':
      return stream.split(name);
    case 'merge':
      return stream.merge(other as Stream, name);
    case 'repartition':
      return stream.repartition({ ...serdes, ...name });
    case 'to':
      stream.to(first, options.windowedKeys === undefined ? name : { ...name, key: keySerdeOf(options) });
      return stream;
    case 'toDynamic':
      stream.to(({ key }) => `out-${keyText(key)}`);
      return stream;
    case 'toTable':
      return stream.toTable(materialized);
    case 'groupBy':
      return stream.groupBy((key, value) => keyOf(first, key, value), { ...serdes, ...name });
    case 'groupByKey':
      return stream.groupByKey({ ...serdes, ...name });
    case 'process':
      return stream.process(processor(first, options.stores), { ...name, stores: options.stores ?? [] });
  }
  const isLeft = operator === 'leftJoin';
  if (other instanceof GlobalKTable) {
    const selector = (key: Key, value: Value): Key => keyOf(step[2] as string, key, value);
    const global = other as GlobalKTable<Key, Value>;
    return isLeft ? stream.leftJoin(global, selector, joined) : stream.join(global, selector, joined);
  }
  if (other instanceof KTable) {
    const table = other as Table;
    const join = { ...serdes, ...name, gracePeriod: options.gracePeriod };
    return isLeft ? stream.leftJoin(table, joined, join) : stream.join(table, joined, join);
  }
  let windows = JoinWindows.ofTimeDifference(options.difference!).withGrace(options.grace ?? 0);
  if (options.before !== undefined) windows = windows.before(options.before);
  if (options.after !== undefined) windows = windows.after(options.after);
  const join = { ...serdes, otherValue: valueSerde, ...name, ...(options.store === undefined ? {} : { store: options.store }) };
  if (operator === 'outerJoin') return stream.outerJoin(other as Stream, joined, windows, join);
  return isLeft ? stream.leftJoin(other as Stream, joined, windows, join) : stream.join(other as Stream, joined, windows, join);
}

function applyToTable(table: Table, variables: Map<string, unknown>, step: Step, materialized: Store): unknown {
  const [operator, first = ''] = step as [string, string?];
  const { name, wait, maxRecords } = optionsOf(step);
  const other = variables.get(first) as Table;
  const foreignKey = typeof step[2] === 'string' ? step[2] : null;
  const foreignKeyOf = (value: Value, key: Key): Key => keyOf(foreignKey!, key, value);
  switch (operator) {
    case 'filter':
      return table.filter((key, value) => test(first, key, value), materialized);
    case 'filterNot':
      return table.filterNot((key, value) => test(first, key, value), materialized);
    case 'mapValues':
      return table.mapValues((value, key) => valueOf(first, key, value), materialized);
    case 'transformValues':
      return table.transformValues(() => (value, key) => valueOf(first, key, value), materialized);
    case 'toStream':
      return table.toStream(named(name));
    case 'groupBy':
      return table.groupBy((key, value) => pairOf(first, key, value), { key: keySerde, value: valueSerde, ...named(name) });
    case 'suppress':
      return table.suppress(
        wait === undefined ? Suppressed.untilWindowCloses(named(name)) : Suppressed.untilTimeLimit(wait, { ...named(name), maxRecords }),
      );
    case 'join':
      return foreignKey === null ? table.join(other, joined, materialized) : table.join(other, foreignKeyOf, joined, materialized);
    case 'leftJoin':
      return foreignKey === null ? table.leftJoin(other, joined, materialized) : table.leftJoin(other, foreignKeyOf, joined, materialized);
    case 'outerJoin':
      return table.outerJoin(other, joined, materialized);
    default:
      throw new Error(`table: ${operator}`);
  }
}

function applyToGroups(subject: unknown, step: Step, materialized: Store): unknown {
  const [operator, first = ''] = step as [string, string?];
  const { gap, difference, size, advance, start, grace = 0, final = false } = optionsOf(step);
  const { value: _json, ...counted } = materialized;
  const add = (_key: Key, value: Value, aggregate: Value): Value => aggregated(first, value, aggregate);
  const subtract = (_key: Key, value: Value, aggregate: Value): Value => subtracted(first, value, aggregate);
  const initializer = (): Value => (first === 'sum' ? 0 : '');
  const reducer = (aggregate: Value, value: Value): Value => aggregated(first, value, aggregate);
  if (subject instanceof KGroupedTable) {
    const groups = subject as KGroupedTable<Key, Value>;
    if (operator === 'count') return groups.count(counted);
    if (operator === 'reduce') return groups.reduce(reducer, (aggregate, value) => subtracted(first, value, aggregate), materialized);
    return groups.aggregate(initializer, add, subtract, materialized);
  }
  if (subject instanceof SessionWindowedKStream) {
    const sessions = subject as SessionWindowedKStream<Key, Value>;
    if (operator === 'count') return sessions.count(counted);
    if (operator === 'reduce') return sessions.reduce(reducer, materialized);
    return sessions.aggregate(initializer, add, (_key, left, right) => merged(first, left, right), materialized);
  }
  if (operator === 'windowedBy') {
    const groups = subject as KGroupedStream<Key, Value>;
    const emitStrategy = final ? 'onWindowClose' : 'onWindowUpdate';
    if (start !== undefined) return groups.windowedBy(UnlimitedWindows.of().startOn(start));
    if (gap !== undefined) return groups.windowedBy(SessionWindows.ofInactivityGap(gap).withGrace(grace)).emitStrategy(emitStrategy);
    if (difference !== undefined)
      return groups.windowedBy(SlidingWindows.ofTimeDifference(difference).withGrace(grace)).emitStrategy(emitStrategy);
    const windows = TimeWindows.ofSize(size!).withGrace(grace);
    return groups.windowedBy(advance === undefined ? windows : windows.advanceBy(advance)).emitStrategy(emitStrategy);
  }
  const groups = subject as KGroupedStream<Key, Value> | TimeWindowedKStream<Key, Value>;
  if (operator === 'count') return groups.count(counted);
  if (operator === 'reduce') return groups.reduce(reducer, materialized);
  return groups.aggregate(initializer, add, materialized);
}

function optionsOf(step: Step): Options {
  const last = step.at(-1);
  return typeof last === 'object' && !Array.isArray(last) ? (last as Options) : {};
}

function keySerdeOf({ windowedKeys }: Options): Serde<Key> {
  if (windowedKeys === undefined) return keySerde;
  const serde =
    windowedKeys === 'sessions'
      ? sessionWindowed(text())
      : timeWindowed(text(), windowedKeys === 'unlimited' ? UnlimitedWindows.of().sizeMs : windowedKeys);
  return serde as Serde<unknown> as Serde<Key>;
}

function named(name: string | undefined): { name?: string } {
  return name === undefined ? {} : { name };
}

// The functions below are the same as in scripts/ApacheResults.java.

function textOf(value: Value): string {
  return String(value);
}

function keyText(key: Key): string {
  if (key === null || typeof key === 'string') return String(key);
  // An unlimited window ends at the largest integer, which differs between the languages.
  return `${key.key}@${key.window.start}/${key.window.end > 2 ** 52 ? 'end' : key.window.end}`;
}

function numberOf(value: Value): number {
  return typeof value === 'number' ? value : textOf(value).length;
}

function test(name: string, key: Key, value: Value): boolean {
  if (name === 'even') return numberOf(value) % 2 === 0;
  if (name === 'large') return numberOf(value) > 3;
  if (name === 'is a') return key === 'a';
  return name === 'has key' ? key !== null : false;
}

function keyOf(name: string, key: Key, value: Value): Key {
  if (name === 'value') return textOf(value);
  if (name === 'value if even') return numberOf(value) % 2 === 0 ? textOf(value) : null;
  if (name === 'initial') return key === null ? null : keyText(key)[0]!;
  if (name === 'parity') return numberOf(value) % 2 === 0 ? 'even' : 'odd';
  if (name === 'null if odd') return numberOf(value) % 2 === 0 ? keyText(key) : null;
  return key === null ? null : keyText(key);
}

function valueOf(name: string, key: Key, value: Value): Value {
  if (name === 'double') return typeof value === 'number' ? 2 * value : textOf(value) + textOf(value);
  if (name === 'with key') return `${keyText(key)}:${textOf(value)}`;
  if (name === 'length') return textOf(value).length;
  return numberOf(value) % 2 === 0 ? value : null;
}

function pairOf(name: string, key: Key, value: Value): [Key, Value] {
  return name === 'swap' ? [textOf(value), keyText(key)] : [keyOf(name, key, value), value];
}

function aggregated(name: string, value: Value, aggregate: Value): Value {
  if (name === 'sum') return numberOf(aggregate) + numberOf(value);
  if (name === 'latest') return value;
  if (name === 'null if odd' && numberOf(value) % 2 !== 0) return null;
  return `${textOf(aggregate)}+${textOf(value)}`;
}

function subtracted(name: string, value: Value, aggregate: Value): Value {
  return name === 'sum' ? numberOf(aggregate) - numberOf(value) : `${textOf(aggregate)}-${textOf(value)}`;
}

function merged(name: string, left: Value, right: Value): Value {
  return name === 'sum' ? numberOf(left) + numberOf(right) : `${textOf(left)}&${textOf(right)}`;
}

function joined(left: Value, right: Value): Value {
  return `${textOf(left)}|${textOf(right)}`;
}

function processor(name: string, stores: readonly string[] = []): ProcessorSupplier<Key, Value, Key, Value> {
  return (context) => {
    const store = stores.length === 0 ? null : context.getStateStore<KeyValueStore<Key, Value>>(stores[0]!);
    const tick = (timestamp: number): void => context.forward({ key: 'tick', value: timestamp, timestamp, headers: [] });
    if (name === 'stream time') context.schedule(10, 'stream-time', tick);
    if (name === 'wall-clock time') context.schedule(10, 'wall-clock-time', tick);
    return {
      process: (record) => {
        if (store === null) return context.forward(record);
        const previous = store.get(record.key);
        store.put(record.key, record.value);
        context.forward({ ...record, value: joined(previous, record.value) });
      },
    };
  };
}
