/**
 * Programs for Kafka Streams as data. Each runs with Apache Kafka and with this package, which must agree in everything: the text
 * of the topology, all records that are written (also to repartition topics and changelogs), and the state stores.
 */
export interface Options {
  name?: string;
  store?: string;
  stores?: readonly string[];
  /** Serdes for the store, but no name. */
  materialized?: boolean;
  /** Windows, in milliseconds. */
  size?: number;
  advance?: number;
  grace?: number;
  gap?: number;
  difference?: number;
  before?: number;
  after?: number;
  wait?: number;
  maxRecords?: number;
  /** The start of an unlimited window. */
  start?: number;
  /** Windows pass on only their final results. */
  final?: boolean;
  /** The history of a versioned table. It needs `store`. */
  history?: number;
  /** Of a join with a versioned table. */
  gracePeriod?: number;
  /** The serde of the keys is that of sessions, or of windows with this size. */
  windowedKeys?: number | 'sessions' | 'unlimited';
}

/** An operator, its arguments and options. It is applied to the result of the step before. `as` and `from` name results. */
export type Step = readonly (string | readonly string[] | Options)[];

export type Value = string | number | null;
export type Input =
  | readonly [topic: string, key: string | null, value: Value, timestamp: number, headers?: readonly (readonly [string, string])[]]
  | readonly ['advance', number]
  | readonly ['commit'];

export interface Program {
  readonly name: string;
  readonly steps: readonly Step[];
  readonly input: readonly Input[];
  readonly optimization?: 'all' | 'none';
  /** With a cache, only `commit` commits. Otherwise each record is committed. */
  readonly cacheMaxBytes?: number;
  /** Java keeps its stores on disk, and their content is not compared. Versions are only there, and final results depend on it. */
  readonly isOnDisk?: boolean;
  /** The result has neither the content of the stores nor the topology of a streams group. */
  readonly hasOnlyTopics?: boolean;
}

export type WrittenRecord = readonly [
  key: string | null,
  value: string | null,
  timestamp: number | null,
  headers?: [string, string | null][],
];

export interface ProgramResult {
  name: string;
  topology?: string;
  /** What a member of a streams group sends when it joins. */
  groupTopology?: unknown;
  topics?: Record<string, WrittenRecord[]>;
  stores?: Record<string, unknown[]>;
  error?: string;
}

/** Text, numbers, deletions, missing keys, equal times, and records that are late by a little and by a lot. */
const records = (topic: string): Input[] => [
  [topic, 'a', 1, 0],
  [topic, 'b', 'two', 5],
  [topic, 'a', 4, 10],
  [topic, null, 'no key', 11],
  [topic, 'b', null, 12],
  [topic, 'a', 'text', 12],
  [topic, 'abc', 'x', 31],
  [topic, 'a', 7, 9],
  [topic, 'b', 8, 33, [['trace', 'id-1']]],
  [topic, 'a', null, 40],
  [topic, 'c', 2, 41],
  [topic, 'a', 3, 41],
  [topic, 'a', 5, 2],
  [topic, 'b', 6, 100],
  [topic, 'a', 6, 60],
  [topic, 'c', 9, 200],
  [topic, 'a', 'late', 1],
  [topic, 'a', 'end', 1000],
];

/** Two topics in turns, with partners at equal, near and distant times, repeated values and deletions. */
const pairs: Input[] = [
  ['left', 'a', 'l1', 0],
  ['right', 'a', 'r1', 3],
  ['left', 'b', 'l2', 4],
  ['right', 'a', 'r2', 5],
  ['left', 'a', 'l3', 5],
  ['left', 'a', 'l4', 5],
  ['right', 'c', 'r3', 8],
  ['left', null, 'l5', 9],
  ['right', null, 'r4', 9],
  ['left', 'a', null, 10],
  ['right', 'b', null, 11],
  ['right', 'b', 'r5', 14],
  ['left', 'c', 'l6', 30],
  ['right', 'a', 'r6', 1],
  ['left', 'd', 'l7', 31],
  ['right', 'd', 'r7', 60],
  ['left', 'd', 'l8', 59],
  ['right', 'a', null, 61],
  ['left', 'a', 'l9', 62],
  ['left', 'e', 'l10', 2],
  ['right', 'a', 'r8', 63],
  ['left', 'a', null, 64],
  ['left', 'z', 'last', 1000],
  ['right', 'z', 'last', 1001],
];

const simple = (name: string, ...steps: Step[]): Program => ({ name, steps: [['stream', 'in'], ...steps], input: records('in') });
const written = (name: string, ...steps: Step[]): Program => simple(name, ...steps, ['to', 'out']);
const changes = (name: string, ...steps: Step[]): Program => written(name, ...steps, ['toStream']);
const fromTable = (name: string, ...steps: Step[]): Program => ({
  name,
  steps: [['table', 'in'], ...steps, ['toStream'], ['to', 'out']],
  input: records('in'),
});
/** A stream or table, with its options and the steps after it. */
type Side = 'stream' | 'table' | readonly ['table', Options, ...Step[]];
const sideOf = (side: Side, topic: string): Step[] => {
  if (typeof side === 'string') return [[side, topic]];
  const [kind, options, ...steps] = side;
  return [[kind, topic, options], ...steps];
};
const both = (name: string, left: Side, right: Side, ...steps: Step[]): Program => ({
  name,
  steps: [...sideOf(right, 'right'), ['as', 'other'], ...sideOf(left, 'left'), ...steps, ['to', 'out']],
  input: pairs,
});

const stateless: Program[] = [
  written('copy'),
  written('filter', ['filter', 'even']),
  written('filter with a name', ['filter', 'even', { name: 'only-even' }], ['filter', 'large']),
  written('filterNot', ['filterNot', 'has key']),
  written('selectKey', ['selectKey', 'value']),
  written('selectKey to null', ['selectKey', 'null if odd']),
  written('map', ['map', 'swap']),
  written('mapValues', ['mapValues', 'with key']),
  written('mapValues to null', ['mapValues', 'null if odd']),
  written('flatMap', ['flatMap', 'letters']),
  written('flatMapValues', ['flatMapValues', 'letters']),
  written('peek and foreach', ['peek'], ['foreach']),
  written('named nodes', ['selectKey', 'value', { name: 'by-value' }], ['mapValues', 'length', { name: 'lengths' }]),
  simple('a named sink', ['to', 'out', { name: 'the-end' }]),
  simple('topics by record', ['toDynamic']),
  simple(
    'several sinks',
    ['as', 's'],
    ['filter', 'even'],
    ['to', 'even'],
    ['from', 's'],
    ['to', 'all'],
    ['mapValues', 'length'],
    ['to', 'lengths'],
  ),
  {
    name: 'several topics',
    steps: [
      ['stream', ['in', 'more', 'topics']],
      ['to', 'out'],
    ],
    input: [...records('in'), ...records('more')],
  },
  {
    name: 'the same topic twice',
    steps: [
      ['stream', 'in'],
      ['filter', 'even'],
      ['to', 'even'],
      ['stream', 'in'],
      ['filter', 'large'],
      ['to', 'large'],
    ],
    input: records('in'),
  },
  {
    name: 'merge',
    steps: [
      ['stream', 'left'],
      ['as', 'l'],
      ['stream', 'right'],
      ['merge', 'l'],
      ['to', 'out'],
    ],
    input: pairs,
  },
  {
    name: 'merge after a change of keys',
    steps: [
      ['stream', 'left'],
      ['selectKey', 'value'],
      ['as', 'l'],
      ['stream', 'right'],
      ['merge', 'l', { name: 'both' }],
      ['groupByKey'],
      ['count'],
      ['toStream'],
      ['to', 'out'],
    ],
    input: pairs,
  },
  simple(
    'split',
    ['split'],
    ['branch', 'even'],
    ['branch', 'large'],
    ['defaultBranch'],
    ['from', 'KSTREAM-BRANCH-00000000011'],
    ['to', 'even'],
    ['from', 'KSTREAM-BRANCH-00000000012'],
    ['mapValues', 'length'],
    ['to', 'large'],
    ['from', 'KSTREAM-BRANCH-00000000010'],
    ['to', 'rest'],
  ),
  simple(
    'split with names',
    ['split', { name: 'by-' }],
    ['branch', 'even', { name: 'even' }],
    ['branch', 'none', { name: 'none' }],
    ['noDefaultBranch'],
    ['from', 'by-even'],
    ['to', 'even'],
    ['from', 'by-none'],
    ['to', 'none'],
  ),
  written('repartition', ['repartition']),
  written('repartition with a name', ['selectKey', 'initial'], ['repartition', { name: 'by-initial' }], ['mapValues', 'length']),
];

const processors: Program[] = [
  written('process', ['process', 'copy']),
  written('process with a name', ['process', 'copy', { name: 'copier' }]),
  {
    name: 'process with a store',
    steps: [
      ['store', 'latest'],
      ['stream', 'in'],
      ['filter', 'has key'],
      ['process', 'latest', { stores: ['latest'] }],
      ['to', 'out'],
    ],
    input: records('in'),
  },
  {
    name: 'process, then count',
    steps: [['stream', 'in'], ['process', 'copy'], ['groupByKey'], ['count'], ['toStream'], ['to', 'out']],
    input: records('in'),
  },
  written('punctuate by stream time', ['process', 'stream time']),
  {
    name: 'punctuate by wall-clock time',
    steps: [
      ['stream', 'in'],
      ['process', 'wall-clock time'],
      ['to', 'out'],
    ],
    input: [
      ['advance', 5],
      ['in', 'a', 1, 7],
      ['advance', 5],
      ['advance', 1],
      ['advance', 100],
      ['in', 'a', 2, 8],
      ['advance', 9],
      ['advance', 10],
    ],
  },
];

const aggregations: Program[] = [
  changes('count', ['groupByKey'], ['count']),
  changes('count into a store', ['groupByKey'], ['count', { store: 'counts' }]),
  changes('count with serdes', ['groupByKey'], ['count', { materialized: true }]),
  changes('count with a name', ['groupByKey'], ['count', { name: 'counter' }]),
  changes('count with names', ['groupByKey'], ['count', { name: 'counter', store: 'counts' }]),
  changes('count by a new key', ['groupBy', 'parity'], ['count']),
  changes('count by a new key into a store', ['groupBy', 'parity'], ['count', { store: 'counts' }]),
  changes('count by a new key with a name', ['groupBy', 'parity', { name: 'by-parity' }], ['count']),
  changes('count by a key that can be null', ['groupBy', 'null if odd'], ['count']),
  changes('count after selectKey', ['selectKey', 'initial'], ['groupByKey'], ['count']),
  changes('count after mapValues', ['mapValues', 'length'], ['groupByKey'], ['count']),
  changes('reduce', ['groupByKey'], ['reduce', 'join']),
  changes('reduce into a store', ['groupByKey'], ['reduce', 'latest', { store: 'latest' }]),
  changes('reduce to null', ['groupByKey'], ['reduce', 'null if odd']),
  changes('aggregate', ['groupByKey'], ['aggregate', 'join']),
  changes('aggregate into a store', ['groupByKey'], ['aggregate', 'sum', { store: 'sums' }]),
  changes('aggregate with serdes', ['groupByKey'], ['aggregate', 'sum', { materialized: true }]),
  changes('aggregate to null', ['groupByKey'], ['aggregate', 'null if odd']),
  simple(
    'two aggregations of one group',
    ['groupBy', 'parity'],
    ['as', 'groups'],
    ['count'],
    ['toStream'],
    ['to', 'counts'],
    ['from', 'groups'],
    ['aggregate', 'join'],
    ['toStream'],
    ['to', 'lists'],
  ),
  simple(
    'two aggregations of one group with a name',
    ['groupBy', 'parity', { name: 'by-parity' }],
    ['as', 'groups'],
    ['count'],
    ['toStream'],
    ['to', 'counts'],
    ['from', 'groups'],
    ['aggregate', 'join'],
    ['toStream'],
    ['to', 'lists'],
  ),
];

const windows: Program[] = (
  [
    ['tumbling windows', { size: 10 }],
    ['tumbling windows with grace', { size: 10, grace: 35 }],
    ['hopping windows', { size: 20, advance: 5 }],
    ['hopping windows with grace', { size: 20, advance: 15, grace: 30 }],
    ['sliding windows', { difference: 10 }],
    ['sliding windows with grace', { difference: 30, grace: 200 }],
    ['sessions', { gap: 10 }],
    ['sessions with grace', { gap: 15, grace: 40 }],
    ['sessions with a long gap', { gap: 100, grace: 1000 }],
  ] as const
).flatMap(([name, options]) => [
  changes(`count in ${name}`, ['filter', 'has key'], ['groupByKey'], ['windowedBy', options], ['count']),
  changes(`reduce in ${name}`, ['groupByKey'], ['windowedBy', options], ['reduce', 'join']),
  changes(`aggregate in ${name}`, ['groupByKey'], ['windowedBy', options], ['aggregate', 'join', { store: 'windows' }]),
]);

const windowsAndMore: Program[] = [
  changes('count in windows into a store', ['groupByKey'], ['windowedBy', { size: 10 }], ['count', { store: 'counts' }]),
  changes('count in windows with serdes', ['groupByKey'], ['windowedBy', { size: 10 }], ['count', { materialized: true }]),
  changes('count in windows with a name', ['groupByKey'], ['windowedBy', { size: 10 }], ['count', { name: 'counter' }]),
  changes('count in windows by a new key', ['groupBy', 'parity'], ['windowedBy', { size: 50, grace: 10 }], ['count']),
  changes('filter a windowed table', ['groupByKey'], ['windowedBy', { size: 50 }], ['count'], ['filter', 'even']),
  changes('map a windowed table', ['groupByKey'], ['windowedBy', { size: 50 }], ['reduce', 'join'], ['mapValues', 'with key']),
  written('windows by another key', ['groupByKey'], ['windowedBy', { size: 50 }], ['count'], ['toStream'], ['selectKey', 'key']),
];

const tables: Program[] = [
  fromTable('table'),
  { name: 'table with a store', steps: [['table', 'in', { store: 'table' }], ['toStream'], ['to', 'out']], input: records('in') },
  { name: 'table with serdes', steps: [['table', 'in', { materialized: true }], ['toStream'], ['to', 'out']], input: records('in') },
  {
    name: 'table with a name',
    steps: [
      ['table', 'in', { name: 'users' }],
      ['toStream', { name: 'changes' }],
      ['to', 'out'],
    ],
    input: records('in'),
  },
  fromTable('filter a table', ['filter', 'even']),
  fromTable('filter a table into a store', ['filter', 'even', { store: 'even' }]),
  fromTable('filter a table with serdes', ['filter', 'even', { materialized: true }]),
  fromTable('filter a table twice', ['filter', 'even', { name: 'evens' }], ['filterNot', 'large']),
  {
    name: 'filter a stored table',
    steps: [['table', 'in', { store: 'table' }], ['filter', 'even'], ['toStream'], ['to', 'out']],
    input: records('in'),
  },
  fromTable('map a table', ['mapValues', 'with key']),
  fromTable('map a table into a store', ['mapValues', 'double', { store: 'doubles' }]),
  fromTable('map a table with serdes', ['mapValues', 'double', { materialized: true }]),
  fromTable('map a table to null', ['mapValues', 'null if odd']),
  {
    name: 'map a stored table',
    steps: [['table', 'in', { store: 'table' }], ['mapValues', 'double'], ['filter', 'large'], ['toStream'], ['to', 'out']],
    input: records('in'),
  },
  changes('toTable', ['toTable']),
  changes('toTable into a store', ['toTable', { store: 'table' }]),
  changes('toTable with names', ['toTable', { name: 'latest', store: 'table' }]),
  changes('toTable by a new key', ['filter', 'has key'], ['selectKey', 'initial'], ['toTable', { store: 'table' }]),
  changes('filter a count', ['groupByKey'], ['count'], ['filter', 'even']),
  changes('filter a count into a store', ['groupByKey'], ['count'], ['filter', 'even', { store: 'even' }]),
  fromTable('group a table and count', ['groupBy', 'parity'], ['count']),
  fromTable('group a table and count into a store', ['groupBy', 'parity'], ['count', { store: 'counts' }]),
  fromTable('group a table and count with a name', ['groupBy', 'parity'], ['count', { name: 'counter' }]),
  fromTable('group a table with a name', ['groupBy', 'parity', { name: 'by-parity' }], ['count']),
  fromTable('group a table and reduce', ['groupBy', 'parity'], ['reduce', 'join']),
  fromTable('group a table and aggregate', ['groupBy', 'parity'], ['aggregate', 'join']),
  fromTable('group a table and add up', ['groupBy', 'initial'], ['aggregate', 'sum', { store: 'sums' }]),
  fromTable('group a table by a key that can be null', ['groupBy', 'null if odd'], ['aggregate', 'join']),
  fromTable('group a filtered table', ['filter', 'large'], ['mapValues', 'double'], ['groupBy', 'parity'], ['aggregate', 'join']),
  changes('group a count', ['groupByKey'], ['count'], ['groupBy', 'parity'], ['count']),
];

const suppressions: Program[] = [
  changes('suppress until windows close', ['groupByKey'], ['windowedBy', { size: 10 }], ['count'], ['suppress']),
  changes(
    'suppress until windows with grace close',
    ['groupByKey'],
    ['windowedBy', { size: 10, grace: 20 }],
    ['reduce', 'join'],
    ['suppress', { name: 'final' }],
  ),
  changes('suppress until sessions close', ['groupByKey'], ['windowedBy', { gap: 10 }], ['count'], ['suppress']),
  changes('suppress a filtered windowed table', ['groupByKey'], ['windowedBy', { size: 20 }], ['count'], ['filter', 'even'], ['suppress']),
  changes('suppress for some time', ['groupByKey'], ['count'], ['suppress', { wait: 20 }]),
  changes('suppress for some time with a limit', ['groupByKey'], ['count'], ['suppress', { wait: 500, maxRecords: 2 }]),
  fromTable('suppress a table', ['suppress', { wait: 20 }], ['filter', 'even']),
  changes('suppress what is not windowed', ['groupByKey'], ['count'], ['suppress']),
];

const tableJoins: Program[] = (['join', 'leftJoin', 'outerJoin'] as const).flatMap((kind) => [
  both(`${kind} of tables`, 'table', 'table', [kind, 'other'], ['toStream']),
  both(`${kind} of tables into a store`, 'table', 'table', [kind, 'other', { store: 'joined' }], ['toStream']),
  both(`${kind} of tables, then a filter`, 'table', 'table', [kind, 'other'], ['filter', 'large'], ['toStream']),
  both(`${kind} of tables, then groups`, 'table', 'table', [kind, 'other'], ['groupBy', 'initial'], ['aggregate', 'join'], ['toStream']),
  both(`${kind} of mapped tables`, 'table', 'table', ['mapValues', 'double'], [kind, 'other'], ['mapValues', 'length'], ['toStream']),
]);

/** Values that are keys of the other table, in all orders, and rows that change their foreign key. */
const references: Input[] = [
  ['right', 'x', 'one', 0],
  ['left', 'a', 'x', 1],
  ['left', 'b', 'y', 2],
  ['right', 'y', 'two', 5],
  ['left', 'a', 'y', 4],
  ['right', 'y', 'three', 6],
  ['left', 'c', 'long key with more than sixteen bytes', 7],
  ['right', 'long key with more than sixteen bytes', 'four', 7],
  ['left', 'b', null, 8],
  ['left', 'b', 'x', 9],
  ['right', 'x', null, 10],
  ['left', 'a', 'x', 11],
  ['left', 'd', 'no', 12],
  ['left', 'd', 'odd', 13],
  ['left', 'd', 'even', 14],
  ['right', 'even', 'five', 15],
  ['left', 'd', null, 16],
  ['right', 'x', 'six', 3],
  ['left', null, 'x', 17],
  ['left', 'e', null, 18],
];

const foreignKeyJoins: Program[] = (['join', 'leftJoin'] as const).flatMap((kind) => [
  { ...both(`${kind} by foreign key`, 'table', 'table', [kind, 'other', 'value'], ['toStream']), input: references },
  {
    ...both(`${kind} by foreign key into a store`, 'table', 'table', [kind, 'other', 'value', { store: 'joined' }], ['toStream']),
    input: references,
  },
  {
    ...both(`${kind} by foreign key with a name`, 'table', 'table', [kind, 'other', 'value', { name: 'lookup' }], ['toStream']),
    input: references,
  },
  {
    ...both(`${kind} by a foreign key that can be null`, 'table', 'table', [kind, 'other', 'value if even'], ['toStream']),
    input: references,
  },
]);

const streamTableJoins: Program[] = (['join', 'leftJoin'] as const).flatMap((kind) => [
  both(`${kind} of a stream with a table`, 'stream', 'table', [kind, 'other']),
  both(`${kind} of a stream with a table with a name`, 'stream', 'table', [kind, 'other', { name: 'lookup' }]),
  both(`${kind} of a stream with a new key with a table`, 'stream', 'table', ['selectKey', 'initial'], [kind, 'other']),
  {
    name: `${kind} of a stream with a mapped table`,
    steps: [
      ['table', 'right'],
      ['mapValues', 'double'],
      ['filter', 'large'],
      ['as', 'other'],
      ['stream', 'left'],
      [kind, 'other'],
      ['to', 'out'],
    ],
    input: pairs,
  },
  {
    name: `${kind} of a stream with a global table`,
    steps: [
      ['globalTable', 'right'],
      ['as', 'other'],
      ['stream', 'left'],
      [kind, 'other', 'key'],
      ['to', 'out'],
    ],
    input: pairs,
  },
]);

const streamJoins: Program[] = (['join', 'leftJoin', 'outerJoin'] as const).flatMap((kind) => [
  both(`${kind} of streams`, 'stream', 'stream', [kind, 'other', { difference: 5 }]),
  both(`${kind} of streams with grace`, 'stream', 'stream', [kind, 'other', { difference: 3, grace: 40 }]),
  both(`${kind} of streams with what comes after`, 'stream', 'stream', [kind, 'other', { difference: 10, before: 0, grace: 5 }]),
  both(`${kind} of streams with names`, 'stream', 'stream', [kind, 'other', { difference: 5, name: 'pairs', store: 'pair' }]),
  both(`${kind} of streams with a new key`, 'stream', 'stream', ['selectKey', 'initial'], [kind, 'other', { difference: 10 }]),
]);

const cogrouped: Program[] = (
  [
    ['', {}],
    [' into a store', { store: 'groups' }],
    [' with a name', { name: 'all' }],
    [' in windows', { size: 20, grace: 30 }],
    [' in sliding windows', { difference: 10, grace: 30 }],
    [' in sessions', { gap: 10, grace: 30 }],
  ] as const
).map(([name, options]) => ({
  name: `cogroup${name}`,
  steps: [
    ['stream', 'right'],
    ['groupByKey'],
    ['as', 'one'],
    ['stream', 'left'],
    ['groupBy', 'initial'],
    ['as', 'two'],
    ['cogroup', 'one', 'join'],
    ['cogroup', 'two', 'join'],
    ['aggregate', 'join', options],
    ['toStream'],
    ['to', 'out'],
  ],
  input: pairs.filter(([, key]) => key !== null),
}));

const selfJoins: Program[] = (['join', 'leftJoin', 'outerJoin'] as const).map((kind) => ({
  name: `${kind} of a stream with itself, optimized`,
  steps: [
    ['stream', 'in'],
    ['as', 'other'],
    [kind, 'other', { difference: 10, before: 3, grace: 20 }],
    ['to', 'out'],
  ],
  input: records('in'),
  optimization: 'all',
}));

const combinations: Program[] = [
  {
    name: 'a stream joined with itself',
    steps: [
      ['stream', 'in'],
      ['as', 'other'],
      ['join', 'other', { difference: 5 }],
      ['to', 'out'],
    ],
    input: records('in'),
  },
  {
    name: 'a topic that is written and read',
    steps: [
      ['stream', 'in'],
      ['mapValues', 'length'],
      ['to', 'middle'],
      ['stream', 'middle'],
      ['groupByKey'],
      ['reduce', 'sum'],
      ['toStream'],
      ['to', 'out'],
    ],
    input: records('in'),
  },
  {
    name: 'a joined count',
    steps: [
      ['stream', 'right'],
      ['groupByKey'],
      ['count'],
      ['as', 'counts'],
      ['stream', 'left'],
      ['join', 'counts'],
      ['groupBy', 'value'],
      ['count'],
      ['toStream'],
      ['to', 'out'],
    ],
    input: pairs,
  },
  {
    name: 'two joins of one new key',
    steps: [
      ['table', 'right'],
      ['as', 'table'],
      ['stream', 'left'],
      ['selectKey', 'initial'],
      ['as', 'keyed'],
      ['join', 'table'],
      ['to', 'one'],
      ['from', 'keyed'],
      ['leftJoin', 'table'],
      ['to', 'two'],
    ],
    input: pairs,
  },
];

const versions = { store: 'versions', history: 1_000 };
const otherVersions = { store: 'other-versions', history: 1_000 };
const fromVersions = (name: string, ...steps: Step[]): Program => ({
  name,
  steps: [['table', 'in', versions], ...steps, ['toStream'], ['to', 'out']],
  input: records('in'),
});
const versioned: Program[] = [
  ...(['join', 'leftJoin'] as const).flatMap((kind) => [
    both(`${kind} of a stream with a versioned table`, 'stream', ['table', versions], [kind, 'other']),
    {
      ...both(
        `${kind} of a stream with a versioned table after a grace period`,
        'stream',
        ['table', versions],
        [kind, 'other', { gracePeriod: 5 }],
      ),
      // Java fails at a record without a key, which other left joins accept.
      input: pairs.filter(([, key]) => key !== null),
    },
    {
      ...both(
        `${kind} of versioned tables by foreign key`,
        ['table', otherVersions],
        ['table', versions],
        [kind, 'other', 'value'],
        ['toStream'],
      ),
      input: references,
    },
  ]),
  ...(['join', 'leftJoin', 'outerJoin'] as const).map((kind) =>
    both(`${kind} of versioned tables`, ['table', otherVersions], ['table', versions], [kind, 'other'], ['toStream']),
  ),
  both(
    'join of a stream with a filtered versioned table',
    'stream',
    ['table', versions, ['mapValues', 'double'], ['filter', 'large']],
    ['join', 'other'],
  ),
  fromVersions('a versioned table'),
  fromVersions('filter a versioned table', ['filter', 'even']),
  fromVersions('filter a versioned table into a store', ['filter', 'even', { store: 'even' }]),
  fromVersions('map a versioned table into a versioned store', ['mapValues', 'double', otherVersions]),
  fromVersions('group a versioned table and aggregate', ['groupBy', 'parity'], ['aggregate', 'join']),
  {
    name: 'a versioned table with a short history',
    steps: [['table', 'in', { store: 'versions', history: 20 }], ['toStream'], ['to', 'out']],
    input: records('in'),
  },
  changes('count into a versioned store', ['groupByKey'], ['count', versions]),
  changes('toTable into a versioned store', ['toTable', versions]),
].map((program) => ({ ...program, isOnDisk: true }));

const finalResults: Program[] = (
  [
    ['tumbling windows', { size: 10 }],
    ['tumbling windows with grace', { size: 10, grace: 35 }],
    ['hopping windows', { size: 20, advance: 5 }],
    ['sliding windows', { difference: 10 }],
    ['sliding windows with grace', { difference: 30, grace: 200 }],
    ['sessions', { gap: 10 }],
    ['sessions with grace', { gap: 15, grace: 40 }],
  ] as const
).map(([name, options]) => ({
  ...changes(`final results of ${name}`, ['groupByKey'], ['windowedBy', { ...options, final: true }], ['aggregate', 'join']),
  isOnDisk: true,
}));

const others: Program[] = [
  ...[
    ['orders', 'customers', 'addresses'],
    ['clicks', 'users', 'regions'],
    ['c', 'b', 'a'],
  ].map(([stream, one, other]): Program => ({
    name: `joins of ${stream} with two tables`,
    steps: [
      ['table', one!],
      ['as', 'one'],
      ['table', other!],
      ['as', 'other'],
      ['stream', stream!],
      ['join', 'one'],
      ['leftJoin', 'other'],
      ['to', 'out'],
    ],
    input: [one!, other!, stream!].flatMap(records),
  })),
  fromTable('transformValues', ['transformValues', 'with key']),
  fromTable('transformValues into a store', ['transformValues', 'with key', { store: 'transformed' }]),
  fromTable(
    'transformValues with a name, then groups',
    ['transformValues', 'length', { name: 'lengths' }],
    ['groupBy', 'parity'],
    ['count'],
  ),
  both('join of a stream with a transformed table', 'stream', ['table', {}, ['transformValues', 'with key']], ['leftJoin', 'other']),
  { ...changes('count in an unlimited window', ['groupByKey'], ['windowedBy', { start: 12 }], ['count']), isOnDisk: true },
];

const optimized: Program[] = [...tables.slice(0, 5), ...aggregations.slice(-3), ...tableJoins.slice(0, 2), ...combinations.slice(1)].map(
  (program) => ({
    ...program,
    name: `${program.name}, optimized`,
    optimization: 'all',
  }),
);

/**
 * Commits after every fifth record. The small cache is full before that. Then sliding windows and sessions can leave it in another order:
 * Java's stores in memory also count a search for neighbouring keys as their use.
 */
const cached = [
  ...aggregations,
  ...windows,
  ...windowsAndMore,
  ...tables,
  ...suppressions,
  ...tableJoins,
  ...foreignKeyJoins,
  ...streamTableJoins,
  ...cogrouped,
].flatMap((program) =>
  (/sliding|sessions/.test(program.name) ? [10_000_000] : [10_000_000, 400]).map((cacheMaxBytes): Program => {
    const input = program.input.flatMap((one, index): Input[] => (index % 5 === 4 ? [one, ['commit']] : [one]));
    // What is committed goes through repartition topics, and must be committed again.
    return {
      ...program,
      name: `${program.name}, with a cache of ${cacheMaxBytes} bytes`,
      cacheMaxBytes,
      input: [...input, ['commit'], ['commit'], ['commit']],
    };
  }),
);

export const programs: readonly Program[] = [
  ...stateless,
  ...processors,
  ...aggregations,
  ...windows,
  ...windowsAndMore,
  ...tables,
  ...suppressions,
  ...tableJoins,
  ...foreignKeyJoins,
  ...streamTableJoins,
  ...streamJoins,
  ...cogrouped,
  ...selfJoins,
  ...combinations,
  ...optimized,
  ...cached,
  ...versioned,
  ...finalResults,
  ...others,
];
