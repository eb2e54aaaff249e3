import { SinkConnector } from '@millrace/connect';
import { SourceConnector } from '@millrace/connect';
declare const httpSink: SinkConnector;
declare const httpSource: SourceConnector;
declare const webhookSource: SourceConnector;
export { httpSink };
export { httpSource };
export { webhookSource };
