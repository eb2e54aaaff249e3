import { SinkConnector } from '@millrace/connect';
import { SourceConnector } from '@millrace/connect';
declare const mongoSink: SinkConnector;
declare const mongoSource: SourceConnector;
export { mongoSink };
export { mongoSource };
