/** The sink for Amazon S3 and compatible stores. */
export { s3Sink } from './sink.js';
