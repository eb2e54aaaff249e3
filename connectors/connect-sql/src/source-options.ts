/** The options of the source, with the names of Confluent's JDBC connector. */
import type { OptionsOf } from '@millrace/connect';
import type { queryChangeOption } from '@millrace/connect/internal';
import type { ConnectionTable } from './connection.js';

export const sourceOptions = {
  mode: {
    type: 'STRING',
    check: '[bulk, incrementing, timestamp, timestamp+incrementing]',
    importance: 'HIGH',
    doc: 'Which rows a poll reads: all, those with a higher ID, those with a later timestamp, or by timestamp and then ID.',
  },
  'topic.prefix': {
    type: 'STRING',
    default: '',
    importance: 'HIGH',
    doc: 'The prefix that is added to a table name to form its topic. With `query`, it is the whole topic name.',
  },
  'table.whitelist': {
    type: 'LIST',
    default: '',
    importance: 'HIGH',
    doc: 'The tables to read, as `table` or `schema.table`. They are divided among the tasks. Default: all, in one task.',
  },
  'table.blacklist': { type: 'LIST', default: '', doc: 'Tables to leave out.' },
  'table.include.list': { type: 'LIST', default: '', doc: 'Patterns that `schema.table` must match.' },
  'table.exclude.list': { type: 'LIST', default: '', doc: 'Patterns that `schema.table` must not match.' },
  'table.types': {
    type: 'LIST',
    default: 'TABLE',
    check: '(case insensitive) [TABLE, VIEW, PARTITIONED TABLE, MATERIALIZED VIEW]',
    doc: 'Whether tables, views or both are read. `PARTITIONED TABLE` means the same as `TABLE`, and `MATERIALIZED VIEW` the same as `VIEW`.',
  },
  'schema.pattern': { type: 'STRING', default: '%', doc: 'The schemas whose tables are read, as a pattern of LIKE.' },
  'catalog.pattern': {
    type: 'STRING',
    default: '',
    doc: 'The databases whose tables are read, as a pattern of LIKE. Default: that of the URL.',
  },
  query: {
    type: 'STRING',
    default: '',
    doc: 'A SELECT to read instead of tables. It can have its own WHERE. A change after its first FROM needs new offsets, or `query.change.keeps.offset`.',
  },
  'query.masked': { type: 'PASSWORD', default: '', doc: 'The same as `query`, but hidden like a password.' },
  'query.suffix': {
    type: 'STRING',
    default: '',
    doc: 'SQL for the end of each query. A LIMIT counts only with `mode=bulk`: the other modes read all new rows in batches.',
  },
  'query.retry.attempts': {
    type: 'INT',
    default: -1,
    check: '[-1,...]',
    doc: 'How many times a failed query of a table is retried before the task fails. -1: no limit.',
  },
  'incrementing.column.mapping': {
    type: 'LIST',
    default: '',
    doc: 'The ID of each table, as `pattern:column`. Patterns match `schema.table`.',
  },
  'timestamp.columns.mapping': { type: 'LIST', default: '', doc: 'The timestamps of each table, as `pattern:[column|column]`.' },
  'incrementing.column.name': {
    type: 'STRING',
    default: '',
    doc: 'A unique column of whole numbers that grow with each new row. Default: the primary key, if it has one column.',
  },
  'timestamp.column.name': {
    type: 'LIST',
    default: '',
    doc: 'The column with the time of the last change. Of several columns, the first that is not NULL counts.',
  },
  'timestamp.initial': {
    type: 'LONG',
    default: null,
    doc: 'Where to start without an offset, in milliseconds since the epoch. -1 is now. Default: at the oldest row.',
  },
  'timestamp.delay.interval.ms': {
    type: 'LONG',
    default: 0,
    check: '[0,...]',
    doc: 'Above 0, the source waits this long before it reads a row, and does not wait for open transactions. It misses the rows of longer ones.',
  },
  'db.timezone': {
    type: 'STRING',
    default: 'UTC',
    doc: 'The time zone of columns that have none. With `timestamp.granularity=debezium`, values are not converted.',
  },
  'timestamp.granularity': {
    type: 'STRING',
    default: 'debezium',
    check:
      '(case insensitive) [debezium, connect_logical, micros_long, micros_string, micros_iso_datetime_string, nanos_long, nanos_string, nanos_iso_datetime_string]',
    doc: "The form of timestamps: Debezium's schemas, Kafka's Timestamp, a number or text. All but the first give dates and times Kafka's types.",
  },
  'date.calendar.system': {
    type: 'STRING',
    default: 'PROLEPTIC_GREGORIAN',
    check: '(case insensitive) [LEGACY, PROLEPTIC_GREGORIAN]',
    doc: "With `LEGACY`, Kafka's dates and timestamps before October 1582 are in the Julian calendar.",
  },
  'validate.non.null': {
    type: 'BOOLEAN',
    default: true,
    doc: 'Whether a task fails at startup if a row has no ID or no timestamp. Such rows are never read.',
  },
  'column.optional': {
    type: 'BOOLEAN',
    default: false,
    doc: "Makes `NOT NULL` columns optional under Confluent's class name too, so that schemas stay compatible when columns are added.",
  },
  'numeric.mapping': {
    type: 'STRING',
    default: 'none',
    check: '(case insensitive) [none, precision_only, best_fit, best_fit_eager_double]',
    doc: 'Which decimals become plain numbers: none, whole ones of up to 18 digits, all of up to 18 digits, or also longer ones with a fraction.',
  },
  'numeric.precision.mapping': { type: 'BOOLEAN', default: false, doc: 'The older form of `numeric.mapping=precision_only`.' },
  'poll.interval.ms': { type: 'INT', default: 5000, check: '[1,...]', doc: 'The wait after all new rows are read.' },
  'table.poll.interval.ms': { type: 'LONG', default: 60_000, check: '[0,...]', doc: 'How often the source looks for new tables.' },
  'batch.max.rows': { type: 'INT', default: 1000, check: '[1,...]', doc: 'The maximum number of rows that are fetched at once.' },
  'connection.backoff.ms': {
    type: 'INT',
    default: 10_000,
    check: '[1,...]',
    doc: 'The longest wait between attempts while the database is not available.',
  },
} as const;

export type SourceOptions = OptionsOf<ConnectionTable & typeof sourceOptions & typeof queryChangeOption>;

export interface SourceSettings extends SourceOptions {
  /** Whether records and offsets are those of Confluent's source. */
  readonly isJdbc: boolean;
  /** Whether a value that its schema cannot hold may become null. */
  readonly allowsNullForInvalid: boolean;
}
