/** The dialect and the SQL connectors for MySQL and MariaDB. */
import type { SinkConnector, SourceConnector } from '@millrace/connect';
import { defineSqlSink, defineSqlSource, type Dialect } from '@millrace/connect-sql';
import { columnType, literal } from './columns.js';
import { connect, FAILURE, isSystemFailure, isTemporary } from './connection.js';
import { evolution, quoted } from './evolution.js';
import { serverOf } from './jdbc-url.js';
import { openWrites } from './open-writes.js';
import { isOrigin } from './origin.js';

const TABLES = 'SELECT table_schema, table_name, table_type FROM information_schema.tables';
const OF_USERS = "table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')";

/** For URLs such as `jdbc:mysql://localhost:3306/shop` and `jdbc:mariadb://localhost/shop`. */
export const mysqlDialect: Dialect = {
  schemes: ['mysql', 'mariadb'],
  locate: (url) => serverOf(url).place,
  connect,
  isTemporary,
  isSystemFailure,
  isMissingTable: (error) => (error as { readonly code?: unknown }).code === 'ER_NO_SUCH_TABLE',
  quoted,
  literal,
  forUpdate: 'FOR UPDATE',
  folded: (name) => name.toLowerCase(),
  placeholder: () => '?',
  hasSchemas: false,
  now: 'UNIX_TIMESTAMP(NOW(3))',
  tables: `${TABLES} WHERE table_schema = DATABASE() OR (DATABASE() IS NULL AND ${OF_USERS})`,
  otherTables: `${TABLES} WHERE table_schema <> DATABASE() AND ${OF_USERS}`,
  primaryKey: `SELECT column_name FROM information_schema.statistics
    WHERE table_name = ? AND table_schema = ? AND index_name = 'PRIMARY' ORDER BY seq_in_index`,
  openWrites,
  allowsNullForInvalid: (url) => serverOf(url).parameters.has('zerodatetimebehavior'),
  isOrigin,
  columnType,
  onConflict,
  evolution,
};

/** Polls tables or a query. */
export const mysqlSource: SourceConnector = defineSqlSource('millrace.mysql.MySqlSourceConnector', mysqlDialect);
/** Writes records as rows. */
export const mysqlSink: SinkConnector = defineSqlSink('millrace.mysql.MySqlSinkConnector', mysqlDialect);

/** MySQL updates the row that matches any unique index. The first assignment fails if that row has another key. */
function onConflict(keys: readonly string[], others: readonly string[]): string {
  const guard = `${keys[0]} = IF(IF(${keys.map((name) => `${name} = VALUES(${name})`).join(' AND ')}, 1, ${FAILURE}), ${keys[0]}, NULL)`;
  return `ON DUPLICATE KEY UPDATE ${[guard, ...others.map((name) => `${name} = VALUES(${name})`)].join(', ')}`;
}
