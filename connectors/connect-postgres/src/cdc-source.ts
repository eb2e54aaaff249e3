/**
 * Change data capture: the rows of tables, and then every insert, update and delete in the order of their transactions. PostgreSQL keeps the
 * changes in a replication slot until the offsets of the worker say that they are in Kafka.
 */
import { defineSource, type OptionTable, type SourceConnector } from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import { olderCopyMode } from '@millrace/connect-sql/internal';
import { Capture } from './cdc/capture.js';
import { PostgresEnvelope } from './cdc/envelope.js';
import { debeziumOptions, normalized, ownOptions } from './cdc/options.js';
import { otherOptions } from './cdc/other-options.js';
import { keptMembers, positionOf, Progress } from './cdc/progress.js';
import { Setup } from './cdc/setup.js';

export const postgresCdcSource: SourceConnector = defineCapture('millrace.postgres.PostgresCdcSourceConnector', ownOptions, false);

/** The same source with the class name, defaults, records and offsets of Debezium. */
export const debeziumPostgresSource: SourceConnector = defineCapture(
  'io.debezium.connector.postgresql.PostgresConnector',
  debeziumOptions,
  true,
);

function defineCapture(name: string, table: OptionTable, isDebezium: boolean): SourceConnector {
  return defineSource({
    name,
    version: MILLRACE_VERSION,
    options: table,
    unsupported: isDebezium ? otherOptions : [olderCopyMode, ...otherOptions],
    isExactlyOnce: (config) => config['snapshot.mode']?.trim().toLowerCase() !== 'always',
    check: (options, config) => void new Setup(normalized(options), config, isDebezium, null),
    cleanup: (options, config) => new Setup(normalized(options), config, isDebezium, null).cleanup,
    read(context) {
      const options = normalized(context.options);
      const setup = new Setup(options, context.config, isDebezium, context.logger);
      const envelope = new PostgresEnvelope(options, isDebezium, context.platform);
      return new Capture({ context, setup, envelope, partition: { server: options['topic.prefix'] } }).read();
    },
    keptMembers,
    checkOffset(_options, _partition, offset) {
      if (offset !== null && new Progress(offset, null).isNew) positionOf(offset);
    },
  });
}
