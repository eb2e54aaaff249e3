/** Connectors for HTTP. */
export { httpSink } from './sink.js';
export { httpSource } from './source.js';
export { webhookSource } from './webhook-source.js';
