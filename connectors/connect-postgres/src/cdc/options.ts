/** The options of change data capture. Debezium's class name and ours take the same ones, with different defaults. */
import type { Config, OptionRow, OptionsOf, OptionTable } from '@millrace/connect';
import { captureOptions, choiceIn, copyingByDefault, inAnyCase, withSmallChoices } from '@millrace/connect-sql/internal';
import { connectionOptions, type ConnectionOptions } from '../connection.js';

/** The form of records: Debezium's, or a value of `record.format.version`. */
export type Format = 'debezium' | 1 | 2;

const postgresOptions = {
  'slot.name': {
    type: 'STRING',
    default: null,
    validate: (value: unknown): string | null =>
      value === null || /^[a-z0-9_]{1,63}$/.test(value as string) ? null : 'expected up to 63 small letters, digits and underscores',
    doc: 'The replication slot, created if it is missing. Each connector needs its own. Default: `millrace_<name of the connector>_<hash>`.',
  },
  'slot.failover': { type: 'BOOLEAN', default: false, doc: 'Lets standbys copy the slot, also one that exists. Needs PostgreSQL 17.' },
  'slot.max.retries': {
    type: 'INT',
    default: 0,
    check: '[0,...]',
    doc: 'How often the task waits for another reader to leave the slot before it fails.',
  },
  'slot.retry.delay.ms': { type: 'LONG', default: 10_000, check: '[0,...]', doc: 'How long each wait of `slot.max.retries` is.' },
  'slot.stream.params': {
    type: 'STRING',
    default: '',
    validate: (value: unknown): string | null =>
      /^(?:origin=(?:none|any))?$/.test(value as string) ? null : 'expected origin=none or origin=any',
    doc: '`origin=none` leaves out changes that the server got by replication. Needs PostgreSQL 16.',
  },
  'plugin.name': {
    type: 'STRING',
    default: 'pgoutput',
    check: '[pgoutput, decoderbufs, wal2json, wal2json_rds, wal2json_streaming, wal2json_rds_streaming]',
    doc: 'Changes are always read with `pgoutput`. With the other plugins, which know no publications, `publication.autocreate.mode=all_tables` means `filtered`.',
  },
  'publication.name': { type: 'STRING', default: 'millrace', check: 'non-empty string', doc: 'The publication, created if it is missing.' },
  'publication.autocreate.mode': {
    type: 'STRING',
    default: 'filtered',
    check: '[filtered, disabled, all_tables, no_tables]',
    doc: '`filtered`: adds the captured tables to the publication. `all_tables`, `no_tables`: creates a missing one with all tables or none. `disabled`: it must exist.',
  },
  'publish.via.partition.root': {
    type: 'BOOLEAN',
    default: true,
    doc: 'Whether the changes of partitions go to the topic of their partitioned table.',
  },
  'replica.identity.autoset.values': {
    type: 'STRING',
    default: '',
    doc: 'Sets the replica identity of captured tables, by pattern: `public.a:FULL,public.b:INDEX b_key`.',
  },
  'offset.mismatch.strategy': {
    type: 'STRING',
    default: 'trust_offset',
    check: '[trust_offset, no_validation, trust_slot, trust_greater_lsn]',
    doc: 'If the slot is ahead of the offset, `trust_slot` and `trust_greater_lsn` skip the changes between them. The other values fail the task.',
  },
  'lsn.flush.mode': {
    type: 'STRING',
    default: 'connector',
    fallback: (config: Config): string | undefined => (choiceIn(config, 'flush.lsn.source') === 'false' ? 'manual' : undefined),
    check: '[connector, connector_and_driver, manual]',
    doc: '`manual`: the connector never advances the slot.',
  },
  'status.update.interval.ms': {
    type: 'INT',
    default: 5_000,
    check: '[1,...]',
    doc: 'How often the task confirms its stored offset to the server and looks for new tables.',
  },
  'database.query.timeout.ms': {
    type: 'INT',
    default: 600_000,
    check: '[0,...]',
    doc: 'The time limit of queries outside snapshots. 0: none.',
  },
  'snapshot.locking.mode': {
    type: 'STRING',
    default: 'none',
    check: '[none, shared]',
    doc: '`shared`: a snapshot blocks changes to the definitions of all its tables from its start.',
  },
  'money.fraction.digits': {
    type: 'SHORT',
    default: null,
    hasAuto: true,
    validate: (value: unknown): string | null => (Number(value) < 0 ? 'expected at least 0' : null),
    doc: 'The scale of `money`. With `auto`, that of the locale of the server.',
  },
  'time.precision.mode': {
    type: 'STRING',
    default: 'adaptive',
    check: '[adaptive, adaptive_time_microseconds, connect, isostring, microseconds, nanoseconds]',
    doc: "The form of times without a zone. `adaptive`: milliseconds or microseconds, as the column needs. `connect`: Kafka's types, in milliseconds.",
  },
  'interval.handling.mode': {
    type: 'STRING',
    default: 'text',
    check: '[text, numeric, string]',
    doc: 'The form of `interval`. `numeric` is microseconds, with months of average length.',
  },
  'hstore.handling.mode': { type: 'STRING', default: 'text', check: '[text, json, map]', doc: 'The form of `hstore`.' },
  'include.unknown.datatypes': {
    type: 'BOOLEAN',
    default: true,
    doc: 'Whether records have the columns of types that Debezium does not map, such as composite types.',
  },
  'column.text.list': {
    type: 'LIST',
    default: '',
    doc: "Patterns for columns whose values are PostgreSQL's text, as `schema.table.column`. That keeps arrays with several dimensions, and NaN in a decimal.",
  },
  'extended.headers.enabled': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Adds the headers `__debezium.context.*`, which name the connector.',
  },
  'message.prefix.include.list': {
    type: 'LIST',
    default: '',
    doc: 'Patterns for the prefixes of `pg_logical_emit_message` that go to `<topic.prefix>.message`. Default: none.',
  },
  'message.prefix.exclude.list': { type: 'LIST', default: '', doc: 'Patterns for the prefixes of messages to leave out.' },
  'post.processors': {
    type: 'LIST',
    default: '',
    doc: "Names for instances of Debezium's `ReselectColumnsPostProcessor`, which reads unchanged large values from the table.",
  },
} as const;

export type CdcOptions = ConnectionOptions &
  OptionsOf<typeof captureOptions> &
  OptionsOf<typeof postgresOptions> & { readonly 'record.format.version'?: number | null };

const shared: OptionTable = {
  ...connectionOptions,
  ...captureOptions,
  ...postgresOptions,
  'snapshot.mode': {
    ...captureOptions['snapshot.mode'],
    check: captureOptions['snapshot.mode'].check.replace(']', ', exported]'),
    doc: `${captureOptions['snapshot.mode'].doc} Debezium 1's \`exported\` means \`initial\`.`,
  },
};

export const ownOptions: OptionTable = {
  ...copyingByDefault(shared),
  'record.format.version': {
    type: 'INT',
    default: null,
    hasAuto: true,
    validate: (value) => (value === null || value === 1 || value === 2 ? null : 'expected 1 or 2'),
    doc: 'With 1, `money` and arrays of uncommon types are the text of PostgreSQL, and the key is the replica identity. `auto` is the version of the stored offset, or 2.',
  },
};

const differences: Readonly<Record<string, Partial<OptionRow>>> = {
  'slot.name': { default: 'debezium', doc: 'The replication slot, created if it is missing. Each connector needs its own.' },
  'slot.max.retries': { default: 6 },
  'plugin.name': { default: 'decoderbufs' },
  'publication.name': { default: 'dbz_publication' },
  'publication.autocreate.mode': {
    hasAuto: true,
    doc: `${postgresOptions['publication.autocreate.mode'].doc} \`auto\` is \`filtered\`, with the default name \`millrace_<slot>\`. With \`pgoutput\`, it leaves a publication unchanged that others have created.`,
  },
  'publish.via.partition.root': { default: false },
  'status.update.interval.ms': { default: 10_000 },
  'money.fraction.digits': { default: 2, hasAuto: false, doc: 'The scale of `money`.' },
  'interval.handling.mode': { default: 'numeric', check: '[numeric, string]' },
  'hstore.handling.mode': { default: 'json', check: '[json, map]' },
  'include.unknown.datatypes': { default: false },
  'extended.headers.enabled': { default: true },
  'message.prefix.include.list': {
    doc: 'Patterns for the prefixes of `pg_logical_emit_message` that go to `<topic.prefix>.message`. Default: all.',
  },
};

export const debeziumOptions: OptionTable = Object.fromEntries(
  Object.entries(shared).map(([name, row]) => [name, inAnyCase({ ...row, ...differences[name] })]),
);

/** Gives the parsed options of either table their types, and writes choices in small letters. */
export function normalized(options: OptionsOf<OptionTable>): CdcOptions {
  return withSmallChoices(shared, options) as CdcOptions;
}
