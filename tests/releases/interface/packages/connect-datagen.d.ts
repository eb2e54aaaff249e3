import { SourceConnector } from '@millrace/connect';
declare const datagenSource: SourceConnector;
export { datagenSource };
