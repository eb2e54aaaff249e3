import { SinkConnector } from '@millrace/connect';
declare const elasticsearchSink: SinkConnector;
declare const openSearchSink: SinkConnector;
export { elasticsearchSink };
export { openSearchSink };
