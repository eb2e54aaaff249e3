import { SinkConnector } from '@millrace/connect';
declare const s3Sink: SinkConnector;
export { s3Sink };
