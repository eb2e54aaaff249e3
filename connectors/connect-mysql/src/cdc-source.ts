/** Change data capture: the rows of tables, and then every insert, update and delete in the order of the binary log. */
import { defineSource, type Config, type SourceConnector } from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import { olderCopyMode } from '@millrace/connect-sql/internal';
import { Capture } from './cdc/capture.js';
import { MysqlEnvelope } from './cdc/envelope.js';
import { debeziumOptions, normalized, ownOptions } from './cdc/options.js';
import { otherOptions } from './cdc/other-options.js';
import { Progress } from './cdc/progress.js';
import { Setup, type Flavor } from './cdc/setup.js';

/** The source for MySQL and MariaDB, with the defaults that a copy needs. */
export const mysqlCdcSource: SourceConnector = defineCapture('millrace.mysql.MySqlCdcSourceConnector', 'mysql', false);
/** The source with the class name, records, offsets and history of Debezium's connector for MySQL. */
export const debeziumMysqlSource: SourceConnector = defineCapture('io.debezium.connector.mysql.MySqlConnector', 'mysql', true);
/** The same for MariaDB. */
export const debeziumMariadbSource: SourceConnector = defineCapture('io.debezium.connector.mariadb.MariaDbConnector', 'mariadb', true);

/** The other modes read all rows, and begin again if they are interrupted. */
function isExactlyOnce(config: Config): boolean {
  return /^(?:no_data|schema_only|recovery|schema_only_recovery)$/i.test(config['snapshot.mode']?.trim() ?? '');
}

function defineCapture(name: string, flavor: Flavor, isDebezium: boolean): SourceConnector {
  return defineSource({
    name,
    version: MILLRACE_VERSION,
    options: isDebezium ? debeziumOptions : ownOptions,
    unsupported: isDebezium ? otherOptions : [olderCopyMode, ...otherOptions],
    isExactlyOnce,
    check: (options, config) => void new Setup(normalized(options), config, flavor, isDebezium, null),
    read(context) {
      const setup = new Setup(normalized(context.options), context.config, flavor, isDebezium, context.logger);
      const envelope = new MysqlEnvelope(setup, context.platform);
      return new Capture({ context, setup, envelope, partition: { server: setup.options['topic.prefix'] } }).read();
    },
    checkOffset: (_options, _partition, offset) => void (offset !== null && new Progress(offset)),
  });
}
