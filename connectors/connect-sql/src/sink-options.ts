/** The options of the sink, with the names of Confluent's JDBC connector. */
import type { OptionsOf } from '@millrace/connect';
import { Calendar } from './calendar.js';
import type { ConnectionTable } from './connection.js';

export const sinkOptions = {
  'table.name.format': {
    type: 'STRING',
    default: '${topic}',
    check: 'non-empty string',
    importance: 'HIGH',
    doc: 'The table, with `${topic}` or fields of an event such as `${source.table}`. In PostgreSQL, the last two names between dots are schema and table.',
  },
  'insert.mode': {
    type: 'STRING',
    default: 'upsert',
    check: '(case insensitive) [upsert, insert, update]',
    importance: 'HIGH',
    doc: '`upsert` replaces the row with the same key. `insert` adds a row for each record, and again after a failure. `update` changes only rows that exist.',
  },
  'pk.mode': {
    type: 'STRING',
    default: 'record_key',
    check: '(case insensitive) [record_key, record_value, kafka, none]',
    importance: 'HIGH',
    doc: 'The primary key: fields of the key, fields of the value, topic with partition and offset, or none.',
  },
  'pk.fields': {
    type: 'LIST',
    default: '',
    doc: 'The fields of the primary key. Default: all fields of the key, or of the value with `record_value`. A key that is a single value needs a name here.',
  },
  'keyless.pk.fields': {
    type: 'LIST',
    default: '',
    doc: 'With `record_key`, the primary key for the change events of tables without one, as `topic:field+field`. The first entry whose fields a row has applies.',
  },
  'keyless.skip.topics': {
    type: 'LIST',
    default: '',
    doc: 'Topics whose change events are left out while they have no key, or a null in it. The status of the task names them.',
  },
  'fields.whitelist': { type: 'LIST', default: '', doc: 'The fields of the value that are written besides the key. Default: all.' },
  'batch.size': { type: 'INT', default: 3000, check: '[0,...]', doc: 'The maximum number of rows in one statement.' },
  'delete.enabled': {
    type: 'BOOLEAN',
    default: true,
    hasAuto: true,
    doc: 'Whether a tombstone or a delete event deletes its row. It needs the key mode `record_key`, or any `record_*` mode in the Debezium class. In the classes of Millrace, `auto` deletes only with `record_key`, and `true` also with `record_value`, for a table that has or had no key. Without deletes, such a record is skipped, or is an error in the Confluent class.',
  },
  'auto.create': { type: 'BOOLEAN', default: true, doc: 'Whether missing tables are created.' },
  'auto.evolve': {
    type: 'BOOLEAN',
    default: true,
    doc: 'Whether missing columns are added, and columns are widened or lose NOT NULL after a migration.',
  },
  'auto.lengthen': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether a sink that evolves tables lengthens any `varchar` for a longer value in a change event. Otherwise it lengthens only the keys of tables that it has created.',
  },
  'rounding.enabled': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether a column that is narrower than its field may round numbers and times, and cut off trailing spaces. Otherwise such a value fails the task.',
  },
  'text.nul.replacement': {
    type: 'STRING',
    default: null,
    doc: 'Replaces U+0000 in strings, which PostgreSQL and SQLite refuse. It can be empty.',
  },
  'truncate.enabled': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    doc: 'Whether the event of a TRUNCATE deletes all rows. With `auto`, the event is an error with `delete.enabled=true` and `pk.mode=record_key`, and is skipped otherwise.',
  },
  'merge.enabled': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    doc: 'Whether several topics may write to one table. With `auto`, they may only if the name of the table is fixed.',
  },
  'offsets.table': {
    type: 'STRING',
    default: '',
    doc: 'A table in which the sink stores its offsets together with the rows, so that it writes no record twice.',
  },
  'quote.sql.identifiers': {
    type: 'STRING',
    default: 'always',
    check: '(case insensitive) [always, never]',
    doc: 'With `never`, a name means what it means without quotes: in PostgreSQL it is in lower case.',
  },
  'replace.null.with.default': { type: 'BOOLEAN', default: false, doc: 'Whether a null becomes the default of its schema.' },
  'string.output.value.column.name': {
    type: 'STRING',
    default: '',
    doc: 'The column for a value that is a string. If empty, that is an error.',
  },
  'db.timezone': { type: 'STRING', default: 'UTC', doc: "The time zone in which Kafka's times go into columns that have none." },
  'date.timezone': {
    type: 'STRING',
    default: 'UTC',
    check: '(case insensitive) [DB_TIMEZONE, UTC]',
    doc: "The time zone for Kafka's dates. West of Greenwich, `DB_TIMEZONE` gives the day before.",
  },
  'date.calendar.system': {
    type: 'STRING',
    default: 'PROLEPTIC_GREGORIAN',
    check: '(case insensitive) [LEGACY, PROLEPTIC_GREGORIAN]',
    doc: "With `LEGACY`, Kafka's dates and timestamps before October 1582 are in the Julian calendar.",
  },
  'timestamp.fields.list': { type: 'LIST', default: '', doc: 'Fields with numbers or text that are written as timestamps.' },
  'timestamp.precision.mode': {
    type: 'STRING',
    default: 'microseconds',
    check: '(case insensitive) [microseconds, nanoseconds]',
    doc: 'The unit of the numbers in `timestamp.fields.list`.',
  },
  'max.retries': {
    type: 'INT',
    default: 10,
    check: '[0,...]',
    doc: 'After a missing permission or a corrupt table, the sink retries for this many times `retry.backoff.ms`. Outages are retried without a limit.',
  },
  'retry.backoff.ms': {
    type: 'INT',
    default: 3000,
    check: '[0,...]',
    doc: 'Multiplied by `max.retries`, the time for which the sink retries.',
  },
} as const;

type SinkOptions = OptionsOf<ConnectionTable & typeof sinkOptions>;

/** What a task works with. Choices are in lower case. */
export interface SinkSettings extends SinkOptions {
  /** Whose names and types new tables get. */
  readonly flavor: 'millrace' | 'confluent' | 'debezium';
  /** The options that errors recommend. */
  readonly terms: Readonly<Record<'keyMode' | 'keyFields' | 'create' | 'evolve', string>>;
  /** Whether the user has set `delete.enabled=true`. Its default must not purge an archive with `pk.mode=record_value`. */
  readonly deletesByValue: boolean;
  readonly calendar: Calendar;
  readonly dateCalendar: Calendar;
  isWritten(topic: string, field: string): boolean;
}

export function settingsOf(options: SinkOptions, flavor: SinkSettings['flavor']): SinkSettings {
  const { 'fields.whitelist': fields, 'db.timezone': zone, 'date.calendar.system': system } = options;
  return {
    ...options,
    'insert.mode': options['insert.mode'].toLowerCase(),
    'pk.mode': options['pk.mode'].toLowerCase(),
    'quote.sql.identifiers': options['quote.sql.identifiers'].toLowerCase(),
    'timestamp.precision.mode': options['timestamp.precision.mode'].toLowerCase(),
    flavor,
    deletesByValue: false,
    terms: { keyMode: 'pk.mode', keyFields: 'pk.fields', create: 'auto.create=true', evolve: 'auto.evolve=true' },
    calendar: new Calendar(zone, system),
    dateCalendar: new Calendar(options['date.timezone'].toUpperCase() === 'UTC' ? 'UTC' : zone, system),
    isWritten: (_topic, field) => fields.length === 0 || fields.includes(field),
  };
}
