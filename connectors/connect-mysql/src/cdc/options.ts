/** The options of change data capture. Debezium's class names and ours take the same ones, with different defaults. */
import { crc32 } from 'node:zlib';
import type { Config, OptionRow, OptionsOf, OptionTable } from '@millrace/connect';
import {
  captureOptions,
  choiceIn,
  copyingByDefault,
  inAnyCase,
  withSmallChoices,
  type CaptureOptions,
} from '@millrace/connect-sql/internal';

const connectionOptions = {
  'database.hostname': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The host of the server.' },
  'database.port': { type: 'INT', default: 3306, check: '[1,...,65535]', importance: 'HIGH', doc: 'Its port.' },
  'database.user': {
    type: 'STRING',
    check: 'non-empty string',
    importance: 'HIGH',
    doc: 'The user. It needs SELECT, REPLICATION SLAVE and REPLICATION CLIENT, and with MySQL also RELOAD or LOCK TABLES.',
  },
  'database.password': { type: 'PASSWORD', default: null, importance: 'HIGH', doc: 'Its password.' },
  'database.server.id': {
    type: 'LONG',
    check: '[1,...,4294967295]',
    importance: 'HIGH',
    doc: 'The ID under which the connector reads the log. No server, replica or other connector may have it.',
  },
  'database.ssl.mode': {
    type: 'STRING',
    default: 'preferred',
    check: '[disabled, preferred, required, verify_ca, verify_identity, disable, trust, verify-ca, verify-full]',
    doc: 'Whether connections use TLS, and what they check. The last four are the names that MariaDB uses.',
  },
  'database.ssl.truststore': { type: 'STRING', default: null, doc: 'A JKS, PKCS12 or PEM file with the trusted certificates.' },
  'database.ssl.truststore.password': { type: 'PASSWORD', default: null, doc: 'Its password.' },
  'database.ssl.keystore': { type: 'STRING', default: null, doc: 'A JKS, PKCS12 or PEM file with the key of the client.' },
  'database.ssl.keystore.password': { type: 'PASSWORD', default: null, doc: 'Its password.' },
  'database.initial.statements': {
    type: 'STRING',
    default: null,
    doc: 'Statements for each new connection, with `;` between them. `;;` is a semicolon.',
  },
  'database.query.timeout.ms': {
    type: 'INT',
    default: 600_000,
    check: '[0,...]',
    doc: 'How long the server may be silent in a query outside snapshots. 0: no limit.',
  },
  'connect.timeout.ms': { type: 'INT', default: 30_000, check: '[0,...]', doc: 'How long the server may be silent during authentication.' },
  'connect.keep.alive.interval.ms': {
    type: 'LONG',
    default: 60_000,
    check: '[100,...,2147483647]',
    doc: 'The task connects again if the log has brought neither an event nor a heartbeat for this time.',
  },
} as const;

const mysqlOptions = {
  'database.include.list': { type: 'LIST', default: '', importance: 'HIGH', doc: 'Patterns for the databases to capture. Default: all.' },
  'database.exclude.list': { type: 'LIST', default: '', doc: 'Patterns for databases to leave out.' },
  'table.ignore.builtin': { type: 'BOOLEAN', default: true, doc: 'Leaves out the databases `mysql` and `sys`.' },
  'schema.history.internal.kafka.bootstrap.servers': {
    type: 'STRING',
    check: 'non-empty string',
    importance: 'HIGH',
    doc: 'The brokers that keep the history of the definitions of tables.',
  },
  'schema.history.internal.kafka.topic': {
    type: 'STRING',
    check: 'non-empty string',
    importance: 'HIGH',
    doc: 'The topic of the history, created if it is missing. Each connector needs its own, with one partition and no limit of retention.',
  },
  'schema.history.internal.store.only.captured.tables.ddl': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Keeps other tables out of the history and the records of schema changes.',
  },
  'schema.history.internal.store.only.captured.databases.ddl': { type: 'BOOLEAN', default: false, doc: 'The same for other databases.' },
  'schema.history.internal.skip.unparseable.ddl': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Has no effect: after a statement that cannot be parsed, the task always takes the definition from the server.',
  },
  'include.schema.changes': {
    type: 'BOOLEAN',
    default: true,
    doc: 'Writes changes of tables and databases to the topic `<topic.prefix>`.',
  },
  'include.query': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Puts the statement of a change into `source.query`, if the server logs it. It can show columns that are masked or excluded.',
  },
  'inconsistent.schema.handling.mode': {
    type: 'STRING',
    default: 'fail',
    check: '[fail, warn, skip, ignore]',
    doc: 'For rows of a table whose definition is unknown or does not fit the log.',
  },
  'event.processing.failure.handling.mode': {
    type: 'STRING',
    default: 'fail',
    check: '[fail, warn, skip, ignore]',
    doc: 'For changes that the log does not show as whole rows, and for an XA transaction whose rows the server has purged.',
  },
  'snapshot.mode': {
    type: 'STRING',
    default: 'initial',
    check: '[initial, no_data, schema_only, always, initial_only, when_needed, recovery, schema_only_recovery]',
    doc: 'When all rows are read. `initial`: at the first start. `no_data`: never. `always`: at each start. `initial_only`: once, and no changes follow. `when_needed`: also after a gap in the log. `recovery`: never, and a lost history is rebuilt from the current table definitions. `exactly.once.support=required` needs `no_data` or `recovery`.',
  },
  'snapshot.locking.mode': {
    type: 'STRING',
    default: 'minimal',
    check: '[minimal, minimal_percona, minimal_percona_no_table_locks, none]',
    doc: '`none`: MySQL does not pause writers while a snapshot notes its position, and some changes may follow rows that already show them. MariaDB needs no lock.',
  },
  'cascade.snapshot.max.rows': {
    type: 'INT',
    default: null,
    hasAuto: true,
    validate: (value: unknown): string | null => (Number(value) < 0 ? 'expected at least 0' : null),
    doc: 'The copy mode reads a table of up to this many rows again whenever a foreign key may have changed it. The status names a larger one. `auto` reads no table.',
  },
  'cascade.notes.enabled': {
    type: 'BOOLEAN',
    default: true,
    doc: 'Whether a note names each table that a foreign key may have changed, and that is not read again. Turn it off if the copies have the same foreign keys.',
  },
  'bigint.unsigned.handling.mode': {
    type: 'STRING',
    default: 'long',
    check: '[long, precise]',
    doc: 'The form of `BIGINT UNSIGNED`. With `long`, values from 2^63 become negative, with a warning. `precise` gives decimals.',
  },
  'time.precision.mode': {
    type: 'STRING',
    default: 'adaptive_time_microseconds',
    check: '[adaptive_time_microseconds, connect, isostring, microseconds, nanoseconds]',
    doc: "The form of `DATE`, `TIME` and `DATETIME`. `connect`: Kafka's types, in milliseconds.",
  },
  'enable.time.adjuster': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    doc: 'Moves dates in the years 0 to 99 to the years 1970 to 2069. `auto` leaves them as they are, but fails at one in a key, which Debezium would move.',
  },
  'extended.headers.enabled': { type: 'BOOLEAN', default: true, doc: 'Adds the headers `__debezium.context.*`, which name the connector.' },
} as const;

export type CdcOptions = CaptureOptions & OptionsOf<typeof connectionOptions> & OptionsOf<typeof mysqlOptions>;

const { 'schema.include.list': _in, 'schema.exclude.list': _out, 'max.queue.size': _size, ...common } = captureOptions;
const table: OptionTable = {
  ...connectionOptions,
  ...Object.fromEntries(Object.entries<OptionRow>(common).map(([name, row]) => [name, { ...row, doc: inTermsOfMysql(row.doc) }])),
  ...mysqlOptions,
  'max.batch.size': {
    ...common['max.batch.size'],
    doc: 'The maximum number of records per batch. A batch has more if it would otherwise end inside a change or a chunk.',
  },
  'max.queue.size.in.bytes': {
    ...common['max.queue.size.in.bytes'],
    doc: 'The maximum size in bytes of a batch of changes or a snapshot chunk. A larger transaction is read from the server twice instead of being held in memory. 0: 16 MiB.',
  },
  'event.converting.failure.handling.mode': {
    ...common['event.converting.failure.handling.mode'],
    doc: 'For a value that its schema cannot hold, such as the date 0000-00-00: fail, or write a substitute with or without a warning. `auto` is `warn`, or `fail` in the copy mode.',
  },
};

/** Whether the history has the options of Debezium 1. Beside the new ones they are leftovers, which Debezium ignores too. */
export function hasOlderHistory(config: Config): boolean {
  return config['schema.history.internal.kafka.topic'] === undefined;
}

/** The value that the options of Debezium 1 or of the JDBC driver give. */
function olderValue(name: string, config: Config): string | undefined {
  if (name.startsWith('schema.history.internal.') && hasOlderHistory(config)) {
    const older = name.replace('schema.history.internal', 'database.history');
    return config[older] ?? config[older.replace('captured', 'monitored')];
  }
  // Debezium 1 chooses an ID at random. This one stays the same after a restart, and is far from those that people choose.
  if (name === 'database.server.id' && config['database.server.name'] !== undefined)
    return String(2 ** 30 + (crc32(`${config['name']} ${config['database.server.name']}`) >>> 2));
  if (name !== 'database.ssl.mode') return undefined;
  const driver = (property: string): string | undefined =>
    choiceIn(config, `driver.${property}`) ?? choiceIn(config, `database.${property}`);
  if (driver('verifyServerCertificate') === 'true') return driver('sslMode') ?? 'verify_ca';
  return driver('sslMode') ?? ([driver('useSSL'), driver('requireSSL')].includes('true') ? 'required' : undefined);
}

function withDifferences(differences: Readonly<Record<string, Partial<OptionRow>>>): OptionTable {
  return Object.fromEntries(
    Object.entries<OptionRow>(table).map(([name, row]) => [
      name,
      inAnyCase({ fallback: (config) => olderValue(name, config), ...row, ...differences[name] }),
    ]),
  );
}

export const debeziumOptions: OptionTable = withDifferences({});

export const ownOptions: OptionTable = copyingByDefault(
  withDifferences({
    'bigint.unsigned.handling.mode': { default: 'precise' },
    'column.optional': { default: true },
    'enable.time.adjuster': { default: false, hasAuto: false, doc: 'Moves dates in the years 0 to 99 to the years 1970 to 2069.' },
    'extended.headers.enabled': { default: false },
  }),
);

export function normalized(options: OptionsOf<OptionTable>): CdcOptions {
  return withSmallChoices(table, options) as CdcOptions;
}

function inTermsOfMysql(doc: string): string {
  return doc.replaceAll('schema.table', 'database.table').replace('<schema>', '<database>').replaceAll('public.', 'shop.');
}
