/** The options of Debezium that the table of options lacks. A test compares both with Debezium's own list. */
import type { UnsupportedOption } from '@millrace/connect';
import { driverProperties, NO_JAVA, otherCaptureOptions } from '@millrace/connect-sql/internal';

export const otherOptions: readonly UnsupportedOption[] = [
  {
    names: ['schema.history.internal.producer.*', 'schema.history.internal.consumer.*'],
    works: 'Properties of the clients for the history, such as their credentials. They do not inherit those of the worker.',
  },
  { names: ['database.whitelist', 'database.blacklist'], works: 'The names of the lists of databases in Debezium 1.' },
  { names: ['schema.include*', 'schema.exclude*', 'schema.*list'], refused: 'Use database.include.list or database.exclude.list.' },
  {
    names: ['schema.history.internal'],
    refused: 'The history is kept in Kafka. Set schema.history.internal.kafka.topic.',
    accepted: ['io.debezium.storage.kafka.history.KafkaSchemaHistory'],
  },
  {
    names: ['schema.history.internal.kafka.*.ms', 'schema.history.internal.kafka.recovery.*', 'schema.history.internal.kafka.buffer.*'],
    noEffect: 'The task reads the history to its end, and tries again after an outage.',
  },
  {
    names: ['database.history.ddl.filter', 'schema.history.internal.ddl.filter', 'schema.history.internal.prefer.ddl', 'ddl.parser.mode'],
    noEffect: 'A statement that cannot be parsed does not stop the task.',
    isLeftover: true,
  },
  {
    names: ['database.history*'],
    works: "Debezium 1's names for `schema.history.internal*`. They count unless `schema.history.internal.kafka.topic` is set.",
  },
  {
    names: driverProperties('sslMode', 'useSSL', 'requireSSL', 'verifyServerCertificate'),
    works: 'They choose `database.ssl.mode` if that is not set. `false` leaves its default.',
  },
  {
    names: driverProperties(
      'characterSetResults',
      'useLegacyDatetimeCode',
      'forceConnectionTimeZoneToSession',
      'useCursorFetch',
      'tcpKeepAlive',
      'connectTimeout',
      'socketTimeout',
      'zeroDateTimeBehavior',
      'tinyInt1isBit',
    ),
    noEffect: 'The connector has no JDBC driver. Its own options choose types and timeouts.',
    isLeftover: true,
  },
  { names: ['gtid.new.channel.position'], noEffect: 'The transactions of a new source are read from the first.', isLeftover: true },
  {
    names: ['snapshot.new.tables'],
    noEffect: 'snapshot.added.tables decides whether tables that join the capture are read.',
    isLeftover: true,
  },
  {
    names: ['schema.history.*'],
    refused: 'The history is kept in Kafka. Use the options schema.history.internal.kafka.*.',
  },
  {
    names: ['sourceinfo.struct.maker'],
    refused: NO_JAVA,
    accepted: ['io.debezium.connector.mysql.MySqlSourceInfoStructMaker', 'io.debezium.connector.mariadb.MariaDbSourceInfoStructMaker'],
  },
  {
    names: ['topic.naming.strategy'],
    refused: 'Use topic.delimiter, RegexRouter or ByLogicalTableRouter.',
    accepted: ['io.debezium.schema.DefaultTopicNamingStrategy'],
  },
  {
    names: ['post.processors', 'post.processors.*'],
    refused: 'Set binlog_row_image=FULL, so that the log has all values.',
    accepted: [''],
  },
  {
    names: ['gtid.source.includes', 'gtid.source.excludes'],
    refused: 'The changes of all sources are captured. Filter records by source.gtid.',
    accepted: [''],
  },
  { names: ['gtid.ignore.on.recovery'], refused: 'Remove gtids from the stored offset instead.', accepted: ['false'] },
  { names: ['gtid.source.filter.dml.events'], noEffect: 'No source is filtered.' },
  {
    names: ['event.deserialization.failure.handling.mode'],
    refused: 'Use event.processing.failure.handling.mode and inconsistent.schema.handling.mode.',
    accepted: ['fail'],
  },
  { names: ['binlog.buffer.size'], noEffect: 'A transaction of any size is held back until it is committed.' },
  { names: ['resolve.create.table.like.schema'], noEffect: 'A table that the history has left out is always looked up when it is needed.' },
  {
    names: ['database.protocol', 'database.jdbc.driver', 'connector.adapter'],
    noEffect: 'The connector has no JDBC driver, and recognizes MySQL and MariaDB itself.',
  },
  {
    names: driverProperties('connectionTimeZone', 'serverTimezone'),
    noEffect: '`TIMESTAMP` is read in UTC, and `DATETIME` as it is stored.',
  },
  {
    names: driverProperties('allowPublicKeyRetrieval'),
    noEffect: 'Authentication without TLS fetches the key of the server if it needs it.',
  },
  {
    names: [
      'connect.keep.alive',
      'connect.keep.alive.max.reconnect.attempts',
      'use.nongraceful.disconnect',
      'binlog.net.*.timeout',
      'database.server.id.offset',
    ],
    noEffect: 'The task reads the log through one connection, which it replaces when it is lost or silent.',
  },
  {
    names: ['max.queue.size', 'min.row.count.to.stream.results', 'snapshot.max.threads*', 'legacy.snapshot.max.threads', '*.fetch.size'],
    noEffect: 'Rows and changes stream through one connection, which is read only as fast as the worker takes them.',
  },
  ...otherCaptureOptions,
];
