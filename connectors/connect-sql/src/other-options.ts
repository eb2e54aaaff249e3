/** The options of Confluent's JDBC connectors that are refused, or have no meaning here. */
import type { UnsupportedOption } from '@millrace/connect';

const common: readonly UnsupportedOption[] = [
  {
    names: ['dialect.name'],
    accepted: ['', 'PostgreSqlDatabaseDialect', 'MySqlDatabaseDialect', 'SqliteDatabaseDialect', 'GenericDatabaseDialect'],
    refused: 'The URL selects the dialect: PostgreSQL, MySQL, MariaDB or SQLite.',
  },
  {
    names: ['jdbc.credentials.provider.*'],
    accepted: ['io.confluent.connect.jdbc.util.DefaultJdbcCredentialsProvider'],
    refused: 'Set connection.user and connection.password, which can come from a config provider.',
  },
  { names: ['connection.attempts'], noEffect: 'A task retries the connection indefinitely.' },
  { names: ['connection.username'], refused: 'Use connection.user.' },
  { names: ['connection.*'], refused: 'Put the parameters of the driver into connection.url.' },
];

export const removedSinkOptions: readonly UnsupportedOption[] = [
  {
    names: ['table.errors.tolerance'],
    accepted: ['none'],
    refused: 'To skip the records of a table that cannot be written, set errors.deadletterqueue.topic.name.',
  },
  {
    names: ['truncate.cascade.enabled'],
    accepted: ['false'],
    refused: 'Remove it, and drop the foreign keys to a table while a snapshot refills it.',
  },
];

export const otherSinkOptions: readonly UnsupportedOption[] = [
  ...removedSinkOptions,
  { names: ['connection.backoff.ms'], noEffect: 'The worker sets the wait between attempts.' },
  { names: ['table.types'], noEffect: 'The sink writes to any table or view with the name.' },
  { names: ['mssql.use.merge.holdlock'], noEffect: 'It is for SQL Server.' },
  {
    names: ['trim.sensitive.log'],
    accepted: ['false'],
    refused: 'Errors of the database can quote a value. Restrict the access to logs and to the status of tasks.',
  },
  {
    names: ['field.include.list', 'field.exclude.list', 'collection.name.format', 'primary.key.mode', 'primary.key.fields'],
    refused: 'Use fields.whitelist, table.name.format, pk.mode and pk.fields, or the class io.debezium.connector.jdbc.JdbcSinkConnector.',
  },
  ...common,
];

export const otherSourceOptions: readonly UnsupportedOption[] = [
  { names: ['quote.sql.identifiers'], noEffect: 'The source takes the spelling of names from the database.' },
  { names: ['max.buffer.size', 'poll.linger.ms'], noEffect: 'The source reads a batch when the worker has room for it.' },
  { names: ['table.monitoring.startup.polling.limit.ms'], noEffect: 'Each task finds its tables itself.' },
  {
    names: ['transaction.isolation.mode'],
    accepted: ['DEFAULT', 'READ_COMMITTED', 'REPEATABLE_READ'],
    refused: 'Each read is one statement with the default isolation of the user. Change that in the database.',
  },
  ...common,
];
