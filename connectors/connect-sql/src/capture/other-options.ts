/** The options that Debezium has for every database and that no table of options can hold. The rows of a connector come before these. */
import type { UnsupportedOption } from '@millrace/connect';

export const NO_JAVA = 'Java classes cannot be loaded. Use a transformation.';

export const driverProperties = (...names: string[]): string[] => names.flatMap((name) => [`database.${name}`, `driver.${name}`]);

/** The classes of Millrace list it first, because `warn` does not describe their default. */
export const olderCopyMode: UnsupportedOption & { readonly refused: string } = {
  names: ['unlogged.changes.handling.mode'],
  refused:
    'Replace warn with keep.copies.equal=false, and fail with keep.copies.equal=true and truncate.rewritten.tables=true. For MySQL and MariaDB, fail also meant cascade.snapshot.max.rows=100000.',
};

export const otherCaptureOptions: readonly UnsupportedOption[] = [
  { ...olderCopyMode, accepted: ['warn'] },
  { names: ['column.mask.with.*'], works: '`column.mask.with.<n>.chars`: patterns for columns of text that become n asterisks.' },
  {
    names: ['column.mask.hash.*'],
    works: '`column.mask.hash[.v2].<algorithm>.with.salt.<salt>`: patterns for columns of text that become hashes.',
  },
  { names: ['column.truncate.*'], works: '`column.truncate.to.<n>.chars`: patterns for columns that are cut after n characters or bytes.' },
  { names: ['snapshot.select.statement.overrides.*'], works: 'The query for the snapshot of the table in the name.' },
  {
    names: ['schema', 'table', 'column'].flatMap((kind) => [`${kind}.whitelist`, `${kind}.blacklist`]),
    works: 'The names of the include and exclude lists in Debezium 1.',
  },
  {
    names: [
      'column.*',
      'col*list',
      'col*.mask*',
      'col*.truncate*',
      ...['table', 'schema'].flatMap((kind) => [`${kind}*list`, `${kind}.include*`, `${kind}.exclude*`]),
    ],
    refused: 'Check the spelling: an unknown filter or mask would leave its data unprotected.',
  },
  { names: ['converters', 'database.sslfactory', 'snapshot.*.custom.name', 'snapshot.custom.class'], refused: NO_JAVA, accepted: [''] },
  {
    names: ['transaction.metadata.factory'],
    refused: NO_JAVA,
    accepted: ['io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory'],
  },
  { names: ['database.server.name'], works: "Debezium 1's name for `topic.prefix`." },
  { names: ['heartbeat.topics.prefix'], works: "Debezium 1's name for `topic.heartbeat.prefix`." },
  { names: ['toasted.value.placeholder'], works: "Debezium 1's name for `unavailable.value.placeholder`." },
  { names: ['sanitize.field.names'], works: "`true` is Debezium 1's form of `field.name.adjustment.mode=avro`." },
  { names: ['truncate.handling.mode'], works: "`include` is Debezium 1's form of `skipped.operations=none`." },
  { names: ['source.struct.version'], noEffect: 'The field `source` always has its current form.', isLeftover: true },
  { names: ['snapshot.query.mode'], refused: 'Use snapshot.select.statement.overrides.', accepted: ['select_all'] },
  { names: ['snapshot.mode.configuration.based.*'], refused: 'Choose one of the values of snapshot.mode.', accepted: ['false'] },
  {
    names: ['snapshot.tables.order.by.row.count'],
    refused: 'Remove it: tables are read in the order of their names.',
    accepted: ['disabled'],
  },
  {
    names: ['signal.consumer.*'],
    works: 'Properties of the consumer of the signal topic, such as its credentials. It does not inherit those of the worker.',
  },
  {
    names: ['notification.enabled.channels'],
    refused: 'The log and the offsets of the connector show the progress of snapshots.',
    accepted: ['', 'log'],
  },
  { names: ['openlineage.integration.enabled'], refused: 'Remove it: lineage is not reported.', accepted: ['false'] },
  { names: ['include.schema.comments'], refused: 'Read the comments from the catalog of the database.', accepted: ['false'] },
  { names: ['guardrail.collections.max'], refused: 'Limit the tables with table.include.list.', accepted: ['0'] },
  {
    names: ['notification.*', 'openlineage.*', 'guardrail.*'],
    noEffect: 'They belong to a feature that cannot be turned on.',
  },
  {
    names: ['read.only', 'incremental.snapshot.watermarking.strategy', 'incremental.snapshot.allow.schema.changes', 'signal.emit.*'],
    noEffect: 'Incremental snapshots write nothing to the database, and allow changes of tables.',
  },
  {
    names: ['poll.interval.ms', 'signal.poll.interval.ms', 'signal.kafka.poll.*', 'schema.refresh.mode'],
    noEffect: 'Changes, signals and new columns are handled when they arrive.',
  },
  { names: ['retriable.restart.connector.wait.ms'], noEffect: 'The pause before the next connection grows from 0.5 to 30 seconds.' },
  {
    names: [
      'connection.validation.timeout.ms',
      'executor.shutdown.timeout.ms',
      'lsn.flush.timeout.*',
      'memory.management.*',
      'topic.cache.size',
      'custom.metric.tags',
      'custom.sanitize.pattern',
      'statistics.metrics.enabled',
      'internal.*',
    ],
    noEffect: "They tune Debezium's threads, caches, logs and metrics.",
  },
  {
    names: ['database.names', 'database.name', 'database.dbname', 'database.schema', 'database.instance', 'database.pdb.name'],
    noEffect: 'Debezium ignores it for this database too. Select tables with the include and exclude lists.',
    isLeftover: true,
  },
  {
    names: driverProperties('useSSL', 'requireSSL', 'ssl', 'encrypt', 'verifyServerCertificate'),
    refused: 'Turn TLS on with database.sslmode (PostgreSQL) or database.ssl.mode (MySQL, MariaDB).',
    accepted: ['false'],
    isLeftover: true,
  },
  {
    names: driverProperties(
      'allowPublicKeyRetrieval',
      'serverTimezone',
      'connectionTimeZone',
      'autoReconnect',
      'useUnicode',
      'characterEncoding',
      'ApplicationName',
      'applicationName',
    ),
    noEffect: 'The connector has no JDBC driver. It reads Unicode text and UTC times, and reconnects by itself.',
    isLeftover: true,
  },
  {
    names: ['database.*', 'driver.*'],
    refused: 'Properties of the JDBC driver are not passed on. Use the database.* options of this connector.',
  },
];
