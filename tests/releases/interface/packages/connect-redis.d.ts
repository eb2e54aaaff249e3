import { SinkConnector } from '@millrace/connect';
import { SourceConnector } from '@millrace/connect';
declare const redisSink: SinkConnector;
declare const redisStreamSource: SourceConnector;
export { redisSink };
export { redisStreamSource };
