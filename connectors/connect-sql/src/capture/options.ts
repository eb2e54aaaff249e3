/** Debezium's options that mean the same for every database. Nothing in this folder depends on one database. */
import type { Config, OptionRow, OptionsOf, OptionTable } from '@millrace/connect';
import { isAuto } from '@millrace/connect/internal';

type Text = string | undefined;

/** Returns a choice in small letters. */
export function choiceIn(config: Config, name: string): Text {
  return config[name]?.trim().toLowerCase();
}

/** Such a config gets Debezium 1's defaults for names, so that its schemas stay compatible with the registered ones. */
function isDebezium1(config: Config): boolean {
  return config['topic.prefix'] === undefined && config['database.server.name'] !== undefined;
}

function sanitizesFields(config: Config): boolean {
  const given = choiceIn(config, 'sanitize.field.names');
  if (given !== undefined) return given === 'true';
  return isDebezium1(config) && ['key.converter', 'value.converter'].some((name) => config[name]?.trim().endsWith('AvroConverter'));
}

function keepsCopiesEqual(config: Config): boolean {
  return choiceIn(config, 'keep.copies.equal') === 'true';
}

/** A source that sends existing rows also sends them again, unless the user has ruled that out. */
function sendsRowsAgain(config: Config): boolean {
  if (routesOutbox(config) || /^(?:no_data|never|schema_only)$/.test(choiceIn(config, 'snapshot.mode') ?? '')) return false;
  const repeats = isAuto(config['snapshot.altered.tables']) ? 'snapshot.added.tables' : 'snapshot.altered.tables';
  return choiceIn(config, repeats) !== 'false';
}

/** The options of a class of Millrace, in which the copy mode is the default. */
export function copyingByDefault(table: OptionTable): OptionTable {
  const decided = (config: Config): Config =>
    isAuto(config['keep.copies.equal']) ? { ...config, 'keep.copies.equal': String(sendsRowsAgain(config)) } : config;
  const mode: OptionRow = {
    ...captureOptions['keep.copies.equal'],
    hasAuto: true,
    fallback: (config) => config['keep.copies.equal'],
    doc: `${captureOptions['keep.copies.equal'].doc} \`auto\` is \`true\`, unless \`snapshot.mode\` is \`no_data\` or \`never\`, \`snapshot.altered.tables\` or \`snapshot.added.tables\` is \`false\`, or the connector has \`EventRouter\`.`,
  };
  return Object.fromEntries(
    Object.entries<OptionRow>({ ...table, 'keep.copies.equal': mode }).map(([name, row]) => [
      name,
      { ...row, fallback: (config: Config): Text => row.fallback?.(decided(config)) },
    ]),
  );
}

/** Each row of an outbox is an event, which must not be sent again. */
export function routesOutbox(config: Config): boolean {
  return eventRoutersOf(config).length > 0;
}

/** A router with a predicate can let the records of other tables pass, and consumers may keep copies of those. */
export function routesOnlyOutbox(config: Config): boolean {
  return eventRoutersOf(config).some((prefix) => !config[`${prefix}.predicate`]?.trim());
}

function eventRoutersOf(config: Config): string[] {
  const prefixes = (config['transforms'] ?? '').split(',').map((alias) => `transforms.${alias.trim()}`);
  return prefixes.filter((prefix) => config[`${prefix}.type`]?.trim().endsWith('EventRouter'));
}

function wantsTruncates(config: Config): boolean {
  return choiceIn(config, 'truncate.handling.mode') === 'include' || keepsCopiesEqual(config);
}

export const captureOptions = {
  'topic.prefix': {
    type: 'STRING',
    fallback: (config: Config): Text => config['database.server.name'],
    check: 'non-empty string',
    importance: 'HIGH',
    doc: 'The topics are `<prefix>.<schema>.<table>`. Must not change later.',
  },
  'topic.delimiter': { type: 'STRING', default: '.', doc: 'The delimiter between the parts of a topic name.' },
  'schema.include.list': { type: 'LIST', default: '', doc: 'Patterns for the schemas to capture. Default: all schemas.' },
  'schema.exclude.list': { type: 'LIST', default: '', doc: 'Patterns for schemas to leave out.' },
  'table.include.list': {
    type: 'LIST',
    default: '',
    importance: 'HIGH',
    doc: 'Patterns for the tables to capture, as `schema.table`. Default: all tables.',
  },
  'table.exclude.list': { type: 'LIST', default: '', doc: 'Patterns for tables to leave out.' },
  'column.include.list': {
    type: 'LIST',
    default: '',
    doc: 'Patterns for the columns in values, as `schema.table.column`. Default: all columns.',
  },
  'column.exclude.list': { type: 'LIST', default: '', doc: 'Patterns for columns to leave out of values. Keys keep their columns.' },
  'column.optional': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Makes all columns in values optional and without a default, so that schemas stay compatible when columns are added, renamed or dropped.',
  },
  'column.propagate.source.type': { type: 'LIST', default: '', doc: 'Patterns for columns whose schemas name their type in the database.' },
  'datatype.propagate.source.type': {
    type: 'LIST',
    default: '',
    doc: 'Like `column.propagate.source.type`, but by type, as `schema.table.type`.',
  },
  'message.key.columns': { type: 'STRING', default: '', doc: 'Other keys than the primary keys, as patterns: `public.a:x,y;public.b:z`.' },
  'tombstones.on.delete': { type: 'BOOLEAN', default: true, doc: 'Whether a tombstone follows each delete.' },
  'skipped.operations': {
    type: 'LIST',
    default: 't',
    hasAuto: true,
    fallback: (config: Config): Text => (wantsTruncates(config) ? 'none' : undefined),
    doc: 'Operations to leave out: `c` (insert), `u` (update), `d` (delete), `t` (truncate), or `none`. `auto` is `t`, or `none` in the copy mode.',
  },
  'keep.copies.equal': {
    type: 'BOOLEAN',
    default: false,
    doc: 'The copy mode. After a change that the log lacks, the task sends all rows of the table again, after a truncate event if the table or its key was replaced. It changes the defaults of `snapshot.altered.tables`, `ordered.partitions`, `skipped.operations` and `event.converting.failure.handling.mode`.',
  },
  'truncate.rewritten.tables': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    doc: 'Whether the copy mode sends a truncate event when keys may be gone: after the loss of a partition, a conversion of the key, or a gap in the log. With `auto`, a note asks for the decision while changes go on, and a gap fails the task. `false` also leaves out the event for a replaced table.',
  },
  'ordered.partitions': {
    type: 'BOOLEAN',
    default: false,
    hasAuto: true,
    fallback: (config: Config): Text => (keepsCopiesEqual(config) ? 'true' : undefined),
    doc: 'Keeps the order that a copy needs in topics with several partitions: keys are partitioned by their values, records without a key go to partition 0, and truncate events to every partition. `auto` follows `keep.copies.equal`, but a connector with a stored offset keeps the partitions of its keys.',
  },
  'skip.messages.without.change': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Leaves out updates that change no captured column, if the database logs whole old rows.',
  },
  'schema.name.adjustment.mode': {
    type: 'STRING',
    default: 'none',
    check: '[none, avro, avro_unicode]',
    fallback: (config: Config): Text => (isDebezium1(config) ? 'avro' : undefined),
    doc: 'Replaces characters that Avro forbids in schema names with `_` or `_uXXXX`. The default is `avro` if `database.server.name` is set instead of `topic.prefix`.',
  },
  'field.name.adjustment.mode': {
    type: 'STRING',
    default: 'none',
    check: '[none, avro, avro_unicode]',
    fallback: (config: Config): Text => (sanitizesFields(config) ? 'avro' : undefined),
    doc: 'The same for field names. The default is `avro` only if such a connector also sets `AvroConverter`, or with `sanitize.field.names=true`.',
  },
  'unavailable.value.placeholder': {
    type: 'STRING',
    default: '__debezium_unavailable_value',
    check: 'non-empty string',
    fallback: (config: Config): Text => config['toasted.value.placeholder'],
    doc: 'Stands for a large value that an update did not change. Text, or `hex:` and bytes.',
  },
  'event.converting.failure.handling.mode': {
    type: 'STRING',
    default: 'warn',
    hasAuto: true,
    fallback: (config: Config): Text => (keepsCopiesEqual(config) ? 'fail' : undefined),
    check: '[fail, warn, skip]',
    doc: 'For a value that its schema cannot hold, such as NaN in a decimal: fail, or write a substitute with or without a warning. `auto` is `warn`, or `fail` in the copy mode.',
  },
  'provide.transaction.metadata': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Writes the begin and end of each transaction to a topic, and numbers its changes.',
  },
  'topic.transaction': { type: 'STRING', default: 'transaction', doc: 'The name of that topic after the prefix.' },
  'transaction.topic': {
    type: 'STRING',
    default: null,
    doc: 'The whole name of that topic, as in Debezium 1. `${database.server.name}` stands for the prefix.',
  },
  'heartbeat.interval.ms': {
    type: 'INT',
    default: 0,
    check: '[0,...]',
    doc: 'How often a heartbeat is written. 0: never. Offsets advance without heartbeats too.',
  },
  'heartbeat.action.query': { type: 'STRING', default: null, doc: 'A statement that runs with each heartbeat.' },
  'topic.heartbeat.prefix': {
    type: 'STRING',
    default: '__debezium-heartbeat',
    fallback: (config: Config): Text => config['heartbeat.topics.prefix'],
    doc: 'Heartbeats go to `<this>.<topic.prefix>`.',
  },
  'topic.heartbeat.name': { type: 'STRING', default: null, doc: 'Another topic for heartbeats.' },
  'snapshot.mode': {
    type: 'STRING',
    default: 'initial',
    check: '[initial, no_data, never, always, initial_only, when_needed]',
    doc: 'When all rows are read. `initial`: at the first start. `no_data`, `never`: not at all. `always`: at each start. `initial_only`: once, and no changes follow. `when_needed`: also after a gap in the log.',
  },
  'snapshot.added.tables': {
    type: 'BOOLEAN',
    default: true,
    doc: 'Reads the rows of tables that join the capture later. Debezium needs a signal for that.',
  },
  'snapshot.altered.tables': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    fallback: (config: Config): Text =>
      keepsCopiesEqual(config) && !routesOutbox(config) ? (config['snapshot.added.tables'] ?? 'true') : undefined,
    doc: 'Whether all rows of a table are sent again after DDL has changed its values. With `auto`, a note names the table instead, which `false` removes. In the copy mode, `auto` means `true` unless the connector has `EventRouter`.',
  },
  'snapshot.include.collection.list': {
    type: 'LIST',
    default: '',
    doc: 'Patterns for the tables whose rows are read without a signal. Default: all captured tables.',
  },
  'snapshot.select.statement.overrides': { type: 'LIST', default: '', doc: 'Tables whose snapshot has its own query, as `schema.table`.' },
  'snapshot.delay.ms': { type: 'LONG', default: 0, check: '[0,...]', doc: 'A pause before each snapshot.' },
  'streaming.delay.ms': { type: 'LONG', default: 0, check: '[0,...]', doc: 'A pause after each snapshot.' },
  'signal.data.collection': {
    type: 'STRING',
    default: null,
    doc: 'The table for signals, as `schema.table`. Its first three columns are ID, type and data.',
  },
  'signal.enabled.channels': {
    type: 'LIST',
    default: 'source',
    // In Debezium 1, the topic alone turns its channel on.
    fallback: (config: Config): Text => (isDebezium1(config) && config['signal.kafka.topic'] ? 'source,kafka' : undefined),
    doc: 'Where signals come from: `source` (the signal table), `kafka` (the signal topic), or both.',
  },
  'signal.kafka.topic': { type: 'STRING', default: null, doc: 'The signal topic. Default: `<topic.prefix>-signal`.' },
  'signal.kafka.bootstrap.servers': { type: 'STRING', default: null, doc: 'The brokers that have the signal topic.' },
  'signal.kafka.groupId': {
    type: 'STRING',
    default: 'kafka-signal',
    doc: "The consumer group at whose committed offsets a new connector starts, so that it does not repeat Debezium's signals.",
  },
  'incremental.snapshot.chunk.size': {
    type: 'INT',
    default: 1024,
    check: '[1,...]',
    doc: 'The maximum number of rows that an incremental snapshot reads at once.',
  },
  'snapshot.lock.timeout.ms': {
    type: 'LONG',
    default: 10_000,
    check: '[0,...]',
    doc: 'How long the task waits for a lock before it connects again.',
  },
  'decimal.handling.mode': {
    type: 'STRING',
    default: 'precise',
    check: '[precise, double, string]',
    doc: 'How decimal columns are represented: as Connect decimals, floating-point numbers or text.',
  },
  'binary.handling.mode': {
    type: 'STRING',
    default: 'bytes',
    check: '[bytes, base64, base64-url-safe, hex]',
    doc: 'The form of binary columns.',
  },
  'max.batch.size': { type: 'INT', default: 2048, check: '[1,...]', doc: 'The maximum number of rows or changes per batch.' },
  'max.queue.size': {
    type: 'INT',
    default: 8192,
    check: '[1,...]',
    doc: 'Reading pauses when this many rows or changes wait for the worker.',
  },
  'max.queue.size.in.bytes': { type: 'LONG', default: 0, check: '[0,...]', doc: 'The same in bytes. 0: 16 MiB.' },
  'errors.max.retries': {
    type: 'INT',
    default: -1,
    check: '[-1,...]',
    doc: 'The maximum number of consecutive reconnects before the task fails. -1: no limit.',
  },
} as const;

export type CaptureOptions = Omit<OptionsOf<typeof captureOptions>, `schema.${string}.list` | 'max.queue.size'>;
