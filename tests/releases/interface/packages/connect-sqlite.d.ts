import { Dialect } from '@millrace/connect-sql';
import { SinkConnector } from '@millrace/connect';
import { SourceConnector } from '@millrace/connect';
declare const sqliteDialect: Dialect;
declare const sqliteSink: SinkConnector;
declare const sqliteSource: SourceConnector;
export { sqliteDialect };
export { sqliteSink };
export { sqliteSource };
