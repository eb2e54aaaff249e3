import { Dialect } from '@millrace/connect-sql';
import { SinkConnector } from '@millrace/connect';
import { SourceConnector } from '@millrace/connect';
declare const mysqlDialect: Dialect;
declare const mysqlSink: SinkConnector;
declare const mysqlSource: SourceConnector;
export { mysqlDialect };
export { mysqlSink };
export { mysqlSource };
