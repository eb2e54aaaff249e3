/** Connectors for MongoDB. */
export { mongoSink } from './sink/sink.js';
export { mongoSource } from './source/source.js';
